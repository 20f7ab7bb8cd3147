/** A person's rollback goes to the previous commit, and holds on every manager. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FollowedStacksJson } from '#services/shared/api-types/git';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../lab.ts';
import type { PushLab } from './lab.ts';
import { SmallProject } from './small-project.ts';

export function rollbackTests(lab: PushLab): void {
  test('a rollback while the next commit builds → the build ends, and does not begin again', async (t) => {
    const project = await SmallProject.create(t, lab, 'overruled');
    await project.begin();
    await project.deploy('Bad', { 'www/page': 'B' });
    const building = await project.pushStuckBuild();
    await project.run('rollback');
    await project.awaitStuckBuilds(0);
    await waitFor('the check that follows a rollback', deadlineMs, async () => {
      const path = '/shoal/v1/followed-stacks?stack=overruled';
      return (await lab.get<FollowedStacksJson>('m1', path)).Stacks[0]?.Syncing === false;
    });
    assert.deepEqual(await project.resultsOf(building), ['overruled']);
    assert.equal(await project.page(), 'A');
  });

  test('the leader is killed in a rollout → a rollback passes both records of that commit', async (t) => {
    const project = await SmallProject.create(t, lab, 'interrupted');
    const healthcheck = { test: 'test ! -e /faults/start', interval: '1s', retries: 1_000 };
    const first = await project.begin({ web: { build: '.', healthcheck } });
    const endFault = project.beginFault('start');
    const bad = await project.push('Bad', { 'www/page': 'B' });
    await project.run('sync --detach');
    await waitFor('the new task starts', deadlineMs, async () =>
      (await lab.tasks('m1', 'interrupted_web')).some(({ Status }) => Status.State === 'starting'),
    );
    await lab.changeLeader('kill');
    endFault();
    await project.awaitDeployed(bad);
    assert.deepEqual(await project.resultsOf(bad), ['interrupted', 'succeeded']);
    assert.equal(await project.page(), 'B');
    await project.run('rollback');
    assert.equal(await project.page(), 'A');
    assert.match(await lab.cli('stack ls'), new RegExp(`${bad} +overridden .runs ${first}`));
  });

  test('a README after a rollback → each leader refuses the same sources, until they are accepted', async (t) => {
    const project = await SmallProject.create(t, lab, 'unwanted');
    await project.begin();
    await project.deploy('Bad', { 'www/page': 'in no cache' });
    await project.run('rollback');
    const before = await project.taskIds('web');
    const commit = await project.push('Explain', { README: 'Pages' });
    const refusal = /is refused.*unwanted_web .* which was rolled back/s;
    await assert.rejects(project.run('sync'), refusal);
    await lab.changeLeader('stop');
    await assert.rejects(project.run('sync'), refusal);
    assert.deepEqual(await project.taskIds('web'), before);
    await project.run(`sync --accept ${commit}`);
    assert.equal(await project.page(), 'in no cache');
  });
}
