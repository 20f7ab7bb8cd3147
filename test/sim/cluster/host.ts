/**
 * A simulated host. Its disk, runtime, kernel and proxy outlive its daemon. Call the methods that end
 * or start a daemon from an action, never from a listener: a process must not die in mid-statement.
 */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import type { ModelStorage } from '#lib/restic/testing/model';
import { ModelProxy } from '#machine/edge/testing/model-proxy';
import { ModelFloating } from '#machine/floating/testing/model-floating';
import { noAddresses } from '#machine/floating/types';
import type { ModelKernel } from '#machine/network/kernel/testing/model-kernel';
import { Directory } from '#machine/network/resolver/directory/directory';
import { FakeRuntime } from '#machine/runtime/testing/fake';
import type { FakeProgram } from '#machine/runtime/testing/fake-container';
import type { ContainerRequest } from '#machine/runtime/types';
import { modelPlaces } from '#machine/testing/model-host';
import type { LocalManagerDeps } from '#services/daemon/node/local-manager';
import { type ClockError, SimProcess } from '../world/process.ts';
import type { Stacks } from '../world/transport/stacks.ts';
import type { World } from '../world/world.ts';
import { SimDaemon } from './daemon.ts';
import type { Events } from './events.ts';
import { HostDisk } from './host-disk.ts';
import { bootKernel } from './host-kernel.ts';

export interface HostDeps {
  readonly world: World;
  readonly stacks: Stacks;
  readonly events: Events;
  readonly storage: ModelStorage;
  program(request: ContainerRequest, host: SimHost): FakeProgram;
  hosts(): readonly SimHost[];
}

export class SimHost {
  readonly name: string;
  readonly address: string;
  readonly deps: HostDeps;
  readonly random: Random;
  readonly clockError: ClockError;
  readonly disk: HostDisk;
  readonly runtime: FakeRuntime;
  kernel: ModelKernel;
  readonly edgeProxy = new ModelProxy();
  readonly floating = new ModelFloating();
  /** What the resolver knows. It runs in a process of its own. */
  names = new Directory();
  daemon: SimDaemon | undefined;
  /** Whether a firewall drops the answers to its probes. */
  isTunnelBlocked = false;
  /** Whether a firewall drops all packets of its tunnels, in both directions. */
  hasLostTunnels = false;
  /** When a daemon was last started. */
  daemonStartedMs = 0;
  /** For the managers that start from now on. */
  raftLimits: NonNullable<LocalManagerDeps['raftLimits']> = {};

  constructor(number: number, deps: HostDeps) {
    const { world, events } = deps;
    this.name = `n${number}`;
    this.address = `192.168.0.${number}`;
    this.deps = deps;
    const random = world.fork();
    this.random = random;
    this.kernel = bootKernel(this.address, random);
    this.clockError = { offsetMs: random.integer(4_000) - 2_000, rate: 1 };
    const { clock } = new SimProcess('containerd', world.scheduler, random, this.clockError);
    this.disk = new HostDisk({
      random,
      nowMs: () => clock.now(),
      tmpfs: modelPlaces.execRoot,
      process: () => this.daemon?.process,
      onEffect: (operation, path) => events.emit('effect', this, `disk.${operation}`, [path]),
      onWrite: (path, bytes) => events.emit('write', this, path, bytes),
    });
    const program = (request: ContainerRequest): FakeProgram => deps.program(request, this);
    this.runtime = new FakeRuntime({ program, pullMs: 300 }, { clock });
    this.runtime.watch((event) => {
      if (event.kind !== 'create' && event.kind !== 'start' && event.kind !== 'exit') return;
      events.emit('container', this, event, this.runtime.container(event.id).request);
    });
  }

  get hasPower(): boolean {
    return !this.deps.world.links.dark.has(this.address);
  }

  /** Empty while no daemon runs as a member of a swarm. */
  get nodeId(): string {
    return this.daemon?.swarm?.node?.material.nodeId ?? '';
  }

  /** Starts the daemon, and before it the host if it has no power. Does nothing if it runs. */
  start(): void {
    if (this.daemon !== undefined) return;
    const { world } = this.deps;
    world.links.dark.delete(this.address);
    this.disk.memory.place('/proc/self/mountinfo', '');
    const process = new SimProcess(this.name, world.scheduler, this.random, this.clockError);
    this.daemon = new SimDaemon(this, process);
    this.daemonStartedMs = world.nowMs;
    this.daemon.start();
  }

  /** Stops the daemon as systemd does. The node keeps its tasks for `returnWithinMs`. */
  async stop(returnWithinMs: number): Promise<void> {
    const { daemon } = this;
    await daemon?.stop(returnWithinMs);
    await this.deps.world.scheduler.sleep(0);
    if (this.daemon === daemon) this.kill();
  }

  kill(): void {
    this.daemon?.process.kill();
    this.daemon = undefined;
    void this.edgeProxy.close();
    this.deps.stacks.drop(this.address, !this.hasPower);
  }

  /** Containers end, the kernel forgets everything, and unsynced writes are lost, kept or torn. */
  powerCut(): void {
    this.deps.world.links.dark.add(this.address);
    this.kill();
    this.runtime.powerOff();
    this.edgeProxy.crash();
    this.floating.applied = noAddresses;
    this.kernel = bootKernel(this.address, this.random);
    this.names = new Directory();
    this.disk.memory.powerCut(this.random);
  }

  /**
   * Runs a user's request in the daemon. Rejects with `unavailable` if no daemon answers, and with
   * `unknown` if it dies meanwhile.
   */
  async call<T>(request: (swarm: NonNullable<SimDaemon['swarm']>) => Promise<T> | T): Promise<T> {
    const { scheduler } = this.deps.world;
    await scheduler.sleep(0);
    const { swarm, process } = this.daemon ?? {};
    if (swarm === undefined || process === undefined) {
      throw new ShoalError('unavailable', `no daemon answers on ${this.name}`);
    }
    const died = process.death.then(() => {
      throw new ShoalError('unknown', `the daemon of ${this.name} died`);
    });
    try {
      return await Promise.race([process.sleep(0).then(() => request(swarm)), died]);
    } finally {
      // The user goes on in an event of its own, outside the daemon's process.
      await scheduler.sleep(0);
    }
  }
}
