import assert from 'node:assert/strict';
import { test } from 'node:test';
import { abortable } from '#lib/signal';
import { settle } from '#lib/testing/fake-clock';
import { copyLabel } from '#model/copies/names';
import type { MountRequest } from '../../runtime/types.ts';
import { FencedError } from '../gate.ts';
import { spacePeriodMs } from './copies.ts';
import { asideName } from './rules.ts';
import { db, facts, never, requestOf, WorkNode, workOf } from './testing/work-node.ts';

const rows = { rows: '1' };
const work = workOf();
const next = workOf({ volumes: [{ ...db, generation: 2 }] });
const moved = 'db.moved-20260101-000000';
const exclusive = { newIds: [], isExclusive: true };

function untilAborted(_directory: string, signal: AbortSignal): Promise<void> {
  return abortable(Promise.withResolvers<void>().promise, signal);
}

async function receive(node: WorkNode, mayReplace: boolean, generation = 1): Promise<void> {
  const staged = workOf({ operationId: 'op9', volumes: [{ ...db, generation }] });
  await node.work.stage(staged, [facts], mayReplace);
  await node.pass(staged, 'db', { rows: 'new' });
  await node.work.seal(staged);
  await node.work.publish({ ...staged, volumes: [{ ...db, generation: generation + 1 }] });
}

test('adopt: a task has files in an anonymous volume → a note; below the volume → no move', async () => {
  const node = await WorkNode.boot(rows);
  const { mountpoint } = await node.volumes.create({ ...requestOf('anon'), ownerTaskId: 't' });
  await node.run('t');
  const mounts = node.runtime.container('t').request.mounts as MountRequest[];
  const mount = { type: 'bind', source: mountpoint, options: [], volume: 'anon' } as const;
  const notes = async (target: string, isExclusive = true): Promise<string | undefined> => {
    mounts[1] = { ...mount, target };
    return (await node.work.adopt(work, { newIds: [], isExclusive }, never))[0]?.notes?.join();
  };
  assert.equal(await notes('/data/pg'), undefined);
  node.memory.place(`${mountpoint}/rows`, '1');
  await assert.rejects(notes('/data/pg'), /the files in \/data\/pg are not in volume db/);
  assert.match((await notes('/data/pg', false)) ?? '', /^the files in \/data\/pg/);
  assert.match((await notes('/database')) ?? '', /^the files in \/database/);
});

test('release: the source is away → a copy that was whole once is set aside', async () => {
  for (const wasWhole of [true, false]) {
    const node = await WorkNode.boot();
    await node.work.stage(work, [facts], false);
    await node.pass(work, 'db', rows);
    if (wasWhole) await node.work.seal(work);
    await node.pass(work, 'db', { more: '2' });
    await node.restart();
    for (let call = 0; call < 2; call++) await node.work.release(work.operationId, true);
    await node.work.settled();
    const files = (await node.names()).map((name) => [name, node.files(name)]);
    const kept = ['db.outdated-20260101-000000', { ...rows, more: '2' }];
    assert.deepEqual(files, wasWhole ? [kept] : []);
  }
});

test('adopt: another volume, generation or kind than the leader means → says which', async () => {
  const node = await WorkNode.boot(rows);
  const adopt = (changes: object, newIds: string[] = []): Promise<unknown> =>
    node.work.adopt(workOf({ volumes: [{ ...db, ...changes }] }), { ...exclusive, newIds }, never);
  assert.deepEqual(await adopt({}), [{ labels: {}, sizeBytes: 1e6 }]);
  await assert.rejects(adopt({ name: 'none' }), { code: 'not_found' });
  await assert.rejects(adopt({ id: 'v2' }), /created again/);
  await assert.rejects(adopt({ generation: 2 }), /outdated copy/);
  const options = { type: 'none', o: 'bind', device: '/srv' };
  await node.volumes.create({ ...requestOf('bound'), options });
  await assert.rejects(adopt({ name: 'bound' }, ['v1']), /driver options/);
  assert.equal((await node.volumes.inspect('bound')).tracking, undefined);
  node.mounts = '1 1 8:1 / /volumes/db/_data rw - ext4 /dev/sdb rw';
  await assert.rejects(adopt({}), /file system is mounted/);
  node.mounts = '';
  await node.add('tool', 'db', 'own');
  await assert.rejects(adopt({}), /container tool, which belongs to no service/);
});

test('fence: after a reboot → nothing starts, writes or removes until the release; reading works', async () => {
  const node = await WorkNode.boot(rows);
  await node.add('a');
  await node.work.fence(work);
  await node.reboot();
  await assert.rejects(node.start('a'), FencedError);
  await assert.rejects(node.add('b'), FencedError);
  await assert.rejects(node.volumes.create(requestOf('db')), FencedError);
  const steps = { check: assert.fail, write: assert.fail, isUsed: assert.fail };
  await assert.rejects(node.volumes.replace('db', steps as never), FencedError);
  await assert.rejects(node.volumes.remove('db', []), /remove db: .* being moved or restored/);
  (await node.volumes.hold(['db'], 'read'))();
  assert.deepEqual(node.work.operationIds, ['op1']);
  await node.work.release('op1');
  await node.start('a');
  await assert.rejects(node.work.fence(work), /has ended on this node/);
  assert.deepEqual(node.work.operationIds, []);
});

test('fence: it refuses a writer while the last pass begins → the pass goes on', async () => {
  const node = await WorkNode.boot(rows);
  await node.work.fence(work);
  let isPassing = true;
  const keepTrying = async (): Promise<void> => {
    while (isPassing) await assert.rejects(node.volumes.hold(['db']), FencedError);
  };
  const writers = [keepTrying(), keepTrying()];
  try {
    await node.work.sourceDirectory(work, 'db', { isLast: true }, never, async (path) => path);
  } finally {
    isPassing = false;
    await Promise.all(writers);
  }
});

test('fence: a container starts or runs → unavailable, and no last pass until it has ended', async () => {
  const node = await WorkNode.boot(rows);
  const lastPass = (): Promise<string> =>
    node.work.sourceDirectory(work, 'db', { isLast: true }, never, async (path) => path);
  await assert.rejects(lastPass(), /has not fenced/);
  await node.run('a');
  const starting = await node.volumes.hold(['db']);
  await assert.rejects(node.work.fence(work), { code: 'unavailable', message: /that starts/ });
  starting();
  await assert.rejects(node.work.fence(work), { code: 'unavailable', message: /a still runs/ });
  await assert.rejects(lastPass(), /a still runs/);
  node.runtime.end('a', 0);
  await node.work.fence(work);
  assert.equal(await lastPass(), '/volumes/db/_data');
});

test('fence: its note is damaged → volumes with an id stay locked until the release', async () => {
  const node = await WorkNode.boot(rows);
  await node.work.fence(work);
  node.memory.cut('/volumes/.work/op1.json', 9);
  await node.restart();
  await assert.rejects(node.add('a'), /op1.json is damaged/);
  await node.run('b', 'other');
  for (const id of node.work.operationIds) await node.work.release(id);
  await node.run('a');
});

test('terms: a newer leader → ends the pass of the older one, whose calls are refused after a restart, too', async () => {
  const node = await WorkNode.boot();
  await node.work.stage(work, [facts], false);
  const pass = assert.rejects(
    node.work.stagedDirectory(work, 'db', never, untilAborted),
    /taken over/,
  );
  await node.work.stage(workOf({ term: 2 }), [facts], false);
  await pass;
  await node.restart();
  await assert.rejects(node.work.seal(work), /leader of term 2 has taken it over/);
  // A restored cluster begins with a lower term.
  await node.work.release('op1');
  await node.work.stage(workOf({ operationId: 'op2' }), [facts], false);
});

test('seal: a pass still runs → the pass ends, and the copy is not sealed', async () => {
  const node = await WorkNode.boot();
  await node.work.stage(work, [facts], false);
  const pass = assert.rejects(node.work.stagedDirectory(work, 'db', never, untilAborted));
  await assert.rejects(node.work.seal(work), /not complete/);
  await pass;
});

test('stage: the name has data or users → refused; an empty volume is locked and then replaced', async () => {
  const node = await WorkNode.boot();
  await node.create('db', rows);
  await assert.rejects(node.work.stage(work, [facts], false), /w1 has a volume db with other data/);
  await node.volumes.remove('db', []);
  await node.run('a');
  await assert.rejects(node.work.stage(work, [facts], false), /that is in use/);
  await node.runtime.containers.remove('a');
  await node.work.stage(work, [facts], false);
  await assert.rejects(node.add('b'), /on its way to this node/);
  await node.work.seal(work);
  await node.work.publish(next);
  await node.work.publish(next);
  assert.deepEqual(await node.names(), ['db']);
  assert.deepEqual((await node.volumes.inspect('db')).labels, facts.labels);
});

test('stage: the copy does not fit, or the disk fills during a pass → fails above the reserve', async () => {
  const node = await WorkNode.boot();
  await assert.rejects(node.work.stage(work, [{ ...facts, sizeBytes: 0.95e9 }], false), {
    code: 'resource_exhausted',
    message: /node w1 has no room for a copy of db in \/volumes: the copy needs 906MiB/,
  });
  await node.work.stage(work, [facts], false);
  await node.pass(work, 'db', rows);
  const pass = assert.rejects(
    node.work.stagedDirectory(work, 'db', never, untilAborted),
    /no room/,
  );
  await settle();
  node.availableBytes = 0.09e9;
  await node.clock.advanceAsync(spacePeriodMs);
  await pass;
  await node.work.release('op1');
  await node.work.settled();
  assert.deepEqual([node.memory.paths(), node.clock.pendingCount], [[], 0]);
});

test('publish: a task runs with the volume that it replaces → waits, then sets that aside for good', async () => {
  const node = await WorkNode.boot(rows);
  const { createdAt } = await node.volumes.inspect('db');
  await node.work.stage(work, [facts], true);
  await node.run('a');
  await node.pass(work, 'db', { rows: 'new' });
  await node.work.seal(work);
  await assert.rejects(node.work.publish(next), { code: 'unavailable' });
  await assert.rejects(node.add('b'), FencedError);
  node.runtime.end('a', 0);
  node.clock.advance(61_000);
  await node.work.publish(next);
  const aside = 'db.replaced-20260101-000101';
  await node.work.removeMovedCopy(db, aside);
  assert.deepEqual([node.files('db'), node.files(aside)], [{ rows: 'new' }, rows]);
  assert.equal((await node.volumes.inspect('db')).createdAt, createdAt);
  assert.equal(await node.work.setAside(db, false), aside);
});

test('publish: the volume returns to a node that has its fenced or removed copy → it can be used', async () => {
  const node = await WorkNode.boot(rows);
  await node.work.fence(work);
  await receive(node, false, 2);
  await node.run('a');
  assert.deepEqual(await node.names(), ['db', 'db.outdated-20260101-000000']);
  const other = await WorkNode.boot(rows);
  await other.volumes.remove('db', []);
  await receive(other, false);
  assert.deepEqual(await other.volumes.removals(), []);
});

test('publish: the node has the same id and generation from before a restore of the cluster → replaced', async () => {
  const node = await WorkNode.boot();
  await node.create('db', rows);
  await node.work.adopt(next, { ...exclusive, newIds: [db.id] }, never);
  await receive(node, true);
  assert.deepEqual(node.files('db'), { rows: 'new' });
});

test('set aside: a container still runs → nothing else starts; afterwards ended ones cannot bring it back', async () => {
  const node = await WorkNode.boot(rows);
  await node.add('late', 'db', 'own');
  await node.run('a');
  assert.equal(await node.work.setAside({ ...db, id: 'v2' }, false), '');
  await assert.rejects(node.work.setAside(db, false), { code: 'unavailable' });
  await node.reboot();
  await assert.rejects(node.start('late'), /this copy is outdated/);
  node.runtime.end('a', 0);
  const name = await node.work.setAside(db, true);
  assert.deepEqual((await node.volumes.inspect(name)).labels, { 'shoal.set-aside': 'outdated' });
  await assert.rejects(node.start('late'), /is gone: it may have moved/);
  await node.work.removeMovedCopy(db, name);
  assert.deepEqual([await node.names(), node.files(name)], [[name], rows]);
});

test('set aside: the node has a newer generation → it stays', async () => {
  const node = await WorkNode.boot();
  await receive(node, false);
  assert.equal(await node.work.setAside(db, true), '');
  assert.deepEqual(await node.names(), ['db']);
});

test('moved copy: expires → is deleted without a note, unless a container has had it', async () => {
  for (const isUsed of [false, true]) {
    const node = await WorkNode.boot(rows);
    assert.equal(await node.work.setAside(db, true), moved);
    if (isUsed) await node.run('a', moved).then(() => node.runtime.containers.remove('a'));
    else (await node.volumes.hold([moved], 'read'))();
    await node.reboot();
    await node.work.removeMovedCopy({ ...db, id: 'v2' }, moved);
    assert.deepEqual(await node.names(), [moved]);
    await node.work.removeMovedCopy(db, moved);
    assert.deepEqual(
      [await node.names(), await node.volumes.removals()],
      [isUsed ? [moved] : [], []],
    );
  }
});

test('set aside: the longest name → stays a valid name', () => {
  assert.equal(
    asideName('a'.repeat(255), 'outdated', 0),
    `${'a'.repeat(230)}.outdated-19700101-000000`,
  );
});

test('leave: fences and copies → gone, and the volumes keep their ids', async () => {
  const node = await WorkNode.boot(rows);
  await node.run('a', 'db', 'own');
  await assert.rejects(node.work.fence(work));
  await assert.rejects(node.work.setAside(db, false));
  const other = workOf({ operationId: 'op2', volumes: [{ ...db, name: 'log' }] });
  await node.work.stage(other, [facts], false);
  await node.pass(other, 'log', rows);
  await node.work.releaseAll();
  await node.run('b', 'db', 'own');
  assert.deepEqual(node.memory.paths(), ['/volumes/db/_data/rows', '/volumes/db/volume.json']);
  assert.deepEqual((await node.volumes.inspect('db')).tracking, { id: 'v1', generation: 1 });
});

test('programs: rsync fails → its error until it has worked, and from then on its version', async (t) => {
  const { work, daemon } = await WorkNode.boot();
  const look = async (version: () => Promise<string | undefined>): Promise<unknown[]> => {
    t.mock.method(daemon.copier, 'version', version);
    await work.lookForPrograms();
    return [work.versions.rsyncVersion, work.versions.rsyncError];
  };
  const fails = (): Promise<string> => Promise.reject(new Error('it fails'));
  assert.deepEqual(await look(fails), ['', 'it fails']);
  assert.deepEqual(await look(async () => '3.2.7'), ['3.2.7', '']);
  assert.deepEqual(await look(fails), ['3.2.7', '']);
  assert.deepEqual(await look(async () => undefined), ['', '']);
});

test('removing a copy of a stack → only its volumes go, and none under a running container', async () => {
  const node = await WorkNode.boot();
  await node.create('pr-1_mine', rows);
  for (const [name, id] of Object.entries({ 'pr-1_db': 'c1', 'pr-10_db': 'c2' }))
    await node.volumes.create({ ...requestOf(name), labels: { [copyLabel]: id } });
  await node.run('t', 'pr-1_db');
  await assert.rejects(node.work.removeStackCopy('c1'), /volume is in use/);
  node.runtime.end('t', 0);
  await node.work.removeStackCopy('c1');
  assert.deepEqual((await node.names()).toSorted(), ['pr-10_db', 'pr-1_mine']);
});

test('room for a copy of a stack → what the disk takes before it counts as filling', async () => {
  const node = await WorkNode.boot();
  const roomBytes = await node.work.roomBytes();
  assert.ok(roomBytes > 0 && roomBytes < node.availableBytes);
  node.availableBytes -= roomBytes + 1;
  assert.equal(await node.work.roomBytes(), 0);
});
