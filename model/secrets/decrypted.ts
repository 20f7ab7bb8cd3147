/** The labels by which `stack deploy` keeps the values of encrypted files out of a service's spec. */
import type { Labels } from '../settings/table.ts';

/** Marks a secret that has such values. It names their service. */
export const variablesOfLabel = 'shoal-stack.variables-of';
/** Lists a service's variables that are in those secrets, each as NAME or NAME:HOLES. */
export const hiddenVariablesLabel = 'shoal-stack.hidden-variables';

/** By name: how many variables that the value uses were not set. Later plans cannot read the value. */
export type HiddenVariables = ReadonlyMap<string, number>;

export function hiddenVariablesText(hidden: HiddenVariables): string {
  return [...hidden].map(([name, holes]) => (holes > 0 ? `${name}:${holes}` : name)).join(',');
}

export function hiddenVariablesIn(labels: Labels | undefined): HiddenVariables {
  const entries = labels?.[hiddenVariablesLabel]?.split(',') ?? [];
  return new Map(
    entries.map((entry) => {
      const [name = '', holes] = entry.split(':');
      return [name, Number(holes) || 0];
    }),
  );
}

export function hasVariables(labels: Labels | undefined): boolean {
  return labels?.[variablesOfLabel] !== undefined;
}
