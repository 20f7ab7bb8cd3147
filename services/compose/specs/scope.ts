/** Names and labels of the objects of one stack, and the place of errors. */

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
