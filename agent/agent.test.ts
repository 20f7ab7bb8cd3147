import assert from 'node:assert/strict';
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { deferred } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { plainRequest } from '#machine/containers/standalone/testing/records';
import type { MachineCore } from '#machine/core';
import { ModelHost, modelPlaces } from '#machine/testing/model-host';
import {
  createNetworkTable,
  createTableEndpoint,
  createTableNode,
  createTableService,
  EndpointState,
} from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';
import {
  AssignmentChangeAssignmentAction,
  AssignmentsMessageType,
  createAnnotations,
  createAssignment,
  createAssignmentChange,
  createAssignmentsMessage,
  createContainerSpec,
  createDriver,
  createNetwork,
  createNetworkAttachment,
  createNetworkSpec,
  createNode,
  createTask,
  createTaskSpec,
  createTaskStatus,
  TaskState,
} from '#proto/gen/swarm';
import { Agent } from './agent.ts';
import { noCopies } from './images/testing/no-copies.ts';
import { add, FakeManager } from './session/testing/fake-manager.ts';
import { FakeTables } from './tables/testing/fake-tables.ts';

const roundsMax = 20_000;

const task: Task = createTask({
  id: 'task1',
  serviceId: 'service1',
  nodeId: 'node1',
  slot: 1,
  serviceAnnotations: createAnnotations({ name: 'web' }),
  spec: createTaskSpec({ container: createContainerSpec({ image: 'web:1' }) }),
  status: createTaskStatus({ state: TaskState.ASSIGNED }),
  desiredState: TaskState.RUNNING,
});

function assigning(assigned: Task) {
  const assignment = createAssignment({ task: assigned });
  const action = AssignmentChangeAssignmentAction.UPDATE;
  const changes = [createAssignmentChange({ assignment, action })];
  return createAssignmentsMessage({
    type: AssignmentsMessageType.COMPLETE,
    resultsIn: '1',
    changes,
  });
}

const complete = assigning(task);

const overlay = createNetworkTable({
  networkId: 'front',
  version: 1,
  vni: 4097,
  mtu: 1450,
  subnets: ['10.0.1.0/24'],
  services: [createTableService({ serviceId: 'service1', virtualIps: ['10.0.1.200'] })],
  nodes: [1, 2].map((number) =>
    createTableNode({ nodeId: `node${number}`, number, address: `192.0.2.${number}` }),
  ),
  endpoints: [1, 2].map((number) =>
    createTableEndpoint({
      taskId: `task${number}`,
      serviceId: 'service1',
      nodeId: `node${number}`,
      addresses: [`10.0.1.1${number}`],
      state: EndpointState.ENDPOINT_READY,
    }),
  ),
});

const onOverlay: Task = {
  ...task,
  networks: [
    createNetworkAttachment({
      addresses: ['10.0.1.11/24'],
      network: createNetwork({
        id: 'front',
        spec: createNetworkSpec({ annotations: createAnnotations({ name: 'front' }) }),
        driverState: createDriver({ name: 'overlay' }),
      }),
    }),
  ],
};

const port = { protocol: 'tcp', publishedPort: 8080, targetPort: 80 } as const;

/** A machine in memory and its managers. */
class Bench {
  readonly clock = new FakeClock();
  readonly host = new ModelHost(this.clock);
  readonly runtime = this.host.runtime;
  readonly kernel = this.host.kernel;
  readonly connections: FakeManager[] = [];
  readonly tables = new FakeTables();
  readonly saved: string[] = [];
  tablesAsked = 0;
  /** The machine of the last run. */
  machine!: MachineCore;

  constructor() {
    this.runtime.addImage('web:1');
  }

  /** Starts another run of the daemon, and returns its agent. */
  async agent(addresses: readonly string[]): Promise<Agent> {
    await this.machine?.stop();
    this.machine = await this.host.open();
    return this.nextAgent(addresses);
  }

  /** Returns a new agent for the machine that is open. */
  nextAgent(addresses: readonly string[]): Agent {
    return new Agent(
      {
        dataRoot: modelPlaces.dataRoot,
        execRoot: modelPlaces.execRoot,
        nodeId: 'node1',
        dataPathAddress: '',
        engine: { version: '0.1.0', labels: {} },
        managers: addresses.map((address) => ({ nodeId: address, address })),
      },
      {
        ...this.host.deps,
        machine: this.machine,
        attachments: { attach: () => assert.fail(), detach: () => assert.fail() },
        sealing: { seal: (plain) => plain, open: (sealed) => sealed },
        connect: (address) => add(this.connections, new FakeManager(address)).client(),
        connectTables: () => {
          this.tablesAsked++;
          return this.tables.client();
        },
        copier: noCopies,
        connectRelay: () => assert.fail('no manager calls this agent'),
        tunnelAddress: () => '',
        readMachine: () => ({
          hostname: this.host.hostname,
          machine: 'x86_64',
          os: 'linux',
          processors: 2,
          memoryBytes: 1024,
        }),
        saveManagers: async (managers) => {
          this.saved.push(...managers.map(({ address }) => address));
        },
        onNode: () => undefined,
        onRootCa: () => undefined,
        onBroken: (error) => {
          throw error;
        },
      },
    );
  }

  async until(what: string, isTrue: () => boolean): Promise<void> {
    for (let round = 0; round < roundsMax; round++) {
      if (isTrue()) return;
      this.clock.advance(10);
      await settle();
    }
    throw new Error(`never happened: ${what}`);
  }

  async pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      this.clock.advance(1_000);
      await settle();
    }
  }

  /** Advances the clock until `work` has ended. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    void Promise.allSettled([work]).then(() => {
      isOver = true;
    });
    await this.until('the end of the work', () => isOver);
    return work;
  }
}

async function withBench(story: (bench: Bench) => Promise<void>): Promise<void> {
  const bench = new Bench();
  await story(bench);
  await bench.finish(bench.machine.stop());
}

function stop(bench: Bench, agent: Agent): Promise<void> {
  return bench.finish(agent.stop());
}

/** Runs a container that publishes `port`, as `docker run` does outside a swarm. */
async function runStandalone(bench: Bench, name: string): Promise<string> {
  const { standalone } = bench.machine;
  const request = plainRequest({ name, image: 'web:1' });
  const id = await standalone.create({ ...request, place: { ...request.place, ports: [port] } });
  await bench.finish(standalone.start(id));
  return id;
}

/** An agent that is connected to a leader and runs one task. */
async function withTask(bench: Bench, assigned = task): Promise<Agent> {
  const agent = await bench.agent(['m1']);
  await agent.start();
  await bench.until('connected', () => bench.connections.length > 0);
  const [manager] = bench.connections;
  manager?.register('s1', { node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }) });
  await bench.until('asked for assignments', () => manager?.assignments.length === 1);
  await bench.until('asked for tables', () => bench.tables.streams.length > 0);
  if (assigned.networks.length > 0) bench.tables.pushTables(overlay);
  manager?.assignments[0]?.push(assigning(assigned));
  const isRunning = () => manager?.statuses.get('task1')?.state === TaskState.RUNNING;
  await bench.until('reported as running', isRunning);
  return agent;
}

test('agent: the leader assigns a task → it runs, and the leader gets its status', () =>
  withBench(async (bench) => {
    const agent = await withTask(bench);
    assert.equal(agent.session.manager, 'm1');
    assert.equal(agent.tasks()[0]?.task.id, 'task1');
    assert.equal((await bench.runtime.containers.list()).length, 1);
    assert.match(agent.networks?.gateway.attachments()[0]?.address.v4 ?? '', /^10\.240\.[45]\./);
    const [container] = await bench.runtime.containers.list();
    const { networks } = bench.machine;
    const network = networks.status(container?.id ?? '');
    assert.equal(networks.swarm?.health(container?.id ?? ''), undefined, 'nothing is checked');
    assert.match(network?.address ?? '', /^10\.240\.[45]\./);
    assert.equal(network?.gateway, '169.254.200.1');
    assert.equal(networks.status('unknown'), undefined);
    await stop(bench, agent);
    assert.equal((await bench.runtime.containers.list())[0]?.state, 'running', 'it keeps running');
  }));

test('agent: restarted without managers → resumes its tasks and keeps its address block', () =>
  withBench(async (bench) => {
    const first = await bench.agent(['m1']);
    await first.start();
    await bench.until('connected', () => bench.connections.length > 0);
    const [manager] = bench.connections;
    manager?.register('s1', { node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }) });
    await bench.until('asked for assignments', () => manager?.assignments.length === 1);
    manager?.assignments[0]?.push(complete);
    await bench.until('running', () => first.tasks()[0]?.status.state === TaskState.RUNNING);
    await stop(bench, first);
    for (const { id } of await bench.runtime.containers.list()) bench.runtime.end(id, 3);

    const second = await bench.agent([]);
    await second.start();
    const isFailed = () => second.tasks()[0]?.status.state === TaskState.FAILED;
    await bench.until('noticed that it ended', isFailed);
    assert.equal(second.tasks()[0]?.status.err, 'task: non-zero exit (3)');
    assert.equal(second.networks?.gateway.block, '10.240.4.0/23');
    assert.match(second.session.reason, /no manager is known/);
    await stop(bench, second);
  }));

test('agent: cleaning up old networks takes long → the leader knows the node, no task starts yet', () =>
  withBench(async (bench) => {
    const gate = deferred<void>();
    const read = bench.kernel.read.bind(bench.kernel);
    // The probe reads only the node's own namespace.
    bench.kernel.read = (namespace) =>
      namespace === undefined ? read(namespace) : gate.promise.then(() => read(namespace));
    const agent = await bench.agent(['m1']);
    const started = agent.start();
    await bench.until('connected', () => bench.connections.length > 0);
    const [manager] = bench.connections;
    manager?.register('s1', { node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }) });
    await bench.until('asked for assignments', () => manager?.assignments.length === 1);
    manager?.assignments[0]?.push(complete);
    await bench.until('beating', () => (manager?.heartbeats ?? 0) > 2);
    assert.equal(manager?.statuses.size, 0);
    assert.equal((await bench.runtime.containers.list()).length, 0);
    assert.equal(bench.tablesAsked, 0, 'a report would say that the node has no networks');
    gate.resolve();
    await started;
    const isRunning = () => manager?.statuses.get('task1')?.state === TaskState.RUNNING;
    await bench.until('reported as running', isRunning);
    assert.ok(bench.tablesAsked > 0);
    assert.equal(
      agent.networks?.gateway.block,
      '10.240.4.0/23',
      'what the leader said before counts',
    );
    await stop(bench, agent);
  }));

for (const step of ['probe', 'networks'] as const) {
  test(`agent: the start fails at the ${step}, and the kernel recovers much later → the node runs tasks`, () =>
    withBench(async (bench) => {
      const agent = await bench.agent(['m1']);
      const { kernel, connections } = bench;
      const { networks } = bench.machine;
      const [read, probe] = [kernel.read.bind(kernel), networks.probe.bind(networks)];
      const fail = (): Promise<never> => Promise.reject(new ShoalError('unavailable', 'no memory'));
      if (step === 'probe') networks.probe = fail;
      // The probe reads only the node's own namespace.
      else kernel.read = (namespace) => (namespace === undefined ? read(namespace) : fail());
      const failed = assert.rejects(agent.start(2_000), /no memory/);
      if (step === 'networks') {
        await bench.until('connected', () => connections.length > 0);
        connections[0]?.register('s1');
      }
      await bench.finish(failed);
      const tries = connections.length;
      await bench.pass(120);
      assert.match(agent.problem ?? '', /runs no tasks: no memory; shoald keeps trying/);
      assert.equal(agent.session.manager, undefined);

      await bench.finish(agent.retries.pause());
      kernel.read = read;
      networks.probe = probe;
      await bench.pass(30);
      assert.equal(connections.length, tries, 'it does not register while it fails or pauses');

      agent.retries.resume();
      await bench.until('connected again', () => connections.length > tries);
      assert.equal(agent.problem, undefined);
      const manager = connections.at(-1);
      manager?.register('s2', {
        node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }),
      });
      await bench.until('asked for assignments', () => manager?.assignments.length === 1);
      manager?.assignments[0]?.push(complete);
      const isRunning = () => manager?.statuses.get('task1')?.state === TaskState.RUNNING;
      await bench.until('reported as running', isRunning);
      await stop(bench, agent);
    }));
}

test('agent: the kernel fails for a moment of a patient start → the start succeeds', () =>
  withBench(async (bench) => {
    const agent = await bench.agent(['m1']);
    const { kernel, clock } = bench;
    const read = kernel.read.bind(kernel);
    const endMs = clock.monotonic() + 2_500;
    const noMemory = new ShoalError('internal', 'no memory');
    kernel.read = (...args) =>
      clock.monotonic() < endMs ? Promise.reject(noMemory) : read(...args);
    await bench.finish(agent.start(30_000));
    assert.equal(agent.problem, undefined);
    await stop(bench, agent);
  }));

test('agent: the hostname changes → the leader gets it within the session', () =>
  withBench(async (bench) => {
    const agent = await bench.agent(['m1']);
    await agent.start();
    await bench.until('connected', () => bench.connections.length > 0);
    const [manager] = bench.connections;
    manager?.register();
    await bench.until('beating', () => (manager?.heartbeats ?? 0) > 0);
    bench.host.hostname = 'host2';
    await bench.until('told', () => manager?.descriptions.at(-1) === 'host2');
    assert.equal(bench.connections.length, 1);
    await stop(bench, agent);
  }));

test('agent: nothing changes for eight minutes → no program runs', () =>
  withBench(async (bench) => {
    const agent = await withTask(bench);
    const programsWithin = async (minutes: number): Promise<number> => {
      const before = bench.host.programs;
      for (let second = 0; second < minutes * 60; second++) {
        bench.clock.advance(1_000);
        await settle();
      }
      return bench.host.programs - before;
    };
    // The first round comes soon after the start.
    for (let minute = 0; minute < 5 && (await programsWithin(1)) > 0; minute++);
    assert.equal(await programsWithin(7), 0);
    await stop(bench, agent);
  }));

test('agent: a machine in memory → a task runs on an overlay, and nothing real is used', () =>
  withBench(async (bench) => {
    const resources = new Set<string>();
    // Other test files share the process, so only what descends from this agent counts.
    const isAgent = new AsyncLocalStorage<boolean>();
    const hook = createHook({
      init: (_id, type) => void (isAgent.getStore() && resources.add(type)),
    }).enable();
    const agent = await isAgent.run(true, withTask, bench, onOverlay).finally(() => {
      hook.disable();
      isAgent.disable();
    });
    assert.ok(resources.has('PROMISE'), 'the hook has seen the agent');
    const { network } = bench.machine.containerStatus(agent.tasks()[0]?.containerId ?? '');
    assert.deepEqual(network?.overlays[0]?.addresses, ['10.0.1.11']);
    const applied = bench.kernel.applied.join('\n');
    assert.match(applied, /10\.0\.1\.12/, 'the task on the other node has a route');
    assert.match(applied, /192\.0\.2\.2/, 'the other node has a tunnel');
    const balanced = [...bench.kernel.namespaces.values()].flatMap((ns) =>
      ns.backends('10.0.1.200'),
    );
    assert.deepEqual(balanced.sort(), ['10.0.1.11', '10.0.1.12']);
    assert.deepEqual(bench.host.names.client(network?.address ?? '')?.networkIds, ['front']);
    // `settle` makes the immediates. Files, sockets, processes and timers have other types.
    for (const type of ['PROMISE', 'Immediate', 'TickObject', 'Microtask']) resources.delete(type);
    assert.deepEqual([...resources], []);
    await stop(bench, agent);
  }));

test('agent: stopped before its start → the saved tables stay', () =>
  withBench(async (bench) => {
    await stop(bench, await withTask(bench, onOverlay));
    await stop(bench, await bench.agent([]));
    const agent = await bench.agent([]);
    await bench.finish(agent.start());
    assert.deepEqual(agent.tables.tables(), [overlay]);
    await stop(bench, agent);
  }));

test('agent: stopped at any point of its start → nothing runs afterwards', async () => {
  for (let turns = 0, hasStarted = false; !hasStarted; turns = turns * 2 + 1) {
    const bench = new Bench();
    await stop(bench, await withTask(bench));
    const agent = await bench.agent([]);
    const starting = agent.start().then(() => {
      hasStarted = true;
    });
    for (let turn = 0; turn < turns; turn++) await Promise.resolve();
    const wasLate: boolean = hasStarted;
    await bench.finish(Promise.all([starting, agent.stop().then(() => bench.machine.stop())]));
    hasStarted = wasLate;
    // The daemon ends each start with this call, also if it is stopping.
    await bench.finish(bench.machine.networks.leave());
    const [container] = await bench.runtime.containers.list();
    assert.equal(container?.state, 'running');
    const before = bench.kernel.readCount;
    bench.runtime.end(container.id, 3);
    await bench.clock.advanceAsync(600_000);
    assert.notEqual(agent.tasks()[0]?.status.state, TaskState.FAILED, `after ${turns} turns`);
    assert.equal(bench.kernel.readCount, before, `after ${turns} turns`);
  }
});

test('standalone container: join, leave and a failed join → its status never changes', () =>
  withBench(async (bench) => {
    const agent = await bench.agent([]);
    const { networks, standalone, containerStatus } = bench.machine;
    await networks.leave();
    const id = await runStandalone(bench, 'web');
    const { network } = containerStatus(id);
    assert.deepEqual(network?.ports, [port]);
    const seen = new Set<string>();
    const look = (): void => void seen.add(JSON.stringify(containerStatus(id).network));
    // Looks whenever any promise continues.
    const hook = createHook({ after: look }).enable();
    try {
      await bench.finish(agent.start());
      await bench.clock.advanceAsync(1_000);
      await bench.finish(standalone.leave().then(() => agent.stop()));
      await bench.finish(networks.leave());
      await bench.clock.advanceAsync(1_000);
      const { read } = bench.kernel;
      bench.kernel.read = () => Promise.reject(new ShoalError('internal', 'no such luck'));
      await assert.rejects(bench.finish(bench.nextAgent([]).start()), /no such luck/);
      bench.kernel.read = read;
      await networks.settle();
    } finally {
      hook.disable();
    }
    assert.deepEqual([...seen], [JSON.stringify(network)]);
    await bench.finish(standalone.stopContainer(id, 0));
    assert.equal(containerStatus(id).network, undefined, 'a stopped container has no ports');
  }));

test('standalone container: its stop lasts through a join → its port is free afterwards', () =>
  withBench(async (bench) => {
    const agent = await bench.agent([]);
    const { networks, standalone } = bench.machine;
    await networks.leave();
    const id = await runStandalone(bench, 'first');
    const gate = deferred<void>();
    const { containers } = bench.runtime;
    const stopNow = containers.stop.bind(containers);
    containers.stop = (...call) => gate.promise.then(() => stopNow(...call));
    const stopping = standalone.stopContainer(id, 60_000);
    await bench.finish(agent.start());
    await bench.clock.advanceAsync(1_000);
    gate.resolve();
    await bench.finish(stopping);
    await bench.clock.advanceAsync(1_000);
    const second = await runStandalone(bench, 'second');
    assert.deepEqual(networks.status(second)?.ports, [port]);
    await stop(bench, agent);
  }));
