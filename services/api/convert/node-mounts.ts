/** What a node says about the mounts of a deployment, as JSON. */
import type { InspectMountsResponse } from '#proto/gen/shoal';

export function nodeMountsJson(nodeId: string, { missingSources, volumes }: InspectMountsResponse) {
  return {
    NodeID: nodeId,
    MissingSources: missingSources,
    Volumes: volumes.map(({ name, isWritten, taken, declined }) => ({
      Name: name,
      Written: isWritten,
      Taken: taken,
      Declined: declined,
    })),
  };
}
