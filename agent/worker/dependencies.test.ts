/** Tasks with secrets and configs, from the assignment to the container. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerIdOf } from '#model/base/container-ids';
import type { AssignmentChange, Task } from '#proto/gen/swarm';
import {
  AssignmentChangeAssignmentAction,
  AssignmentsMessageType,
  createAssignment,
  createAssignmentChange,
  createContainerSpec,
  createDriver,
  createFileTarget,
  createHealthConfig,
  createSecret,
  createSecretReference,
  createSecretSpec,
  createTaskSpec,
  createTaskStatus,
  TaskState,
} from '#proto/gen/swarm';
import { image, Node, taskOf } from './testing/node.ts';

const { UPDATE, REMOVE } = AssignmentChangeAssignmentAction;
const { COMPLETE, INCREMENTAL } = AssignmentsMessageType;

function secretChange(
  data: string,
  action: AssignmentChangeAssignmentAction = UPDATE,
): AssignmentChange {
  const spec = createSecretSpec({
    data: Buffer.from(data),
    templating: createDriver({ name: 'golang' }),
  });
  const secret = createSecret({ id: 's1', spec });
  return createAssignmentChange({ assignment: createAssignment({ secret }), action });
}

function taskWithSecret(id: string, desiredState: TaskState = TaskState.RUNNING): Task {
  const secrets = [
    createSecretReference({
      secretId: 's1',
      secretName: 'password',
      file: createFileTarget({ name: 'password', mode: 0o444 }),
    }),
  ];
  const container = createContainerSpec({ image, secrets });
  return { ...taskOf(id, desiredState), spec: createTaskSpec({ container }) };
}

const assignment = (task: Task): AssignmentChange =>
  createAssignmentChange({ assignment: createAssignment({ task }), action: UPDATE });

async function onNode(story: (node: Node) => Promise<void>): Promise<void> {
  const node = await Node.boot();
  try {
    await story(node);
  } finally {
    await node.remove();
  }
}

const errOf = (node: Node): string | undefined => node.worker.tasks()[0]?.status.err;

/** The content of the file at /run/secrets/password in the only container. */
async function passwordIn(node: Node): Promise<string> {
  const [container] = await node.runtime.fake.containers.list();
  const mounts = container?.request.mounts ?? [];
  const mount = mounts.find(({ target }) => target === '/run/secrets/password');
  return Buffer.from(node.memory.contentOf(mount?.source ?? '')).toString();
}

test('task: its secret has not arrived → waits with the reason, however long, then starts', () =>
  onNode(async (node) => {
    await node.apply(COMPLETE, [assignment(taskWithSecret('a'))]);
    await node.until('reason', () => /^secret password has not arrived/.test(errOf(node) ?? ''));
    const endMs = node.clock.now() + 10 * 60_000;
    await node.until('ten minutes', () => node.clock.now() > endMs);
    assert.equal(node.stateOf('a'), TaskState.PREPARING);
    await node.apply(INCREMENTAL, [secretChange('geheim')]);
    await node.until('running', () => node.stateOf('a') === TaskState.RUNNING);
    assert.equal(errOf(node), '');
    assert.equal(await passwordIn(node), 'geheim');
  }));

test('task: its failed health check prints the secret → no report has it', () =>
  onNode(async (node) => {
    const task = taskWithSecret('a');
    const healthcheck = createHealthConfig({ test: ['CMD', 'check'], retries: 2 });
    const container = createContainerSpec({ ...task.spec?.container, healthcheck });
    node.runtime.health = { code: 1, output: 'denied for geheim' };
    const checked = assignment({ ...task, spec: createTaskSpec({ container }) });
    await node.apply(COMPLETE, [secretChange('geheim'), checked]);
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    assert.match(errOf(node) ?? '', /denied for \*\*\*/);
    assert.doesNotMatch(JSON.stringify(node.reports), /geheim/);
  }));

test('task: the node restarts without a manager → its secret is still there', () =>
  onNode(async (node) => {
    const waiting = taskWithSecret('a', TaskState.READY);
    await node.apply(COMPLETE, [secretChange('geheim'), assignment(waiting)]);
    await node.crash();
    await node.until('ready', () => node.stateOf('a') === TaskState.READY);
    assert.equal(await passwordIn(node), 'geheim');
  }));

test('task: it ran when the machine lost power, no manager answers → starts with its secret', () =>
  onNode(async (node) => {
    await node.apply(COMPLETE, [secretChange('geheim'), assignment(taskWithSecret('a'))]);
    await node.until('running', () => node.stateOf('a') === TaskState.RUNNING);
    await node.reboot();
    await node.until('runs again', async () => (await node.runtime.running()).length === 1);
    assert.equal(await passwordIn(node), 'geheim');
  }));

test('task: a leader of an older version sends it without its secret → the node keeps the secret', () =>
  onNode(async (node) => {
    await node.apply(COMPLETE, [secretChange('geheim'), assignment(taskWithSecret('a'))]);
    await node.apply(COMPLETE, [assignment(taskWithSecret('a')), assignment(taskWithSecret('b'))]);
    await node.until('running', () => node.stateOf('b') === TaskState.RUNNING);
    const status = createTaskStatus({ state: TaskState.COMPLETE });
    await node.apply(COMPLETE, [assignment({ ...taskWithSecret('a'), status })]);
    assert.deepEqual(await node.memory.mount().list('/data/worker'), [], 'no task can need it now');
  }));

test('task: it was retired while the node had no session → the node drops its secret', () =>
  onNode(async (node) => {
    await node.apply(COMPLETE, [secretChange('geheim'), assignment(taskWithSecret('a'))]);
    await node.until('running', () => node.stateOf('a') === TaskState.RUNNING);
    const retired = { ...taskWithSecret('a'), desiredState: TaskState.REMOVE };
    await node.apply(COMPLETE, [assignment(retired)]);
    assert.deepEqual(await node.memory.mount().list('/data/worker'), []);
  }));

test('task: data of its secret → only in memory and in the encrypted file', () =>
  onNode(async (node) => {
    const folder = (): Promise<string[]> => node.memory.mount().list('/run/secrets');
    await node.apply(COMPLETE, [secretChange('m4rker'), assignment(taskWithSecret('a'))]);
    await node.until('running', () => node.stateOf('a') === TaskState.RUNNING);
    await node.apply(INCREMENTAL, [
      secretChange('m4rker {{.m4rker}}'),
      assignment(taskWithSecret('b')),
    ]);
    await node.until('rejected', () => node.stateOf('b') === TaskState.REJECTED);
    const containing = node.memory
      .paths()
      .filter((path) => Buffer.from(node.memory.contentOf(path)).includes('m4rker'));
    assert.deepEqual(
      containing.filter((path) => !path.startsWith('/run/secrets/')),
      [],
    );
    assert.equal(containing.length, 1, 'the test would find it');
    const told = JSON.stringify([
      node.log,
      node.reports,
      node.worker.tasks(),
      await node.runtime.fake.containers.list(),
    ]);
    assert.match(told, /secret password: invalid template/);
    assert.doesNotMatch(told, /m4rker/);
    await node.apply(COMPLETE, []);
    await node.until('gone', () => node.worker.tasks().length === 0);
    assert.deepEqual(await folder(), []);
    assert.deepEqual(await node.memory.mount().list('/data/worker'), []);
  }));

test('task: it has ended → its files are removed, its container stays', () =>
  onNode(async (node) => {
    await node.apply(COMPLETE, [secretChange('geheim'), assignment(taskWithSecret('a'))]);
    await node.until('running', () => node.stateOf('a') === TaskState.RUNNING);
    await node.apply(INCREMENTAL, [assignment(taskWithSecret('a', TaskState.SHUTDOWN))]);
    await node.until('ended', () => node.network.attached.size === 0);
    assert.deepEqual(await node.memory.mount().list('/run/secrets'), []);
    assert.equal((await node.runtime.ids()).length, 1);
    await node.apply(INCREMENTAL, [secretChange('', REMOVE)]);
    assert.deepEqual(await node.memory.mount().list('/data/worker'), []);
  }));

test('task: it has no address and ends while the agent is away → its secret files are removed', () =>
  onNode(async (node) => {
    const files = (): string[] => node.memory.paths().filter((path) => path.includes('/secrets/'));
    await node.apply(COMPLETE, [secretChange('geheim'), assignment(taskWithSecret('a'))]);
    await node.until('running', () => node.stateOf('a') === TaskState.RUNNING);
    assert.equal(files().length, 1);
    // After a restart, the network knows nothing of a container that uses the host's network.
    node.network.attached.clear();
    await Promise.all([node.crash(), node.runtime.end(containerIdOf('a'), 0)]);
    await node.until('complete', () => node.stateOf('a') === TaskState.COMPLETE);
    await node.until('no files', () => files().length === 0);
  }));

test('task: its start fails with an error that quotes a password → masked in its status', () =>
  onNode(async (node) => {
    const command = ['redis-server --requirepass hunter2'];
    node.runtime.startError = `exec: "${command}": not found`;
    const container = createContainerSpec({ image, command });
    const task = { ...taskOf('a', TaskState.RUNNING), spec: createTaskSpec({ container }) };
    await node.apply(COMPLETE, [assignment(task)]);
    await node.until('the failure', () => Boolean(errOf(node)));
    assert.match(errOf(node) ?? '', /--requirepass \*\*\*"/);
  }));
