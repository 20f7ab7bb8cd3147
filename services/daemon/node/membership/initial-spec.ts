/** The settings and the root CA of a new cluster. */
import type { Random } from '#lib/random';
import { refuseExternalCaChange } from '#manager/control/clusters';
import { updatedRootCa } from '#manager/nodes/ca/rotation/next-root';
import { clusterSpecWithDefaults } from '#model/cluster/defaults';
import { CAConfig, type ClusterSpec, EncryptionConfig, type RootCA } from '#proto/gen/swarm';
import type { InitRequest } from '#services/daemon/api/backend';
import { mergeClusterSpec } from '#services/daemon/api/convert/cluster';

/** The requested settings, with the separate autolock option and defaults for the rest. */
export function initialSpec({
  spec,
  autoLockManagers,
}: Pick<InitRequest, 'spec' | 'autoLockManagers'>): ClusterSpec {
  const merged = mergeClusterSpec(spec ?? {}, clusterSpecWithDefaults(undefined));
  if (!autoLockManagers) return merged;
  return { ...merged, encryptionConfig: EncryptionConfig.create({ autoLockManagers }) };
}

/**
 * Replaces the generated root CA by the one in the settings, if there is one, as an update of a
 * running swarm would. The signing key is kept in the root CA only. Throws if the root cannot be
 * used.
 */
export function withOwnRoot(
  cluster: { readonly rootCa: RootCA; readonly spec: ClusterSpec },
  nowMs: number,
  random: Random,
): { readonly rootCa: RootCA; readonly spec: ClusterSpec } {
  const unset = CAConfig.create();
  const caConfig = cluster.spec.caConfig ?? unset;
  refuseExternalCaChange(unset, caConfig);
  return {
    rootCa: updatedRootCa(cluster.rootCa, unset, caConfig, nowMs, random),
    spec: { ...cluster.spec, caConfig: { ...caConfig, signingCaKey: unset.signingCaKey } },
  };
}
