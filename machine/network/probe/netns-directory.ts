/**
 * Gives the directory of named namespaces a file system of its own. `ip netns` would bind it onto
 * itself, and then each namespace is mounted twice. runc reads and copies all mounts of the node for
 * each container that it starts.
 */
import { readdir } from 'node:fs/promises';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { RunCommand } from '../command.ts';

/** Mounts only on an empty directory, so that no namespace is hidden. `ip netns` takes this lock. */
const script = `mkdir -p "$1"
exec 9<"$1"
flock 9
if [ "$(stat -c %d "$1")" = "$(stat -c %d "$1/..")" ] && [ -z "$(ls -A "$1")" ]; then
  mount -t tmpfs -o mode=755 netns "$1"
fi`;

/** Only logs a failure, because everything works without this. */
export async function mountNetnsDirectory(
  directory: string,
  { run, log }: { readonly run: RunCommand; readonly log: Logger },
): Promise<void> {
  // The script creates a missing directory and reports any other problem.
  const names = await readdir(directory).catch(() => []);
  if (names.length > 0) return;
  const reason = await run('sh', ['-ec', script, 'sh', directory], '').then(
    ({ code, stderr }) => (code === 0 ? undefined : stderr.trim()),
    explain,
  );
  if (reason !== undefined) log.debug('cannot mount a tmpfs for namespaces', { directory, reason });
}
