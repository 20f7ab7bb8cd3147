import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { messageOf } from '#lib/errors';
import { runs } from '#test/support/runs';
import { doneMsMax } from './plan.ts';
import { type RebootOptions, rebootNodes } from './reboot.ts';
import { balancerMs, Host, Model } from './testing/model.ts';
import { upgradeNodes } from './upgrade.ts';

const usual = {
  ifRequired: false,
  movesVolumes: false,
  stopsTasks: false,
  balancerMs,
  localBootId: '',
};
const five = (): Model => new Model(['w2', 'm1', 'm2', 'w1', 'm3'].map((name) => new Host(name)));

/** Resolves to the errors, a line each; empty after a success. */
function errorsOf(run: Promise<void>): Promise<string> {
  return run.then(
    () => '',
    (error: unknown) =>
      (error instanceof AggregateError ? error.errors : [error]).map(messageOf).join('\n'),
  );
}

function reboot(model: Model, options: Partial<RebootOptions> = {}, steps?: number) {
  const localBootId = model.local?.bootId ?? '';
  const all = { ...usual, localBootId, ...options };
  return errorsOf(rebootNodes(model.upkeep(steps), model.nodes(), all));
}

function upgrade(model: Model, steps?: number): Promise<string> {
  return errorsOf(upgradeNodes(model.upkeep(steps), model.nodes()));
}

const hosts = fc.record({
  availability: fc.constantFrom('active', 'pause', 'drain'),
  hasDatabase: fc.boolean(),
  needsReboot: fc.boolean(),
});
const swarms = fc.record({
  members: fc.array(hosts, { minLength: 1, maxLength: 5 }),
  managers: fc.integer({ min: 1, max: 5 }),
  local: fc.nat(8),
  hasAutolock: fc.boolean(),
  kills: fc.array(fc.nat(90), { maxLength: 12 }),
});

function modelOf(swarm: typeof swarms extends fc.Arbitrary<infer T> ? T : never): Model {
  const model = new Model(
    swarm.members.map(({ availability, hasDatabase, needsReboot }, index) =>
      Object.assign(new Host(`${index < swarm.managers ? 'm' : 'w'}${index + 1}`, availability), {
        hasDatabase: hasDatabase && availability !== 'drain',
        needsReboot,
      }),
    ),
  );
  return Object.assign(model, { local: model.hosts[swarm.local], hasAutolock: swarm.hasAutolock });
}

test('node reboot: killed at any steps, and repeated → all ends as it began, without harm', async () => {
  const property = fc.property(swarms, fc.boolean(), async (swarm, ifRequired) => {
    const model = modelOf(swarm);
    const specs = model.hosts.map(({ spec }) => spec);
    const due = model.hosts.map(({ needsReboot }) => Number(needsReboot || !ifRequired));
    const isAllDone = (): boolean => model.hosts.every((host, at) => host.reboots === due[at]);
    let errors = 'not run';
    for (const steps of [...swarm.kills, undefined, undefined]) {
      if (errors !== '') errors = await reboot(model, { ifRequired }, steps);
    }
    assert.deepEqual([errors, model.violations, isAllDone()], ['', [], true]);
    assert.deepEqual(
      model.hosts.map(({ spec }) => spec),
      specs,
    );
    for (const host of model.hosts) {
      assert.deepEqual([model.databaseRuns(host), host.isLocked], [host.hasDatabase, false]);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: runs(300) });
});

test('node reboot: killed once, at each step in turn → no node reboots twice', async () => {
  for (let steps = 0, errors = 'not run'; errors !== ''; steps++) {
    const model = new Model(['m1', 'w1', 'w2'].map((name) => new Host(name)));
    errors = await reboot(model, {}, steps);
    if (errors !== '') assert.equal(await reboot(model), '');
    assert.equal(model.restarted.join(), 'm1,w1,w2', `killed after ${steps} steps`);
  }
});

test('node upgrade: killed at any steps, and repeated → all nodes run it, one away at a time', async () => {
  const property = fc.property(swarms, async (swarm) => {
    const model = modelOf(swarm);
    for (const steps of swarm.kills) await upgrade(model, steps % 30);
    assert.deepEqual([await upgrade(model), model.violations], ['', []]);
    for (const host of model.hosts)
      assert.deepEqual([host.version, host.isLocked], ['0.5.0', false]);
    model.restarted.length = 0;
    assert.deepEqual([await upgrade(model), model.restarted], ['', []]);
  });
  await fc.assert(property, { seed: 1, numRuns: runs(300) });
});

test('upkeep: → followers, the leader, workers; the local machine reboots last', async () => {
  const model = five();
  model.local = model.host('m2');
  await upgrade(model);
  assert.equal(model.restarted.splice(0).join(), 'm2,m3,m1,w1,w2');
  await reboot(model);
  assert.equal(model.restarted.join(), 'm3,m1,w1,w2,m2');
  assert.match(model.plans.at(-1)?.steps.at(-1)?.text ?? '', /this machine/);
});

test('node upgrade: a broken package → stops after one node, and a good one repairs that', async () => {
  const model = Object.assign(five(), { isPackageBroken: true });
  assert.match(await upgrade(model), /shoald does not answer.*\nstopped at node m2/);
  assert.deepEqual(model.restarted, ['m2']);
  model.isPackageBroken = false;
  assert.deepEqual([await upgrade(model), model.violations], ['', []]);
});

test('upkeep: one of three managers is down → nothing restarts', async () => {
  const model = five();
  model.host('m3').awayUntilMs = Number.POSITIVE_INFINITY;
  const others = model.nodes().filter(({ ID }) => ID !== 'm3');
  const errors = await errorsOf(
    upgradeNodes(model.upkeep(), [model.nodes()[0], ...others.slice(1)]),
  );
  assert.match(errors, /lose its majority without manager m2, because it does not reach m3/);
  assert.match(await reboot(model), /node m3 is not ready/);
  model.host('m3').offUntilMs = Number.POSITIVE_INFINITY;
  assert.match(await upgrade(model), /node m3: no route to host\nno node was changed/);
  assert.deepEqual(model.restarted, []);
});

test('upkeep: one of three managers does not follow the log → no other restarts', async () => {
  const model = five();
  model.host('m3').isLagging = true;
  const others = model.nodes().filter(({ ID }) => ID !== 'm3');
  const errors = await errorsOf(
    upgradeNodes(model.upkeep(), [model.nodes()[0], ...others.slice(1)]),
  );
  assert.match(errors, /majority without manager m2, because the log does not reach m3/);
  assert.match(await reboot(model), /node m3 is not ready/);
  assert.deepEqual(model.restarted, []);
});

test('node upgrade: the package does not fit the last nodes → refused before the first', async () => {
  const model = five();
  model.host('w1').architecture = 'arm64';
  model.host('w2').version = '0.10.0';
  assert.match(await upgrade(model), /w1 is an arm64 machine.*\n.*w2 runs 0.10.0, which is newer/);
  model.package = { kind: 'tgz', version: '0.11.0', architecture: 'all' };
  assert.match(await upgrade(model), /m2 was installed by apt/);
  assert.deepEqual(model.restarted, []);
});

test('node upgrade: the new managers would refuse the other nodes → nothing restarts', async () => {
  const model = five();
  model.package = { ...model.package, version: '0.8.0' };
  assert.match(await upgrade(model), /0.8.0 refuses .*m1.*upgrade all nodes to 0.7.0 first/);
  assert.deepEqual(model.restarted, []);
  for (const host of model.hosts) host.version = '0.7.0';
  assert.equal(await upgrade(model), '');
});

test('node upgrade with apt: one node is offered another version → refused before the first', async () => {
  const model = five();
  const offer = { kind: 'deb', version: '0.6.0', architecture: 'all', isFromApt: true } as const;
  for (const host of model.hosts) host.offer = offer;
  model.host('m3').offer = { ...offer, version: '0.5.0' };
  assert.match(await upgrade(model), /apt offers 0.6.0 to node w2, but 0.5.0 to node m3/);
  assert.deepEqual(model.restarted, []);
  model.host('m3').offer = offer;
  assert.equal(await upgrade(model), '');
  assert.deepEqual(new Set(model.hosts.map(({ version }) => version)), new Set(['0.6.0']));
});

test('node reboot: a task cannot leave → the node is restored, unless tasks may stop', async () => {
  const model = five();
  const host = Object.assign(model.host('w1'), { hasPinnedTask: true, hasDatabase: true });
  const { spec } = host;
  assert.match(await reboot(model), /no other node\nwith --stop-tasks.*\nstopped at node w1/);
  assert.deepEqual([host.spec, model.databaseRuns(host)], [spec, true]);
  assert.equal(await reboot(model, { stopsTasks: true }), '');
  assert.equal(model.restarted.join(), 'm2,m3,m1,w1,w2');
  assert.match(model.plans[0]?.steps[3]?.text ?? '', /stops until the node is back: db-w1/);
});

test('node reboot: a drained node keeps its database → refused before the first', async () => {
  const model = new Model([new Host('m1'), new Host('w1', 'drain')]);
  model.host('w1').hasDatabase = true;
  assert.match(await reboot(model), /w1 is drained, but runs tasks.*availability active w1/);
  assert.deepEqual(model.restarted, []);
});

test('node reboot: a failure, then a day later or for other nodes → no node is skipped', async () => {
  const model = five();
  model.host('m3').hasPinnedTask = true;
  await reboot(model);
  await rebootNodes(model.upkeep(), model.nodes().slice(2, 3), usual);
  await reboot(model);
  model.rest(doneMsMax);
  await reboot(model, { stopsTasks: true });
  assert.equal(model.restarted.join(), 'm2,m2,m2,m2,m3,m1,w1,w2');
});

test('node reboot: the open reboot of another node → refused', async () => {
  const model = five();
  const host = model.host('w2');
  host.spec = { ...host.spec, Labels: { 'shoal.reboot': 'active:other' } };
  const run = rebootNodes(model.upkeep(), model.nodes().slice(1), usual);
  assert.match(await errorsOf(run), /finish it with "shoal node reboot w2"/);
  assert.deepEqual(model.restarted, []);
});

function withPrimary(electionMs: number): Model {
  const model = five();
  Object.assign(model.host('m2'), { hasDatabase: true, electionMs });
  model.rest(electionMs);
  return model;
}

test('a node has a primary → it reboots last, and is the last manager of an upgrade', async () => {
  const model = withPrimary(20_000);
  assert.equal((await reboot(model)) + (await upgrade(model)), '');
  assert.equal(model.restarted.join(' '), 'm3 m1 w1 w2 m2 m3 m1 m2 w1 w2');
});

test('reboot: a replica is not ready → only its own node may reboot', async () => {
  for (const Unready of [false, true]) {
    const model = five();
    model.host('m2').hasDatabase = true;
    const upkeep = model.upkeep();
    const TaskTemplate = { ContainerSpec: { Image: 'db', Labels: { 'shoal.ready-cmd': 'true' } } };
    const ServiceStatus = { DesiredTasks: 3, RunningTasks: 3, UnreadyTasks: 1, CompletedTasks: 0 };
    const swarm: typeof upkeep.swarm = {
      ...upkeep.swarm,
      services: async () =>
        (await upkeep.swarm.services()).map((it) => ({
          ...it,
          Spec: { ...it.Spec, TaskTemplate },
          ServiceStatus,
        })),
      tasksOn: async (node) => (await upkeep.swarm.tasksOn(node)).map((it) => ({ ...it, Unready })),
    };
    const nodes = model.nodes().filter(({ ID }) => ID === 'm2');
    const errors = await errorsOf(rebootNodes({ ...upkeep, swarm }, nodes, usual));
    assert.match(errors, Unready ? /^$/ : /db-m2 has 2 of 3 tasks ready/);
    assert.deepEqual(model.restarted, Unready ? ['m2'] : []);
  }
});

test('reboot: a primary has standbys → it stops before the other tasks, also if none takes over', async () => {
  for (const takesOver of [true, false]) {
    const model = withPrimary(0);
    for (const host of model.hosts) host.version = '0.6.0';
    const [upkeep, host] = [model.upkeep(), model.host('m2')];
    const [seen, printed]: [Set<string>, string[]] = [new Set(), []];
    const services: typeof upkeep.swarm.services = async () => {
      const { 'shoal.reboot.hand-over': isAsked, 'shoal.volumes.drain': drain } =
        host.spec.Labels ?? {};
      if (isAsked) seen.add(drain ?? 'all stop');
      const ServiceStatus = { DesiredTasks: 3, RunningTasks: 3, CompletedTasks: 0 };
      const elected = takesOver ? { TaskID: 'u', NodeID: 'm3' } : {};
      return (await upkeep.swarm.services()).map((it) =>
        it.PrimaryStatus
          ? { ...it, ServiceStatus, ...(isAsked && { PrimaryStatus: elected }) }
          : it,
      );
    };
    const print = (text: string): void => void printed.push(text);
    const nodes = model.nodes().filter(({ ID }) => ID === 'm2');
    await rebootNodes({ ...upkeep, print, swarm: { ...upkeep.swarm, services } }, nodes, usual);
    assert.deepEqual(
      [[...seen][0], model.restarted, host.spec.Labels],
      ['keep', ['m2'], { zone: 'a' }],
    );
    assert.equal(/without a new primary for db-m2/.test(printed.join()), !takesOver);
  }
});

test('reboot: the tasks return, but no primary → the command stops', async () => {
  assert.match(await reboot(withPrimary(600_000)), /service db-m2 has no primary/);
});

test('node reboot: the floating address does not move → the node does not reboot', async () => {
  const model = five();
  const upkeep = model.upkeep();
  const swarm = { ...upkeep.swarm, mustHandOver: async () => true };
  assert.match(
    await errorsOf(rebootNodes({ ...upkeep, swarm }, model.nodes(), usual)),
    /floating address/,
  );
  assert.deepEqual(model.restarted, []);
});

for (const [name, run] of Object.entries({ upgrade, reboot })) {
  test(`node ${name}: managers catch up slowly → the next node waits for each`, async () => {
    const model = five();
    for (const one of ['m1', 'm2', 'm3']) model.host(one).catchUpMs = 50_000;
    model.rest(50_000);
    assert.deepEqual([await run(model), model.violations], ['', []]);
    assert.equal(model.restarted.length, 5);
  });

  test(`node ${name}: a manager stays behind → stops, also when it is repeated`, async () => {
    const model = five();
    model.host('m3').catchUpMs = Number.POSITIVE_INFINITY;
    assert.match(await run(model), /m3 has not caught up with the leader\nstopped at node m2/);
    assert.match(await run(model), /m3 has not caught up/);
    assert.deepEqual(model.restarted, []);
  });
}
