/**
 * The services that must run or have completed before a service starts. Docker's clients have no
 * option for it, so a label of the service holds them, for example `db:healthy,migrate:completed`.
 */
import { ShoalError } from '#lib/errors';
import type { ServiceSpec } from '#proto/gen/swarm';
import { isJob } from './revision/iteration.ts';
import { invalid } from './validate/common.ts';

export const dependsOnLabel = 'shoal.depends-on';

/** `started`: a container was started; `healthy`: a task runs, and its health check succeeded. */
export const conditions = ['started', 'healthy', 'completed'] as const;
export type Condition = (typeof conditions)[number];
export const conditionDefault: Condition = 'started';

/** Words after the condition. */
const optionalWord = 'optional';
const restartWord = 'restart';
/** A change of any of these services looks up all of them. */
export const dependenciesMax = 100;

export interface Dependency {
  /** The full name, such as `shop_db`. */
  readonly service: string;
  readonly condition: Condition;
  /** Do not wait if the service does not exist or has failed. */
  readonly isOptional: boolean;
  /** Restart the tasks after an update of the other service. */
  readonly restarts: boolean;
}

const field = `Labels.${dependsOnLabel}`;
const syntax = `write SERVICE:${conditions.join('|')}, separated by commas`;

function parseDependency(text: string): Dependency {
  const [service = '', word = conditionDefault, ...options] = text.trim().split(':');
  if (!/^[\w-]+$/.test(service)) throw invalid(field, `"${text}" names no service: ${syntax}`);
  const condition = conditions.find((known) => known === word);
  if (condition === undefined) {
    throw invalid(field, `"${word}" is not a condition for ${service}: ${conditions.join(', ')}`);
  }
  const wrong = options.find((option) => option !== optionalWord && option !== restartWord);
  if (wrong !== undefined) {
    const known = `${optionalWord} or ${restartWord}`;
    throw invalid(field, `"${wrong}" is not an option for ${service}: ${known}`);
  }
  const restarts = options.includes(restartWord);
  if (restarts && condition === 'completed') {
    const reason = 'a service that completes restarts no other';
    throw invalid(field, `${restartWord} has no effect for ${service}: ${reason}`);
  }
  return { service, condition, isOptional: options.includes(optionalWord), restarts };
}

function parseDependencies(text: string): Dependency[] {
  const items = text.split(',');
  if (items.length > dependenciesMax) {
    throw invalid(field, `${items.length} dependencies, ${dependenciesMax} are allowed`);
  }
  return items.map(parseDependency);
}

export function formatDependencies(dependencies: readonly Dependency[]): string {
  return dependencies
    .map(({ service, condition, isOptional, restarts }) => {
      const options = [...(isOptional ? [optionalWord] : []), ...(restarts ? [restartWord] : [])];
      return [service, condition, ...options].join(':');
    })
    .join(',');
}

/** Throws `invalid_argument`. The other services need not exist yet. */
export function validateDependsOn(spec: ServiceSpec): void {
  const { annotations } = spec;
  const text = annotations?.labels[dependsOnLabel];
  if (text === undefined) return;
  const own = annotations?.name.toLowerCase();
  const seen = new Set<string>();
  for (const { service, restarts } of parseDependencies(text)) {
    const name = service.toLowerCase();
    if (name === own) throw invalid(field, `${service} cannot depend on itself`);
    if (seen.has(name)) throw invalid(field, `${service} is named twice`);
    if (restarts && isJob(spec)) {
      throw invalid(field, `${restartWord} has no effect for ${service}: a job is not restarted`);
    }
    seen.add(name);
  }
}

/** Specs are immutable, and each is asked for its dependencies many times. */
const cache = new WeakMap<ServiceSpec, readonly Dependency[]>();

/**
 * The dependencies in the labels of a stored service. None if the label is invalid: managers of
 * older releases store any label, and start such a service at once.
 */
export function dependenciesIn(
  labels: Readonly<Record<string, string>> | undefined,
): readonly Dependency[] {
  const text = labels?.[dependsOnLabel];
  try {
    return text === undefined ? [] : parseDependencies(text);
  } catch (error) {
    if (!(error instanceof ShoalError)) throw error;
    return [];
  }
}

export function dependenciesOf(spec: ServiceSpec | undefined): readonly Dependency[] {
  const labels = spec?.annotations?.labels;
  if (spec === undefined || labels?.[dependsOnLabel] === undefined) return [];
  const dependencies = cache.get(spec) ?? dependenciesIn(labels);
  cache.set(spec, dependencies);
  return dependencies;
}
