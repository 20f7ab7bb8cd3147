/**
 * Sets up a real runtime for tests with its own folder, containerd and cgroup, and removes it
 * again.
 */

import { existsSync } from 'node:fs';
import { mkdtemp, readdir, rm, rmdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '#lib/clock';
import { type Logger, stderrLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { ContainerdRuntime, type ContainerdRuntimeOptions } from '#machine/containerd/containerd';
import { waitFor } from '../support/wait.ts';
import { busyboxArchive, type TestImage } from './busybox-archive.ts';

/** Why these tests cannot run here; undefined when they can. */
export function skipReason(): string | undefined {
  if (process.getuid?.() !== 0) return 'needs root';
  const paths = (process.env.PATH ?? '').split(':');
  const missing = ['containerd', 'runc', 'busybox'].filter(
    (name) => !paths.some((path) => existsSync(join(path, name))),
  );
  return missing.length > 0 ? `needs ${missing.join(', ')}` : undefined;
}

export const deps = { clock: systemClock, random: systemRandom, logger: stderrLogger('error') };

export const never: AbortSignal = new AbortController().signal;

export const image = 'shoal.test/busybox:1';

async function* once(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

export async function load(runtime: ContainerdRuntime, images: readonly TestImage[]) {
  return runtime.images.importArchive(once(await busyboxArchive(images)), never);
}

/** Contains the PID, because test files run in parallel. */
export const testName = `shoal-rt-test-${process.pid}`;
const cgroupParent = `/${testName}`;

/** The runtime keeps the parent cgroup, which an administrator may have created. */
async function removeCgroups(): Promise<void> {
  const root = '/sys/fs/cgroup';
  const roots = [root, ...(await readdir(root)).map((name) => join(root, name))];
  for (const path of roots.map((hierarchy) => join(hierarchy, cgroupParent))) {
    if (existsSync(path)) await rmdir(path);
  }
}

export interface Fixture {
  readonly folder: string;
  /** Opens another runtime on the same folders, as after a restart of the daemon. */
  open(changes?: Partial<ContainerdRuntimeOptions>, logger?: Logger): Promise<ContainerdRuntime>;
  /** Removes remaining containers, stops containerd and deletes the folder. */
  close(): Promise<void>;
}

export async function createFixture(): Promise<Fixture> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-rt-'));
  const options: ContainerdRuntimeOptions = {
    dataRoot: join(folder, 'data'),
    execRoot: join(folder, 'exec'),
    cgroupParent,
    runtimes: { configured: [], defaultName: process.env.SHOAL_LAB_RUNTIME ?? '' },
  };
  const opened: ContainerdRuntime[] = [];
  const open = async (changes = {}, logger = deps.logger): Promise<ContainerdRuntime> => {
    const runtime = await ContainerdRuntime.open({ ...options, ...changes }, { ...deps, logger });
    opened.push(runtime);
    return runtime;
  };
  const close = async (): Promise<void> => {
    for (const runtime of opened) await runtime.close();
    const last = await ContainerdRuntime.open(options, deps);
    for (const { id } of await last.containers.list()) await last.containers.remove(id);
    await last.close();
    await last.daemon?.stop();
    await rm(folder, { recursive: true, force: true });
    await removeCgroups();
  };
  return { folder, open, close };
}

/** Waits for a condition, with a deadline that is long enough for a slow machine. */
export async function until(what: string, isTrue: () => boolean | Promise<boolean>): Promise<void> {
  await waitFor(what, 60_000, async () => isTrue());
}
