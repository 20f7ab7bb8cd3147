/** `service switchover` through the real API and the control handlers. The test elects. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import type { WriteTx } from '#manager/state/store/types';
import { ownLevel } from '#model/levels/table';
import {
  NodeDescription,
  PrimaryStatus,
  type Service,
  Task,
  TaskState,
  TaskStatus,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { shoal } from '../../testing/shoal.ts';

const { RUNNING, SHUTDOWN } = TaskState;

function dbOf(tx: Pick<WriteTx, 'service'>): Service {
  return must(tx.service.all()[0], 'the service was created');
}

function addTask(tx: WriteTx, id: string, slot: number, err = ''): void {
  const { id: serviceId, spec, specVersion } = dbOf(tx);
  const status = TaskStatus.create({ state: RUNNING, err });
  const place = { id, serviceId, slot, nodeId: tx.node.all()[0]?.id ?? '', specVersion };
  tx.create('task', Task.create({ ...place, spec: spec?.task, desiredState: RUNNING, status }));
}

function elect(tx: WriteTx, taskId: string, isVacant = false): void {
  tx.update('service', { ...dbOf(tx), primary: PrimaryStatus.create({ taskId, isVacant }) });
}

async function database(t: TestContext, checks = '--primary-cmd true --ready-cmd true') {
  const api = await Harness.start();
  t.after(() => api.stop());
  const { store } = api.backend;
  const run = async (line: string, wanted: number): Promise<string> => {
    const { code, out, err } = await shoal(line.split(' '), { socket: api.socketPath });
    assert.equal(code, wanted, `${line}: ${err}`);
    return out + err;
  };
  await store.update((tx) => {
    const description = NodeDescription.create({ level: ownLevel });
    for (const node of tx.node.all()) tx.update('node', { ...node, description });
  });
  await run(`service create -d --no-resolve-image --replicas 2 --name db ${checks} nginx`, 0);
  await store.update((tx) => addTask(tx, 'first', 1));
  const marked = (): string[] =>
    store.view.task.all().flatMap((it) => (it.stoppedFor ? it.id : []));
  return { api, store, run, marked };
}

for (const [winner, code, text] of [
  ['second', 0, /db\.2 is the primary/],
  ['again', 1, /db\.1 has restarted, and is the primary again/],
] as const) {
  test(`switchover: the task "${winner}" is elected → exit code ${code}`, async (t) => {
    const { store, run, marked } = await database(t);
    await store.update((tx) => {
      addTask(tx, 'second', 2);
      elect(tx, 'first');
    });
    store.watch(() => {
      const first = must(store.view.task.get('first'), 'it was added');
      if (first.stoppedFor === '' || first.desiredState === SHUTDOWN) return;
      void store.update((tx) => {
        const status = TaskStatus.create({ state: SHUTDOWN });
        tx.update('task', { ...first, desiredState: SHUTDOWN, status });
        addTask(tx, 'again', 1);
        elect(tx, winner);
      });
    });
    assert.match(await run('service switchover db', code), text);
    assert.deepEqual(marked(), ['first']);
  });
}

test('switchover: nobody takes over → an error; a repeated request stops no other task', async (t) => {
  const { api, store, run, marked } = await database(t);
  await store.update((tx) => {
    addTask(tx, 'second', 2);
    elect(tx, 'first');
  });
  assert.match(await run('service switchover --wait-timeout 1ms db', 1), /not elected another/);
  await store.update((tx) => elect(tx, 'second'));
  const route = '/shoal/v1/services/db/switchover?task=';
  assert.equal((await api.call('POST', `${route}first`)).status, 200);
  assert.match((await api.call('POST', `${route}other`)).text, /has just changed/);
  assert.deepEqual(marked(), ['first']);
});

test('switchover: it would leave the service without a primary → refused, and nothing stops', async (t) => {
  const plain = await database(t, '--ready-cmd true');
  assert.match(await plain.run('service switchover db', 1), /has no primary check/);
  const { store, run, marked } = await database(t);
  const refusalAfter = async (change: (tx: WriteTx) => void): Promise<string> => {
    await store.update(change);
    return run('service switchover db', 1);
  };
  assert.match(await refusalAfter((tx) => elect(tx, 'first', true)), /has no primary now/);
  assert.match(await refusalAfter((tx) => elect(tx, 'first')), /no other task is ready/);
  assert.match(await refusalAfter((tx) => addTask(tx, 'lags', 2, 'lag')), /no other task is ready/);
  const updateStatus = UpdateStatus.create({ state: UpdateStatusUpdateState.UPDATING });
  const update = (tx: WriteTx): unknown => tx.update('service', { ...dbOf(tx), updateStatus });
  assert.match(await refusalAfter(update), /is being updated/);
  assert.deepEqual(marked(), []);
});
