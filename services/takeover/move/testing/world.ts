/**
 * Docker, Shoal and their nodes in virtual time, for the commands of a move. The world notes each
 * container that starts beside another copy or away from its data.
 */

import { setImmediate } from 'node:timers/promises';
import { type Random, seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import type { Finding } from '#services/daemon/takeover/finding';
import type { Inventory, NodeSteps, UnsharedVolume } from '#services/daemon/takeover/steps';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { ApiError } from '#services/shared/client/api';
import { passGate } from '#services/workflows/deploy/gate';
import { inventory } from '../../import/testing/docker-swarm.ts';
import type { Group } from '../../plan/types.ts';
import type { GroupRecord, Homes, TakeoverRecord, Versioned } from '../../record.ts';
import type { Survey, Swarm, Systems } from '../systems.ts';
import { FakeContents } from './fake-contents.ts';
import { type FakeService, FakeSwarm, type FakeTask } from './fake-swarm.ts';

export const nodeIds = ['m1', 'w1', 'w2'];
const tickMs = 50;
const commandMsMax = 3_600_000;

export function specOf(
  name: string,
  change: Partial<ServiceSpecJson> = {},
  volume = '',
): ServiceSpecJson {
  const Mounts = volume === '' ? [] : [{ Type: 'volume', Source: volume, Target: '/data' }];
  const TaskTemplate = { ...change.TaskTemplate, ContainerSpec: { Image: name, Mounts } };
  return { Name: name, Labels: {}, Mode: { Replicated: { Replicas: 1 } }, ...change, TaskTemplate };
}

/** What happens to one call of a command, before or after it takes effect. */
export type Fate = 'passes' | 'fails' | 'stalls' | 'is killed' | 'is interrupted';
export type Fates = (call: string, isAfter: boolean) => Fate;

export type Outcome<T> = { readonly value: T } | { readonly error: Error } | 'killed';

export class World {
  readonly clock = new FakeClock();
  readonly random: Random;
  readonly docker: FakeSwarm;
  readonly shoal: FakeSwarm;
  readonly contents: FakeContents = new FakeContents(this);
  readonly violations: string[] = [];
  readonly lines: string[] = [];
  /** By service name: the node with the data of each replica. */
  readonly data = new Map<string, Record<number, string>>();
  /** By service name: how often one of its containers has started. */
  readonly starts = new Map<string, number>();
  /** The services that fail in each system. */
  readonly failing = { docker: new Set<string>(), shoal: new Set<string>() };
  /** The stand-alone container `tool` on w1. */
  readonly tool = { docker: true, shoal: false };
  /** Whether w1 refuses to remove that container in Shoal. */
  isToolNeeded = false;
  /** By node id: the references of the images that its Engine has. */
  readonly images = new Map<string, readonly string[]>();
  /** By node id. */
  readonly unshared = new Map<string, readonly UnsharedVolume[]>();
  volumes: Group['volumes'] = [];
  ports: Group['ports'] = [];
  blockers: Finding[] = [];
  findings: Finding[] = [];
  readonly silent = new Map<string, string>();
  phase: TakeoverRecord['phase'] = 'moving';
  record: Versioned<GroupRecord> | undefined;
  readonly #places = new Map<string, Homes>();
  readonly #imported = new Set<string>();
  #version = 0;

  /** All services and the container form the group `shop`. */
  constructor(seed: number, specs: readonly ServiceSpecJson[]) {
    this.random = seededRandom(seed);
    const nowMs = (): number => this.clock.now();
    this.docker = new FakeSwarm(nodeIds, this.random, {
      nowMs,
      runsInDocker: () => false,
      placeOf: () => undefined,
      start: (task) => this.#start('docker', task),
    });
    this.shoal = new FakeSwarm(nodeIds, this.random, {
      nowMs,
      runsInDocker: (service) => this.#runsInDocker(service),
      placeOf: ({ id }, slot) => this.#places.get(id)?.[slot] ?? this.#formerNode(id, slot),
      start: (task) => this.#start('shoal', task),
    });
    for (const spec of specs) this.docker.deploy(spec);
  }

  pass(ms: number): void {
    for (let passed = 0; passed < ms; passed += tickMs) {
      this.docker.tick();
      this.shoal.tick();
      this.clock.advance(tickMs);
    }
  }

  /** Runs commands side by side until each has ended or is killed. */
  async run<T>(
    ...commands: readonly (readonly [(systems: Systems) => Promise<T>, Fates?])[]
  ): Promise<Outcome<T>[]> {
    const outcomes: Outcome<T>[] = [];
    for (const [index, [command, fates = (): Fate => 'passes']] of commands.entries()) {
      const end = (outcome: Outcome<T>): void => {
        outcomes[index] ??= outcome;
      };
      command(this.#systems(fates, () => end('killed'))).then(
        (value) => end({ value }),
        (error: Error) => end({ error }),
      );
    }
    for (let passed = 0; Object.keys(outcomes).length < commands.length; passed += tickMs) {
      if (passed > commandMsMax) throw new Error(`a command hangs:\n${this.lines.join('\n')}`);
      this.pass(tickMs);
      await setImmediate();
    }
    return outcomes;
  }

  #formerNode(serviceId: string, slot: number): string | undefined {
    const { phase, formerNodes } = this.record?.value ?? {};
    const nodeId = phase === 'entering-shoal' ? formerNodes?.[serviceId]?.[slot] : undefined;
    return this.shoal.nodes.find((node) => node.id === nodeId && node.availability === 'active')
      ?.id;
  }

  #runsInDocker({ id }: FakeService): boolean {
    const { phase, specs = {} } = this.record?.value ?? {};
    const isReleased = id in specs && (phase === 'entering-shoal' || phase === 'shoal');
    return this.#imported.has(id) && !isReleased;
  }

  #start(system: 'docker' | 'shoal', task: FakeTask): string | undefined {
    const { Name: name, Mode, TaskTemplate } = task.service.spec;
    if (this.failing[system].has(name)) return 'exit code 1';
    this.starts.set(name, (this.starts.get(name) ?? 0) + 1);
    this.contents.start(system, task);
    const [mount] = TaskTemplate.ContainerSpec.Mounts ?? [];
    // `contents` follows the kept volumes.
    if (mount?.Type !== 'volume' || mount.Source?.includes('-kept-')) return undefined;
    const homes = this.data.get(name) ?? {};
    this.data.set(name, homes);
    const what = `${name}.${task.slot} started in ${system} on ${task.nodeId}`;
    const copies = [...this.docker.running(name), ...this.shoal.running(name)];
    const here = copies.filter(({ nodeId }) => nodeId === task.nodeId).length;
    if (Mode?.Global !== undefined) {
      if (here > 0) this.violations.push(`${what} beside another copy`);
      return undefined;
    }
    homes[task.slot] ??= task.nodeId;
    // Replicas that mount the same name may swap their numbers.
    const isNumbered = mount.Source?.includes('.Slot') === true;
    const own = isNumbered ? [homes[task.slot]] : Object.values(homes);
    const room = own.filter((home) => home === task.nodeId).length;
    const isTwice = isNumbered ? copies.some(({ slot }) => slot === task.slot) : here >= room;
    if (room === 0) this.violations.push(`${what} without its data`);
    else if (isTwice) this.violations.push(`${what} beside another copy`);
    return undefined;
  }

  #survey(fixed: readonly Group[], call: Call): Survey {
    const services = this.docker.services.map((service) => ({ ...service }));
    const completed = this.docker.tasks.filter(({ state }) => state === 'complete');
    const group: Group = {
      ...{ name: 'shop', networks: ['net'], volumes: this.volumes, ports: this.ports, images: [] },
      services: services.map(({ id, spec }) => ({ id, name: spec.Name })),
      containers: [{ nodeId: 'w1', id: 'toolid', name: 'tool' }],
    };
    const inventoryOf = (id: string): Inventory => {
      const { tasks } = this.contents.dockerTasks(id);
      const images = this.contents.images.get(id) ?? [];
      const other = { id: '', references: this.images.get(id) ?? [], bytes: 0 };
      return inventory(id, { tasks, images: [other, ...images] });
    };
    const sync = (homes: GroupRecord['homes']): [] => {
      for (const { id, spec, run } of services.filter(() => this.record === undefined)) {
        const copy = Object.assign(this.shoal.deploy(spec, id), { run });
        this.#imported.add(id);
        if (completed.some((task) => task.service.id === id && task.run === run)) {
          this.shoal.addTask(copy, 0, { state: 'complete' });
        }
      }
      for (const [id, own] of Object.entries(homes)) this.#places.set(id, own);
      return [];
    };
    return {
      groups: fixed.length > 0 ? fixed : [group],
      inventories: new Map(nodeIds.map((id) => [id, inventoryOf(id)])),
      silent: this.silent,
      versions: new Map(services.map(({ id, version }) => [id, version])),
      completedTaskIds: new Set(completed.map(({ id }) => id)),
      findings: this.findings,
      blockersOf: () => this.blockers,
      attachedNodesOf: () => [],
      sync: (homes) => call('sync', () => sync(homes)),
      compare: () => call('compare', () => []),
    };
  }

  #steps(nodeId: string, anyCall: Call): NodeSteps {
    const call: Call = (name, effect) =>
      anyCall(name, () => {
        const isUp = this.shoal.nodes.some((node) => node.id === nodeId && node.isUp);
        if (isUp) return effect();
        throw new ApiError(503, `node ${nodeId} does not answer`);
      });
    const namesIn = (system: 'docker' | 'shoal', hasTool: boolean): string[] => [
      ...this[system].tasks.flatMap((one) =>
        one.hasProcess && one.nodeId === nodeId ? one.id : [],
      ),
      ...(hasTool && this.tool[system] ? ['tool'] : []),
    ];
    // A node refuses to start a container that runs in the other system.
    const set = (step: string, system: 'docker' | 'shoal', runs: boolean): Promise<void> =>
      call(step, () => {
        const other = this.tool[system === 'docker' ? 'shoal' : 'docker'];
        if (runs && other) throw new ApiError(400, 'container tool runs in the other system');
        this.tool[system] = runs;
      });
    const restartPolicy = { Name: 'always', MaximumRetryCount: 0 };
    const steps: Partial<NodeSteps> = {
      ...this.contents.steps(nodeId, call),
      prepare: () => call('prepare', () => this.unshared.get(nodeId) ?? []),
      running: ({ serviceIds, containerIds }) =>
        call('running', () => {
          const names = (system: 'docker' | 'shoal'): string[] =>
            namesIn(system, containerIds.length > 0).filter(
              (one) => one === 'tool' || serviceIds.length > 0,
            );
          return { docker: names('docker'), shoal: names('shoal') };
        }),
      describeContainers: () =>
        call('describeContainers', () => ({
          containers: [{ id: 'toolid', name: 'tool', isRunning: this.tool.docker, restartPolicy }],
        })),
      parkContainers: () => set('parkContainers', 'docker', false),
      startContainers: () => set('startContainers', 'shoal', true),
      removeContainers: async () => {
        if (this.isToolNeeded)
          throw new ApiError(409, 'another container uses the network of tool');
        await set('removeContainers', 'shoal', false);
      },
      resumeContainers: () => set('resumeContainers', 'docker', true),
      examine: ({ containers }) =>
        call('examine', () =>
          containers.map(() => ({
            subject: 'container tool',
            problem: this.tool.shoal ? '' : 'it has ended',
          })),
        ),
    };
    return steps as NodeSteps;
  }

  #write(value: GroupRecord | undefined, version: number): number {
    if ((this.record?.version ?? 0) !== version) throw new ApiError(500, 'out of sequence');
    this.record = value && { value: JSON.parse(JSON.stringify(value)), version: ++this.#version };
    return this.#version;
  }

  #systems(fates: Fates, kill: () => void): Systems {
    let isKilled = false;
    let interruption: AbortController | undefined;
    const sleep = (ms: number): Promise<void> =>
      new Promise((resolve) => this.clock.schedule(ms, () => isKilled || resolve()));
    const meet = async (name: string, isAfter: boolean): Promise<void> => {
      const fate = fates(name, isAfter);
      if (fate === 'is interrupted' && interruption !== undefined) interruption.abort();
      else if (fate === 'is killed' || fate === 'is interrupted') {
        isKilled = true;
        kill();
      }
      if (isKilled || fate === 'stalls' || !isAfter) await sleep(fate === 'stalls' ? 15_000 : 0);
      if (fate === 'fails') throw new Error(`the connection broke in ${name}`);
    };
    const call: Call = async (name, effect) => {
      await meet(name, false);
      const result = effect();
      await meet(name, true);
      return result;
    };
    const swarmOf = (swarm: FakeSwarm): Swarm => ({
      services: (names) => call('services', () => swarm.servicesJson(names)),
      tasks: (ids) => call('tasks', () => swarm.tasksJson(ids)),
      nodes: () => call('nodes', () => swarm.nodesJson()),
      networks: () =>
        call('networks', () => [
          { Id: 'netid', Name: 'net', IPAM: { Config: [{ Subnet: swarm.subnet }] } },
        ]),
    });
    return {
      docker: {
        ...swarmOf(this.docker),
        update: (service, json) => call('update', () => this.docker.update(service, json)),
        setAvailability: (node, to) => call('pause', () => this.docker.setAvailability(node, to)),
      },
      shoal: swarmOf(this.shoal),
      records: {
        read: () =>
          call('read', () => ({
            takeover: { value: { phase: this.phase, nodeId: 'm1' }, version: 1 },
            groups: this.record === undefined ? [] : [this.record],
            held: this.shoal.services.filter((one) => this.#runsInDocker(one)).map(({ id }) => id),
          })),
        saveGroup: (value, version) =>
          call(`save ${value.phase}`, () => ({ value, version: this.#write(value, version) })),
        removeGroup: (_name, version) => call('remove', () => this.#write(undefined, version)),
      },
      node: (nodeId) => this.#steps(nodeId, call),
      survey: (fixed) => call('survey', () => this.#survey(fixed, call)),
      nowMs: () => this.clock.now(),
      monotonicMs: () => this.clock.monotonic(),
      sleep,
      say: (line) => this.lines.push(line),
      consent: (findings) =>
        passGate({ note: (text) => this.lines.push(text) }, { yes: true }, findings),
      withInterrupt: (work) => {
        interruption = new AbortController();
        return work(interruption.signal).finally(() => {
          interruption = undefined;
        });
      },
    };
  }
}

export type Call = <T>(name: string, effect: () => T) => Promise<T>;
