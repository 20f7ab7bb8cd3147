/** How a task's shell runs the commands of `shoal.backup.before` and `shoal.backup.load`. */
import { withCheckedPipes } from './pipes.ts';

/**
 * Runs `$1` so that a pipe fails if any of its programs does. Debian 12's sh cannot do that, but its
 * images have bash, whose `echo` is told to act like that of sh. Other images run `$2` instead.
 */
const withPipefail = `
(set -o pipefail) 2>/dev/null && exec /bin/sh -c "set -o pipefail; $1"
command -v bash >/dev/null && exec bash --norc --posix -O xpg_echo -o pipefail -c "$1"
exec /bin/sh -c "$2"`;

const refusal = `echo 'shoal: this shell has no pipefail, and the command has a syntax error, or syntax
in which Shoal cannot check the pipes. Write the command without a pipe.' >&2; exit 2`;

/** The arguments of the process that runs the command. */
export function shellFor(command: string): string[] {
  const checked = withCheckedPipes(command) ?? refusal;
  return [
    '/bin/sh',
    '-c',
    ...(checked === command ? [command] : [withPipefail, 'sh', command, checked]),
  ];
}
