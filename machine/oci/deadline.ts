/** A hook that kills a container after a time, whether or not the daemon and containerd run. Pure. */
import { inShell, sh } from '#lib/process/script';
import type { OciHook } from './oci.ts';

/**
 * Reads the container's state as JSON. The runtime waits until the hook's outputs are closed.
 * `timeout` exits with 124 at its limit.
 */
const script = sh`pid=$(tr , '\n' | while IFS=: read -r key value; do
  case $key in *'"pid"') echo $value; break ;; esac
done)
[ "$pid" -gt 1 ] || exit 1
{
  timeout "$1" sh -c 'while kill -0 "$0"; do sleep 1; done' "$pid"
  [ $? -ne 124 ] || kill -KILL "$pid"
} </dev/null >/dev/null 2>&1 &
`;

/** Its processes end with the container. */
export function deadlineHook(runMsMax: number): OciHook {
  const args = [...inShell(['sh'], script), 'shoal-deadline', String(runMsMax / 1_000)];
  return { path: '/bin/sh', args, env: ['PATH=/usr/bin:/bin'] };
}
