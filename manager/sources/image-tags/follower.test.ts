import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { updateService } from '#manager/control/service/update';
import {
  addCluster,
  context,
  createFixture,
  errorWith,
  serviceSpec,
} from '#manager/control/testing/fixture';
import { listRevisions } from '#manager/state/history/revisions';
import { actingAs } from '#manager/state/store/types';
import {
  Annotations,
  ContainerSpec,
  CreateServiceRequest,
  type Service,
  type ServiceSpec,
  TaskSpec,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { followActor } from './decide.ts';
import { Follower } from './follower.ts';

const { UPDATING, PAUSED, COMPLETED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;
const tag = 'reg.test/web:1';
const digestOf = (letter: string): string => `sha256:${letter.repeat(64)}`;
const imageOf = (letter: string): string => `${tag}@${digestOf(letter)}`;

function specOf(name: string, image: string, registryAuth = '', forceUpdate = 0): ServiceSpec {
  const stack = { 'com.docker.stack.namespace': 'shop', 'com.docker.stack.image': tag };
  const labels = { ...stack, 'shoal.image.follow': '10m' };
  const pullOptions = registryAuth === '' ? undefined : { registryAuth };
  const task = TaskSpec.create({
    container: ContainerSpec.create({ image, pullOptions }),
    forceUpdate,
  });
  return serviceSpec(name, { annotations: Annotations.create({ name, labels }), task });
}

class World {
  readonly fixture = createFixture();
  /** The letter of the tag's digest. */
  answer: string | ShoalError = 'a';
  /** The credentials of each request. */
  readonly asked: string[] = [];
  /** How many updates the follower has asked for. */
  updates = 0;
  follower = this.#newFollower();

  #newFollower(): Follower {
    const { deps } = this.fixture;
    const store = actingAs(deps.store, followActor);
    const follower = new Follower({
      ...deps,
      store,
      log: nullLogger,
      updateService: (request) => {
        this.updates++;
        return updateService({ ...deps, store }, request);
      },
      tagDigests: {
        digestOf: async (_name, credentials, _signal, stack) => {
          if (stack === 'blog') throw new ShoalError('unauthenticated', 'denied');
          this.asked.push(credentials);
          if (typeof this.answer !== 'string') throw this.answer;
          return digestOf(this.answer);
        },
      },
    });
    follower.start();
    return follower;
  }

  get web(): Service {
    return must(this.fixture.store.view.service.where('name', 'web')[0], 'created');
  }

  async changeLeader(): Promise<void> {
    await this.follower.stop();
    this.follower = this.#newFollower();
  }

  async create(spec: ServiceSpec): Promise<void> {
    await this.fixture.control.createService(CreateServiceRequest.create({ spec }), context);
  }

  async update(request: Partial<UpdateServiceRequest>): Promise<void> {
    const target = { serviceId: this.web.id, serviceVersion: this.web.meta?.version };
    await updateService(this.fixture.deps, UpdateServiceRequest.create({ ...target, ...request }));
  }

  async setState(state: UpdateStatusUpdateState): Promise<void> {
    const updateStatus = UpdateStatus.create({ state });
    await this.fixture.store.update((tx) => tx.update('service', { ...this.web, updateStatus }));
  }

  /** Returns the image of `web` after this time. */
  async after(minutes: number): Promise<string | undefined> {
    for (let part = 0; part < 4 * minutes; part++) await this.fixture.clock.advanceAsync(15_000);
    return this.web.spec?.task?.container?.image;
  }
}

async function start(t: TestContext): Promise<World> {
  const world = new World();
  t.after(() => world.follower.stop());
  await addCluster(world.fixture.store);
  await world.create(specOf('web', imageOf('a')));
  await world.after(1);
  return world;
}

/** The service follows to `b`, and is rolled back. */
async function failB(world: World): Promise<void> {
  world.answer = 'b';
  assert.equal(await world.after(11), imageOf('b'));
  await world.follower.stop();
  await world.update({ rollback: UpdateServiceRequestRollback.PREVIOUS });
  await world.setState(ROLLBACK_COMPLETED);
  await world.changeLeader();
}

describe('following a tag', () => {
  test('the service is in a copy → the registry is not asked', async (t) => {
    const world = await start(t);
    await world.fixture.store.update((tx) => tx.update('service', { ...world.web, copyId: 'c' }));
    const before = world.asked.length;
    await world.after(11);
    assert.equal(world.asked.length, before);
  });

  test('a new digest → one update in the name of the follower; the same digest → no commit', async (t) => {
    const world = await start(t);
    const { store } = world.fixture;
    world.answer = 'b';
    assert.equal(await world.after(7), imageOf('a'));
    assert.equal(await world.after(4), imageOf('b'));
    assert.equal(listRevisions(store.view, world.web).at(-1)?.actor, 'system:follow');
    const { version } = store;
    await world.after(30);
    assert.equal(store.version, version);
  });

  test('a digest is rolled back while the leader changes → only the next one is tried', async (t) => {
    const world = await start(t);
    await failB(world);
    const { updates } = world;
    assert.equal(await world.after(30), imageOf('a'));
    assert.equal(world.updates, updates);
    assert.match(world.web.follow?.problem ?? '', /sha256:b+ failed .* not tried again/);
    world.answer = 'c';
    assert.equal(await world.after(11), imageOf('c'));
    assert.equal(world.web.follow?.problem, '');
  });

  test('another update → the follower waits, except for its own paused one', async (t) => {
    const world = await start(t);
    world.answer = 'b';
    for (const state of [UPDATING, PAUSED]) {
      await world.setState(state);
      assert.equal(await world.after(11), imageOf('a'));
    }
    await world.setState(COMPLETED);
    assert.equal(await world.after(1), imageOf('b'));
    await world.setState(PAUSED);
    world.answer = 'c';
    assert.equal(await world.after(11), imageOf('c'));
    assert.deepEqual(world.web.follow?.failedDigests, [digestOf('b')]);
  });

  test("another stack follows the same tag → does not get the first one's answer", async (t) => {
    const world = await start(t);
    const spec = specOf('other', imageOf('a'));
    const labels = { ...spec.annotations?.labels, 'com.docker.stack.namespace': 'blog' };
    await world.create({ ...spec, annotations: Annotations.create({ name: 'other', labels }) });
    world.answer = 'b';
    assert.equal(await world.after(11), imageOf('b'));
    const [other] = world.fixture.store.view.service.where('name', 'other');
    assert.equal(other?.spec?.task?.container?.image, imageOf('a'));
    assert.match(other?.follow?.problem ?? '', /denied/);
  });

  test('services with one tag → one request for each set of credentials', async (t) => {
    const world = await start(t);
    for (const [name, auth] of Object.entries({ two: '', three: '', four: 'e30' })) {
      await world.create(specOf(name, imageOf('a'), auth));
      await world.after(2);
    }
    await world.after(20);
    world.asked.length = 0;
    await world.after(40);
    for (const auth of ['', 'e30']) {
      const { length } = world.asked.filter((one) => one === auth);
      assert.ok(length === 4 || length === 5, `${length} requests`);
    }
  });

  test('HTTP 429 → no leader asks before the time that the registry names', async (t) => {
    const world = await start(t);
    const details = { retryAfterMs: '3600000' };
    world.answer = new ShoalError('resource_exhausted', 'slow down', { details });
    await world.after(11);
    assert.match(world.web.follow?.problem ?? '', /reg\.test limits requests/);
    world.answer = 'b';
    await world.after(20);
    await world.changeLeader();
    assert.equal(await world.after(30), imageOf('a'));
    assert.equal(await world.after(12), imageOf('b'));
    assert.equal(world.web.follow?.retryAt, undefined);
  });

  test('the stack is deployed again → its digest stays, unless the update is forced', async (t) => {
    const world = await start(t);
    await failB(world);
    await world.after(1);
    const { specVersion } = world.web;
    for (const image of [tag, imageOf('b')]) await world.update({ spec: specOf('web', image) });
    assert.deepEqual(world.web.specVersion, specVersion);
    await world.update({ spec: specOf('web', imageOf('b'), '', 1) });
    assert.equal(await world.after(1), imageOf('b'));
    assert.deepEqual(world.web.follow?.failedDigests, []);
  });

  test('an image without a tag → refused', async (t) => {
    const world = await start(t);
    const creation = world.create(specOf('other', `reg.test/web@${digestOf('a')}`));
    await assert.rejects(creation, errorWith('invalid_argument', 'has no tag to follow'));
  });
});
