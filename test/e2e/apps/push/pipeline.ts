/** A pipeline pushes the images to a real registry, which asks for a login. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { before, type TestContext, test } from 'node:test';
import { switchAddress } from '../../edge/edge-lab.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../lab.ts';
import type { PushLab } from './lab.ts';
import { SmallProject } from './small-project.ts';

const registry = `${switchAddress}:5001`;
const password = 'pull-and-run';

async function createWithLogin(t: TestContext, lab: PushLab, stack: string): Promise<SmallProject> {
  const project = await SmallProject.create(t, lab, stack);
  await project.shell(`echo ${registry} shoal:${password} | shoal secret create ${stack}_login -`);
  return project;
}

export function pipelineTests(lab: PushLab): void {
  // No node has these images, so a task must pull them.
  const publish = (version: number, name: string): Promise<string> =>
    lab.registry('push', join(lab.images, `whoami-${version}.tar`), name);

  before(async () => {
    lab.environment.REGISTRY_PASSWORD = password;
    await lab.registry('up');
  });

  test('a private image → the login serves later services, and only pull_policy follows its tag', async (t) => {
    const project = await createWithLogin(t, lab, 'private');
    const web = { image: `${registry}/private:latest` };
    await publish(1, 'private:latest');
    await project.push('First', project.compose({ web }));
    await assert.rejects(project.follow(), /has failed: .*--registry-secret/s);
    await project.follow('--registry-secret', 'private_login');
    await project.deploy(
      'Add a worker',
      project.compose({ web, worker: { ...web, pull_policy: 'always' } }),
    );
    assert.match(await project.exec('worker', 'env'), /VERSION=1$/m);
    await publish(2, 'private:latest');
    await project.run('sync');
    assert.match(await project.exec('worker', 'env'), /VERSION=2$/m);
    assert.match(await project.exec('web', 'env'), /VERSION=1$/m);
  });

  test('a commit comes before its image → it waits, and deploys without another command', async (t) => {
    const project = await createWithLogin(t, lab, 'late');
    const web = {
      image: `${registry}/late:$SHOAL_COMMIT_SHORT`,
      environment: ['COMMIT=$SHOAL_COMMIT'],
    };
    const commit = await project.push('First', project.compose({ web }));
    const login = ['--registry-secret', 'late_login'];
    await assert.rejects(
      project.follow(...login, '--image-wait', '0s'),
      new RegExp(`has failed: .*late:${commit}`, 's'),
    );
    await project.follow(...login, '--detach');
    await waitFor('the wait for the image', deadlineMs, async () =>
      (await project.resultsOf(commit)).includes('awaiting-image'),
    );
    await publish(1, `late:${commit}`);
    await project.awaitDeployed(commit);
    assert.deepEqual(await project.resultsOf(commit), ['failed', 'succeeded']);
    assert.match(await project.exec('web', 'env'), new RegExp(`^COMMIT=${commit}\\w{33}$`, 'm'));
    assert.doesNotMatch(await project.run('output'), new RegExp(password));
  });
}
