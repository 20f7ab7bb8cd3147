import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { nullLogger } from '#lib/log';
import { sh } from '#lib/process/script';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { runs } from '#test/support/runs';
import { requestOf } from '../../runtime/testing/runtime-suite.ts';
import type { Replica } from '../../runtime/types.ts';
import { admissionsMax, membersMax } from './grouping.ts';
import { creationSlowMs, ShimGroups } from './shim-groups.ts';

interface ModelShim {
  readonly containers: Map<string, Replica>;
  hasExited: boolean;
  isOutdated: boolean;
}

/** Shims that exit with their last container, as containerd's do. A container's pid is its shim's. */
function node(step: (id: string) => Promise<unknown> = async () => {}) {
  const clock = new FakeClock();
  const shims: ModelShim[] = [];
  const links = new Map<string, ModelShim | undefined>();
  const disk = { isFull: false, isRuntimeScript: false };
  const addShim = (): ModelShim => {
    const shim = { containers: new Map(), hasExited: false, isOutdated: false };
    shims.push(shim);
    return shim;
  };
  const groups = new ShimGroups({
    ...{ clock, logger: nullLogger, parentOf: (pid) => pid },
    runsInstalledProgram: (pid) =>
      shims[pid - 1]?.hasExited === false && !shims[pid - 1]?.isOutdated,
    runtimes: { isScript: async () => disk.isRuntimeScript },
    launcher: {
      install: async () => (disk.isFull ? assert.fail('no space') : '/launcher'),
      recording: async (id, create) => {
        const shim = addShim();
        links.set(id, shim);
        return [await create(), sh`${shims.indexOf(shim)}`];
      },
      repeating: (id, answer, create) => {
        links.set(id, shims[Number(answer)]);
        return create();
      },
    },
  });
  const shimOf = (id: string) => shims.find(({ containers }) => containers.has(id));
  const start = (id: string, replica: Replica, fails = false) =>
    groups.create({ request: requestOf(id, 'web', [], { replica }) }, async () => {
      const shim = links.get(id) ?? addShim();
      await step(id);
      assert.ok(!shim.hasExited, `${id} came to a shim that had exited`);
      shim.hasExited = fails && shim.containers.size === 0;
      if (fails) throw new RangeError('no such command');
      shim.containers.set(id, replica);
      return { pid: shims.indexOf(shim) + 1 };
    });
  const remove = async (id: string): Promise<void> => {
    await groups.leave(id);
    await step(id);
    const shim = shimOf(id);
    shim?.containers.delete(id);
    if (shim?.containers.size === 0) shim.hasExited = true;
  };
  const live = () => shims.filter(({ hasExited }) => !hasExited);
  return { clock, disk, live, shimOf, start, remove };
}

const web = (slot: number): Replica => ({ stack: 'shop', serviceId: 'web', slot });
const single = (serviceId: string, stack = 'shop'): Replica => ({ stack, serviceId, slot: 1 });
const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);

test('shim groups: 100 replicas at once → ten full shims', async () => {
  const { live, start } = node();
  await Promise.all(upTo(100).map((slot) => start(`c${slot}`, web(slot))));
  assert.deepEqual(
    live().map(({ containers }) => containers.size),
    Array(10).fill(membersMax),
  );
});

test('shim groups: the shim is dead, outdated or worn → the next container gets a new one', async () => {
  const { shimOf, start, remove } = node();
  await start('a', single('a'));
  Object.assign(shimOf('a') ?? {}, { hasExited: true });
  await start('b', single('b'));
  Object.assign(shimOf('b') ?? {}, { isOutdated: true });
  await start('c', single('c'));
  assert.equal(new Set(['a', 'b', 'c'].map(shimOf)).size, 3);
  for (const count of upTo(admissionsMax)) {
    await start('d', single('d'));
    assert.equal(shimOf('d') === shimOf('c'), count < admissionsMax);
    await remove('d');
  }
});

test('shim groups: creations hang → other stacks start at once, and their own a little later', async () => {
  const { clock, shimOf, start } = node(
    async (id) => id.startsWith('hung') && new Promise(() => {}),
  );
  for (const id of ['hung1', 'hung2', 'own']) void start(id, single(id));
  await start('other', single('other', 'blog'));
  await settle();
  assert.equal(shimOf('own'), undefined);
  await clock.advanceAsync(creationSlowMs);
  assert.deepEqual([...(shimOf('own')?.containers.keys() ?? [])], ['own']);
});

test('shim groups: the launcher cannot be installed → own shims, until it can', async () => {
  const { disk, live, start } = node();
  disk.isFull = true;
  for (const id of ['a', 'b']) await start(id, single(id));
  assert.equal(live().length, 2);
  disk.isFull = false;
  for (const id of ['c', 'd']) await start(id, single(id));
  assert.equal(live().length, 3);
});

test('shim groups: the runtime is a script → own shims', async () => {
  const { disk, live, start } = node();
  disk.isRuntimeScript = true;
  for (const id of ['a', 'b']) await start(id, single(id));
  assert.equal(live().length, 2);
});

/** Scales a service, and replaces some of its replicas, all at once. */
const change = fc.record({
  service: fc.constantFrom('shop/web', 'shop/api', 'blog/web'),
  replicas: fc.oneof(fc.nat(4), fc.nat(14)),
  replaced: fc.uniqueArray(fc.integer({ min: 1, max: 5 })),
  order: fc.constantFrom('stop-first', 'start-first', 'after a failure'),
});

test('shim groups: any changes in any order → no shim has all replicas, mixes stacks or loses a start', async () => {
  const rounds = fc.array(change, { maxLength: 8 });
  const property = fc.asyncProperty(fc.scheduler(), rounds, async (scheduler, changes) => {
    const { live, start, remove } = node(() => scheduler.schedule(Promise.resolve()));
    const running = new Map<string, string[]>();
    let count = 0;
    for (const { service, replicas, replaced, order } of changes) {
      const ids = running.getOrInsert(service, []);
      const work = ids.splice(replicas).map(remove);
      const fill = async (slot: number): Promise<void> => {
        const replica = { stack: service.slice(0, 4), serviceId: service, slot };
        const [old = '', id] = [ids[slot - 1], `c${count++}`];
        if (old !== '' && !replaced.includes(slot)) return;
        await scheduler.schedule(Promise.resolve());
        if (order !== 'start-first') await remove(old);
        if (order === 'after a failure') {
          await assert.rejects(start(`${id}-failed`, replica, true), RangeError);
        }
        await start(id, replica);
        if (order === 'start-first') await remove(old);
        ids[slot - 1] = id;
      };
      await scheduler.waitFor(Promise.all([...work, ...upTo(replicas).map(fill)]));
      for (const { containers } of live()) {
        assert.ok(containers.size > 0 && containers.size <= membersMax);
        assert.equal(new Set(containers.values().map(({ stack }) => stack)).size, 1);
        assert.ok(ids.length < 2 || !ids.every((id) => containers.has(id)), service);
      }
    }
    await scheduler.waitFor(Promise.all([...running.values()].flat().map(remove)));
    assert.deepEqual(live(), []);
  });
  await fc.assert(property, { seed: 1, numRuns: runs(2_000) });
});
