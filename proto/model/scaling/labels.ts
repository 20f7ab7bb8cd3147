/**
 * The labels that configure autoscaling and rebalancing. Docker's clients have no options for either,
 * but keep labels when they update a service.
 */
import { explain, isShoalError, type ShoalError } from '#lib/errors';
import { parseDuration } from '#lib/text/duration';
import type { ServiceSpec } from '#proto/gen/swarm';
import { invalid } from '../validate/common.ts';

export type Labels = Readonly<Record<string, string>>;

export const scaleLabels = {
  min: 'shoal.scale.min',
  max: 'shoal.scale.max',
  cpu: 'shoal.scale.cpu',
  query: 'shoal.scale.query',
  target: 'shoal.scale.target',
  warmup: 'shoal.scale.warmup',
  downDelay: 'shoal.scale.down-delay',
} as const;

export const rebalanceLabels = { mode: 'shoal.rebalance', delay: 'shoal.rebalance.delay' } as const;

/** Labels of the cluster, so that only its administrators choose where managers send requests. */
export const prometheusLabels = {
  url: 'shoal.prometheus.url',
  secret: 'shoal.prometheus.secret',
} as const;

export const warmupDefault = '30s';
export const downDelayDefault = '5m';
export const rebalanceModes = ['auto', 'manual'] as const;
export const rebalanceDelayDefault = '1m';

const delayMsMax = 24 * 60 * 60_000;
const nsPerMs = 1e6;

export function invalidLabel(label: string, reason: string): ShoalError {
  return invalid(`Labels.${label}`, reason);
}

/** Returns the first label with this prefix. Throws for one that is not `known`. */
export function firstLabel(labels: Labels, prefix: string, known: Labels): string | undefined {
  const given = Object.keys(labels).filter((label) => `${label}.`.startsWith(`${prefix}.`));
  const names = Object.values(known);
  const unknown = given.find((label) => !names.includes(label));
  if (unknown === undefined) return given[0];
  throw invalidLabel(unknown, `unknown label: write ${names.join(', ')}`);
}

export function delayMsOf(labels: Labels, label: string, initial: string): number {
  const text = labels[label] ?? initial;
  let ms: number;
  try {
    ms = parseDuration(text) / nsPerMs;
  } catch (error) {
    throw invalidLabel(label, explain(error));
  }
  if (ms > delayMsMax) throw invalidLabel(label, `"${text}" is longer than 24h`);
  return ms;
}

/**
 * Makes a parser fit for stored specs: it runs once for each, and invalid labels count as none.
 * Managers of older releases store any label.
 */
export function forStoredSpecs<T>(
  parse: (spec: ServiceSpec) => T | undefined,
): (spec: ServiceSpec | undefined) => T | undefined {
  const cache = new WeakMap<ServiceSpec, T | undefined>();
  return (spec) => {
    if (spec === undefined) return undefined;
    try {
      if (!cache.has(spec)) cache.set(spec, parse(spec));
    } catch (error) {
      if (!isShoalError(error)) throw error;
      cache.set(spec, undefined);
    }
    return cache.get(spec);
  };
}
