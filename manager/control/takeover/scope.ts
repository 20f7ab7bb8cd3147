/** What one transaction of a sync works with. */
import type { WriteTx } from '#manager/state/store/types';
import type { Service, TakeoverGroup } from '#proto/gen/swarm';
import type { ControlDeps } from '../types.ts';

export interface Scope {
  readonly tx: WriteTx;
  readonly deps: ControlDeps;
  /** By service id. */
  readonly groups: ReadonlyMap<string, TakeoverGroup>;
  /** The ids of the objects that services use which run in Docker. */
  readonly needed: ReadonlySet<string>;
}

/** Whether Shoal's service is a mere copy of Docker's: it runs there, and has not begun to move. */
export function followsDocker({ groups }: Scope, { id, runsInDocker }: Service): boolean {
  return runsInDocker && !groups.has(id);
}
