/** Reads what the machine has for builds. */
import { existsSync } from 'node:fs';
import type { RunCommand } from '#lib/process/command';
import type { Machine } from '../types.ts';

/** Where buildah looks for its helpers. */
const helperDirectories = ['/usr/libexec', '/usr/lib', '/usr/local/libexec', '/usr/local/lib'];

export async function readBuilder(run: RunCommand): Promise<Machine['builder']> {
  const { code, stdout } = await run('buildah', ['--version'], '');
  return {
    version: code === 0 ? stdout : undefined,
    hasNetavark: helperDirectories.some((path) => existsSync(`${path}/podman/netavark`)),
  };
}
