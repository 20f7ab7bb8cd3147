/**
 * Signals and tracing within containers, under the AppArmor of this machine. apparmor.sh runs this
 * file. It fails without AppArmor, so that a job cannot pass without having tried it.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { loadWithParser } from '#machine/containerd/apparmor';
import { appArmorProfileName, renderAppArmorProfile } from '#machine/containerd/apparmor-profile';
import type { ContainerdRuntime } from '#machine/containerd/containerd';
import { tryRuntime } from '#machine/containerd/runtimes/trial';
import { ownId, readLogs, requestOf } from '#machine/runtime/testing/runtime-suite';
import type { ContainerRequest } from '#machine/runtime/types';
import { createFixture, type Fixture, image, load, never, testName } from '../runtime/support.ts';

/** Asking for this label gives the same result on all kernels, whichever runtimes they stack. */
const stacked = `${appArmorProfileName}//&unconfined`;
const library = { hasAbi3: true, hasTunables: true, hasBase: true, ownProfile: 'unconfined' };
const current = renderAppArmorProfile(library);
const outdated = current.replaceAll(/^.*\/\/&.*\n/gm, '');
/** Reading another process's link `exe` counts as tracing. */
const script = `sleep 100 &
  readlink /proc/$!/exe >/dev/null && echo traced
  kill $! 2>/dev/null && echo signalled`;
const allowed = ['stdout: traced', 'stdout: signalled'];

let fixture: Fixture;
let runtime: ContainerdRuntime;
let count = 0;

async function outputWith(changes: Partial<ContainerRequest>): Promise<readonly string[]> {
  const id = ownId(`a${++count}`);
  await runtime.containers.create(requestOf(id, image, ['sh', '-c', script], changes));
  await runtime.containers.start(id);
  await runtime.containers.wait(id, never);
  return readLogs(runtime, id, { follow: true });
}

async function trialDeniesSignals(): Promise<boolean | undefined> {
  const info = { ...runtime.pluginHost.info, appArmorProfile: stacked };
  const id = `trial-${++count}`;
  const place = { id, info, folder: join(fixture.folder, id), cgroupParent: `/${testName}` };
  return (await tryRuntime('runc', place)).deniesSignals;
}

/** AppArmor has profiles for the usual paths of the runtimes, and none for these copies. */
async function open(): Promise<void> {
  const configured = ['runc', 'crun'].map((program) => {
    const path = join(fixture.folder, `${program}-copy-${++count}`);
    const installed = execFileSync('sh', ['-c', `command -v ${program}`], { encoding: 'utf8' });
    copyFileSync(installed.trim(), path);
    return { name: `unconfined-${program}`, path, args: [] };
  });
  runtime = await fixture.open({ runtimes: { configured, defaultName: '' } });
  await runtime.ociRuntimes.look();
}

describe('AppArmor', () => {
  before(async () => {
    fixture = await createFixture();
    await open();
    assert.ok(runtime.features.hasAppArmor, 'this machine has no AppArmor');
    await load(runtime, [{ tags: [image] }]);
  });
  after(async () => {
    await fixture.close();
    await loadWithParser(current);
  });

  test('a profile without the stacked peer → denies both, and the trial notices', async () => {
    await loadWithParser(outdated);
    assert.deepEqual(await outputWith({ appArmorProfile: stacked }), []);
    assert.equal(await trialDeniesSignals(), true);
  });

  test('the daemon starts with that profile loaded → replaces it', async () => {
    await runtime.close();
    await loadWithParser(outdated);
    await open();
    assert.deepEqual(await outputWith({ appArmorProfile: stacked }), allowed);
    assert.equal(await trialDeniesSignals(), false);
  });

  for (const name of ['runc', 'crun', 'unconfined-runc', 'unconfined-crun']) {
    test(`a container of ${name} → its processes signal and trace each other`, async () => {
      assert.deepEqual(await outputWith({ runtime: name }), allowed);
    });
  }
});
