/**
 * The settings of the swarm. Clients change a part and send the whole spec back. CA signing keys
 * are write-only: they are accepted but never shown.
 */

import { expectedTlsInfo } from '#model/cluster/tls-info';
import { defaultTunnelPort } from '#model/network/tunnel-ports';
import { defaultTaskHistoryLimit } from '#model/service/defaults';
import { plainLabels } from '#model/settings/spelling';
import {
  CAConfig,
  type Cluster,
  ClusterSpec,
  DispatcherConfig,
  EncryptionConfig,
  ExternalCA,
  ExternalCACAProtocol,
  OrchestrationConfig,
  RaftConfig,
  TaskDefaults,
} from '#proto/gen/swarm';
import { ifSet, metaJson } from './meta.ts';
import { tlsInfo } from './node.ts';
import { readerOf } from './reader.ts';
import { type Field, fieldsOf, record } from './record.ts';
import { annotationFields, driver } from './spec/common.ts';
import {
  flag,
  int64,
  list,
  optional,
  plainDuration,
  text,
  textBytes,
  textMap,
  uint32,
  uint64,
  word,
} from './values.ts';

const ofOrchestration = fieldsOf<OrchestrationConfig>();
const orchestration = record(OrchestrationConfig, [
  ofOrchestration.field('TaskHistoryRetentionLimit', 'taskHistoryRetentionLimit', int64, 'always'),
]);

const ofRaft = fieldsOf<RaftConfig>();
const raft = record(RaftConfig, [
  ofRaft.field('SnapshotInterval', 'snapshotInterval', uint64),
  ofRaft.field('KeepOldSnapshots', 'keepOldSnapshots', uint64, 'always'),
  ofRaft.field('LogEntriesForSlowFollowers', 'logEntriesForSlowFollowers', uint64),
  ofRaft.field('ElectionTick', 'electionTick', uint32, 'always'),
  ofRaft.field('HeartbeatTick', 'heartbeatTick', uint32, 'always'),
]);

const ofExternal = fieldsOf<ExternalCA>();
const externalCa = record(ExternalCA, [
  ofExternal.field(
    'Protocol',
    'protocol',
    word({ cfssl: ExternalCACAProtocol.CFSSL }, { empty: ExternalCACAProtocol.CFSSL }),
  ),
  ofExternal.field('URL', 'url', text, 'always'),
  ofExternal.field('Options', 'options', textMap),
  ofExternal.field('CACert', 'caCert', textBytes, 'always'),
]);

const ofCa = fieldsOf<CAConfig>();
/** Accepted in requests and left out of answers. */
const signingKey: Field<CAConfig, { SigningCAKey?: string }> = {
  ...ofCa.field('SigningCAKey', 'signingCaKey', textBytes),
  encode: () => {},
};
const caConfig = record(CAConfig, [
  ofCa.field('NodeCertExpiry', 'nodeCertExpiry', plainDuration),
  ofCa.field('ExternalCAs', 'externalCas', list(externalCa)),
  ofCa.field('SigningCACert', 'signingCaCert', textBytes),
  signingKey,
  ofCa.field('ForceRotate', 'forceRotate', uint64),
]);

const ofDispatcher = fieldsOf<DispatcherConfig>();
const dispatcher = record(DispatcherConfig, [
  ofDispatcher.field('HeartbeatPeriod', 'heartbeatPeriod', plainDuration),
]);
const ofEncryption = fieldsOf<EncryptionConfig>();
const encryption = record(EncryptionConfig, [
  ofEncryption.field('AutoLockManagers', 'autoLockManagers', flag, 'always'),
]);
const ofDefaults = fieldsOf<TaskDefaults>();
const taskDefaults = record(TaskDefaults, [
  ofDefaults.field('LogDriver', 'logDriver', optional(driver)),
]);

const of = fieldsOf<ClusterSpec>();
export const clusterSpec = record(ClusterSpec, [
  annotationFields<ClusterSpec>(),
  of.field('Orchestration', 'orchestration', optional(orchestration)),
  of.field('Raft', 'raft', optional(raft)),
  of.field('Dispatcher', 'dispatcher', optional(dispatcher)),
  of.field('CAConfig', 'caConfig', optional(caConfig)),
  of.field('TaskDefaults', 'taskDefaults', optional(taskDefaults)),
  of.field('EncryptionConfig', 'encryptionConfig', optional(encryption)),
]);

function mergeNonZero<T extends object>(base: T, sent: Partial<T>): T {
  const set = Object.entries(sent).filter(([, value]) => !isUnset(value));
  return { ...base, ...Object.fromEntries(set) };
}

function isUnset(value: unknown): boolean {
  if (value instanceof Uint8Array || Array.isArray(value)) return value.length === 0;
  return value === undefined || value === '' || value === 0 || value === false;
}

/**
 * The number as it was sent. Zero is meaningful in these two fields, so it must differ from an
 * absent one.
 */
function explicitNumber(json: unknown, section: string, name: string): number | undefined {
  return readerOf(json, '').object(section).get(name, optional(int64), undefined);
}

/**
 * Merges the settings that were sent into `base`. As in Docker, fields that are absent or zero keep
 * their value, but labels, autolock and the list of external CAs can be reset by empty values.
 * Throws `invalid_argument`.
 */
export function mergeClusterSpec(json: unknown, base: ClusterSpec): ClusterSpec {
  const sent = clusterSpec.decode(json, '');
  const history = explicitNumber(json, 'Orchestration', 'TaskHistoryRetentionLimit');
  const keep = explicitNumber(json, 'Raft', 'KeepOldSnapshots');
  const baseCa = base.caConfig ?? CAConfig.create();
  const labels = plainLabels(sent.annotations?.labels ?? {}, base.annotations?.labels);
  const name = sent.annotations?.name || (base.annotations?.name ?? '');
  return ClusterSpec.create({
    ...base,
    annotations: { name, labels, indices: base.annotations?.indices ?? [] },
    orchestration: OrchestrationConfig.create({
      taskHistoryRetentionLimit:
        history ?? base.orchestration?.taskHistoryRetentionLimit ?? defaultTaskHistoryLimit,
    }),
    raft: {
      ...mergeNonZero(base.raft ?? RaftConfig.create(), sent.raft ?? {}),
      keepOldSnapshots: keep ?? base.raft?.keepOldSnapshots ?? 0,
    },
    dispatcher: mergeNonZero(base.dispatcher ?? DispatcherConfig.create(), sent.dispatcher ?? {}),
    caConfig: {
      ...mergeNonZero(baseCa, sent.caConfig ?? {}),
      externalCas: sent.caConfig?.externalCas ?? baseCa.externalCas,
    },
    taskDefaults:
      sent.taskDefaults?.logDriver === undefined ? base.taskDefaults : sent.taskDefaults,
    encryptionConfig: sent.encryptionConfig ?? base.encryptionConfig,
  });
}

/** The cluster without its join tokens, as `docker info` shows it. */
export function clusterInfoJson(cluster: Cluster) {
  const spec = { ...ClusterSpec.create(), ...cluster.spec };
  return {
    ID: cluster.id,
    ...metaJson(cluster.meta),
    Spec: clusterSpec.encode(
      ClusterSpec.create({
        ...spec,
        orchestration: spec.orchestration ?? OrchestrationConfig.create(),
        raft: spec.raft ?? RaftConfig.create(),
        dispatcher: spec.dispatcher ?? DispatcherConfig.create(),
        caConfig: spec.caConfig ?? CAConfig.create(),
        taskDefaults: spec.taskDefaults ?? TaskDefaults.create(),
        encryptionConfig: spec.encryptionConfig ?? EncryptionConfig.create(),
      }),
    ),
    TLSInfo: tlsInfo.encode(expectedTlsInfo(cluster.rootCa)),
    RootRotationInProgress: cluster.rootCa?.rootRotation !== undefined,
    DefaultAddrPool: cluster.defaultAddressPool,
    SubnetSize: cluster.subnetSize,
    DataPathPort: cluster.vxlanudpport || defaultTunnelPort,
  };
}

/** The cluster with its join tokens: the answer to `GET /swarm`, for managers only. */
export function swarmJson(cluster: Cluster, gatewayRange = '') {
  const tokens = cluster.rootCa?.joinTokens;
  return {
    ...clusterInfoJson(cluster),
    ...ifSet('GatewayRange', gatewayRange),
    JoinTokens: { Worker: tokens?.worker ?? '', Manager: tokens?.manager ?? '' },
  };
}
