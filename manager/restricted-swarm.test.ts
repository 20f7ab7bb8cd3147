import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { settle } from '#lib/testing/fake-clock';
import { openProblems } from '#model/problems/open';
import { putRebuild } from '#model/rebuild/record';
import {
  Annotations,
  CreateServiceRequest,
  Rebuild,
  RebuildPhase,
  type ServiceSpec,
} from '#proto/gen/swarm';
import {
  addCluster,
  addNode,
  context,
  createFixture,
  serviceSpec,
} from './control/testing/fixture.ts';
import { Leader, type LeaderDeps } from './leader.ts';
import { Releases } from './tasks/allocator/releases.ts';

const { RESTORING, STARTING, FINISHED } = RebuildPhase;
const specs: readonly ServiceSpec[] = [
  serviceSpec('web'),
  serviceSpec('tick', {
    annotations: Annotations.create({ name: 'tick', labels: { 'shoal.schedule': '* * * * *' } }),
    replicatedJob: { maxConcurrent: 1, totalCompletions: 1 },
  }),
];

/** For each phase: the services that have got a task on a node, and whether the rebuild is a problem. */
async function activityIn(isRehearsal: boolean): Promise<string[]> {
  const fixture = createFixture();
  const { store, clock, deps, control } = fixture;
  await addCluster(store);
  await store.update((tx) => putRebuild(tx, Rebuild.create({ isRehearsal })));
  for (const spec of specs)
    await control.createService(CreateServiceRequest.create({ spec }), context);
  const leader = new Leader('m1', {
    ...deps,
    log: nullLogger,
    raft: { status: () => ({ term: 1, members: [] }), onMembers: () => () => undefined },
    releases: new Releases(() => clock.now()),
  } as unknown as LeaderDeps);
  leader.start();
  await settle();
  await addNode(fixture, 'w1');
  const seen: string[] = [];
  for (const phase of [RESTORING, STARTING, FINISHED]) {
    await store.update((tx) => putRebuild(tx, Rebuild.create({ isRehearsal, phase })));
    for (let seconds = 0; seconds < 70; seconds += 5) await clock.advanceAsync(5_000);
    const placed = store.view.task.all().filter(({ nodeId }) => nodeId !== '');
    const names = new Set(placed.map(({ serviceAnnotations }) => serviceAnnotations?.name));
    const problems = openProblems(store.view).filter(({ kind }) => kind === 'rebuild');
    seen.push([...[...names].sort(), ...problems.map(() => '(problem)')].join(' '));
  }
  await leader.stop();
  return seen;
}

test('a rebuild: its phases → tasks start in the second, and schedules in the last', async () => {
  assert.deepEqual(await activityIn(false), ['(problem)', 'web (problem)', 'tick web']);
});

test('a rehearsal: its phases → no schedule ever runs', async () => {
  assert.deepEqual(await activityIn(true), ['(problem)', 'web (problem)', 'web (problem)']);
});
