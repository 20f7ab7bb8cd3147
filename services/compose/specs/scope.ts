/** Names and labels of the objects of one stack, and the place of errors. */

import { own } from '#lib/objects';
import type { Permission } from '#proto/model/settings/table';
import type { Project } from '../load.ts';

export interface Scope {
  readonly stack: string;
  readonly project: Project;
  /** The swarm's policy. */
  readonly allowed: readonly Permission[];
  /** Prefixes a name with that of the stack. */
  readonly nameOf: (name: string) => string;
  readonly labels: (own?: Readonly<Record<string, string>>) => Record<string, string>;
  /** Builds an error that names the place of an option of the current service. */
  readonly errorIn: (key: string, problem: string) => Error;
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
  if (object !== undefined) return { ...object, name: object.name ?? scope.nameOf(key) };
  const problem = `has the undefined ${section.slice(0, -1)} "${key}"`;
  throw scope.errorIn(section, `${problem}: add it under the top-level key ${section}`);
}
