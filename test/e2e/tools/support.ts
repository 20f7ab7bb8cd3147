/** The images that the tools deploy, and what the tests check after each of their runs. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { deadlineMs, info } from '../membership/swarm.ts';
import { bareLab as lab } from '../support/bare-lab.ts';
import { buildImages } from '../support/images.ts';
import { waitFor } from '../support/wait.ts';

export const testdata: string = join(import.meta.dirname, 'testdata');

/** `broken` exits at once. */
export type Version = '1' | '2' | 'broken';

export function imageOf(version: Version): string {
  return `10.77.0.254:5000/web:${version}`;
}

export async function pushImages(): Promise<void> {
  await buildImages(lab.images);
  await lab.registry('up');
  for (const [archive, tag] of [
    ['whoami-1', '1'],
    ['whoami-2', '2'],
    ['busybox', 'broken'],
  ]) {
    await lab.registry('push', join(lab.images, `${archive}.tar`), `web:${tag}`);
  }
}

/** Waits until so many tasks of the service run, checks their version, and returns their ids. */
export async function awaitTasks(name: string, count: number, version: Version): Promise<string[]> {
  const tasks = await lab.awaitRunning('m1', name, count, deadlineMs);
  const images = tasks.map(({ Spec }) => Spec.ContainerSpec.Image.split('@')[0]);
  assert.deepEqual([...new Set(images)], [imageOf(version)]);
  return tasks.map(({ ID }) => ID).sort();
}

export function awaitUpdate(name: string, state: string): Promise<true> {
  return waitFor(`the update of ${name} is ${state}`, deadlineMs, async () => {
    const { UpdateStatus } = await lab.get<ServiceJson>('m1', `/services/${name}`);
    assert.equal(UpdateStatus?.State, state);
    return true;
  });
}

export async function assertNothingLeft(): Promise<void> {
  for (const host of ['m1', 'w1']) {
    assert.equal((await info(lab, host)).LocalNodeState, 'inactive', host);
    assert.deepEqual(await lab.containers(host), [], host);
  }
}
