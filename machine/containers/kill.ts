/**
 * Sends a signal to a container. After SIGKILL it waits for the container's end, so that the next
 * request does not see it running.
 */
import { type Clock, within } from '#lib/clock';
import { unlessMissing } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import { signalNumber } from '#model/kernel/signals';
import type { Runtime } from '../runtime/types.ts';

/** As in Docker: requests wait no longer for a process that the kernel does not end. */
const killWaitMs = 10_000;

export interface KillDeps {
  readonly runtime: Pick<Runtime, 'containers'>;
  readonly clock: Clock;
}

export function isKill(signal: string): boolean {
  return signalNumber(signal) === signalNumber('SIGKILL');
}

export async function killContainer(deps: KillDeps, id: string, signal: string): Promise<void> {
  const { containers } = deps.runtime;
  await containers.kill(id, signal);
  if (!isKill(signal)) return;
  const over = new AbortController();
  try {
    // The container may have `autoRemove` and be gone already.
    const ended = unlessMissing(containers.wait(id, over.signal));
    await within(deps.clock, killWaitMs, ignoreRejection(ended));
  } finally {
    over.abort();
  }
}
