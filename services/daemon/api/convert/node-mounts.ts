/** What a node says about the mounts of a deployment, as JSON. */
import type { InspectMountsResponse } from '#proto/gen/shoal';

export function nodeMountsJson(nodeId: string, response: InspectMountsResponse) {
  const { missingSources, sharedSources, volumes } = response;
  return {
    NodeID: nodeId,
    MissingSources: missingSources,
    ...(sharedSources.length > 0 && { SharedSources: sharedSources }),
    Volumes: volumes.map(({ name, isWritten, taken, declined }) => ({
      Name: name,
      Written: isWritten,
      Taken: taken,
      Declined: declined,
    })),
  };
}
