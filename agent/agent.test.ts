import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { deferred } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { RunCommand } from '#machine/network/command';
import { ModelKernel } from '#machine/network/kernel/testing/model-kernel';
import { FakeRuntime } from '#machine/runtime/testing/fake';
import { openBareMachine } from '#machine/testing/bare-machine';
import type { Task } from '#proto/gen/swarm';
import {
  AssignmentChangeAssignmentAction,
  AssignmentsMessageType,
  createAnnotations,
  createAssignment,
  createAssignmentChange,
  createAssignmentsMessage,
  createContainerSpec,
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
import type { AgentMachine } from './types.ts';

const roundsMax = 20_000;
/** Limit for operations on real files, which a busy machine can delay. */
const filesMsMax = 20_000;

/** A kernel that accepts every command and reports nothing. */
const obedient: RunCommand = async (_program, args) => ({
  code: 0,
  stdout: args.includes('list') ? 'table ip any {\n}\n' : '',
  stderr: '',
});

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

const complete = createAssignmentsMessage({
  type: AssignmentsMessageType.COMPLETE,
  resultsIn: '1',
  changes: [
    createAssignmentChange({
      assignment: createAssignment({ task }),
      action: AssignmentChangeAssignmentAction.UPDATE,
    }),
  ],
});

class Bench {
  readonly clock = new FakeClock();
  readonly runtime = new FakeRuntime({}, { clock: this.clock });
  readonly connections: FakeManager[] = [];
  readonly saved: string[] = [];
  readonly directory: string;
  hostname = 'host1';
  readonly kernel = new ModelKernel();
  /** Programs started so far. */
  programs = 0;
  tablesAsked = 0;

  constructor(directory: string) {
    this.directory = directory;
    this.runtime.addImage('web:1');
  }

  /** The machine of the last agent. */
  machine!: AgentMachine;

  /** Starts another run of the daemon, and returns its agent. */
  async agent(addresses: readonly string[]): Promise<Agent> {
    const places = {
      dataRoot: join(this.directory, 'data'),
      execRoot: join(this.directory, 'run'),
      netnsDirectory: join(this.directory, 'netns'),
      namespacePrefix: 'shoal-',
    };
    const runCommand: RunCommand = (...command) => {
      this.programs++;
      return obedient(...command);
    };
    const shared = {
      disk: systemDisk,
      clock: this.clock,
      random: seededRandom(1),
      log: nullLogger,
      runCommand,
    };
    this.machine = await openBareMachine(places, {
      ...shared,
      runtime: this.runtime,
      kernel: this.kernel,
      startDetached: async () => {
        this.programs++;
        return process.pid;
      },
      readProcNet: async () => '',
      readResolvConf: () => '',
    });
    return new Agent(
      {
        ...places,
        nodeId: 'node1',
        dataPathAddress: '',
        engine: { version: '0.1.0', labels: {} },
        managers: addresses.map((address) => ({ nodeId: address, address })),
      },
      {
        ...shared,
        machine: this.machine,
        attachments: { attach: () => assert.fail(), detach: () => assert.fail() },
        sealing: { seal: (plain) => plain, open: (sealed) => sealed },
        connect: (address) => add(this.connections, new FakeManager(address)).client(),
        connectTables: () => {
          this.tablesAsked++;
          return new FakeTables().client();
        },
        copier: noCopies,
        connectRelay: () => assert.fail('no manager calls this agent'),
        readKernelFile: () => '',
        tunnelAddress: () => '',
        readMachine: () => ({
          hostname: this.hostname,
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
        onNetworkKeys: () => undefined,
        onBroken: (error) => {
          throw error;
        },
      },
    );
  }

  async until(what: string, isTrue: () => boolean): Promise<void> {
    const endMs = performance.now() + filesMsMax;
    for (let round = 0; round < roundsMax || performance.now() < endMs; round++) {
      if (isTrue()) return;
      this.clock.advance(10);
      await settle();
    }
    throw new Error(`never happened: ${what}`);
  }
}

async function withBench(story: (bench: Bench) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-agent-'));
  try {
    await story(new Bench(directory));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function stop(bench: Bench, agent: Agent): Promise<void> {
  let isStopped = false;
  const stopped = agent.stop().then(() => {
    isStopped = true;
  });
  await bench.until('stopped', () => isStopped);
  await stopped;
}

/** An agent that is connected to a leader and runs one task. */
async function withTask(bench: Bench): Promise<Agent> {
  const agent = await bench.agent(['m1']);
  await agent.start();
  await bench.until('connected', () => bench.connections.length > 0);
  const [manager] = bench.connections;
  manager?.register('s1', { node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }) });
  await bench.until('asked for assignments', () => manager?.assignments.length === 1);
  manager?.assignments[0]?.push(complete);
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

test('agent: the networks cannot be created → the start fails, and the node gets no tasks', () =>
  withBench(async (bench) => {
    const agent = await bench.agent(['m1']);
    bench.kernel.read = () => Promise.reject(new ShoalError('internal', 'no such luck'));
    await assert.rejects(agent.start(), /no such luck/);
    assert.equal(agent.session.manager, undefined);
    const tries = bench.connections.length;
    bench.clock.advance(60_000);
    await settle();
    assert.equal(bench.connections.length, tries, 'it does not register again');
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
    bench.hostname = 'host2';
    await bench.until('told', () => manager?.descriptions.at(-1) === 'host2');
    assert.equal(bench.connections.length, 1);
    await stop(bench, agent);
  }));

test('agent: nothing changes for eight minutes → no program runs', () =>
  withBench(async (bench) => {
    const agent = await withTask(bench);
    const programsWithin = async (minutes: number): Promise<number> => {
      const before = bench.programs;
      for (let second = 0; second < minutes * 60; second++) {
        bench.clock.advance(1_000);
        // The agent reads the disk, which takes real time.
        await readdir(bench.directory);
      }
      return bench.programs - before;
    };
    // The first round comes soon after the start.
    for (let minute = 0; minute < 5 && (await programsWithin(1)) > 0; minute++);
    assert.equal(await programsWithin(7), 0);
    await stop(bench, agent);
  }));
