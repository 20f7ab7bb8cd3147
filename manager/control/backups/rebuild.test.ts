import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { isShoalError } from '#lib/errors';
import { withClusterLabels } from '#manager/data/rebuild/prepare';
import {
  DataCluster,
  type Settings,
  type Start,
} from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { defersTasks, isRestricted, loadKeyOf, putRebuild, rebuildIn } from '#model/rebuild/record';
import {
  AdvanceRebuildRequest,
  AdvanceRebuildRequestStep,
  Annotations,
  NodeRole,
  RebuildVolumeOutcome as Outcome,
  RunBackupRequest,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { context, createFixture, errorWith } from '../testing/fixture.ts';
import { LostSwarm, restoredOffset } from '../testing/lost-swarm.ts';

type Services = Readonly<Record<string, Partial<Settings>>>;

async function withSwarm(services: Services, body: (swarm: LostSwarm) => Promise<void>) {
  const data = await DataCluster.start();
  try {
    await data.changeNode('b', {
      desiredRole: NodeRole.MANAGER,
      annotations: Annotations.create({ labels: { zone: 'b' } }),
    });
    for (const [name, settings] of Object.entries(services))
      await data.deploy({ sources: [name], ...settings }, name);
    await data.run();
    await body(new LostSwarm(data));
  } finally {
    await data.stop();
  }
}

async function replaceAll(swarm: LostSwarm): Promise<void> {
  for (const id of ['x', 'y', 'z']) await swarm.join(id);
  await swarm.replace({ a: 'x', b: 'y', c: 'z' });
}

const nodesOf = ({ data }: LostSwarm, name: string): string[] =>
  data
    .wanted(name)
    .map(({ nodeId }) => nodeId)
    .sort();

const disposable = { 'shoal.volumes.disposable': 'true' };

test('rebuild: three new machines → they get roles, labels and constraints, and replicas are spread', () =>
  withSwarm(
    {
      db: { constraints: ['node.labels.zone==b', 'node.hostname == B'] },
      web: { sources: [], replicas: 3, restarts: false },
    },
    async (swarm) => {
      await swarm.backUp('db');
      await swarm.lose();
      await replaceAll(swarm);
      await assert.rejects(swarm.step('START'), /cannot start before the recovery of volume db/);
      await swarm.recover();
      const { nextSteps } = await swarm.step('START');
      const { view } = swarm.data.store;
      assert.deepEqual(
        view.node
          .all()
          .map(({ id }) => id)
          .sort(),
        ['x', 'y', 'z'],
      );
      assert.equal(view.node.get('y')?.spec?.desiredRole, NodeRole.MANAGER);
      assert.deepEqual([nodesOf(swarm, 'db'), nodesOf(swarm, 'web')], [['y'], ['x', 'y', 'z']]);
      assert.match(nextSteps[0] ?? '', /db now has the constraint node.hostname==y in place of/);
    },
  ));

test('rebuild: a volume without a backup → it starts empty only if the user or its service agrees', async () => {
  await withSwarm({ db: {} }, async (swarm) => {
    await swarm.lose();
    await replaceAll(swarm);
    await assert.rejects(swarm.step('START'), /volume db would start empty: add --allow-empty/);
    await swarm.step('START', { allowsEmpty: true });
    assert.equal(swarm.data.starts.length, 1);
  });
  await withSwarm({ cache: { labels: disposable } }, async (swarm) => {
    await swarm.lose();
    await replaceAll(swarm);
    await swarm.step('START');
    assert.equal(swarm.data.starts.length, 1);
  });
});

test('rebuild: a download meets damage → the repeated command plans the backup before, and says so', () =>
  withSwarm({ db: {} }, async (swarm) => {
    for (const _ of [1, 2]) {
      await swarm.backUp('db');
      await swarm.data.run(1);
    }
    await swarm.lose();
    await replaceAll(swarm);
    const newest = (await swarm.step('RECOVER')).rebuild?.volumes[0]?.backup?.id ?? '';
    swarm.damagedIds.push(newest);
    await swarm.endRecoveries('it is damaged');
    const { backup, passedOver } = must(
      (await swarm.step('PLAN')).rebuild?.volumes[0],
      'db is due',
    );
    assert.deepEqual(
      passedOver.map(({ id, flaw }) => [id, flaw]),
      [[newest, 'it is damaged']],
    );
    const { operations } = await swarm.step('RECOVER');
    assert.deepEqual(operations[0]?.operation?.volumes[0]?.backup, backup);
    assert.notEqual(must(backup, 'one is intact').id, newest);
  }));

test('rebuild: a skipped volume → its replica waits, also with --allow-empty', () =>
  withSwarm({ db: {} }, async (swarm) => {
    await swarm.backUp('db');
    await swarm.lose();
    await replaceAll(swarm);
    await assert.rejects(swarm.step('PLAN', { skippedVolumes: ['bd'] }), /has a volume bd/);
    await swarm.step('PLAN', { skippedVolumes: ['db'] });
    const { nextSteps } = await swarm.step('START', { allowsEmpty: true });
    assert.deepEqual(swarm.data.starts, []);
    assert.match(nextSteps[0] ?? '', /volume db of \w is not restored: you have skipped it/);
    const late = swarm.step('PLAN', { machines: { a: 'ssh://late' } });
    await assert.rejects(late, /too late for ssh:..late to replace node a/);
  }));

test('rebuild: a new machine has another volume of that name → refused, and nothing begins', () =>
  withSwarm({ db: {} }, async (swarm) => {
    await swarm.backUp('db');
    await swarm.lose();
    await replaceAll(swarm);
    swarm.data.host('z').volumes.set('db', 500);
    await swarm.data.run(1);
    await assert.rejects(swarm.step('RECOVER'), /node z already has volume db with other data/);
  }));

test('rebuild: two replicas with one name of a volume, and one machine → the plan leaves one out', () =>
  withSwarm({ db: { replicas: 2 } }, async (swarm) => {
    await swarm.backUp('db');
    await swarm.lose();
    const outcomesWith = async (machines: Record<string, string>): Promise<Outcome[]> => {
      const { rebuild } = await swarm.step('PLAN', { machines });
      return rebuild?.volumes.map(({ outcome }) => outcome).sort() ?? [];
    };
    const alone = { a: 'self', b: 'self', c: 'self' };
    assert.deepEqual(await outcomesWith(alone), [Outcome.DUE, Outcome.LEFT]);
    assert.deepEqual(await outcomesWith({ c: 'x' }), [Outcome.DUE, Outcome.DUE]);
  }));

test('rebuild: machines that do not fit the plan → refused', () =>
  withSwarm({}, async (swarm) => {
    await swarm.lose();
    await assert.rejects(swarm.step('PLAN', { machines: { d: 'x' } }), /its nodes are a, b, c/);
    await assert.rejects(swarm.replace({ a: 'b' }), /b cannot replace node a: .* another swarm/);
    await replaceAll(swarm);
    await assert.rejects(
      swarm.step('PLAN', { machines: { a: 'y' } }),
      /self replaces node a already/,
    );
    await swarm.data.removeNode('x');
    await swarm.replace({ a: 'y' });
  }));

/** Gives the volume `dump` a load command, as the label `shoal.backup.load` does. */
function addLoad({ data }: LostSwarm): Promise<void> {
  return data.store.update((tx) => {
    const rebuild = must(rebuildIn(tx), 'the swarm was lost');
    const volumes = rebuild.volumes.map((one) =>
      one.name === 'dump' ? { ...one, loadCommand: 'load', loadTask: 'dump.1' } : one,
    );
    putRebuild(tx, { ...rebuild, volumes });
  });
}

const withDump = { sql: { labels: disposable }, dump: {} };

test('rebuild: a dump → the swarm gets its address and its backups only after the load', () =>
  withSwarm(withDump, async (swarm) => {
    const { store } = swarm.data;
    const labels = { 'shoal.edge.address': '192.0.2.9' };
    const labelsNow = () => store.view.cluster.get('c')?.spec?.annotations?.labels;
    await store.update((tx) =>
      tx.update('cluster', withClusterLabels(must(tx.cluster.get('c'), 'it exists'), labels)),
    );
    await swarm.backUp('dump');
    await swarm.lose();
    await addLoad(swarm);
    await replaceAll(swarm);
    await swarm.recover();
    const [name = ''] = (await swarm.step('START')).loads.map(loadKeyOf);
    for (const _ of [1, 2]) await swarm.step('LOAD', { name, execId: 'first' });
    await assert.rejects(swarm.step('LOAD', { name, execId: 'second' }), /has begun this load/);
    await assert.rejects(swarm.step('FINISH'), /before volume dump is loaded/);
    await assert.rejects(
      swarm.control.runBackup(RunBackupRequest.create(), context),
      errorWith('failed_precondition', 'the rebuild of this swarm has not finished'),
    );
    assert.deepEqual(labelsNow(), {});
    assert.deepEqual((await swarm.step('LOADED', { name })).loads, []);
    await swarm.step('FINISH');
    assert.deepEqual([labelsNow(), isRestricted(store.view)], [labels, false]);
  }));

test("rebuild: the database's machine has survived → its data stays, and no dump replaces it", () =>
  withSwarm(withDump, async (swarm) => {
    const { task, volume } = must(
      swarm.data.starts.find(({ name }) => name === 'sql'),
      'it has run',
    );
    await swarm.backUp('dump');
    await swarm.lose();
    await addLoad(swarm);
    await swarm.data.rejoin(task.nodeId, 'x');
    await swarm.data.run(1);
    await swarm.replace({ [task.nodeId]: 'x' });
    await swarm.recover();
    const { loads, rebuild } = await swarm.step('START');
    assert.equal(rebuild?.volumes.find(({ name }) => name === 'sql')?.outcome, Outcome.KEPT);
    assert.deepEqual(
      [loads, swarm.data.starts.find(({ name }) => name === 'sql')?.volume],
      [[], volume],
    );
  }));

test('rebuild: a former node returns under its own id → it stays, with its data', () =>
  withSwarm({ sql: {} }, async (swarm) => {
    const { task, volume } = must(swarm.data.starts[0], 'it has run');
    await swarm.backUp('sql');
    await swarm.lose();
    await swarm.join('x');
    await swarm.data.connect(task.nodeId, true);
    await swarm.replace({ [task.nodeId]: task.nodeId });
    assert.deepEqual((await swarm.step('RECOVER')).operations, []);
    await swarm.step('START');
    assert.equal(swarm.data.store.view.node.all().length, 2);
    assert.deepEqual(
      swarm.data.starts.map((start) => start.volume),
      [volume],
    );
  }));

test('rebuild: a new machine is lost with its restored volume → no task starts', () =>
  withSwarm({ log: { mode: 'global' } }, async (swarm) => {
    await swarm.backUp('log');
    await swarm.lose();
    await replaceAll(swarm);
    await swarm.recover();
    await swarm.step('RECOVER');
    await swarm.data.removeNode('y');
    for (const step of ['PLAN', 'RECOVER', 'START'] as const)
      await assert.rejects(
        swarm.step(step),
        /a new machine is down or removed, and it has volume log/,
      );
  }));

test('rebuild: the load of a dump is skipped → the next steps say how to load it', () =>
  withSwarm(withDump, async (swarm) => {
    await swarm.backUp('dump');
    await swarm.lose();
    await addLoad(swarm);
    await replaceAll(swarm);
    await swarm.recover();
    await swarm.step('START');
    await swarm.step('PLAN', { skippedVolumes: ['dump'] });
    const { nextSteps } = await swarm.step('FINISH');
    assert.match(nextSteps[0] ?? '', /SKIPPED.*: shoal service exec dump.1 -- sh -c '?load'?$/);
  }));

test('rebuild: a carried folder → it needs consent only if a task has written to it', async () => {
  for (const isWritten of [false, true]) {
    await withSwarm({ conf: { carried: ['conf'] } }, async (swarm) => {
      for (const host of isWritten ? [] : swarm.data.hosts.values()) host.unwritten.add('conf');
      await swarm.data.run(1);
      await swarm.lose();
      await replaceAll(swarm);
      const [volume] = rebuildIn(swarm.data.store.view)?.volumes ?? [];
      assert.equal(volume?.outcome, isWritten ? Outcome.LOST : Outcome.CARRIED);
      if (isWritten) return assert.rejects(swarm.step('START'), /would start empty/);
      await swarm.step('START');
      assert.equal(swarm.data.starts.length, 1);
    });
  }
});

test('rebuild: the volumes of a global service are skipped → it waits until they are given up', () =>
  withSwarm({ log: { mode: 'global' }, cache: { mode: 'global' }, db: {} }, async (swarm) => {
    const started = (): string[] => swarm.data.starts.map(({ name }) => name).sort();
    await swarm.backUp('log');
    await swarm.lose();
    await replaceAll(swarm);
    assert.deepEqual((await swarm.step('PLAN', { skippedVolumes: ['log'] })).awaited, ['log']);
    await swarm.step('START', { allowsEmpty: true });
    assert.deepEqual(started(), ['cache', 'cache', 'cache', 'db']);
    const [{ status } = assert.fail()] = swarm.data.wanted('log');
    assert.match(
      status?.err ?? '',
      /has not returned since.*"shoal volume recover log --from [abc]"/,
    );
    for (const fromNode of ['a', 'b', 'c'])
      await swarm.control.abandonVolume({ name: 'log', fromNode, onlyUnwritten: false }, context);
    await swarm.data.run();
    assert.deepEqual(started().slice(4), ['log', 'log', 'log']);
  }));

test('rehearsal: → its tasks are isolated, its volumes get other ids, and it stays held back', () =>
  withSwarm({ db: {} }, async (swarm) => {
    await swarm.backUp('db');
    await swarm.lose({ isRehearsal: true });
    await replaceAll(swarm);
    const { operations, rebuild } = await swarm.step('RECOVER');
    const [id, original] = [operations[0]?.operation?.volumes[0]?.id, rebuild?.volumes[0]?.backup];
    assert.ok(id && original && id !== original.volumeId);
    await swarm.endRecoveries();
    await swarm.step('START');
    await swarm.step('FINISH');
    assert.deepEqual(
      swarm.data.starts.map(({ task }) => task.isIsolated),
      [true],
    );
    assert.equal(isRestricted(swarm.data.store.view), true);
    await assert.rejects(swarm.control.testAlerts({}, context), /this swarm is a rehearsal/);
  }));

const service = fc.record({
  mode: fc.constantFrom<Settings['mode']>('replicated', 'replicated', 'global'),
  replicas: fc.integer({ min: 1, max: 3 }),
  suffix: fc.constantFrom('', '-{{.Task.Slot}}', '-{{.Node.Hostname}}'),
  hasBackup: fc.constantFrom(true, true, false),
});
const machine = fc.constantFrom('x', 'y', 'z', undefined);
const acts = ['replace', 'recover', 'succeed', 'fail', 'start'] as const;

/** A replica of a global service is named by the machine that has taken the place of its node. */
function replicaOf({ task }: Start, successors: Readonly<Record<string, string>> = {}): string {
  return `${task.serviceId} ${task.slot || (successors[task.nodeId] ?? task.nodeId)}`;
}

test('rebuild: any machines, failures and repeated steps → no replica starts without its backup', async () => {
  const property = fc.property(
    fc.array(service, { minLength: 1, maxLength: 2 }),
    fc.tuple(fc.constant('x'), machine, machine),
    fc.array(fc.constantFrom(...acts), { maxLength: 8 }),
    async (services, machines, history) => {
      const specs = services.map(({ mode, replicas, suffix }, at) => [
        `s${at}`,
        { mode, replicas, sources: [`s${at}${suffix}`] },
      ]);
      const pairs = ['a', 'b', 'c'].flatMap((id, at) => (machines[at] ? [[id, machines[at]]] : []));
      const successors = Object.fromEntries(pairs);
      await withSwarm(Object.fromEntries(specs), async (swarm) => {
        const saved = services.flatMap(({ hasBackup }, at) => (hasBackup ? `s${at}` : []));
        const hadBackup = swarm.data.starts.filter(({ name }) => saved.includes(name.slice(0, 2)));
        await swarm.backUp(...saved);
        await swarm.lose();
        for (const id of new Set(machines)) if (id) await swarm.join(id);
        const act = {
          replace: () => swarm.replace(successors),
          recover: () => swarm.step('RECOVER'),
          succeed: () => swarm.endRecoveries(),
          fail: () => swarm.endRecoveries('the storage does not answer'),
          start: () => swarm.step('START', { allowsEmpty: true }),
        };
        for (const name of ['replace', ...history, 'recover', 'succeed', 'start'] as const) {
          await act[name]().catch((error) =>
            assert.ok(isShoalError(error, 'failed_precondition'), error),
          );
        }
        for (const start of swarm.data.starts) {
          const own = hadBackup.filter((old) => replicaOf(old, successors) === replicaOf(start));
          const volumes = own.map(({ volume }) => volume + restoredOffset);
          assert.ok(
            own.length === 0 || volumes.includes(start.volume),
            `${start.name} lacks its data`,
          );
        }
        assert.equal(defersTasks(swarm.data.store.view), false, 'the rebuild gets to its end');
        const hasAll = new Set(machines).size === 3 && !machines.includes(undefined);
        assert.ok(!hasAll || swarm.data.starts.length >= hadBackup.length);
      });
    },
  );
  await fc.assert(property, { seed: 1, numRuns: runs(300, 25) });
});

test('rebuild: an image is requested in a swarm that was not rebuilt → refused before any download', async (t) => {
  const restore = t.mock.fn(async () => {});
  const { control } = createFixture({ imageBackups: () => ({ restore }) });
  const request = AdvanceRebuildRequest.create({
    step: AdvanceRebuildRequestStep.IMAGE,
    name: 'a',
  });
  await assert.rejects(control.advanceRebuild(request, context), { code: 'not_found' });
  assert.equal(restore.mock.callCount(), 0);
});
