/**
 * Default settings of the cluster. Unlike those of a service, they are written into the cluster
 * object when it is created.
 */
import { Duration } from '#proto/gen/google';
import {
  Annotations,
  CAConfig,
  ClusterSpec,
  EncryptionConfig,
  OrchestrationConfig,
  RaftConfig,
  TaskDefaults,
} from '#proto/gen/swarm';
import { defaultTaskHistoryLimit } from '../service/defaults.ts';
import { requestedDispatcherConfig } from './heartbeat.ts';

/** The name of the one cluster object. */
export const clusterName = 'default';
export const defaultCertificateExpirySeconds = 90 * 24 * 60 * 60;
export const defaultAddressPools: readonly string[] = ['10.0.0.0/8'];
export const defaultSubnetSize = 24;

const defaultRaft = {
  snapshotInterval: 10_000,
  keepOldSnapshots: 0,
  logEntriesForSlowFollowers: 500,
  heartbeatTick: 1,
  electionTick: 10,
};

/** Returns `given` with defaults for the missing parts. */
export function clusterSpecWithDefaults(given: Partial<ClusterSpec> = {}): ClusterSpec {
  const { annotations, orchestration, raft, caConfig } = given;
  return ClusterSpec.create({
    ...given,
    annotations: Annotations.create({ ...annotations, name: annotations?.name || clusterName }),
    orchestration:
      orchestration ??
      OrchestrationConfig.create({ taskHistoryRetentionLimit: defaultTaskHistoryLimit }),
    raft: raft ?? RaftConfig.create(defaultRaft),
    dispatcher: requestedDispatcherConfig(given),
    caConfig: CAConfig.create({
      ...caConfig,
      nodeCertExpiry:
        caConfig?.nodeCertExpiry ?? Duration.create({ seconds: defaultCertificateExpirySeconds }),
    }),
    taskDefaults: given.taskDefaults ?? TaskDefaults.create(),
    encryptionConfig: given.encryptionConfig ?? EncryptionConfig.create(),
  });
}
