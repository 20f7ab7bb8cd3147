import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FakeClock } from '#lib/testing/fake-clock';
import { type Container, composeLabels, nameOf } from './docker-json.ts';
import { containerSteps } from './steps.ts';
import { FakeDaemon, named, sample } from './testing/fake-daemon.ts';

const containerIds = sample.containers.map(({ Id }) => Id);

function node() {
  const [engine, shoal] = [new FakeDaemon(sample.containers, sample.networks), new FakeDaemon()];
  const clock = new FakeClock();
  const steps = containerSteps({ engine, shoal, clock });
  const describe = () => steps.describeContainers({ containerIds });
  const move = async () => {
    const saved = await describe();
    await steps.parkContainers(saved);
    await steps.startContainers(saved);
    return saved;
  };
  return { engine, shoal, steps, clock, describe, move };
}

function stateOf(containers: Iterable<Container>): string[] {
  const lineOf = (each: Container): string =>
    `${nameOf(each)} ${each.Id} ${each.State.Running} ${each.HostConfig.RestartPolicy.Name || 'no'}`;
  return [...containers].map(lineOf).sort();
}

/** Another running container with the settings of `name`. */
function another(name: string, Name: string, labels: Record<string, string> = {}): Container {
  const { Config, ...rest } = named(name);
  return {
    ...rest,
    Id: Name,
    Name,
    Config: { ...Config, Labels: { ...Config.Labels, ...labels } },
  };
}

test('container steps: each is interrupted and repeated → never in both systems, and back as before', async () => {
  const cuts = fc.array(fc.nat(50), { minLength: 4, maxLength: 4 });
  const property = fc.property(cuts, async (changesBeforeCut) => {
    const { engine, shoal, steps, describe } = node();
    const saved = await describe();
    let left = 0;
    let ranTwice = false;
    engine.onChange = shoal.onChange = () => {
      ranTwice ||= containerIds.some((id) =>
        [engine, shoal].every(({ containers }) => containers.get(id)?.State.Running),
      );
      if (left-- <= 0) throw new Error('cut');
    };
    const run = async (step: typeof steps.parkContainers): Promise<void> => {
      left = changesBeforeCut.pop() ?? 0;
      await step(saved).catch((error: Error) => assert.match(error.message, /^cannot .*: cut$/));
      left = Number.POSITIVE_INFINITY;
      await step(saved);
    };
    await run(steps.parkContainers);
    assert.ok(stateOf(engine.containers.values()).every((line) => line.endsWith(' false no')));
    await run(steps.startContainers);
    assert.deepEqual(stateOf(shoal.containers.values()), stateOf(sample.containers));
    await run(steps.removeContainers);
    assert.deepEqual([shoal.containers.size, shoal.networks], [0, []]);
    await run(steps.resumeContainers);
    assert.deepEqual(stateOf(engine.containers.values()), stateOf(sample.containers));
    assert.equal(ranTwice, false);
  });
  await fc.assert(property, { numRuns: 20, seed: 1 });
});

test('container steps: links, namespaces and depends_on → stopped last, created and started first', async () => {
  const { engine, shoal, move } = node();
  await move();
  const isBefore = ({ changes }: FakeDaemon, a: string, b: string): boolean =>
    changes.includes(a) && changes.indexOf(a) < changes.indexOf(b);
  for (const [first, second] of [
    ['app', 'linked'],
    ['app', 'hostnet'],
    ['shop-db-1', 'shop-web-1'],
    ['shop-web-1', 'shop-side-1'],
  ]) {
    assert.ok(isBefore(engine, `stop ${second}`, `stop ${first}`), second);
    assert.ok(isBefore(shoal, `start ${first}`, `start ${second}`), second);
  }
  assert.ok(isBefore(shoal, 'create app', 'create done'));
  assert.ok(isBefore(engine, 'update app', 'stop app'));
});

test('container steps: a dependency is not healthy yet → only its dependents wait', async () => {
  const { shoal, move, clock } = node();
  const { Id } = named('shop-db-1');
  let Status = 'starting';
  const setHealth = (): void => {
    const db = shoal.containers.get(Id);
    if (db) shoal.containers.set(Id, { ...db, State: { ...db.State, Health: { Status } } });
  };
  shoal.onChange = setHealth;
  const moving = move();
  await new Promise(setImmediate);
  await clock.advance(1_000);
  assert.ok(shoal.changes.includes('start linked') && !shoal.changes.includes('start shop-web-1'));
  Status = 'healthy';
  setHealth();
  await clock.advance(1_000);
  await moving;
  assert.ok(shoal.changes.includes('start shop-side-1'));
});

test('container steps: the other system still runs it, or a volume is missing → nothing starts', async () => {
  const { engine, shoal, steps, describe } = node();
  const saved = await describe();
  await assert.rejects(steps.startContainers(saved), /container app still runs in Docker/);
  await steps.parkContainers(saved);
  shoal.hasVolumes = false;
  await assert.rejects(steps.startContainers(saved), /cannot find volume \w+ in Shoal/);
  assert.equal(shoal.containers.size, 0);
  shoal.hasVolumes = true;
  await steps.startContainers(saved);
  await assert.rejects(steps.resumeContainers(saved), /container app still runs in Shoal/);
  assert.ok(!engine.changes.some((change) => change.startsWith('start')));
});

test('describe: what would fail after the stop → refused, and nothing changes', async () => {
  const add = (daemon: FakeDaemon, each: Container): unknown =>
    daemon.containers.set(each.Id, each);
  const back = sample.networks.filter(({ Name }) => Name === 'shop_back');
  const cases: readonly [(both: ReturnType<typeof node>) => unknown, RegExp][] = [
    [({ engine }) => add(engine, named('linked', { AutoRemove: true })), /linked cannot .* --rm/],
    [({ shoal }) => add(shoal, another('app', '/app')), /Shoal has a container app already/],
    [({ shoal }) => add(shoal, another('shop-db-1', '/db')), /Shoal has a container db already/],
    [({ engine }) => add(engine, another('shop-db-1', '/late')), /late runs on network shop_back/],
    [
      ({ shoal }) =>
        Object.assign(shoal, { networks: back.map((each) => ({ ...each, IPAM: {} })) }),
      /Shoal has a network shop_back already/,
    ],
  ];
  for (const [prepare, message] of cases) {
    const both = node();
    prepare(both);
    await assert.rejects(both.describe(), message);
    assert.deepEqual([both.engine.changes, both.shoal.changes], [[], []]);
  }
});

test('remove: Compose has recreated and scaled → these go too, and other containers stay', async () => {
  const { shoal, steps, move } = node();
  const saved = await move();
  shoal.containers.delete(named('shop-db-1').Id);
  const added = [
    another('shop-db-1', '/shop-db-1'),
    another('shop-db-1', '/shop-db-2', { [composeLabels.number]: '2' }),
    another('app', '/unrelated'),
  ];
  for (const each of added)
    shoal.containers.set(each.Id.slice(1), { ...each, Id: each.Id.slice(1) });
  await steps.removeContainers(saved);
  assert.deepEqual([...shoal.containers.keys()], ['unrelated']);
});

test('remove: there is no safe way back → refused before anything stops', async () => {
  const { engine, shoal, steps, move } = node();
  const saved = await move();
  engine.containers.delete(named('done').Id);
  shoal.containers.delete(named('app').Id);
  shoal.containers.set('/app', another('app', '/app'));
  shoal.containers.set('/new', another('shop-db-1', '/new', { [composeLabels.service]: 'new' }));
  const reasons =
    /done was removed in Docker.*app was created again.*new runs on network shop_back/;
  await assert.rejects(steps.removeContainers(saved), reasons);
  assert.ok(!shoal.changes.some((change) => /^(stop|remove)/.test(change)));
});

test("container steps: Shoal lacks a container's runtime → refused before anything stops", async () => {
  const { engine, shoal, move } = node();
  const app = named('app', { Runtime: 'crun' });
  engine.containers.set(app.Id, app);
  await assert.rejects(move(), /container app needs the runtime crun/);
  assert.deepEqual([engine.changes, shoal.changes], [[], []]);
  shoal.runtimes = { runc: {}, crun: {} };
  await move();
  assert.equal(shoal.containers.get(app.Id)?.HostConfig.Runtime, 'crun');
});
