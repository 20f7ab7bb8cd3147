/** Keeps releases that do not know held services from leading a swarm during its takeover. */
import { ShoalError } from '#lib/errors';
import type { Node } from '#proto/gen/swarm';
import { isTakingOver } from './takeover.ts';

export function predatesHolds({ description }: Node): boolean {
  return /^0\.[12]\./.test(description?.engine?.engineVersion ?? '');
}

/** For a node that predates holds. As the leader, it would start the services that Docker runs. */
export function refuseManagerWithoutHolds(
  view: Parameters<typeof isTakingOver>[0],
  nodeId: string,
): void {
  if (!isTakingOver(view)) return;
  throw new ShoalError(
    'failed_precondition',
    `node ${nodeId} cannot become a manager during a takeover: its version would start a second ` +
      'copy of the services that run in Docker; upgrade it first',
  );
}
