/**
 * What a profile runs on top of Raft: a replicated state on each member, and clients that use it
 * and check their results at the end.
 */
import type { Logger } from '#lib/log';
import type { Raft, StateMachine } from '#manager/state/raft/types';
import type { SimProcess } from '../world/process.ts';
import type { World } from '../world/world.ts';
import type { RaftGroup } from './raft-group.ts';

/** One member's copy of the state. It lives as long as the member's process. */
export interface Replica {
  readonly stateMachine: StateMachine;
  /** Called once, before the node starts. */
  attach(raft: Raft): void;
  /** The version of the state: grows with each change. */
  position(): number;
  /** Replicas at equal positions must have equal digests. */
  digest(): string;
}

export interface ReplicaDeps {
  readonly world: World;
  readonly process: SimProcess;
  readonly log: Logger;
}

export interface Profile {
  /** Some runs end with an old disk. The replicas and clients must then bear a second history. */
  readonly hasOldDisks?: boolean;
  createReplica(deps: ReplicaDeps): Replica;
  /** Starts clients, which work until `stop`. */
  startClients(world: World, group: RaftGroup): Clients;
}

export interface Clients {
  /** Starts no further operations. */
  stop(): void;
  /** Tries one write, now that there are no faults; resolves to whether it succeeded. */
  finalWrite(): Promise<boolean>;
  /** Checks the recorded history. */
  check(): void;
}
