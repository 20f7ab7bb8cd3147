/** A commit that would run without a value or a file is refused. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PushLab } from './lab.ts';
import { SmallProject } from './small-project.ts';

const pointer = `version https://git-lfs.github.com/spec/v1\noid sha256:${'a'.repeat(64)}\nsize 9\n`;

function addSubmodule(project: SmallProject, path: string): Promise<string> {
  return project.shell(
    `mkdir ${path}; git update-index --add --cacheinfo 160000,$(git rev-parse HEAD),${path}`,
  );
}

export function doubtTests(lab: PushLab): void {
  test('a commit loses a variable → it is refused until accepted; one that was never set passes', async (t) => {
    const project = await SmallProject.create(t, lab, 'variables');
    const web = { image: 'busybox', environment: ['PASSWORD=$DB_PASSWORD', 'EXTRA=$NEVER_SET'] };
    await project.push('First', {
      ...project.compose({ web }),
      'app.env': 'DB_PASSWORD=swordfish',
    });
    await project.follow('--env-file', 'app.env');
    await project.deploy('Explain', { README: 'Pages' });
    const commit = await project.push('Lose a line', { 'app.env': '' });
    await assert.rejects(project.run('sync'), /is refused.*DB_PASSWORD, which is not set/s);
    assert.match(await project.exec('web', 'env'), /^PASSWORD=swordfish$/m);
    assert.doesNotMatch(await project.run('output'), /swordfish/);
    await project.run(`sync --accept ${commit}`);
    assert.match(await project.exec('web', 'env'), /^PASSWORD=$/m);
  });

  test('a pointer of Git LFS and a submodule → refused only once the build copies them', async (t) => {
    const project = await SmallProject.create(t, lab, 'pointers');
    await project.begin();
    const before = await project.taskIds('web');
    await addSubmodule(project, 'tools');
    await project.deploy('Add unused files', { 'poster.png': pointer });
    await addSubmodule(project, 'www/theme');
    await project.push('Add used files', { 'www/logo.png': pointer });
    await assert.rejects(project.run('sync'), ({ message }: Error) => {
      assert.match(message, /is refused.*www\/logo.png is only a pointer of Git LFS/s);
      assert.match(message, /is refused.*www\/theme is a submodule/s);
      return true;
    });
    assert.deepEqual(await project.taskIds('web'), before);
  });
}
