/**
 * The saved state of a node's membership, with which it rejoins after a restart: its listen and
 * advertised addresses, its Raft member and the managers it knew last.
 */

import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import { parseHostPort } from '#services/shared/host/address';
import { writeStateFile } from './lock/write.ts';

export interface KnownManager {
  readonly nodeId: string;
  /** `host:port` */
  readonly addr: string;
}

/**
 * How the advertised address was chosen. `automatic`: by the daemon. `local`: by the operator, and
 * the machine had it. `foreign`: by the operator, and the machine never had it (NAT).
 * `observed`: by the daemon, because the leader saw it at that public address behind NAT.
 */
export type AdvertiseOrigin = 'automatic' | 'local' | 'foreign' | 'observed';

export interface NodeState {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly advertiseOrigin: AdvertiseOrigin;
  readonly dataPathAddr: string;
  /** A port on which the manager also listens, until all nodes know its present one. */
  readonly formerPort?: number | undefined;
  /** Id of this node in the Raft group; 0 for a worker, and until a new manager has joined. */
  readonly raftId: number;
  readonly managers: readonly KnownManager[];
  /** The node must know this without a leader, and before it starts anything. */
  readonly isRehearsal?: true;
}

/**
 * The end of the overlay tunnels; empty if it is the advertised address, which the managers see
 * anyway.
 */
export function tunnelAddressOf({
  dataPathAddr,
  advertiseAddr,
}: Pick<NodeState, 'dataPathAddr' | 'advertiseAddr'>): string {
  return dataPathAddr === parseHostPort(advertiseAddr).host ? '' : dataPathAddr;
}

/** Raise this when older versions cannot read a new format. */
const formatVersion = 1;

export function renderNodeState(state: NodeState): string {
  return `${JSON.stringify({ version: formatVersion, ...state }, null, 2)}\n`;
}

/** A later version may have written another origin. The node then keeps its address. */
function originOf(value: unknown): AdvertiseOrigin {
  return value === 'automatic' || value === 'local' || value === 'observed' ? value : 'foreign';
}

/** Throws `data_loss` if `renderNodeState` did not write the text. Errors name `path`. */
export function parseNodeState(text: string, path: string): NodeState {
  const damaged = (reason: string): ShoalError =>
    new ShoalError(
      'data_loss',
      `${path} is damaged (${reason}): restore it and restart shoald, or run "docker swarm leave ` +
        '--force" and join again; that keeps volumes and images, but removes the containers of ' +
        "services and, on a manager, its copy of the swarm's state",
    );
  let json: Record<string, unknown> | null;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw damaged(cause instanceof Error ? cause.message : 'not JSON');
  }
  if (json === null) throw damaged('it is empty');
  if (json.version !== formatVersion) throw damaged(`version ${String(json.version)}`);
  const textOf = (name: string): string => {
    const value = json[name];
    if (typeof value !== 'string') throw damaged(`${name} is missing`);
    return value;
  };
  if (!Number.isSafeInteger(json.raftId)) throw damaged('raftId is missing');
  if (!Array.isArray(json.managers)) throw damaged('managers are missing');
  return {
    listenAddr: textOf('listenAddr'),
    advertiseAddr: textOf('advertiseAddr'),
    advertiseOrigin: originOf(json.advertiseOrigin),
    dataPathAddr: textOf('dataPathAddr'),
    ...(Number.isSafeInteger(json.formerPort) && { formerPort: json.formerPort as number }),
    raftId: json.raftId as number,
    managers: json.managers as KnownManager[],
    ...(json.isRehearsal === true && { isRehearsal: true }),
  };
}

/** Undefined outside a swarm. */
export async function readNodeState(disk: Disk, path: string): Promise<NodeState | undefined> {
  const content = await disk.read(path);
  return content === undefined ? undefined : parseNodeState(content.toString(), path);
}

/** Rejects with `unavailable` if the file cannot be written. */
export async function writeNodeState(disk: Disk, path: string, state: NodeState): Promise<void> {
  await writeStateFile(disk, path, renderNodeState(state));
}

/** The node state in memory and on disk. Writes are serialized, and each writes the whole state. */
export class NodeStateFile {
  readonly #disk: Disk;
  readonly #path: string;
  #state: NodeState;
  #isWritten = true;
  #writing: Promise<void> = Promise.resolve();

  constructor(disk: Disk, path: string, state: NodeState) {
    this.#disk = disk;
    this.#path = path;
    this.#state = state;
  }

  get state(): NodeState {
    return this.#state;
  }

  /** Changes the state in memory only; the caller writes it to disk. */
  update(change: Partial<NodeState>): void {
    this.#state = { ...this.#state, ...change };
  }

  /**
   * Rejects with `unavailable` if the file cannot be written; the state in memory has changed then.
   */
  async save(change: Partial<NodeState>): Promise<void> {
    this.update(change);
    this.#isWritten = false;
    const written = this.#writing.then(async () => {
      const state = this.#state;
      await writeNodeState(this.#disk, this.#path, state);
      if (state === this.#state) this.#isWritten = true;
    });
    this.#writing = written.catch(() => {
      // The caller of this write gets the error; the next write saves the whole state again.
    });
    await written;
  }

  /** Saves `raftId` unless it is on disk already. After a failed write it is only in memory. */
  async saveRaftId(raftId: number): Promise<void> {
    if (!this.#isWritten || this.#state.raftId !== raftId) await this.save({ raftId });
  }

  /** Repeats a write that has failed. Rejects as `save` does. */
  async catchUp(): Promise<void> {
    if (!this.#isWritten) await this.save({});
  }

  /** Resolves when no write is in progress. */
  async settled(): Promise<void> {
    await this.#writing;
  }
}
