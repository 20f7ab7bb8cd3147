/** The progress of a takeover, which Shoal's store keeps, so that every command can be repeated. */
import type { SavedContainer } from './node/steps.ts';
import type { Group } from './plan/types.ts';

export interface TakeoverRecord {
  readonly phase: 'moving' | 'finishing' | 'finished';
  /** The node whose Engine and state folder the commands use. */
  readonly nodeId: string;
}

/** Each phase is saved before its work begins. A group without a record runs in Docker. */
export type GroupPhase =
  | 'leaving-docker'
  | 'entering-shoal'
  | 'shoal'
  | 'leaving-shoal'
  | 'entering-docker';

export interface GroupRecord {
  readonly group: Group;
  readonly phase: GroupPhase;
  /** By service id: the JSON of the spec that Docker's API showed before the move. */
  readonly specs: Readonly<Record<string, string>>;
  /** By node id. */
  readonly containers: Readonly<Record<string, readonly SavedContainer[]>>;
}

export interface Versioned<Value> {
  readonly value: Value;
  /** A write names the version that it read, and fails if another command has written since. */
  readonly version: number;
}
