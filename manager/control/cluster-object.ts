/** Creates the cluster object of a new swarm. */

import { validateClusterSpec, validateDataPathPort } from '#model/checks/cluster';
import {
  clusterSpecWithDefaults,
  defaultAddressPools,
  defaultSubnetSize,
} from '#model/cluster/defaults';
import { Cluster, type ClusterSpec, type EncryptionKey, type RootCA } from '#proto/gen/swarm';
import { refuseAlertsOfNewSwarm } from './alerts/checks.ts';
import { refuseBadAcmeRoots } from './data/certificate-checks.ts';
import { refuseFloatingOfNewSwarm } from './floating.ts';

export interface NewCluster {
  /** Also used as the organization in all certificates. */
  readonly id: string;
  readonly rootCa: RootCA;
  /** The user's settings. Missing fields get their defaults. */
  readonly spec?: Partial<ClusterSpec>;
  readonly unlockKeys?: readonly EncryptionKey[];
  readonly defaultAddressPools?: readonly string[];
  readonly subnetSize?: number;
  /** UDP port of the overlay; 0 selects the default. */
  readonly vxlanPort?: number;
}

/** Throws `invalid_argument` for invalid settings. */
export function newCluster(options: NewCluster): Cluster {
  const spec = clusterSpecWithDefaults(options.spec);
  validateClusterSpec(spec);
  refuseBadAcmeRoots(spec);
  refuseAlertsOfNewSwarm(spec);
  refuseFloatingOfNewSwarm(spec);
  validateDataPathPort(options.vxlanPort ?? 0);
  const pools = options.defaultAddressPools ?? [];
  return Cluster.create({
    id: options.id,
    spec,
    rootCa: options.rootCa,
    unlockKeys: options.unlockKeys ?? [],
    defaultAddressPool: pools.length === 0 ? defaultAddressPools : pools,
    subnetSize: options.subnetSize || defaultSubnetSize,
    vxlanudpport: options.vxlanPort ?? 0,
    encryptsPublicTraffic: true,
  });
}
