/** The cluster object: settings, root certificate, join tokens and autolock. */

import { ShoalError } from '#lib/errors';
import { refuseOutwardSettings } from '#manager/model/rehearsal/settings';
import { deepEqual } from '#model/base/equal';
import { validateClusterSpec } from '#model/checks/cluster';
import {
  dispatcherConfigOf,
  formerHeartbeatAfter,
  heartbeatSettingMs,
  requestedDispatcherConfig,
} from '#model/cluster/heartbeat';
import { managerSubsystem } from '#model/cluster/unlock-key';
import {
  CAConfig,
  type Cluster,
  type ClusterSpec,
  type KeyRotation,
  type UpdateClusterRequest,
} from '#proto/gen/swarm';
import { refuseBadAlertSettings } from './alerts/checks.ts';
import { refuseBadDashboardSettings } from './dashboard.ts';
import { refuseBadAcmeSettings } from './data/certificate-checks.ts';
import { refuseBadDnsSettings } from './data/dns-secret-checks.ts';
import { refuseBadPrometheusSettings } from './data/prometheus-checks.ts';
import { matchesAnnotations } from './filters.ts';
import { refuseBadFloatingSettings } from './floating.ts';
import { withStoredPolicy } from './policy.ts';
import { refuseCutPaths } from './public-traffic.ts';
import { redactCluster } from './redact.ts';
import { requireId, requireStored, requireVersion } from './request.ts';
import { refuseEdgeOnTakenPorts } from './service/edge-ports.ts';
import { refuseUnenforceableRules } from './service/signatures.ts';
import { refuseRootRotation } from './takeover/refusals.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';
import { prepareDefaultUserns } from './userns.ts';

type ClusterMethods = 'getCluster' | 'listClusters' | 'updateCluster';

export function clusterHandlers(deps: ControlDeps): Pick<ControlHandlers, ClusterMethods> {
  const { store } = deps;
  return {
    getCluster: async ({ clusterId }) => {
      const cluster = requireStored(store.view, 'cluster', clusterId);
      return { cluster: shown(cluster) };
    },
    listClusters: async ({ filters }) => {
      const clusters = store.view.cluster
        .all()
        .filter(({ id, spec }) => matchesAnnotations(filters, id, spec?.annotations));
      return { clusters: clusters.map(shown) };
    },
    updateCluster: async (request) => {
      const cluster = await updateCluster(deps, request);
      return { cluster: shown(cluster) };
    },
  };
}

/** Shows the heartbeat period that is in effect, because clients send it back in every update. */
function shown(cluster: Cluster): Cluster {
  const { spec } = cluster;
  const dispatcher = dispatcherConfigOf(heartbeatSettingMs(spec));
  return redactCluster({ ...cluster, spec: spec && { ...spec, dispatcher } });
}

async function updateCluster(deps: ControlDeps, request: UpdateClusterRequest): Promise<Cluster> {
  const { spec, rotation } = request;
  const id = requireId('cluster', request.clusterId);
  const meta = requireVersion('cluster', request.clusterVersion);
  validateClusterSpec(spec, deps.store.view.cluster.get(id)?.spec);
  const before = requireStored(deps.store.view, 'cluster', id);
  const after = { ...before, spec: withStoredPolicy(spec, before.spec) };
  await refuseCutPaths(deps, before, after);
  const hostUsernsServices = await prepareDefaultUserns(deps, before, after);
  return deps.store.update((tx) => {
    const cluster = requireStored(tx, 'cluster', id);
    refuseRename(cluster, spec);
    refuseUnenforceableRules(tx, spec);
    const stored = cluster.spec?.caConfig ?? CAConfig.create();
    const requested = spec.caConfig ?? stored;
    refuseExternalCaChange(stored, requested);
    const authority = cluster.rootCa && deps.updateRootCa(cluster.rootCa, stored, requested);
    const isRotation = authority?.rootRotation !== undefined && authority !== cluster.rootCa;
    if (isRotation) refuseRootRotation(tx);
    const caConfig = withoutReplacedRoot(requested, authority !== cluster.rootCa);
    const newSpec = storedSpec(spec, cluster.spec, caConfig);
    refuseOutwardSettings(tx, cluster.spec?.annotations?.labels, newSpec.annotations?.labels);
    refuseEdgeOnTakenPorts(tx, newSpec);
    refuseBadFloatingSettings(tx, cluster, newSpec);
    refuseBadAcmeSettings(tx, newSpec, cluster.spec);
    refuseBadDashboardSettings(tx, newSpec, deps.clock.now());
    refuseBadDnsSettings(tx, newSpec);
    refuseBadPrometheusSettings(tx, newSpec);
    refuseBadAlertSettings(tx, newSpec);
    return tx.update('cluster', {
      ...cluster,
      meta,
      spec: newSpec,
      hostUsernsServiceIds: hostUsernsServices(tx),
      formerHeartbeatPeriod: formerHeartbeatAfter(cluster, newSpec),
      rootCa: rotatedTokens(deps, authority, rotation),
      unlockKeys: unlockKeys(deps, cluster, spec, rotation?.managerUnlockKey ?? false),
    });
  });
}

/** The cluster is looked up by its name, which must therefore not change. */
function refuseRename({ spec: stored }: Cluster, spec: ClusterSpec): void {
  if (stored?.annotations?.name === spec.annotations?.name) return;
  throw new ShoalError('unimplemented', 'renaming the cluster is not supported');
}

/**
 * Keeps the stored values of fields that responses omit. A signing key that the caller sent is
 * stored with the root certificate, not in the spec.
 */
function storedSpec(
  spec: ClusterSpec,
  stored: ClusterSpec | undefined,
  caConfig: CAConfig,
): ClusterSpec {
  return {
    ...withStoredPolicy(spec, stored),
    dispatcher: requestedDispatcherConfig(spec),
    acceptancePolicy: stored?.acceptancePolicy,
    caConfig: { ...caConfig, signingCaKey: new Uint8Array(0) },
  };
}

/** Drops a certificate that a user provided earlier once the swarm has generated another root. */
function withoutReplacedRoot(requested: CAConfig, isReplaced: boolean): CAConfig {
  const isOwn = isReplaced && requested.signingCaKey.length === 0;
  return isOwn ? { ...requested, signingCaCert: new Uint8Array(0) } : requested;
}

/** Throws `unimplemented` if the list of external CAs changes. */
export function refuseExternalCaChange(stored: CAConfig, requested: CAConfig): void {
  if (deepEqual(requested.externalCas, stored.externalCas)) return;
  throw new ShoalError(
    'unimplemented',
    'an external CA is not available yet: the swarm signs its certificates itself; ' +
      '`docker swarm ca --rotate` with --ca-cert and --ca-key lets it use your own root',
  );
}

function rotatedTokens(
  deps: ControlDeps,
  rootCa: Cluster['rootCa'],
  rotation: KeyRotation | undefined,
): Cluster['rootCa'] {
  const worker = rotation?.workerJoinToken ?? false;
  const manager = rotation?.managerJoinToken ?? false;
  if (rootCa === undefined || !(worker || manager)) return rootCa;
  return { ...rootCa, joinTokens: deps.rotateJoinTokens(rootCa, { worker, manager }) };
}

/** Turning autolock on creates a key, turning it off deletes the key, a rotation replaces it. */
function unlockKeys(
  deps: ControlDeps,
  cluster: Cluster,
  spec: ClusterSpec,
  rotate: boolean,
): Cluster['unlockKeys'] {
  const others = cluster.unlockKeys.filter(({ subsystem }) => subsystem !== managerSubsystem);
  if (spec.encryptionConfig?.autoLockManagers !== true) {
    if (!rotate) return others;
    const message = 'the unlock key cannot be rotated: autolock is not turned on, so there is none';
    throw new ShoalError('failed_precondition', message);
  }
  const hasKey = others.length < cluster.unlockKeys.length;
  return hasKey && !rotate ? cluster.unlockKeys : [...others, deps.newUnlockKey()];
}
