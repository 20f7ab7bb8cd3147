/** Finds what keeps a service from running a canary beside its stable tasks. */

import { serviceModeOf } from '#model/service/defaults';
import { isJob } from '#model/service/iteration';
import { staysTogether } from '#model/volumes/local-data';
import { nodeBoundSources } from '#model/volumes/node-bound';
import { PortConfigPublishMode, type ServiceSpec } from '#proto/gen/swarm';

export interface Obstacle {
  readonly reason: string;
  /** A change that would remove it. */
  readonly remedy: string;
}

export function obstacleOf(spec: ServiceSpec | undefined): Obstacle | undefined {
  if (isJob(spec)) {
    return { reason: 'a job has no traffic to share', remedy: 'create it as a replicated service' };
  }
  if (serviceModeOf(spec) === 'global') {
    const reason = 'a global service has one task on each node, and no room for a canary';
    return { reason, remedy: 'create it as a replicated service' };
  }
  const { HOST } = PortConfigPublishMode;
  const port = spec?.endpoint?.ports.find(({ publishMode }) => publishMode === HOST);
  if (port !== undefined) {
    const number = port.publishedPort || port.targetPort;
    const reason = `port ${number} is published in host mode, so its traffic cannot be shared`;
    return { reason, remedy: 'publish it in ingress mode' };
  }
  const [volume] = nodeBoundSources(spec?.task);
  if (volume === undefined || staysTogether(spec)) return undefined;
  const reason = `the canary and a stable task would both write to the local volume ${volume}`;
  return { reason, remedy: 'keep the data in another service' };
}
