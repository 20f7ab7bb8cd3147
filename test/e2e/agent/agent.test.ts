/**
 * The whole agent with a real runtime and a real network; the test plays the manager. The node is a
 * network namespace. The test removes everything that it creates.
 */

import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Agent } from '#agent/agent';
import { readMachine } from '#agent/description/node-description';
import { noCopies } from '#agent/images/testing/no-copies';
import { add, FakeManager } from '#agent/session/testing/fake-manager';
import { FakeTables } from '#agent/tables/testing/fake-tables';
import { systemClock } from '#lib/clock';
import { systemDisk } from '#lib/disk/system-disk';
import { stderrLogger } from '#lib/log';
import type { RunCommand } from '#lib/process/command';
import { runCommand } from '#lib/process/command';
import { startDetached } from '#lib/process/detached';
import { anyProgram } from '#lib/process/testing/any-program';
import { systemRandom } from '#lib/random';
import type { ContainerdRuntime } from '#machine/containerd/containerd';
import { type MachineCore, openMachineCore } from '#machine/core';
import { ModelProxy } from '#machine/edge/testing/model-proxy';
import { openProbe } from '#machine/network/mesh/probe-socket';
import { resolverOnHost } from '#machine/network/resolver/process/placement';
import type { Task } from '#proto/gen/swarm';
import {
  AssignmentChangeAssignmentAction,
  AssignmentsMessageType,
  createAnnotations,
  createAssignment,
  createAssignmentChange,
  createAssignmentsMessage,
  createContainerSpec,
  createEndpoint,
  createFileTarget,
  createMount,
  createNode,
  createPortConfig,
  createSecret,
  createSecretReference,
  createSecretSpec,
  createTask,
  createTaskSpec,
  createTaskStatus,
  MountType,
  PortConfigPublishMode,
  TaskState,
} from '#proto/gen/swarm';
import { durationOfMs } from '#proto/model/time';
import type { Fixture } from '../runtime/support.ts';
import { createFixture, image, load, skipReason, until } from '../runtime/support.ts';
import { kernelIn } from './fake-hosts.ts';

const options = { skip: skipReason() ?? false, timeout: 300_000 };
const prefix = `sa${process.pid}-`;
const host = `${prefix}host`;

/** Runs the agent's commands in the namespace of the fake node. */
const onHost: RunCommand = (program, args, input) =>
  runCommand('nsenter', [`--net=/run/netns/${host}`, program, ...args], input);

let fixture: Fixture;
let runtime: ContainerdRuntime;
let machine: MachineCore;
let agent: Agent;
let manager: FakeManager;
const connections: FakeManager[] = [];

async function newAgent(managers: readonly string[]): Promise<Agent> {
  const places = {
    dataRoot: join(fixture.folder, 'data', 'agent'),
    execRoot: join(fixture.folder, 'exec', 'agent'),
    netnsDirectory: '/run/netns',
    namespacePrefix: prefix,
  };
  const log = stderrLogger('error');
  const shared = {
    disk: systemDisk,
    clock: systemClock,
    random: systemRandom,
    log,
    runCommand: onHost,
  };
  machine ??= await openMachineCore(
    { ...places, apiSocket: '' },
    {
      hostname: () => 'host1',
      edgeProxy: new ModelProxy(),
      readKernelFile: () => '',
      openProbe,
      placeResolver: resolverOnHost(),
      ...shared,
      runtime,
      kernel: kernelIn(host),
      readResolvConf: () => '',
      startDetached: (program, args) =>
        startDetached('nsenter', [`--net=/run/netns/${host}`, program, ...args]),
      readProcNet: async (name) =>
        (await onHost(anyProgram('cat'), [`/proc/net/${name}`], '')).stdout,
    },
  );
  return new Agent(
    {
      dataRoot: places.dataRoot,
      execRoot: places.execRoot,
      nodeId: 'node1',
      dataPathAddress: '',
      engine: { version: '0.1.0', labels: {} },
      managers: managers.map((address) => ({ nodeId: address, address })),
    },
    {
      ...shared,
      machine,
      attachments: { attach: () => assert.fail(), detach: () => assert.fail() },
      sealing: { seal: (plain) => plain, open: (sealed) => sealed },
      connect: (address) => add(connections, new FakeManager(address)).client(),
      connectTables: () => new FakeTables().client(),
      copier: noCopies,
      connectRelay: () => assert.fail('no manager calls this agent'),
      readKernelFile: () => '',
      tunnelAddress: () => '',
      readMachine,
      saveManagers: async () => undefined,
      onNode: () => undefined,
      onRootCa: () => undefined,
      onBroken: (error) => {
        throw error;
      },
    },
  );
}

const script = 'echo ready; exec busybox httpd -f -p 80 -h /';
const secret = createSecret({
  id: 's1',
  spec: createSecretSpec({ data: Buffer.from('hidden') }),
});

function webTask(id: string, desiredState: TaskState = TaskState.RUNNING): Task {
  return createTask({
    id,
    serviceId: 'service1',
    nodeId: 'node1',
    slot: 1,
    serviceAnnotations: createAnnotations({ name: 'web' }),
    spec: createTaskSpec({
      container: createContainerSpec({
        image,
        command: ['sh', '-c', script],
        hostname: 'web-{{.Task.Slot}}',
        hosts: ['10.9.9.9 elsewhere'],
        stopGracePeriod: durationOfMs(200),
        mounts: [createMount({ type: MountType.VOLUME, source: 'data', target: '/data' })],
        secrets: [
          createSecretReference({
            secretId: 's1',
            secretName: 'word',
            file: createFileTarget({ name: 'word', mode: 0o400 }),
          }),
        ],
      }),
    }),
    endpoint: createEndpoint({
      ports: [
        createPortConfig({
          targetPort: 80,
          publishedPort: 8080,
          publishMode: PortConfigPublishMode.HOST,
        }),
      ],
    }),
    status: createTaskStatus({ state: TaskState.ASSIGNED }),
    desiredState,
  });
}

const changes = (tasks: readonly Task[], action: AssignmentChangeAssignmentAction) =>
  tasks.map((task) => createAssignmentChange({ assignment: createAssignment({ task }), action }));

const { UPDATE, REMOVE } = AssignmentChangeAssignmentAction;
const withSecret = createAssignmentChange({ assignment: createAssignment({ secret }) });

const stateOf = (id: string): TaskState | undefined => manager.statuses.get(id)?.state;

async function untilRunning(id: string): Promise<void> {
  await until(`${id} runs`, () => {
    if (stateOf(id) === TaskState.RUNNING) return true;
    throw new Error(JSON.stringify(manager.statuses.get(id)));
  });
}

/** Fetches a page from the published port, from a process on the node. */
async function page(path: string): Promise<string> {
  const program = `fetch('http://127.0.0.1:8080${path}').then((r) => r.text())
    .then((t) => process.stdout.write(t), (e) => process.stdout.write(String(e.cause?.code)))`;
  return (await onHost('node', ['-e', program], '')).stdout;
}

before(async () => {
  if (options.skip !== false) return;
  await runCommand('ip', ['netns', 'add', host], '');
  await onHost('ip', ['link', 'set', 'lo', 'up'], '');
  fixture = await createFixture();
  runtime = await fixture.open();
  await load(runtime, [{ tags: [image] }]);
  agent = await newAgent(['m1']);
  await agent.start();
  await until('the agent calls', () => connections.length > 0);
  manager = connections[0] as FakeManager;
  manager.register('s1', { node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }) });
  await until('the agent asks for assignments', () => manager.assignments.length > 0);
});

after(async () => {
  if (options.skip !== false) return;
  await agent.stop();
  await machine.stop();
  // The fixture is on a disk, so the agent has mounted a tmpfs for secrets.
  await runCommand('umount', [join(fixture.folder, 'exec', 'agent', 'secrets')], '');
  await fixture.close();
  for (const name of await readdir('/run/netns')) {
    if (name.startsWith(prefix)) await runCommand('ip', ['netns', 'delete', name], '');
  }
});

test('agent: task with port, secret and volume → runs and answers', options, async (t) => {
  const start = performance.now();
  manager.assignments[0]?.push(
    createAssignmentsMessage({
      type: AssignmentsMessageType.COMPLETE,
      resultsIn: '1',
      changes: [withSecret, ...changes([webTask('task1')], UPDATE)],
    }),
  );
  await untilRunning('task1');
  t.diagnostic(`assigned to running: ${Math.round(performance.now() - start)} ms`);
  const status = manager.statuses.get('task1');
  assert.equal(status?.portStatus?.ports[0]?.publishedPort, 8080);
  await until('it answers', async () => (await page('/etc/hostname')) === 'web-1\n');
  assert.equal(await page('/run/secrets/word'), 'hidden');
  const hosts = await page('/etc/hosts');
  assert.match(hosts, /^10\.9\.9\.9\telsewhere$/m);
  assert.match(hosts, /^10\.240\.[45]\.\d+\tweb-1$/m);
  assert.deepEqual(
    (await machine.volumes.list()).map(({ name }) => name),
    ['data'],
  );
});

test('agent: restarted without managers → the container keeps answering', options, async () => {
  await agent.stop();
  assert.equal(await page('/etc/hostname'), 'web-1\n');
  agent = await newAgent([]);
  await agent.start();
  await until('it is found', () => agent.tasks()[0]?.status.state === TaskState.RUNNING);
  assert.equal(await page('/etc/hostname'), 'web-1\n');
  const [info, ...others] = await runtime.containers.list();
  assert.equal(others.length, 0);
  assert.equal(info?.state, 'running');
  await agent.stop();
});

test('agent: task shut down and removed → nothing left', options, async () => {
  agent = await newAgent(['m1']);
  const known = connections.length;
  await agent.start();
  await until('the agent calls', () => connections.length > known);
  manager = connections.at(-1) as FakeManager;
  manager.register('s2', { node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }) });
  await until('the agent asks for assignments', () => manager.assignments.length > 0);
  const [stream] = manager.assignments;
  const message = (appliesTo: string, resultsIn: string, list: ReturnType<typeof changes>) =>
    createAssignmentsMessage({
      type: appliesTo === '' ? AssignmentsMessageType.COMPLETE : AssignmentsMessageType.INCREMENTAL,
      appliesTo,
      resultsIn,
      changes: list,
    });
  stream?.push(message('', '1', [withSecret, ...changes([webTask('task1')], UPDATE)]));
  await untilRunning('task1');
  stream?.push(message('1', '2', changes([webTask('task1', TaskState.SHUTDOWN)], UPDATE)));
  await until('it is shut down', () => stateOf('task1') === TaskState.SHUTDOWN);
  assert.equal(await page('/etc/hostname'), 'ECONNREFUSED');
  stream?.push(message('2', '3', changes([webTask('task1')], REMOVE)));
  await until('it is gone', () => agent.tasks().length === 0);
  assert.deepEqual(await runtime.containers.list(), []);
  const names = await readdir('/run/netns');
  assert.deepEqual(
    names.filter((name) => name.startsWith(`${prefix}c-`)),
    [],
  );
  assert.deepEqual(await readdir(join(fixture.folder, 'exec', 'agent', 'secrets')), []);
});
