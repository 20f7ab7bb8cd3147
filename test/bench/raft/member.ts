/**
 * A Raft member in a child process: the production node with encrypted log, store and mTLS on the
 * real disk, and the operations that the suite calls.
 */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type ELDHistogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { systemClock } from '#lib/clock';
import { systemDisk } from '#lib/disk/system-disk';
import { isShoalError } from '#lib/errors';
import { stderrLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { type Channel, openChannel } from '#lib/rpc/channel';
import { createClient } from '#lib/rpc/client';
import { RpcServer } from '#lib/rpc/server';
import type { Client } from '#lib/rpc/types';
import { nsPerMs } from '#lib/time-units';
import { RaftNode } from '#manager/state/raft/node';
import type { Cipher, StartMode } from '#manager/state/raft/types';
import { MemoryStore } from '#manager/state/store/store';
import { RaftPeerService } from '#proto/gen/shoal';
import { RaftKeys } from '#services/daemon/node/lock/raft-keys';
import { inClear } from '#services/daemon/node/lock/sealing';
import { closedLoop } from '../processes/load.ts';
import { monotonicMs } from '../processes/monotonic.ts';
import { pause } from '../until.ts';
import { KvMachine, kvHandlers, putEntry, valueBytes } from './kv-server.ts';
import { KvService } from './kv-service.ts';
import {
  type Lag,
  type LoadOptions,
  type MemberConfig,
  type MemberStatus,
  serverName,
} from './methods.ts';
import { fillWithTasks, serviceWriters } from './store-load.ts';

const retryMs = 5;
const readMs = 10_000;
/** The sampling period, which the histogram counts as part of each delay. */
const lagPeriodMs = 1;

export class Member {
  readonly #config: MemberConfig;
  readonly #raft: RaftNode;
  readonly #store: MemoryStore;
  readonly #server: RpcServer;
  readonly #channels = new Map<string, Channel>();
  readonly #value = putEntry(new Uint8Array(valueBytes).fill(1));
  #lag: ELDHistogram | undefined;
  #isProposing = false;

  private constructor(config: MemberConfig, cipher: Cipher) {
    this.#config = config;
    const deps = { clock: systemClock, random: systemRandom, log: stderrLogger('error') };
    const proposer = { propose: (data: Uint8Array) => this.#raft.propose(data) };
    this.#store = new MemoryStore({}, { ...deps, proposer });
    const machine = new KvMachine(this.#store);
    const fatal = (why: string): void => {
      process.stderr.write(`${config.nodeId} takes no part any more: ${why}\n`);
      process.exit(1);
    };
    this.#raft = new RaftNode(
      { ...config, directory: join(config.directory, 'raft') },
      {
        ...deps,
        cipher,
        disk: systemDisk,
        stateMachine: machine,
        connect: (address, nodeId) => this.#connect(address, nodeId),
        onFatal: (error) => fatal(error.message),
        // The suite kills removed members.
        onRemoved: () => undefined,
      },
    );
    const rules = { organization: config.clusterId, standingOf: () => undefined };
    this.#server = new RpcServer({ rules }, deps);
    this.#server.handle(RaftPeerService, this.#raft.handlers);
    this.#server.handle(KvService, kvHandlers(this.#raft, machine));
  }

  static async start(config: MemberConfig, mode: StartMode): Promise<Member> {
    const deps = { disk: systemDisk, random: systemRandom, secrets: inClear };
    const { cipher } = await RaftKeys.open(join(config.directory, 'key'), deps);
    const member = new Member(config, cipher);
    const [host = '', port] = config.address.split(':');
    await member.#server.listenTls({ host, port: Number(port) }, config.identity);
    await member.#raft.start(mode);
    member.#raft.onLeadership(({ isLeader }) => member.#store.leadershipChanged(isLeader));
    return member;
  }

  #connect(address: string, nodeId: string): Client<typeof RaftPeerService> {
    const key = `${address} ${nodeId}`;
    const { rootsPem, certPem, keyPem } = this.#config.identity;
    const identity = { certPem, keyPem };
    const tls = { rootsPem, serverName, commonName: nodeId, identity };
    const channel = this.#channels.get(key) ?? openChannel({ address, tls: () => tls });
    this.#channels.set(key, channel);
    return createClient(RaftPeerService, channel);
  }

  get raft(): RaftNode {
    return this.#raft;
  }

  async status(): Promise<MemberStatus> {
    const { isLeader, raftId, applied, members } = this.#raft.status();
    const snapshots = await readdir(join(this.#config.directory, 'raft', 'snapshots'));
    const voters = members.filter(({ learner }) => !learner).length;
    const hasSnapshot = snapshots.some((name) => name.endsWith('.snap'));
    return { isLeader, raftId, applied, voters, hasSnapshot };
  }

  propose(options: LoadOptions) {
    return closedLoop(options, () => this.#raft.propose(this.#value));
  }

  read(options: LoadOptions) {
    return closedLoop(options, () => this.#raft.readIndex(AbortSignal.timeout(readMs)));
  }

  async transact(options: LoadOptions) {
    const write = await serviceWriters(this.#store, options.inFlight);
    return closedLoop(options, write);
  }

  fill(bytes: number): Promise<void> {
    return fillWithTasks(this.#store, bytes);
  }

  /** Proposes once. Returns the time of acceptance, or undefined if this member does not lead. */
  async #tryOnce(): Promise<number | undefined> {
    try {
      await this.#raft.propose(this.#value);
      return monotonicMs();
    } catch (error) {
      if (isShoalError(error, 'unavailable') || isShoalError(error, 'unknown')) return undefined;
      throw error;
    }
  }

  async proposeUntilAccepted(): Promise<number> {
    this.#isProposing = true;
    while (this.#isProposing) {
      const acceptedMs = await this.#tryOnce();
      if (acceptedMs !== undefined) return acceptedMs;
      await pause(retryMs);
    }
    return 0;
  }

  stopProposing(): void {
    this.#isProposing = false;
  }

  async transferLeadership(): Promise<number> {
    const transfer = this.#raft.transferLeadership();
    let lastMs = monotonicMs();
    for (;;) {
      const acceptedMs = await this.#tryOnce();
      if (acceptedMs === undefined) break;
      lastMs = acceptedMs;
    }
    await transfer;
    return lastMs;
  }

  watchLag(): void {
    this.#lag?.disable();
    this.#lag = monitorEventLoopDelay({ resolution: lagPeriodMs });
    this.#lag.enable();
  }

  lag(): Lag {
    const histogram = this.#lag;
    if (histogram === undefined) throw new Error('watchLag was not called');
    histogram.disable();
    const beyond = (ns: number): number => Math.max(0, ns / nsPerMs - lagPeriodMs);
    return { p99Ms: beyond(histogram.percentile(99)), maxMs: beyond(histogram.max) };
  }
}
