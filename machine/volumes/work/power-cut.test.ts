/** The steps of a move and a restore keep their promises through faults at any moment. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { runs } from '#test/support/runs';
import { FencedError } from '../gate.ts';
import { db, type Files, facts, never, WorkNode, workOf } from './testing/work-node.ts';

interface Fault {
  /** How many operations of the disk succeed before it. */
  readonly after: number;
  /** A `crash` of the daemon keeps what is not synced, and an `error` keeps the daemon, too. */
  readonly kind: 'power cut' | 'crash' | 'error';
  readonly seed: number;
}

const faults = fc.array(
  fc.record({
    after: fc.noBias(fc.nat(130)),
    kind: fc.constantFrom<Fault['kind']>('power cut', 'power cut', 'crash', 'error'),
    seed: fc.nat(),
  }),
  { minLength: 1, maxLength: 3 },
);

/** Repeats `attempt` until it succeeds, as the leader does. `check` runs after each fault. */
function withFaults(node: WorkNode, given: readonly Fault[], check: () => Promise<void>) {
  const left = [...given];
  let count = 0;
  return async (attempt: () => Promise<unknown>): Promise<void> => {
    for (let isDone = false; !isDone;) {
      const [fault] = left;
      let hasStruck = false;
      node.onDisk = (_operation, path) => {
        if (hasStruck ? fault?.kind === 'error' : count++ !== fault?.after) return;
        hasStruck = true;
        throw Object.assign(new Error(`EMFILE: ${path}`), { code: 'EMFILE', syscall: 'open' });
      };
      const [result] = await Promise.allSettled([attempt().finally(() => node.work.settled())]);
      node.onDisk = () => undefined;
      isDone = result.status === 'fulfilled';
      if (!hasStruck && result.status === 'rejected') throw result.reason;
      if (!hasStruck || fault === undefined) return;
      left.shift();
      count = 0;
      if (fault.kind === 'power cut') await node.reboot(fault.seed);
      else if (fault.kind === 'crash') await node.restart();
      await check();
    }
  };
}

async function isFenced(node: WorkNode, name: string): Promise<boolean> {
  try {
    await node.volumes.use([name], async () => undefined);
    return false;
  } catch (error) {
    if (error instanceof FencedError) return true;
    throw error;
  }
}

async function contents(node: WorkNode): Promise<readonly Files[]> {
  return (await node.names()).map((name) => node.files(name));
}

const [former, fresh] = [{ rows: 'former' }, { rows: 'fresh', index: 'of fresh' }];

test('volume work: faults on the former owner → the fence holds, and one complete copy stays', async () => {
  const story = async (given: readonly Fault[]): Promise<void> => {
    const node = await WorkNode.boot();
    await node.create('db', former);
    let isLocked = false;
    const insist = withFaults(node, given, async () => {
      assert.deepEqual(await contents(node), [former]);
      if (isLocked && (await node.names()).includes('db')) assert.ok(await isFenced(node, 'db'));
    });
    const work = workOf();
    await insist(() => node.work.adopt(work, { newIds: [db.id], isExclusive: true }, never));
    await insist(() => node.work.fence(work));
    isLocked = true;
    let name = '';
    await insist(async () => {
      name = await node.work.setAside(db, true);
    });
    await node.reboot(given[0]?.seed);
    assert.deepEqual(await node.names(), [name]);
    assert.deepEqual(node.files(name), former);
    assert.deepEqual([await node.volumes.removals(), node.work.operationIds], [[], []]);
  };
  await fc.assert(fc.property(faults, story), { numRuns: runs(80) });
});

test('volume work: faults on the new owner → nothing starts with a part, and other data stays', async () => {
  const story = async (given: readonly Fault[], isInPlace: boolean): Promise<void> => {
    const node = await WorkNode.boot(isInPlace ? former : undefined);
    const log = { name: 'log', id: 'v2', generation: 1 };
    const work = workOf({ volumes: [db, log] });
    let isSealed = false;
    const insist = withFaults(node, given, async () => {
      const all = await contents(node);
      if (isInPlace) assert.ok(all.some(({ rows }) => rows === 'former'));
      if (!isSealed || (await isFenced(node, 'db'))) return;
      // The former data may be used only until the first volume is replaced.
      const isUntouched = isInPlace && node.files('db').rows === 'former';
      if (isUntouched) assert.deepEqual(all, [former]);
      else assert.deepEqual([node.files('db'), node.files('log')], [fresh, fresh]);
    });
    await insist(async () => {
      await node.work.stage(work, [facts, facts], isInPlace);
      for (const name of ['db', 'log']) await node.pass(work, name, fresh);
      await node.work.seal(work);
    });
    isSealed = true;
    const volumes = work.volumes.map((volume) => ({ ...volume, generation: 2 }));
    await insist(() => node.work.publish({ ...work, volumes }));
    await node.reboot(given[0]?.seed);
    assert.deepEqual(await contents(node), isInPlace ? [fresh, former, fresh] : [fresh, fresh]);
    assert.equal((await node.volumes.inspect('db')).tracking?.generation, 2);
    assert.equal(await isFenced(node, 'db'), false);
  };
  // The second crash comes after the note is removed, and before its directory is synced.
  const crashes = [93, 30].map((after): Fault => ({ after, kind: 'crash', seed: 0 }));
  await story(crashes, false);
  await fc.assert(fc.property(faults, fc.boolean(), story), { numRuns: runs(160) });
});

test('volume work: a power cut between passes → the copy is refused until it is written again', async () => {
  const node = await WorkNode.boot();
  const work = workOf();
  await node.work.stage(work, [facts], false);
  await node.pass(work, 'db', former);
  await node.work.seal(work);
  await node.pass(work, 'db', former);
  await node.reboot();
  const isLost = (error: unknown): boolean => isShoalError(error, 'aborted');
  await assert.rejects(node.pass(work, 'db', {}), isLost);
  await assert.rejects(node.work.seal(work), isLost);
  await assert.rejects(node.work.publish(work), /not sealed/);
  await node.work.stage(work, [facts], false);
  await assert.rejects(node.work.seal(work), /not complete/);
  await node.pass(work, 'db', { other: 'file' });
  await node.work.seal(work);
  await node.work.publish(work);
  assert.deepEqual(node.files('db'), { other: 'file' });
});
