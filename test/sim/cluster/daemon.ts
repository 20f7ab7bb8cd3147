/**
 * One run of `shoald` on a simulated host: the production machine, membership, agent and manager,
 * wired as in `services/daemon/daemon.ts`. It has no HTTP API, builder or registry.
 */
import type { LogFields, Logger } from '#lib/log';
import { DiskWatch } from '#machine/conditions/disk-watch';
import { NodeConditions } from '#machine/conditions/node-conditions';
import { type MachineCore, openMachineCore } from '#machine/core';
import { modelPlaces } from '#machine/testing/model-host';
import type { Manager } from '#manager/manager';
import { IdentityFiles } from '#services/daemon/node/identity/files';
import { NodeLock } from '#services/daemon/node/lock/node-lock';
import { SwarmBackend } from '#services/daemon/node/swarm-backend';
import { pathsOf } from '#services/shared/host/paths';
import type { SimProcess } from '../world/process.ts';
import type { SimHost } from './host.ts';
import { hostDeps } from './host-deps.ts';

export const paths = pathsOf(modelPlaces.dataRoot, modelPlaces.execRoot);

function loggerOf(host: SimHost, shared: LogFields = {}): Logger {
  const writer = (level: string) => (message: string, fields?: LogFields) =>
    host.deps.events.emit('log', host, level, message, { ...shared, ...fields });
  return {
    error: writer('error'),
    warn: writer('warn'),
    info: writer('info'),
    debug: () => undefined,
    child: (fields) => loggerOf(host, { ...shared, ...fields }),
  };
}

export class SimDaemon {
  readonly process: SimProcess;
  readonly #host: SimHost;
  #diskWatch: DiskWatch | undefined;
  #started: Promise<void> | undefined;
  machine: MachineCore | undefined;
  /** Set once the API would answer. */
  swarm: SwarmBackend | undefined;

  constructor(host: SimHost, process: SimProcess) {
    this.#host = host;
    this.process = process;
  }

  get manager(): Manager | undefined {
    return this.swarm?.node?.localManager?.manager;
  }

  start(): void {
    this.#started = this.#start().catch(this.#onBroken);
  }

  /** Resolves when the daemon has stopped or died. */
  async stop(returnWithinMs: number): Promise<void> {
    const stop = async (): Promise<void> => {
      await this.#started;
      await this.process.sleep(0);
      const { swarm } = this;
      await swarm?.node?.agent.announceStop(returnWithinMs);
      this.swarm = undefined;
      await swarm?.stop();
      await this.machine?.stop();
      await this.#diskWatch?.stop();
    };
    await Promise.race([stop().catch(this.#onBroken), this.process.death]);
  }

  readonly #onBroken = (error: unknown): void => {
    const reason = error instanceof Error ? error.stack : String(error);
    this.#host.deps.world.fail(`a daemon never crashes: ${this.#host.name}: ${reason}`);
  };

  async #start(): Promise<void> {
    const host = this.#host;
    const log = loggerOf(host);
    const given = { ...hostDeps(host, this.process), log, onBroken: this.#onBroken };
    const conditions = new NodeConditions(given);
    const diskWatch = new DiskWatch(paths, { ...given, reserve: host.disk.reserve, conditions });
    this.#diskWatch = diskWatch;
    const deps = { ...given, conditions, diskWatch };
    await diskWatch.start();
    const machine = await openMachineCore(modelPlaces, deps);
    this.machine = machine;
    const lock = new NodeLock(deps.disk, paths.lock, deps.random);
    const files = new IdentityFiles(deps.disk, paths.dataRoot, lock);
    const options = { paths, version: '0.0.0', labels: {}, defaultAdvertiseAddr: '' };
    const { raftLimits } = host;
    this.swarm = new SwarmBackend(options, { ...deps, machine, lock, files, raftLimits });
    await this.swarm.resume();
  }
}
