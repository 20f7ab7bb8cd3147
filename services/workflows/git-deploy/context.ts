/** The context of a deployment without a user at a terminal. Its output goes to its journal. */
import { pause, systemClock } from '#lib/clock';
import { Client } from '#services/shared/client/client';
import type { WorkflowContext } from '#services/workflows/context/context';

export function unattendedContext(socketPath: string): WorkflowContext {
  const client = new Client(`unix://${socketPath}`);
  return {
    client: () => client,
    print: () => undefined,
    note: () => undefined,
    variable: () => undefined,
    nowMs: () => systemClock.now(),
    sleep: (ms, signal) => pause(systemClock, ms, signal),
    onInterrupt: () => () => undefined,
  };
}
