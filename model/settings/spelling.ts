/**
 * Rewrites common spellings of settings to the plain ones, before a request is checked and stored.
 * The parsers know only the plain spellings, so a stored label means the same to every version, and
 * to code that compares its text.
 */
import type { ServiceSpec } from '#proto/gen/swarm';
import { allSettings, type Labels } from './table.ts';
import type { ValueType } from './values.ts';

function typeOf(name: string): ValueType<unknown> | undefined {
  if (!name.startsWith('shoal.')) return undefined;
  return allSettings.find((setting) => setting.name === name)?.type;
}

/**
 * A label that is `stored` with the same text stays. An older manager has taken it for invalid, and
 * an unrelated update must not turn its feature on.
 */
export function plainLabels(labels: Labels, stored: Labels = {}): Record<string, string> {
  return Object.fromEntries(
    Object.entries(labels).map(([name, text]) => [
      name,
      stored[name] === text ? text : (typeOf(name)?.plain?.(text) ?? text),
    ]),
  );
}

/** Applies `plainLabels` to an object with labels. */
export function withPlainLabels<T extends { readonly labels: Labels } | undefined>(
  object: T,
  stored?: { readonly labels: Labels },
): T {
  return object && { ...object, labels: plainLabels(object.labels, stored?.labels) };
}

/** Applies `plainLabels` to a service, its containers and its mounts. */
export function withPlainSettings(spec: ServiceSpec, stored?: ServiceSpec): ServiceSpec {
  const annotations = withPlainLabels(spec.annotations, stored?.annotations);
  if (spec.task?.container === undefined) return { ...spec, annotations };
  const before = stored?.task?.container;
  const volumes = new Map(before?.mounts.map((mount) => [mount.target, mount.volumeOptions]));
  const mounts = spec.task.container.mounts.map((mount) => ({
    ...mount,
    volumeOptions: withPlainLabels(mount.volumeOptions, volumes.get(mount.target)),
  }));
  const container = { ...withPlainLabels(spec.task.container, before), mounts };
  return { ...spec, annotations, task: { ...spec.task, container } };
}

/** Joins several values of a label. Undefined unless it is a setting that has entries. */
export function joinedValues(name: string, values: readonly string[]): string | undefined {
  const type = typeOf(name);
  const separator = type?.separator ?? type?.joiner;
  if (separator === undefined) return undefined;
  return [...new Set(values)].filter((value) => value !== '').join(separator);
}

/** Reads flags with `NAME=VALUE`. The values of a list are joined; otherwise the last one counts. */
export function parseLabels(items: readonly string[]): Record<string, string> {
  const values = new Map<string, string[]>();
  for (const item of items) {
    const [name = '', ...rest] = item.split('=');
    values.set(name, [...(values.get(name) ?? []), rest.join('=')]);
  }
  return Object.fromEntries(
    [...values].map(([name, all]) => [name, joinedValues(name, all) ?? all.at(-1) ?? '']),
  );
}
