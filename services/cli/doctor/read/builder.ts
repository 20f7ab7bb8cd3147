/** Reads what the machine has for builds. */
import { existsSync } from 'node:fs';
import { mkdtemp, rmdir } from 'node:fs/promises';
import { explain } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';
import { sandboxed } from '#machine/builds/buildah/sandbox';
import { namespaces } from '#machine/builds/program';
import type { Machine } from '../types.ts';

/** Where buildah looks for its helpers. */
const helperDirectories = ['/usr/libexec', '/usr/lib', '/usr/local/libexec', '/usr/local/lib'];

/** Starts buildah as a build does. Returns why that fails. The mounts end with the program. */
async function trySandbox(run: RunCommand): Promise<string | undefined> {
  const mountPoint = await mkdtemp('/run/shoal-doctor-');
  try {
    const command = sandboxed(['buildah', '--version'], mountPoint, []);
    const { code, stderr } = await run('unshare', [...namespaces, ...command], '');
    return code === 0 ? undefined : stderr.trim().split('\n')[0] || `exit code ${code}`;
  } finally {
    await rmdir(mountPoint);
  }
}

export async function readBuilder(run: RunCommand): Promise<Machine['builder']> {
  const { code, stdout } = await run('buildah', ['--version'], '');
  return {
    version: code === 0 ? stdout : undefined,
    hasNetavark: helperDirectories.some((path) => existsSync(`${path}/podman/netavark`)),
    sandboxFailure: code === 0 ? await trySandbox(run).catch(explain) : undefined,
  };
}
