/**
 * Carries out the next steps of standalone containers. The caller must hold the container's lock.
 * Every step can be repeated after a crash.
 */

import { type Clock, within } from '#lib/clock';
import { explain, isShoalError, messageOf, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Bridges } from '../../network/bridge/bridges.ts';
import type { NodeNetworking } from '../../network/node-networking.ts';
import type { ContainerInfo } from '../../runtime/types.ts';
import { AttachedClients } from '../attached.ts';
import { exitCodeOfFailure } from '../exit-codes.ts';
import { type MountParts, removeAnonymousVolumes, startWithVolumes } from '../mounts.ts';
import { type CreationOptions, etcDirectory } from './creation.ts';
import { HealthWatch } from './health-watch.ts';
import { idlePeriodMs, outputWaitMs } from './limits.ts';
import { missingNetworks, Networking } from './networking.ts';
import {
  afterExit,
  afterFailure,
  markStopped,
  nextStep,
  type StandaloneStep,
} from './next-step.ts';
import { withBridges } from './on-bridges.ts';
import { Presence } from './presence.ts';
import type { Records } from './records.ts';
import { RestartPauses } from './restart-pauses.ts';
import { needsSwarm, type StandaloneRecord } from './types.ts';
import { Waits } from './waits.ts';

/** Steps may be answered from memory, so an endless loop would block the daemon. */
const stepsPerRoundMax = 100;
const roundPauseMs = 100;

export interface ContainerReconcilerDeps extends MountParts {
  readonly bridges: Bridges;
  readonly clock: Clock;
  readonly log: Logger;
}

export interface ContainerListener {
  /** There may soon be work for the container. */
  onDue(id: string): void;
  /** The container is removed completely. `info` is its last known state. */
  onRemoved(id: string, info: ContainerInfo | undefined): void;
}

export class ContainerReconciler {
  readonly records: Records;
  readonly networking: Networking;
  readonly health: HealthWatch;
  readonly clients: AttachedClients;
  readonly waits = new Waits();
  readonly presence: Presence;
  /** Undefined while the node joins or leaves a swarm, or cannot resume its membership. */
  node: NodeNetworking | undefined;
  readonly #options: CreationOptions;
  readonly #deps: ContainerReconcilerDeps;
  readonly #listener: ContainerListener;
  readonly #pauses: RestartPauses;
  /** Running containers that may be attached already, although their adoption has failed. */
  readonly #adopting = new Set<string>();

  constructor(
    options: CreationOptions,
    records: Records,
    deps: ContainerReconcilerDeps,
    listener: ContainerListener,
  ) {
    this.#options = options;
    this.records = records;
    this.#deps = deps;
    this.#listener = listener;
    this.#pauses = new RestartPauses(deps.clock);
    this.networking = new Networking((id) => etcDirectory(options, id), { ...deps, records });
    this.health = new HealthWatch(deps);
    this.clients = new AttachedClients(deps.runtime);
    this.presence = new Presence(records);
  }

  async reconcile(id: string): Promise<number> {
    const { clock, runtime } = this.#deps;
    for (let steps = 0; steps < stepsPerRoundMax; steps++) {
      const record = this.records.get(id);
      if (record === undefined) return clock.now() + idlePeriodMs;
      const info = await runtime.containers.inspect(id);
      if (isAlive(info)) this.health.begin(info);
      else this.#adopting.delete(id);
      const { node } = this;
      // After a reboot, the addresses on bridge networks are all that is left to release.
      const hasAddresses = !isAlive(info) && this.#deps.bridges.networksOf(id).length > 0;
      // A container that has ended before it was adopted still has its endpoint and its ports.
      const hasEndpoint = !isAlive(info) && node?.network.has(id) === true;
      const isAdopted = node?.network.find(id) !== undefined && !this.#adopting.has(id);
      const nowMs = clock.now();
      const step = nextStep({
        record: { ...record, restartAtMs: nowMs + this.#pauses.leftMs(record) },
        info,
        hasNetwork: node !== undefined && (node.swarm !== undefined || !needsSwarm(record.place)),
        isAttached: hasAddresses || hasEndpoint || isAdopted,
        lacksNetwork: node !== undefined && missingNetworks(record, node).length > 0,
        nowMs,
      });
      if (step.kind === 'rest') return clock.now() + idlePeriodMs;
      if (step.kind === 'wait') return step.untilMs;
      await this.#act(id, record, info, step);
    }
    return clock.now() + roundPauseMs;
  }

  async #act(
    id: string,
    record: StandaloneRecord,
    info: ContainerInfo | undefined,
    step: Exclude<StandaloneStep, { kind: 'rest' | 'wait' }>,
  ): Promise<void> {
    switch (step.kind) {
      case 'remove':
        return this.remove(id);
      case 'forget':
        // The anonymous volumes of a container that never ran hold no data worth keeping.
        return this.discard(record.hasStarted ? record : { ...record, removal: 'with volumes' });
      case 'stop':
        return this.stop(id, info, record.stopGraceMs);
      case 'adopt':
        this.#adopting.add(id);
        await this.networking.adopt(record, this.requireNode(), info?.pid ?? 0);
        this.#adopting.delete(id);
        return;
      case 'reconnect':
        return this.#reconnect(id);
      case 'note exit':
        return this.recordExit(id, info);
      case 'release':
        return this.networking.takeDown(id, this.node);
      case 'give up':
        return this.markDown(id);
      case 'start':
        return this.#restart(id);
    }
  }

  #restart(id: string): Promise<void> {
    return this.#retryLater(id, 'a container was not started again', () => this.bringUp(id));
  }

  #reconnect(id: string): Promise<void> {
    return this.#retryLater(id, 'a container did not get its networks back', async () => {
      const node = this.requireNode();
      for (const wanted of missingNetworks(this.requireRecord(id), node)) {
        await this.networking.connect(this.requireRecord(id), wanted, node);
      }
      await this.networking.networksChanged(this.requireRecord(id), node);
      await this.changeRecord(id, (record) => ({ ...record, pauseMs: 0, error: '' }));
    });
  }

  /** After a failure, records the reason and schedules one more attempt. */
  async #retryLater(id: string, what: string, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const { clock, log } = this.#deps;
      log.warn(what, { id, err: explain(error) });
      await this.changeRecord(id, (record) => afterFailure(record, error.message, clock.now()));
    }
  }

  async bringUp(id: string): Promise<void> {
    const node = this.requireNode();
    // A bridge network may have been created after the container.
    await this.changeRecord(id, (record) => {
      const place = record.hasStarted
        ? record.place
        : withBridges(record.place, this.#deps.bridges);
      return place === record.place ? record : { ...record, place };
    });
    await this.networking.bringUp(this.requireRecord(id), node);
    await this.changeRecord(id, (record) => ({ ...record, hasStarted: true, error: '' }));
    const start = (): Promise<{ pid: number }> => this.#deps.runtime.containers.start(id);
    // A plugin that hangs must not keep the node from leaving its swarm.
    const { pid } = await startWithVolumes(id, this.#deps, start, node.signal);
    node.network.started(id, pid);
    this.clients.running(id);
    this.#listener.onDue(id);
  }

  /**
   * Handles a failed start: releases the networks that the container has so far, and removes it if
   * it has `autoRemove`. Clients no longer wait for its output or its end.
   */
  async undoStart(id: string, error: unknown): Promise<void> {
    const words = messageOf(error);
    await this.changeRecord(id, (record) => {
      return { ...record, phase: 'down', error: words, exitCode: exitCodeOfFailure(words) };
    });
    this.clients.notStarted(id);
    if (this.requireRecord(id).autoRemove) return this.remove(id);
    await this.networking.takeDown(id, this.node);
  }

  /** Stops the container if it runs, and records its exit. */
  async stop(id: string, info: ContainerInfo | undefined, graceMs: number): Promise<void> {
    const { containers } = this.#deps.runtime;
    if (isAlive(info)) await containers.stop(id, graceMs);
    // The container was waiting for its restart.
    else this.#deps.runtime.emit({ kind: 'stop', id });
    await this.recordExit(id, await containers.inspect(id));
    await this.markDown(id);
    this.#listener.onDue(id);
  }

  /** The container will not be restarted. */
  async markDown(id: string): Promise<void> {
    if (this.requireRecord(id).phase === 'down') return;
    await this.changeRecord(id, (record) => ({ ...record, phase: 'down' }));
    this.waits.notRestarted(id, this.requireRecord(id).exitCode);
  }

  /** Records the exit of a container. Does nothing if there is no new one. */
  async recordExit(id: string, info: ContainerInfo | undefined): Promise<void> {
    const exit = info?.exit;
    if (exit === undefined || exit.exitedAt === this.requireRecord(id).seenExit) return;
    this.health.end(id);
    const ranMs = Date.parse(exit.exitedAt) - Date.parse(info?.startedAt ?? exit.exitedAt);
    const nowMs = this.#deps.clock.now();
    await this.changeRecord(id, (record) => afterExit(record, exit, ranMs, nowMs));
    this.waits.ended(id, exit.code);
  }

  async remove(id: string): Promise<void> {
    const { runtime, clock } = this.#deps;
    let info = await runtime.containers.inspect(id);
    await this.changeRecord(id, (record) =>
      record.removal === 'no' ? { ...record, removal: 'with volumes' } : record,
    );
    if (isAlive(info)) {
      await this.changeRecord(id, markStopped('stopping'));
      await runtime.containers.stop(id, 0, 'kill');
      info = await runtime.containers.inspect(id);
    }
    await this.recordExit(id, info);
    await this.markDown(id);
    this.clients.notStarted(id);
    await within(clock, outputWaitMs, this.clients.drained(id));
    await this.discard(this.requireRecord(id), info);
  }

  /**
   * Removes everything that is left of the container. The record goes last, so that a failed
   * removal is repeated.
   */
  async discard({ id, removal, exitCode }: StandaloneRecord, info?: ContainerInfo): Promise<void> {
    const { runtime } = this.#deps;
    this.health.end(id);
    await runtime.containers.remove(id);
    await this.networking.takeDown(id, this.node);
    if (removal === 'with volumes') await removeAnonymousVolumes(id, this.#deps);
    await this.#deps.disk.removeTree(etcDirectory(this.#options, id));
    await this.records.remove(id);
    this.#pauses.forget(id);
    this.presence.changed(id);
    this.waits.removed(id, exitCode);
    this.#listener.onRemoved(id, info);
  }

  async changeRecord(
    id: string,
    how: (record: StandaloneRecord) => StandaloneRecord,
  ): Promise<void> {
    await this.records.change(id, how);
    this.presence.changed(id);
  }

  requireRecord(id: string): StandaloneRecord {
    const record = this.records.get(id);
    if (record !== undefined) return record;
    throw new ShoalError('not_found', `No such container: ${id}`);
  }

  requireNode(): NodeNetworking {
    if (this.node !== undefined) return this.node;
    throw new ShoalError(
      'unavailable',
      'the networks of this node are unavailable at the moment: see "docker info", or try again',
    );
  }
}

export function isAlive(info: ContainerInfo | undefined): info is ContainerInfo {
  return info?.state === 'running' || info?.state === 'paused';
}
