/** How a task's shell runs the commands of `shoal.backup.before` and `shoal.backup.load`. */

export function hasPipe(command: string): boolean {
  return command.replace(/\\.|'[^']*'|"(?:\\.|[^"\\])*"|\|\|/gs, '').includes('|');
}

export const noPipefail = 'shoal: no pipefail\n';
/**
 * Runs `$1` so that a pipe fails if any of its programs does. Debian 12's sh cannot do that, but its
 * images have bash, whose `echo` is told to act like that of sh.
 */
const withPipefail = `
(set -o pipefail) 2>/dev/null && exec /bin/sh -c "set -o pipefail; $1"
command -v bash >/dev/null && exec bash --norc --posix -O xpg_echo -o pipefail -c "$1"
printf '${noPipefail}' >&2
exec /bin/sh -c "$1"`;

/** The arguments of the process that runs the command. */
export function shellFor(command: string): string[] {
  return ['/bin/sh', '-c', ...(hasPipe(command) ? [withPipefail, 'sh'] : []), command];
}
