/**
 * A swarm that follows SwarmKit's rules for slots, updates and jobs. Its scheduler picks any node
 * that a task's spec allows, so a test fails if a replica reaches its data only by luck.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Random } from '#lib/random';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { ApiError } from '#services/shared/client/api';
import type { Service } from '../systems.ts';

type Template = ServiceSpecJson['TaskTemplate'];

export interface FakeNode {
  readonly id: string;
  version: number;
  isUp: boolean;
  availability: 'active' | 'pause' | 'drain';
}

export interface FakeService {
  readonly id: string;
  version: number;
  spec: ServiceSpecJson;
  previous: ServiceSpecJson | undefined;
  /** The run of a job. */
  run: number;
  isUpdating: boolean;
}

export interface FakeTask {
  readonly id: string;
  readonly service: FakeService;
  readonly template: Template;
  readonly slot: number;
  readonly run: number;
  readonly createdMs: number;
  nodeId: string;
  state: 'pending' | 'assigned' | 'running' | 'shutdown' | 'failed' | 'complete';
  desired: 'running' | 'shutdown' | 'remove';
  error: string;
  /** Whether its container runs. The state follows later. */
  hasProcess: boolean;
}

export interface Rules {
  nowMs(): number;
  runsInDocker(service: FakeService): boolean;
  /** The node that has the data of a replica, if the scheduler knows it. */
  placeOf(service: FakeService, slot: number): string | undefined;
  /** Called when a container starts. Returns an error if it fails at once. */
  start(task: FakeTask): string | undefined;
}

function hasEnded({ state }: FakeTask): boolean {
  return state === 'shutdown' || state === 'failed' || state === 'complete';
}

function meets({ Placement }: Template, nodeId: string): boolean {
  return (Placement?.Constraints ?? []).every((constraint) => {
    const [, operator, value] = /^node\.id([=!])=(.*)$/.exec(constraint) ?? [];
    return (value === nodeId) === (operator === '=');
  });
}

function isOutdated({ template, service, nodeId }: FakeTask): boolean {
  const wanted = service.spec.TaskTemplate;
  if (isDeepStrictEqual(template, wanted)) return false;
  const isSame = isDeepStrictEqual({ ...template, Placement: 0 }, { ...wanted, Placement: 0 });
  return !isSame || nodeId === '' || !meets(wanted, nodeId);
}

function restarts({ template, state }: FakeTask): boolean {
  const { Condition = 'any' } = template.RestartPolicy ?? {};
  return Condition === 'any' || (Condition === 'on-failure' && state !== 'complete');
}

export class FakeSwarm {
  readonly nodes: FakeNode[];
  services: FakeService[] = [];
  tasks: FakeTask[] = [];
  /** Of the network `net`. */
  subnet = '10.0.1.0/24';
  readonly #random: Random;
  readonly #rules: Rules;
  #index = 0;

  constructor(nodeIds: readonly string[], random: Random, rules: Rules) {
    this.nodes = nodeIds.map((id) => ({ id, version: 0, isUp: true, availability: 'active' }));
    this.#random = random;
    this.#rules = rules;
  }

  find(name: string): FakeService | undefined {
    return this.services.find(({ spec }) => spec.Name === name);
  }

  /** Creates a service or replaces its spec, as a deployment does. */
  deploy(spec: ServiceSpecJson, id = `id${spec.Name}`): FakeService {
    const known = this.find(spec.Name);
    const version = ++this.#index;
    if (known !== undefined) {
      return Object.assign(known, { spec, previous: known.spec, version, run: known.run + 1 });
    }
    const service = { id, spec, previous: undefined, version, run: 0, isUpdating: false };
    this.services.push(service);
    return service;
  }

  update({ ID, Version }: Service, specJson: string): void {
    const service = this.services.find(({ id }) => id === ID);
    if (service?.version !== Version.Index) throw new ApiError(500, 'update out of sequence');
    this.deploy(JSON.parse(specJson));
  }

  setAvailability({ ID, Version }: NodeJson, availability: FakeNode['availability']): void {
    const node = this.nodes.find(({ id }) => id === ID);
    if (node === undefined || node.version !== Version.Index)
      throw new ApiError(500, 'update out of sequence');
    Object.assign(node, { availability, version: ++this.#index });
  }

  addTask(service: FakeService, slot: number, change: Partial<FakeTask> = {}): FakeTask {
    const task: FakeTask = {
      ...{ id: `t${++this.#index}`, service, template: service.spec.TaskTemplate, slot },
      ...{ run: service.run, createdMs: this.#rules.nowMs(), nodeId: '', error: '' },
      ...{ state: 'pending', desired: 'running', hasProcess: false },
      ...change,
    };
    this.tasks.push(task);
    return task;
  }

  /** The tasks of a service whose containers run. */
  running(name: string): FakeTask[] {
    return this.tasks.filter(({ service, hasProcess }) => hasProcess && service.spec.Name === name);
  }

  /** Lets the orchestrator and some tasks take one step. */
  tick(): void {
    for (const service of this.services) this.#orchestrate(service);
    for (const task of this.tasks) if (this.#random.integer(2) === 0) this.#advance(task);
    const isGone = (task: FakeTask): boolean =>
      task.desired === 'remove' && (hasEnded(task) || task.state === 'pending');
    this.tasks = this.tasks.filter((task) => !isGone(task) || this.#random.integer(2) === 0);
  }

  #orchestrate(service: FakeService): void {
    const own = this.tasks.filter((task) => task.service === service);
    const { Mode = {} } = service.spec;
    if (this.#rules.runsInDocker(service)) {
      for (const task of own) if (task.state !== 'complete') task.desired = 'remove';
    } else if (Mode.ReplicatedJob !== undefined) {
      for (const task of own) if (task.run !== service.run) task.desired = 'remove';
      if (!own.some(({ run, state }) => run === service.run && state !== 'failed')) {
        this.addTask(service, 0);
      }
    } else if (Mode.Global !== undefined) {
      for (const { id } of this.nodes) {
        const slot = own.filter(({ nodeId }) => nodeId === id);
        if (meets(service.spec.TaskTemplate, id)) this.#fill(service, slot, 0, id);
        else for (const task of slot) task.desired = 'shutdown';
      }
    } else {
      const replicas = Mode.Replicated?.Replicas ?? 1;
      for (const task of own) if (task.slot > replicas) task.desired = 'remove';
      for (let number = 1; number <= replicas; number++) {
        const slot = own.filter((task) => task.slot === number);
        this.#fill(service, slot, number, '');
      }
    }
  }

  #fill(service: FakeService, slot: readonly FakeTask[], number: number, nodeId: string): void {
    const last = slot.at(-1);
    const isKept = last !== undefined && (last.desired === 'running' || !restarts(last));
    if (isKept && !isOutdated(last)) return;
    if (last?.desired === 'running') last.desired = 'shutdown';
    // Only an update waits for the old task to end. Scaling up does not.
    if (last?.hasProcess === true && last.desired === 'shutdown' && nodeId === '') return;
    this.addTask(service, number, { nodeId });
  }

  #advance(task: FakeTask): void {
    const node = this.nodes.find(({ id }) => id === task.nodeId);
    if (hasEnded(task) || node?.isUp === false) return;
    if (task.desired !== 'running') {
      if (task.hasProcess) task.hasProcess = this.#random.integer(3) > 0;
      else if (task.state !== 'pending') task.state = 'shutdown';
    } else if (task.state === 'pending') this.#schedule(task);
    else if (task.state === 'assigned') {
      task.error = this.#rules.start(task) ?? '';
      if (task.error === '') Object.assign(task, { state: 'running', hasProcess: true });
      else Object.assign(task, { state: 'failed', desired: 'shutdown' });
    } else if (task.service.spec.Mode?.ReplicatedJob && this.#random.integer(10) === 0) {
      Object.assign(task, { state: 'complete', hasProcess: false });
    }
  }

  #schedule(task: FakeTask): void {
    const { service, template } = task;
    const place = task.nodeId || this.#rules.placeOf(service, task.slot);
    const limit = template.Placement?.MaxReplicas || Number.POSITIVE_INFINITY;
    const placed = this.tasks.filter((one) => one.service === service && one.desired === 'running');
    const suitable = this.nodes
      .filter(
        ({ id, isUp, availability }) => isUp && availability === 'active' && meets(template, id),
      )
      .filter(({ id }) => id === (place ?? id))
      .filter(({ id }) => placed.filter((one) => one !== task && one.nodeId === id).length < limit);
    const node = suitable[this.#random.integer(Math.max(1, suitable.length))];
    task.error = node === undefined ? 'no suitable node' : '';
    if (node !== undefined) Object.assign(task, { nodeId: node.id, state: 'assigned' });
  }

  servicesJson(names?: readonly string[]): Service[] {
    return this.services
      .filter(({ spec }) => names?.includes(spec.Name) ?? true)
      .map(({ id, version, spec, previous, run, isUpdating }) => ({
        ...({
          ID: id,
          Version: { Index: version },
          Spec: spec,
          Endpoint: { Ports: spec.EndpointSpec?.Ports },
        } as ServiceJson),
        ...(previous && { PreviousSpec: previous }),
        ...(isUpdating && { UpdateStatus: { State: 'updating' } }),
        JobStatus: { JobIteration: { Index: run }, LastExecution: '' },
        specJson: JSON.stringify(spec),
      }));
  }

  tasksJson(serviceIds: readonly string[]): TaskJson[] {
    return this.tasks
      .filter(({ service }) => serviceIds.includes(service.id))
      .map((task) => {
        const time = new Date(task.createdMs).toISOString();
        const ContainerStatus = { ContainerID: task.state === 'pending' ? '' : task.id };
        return {
          ...{ ID: task.id, ServiceID: task.service.id, CreatedAt: time, Spec: task.template },
          ...{ Slot: task.slot, NodeID: task.nodeId || undefined, DesiredState: task.desired },
          Status: {
            State: task.state,
            Timestamp: time,
            Err: task.error || undefined,
            ContainerStatus,
          },
          JobIteration: { Index: task.run },
        } as unknown as TaskJson;
      });
  }

  nodesJson(): NodeJson[] {
    return this.nodes.map(({ id, version, isUp, availability }) => {
      return {
        ...{ ID: id, Version: { Index: version }, Description: { Hostname: id } },
        ...{ Spec: { Availability: availability }, Status: { State: isUp ? 'ready' : 'down' } },
      } as NodeJson;
    });
  }
}
