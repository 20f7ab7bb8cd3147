/** A good commit gets past a sick service, a failed migration and a stuck build. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../lab.ts';
import type { PushLab } from './lab.ts';
import { dockerfile, SmallProject } from './small-project.ts';

export function repairTests(lab: PushLab): void {
  test('a service crashes already → a commit for another one stays, and its log names the first', async (t) => {
    const project = await SmallProject.create(t, lab, 'sick');
    const command = ['sh', '-c', 'until [ -e /faults/mail ]; do sleep 0.2; done; exit 3'];
    await project.begin({ web: { build: '.' }, mailer: { image: 'busybox', command } });
    project.beginFault('mail');
    await waitFor('a crash', deadlineMs, async () =>
      (await lab.tasks('m1', 'sick_mailer')).some(({ Status }) => Status.State === 'failed'),
    );
    await project.deploy('Fix the page', { 'www/page': 'B' });
    assert.equal(await project.page(), 'B');
    assert.match(await project.run('output'), /sick_mailer was failing already/);
  });

  test('a migration fails once → a sync runs it again, and deploys the commit', async (t) => {
    const project = await SmallProject.create(t, lab, 'migration');
    await project.begin({
      migrate: { build: '.', restart: 'no', command: 'test ! -e /faults/database' },
      web: { build: '.', depends_on: { migrate: { condition: 'service_completed_successfully' } } },
    });
    const endFault = project.beginFault('database');
    const commit = await project.push('Migrate', { 'www/page': 'B' });
    await assert.rejects(project.run('sync'), /has failed: .*migration_migrate/s);
    assert.equal(await project.page(), 'A');
    const before = await project.taskIds('migrate');
    endFault();
    await project.run('sync');
    const runs = (await lab.tasks('m1', 'migration_migrate')).filter(
      ({ ID }) => !before.some((id) => ID.startsWith(id)),
    );
    assert.deepEqual(
      runs.map(({ Status }) => Status.State),
      ['complete'],
    );
    assert.deepEqual(await project.resultsOf(commit), ['failed', 'succeeded']);
    assert.equal(await project.page(), 'B');
  });

  test('a build is stuck → a correction replaces it, a command cancels it, and its process ends', async (t) => {
    const project = await SmallProject.create(t, lab, 'stuck');
    await project.begin();
    const replaced = await project.pushStuckBuild();
    await project.deploy('Correct it', { Dockerfile: dockerfile, 'www/page': 'B' });
    assert.deepEqual(await project.resultsOf(replaced), ['superseded']);
    await project.awaitStuckBuilds(0);
    const cancelled = await project.pushStuckBuild();
    const [log] = await Promise.all([project.run('output --follow'), project.run('cancel')]);
    assert.match(log, new RegExp(`${cancelled}.*STUCK`, 's'));
    await project.awaitStuckBuilds(0);
    assert.deepEqual(await project.resultsOf(cancelled), ['cancelled']);
    assert.equal(await project.page(), 'B');
  });
}
