import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { neededImages } from '#manager/data/backups/images/plan';
import { settleMs } from '#manager/tasks/images/spare-keeper';
import { unusedTagsMax } from '#manager/tasks/images/tag-plan';
import { rememberedTags } from '#model/images/remembered-tags';
import { settings } from '#model/settings/table';
import {
  Annotations,
  NodeRole,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
} from '#proto/gen/swarm';
import { callOf, type SpareWorld, start } from './testing/spare-world.ts';

const app = 'docker.io/library/app:1';
const managers = ['m1', 'm2', 'm3'];
const copiesMs = 8 * settleMs;

async function swarm(t: TestContext, ...ids: readonly string[]): Promise<SpareWorld> {
  const world = await start(t, ...ids);
  world.tags.start();
  t.after(() => world.tags.stop());
  return world;
}

async function note(world: SpareWorld, id: string, base = ''): Promise<readonly string[]> {
  await world.tags.handlers.noteTags({ base }, callOf(id));
  return world.after(copiesMs);
}

/** Returns the nodes that have any image afterwards. */
function load(world: SpareWorld, id: string, layer: string): Promise<readonly string[]> {
  world.on(id).seed(app, layer, { namedAtMs: world.clock.now() });
  return note(world, id);
}

function untag(world: SpareWorld, id: string): Promise<readonly string[]> {
  world.on(id).images.delete(app);
  return note(world, id);
}

function setUp(world: SpareWorld, id: string, isUp: boolean): Promise<void> {
  const state = isUp ? NodeStatusState.READY : NodeStatusState.DOWN;
  return world.change(id, { status: NodeStatus.create({ state }) });
}

const names = ({ store }: SpareWorld): string[] =>
  rememberedTags.all(store.view).map(({ name }) => name);

/** Whether a prune on the node would remove the image. */
async function mayPrune(world: SpareWorld, id: string): Promise<boolean> {
  const [[name, { digest }] = assert.fail('no image')] = world.on(id).images;
  const request = { images: [{ id: 'id', names: [name], digests: [digest] }], keptDeployments: 0 };
  return (await world.directory.handlers.findUnused(request, callOf(id))).ids.length > 0;
}

test('a loaded tag → all managers get its image, and it outlasts its node', async (t) => {
  const world = await swarm(t, ...managers, 'w1');
  await world.change('m3', { spec: NodeSpec.create({ availability: NodeSpecAvailability.DRAIN }) });
  assert.deepEqual(await load(world, 'm2', 'one'), managers);
  const { image } = await world.directory.resolve('app:1');
  await world.change('m2', { role: NodeRole.WORKER });
  await world.store.update((tx) => tx.remove('node', 'm2'));
  await note(world, 'm1');
  assert.equal(await world.read('m3', 'app:1'), 'one');
  const later = await world.directory.resolve('app:1');
  assert.deepEqual([later.image?.digest, later.isTrusted], [image?.digest, true]);
});

test('loads, losses and returns in any order → the tag means the image that was loaded last', async (t) => {
  const steps = fc.array(fc.tuple(fc.constantFrom('m2', 'm3'), fc.boolean()), { maxLength: 6 });
  const property = fc.property(steps, async (order) => {
    const world = await swarm(t, ...managers);
    await load(world, 'm2', 'first');
    let last = 'first';
    for (const [index, [id, loads]] of order.entries()) {
      const isDown = world.store.view.node.get(id)?.status?.state === NodeStatusState.DOWN;
      if (loads && !isDown) {
        last = `image ${index % 3}`;
        await load(world, id, last);
      } else await setUp(world, id, isDown);
      await world.after(copiesMs);
      assert.equal(await world.read('m1', 'app:1'), last);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 25 });
});

test('a worker with the tag → it is not remembered, and cannot overrule a remembered one', async (t) => {
  const world = await swarm(t, 'm1', 'm2', 'w1');
  assert.deepEqual(await load(world, 'w1', 'of the worker'), ['w1']);
  await load(world, 'm2', 'one');
  await setUp(world, 'm2', false);
  await load(world, 'w1', 'newer');
  assert.equal(await world.read('m1', 'app:1'), 'one');
  world.on('m1').images.clear();
  await assert.rejects(world.read('m1', 'app:1'), { code: 'not_found' });
});

test('the last image is lost before its copy → an older one counts, with a warning', async (t) => {
  const world = await swarm(t, 'm1', 'm2');
  await load(world, 'm1', 'old');
  world.broken.add('m1');
  await load(world, 'm2', 'new');
  await setUp(world, 'm2', false);
  const { hostname, warnings } = await world.directory.resolve('app:1');
  assert.match(`${hostname}: ${warnings}`, /^m1: image app:1 last meant sha256:\w+, which no node/);
});

test('the tag is removed, or pulled, or its node is ignored → forgotten, and the copies may go', async (t) => {
  const ignored = Annotations.create({ labels: { [settings.imageTags.name]: 'ignored' } });
  const changes: readonly ((world: SpareWorld) => unknown)[] = [
    (world) => world.on('m2').images.clear(),
    (world) => world.origins.set(`m2 ${app}`, 'pull'),
    (world) => world.change('m2', { spec: NodeSpec.create({ annotations: ignored }) }),
  ];
  for (const change of changes) {
    const world = await swarm(t, 'm1', 'm2');
    await load(world, 'm2', 'one');
    assert.deepEqual([await mayPrune(world, 'm1'), await mayPrune(world, 'm2')], [false, true]);
    await change(world);
    await note(world, 'm2');
    assert.deepEqual([names(world), await mayPrune(world, 'm1')], [[], true]);
  }
});

test('the newer tag is removed → the older counts again; it is damaged → the record stays', async (t) => {
  const world = await swarm(t, ...managers);
  await load(world, 'm2', 'old');
  await load(world, 'm3', 'new');
  await untag(world, 'm3');
  assert.equal(await world.read('m1', 'app:1'), 'old');
  world.damaged.add(app);
  await untag(world, 'm2');
  assert.deepEqual(names(world), [app]);
});

test('one manager, and a service without a digest → a spare on a worker, and the tag stays', async (t) => {
  const world = await swarm(t, 'm1', 'w1');
  assert.deepEqual(await load(world, 'm1', 'one'), ['m1']);
  assert.deepEqual(neededImages(world.store.view), []);
  await world.addService('app:1');
  assert.deepEqual(await world.after(), ['m1', 'w1']);
  assert.match(neededImages(world.store.view)[0]?.reference ?? '', /app:1@sha256:/);
  assert.equal(await mayPrune(world, 'w1'), false);
  await untag(world, 'm1');
  assert.equal(await world.read('m1', 'app:1'), 'one');
});

test('the base of a deployment → backups get it and prunes keep it, also after a new load', async (t) => {
  const world = await swarm(t, 'm1', 'w1');
  await load(world, 'm1', 'one');
  await note(world, 'w1', app);
  assert.equal(await mayPrune(world, 'm1'), true);
  await note(world, 'm1', app);
  await load(world, 'm1', 'two');
  const reference = `${app}@${world.on('m1').images.get(app)?.digest}`;
  assert.deepEqual(neededImages(world.store.view), [{ reference, isBuilt: false, isBase: true }]);
  assert.equal(await mayPrune(world, 'm1'), false);
});

test('forget: refused while its node is up or a service needs it', async (t) => {
  const world = await swarm(t, 'm1', 'm2');
  const forget = () => world.tags.handlers.forgetTag({ name: app }, callOf('m1'));
  await load(world, 'm2', 'one');
  await assert.rejects(forget(), /remove it on m2/);
  await setUp(world, 'm2', false);
  await world.addService('app:1');
  await assert.rejects(forget(), /service app uses it/);
  await world.store.update((tx) => tx.remove('service', 's'));
  assert.deepEqual([await forget(), names(world)], [{ isForgotten: true }, []]);
});

test('many tags from before the swarm → the newest are remembered, and those in use', async (t) => {
  const world = await start(t, 'm1');
  const seed = (name: string, ageMs: number): string =>
    world.on('m1').seed(name, name, { namedAtMs: world.clock.now() - ageMs });
  for (let age = 0; age < 9; age++) seed(`app:${age}`, age);
  for (let age = 0; age < unusedTagsMax.inAll; age++) seed(`other${age}`, 100 + age);
  await world.addService('app:8');
  world.tags.start();
  t.after(() => world.tags.stop());
  await world.after();
  const own = names(world).flatMap((name) => /app:(\d)/.exec(name)?.[1] ?? []);
  assert.deepEqual([own.sort().join(''), names(world).length], ['012348', unusedTagsMax.inAll + 1]);
});
