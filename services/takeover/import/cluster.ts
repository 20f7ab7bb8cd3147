/** Converts the settings of the swarm, and finds those that Shoal cannot carry on. */

import { validateClusterSpec, validateDataPathPort } from '#model/checks/cluster';
import type { Cluster } from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import { blocks, type Converted, refusals, type Subject } from '#services/daemon/takeover/findings';
import { labelFindings } from './labels.ts';

const swarm: Subject = { kind: 'swarm', name: '' };

function* authorityFindings({ rootCa, spec }: Cluster): Generator<Finding> {
  if (rootCa?.rootRotation !== undefined) {
    const remedy = 'Wait until `docker info` shows "Root Rotation In Progress: false"';
    yield blocks(swarm, 'Docker is replacing the root certificate', remedy);
  }
  if ((rootCa?.caKey.length ?? 0) === 0) {
    const problem = 'The key of the root certificate is not in the swarm, so Shoal cannot sign';
    yield blocks(swarm, problem, 'Give the swarm a root of its own: `docker swarm ca --rotate`');
  } else if ((spec?.caConfig?.externalCas.length ?? 0) > 0) {
    const problem = 'An external CA signs the certificates of nodes, and Shoal cannot use one';
    yield blocks(swarm, problem, 'Give the swarm a root of its own: `docker swarm ca --rotate`');
  }
}

export function convertCluster(cluster: Cluster): Converted<Cluster> {
  const { spec, fips, vxlanudpport } = cluster;
  const newSwarm = 'Docker cannot change this: create a new swarm with Shoal';
  const findings = [
    ...authorityFindings(cluster),
    ...(fips ? [blocks(swarm, 'The swarm requires FIPS mode, which Shoal lacks', newSwarm)] : []),
    ...refusals(swarm, newSwarm, [() => validateDataPathPort(vxlanudpport)]),
    ...refusals(swarm, 'Change the setting with `docker swarm update`', [
      () => validateClusterSpec(spec, spec),
    ]),
    ...labelFindings(swarm, 'cluster', spec?.annotations?.labels),
  ];
  // These keys protect Docker's gossip and IPsec, which go on during the takeover.
  return { object: { ...cluster, networkBootstrapKeys: [] }, findings };
}
