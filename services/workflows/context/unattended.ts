/** The context of work without a user at a terminal, such as the deployment of a commit. */
import { pause, systemClock } from '#lib/clock';
import { Client } from '#services/shared/client/client';
import type { WorkflowContext } from './context.ts';

/** Once `ended` aborts, each wait throws. */
export function unattendedContext(socketPath: string, ended?: AbortSignal): WorkflowContext {
  const client = new Client(`unix://${socketPath}`);
  return {
    client: () => client,
    print: () => undefined,
    note: () => undefined,
    variable: () => undefined,
    nowMs: () => systemClock.now(),
    sleep: (ms, signal) => pause(systemClock, ms, signal).then(() => ended?.throwIfAborted()),
    onInterrupt: () => () => undefined,
  };
}
