import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { context } from '#manager/control/testing/fixture';
import { omissionsOf } from '#manager/data/backups/omissions';
import { hourMs, minuteMs } from '#manager/data/backups/testing/site';
import { planChores } from '#manager/data/volumes/chores/plan';
import { judgeRemovals } from '#manager/health/problems/copies';
import { stackCopies } from '#manager/model/stack-copies';
import { serviceVolumes } from '#manager/state/places/inventory';
import { allRecords } from '#manager/state/places/records';
import { decide } from '#manager/tasks/cron/decide';
import { stackLabel } from '#model/access/roles';
import { volumeOperations } from '#model/volumes/operations';
import { putTracked, trackedVolumes } from '#model/volumes/tracked';
import {
  CreateOneOffTaskRequest,
  NodeVolume,
  StackCopyPhase as Phase,
  TrackedVolume,
} from '#proto/gen/swarm';
import { configuredVolumes } from '../backups/configured.ts';
import { neededImages } from '../backups/images/plan.ts';
import { digestsOf } from '../backups/state.ts';
import { job, mounting, Shop } from './testing/shop.ts';

const phasesOf = ({ copies }: Shop): Phase[] => copies.map(({ phase }) => phase);

test('copy: its restores succeed → only then may tasks and commands start', () =>
  Shop.with(async (shop, site) => {
    for (const name of ['a', 'b']) await shop.create(`shop_${name}`);
    const { id } = await shop.begin();
    const waiting = () => site.store.view.service.all().filter((one) => one.awaitsData).length;
    const run = CreateOneOffTaskRequest.create({ serviceId: shop.service('pr-1_a').id });
    assert.deepEqual([waiting(), site.open.map(({ copyId }) => copyId)], [3, [id]]);
    await assert.rejects(site.control.createOneOffTask(run, context), /waits for its volumes/);
    await assert.rejects(shop.step('FINISH'), /still restoring/);
    await shop.endRestores();
    await shop.step('FINISH');
    assert.deepEqual([waiting(), phasesOf(shop)], [0, [Phase.READY]]);
    assert.equal((await site.control.createOneOffTask(run, context)).task?.copyId, id);
  }));

test('copy: its tasks may start → each replica is tied to the node of its restored volume', () =>
  Shop.with(async (shop, site) => {
    const replicated = { replicas: 2 };
    await shop.create('shop_pg', { ...mounting('shop_pg{{.Task.Slot}}'), spec: { replicated } });
    for (const slot of [1, 2]) {
      await site.place('shop_pg', slot, [`shop_pg${slot}`], 'w1');
      await site.backUp(`shop_pg${slot}`);
    }
    const labels = { 'shoal.drill': '@daily' };
    await shop.create('shop_check', { ...job, ...mounting('shop_data'), labels });
    const { volumes } = await shop.copy();
    const tied = serviceVolumes(site.store.view).filter(({ name, nodeId }) =>
      volumes.some(({ toName, toNodeId }) => toName === name && toNodeId === nodeId),
    );
    assert.deepEqual(tied.map(({ record, name }) => `${record.replica} ${name}`).sort(), [
      ...['0 pr-1_data', '1 pr-1_data', '1 pr-1_pg1', '2 pr-1_pg2'],
    ]);
  }));

const endings: Record<string, (shop: Shop) => Promise<unknown>> = {
  'a user removes it amid its restore': (shop) => shop.step('REMOVE'),
  'its restore fails': (shop) => shop.endRestores('no space left'),
  'it expires': ({ site }) => site.pass(72 * hourMs),
  'its services are removed': async (shop) => {
    await shop.remove('pr-1_db');
    await shop.endRestores();
  },
  'the leader changes while it is made': async (shop) => {
    const copy = { ...must(shop.copies[0], 'it was begun'), phase: Phase.CLONING };
    await shop.site.store.update((tx) => stackCopies.put(tx, copy.stack, copy));
    await shop.site.pass(minuteMs);
    assert.deepEqual(phasesOf(shop), [Phase.CLONING]);
    await shop.lead();
  },
};

for (const [ending, end] of Object.entries(endings)) {
  test(`copy: ${ending} → nothing of it is left`, () =>
    Shop.with(async (shop, site) => {
      const before = shop.names;
      await shop.begin();
      await end(shop);
      const restores = site.open.filter(({ copyId }) => copyId !== '');
      assert.deepEqual([shop.copies, shop.names, restores], [[], before, []]);
    }));
}

test('copy: it ends amid its restore → the restore names the true cause', async () => {
  for (const [ending, cause] of [
    ['it expires', 'the copy pr-1 has expired'],
    ['a user removes it amid its restore', 'the copy pr-1 is being removed'],
  ] as const) {
    await Shop.with(async (shop, site) => {
      const [id = ''] = (await shop.begin('pr-1', { lifetimeMs: minuteMs })).operationIds;
      await (ending === 'it expires' ? site.pass(minuteMs) : shop.step('REMOVE'));
      assert.equal(volumeOperations.get(site.store.view, id)?.error, cause);
    });
  }
});

test('copy: the clock is set → it lasts by the wall clock, and no other stack ends', () =>
  Shop.with(async (shop, site) => {
    const before = shop.names;
    await shop.copy('pr-1', { lifetimeMs: hourMs });
    site.clock.jump(-24 * hourMs);
    await site.pass(2 * hourMs);
    assert.deepEqual(phasesOf(shop), [Phase.STARTING]);
    site.clock.jump(365 * 24 * hourMs);
    await site.pass(minuteMs);
    assert.deepEqual([shop.copies, shop.names], [[], before]);
  }));

test('removal: neighbours with similar names → only what the copy owns goes, also later objects', () =>
  Shop.with(async (shop, site) => {
    const { id } = await shop.copy();
    await shop.create('pr-1_x_web');
    await shop.create('pr-10_web');
    await shop.addSecret('pr-1_mine', { [stackLabel]: '' });
    const others = shop.names.filter((name) => name !== 'pr-1_db');
    await shop.addNetwork('pr-1_back');
    await shop.addConfig('pr-1_conf');
    for (let at = 0; at < 21; at++) await shop.addSecret('pr-1_token', {}, `version ${at}`);
    await shop.create('pr-1_web', mounting('pr-1_files'));
    await site.place('pr-1_web', 1, ['pr-1_files'], 'w2');
    await assert.rejects(shop.step('REMOVE', 'pr-1', 'earlier'), { code: 'not_found' });
    await assert.rejects(shop.step('REMOVE', 'pr-10'), { code: 'not_found' });
    await site.describe('w2', { volumes: [] });
    await shop.step('REMOVE', 'pr-1', id);
    const records = allRecords(site.store.view).map(({ serviceName }) => serviceName);
    assert.deepEqual([shop.names, records], [others, ['shop_db']]);
  }));

test('removal: another stack has had names of the copy since → its records stay', () =>
  Shop.with(async (shop, site) => {
    await shop.copy();
    const { store } = site;
    await shop.create('pr-1_x_db', { labels: { [stackLabel]: 'pr-1' } });
    await shop.remove('pr-1_x_db');
    await shop.create('pr-1_x_db', mounting('pr-1_x_data'));
    await site.place('pr-1_x_db', 1, ['pr-1_x_data'], 'w3');
    const volumes = [NodeVolume.create({ name: 'pr-1_data', trackedId: 'moved' })];
    await site.describe('w2', { volumes });
    const moved = TrackedVolume.create({ id: 'moved', name: 'pr-1_data', nodeId: 'w2' });
    await store.update((tx) => putTracked(tx, moved));
    const records = () => [
      allRecords(store.view).filter(({ serviceName }) => serviceName !== 'pr-1_db'),
      trackedVolumes.all(store.view),
    ];
    const before = records();
    await shop.step('REMOVE');
    assert.deepEqual([shop.copies, records()], [[], before]);
  }));

test('removal: a node has its volumes → it is told, and awaited only while it is up', () =>
  Shop.with(async (shop, site) => {
    const { store } = site;
    const { id: copyId } = await shop.copy();
    await shop.report('w2', copyId);
    assert.deepEqual(planChores(store.view), []);
    await shop.step('REMOVE');
    const chores = [{ kind: 'remove-stack-copy', nodeId: 'w2', copyId }];
    assert.deepEqual([planChores(store.view), phasesOf(shop)], [chores, [Phase.REMOVING]]);
    assert.match(
      judgeRemovals(store.view)[0]?.problem?.cause ?? '',
      /node w2 still has tasks or vol/,
    );
    for (const change of [() => shop.begin(), () => shop.create('pr-1_web')])
      await assert.rejects(change, /pr-1 is being removed/);
    await site.setState('w2', 'DOWN');
    assert.deepEqual([planChores(store.view), shop.copies], [[], []]);
    await shop.copy();
    await site.setState('w2', 'READY');
    assert.deepEqual(planChores(store.view), chores);
  }));

test('copy: with volumes, images and schedules of its own → no backups and no runs', () =>
  Shop.with(async (shop, site) => {
    const { store } = site;
    const facts = () =>
      [configuredVolumes, omissionsOf, neededImages].map((all) => all(store.view).length);
    const before = facts();
    await shop.copy();
    await shop.create('pr-1_files', mounting('pr-1_media'));
    await site.place('pr-1_files', 1, ['pr-1_media'], 'w2');
    const labels = { 'shoal.schedule': '@hourly' };
    await shop.create('pr-1_report', { ...job, labels, container: { image: 'report' } });
    assert.deepEqual(facts(), before);
    const { stateDigest } = digestsOf(store.view);
    await shop.addSecret('pr-1_token');
    assert.equal(digestsOf(store.view).stateDigest, stateDigest);
    await assert.rejects(site.run('pr-1_data'), /it belongs to a copy of a stack/);
    assert.equal(decide(shop.service('pr-1_report'), site.clock.now() + hourMs, 0).kind, 'wait');
  }));

test("backup: a copy tries to mount a neighbour's volume → that still gets its backups", () =>
  Shop.with(async (shop, site) => {
    await shop.copy();
    for (const name of ['pr-1_web', 'pr-1_x_db']) {
      await shop.create(name, mounting('pr-1_x_data'));
      await site.place(name, 1, ['pr-1_x_data'], 'w3');
    }
    assert.equal((await site.run('pr-1_x_data')).length, 1);
  }));
