import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ShoalError } from '#lib/errors';
import { type Container, createContainer } from '#proto/gen/containerd/containers';
import { Status } from '#proto/gen/containerd/task-types';
import { runs } from '#test/support/runs';
import type { Connection } from '../../containerd-client/connection.ts';
import { nameLabel, renderExtension, type StoredRecord, startedLabel } from './record.ts';
import { RecordStore } from './record-store.ts';

function runningContainer() {
  const extensions = renderExtension({ request: { id: 'c', name: 'web' } } as StoredRecord);
  const labels = { [startedLabel]: '2026-01-01T00:00:00.000Z' };
  const containerd = { status: Status.RUNNING as Status, reads: 0 };
  const clients = {
    containers: {
      get: async () => ({ container: createContainer({ id: 'c', extensions, labels }) }),
    },
    tasks: {
      get: async () => {
        containerd.reads++;
        return { process: { status: containerd.status } };
      },
    },
  };
  const records = new RecordStore({ clients } as unknown as Connection);
  const exit = Promise.withResolvers<void>();
  const waiting = records.untilExit('c', exit.promise);
  const status = async () => (await records.observe('c'))?.task?.status;
  return { containerd, records, exit, waiting, status };
}

test('record store: a running container → read once, and again after the wait broke', async () => {
  const { containerd, exit, waiting, status } = runningContainer();
  await status();
  assert.equal(await status(), Status.RUNNING);
  assert.equal(containerd.reads, 1);
  exit.reject(new Error('containerd is away'));
  await assert.rejects(waiting);
  await status();
  containerd.status = Status.STOPPED;
  assert.equal(await status(), Status.STOPPED);
});

test('record store: a damaged record → its container uses the volumes that its spec names', async () => {
  const text = (value: string) => ({ type_url: '', value: Buffer.from(value) });
  const [name = ''] = Object.keys(renderExtension({ request: {} } as StoredRecord));
  const specs = { a: '{"mounts":[{"source":"/volumes/db/_data"}]}', b: '{}', c: '{"mou' };
  async function* listStream(): AsyncGenerator<{ container: Container }> {
    for (const [id, spec] of Object.entries(specs)) {
      yield {
        container: createContainer({ id, spec: text(spec), extensions: { [name]: text('{') } }),
      };
    }
  }
  const clients = { containers: { listStream } };
  const records = new RecordStore({ clients } as unknown as Connection);
  assert.deepEqual(await records.observeAll(), []);
  assert.deepEqual([records.damagedUsers('db'), records.damagedUsers('data')], [['a', 'c'], ['c']]);
});

test('record store: paused during a read → neither state stays in the cache', async () => {
  const { containerd, records, status } = runningContainer();
  const reading = status();
  containerd.status = Status.PAUSED;
  await Promise.all([records.changing('c', Promise.resolve()), reading]);
  assert.equal(await status(), Status.PAUSED);
  containerd.status = Status.RUNNING;
  assert.equal(await status(), Status.RUNNING);
});

test('record store: start and exit → containerd is not asked for the task', async () => {
  const { containerd, records, exit, waiting, status } = runningContainer();
  await records.starting('c', Promise.resolve({ pid: 7 }));
  assert.equal(await status(), Status.RUNNING);
  exit.resolve();
  await waiting;
  assert.equal(await status(), Status.STOPPED);
  assert.equal(containerd.reads, 0);
});

test('record store: the exit is reported before the start → stopped', async () => {
  const { records, exit, waiting, status } = runningContainer();
  exit.resolve();
  await records.starting(
    'c',
    waiting.then(() => ({ pid: 7 })),
  );
  assert.equal(await status(), Status.STOPPED);
});

/** A containerd whose calls and answers are delayed. `losses` says which writes get no answer. */
function delayedContainerd(scheduler: fc.Scheduler, losses: boolean[]) {
  const stored = new Map<string, Container>();
  const delay = () => scheduler.schedule(Promise.resolve());
  const get = (id: string): Container => {
    const container = stored.get(id);
    if (container === undefined) throw new ShoalError('not_found', id);
    return container;
  };
  const write = async (id: string, change: () => unknown) => {
    await delay();
    change();
    const container = stored.get(id);
    await delay();
    if (losses.pop()) throw new ShoalError('unavailable', 'the answer was lost');
    return { container };
  };
  const containers = {
    get: async ({ id }: Container) => ({ container: get(id) }),
    create: ({ container }: { container: Container }) =>
      write(container.id, () => stored.set(container.id, container)),
    update: ({ container: { id, labels } }: { container: Container }) =>
      write(id, () => stored.set(id, { ...get(id), labels })),
    delete: ({ id }: Container) => write(id, () => stored.delete(id)),
    async *listStream() {
      await delay();
      const listed = [...stored.values()].map((container) => ({ container }));
      await delay();
      yield* listed;
    },
  };
  const records = new RecordStore({ clients: { containers } } as unknown as Connection);
  const create = (id: string, name: string) => {
    const extensions = renderExtension({ request: { id, name } } as StoredRecord);
    return records.create(createContainer({ id, extensions, labels: { [nameLabel]: name } }));
  };
  return { stored, records, create, delay };
}

test('record store: concurrent writes, loads and lost answers → always the records of containerd', () => {
  const step = fc.tuple(
    fc.constantFrom(...(['create', 'rename', 'delete', 'load'] as const)),
    fc.constantFrom('a', 'b'),
  );
  const losses = fc.array(fc.boolean(), { maxLength: 4 });
  return fc.assert(
    fc.property(fc.scheduler(), fc.array(step), losses, async (scheduler, steps, lost) => {
      const { stored, records, create, delay } = delayedContainerd(scheduler, [...lost]);
      const actions = {
        create,
        rename: (id: string, name: string) => records.mark(id, nameLabel, name),
        delete: (id: string) => records.delete(id),
        load: () => records.load(),
      };
      const running = steps.map(async ([kind, id], index) => {
        await delay();
        await actions[kind](id, `name${index}`);
      });
      await scheduler.waitFor(Promise.allSettled([records.load(), ...running]));
      assert.deepEqual(
        (await records.observeAll()).map(({ record }) => record.request.name).sort(),
        [...stored.values()].map(({ labels }) => labels[nameLabel]).sort(),
      );
    }),
    { numRuns: runs(300) },
  );
});

test('record store: another client deletes a record → cached until that is reported', async () => {
  const scheduler = { schedule: (task: Promise<void>) => task } as fc.Scheduler;
  const { stored, records, create } = delayedContainerd(scheduler, []);
  await records.load();
  await create('a', 'web');
  stored.delete('a');
  assert.equal((await records.find('a'))?.request.name, 'web');
  records.invalidate('a');
  assert.equal(await records.find('a'), undefined);
});
