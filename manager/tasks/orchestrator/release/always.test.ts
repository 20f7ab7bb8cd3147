/** What always holds for releases, under random histories of users, crashes and lost nodes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { isUpdateOpen } from '#manager/model/open-update';
import { observedState } from '#model/base/task-state';
import { isCanary, isSideBySide, isStandby, openRelease } from '#model/release/release';
import { desiredReplicas } from '#model/scaling/replicas';
import {
  NodeStatusState,
  ReleaseStatusState,
  ReleaseVerdictResult,
  TaskState,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { isActive } from '../task.ts';
import { imageOf, ReleaseCluster } from './testing/release-cluster.ts';

const allSteps = ['30%:manual', '10%:1s,50%:manual,100%:1s', 'blue-green', '50%:2s'];
const nodes = ['n1', 'n2', 'n3'];

type Act = (cluster: ReleaseCluster, choice: number) => Promise<void>;

const acts = {
  image: (cluster, choice) => cluster.update({ image: `app:${choice % 4}` }),
  label: (cluster, choice) => cluster.update({ labels: { note: String(choice) } }),
  scale: (cluster, choice) => cluster.update({ replicas: choice % 5 }),
  steps: (cluster, choice) => cluster.update({ steps: allSteps[choice % 5] ?? 'none' }),
  promote: (cluster) => cluster.promote(cluster.web.release?.revision ?? 1),
  rollBack: (cluster) => cluster.rollBack(),
  leader: (cluster) => cluster.restartLeader(),
  fail: async (cluster) => {
    if (cluster.web.release?.stepStartedAt) await cluster.judge(ReleaseVerdictResult.FAILED);
  },
  crash: async (cluster, choice) => {
    const running = cluster.running(cluster.id);
    const victim = running[choice % running.length];
    cluster.behave = ({ id }) => (id === victim?.id ? 'fails' : 'healthy');
  },
  node: async (cluster, choice) => {
    const id = nodes[choice % 2] ?? '';
    if (cluster.silent.delete(id)) return cluster.returnNode(id);
    cluster.silent.add(id);
    await cluster.setNode(id, { state: NodeStatusState.DOWN });
  },
} satisfies Record<string, Act>;

const names = [
  ...Object.keys(acts),
  'image',
  'image',
  'promote',
  'promote',
] as (keyof typeof acts)[];
const history = fc.array(fc.tuple(fc.constantFrom(...names), fc.nat(19), fc.nat(12)), {
  minLength: 6,
  maxLength: 16,
});

/** Judges by images, not by the versions that the orchestrator uses. */
function checkSides(cluster: ReleaseCluster): void {
  const { web } = cluster;
  if (!isSideBySide(web)) return;
  const active = cluster.tasks(cluster.id).filter(isActive);
  const image = imageOf({ spec: web.spec?.task });
  const canaries = active.filter((task) => isCanary(web, task));
  const stable = active.filter((task) => !canaries.includes(task));
  const slots = new Set(stable.map(({ slot }) => slot));
  assert.equal(stable.length, desiredReplicas(web), 'each replica has a stable task');
  assert.equal(slots.size, stable.length, 'no slot has two stable tasks');
  assert.ok(canaries.every((task) => imageOf(task) === image && slots.has(task.slot)));
  assert.notEqual(imageOf({ spec: web.previousSpec?.task }), image);
  const running = cluster.running(cluster.id);
  const serves = running.some((task) => !isStandby(web, task));
  assert.ok(serves || !stable.some((task) => running.includes(task)), 'some task has the traffic');
}

/** During the steps, the spec to return to stays the same, and new stable tasks have it. */
function watchStable(cluster: ReleaseCluster, problems: string[]): void {
  let stable: string | undefined;
  cluster.store.watch(({ changes }) => {
    const { web } = cluster;
    const previous = imageOf({ spec: web.previousSpec?.task });
    if (openRelease(web)?.state !== ReleaseStatusState.HOLDING) stable = undefined;
    else stable ??= previous;
    if (stable === undefined) return;
    if (previous !== stable) problems.push(`the stable image ${stable} became ${previous}`);
    for (const { table, kind, object } of changes) {
      if (table !== 'task' || kind !== 'create' || isCanary(web, object)) continue;
      if (imageOf(object) !== stable) problems.push(`a stable task has ${imageOf(object)}`);
    }
  });
}

async function unlessRefused(request: Promise<void>): Promise<void> {
  try {
    await request;
  } catch (error) {
    if (!isShoalError(error) || error.code !== 'failed_precondition') throw error;
  }
}

/** Ends all faults, and promotes until the service is at rest. */
async function settle(cluster: ReleaseCluster): Promise<void> {
  cluster.behave = () => 'healthy';
  for (const id of cluster.silent) await cluster.returnNode(id);
  cluster.silent.clear();
  await cluster.update({ replicas: 3 });
  const isBusy = (): boolean =>
    isUpdateOpen(cluster.web) ||
    cluster.tasks(cluster.id).some((it) => isActive(it) && observedState(it) < TaskState.RUNNING);
  for (let round = 0; round === 0 || isBusy(); round++) {
    assert.ok(round < 30, cluster.web.updateStatus?.message);
    await cluster.run(4_000, 1_000);
    const { PAUSED, ROLLBACK_PAUSED } = UpdateStatusUpdateState;
    const state = cluster.web.updateStatus?.state;
    if (state === PAUSED || state === ROLLBACK_PAUSED) await cluster.update({});
    else if (isSideBySide(cluster.web)) await unlessRefused(cluster.promote());
  }
}

test('release: any history → both sides are whole, and in the end one spec runs', async () => {
  const property = fc.property(fc.constantFrom(...allSteps), history, async (steps, list) => {
    const cluster = await ReleaseCluster.start({ replicas: 3, steps });
    const problems: string[] = [];
    watchStable(cluster, problems);
    await cluster.update({ image: 'app:2' });
    for (const [name, choice, ticks] of list) {
      await unlessRefused(acts[name](cluster, choice));
      for (let tick = 0; tick < ticks; tick++) {
        await cluster.run(400, 400);
        checkSides(cluster);
      }
    }
    await settle(cluster);
    await cluster.stop();
    assert.deepEqual(problems, []);
    assert.equal(cluster.picture, `3 ${imageOf({ spec: cluster.web.spec?.task })}`);
    assert.equal(openRelease(cluster.web), undefined);
  });
  await fc.assert(property, { seed: 28, numRuns: runs(160, 15) });
});
