/** Names and labels of the objects of one stack, and the place of errors. */

import { own } from '#lib/objects';
import type { Permission } from '#model/settings/table';
import type { Project } from '../load.ts';
import { withoutDots } from '../model/names.ts';

export interface Scope {
  readonly stack: string;
  readonly project: Project;
  /** The swarm's policy. */
  readonly allowed: readonly Permission[];
  readonly labels: (own?: Readonly<Record<string, string>>) => Record<string, string>;
  /** Builds an error that names the place of an option of the current service. */
  readonly errorIn: (key: string, problem: string) => Error;
}

/** The name in the swarm of an object that has no `name` in the files. */
export function fullName(stack: string, section: keyof Project, key: string): string {
  return `${stack}_${section === 'services' || section === 'networks' ? withoutDots(key) : key}`;
}

type Section = Exclude<keyof Project, 'services'>;

/** Returns the top-level object that a service names, with the name that it has in the swarm. */
export function declared<S extends Section>(
  scope: Scope,
  section: S,
  key: string,
  implicit?: Project[S][string],
): Project[S][string] & { readonly name: string } {
  const objects = scope.project[section] as Readonly<Record<string, Project[S][string]>>;
  const object = own(objects, key) ?? implicit;
  const name = fullName(scope.stack, section, key);
  if (object !== undefined) return { ...object, name: object.name ?? name };
  const problem = `has the undefined ${section.slice(0, -1)} "${key}"`;
  throw scope.errorIn(section, `${problem}: add it under the top-level key ${section}`);
}
