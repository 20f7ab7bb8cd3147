/**
 * Restarts the networks when a check of the kernel, such as that of IPv6 or WireGuard, has passed
 * only after they started. Containers keep running, as they do when the daemon restarts.
 */
import { isSystemError } from '#lib/disk/problem';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Networks } from '#machine/network/networks';
import type { MembershipChanges } from './changes.ts';

export interface LateFeaturesDeps {
  readonly log: Logger;
  readonly machine: { readonly networks: Pick<Networks, 'hasLateFeature' | 'suspend' | 'leave'> };
}

/** Does nothing while the membership changes, so call it periodically. */
export async function useLateFeatures(
  node: { restartAgent(): Promise<void> } | undefined,
  changes: MembershipChanges,
  { log, machine: { networks } }: LateFeaturesDeps,
): Promise<void> {
  if (!networks.hasLateFeature || changes.isRunning || changes.isStarting) return;
  log.info('a check of the kernel has passed late: restarting the networks to use the feature');
  try {
    await changes.run(async () => {
      // In a swarm the agent starts the networks, and tells the managers what the node supports.
      if (node !== undefined) return node.restartAgent();
      await networks.suspend();
      await networks.leave();
    });
  } catch (error) {
    if (!isShoalError(error) && !isSystemError(error)) throw error;
    // The agent repeats its start. Outside a swarm, the containers start the networks.
    log.warn('the networks have not started again yet', { reason: explain(error) });
  }
}
