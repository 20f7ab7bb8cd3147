/**
 * Standalone containers: those that users create on this node with `docker run`. Each request is
 * saved first. A loop per container then carries it out, and continues after a crash.
 */

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { within } from '#lib/clock';
import { isSystemError } from '#lib/disk/problem';
import { explain, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { newContainerId } from '#model/base/container-ids';
import { signalNumber } from '#model/kernel/signals';
import { describeDamage, reportDamage } from '../../conditions/damaged-file.ts';
import type { NodeConditions } from '../../conditions/node-conditions.ts';
import type { Networks } from '../../network/networks.ts';
import type { NetworksState } from '../../network/node-networking.ts';
import type { HealthReport } from '../../runtime/health-report.ts';
import type { ProcessStreams } from '../../runtime/process.ts';
import type { AttachOptions, ContainerInfo } from '../../runtime/types.ts';
import { isKill, killContainer } from '../kill.ts';
import { Connections } from './connections.ts';
import {
  type CreationDeps,
  type CreationOptions,
  createContainer,
  recordOf,
  requireImage,
} from './creation.ts';
import { lendNetwork } from './lend-network.ts';
import { containersMax, leaveGraceMsMax, operationsWaitMs } from './limits.ts';
import { checkName, makeName, nameConflict } from './names.ts';
import { NetworksWait } from './networks-wait.ts';
import { afterDaemonStart, afterStartByUser, isRestarting, markStopped } from './next-step.ts';
import { refuseBridgeSettings, withBridges } from './on-bridges.ts';
import type { Presence } from './presence.ts';
import { ContainerReconciler, type ContainerReconcilerDeps, isAlive } from './reconciler.ts';
import { damagedAdvice, openRecords, type Records, recordForRemoval } from './records.ts';
import {
  type ChangeableSettings,
  type LentNetwork,
  type NetworkSettings,
  needsSwarm,
  type StandaloneRecord,
  type StandaloneRequest,
  type WantedNetwork,
} from './types.ts';
import { idsFor, type UsernsDeps } from './userns.ts';
import type { WaitCondition } from './waits.ts';

export interface StandaloneDeps extends ContainerReconcilerDeps, CreationDeps, UsernsDeps {
  readonly conditions?: Pick<NodeConditions, 'set'>;
  readonly random: Random;
  readonly networks: Pick<Networks, 'watch'>;
}

/** Signals that are meant to end a container, besides its own stop signal. */
const endSignals = ['SIGKILL', 'SIGTERM'];

export class Standalone {
  readonly #options: CreationOptions;
  readonly #deps: StandaloneDeps;
  readonly #reconciler: ContainerReconciler;
  readonly #connections: Connections;
  readonly #networksWait: NetworksWait;
  readonly #mutex = new KeyedMutex();
  readonly #loops = new Map<string, ReconcileLoop>();
  /** The names of containers that are being created. */
  readonly #reservedNames = new Set<string>();
  readonly #removalListeners = new Set<(info: ContainerInfo) => void>();
  /** Aborts all waits for the managers when the node loses its networks. */
  #networksLost = new AbortController();
  #endWatch: () => void = () => undefined;

  private constructor(options: CreationOptions, deps: StandaloneDeps, records: Records) {
    this.#options = options;
    this.#deps = deps;
    this.#networksWait = new NetworksWait(deps.clock);
    this.#reconciler = new ContainerReconciler(options, records, deps, {
      onDue: (id) => this.#loops.get(id)?.wake(),
      onRemoved: (id, info) => this.#handleRemoval(id, info),
    });
    this.#connections = new Connections(this.#reconciler, deps.bridges);
  }

  /** Loads the records of an earlier run and continues from there. */
  static async open(options: CreationOptions, deps: StandaloneDeps): Promise<Standalone> {
    const records = await openRecords(join(options.dataRoot, 'standalone'), deps);
    for (const each of records.damaged.values()) reportDamage(deps.conditions, each, damagedAdvice);
    for (const { id } of records.all()) {
      await records.change(id, afterDaemonStart).catch((error: unknown) => {
        deps.log.warn('a stopped container is not started again', { id, err: explain(error) });
      });
    }
    const standalone = new Standalone(options, deps, records);
    standalone.#startLoops();
    return standalone;
  }

  #startLoops(): void {
    this.#deps.networks.watch((state) => this.#follow(state));
    this.#endWatch = this.#deps.runtime.watch((event) => {
      if (event.kind === 'reconnected') this.#wakeAll();
      else if (event.kind === 'exit') this.#loops.get(event.id)?.wake();
    });
    for (const { id } of this.#reconciler.records.all()) this.#startLoop(id);
  }

  /** Tells other parts of the node which containers are up. */
  get presence(): Presence {
    return this.#reconciler.presence;
  }

  /** Stops managing the containers; they keep running. */
  async stop(): Promise<void> {
    this.#endWatch();
    this.#reconciler.health.stop();
    const loops = [...this.#loops.values()].map((loop) => loop.stop());
    await this.#follow('changing');
    await within(
      this.#deps.clock,
      operationsWaitMs,
      Promise.all([...loops, this.#mutex.settled()]),
    );
  }

  /** On `changing`, resolves when nothing uses the networks any more, or after a short time. */
  async #follow(state: NetworksState): Promise<void> {
    if (state === 'changing') {
      this.#networksWait.begin();
      if (this.#reconciler.node === undefined) return;
      this.#reconciler.node = undefined;
      this.#networksLost.abort(
        new ShoalError('cancelled', 'this node has no networks at the moment'),
      );
      this.#networksLost = new AbortController();
      await within(this.#deps.clock, operationsWaitMs, this.#mutex.settled());
      return;
    }
    this.#networksWait.end();
    if (state === 'unavailable') return;
    this.#reconciler.node = { ...state, signal: this.#networksLost.signal };
    this.#wakeAll();
  }

  /**
   * Call when the node leaves its swarm. Stops the containers on the swarm's networks; if their
   * policy allows, they start again once the node is in a swarm. All others keep running.
   */
  async leave(): Promise<void> {
    await this.#follow('changing');
    const leaving = this.#reconciler.records.all().filter(({ place }) => needsSwarm(place));
    await Promise.all(
      leaving.map(({ id }) =>
        this.#mutex.run(id, async () => {
          const record = this.#reconciler.records.get(id);
          const info = await this.#deps.runtime.containers.inspect(id);
          if (record === undefined || !isAlive(info)) return;
          const graceMs = Math.min(record.stopGraceMs, leaveGraceMsMax);
          await this.#deps.runtime.containers.stop(id, graceMs);
        }),
      ),
    );
    this.#wakeAll();
  }

  find(id: string): StandaloneRecord | undefined {
    return this.#reconciler.records.get(id);
  }

  /** Whether the container has a record, even a damaged one. */
  has(id: string): boolean {
    return (this.find(id) ?? this.damageOf(id)) !== undefined;
  }

  /** Says that the container's record cannot be read; undefined if that is not so. */
  damageOf(id: string): string | undefined {
    const damage = this.#reconciler.records.damaged.get(id);
    return damage && describeDamage(damage, damagedAdvice);
  }

  health(id: string): HealthReport | undefined {
    return this.#reconciler.health.report(id);
  }

  /**
   * Calls `listener` with the last known state of each removed container. Returns a function that
   * removes the listener.
   */
  onRemoved(listener: (info: ContainerInfo) => void): () => void {
    this.#removalListeners.add(listener);
    return () => this.#removalListeners.delete(listener);
  }

  /**
   * Creates a container and returns its id. Throws `not_found` without its image, and
   * `already_exists` if another container has the name.
   */
  async create(request: StandaloneRequest): Promise<string> {
    const { runtime, random } = this.#deps;
    if (request.name !== '') checkName(request.name);
    const image = await requireImage(runtime, request.original?.imageId ?? request.image);
    if (this.#reconciler.records.all().length + this.#reservedNames.size >= containersMax) {
      const message = `this node has ${containersMax} standalone containers: remove some first`;
      throw new ShoalError('resource_exhausted', message);
    }
    const place = withBridges(request.place, this.#deps.bridges);
    place.networks.forEach(refuseBridgeSettings);
    const id = request.original?.id ?? newContainerId(random);
    return this.#withName(id, request.name, async (name) => {
      const ids = await idsFor(id, name, request, this.#deps);
      const record = { ...recordOf(id, name, { ...request, place }, this.#options), ...ids };
      await this.#mutex.run(id, async () => {
        if (request.original && (this.has(id) || (await runtime.containers.inspect(id)))) {
          throw new ShoalError('already_exists', `a container with the id ${id} exists already`);
        }
        await this.#reconciler.records.add(record);
        try {
          await createContainer(record, request, image, this.#options, this.#deps);
        } catch (error) {
          await this.#undo(id);
          throw error;
        }
      });
      this.#startLoop(id);
      return id;
    });
  }

  /** Sets up the networks that a container with these settings would have, while `work` runs. */
  async withNetwork<T>(
    name: string,
    wanted: NetworkSettings,
    work: (network: LentNetwork) => Promise<T>,
  ): Promise<T> {
    await this.#networksWait.wait();
    const place = withBridges(wanted, this.#deps.bridges);
    const id = newContainerId(this.#deps.random);
    try {
      return await work(await lendNetwork({ id, name, place }, this.#reconciler, this.#options));
    } finally {
      if (this.find(id) !== undefined) await this.#undo(id);
    }
  }

  /** Reserves the name while `work` gives it to the container `id`. Chooses one if it is empty. */
  async #withName<T>(id: string, wanted: string, work: (name: string) => Promise<T>): Promise<T> {
    const others = await this.#deps.runtime.containers.list();
    const owners = new Map(others.map((other) => [other.name, other.id]));
    for (const record of this.#reconciler.records.all()) owners.set(record.name, record.id);
    const isTaken = (name: string): boolean =>
      (owners.get(name) ?? id) !== id || this.#reservedNames.has(name);
    const name = wanted || makeName(isTaken, this.#deps.random);
    if (isTaken(name)) throw nameConflict(name, owners.get(name) ?? '');
    this.#reservedNames.add(name);
    try {
      return await work(name);
    } finally {
      this.#reservedNames.delete(name);
    }
  }

  /** Removes what is left of a failed creation, if necessary later. */
  async #undo(id: string): Promise<void> {
    try {
      await this.#reconciler.changeRecord(id, (record) => ({ ...record, removal: 'with volumes' }));
      await this.#reconciler.discard(this.#reconciler.requireRecord(id));
    } catch (error) {
      this.#deps.log.warn('an incomplete container will be removed later', {
        id,
        err: explain(error),
      });
      this.#startLoop(id);
    }
  }

  /** Returns false if the container already runs. After a failure, it is not on any network. */
  async start(id: string): Promise<boolean> {
    await this.#networksWait.wait();
    return this.#mutex.run(id, () => this.#start(id));
  }

  async #start(id: string): Promise<boolean> {
    const { info } = await this.#get(id);
    if (isAlive(info)) return false;
    await this.#reconciler.recordExit(id, info);
    await this.#reconciler.changeRecord(id, afterStartByUser);
    try {
      await this.#reconciler.bringUp(id);
    } catch (error) {
      await this.#reconciler.undoStart(id, error);
      throw error;
    }
    return true;
  }

  /** Returns false if the container does not run. */
  stopContainer(id: string, graceMs: number | undefined): Promise<boolean> {
    return this.#mutex.run(id, () => this.#stop(id, graceMs));
  }

  async #stop(id: string, graceMs: number | undefined): Promise<boolean> {
    const { record, info } = await this.#get(id);
    if (record.phase === 'down') return false;
    await this.#reconciler.changeRecord(id, markStopped('stopping'));
    await this.#reconciler.stop(id, info, graceMs ?? record.stopGraceMs);
    return true;
  }

  /** Both under one lock: in between, the loop would remove a container with `autoRemove`. */
  async restart(id: string, graceMs: number | undefined): Promise<void> {
    await this.#networksWait.wait();
    return this.#mutex.run(id, async () => {
      await this.#stop(id, graceMs);
      await this.#start(id);
    });
  }

  /**
   * A signal that is meant to end the container also prevents its restart. After SIGKILL, resolves
   * when the container has ended.
   */
  async kill(id: string, signal: string): Promise<void> {
    const { info } = await this.#get(id);
    const name = signal || 'SIGKILL';
    const isEnd = isEndSignal(name, info.request.stopSignal);
    if (isEnd) {
      const hasEnded = !isAlive(info);
      if (hasEnded && (await this.#mutex.run(id, () => this.#cancelRestart(id)))) return;
      await this.#reconciler.changeRecord(id, (now) => ({ ...now, isStoppedByHand: true }));
    }
    await killContainer(this.#deps, id, name);
    // Record the exit before a client asks for the state.
    if (isKill(name)) await this.#mutex.run(id, () => this.#reconciler.reconcile(id));
  }

  /** Cancels a pending restart: there is no process to kill. Returns false if none is pending. */
  async #cancelRestart(id: string): Promise<boolean> {
    const { info, record } = await this.#get(id);
    const { exit } = info;
    if (isAlive(info) || !isRestarting(record, exit)) return false;
    await this.#reconciler.changeRecord(id, (now) => ({ ...now, isStoppedByHand: true }));
    await this.#reconciler.reconcile(id);
    return true;
  }

  /** A running or restarting container is only removed with `force`. */
  remove(id: string, force: boolean, withVolumes: boolean): Promise<void> {
    return this.#mutex.run(id, async () => {
      const removal = withVolumes ? 'with volumes' : 'yes';
      const damage = this.#reconciler.records.damaged.get(id);
      if (damage !== undefined) {
        if (!force) throw new ShoalError('data_loss', describeDamage(damage, damagedAdvice));
        await this.#reconciler.records.add(recordForRemoval(id, removal));
        this.#deps.conditions?.set(damage.path, undefined);
        this.#startLoop(id);
      }
      const { record, info } = await this.#get(id);
      if (isAlive(info) && !force) throw stillUp(record, 'running');
      if (isRestarting(record, info.exit) && !force) throw stillUp(record, 'restarting');
      await this.#reconciler.changeRecord(id, (now) => ({ ...now, removal }));
      await this.#reconciler.remove(id);
    });
  }

  /** Waits for what happens from now on. Resolves to the exit code. */
  async wait(id: string, condition: WaitCondition, signal: AbortSignal): Promise<number> {
    const record = this.#reconciler.requireRecord(id);
    if (condition === 'not-running' && record.phase === 'down') return record.exitCode;
    return this.#reconciler.waits.add(id, condition, signal);
  }

  /** The streams of the container's main process, or those of its next run. */
  async attach(id: string, options: AttachOptions = {}): Promise<ProcessStreams> {
    const { info } = await this.#get(id);
    return this.#reconciler.clients.attach(info, options);
  }

  /** Networks of the swarm know the new name after the next start. */
  async rename(id: string, name: string): Promise<void> {
    const { info } = await this.#get(id);
    checkName(name);
    if (info.name === name) {
      const message = 'Renaming a container with the same name as its current name';
      throw new ShoalError('invalid_argument', message);
    }
    await this.#withName(id, name, () =>
      this.#mutex.run(id, async () => {
        await this.#deps.runtime.containers.rename(id, name);
        await this.#reconciler.changeRecord(id, (record) => ({ ...record, name }));
        await this.#connections.apply(id);
      }),
    );
  }

  /**
   * Applies `change` to the settings, also of a running container, and returns the new ones. They
   * survive restarts of the container and the daemon.
   */
  update(
    id: string,
    change: (now: ChangeableSettings) => ChangeableSettings,
  ): Promise<ChangeableSettings> {
    return this.#mutex.run(id, async () => {
      const { record, info } = await this.#get(id);
      const { resources } = info.request;
      const next = change({ ...record, resources });
      if (!isDeepStrictEqual(next.resources, resources)) {
        await this.#deps.runtime.containers.update(id, next.resources);
      }
      const { restart, shown } = next;
      await this.#reconciler.changeRecord(id, (now) => {
        return { ...now, restart, ...(shown === undefined ? {} : { shown }) };
      });
      this.#loops.get(id)?.wake();
      return next;
    });
  }

  /** Adds a network: at once if the container is up, otherwise at its next start. */
  async connect(id: string, wanted: WantedNetwork): Promise<void> {
    if (this.presence.isUp(id)) await this.#networksWait.wait();
    return this.#mutex.run(id, () => this.#connections.connect(id, wanted));
  }

  disconnect(id: string, target: string): Promise<void> {
    return this.#mutex.run(id, () => this.#connections.disconnect(id, target));
  }

  unlink(id: string, alias: string): Promise<void> {
    return this.#mutex.run(id, () => this.#connections.unlink(id, alias));
  }

  #startLoop(id: string): void {
    const round = async (): Promise<number> => {
      try {
        const dueMs = await this.#mutex.run(id, () => this.#reconciler.reconcile(id));
        await this.#reconciler.records.catchUp(id);
        return dueMs;
      } catch (error) {
        throw toRetryable(error);
      }
    };
    const loop = new ReconcileLoop({ ...this.#deps, round });
    this.#loops.set(id, loop);
    loop.start();
  }

  /** Does not await the end of the loop, because its own round may have removed the container. */
  #handleRemoval(id: string, info: ContainerInfo | undefined): void {
    const loop = this.#loops.get(id);
    this.#loops.delete(id);
    loop?.stop().catch((error: unknown) => {
      this.#deps.log.error('the loop of a container did not stop', { id, err: explain(error) });
    });
    if (info === undefined) return;
    for (const listener of this.#removalListeners) listener(info);
  }

  #wakeAll(): void {
    for (const loop of this.#loops.values()) loop.wake();
  }

  async #get(id: string): Promise<{ record: StandaloneRecord; info: ContainerInfo }> {
    const info = await this.#deps.runtime.containers.inspect(id);
    const record = this.#reconciler.requireRecord(id);
    if (info !== undefined) return { record, info };
    throw new ShoalError('not_found', `No such container: ${id}`);
  }
}

/** Compares numbers, because a signal has several names. */
function isEndSignal(signal: string, stopSignal: string): boolean {
  const number = signalNumber(signal);
  return [...endSignals, stopSignal || 'SIGTERM'].some((each) => signalNumber(each) === number);
}

/** A full or failing disk is not a bug: the loop tries again a little later. */
function toRetryable(error: unknown): unknown {
  if (!isSystemError(error)) return error;
  return new ShoalError('unavailable', error.message, { cause: error });
}

function stillUp({ name }: StandaloneRecord, state: string): ShoalError {
  return new ShoalError(
    'already_exists',
    `cannot remove container "/${name}": container is ${state}: stop the container before ` +
      'removing or force remove',
  );
}
