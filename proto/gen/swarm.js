// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyBytes, emptyList, emptyMap, messageType, readBytes, readEnd, readInt64, readUint64, withElement, withEntry, writeInt64, writeUint64 } from '#proto/codec/runtime';
import { Any, createAny, readAny, writeAny, BoolValue, createBoolValue, readBoolValue, writeBoolValue, Duration, createDuration, readDuration, writeDuration, Int64Value, createInt64Value, readInt64Value, writeInt64Value, Timestamp, createTimestamp, readTimestamp, writeTimestamp } from './google.js';
import { Message, createMessage, readMessage, writeMessage } from './raft.js';

export const ProblemSeverity = /* @__PURE__ */ globalThis.Object.freeze({
  ADVICE: 0,
  WARNING: 1,
  CRITICAL: 2,
});

export const LossEffectOutcome = /* @__PURE__ */ globalThis.Object.freeze({
  CONTINUES: 0,
  PAUSES: 1,
  STOPS: 2,
  UNKNOWN: 3,
});

export const BackupOmissionKind = /* @__PURE__ */ globalThis.Object.freeze({
  VOLUME: 0,
  IMAGE: 1,
  UNPINNED_IMAGE: 2,
  BIND: 3,
  PLUGIN_VOLUME: 4,
  ANONYMOUS_VOLUME: 5,
  PRIVATE_IMAGE: 6,
});

export const TargetDamageKind = /* @__PURE__ */ globalThis.Object.freeze({
  LOST: 0,
  MISSING: 1,
  CORRUPT: 2,
});

export const VolumeBackupStatusState = /* @__PURE__ */ globalThis.Object.freeze({
  NOT_JUDGED: 0,
  MISSING: 1,
  FAULTY: 2,
  UNSCHEDULED: 3,
  SAVED: 4,
  UNNEEDED: 5,
  UNUSED: 6,
});

export const VolumeOperationKind = /* @__PURE__ */ globalThis.Object.freeze({
  MOVE: 0,
  RESTORE: 1,
  BACKUP: 2,
});

export const VolumeOperationPhase = /* @__PURE__ */ globalThis.Object.freeze({
  COPYING: 0,
  STOPPING: 1,
  COMMITTED: 2,
  ABORTING: 3,
  UPLOADING: 4,
  SUCCEEDED: 5,
  FAILED: 6,
});

export const LogStream = /* @__PURE__ */ globalThis.Object.freeze({
  LOG_STREAM_UNKNOWN: 0,
  LOG_STREAM_STDOUT: 1,
  LOG_STREAM_STDERR: 2,
});

export const ResourceType = /* @__PURE__ */ globalThis.Object.freeze({
  TASK: 0,
  SECRET: 1,
  CONFIG: 2,
  VOLUME: 3,
});

export const RaftMemberStatusReachability = /* @__PURE__ */ globalThis.Object.freeze({
  UNKNOWN: 0,
  UNREACHABLE: 1,
  REACHABLE: 2,
});

export const TaskState = /* @__PURE__ */ globalThis.Object.freeze({
  NEW: 0,
  PENDING: 64,
  ASSIGNED: 192,
  ACCEPTED: 256,
  PREPARING: 320,
  READY: 384,
  STARTING: 448,
  RUNNING: 512,
  COMPLETE: 576,
  SHUTDOWN: 640,
  FAILED: 704,
  REJECTED: 768,
  REMOVE: 800,
  ORPHANED: 832,
});

export const IPAMConfigAddressFamily = /* @__PURE__ */ globalThis.Object.freeze({
  UNKNOWN: 0,
  IPV4: 4,
  IPV6: 6,
});

export const PortConfigProtocol = /* @__PURE__ */ globalThis.Object.freeze({
  TCP: 0,
  UDP: 1,
  SCTP: 2,
});

export const PortConfigPublishMode = /* @__PURE__ */ globalThis.Object.freeze({
  INGRESS: 0,
  HOST: 1,
});

export const IssuanceStatusState = /* @__PURE__ */ globalThis.Object.freeze({
  UNKNOWN: 0,
  RENEW: 1,
  PENDING: 2,
  ISSUED: 3,
  FAILED: 4,
  ROTATE: 5,
});

export const ExternalCACAProtocol = /* @__PURE__ */ globalThis.Object.freeze({
  CFSSL: 0,
});

export const NodeRole = /* @__PURE__ */ globalThis.Object.freeze({
  WORKER: 0,
  MANAGER: 1,
});

export const EncryptionKeyAlgorithm = /* @__PURE__ */ globalThis.Object.freeze({
  AES_128_GCM: 0,
});

export const MaybeEncryptedRecordAlgorithm = /* @__PURE__ */ globalThis.Object.freeze({
  NONE: 0,
  SECRETBOX_SALSA20_POLY1305: 1,
  FERNET_AES_128_CBC: 2,
});

export const VolumeAccessModeScope = /* @__PURE__ */ globalThis.Object.freeze({
  SINGLE_NODE: 0,
  MULTI_NODE: 1,
});

export const VolumeAccessModeSharing = /* @__PURE__ */ globalThis.Object.freeze({
  NONE: 0,
  READ_ONLY: 1,
  ONE_WRITER: 2,
  ALL: 3,
});

export const VolumeCapabilityAccessModeMode = /* @__PURE__ */ globalThis.Object.freeze({
  UNKNOWN: 0,
  SINGLE_NODE_WRITER: 1,
  SINGLE_NODE_READER_ONLY: 2,
  MULTI_NODE_READER_ONLY: 3,
  MULTI_NODE_SINGLE_WRITER: 4,
  MULTI_NODE_MULTI_WRITER: 5,
});

export const WatchActionKind = /* @__PURE__ */ globalThis.Object.freeze({
  WATCH_ACTION_UNKNOWN: 0,
  WATCH_ACTION_CREATE: 1,
  WATCH_ACTION_UPDATE: 2,
  WATCH_ACTION_REMOVE: 4,
});

export const NodeSpecMembership = /* @__PURE__ */ globalThis.Object.freeze({
  PENDING: 0,
  ACCEPTED: 1,
});

export const NodeSpecAvailability = /* @__PURE__ */ globalThis.Object.freeze({
  ACTIVE: 0,
  PAUSE: 1,
  DRAIN: 2,
});

export const ContainerSpecIsolation = /* @__PURE__ */ globalThis.Object.freeze({
  ISOLATION_DEFAULT: 0,
  ISOLATION_PROCESS: 1,
  ISOLATION_HYPERV: 2,
});

export const EndpointSpecResolutionMode = /* @__PURE__ */ globalThis.Object.freeze({
  VIP: 0,
  DNSRR: 1,
});

export const VolumeSpecVolumeAvailability = /* @__PURE__ */ globalThis.Object.freeze({
  ACTIVE: 0,
  PAUSE: 1,
  DRAIN: 2,
});

export const MountType = /* @__PURE__ */ globalThis.Object.freeze({
  BIND: 0,
  VOLUME: 1,
  TMPFS: 2,
  NPIPE: 3,
  CLUSTER: 4,
  IMAGE: 1000,
});

export const MountConsistency = /* @__PURE__ */ globalThis.Object.freeze({
  DEFAULT: 0,
  CONSISTENT: 1,
  CACHED: 2,
  DELEGATED: 3,
});

export const MountBindOptionsPropagation = /* @__PURE__ */ globalThis.Object.freeze({
  RPRIVATE: 0,
  PRIVATE: 1,
  RSHARED: 2,
  SHARED: 3,
  RSLAVE: 4,
  SLAVE: 5,
});

export const RestartPolicyRestartCondition = /* @__PURE__ */ globalThis.Object.freeze({
  NONE: 0,
  ON_FAILURE: 1,
  ANY: 2,
});

export const UpdateConfigFailureAction = /* @__PURE__ */ globalThis.Object.freeze({
  PAUSE: 0,
  CONTINUE: 1,
  ROLLBACK: 2,
});

export const UpdateConfigUpdateOrder = /* @__PURE__ */ globalThis.Object.freeze({
  STOP_FIRST: 0,
  START_FIRST: 1,
});

export const PrivilegesSeccompOptsSeccompMode = /* @__PURE__ */ globalThis.Object.freeze({
  DEFAULT: 0,
  UNCONFINED: 1,
  CUSTOM: 2,
});

export const PrivilegesAppArmorOptsAppArmorMode = /* @__PURE__ */ globalThis.Object.freeze({
  DEFAULT: 0,
  DISABLED: 1,
});

export const OneOffVolumes = /* @__PURE__ */ globalThis.Object.freeze({
  READ_ONLY: 0,
  WRITABLE: 1,
  NONE: 2,
});

export const UpdateServiceRequestRollback = /* @__PURE__ */ globalThis.Object.freeze({
  NONE: 0,
  PREVIOUS: 1,
});

export const UpdateServiceRequestRegistryAuthFrom = /* @__PURE__ */ globalThis.Object.freeze({
  SPEC: 0,
  PREVIOUS_SPEC: 1,
});

export const StackCopyPhase = /* @__PURE__ */ globalThis.Object.freeze({
  CLONING: 0,
  RESTORING: 1,
  STARTING: 2,
  READY: 3,
  REMOVING: 4,
});

export const AdvanceStackCopyRequestStep = /* @__PURE__ */ globalThis.Object.freeze({
  LOAD: 0,
  LOADED: 1,
  FINISH: 2,
  REMOVE: 3,
});

export const RebuildPhase = /* @__PURE__ */ globalThis.Object.freeze({
  RESTORING: 0,
  STARTING: 1,
  FINISHED: 2,
});

export const RebuildVolumeOutcome = /* @__PURE__ */ globalThis.Object.freeze({
  DUE: 0,
  RESTORED: 1,
  KEPT: 2,
  DISPOSABLE: 3,
  LOST: 4,
  LEFT: 5,
  CARRIED: 6,
});

export const AdvanceRebuildRequestStep = /* @__PURE__ */ globalThis.Object.freeze({
  PLAN: 0,
  REPLACE: 1,
  IMAGE: 2,
  RECOVER: 3,
  START: 4,
  LOADED: 5,
  FINISH: 6,
  LOAD: 7,
});

export const DeploymentState = /* @__PURE__ */ globalThis.Object.freeze({
  RUNNING: 0,
  SUCCEEDED: 1,
  FAILED: 2,
  DETACHED: 3,
  INTERRUPTED: 4,
});

export const DeploymentPhase = /* @__PURE__ */ globalThis.Object.freeze({
  ROLLOUT: 0,
  WAITING: 1,
  FETCHING: 2,
  PLANNING: 3,
  BUILDING: 4,
  AWAITING_IMAGE: 5,
});

export const DeploymentEnding = /* @__PURE__ */ globalThis.Object.freeze({
  PLAIN: 0,
  REFUSED: 1,
  CANCELLED: 2,
  SUPERSEDED: 3,
  OVERRULED: 4,
});

export const ServiceRevisionCause = /* @__PURE__ */ globalThis.Object.freeze({
  UPDATE: 0,
  CREATE: 1,
  SCALE: 2,
  ROLLBACK: 3,
  AUTO_ROLLBACK: 4,
});

export const ServiceRevisionOutcome = /* @__PURE__ */ globalThis.Object.freeze({
  UNJUDGED: 0,
  WORKED: 1,
  FAILED: 2,
  ABORTED: 3,
  UNFINISHED: 4,
  OPEN: 5,
});

export const TaskVacancy = /* @__PURE__ */ globalThis.Object.freeze({
  NONE: 0,
  INHERITED: 1,
  NEW: 2,
});

export const AssignmentChangeAssignmentAction = /* @__PURE__ */ globalThis.Object.freeze({
  UPDATE: 0,
  REMOVE: 1,
});

export const NodeStatusState = /* @__PURE__ */ globalThis.Object.freeze({
  UNKNOWN: 0,
  DOWN: 1,
  READY: 2,
  DISCONNECTED: 3,
});

export const UpdateStatusUpdateState = /* @__PURE__ */ globalThis.Object.freeze({
  UNKNOWN: 0,
  UPDATING: 1,
  PAUSED: 2,
  COMPLETED: 3,
  ROLLBACK_STARTED: 4,
  ROLLBACK_PAUSED: 5,
  ROLLBACK_COMPLETED: 6,
});

export const VolumePublishStatusState = /* @__PURE__ */ globalThis.Object.freeze({
  PENDING_PUBLISH: 0,
  PUBLISHED: 1,
  PENDING_NODE_UNPUBLISH: 2,
  PENDING_UNPUBLISH: 3,
});

export const ReleaseStatusState = /* @__PURE__ */ globalThis.Object.freeze({
  HOLDING: 0,
  PROMOTED: 1,
  COMPLETED: 2,
  ABORTED: 3,
});

export const ReleaseVerdictResult = /* @__PURE__ */ globalThis.Object.freeze({
  UNDECIDED: 0,
  PASSING: 1,
  FAILED: 2,
});

export const RebalanceStatusState = /* @__PURE__ */ globalThis.Object.freeze({
  RUNNING: 0,
  COMPLETED: 1,
  FAILED: 2,
  CANCELLED: 3,
});

export const VolumePlaceState = /* @__PURE__ */ globalThis.Object.freeze({
  USED: 0,
  ASSIGNED: 1,
  UNUSED: 2,
  REMOVED: 3,
});

export const HostCertificateIssuer = /* @__PURE__ */ globalThis.Object.freeze({
  SWARM: 0,
  ACME: 1,
  SECRET: 2,
});

export const GitStatusState = /* @__PURE__ */ globalThis.Object.freeze({
  WAITING: 0,
  DEPLOYING: 1,
  DEPLOYED: 2,
  REFUSED: 3,
  FAILED: 4,
  PAUSED: 5,
  OVERRIDDEN: 6,
});

export const EndedLogins = /* @__PURE__ */ globalThis.Object.freeze({
  NOT_REPORTED: 0,
  ONLY_EXCLUDED: 1,
  WITHOUT_ADDRESS: 2,
  ALL_FOR_CLAIM: 3,
  ALL_FOR_LIMIT: 5,
});

export const StoreActionKind = /* @__PURE__ */ globalThis.Object.freeze({
  UNKNOWN: 0,
  STORE_ACTION_CREATE: 1,
  STORE_ACTION_UPDATE: 2,
  STORE_ACTION_REMOVE: 3,
});

export const SnapshotVersion = /* @__PURE__ */ globalThis.Object.freeze({
  V0: 0,
});

export const AssignmentsMessageType = /* @__PURE__ */ globalThis.Object.freeze({
  COMPLETE: 0,
  INCREMENTAL: 1,
});

export const HealthCheckResponseServingStatus = /* @__PURE__ */ globalThis.Object.freeze({
  UNKNOWN: 0,
  SERVING: 1,
  NOT_SERVING: 2,
});

export function createAdmittedImage(init) {
  return { repository: '', digest: '', key: '', imageIds: emptyList, tag: '', ...init };
}
export function writeAdmittedImage(m, w) {
  if (m.repository !== '') w.uint32(10).string(m.repository);
  if (m.digest !== '') w.uint32(18).string(m.digest);
  if (m.key !== '') w.uint32(26).string(m.key);
  if (m.imageIds !== emptyList) for (const v of m.imageIds) w.uint32(34).string(v);
  if (m.tag !== '') w.uint32(42).string(m.tag);
  return w;
}
export function readAdmittedImage(r, end) {
  const m = createAdmittedImage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.repository = r.string();
        break;
      }
      case 2: {
        m.digest = r.string();
        break;
      }
      case 3: {
        m.key = r.string();
        break;
      }
      case 4: {
        m.imageIds = withElement(m.imageIds, r.string());
        break;
      }
      case 5: {
        m.tag = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AdmittedImage = /* @__PURE__ */ messageType('docker.swarmkit.v1.AdmittedImage', createAdmittedImage, writeAdmittedImage, readAdmittedImage);

export function createCheckSignaturesRequest(init) {
  return { serviceId: '', ...init };
}
export function writeCheckSignaturesRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  return w;
}
export function readCheckSignaturesRequest(r, end) {
  const m = createCheckSignaturesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CheckSignaturesRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CheckSignaturesRequest', createCheckSignaturesRequest, writeCheckSignaturesRequest, readCheckSignaturesRequest);

export function createCheckSignaturesResponse(init) {
  return { warnings: emptyList, ...init };
}
export function writeCheckSignaturesResponse(m, w) {
  if (m.warnings !== emptyList) for (const v of m.warnings) w.uint32(10).string(v);
  return w;
}
export function readCheckSignaturesResponse(r, end) {
  const m = createCheckSignaturesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.warnings = withElement(m.warnings, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CheckSignaturesResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CheckSignaturesResponse', createCheckSignaturesResponse, writeCheckSignaturesResponse, readCheckSignaturesResponse);

export function createAlertMessage(init) {
  return { id: '', createdAt: undefined, begun: emptyList, ended: emptyList, lasting: emptyList, open: 0, isTest: false, ...init };
}
export function writeAlertMessage(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(18).fork()).ldelim();
  if (m.begun !== emptyList) for (const v of m.begun) writeProblem(v, w.uint32(26).fork()).ldelim();
  if (m.ended !== emptyList) for (const v of m.ended) writeProblem(v, w.uint32(34).fork()).ldelim();
  if (m.lasting !== emptyList) for (const v of m.lasting) writeProblem(v, w.uint32(42).fork()).ldelim();
  if (m.open !== 0) w.uint32(48).uint32(m.open);
  if (m.isTest !== false) w.uint32(56).bool(m.isTest);
  return w;
}
export function readAlertMessage(r, end) {
  const m = createAlertMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.begun = withElement(m.begun, readProblem(r, readEnd(r)));
        break;
      }
      case 4: {
        m.ended = withElement(m.ended, readProblem(r, readEnd(r)));
        break;
      }
      case 5: {
        m.lasting = withElement(m.lasting, readProblem(r, readEnd(r)));
        break;
      }
      case 6: {
        m.open = r.uint32();
        break;
      }
      case 7: {
        m.isTest = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AlertMessage = /* @__PURE__ */ messageType('docker.swarmkit.v1.AlertMessage', createAlertMessage, writeAlertMessage, readAlertMessage);

export function createAlertLedger(init) {
  return { announced: emptyList, pending: undefined, remindedAt: undefined, deliveredAt: undefined, critical: emptyList, ...init };
}
export function writeAlertLedger(m, w) {
  if (m.announced !== emptyList) for (const v of m.announced) writeProblem(v, w.uint32(10).fork()).ldelim();
  if (m.pending !== undefined) writeAlertMessage(m.pending, w.uint32(18).fork()).ldelim();
  if (m.remindedAt !== undefined) writeTimestamp(m.remindedAt, w.uint32(26).fork()).ldelim();
  if (m.deliveredAt !== undefined) writeTimestamp(m.deliveredAt, w.uint32(34).fork()).ldelim();
  if (m.critical !== emptyList) for (const v of m.critical) w.uint32(42).string(v);
  return w;
}
export function readAlertLedger(r, end) {
  const m = createAlertLedger();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.announced = withElement(m.announced, readProblem(r, readEnd(r)));
        break;
      }
      case 2: {
        m.pending = readAlertMessage(r, readEnd(r));
        break;
      }
      case 3: {
        m.remindedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.deliveredAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 5: {
        m.critical = withElement(m.critical, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AlertLedger = /* @__PURE__ */ messageType('docker.swarmkit.v1.AlertLedger', createAlertLedger, writeAlertLedger, readAlertLedger);

export function createAlertFailure(init) {
  return { since: undefined, reason: '', ...init };
}
export function writeAlertFailure(m, w) {
  if (m.since !== undefined) writeTimestamp(m.since, w.uint32(10).fork()).ldelim();
  if (m.reason !== '') w.uint32(18).string(m.reason);
  return w;
}
export function readAlertFailure(r, end) {
  const m = createAlertFailure();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.since = readTimestamp(r, readEnd(r));
        break;
      }
      case 2: {
        m.reason = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AlertFailure = /* @__PURE__ */ messageType('docker.swarmkit.v1.AlertFailure', createAlertFailure, writeAlertFailure, readAlertFailure);

export function createAlertMute(init) {
  return { scope: '', objectId: '', until: undefined, ...init };
}
export function writeAlertMute(m, w) {
  if (m.scope !== '') w.uint32(10).string(m.scope);
  if (m.objectId !== '') w.uint32(18).string(m.objectId);
  if (m.until !== undefined) writeTimestamp(m.until, w.uint32(26).fork()).ldelim();
  return w;
}
export function readAlertMute(r, end) {
  const m = createAlertMute();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.scope = r.string();
        break;
      }
      case 2: {
        m.objectId = r.string();
        break;
      }
      case 3: {
        m.until = readTimestamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AlertMute = /* @__PURE__ */ messageType('docker.swarmkit.v1.AlertMute', createAlertMute, writeAlertMute, readAlertMute);

export function createAlertDestination(init) {
  return { secret: '', format: '', failure: undefined, ...init };
}
export function writeAlertDestination(m, w) {
  if (m.secret !== '') w.uint32(10).string(m.secret);
  if (m.format !== '') w.uint32(18).string(m.format);
  if (m.failure !== undefined) writeAlertFailure(m.failure, w.uint32(26).fork()).ldelim();
  return w;
}
export function readAlertDestination(r, end) {
  const m = createAlertDestination();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.secret = r.string();
        break;
      }
      case 2: {
        m.format = r.string();
        break;
      }
      case 3: {
        m.failure = readAlertFailure(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AlertDestination = /* @__PURE__ */ messageType('docker.swarmkit.v1.AlertDestination', createAlertDestination, writeAlertDestination, readAlertDestination);

export function createAlert(init) {
  return { problem: undefined, state: '', ...init };
}
export function writeAlert(m, w) {
  if (m.problem !== undefined) writeProblem(m.problem, w.uint32(10).fork()).ldelim();
  if (m.state !== '') w.uint32(18).string(m.state);
  return w;
}
export function readAlert(r, end) {
  const m = createAlert();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.problem = readProblem(r, readEnd(r));
        break;
      }
      case 2: {
        m.state = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Alert = /* @__PURE__ */ messageType('docker.swarmkit.v1.Alert', createAlert, writeAlert, readAlert);

export function createListAlertsRequest(init) {
  return { ...init };
}
export function writeListAlertsRequest(m, w) {
  return w;
}
export function readListAlertsRequest(r, end) {
  const m = createListAlertsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListAlertsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListAlertsRequest', createListAlertsRequest, writeListAlertsRequest, readListAlertsRequest);

export function createListAlertsResponse(init) {
  return { receiver: undefined, heartbeat: undefined, deliveredAt: undefined, alerts: emptyList, mutes: emptyList, ...init };
}
export function writeListAlertsResponse(m, w) {
  if (m.receiver !== undefined) writeAlertDestination(m.receiver, w.uint32(10).fork()).ldelim();
  if (m.heartbeat !== undefined) writeAlertDestination(m.heartbeat, w.uint32(18).fork()).ldelim();
  if (m.deliveredAt !== undefined) writeTimestamp(m.deliveredAt, w.uint32(26).fork()).ldelim();
  if (m.alerts !== emptyList) for (const v of m.alerts) writeAlert(v, w.uint32(34).fork()).ldelim();
  if (m.mutes !== emptyList) for (const v of m.mutes) writeAlertMute(v, w.uint32(42).fork()).ldelim();
  return w;
}
export function readListAlertsResponse(r, end) {
  const m = createListAlertsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.receiver = readAlertDestination(r, readEnd(r));
        break;
      }
      case 2: {
        m.heartbeat = readAlertDestination(r, readEnd(r));
        break;
      }
      case 3: {
        m.deliveredAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.alerts = withElement(m.alerts, readAlert(r, readEnd(r)));
        break;
      }
      case 5: {
        m.mutes = withElement(m.mutes, readAlertMute(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListAlertsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListAlertsResponse', createListAlertsResponse, writeListAlertsResponse, readListAlertsResponse);

export function createTestAlertsRequest(init) {
  return { ...init };
}
export function writeTestAlertsRequest(m, w) {
  return w;
}
export function readTestAlertsRequest(r, end) {
  const m = createTestAlertsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TestAlertsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.TestAlertsRequest', createTestAlertsRequest, writeTestAlertsRequest, readTestAlertsRequest);

export function createTestAlertsResponse(init) {
  return { receiver: undefined, heartbeat: undefined, ...init };
}
export function writeTestAlertsResponse(m, w) {
  if (m.receiver !== undefined) writeAlertDestination(m.receiver, w.uint32(10).fork()).ldelim();
  if (m.heartbeat !== undefined) writeAlertDestination(m.heartbeat, w.uint32(18).fork()).ldelim();
  return w;
}
export function readTestAlertsResponse(r, end) {
  const m = createTestAlertsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.receiver = readAlertDestination(r, readEnd(r));
        break;
      }
      case 2: {
        m.heartbeat = readAlertDestination(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TestAlertsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.TestAlertsResponse', createTestAlertsResponse, writeTestAlertsResponse, readTestAlertsResponse);

export function createMuteAlertsRequest(init) {
  return { scope: '', duration: undefined, ...init };
}
export function writeMuteAlertsRequest(m, w) {
  if (m.scope !== '') w.uint32(10).string(m.scope);
  if (m.duration !== undefined) writeDuration(m.duration, w.uint32(18).fork()).ldelim();
  return w;
}
export function readMuteAlertsRequest(r, end) {
  const m = createMuteAlertsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.scope = r.string();
        break;
      }
      case 2: {
        m.duration = readDuration(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MuteAlertsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.MuteAlertsRequest', createMuteAlertsRequest, writeMuteAlertsRequest, readMuteAlertsRequest);

export function createMuteAlertsResponse(init) {
  return { mute: undefined, ...init };
}
export function writeMuteAlertsResponse(m, w) {
  if (m.mute !== undefined) writeAlertMute(m.mute, w.uint32(10).fork()).ldelim();
  return w;
}
export function readMuteAlertsResponse(r, end) {
  const m = createMuteAlertsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.mute = readAlertMute(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MuteAlertsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.MuteAlertsResponse', createMuteAlertsResponse, writeMuteAlertsResponse, readMuteAlertsResponse);

export function createProblem(init) {
  return { id: '', kind: '', severity: 0, objectType: '', objectName: '', nodeId: '', serviceId: '', stack: '', since: undefined, cause: '', remedy: '', command: '', rootId: '', calmMs: 0, isCalm: false, isOfCopy: false, calmSince: undefined, ...init };
}
export function writeProblem(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.kind !== '') w.uint32(18).string(m.kind);
  if (m.severity !== 0) w.uint32(24).int32(m.severity);
  if (m.objectType !== '') w.uint32(34).string(m.objectType);
  if (m.objectName !== '') w.uint32(42).string(m.objectName);
  if (m.nodeId !== '') w.uint32(50).string(m.nodeId);
  if (m.serviceId !== '') w.uint32(58).string(m.serviceId);
  if (m.stack !== '') w.uint32(66).string(m.stack);
  if (m.since !== undefined) writeTimestamp(m.since, w.uint32(74).fork()).ldelim();
  if (m.cause !== '') w.uint32(82).string(m.cause);
  if (m.remedy !== '') w.uint32(90).string(m.remedy);
  if (m.command !== '') w.uint32(98).string(m.command);
  if (m.rootId !== '') w.uint32(106).string(m.rootId);
  if (m.calmMs !== 0) w.uint32(112).uint32(m.calmMs);
  if (m.isCalm !== false) w.uint32(120).bool(m.isCalm);
  if (m.isOfCopy !== false) w.uint32(128).bool(m.isOfCopy);
  if (m.calmSince !== undefined) writeTimestamp(m.calmSince, w.uint32(138).fork()).ldelim();
  return w;
}
export function readProblem(r, end) {
  const m = createProblem();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.kind = r.string();
        break;
      }
      case 3: {
        m.severity = r.int32();
        break;
      }
      case 4: {
        m.objectType = r.string();
        break;
      }
      case 5: {
        m.objectName = r.string();
        break;
      }
      case 6: {
        m.nodeId = r.string();
        break;
      }
      case 7: {
        m.serviceId = r.string();
        break;
      }
      case 8: {
        m.stack = r.string();
        break;
      }
      case 9: {
        m.since = readTimestamp(r, readEnd(r));
        break;
      }
      case 10: {
        m.cause = r.string();
        break;
      }
      case 11: {
        m.remedy = r.string();
        break;
      }
      case 12: {
        m.command = r.string();
        break;
      }
      case 13: {
        m.rootId = r.string();
        break;
      }
      case 14: {
        m.calmMs = r.uint32();
        break;
      }
      case 15: {
        m.isCalm = r.bool();
        break;
      }
      case 16: {
        m.isOfCopy = r.bool();
        break;
      }
      case 17: {
        m.calmSince = readTimestamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Problem = /* @__PURE__ */ messageType('docker.swarmkit.v1.Problem', createProblem, writeProblem, readProblem);

export function createGetStatusRequest(init) {
  return { onlyProblems: false, ...init };
}
export function writeGetStatusRequest(m, w) {
  if (m.onlyProblems !== false) w.uint32(8).bool(m.onlyProblems);
  return w;
}
export function readGetStatusRequest(r, end) {
  const m = createGetStatusRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.onlyProblems = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetStatusRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetStatusRequest', createGetStatusRequest, writeGetStatusRequest, readGetStatusRequest);

export function createGetStatusResponse(init) {
  return { problems: emptyList, advice: emptyList, stacks: emptyList, nodes: 0, readyNodes: 0, managers: 0, reachableManagers: 0, floating: undefined, ...init };
}
export function writeGetStatusResponse(m, w) {
  if (m.problems !== emptyList) for (const v of m.problems) writeProblem(v, w.uint32(10).fork()).ldelim();
  if (m.advice !== emptyList) for (const v of m.advice) writeProblem(v, w.uint32(18).fork()).ldelim();
  if (m.stacks !== emptyList) for (const v of m.stacks) writeStackCounts(v, w.uint32(26).fork()).ldelim();
  if (m.nodes !== 0) w.uint32(32).uint32(m.nodes);
  if (m.readyNodes !== 0) w.uint32(40).uint32(m.readyNodes);
  if (m.managers !== 0) w.uint32(48).uint32(m.managers);
  if (m.reachableManagers !== 0) w.uint32(56).uint32(m.reachableManagers);
  if (m.floating !== undefined) writeFloatingStatus(m.floating, w.uint32(98).fork()).ldelim();
  return w;
}
export function readGetStatusResponse(r, end) {
  const m = createGetStatusResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.problems = withElement(m.problems, readProblem(r, readEnd(r)));
        break;
      }
      case 2: {
        m.advice = withElement(m.advice, readProblem(r, readEnd(r)));
        break;
      }
      case 3: {
        m.stacks = withElement(m.stacks, readStackCounts(r, readEnd(r)));
        break;
      }
      case 4: {
        m.nodes = r.uint32();
        break;
      }
      case 5: {
        m.readyNodes = r.uint32();
        break;
      }
      case 6: {
        m.managers = r.uint32();
        break;
      }
      case 7: {
        m.reachableManagers = r.uint32();
        break;
      }
      case 12: {
        m.floating = readFloatingStatus(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetStatusResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetStatusResponse', createGetStatusResponse, writeGetStatusResponse, readGetStatusResponse);

export function createFloatingStatus(init) {
  return { addresses: emptyList, job: '', routerId: 0, nodes: emptyList, isHolderUnknown: false, ...init };
}
export function writeFloatingStatus(m, w) {
  if (m.addresses !== emptyList) for (const v of m.addresses) w.uint32(10).string(v);
  if (m.job !== '') w.uint32(18).string(m.job);
  if (m.routerId !== 0) w.uint32(24).uint32(m.routerId);
  if (m.nodes !== emptyList) for (const v of m.nodes) writeFloatingNode(v, w.uint32(34).fork()).ldelim();
  if (m.isHolderUnknown !== false) w.uint32(40).bool(m.isHolderUnknown);
  return w;
}
export function readFloatingStatus(r, end) {
  const m = createFloatingStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.addresses = withElement(m.addresses, r.string());
        break;
      }
      case 2: {
        m.job = r.string();
        break;
      }
      case 3: {
        m.routerId = r.uint32();
        break;
      }
      case 4: {
        m.nodes = withElement(m.nodes, readFloatingNode(r, readEnd(r)));
        break;
      }
      case 5: {
        m.isHolderUnknown = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FloatingStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.FloatingStatus', createFloatingStatus, writeFloatingStatus, readFloatingStatus);

export function createFloatingNode(init) {
  return { nodeId: '', hostname: '', isHolder: false, exclusion: '', unfitness: '', ...init };
}
export function writeFloatingNode(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.hostname !== '') w.uint32(18).string(m.hostname);
  if (m.isHolder !== false) w.uint32(24).bool(m.isHolder);
  if (m.exclusion !== '') w.uint32(34).string(m.exclusion);
  if (m.unfitness !== '') w.uint32(42).string(m.unfitness);
  return w;
}
export function readFloatingNode(r, end) {
  const m = createFloatingNode();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.hostname = r.string();
        break;
      }
      case 3: {
        m.isHolder = r.bool();
        break;
      }
      case 4: {
        m.exclusion = r.string();
        break;
      }
      case 5: {
        m.unfitness = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FloatingNode = /* @__PURE__ */ messageType('docker.swarmkit.v1.FloatingNode', createFloatingNode, writeFloatingNode, readFloatingNode);

export function createStackCounts(init) {
  return { name: '', services: 0, runningTasks: 0, desiredTasks: 0, finishedTasks: 0, ...init };
}
export function writeStackCounts(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.services !== 0) w.uint32(16).uint32(m.services);
  if (m.runningTasks !== 0) writeUint64(w.uint32(24), m.runningTasks);
  if (m.desiredTasks !== 0) writeUint64(w.uint32(32), m.desiredTasks);
  if (m.finishedTasks !== 0) writeUint64(w.uint32(40), m.finishedTasks);
  return w;
}
export function readStackCounts(r, end) {
  const m = createStackCounts();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.services = r.uint32();
        break;
      }
      case 3: {
        m.runningTasks = readUint64(r);
        break;
      }
      case 4: {
        m.desiredTasks = readUint64(r);
        break;
      }
      case 5: {
        m.finishedTasks = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StackCounts = /* @__PURE__ */ messageType('docker.swarmkit.v1.StackCounts', createStackCounts, writeStackCounts, readStackCounts);

export function createGetForecastRequest(init) {
  return { node: '', ...init };
}
export function writeGetForecastRequest(m, w) {
  if (m.node !== '') w.uint32(10).string(m.node);
  return w;
}
export function readGetForecastRequest(r, end) {
  const m = createGetForecastRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.node = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetForecastRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetForecastRequest', createGetForecastRequest, writeGetForecastRequest, readGetForecastRequest);

export function createGetForecastResponse(init) {
  return { forecasts: emptyList, ...init };
}
export function writeGetForecastResponse(m, w) {
  if (m.forecasts !== emptyList) for (const v of m.forecasts) writeForecast(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetForecastResponse(r, end) {
  const m = createGetForecastResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.forecasts = withElement(m.forecasts, readForecast(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetForecastResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetForecastResponse', createGetForecastResponse, writeGetForecastResponse, readGetForecastResponse);

export function createForecast(init) {
  return { nodeId: '', hostname: '', effects: emptyList, ...init };
}
export function writeForecast(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.hostname !== '') w.uint32(18).string(m.hostname);
  if (m.effects !== emptyList) for (const v of m.effects) writeLossEffect(v, w.uint32(26).fork()).ldelim();
  return w;
}
export function readForecast(r, end) {
  const m = createForecast();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.hostname = r.string();
        break;
      }
      case 3: {
        m.effects = withElement(m.effects, readLossEffect(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Forecast = /* @__PURE__ */ messageType('docker.swarmkit.v1.Forecast', createForecast, writeForecast, readForecast);

export function createLossEffect(init) {
  return { objectType: '', objectName: '', serviceId: '', stack: '', outcome: 0, detail: '', replicas: 0, ...init };
}
export function writeLossEffect(m, w) {
  if (m.objectType !== '') w.uint32(10).string(m.objectType);
  if (m.objectName !== '') w.uint32(18).string(m.objectName);
  if (m.serviceId !== '') w.uint32(26).string(m.serviceId);
  if (m.stack !== '') w.uint32(34).string(m.stack);
  if (m.outcome !== 0) w.uint32(40).int32(m.outcome);
  if (m.detail !== '') w.uint32(50).string(m.detail);
  if (m.replicas !== 0) writeUint64(w.uint32(56), m.replicas);
  return w;
}
export function readLossEffect(r, end) {
  const m = createLossEffect();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.objectType = r.string();
        break;
      }
      case 2: {
        m.objectName = r.string();
        break;
      }
      case 3: {
        m.serviceId = r.string();
        break;
      }
      case 4: {
        m.stack = r.string();
        break;
      }
      case 5: {
        m.outcome = r.int32();
        break;
      }
      case 6: {
        m.detail = r.string();
        break;
      }
      case 7: {
        m.replicas = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LossEffect = /* @__PURE__ */ messageType('docker.swarmkit.v1.LossEffect', createLossEffect, writeLossEffect, readLossEffect);

export function createBackupTarget(init) {
  return { spec: undefined, repositoryId: '', createdAt: undefined, lastStateBackup: undefined, stateError: '', prunedAt: undefined, pruneError: '', lineage: '', stateDigest: '', ownersDigest: '', garbageSince: undefined, formerLineages: emptyList, checkedAt: undefined, checkError: '', damage: undefined, doubtedUntil: undefined, wantedCheck: undefined, checkCount: 0, unsavedImages: emptyList, restoredStateTime: undefined, missingVolumes: emptyList, ...init };
}
export function writeBackupTarget(m, w) {
  if (m.spec !== undefined) writeBackupTargetSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.repositoryId !== '') w.uint32(18).string(m.repositoryId);
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(26).fork()).ldelim();
  if (m.lastStateBackup !== undefined) writeBackup(m.lastStateBackup, w.uint32(34).fork()).ldelim();
  if (m.stateError !== '') w.uint32(42).string(m.stateError);
  if (m.prunedAt !== undefined) writeTimestamp(m.prunedAt, w.uint32(50).fork()).ldelim();
  if (m.pruneError !== '') w.uint32(58).string(m.pruneError);
  if (m.lineage !== '') w.uint32(66).string(m.lineage);
  if (m.stateDigest !== '') w.uint32(74).string(m.stateDigest);
  if (m.ownersDigest !== '') w.uint32(82).string(m.ownersDigest);
  if (m.garbageSince !== undefined) writeTimestamp(m.garbageSince, w.uint32(90).fork()).ldelim();
  if (m.formerLineages !== emptyList) for (const v of m.formerLineages) w.uint32(98).string(v);
  if (m.checkedAt !== undefined) writeTimestamp(m.checkedAt, w.uint32(106).fork()).ldelim();
  if (m.checkError !== '') w.uint32(114).string(m.checkError);
  if (m.damage !== undefined) writeTargetDamage(m.damage, w.uint32(122).fork()).ldelim();
  if (m.doubtedUntil !== undefined) writeTimestamp(m.doubtedUntil, w.uint32(130).fork()).ldelim();
  if (m.wantedCheck !== undefined) writeTargetCheck(m.wantedCheck, w.uint32(138).fork()).ldelim();
  if (m.checkCount !== 0) w.uint32(144).uint32(m.checkCount);
  if (m.unsavedImages !== emptyList) for (const v of m.unsavedImages) writeUnsavedImage(v, w.uint32(154).fork()).ldelim();
  if (m.restoredStateTime !== undefined) writeTimestamp(m.restoredStateTime, w.uint32(162).fork()).ldelim();
  if (m.missingVolumes !== emptyList) for (const v of m.missingVolumes) w.uint32(170).string(v);
  return w;
}
export function readBackupTarget(r, end) {
  const m = createBackupTarget();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readBackupTargetSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.repositoryId = r.string();
        break;
      }
      case 3: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.lastStateBackup = readBackup(r, readEnd(r));
        break;
      }
      case 5: {
        m.stateError = r.string();
        break;
      }
      case 6: {
        m.prunedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 7: {
        m.pruneError = r.string();
        break;
      }
      case 8: {
        m.lineage = r.string();
        break;
      }
      case 9: {
        m.stateDigest = r.string();
        break;
      }
      case 10: {
        m.ownersDigest = r.string();
        break;
      }
      case 11: {
        m.garbageSince = readTimestamp(r, readEnd(r));
        break;
      }
      case 12: {
        m.formerLineages = withElement(m.formerLineages, r.string());
        break;
      }
      case 13: {
        m.checkedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 14: {
        m.checkError = r.string();
        break;
      }
      case 15: {
        m.damage = readTargetDamage(r, readEnd(r));
        break;
      }
      case 16: {
        m.doubtedUntil = readTimestamp(r, readEnd(r));
        break;
      }
      case 17: {
        m.wantedCheck = readTargetCheck(r, readEnd(r));
        break;
      }
      case 18: {
        m.checkCount = r.uint32();
        break;
      }
      case 19: {
        m.unsavedImages = withElement(m.unsavedImages, readUnsavedImage(r, readEnd(r)));
        break;
      }
      case 20: {
        m.restoredStateTime = readTimestamp(r, readEnd(r));
        break;
      }
      case 21: {
        m.missingVolumes = withElement(m.missingVolumes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackupTarget = /* @__PURE__ */ messageType('docker.swarmkit.v1.BackupTarget', createBackupTarget, writeBackupTarget, readBackupTarget);

export function createUnsavedImage(init) {
  return { reference: '', error: '', needsLogin: false, ...init };
}
export function writeUnsavedImage(m, w) {
  if (m.reference !== '') w.uint32(10).string(m.reference);
  if (m.error !== '') w.uint32(18).string(m.error);
  if (m.needsLogin !== false) w.uint32(24).bool(m.needsLogin);
  return w;
}
export function readUnsavedImage(r, end) {
  const m = createUnsavedImage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.reference = r.string();
        break;
      }
      case 2: {
        m.error = r.string();
        break;
      }
      case 3: {
        m.needsLogin = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UnsavedImage = /* @__PURE__ */ messageType('docker.swarmkit.v1.UnsavedImage', createUnsavedImage, writeUnsavedImage, readUnsavedImage);

export function createSavedImage(init) {
  return { repositoryId: '', lineage: '', reference: '', platform: '', isBuilt: false, blobs: emptyMap, formerSnapshotIds: emptyList, savedAt: undefined, firstStateMs: 0, lastStateMs: 0, ...init };
}
export function writeSavedImage(m, w) {
  if (m.repositoryId !== '') w.uint32(10).string(m.repositoryId);
  if (m.lineage !== '') w.uint32(18).string(m.lineage);
  if (m.reference !== '') w.uint32(26).string(m.reference);
  if (m.platform !== '') w.uint32(34).string(m.platform);
  if (m.isBuilt !== false) w.uint32(40).bool(m.isBuilt);
  if (m.blobs !== emptyMap) for (const k of globalThis.Object.keys(m.blobs)) {
    w.uint32(50).fork().uint32(10).string(k);
    w.uint32(18).string(m.blobs[k]);
    w.ldelim();
  }
  if (m.formerSnapshotIds !== emptyList) for (const v of m.formerSnapshotIds) w.uint32(58).string(v);
  if (m.savedAt !== undefined) writeTimestamp(m.savedAt, w.uint32(66).fork()).ldelim();
  if (m.firstStateMs !== 0) writeUint64(w.uint32(72), m.firstStateMs);
  if (m.lastStateMs !== 0) writeUint64(w.uint32(80), m.lastStateMs);
  return w;
}
export function readSavedImage(r, end) {
  const m = createSavedImage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.repositoryId = r.string();
        break;
      }
      case 2: {
        m.lineage = r.string();
        break;
      }
      case 3: {
        m.reference = r.string();
        break;
      }
      case 4: {
        m.platform = r.string();
        break;
      }
      case 5: {
        m.isBuilt = r.bool();
        break;
      }
      case 6: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.blobs = withEntry(m.blobs, key, value);
        break;
      }
      case 7: {
        m.formerSnapshotIds = withElement(m.formerSnapshotIds, r.string());
        break;
      }
      case 8: {
        m.savedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 9: {
        m.firstStateMs = readUint64(r);
        break;
      }
      case 10: {
        m.lastStateMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SavedImage = /* @__PURE__ */ messageType('docker.swarmkit.v1.SavedImage', createSavedImage, writeSavedImage, readSavedImage);

export function createBackupOmission(init) {
  return { kind: 0, name: '', place: '', ...init };
}
export function writeBackupOmission(m, w) {
  if (m.kind !== 0) w.uint32(8).int32(m.kind);
  if (m.name !== '') w.uint32(18).string(m.name);
  if (m.place !== '') w.uint32(26).string(m.place);
  return w;
}
export function readBackupOmission(r, end) {
  const m = createBackupOmission();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.kind = r.int32();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      case 3: {
        m.place = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackupOmission = /* @__PURE__ */ messageType('docker.swarmkit.v1.BackupOmission', createBackupOmission, writeBackupOmission, readBackupOmission);

export function createTargetDamage(init) {
  return { kind: 0, detail: '', files: emptyList, backupIds: emptyList, ...init };
}
export function writeTargetDamage(m, w) {
  if (m.kind !== 0) w.uint32(8).int32(m.kind);
  if (m.detail !== '') w.uint32(18).string(m.detail);
  if (m.files !== emptyList) for (const v of m.files) w.uint32(26).string(v);
  if (m.backupIds !== emptyList) for (const v of m.backupIds) w.uint32(34).string(v);
  return w;
}
export function readTargetDamage(r, end) {
  const m = createTargetDamage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.kind = r.int32();
        break;
      }
      case 2: {
        m.detail = r.string();
        break;
      }
      case 3: {
        m.files = withElement(m.files, r.string());
        break;
      }
      case 4: {
        m.backupIds = withElement(m.backupIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TargetDamage = /* @__PURE__ */ messageType('docker.swarmkit.v1.TargetDamage', createTargetDamage, writeTargetDamage, readTargetDamage);

export function createTargetCheck(init) {
  return { readsAll: false, repairs: false, removeBackupIds: emptyList, ...init };
}
export function writeTargetCheck(m, w) {
  if (m.readsAll !== false) w.uint32(8).bool(m.readsAll);
  if (m.repairs !== false) w.uint32(16).bool(m.repairs);
  if (m.removeBackupIds !== emptyList) for (const v of m.removeBackupIds) w.uint32(26).string(v);
  return w;
}
export function readTargetCheck(r, end) {
  const m = createTargetCheck();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.readsAll = r.bool();
        break;
      }
      case 2: {
        m.repairs = r.bool();
        break;
      }
      case 3: {
        m.removeBackupIds = withElement(m.removeBackupIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TargetCheck = /* @__PURE__ */ messageType('docker.swarmkit.v1.TargetCheck', createTargetCheck, writeTargetCheck, readTargetCheck);

export function createCheckBackupTargetRequest(init) {
  return { name: '', check: undefined, ...init };
}
export function writeCheckBackupTargetRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.check !== undefined) writeTargetCheck(m.check, w.uint32(18).fork()).ldelim();
  return w;
}
export function readCheckBackupTargetRequest(r, end) {
  const m = createCheckBackupTargetRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.check = readTargetCheck(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CheckBackupTargetRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CheckBackupTargetRequest', createCheckBackupTargetRequest, writeCheckBackupTargetRequest, readCheckBackupTargetRequest);

export function createBackupTargetSpec(init) {
  return { name: '', url: '', passwordSecret: '', secret: '', schedule: '', keep: '', checkSchedule: '', ...init };
}
export function writeBackupTargetSpec(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.url !== '') w.uint32(18).string(m.url);
  if (m.passwordSecret !== '') w.uint32(26).string(m.passwordSecret);
  if (m.secret !== '') w.uint32(34).string(m.secret);
  if (m.schedule !== '') w.uint32(42).string(m.schedule);
  if (m.keep !== '') w.uint32(50).string(m.keep);
  if (m.checkSchedule !== '') w.uint32(58).string(m.checkSchedule);
  return w;
}
export function readBackupTargetSpec(r, end) {
  const m = createBackupTargetSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.url = r.string();
        break;
      }
      case 3: {
        m.passwordSecret = r.string();
        break;
      }
      case 4: {
        m.secret = r.string();
        break;
      }
      case 5: {
        m.schedule = r.string();
        break;
      }
      case 6: {
        m.keep = r.string();
        break;
      }
      case 7: {
        m.checkSchedule = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackupTargetSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.BackupTargetSpec', createBackupTargetSpec, writeBackupTargetSpec, readBackupTargetSpec);

export function createCreateBackupTargetRequest(init) {
  return { spec: undefined, ...init };
}
export function writeCreateBackupTargetRequest(m, w) {
  if (m.spec !== undefined) writeBackupTargetSpec(m.spec, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateBackupTargetRequest(r, end) {
  const m = createCreateBackupTargetRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readBackupTargetSpec(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateBackupTargetRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateBackupTargetRequest', createCreateBackupTargetRequest, writeCreateBackupTargetRequest, readCreateBackupTargetRequest);

export function createUpdateBackupTargetRequest(init) {
  return { spec: undefined, ...init };
}
export function writeUpdateBackupTargetRequest(m, w) {
  if (m.spec !== undefined) writeBackupTargetSpec(m.spec, w.uint32(10).fork()).ldelim();
  return w;
}
export function readUpdateBackupTargetRequest(r, end) {
  const m = createUpdateBackupTargetRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readBackupTargetSpec(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateBackupTargetRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateBackupTargetRequest', createUpdateBackupTargetRequest, writeUpdateBackupTargetRequest, readUpdateBackupTargetRequest);

export function createBackupTargetResponse(init) {
  return { target: undefined, isNew: false, warnings: emptyList, ...init };
}
export function writeBackupTargetResponse(m, w) {
  if (m.target !== undefined) writeBackupTarget(m.target, w.uint32(10).fork()).ldelim();
  if (m.isNew !== false) w.uint32(16).bool(m.isNew);
  if (m.warnings !== emptyList) for (const v of m.warnings) w.uint32(26).string(v);
  return w;
}
export function readBackupTargetResponse(r, end) {
  const m = createBackupTargetResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.target = readBackupTarget(r, readEnd(r));
        break;
      }
      case 2: {
        m.isNew = r.bool();
        break;
      }
      case 3: {
        m.warnings = withElement(m.warnings, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackupTargetResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.BackupTargetResponse', createBackupTargetResponse, writeBackupTargetResponse, readBackupTargetResponse);

export function createRemoveBackupTargetRequest(init) {
  return { name: '', ...init };
}
export function writeRemoveBackupTargetRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  return w;
}
export function readRemoveBackupTargetRequest(r, end) {
  const m = createRemoveBackupTargetRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveBackupTargetRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveBackupTargetRequest', createRemoveBackupTargetRequest, writeRemoveBackupTargetRequest, readRemoveBackupTargetRequest);

export function createRemoveBackupTargetResponse(init) {
  return { ...init };
}
export function writeRemoveBackupTargetResponse(m, w) {
  return w;
}
export function readRemoveBackupTargetResponse(r, end) {
  const m = createRemoveBackupTargetResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveBackupTargetResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveBackupTargetResponse', createRemoveBackupTargetResponse, writeRemoveBackupTargetResponse, readRemoveBackupTargetResponse);

export function createGetBackupStatusRequest(init) {
  return { all: false, ...init };
}
export function writeGetBackupStatusRequest(m, w) {
  if (m.all !== false) w.uint32(8).bool(m.all);
  return w;
}
export function readGetBackupStatusRequest(r, end) {
  const m = createGetBackupStatusRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.all = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetBackupStatusRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetBackupStatusRequest', createGetBackupStatusRequest, writeGetBackupStatusRequest, readGetBackupStatusRequest);

export function createBackupStatus(init) {
  return { targets: emptyList, volumes: emptyList, omissions: emptyList, conditions: emptyList, drills: emptyList, ...init };
}
export function writeBackupStatus(m, w) {
  if (m.targets !== emptyList) for (const v of m.targets) writeBackupTargetStatus(v, w.uint32(10).fork()).ldelim();
  if (m.volumes !== emptyList) for (const v of m.volumes) writeVolumeBackupStatus(v, w.uint32(18).fork()).ldelim();
  if (m.omissions !== emptyList) for (const v of m.omissions) writeBackupOmission(v, w.uint32(26).fork()).ldelim();
  if (m.conditions !== emptyList) for (const v of m.conditions) w.uint32(34).string(v);
  if (m.drills !== emptyList) for (const v of m.drills) writeDrillStatus(v, w.uint32(42).fork()).ldelim();
  return w;
}
export function readBackupStatus(r, end) {
  const m = createBackupStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.targets = withElement(m.targets, readBackupTargetStatus(r, readEnd(r)));
        break;
      }
      case 2: {
        m.volumes = withElement(m.volumes, readVolumeBackupStatus(r, readEnd(r)));
        break;
      }
      case 3: {
        m.omissions = withElement(m.omissions, readBackupOmission(r, readEnd(r)));
        break;
      }
      case 4: {
        m.conditions = withElement(m.conditions, r.string());
        break;
      }
      case 5: {
        m.drills = withElement(m.drills, readDrillStatus(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackupStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.BackupStatus', createBackupStatus, writeBackupStatus, readBackupStatus);

export function createBackupTargetStatus(init) {
  return { target: undefined, warning: '', ...init };
}
export function writeBackupTargetStatus(m, w) {
  if (m.target !== undefined) writeBackupTarget(m.target, w.uint32(10).fork()).ldelim();
  if (m.warning !== '') w.uint32(18).string(m.warning);
  return w;
}
export function readBackupTargetStatus(r, end) {
  const m = createBackupTargetStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.target = readBackupTarget(r, readEnd(r));
        break;
      }
      case 2: {
        m.warning = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackupTargetStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.BackupTargetStatus', createBackupTargetStatus, writeBackupTargetStatus, readBackupTargetStatus);

export function createVolumeBackupStatus(init) {
  return { volume: undefined, serviceName: '', target: '', schedule: '', nextAt: undefined, warning: '', state: 0, users: emptyList, together: emptyList, recovery: '', recoveryCondition: '', ...init };
}
export function writeVolumeBackupStatus(m, w) {
  if (m.volume !== undefined) writeTrackedVolume(m.volume, w.uint32(10).fork()).ldelim();
  if (m.serviceName !== '') w.uint32(18).string(m.serviceName);
  if (m.target !== '') w.uint32(26).string(m.target);
  if (m.schedule !== '') w.uint32(34).string(m.schedule);
  if (m.nextAt !== undefined) writeTimestamp(m.nextAt, w.uint32(42).fork()).ldelim();
  if (m.warning !== '') w.uint32(50).string(m.warning);
  if (m.state !== 0) w.uint32(56).int32(m.state);
  if (m.users !== emptyList) for (const v of m.users) writeVolumeBackupStatusUser(v, w.uint32(66).fork()).ldelim();
  if (m.together !== emptyList) for (const v of m.together) w.uint32(74).string(v);
  if (m.recovery !== '') w.uint32(9442).string(m.recovery);
  if (m.recoveryCondition !== '') w.uint32(9450).string(m.recoveryCondition);
  return w;
}
export function readVolumeBackupStatus(r, end) {
  const m = createVolumeBackupStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volume = readTrackedVolume(r, readEnd(r));
        break;
      }
      case 2: {
        m.serviceName = r.string();
        break;
      }
      case 3: {
        m.target = r.string();
        break;
      }
      case 4: {
        m.schedule = r.string();
        break;
      }
      case 5: {
        m.nextAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 6: {
        m.warning = r.string();
        break;
      }
      case 7: {
        m.state = r.int32();
        break;
      }
      case 8: {
        m.users = withElement(m.users, readVolumeBackupStatusUser(r, readEnd(r)));
        break;
      }
      case 9: {
        m.together = withElement(m.together, r.string());
        break;
      }
      case 1180: {
        m.recovery = r.string();
        break;
      }
      case 1181: {
        m.recoveryCondition = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeBackupStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeBackupStatus', createVolumeBackupStatus, writeVolumeBackupStatus, readVolumeBackupStatus);

export function createVolumeBackupStatusUser(init) {
  return { serviceId: '', serviceName: '', stack: '', ...init };
}
export function writeVolumeBackupStatusUser(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.serviceName !== '') w.uint32(18).string(m.serviceName);
  if (m.stack !== '') w.uint32(26).string(m.stack);
  return w;
}
export function readVolumeBackupStatusUser(r, end) {
  const m = createVolumeBackupStatusUser();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.serviceName = r.string();
        break;
      }
      case 3: {
        m.stack = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeBackupStatusUser = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeBackupStatus.User', createVolumeBackupStatusUser, writeVolumeBackupStatusUser, readVolumeBackupStatusUser);

export function createListBackupsRequest(init) {
  return { target: '', volumeName: '', ...init };
}
export function writeListBackupsRequest(m, w) {
  if (m.target !== '') w.uint32(10).string(m.target);
  if (m.volumeName !== '') w.uint32(18).string(m.volumeName);
  return w;
}
export function readListBackupsRequest(r, end) {
  const m = createListBackupsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.target = r.string();
        break;
      }
      case 2: {
        m.volumeName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListBackupsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListBackupsRequest', createListBackupsRequest, writeListBackupsRequest, readListBackupsRequest);

export function createListBackupsResponse(init) {
  return { backups: emptyList, warnings: emptyList, ...init };
}
export function writeListBackupsResponse(m, w) {
  if (m.backups !== emptyList) for (const v of m.backups) writeBackup(v, w.uint32(10).fork()).ldelim();
  if (m.warnings !== emptyList) for (const v of m.warnings) w.uint32(18).string(v);
  return w;
}
export function readListBackupsResponse(r, end) {
  const m = createListBackupsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.backups = withElement(m.backups, readBackup(r, readEnd(r)));
        break;
      }
      case 2: {
        m.warnings = withElement(m.warnings, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListBackupsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListBackupsResponse', createListBackupsResponse, writeListBackupsResponse, readListBackupsResponse);

export function createRunBackupRequest(init) {
  return { volumeName: '', node: '', target: '', ...init };
}
export function writeRunBackupRequest(m, w) {
  if (m.volumeName !== '') w.uint32(10).string(m.volumeName);
  if (m.node !== '') w.uint32(18).string(m.node);
  if (m.target !== '') w.uint32(26).string(m.target);
  return w;
}
export function readRunBackupRequest(r, end) {
  const m = createRunBackupRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volumeName = r.string();
        break;
      }
      case 2: {
        m.node = r.string();
        break;
      }
      case 3: {
        m.target = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RunBackupRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RunBackupRequest', createRunBackupRequest, writeRunBackupRequest, readRunBackupRequest);

export function createRunBackupResponse(init) {
  return { operations: emptyList, stateBackups: emptyList, errors: emptyList, unusedVolumes: emptyList, ...init };
}
export function writeRunBackupResponse(m, w) {
  if (m.operations !== emptyList) for (const v of m.operations) writeVolumeOperationStatus(v, w.uint32(10).fork()).ldelim();
  if (m.stateBackups !== emptyList) for (const v of m.stateBackups) writeBackup(v, w.uint32(18).fork()).ldelim();
  if (m.errors !== emptyList) for (const v of m.errors) w.uint32(26).string(v);
  if (m.unusedVolumes !== emptyList) for (const v of m.unusedVolumes) writeUnusedVolume(v, w.uint32(9522).fork()).ldelim();
  return w;
}
export function readRunBackupResponse(r, end) {
  const m = createRunBackupResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.operations = withElement(m.operations, readVolumeOperationStatus(r, readEnd(r)));
        break;
      }
      case 2: {
        m.stateBackups = withElement(m.stateBackups, readBackup(r, readEnd(r)));
        break;
      }
      case 3: {
        m.errors = withElement(m.errors, r.string());
        break;
      }
      case 1190: {
        m.unusedVolumes = withElement(m.unusedVolumes, readUnusedVolume(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RunBackupResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RunBackupResponse', createRunBackupResponse, writeRunBackupResponse, readRunBackupResponse);

export function createUnusedVolume(init) {
  return { name: '', nodeId: '', hostname: '', ...init };
}
export function writeUnusedVolume(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.nodeId !== '') w.uint32(18).string(m.nodeId);
  if (m.hostname !== '') w.uint32(26).string(m.hostname);
  return w;
}
export function readUnusedVolume(r, end) {
  const m = createUnusedVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.nodeId = r.string();
        break;
      }
      case 3: {
        m.hostname = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UnusedVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.UnusedVolume', createUnusedVolume, writeUnusedVolume, readUnusedVolume);

export function createRestoreBackupRequest(init) {
  return { volumeName: '', fromNode: '', toNode: '', at: undefined, backupId: '', target: '', isRecovery: false, allowsEmpty: false, isDryRun: false, includesGroup: false, newName: '', isInto: false, isForFiles: false, ...init };
}
export function writeRestoreBackupRequest(m, w) {
  if (m.volumeName !== '') w.uint32(10).string(m.volumeName);
  if (m.fromNode !== '') w.uint32(18).string(m.fromNode);
  if (m.toNode !== '') w.uint32(26).string(m.toNode);
  if (m.at !== undefined) writeTimestamp(m.at, w.uint32(34).fork()).ldelim();
  if (m.backupId !== '') w.uint32(42).string(m.backupId);
  if (m.target !== '') w.uint32(50).string(m.target);
  if (m.isRecovery !== false) w.uint32(56).bool(m.isRecovery);
  if (m.allowsEmpty !== false) w.uint32(64).bool(m.allowsEmpty);
  if (m.isDryRun !== false) w.uint32(72).bool(m.isDryRun);
  if (m.includesGroup !== false) w.uint32(80).bool(m.includesGroup);
  if (m.newName !== '') w.uint32(90).string(m.newName);
  if (m.isInto !== false) w.uint32(96).bool(m.isInto);
  if (m.isForFiles !== false) w.uint32(104).bool(m.isForFiles);
  return w;
}
export function readRestoreBackupRequest(r, end) {
  const m = createRestoreBackupRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volumeName = r.string();
        break;
      }
      case 2: {
        m.fromNode = r.string();
        break;
      }
      case 3: {
        m.toNode = r.string();
        break;
      }
      case 4: {
        m.at = readTimestamp(r, readEnd(r));
        break;
      }
      case 5: {
        m.backupId = r.string();
        break;
      }
      case 6: {
        m.target = r.string();
        break;
      }
      case 7: {
        m.isRecovery = r.bool();
        break;
      }
      case 8: {
        m.allowsEmpty = r.bool();
        break;
      }
      case 9: {
        m.isDryRun = r.bool();
        break;
      }
      case 10: {
        m.includesGroup = r.bool();
        break;
      }
      case 11: {
        m.newName = r.string();
        break;
      }
      case 12: {
        m.isInto = r.bool();
        break;
      }
      case 13: {
        m.isForFiles = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RestoreBackupRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RestoreBackupRequest', createRestoreBackupRequest, writeRestoreBackupRequest, readRestoreBackupRequest);

export function createGetBackupResponse(init) {
  return { backup: undefined, root: '', notes: emptyList, ...init };
}
export function writeGetBackupResponse(m, w) {
  if (m.backup !== undefined) writeBackup(m.backup, w.uint32(10).fork()).ldelim();
  if (m.root !== '') w.uint32(18).string(m.root);
  if (m.notes !== emptyList) for (const v of m.notes) w.uint32(26).string(v);
  return w;
}
export function readGetBackupResponse(r, end) {
  const m = createGetBackupResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.backup = readBackup(r, readEnd(r));
        break;
      }
      case 2: {
        m.root = r.string();
        break;
      }
      case 3: {
        m.notes = withElement(m.notes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetBackupResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetBackupResponse', createGetBackupResponse, writeGetBackupResponse, readGetBackupResponse);

export function createDrillStatus(init) {
  return { serviceName: '', stack: '', schedule: '', nextAt: undefined, passedAt: undefined, restoreMs: 0, dataAgeMs: 0, warning: '', copy: '', output: emptyList, ...init };
}
export function writeDrillStatus(m, w) {
  if (m.serviceName !== '') w.uint32(10).string(m.serviceName);
  if (m.stack !== '') w.uint32(18).string(m.stack);
  if (m.schedule !== '') w.uint32(26).string(m.schedule);
  if (m.nextAt !== undefined) writeTimestamp(m.nextAt, w.uint32(34).fork()).ldelim();
  if (m.passedAt !== undefined) writeTimestamp(m.passedAt, w.uint32(42).fork()).ldelim();
  if (m.restoreMs !== 0) writeUint64(w.uint32(48), m.restoreMs);
  if (m.dataAgeMs !== 0) writeUint64(w.uint32(56), m.dataAgeMs);
  if (m.warning !== '') w.uint32(66).string(m.warning);
  if (m.copy !== '') w.uint32(74).string(m.copy);
  if (m.output !== emptyList) for (const v of m.output) w.uint32(82).string(v);
  return w;
}
export function readDrillStatus(r, end) {
  const m = createDrillStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceName = r.string();
        break;
      }
      case 2: {
        m.stack = r.string();
        break;
      }
      case 3: {
        m.schedule = r.string();
        break;
      }
      case 4: {
        m.nextAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 5: {
        m.passedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 6: {
        m.restoreMs = readUint64(r);
        break;
      }
      case 7: {
        m.dataAgeMs = readUint64(r);
        break;
      }
      case 8: {
        m.warning = r.string();
        break;
      }
      case 9: {
        m.copy = r.string();
        break;
      }
      case 10: {
        m.output = withElement(m.output, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DrillStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.DrillStatus', createDrillStatus, writeDrillStatus, readDrillStatus);

export function createTrackedVolume(init) {
  return { id: '', name: '', nodeId: '', hostname: '', generation: 0, isAdopted: false, isRetired: false, formerCopies: emptyList, lastBackup: undefined, backupError: '', backupDueAt: undefined, createdAt: undefined, isReported: false, abandonedGeneration: 0, backupPeers: undefined, isBackupMissing: false, failedUploadIds: emptyList, twinNodeIds: emptyList, ...init };
}
export function writeTrackedVolume(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.name !== '') w.uint32(18).string(m.name);
  if (m.nodeId !== '') w.uint32(26).string(m.nodeId);
  if (m.hostname !== '') w.uint32(34).string(m.hostname);
  if (m.generation !== 0) writeUint64(w.uint32(40), m.generation);
  if (m.isAdopted !== false) w.uint32(48).bool(m.isAdopted);
  if (m.isRetired !== false) w.uint32(56).bool(m.isRetired);
  if (m.formerCopies !== emptyList) for (const v of m.formerCopies) writeFormerCopy(v, w.uint32(66).fork()).ldelim();
  if (m.lastBackup !== undefined) writeBackup(m.lastBackup, w.uint32(74).fork()).ldelim();
  if (m.backupError !== '') w.uint32(82).string(m.backupError);
  if (m.backupDueAt !== undefined) writeTimestamp(m.backupDueAt, w.uint32(90).fork()).ldelim();
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(98).fork()).ldelim();
  if (m.isReported !== false) w.uint32(104).bool(m.isReported);
  if (m.abandonedGeneration !== 0) writeUint64(w.uint32(112), m.abandonedGeneration);
  if (m.backupPeers !== undefined) writeBackupPeers(m.backupPeers, w.uint32(122).fork()).ldelim();
  if (m.isBackupMissing !== false) w.uint32(128).bool(m.isBackupMissing);
  if (m.failedUploadIds !== emptyList) for (const v of m.failedUploadIds) w.uint32(9042).string(v);
  if (m.twinNodeIds !== emptyList) for (const v of m.twinNodeIds) w.uint32(9522).string(v);
  return w;
}
export function readTrackedVolume(r, end) {
  const m = createTrackedVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      case 3: {
        m.nodeId = r.string();
        break;
      }
      case 4: {
        m.hostname = r.string();
        break;
      }
      case 5: {
        m.generation = readUint64(r);
        break;
      }
      case 6: {
        m.isAdopted = r.bool();
        break;
      }
      case 7: {
        m.isRetired = r.bool();
        break;
      }
      case 8: {
        m.formerCopies = withElement(m.formerCopies, readFormerCopy(r, readEnd(r)));
        break;
      }
      case 9: {
        m.lastBackup = readBackup(r, readEnd(r));
        break;
      }
      case 10: {
        m.backupError = r.string();
        break;
      }
      case 11: {
        m.backupDueAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 12: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 13: {
        m.isReported = r.bool();
        break;
      }
      case 14: {
        m.abandonedGeneration = readUint64(r);
        break;
      }
      case 15: {
        m.backupPeers = readBackupPeers(r, readEnd(r));
        break;
      }
      case 16: {
        m.isBackupMissing = r.bool();
        break;
      }
      case 1130: {
        m.failedUploadIds = withElement(m.failedUploadIds, r.string());
        break;
      }
      case 1190: {
        m.twinNodeIds = withElement(m.twinNodeIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TrackedVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.TrackedVolume', createTrackedVolume, writeTrackedVolume, readTrackedVolume);

export function createBackupPeers(init) {
  return { nodeIds: emptyList, ...init };
}
export function writeBackupPeers(m, w) {
  if (m.nodeIds !== emptyList) for (const v of m.nodeIds) w.uint32(10).string(v);
  return w;
}
export function readBackupPeers(r, end) {
  const m = createBackupPeers();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeIds = withElement(m.nodeIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackupPeers = /* @__PURE__ */ messageType('docker.swarmkit.v1.BackupPeers', createBackupPeers, writeBackupPeers, readBackupPeers);

export function createFormerCopy(init) {
  return { nodeId: '', generation: 0, asideName: '', expiresAt: undefined, lostWrites: undefined, ...init };
}
export function writeFormerCopy(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.generation !== 0) writeUint64(w.uint32(16), m.generation);
  if (m.asideName !== '') w.uint32(26).string(m.asideName);
  if (m.expiresAt !== undefined) writeTimestamp(m.expiresAt, w.uint32(34).fork()).ldelim();
  if (m.lostWrites !== undefined) writeLostWrites(m.lostWrites, w.uint32(42).fork()).ldelim();
  return w;
}
export function readFormerCopy(r, end) {
  const m = createFormerCopy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.generation = readUint64(r);
        break;
      }
      case 3: {
        m.asideName = r.string();
        break;
      }
      case 4: {
        m.expiresAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 5: {
        m.lostWrites = readLostWrites(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FormerCopy = /* @__PURE__ */ messageType('docker.swarmkit.v1.FormerCopy', createFormerCopy, writeFormerCopy, readFormerCopy);

export function createLostWrites(init) {
  return { backupTime: undefined, silentSince: undefined, serviceId: '', ...init };
}
export function writeLostWrites(m, w) {
  if (m.backupTime !== undefined) writeTimestamp(m.backupTime, w.uint32(10).fork()).ldelim();
  if (m.silentSince !== undefined) writeTimestamp(m.silentSince, w.uint32(18).fork()).ldelim();
  if (m.serviceId !== '') w.uint32(26).string(m.serviceId);
  return w;
}
export function readLostWrites(r, end) {
  const m = createLostWrites();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.backupTime = readTimestamp(r, readEnd(r));
        break;
      }
      case 2: {
        m.silentSince = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LostWrites = /* @__PURE__ */ messageType('docker.swarmkit.v1.LostWrites', createLostWrites, writeLostWrites, readLostWrites);

export function createNodeOutage(init) {
  return { nodeId: '', silentSince: undefined, notes: emptyMap, operationIds: emptyMap, ...init };
}
export function writeNodeOutage(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.silentSince !== undefined) writeTimestamp(m.silentSince, w.uint32(18).fork()).ldelim();
  if (m.notes !== emptyMap) for (const k of globalThis.Object.keys(m.notes)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.notes[k]);
    w.ldelim();
  }
  if (m.operationIds !== emptyMap) for (const k of globalThis.Object.keys(m.operationIds)) {
    w.uint32(34).fork().uint32(10).string(k);
    w.uint32(18).string(m.operationIds[k]);
    w.ldelim();
  }
  return w;
}
export function readNodeOutage(r, end) {
  const m = createNodeOutage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.silentSince = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.notes = withEntry(m.notes, key, value);
        break;
      }
      case 4: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.operationIds = withEntry(m.operationIds, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeOutage = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeOutage', createNodeOutage, writeNodeOutage, readNodeOutage);

export function createBackup(init) {
  return { id: '', target: '', time: undefined, volumeId: '', volumeName: '', hostname: '', operationId: '', sizeBytes: 0, order: 0, flaw: '', isOfUnusedVolume: false, ...init };
}
export function writeBackup(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.target !== '') w.uint32(18).string(m.target);
  if (m.time !== undefined) writeTimestamp(m.time, w.uint32(26).fork()).ldelim();
  if (m.volumeId !== '') w.uint32(34).string(m.volumeId);
  if (m.volumeName !== '') w.uint32(42).string(m.volumeName);
  if (m.hostname !== '') w.uint32(50).string(m.hostname);
  if (m.operationId !== '') w.uint32(58).string(m.operationId);
  if (m.sizeBytes !== 0) writeUint64(w.uint32(64), m.sizeBytes);
  if (m.order !== 0) writeUint64(w.uint32(72), m.order);
  if (m.flaw !== '') w.uint32(9042).string(m.flaw);
  if (m.isOfUnusedVolume !== false) w.uint32(9520).bool(m.isOfUnusedVolume);
  return w;
}
export function readBackup(r, end) {
  const m = createBackup();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.target = r.string();
        break;
      }
      case 3: {
        m.time = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.volumeId = r.string();
        break;
      }
      case 5: {
        m.volumeName = r.string();
        break;
      }
      case 6: {
        m.hostname = r.string();
        break;
      }
      case 7: {
        m.operationId = r.string();
        break;
      }
      case 8: {
        m.sizeBytes = readUint64(r);
        break;
      }
      case 9: {
        m.order = readUint64(r);
        break;
      }
      case 1130: {
        m.flaw = r.string();
        break;
      }
      case 1190: {
        m.isOfUnusedVolume = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Backup = /* @__PURE__ */ messageType('docker.swarmkit.v1.Backup', createBackup, writeBackup, readBackup);

export function createVolumeOperation(init) {
  return { id: '', kind: 0, phase: 0, volumes: emptyList, fromNodeId: '', fromHostname: '', toNodeId: '', toHostname: '', isRecovery: false, target: '', quiesce: '', before: '', error: '', isDrain: false, createdAt: undefined, endedAt: undefined, attempts: 0, notes: emptyList, capturedAt: undefined, stack: '', isCancelled: false, isManual: false, beforeService: '', copyId: '', ...init };
}
export function writeVolumeOperation(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.kind !== 0) w.uint32(16).int32(m.kind);
  if (m.phase !== 0) w.uint32(24).int32(m.phase);
  if (m.volumes !== emptyList) for (const v of m.volumes) writeOperationVolume(v, w.uint32(34).fork()).ldelim();
  if (m.fromNodeId !== '') w.uint32(42).string(m.fromNodeId);
  if (m.fromHostname !== '') w.uint32(50).string(m.fromHostname);
  if (m.toNodeId !== '') w.uint32(58).string(m.toNodeId);
  if (m.toHostname !== '') w.uint32(66).string(m.toHostname);
  if (m.isRecovery !== false) w.uint32(72).bool(m.isRecovery);
  if (m.target !== '') w.uint32(82).string(m.target);
  if (m.quiesce !== '') w.uint32(90).string(m.quiesce);
  if (m.before !== '') w.uint32(98).string(m.before);
  if (m.error !== '') w.uint32(106).string(m.error);
  if (m.isDrain !== false) w.uint32(112).bool(m.isDrain);
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(122).fork()).ldelim();
  if (m.endedAt !== undefined) writeTimestamp(m.endedAt, w.uint32(130).fork()).ldelim();
  if (m.attempts !== 0) w.uint32(136).uint32(m.attempts);
  if (m.notes !== emptyList) for (const v of m.notes) w.uint32(146).string(v);
  if (m.capturedAt !== undefined) writeTimestamp(m.capturedAt, w.uint32(154).fork()).ldelim();
  if (m.stack !== '') w.uint32(162).string(m.stack);
  if (m.isCancelled !== false) w.uint32(168).bool(m.isCancelled);
  if (m.isManual !== false) w.uint32(9040).bool(m.isManual);
  if (m.beforeService !== '') w.uint32(9050).string(m.beforeService);
  if (m.copyId !== '') w.uint32(9682).string(m.copyId);
  return w;
}
export function readVolumeOperation(r, end) {
  const m = createVolumeOperation();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.kind = r.int32();
        break;
      }
      case 3: {
        m.phase = r.int32();
        break;
      }
      case 4: {
        m.volumes = withElement(m.volumes, readOperationVolume(r, readEnd(r)));
        break;
      }
      case 5: {
        m.fromNodeId = r.string();
        break;
      }
      case 6: {
        m.fromHostname = r.string();
        break;
      }
      case 7: {
        m.toNodeId = r.string();
        break;
      }
      case 8: {
        m.toHostname = r.string();
        break;
      }
      case 9: {
        m.isRecovery = r.bool();
        break;
      }
      case 10: {
        m.target = r.string();
        break;
      }
      case 11: {
        m.quiesce = r.string();
        break;
      }
      case 12: {
        m.before = r.string();
        break;
      }
      case 13: {
        m.error = r.string();
        break;
      }
      case 14: {
        m.isDrain = r.bool();
        break;
      }
      case 15: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 16: {
        m.endedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 17: {
        m.attempts = r.uint32();
        break;
      }
      case 18: {
        m.notes = withElement(m.notes, r.string());
        break;
      }
      case 19: {
        m.capturedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 20: {
        m.stack = r.string();
        break;
      }
      case 21: {
        m.isCancelled = r.bool();
        break;
      }
      case 1130: {
        m.isManual = r.bool();
        break;
      }
      case 1131: {
        m.beforeService = r.string();
        break;
      }
      case 1210: {
        m.copyId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeOperation = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeOperation', createVolumeOperation, writeVolumeOperation, readVolumeOperation);

export function createOperationVolume(init) {
  return { id: '', name: '', generation: 0, backup: undefined, presentId: '', presentGeneration: 0, lostWrites: undefined, ...init };
}
export function writeOperationVolume(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.name !== '') w.uint32(18).string(m.name);
  if (m.generation !== 0) writeUint64(w.uint32(24), m.generation);
  if (m.backup !== undefined) writeBackup(m.backup, w.uint32(34).fork()).ldelim();
  if (m.presentId !== '') w.uint32(42).string(m.presentId);
  if (m.presentGeneration !== 0) writeUint64(w.uint32(48), m.presentGeneration);
  if (m.lostWrites !== undefined) writeLostWrites(m.lostWrites, w.uint32(58).fork()).ldelim();
  return w;
}
export function readOperationVolume(r, end) {
  const m = createOperationVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      case 3: {
        m.generation = readUint64(r);
        break;
      }
      case 4: {
        m.backup = readBackup(r, readEnd(r));
        break;
      }
      case 5: {
        m.presentId = r.string();
        break;
      }
      case 6: {
        m.presentGeneration = readUint64(r);
        break;
      }
      case 7: {
        m.lostWrites = readLostWrites(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const OperationVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.OperationVolume', createOperationVolume, writeOperationVolume, readOperationVolume);

export function createVolumeOperationStatus(init) {
  return { operation: undefined, message: '', doneBytes: 0, totalBytes: 0, ...init };
}
export function writeVolumeOperationStatus(m, w) {
  if (m.operation !== undefined) writeVolumeOperation(m.operation, w.uint32(10).fork()).ldelim();
  if (m.message !== '') w.uint32(18).string(m.message);
  if (m.doneBytes !== 0) writeUint64(w.uint32(24), m.doneBytes);
  if (m.totalBytes !== 0) writeUint64(w.uint32(32), m.totalBytes);
  return w;
}
export function readVolumeOperationStatus(r, end) {
  const m = createVolumeOperationStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.operation = readVolumeOperation(r, readEnd(r));
        break;
      }
      case 2: {
        m.message = r.string();
        break;
      }
      case 3: {
        m.doneBytes = readUint64(r);
        break;
      }
      case 4: {
        m.totalBytes = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeOperationStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeOperationStatus', createVolumeOperationStatus, writeVolumeOperationStatus, readVolumeOperationStatus);

export function createMoveVolumeRequest(init) {
  return { name: '', fromNode: '', toNode: '', ...init };
}
export function writeMoveVolumeRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.fromNode !== '') w.uint32(18).string(m.fromNode);
  if (m.toNode !== '') w.uint32(26).string(m.toNode);
  return w;
}
export function readMoveVolumeRequest(r, end) {
  const m = createMoveVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.fromNode = r.string();
        break;
      }
      case 3: {
        m.toNode = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MoveVolumeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.MoveVolumeRequest', createMoveVolumeRequest, writeMoveVolumeRequest, readMoveVolumeRequest);

export function createGetVolumeOperationRequest(init) {
  return { id: '', ...init };
}
export function writeGetVolumeOperationRequest(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  return w;
}
export function readGetVolumeOperationRequest(r, end) {
  const m = createGetVolumeOperationRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetVolumeOperationRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetVolumeOperationRequest', createGetVolumeOperationRequest, writeGetVolumeOperationRequest, readGetVolumeOperationRequest);

export function createListVolumeOperationsRequest(init) {
  return { ...init };
}
export function writeListVolumeOperationsRequest(m, w) {
  return w;
}
export function readListVolumeOperationsRequest(r, end) {
  const m = createListVolumeOperationsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListVolumeOperationsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListVolumeOperationsRequest', createListVolumeOperationsRequest, writeListVolumeOperationsRequest, readListVolumeOperationsRequest);

export function createListVolumeOperationsResponse(init) {
  return { operations: emptyList, ...init };
}
export function writeListVolumeOperationsResponse(m, w) {
  if (m.operations !== emptyList) for (const v of m.operations) writeVolumeOperationStatus(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListVolumeOperationsResponse(r, end) {
  const m = createListVolumeOperationsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.operations = withElement(m.operations, readVolumeOperationStatus(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListVolumeOperationsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListVolumeOperationsResponse', createListVolumeOperationsResponse, writeListVolumeOperationsResponse, readListVolumeOperationsResponse);

export function createCancelVolumeOperationRequest(init) {
  return { id: '', ...init };
}
export function writeCancelVolumeOperationRequest(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  return w;
}
export function readCancelVolumeOperationRequest(r, end) {
  const m = createCancelVolumeOperationRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CancelVolumeOperationRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CancelVolumeOperationRequest', createCancelVolumeOperationRequest, writeCancelVolumeOperationRequest, readCancelVolumeOperationRequest);

export function createGetNodeDrainRequest(init) {
  return { nodeId: '', ...init };
}
export function writeGetNodeDrainRequest(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  return w;
}
export function readGetNodeDrainRequest(r, end) {
  const m = createGetNodeDrainRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetNodeDrainRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetNodeDrainRequest', createGetNodeDrainRequest, writeGetNodeDrainRequest, readGetNodeDrainRequest);

export function createNodeDrain(init) {
  return { tasksLeft: 0, volumes: emptyList, tasksKept: 0, leavingTasks: emptyList, warnings: emptyList, ...init };
}
export function writeNodeDrain(m, w) {
  if (m.tasksLeft !== 0) w.uint32(8).uint32(m.tasksLeft);
  if (m.volumes !== emptyList) for (const v of m.volumes) writeDrainedVolume(v, w.uint32(18).fork()).ldelim();
  if (m.tasksKept !== 0) w.uint32(8880).uint32(m.tasksKept);
  if (m.leavingTasks !== emptyList) for (const v of m.leavingTasks) writeLeavingTask(v, w.uint32(8890).fork()).ldelim();
  if (m.warnings !== emptyList) for (const v of m.warnings) w.uint32(9522).string(v);
  return w;
}
export function readNodeDrain(r, end) {
  const m = createNodeDrain();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.tasksLeft = r.uint32();
        break;
      }
      case 2: {
        m.volumes = withElement(m.volumes, readDrainedVolume(r, readEnd(r)));
        break;
      }
      case 1110: {
        m.tasksKept = r.uint32();
        break;
      }
      case 1111: {
        m.leavingTasks = withElement(m.leavingTasks, readLeavingTask(r, readEnd(r)));
        break;
      }
      case 1190: {
        m.warnings = withElement(m.warnings, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeDrain = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeDrain', createNodeDrain, writeNodeDrain, readNodeDrain);

export function createLeavingTask(init) {
  return { serviceId: '', serviceName: '', slot: 0, problem: '', isStuck: false, isStopping: false, stopMsMax: 0, folder: '', ...init };
}
export function writeLeavingTask(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.serviceName !== '') w.uint32(18).string(m.serviceName);
  if (m.slot !== 0) writeUint64(w.uint32(24), m.slot);
  if (m.problem !== '') w.uint32(34).string(m.problem);
  if (m.isStuck !== false) w.uint32(40).bool(m.isStuck);
  if (m.isStopping !== false) w.uint32(48).bool(m.isStopping);
  if (m.stopMsMax !== 0) writeUint64(w.uint32(56), m.stopMsMax);
  if (m.folder !== '') w.uint32(66).string(m.folder);
  return w;
}
export function readLeavingTask(r, end) {
  const m = createLeavingTask();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.serviceName = r.string();
        break;
      }
      case 3: {
        m.slot = readUint64(r);
        break;
      }
      case 4: {
        m.problem = r.string();
        break;
      }
      case 5: {
        m.isStuck = r.bool();
        break;
      }
      case 6: {
        m.isStopping = r.bool();
        break;
      }
      case 7: {
        m.stopMsMax = readUint64(r);
        break;
      }
      case 8: {
        m.folder = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LeavingTask = /* @__PURE__ */ messageType('docker.swarmkit.v1.LeavingTask', createLeavingTask, writeLeavingTask, readLeavingTask);

export function createDrainedVolume(init) {
  return { name: '', move: undefined, refusal: '', isNeeded: false, ...init };
}
export function writeDrainedVolume(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.move !== undefined) writeVolumeOperationStatus(m.move, w.uint32(18).fork()).ldelim();
  if (m.refusal !== '') w.uint32(26).string(m.refusal);
  if (m.isNeeded !== false) w.uint32(32).bool(m.isNeeded);
  return w;
}
export function readDrainedVolume(r, end) {
  const m = createDrainedVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.move = readVolumeOperationStatus(r, readEnd(r));
        break;
      }
      case 3: {
        m.refusal = r.string();
        break;
      }
      case 4: {
        m.isNeeded = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DrainedVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.DrainedVolume', createDrainedVolume, writeDrainedVolume, readDrainedVolume);

export function createGetRootCACertificateRequest(init) {
  return { ...init };
}
export function writeGetRootCACertificateRequest(m, w) {
  return w;
}
export function readGetRootCACertificateRequest(r, end) {
  const m = createGetRootCACertificateRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetRootCACertificateRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetRootCACertificateRequest', createGetRootCACertificateRequest, writeGetRootCACertificateRequest, readGetRootCACertificateRequest);

export function createGetRootCACertificateResponse(init) {
  return { certificate: emptyBytes, ...init };
}
export function writeGetRootCACertificateResponse(m, w) {
  if (m.certificate.length > 0) w.uint32(10).bytes(m.certificate);
  return w;
}
export function readGetRootCACertificateResponse(r, end) {
  const m = createGetRootCACertificateResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.certificate = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetRootCACertificateResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetRootCACertificateResponse', createGetRootCACertificateResponse, writeGetRootCACertificateResponse, readGetRootCACertificateResponse);

export function createGetUnlockKeyRequest(init) {
  return { ...init };
}
export function writeGetUnlockKeyRequest(m, w) {
  return w;
}
export function readGetUnlockKeyRequest(r, end) {
  const m = createGetUnlockKeyRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetUnlockKeyRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetUnlockKeyRequest', createGetUnlockKeyRequest, writeGetUnlockKeyRequest, readGetUnlockKeyRequest);

export function createGetUnlockKeyResponse(init) {
  return { unlockKey: emptyBytes, version: undefined, ...init };
}
export function writeGetUnlockKeyResponse(m, w) {
  if (m.unlockKey.length > 0) w.uint32(10).bytes(m.unlockKey);
  if (m.version !== undefined) writeVersion(m.version, w.uint32(18).fork()).ldelim();
  return w;
}
export function readGetUnlockKeyResponse(r, end) {
  const m = createGetUnlockKeyResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.unlockKey = readBytes(r);
        break;
      }
      case 2: {
        m.version = readVersion(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetUnlockKeyResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetUnlockKeyResponse', createGetUnlockKeyResponse, writeGetUnlockKeyResponse, readGetUnlockKeyResponse);

export function createIssueNodeCertificateRequest(init) {
  return { role: 0, csr: emptyBytes, token: '', availability: 0, hostNetworks: emptyList, abilities: undefined, dialedAddr: '', dataPathAddr: '', ...init };
}
export function writeIssueNodeCertificateRequest(m, w) {
  if (m.role !== 0) w.uint32(8).int32(m.role);
  if (m.csr.length > 0) w.uint32(18).bytes(m.csr);
  if (m.token !== '') w.uint32(26).string(m.token);
  if (m.availability !== 0) w.uint32(32).int32(m.availability);
  if (m.hostNetworks !== emptyList) for (const v of m.hostNetworks) w.uint32(8002).string(v);
  if (m.abilities !== undefined) writeJoinRequest(m.abilities, w.uint32(8010).fork()).ldelim();
  if (m.dialedAddr !== '') w.uint32(8018).string(m.dialedAddr);
  if (m.dataPathAddr !== '') w.uint32(8026).string(m.dataPathAddr);
  return w;
}
export function readIssueNodeCertificateRequest(r, end) {
  const m = createIssueNodeCertificateRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.role = r.int32();
        break;
      }
      case 2: {
        m.csr = readBytes(r);
        break;
      }
      case 3: {
        m.token = r.string();
        break;
      }
      case 4: {
        m.availability = r.int32();
        break;
      }
      case 1000: {
        m.hostNetworks = withElement(m.hostNetworks, r.string());
        break;
      }
      case 1001: {
        m.abilities = readJoinRequest(r, readEnd(r));
        break;
      }
      case 1002: {
        m.dialedAddr = r.string();
        break;
      }
      case 1003: {
        m.dataPathAddr = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const IssueNodeCertificateRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.IssueNodeCertificateRequest', createIssueNodeCertificateRequest, writeIssueNodeCertificateRequest, readIssueNodeCertificateRequest);

export function createIssueNodeCertificateResponse(init) {
  return { nodeId: '', nodeMembership: 0, warnings: emptyList, isRehearsal: false, callerAddr: '', mustEncrypt: false, ...init };
}
export function writeIssueNodeCertificateResponse(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.nodeMembership !== 0) w.uint32(16).int32(m.nodeMembership);
  if (m.warnings !== emptyList) for (const v of m.warnings) w.uint32(8002).string(v);
  if (m.isRehearsal !== false) w.uint32(8008).bool(m.isRehearsal);
  if (m.callerAddr !== '') w.uint32(8018).string(m.callerAddr);
  if (m.mustEncrypt !== false) w.uint32(8024).bool(m.mustEncrypt);
  return w;
}
export function readIssueNodeCertificateResponse(r, end) {
  const m = createIssueNodeCertificateResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.nodeMembership = r.int32();
        break;
      }
      case 1000: {
        m.warnings = withElement(m.warnings, r.string());
        break;
      }
      case 1001: {
        m.isRehearsal = r.bool();
        break;
      }
      case 1002: {
        m.callerAddr = r.string();
        break;
      }
      case 1003: {
        m.mustEncrypt = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const IssueNodeCertificateResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.IssueNodeCertificateResponse', createIssueNodeCertificateResponse, writeIssueNodeCertificateResponse, readIssueNodeCertificateResponse);

export function createNodeCertificateStatusRequest(init) {
  return { nodeId: '', ...init };
}
export function writeNodeCertificateStatusRequest(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  return w;
}
export function readNodeCertificateStatusRequest(r, end) {
  const m = createNodeCertificateStatusRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeCertificateStatusRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeCertificateStatusRequest', createNodeCertificateStatusRequest, writeNodeCertificateStatusRequest, readNodeCertificateStatusRequest);

export function createNodeCertificateStatusResponse(init) {
  return { status: undefined, certificate: undefined, ...init };
}
export function writeNodeCertificateStatusResponse(m, w) {
  if (m.status !== undefined) writeIssuanceStatus(m.status, w.uint32(10).fork()).ldelim();
  if (m.certificate !== undefined) writeCertificate(m.certificate, w.uint32(18).fork()).ldelim();
  return w;
}
export function readNodeCertificateStatusResponse(r, end) {
  const m = createNodeCertificateStatusResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.status = readIssuanceStatus(r, readEnd(r));
        break;
      }
      case 2: {
        m.certificate = readCertificate(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeCertificateStatusResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeCertificateStatusResponse', createNodeCertificateStatusResponse, writeNodeCertificateStatusResponse, readNodeCertificateStatusResponse);

export function createProcessRaftMessageRequest(init) {
  return { message: undefined, ...init };
}
export function writeProcessRaftMessageRequest(m, w) {
  if (m.message !== undefined) writeMessage(m.message, w.uint32(10).fork()).ldelim();
  return w;
}
export function readProcessRaftMessageRequest(r, end) {
  const m = createProcessRaftMessageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.message = readMessage(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ProcessRaftMessageRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ProcessRaftMessageRequest', createProcessRaftMessageRequest, writeProcessRaftMessageRequest, readProcessRaftMessageRequest);

export function createProcessRaftMessageResponse(init) {
  return { ...init };
}
export function writeProcessRaftMessageResponse(m, w) {
  return w;
}
export function readProcessRaftMessageResponse(r, end) {
  const m = createProcessRaftMessageResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ProcessRaftMessageResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ProcessRaftMessageResponse', createProcessRaftMessageResponse, writeProcessRaftMessageResponse, readProcessRaftMessageResponse);

export function createStreamRaftMessageRequest(init) {
  return { message: undefined, ...init };
}
export function writeStreamRaftMessageRequest(m, w) {
  if (m.message !== undefined) writeMessage(m.message, w.uint32(10).fork()).ldelim();
  return w;
}
export function readStreamRaftMessageRequest(r, end) {
  const m = createStreamRaftMessageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.message = readMessage(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StreamRaftMessageRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.StreamRaftMessageRequest', createStreamRaftMessageRequest, writeStreamRaftMessageRequest, readStreamRaftMessageRequest);

export function createStreamRaftMessageResponse(init) {
  return { ...init };
}
export function writeStreamRaftMessageResponse(m, w) {
  return w;
}
export function readStreamRaftMessageResponse(r, end) {
  const m = createStreamRaftMessageResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StreamRaftMessageResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.StreamRaftMessageResponse', createStreamRaftMessageResponse, writeStreamRaftMessageResponse, readStreamRaftMessageResponse);

export function createResolveAddressRequest(init) {
  return { raftId: 0, ...init };
}
export function writeResolveAddressRequest(m, w) {
  if (m.raftId !== 0) writeUint64(w.uint32(8), m.raftId);
  return w;
}
export function readResolveAddressRequest(r, end) {
  const m = createResolveAddressRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.raftId = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ResolveAddressRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ResolveAddressRequest', createResolveAddressRequest, writeResolveAddressRequest, readResolveAddressRequest);

export function createResolveAddressResponse(init) {
  return { addr: '', ...init };
}
export function writeResolveAddressResponse(m, w) {
  if (m.addr !== '') w.uint32(10).string(m.addr);
  return w;
}
export function readResolveAddressResponse(r, end) {
  const m = createResolveAddressResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.addr = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ResolveAddressResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ResolveAddressResponse', createResolveAddressResponse, writeResolveAddressResponse, readResolveAddressResponse);

export function createJoinRequest(init) {
  return { addr: '', level: 0, ...init };
}
export function writeJoinRequest(m, w) {
  if (m.addr !== '') w.uint32(10).string(m.addr);
  if (m.level !== 0) w.uint32(8032).uint32(m.level);
  return w;
}
export function readJoinRequest(r, end) {
  const m = createJoinRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.addr = r.string();
        break;
      }
      case 1004: {
        m.level = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const JoinRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.JoinRequest', createJoinRequest, writeJoinRequest, readJoinRequest);

export function createJoinResponse(init) {
  return { raftId: 0, members: emptyList, removedMembers: emptyList, ...init };
}
export function writeJoinResponse(m, w) {
  if (m.raftId !== 0) writeUint64(w.uint32(8), m.raftId);
  if (m.members !== emptyList) for (const v of m.members) writeRaftMember(v, w.uint32(18).fork()).ldelim();
  if (m.removedMembers.length > 0) {
    w.uint32(26).fork();
    for (const v of m.removedMembers) writeUint64(w, v);
    w.ldelim();
  }
  return w;
}
export function readJoinResponse(r, end) {
  const m = createJoinResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.raftId = readUint64(r);
        break;
      }
      case 2: {
        m.members = withElement(m.members, readRaftMember(r, readEnd(r)));
        break;
      }
      case 3: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.removedMembers = withElement(m.removedMembers, readUint64(r));
        } else m.removedMembers = withElement(m.removedMembers, readUint64(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const JoinResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.JoinResponse', createJoinResponse, writeJoinResponse, readJoinResponse);

export function createLeaveRequest(init) {
  return { node: undefined, ...init };
}
export function writeLeaveRequest(m, w) {
  if (m.node !== undefined) writeRaftMember(m.node, w.uint32(10).fork()).ldelim();
  return w;
}
export function readLeaveRequest(r, end) {
  const m = createLeaveRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.node = readRaftMember(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LeaveRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.LeaveRequest', createLeaveRequest, writeLeaveRequest, readLeaveRequest);

export function createLeaveResponse(init) {
  return { ...init };
}
export function writeLeaveResponse(m, w) {
  return w;
}
export function readLeaveResponse(r, end) {
  const m = createLeaveResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LeaveResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.LeaveResponse', createLeaveResponse, writeLeaveResponse, readLeaveResponse);

export function createLogContext(init) {
  return { serviceId: '', nodeId: '', taskId: '', ...init };
}
export function writeLogContext(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.nodeId !== '') w.uint32(18).string(m.nodeId);
  if (m.taskId !== '') w.uint32(26).string(m.taskId);
  return w;
}
export function readLogContext(r, end) {
  const m = createLogContext();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.nodeId = r.string();
        break;
      }
      case 3: {
        m.taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogContext = /* @__PURE__ */ messageType('docker.swarmkit.v1.LogContext', createLogContext, writeLogContext, readLogContext);

export function createLogAttr(init) {
  return { key: '', value: '', ...init };
}
export function writeLogAttr(m, w) {
  if (m.key !== '') w.uint32(10).string(m.key);
  if (m.value !== '') w.uint32(18).string(m.value);
  return w;
}
export function readLogAttr(r, end) {
  const m = createLogAttr();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.key = r.string();
        break;
      }
      case 2: {
        m.value = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogAttr = /* @__PURE__ */ messageType('docker.swarmkit.v1.LogAttr', createLogAttr, writeLogAttr, readLogAttr);

export function createRaftMember(init) {
  return { raftId: 0, nodeId: '', addr: '', status: undefined, ...init };
}
export function writeRaftMember(m, w) {
  if (m.raftId !== 0) writeUint64(w.uint32(8), m.raftId);
  if (m.nodeId !== '') w.uint32(18).string(m.nodeId);
  if (m.addr !== '') w.uint32(26).string(m.addr);
  if (m.status !== undefined) writeRaftMemberStatus(m.status, w.uint32(34).fork()).ldelim();
  return w;
}
export function readRaftMember(r, end) {
  const m = createRaftMember();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.raftId = readUint64(r);
        break;
      }
      case 2: {
        m.nodeId = r.string();
        break;
      }
      case 3: {
        m.addr = r.string();
        break;
      }
      case 4: {
        m.status = readRaftMemberStatus(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RaftMember = /* @__PURE__ */ messageType('docker.swarmkit.v1.RaftMember', createRaftMember, writeRaftMember, readRaftMember);

export function createVersion(init) {
  return { index: 0, ...init };
}
export function writeVersion(m, w) {
  if (m.index !== 0) writeUint64(w.uint32(8), m.index);
  return w;
}
export function readVersion(r, end) {
  const m = createVersion();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.index = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Version = /* @__PURE__ */ messageType('docker.swarmkit.v1.Version', createVersion, writeVersion, readVersion);

export function createIndexEntry(init) {
  return { key: '', val: '', ...init };
}
export function writeIndexEntry(m, w) {
  if (m.key !== '') w.uint32(10).string(m.key);
  if (m.val !== '') w.uint32(18).string(m.val);
  return w;
}
export function readIndexEntry(r, end) {
  const m = createIndexEntry();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.key = r.string();
        break;
      }
      case 2: {
        m.val = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const IndexEntry = /* @__PURE__ */ messageType('docker.swarmkit.v1.IndexEntry', createIndexEntry, writeIndexEntry, readIndexEntry);

export function createAnnotations(init) {
  return { name: '', labels: emptyMap, indices: emptyList, ...init };
}
export function writeAnnotations(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.indices !== emptyList) for (const v of m.indices) writeIndexEntry(v, w.uint32(34).fork()).ldelim();
  return w;
}
export function readAnnotations(r, end) {
  const m = createAnnotations();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        m.indices = withElement(m.indices, readIndexEntry(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Annotations = /* @__PURE__ */ messageType('docker.swarmkit.v1.Annotations', createAnnotations, writeAnnotations, readAnnotations);

export function createNamedGenericResource(init) {
  return { kind: '', value: '', ...init };
}
export function writeNamedGenericResource(m, w) {
  if (m.kind !== '') w.uint32(10).string(m.kind);
  if (m.value !== '') w.uint32(18).string(m.value);
  return w;
}
export function readNamedGenericResource(r, end) {
  const m = createNamedGenericResource();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.kind = r.string();
        break;
      }
      case 2: {
        m.value = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NamedGenericResource = /* @__PURE__ */ messageType('docker.swarmkit.v1.NamedGenericResource', createNamedGenericResource, writeNamedGenericResource, readNamedGenericResource);

export function createDiscreteGenericResource(init) {
  return { kind: '', value: 0, ...init };
}
export function writeDiscreteGenericResource(m, w) {
  if (m.kind !== '') w.uint32(10).string(m.kind);
  if (m.value !== 0) writeInt64(w.uint32(16), m.value);
  return w;
}
export function readDiscreteGenericResource(r, end) {
  const m = createDiscreteGenericResource();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.kind = r.string();
        break;
      }
      case 2: {
        m.value = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DiscreteGenericResource = /* @__PURE__ */ messageType('docker.swarmkit.v1.DiscreteGenericResource', createDiscreteGenericResource, writeDiscreteGenericResource, readDiscreteGenericResource);

export function createGenericResource(init) {
  return { namedResourceSpec: undefined, discreteResourceSpec: undefined, ...init };
}
export function writeGenericResource(m, w) {
  if (m.namedResourceSpec !== undefined) writeNamedGenericResource(m.namedResourceSpec, w.uint32(10).fork()).ldelim();
  if (m.discreteResourceSpec !== undefined) writeDiscreteGenericResource(m.discreteResourceSpec, w.uint32(18).fork()).ldelim();
  return w;
}
export function readGenericResource(r, end) {
  const m = createGenericResource();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.namedResourceSpec = readNamedGenericResource(r, readEnd(r));
        break;
      }
      case 2: {
        m.discreteResourceSpec = readDiscreteGenericResource(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GenericResource = /* @__PURE__ */ messageType('docker.swarmkit.v1.GenericResource', createGenericResource, writeGenericResource, readGenericResource);

export function createResources(init) {
  return { nanoCpus: 0, memoryBytes: 0, generic: emptyList, ...init };
}
export function writeResources(m, w) {
  if (m.nanoCpus !== 0) writeInt64(w.uint32(8), m.nanoCpus);
  if (m.memoryBytes !== 0) writeInt64(w.uint32(16), m.memoryBytes);
  if (m.generic !== emptyList) for (const v of m.generic) writeGenericResource(v, w.uint32(26).fork()).ldelim();
  return w;
}
export function readResources(r, end) {
  const m = createResources();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nanoCpus = readInt64(r);
        break;
      }
      case 2: {
        m.memoryBytes = readInt64(r);
        break;
      }
      case 3: {
        m.generic = withElement(m.generic, readGenericResource(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Resources = /* @__PURE__ */ messageType('docker.swarmkit.v1.Resources', createResources, writeResources, readResources);

export function createPlatform(init) {
  return { architecture: '', os: '', ...init };
}
export function writePlatform(m, w) {
  if (m.architecture !== '') w.uint32(10).string(m.architecture);
  if (m.os !== '') w.uint32(18).string(m.os);
  return w;
}
export function readPlatform(r, end) {
  const m = createPlatform();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.architecture = r.string();
        break;
      }
      case 2: {
        m.os = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Platform = /* @__PURE__ */ messageType('docker.swarmkit.v1.Platform', createPlatform, writePlatform, readPlatform);

export function createPluginDescription(init) {
  return { type: '', name: '', ...init };
}
export function writePluginDescription(m, w) {
  if (m.type !== '') w.uint32(10).string(m.type);
  if (m.name !== '') w.uint32(18).string(m.name);
  return w;
}
export function readPluginDescription(r, end) {
  const m = createPluginDescription();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.type = r.string();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PluginDescription = /* @__PURE__ */ messageType('docker.swarmkit.v1.PluginDescription', createPluginDescription, writePluginDescription, readPluginDescription);

export function createEngineDescription(init) {
  return { engineVersion: '', labels: emptyMap, plugins: emptyList, ...init };
}
export function writeEngineDescription(m, w) {
  if (m.engineVersion !== '') w.uint32(10).string(m.engineVersion);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.plugins !== emptyList) for (const v of m.plugins) writePluginDescription(v, w.uint32(26).fork()).ldelim();
  return w;
}
export function readEngineDescription(r, end) {
  const m = createEngineDescription();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.engineVersion = r.string();
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 3: {
        m.plugins = withElement(m.plugins, readPluginDescription(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EngineDescription = /* @__PURE__ */ messageType('docker.swarmkit.v1.EngineDescription', createEngineDescription, writeEngineDescription, readEngineDescription);

export function createNodeDescription(init) {
  return { hostname: '', platform: undefined, resources: undefined, engine: undefined, tlsInfo: undefined, fips: false, csiInfo: emptyList, lacks: emptyList, dataPathAddress: '', gatewayIpv6: false, networkTables: false, volumes: emptyList, removedVolumes: emptyList, hasUnlistedVolumes: false, conditions: emptyList, lackCodes: emptyList, unchecked: emptyList, unconfirmed: emptyList, packageManager: '', cgroupVersion: 0, edge: undefined, volumeSupport: undefined, bootId: '', runtimes: emptyList, hostNetworks: emptyList, floating: undefined, level: 0, gpus: undefined, ...init };
}
export function writeNodeDescription(m, w) {
  if (m.hostname !== '') w.uint32(10).string(m.hostname);
  if (m.platform !== undefined) writePlatform(m.platform, w.uint32(18).fork()).ldelim();
  if (m.resources !== undefined) writeResources(m.resources, w.uint32(26).fork()).ldelim();
  if (m.engine !== undefined) writeEngineDescription(m.engine, w.uint32(34).fork()).ldelim();
  if (m.tlsInfo !== undefined) writeNodeTLSInfo(m.tlsInfo, w.uint32(42).fork()).ldelim();
  if (m.fips !== false) w.uint32(48).bool(m.fips);
  if (m.csiInfo !== emptyList) for (const v of m.csiInfo) writeNodeCSIInfo(v, w.uint32(58).fork()).ldelim();
  if (m.lacks !== emptyList) for (const v of m.lacks) w.uint32(8002).string(v);
  if (m.dataPathAddress !== '') w.uint32(8010).string(m.dataPathAddress);
  if (m.gatewayIpv6 !== false) w.uint32(8016).bool(m.gatewayIpv6);
  if (m.networkTables !== false) w.uint32(8024).bool(m.networkTables);
  if (m.volumes !== emptyList) for (const v of m.volumes) writeNodeVolume(v, w.uint32(8042).fork()).ldelim();
  if (m.removedVolumes !== emptyList) for (const v of m.removedVolumes) writeNodeVolume(v, w.uint32(8162).fork()).ldelim();
  if (m.hasUnlistedVolumes !== false) w.uint32(8168).bool(m.hasUnlistedVolumes);
  if (m.conditions !== emptyList) for (const v of m.conditions) writeNodeCondition(v, w.uint32(8242).fork()).ldelim();
  if (m.lackCodes !== emptyList) for (const v of m.lackCodes) writeNodeFinding(v, w.uint32(8250).fork()).ldelim();
  if (m.unchecked !== emptyList) for (const v of m.unchecked) writeNodeFinding(v, w.uint32(8258).fork()).ldelim();
  if (m.unconfirmed !== emptyList) for (const v of m.unconfirmed) writeNodeFinding(v, w.uint32(8266).fork()).ldelim();
  if (m.packageManager !== '') w.uint32(8274).string(m.packageManager);
  if (m.cgroupVersion !== 0) w.uint32(8800).uint32(m.cgroupVersion);
  if (m.edge !== undefined) writeEdgeSupport(m.edge, w.uint32(8882).fork()).ldelim();
  if (m.volumeSupport !== undefined) writeVolumeSupport(m.volumeSupport, w.uint32(8962).fork()).ldelim();
  if (m.bootId !== '') w.uint32(9122).string(m.bootId);
  if (m.runtimes !== emptyList) for (const v of m.runtimes) writeNodeRuntime(v, w.uint32(12162).fork()).ldelim();
  if (m.hostNetworks !== emptyList) for (const v of m.hostNetworks) w.uint32(12802).string(v);
  if (m.floating !== undefined) writeFloatingReport(m.floating, w.uint32(13202).fork()).ldelim();
  if (m.level !== 0) w.uint32(13600).uint32(m.level);
  if (m.gpus !== undefined) writeNodeGpus(m.gpus, w.uint32(14722).fork()).ldelim();
  return w;
}
export function readNodeDescription(r, end) {
  const m = createNodeDescription();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.hostname = r.string();
        break;
      }
      case 2: {
        m.platform = readPlatform(r, readEnd(r));
        break;
      }
      case 3: {
        m.resources = readResources(r, readEnd(r));
        break;
      }
      case 4: {
        m.engine = readEngineDescription(r, readEnd(r));
        break;
      }
      case 5: {
        m.tlsInfo = readNodeTLSInfo(r, readEnd(r));
        break;
      }
      case 6: {
        m.fips = r.bool();
        break;
      }
      case 7: {
        m.csiInfo = withElement(m.csiInfo, readNodeCSIInfo(r, readEnd(r)));
        break;
      }
      case 1000: {
        m.lacks = withElement(m.lacks, r.string());
        break;
      }
      case 1001: {
        m.dataPathAddress = r.string();
        break;
      }
      case 1002: {
        m.gatewayIpv6 = r.bool();
        break;
      }
      case 1003: {
        m.networkTables = r.bool();
        break;
      }
      case 1005: {
        m.volumes = withElement(m.volumes, readNodeVolume(r, readEnd(r)));
        break;
      }
      case 1020: {
        m.removedVolumes = withElement(m.removedVolumes, readNodeVolume(r, readEnd(r)));
        break;
      }
      case 1021: {
        m.hasUnlistedVolumes = r.bool();
        break;
      }
      case 1030: {
        m.conditions = withElement(m.conditions, readNodeCondition(r, readEnd(r)));
        break;
      }
      case 1031: {
        m.lackCodes = withElement(m.lackCodes, readNodeFinding(r, readEnd(r)));
        break;
      }
      case 1032: {
        m.unchecked = withElement(m.unchecked, readNodeFinding(r, readEnd(r)));
        break;
      }
      case 1033: {
        m.unconfirmed = withElement(m.unconfirmed, readNodeFinding(r, readEnd(r)));
        break;
      }
      case 1034: {
        m.packageManager = r.string();
        break;
      }
      case 1100: {
        m.cgroupVersion = r.uint32();
        break;
      }
      case 1110: {
        m.edge = readEdgeSupport(r, readEnd(r));
        break;
      }
      case 1120: {
        m.volumeSupport = readVolumeSupport(r, readEnd(r));
        break;
      }
      case 1140: {
        m.bootId = r.string();
        break;
      }
      case 1520: {
        m.runtimes = withElement(m.runtimes, readNodeRuntime(r, readEnd(r)));
        break;
      }
      case 1600: {
        m.hostNetworks = withElement(m.hostNetworks, r.string());
        break;
      }
      case 1650: {
        m.floating = readFloatingReport(r, readEnd(r));
        break;
      }
      case 1700: {
        m.level = r.uint32();
        break;
      }
      case 1840: {
        m.gpus = readNodeGpus(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeDescription = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeDescription', createNodeDescription, writeNodeDescription, readNodeDescription);

export function createNodeRuntime(init) {
  return { name: '', isDefault: false, problem: '', runsWasm: false, usernsProblem: '', ...init };
}
export function writeNodeRuntime(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.isDefault !== false) w.uint32(16).bool(m.isDefault);
  if (m.problem !== '') w.uint32(26).string(m.problem);
  if (m.runsWasm !== false) w.uint32(32).bool(m.runsWasm);
  if (m.usernsProblem !== '') w.uint32(42).string(m.usernsProblem);
  return w;
}
export function readNodeRuntime(r, end) {
  const m = createNodeRuntime();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.isDefault = r.bool();
        break;
      }
      case 3: {
        m.problem = r.string();
        break;
      }
      case 4: {
        m.runsWasm = r.bool();
        break;
      }
      case 5: {
        m.usernsProblem = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeRuntime = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeRuntime', createNodeRuntime, writeNodeRuntime, readNodeRuntime);

export function createVolumeSupport(init) {
  return { rsyncVersion: '', resticVersion: '', operationIds: emptyList, rsyncError: '', resticError: '', copyIds: emptyList, ...init };
}
export function writeVolumeSupport(m, w) {
  if (m.rsyncVersion !== '') w.uint32(10).string(m.rsyncVersion);
  if (m.resticVersion !== '') w.uint32(18).string(m.resticVersion);
  if (m.operationIds !== emptyList) for (const v of m.operationIds) w.uint32(26).string(v);
  if (m.rsyncError !== '') w.uint32(34).string(m.rsyncError);
  if (m.resticError !== '') w.uint32(42).string(m.resticError);
  if (m.copyIds !== emptyList) for (const v of m.copyIds) w.uint32(50).string(v);
  return w;
}
export function readVolumeSupport(r, end) {
  const m = createVolumeSupport();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.rsyncVersion = r.string();
        break;
      }
      case 2: {
        m.resticVersion = r.string();
        break;
      }
      case 3: {
        m.operationIds = withElement(m.operationIds, r.string());
        break;
      }
      case 4: {
        m.rsyncError = r.string();
        break;
      }
      case 5: {
        m.resticError = r.string();
        break;
      }
      case 6: {
        m.copyIds = withElement(m.copyIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeSupport = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeSupport', createVolumeSupport, writeVolumeSupport, readVolumeSupport);

export function createEdgeSupport(init) {
  return { haproxyVersion: '', ...init };
}
export function writeEdgeSupport(m, w) {
  if (m.haproxyVersion !== '') w.uint32(10).string(m.haproxyVersion);
  return w;
}
export function readEdgeSupport(r, end) {
  const m = createEdgeSupport();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.haproxyVersion = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EdgeSupport = /* @__PURE__ */ messageType('docker.swarmkit.v1.EdgeSupport', createEdgeSupport, writeEdgeSupport, readEdgeSupport);

export function createFloatingReport(init) {
  return { addresses: emptyList, source: '', canHold: false, isHolding: false, isUnfit: false, problem: '', isOutside: false, ...init };
}
export function writeFloatingReport(m, w) {
  if (m.addresses !== emptyList) for (const v of m.addresses) w.uint32(10).string(v);
  if (m.source !== '') w.uint32(18).string(m.source);
  if (m.canHold !== false) w.uint32(24).bool(m.canHold);
  if (m.isHolding !== false) w.uint32(32).bool(m.isHolding);
  if (m.isUnfit !== false) w.uint32(40).bool(m.isUnfit);
  if (m.problem !== '') w.uint32(50).string(m.problem);
  if (m.isOutside !== false) w.uint32(56).bool(m.isOutside);
  return w;
}
export function readFloatingReport(r, end) {
  const m = createFloatingReport();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.addresses = withElement(m.addresses, r.string());
        break;
      }
      case 2: {
        m.source = r.string();
        break;
      }
      case 3: {
        m.canHold = r.bool();
        break;
      }
      case 4: {
        m.isHolding = r.bool();
        break;
      }
      case 5: {
        m.isUnfit = r.bool();
        break;
      }
      case 6: {
        m.problem = r.string();
        break;
      }
      case 7: {
        m.isOutside = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FloatingReport = /* @__PURE__ */ messageType('docker.swarmkit.v1.FloatingReport', createFloatingReport, writeFloatingReport, readFloatingReport);

export function createNodeVolume(init) {
  return { name: '', driver: '', nodeBound: false, createdAt: undefined, hasOptions: false, optionsDigest: '', isDamaged: false, trackedId: '', generation: 0, setAside: '', createdMs: 0, discarded: undefined, stack: '', isUnwritten: false, ...init };
}
export function writeNodeVolume(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.driver !== '') w.uint32(18).string(m.driver);
  if (m.nodeBound !== false) w.uint32(24).bool(m.nodeBound);
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(34).fork()).ldelim();
  if (m.hasOptions !== false) w.uint32(40).bool(m.hasOptions);
  if (m.optionsDigest !== '') w.uint32(50).string(m.optionsDigest);
  if (m.isDamaged !== false) w.uint32(56).bool(m.isDamaged);
  if (m.trackedId !== '') w.uint32(66).string(m.trackedId);
  if (m.generation !== 0) writeUint64(w.uint32(72), m.generation);
  if (m.setAside !== '') w.uint32(82).string(m.setAside);
  if (m.createdMs !== 0) w.uint32(8800).uint32(m.createdMs);
  if (m.discarded !== undefined) writeDiscardedVolume(m.discarded, w.uint32(13682).fork()).ldelim();
  if (m.stack !== '') w.uint32(14322).string(m.stack);
  if (m.isUnwritten !== false) w.uint32(14328).bool(m.isUnwritten);
  return w;
}
export function readNodeVolume(r, end) {
  const m = createNodeVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.driver = r.string();
        break;
      }
      case 3: {
        m.nodeBound = r.bool();
        break;
      }
      case 4: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 5: {
        m.hasOptions = r.bool();
        break;
      }
      case 6: {
        m.optionsDigest = r.string();
        break;
      }
      case 7: {
        m.isDamaged = r.bool();
        break;
      }
      case 8: {
        m.trackedId = r.string();
        break;
      }
      case 9: {
        m.generation = readUint64(r);
        break;
      }
      case 10: {
        m.setAside = r.string();
        break;
      }
      case 1100: {
        m.createdMs = r.uint32();
        break;
      }
      case 1710: {
        m.discarded = readDiscardedVolume(r, readEnd(r));
        break;
      }
      case 1790: {
        m.stack = r.string();
        break;
      }
      case 1791: {
        m.isUnwritten = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeVolume', createNodeVolume, writeNodeVolume, readNodeVolume);

export function createDiscardedVolume(init) {
  return { serviceName: '', path: '', setAsideAt: undefined, isCovered: false, serviceId: '', specVersion: 0, sizeBytes: 0, taskId: '', slot: 0, isKept: false, ...init };
}
export function writeDiscardedVolume(m, w) {
  if (m.serviceName !== '') w.uint32(10).string(m.serviceName);
  if (m.path !== '') w.uint32(18).string(m.path);
  if (m.setAsideAt !== undefined) writeTimestamp(m.setAsideAt, w.uint32(26).fork()).ldelim();
  if (m.isCovered !== false) w.uint32(32).bool(m.isCovered);
  if (m.serviceId !== '') w.uint32(42).string(m.serviceId);
  if (m.specVersion !== 0) writeUint64(w.uint32(48), m.specVersion);
  if (m.sizeBytes !== 0) writeUint64(w.uint32(56), m.sizeBytes);
  if (m.taskId !== '') w.uint32(66).string(m.taskId);
  if (m.slot !== 0) writeUint64(w.uint32(72), m.slot);
  if (m.isKept !== false) w.uint32(80).bool(m.isKept);
  return w;
}
export function readDiscardedVolume(r, end) {
  const m = createDiscardedVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceName = r.string();
        break;
      }
      case 2: {
        m.path = r.string();
        break;
      }
      case 3: {
        m.setAsideAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.isCovered = r.bool();
        break;
      }
      case 5: {
        m.serviceId = r.string();
        break;
      }
      case 6: {
        m.specVersion = readUint64(r);
        break;
      }
      case 7: {
        m.sizeBytes = readUint64(r);
        break;
      }
      case 8: {
        m.taskId = r.string();
        break;
      }
      case 9: {
        m.slot = readUint64(r);
        break;
      }
      case 10: {
        m.isKept = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DiscardedVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.DiscardedVolume', createDiscardedVolume, writeDiscardedVolume, readDiscardedVolume);

export function createAnonymousVolumes(init) {
  return { nodeId: '', firstTaskId: '', writtenPaths: emptyList, containerDigest: '', ...init };
}
export function writeAnonymousVolumes(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.firstTaskId !== '') w.uint32(18).string(m.firstTaskId);
  if (m.writtenPaths !== emptyList) for (const v of m.writtenPaths) w.uint32(26).string(v);
  if (m.containerDigest !== '') w.uint32(34).string(m.containerDigest);
  return w;
}
export function readAnonymousVolumes(r, end) {
  const m = createAnonymousVolumes();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.firstTaskId = r.string();
        break;
      }
      case 3: {
        m.writtenPaths = withElement(m.writtenPaths, r.string());
        break;
      }
      case 4: {
        m.containerDigest = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AnonymousVolumes = /* @__PURE__ */ messageType('docker.swarmkit.v1.AnonymousVolumes', createAnonymousVolumes, writeAnonymousVolumes, readAnonymousVolumes);

export function createNodeGpus(init) {
  return { cards: emptyList, otherNames: emptyList, hasHook: false, ...init };
}
export function writeNodeGpus(m, w) {
  if (m.cards !== emptyList) for (const v of m.cards) writeGpuCard(v, w.uint32(10).fork()).ldelim();
  if (m.otherNames !== emptyList) for (const v of m.otherNames) w.uint32(18).string(v);
  if (m.hasHook !== false) w.uint32(24).bool(m.hasHook);
  return w;
}
export function readNodeGpus(r, end) {
  const m = createNodeGpus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.cards = withElement(m.cards, readGpuCard(r, readEnd(r)));
        break;
      }
      case 2: {
        m.otherNames = withElement(m.otherNames, r.string());
        break;
      }
      case 3: {
        m.hasHook = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeGpus = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeGpus', createNodeGpus, writeNodeGpus, readNodeGpus);

export function createGpuCard(init) {
  return { name: '', aliases: emptyList, ...init };
}
export function writeGpuCard(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.aliases !== emptyList) for (const v of m.aliases) w.uint32(18).string(v);
  return w;
}
export function readGpuCard(r, end) {
  const m = createGpuCard();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.aliases = withElement(m.aliases, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GpuCard = /* @__PURE__ */ messageType('docker.swarmkit.v1.GpuCard', createGpuCard, writeGpuCard, readGpuCard);

export function createNodeCondition(init) {
  return { type: '', summary: '', message: '', refusesTasks: false, ...init };
}
export function writeNodeCondition(m, w) {
  if (m.type !== '') w.uint32(10).string(m.type);
  if (m.summary !== '') w.uint32(18).string(m.summary);
  if (m.message !== '') w.uint32(26).string(m.message);
  if (m.refusesTasks !== false) w.uint32(32).bool(m.refusesTasks);
  return w;
}
export function readNodeCondition(r, end) {
  const m = createNodeCondition();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.type = r.string();
        break;
      }
      case 2: {
        m.summary = r.string();
        break;
      }
      case 3: {
        m.message = r.string();
        break;
      }
      case 4: {
        m.refusesTasks = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeCondition = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeCondition', createNodeCondition, writeNodeCondition, readNodeCondition);

export function createNodeFinding(init) {
  return { code: '', subject: '', peerId: '', ...init };
}
export function writeNodeFinding(m, w) {
  if (m.code !== '') w.uint32(10).string(m.code);
  if (m.subject !== '') w.uint32(18).string(m.subject);
  if (m.peerId !== '') w.uint32(26).string(m.peerId);
  return w;
}
export function readNodeFinding(r, end) {
  const m = createNodeFinding();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.code = r.string();
        break;
      }
      case 2: {
        m.subject = r.string();
        break;
      }
      case 3: {
        m.peerId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeFinding = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeFinding', createNodeFinding, writeNodeFinding, readNodeFinding);

export function createNodeTLSInfo(init) {
  return { trustRoot: emptyBytes, certIssuerSubject: emptyBytes, certIssuerPublicKey: emptyBytes, ...init };
}
export function writeNodeTLSInfo(m, w) {
  if (m.trustRoot.length > 0) w.uint32(10).bytes(m.trustRoot);
  if (m.certIssuerSubject.length > 0) w.uint32(18).bytes(m.certIssuerSubject);
  if (m.certIssuerPublicKey.length > 0) w.uint32(26).bytes(m.certIssuerPublicKey);
  return w;
}
export function readNodeTLSInfo(r, end) {
  const m = createNodeTLSInfo();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.trustRoot = readBytes(r);
        break;
      }
      case 2: {
        m.certIssuerSubject = readBytes(r);
        break;
      }
      case 3: {
        m.certIssuerPublicKey = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeTLSInfo = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeTLSInfo', createNodeTLSInfo, writeNodeTLSInfo, readNodeTLSInfo);

export function createNodeCSIInfo(init) {
  return { pluginName: '', nodeId: '', maxVolumesPerNode: 0, accessibleTopology: undefined, ...init };
}
export function writeNodeCSIInfo(m, w) {
  if (m.pluginName !== '') w.uint32(10).string(m.pluginName);
  if (m.nodeId !== '') w.uint32(18).string(m.nodeId);
  if (m.maxVolumesPerNode !== 0) writeInt64(w.uint32(24), m.maxVolumesPerNode);
  if (m.accessibleTopology !== undefined) writeTopology(m.accessibleTopology, w.uint32(34).fork()).ldelim();
  return w;
}
export function readNodeCSIInfo(r, end) {
  const m = createNodeCSIInfo();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.pluginName = r.string();
        break;
      }
      case 2: {
        m.nodeId = r.string();
        break;
      }
      case 3: {
        m.maxVolumesPerNode = readInt64(r);
        break;
      }
      case 4: {
        m.accessibleTopology = readTopology(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeCSIInfo = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeCSIInfo', createNodeCSIInfo, writeNodeCSIInfo, readNodeCSIInfo);

export function createRaftMemberStatus(init) {
  return { leader: false, reachability: 0, message: '', ...init };
}
export function writeRaftMemberStatus(m, w) {
  if (m.leader !== false) w.uint32(8).bool(m.leader);
  if (m.reachability !== 0) w.uint32(16).int32(m.reachability);
  if (m.message !== '') w.uint32(26).string(m.message);
  return w;
}
export function readRaftMemberStatus(r, end) {
  const m = createRaftMemberStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.leader = r.bool();
        break;
      }
      case 2: {
        m.reachability = r.int32();
        break;
      }
      case 3: {
        m.message = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RaftMemberStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.RaftMemberStatus', createRaftMemberStatus, writeRaftMemberStatus, readRaftMemberStatus);

export function createImage(init) {
  return { reference: '', ...init };
}
export function writeImage(m, w) {
  if (m.reference !== '') w.uint32(10).string(m.reference);
  return w;
}
export function readImage(r, end) {
  const m = createImage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.reference = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Image = /* @__PURE__ */ messageType('docker.swarmkit.v1.Image', createImage, writeImage, readImage);

export function createContainerStatus(init) {
  return { containerId: '', pid: 0, exitCode: 0, imageDigest: '', anonymousPaths: emptyList, listeners: undefined, isExitCodeUnknown: false, writtenPaths: emptyList, folderKinds: emptyMap, ...init };
}
export function writeContainerStatus(m, w) {
  if (m.containerId !== '') w.uint32(10).string(m.containerId);
  if (m.pid !== 0) w.uint32(16).int32(m.pid);
  if (m.exitCode !== 0) w.uint32(24).int32(m.exitCode);
  if (m.imageDigest !== '') w.uint32(9362).string(m.imageDigest);
  if (m.anonymousPaths !== emptyList) for (const v of m.anonymousPaths) w.uint32(9522).string(v);
  if (m.listeners !== undefined) writeListeners(m.listeners, w.uint32(9602).fork()).ldelim();
  if (m.isExitCodeUnknown !== false) w.uint32(12160).bool(m.isExitCodeUnknown);
  if (m.writtenPaths !== emptyList) for (const v of m.writtenPaths) w.uint32(13682).string(v);
  if (m.folderKinds !== emptyMap) for (const k of globalThis.Object.keys(m.folderKinds)) {
    w.uint32(15282).fork().uint32(10).string(k);
    w.uint32(18).string(m.folderKinds[k]);
    w.ldelim();
  }
  return w;
}
export function readContainerStatus(r, end) {
  const m = createContainerStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.containerId = r.string();
        break;
      }
      case 2: {
        m.pid = r.int32();
        break;
      }
      case 3: {
        m.exitCode = r.int32();
        break;
      }
      case 1170: {
        m.imageDigest = r.string();
        break;
      }
      case 1190: {
        m.anonymousPaths = withElement(m.anonymousPaths, r.string());
        break;
      }
      case 1200: {
        m.listeners = readListeners(r, readEnd(r));
        break;
      }
      case 1520: {
        m.isExitCodeUnknown = r.bool();
        break;
      }
      case 1710: {
        m.writtenPaths = withElement(m.writtenPaths, r.string());
        break;
      }
      case 1910: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.folderKinds = withEntry(m.folderKinds, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ContainerStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.ContainerStatus', createContainerStatus, writeContainerStatus, readContainerStatus);

export function createListeners(init) {
  return { names: emptyList, clients: emptyList, ...init };
}
export function writeListeners(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.clients !== emptyList) for (const v of m.clients) w.uint32(18).string(v);
  return w;
}
export function readListeners(r, end) {
  const m = createListeners();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.clients = withElement(m.clients, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Listeners = /* @__PURE__ */ messageType('docker.swarmkit.v1.Listeners', createListeners, writeListeners, readListeners);

export function createPortStatus(init) {
  return { ports: emptyList, ...init };
}
export function writePortStatus(m, w) {
  if (m.ports !== emptyList) for (const v of m.ports) writePortConfig(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readPortStatus(r, end) {
  const m = createPortStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.ports = withElement(m.ports, readPortConfig(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PortStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.PortStatus', createPortStatus, writePortStatus, readPortStatus);

export function createTaskStatus(init) {
  return { timestamp: undefined, state: 0, message: '', err: '', container: undefined, portStatus: undefined, appliedBy: '', appliedAt: undefined, ranFor: undefined, fullNetworkId: '', reason: undefined, ...init };
}
export function writeTaskStatus(m, w) {
  if (m.timestamp !== undefined) writeTimestamp(m.timestamp, w.uint32(10).fork()).ldelim();
  if (m.state !== 0) w.uint32(16).int32(m.state);
  if (m.message !== '') w.uint32(26).string(m.message);
  if (m.err !== '') w.uint32(34).string(m.err);
  if (m.container !== undefined) writeContainerStatus(m.container, w.uint32(42).fork()).ldelim();
  if (m.portStatus !== undefined) writePortStatus(m.portStatus, w.uint32(50).fork()).ldelim();
  if (m.appliedBy !== '') w.uint32(58).string(m.appliedBy);
  if (m.appliedAt !== undefined) writeTimestamp(m.appliedAt, w.uint32(66).fork()).ldelim();
  if (m.ranFor !== undefined) writeDuration(m.ranFor, w.uint32(8642).fork()).ldelim();
  if (m.fullNetworkId !== '') w.uint32(9282).string(m.fullNetworkId);
  if (m.reason !== undefined) writeTaskReason(m.reason, w.uint32(13602).fork()).ldelim();
  return w;
}
export function readTaskStatus(r, end) {
  const m = createTaskStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.timestamp = readTimestamp(r, readEnd(r));
        break;
      }
      case 2: {
        m.state = r.int32();
        break;
      }
      case 3: {
        m.message = r.string();
        break;
      }
      case 4: {
        m.err = r.string();
        break;
      }
      case 5: {
        m.container = readContainerStatus(r, readEnd(r));
        break;
      }
      case 6: {
        m.portStatus = readPortStatus(r, readEnd(r));
        break;
      }
      case 7: {
        m.appliedBy = r.string();
        break;
      }
      case 8: {
        m.appliedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 1080: {
        m.ranFor = readDuration(r, readEnd(r));
        break;
      }
      case 1160: {
        m.fullNetworkId = r.string();
        break;
      }
      case 1700: {
        m.reason = readTaskReason(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.TaskStatus', createTaskStatus, writeTaskStatus, readTaskStatus);

export function createTaskReason(init) {
  return { code: '', service: '', oldTask: '', volume: '', nodeId: '', hostname: '', obstacle: '', ...init };
}
export function writeTaskReason(m, w) {
  if (m.code !== '') w.uint32(10).string(m.code);
  if (m.service !== '') w.uint32(18).string(m.service);
  if (m.oldTask !== '') w.uint32(26).string(m.oldTask);
  if (m.volume !== '') w.uint32(34).string(m.volume);
  if (m.nodeId !== '') w.uint32(42).string(m.nodeId);
  if (m.hostname !== '') w.uint32(50).string(m.hostname);
  if (m.obstacle !== '') w.uint32(58).string(m.obstacle);
  return w;
}
export function readTaskReason(r, end) {
  const m = createTaskReason();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.code = r.string();
        break;
      }
      case 2: {
        m.service = r.string();
        break;
      }
      case 3: {
        m.oldTask = r.string();
        break;
      }
      case 4: {
        m.volume = r.string();
        break;
      }
      case 5: {
        m.nodeId = r.string();
        break;
      }
      case 6: {
        m.hostname = r.string();
        break;
      }
      case 7: {
        m.obstacle = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskReason = /* @__PURE__ */ messageType('docker.swarmkit.v1.TaskReason', createTaskReason, writeTaskReason, readTaskReason);

export function createNetworkAttachmentConfig(init) {
  return { target: '', aliases: emptyList, addresses: emptyList, driverAttachmentOpts: emptyMap, ...init };
}
export function writeNetworkAttachmentConfig(m, w) {
  if (m.target !== '') w.uint32(10).string(m.target);
  if (m.aliases !== emptyList) for (const v of m.aliases) w.uint32(18).string(v);
  if (m.addresses !== emptyList) for (const v of m.addresses) w.uint32(26).string(v);
  if (m.driverAttachmentOpts !== emptyMap) for (const k of globalThis.Object.keys(m.driverAttachmentOpts)) {
    w.uint32(34).fork().uint32(10).string(k);
    w.uint32(18).string(m.driverAttachmentOpts[k]);
    w.ldelim();
  }
  return w;
}
export function readNetworkAttachmentConfig(r, end) {
  const m = createNetworkAttachmentConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.target = r.string();
        break;
      }
      case 2: {
        m.aliases = withElement(m.aliases, r.string());
        break;
      }
      case 3: {
        m.addresses = withElement(m.addresses, r.string());
        break;
      }
      case 4: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.driverAttachmentOpts = withEntry(m.driverAttachmentOpts, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NetworkAttachmentConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.NetworkAttachmentConfig', createNetworkAttachmentConfig, writeNetworkAttachmentConfig, readNetworkAttachmentConfig);

export function createIPAMConfig(init) {
  return { family: 0, subnet: '', range: '', gateway: '', reserved: emptyMap, ...init };
}
export function writeIPAMConfig(m, w) {
  if (m.family !== 0) w.uint32(8).int32(m.family);
  if (m.subnet !== '') w.uint32(18).string(m.subnet);
  if (m.range !== '') w.uint32(26).string(m.range);
  if (m.gateway !== '') w.uint32(34).string(m.gateway);
  if (m.reserved !== emptyMap) for (const k of globalThis.Object.keys(m.reserved)) {
    w.uint32(42).fork().uint32(10).string(k);
    w.uint32(18).string(m.reserved[k]);
    w.ldelim();
  }
  return w;
}
export function readIPAMConfig(r, end) {
  const m = createIPAMConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.family = r.int32();
        break;
      }
      case 2: {
        m.subnet = r.string();
        break;
      }
      case 3: {
        m.range = r.string();
        break;
      }
      case 4: {
        m.gateway = r.string();
        break;
      }
      case 5: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.reserved = withEntry(m.reserved, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const IPAMConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.IPAMConfig', createIPAMConfig, writeIPAMConfig, readIPAMConfig);

export function createPortConfig(init) {
  return { name: '', protocol: 0, targetPort: 0, publishedPort: 0, publishMode: 0, hostIp: '', ...init };
}
export function writePortConfig(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.protocol !== 0) w.uint32(16).int32(m.protocol);
  if (m.targetPort !== 0) w.uint32(24).uint32(m.targetPort);
  if (m.publishedPort !== 0) w.uint32(32).uint32(m.publishedPort);
  if (m.publishMode !== 0) w.uint32(40).int32(m.publishMode);
  if (m.hostIp !== '') w.uint32(8002).string(m.hostIp);
  return w;
}
export function readPortConfig(r, end) {
  const m = createPortConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.protocol = r.int32();
        break;
      }
      case 3: {
        m.targetPort = r.uint32();
        break;
      }
      case 4: {
        m.publishedPort = r.uint32();
        break;
      }
      case 5: {
        m.publishMode = r.int32();
        break;
      }
      case 1000: {
        m.hostIp = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PortConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.PortConfig', createPortConfig, writePortConfig, readPortConfig);

export function createDriver(init) {
  return { name: '', options: emptyMap, ...init };
}
export function writeDriver(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.options !== emptyMap) for (const k of globalThis.Object.keys(m.options)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.options[k]);
    w.ldelim();
  }
  return w;
}
export function readDriver(r, end) {
  const m = createDriver();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.options = withEntry(m.options, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Driver = /* @__PURE__ */ messageType('docker.swarmkit.v1.Driver', createDriver, writeDriver, readDriver);

export function createIPAMOptions(init) {
  return { driver: undefined, configs: emptyList, ...init };
}
export function writeIPAMOptions(m, w) {
  if (m.driver !== undefined) writeDriver(m.driver, w.uint32(10).fork()).ldelim();
  if (m.configs !== emptyList) for (const v of m.configs) writeIPAMConfig(v, w.uint32(26).fork()).ldelim();
  return w;
}
export function readIPAMOptions(r, end) {
  const m = createIPAMOptions();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.driver = readDriver(r, readEnd(r));
        break;
      }
      case 3: {
        m.configs = withElement(m.configs, readIPAMConfig(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const IPAMOptions = /* @__PURE__ */ messageType('docker.swarmkit.v1.IPAMOptions', createIPAMOptions, writeIPAMOptions, readIPAMOptions);

export function createPeer(init) {
  return { nodeId: '', addr: '', ...init };
}
export function writePeer(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.addr !== '') w.uint32(18).string(m.addr);
  return w;
}
export function readPeer(r, end) {
  const m = createPeer();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.addr = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Peer = /* @__PURE__ */ messageType('docker.swarmkit.v1.Peer', createPeer, writePeer, readPeer);

export function createIssuanceStatus(init) {
  return { state: 0, err: '', ...init };
}
export function writeIssuanceStatus(m, w) {
  if (m.state !== 0) w.uint32(8).int32(m.state);
  if (m.err !== '') w.uint32(18).string(m.err);
  return w;
}
export function readIssuanceStatus(r, end) {
  const m = createIssuanceStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.state = r.int32();
        break;
      }
      case 2: {
        m.err = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const IssuanceStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.IssuanceStatus', createIssuanceStatus, writeIssuanceStatus, readIssuanceStatus);

export function createExternalCA(init) {
  return { protocol: 0, url: '', options: emptyMap, caCert: emptyBytes, ...init };
}
export function writeExternalCA(m, w) {
  if (m.protocol !== 0) w.uint32(8).int32(m.protocol);
  if (m.url !== '') w.uint32(18).string(m.url);
  if (m.options !== emptyMap) for (const k of globalThis.Object.keys(m.options)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.options[k]);
    w.ldelim();
  }
  if (m.caCert.length > 0) w.uint32(34).bytes(m.caCert);
  return w;
}
export function readExternalCA(r, end) {
  const m = createExternalCA();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.protocol = r.int32();
        break;
      }
      case 2: {
        m.url = r.string();
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.options = withEntry(m.options, key, value);
        break;
      }
      case 4: {
        m.caCert = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ExternalCA = /* @__PURE__ */ messageType('docker.swarmkit.v1.ExternalCA', createExternalCA, writeExternalCA, readExternalCA);

export function createSpreadOver(init) {
  return { spreadDescriptor: '', ...init };
}
export function writeSpreadOver(m, w) {
  if (m.spreadDescriptor !== '') w.uint32(10).string(m.spreadDescriptor);
  return w;
}
export function readSpreadOver(r, end) {
  const m = createSpreadOver();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spreadDescriptor = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SpreadOver = /* @__PURE__ */ messageType('docker.swarmkit.v1.SpreadOver', createSpreadOver, writeSpreadOver, readSpreadOver);

export function createPlacementPreference(init) {
  return { spread: undefined, ...init };
}
export function writePlacementPreference(m, w) {
  if (m.spread !== undefined) writeSpreadOver(m.spread, w.uint32(10).fork()).ldelim();
  return w;
}
export function readPlacementPreference(r, end) {
  const m = createPlacementPreference();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spread = readSpreadOver(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PlacementPreference = /* @__PURE__ */ messageType('docker.swarmkit.v1.PlacementPreference', createPlacementPreference, writePlacementPreference, readPlacementPreference);

export function createJoinTokens(init) {
  return { worker: '', manager: '', ...init };
}
export function writeJoinTokens(m, w) {
  if (m.worker !== '') w.uint32(10).string(m.worker);
  if (m.manager !== '') w.uint32(18).string(m.manager);
  return w;
}
export function readJoinTokens(r, end) {
  const m = createJoinTokens();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.worker = r.string();
        break;
      }
      case 2: {
        m.manager = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const JoinTokens = /* @__PURE__ */ messageType('docker.swarmkit.v1.JoinTokens', createJoinTokens, writeJoinTokens, readJoinTokens);

export function createCertificate(init) {
  return { role: 0, csr: emptyBytes, status: undefined, certificate: emptyBytes, cn: '', ...init };
}
export function writeCertificate(m, w) {
  if (m.role !== 0) w.uint32(8).int32(m.role);
  if (m.csr.length > 0) w.uint32(18).bytes(m.csr);
  if (m.status !== undefined) writeIssuanceStatus(m.status, w.uint32(26).fork()).ldelim();
  if (m.certificate.length > 0) w.uint32(34).bytes(m.certificate);
  if (m.cn !== '') w.uint32(42).string(m.cn);
  return w;
}
export function readCertificate(r, end) {
  const m = createCertificate();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.role = r.int32();
        break;
      }
      case 2: {
        m.csr = readBytes(r);
        break;
      }
      case 3: {
        m.status = readIssuanceStatus(r, readEnd(r));
        break;
      }
      case 4: {
        m.certificate = readBytes(r);
        break;
      }
      case 5: {
        m.cn = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Certificate = /* @__PURE__ */ messageType('docker.swarmkit.v1.Certificate', createCertificate, writeCertificate, readCertificate);

export function createEncryptionKey(init) {
  return { subsystem: '', algorithm: 0, key: emptyBytes, lamportTime: 0, ...init };
}
export function writeEncryptionKey(m, w) {
  if (m.subsystem !== '') w.uint32(10).string(m.subsystem);
  if (m.algorithm !== 0) w.uint32(16).int32(m.algorithm);
  if (m.key.length > 0) w.uint32(26).bytes(m.key);
  if (m.lamportTime !== 0) writeUint64(w.uint32(32), m.lamportTime);
  return w;
}
export function readEncryptionKey(r, end) {
  const m = createEncryptionKey();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.subsystem = r.string();
        break;
      }
      case 2: {
        m.algorithm = r.int32();
        break;
      }
      case 3: {
        m.key = readBytes(r);
        break;
      }
      case 4: {
        m.lamportTime = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EncryptionKey = /* @__PURE__ */ messageType('docker.swarmkit.v1.EncryptionKey', createEncryptionKey, writeEncryptionKey, readEncryptionKey);

export function createFileTarget(init) {
  return { name: '', uid: '', gid: '', mode: 0, ...init };
}
export function writeFileTarget(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.uid !== '') w.uint32(18).string(m.uid);
  if (m.gid !== '') w.uint32(26).string(m.gid);
  if (m.mode !== 0) w.uint32(32).uint32(m.mode);
  return w;
}
export function readFileTarget(r, end) {
  const m = createFileTarget();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.uid = r.string();
        break;
      }
      case 3: {
        m.gid = r.string();
        break;
      }
      case 4: {
        m.mode = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FileTarget = /* @__PURE__ */ messageType('docker.swarmkit.v1.FileTarget', createFileTarget, writeFileTarget, readFileTarget);

export function createMaybeEncryptedRecord(init) {
  return { algorithm: 0, data: emptyBytes, nonce: emptyBytes, ...init };
}
export function writeMaybeEncryptedRecord(m, w) {
  if (m.algorithm !== 0) w.uint32(8).int32(m.algorithm);
  if (m.data.length > 0) w.uint32(18).bytes(m.data);
  if (m.nonce.length > 0) w.uint32(26).bytes(m.nonce);
  return w;
}
export function readMaybeEncryptedRecord(r, end) {
  const m = createMaybeEncryptedRecord();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.algorithm = r.int32();
        break;
      }
      case 2: {
        m.data = readBytes(r);
        break;
      }
      case 3: {
        m.nonce = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MaybeEncryptedRecord = /* @__PURE__ */ messageType('docker.swarmkit.v1.MaybeEncryptedRecord', createMaybeEncryptedRecord, writeMaybeEncryptedRecord, readMaybeEncryptedRecord);

export function createRootRotation(init) {
  return { caCert: emptyBytes, caKey: emptyBytes, crossSignedCaCert: emptyBytes, ...init };
}
export function writeRootRotation(m, w) {
  if (m.caCert.length > 0) w.uint32(10).bytes(m.caCert);
  if (m.caKey.length > 0) w.uint32(18).bytes(m.caKey);
  if (m.crossSignedCaCert.length > 0) w.uint32(26).bytes(m.crossSignedCaCert);
  return w;
}
export function readRootRotation(r, end) {
  const m = createRootRotation();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.caCert = readBytes(r);
        break;
      }
      case 2: {
        m.caKey = readBytes(r);
        break;
      }
      case 3: {
        m.crossSignedCaCert = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RootRotation = /* @__PURE__ */ messageType('docker.swarmkit.v1.RootRotation', createRootRotation, writeRootRotation, readRootRotation);

export function createVolumeAccessMode(init) {
  return { scope: 0, sharing: 0, block: undefined, mount: undefined, ...init };
}
export function writeVolumeAccessMode(m, w) {
  if (m.scope !== 0) w.uint32(8).int32(m.scope);
  if (m.sharing !== 0) w.uint32(16).int32(m.sharing);
  if (m.block !== undefined) writeBlockVolume(m.block, w.uint32(26).fork()).ldelim();
  if (m.mount !== undefined) writeVolumeAccessModeMountVolume(m.mount, w.uint32(34).fork()).ldelim();
  return w;
}
export function readVolumeAccessMode(r, end) {
  const m = createVolumeAccessMode();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.scope = r.int32();
        break;
      }
      case 2: {
        m.sharing = r.int32();
        break;
      }
      case 3: {
        m.block = readBlockVolume(r, readEnd(r));
        break;
      }
      case 4: {
        m.mount = readVolumeAccessModeMountVolume(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeAccessMode = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeAccessMode', createVolumeAccessMode, writeVolumeAccessMode, readVolumeAccessMode);

export function createVolumeAccessModeMountVolume(init) {
  return { fsType: '', mountFlags: emptyList, ...init };
}
export function writeVolumeAccessModeMountVolume(m, w) {
  if (m.fsType !== '') w.uint32(10).string(m.fsType);
  if (m.mountFlags !== emptyList) for (const v of m.mountFlags) w.uint32(18).string(v);
  return w;
}
export function readVolumeAccessModeMountVolume(r, end) {
  const m = createVolumeAccessModeMountVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.fsType = r.string();
        break;
      }
      case 2: {
        m.mountFlags = withElement(m.mountFlags, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeAccessModeMountVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeAccessMode.MountVolume', createVolumeAccessModeMountVolume, writeVolumeAccessModeMountVolume, readVolumeAccessModeMountVolume);

export function createVolumeSecret(init) {
  return { key: '', secret: '', ...init };
}
export function writeVolumeSecret(m, w) {
  if (m.key !== '') w.uint32(10).string(m.key);
  if (m.secret !== '') w.uint32(18).string(m.secret);
  return w;
}
export function readVolumeSecret(r, end) {
  const m = createVolumeSecret();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.key = r.string();
        break;
      }
      case 2: {
        m.secret = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeSecret = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeSecret', createVolumeSecret, writeVolumeSecret, readVolumeSecret);

export function createTopology(init) {
  return { segments: emptyMap, ...init };
}
export function writeTopology(m, w) {
  if (m.segments !== emptyMap) for (const k of globalThis.Object.keys(m.segments)) {
    w.uint32(10).fork().uint32(10).string(k);
    w.uint32(18).string(m.segments[k]);
    w.ldelim();
  }
  return w;
}
export function readTopology(r, end) {
  const m = createTopology();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.segments = withEntry(m.segments, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Topology = /* @__PURE__ */ messageType('docker.swarmkit.v1.Topology', createTopology, writeTopology, readTopology);

export function createVolumeCapability(init) {
  return { block: undefined, mount: undefined, accessMode: undefined, ...init };
}
export function writeVolumeCapability(m, w) {
  if (m.block !== undefined) writeBlockVolume(m.block, w.uint32(10).fork()).ldelim();
  if (m.mount !== undefined) writeVolumeCapabilityMountVolume(m.mount, w.uint32(18).fork()).ldelim();
  if (m.accessMode !== undefined) writeVolumeCapabilityAccessMode(m.accessMode, w.uint32(26).fork()).ldelim();
  return w;
}
export function readVolumeCapability(r, end) {
  const m = createVolumeCapability();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.block = readBlockVolume(r, readEnd(r));
        break;
      }
      case 2: {
        m.mount = readVolumeCapabilityMountVolume(r, readEnd(r));
        break;
      }
      case 3: {
        m.accessMode = readVolumeCapabilityAccessMode(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeCapability = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeCapability', createVolumeCapability, writeVolumeCapability, readVolumeCapability);

export function createVolumeCapabilityMountVolume(init) {
  return { fsType: '', mountFlags: emptyList, ...init };
}
export function writeVolumeCapabilityMountVolume(m, w) {
  if (m.fsType !== '') w.uint32(10).string(m.fsType);
  if (m.mountFlags !== emptyList) for (const v of m.mountFlags) w.uint32(18).string(v);
  return w;
}
export function readVolumeCapabilityMountVolume(r, end) {
  const m = createVolumeCapabilityMountVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.fsType = r.string();
        break;
      }
      case 2: {
        m.mountFlags = withElement(m.mountFlags, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeCapabilityMountVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeCapability.MountVolume', createVolumeCapabilityMountVolume, writeVolumeCapabilityMountVolume, readVolumeCapabilityMountVolume);

export function createVolumeCapabilityAccessMode(init) {
  return { mode: 0, ...init };
}
export function writeVolumeCapabilityAccessMode(m, w) {
  if (m.mode !== 0) w.uint32(8).int32(m.mode);
  return w;
}
export function readVolumeCapabilityAccessMode(r, end) {
  const m = createVolumeCapabilityAccessMode();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.mode = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeCapabilityAccessMode = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeCapability.AccessMode', createVolumeCapabilityAccessMode, writeVolumeCapabilityAccessMode, readVolumeCapabilityAccessMode);

export function createBlockVolume(init) {
  return { ...init };
}
export function writeBlockVolume(m, w) {
  return w;
}
export function readBlockVolume(r, end) {
  const m = createBlockVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BlockVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.BlockVolume', createBlockVolume, writeBlockVolume, readBlockVolume);

export function createRuntimeTarget(init) {
  return { ...init };
}
export function writeRuntimeTarget(m, w) {
  return w;
}
export function readRuntimeTarget(r, end) {
  const m = createRuntimeTarget();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RuntimeTarget = /* @__PURE__ */ messageType('docker.swarmkit.v1.RuntimeTarget', createRuntimeTarget, writeRuntimeTarget, readRuntimeTarget);

export function createNodeSpec(init) {
  return { annotations: undefined, desiredRole: 0, membership: 0, availability: 0, ...init };
}
export function writeNodeSpec(m, w) {
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(10).fork()).ldelim();
  if (m.desiredRole !== 0) w.uint32(16).int32(m.desiredRole);
  if (m.membership !== 0) w.uint32(24).int32(m.membership);
  if (m.availability !== 0) w.uint32(32).int32(m.availability);
  return w;
}
export function readNodeSpec(r, end) {
  const m = createNodeSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 2: {
        m.desiredRole = r.int32();
        break;
      }
      case 3: {
        m.membership = r.int32();
        break;
      }
      case 4: {
        m.availability = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeSpec', createNodeSpec, writeNodeSpec, readNodeSpec);

export function createServiceSpec(init) {
  return { annotations: undefined, task: undefined, replicated: undefined, global: undefined, update: undefined, networks: emptyList, endpoint: undefined, rollback: undefined, replicatedJob: undefined, globalJob: undefined, ...init };
}
export function writeServiceSpec(m, w) {
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(10).fork()).ldelim();
  if (m.task !== undefined) writeTaskSpec(m.task, w.uint32(18).fork()).ldelim();
  if (m.replicated !== undefined) writeReplicatedService(m.replicated, w.uint32(26).fork()).ldelim();
  if (m.global !== undefined) writeGlobalService(m.global, w.uint32(34).fork()).ldelim();
  if (m.update !== undefined) writeUpdateConfig(m.update, w.uint32(50).fork()).ldelim();
  if (m.networks !== emptyList) for (const v of m.networks) writeNetworkAttachmentConfig(v, w.uint32(58).fork()).ldelim();
  if (m.endpoint !== undefined) writeEndpointSpec(m.endpoint, w.uint32(66).fork()).ldelim();
  if (m.rollback !== undefined) writeUpdateConfig(m.rollback, w.uint32(74).fork()).ldelim();
  if (m.replicatedJob !== undefined) writeReplicatedJob(m.replicatedJob, w.uint32(82).fork()).ldelim();
  if (m.globalJob !== undefined) writeGlobalJob(m.globalJob, w.uint32(90).fork()).ldelim();
  return w;
}
export function readServiceSpec(r, end) {
  const m = createServiceSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 2: {
        m.task = readTaskSpec(r, readEnd(r));
        break;
      }
      case 3: {
        m.replicated = readReplicatedService(r, readEnd(r));
        break;
      }
      case 4: {
        m.global = readGlobalService(r, readEnd(r));
        break;
      }
      case 6: {
        m.update = readUpdateConfig(r, readEnd(r));
        break;
      }
      case 7: {
        m.networks = withElement(m.networks, readNetworkAttachmentConfig(r, readEnd(r)));
        break;
      }
      case 8: {
        m.endpoint = readEndpointSpec(r, readEnd(r));
        break;
      }
      case 9: {
        m.rollback = readUpdateConfig(r, readEnd(r));
        break;
      }
      case 10: {
        m.replicatedJob = readReplicatedJob(r, readEnd(r));
        break;
      }
      case 11: {
        m.globalJob = readGlobalJob(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ServiceSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.ServiceSpec', createServiceSpec, writeServiceSpec, readServiceSpec);

export function createTaskSpec(init) {
  return { container: undefined, resources: undefined, restart: undefined, placement: undefined, logDriver: undefined, networks: emptyList, attachment: undefined, forceUpdate: 0, generic: undefined, resourceReferences: emptyList, ...init };
}
export function writeTaskSpec(m, w) {
  if (m.container !== undefined) writeContainerSpec(m.container, w.uint32(10).fork()).ldelim();
  if (m.resources !== undefined) writeResourceRequirements(m.resources, w.uint32(18).fork()).ldelim();
  if (m.restart !== undefined) writeRestartPolicy(m.restart, w.uint32(34).fork()).ldelim();
  if (m.placement !== undefined) writePlacement(m.placement, w.uint32(42).fork()).ldelim();
  if (m.logDriver !== undefined) writeDriver(m.logDriver, w.uint32(50).fork()).ldelim();
  if (m.networks !== emptyList) for (const v of m.networks) writeNetworkAttachmentConfig(v, w.uint32(58).fork()).ldelim();
  if (m.attachment !== undefined) writeNetworkAttachmentSpec(m.attachment, w.uint32(66).fork()).ldelim();
  if (m.forceUpdate !== 0) writeUint64(w.uint32(72), m.forceUpdate);
  if (m.generic !== undefined) writeGenericRuntimeSpec(m.generic, w.uint32(82).fork()).ldelim();
  if (m.resourceReferences !== emptyList) for (const v of m.resourceReferences) writeResourceReference(v, w.uint32(90).fork()).ldelim();
  return w;
}
export function readTaskSpec(r, end) {
  const m = createTaskSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.container = readContainerSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.resources = readResourceRequirements(r, readEnd(r));
        break;
      }
      case 4: {
        m.restart = readRestartPolicy(r, readEnd(r));
        break;
      }
      case 5: {
        m.placement = readPlacement(r, readEnd(r));
        break;
      }
      case 6: {
        m.logDriver = readDriver(r, readEnd(r));
        break;
      }
      case 7: {
        m.networks = withElement(m.networks, readNetworkAttachmentConfig(r, readEnd(r)));
        break;
      }
      case 8: {
        m.attachment = readNetworkAttachmentSpec(r, readEnd(r));
        break;
      }
      case 9: {
        m.forceUpdate = readUint64(r);
        break;
      }
      case 10: {
        m.generic = readGenericRuntimeSpec(r, readEnd(r));
        break;
      }
      case 11: {
        m.resourceReferences = withElement(m.resourceReferences, readResourceReference(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.TaskSpec', createTaskSpec, writeTaskSpec, readTaskSpec);

export function createGenericRuntimeSpec(init) {
  return { kind: '', payload: undefined, ...init };
}
export function writeGenericRuntimeSpec(m, w) {
  if (m.kind !== '') w.uint32(10).string(m.kind);
  if (m.payload !== undefined) writeAny(m.payload, w.uint32(18).fork()).ldelim();
  return w;
}
export function readGenericRuntimeSpec(r, end) {
  const m = createGenericRuntimeSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.kind = r.string();
        break;
      }
      case 2: {
        m.payload = readAny(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GenericRuntimeSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.GenericRuntimeSpec', createGenericRuntimeSpec, writeGenericRuntimeSpec, readGenericRuntimeSpec);

export function createNetworkAttachmentSpec(init) {
  return { containerId: '', ...init };
}
export function writeNetworkAttachmentSpec(m, w) {
  if (m.containerId !== '') w.uint32(10).string(m.containerId);
  return w;
}
export function readNetworkAttachmentSpec(r, end) {
  const m = createNetworkAttachmentSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.containerId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NetworkAttachmentSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.NetworkAttachmentSpec', createNetworkAttachmentSpec, writeNetworkAttachmentSpec, readNetworkAttachmentSpec);

export function createContainerSpec(init) {
  return { image: '', labels: emptyMap, command: emptyList, args: emptyList, env: emptyList, dir: '', user: '', mounts: emptyList, stopGracePeriod: undefined, pullOptions: undefined, groups: emptyList, secrets: emptyList, tty: false, hostname: '', dnsConfig: undefined, healthcheck: undefined, hosts: emptyList, openStdin: false, readOnly: false, stopSignal: '', configs: emptyList, privileges: undefined, init: undefined, isolation: 0, pidsLimit: 0, sysctls: emptyMap, capabilityAdd: emptyList, capabilityDrop: emptyList, ulimits: emptyList, oomScoreAdj: 0, ...init };
}
export function writeContainerSpec(m, w) {
  if (m.image !== '') w.uint32(10).string(m.image);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.command !== emptyList) for (const v of m.command) w.uint32(26).string(v);
  if (m.args !== emptyList) for (const v of m.args) w.uint32(34).string(v);
  if (m.env !== emptyList) for (const v of m.env) w.uint32(42).string(v);
  if (m.dir !== '') w.uint32(50).string(m.dir);
  if (m.user !== '') w.uint32(58).string(m.user);
  if (m.mounts !== emptyList) for (const v of m.mounts) writeMount(v, w.uint32(66).fork()).ldelim();
  if (m.stopGracePeriod !== undefined) writeDuration(m.stopGracePeriod, w.uint32(74).fork()).ldelim();
  if (m.pullOptions !== undefined) writeContainerSpecPullOptions(m.pullOptions, w.uint32(82).fork()).ldelim();
  if (m.groups !== emptyList) for (const v of m.groups) w.uint32(90).string(v);
  if (m.secrets !== emptyList) for (const v of m.secrets) writeSecretReference(v, w.uint32(98).fork()).ldelim();
  if (m.tty !== false) w.uint32(104).bool(m.tty);
  if (m.hostname !== '') w.uint32(114).string(m.hostname);
  if (m.dnsConfig !== undefined) writeContainerSpecDNSConfig(m.dnsConfig, w.uint32(122).fork()).ldelim();
  if (m.healthcheck !== undefined) writeHealthConfig(m.healthcheck, w.uint32(130).fork()).ldelim();
  if (m.hosts !== emptyList) for (const v of m.hosts) w.uint32(138).string(v);
  if (m.openStdin !== false) w.uint32(144).bool(m.openStdin);
  if (m.readOnly !== false) w.uint32(152).bool(m.readOnly);
  if (m.stopSignal !== '') w.uint32(162).string(m.stopSignal);
  if (m.configs !== emptyList) for (const v of m.configs) writeConfigReference(v, w.uint32(170).fork()).ldelim();
  if (m.privileges !== undefined) writePrivileges(m.privileges, w.uint32(178).fork()).ldelim();
  if (m.init !== undefined) writeBoolValue(m.init, w.uint32(186).fork()).ldelim();
  if (m.isolation !== 0) w.uint32(192).int32(m.isolation);
  if (m.pidsLimit !== 0) writeInt64(w.uint32(200), m.pidsLimit);
  if (m.sysctls !== emptyMap) for (const k of globalThis.Object.keys(m.sysctls)) {
    w.uint32(210).fork().uint32(10).string(k);
    w.uint32(18).string(m.sysctls[k]);
    w.ldelim();
  }
  if (m.capabilityAdd !== emptyList) for (const v of m.capabilityAdd) w.uint32(218).string(v);
  if (m.capabilityDrop !== emptyList) for (const v of m.capabilityDrop) w.uint32(226).string(v);
  if (m.ulimits !== emptyList) for (const v of m.ulimits) writeContainerSpecUlimit(v, w.uint32(234).fork()).ldelim();
  if (m.oomScoreAdj !== 0) writeInt64(w.uint32(240), m.oomScoreAdj);
  return w;
}
export function readContainerSpec(r, end) {
  const m = createContainerSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.image = r.string();
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 3: {
        m.command = withElement(m.command, r.string());
        break;
      }
      case 4: {
        m.args = withElement(m.args, r.string());
        break;
      }
      case 5: {
        m.env = withElement(m.env, r.string());
        break;
      }
      case 6: {
        m.dir = r.string();
        break;
      }
      case 7: {
        m.user = r.string();
        break;
      }
      case 8: {
        m.mounts = withElement(m.mounts, readMount(r, readEnd(r)));
        break;
      }
      case 9: {
        m.stopGracePeriod = readDuration(r, readEnd(r));
        break;
      }
      case 10: {
        m.pullOptions = readContainerSpecPullOptions(r, readEnd(r));
        break;
      }
      case 11: {
        m.groups = withElement(m.groups, r.string());
        break;
      }
      case 12: {
        m.secrets = withElement(m.secrets, readSecretReference(r, readEnd(r)));
        break;
      }
      case 13: {
        m.tty = r.bool();
        break;
      }
      case 14: {
        m.hostname = r.string();
        break;
      }
      case 15: {
        m.dnsConfig = readContainerSpecDNSConfig(r, readEnd(r));
        break;
      }
      case 16: {
        m.healthcheck = readHealthConfig(r, readEnd(r));
        break;
      }
      case 17: {
        m.hosts = withElement(m.hosts, r.string());
        break;
      }
      case 18: {
        m.openStdin = r.bool();
        break;
      }
      case 19: {
        m.readOnly = r.bool();
        break;
      }
      case 20: {
        m.stopSignal = r.string();
        break;
      }
      case 21: {
        m.configs = withElement(m.configs, readConfigReference(r, readEnd(r)));
        break;
      }
      case 22: {
        m.privileges = readPrivileges(r, readEnd(r));
        break;
      }
      case 23: {
        m.init = readBoolValue(r, readEnd(r));
        break;
      }
      case 24: {
        m.isolation = r.int32();
        break;
      }
      case 25: {
        m.pidsLimit = readInt64(r);
        break;
      }
      case 26: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.sysctls = withEntry(m.sysctls, key, value);
        break;
      }
      case 27: {
        m.capabilityAdd = withElement(m.capabilityAdd, r.string());
        break;
      }
      case 28: {
        m.capabilityDrop = withElement(m.capabilityDrop, r.string());
        break;
      }
      case 29: {
        m.ulimits = withElement(m.ulimits, readContainerSpecUlimit(r, readEnd(r)));
        break;
      }
      case 30: {
        m.oomScoreAdj = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ContainerSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.ContainerSpec', createContainerSpec, writeContainerSpec, readContainerSpec);

export function createContainerSpecPullOptions(init) {
  return { registryAuth: '', ...init };
}
export function writeContainerSpecPullOptions(m, w) {
  if (m.registryAuth !== '') w.uint32(514).string(m.registryAuth);
  return w;
}
export function readContainerSpecPullOptions(r, end) {
  const m = createContainerSpecPullOptions();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 64: {
        m.registryAuth = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ContainerSpecPullOptions = /* @__PURE__ */ messageType('docker.swarmkit.v1.ContainerSpec.PullOptions', createContainerSpecPullOptions, writeContainerSpecPullOptions, readContainerSpecPullOptions);

export function createContainerSpecDNSConfig(init) {
  return { nameservers: emptyList, search: emptyList, options: emptyList, ...init };
}
export function writeContainerSpecDNSConfig(m, w) {
  if (m.nameservers !== emptyList) for (const v of m.nameservers) w.uint32(10).string(v);
  if (m.search !== emptyList) for (const v of m.search) w.uint32(18).string(v);
  if (m.options !== emptyList) for (const v of m.options) w.uint32(26).string(v);
  return w;
}
export function readContainerSpecDNSConfig(r, end) {
  const m = createContainerSpecDNSConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nameservers = withElement(m.nameservers, r.string());
        break;
      }
      case 2: {
        m.search = withElement(m.search, r.string());
        break;
      }
      case 3: {
        m.options = withElement(m.options, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ContainerSpecDNSConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.ContainerSpec.DNSConfig', createContainerSpecDNSConfig, writeContainerSpecDNSConfig, readContainerSpecDNSConfig);

export function createContainerSpecUlimit(init) {
  return { name: '', soft: 0, hard: 0, ...init };
}
export function writeContainerSpecUlimit(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.soft !== 0) writeInt64(w.uint32(16), m.soft);
  if (m.hard !== 0) writeInt64(w.uint32(24), m.hard);
  return w;
}
export function readContainerSpecUlimit(r, end) {
  const m = createContainerSpecUlimit();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.soft = readInt64(r);
        break;
      }
      case 3: {
        m.hard = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ContainerSpecUlimit = /* @__PURE__ */ messageType('docker.swarmkit.v1.ContainerSpec.Ulimit', createContainerSpecUlimit, writeContainerSpecUlimit, readContainerSpecUlimit);

export function createEndpointSpec(init) {
  return { mode: 0, ports: emptyList, ...init };
}
export function writeEndpointSpec(m, w) {
  if (m.mode !== 0) w.uint32(8).int32(m.mode);
  if (m.ports !== emptyList) for (const v of m.ports) writePortConfig(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readEndpointSpec(r, end) {
  const m = createEndpointSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.mode = r.int32();
        break;
      }
      case 2: {
        m.ports = withElement(m.ports, readPortConfig(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EndpointSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.EndpointSpec', createEndpointSpec, writeEndpointSpec, readEndpointSpec);

export function createNetworkSpec(init) {
  return { annotations: undefined, driverConfig: undefined, ipv6Enabled: false, internal: false, ipam: undefined, attachable: false, ingress: false, network: undefined, ...init };
}
export function writeNetworkSpec(m, w) {
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(10).fork()).ldelim();
  if (m.driverConfig !== undefined) writeDriver(m.driverConfig, w.uint32(18).fork()).ldelim();
  if (m.ipv6Enabled !== false) w.uint32(24).bool(m.ipv6Enabled);
  if (m.internal !== false) w.uint32(32).bool(m.internal);
  if (m.ipam !== undefined) writeIPAMOptions(m.ipam, w.uint32(42).fork()).ldelim();
  if (m.attachable !== false) w.uint32(48).bool(m.attachable);
  if (m.ingress !== false) w.uint32(56).bool(m.ingress);
  if (m.network !== undefined) w.uint32(66).string(m.network);
  return w;
}
export function readNetworkSpec(r, end) {
  const m = createNetworkSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 2: {
        m.driverConfig = readDriver(r, readEnd(r));
        break;
      }
      case 3: {
        m.ipv6Enabled = r.bool();
        break;
      }
      case 4: {
        m.internal = r.bool();
        break;
      }
      case 5: {
        m.ipam = readIPAMOptions(r, readEnd(r));
        break;
      }
      case 6: {
        m.attachable = r.bool();
        break;
      }
      case 7: {
        m.ingress = r.bool();
        break;
      }
      case 8: {
        m.network = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NetworkSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.NetworkSpec', createNetworkSpec, writeNetworkSpec, readNetworkSpec);

export function createSecretSpec(init) {
  return { annotations: undefined, data: emptyBytes, templating: undefined, driver: undefined, ...init };
}
export function writeSecretSpec(m, w) {
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(10).fork()).ldelim();
  if (m.data.length > 0) w.uint32(18).bytes(m.data);
  if (m.templating !== undefined) writeDriver(m.templating, w.uint32(26).fork()).ldelim();
  if (m.driver !== undefined) writeDriver(m.driver, w.uint32(34).fork()).ldelim();
  return w;
}
export function readSecretSpec(r, end) {
  const m = createSecretSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 2: {
        m.data = readBytes(r);
        break;
      }
      case 3: {
        m.templating = readDriver(r, readEnd(r));
        break;
      }
      case 4: {
        m.driver = readDriver(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SecretSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.SecretSpec', createSecretSpec, writeSecretSpec, readSecretSpec);

export function createConfigSpec(init) {
  return { annotations: undefined, data: emptyBytes, templating: undefined, ...init };
}
export function writeConfigSpec(m, w) {
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(10).fork()).ldelim();
  if (m.data.length > 0) w.uint32(18).bytes(m.data);
  if (m.templating !== undefined) writeDriver(m.templating, w.uint32(26).fork()).ldelim();
  return w;
}
export function readConfigSpec(r, end) {
  const m = createConfigSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 2: {
        m.data = readBytes(r);
        break;
      }
      case 3: {
        m.templating = readDriver(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ConfigSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.ConfigSpec', createConfigSpec, writeConfigSpec, readConfigSpec);

export function createVolumeSpec(init) {
  return { annotations: undefined, group: '', driver: undefined, accessMode: undefined, secrets: emptyList, accessibilityRequirements: undefined, capacityRange: undefined, availability: 0, ...init };
}
export function writeVolumeSpec(m, w) {
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(10).fork()).ldelim();
  if (m.group !== '') w.uint32(18).string(m.group);
  if (m.driver !== undefined) writeDriver(m.driver, w.uint32(26).fork()).ldelim();
  if (m.accessMode !== undefined) writeVolumeAccessMode(m.accessMode, w.uint32(34).fork()).ldelim();
  if (m.secrets !== emptyList) for (const v of m.secrets) writeVolumeSecret(v, w.uint32(42).fork()).ldelim();
  if (m.accessibilityRequirements !== undefined) writeTopologyRequirement(m.accessibilityRequirements, w.uint32(50).fork()).ldelim();
  if (m.capacityRange !== undefined) writeCapacityRange(m.capacityRange, w.uint32(58).fork()).ldelim();
  if (m.availability !== 0) w.uint32(64).int32(m.availability);
  return w;
}
export function readVolumeSpec(r, end) {
  const m = createVolumeSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 2: {
        m.group = r.string();
        break;
      }
      case 3: {
        m.driver = readDriver(r, readEnd(r));
        break;
      }
      case 4: {
        m.accessMode = readVolumeAccessMode(r, readEnd(r));
        break;
      }
      case 5: {
        m.secrets = withElement(m.secrets, readVolumeSecret(r, readEnd(r)));
        break;
      }
      case 6: {
        m.accessibilityRequirements = readTopologyRequirement(r, readEnd(r));
        break;
      }
      case 7: {
        m.capacityRange = readCapacityRange(r, readEnd(r));
        break;
      }
      case 8: {
        m.availability = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeSpec', createVolumeSpec, writeVolumeSpec, readVolumeSpec);

export function createReplicatedService(init) {
  return { replicas: 0, ...init };
}
export function writeReplicatedService(m, w) {
  if (m.replicas !== 0) writeUint64(w.uint32(8), m.replicas);
  return w;
}
export function readReplicatedService(r, end) {
  const m = createReplicatedService();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.replicas = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReplicatedService = /* @__PURE__ */ messageType('docker.swarmkit.v1.ReplicatedService', createReplicatedService, writeReplicatedService, readReplicatedService);

export function createReplicatedJob(init) {
  return { maxConcurrent: 0, totalCompletions: 0, ...init };
}
export function writeReplicatedJob(m, w) {
  if (m.maxConcurrent !== 0) writeUint64(w.uint32(8), m.maxConcurrent);
  if (m.totalCompletions !== 0) writeUint64(w.uint32(16), m.totalCompletions);
  return w;
}
export function readReplicatedJob(r, end) {
  const m = createReplicatedJob();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.maxConcurrent = readUint64(r);
        break;
      }
      case 2: {
        m.totalCompletions = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReplicatedJob = /* @__PURE__ */ messageType('docker.swarmkit.v1.ReplicatedJob', createReplicatedJob, writeReplicatedJob, readReplicatedJob);

export function createResourceReference(init) {
  return { resourceId: '', resourceType: 0, ...init };
}
export function writeResourceReference(m, w) {
  if (m.resourceId !== '') w.uint32(10).string(m.resourceId);
  if (m.resourceType !== 0) w.uint32(16).int32(m.resourceType);
  return w;
}
export function readResourceReference(r, end) {
  const m = createResourceReference();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.resourceId = r.string();
        break;
      }
      case 2: {
        m.resourceType = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ResourceReference = /* @__PURE__ */ messageType('docker.swarmkit.v1.ResourceReference', createResourceReference, writeResourceReference, readResourceReference);

export function createResourceRequirements(init) {
  return { limits: undefined, reservations: undefined, swapBytes: undefined, memorySwappiness: undefined, ...init };
}
export function writeResourceRequirements(m, w) {
  if (m.limits !== undefined) writeResources(m.limits, w.uint32(10).fork()).ldelim();
  if (m.reservations !== undefined) writeResources(m.reservations, w.uint32(18).fork()).ldelim();
  if (m.swapBytes !== undefined) writeInt64Value(m.swapBytes, w.uint32(26).fork()).ldelim();
  if (m.memorySwappiness !== undefined) writeInt64Value(m.memorySwappiness, w.uint32(34).fork()).ldelim();
  return w;
}
export function readResourceRequirements(r, end) {
  const m = createResourceRequirements();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.limits = readResources(r, readEnd(r));
        break;
      }
      case 2: {
        m.reservations = readResources(r, readEnd(r));
        break;
      }
      case 3: {
        m.swapBytes = readInt64Value(r, readEnd(r));
        break;
      }
      case 4: {
        m.memorySwappiness = readInt64Value(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ResourceRequirements = /* @__PURE__ */ messageType('docker.swarmkit.v1.ResourceRequirements', createResourceRequirements, writeResourceRequirements, readResourceRequirements);

export function createMount(init) {
  return { type: 0, source: '', target: '', readonly: false, bindOptions: undefined, volumeOptions: undefined, tmpfsOptions: undefined, consistency: 0, imageOptions: undefined, ...init };
}
export function writeMount(m, w) {
  if (m.type !== 0) w.uint32(8).int32(m.type);
  if (m.source !== '') w.uint32(18).string(m.source);
  if (m.target !== '') w.uint32(26).string(m.target);
  if (m.readonly !== false) w.uint32(32).bool(m.readonly);
  if (m.bindOptions !== undefined) writeMountBindOptions(m.bindOptions, w.uint32(42).fork()).ldelim();
  if (m.volumeOptions !== undefined) writeMountVolumeOptions(m.volumeOptions, w.uint32(50).fork()).ldelim();
  if (m.tmpfsOptions !== undefined) writeMountTmpfsOptions(m.tmpfsOptions, w.uint32(58).fork()).ldelim();
  if (m.consistency !== 0) w.uint32(64).int32(m.consistency);
  if (m.imageOptions !== undefined) writeMountImageOptions(m.imageOptions, w.uint32(8002).fork()).ldelim();
  return w;
}
export function readMount(r, end) {
  const m = createMount();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.type = r.int32();
        break;
      }
      case 2: {
        m.source = r.string();
        break;
      }
      case 3: {
        m.target = r.string();
        break;
      }
      case 4: {
        m.readonly = r.bool();
        break;
      }
      case 5: {
        m.bindOptions = readMountBindOptions(r, readEnd(r));
        break;
      }
      case 6: {
        m.volumeOptions = readMountVolumeOptions(r, readEnd(r));
        break;
      }
      case 7: {
        m.tmpfsOptions = readMountTmpfsOptions(r, readEnd(r));
        break;
      }
      case 8: {
        m.consistency = r.int32();
        break;
      }
      case 1000: {
        m.imageOptions = readMountImageOptions(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Mount = /* @__PURE__ */ messageType('docker.swarmkit.v1.Mount', createMount, writeMount, readMount);

export function createMountBindOptions(init) {
  return { propagation: 0, nonrecursive: false, createmountpoint: false, readonlynonrecursive: false, readonlyforcerecursive: false, ...init };
}
export function writeMountBindOptions(m, w) {
  if (m.propagation !== 0) w.uint32(8).int32(m.propagation);
  if (m.nonrecursive !== false) w.uint32(16).bool(m.nonrecursive);
  if (m.createmountpoint !== false) w.uint32(24).bool(m.createmountpoint);
  if (m.readonlynonrecursive !== false) w.uint32(32).bool(m.readonlynonrecursive);
  if (m.readonlyforcerecursive !== false) w.uint32(40).bool(m.readonlyforcerecursive);
  return w;
}
export function readMountBindOptions(r, end) {
  const m = createMountBindOptions();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.propagation = r.int32();
        break;
      }
      case 2: {
        m.nonrecursive = r.bool();
        break;
      }
      case 3: {
        m.createmountpoint = r.bool();
        break;
      }
      case 4: {
        m.readonlynonrecursive = r.bool();
        break;
      }
      case 5: {
        m.readonlyforcerecursive = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MountBindOptions = /* @__PURE__ */ messageType('docker.swarmkit.v1.Mount.BindOptions', createMountBindOptions, writeMountBindOptions, readMountBindOptions);

export function createMountVolumeOptions(init) {
  return { nocopy: false, labels: emptyMap, driverConfig: undefined, subpath: '', ...init };
}
export function writeMountVolumeOptions(m, w) {
  if (m.nocopy !== false) w.uint32(8).bool(m.nocopy);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.driverConfig !== undefined) writeDriver(m.driverConfig, w.uint32(26).fork()).ldelim();
  if (m.subpath !== '') w.uint32(34).string(m.subpath);
  return w;
}
export function readMountVolumeOptions(r, end) {
  const m = createMountVolumeOptions();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nocopy = r.bool();
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 3: {
        m.driverConfig = readDriver(r, readEnd(r));
        break;
      }
      case 4: {
        m.subpath = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MountVolumeOptions = /* @__PURE__ */ messageType('docker.swarmkit.v1.Mount.VolumeOptions', createMountVolumeOptions, writeMountVolumeOptions, readMountVolumeOptions);

export function createMountTmpfsOptions(init) {
  return { sizeBytes: 0, mode: 0, options: '', ...init };
}
export function writeMountTmpfsOptions(m, w) {
  if (m.sizeBytes !== 0) writeInt64(w.uint32(8), m.sizeBytes);
  if (m.mode !== 0) w.uint32(16).uint32(m.mode);
  if (m.options !== '') w.uint32(26).string(m.options);
  return w;
}
export function readMountTmpfsOptions(r, end) {
  const m = createMountTmpfsOptions();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sizeBytes = readInt64(r);
        break;
      }
      case 2: {
        m.mode = r.uint32();
        break;
      }
      case 3: {
        m.options = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MountTmpfsOptions = /* @__PURE__ */ messageType('docker.swarmkit.v1.Mount.TmpfsOptions', createMountTmpfsOptions, writeMountTmpfsOptions, readMountTmpfsOptions);

export function createMountImageOptions(init) {
  return { subpath: '', ...init };
}
export function writeMountImageOptions(m, w) {
  if (m.subpath !== '') w.uint32(10).string(m.subpath);
  return w;
}
export function readMountImageOptions(r, end) {
  const m = createMountImageOptions();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.subpath = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MountImageOptions = /* @__PURE__ */ messageType('docker.swarmkit.v1.Mount.ImageOptions', createMountImageOptions, writeMountImageOptions, readMountImageOptions);

export function createRestartPolicy(init) {
  return { condition: 0, delay: undefined, maxAttempts: 0, window: undefined, ...init };
}
export function writeRestartPolicy(m, w) {
  if (m.condition !== 0) w.uint32(8).int32(m.condition);
  if (m.delay !== undefined) writeDuration(m.delay, w.uint32(18).fork()).ldelim();
  if (m.maxAttempts !== 0) writeUint64(w.uint32(24), m.maxAttempts);
  if (m.window !== undefined) writeDuration(m.window, w.uint32(34).fork()).ldelim();
  return w;
}
export function readRestartPolicy(r, end) {
  const m = createRestartPolicy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.condition = r.int32();
        break;
      }
      case 2: {
        m.delay = readDuration(r, readEnd(r));
        break;
      }
      case 3: {
        m.maxAttempts = readUint64(r);
        break;
      }
      case 4: {
        m.window = readDuration(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RestartPolicy = /* @__PURE__ */ messageType('docker.swarmkit.v1.RestartPolicy', createRestartPolicy, writeRestartPolicy, readRestartPolicy);

export function createUpdateConfig(init) {
  return { parallelism: 0, delay: undefined, failureAction: 0, monitor: undefined, maxFailureRatio: 0, order: 0, isOrderOpen: false, isFailureActionOpen: false, ...init };
}
export function writeUpdateConfig(m, w) {
  if (m.parallelism !== 0) writeUint64(w.uint32(8), m.parallelism);
  if (m.delay !== undefined) writeDuration(m.delay, w.uint32(18).fork()).ldelim();
  if (m.failureAction !== 0) w.uint32(24).int32(m.failureAction);
  if (m.monitor !== undefined) writeDuration(m.monitor, w.uint32(34).fork()).ldelim();
  if (m.maxFailureRatio !== 0) w.uint32(45).float(m.maxFailureRatio);
  if (m.order !== 0) w.uint32(48).int32(m.order);
  if (m.isOrderOpen !== false) w.uint32(8000).bool(m.isOrderOpen);
  if (m.isFailureActionOpen !== false) w.uint32(8008).bool(m.isFailureActionOpen);
  return w;
}
export function readUpdateConfig(r, end) {
  const m = createUpdateConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.parallelism = readUint64(r);
        break;
      }
      case 2: {
        m.delay = readDuration(r, readEnd(r));
        break;
      }
      case 3: {
        m.failureAction = r.int32();
        break;
      }
      case 4: {
        m.monitor = readDuration(r, readEnd(r));
        break;
      }
      case 5: {
        m.maxFailureRatio = r.float();
        break;
      }
      case 6: {
        m.order = r.int32();
        break;
      }
      case 1000: {
        m.isOrderOpen = r.bool();
        break;
      }
      case 1001: {
        m.isFailureActionOpen = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateConfig', createUpdateConfig, writeUpdateConfig, readUpdateConfig);

export function createPlacement(init) {
  return { constraints: emptyList, preferences: emptyList, platforms: emptyList, maxReplicas: 0, ...init };
}
export function writePlacement(m, w) {
  if (m.constraints !== emptyList) for (const v of m.constraints) w.uint32(10).string(v);
  if (m.preferences !== emptyList) for (const v of m.preferences) writePlacementPreference(v, w.uint32(18).fork()).ldelim();
  if (m.platforms !== emptyList) for (const v of m.platforms) writePlatform(v, w.uint32(26).fork()).ldelim();
  if (m.maxReplicas !== 0) writeUint64(w.uint32(32), m.maxReplicas);
  return w;
}
export function readPlacement(r, end) {
  const m = createPlacement();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.constraints = withElement(m.constraints, r.string());
        break;
      }
      case 2: {
        m.preferences = withElement(m.preferences, readPlacementPreference(r, readEnd(r)));
        break;
      }
      case 3: {
        m.platforms = withElement(m.platforms, readPlatform(r, readEnd(r)));
        break;
      }
      case 4: {
        m.maxReplicas = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Placement = /* @__PURE__ */ messageType('docker.swarmkit.v1.Placement', createPlacement, writePlacement, readPlacement);

export function createSecretReference(init) {
  return { secretId: '', secretName: '', file: undefined, ...init };
}
export function writeSecretReference(m, w) {
  if (m.secretId !== '') w.uint32(10).string(m.secretId);
  if (m.secretName !== '') w.uint32(18).string(m.secretName);
  if (m.file !== undefined) writeFileTarget(m.file, w.uint32(26).fork()).ldelim();
  return w;
}
export function readSecretReference(r, end) {
  const m = createSecretReference();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.secretId = r.string();
        break;
      }
      case 2: {
        m.secretName = r.string();
        break;
      }
      case 3: {
        m.file = readFileTarget(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SecretReference = /* @__PURE__ */ messageType('docker.swarmkit.v1.SecretReference', createSecretReference, writeSecretReference, readSecretReference);

export function createConfigReference(init) {
  return { configId: '', configName: '', file: undefined, runtime: undefined, ...init };
}
export function writeConfigReference(m, w) {
  if (m.configId !== '') w.uint32(10).string(m.configId);
  if (m.configName !== '') w.uint32(18).string(m.configName);
  if (m.file !== undefined) writeFileTarget(m.file, w.uint32(26).fork()).ldelim();
  if (m.runtime !== undefined) writeRuntimeTarget(m.runtime, w.uint32(34).fork()).ldelim();
  return w;
}
export function readConfigReference(r, end) {
  const m = createConfigReference();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.configId = r.string();
        break;
      }
      case 2: {
        m.configName = r.string();
        break;
      }
      case 3: {
        m.file = readFileTarget(r, readEnd(r));
        break;
      }
      case 4: {
        m.runtime = readRuntimeTarget(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ConfigReference = /* @__PURE__ */ messageType('docker.swarmkit.v1.ConfigReference', createConfigReference, writeConfigReference, readConfigReference);

export function createHealthConfig(init) {
  return { test: emptyList, interval: undefined, timeout: undefined, retries: 0, startPeriod: undefined, startInterval: undefined, ...init };
}
export function writeHealthConfig(m, w) {
  if (m.test !== emptyList) for (const v of m.test) w.uint32(10).string(v);
  if (m.interval !== undefined) writeDuration(m.interval, w.uint32(18).fork()).ldelim();
  if (m.timeout !== undefined) writeDuration(m.timeout, w.uint32(26).fork()).ldelim();
  if (m.retries !== 0) w.uint32(32).int32(m.retries);
  if (m.startPeriod !== undefined) writeDuration(m.startPeriod, w.uint32(42).fork()).ldelim();
  if (m.startInterval !== undefined) writeDuration(m.startInterval, w.uint32(50).fork()).ldelim();
  return w;
}
export function readHealthConfig(r, end) {
  const m = createHealthConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.test = withElement(m.test, r.string());
        break;
      }
      case 2: {
        m.interval = readDuration(r, readEnd(r));
        break;
      }
      case 3: {
        m.timeout = readDuration(r, readEnd(r));
        break;
      }
      case 4: {
        m.retries = r.int32();
        break;
      }
      case 5: {
        m.startPeriod = readDuration(r, readEnd(r));
        break;
      }
      case 6: {
        m.startInterval = readDuration(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HealthConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.HealthConfig', createHealthConfig, writeHealthConfig, readHealthConfig);

export function createPrivileges(init) {
  return { credentialSpec: undefined, selinuxContext: undefined, seccomp: undefined, apparmor: undefined, noNewPrivileges: false, ...init };
}
export function writePrivileges(m, w) {
  if (m.credentialSpec !== undefined) writePrivilegesCredentialSpec(m.credentialSpec, w.uint32(10).fork()).ldelim();
  if (m.selinuxContext !== undefined) writePrivilegesSELinuxContext(m.selinuxContext, w.uint32(18).fork()).ldelim();
  if (m.seccomp !== undefined) writePrivilegesSeccompOpts(m.seccomp, w.uint32(26).fork()).ldelim();
  if (m.apparmor !== undefined) writePrivilegesAppArmorOpts(m.apparmor, w.uint32(34).fork()).ldelim();
  if (m.noNewPrivileges !== false) w.uint32(40).bool(m.noNewPrivileges);
  return w;
}
export function readPrivileges(r, end) {
  const m = createPrivileges();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.credentialSpec = readPrivilegesCredentialSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.selinuxContext = readPrivilegesSELinuxContext(r, readEnd(r));
        break;
      }
      case 3: {
        m.seccomp = readPrivilegesSeccompOpts(r, readEnd(r));
        break;
      }
      case 4: {
        m.apparmor = readPrivilegesAppArmorOpts(r, readEnd(r));
        break;
      }
      case 5: {
        m.noNewPrivileges = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Privileges = /* @__PURE__ */ messageType('docker.swarmkit.v1.Privileges', createPrivileges, writePrivileges, readPrivileges);

export function createPrivilegesCredentialSpec(init) {
  return { file: undefined, registry: undefined, config: undefined, ...init };
}
export function writePrivilegesCredentialSpec(m, w) {
  if (m.file !== undefined) w.uint32(10).string(m.file);
  if (m.registry !== undefined) w.uint32(18).string(m.registry);
  if (m.config !== undefined) w.uint32(26).string(m.config);
  return w;
}
export function readPrivilegesCredentialSpec(r, end) {
  const m = createPrivilegesCredentialSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.file = r.string();
        break;
      }
      case 2: {
        m.registry = r.string();
        break;
      }
      case 3: {
        m.config = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PrivilegesCredentialSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.Privileges.CredentialSpec', createPrivilegesCredentialSpec, writePrivilegesCredentialSpec, readPrivilegesCredentialSpec);

export function createPrivilegesSELinuxContext(init) {
  return { disable: false, user: '', role: '', type: '', level: '', ...init };
}
export function writePrivilegesSELinuxContext(m, w) {
  if (m.disable !== false) w.uint32(8).bool(m.disable);
  if (m.user !== '') w.uint32(18).string(m.user);
  if (m.role !== '') w.uint32(26).string(m.role);
  if (m.type !== '') w.uint32(34).string(m.type);
  if (m.level !== '') w.uint32(42).string(m.level);
  return w;
}
export function readPrivilegesSELinuxContext(r, end) {
  const m = createPrivilegesSELinuxContext();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.disable = r.bool();
        break;
      }
      case 2: {
        m.user = r.string();
        break;
      }
      case 3: {
        m.role = r.string();
        break;
      }
      case 4: {
        m.type = r.string();
        break;
      }
      case 5: {
        m.level = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PrivilegesSELinuxContext = /* @__PURE__ */ messageType('docker.swarmkit.v1.Privileges.SELinuxContext', createPrivilegesSELinuxContext, writePrivilegesSELinuxContext, readPrivilegesSELinuxContext);

export function createPrivilegesSeccompOpts(init) {
  return { mode: 0, profile: emptyBytes, ...init };
}
export function writePrivilegesSeccompOpts(m, w) {
  if (m.mode !== 0) w.uint32(8).int32(m.mode);
  if (m.profile.length > 0) w.uint32(18).bytes(m.profile);
  return w;
}
export function readPrivilegesSeccompOpts(r, end) {
  const m = createPrivilegesSeccompOpts();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.mode = r.int32();
        break;
      }
      case 2: {
        m.profile = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PrivilegesSeccompOpts = /* @__PURE__ */ messageType('docker.swarmkit.v1.Privileges.SeccompOpts', createPrivilegesSeccompOpts, writePrivilegesSeccompOpts, readPrivilegesSeccompOpts);

export function createPrivilegesAppArmorOpts(init) {
  return { mode: 0, ...init };
}
export function writePrivilegesAppArmorOpts(m, w) {
  if (m.mode !== 0) w.uint32(8).int32(m.mode);
  return w;
}
export function readPrivilegesAppArmorOpts(r, end) {
  const m = createPrivilegesAppArmorOpts();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.mode = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PrivilegesAppArmorOpts = /* @__PURE__ */ messageType('docker.swarmkit.v1.Privileges.AppArmorOpts', createPrivilegesAppArmorOpts, writePrivilegesAppArmorOpts, readPrivilegesAppArmorOpts);

export function createCapacityRange(init) {
  return { requiredBytes: 0, limitBytes: 0, ...init };
}
export function writeCapacityRange(m, w) {
  if (m.requiredBytes !== 0) writeInt64(w.uint32(8), m.requiredBytes);
  if (m.limitBytes !== 0) writeInt64(w.uint32(16), m.limitBytes);
  return w;
}
export function readCapacityRange(r, end) {
  const m = createCapacityRange();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.requiredBytes = readInt64(r);
        break;
      }
      case 2: {
        m.limitBytes = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CapacityRange = /* @__PURE__ */ messageType('docker.swarmkit.v1.CapacityRange', createCapacityRange, writeCapacityRange, readCapacityRange);

export function createTopologyRequirement(init) {
  return { requisite: emptyList, preferred: emptyList, ...init };
}
export function writeTopologyRequirement(m, w) {
  if (m.requisite !== emptyList) for (const v of m.requisite) writeTopology(v, w.uint32(10).fork()).ldelim();
  if (m.preferred !== emptyList) for (const v of m.preferred) writeTopology(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readTopologyRequirement(r, end) {
  const m = createTopologyRequirement();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.requisite = withElement(m.requisite, readTopology(r, readEnd(r)));
        break;
      }
      case 2: {
        m.preferred = withElement(m.preferred, readTopology(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TopologyRequirement = /* @__PURE__ */ messageType('docker.swarmkit.v1.TopologyRequirement', createTopologyRequirement, writeTopologyRequirement, readTopologyRequirement);

export function createSelectBySlot(init) {
  return { serviceId: '', slot: 0, ...init };
}
export function writeSelectBySlot(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.slot !== 0) writeUint64(w.uint32(16), m.slot);
  return w;
}
export function readSelectBySlot(r, end) {
  const m = createSelectBySlot();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.slot = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SelectBySlot = /* @__PURE__ */ messageType('docker.swarmkit.v1.SelectBySlot', createSelectBySlot, writeSelectBySlot, readSelectBySlot);

export function createSelectByCustom(init) {
  return { kind: '', index: '', value: '', ...init };
}
export function writeSelectByCustom(m, w) {
  if (m.kind !== '') w.uint32(10).string(m.kind);
  if (m.index !== '') w.uint32(18).string(m.index);
  if (m.value !== '') w.uint32(26).string(m.value);
  return w;
}
export function readSelectByCustom(r, end) {
  const m = createSelectByCustom();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.kind = r.string();
        break;
      }
      case 2: {
        m.index = r.string();
        break;
      }
      case 3: {
        m.value = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SelectByCustom = /* @__PURE__ */ messageType('docker.swarmkit.v1.SelectByCustom', createSelectByCustom, writeSelectByCustom, readSelectByCustom);

export function createSelectBy(init) {
  return { id: undefined, idPrefix: undefined, name: undefined, namePrefix: undefined, custom: undefined, customPrefix: undefined, serviceId: undefined, nodeId: undefined, slot: undefined, desiredState: undefined, role: undefined, membership: undefined, referencedNetworkId: undefined, referencedSecretId: undefined, kind: undefined, referencedConfigId: undefined, ...init };
}
export function writeSelectBy(m, w) {
  if (m.id !== undefined) w.uint32(10).string(m.id);
  if (m.idPrefix !== undefined) w.uint32(18).string(m.idPrefix);
  if (m.name !== undefined) w.uint32(26).string(m.name);
  if (m.namePrefix !== undefined) w.uint32(34).string(m.namePrefix);
  if (m.custom !== undefined) writeSelectByCustom(m.custom, w.uint32(42).fork()).ldelim();
  if (m.customPrefix !== undefined) writeSelectByCustom(m.customPrefix, w.uint32(50).fork()).ldelim();
  if (m.serviceId !== undefined) w.uint32(58).string(m.serviceId);
  if (m.nodeId !== undefined) w.uint32(66).string(m.nodeId);
  if (m.slot !== undefined) writeSelectBySlot(m.slot, w.uint32(74).fork()).ldelim();
  if (m.desiredState !== undefined) w.uint32(80).int32(m.desiredState);
  if (m.role !== undefined) w.uint32(88).int32(m.role);
  if (m.membership !== undefined) w.uint32(96).int32(m.membership);
  if (m.referencedNetworkId !== undefined) w.uint32(106).string(m.referencedNetworkId);
  if (m.referencedSecretId !== undefined) w.uint32(114).string(m.referencedSecretId);
  if (m.kind !== undefined) w.uint32(122).string(m.kind);
  if (m.referencedConfigId !== undefined) w.uint32(130).string(m.referencedConfigId);
  return w;
}
export function readSelectBy(r, end) {
  const m = createSelectBy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.idPrefix = r.string();
        break;
      }
      case 3: {
        m.name = r.string();
        break;
      }
      case 4: {
        m.namePrefix = r.string();
        break;
      }
      case 5: {
        m.custom = readSelectByCustom(r, readEnd(r));
        break;
      }
      case 6: {
        m.customPrefix = readSelectByCustom(r, readEnd(r));
        break;
      }
      case 7: {
        m.serviceId = r.string();
        break;
      }
      case 8: {
        m.nodeId = r.string();
        break;
      }
      case 9: {
        m.slot = readSelectBySlot(r, readEnd(r));
        break;
      }
      case 10: {
        m.desiredState = r.int32();
        break;
      }
      case 11: {
        m.role = r.int32();
        break;
      }
      case 12: {
        m.membership = r.int32();
        break;
      }
      case 13: {
        m.referencedNetworkId = r.string();
        break;
      }
      case 14: {
        m.referencedSecretId = r.string();
        break;
      }
      case 15: {
        m.kind = r.string();
        break;
      }
      case 16: {
        m.referencedConfigId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SelectBy = /* @__PURE__ */ messageType('docker.swarmkit.v1.SelectBy', createSelectBy, writeSelectBy, readSelectBy);

export function createGlobalJob(init) {
  return { ...init };
}
export function writeGlobalJob(m, w) {
  return w;
}
export function readGlobalJob(r, end) {
  const m = createGlobalJob();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GlobalJob = /* @__PURE__ */ messageType('docker.swarmkit.v1.GlobalJob', createGlobalJob, writeGlobalJob, readGlobalJob);

export function createGlobalService(init) {
  return { ...init };
}
export function writeGlobalService(m, w) {
  return w;
}
export function readGlobalService(r, end) {
  const m = createGlobalService();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GlobalService = /* @__PURE__ */ messageType('docker.swarmkit.v1.GlobalService', createGlobalService, writeGlobalService, readGlobalService);

export function createRecordAuditRequest(init) {
  return { records: emptyList, ...init };
}
export function writeRecordAuditRequest(m, w) {
  if (m.records !== emptyList) for (const v of m.records) writeStoreRecord(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readRecordAuditRequest(r, end) {
  const m = createRecordAuditRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.records = withElement(m.records, readStoreRecord(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RecordAuditRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RecordAuditRequest', createRecordAuditRequest, writeRecordAuditRequest, readRecordAuditRequest);

export function createRecordAuditResponse(init) {
  return { ...init };
}
export function writeRecordAuditResponse(m, w) {
  return w;
}
export function readRecordAuditResponse(r, end) {
  const m = createRecordAuditResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RecordAuditResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RecordAuditResponse', createRecordAuditResponse, writeRecordAuditResponse, readRecordAuditResponse);

export function createGetNodeRequest(init) {
  return { nodeId: '', ...init };
}
export function writeGetNodeRequest(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  return w;
}
export function readGetNodeRequest(r, end) {
  const m = createGetNodeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetNodeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetNodeRequest', createGetNodeRequest, writeGetNodeRequest, readGetNodeRequest);

export function createGetNodeResponse(init) {
  return { node: undefined, ...init };
}
export function writeGetNodeResponse(m, w) {
  if (m.node !== undefined) writeNode(m.node, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetNodeResponse(r, end) {
  const m = createGetNodeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.node = readNode(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetNodeResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetNodeResponse', createGetNodeResponse, writeGetNodeResponse, readGetNodeResponse);

export function createListNodesRequest(init) {
  return { filters: undefined, ...init };
}
export function writeListNodesRequest(m, w) {
  if (m.filters !== undefined) writeListNodesRequestFilters(m.filters, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListNodesRequest(r, end) {
  const m = createListNodesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = readListNodesRequestFilters(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListNodesRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListNodesRequest', createListNodesRequest, writeListNodesRequest, readListNodesRequest);

export function createListNodesRequestFilters(init) {
  return { names: emptyList, idPrefixes: emptyList, labels: emptyMap, memberships: emptyList, roles: emptyList, namePrefixes: emptyList, nodeLabels: emptyMap, ...init };
}
export function writeListNodesRequestFilters(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.idPrefixes !== emptyList) for (const v of m.idPrefixes) w.uint32(18).string(v);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.memberships.length > 0) {
    w.uint32(34).fork();
    for (const v of m.memberships) w.int32(v);
    w.ldelim();
  }
  if (m.roles.length > 0) {
    w.uint32(42).fork();
    for (const v of m.roles) w.int32(v);
    w.ldelim();
  }
  if (m.namePrefixes !== emptyList) for (const v of m.namePrefixes) w.uint32(50).string(v);
  if (m.nodeLabels !== emptyMap) for (const k of globalThis.Object.keys(m.nodeLabels)) {
    w.uint32(58).fork().uint32(10).string(k);
    w.uint32(18).string(m.nodeLabels[k]);
    w.ldelim();
  }
  return w;
}
export function readListNodesRequestFilters(r, end) {
  const m = createListNodesRequestFilters();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.idPrefixes = withElement(m.idPrefixes, r.string());
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.memberships = withElement(m.memberships, r.int32());
        } else m.memberships = withElement(m.memberships, r.int32());
        break;
      }
      case 5: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.roles = withElement(m.roles, r.int32());
        } else m.roles = withElement(m.roles, r.int32());
        break;
      }
      case 6: {
        m.namePrefixes = withElement(m.namePrefixes, r.string());
        break;
      }
      case 7: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.nodeLabels = withEntry(m.nodeLabels, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListNodesRequestFilters = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListNodesRequest.Filters', createListNodesRequestFilters, writeListNodesRequestFilters, readListNodesRequestFilters);

export function createListNodesResponse(init) {
  return { nodes: emptyList, ...init };
}
export function writeListNodesResponse(m, w) {
  if (m.nodes !== emptyList) for (const v of m.nodes) writeNode(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListNodesResponse(r, end) {
  const m = createListNodesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodes = withElement(m.nodes, readNode(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListNodesResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListNodesResponse', createListNodesResponse, writeListNodesResponse, readListNodesResponse);

export function createUpdateNodeRequest(init) {
  return { nodeId: '', nodeVersion: undefined, spec: undefined, ...init };
}
export function writeUpdateNodeRequest(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.nodeVersion !== undefined) writeVersion(m.nodeVersion, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeNodeSpec(m.spec, w.uint32(26).fork()).ldelim();
  return w;
}
export function readUpdateNodeRequest(r, end) {
  const m = createUpdateNodeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.nodeVersion = readVersion(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readNodeSpec(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateNodeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateNodeRequest', createUpdateNodeRequest, writeUpdateNodeRequest, readUpdateNodeRequest);

export function createUpdateNodeResponse(init) {
  return { node: undefined, ...init };
}
export function writeUpdateNodeResponse(m, w) {
  if (m.node !== undefined) writeNode(m.node, w.uint32(10).fork()).ldelim();
  return w;
}
export function readUpdateNodeResponse(r, end) {
  const m = createUpdateNodeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.node = readNode(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateNodeResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateNodeResponse', createUpdateNodeResponse, writeUpdateNodeResponse, readUpdateNodeResponse);

export function createRemoveNodeRequest(init) {
  return { nodeId: '', force: false, ...init };
}
export function writeRemoveNodeRequest(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.force !== false) w.uint32(16).bool(m.force);
  return w;
}
export function readRemoveNodeRequest(r, end) {
  const m = createRemoveNodeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.force = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveNodeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveNodeRequest', createRemoveNodeRequest, writeRemoveNodeRequest, readRemoveNodeRequest);

export function createRemoveNodeResponse(init) {
  return { warnings: emptyList, ...init };
}
export function writeRemoveNodeResponse(m, w) {
  if (m.warnings !== emptyList) for (const v of m.warnings) w.uint32(8802).string(v);
  return w;
}
export function readRemoveNodeResponse(r, end) {
  const m = createRemoveNodeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1100: {
        m.warnings = withElement(m.warnings, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveNodeResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveNodeResponse', createRemoveNodeResponse, writeRemoveNodeResponse, readRemoveNodeResponse);

export function createGetTaskRequest(init) {
  return { taskId: '', ...init };
}
export function writeGetTaskRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  return w;
}
export function readGetTaskRequest(r, end) {
  const m = createGetTaskRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetTaskRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetTaskRequest', createGetTaskRequest, writeGetTaskRequest, readGetTaskRequest);

export function createGetTaskResponse(init) {
  return { task: undefined, ...init };
}
export function writeGetTaskResponse(m, w) {
  if (m.task !== undefined) writeTask(m.task, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetTaskResponse(r, end) {
  const m = createGetTaskResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.task = readTask(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetTaskResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetTaskResponse', createGetTaskResponse, writeGetTaskResponse, readGetTaskResponse);

export function createListTasksRequest(init) {
  return { filters: undefined, ...init };
}
export function writeListTasksRequest(m, w) {
  if (m.filters !== undefined) writeListTasksRequestFilters(m.filters, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListTasksRequest(r, end) {
  const m = createListTasksRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = readListTasksRequestFilters(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListTasksRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListTasksRequest', createListTasksRequest, writeListTasksRequest, readListTasksRequest);

export function createListTasksRequestFilters(init) {
  return { names: emptyList, idPrefixes: emptyList, labels: emptyMap, serviceIds: emptyList, nodeIds: emptyList, desiredStates: emptyList, namePrefixes: emptyList, upToDate: false, runtimes: emptyList, removed: false, ...init };
}
export function writeListTasksRequestFilters(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.idPrefixes !== emptyList) for (const v of m.idPrefixes) w.uint32(18).string(v);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.serviceIds !== emptyList) for (const v of m.serviceIds) w.uint32(34).string(v);
  if (m.nodeIds !== emptyList) for (const v of m.nodeIds) w.uint32(42).string(v);
  if (m.desiredStates.length > 0) {
    w.uint32(50).fork();
    for (const v of m.desiredStates) w.int32(v);
    w.ldelim();
  }
  if (m.namePrefixes !== emptyList) for (const v of m.namePrefixes) w.uint32(58).string(v);
  if (m.upToDate !== false) w.uint32(64).bool(m.upToDate);
  if (m.runtimes !== emptyList) for (const v of m.runtimes) w.uint32(74).string(v);
  if (m.removed !== false) w.uint32(8000).bool(m.removed);
  return w;
}
export function readListTasksRequestFilters(r, end) {
  const m = createListTasksRequestFilters();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.idPrefixes = withElement(m.idPrefixes, r.string());
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        m.serviceIds = withElement(m.serviceIds, r.string());
        break;
      }
      case 5: {
        m.nodeIds = withElement(m.nodeIds, r.string());
        break;
      }
      case 6: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.desiredStates = withElement(m.desiredStates, r.int32());
        } else m.desiredStates = withElement(m.desiredStates, r.int32());
        break;
      }
      case 7: {
        m.namePrefixes = withElement(m.namePrefixes, r.string());
        break;
      }
      case 8: {
        m.upToDate = r.bool();
        break;
      }
      case 9: {
        m.runtimes = withElement(m.runtimes, r.string());
        break;
      }
      case 1000: {
        m.removed = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListTasksRequestFilters = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListTasksRequest.Filters', createListTasksRequestFilters, writeListTasksRequestFilters, readListTasksRequestFilters);

export function createListTasksResponse(init) {
  return { tasks: emptyList, ...init };
}
export function writeListTasksResponse(m, w) {
  if (m.tasks !== emptyList) for (const v of m.tasks) writeTask(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListTasksResponse(r, end) {
  const m = createListTasksResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.tasks = withElement(m.tasks, readTask(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListTasksResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListTasksResponse', createListTasksResponse, writeListTasksResponse, readListTasksResponse);

export function createRemoveTaskRequest(init) {
  return { taskId: '', ...init };
}
export function writeRemoveTaskRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  return w;
}
export function readRemoveTaskRequest(r, end) {
  const m = createRemoveTaskRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveTaskRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveTaskRequest', createRemoveTaskRequest, writeRemoveTaskRequest, readRemoveTaskRequest);

export function createRemoveTaskResponse(init) {
  return { ...init };
}
export function writeRemoveTaskResponse(m, w) {
  return w;
}
export function readRemoveTaskResponse(r, end) {
  const m = createRemoveTaskResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveTaskResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveTaskResponse', createRemoveTaskResponse, writeRemoveTaskResponse, readRemoveTaskResponse);

export function createSwitchOverRequest(init) {
  return { serviceId: '', taskId: '', ...init };
}
export function writeSwitchOverRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.taskId !== '') w.uint32(18).string(m.taskId);
  return w;
}
export function readSwitchOverRequest(r, end) {
  const m = createSwitchOverRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SwitchOverRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.SwitchOverRequest', createSwitchOverRequest, writeSwitchOverRequest, readSwitchOverRequest);

export function createSwitchOverResponse(init) {
  return { ...init };
}
export function writeSwitchOverResponse(m, w) {
  return w;
}
export function readSwitchOverResponse(r, end) {
  const m = createSwitchOverResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SwitchOverResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.SwitchOverResponse', createSwitchOverResponse, writeSwitchOverResponse, readSwitchOverResponse);

export function createCreateOneOffTaskRequest(init) {
  return { serviceId: '', entrypoint: emptyList, command: emptyList, env: emptyList, dir: '', user: '', tty: false, columns: 0, rows: 0, replica: '', volumes: 0, debugTaskId: '', debugImage: '', capabilityAdd: emptyList, registryAuth: '', openStdin: false, ...init };
}
export function writeCreateOneOffTaskRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.entrypoint !== emptyList) for (const v of m.entrypoint) w.uint32(18).string(v);
  if (m.command !== emptyList) for (const v of m.command) w.uint32(26).string(v);
  if (m.env !== emptyList) for (const v of m.env) w.uint32(34).string(v);
  if (m.dir !== '') w.uint32(42).string(m.dir);
  if (m.user !== '') w.uint32(50).string(m.user);
  if (m.tty !== false) w.uint32(56).bool(m.tty);
  if (m.columns !== 0) w.uint32(64).uint32(m.columns);
  if (m.rows !== 0) w.uint32(72).uint32(m.rows);
  if (m.replica !== '') w.uint32(82).string(m.replica);
  if (m.volumes !== 0) w.uint32(88).int32(m.volumes);
  if (m.debugTaskId !== '') w.uint32(98).string(m.debugTaskId);
  if (m.debugImage !== '') w.uint32(106).string(m.debugImage);
  if (m.capabilityAdd !== emptyList) for (const v of m.capabilityAdd) w.uint32(114).string(v);
  if (m.registryAuth !== '') w.uint32(122).string(m.registryAuth);
  if (m.openStdin !== false) w.uint32(128).bool(m.openStdin);
  return w;
}
export function readCreateOneOffTaskRequest(r, end) {
  const m = createCreateOneOffTaskRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.entrypoint = withElement(m.entrypoint, r.string());
        break;
      }
      case 3: {
        m.command = withElement(m.command, r.string());
        break;
      }
      case 4: {
        m.env = withElement(m.env, r.string());
        break;
      }
      case 5: {
        m.dir = r.string();
        break;
      }
      case 6: {
        m.user = r.string();
        break;
      }
      case 7: {
        m.tty = r.bool();
        break;
      }
      case 8: {
        m.columns = r.uint32();
        break;
      }
      case 9: {
        m.rows = r.uint32();
        break;
      }
      case 10: {
        m.replica = r.string();
        break;
      }
      case 11: {
        m.volumes = r.int32();
        break;
      }
      case 12: {
        m.debugTaskId = r.string();
        break;
      }
      case 13: {
        m.debugImage = r.string();
        break;
      }
      case 14: {
        m.capabilityAdd = withElement(m.capabilityAdd, r.string());
        break;
      }
      case 15: {
        m.registryAuth = r.string();
        break;
      }
      case 16: {
        m.openStdin = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateOneOffTaskRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateOneOffTaskRequest', createCreateOneOffTaskRequest, writeCreateOneOffTaskRequest, readCreateOneOffTaskRequest);

export function createCreateOneOffTaskResponse(init) {
  return { task: undefined, ...init };
}
export function writeCreateOneOffTaskResponse(m, w) {
  if (m.task !== undefined) writeTask(m.task, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateOneOffTaskResponse(r, end) {
  const m = createCreateOneOffTaskResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.task = readTask(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateOneOffTaskResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateOneOffTaskResponse', createCreateOneOffTaskResponse, writeCreateOneOffTaskResponse, readCreateOneOffTaskResponse);

export function createEndOneOffTasksRequest(init) {
  return { taskId: '', serviceId: '', ...init };
}
export function writeEndOneOffTasksRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.serviceId !== '') w.uint32(18).string(m.serviceId);
  return w;
}
export function readEndOneOffTasksRequest(r, end) {
  const m = createEndOneOffTasksRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EndOneOffTasksRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.EndOneOffTasksRequest', createEndOneOffTasksRequest, writeEndOneOffTasksRequest, readEndOneOffTasksRequest);

export function createEndOneOffTasksResponse(init) {
  return { names: emptyList, ...init };
}
export function writeEndOneOffTasksResponse(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  return w;
}
export function readEndOneOffTasksResponse(r, end) {
  const m = createEndOneOffTasksResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EndOneOffTasksResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.EndOneOffTasksResponse', createEndOneOffTasksResponse, writeEndOneOffTasksResponse, readEndOneOffTasksResponse);

export function createGetServiceRequest(init) {
  return { serviceId: '', insertDefaults: false, ...init };
}
export function writeGetServiceRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.insertDefaults !== false) w.uint32(16).bool(m.insertDefaults);
  return w;
}
export function readGetServiceRequest(r, end) {
  const m = createGetServiceRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.insertDefaults = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetServiceRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetServiceRequest', createGetServiceRequest, writeGetServiceRequest, readGetServiceRequest);

export function createGetServiceResponse(init) {
  return { service: undefined, ...init };
}
export function writeGetServiceResponse(m, w) {
  if (m.service !== undefined) writeService(m.service, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetServiceResponse(r, end) {
  const m = createGetServiceResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.service = readService(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetServiceResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetServiceResponse', createGetServiceResponse, writeGetServiceResponse, readGetServiceResponse);

export function createListServicesRequest(init) {
  return { filters: undefined, ...init };
}
export function writeListServicesRequest(m, w) {
  if (m.filters !== undefined) writeListServicesRequestFilters(m.filters, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListServicesRequest(r, end) {
  const m = createListServicesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = readListServicesRequestFilters(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListServicesRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListServicesRequest', createListServicesRequest, writeListServicesRequest, readListServicesRequest);

export function createListServicesRequestFilters(init) {
  return { names: emptyList, idPrefixes: emptyList, labels: emptyMap, namePrefixes: emptyList, runtimes: emptyList, ...init };
}
export function writeListServicesRequestFilters(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.idPrefixes !== emptyList) for (const v of m.idPrefixes) w.uint32(18).string(v);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.namePrefixes !== emptyList) for (const v of m.namePrefixes) w.uint32(34).string(v);
  if (m.runtimes !== emptyList) for (const v of m.runtimes) w.uint32(42).string(v);
  return w;
}
export function readListServicesRequestFilters(r, end) {
  const m = createListServicesRequestFilters();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.idPrefixes = withElement(m.idPrefixes, r.string());
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        m.namePrefixes = withElement(m.namePrefixes, r.string());
        break;
      }
      case 5: {
        m.runtimes = withElement(m.runtimes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListServicesRequestFilters = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListServicesRequest.Filters', createListServicesRequestFilters, writeListServicesRequestFilters, readListServicesRequestFilters);

export function createListServicesResponse(init) {
  return { services: emptyList, ...init };
}
export function writeListServicesResponse(m, w) {
  if (m.services !== emptyList) for (const v of m.services) writeService(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListServicesResponse(r, end) {
  const m = createListServicesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.services = withElement(m.services, readService(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListServicesResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListServicesResponse', createListServicesResponse, writeListServicesResponse, readListServicesResponse);

export function createCreateServiceRequest(init) {
  return { spec: undefined, volumeRights: undefined, mark: undefined, ...init };
}
export function writeCreateServiceRequest(m, w) {
  if (m.spec !== undefined) writeServiceSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.volumeRights !== undefined) writeVolumeRights(m.volumeRights, w.uint32(8162).fork()).ldelim();
  if (m.mark !== undefined) writeDeploymentMark(m.mark, w.uint32(8170).fork()).ldelim();
  return w;
}
export function readCreateServiceRequest(r, end) {
  const m = createCreateServiceRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readServiceSpec(r, readEnd(r));
        break;
      }
      case 1020: {
        m.volumeRights = readVolumeRights(r, readEnd(r));
        break;
      }
      case 1021: {
        m.mark = readDeploymentMark(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateServiceRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateServiceRequest', createCreateServiceRequest, writeCreateServiceRequest, readCreateServiceRequest);

export function createCreateServiceResponse(init) {
  return { service: undefined, ...init };
}
export function writeCreateServiceResponse(m, w) {
  if (m.service !== undefined) writeService(m.service, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateServiceResponse(r, end) {
  const m = createCreateServiceResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.service = readService(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateServiceResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateServiceResponse', createCreateServiceResponse, writeCreateServiceResponse, readCreateServiceResponse);

export function createUpdateServiceRequest(init) {
  return { serviceId: '', serviceVersion: undefined, spec: undefined, rollback: 0, registryAuthFrom: 0, restoredRevision: 0, volumeRights: undefined, mark: undefined, isUnasked: false, isAutomatic: false, isFromFile: false, ...init };
}
export function writeUpdateServiceRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.serviceVersion !== undefined) writeVersion(m.serviceVersion, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeServiceSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.rollback !== 0) w.uint32(32).int32(m.rollback);
  if (m.registryAuthFrom !== 0) w.uint32(8000).int32(m.registryAuthFrom);
  if (m.restoredRevision !== 0) writeUint64(w.uint32(8008), m.restoredRevision);
  if (m.volumeRights !== undefined) writeVolumeRights(m.volumeRights, w.uint32(8162).fork()).ldelim();
  if (m.mark !== undefined) writeDeploymentMark(m.mark, w.uint32(8170).fork()).ldelim();
  if (m.isUnasked !== false) w.uint32(8176).bool(m.isUnasked);
  if (m.isAutomatic !== false) w.uint32(8184).bool(m.isAutomatic);
  if (m.isFromFile !== false) w.uint32(8192).bool(m.isFromFile);
  return w;
}
export function readUpdateServiceRequest(r, end) {
  const m = createUpdateServiceRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.serviceVersion = readVersion(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readServiceSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.rollback = r.int32();
        break;
      }
      case 1000: {
        m.registryAuthFrom = r.int32();
        break;
      }
      case 1001: {
        m.restoredRevision = readUint64(r);
        break;
      }
      case 1020: {
        m.volumeRights = readVolumeRights(r, readEnd(r));
        break;
      }
      case 1021: {
        m.mark = readDeploymentMark(r, readEnd(r));
        break;
      }
      case 1022: {
        m.isUnasked = r.bool();
        break;
      }
      case 1023: {
        m.isAutomatic = r.bool();
        break;
      }
      case 1024: {
        m.isFromFile = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateServiceRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateServiceRequest', createUpdateServiceRequest, writeUpdateServiceRequest, readUpdateServiceRequest);

export function createUpdateServiceResponse(init) {
  return { service: undefined, ...init };
}
export function writeUpdateServiceResponse(m, w) {
  if (m.service !== undefined) writeService(m.service, w.uint32(10).fork()).ldelim();
  return w;
}
export function readUpdateServiceResponse(r, end) {
  const m = createUpdateServiceResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.service = readService(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateServiceResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateServiceResponse', createUpdateServiceResponse, writeUpdateServiceResponse, readUpdateServiceResponse);

export function createMoveRoutesRequest(init) {
  return { givers: emptyList, taker: undefined, volumeRights: undefined, ...init };
}
export function writeMoveRoutesRequest(m, w) {
  if (m.givers !== emptyList) for (const v of m.givers) writeUpdateServiceRequest(v, w.uint32(10).fork()).ldelim();
  if (m.taker !== undefined) writeUpdateServiceRequest(m.taker, w.uint32(18).fork()).ldelim();
  if (m.volumeRights !== undefined) writeVolumeRights(m.volumeRights, w.uint32(26).fork()).ldelim();
  return w;
}
export function readMoveRoutesRequest(r, end) {
  const m = createMoveRoutesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.givers = withElement(m.givers, readUpdateServiceRequest(r, readEnd(r)));
        break;
      }
      case 2: {
        m.taker = readUpdateServiceRequest(r, readEnd(r));
        break;
      }
      case 3: {
        m.volumeRights = readVolumeRights(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MoveRoutesRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.MoveRoutesRequest', createMoveRoutesRequest, writeMoveRoutesRequest, readMoveRoutesRequest);

export function createMoveRoutesResponse(init) {
  return { ...init };
}
export function writeMoveRoutesResponse(m, w) {
  return w;
}
export function readMoveRoutesResponse(r, end) {
  const m = createMoveRoutesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MoveRoutesResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.MoveRoutesResponse', createMoveRoutesResponse, writeMoveRoutesResponse, readMoveRoutesResponse);

export function createRenewServiceLoginRequest(init) {
  return { serviceId: '', image: '', registryAuth: '', ...init };
}
export function writeRenewServiceLoginRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.image !== '') w.uint32(18).string(m.image);
  if (m.registryAuth !== '') w.uint32(26).string(m.registryAuth);
  return w;
}
export function readRenewServiceLoginRequest(r, end) {
  const m = createRenewServiceLoginRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.image = r.string();
        break;
      }
      case 3: {
        m.registryAuth = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RenewServiceLoginRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RenewServiceLoginRequest', createRenewServiceLoginRequest, writeRenewServiceLoginRequest, readRenewServiceLoginRequest);

export function createRenewServiceLoginResponse(init) {
  return { isChanged: false, ...init };
}
export function writeRenewServiceLoginResponse(m, w) {
  if (m.isChanged !== false) w.uint32(8).bool(m.isChanged);
  return w;
}
export function readRenewServiceLoginResponse(r, end) {
  const m = createRenewServiceLoginResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.isChanged = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RenewServiceLoginResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RenewServiceLoginResponse', createRenewServiceLoginResponse, writeRenewServiceLoginResponse, readRenewServiceLoginResponse);

export function createRemoveServiceRequest(init) {
  return { serviceId: '', mark: undefined, ...init };
}
export function writeRemoveServiceRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.mark !== undefined) writeDeploymentMark(m.mark, w.uint32(8170).fork()).ldelim();
  return w;
}
export function readRemoveServiceRequest(r, end) {
  const m = createRemoveServiceRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 1021: {
        m.mark = readDeploymentMark(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveServiceRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveServiceRequest', createRemoveServiceRequest, writeRemoveServiceRequest, readRemoveServiceRequest);

export function createRemoveServiceResponse(init) {
  return { ...init };
}
export function writeRemoveServiceResponse(m, w) {
  return w;
}
export function readRemoveServiceResponse(r, end) {
  const m = createRemoveServiceResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveServiceResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveServiceResponse', createRemoveServiceResponse, writeRemoveServiceResponse, readRemoveServiceResponse);

export function createListServiceStatusesRequest(init) {
  return { services: emptyList, ...init };
}
export function writeListServiceStatusesRequest(m, w) {
  if (m.services !== emptyList) for (const v of m.services) w.uint32(10).string(v);
  return w;
}
export function readListServiceStatusesRequest(r, end) {
  const m = createListServiceStatusesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.services = withElement(m.services, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListServiceStatusesRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListServiceStatusesRequest', createListServiceStatusesRequest, writeListServiceStatusesRequest, readListServiceStatusesRequest);

export function createListServiceStatusesResponse(init) {
  return { statuses: emptyList, ...init };
}
export function writeListServiceStatusesResponse(m, w) {
  if (m.statuses !== emptyList) for (const v of m.statuses) writeListServiceStatusesResponseServiceStatus(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListServiceStatusesResponse(r, end) {
  const m = createListServiceStatusesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.statuses = withElement(m.statuses, readListServiceStatusesResponseServiceStatus(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListServiceStatusesResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListServiceStatusesResponse', createListServiceStatusesResponse, writeListServiceStatusesResponse, readListServiceStatusesResponse);

export function createListServiceStatusesResponseServiceStatus(init) {
  return { serviceId: '', desiredTasks: 0, runningTasks: 0, completedTasks: 0, finishedTasks: 0, unreadyTasks: 0, ...init };
}
export function writeListServiceStatusesResponseServiceStatus(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.desiredTasks !== 0) writeUint64(w.uint32(16), m.desiredTasks);
  if (m.runningTasks !== 0) writeUint64(w.uint32(24), m.runningTasks);
  if (m.completedTasks !== 0) writeUint64(w.uint32(32), m.completedTasks);
  if (m.finishedTasks !== 0) writeUint64(w.uint32(8000), m.finishedTasks);
  if (m.unreadyTasks !== 0) writeUint64(w.uint32(8008), m.unreadyTasks);
  return w;
}
export function readListServiceStatusesResponseServiceStatus(r, end) {
  const m = createListServiceStatusesResponseServiceStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.desiredTasks = readUint64(r);
        break;
      }
      case 3: {
        m.runningTasks = readUint64(r);
        break;
      }
      case 4: {
        m.completedTasks = readUint64(r);
        break;
      }
      case 1000: {
        m.finishedTasks = readUint64(r);
        break;
      }
      case 1001: {
        m.unreadyTasks = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListServiceStatusesResponseServiceStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListServiceStatusesResponse.ServiceStatus', createListServiceStatusesResponseServiceStatus, writeListServiceStatusesResponseServiceStatus, readListServiceStatusesResponseServiceStatus);

export function createGetNetworkRequest(init) {
  return { name: '', networkId: '', appdata: undefined, ...init };
}
export function writeGetNetworkRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.networkId !== '') w.uint32(18).string(m.networkId);
  if (m.appdata !== undefined) writeAny(m.appdata, w.uint32(26).fork()).ldelim();
  return w;
}
export function readGetNetworkRequest(r, end) {
  const m = createGetNetworkRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.networkId = r.string();
        break;
      }
      case 3: {
        m.appdata = readAny(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetNetworkRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetNetworkRequest', createGetNetworkRequest, writeGetNetworkRequest, readGetNetworkRequest);

export function createGetNetworkResponse(init) {
  return { network: undefined, ...init };
}
export function writeGetNetworkResponse(m, w) {
  if (m.network !== undefined) writeNetwork(m.network, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetNetworkResponse(r, end) {
  const m = createGetNetworkResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.network = readNetwork(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetNetworkResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetNetworkResponse', createGetNetworkResponse, writeGetNetworkResponse, readGetNetworkResponse);

export function createListNetworksRequest(init) {
  return { filters: undefined, appdata: undefined, ...init };
}
export function writeListNetworksRequest(m, w) {
  if (m.filters !== undefined) writeListNetworksRequestFilters(m.filters, w.uint32(10).fork()).ldelim();
  if (m.appdata !== undefined) writeAny(m.appdata, w.uint32(18).fork()).ldelim();
  return w;
}
export function readListNetworksRequest(r, end) {
  const m = createListNetworksRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = readListNetworksRequestFilters(r, readEnd(r));
        break;
      }
      case 2: {
        m.appdata = readAny(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListNetworksRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListNetworksRequest', createListNetworksRequest, writeListNetworksRequest, readListNetworksRequest);

export function createListNetworksRequestFilters(init) {
  return { names: emptyList, idPrefixes: emptyList, labels: emptyMap, namePrefixes: emptyList, ...init };
}
export function writeListNetworksRequestFilters(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.idPrefixes !== emptyList) for (const v of m.idPrefixes) w.uint32(18).string(v);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.namePrefixes !== emptyList) for (const v of m.namePrefixes) w.uint32(34).string(v);
  return w;
}
export function readListNetworksRequestFilters(r, end) {
  const m = createListNetworksRequestFilters();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.idPrefixes = withElement(m.idPrefixes, r.string());
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        m.namePrefixes = withElement(m.namePrefixes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListNetworksRequestFilters = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListNetworksRequest.Filters', createListNetworksRequestFilters, writeListNetworksRequestFilters, readListNetworksRequestFilters);

export function createListNetworksResponse(init) {
  return { networks: emptyList, ...init };
}
export function writeListNetworksResponse(m, w) {
  if (m.networks !== emptyList) for (const v of m.networks) writeNetwork(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListNetworksResponse(r, end) {
  const m = createListNetworksResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.networks = withElement(m.networks, readNetwork(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListNetworksResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListNetworksResponse', createListNetworksResponse, writeListNetworksResponse, readListNetworksResponse);

export function createCreateNetworkRequest(init) {
  return { spec: undefined, ...init };
}
export function writeCreateNetworkRequest(m, w) {
  if (m.spec !== undefined) writeNetworkSpec(m.spec, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateNetworkRequest(r, end) {
  const m = createCreateNetworkRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readNetworkSpec(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateNetworkRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateNetworkRequest', createCreateNetworkRequest, writeCreateNetworkRequest, readCreateNetworkRequest);

export function createCreateNetworkResponse(init) {
  return { network: undefined, ...init };
}
export function writeCreateNetworkResponse(m, w) {
  if (m.network !== undefined) writeNetwork(m.network, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateNetworkResponse(r, end) {
  const m = createCreateNetworkResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.network = readNetwork(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateNetworkResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateNetworkResponse', createCreateNetworkResponse, writeCreateNetworkResponse, readCreateNetworkResponse);

export function createRemoveNetworkRequest(init) {
  return { name: '', networkId: '', ...init };
}
export function writeRemoveNetworkRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.networkId !== '') w.uint32(18).string(m.networkId);
  return w;
}
export function readRemoveNetworkRequest(r, end) {
  const m = createRemoveNetworkRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.networkId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveNetworkRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveNetworkRequest', createRemoveNetworkRequest, writeRemoveNetworkRequest, readRemoveNetworkRequest);

export function createRemoveNetworkResponse(init) {
  return { ...init };
}
export function writeRemoveNetworkResponse(m, w) {
  return w;
}
export function readRemoveNetworkResponse(r, end) {
  const m = createRemoveNetworkResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveNetworkResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveNetworkResponse', createRemoveNetworkResponse, writeRemoveNetworkResponse, readRemoveNetworkResponse);

export function createGetClusterRequest(init) {
  return { clusterId: '', ...init };
}
export function writeGetClusterRequest(m, w) {
  if (m.clusterId !== '') w.uint32(10).string(m.clusterId);
  return w;
}
export function readGetClusterRequest(r, end) {
  const m = createGetClusterRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.clusterId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetClusterRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetClusterRequest', createGetClusterRequest, writeGetClusterRequest, readGetClusterRequest);

export function createGetClusterResponse(init) {
  return { cluster: undefined, ...init };
}
export function writeGetClusterResponse(m, w) {
  if (m.cluster !== undefined) writeCluster(m.cluster, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetClusterResponse(r, end) {
  const m = createGetClusterResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.cluster = readCluster(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetClusterResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetClusterResponse', createGetClusterResponse, writeGetClusterResponse, readGetClusterResponse);

export function createListClustersRequest(init) {
  return { filters: undefined, ...init };
}
export function writeListClustersRequest(m, w) {
  if (m.filters !== undefined) writeListClustersRequestFilters(m.filters, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListClustersRequest(r, end) {
  const m = createListClustersRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = readListClustersRequestFilters(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListClustersRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListClustersRequest', createListClustersRequest, writeListClustersRequest, readListClustersRequest);

export function createListClustersRequestFilters(init) {
  return { names: emptyList, idPrefixes: emptyList, labels: emptyMap, namePrefixes: emptyList, ...init };
}
export function writeListClustersRequestFilters(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.idPrefixes !== emptyList) for (const v of m.idPrefixes) w.uint32(18).string(v);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.namePrefixes !== emptyList) for (const v of m.namePrefixes) w.uint32(34).string(v);
  return w;
}
export function readListClustersRequestFilters(r, end) {
  const m = createListClustersRequestFilters();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.idPrefixes = withElement(m.idPrefixes, r.string());
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        m.namePrefixes = withElement(m.namePrefixes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListClustersRequestFilters = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListClustersRequest.Filters', createListClustersRequestFilters, writeListClustersRequestFilters, readListClustersRequestFilters);

export function createListClustersResponse(init) {
  return { clusters: emptyList, ...init };
}
export function writeListClustersResponse(m, w) {
  if (m.clusters !== emptyList) for (const v of m.clusters) writeCluster(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListClustersResponse(r, end) {
  const m = createListClustersResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.clusters = withElement(m.clusters, readCluster(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListClustersResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListClustersResponse', createListClustersResponse, writeListClustersResponse, readListClustersResponse);

export function createUpdateClusterRequest(init) {
  return { clusterId: '', clusterVersion: undefined, spec: undefined, rotation: undefined, ...init };
}
export function writeUpdateClusterRequest(m, w) {
  if (m.clusterId !== '') w.uint32(10).string(m.clusterId);
  if (m.clusterVersion !== undefined) writeVersion(m.clusterVersion, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeClusterSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.rotation !== undefined) writeKeyRotation(m.rotation, w.uint32(34).fork()).ldelim();
  return w;
}
export function readUpdateClusterRequest(r, end) {
  const m = createUpdateClusterRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.clusterId = r.string();
        break;
      }
      case 2: {
        m.clusterVersion = readVersion(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readClusterSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.rotation = readKeyRotation(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateClusterRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateClusterRequest', createUpdateClusterRequest, writeUpdateClusterRequest, readUpdateClusterRequest);

export function createUpdateClusterResponse(init) {
  return { cluster: undefined, ...init };
}
export function writeUpdateClusterResponse(m, w) {
  if (m.cluster !== undefined) writeCluster(m.cluster, w.uint32(10).fork()).ldelim();
  return w;
}
export function readUpdateClusterResponse(r, end) {
  const m = createUpdateClusterResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.cluster = readCluster(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateClusterResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateClusterResponse', createUpdateClusterResponse, writeUpdateClusterResponse, readUpdateClusterResponse);

export function createAddLogErasureRequest(init) {
  return { service: '', ...init };
}
export function writeAddLogErasureRequest(m, w) {
  if (m.service !== '') w.uint32(10).string(m.service);
  return w;
}
export function readAddLogErasureRequest(r, end) {
  const m = createAddLogErasureRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.service = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AddLogErasureRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.AddLogErasureRequest', createAddLogErasureRequest, writeAddLogErasureRequest, readAddLogErasureRequest);

export function createAddLogErasureResponse(init) {
  return { erasure: undefined, ...init };
}
export function writeAddLogErasureResponse(m, w) {
  if (m.erasure !== undefined) writeLogErasure(m.erasure, w.uint32(10).fork()).ldelim();
  return w;
}
export function readAddLogErasureResponse(r, end) {
  const m = createAddLogErasureResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.erasure = readLogErasure(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AddLogErasureResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.AddLogErasureResponse', createAddLogErasureResponse, writeAddLogErasureResponse, readAddLogErasureResponse);

export function createGetSecretRequest(init) {
  return { secretId: '', ...init };
}
export function writeGetSecretRequest(m, w) {
  if (m.secretId !== '') w.uint32(10).string(m.secretId);
  return w;
}
export function readGetSecretRequest(r, end) {
  const m = createGetSecretRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.secretId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetSecretRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetSecretRequest', createGetSecretRequest, writeGetSecretRequest, readGetSecretRequest);

export function createGetSecretResponse(init) {
  return { secret: undefined, ...init };
}
export function writeGetSecretResponse(m, w) {
  if (m.secret !== undefined) writeSecret(m.secret, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetSecretResponse(r, end) {
  const m = createGetSecretResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.secret = readSecret(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetSecretResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetSecretResponse', createGetSecretResponse, writeGetSecretResponse, readGetSecretResponse);

export function createUpdateSecretRequest(init) {
  return { secretId: '', secretVersion: undefined, spec: undefined, ...init };
}
export function writeUpdateSecretRequest(m, w) {
  if (m.secretId !== '') w.uint32(10).string(m.secretId);
  if (m.secretVersion !== undefined) writeVersion(m.secretVersion, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeSecretSpec(m.spec, w.uint32(26).fork()).ldelim();
  return w;
}
export function readUpdateSecretRequest(r, end) {
  const m = createUpdateSecretRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.secretId = r.string();
        break;
      }
      case 2: {
        m.secretVersion = readVersion(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readSecretSpec(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateSecretRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateSecretRequest', createUpdateSecretRequest, writeUpdateSecretRequest, readUpdateSecretRequest);

export function createUpdateSecretResponse(init) {
  return { secret: undefined, ...init };
}
export function writeUpdateSecretResponse(m, w) {
  if (m.secret !== undefined) writeSecret(m.secret, w.uint32(10).fork()).ldelim();
  return w;
}
export function readUpdateSecretResponse(r, end) {
  const m = createUpdateSecretResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.secret = readSecret(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateSecretResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateSecretResponse', createUpdateSecretResponse, writeUpdateSecretResponse, readUpdateSecretResponse);

export function createListSecretsRequest(init) {
  return { filters: undefined, ...init };
}
export function writeListSecretsRequest(m, w) {
  if (m.filters !== undefined) writeListSecretsRequestFilters(m.filters, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListSecretsRequest(r, end) {
  const m = createListSecretsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = readListSecretsRequestFilters(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListSecretsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListSecretsRequest', createListSecretsRequest, writeListSecretsRequest, readListSecretsRequest);

export function createListSecretsRequestFilters(init) {
  return { names: emptyList, idPrefixes: emptyList, labels: emptyMap, namePrefixes: emptyList, ...init };
}
export function writeListSecretsRequestFilters(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.idPrefixes !== emptyList) for (const v of m.idPrefixes) w.uint32(18).string(v);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.namePrefixes !== emptyList) for (const v of m.namePrefixes) w.uint32(34).string(v);
  return w;
}
export function readListSecretsRequestFilters(r, end) {
  const m = createListSecretsRequestFilters();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.idPrefixes = withElement(m.idPrefixes, r.string());
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        m.namePrefixes = withElement(m.namePrefixes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListSecretsRequestFilters = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListSecretsRequest.Filters', createListSecretsRequestFilters, writeListSecretsRequestFilters, readListSecretsRequestFilters);

export function createListSecretsResponse(init) {
  return { secrets: emptyList, ...init };
}
export function writeListSecretsResponse(m, w) {
  if (m.secrets !== emptyList) for (const v of m.secrets) writeSecret(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListSecretsResponse(r, end) {
  const m = createListSecretsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.secrets = withElement(m.secrets, readSecret(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListSecretsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListSecretsResponse', createListSecretsResponse, writeListSecretsResponse, readListSecretsResponse);

export function createCreateSecretRequest(init) {
  return { spec: undefined, replace: false, ...init };
}
export function writeCreateSecretRequest(m, w) {
  if (m.spec !== undefined) writeSecretSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.replace !== false) w.uint32(8000).bool(m.replace);
  return w;
}
export function readCreateSecretRequest(r, end) {
  const m = createCreateSecretRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readSecretSpec(r, readEnd(r));
        break;
      }
      case 1000: {
        m.replace = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateSecretRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateSecretRequest', createCreateSecretRequest, writeCreateSecretRequest, readCreateSecretRequest);

export function createCreateSecretResponse(init) {
  return { secret: undefined, ...init };
}
export function writeCreateSecretResponse(m, w) {
  if (m.secret !== undefined) writeSecret(m.secret, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateSecretResponse(r, end) {
  const m = createCreateSecretResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.secret = readSecret(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateSecretResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateSecretResponse', createCreateSecretResponse, writeCreateSecretResponse, readCreateSecretResponse);

export function createRemoveSecretRequest(init) {
  return { secretId: '', ...init };
}
export function writeRemoveSecretRequest(m, w) {
  if (m.secretId !== '') w.uint32(10).string(m.secretId);
  return w;
}
export function readRemoveSecretRequest(r, end) {
  const m = createRemoveSecretRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.secretId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveSecretRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveSecretRequest', createRemoveSecretRequest, writeRemoveSecretRequest, readRemoveSecretRequest);

export function createRemoveSecretResponse(init) {
  return { ...init };
}
export function writeRemoveSecretResponse(m, w) {
  return w;
}
export function readRemoveSecretResponse(r, end) {
  const m = createRemoveSecretResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveSecretResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveSecretResponse', createRemoveSecretResponse, writeRemoveSecretResponse, readRemoveSecretResponse);

export function createGetConfigRequest(init) {
  return { configId: '', ...init };
}
export function writeGetConfigRequest(m, w) {
  if (m.configId !== '') w.uint32(10).string(m.configId);
  return w;
}
export function readGetConfigRequest(r, end) {
  const m = createGetConfigRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.configId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetConfigRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetConfigRequest', createGetConfigRequest, writeGetConfigRequest, readGetConfigRequest);

export function createGetConfigResponse(init) {
  return { config: undefined, ...init };
}
export function writeGetConfigResponse(m, w) {
  if (m.config !== undefined) writeConfig(m.config, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetConfigResponse(r, end) {
  const m = createGetConfigResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.config = readConfig(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetConfigResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetConfigResponse', createGetConfigResponse, writeGetConfigResponse, readGetConfigResponse);

export function createUpdateConfigRequest(init) {
  return { configId: '', configVersion: undefined, spec: undefined, ...init };
}
export function writeUpdateConfigRequest(m, w) {
  if (m.configId !== '') w.uint32(10).string(m.configId);
  if (m.configVersion !== undefined) writeVersion(m.configVersion, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeConfigSpec(m.spec, w.uint32(26).fork()).ldelim();
  return w;
}
export function readUpdateConfigRequest(r, end) {
  const m = createUpdateConfigRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.configId = r.string();
        break;
      }
      case 2: {
        m.configVersion = readVersion(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readConfigSpec(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateConfigRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateConfigRequest', createUpdateConfigRequest, writeUpdateConfigRequest, readUpdateConfigRequest);

export function createUpdateConfigResponse(init) {
  return { config: undefined, ...init };
}
export function writeUpdateConfigResponse(m, w) {
  if (m.config !== undefined) writeConfig(m.config, w.uint32(10).fork()).ldelim();
  return w;
}
export function readUpdateConfigResponse(r, end) {
  const m = createUpdateConfigResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.config = readConfig(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateConfigResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateConfigResponse', createUpdateConfigResponse, writeUpdateConfigResponse, readUpdateConfigResponse);

export function createListConfigsRequest(init) {
  return { filters: undefined, withoutData: false, ...init };
}
export function writeListConfigsRequest(m, w) {
  if (m.filters !== undefined) writeListConfigsRequestFilters(m.filters, w.uint32(10).fork()).ldelim();
  if (m.withoutData !== false) w.uint32(8000).bool(m.withoutData);
  return w;
}
export function readListConfigsRequest(r, end) {
  const m = createListConfigsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = readListConfigsRequestFilters(r, readEnd(r));
        break;
      }
      case 1000: {
        m.withoutData = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListConfigsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListConfigsRequest', createListConfigsRequest, writeListConfigsRequest, readListConfigsRequest);

export function createListConfigsRequestFilters(init) {
  return { names: emptyList, idPrefixes: emptyList, labels: emptyMap, namePrefixes: emptyList, ...init };
}
export function writeListConfigsRequestFilters(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.idPrefixes !== emptyList) for (const v of m.idPrefixes) w.uint32(18).string(v);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.namePrefixes !== emptyList) for (const v of m.namePrefixes) w.uint32(34).string(v);
  return w;
}
export function readListConfigsRequestFilters(r, end) {
  const m = createListConfigsRequestFilters();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.idPrefixes = withElement(m.idPrefixes, r.string());
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        m.namePrefixes = withElement(m.namePrefixes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListConfigsRequestFilters = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListConfigsRequest.Filters', createListConfigsRequestFilters, writeListConfigsRequestFilters, readListConfigsRequestFilters);

export function createListConfigsResponse(init) {
  return { configs: emptyList, ...init };
}
export function writeListConfigsResponse(m, w) {
  if (m.configs !== emptyList) for (const v of m.configs) writeConfig(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListConfigsResponse(r, end) {
  const m = createListConfigsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.configs = withElement(m.configs, readConfig(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListConfigsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListConfigsResponse', createListConfigsResponse, writeListConfigsResponse, readListConfigsResponse);

export function createCreateConfigRequest(init) {
  return { spec: undefined, replace: false, ...init };
}
export function writeCreateConfigRequest(m, w) {
  if (m.spec !== undefined) writeConfigSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.replace !== false) w.uint32(8000).bool(m.replace);
  return w;
}
export function readCreateConfigRequest(r, end) {
  const m = createCreateConfigRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readConfigSpec(r, readEnd(r));
        break;
      }
      case 1000: {
        m.replace = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateConfigRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateConfigRequest', createCreateConfigRequest, writeCreateConfigRequest, readCreateConfigRequest);

export function createCreateConfigResponse(init) {
  return { config: undefined, ...init };
}
export function writeCreateConfigResponse(m, w) {
  if (m.config !== undefined) writeConfig(m.config, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateConfigResponse(r, end) {
  const m = createCreateConfigResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.config = readConfig(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateConfigResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateConfigResponse', createCreateConfigResponse, writeCreateConfigResponse, readCreateConfigResponse);

export function createRemoveConfigRequest(init) {
  return { configId: '', ...init };
}
export function writeRemoveConfigRequest(m, w) {
  if (m.configId !== '') w.uint32(10).string(m.configId);
  return w;
}
export function readRemoveConfigRequest(r, end) {
  const m = createRemoveConfigRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.configId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveConfigRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveConfigRequest', createRemoveConfigRequest, writeRemoveConfigRequest, readRemoveConfigRequest);

export function createRemoveConfigResponse(init) {
  return { ...init };
}
export function writeRemoveConfigResponse(m, w) {
  return w;
}
export function readRemoveConfigResponse(r, end) {
  const m = createRemoveConfigResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveConfigResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveConfigResponse', createRemoveConfigResponse, writeRemoveConfigResponse, readRemoveConfigResponse);

export function createGetExtensionRequest(init) {
  return { extensionId: '', ...init };
}
export function writeGetExtensionRequest(m, w) {
  if (m.extensionId !== '') w.uint32(10).string(m.extensionId);
  return w;
}
export function readGetExtensionRequest(r, end) {
  const m = createGetExtensionRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.extensionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetExtensionRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetExtensionRequest', createGetExtensionRequest, writeGetExtensionRequest, readGetExtensionRequest);

export function createGetExtensionResponse(init) {
  return { extension: undefined, ...init };
}
export function writeGetExtensionResponse(m, w) {
  if (m.extension !== undefined) writeExtension(m.extension, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetExtensionResponse(r, end) {
  const m = createGetExtensionResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.extension = readExtension(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetExtensionResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetExtensionResponse', createGetExtensionResponse, writeGetExtensionResponse, readGetExtensionResponse);

export function createCreateExtensionRequest(init) {
  return { annotations: undefined, description: '', ...init };
}
export function writeCreateExtensionRequest(m, w) {
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(10).fork()).ldelim();
  if (m.description !== '') w.uint32(18).string(m.description);
  return w;
}
export function readCreateExtensionRequest(r, end) {
  const m = createCreateExtensionRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 2: {
        m.description = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateExtensionRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateExtensionRequest', createCreateExtensionRequest, writeCreateExtensionRequest, readCreateExtensionRequest);

export function createCreateExtensionResponse(init) {
  return { extension: undefined, ...init };
}
export function writeCreateExtensionResponse(m, w) {
  if (m.extension !== undefined) writeExtension(m.extension, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateExtensionResponse(r, end) {
  const m = createCreateExtensionResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.extension = readExtension(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateExtensionResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateExtensionResponse', createCreateExtensionResponse, writeCreateExtensionResponse, readCreateExtensionResponse);

export function createRemoveExtensionRequest(init) {
  return { extensionId: '', ...init };
}
export function writeRemoveExtensionRequest(m, w) {
  if (m.extensionId !== '') w.uint32(10).string(m.extensionId);
  return w;
}
export function readRemoveExtensionRequest(r, end) {
  const m = createRemoveExtensionRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.extensionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveExtensionRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveExtensionRequest', createRemoveExtensionRequest, writeRemoveExtensionRequest, readRemoveExtensionRequest);

export function createRemoveExtensionResponse(init) {
  return { ...init };
}
export function writeRemoveExtensionResponse(m, w) {
  return w;
}
export function readRemoveExtensionResponse(r, end) {
  const m = createRemoveExtensionResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveExtensionResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveExtensionResponse', createRemoveExtensionResponse, writeRemoveExtensionResponse, readRemoveExtensionResponse);

export function createGetResourceRequest(init) {
  return { resourceId: '', ...init };
}
export function writeGetResourceRequest(m, w) {
  if (m.resourceId !== '') w.uint32(10).string(m.resourceId);
  return w;
}
export function readGetResourceRequest(r, end) {
  const m = createGetResourceRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.resourceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetResourceRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetResourceRequest', createGetResourceRequest, writeGetResourceRequest, readGetResourceRequest);

export function createGetResourceResponse(init) {
  return { resource: undefined, ...init };
}
export function writeGetResourceResponse(m, w) {
  if (m.resource !== undefined) writeResource(m.resource, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetResourceResponse(r, end) {
  const m = createGetResourceResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.resource = readResource(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetResourceResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetResourceResponse', createGetResourceResponse, writeGetResourceResponse, readGetResourceResponse);

export function createUpdateResourceRequest(init) {
  return { resourceId: '', resourceVersion: undefined, annotations: undefined, payload: undefined, ...init };
}
export function writeUpdateResourceRequest(m, w) {
  if (m.resourceId !== '') w.uint32(10).string(m.resourceId);
  if (m.resourceVersion !== undefined) writeVersion(m.resourceVersion, w.uint32(18).fork()).ldelim();
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(26).fork()).ldelim();
  if (m.payload !== undefined) writeAny(m.payload, w.uint32(34).fork()).ldelim();
  return w;
}
export function readUpdateResourceRequest(r, end) {
  const m = createUpdateResourceRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.resourceId = r.string();
        break;
      }
      case 2: {
        m.resourceVersion = readVersion(r, readEnd(r));
        break;
      }
      case 3: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 4: {
        m.payload = readAny(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateResourceRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateResourceRequest', createUpdateResourceRequest, writeUpdateResourceRequest, readUpdateResourceRequest);

export function createUpdateResourceResponse(init) {
  return { resource: undefined, ...init };
}
export function writeUpdateResourceResponse(m, w) {
  if (m.resource !== undefined) writeResource(m.resource, w.uint32(10).fork()).ldelim();
  return w;
}
export function readUpdateResourceResponse(r, end) {
  const m = createUpdateResourceResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.resource = readResource(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateResourceResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateResourceResponse', createUpdateResourceResponse, writeUpdateResourceResponse, readUpdateResourceResponse);

export function createListResourcesRequest(init) {
  return { filters: undefined, ...init };
}
export function writeListResourcesRequest(m, w) {
  if (m.filters !== undefined) writeListResourcesRequestFilters(m.filters, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListResourcesRequest(r, end) {
  const m = createListResourcesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = readListResourcesRequestFilters(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListResourcesRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListResourcesRequest', createListResourcesRequest, writeListResourcesRequest, readListResourcesRequest);

export function createListResourcesRequestFilters(init) {
  return { names: emptyList, idPrefixes: emptyList, labels: emptyMap, namePrefixes: emptyList, kind: '', ...init };
}
export function writeListResourcesRequestFilters(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.idPrefixes !== emptyList) for (const v of m.idPrefixes) w.uint32(18).string(v);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.namePrefixes !== emptyList) for (const v of m.namePrefixes) w.uint32(34).string(v);
  if (m.kind !== '') w.uint32(42).string(m.kind);
  return w;
}
export function readListResourcesRequestFilters(r, end) {
  const m = createListResourcesRequestFilters();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.idPrefixes = withElement(m.idPrefixes, r.string());
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        m.namePrefixes = withElement(m.namePrefixes, r.string());
        break;
      }
      case 5: {
        m.kind = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListResourcesRequestFilters = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListResourcesRequest.Filters', createListResourcesRequestFilters, writeListResourcesRequestFilters, readListResourcesRequestFilters);

export function createListResourcesResponse(init) {
  return { resources: emptyList, ...init };
}
export function writeListResourcesResponse(m, w) {
  if (m.resources !== emptyList) for (const v of m.resources) writeResource(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListResourcesResponse(r, end) {
  const m = createListResourcesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.resources = withElement(m.resources, readResource(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListResourcesResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListResourcesResponse', createListResourcesResponse, writeListResourcesResponse, readListResourcesResponse);

export function createCreateResourceRequest(init) {
  return { annotations: undefined, kind: '', payload: undefined, ...init };
}
export function writeCreateResourceRequest(m, w) {
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(10).fork()).ldelim();
  if (m.kind !== '') w.uint32(18).string(m.kind);
  if (m.payload !== undefined) writeAny(m.payload, w.uint32(26).fork()).ldelim();
  return w;
}
export function readCreateResourceRequest(r, end) {
  const m = createCreateResourceRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 2: {
        m.kind = r.string();
        break;
      }
      case 3: {
        m.payload = readAny(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateResourceRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateResourceRequest', createCreateResourceRequest, writeCreateResourceRequest, readCreateResourceRequest);

export function createCreateResourceResponse(init) {
  return { resource: undefined, ...init };
}
export function writeCreateResourceResponse(m, w) {
  if (m.resource !== undefined) writeResource(m.resource, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateResourceResponse(r, end) {
  const m = createCreateResourceResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.resource = readResource(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateResourceResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateResourceResponse', createCreateResourceResponse, writeCreateResourceResponse, readCreateResourceResponse);

export function createRemoveResourceRequest(init) {
  return { resourceId: '', ...init };
}
export function writeRemoveResourceRequest(m, w) {
  if (m.resourceId !== '') w.uint32(10).string(m.resourceId);
  return w;
}
export function readRemoveResourceRequest(r, end) {
  const m = createRemoveResourceRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.resourceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveResourceRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveResourceRequest', createRemoveResourceRequest, writeRemoveResourceRequest, readRemoveResourceRequest);

export function createRemoveResourceResponse(init) {
  return { ...init };
}
export function writeRemoveResourceResponse(m, w) {
  return w;
}
export function readRemoveResourceResponse(r, end) {
  const m = createRemoveResourceResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveResourceResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveResourceResponse', createRemoveResourceResponse, writeRemoveResourceResponse, readRemoveResourceResponse);

export function createCreateVolumeRequest(init) {
  return { spec: undefined, ...init };
}
export function writeCreateVolumeRequest(m, w) {
  if (m.spec !== undefined) writeVolumeSpec(m.spec, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateVolumeRequest(r, end) {
  const m = createCreateVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readVolumeSpec(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateVolumeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateVolumeRequest', createCreateVolumeRequest, writeCreateVolumeRequest, readCreateVolumeRequest);

export function createCreateVolumeResponse(init) {
  return { volume: undefined, ...init };
}
export function writeCreateVolumeResponse(m, w) {
  if (m.volume !== undefined) writeVolume(m.volume, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCreateVolumeResponse(r, end) {
  const m = createCreateVolumeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volume = readVolume(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateVolumeResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateVolumeResponse', createCreateVolumeResponse, writeCreateVolumeResponse, readCreateVolumeResponse);

export function createGetVolumeRequest(init) {
  return { volumeId: '', ...init };
}
export function writeGetVolumeRequest(m, w) {
  if (m.volumeId !== '') w.uint32(10).string(m.volumeId);
  return w;
}
export function readGetVolumeRequest(r, end) {
  const m = createGetVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volumeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetVolumeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetVolumeRequest', createGetVolumeRequest, writeGetVolumeRequest, readGetVolumeRequest);

export function createGetVolumeResponse(init) {
  return { volume: undefined, ...init };
}
export function writeGetVolumeResponse(m, w) {
  if (m.volume !== undefined) writeVolume(m.volume, w.uint32(10).fork()).ldelim();
  return w;
}
export function readGetVolumeResponse(r, end) {
  const m = createGetVolumeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volume = readVolume(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetVolumeResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetVolumeResponse', createGetVolumeResponse, writeGetVolumeResponse, readGetVolumeResponse);

export function createUpdateVolumeRequest(init) {
  return { volumeId: '', volumeVersion: undefined, spec: undefined, ...init };
}
export function writeUpdateVolumeRequest(m, w) {
  if (m.volumeId !== '') w.uint32(10).string(m.volumeId);
  if (m.volumeVersion !== undefined) writeVersion(m.volumeVersion, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeVolumeSpec(m.spec, w.uint32(26).fork()).ldelim();
  return w;
}
export function readUpdateVolumeRequest(r, end) {
  const m = createUpdateVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volumeId = r.string();
        break;
      }
      case 2: {
        m.volumeVersion = readVersion(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readVolumeSpec(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateVolumeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateVolumeRequest', createUpdateVolumeRequest, writeUpdateVolumeRequest, readUpdateVolumeRequest);

export function createUpdateVolumeResponse(init) {
  return { volume: undefined, ...init };
}
export function writeUpdateVolumeResponse(m, w) {
  if (m.volume !== undefined) writeVolume(m.volume, w.uint32(10).fork()).ldelim();
  return w;
}
export function readUpdateVolumeResponse(r, end) {
  const m = createUpdateVolumeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volume = readVolume(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateVolumeResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateVolumeResponse', createUpdateVolumeResponse, writeUpdateVolumeResponse, readUpdateVolumeResponse);

export function createListVolumesRequest(init) {
  return { filters: undefined, ...init };
}
export function writeListVolumesRequest(m, w) {
  if (m.filters !== undefined) writeListVolumesRequestFilters(m.filters, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListVolumesRequest(r, end) {
  const m = createListVolumesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = readListVolumesRequestFilters(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListVolumesRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListVolumesRequest', createListVolumesRequest, writeListVolumesRequest, readListVolumesRequest);

export function createListVolumesRequestFilters(init) {
  return { names: emptyList, idPrefixes: emptyList, labels: emptyMap, namePrefixes: emptyList, groups: emptyList, drivers: emptyList, ...init };
}
export function writeListVolumesRequestFilters(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  if (m.idPrefixes !== emptyList) for (const v of m.idPrefixes) w.uint32(18).string(v);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.namePrefixes !== emptyList) for (const v of m.namePrefixes) w.uint32(34).string(v);
  if (m.groups !== emptyList) for (const v of m.groups) w.uint32(42).string(v);
  if (m.drivers !== emptyList) for (const v of m.drivers) w.uint32(50).string(v);
  return w;
}
export function readListVolumesRequestFilters(r, end) {
  const m = createListVolumesRequestFilters();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 2: {
        m.idPrefixes = withElement(m.idPrefixes, r.string());
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 4: {
        m.namePrefixes = withElement(m.namePrefixes, r.string());
        break;
      }
      case 5: {
        m.groups = withElement(m.groups, r.string());
        break;
      }
      case 6: {
        m.drivers = withElement(m.drivers, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListVolumesRequestFilters = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListVolumesRequest.Filters', createListVolumesRequestFilters, writeListVolumesRequestFilters, readListVolumesRequestFilters);

export function createListVolumesResponse(init) {
  return { volumes: emptyList, ...init };
}
export function writeListVolumesResponse(m, w) {
  if (m.volumes !== emptyList) for (const v of m.volumes) writeVolume(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListVolumesResponse(r, end) {
  const m = createListVolumesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volumes = withElement(m.volumes, readVolume(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListVolumesResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListVolumesResponse', createListVolumesResponse, writeListVolumesResponse, readListVolumesResponse);

export function createRemoveVolumeRequest(init) {
  return { volumeId: '', force: false, ...init };
}
export function writeRemoveVolumeRequest(m, w) {
  if (m.volumeId !== '') w.uint32(10).string(m.volumeId);
  if (m.force !== false) w.uint32(16).bool(m.force);
  return w;
}
export function readRemoveVolumeRequest(r, end) {
  const m = createRemoveVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volumeId = r.string();
        break;
      }
      case 2: {
        m.force = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveVolumeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveVolumeRequest', createRemoveVolumeRequest, writeRemoveVolumeRequest, readRemoveVolumeRequest);

export function createRemoveVolumeResponse(init) {
  return { ...init };
}
export function writeRemoveVolumeResponse(m, w) {
  return w;
}
export function readRemoveVolumeResponse(r, end) {
  const m = createRemoveVolumeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveVolumeResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveVolumeResponse', createRemoveVolumeResponse, writeRemoveVolumeResponse, readRemoveVolumeResponse);

export function createKeyRotation(init) {
  return { workerJoinToken: false, managerJoinToken: false, managerUnlockKey: false, ...init };
}
export function writeKeyRotation(m, w) {
  if (m.workerJoinToken !== false) w.uint32(8).bool(m.workerJoinToken);
  if (m.managerJoinToken !== false) w.uint32(16).bool(m.managerJoinToken);
  if (m.managerUnlockKey !== false) w.uint32(24).bool(m.managerUnlockKey);
  return w;
}
export function readKeyRotation(r, end) {
  const m = createKeyRotation();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.workerJoinToken = r.bool();
        break;
      }
      case 2: {
        m.managerJoinToken = r.bool();
        break;
      }
      case 3: {
        m.managerUnlockKey = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const KeyRotation = /* @__PURE__ */ messageType('docker.swarmkit.v1.KeyRotation', createKeyRotation, writeKeyRotation, readKeyRotation);

export function createGetUsernsRequest(init) {
  return { ...init };
}
export function writeGetUsernsRequest(m, w) {
  return w;
}
export function readGetUsernsRequest(r, end) {
  const m = createGetUsernsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetUsernsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetUsernsRequest', createGetUsernsRequest, writeGetUsernsRequest, readGetUsernsRequest);

export function createGetUsernsResponse(init) {
  return { services: emptyList, nodeProblems: emptyList, ...init };
}
export function writeGetUsernsResponse(m, w) {
  if (m.services !== emptyList) for (const v of m.services) writeServiceUserns(v, w.uint32(10).fork()).ldelim();
  if (m.nodeProblems !== emptyList) for (const v of m.nodeProblems) w.uint32(18).string(v);
  return w;
}
export function readGetUsernsResponse(r, end) {
  const m = createGetUsernsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.services = withElement(m.services, readServiceUserns(r, readEnd(r)));
        break;
      }
      case 2: {
        m.nodeProblems = withElement(m.nodeProblems, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetUsernsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetUsernsResponse', createGetUsernsResponse, writeGetUsernsResponse, readGetUsernsResponse);

export function createServiceUserns(init) {
  return { id: '', name: '', label: '', isPrivate: false, runsAsRoot: false, obstacle: '', ...init };
}
export function writeServiceUserns(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.name !== '') w.uint32(18).string(m.name);
  if (m.label !== '') w.uint32(26).string(m.label);
  if (m.isPrivate !== false) w.uint32(32).bool(m.isPrivate);
  if (m.runsAsRoot !== false) w.uint32(40).bool(m.runsAsRoot);
  if (m.obstacle !== '') w.uint32(50).string(m.obstacle);
  return w;
}
export function readServiceUserns(r, end) {
  const m = createServiceUserns();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      case 3: {
        m.label = r.string();
        break;
      }
      case 4: {
        m.isPrivate = r.bool();
        break;
      }
      case 5: {
        m.runsAsRoot = r.bool();
        break;
      }
      case 6: {
        m.obstacle = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ServiceUserns = /* @__PURE__ */ messageType('docker.swarmkit.v1.ServiceUserns', createServiceUserns, writeServiceUserns, readServiceUserns);

export function createStackCopy(init) {
  return { id: '', phase: 0, stack: '', source: '', creator: '', createdAt: undefined, readyAt: undefined, expiresAt: undefined, volumes: emptyList, operationIds: emptyList, secrets: emptyList, configs: emptyList, hosts: emptyList, serviceNames: emptyList, notes: emptyList, drillJobId: '', ...init };
}
export function writeStackCopy(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.phase !== 0) w.uint32(16).int32(m.phase);
  if (m.stack !== '') w.uint32(26).string(m.stack);
  if (m.source !== '') w.uint32(34).string(m.source);
  if (m.creator !== '') w.uint32(42).string(m.creator);
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(50).fork()).ldelim();
  if (m.readyAt !== undefined) writeTimestamp(m.readyAt, w.uint32(58).fork()).ldelim();
  if (m.expiresAt !== undefined) writeTimestamp(m.expiresAt, w.uint32(66).fork()).ldelim();
  if (m.volumes !== emptyList) for (const v of m.volumes) writeRebuildVolume(v, w.uint32(74).fork()).ldelim();
  if (m.operationIds !== emptyList) for (const v of m.operationIds) w.uint32(82).string(v);
  if (m.secrets !== emptyList) for (const v of m.secrets) writeCopiedData(v, w.uint32(90).fork()).ldelim();
  if (m.configs !== emptyList) for (const v of m.configs) writeCopiedData(v, w.uint32(98).fork()).ldelim();
  if (m.hosts !== emptyList) for (const v of m.hosts) w.uint32(106).string(v);
  if (m.serviceNames !== emptyList) for (const v of m.serviceNames) w.uint32(114).string(v);
  if (m.notes !== emptyList) for (const v of m.notes) w.uint32(122).string(v);
  if (m.drillJobId !== '') w.uint32(130).string(m.drillJobId);
  return w;
}
export function readStackCopy(r, end) {
  const m = createStackCopy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.phase = r.int32();
        break;
      }
      case 3: {
        m.stack = r.string();
        break;
      }
      case 4: {
        m.source = r.string();
        break;
      }
      case 5: {
        m.creator = r.string();
        break;
      }
      case 6: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 7: {
        m.readyAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 8: {
        m.expiresAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 9: {
        m.volumes = withElement(m.volumes, readRebuildVolume(r, readEnd(r)));
        break;
      }
      case 10: {
        m.operationIds = withElement(m.operationIds, r.string());
        break;
      }
      case 11: {
        m.secrets = withElement(m.secrets, readCopiedData(r, readEnd(r)));
        break;
      }
      case 12: {
        m.configs = withElement(m.configs, readCopiedData(r, readEnd(r)));
        break;
      }
      case 13: {
        m.hosts = withElement(m.hosts, r.string());
        break;
      }
      case 14: {
        m.serviceNames = withElement(m.serviceNames, r.string());
        break;
      }
      case 15: {
        m.notes = withElement(m.notes, r.string());
        break;
      }
      case 16: {
        m.drillJobId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StackCopy = /* @__PURE__ */ messageType('docker.swarmkit.v1.StackCopy', createStackCopy, writeStackCopy, readStackCopy);

export function createCopiedData(init) {
  return { sourceName: '', id: '', name: '', ...init };
}
export function writeCopiedData(m, w) {
  if (m.sourceName !== '') w.uint32(10).string(m.sourceName);
  if (m.id !== '') w.uint32(18).string(m.id);
  if (m.name !== '') w.uint32(26).string(m.name);
  return w;
}
export function readCopiedData(r, end) {
  const m = createCopiedData();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sourceName = r.string();
        break;
      }
      case 2: {
        m.id = r.string();
        break;
      }
      case 3: {
        m.name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CopiedData = /* @__PURE__ */ messageType('docker.swarmkit.v1.CopiedData', createCopiedData, writeCopiedData, readCopiedData);

export function createCopyStackRequest(init) {
  return { source: '', stack: '', lifetimeMs: 0, allowsEmpty: false, isDryRun: false, drillJobId: '', ...init };
}
export function writeCopyStackRequest(m, w) {
  if (m.source !== '') w.uint32(10).string(m.source);
  if (m.stack !== '') w.uint32(18).string(m.stack);
  if (m.lifetimeMs !== 0) writeUint64(w.uint32(24), m.lifetimeMs);
  if (m.allowsEmpty !== false) w.uint32(32).bool(m.allowsEmpty);
  if (m.isDryRun !== false) w.uint32(40).bool(m.isDryRun);
  if (m.drillJobId !== '') w.uint32(50).string(m.drillJobId);
  return w;
}
export function readCopyStackRequest(r, end) {
  const m = createCopyStackRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.source = r.string();
        break;
      }
      case 2: {
        m.stack = r.string();
        break;
      }
      case 3: {
        m.lifetimeMs = readUint64(r);
        break;
      }
      case 4: {
        m.allowsEmpty = r.bool();
        break;
      }
      case 5: {
        m.isDryRun = r.bool();
        break;
      }
      case 6: {
        m.drillJobId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CopyStackRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CopyStackRequest', createCopyStackRequest, writeCopyStackRequest, readCopyStackRequest);

export function createStackCopyStatus(init) {
  return { copy: undefined, operations: emptyList, loads: emptyList, sourceSecrets: emptyList, hostnames: emptyMap, ...init };
}
export function writeStackCopyStatus(m, w) {
  if (m.copy !== undefined) writeStackCopy(m.copy, w.uint32(10).fork()).ldelim();
  if (m.operations !== emptyList) for (const v of m.operations) writeVolumeOperationStatus(v, w.uint32(18).fork()).ldelim();
  if (m.loads !== emptyList) for (const v of m.loads) writeRebuildVolume(v, w.uint32(26).fork()).ldelim();
  if (m.sourceSecrets !== emptyList) for (const v of m.sourceSecrets) w.uint32(34).string(v);
  if (m.hostnames !== emptyMap) for (const k of globalThis.Object.keys(m.hostnames)) {
    w.uint32(42).fork().uint32(10).string(k);
    w.uint32(18).string(m.hostnames[k]);
    w.ldelim();
  }
  return w;
}
export function readStackCopyStatus(r, end) {
  const m = createStackCopyStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.copy = readStackCopy(r, readEnd(r));
        break;
      }
      case 2: {
        m.operations = withElement(m.operations, readVolumeOperationStatus(r, readEnd(r)));
        break;
      }
      case 3: {
        m.loads = withElement(m.loads, readRebuildVolume(r, readEnd(r)));
        break;
      }
      case 4: {
        m.sourceSecrets = withElement(m.sourceSecrets, r.string());
        break;
      }
      case 5: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.hostnames = withEntry(m.hostnames, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StackCopyStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.StackCopyStatus', createStackCopyStatus, writeStackCopyStatus, readStackCopyStatus);

export function createListStackCopiesRequest(init) {
  return { stack: '', ...init };
}
export function writeListStackCopiesRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  return w;
}
export function readListStackCopiesRequest(r, end) {
  const m = createListStackCopiesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListStackCopiesRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListStackCopiesRequest', createListStackCopiesRequest, writeListStackCopiesRequest, readListStackCopiesRequest);

export function createListStackCopiesResponse(init) {
  return { copies: emptyList, ...init };
}
export function writeListStackCopiesResponse(m, w) {
  if (m.copies !== emptyList) for (const v of m.copies) writeStackCopyStatus(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListStackCopiesResponse(r, end) {
  const m = createListStackCopiesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.copies = withElement(m.copies, readStackCopyStatus(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListStackCopiesResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListStackCopiesResponse', createListStackCopiesResponse, writeListStackCopiesResponse, readListStackCopiesResponse);

export function createAdvanceStackCopyRequest(init) {
  return { stack: '', id: '', step: 0, name: '', execId: '', formerExecId: '', ...init };
}
export function writeAdvanceStackCopyRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.id !== '') w.uint32(18).string(m.id);
  if (m.step !== 0) w.uint32(24).int32(m.step);
  if (m.name !== '') w.uint32(34).string(m.name);
  if (m.execId !== '') w.uint32(42).string(m.execId);
  if (m.formerExecId !== '') w.uint32(50).string(m.formerExecId);
  return w;
}
export function readAdvanceStackCopyRequest(r, end) {
  const m = createAdvanceStackCopyRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.id = r.string();
        break;
      }
      case 3: {
        m.step = r.int32();
        break;
      }
      case 4: {
        m.name = r.string();
        break;
      }
      case 5: {
        m.execId = r.string();
        break;
      }
      case 6: {
        m.formerExecId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AdvanceStackCopyRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.AdvanceStackCopyRequest', createAdvanceStackCopyRequest, writeAdvanceStackCopyRequest, readAdvanceStackCopyRequest);

export function createRebuild(init) {
  return { phase: 0, isRehearsal: false, url: '', state: undefined, startedAt: undefined, finishedAt: undefined, nodes: emptyList, volumes: emptyList, addressLabels: emptyMap, notes: emptyList, undoneBackupIds: emptyList, ...init };
}
export function writeRebuild(m, w) {
  if (m.phase !== 0) w.uint32(8).int32(m.phase);
  if (m.isRehearsal !== false) w.uint32(16).bool(m.isRehearsal);
  if (m.url !== '') w.uint32(26).string(m.url);
  if (m.state !== undefined) writeBackup(m.state, w.uint32(34).fork()).ldelim();
  if (m.startedAt !== undefined) writeTimestamp(m.startedAt, w.uint32(42).fork()).ldelim();
  if (m.finishedAt !== undefined) writeTimestamp(m.finishedAt, w.uint32(50).fork()).ldelim();
  if (m.nodes !== emptyList) for (const v of m.nodes) writeFormerNode(v, w.uint32(58).fork()).ldelim();
  if (m.volumes !== emptyList) for (const v of m.volumes) writeRebuildVolume(v, w.uint32(66).fork()).ldelim();
  if (m.addressLabels !== emptyMap) for (const k of globalThis.Object.keys(m.addressLabels)) {
    w.uint32(74).fork().uint32(10).string(k);
    w.uint32(18).string(m.addressLabels[k]);
    w.ldelim();
  }
  if (m.notes !== emptyList) for (const v of m.notes) w.uint32(82).string(v);
  if (m.undoneBackupIds !== emptyList) for (const v of m.undoneBackupIds) w.uint32(90).string(v);
  return w;
}
export function readRebuild(r, end) {
  const m = createRebuild();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.phase = r.int32();
        break;
      }
      case 2: {
        m.isRehearsal = r.bool();
        break;
      }
      case 3: {
        m.url = r.string();
        break;
      }
      case 4: {
        m.state = readBackup(r, readEnd(r));
        break;
      }
      case 5: {
        m.startedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 6: {
        m.finishedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 7: {
        m.nodes = withElement(m.nodes, readFormerNode(r, readEnd(r)));
        break;
      }
      case 8: {
        m.volumes = withElement(m.volumes, readRebuildVolume(r, readEnd(r)));
        break;
      }
      case 9: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.addressLabels = withEntry(m.addressLabels, key, value);
        break;
      }
      case 10: {
        m.notes = withElement(m.notes, r.string());
        break;
      }
      case 11: {
        m.undoneBackupIds = withElement(m.undoneBackupIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Rebuild = /* @__PURE__ */ messageType('docker.swarmkit.v1.Rebuild', createRebuild, writeRebuild, readRebuild);

export function createFormerNode(init) {
  return { id: '', hostname: '', address: '', isManager: false, labels: emptyMap, wasDown: false, machine: '', successorId: '', ...init };
}
export function writeFormerNode(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.hostname !== '') w.uint32(18).string(m.hostname);
  if (m.address !== '') w.uint32(26).string(m.address);
  if (m.isManager !== false) w.uint32(32).bool(m.isManager);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(42).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.wasDown !== false) w.uint32(48).bool(m.wasDown);
  if (m.machine !== '') w.uint32(58).string(m.machine);
  if (m.successorId !== '') w.uint32(66).string(m.successorId);
  return w;
}
export function readFormerNode(r, end) {
  const m = createFormerNode();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.hostname = r.string();
        break;
      }
      case 3: {
        m.address = r.string();
        break;
      }
      case 4: {
        m.isManager = r.bool();
        break;
      }
      case 5: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 6: {
        m.wasDown = r.bool();
        break;
      }
      case 7: {
        m.machine = r.string();
        break;
      }
      case 8: {
        m.successorId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FormerNode = /* @__PURE__ */ messageType('docker.swarmkit.v1.FormerNode', createFormerNode, writeFormerNode, readFormerNode);

export function createRebuildVolume(init) {
  return { name: '', nodeId: '', group: 0, outcome: 0, backup: undefined, reason: '', serviceNames: emptyList, stack: '', toNodeId: '', toName: '', loadCommand: '', loadTask: '', isTied: false, commonName: '', isSurplus: false, loadExecId: '', passedOver: emptyList, getsFiles: false, ...init };
}
export function writeRebuildVolume(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.nodeId !== '') w.uint32(18).string(m.nodeId);
  if (m.group !== 0) w.uint32(24).uint32(m.group);
  if (m.outcome !== 0) w.uint32(32).int32(m.outcome);
  if (m.backup !== undefined) writeBackup(m.backup, w.uint32(42).fork()).ldelim();
  if (m.reason !== '') w.uint32(50).string(m.reason);
  if (m.serviceNames !== emptyList) for (const v of m.serviceNames) w.uint32(58).string(v);
  if (m.stack !== '') w.uint32(66).string(m.stack);
  if (m.toNodeId !== '') w.uint32(74).string(m.toNodeId);
  if (m.toName !== '') w.uint32(82).string(m.toName);
  if (m.loadCommand !== '') w.uint32(90).string(m.loadCommand);
  if (m.loadTask !== '') w.uint32(98).string(m.loadTask);
  if (m.isTied !== false) w.uint32(104).bool(m.isTied);
  if (m.commonName !== '') w.uint32(114).string(m.commonName);
  if (m.isSurplus !== false) w.uint32(120).bool(m.isSurplus);
  if (m.loadExecId !== '') w.uint32(130).string(m.loadExecId);
  if (m.passedOver !== emptyList) for (const v of m.passedOver) writeBackup(v, w.uint32(138).fork()).ldelim();
  if (m.getsFiles !== false) w.uint32(240).bool(m.getsFiles);
  return w;
}
export function readRebuildVolume(r, end) {
  const m = createRebuildVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.nodeId = r.string();
        break;
      }
      case 3: {
        m.group = r.uint32();
        break;
      }
      case 4: {
        m.outcome = r.int32();
        break;
      }
      case 5: {
        m.backup = readBackup(r, readEnd(r));
        break;
      }
      case 6: {
        m.reason = r.string();
        break;
      }
      case 7: {
        m.serviceNames = withElement(m.serviceNames, r.string());
        break;
      }
      case 8: {
        m.stack = r.string();
        break;
      }
      case 9: {
        m.toNodeId = r.string();
        break;
      }
      case 10: {
        m.toName = r.string();
        break;
      }
      case 11: {
        m.loadCommand = r.string();
        break;
      }
      case 12: {
        m.loadTask = r.string();
        break;
      }
      case 13: {
        m.isTied = r.bool();
        break;
      }
      case 14: {
        m.commonName = r.string();
        break;
      }
      case 15: {
        m.isSurplus = r.bool();
        break;
      }
      case 16: {
        m.loadExecId = r.string();
        break;
      }
      case 17: {
        m.passedOver = withElement(m.passedOver, readBackup(r, readEnd(r)));
        break;
      }
      case 30: {
        m.getsFiles = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RebuildVolume = /* @__PURE__ */ messageType('docker.swarmkit.v1.RebuildVolume', createRebuildVolume, writeRebuildVolume, readRebuildVolume);

export function createGetRebuildRequest(init) {
  return { ...init };
}
export function writeGetRebuildRequest(m, w) {
  return w;
}
export function readGetRebuildRequest(r, end) {
  const m = createGetRebuildRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetRebuildRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetRebuildRequest', createGetRebuildRequest, writeGetRebuildRequest, readGetRebuildRequest);

export function createAdvanceRebuildRequest(init) {
  return { step: 0, machines: emptyMap, name: '', skippedVolumes: emptyList, allowsEmpty: false, execId: '', formerExecId: '', ...init };
}
export function writeAdvanceRebuildRequest(m, w) {
  if (m.step !== 0) w.uint32(8).int32(m.step);
  if (m.machines !== emptyMap) for (const k of globalThis.Object.keys(m.machines)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.machines[k]);
    w.ldelim();
  }
  if (m.name !== '') w.uint32(26).string(m.name);
  if (m.skippedVolumes !== emptyList) for (const v of m.skippedVolumes) w.uint32(34).string(v);
  if (m.allowsEmpty !== false) w.uint32(40).bool(m.allowsEmpty);
  if (m.execId !== '') w.uint32(50).string(m.execId);
  if (m.formerExecId !== '') w.uint32(58).string(m.formerExecId);
  return w;
}
export function readAdvanceRebuildRequest(r, end) {
  const m = createAdvanceRebuildRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.step = r.int32();
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.machines = withEntry(m.machines, key, value);
        break;
      }
      case 3: {
        m.name = r.string();
        break;
      }
      case 4: {
        m.skippedVolumes = withElement(m.skippedVolumes, r.string());
        break;
      }
      case 5: {
        m.allowsEmpty = r.bool();
        break;
      }
      case 6: {
        m.execId = r.string();
        break;
      }
      case 7: {
        m.formerExecId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AdvanceRebuildRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.AdvanceRebuildRequest', createAdvanceRebuildRequest, writeAdvanceRebuildRequest, readAdvanceRebuildRequest);

export function createRebuildStatus(init) {
  return { rebuild: undefined, images: emptyList, operations: emptyList, loads: emptyList, nextSteps: emptyList, awaited: emptyList, ...init };
}
export function writeRebuildStatus(m, w) {
  if (m.rebuild !== undefined) writeRebuild(m.rebuild, w.uint32(10).fork()).ldelim();
  if (m.images !== emptyList) for (const v of m.images) w.uint32(18).string(v);
  if (m.operations !== emptyList) for (const v of m.operations) writeVolumeOperationStatus(v, w.uint32(26).fork()).ldelim();
  if (m.loads !== emptyList) for (const v of m.loads) writeRebuildVolume(v, w.uint32(34).fork()).ldelim();
  if (m.nextSteps !== emptyList) for (const v of m.nextSteps) w.uint32(42).string(v);
  if (m.awaited !== emptyList) for (const v of m.awaited) w.uint32(50).string(v);
  return w;
}
export function readRebuildStatus(r, end) {
  const m = createRebuildStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.rebuild = readRebuild(r, readEnd(r));
        break;
      }
      case 2: {
        m.images = withElement(m.images, r.string());
        break;
      }
      case 3: {
        m.operations = withElement(m.operations, readVolumeOperationStatus(r, readEnd(r)));
        break;
      }
      case 4: {
        m.loads = withElement(m.loads, readRebuildVolume(r, readEnd(r)));
        break;
      }
      case 5: {
        m.nextSteps = withElement(m.nextSteps, r.string());
        break;
      }
      case 6: {
        m.awaited = withElement(m.awaited, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RebuildStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.RebuildStatus', createRebuildStatus, writeRebuildStatus, readRebuildStatus);

export function createDeployment(init) {
  return { stack: '', number: 0, restored: 0, actor: '', startedAt: undefined, reportedAt: undefined, commit: '', message: '', state: 0, error: '', changes: emptyList, removed: emptyMap, id: '', after: 0, rank: 0, phase: 0, ending: 0, author: '', push: undefined, images: emptyList, variables: emptyList, ...init };
}
export function writeDeployment(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.number !== 0) w.uint32(16).uint32(m.number);
  if (m.restored !== 0) w.uint32(24).uint32(m.restored);
  if (m.actor !== '') w.uint32(34).string(m.actor);
  if (m.startedAt !== undefined) writeTimestamp(m.startedAt, w.uint32(42).fork()).ldelim();
  if (m.reportedAt !== undefined) writeTimestamp(m.reportedAt, w.uint32(50).fork()).ldelim();
  if (m.commit !== '') w.uint32(58).string(m.commit);
  if (m.message !== '') w.uint32(66).string(m.message);
  if (m.state !== 0) w.uint32(72).int32(m.state);
  if (m.error !== '') w.uint32(82).string(m.error);
  if (m.changes !== emptyList) for (const v of m.changes) w.uint32(90).string(v);
  if (m.removed !== emptyMap) for (const k of globalThis.Object.keys(m.removed)) {
    w.uint32(98).fork().uint32(10).string(k);
    w.uint32(18).string(m.removed[k]);
    w.ldelim();
  }
  if (m.id !== '') w.uint32(106).string(m.id);
  if (m.after !== 0) w.uint32(112).uint32(m.after);
  if (m.rank !== 0) w.uint32(120).uint32(m.rank);
  if (m.phase !== 0) w.uint32(128).int32(m.phase);
  if (m.ending !== 0) w.uint32(136).int32(m.ending);
  if (m.author !== '') w.uint32(146).string(m.author);
  if (m.push !== undefined) writePush(m.push, w.uint32(154).fork()).ldelim();
  if (m.images !== emptyList) for (const v of m.images) w.uint32(162).string(v);
  if (m.variables !== emptyList) for (const v of m.variables) w.uint32(170).string(v);
  return w;
}
export function readDeployment(r, end) {
  const m = createDeployment();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.number = r.uint32();
        break;
      }
      case 3: {
        m.restored = r.uint32();
        break;
      }
      case 4: {
        m.actor = r.string();
        break;
      }
      case 5: {
        m.startedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 6: {
        m.reportedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 7: {
        m.commit = r.string();
        break;
      }
      case 8: {
        m.message = r.string();
        break;
      }
      case 9: {
        m.state = r.int32();
        break;
      }
      case 10: {
        m.error = r.string();
        break;
      }
      case 11: {
        m.changes = withElement(m.changes, r.string());
        break;
      }
      case 12: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.removed = withEntry(m.removed, key, value);
        break;
      }
      case 13: {
        m.id = r.string();
        break;
      }
      case 14: {
        m.after = r.uint32();
        break;
      }
      case 15: {
        m.rank = r.uint32();
        break;
      }
      case 16: {
        m.phase = r.int32();
        break;
      }
      case 17: {
        m.ending = r.int32();
        break;
      }
      case 18: {
        m.author = r.string();
        break;
      }
      case 19: {
        m.push = readPush(r, readEnd(r));
        break;
      }
      case 20: {
        m.images = withElement(m.images, r.string());
        break;
      }
      case 21: {
        m.variables = withElement(m.variables, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Deployment = /* @__PURE__ */ messageType('docker.swarmkit.v1.Deployment', createDeployment, writeDeployment, readDeployment);

export function createPush(init) {
  return { builds: emptyMap, warnings: emptyList, accepted: emptyList, superseded: 0, pulls: false, variables: emptyList, ...init };
}
export function writePush(m, w) {
  if (m.builds !== emptyMap) for (const k of globalThis.Object.keys(m.builds)) {
    w.uint32(10).fork().uint32(10).string(k);
    w.uint32(18).string(m.builds[k]);
    w.ldelim();
  }
  if (m.warnings !== emptyList) for (const v of m.warnings) writePlanWarning(v, w.uint32(18).fork()).ldelim();
  if (m.accepted !== emptyList) for (const v of m.accepted) w.uint32(26).string(v);
  if (m.superseded !== 0) w.uint32(32).uint32(m.superseded);
  if (m.pulls !== false) w.uint32(40).bool(m.pulls);
  if (m.variables !== emptyList) for (const v of m.variables) w.uint32(50).string(v);
  return w;
}
export function readPush(r, end) {
  const m = createPush();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.builds = withEntry(m.builds, key, value);
        break;
      }
      case 2: {
        m.warnings = withElement(m.warnings, readPlanWarning(r, readEnd(r)));
        break;
      }
      case 3: {
        m.accepted = withElement(m.accepted, r.string());
        break;
      }
      case 4: {
        m.superseded = r.uint32();
        break;
      }
      case 5: {
        m.pulls = r.bool();
        break;
      }
      case 6: {
        m.variables = withElement(m.variables, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Push = /* @__PURE__ */ messageType('docker.swarmkit.v1.Push', createPush, writePush, readPush);

export function createPlanWarning(init) {
  return { key: '', text: '', ...init };
}
export function writePlanWarning(m, w) {
  if (m.key !== '') w.uint32(10).string(m.key);
  if (m.text !== '') w.uint32(18).string(m.text);
  return w;
}
export function readPlanWarning(r, end) {
  const m = createPlanWarning();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.key = r.string();
        break;
      }
      case 2: {
        m.text = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PlanWarning = /* @__PURE__ */ messageType('docker.swarmkit.v1.PlanWarning', createPlanWarning, writePlanWarning, readPlanWarning);

export function createOpenDeploymentRequest(init) {
  return { stack: '', commit: '', message: '', ...init };
}
export function writeOpenDeploymentRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.commit !== '') w.uint32(18).string(m.commit);
  if (m.message !== '') w.uint32(26).string(m.message);
  return w;
}
export function readOpenDeploymentRequest(r, end) {
  const m = createOpenDeploymentRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.commit = r.string();
        break;
      }
      case 3: {
        m.message = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const OpenDeploymentRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.OpenDeploymentRequest', createOpenDeploymentRequest, writeOpenDeploymentRequest, readOpenDeploymentRequest);

export function createOpenDeploymentResponse(init) {
  return { id: '', ...init };
}
export function writeOpenDeploymentResponse(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  return w;
}
export function readOpenDeploymentResponse(r, end) {
  const m = createOpenDeploymentResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const OpenDeploymentResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.OpenDeploymentResponse', createOpenDeploymentResponse, writeOpenDeploymentResponse, readOpenDeploymentResponse);

export function createUpdateDeploymentRequest(init) {
  return { stack: '', id: '', phase: 0, state: 0, error: '', message: '', author: '', builds: emptyMap, images: emptyList, ...init };
}
export function writeUpdateDeploymentRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.id !== '') w.uint32(18).string(m.id);
  if (m.phase !== 0) w.uint32(24).int32(m.phase);
  if (m.state !== 0) w.uint32(32).int32(m.state);
  if (m.error !== '') w.uint32(42).string(m.error);
  if (m.message !== '') w.uint32(50).string(m.message);
  if (m.author !== '') w.uint32(58).string(m.author);
  if (m.builds !== emptyMap) for (const k of globalThis.Object.keys(m.builds)) {
    w.uint32(66).fork().uint32(10).string(k);
    w.uint32(18).string(m.builds[k]);
    w.ldelim();
  }
  if (m.images !== emptyList) for (const v of m.images) w.uint32(74).string(v);
  return w;
}
export function readUpdateDeploymentRequest(r, end) {
  const m = createUpdateDeploymentRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.id = r.string();
        break;
      }
      case 3: {
        m.phase = r.int32();
        break;
      }
      case 4: {
        m.state = r.int32();
        break;
      }
      case 5: {
        m.error = r.string();
        break;
      }
      case 6: {
        m.message = r.string();
        break;
      }
      case 7: {
        m.author = r.string();
        break;
      }
      case 8: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.builds = withEntry(m.builds, key, value);
        break;
      }
      case 9: {
        m.images = withElement(m.images, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateDeploymentRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateDeploymentRequest', createUpdateDeploymentRequest, writeUpdateDeploymentRequest, readUpdateDeploymentRequest);

export function createUpdateDeploymentResponse(init) {
  return { ...init };
}
export function writeUpdateDeploymentResponse(m, w) {
  return w;
}
export function readUpdateDeploymentResponse(r, end) {
  const m = createUpdateDeploymentResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateDeploymentResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateDeploymentResponse', createUpdateDeploymentResponse, writeUpdateDeploymentResponse, readUpdateDeploymentResponse);

export function createCancelDeploymentRequest(init) {
  return { stack: '', id: '', ...init };
}
export function writeCancelDeploymentRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.id !== '') w.uint32(18).string(m.id);
  return w;
}
export function readCancelDeploymentRequest(r, end) {
  const m = createCancelDeploymentRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.id = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CancelDeploymentRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CancelDeploymentRequest', createCancelDeploymentRequest, writeCancelDeploymentRequest, readCancelDeploymentRequest);

export function createCancelDeploymentResponse(init) {
  return { deployments: emptyList, ...init };
}
export function writeCancelDeploymentResponse(m, w) {
  if (m.deployments !== emptyList) for (const v of m.deployments) writeDeployment(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCancelDeploymentResponse(r, end) {
  const m = createCancelDeploymentResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.deployments = withElement(m.deployments, readDeployment(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CancelDeploymentResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CancelDeploymentResponse', createCancelDeploymentResponse, writeCancelDeploymentResponse, readCancelDeploymentResponse);

export function createAppendDeploymentLogRequest(init) {
  return { stack: '', id: '', text: '', isRepeat: false, offset: 0, ...init };
}
export function writeAppendDeploymentLogRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.id !== '') w.uint32(18).string(m.id);
  if (m.text !== '') w.uint32(26).string(m.text);
  if (m.isRepeat !== false) w.uint32(32).bool(m.isRepeat);
  if (m.offset !== 0) writeUint64(w.uint32(40), m.offset);
  return w;
}
export function readAppendDeploymentLogRequest(r, end) {
  const m = createAppendDeploymentLogRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.id = r.string();
        break;
      }
      case 3: {
        m.text = r.string();
        break;
      }
      case 4: {
        m.isRepeat = r.bool();
        break;
      }
      case 5: {
        m.offset = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AppendDeploymentLogRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.AppendDeploymentLogRequest', createAppendDeploymentLogRequest, writeAppendDeploymentLogRequest, readAppendDeploymentLogRequest);

export function createAppendDeploymentLogResponse(init) {
  return { offset: 0, ...init };
}
export function writeAppendDeploymentLogResponse(m, w) {
  if (m.offset !== 0) writeUint64(w.uint32(8), m.offset);
  return w;
}
export function readAppendDeploymentLogResponse(r, end) {
  const m = createAppendDeploymentLogResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.offset = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AppendDeploymentLogResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.AppendDeploymentLogResponse', createAppendDeploymentLogResponse, writeAppendDeploymentLogResponse, readAppendDeploymentLogResponse);

export function createGetDeploymentLogRequest(init) {
  return { stack: '', id: '', offset: 0, ...init };
}
export function writeGetDeploymentLogRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.id !== '') w.uint32(18).string(m.id);
  if (m.offset !== 0) writeUint64(w.uint32(24), m.offset);
  return w;
}
export function readGetDeploymentLogRequest(r, end) {
  const m = createGetDeploymentLogRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.id = r.string();
        break;
      }
      case 3: {
        m.offset = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetDeploymentLogRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetDeploymentLogRequest', createGetDeploymentLogRequest, writeGetDeploymentLogRequest, readGetDeploymentLogRequest);

export function createGetDeploymentLogResponse(init) {
  return { text: '', offset: 0, isGrowing: false, ...init };
}
export function writeGetDeploymentLogResponse(m, w) {
  if (m.text !== '') w.uint32(10).string(m.text);
  if (m.offset !== 0) writeUint64(w.uint32(16), m.offset);
  if (m.isGrowing !== false) w.uint32(24).bool(m.isGrowing);
  return w;
}
export function readGetDeploymentLogResponse(r, end) {
  const m = createGetDeploymentLogResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.text = r.string();
        break;
      }
      case 2: {
        m.offset = readUint64(r);
        break;
      }
      case 3: {
        m.isGrowing = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetDeploymentLogResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetDeploymentLogResponse', createGetDeploymentLogResponse, writeGetDeploymentLogResponse, readGetDeploymentLogResponse);

export function createBeginDeploymentRequest(init) {
  return { stack: '', number: 0, restored: 0, commit: '', message: '', changes: emptyList, id: '', variables: emptyList, ...init };
}
export function writeBeginDeploymentRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.number !== 0) w.uint32(16).uint32(m.number);
  if (m.restored !== 0) w.uint32(24).uint32(m.restored);
  if (m.commit !== '') w.uint32(34).string(m.commit);
  if (m.message !== '') w.uint32(42).string(m.message);
  if (m.changes !== emptyList) for (const v of m.changes) w.uint32(50).string(v);
  if (m.id !== '') w.uint32(58).string(m.id);
  if (m.variables !== emptyList) for (const v of m.variables) w.uint32(66).string(v);
  return w;
}
export function readBeginDeploymentRequest(r, end) {
  const m = createBeginDeploymentRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.number = r.uint32();
        break;
      }
      case 3: {
        m.restored = r.uint32();
        break;
      }
      case 4: {
        m.commit = r.string();
        break;
      }
      case 5: {
        m.message = r.string();
        break;
      }
      case 6: {
        m.changes = withElement(m.changes, r.string());
        break;
      }
      case 7: {
        m.id = r.string();
        break;
      }
      case 8: {
        m.variables = withElement(m.variables, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BeginDeploymentRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.BeginDeploymentRequest', createBeginDeploymentRequest, writeBeginDeploymentRequest, readBeginDeploymentRequest);

export function createBeginDeploymentResponse(init) {
  return { ...init };
}
export function writeBeginDeploymentResponse(m, w) {
  return w;
}
export function readBeginDeploymentResponse(r, end) {
  const m = createBeginDeploymentResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BeginDeploymentResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.BeginDeploymentResponse', createBeginDeploymentResponse, writeBeginDeploymentResponse, readBeginDeploymentResponse);

export function createReportDeploymentRequest(init) {
  return { stack: '', number: 0, state: 0, error: '', ...init };
}
export function writeReportDeploymentRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.number !== 0) w.uint32(16).uint32(m.number);
  if (m.state !== 0) w.uint32(24).int32(m.state);
  if (m.error !== '') w.uint32(34).string(m.error);
  return w;
}
export function readReportDeploymentRequest(r, end) {
  const m = createReportDeploymentRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.number = r.uint32();
        break;
      }
      case 3: {
        m.state = r.int32();
        break;
      }
      case 4: {
        m.error = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReportDeploymentRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ReportDeploymentRequest', createReportDeploymentRequest, writeReportDeploymentRequest, readReportDeploymentRequest);

export function createReportDeploymentResponse(init) {
  return { ...init };
}
export function writeReportDeploymentResponse(m, w) {
  return w;
}
export function readReportDeploymentResponse(r, end) {
  const m = createReportDeploymentResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReportDeploymentResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ReportDeploymentResponse', createReportDeploymentResponse, writeReportDeploymentResponse, readReportDeploymentResponse);

export function createListDeploymentsRequest(init) {
  return { stack: '', withTasks: false, removedServiceId: '', all: false, ...init };
}
export function writeListDeploymentsRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.withTasks !== false) w.uint32(16).bool(m.withTasks);
  if (m.removedServiceId !== '') w.uint32(26).string(m.removedServiceId);
  if (m.all !== false) w.uint32(32).bool(m.all);
  return w;
}
export function readListDeploymentsRequest(r, end) {
  const m = createListDeploymentsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.withTasks = r.bool();
        break;
      }
      case 3: {
        m.removedServiceId = r.string();
        break;
      }
      case 4: {
        m.all = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListDeploymentsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListDeploymentsRequest', createListDeploymentsRequest, writeListDeploymentsRequest, readListDeploymentsRequest);

export function createListDeploymentsResponse(init) {
  return { deployments: emptyList, tasks: emptyMap, revisions: emptyList, ...init };
}
export function writeListDeploymentsResponse(m, w) {
  if (m.deployments !== emptyList) for (const v of m.deployments) writeDeployment(v, w.uint32(10).fork()).ldelim();
  if (m.tasks !== emptyMap) for (const k of globalThis.Object.keys(m.tasks)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(16).uint32(m.tasks[k]);
    w.ldelim();
  }
  if (m.revisions !== emptyList) for (const v of m.revisions) writeServiceRevision(v, w.uint32(26).fork()).ldelim();
  return w;
}
export function readListDeploymentsResponse(r, end) {
  const m = createListDeploymentsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.deployments = withElement(m.deployments, readDeployment(r, readEnd(r)));
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.uint32();
          else r.skipType(entryTag & 7);
        }
        m.tasks = withEntry(m.tasks, key, value);
        break;
      }
      case 3: {
        m.revisions = withElement(m.revisions, readServiceRevision(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListDeploymentsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListDeploymentsResponse', createListDeploymentsResponse, writeListDeploymentsResponse, readListDeploymentsResponse);

export function createServiceRevision(init) {
  return { number: 0, cause: 0, createdAt: undefined, actor: '', spec: undefined, specVersion: 0, restored: 0, previousReplicas: undefined, networkNames: emptyMap, rollout: undefined, hasFailed: false, release: undefined, hasWaited: false, mark: undefined, outcome: 0, ...init };
}
export function writeServiceRevision(m, w) {
  if (m.number !== 0) writeUint64(w.uint32(8), m.number);
  if (m.cause !== 0) w.uint32(16).int32(m.cause);
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(26).fork()).ldelim();
  if (m.actor !== '') w.uint32(34).string(m.actor);
  if (m.spec !== undefined) writeServiceSpec(m.spec, w.uint32(42).fork()).ldelim();
  if (m.specVersion !== 0) writeUint64(w.uint32(48), m.specVersion);
  if (m.restored !== 0) writeUint64(w.uint32(56), m.restored);
  if (m.previousReplicas !== undefined) writeReplicatedService(m.previousReplicas, w.uint32(66).fork()).ldelim();
  if (m.networkNames !== emptyMap) for (const k of globalThis.Object.keys(m.networkNames)) {
    w.uint32(74).fork().uint32(10).string(k);
    w.uint32(18).string(m.networkNames[k]);
    w.ldelim();
  }
  if (m.rollout !== undefined) writeUpdateStatus(m.rollout, w.uint32(82).fork()).ldelim();
  if (m.hasFailed !== false) w.uint32(88).bool(m.hasFailed);
  if (m.release !== undefined) writeReleaseStatus(m.release, w.uint32(98).fork()).ldelim();
  if (m.hasWaited !== false) w.uint32(104).bool(m.hasWaited);
  if (m.mark !== undefined) writeDeploymentMark(m.mark, w.uint32(114).fork()).ldelim();
  if (m.outcome !== 0) w.uint32(120).int32(m.outcome);
  return w;
}
export function readServiceRevision(r, end) {
  const m = createServiceRevision();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.number = readUint64(r);
        break;
      }
      case 2: {
        m.cause = r.int32();
        break;
      }
      case 3: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.actor = r.string();
        break;
      }
      case 5: {
        m.spec = readServiceSpec(r, readEnd(r));
        break;
      }
      case 6: {
        m.specVersion = readUint64(r);
        break;
      }
      case 7: {
        m.restored = readUint64(r);
        break;
      }
      case 8: {
        m.previousReplicas = readReplicatedService(r, readEnd(r));
        break;
      }
      case 9: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.networkNames = withEntry(m.networkNames, key, value);
        break;
      }
      case 10: {
        m.rollout = readUpdateStatus(r, readEnd(r));
        break;
      }
      case 11: {
        m.hasFailed = r.bool();
        break;
      }
      case 12: {
        m.release = readReleaseStatus(r, readEnd(r));
        break;
      }
      case 13: {
        m.hasWaited = r.bool();
        break;
      }
      case 14: {
        m.mark = readDeploymentMark(r, readEnd(r));
        break;
      }
      case 15: {
        m.outcome = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ServiceRevision = /* @__PURE__ */ messageType('docker.swarmkit.v1.ServiceRevision', createServiceRevision, writeServiceRevision, readServiceRevision);

export function createListServiceRevisionsRequest(init) {
  return { serviceId: '', ...init };
}
export function writeListServiceRevisionsRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  return w;
}
export function readListServiceRevisionsRequest(r, end) {
  const m = createListServiceRevisionsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListServiceRevisionsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListServiceRevisionsRequest', createListServiceRevisionsRequest, writeListServiceRevisionsRequest, readListServiceRevisionsRequest);

export function createListServiceRevisionsResponse(init) {
  return { revisions: emptyList, ...init };
}
export function writeListServiceRevisionsResponse(m, w) {
  if (m.revisions !== emptyList) for (const v of m.revisions) writeServiceRevision(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListServiceRevisionsResponse(r, end) {
  const m = createListServiceRevisionsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.revisions = withElement(m.revisions, readServiceRevision(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListServiceRevisionsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListServiceRevisionsResponse', createListServiceRevisionsResponse, writeListServiceRevisionsResponse, readListServiceRevisionsResponse);

export function createGetRollbackSpecRequest(init) {
  return { serviceId: '', revision: 0, keepReplicas: false, replaceMissing: false, ...init };
}
export function writeGetRollbackSpecRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.revision !== 0) writeUint64(w.uint32(16), m.revision);
  if (m.keepReplicas !== false) w.uint32(24).bool(m.keepReplicas);
  if (m.replaceMissing !== false) w.uint32(32).bool(m.replaceMissing);
  return w;
}
export function readGetRollbackSpecRequest(r, end) {
  const m = createGetRollbackSpecRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.revision = readUint64(r);
        break;
      }
      case 3: {
        m.keepReplicas = r.bool();
        break;
      }
      case 4: {
        m.replaceMissing = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetRollbackSpecRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetRollbackSpecRequest', createGetRollbackSpecRequest, writeGetRollbackSpecRequest, readGetRollbackSpecRequest);

export function createGetRollbackSpecResponse(init) {
  return { spec: undefined, isCurrent: false, networkNames: emptyMap, ...init };
}
export function writeGetRollbackSpecResponse(m, w) {
  if (m.spec !== undefined) writeServiceSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.isCurrent !== false) w.uint32(16).bool(m.isCurrent);
  if (m.networkNames !== emptyMap) for (const k of globalThis.Object.keys(m.networkNames)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.networkNames[k]);
    w.ldelim();
  }
  return w;
}
export function readGetRollbackSpecResponse(r, end) {
  const m = createGetRollbackSpecResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readServiceSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.isCurrent = r.bool();
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.networkNames = withEntry(m.networkNames, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetRollbackSpecResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetRollbackSpecResponse', createGetRollbackSpecResponse, writeGetRollbackSpecResponse, readGetRollbackSpecResponse);

export function createGetServiceExplanationRequest(init) {
  return { serviceId: '', ...init };
}
export function writeGetServiceExplanationRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  return w;
}
export function readGetServiceExplanationRequest(r, end) {
  const m = createGetServiceExplanationRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetServiceExplanationRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetServiceExplanationRequest', createGetServiceExplanationRequest, writeGetServiceExplanationRequest, readGetServiceExplanationRequest);

export function createGetServiceExplanationResponse(init) {
  return { summary: '', problems: emptyList, ...init };
}
export function writeGetServiceExplanationResponse(m, w) {
  if (m.summary !== '') w.uint32(10).string(m.summary);
  if (m.problems !== emptyList) for (const v of m.problems) writeServiceProblem(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readGetServiceExplanationResponse(r, end) {
  const m = createGetServiceExplanationResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.summary = r.string();
        break;
      }
      case 2: {
        m.problems = withElement(m.problems, readServiceProblem(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetServiceExplanationResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetServiceExplanationResponse', createGetServiceExplanationResponse, writeGetServiceExplanationResponse, readGetServiceExplanationResponse);

export function createServiceProblem(init) {
  return { kind: '', needsAction: false, reason: '', taskCount: 0, tasks: emptyList, refusals: emptyList, hints: emptyList, ...init };
}
export function writeServiceProblem(m, w) {
  if (m.kind !== '') w.uint32(10).string(m.kind);
  if (m.needsAction !== false) w.uint32(16).bool(m.needsAction);
  if (m.reason !== '') w.uint32(26).string(m.reason);
  if (m.taskCount !== 0) w.uint32(32).uint32(m.taskCount);
  if (m.tasks !== emptyList) for (const v of m.tasks) writeServiceProblemSubject(v, w.uint32(42).fork()).ldelim();
  if (m.refusals !== emptyList) for (const v of m.refusals) writeServiceProblemRefusal(v, w.uint32(50).fork()).ldelim();
  if (m.hints !== emptyList) for (const v of m.hints) writeServiceProblemHint(v, w.uint32(58).fork()).ldelim();
  return w;
}
export function readServiceProblem(r, end) {
  const m = createServiceProblem();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.kind = r.string();
        break;
      }
      case 2: {
        m.needsAction = r.bool();
        break;
      }
      case 3: {
        m.reason = r.string();
        break;
      }
      case 4: {
        m.taskCount = r.uint32();
        break;
      }
      case 5: {
        m.tasks = withElement(m.tasks, readServiceProblemSubject(r, readEnd(r)));
        break;
      }
      case 6: {
        m.refusals = withElement(m.refusals, readServiceProblemRefusal(r, readEnd(r)));
        break;
      }
      case 7: {
        m.hints = withElement(m.hints, readServiceProblemHint(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ServiceProblem = /* @__PURE__ */ messageType('docker.swarmkit.v1.ServiceProblem', createServiceProblem, writeServiceProblem, readServiceProblem);

export function createServiceProblemSubject(init) {
  return { id: '', name: '', detail: '', ...init };
}
export function writeServiceProblemSubject(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.name !== '') w.uint32(18).string(m.name);
  if (m.detail !== '') w.uint32(26).string(m.detail);
  return w;
}
export function readServiceProblemSubject(r, end) {
  const m = createServiceProblemSubject();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      case 3: {
        m.detail = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ServiceProblemSubject = /* @__PURE__ */ messageType('docker.swarmkit.v1.ServiceProblem.Subject', createServiceProblemSubject, writeServiceProblemSubject, readServiceProblemSubject);

export function createServiceProblemRefusal(init) {
  return { condition: '', reason: '', nodeCount: 0, onlyCount: 0, nodes: emptyList, ...init };
}
export function writeServiceProblemRefusal(m, w) {
  if (m.condition !== '') w.uint32(10).string(m.condition);
  if (m.reason !== '') w.uint32(18).string(m.reason);
  if (m.nodeCount !== 0) w.uint32(24).uint32(m.nodeCount);
  if (m.onlyCount !== 0) w.uint32(32).uint32(m.onlyCount);
  if (m.nodes !== emptyList) for (const v of m.nodes) writeServiceProblemSubject(v, w.uint32(42).fork()).ldelim();
  return w;
}
export function readServiceProblemRefusal(r, end) {
  const m = createServiceProblemRefusal();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.condition = r.string();
        break;
      }
      case 2: {
        m.reason = r.string();
        break;
      }
      case 3: {
        m.nodeCount = r.uint32();
        break;
      }
      case 4: {
        m.onlyCount = r.uint32();
        break;
      }
      case 5: {
        m.nodes = withElement(m.nodes, readServiceProblemSubject(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ServiceProblemRefusal = /* @__PURE__ */ messageType('docker.swarmkit.v1.ServiceProblem.Refusal', createServiceProblemRefusal, writeServiceProblemRefusal, readServiceProblemRefusal);

export function createServiceProblemHint(init) {
  return { text: '', command: '', ...init };
}
export function writeServiceProblemHint(m, w) {
  if (m.text !== '') w.uint32(10).string(m.text);
  if (m.command !== '') w.uint32(18).string(m.command);
  return w;
}
export function readServiceProblemHint(r, end) {
  const m = createServiceProblemHint();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.text = r.string();
        break;
      }
      case 2: {
        m.command = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ServiceProblemHint = /* @__PURE__ */ messageType('docker.swarmkit.v1.ServiceProblem.Hint', createServiceProblemHint, writeServiceProblemHint, readServiceProblemHint);

export function createMeta(init) {
  return { version: undefined, createdAt: undefined, updatedAt: undefined, createdVersion: 0, ...init };
}
export function writeMeta(m, w) {
  if (m.version !== undefined) writeVersion(m.version, w.uint32(10).fork()).ldelim();
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(18).fork()).ldelim();
  if (m.updatedAt !== undefined) writeTimestamp(m.updatedAt, w.uint32(26).fork()).ldelim();
  if (m.createdVersion !== 0) writeUint64(w.uint32(8640), m.createdVersion);
  return w;
}
export function readMeta(r, end) {
  const m = createMeta();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.version = readVersion(r, readEnd(r));
        break;
      }
      case 2: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.updatedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 1080: {
        m.createdVersion = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Meta = /* @__PURE__ */ messageType('docker.swarmkit.v1.Meta', createMeta, writeMeta, readMeta);

export function createNode(init) {
  return { id: '', meta: undefined, spec: undefined, description: undefined, status: undefined, managerStatus: undefined, attachment: undefined, certificate: undefined, role: 0, attachments: emptyList, vxlanudpport: 0, gatewaySubnet: '', number: 0, cloneAddrs: emptyList, joinNetworks: emptyList, fitness: undefined, answersProbes: false, isFromBackup: false, ...init };
}
export function writeNode(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeNodeSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.description !== undefined) writeNodeDescription(m.description, w.uint32(34).fork()).ldelim();
  if (m.status !== undefined) writeNodeStatus(m.status, w.uint32(42).fork()).ldelim();
  if (m.managerStatus !== undefined) writeManagerStatus(m.managerStatus, w.uint32(50).fork()).ldelim();
  if (m.attachment !== undefined) writeNetworkAttachment(m.attachment, w.uint32(58).fork()).ldelim();
  if (m.certificate !== undefined) writeCertificate(m.certificate, w.uint32(66).fork()).ldelim();
  if (m.role !== 0) w.uint32(72).int32(m.role);
  if (m.attachments !== emptyList) for (const v of m.attachments) writeNetworkAttachment(v, w.uint32(82).fork()).ldelim();
  if (m.vxlanudpport !== 0) w.uint32(88).uint32(m.vxlanudpport);
  if (m.gatewaySubnet !== '') w.uint32(8002).string(m.gatewaySubnet);
  if (m.number !== 0) w.uint32(8008).uint32(m.number);
  if (m.cloneAddrs !== emptyList) for (const v of m.cloneAddrs) w.uint32(9122).string(v);
  if (m.joinNetworks !== emptyList) for (const v of m.joinNetworks) w.uint32(12802).string(v);
  if (m.fitness !== undefined) writeNodeFitness(m.fitness, w.uint32(14402).fork()).ldelim();
  if (m.answersProbes !== false) w.uint32(14408).bool(m.answersProbes);
  if (m.isFromBackup !== false) w.uint32(14416).bool(m.isFromBackup);
  return w;
}
export function readNode(r, end) {
  const m = createNode();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readNodeSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.description = readNodeDescription(r, readEnd(r));
        break;
      }
      case 5: {
        m.status = readNodeStatus(r, readEnd(r));
        break;
      }
      case 6: {
        m.managerStatus = readManagerStatus(r, readEnd(r));
        break;
      }
      case 7: {
        m.attachment = readNetworkAttachment(r, readEnd(r));
        break;
      }
      case 8: {
        m.certificate = readCertificate(r, readEnd(r));
        break;
      }
      case 9: {
        m.role = r.int32();
        break;
      }
      case 10: {
        m.attachments = withElement(m.attachments, readNetworkAttachment(r, readEnd(r)));
        break;
      }
      case 11: {
        m.vxlanudpport = r.uint32();
        break;
      }
      case 1000: {
        m.gatewaySubnet = r.string();
        break;
      }
      case 1001: {
        m.number = r.uint32();
        break;
      }
      case 1140: {
        m.cloneAddrs = withElement(m.cloneAddrs, r.string());
        break;
      }
      case 1600: {
        m.joinNetworks = withElement(m.joinNetworks, r.string());
        break;
      }
      case 1800: {
        m.fitness = readNodeFitness(r, readEnd(r));
        break;
      }
      case 1801: {
        m.answersProbes = r.bool();
        break;
      }
      case 1802: {
        m.isFromBackup = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Node = /* @__PURE__ */ messageType('docker.swarmkit.v1.Node', createNode, writeNode, readNode);

export function createNodeFitness(init) {
  return { faults: emptyList, silentPeerIds: emptyList, ports: emptyList, chain: '', handicap: 0, isPreferred: false, failsHealth: false, standsAside: false, ...init };
}
export function writeNodeFitness(m, w) {
  if (m.faults !== emptyList) for (const v of m.faults) w.uint32(10).string(v);
  if (m.silentPeerIds !== emptyList) for (const v of m.silentPeerIds) w.uint32(18).string(v);
  if (m.ports.length > 0) {
    w.uint32(26).fork();
    for (const v of m.ports) w.uint32(v);
    w.ldelim();
  }
  if (m.chain !== '') w.uint32(34).string(m.chain);
  if (m.handicap !== 0) w.uint32(40).uint32(m.handicap);
  if (m.isPreferred !== false) w.uint32(48).bool(m.isPreferred);
  if (m.failsHealth !== false) w.uint32(56).bool(m.failsHealth);
  if (m.standsAside !== false) w.uint32(64).bool(m.standsAside);
  return w;
}
export function readNodeFitness(r, end) {
  const m = createNodeFitness();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.faults = withElement(m.faults, r.string());
        break;
      }
      case 2: {
        m.silentPeerIds = withElement(m.silentPeerIds, r.string());
        break;
      }
      case 3: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.ports = withElement(m.ports, r.uint32());
        } else m.ports = withElement(m.ports, r.uint32());
        break;
      }
      case 4: {
        m.chain = r.string();
        break;
      }
      case 5: {
        m.handicap = r.uint32();
        break;
      }
      case 6: {
        m.isPreferred = r.bool();
        break;
      }
      case 7: {
        m.failsHealth = r.bool();
        break;
      }
      case 8: {
        m.standsAside = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeFitness = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeFitness', createNodeFitness, writeNodeFitness, readNodeFitness);

export function createService(init) {
  return { id: '', meta: undefined, spec: undefined, endpoint: undefined, updateStatus: undefined, previousSpec: undefined, pendingDelete: false, specVersion: undefined, previousSpecVersion: undefined, jobStatus: undefined, dependenciesMet: undefined, autoscale: undefined, rebalance: undefined, runsInDocker: false, dockerSlots: emptyList, dockerTaskIds: emptyList, release: undefined, follow: undefined, creator: '', earlierRevision: undefined, creationMark: undefined, primary: undefined, repeatedSpecVersion: undefined, unaskedLosses: emptyList, wayBack: undefined, upstream: undefined, copyId: '', awaitsData: false, hostnameSeed: '', ...init };
}
export function writeService(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeServiceSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.endpoint !== undefined) writeEndpoint(m.endpoint, w.uint32(34).fork()).ldelim();
  if (m.updateStatus !== undefined) writeUpdateStatus(m.updateStatus, w.uint32(42).fork()).ldelim();
  if (m.previousSpec !== undefined) writeServiceSpec(m.previousSpec, w.uint32(50).fork()).ldelim();
  if (m.pendingDelete !== false) w.uint32(56).bool(m.pendingDelete);
  if (m.specVersion !== undefined) writeVersion(m.specVersion, w.uint32(82).fork()).ldelim();
  if (m.previousSpecVersion !== undefined) writeVersion(m.previousSpecVersion, w.uint32(90).fork()).ldelim();
  if (m.jobStatus !== undefined) writeJobStatus(m.jobStatus, w.uint32(98).fork()).ldelim();
  if (m.dependenciesMet !== undefined) writeDependenciesMet(m.dependenciesMet, w.uint32(8002).fork()).ldelim();
  if (m.autoscale !== undefined) writeAutoscaleStatus(m.autoscale, w.uint32(8082).fork()).ldelim();
  if (m.rebalance !== undefined) writeRebalanceStatus(m.rebalance, w.uint32(8090).fork()).ldelim();
  if (m.runsInDocker !== false) w.uint32(8160).bool(m.runsInDocker);
  if (m.dockerSlots.length > 0) {
    w.uint32(8170).fork();
    for (const v of m.dockerSlots) writeUint64(w, v);
    w.ldelim();
  }
  if (m.dockerTaskIds !== emptyList) for (const v of m.dockerTaskIds) w.uint32(8178).string(v);
  if (m.release !== undefined) writeReleaseStatus(m.release, w.uint32(8242).fork()).ldelim();
  if (m.follow !== undefined) writeFollowStatus(m.follow, w.uint32(8322).fork()).ldelim();
  if (m.creator !== '') w.uint32(8402).string(m.creator);
  if (m.earlierRevision !== undefined) writeEarlierRevision(m.earlierRevision, w.uint32(8410).fork()).ldelim();
  if (m.creationMark !== undefined) writeDeploymentMark(m.creationMark, w.uint32(8418).fork()).ldelim();
  if (m.primary !== undefined) writePrimaryStatus(m.primary, w.uint32(8482).fork()).ldelim();
  if (m.repeatedSpecVersion !== undefined) writeVersion(m.repeatedSpecVersion, w.uint32(8490).fork()).ldelim();
  if (m.unaskedLosses !== emptyList) for (const v of m.unaskedLosses) writeUnaskedLoss(v, w.uint32(8562).fork()).ldelim();
  if (m.wayBack !== undefined) writeWayBack(m.wayBack, w.uint32(8570).fork()).ldelim();
  if (m.upstream !== undefined) writeUpstreamStatus(m.upstream, w.uint32(9602).fork()).ldelim();
  if (m.copyId !== '') w.uint32(9682).string(m.copyId);
  if (m.awaitsData !== false) w.uint32(9688).bool(m.awaitsData);
  if (m.hostnameSeed !== '') w.uint32(14722).string(m.hostnameSeed);
  return w;
}
export function readService(r, end) {
  const m = createService();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readServiceSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.endpoint = readEndpoint(r, readEnd(r));
        break;
      }
      case 5: {
        m.updateStatus = readUpdateStatus(r, readEnd(r));
        break;
      }
      case 6: {
        m.previousSpec = readServiceSpec(r, readEnd(r));
        break;
      }
      case 7: {
        m.pendingDelete = r.bool();
        break;
      }
      case 10: {
        m.specVersion = readVersion(r, readEnd(r));
        break;
      }
      case 11: {
        m.previousSpecVersion = readVersion(r, readEnd(r));
        break;
      }
      case 12: {
        m.jobStatus = readJobStatus(r, readEnd(r));
        break;
      }
      case 1000: {
        m.dependenciesMet = readDependenciesMet(r, readEnd(r));
        break;
      }
      case 1010: {
        m.autoscale = readAutoscaleStatus(r, readEnd(r));
        break;
      }
      case 1011: {
        m.rebalance = readRebalanceStatus(r, readEnd(r));
        break;
      }
      case 1020: {
        m.runsInDocker = r.bool();
        break;
      }
      case 1021: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.dockerSlots = withElement(m.dockerSlots, readUint64(r));
        } else m.dockerSlots = withElement(m.dockerSlots, readUint64(r));
        break;
      }
      case 1022: {
        m.dockerTaskIds = withElement(m.dockerTaskIds, r.string());
        break;
      }
      case 1030: {
        m.release = readReleaseStatus(r, readEnd(r));
        break;
      }
      case 1040: {
        m.follow = readFollowStatus(r, readEnd(r));
        break;
      }
      case 1050: {
        m.creator = r.string();
        break;
      }
      case 1051: {
        m.earlierRevision = readEarlierRevision(r, readEnd(r));
        break;
      }
      case 1052: {
        m.creationMark = readDeploymentMark(r, readEnd(r));
        break;
      }
      case 1060: {
        m.primary = readPrimaryStatus(r, readEnd(r));
        break;
      }
      case 1061: {
        m.repeatedSpecVersion = readVersion(r, readEnd(r));
        break;
      }
      case 1070: {
        m.unaskedLosses = withElement(m.unaskedLosses, readUnaskedLoss(r, readEnd(r)));
        break;
      }
      case 1071: {
        m.wayBack = readWayBack(r, readEnd(r));
        break;
      }
      case 1200: {
        m.upstream = readUpstreamStatus(r, readEnd(r));
        break;
      }
      case 1210: {
        m.copyId = r.string();
        break;
      }
      case 1211: {
        m.awaitsData = r.bool();
        break;
      }
      case 1840: {
        m.hostnameSeed = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Service = /* @__PURE__ */ messageType('docker.swarmkit.v1.Service', createService, writeService, readService);

export function createWayBack(init) {
  return { sinceVersion: 0, hasNewData: false, ...init };
}
export function writeWayBack(m, w) {
  if (m.sinceVersion !== 0) writeUint64(w.uint32(8), m.sinceVersion);
  if (m.hasNewData !== false) w.uint32(16).bool(m.hasNewData);
  return w;
}
export function readWayBack(r, end) {
  const m = createWayBack();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sinceVersion = readUint64(r);
        break;
      }
      case 2: {
        m.hasNewData = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WayBack = /* @__PURE__ */ messageType('docker.swarmkit.v1.WayBack', createWayBack, writeWayBack, readWayBack);

export function createUpstreamStatus(init) {
  return { fronts: emptyList, listeners: emptyList, hasAnonymousVolumes: false, isLast: false, isCalled: false, ...init };
}
export function writeUpstreamStatus(m, w) {
  if (m.fronts !== emptyList) for (const v of m.fronts) w.uint32(10).string(v);
  if (m.listeners !== emptyList) for (const v of m.listeners) w.uint32(18).string(v);
  if (m.hasAnonymousVolumes !== false) w.uint32(24).bool(m.hasAnonymousVolumes);
  if (m.isLast !== false) w.uint32(32).bool(m.isLast);
  if (m.isCalled !== false) w.uint32(40).bool(m.isCalled);
  return w;
}
export function readUpstreamStatus(r, end) {
  const m = createUpstreamStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.fronts = withElement(m.fronts, r.string());
        break;
      }
      case 2: {
        m.listeners = withElement(m.listeners, r.string());
        break;
      }
      case 3: {
        m.hasAnonymousVolumes = r.bool();
        break;
      }
      case 4: {
        m.isLast = r.bool();
        break;
      }
      case 5: {
        m.isCalled = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpstreamStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpstreamStatus', createUpstreamStatus, writeUpstreamStatus, readUpstreamStatus);

export function createUnaskedLoss(init) {
  return { at: undefined, actor: '', mount: undefined, label: '', value: '', isAutomatic: false, ...init };
}
export function writeUnaskedLoss(m, w) {
  if (m.at !== undefined) writeTimestamp(m.at, w.uint32(10).fork()).ldelim();
  if (m.actor !== '') w.uint32(18).string(m.actor);
  if (m.mount !== undefined) writeMount(m.mount, w.uint32(26).fork()).ldelim();
  if (m.label !== '') w.uint32(34).string(m.label);
  if (m.value !== '') w.uint32(42).string(m.value);
  if (m.isAutomatic !== false) w.uint32(48).bool(m.isAutomatic);
  return w;
}
export function readUnaskedLoss(r, end) {
  const m = createUnaskedLoss();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.at = readTimestamp(r, readEnd(r));
        break;
      }
      case 2: {
        m.actor = r.string();
        break;
      }
      case 3: {
        m.mount = readMount(r, readEnd(r));
        break;
      }
      case 4: {
        m.label = r.string();
        break;
      }
      case 5: {
        m.value = r.string();
        break;
      }
      case 6: {
        m.isAutomatic = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UnaskedLoss = /* @__PURE__ */ messageType('docker.swarmkit.v1.UnaskedLoss', createUnaskedLoss, writeUnaskedLoss, readUnaskedLoss);

export function createPrimaryStatus(init) {
  return { taskId: '', nodeId: '', isVacant: false, rivalIds: emptyList, unheardId: '', standbyIds: emptyList, replica: '', formerReplicas: emptyList, ...init };
}
export function writePrimaryStatus(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.nodeId !== '') w.uint32(18).string(m.nodeId);
  if (m.isVacant !== false) w.uint32(24).bool(m.isVacant);
  if (m.rivalIds !== emptyList) for (const v of m.rivalIds) w.uint32(34).string(v);
  if (m.unheardId !== '') w.uint32(42).string(m.unheardId);
  if (m.standbyIds !== emptyList) for (const v of m.standbyIds) w.uint32(50).string(v);
  if (m.replica !== '') w.uint32(58).string(m.replica);
  if (m.formerReplicas !== emptyList) for (const v of m.formerReplicas) w.uint32(66).string(v);
  return w;
}
export function readPrimaryStatus(r, end) {
  const m = createPrimaryStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.nodeId = r.string();
        break;
      }
      case 3: {
        m.isVacant = r.bool();
        break;
      }
      case 4: {
        m.rivalIds = withElement(m.rivalIds, r.string());
        break;
      }
      case 5: {
        m.unheardId = r.string();
        break;
      }
      case 6: {
        m.standbyIds = withElement(m.standbyIds, r.string());
        break;
      }
      case 7: {
        m.replica = r.string();
        break;
      }
      case 8: {
        m.formerReplicas = withElement(m.formerReplicas, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PrimaryStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.PrimaryStatus', createPrimaryStatus, writePrimaryStatus, readPrimaryStatus);

export function createEarlierRevision(init) {
  return { spec: undefined, specVersion: undefined, number: 0, ...init };
}
export function writeEarlierRevision(m, w) {
  if (m.spec !== undefined) writeServiceSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.specVersion !== undefined) writeVersion(m.specVersion, w.uint32(18).fork()).ldelim();
  if (m.number !== 0) writeUint64(w.uint32(24), m.number);
  return w;
}
export function readEarlierRevision(r, end) {
  const m = createEarlierRevision();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readServiceSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.specVersion = readVersion(r, readEnd(r));
        break;
      }
      case 3: {
        m.number = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EarlierRevision = /* @__PURE__ */ messageType('docker.swarmkit.v1.EarlierRevision', createEarlierRevision, writeEarlierRevision, readEarlierRevision);

export function createDeploymentMark(init) {
  return { number: 0, restored: 0, removed: emptyList, ...init };
}
export function writeDeploymentMark(m, w) {
  if (m.number !== 0) w.uint32(8).uint32(m.number);
  if (m.restored !== 0) w.uint32(16).uint32(m.restored);
  if (m.removed !== emptyList) for (const v of m.removed) w.uint32(26).string(v);
  return w;
}
export function readDeploymentMark(r, end) {
  const m = createDeploymentMark();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.number = r.uint32();
        break;
      }
      case 2: {
        m.restored = r.uint32();
        break;
      }
      case 3: {
        m.removed = withElement(m.removed, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DeploymentMark = /* @__PURE__ */ messageType('docker.swarmkit.v1.DeploymentMark', createDeploymentMark, writeDeploymentMark, readDeploymentMark);

export function createDependenciesMet(init) {
  return { at: undefined, jobIteration: undefined, ...init };
}
export function writeDependenciesMet(m, w) {
  if (m.at !== undefined) writeTimestamp(m.at, w.uint32(10).fork()).ldelim();
  if (m.jobIteration !== undefined) writeVersion(m.jobIteration, w.uint32(18).fork()).ldelim();
  return w;
}
export function readDependenciesMet(r, end) {
  const m = createDependenciesMet();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.at = readTimestamp(r, readEnd(r));
        break;
      }
      case 2: {
        m.jobIteration = readVersion(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DependenciesMet = /* @__PURE__ */ messageType('docker.swarmkit.v1.DependenciesMet', createDependenciesMet, writeDependenciesMet, readDependenciesMet);

export function createEndpoint(init) {
  return { spec: undefined, ports: emptyList, virtualIps: emptyList, ...init };
}
export function writeEndpoint(m, w) {
  if (m.spec !== undefined) writeEndpointSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.ports !== emptyList) for (const v of m.ports) writePortConfig(v, w.uint32(18).fork()).ldelim();
  if (m.virtualIps !== emptyList) for (const v of m.virtualIps) writeEndpointVirtualIP(v, w.uint32(26).fork()).ldelim();
  return w;
}
export function readEndpoint(r, end) {
  const m = createEndpoint();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readEndpointSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.ports = withElement(m.ports, readPortConfig(r, readEnd(r)));
        break;
      }
      case 3: {
        m.virtualIps = withElement(m.virtualIps, readEndpointVirtualIP(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Endpoint = /* @__PURE__ */ messageType('docker.swarmkit.v1.Endpoint', createEndpoint, writeEndpoint, readEndpoint);

export function createEndpointVirtualIP(init) {
  return { networkId: '', addr: '', ...init };
}
export function writeEndpointVirtualIP(m, w) {
  if (m.networkId !== '') w.uint32(10).string(m.networkId);
  if (m.addr !== '') w.uint32(18).string(m.addr);
  return w;
}
export function readEndpointVirtualIP(r, end) {
  const m = createEndpointVirtualIP();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.networkId = r.string();
        break;
      }
      case 2: {
        m.addr = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EndpointVirtualIP = /* @__PURE__ */ messageType('docker.swarmkit.v1.Endpoint.VirtualIP', createEndpointVirtualIP, writeEndpointVirtualIP, readEndpointVirtualIP);

export function createTask(init) {
  return { id: '', meta: undefined, spec: undefined, serviceId: '', slot: 0, nodeId: '', annotations: undefined, serviceAnnotations: undefined, status: undefined, desiredState: 0, networks: emptyList, endpoint: undefined, logDriver: undefined, specVersion: undefined, assignedGenericResources: emptyList, jobIteration: undefined, volumes: emptyList, hostAccessAllowed: false, isLost: false, localVolumes: undefined, monitor: undefined, probation: undefined, eviction: '', routePorts: emptyMap, departure: undefined, stoppedFor: '', replacement: undefined, vacancy: 0, isIsolated: false, upstream: undefined, copyId: '', hasOwnUserns: false, inheritance: undefined, keptHostname: '', assignedGpus: emptyList, ...init };
}
export function writeTask(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeTaskSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.serviceId !== '') w.uint32(34).string(m.serviceId);
  if (m.slot !== 0) writeUint64(w.uint32(40), m.slot);
  if (m.nodeId !== '') w.uint32(50).string(m.nodeId);
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(58).fork()).ldelim();
  if (m.serviceAnnotations !== undefined) writeAnnotations(m.serviceAnnotations, w.uint32(66).fork()).ldelim();
  if (m.status !== undefined) writeTaskStatus(m.status, w.uint32(74).fork()).ldelim();
  if (m.desiredState !== 0) w.uint32(80).int32(m.desiredState);
  if (m.networks !== emptyList) for (const v of m.networks) writeNetworkAttachment(v, w.uint32(90).fork()).ldelim();
  if (m.endpoint !== undefined) writeEndpoint(m.endpoint, w.uint32(98).fork()).ldelim();
  if (m.logDriver !== undefined) writeDriver(m.logDriver, w.uint32(106).fork()).ldelim();
  if (m.specVersion !== undefined) writeVersion(m.specVersion, w.uint32(114).fork()).ldelim();
  if (m.assignedGenericResources !== emptyList) for (const v of m.assignedGenericResources) writeGenericResource(v, w.uint32(122).fork()).ldelim();
  if (m.jobIteration !== undefined) writeVersion(m.jobIteration, w.uint32(130).fork()).ldelim();
  if (m.volumes !== emptyList) for (const v of m.volumes) writeVolumeAttachment(v, w.uint32(138).fork()).ldelim();
  if (m.hostAccessAllowed !== false) w.uint32(8080).bool(m.hostAccessAllowed);
  if (m.isLost !== false) w.uint32(8088).bool(m.isLost);
  if (m.localVolumes !== undefined) writeTaskVolumes(m.localVolumes, w.uint32(8162).fork()).ldelim();
  if (m.monitor !== undefined) writeDuration(m.monitor, w.uint32(8642).fork()).ldelim();
  if (m.probation !== undefined) writeDuration(m.probation, w.uint32(8650).fork()).ldelim();
  if (m.eviction !== '') w.uint32(8722).string(m.eviction);
  if (m.routePorts !== emptyMap) for (const k of globalThis.Object.keys(m.routePorts)) {
    w.uint32(8802).fork().uint32(10).string(k);
    w.uint32(16).uint32(m.routePorts[k]);
    w.ldelim();
  }
  if (m.departure !== undefined) writeTaskDeparture(m.departure, w.uint32(8882).fork()).ldelim();
  if (m.stoppedFor !== '') w.uint32(8962).string(m.stoppedFor);
  if (m.replacement !== undefined) writeTaskReplacement(m.replacement, w.uint32(8970).fork()).ldelim();
  if (m.vacancy !== 0) w.uint32(8976).int32(m.vacancy);
  if (m.isIsolated !== false) w.uint32(9040).bool(m.isIsolated);
  if (m.upstream !== undefined) writeTaskUpstream(m.upstream, w.uint32(9602).fork()).ldelim();
  if (m.copyId !== '') w.uint32(9682).string(m.copyId);
  if (m.hasOwnUserns !== false) w.uint32(9760).bool(m.hasOwnUserns);
  if (m.inheritance !== undefined) writeAnonymousVolumes(m.inheritance, w.uint32(14722).fork()).ldelim();
  if (m.keptHostname !== '') w.uint32(14730).string(m.keptHostname);
  if (m.assignedGpus !== emptyList) for (const v of m.assignedGpus) w.uint32(14738).string(v);
  return w;
}
export function readTask(r, end) {
  const m = createTask();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readTaskSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.serviceId = r.string();
        break;
      }
      case 5: {
        m.slot = readUint64(r);
        break;
      }
      case 6: {
        m.nodeId = r.string();
        break;
      }
      case 7: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 8: {
        m.serviceAnnotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 9: {
        m.status = readTaskStatus(r, readEnd(r));
        break;
      }
      case 10: {
        m.desiredState = r.int32();
        break;
      }
      case 11: {
        m.networks = withElement(m.networks, readNetworkAttachment(r, readEnd(r)));
        break;
      }
      case 12: {
        m.endpoint = readEndpoint(r, readEnd(r));
        break;
      }
      case 13: {
        m.logDriver = readDriver(r, readEnd(r));
        break;
      }
      case 14: {
        m.specVersion = readVersion(r, readEnd(r));
        break;
      }
      case 15: {
        m.assignedGenericResources = withElement(m.assignedGenericResources, readGenericResource(r, readEnd(r)));
        break;
      }
      case 16: {
        m.jobIteration = readVersion(r, readEnd(r));
        break;
      }
      case 17: {
        m.volumes = withElement(m.volumes, readVolumeAttachment(r, readEnd(r)));
        break;
      }
      case 1010: {
        m.hostAccessAllowed = r.bool();
        break;
      }
      case 1011: {
        m.isLost = r.bool();
        break;
      }
      case 1020: {
        m.localVolumes = readTaskVolumes(r, readEnd(r));
        break;
      }
      case 1080: {
        m.monitor = readDuration(r, readEnd(r));
        break;
      }
      case 1081: {
        m.probation = readDuration(r, readEnd(r));
        break;
      }
      case 1090: {
        m.eviction = r.string();
        break;
      }
      case 1100: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.uint32();
          else r.skipType(entryTag & 7);
        }
        m.routePorts = withEntry(m.routePorts, key, value);
        break;
      }
      case 1110: {
        m.departure = readTaskDeparture(r, readEnd(r));
        break;
      }
      case 1120: {
        m.stoppedFor = r.string();
        break;
      }
      case 1121: {
        m.replacement = readTaskReplacement(r, readEnd(r));
        break;
      }
      case 1122: {
        m.vacancy = r.int32();
        break;
      }
      case 1130: {
        m.isIsolated = r.bool();
        break;
      }
      case 1200: {
        m.upstream = readTaskUpstream(r, readEnd(r));
        break;
      }
      case 1210: {
        m.copyId = r.string();
        break;
      }
      case 1220: {
        m.hasOwnUserns = r.bool();
        break;
      }
      case 1840: {
        m.inheritance = readAnonymousVolumes(r, readEnd(r));
        break;
      }
      case 1841: {
        m.keptHostname = r.string();
        break;
      }
      case 1842: {
        m.assignedGpus = withElement(m.assignedGpus, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Task = /* @__PURE__ */ messageType('docker.swarmkit.v1.Task', createTask, writeTask, readTask);

export function createTaskUpstream(init) {
  return { awaitedListeners: emptyList, ...init };
}
export function writeTaskUpstream(m, w) {
  if (m.awaitedListeners !== emptyList) for (const v of m.awaitedListeners) w.uint32(10).string(v);
  return w;
}
export function readTaskUpstream(r, end) {
  const m = createTaskUpstream();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.awaitedListeners = withElement(m.awaitedListeners, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskUpstream = /* @__PURE__ */ messageType('docker.swarmkit.v1.TaskUpstream', createTaskUpstream, writeTaskUpstream, readTaskUpstream);

export function createTaskReplacement(init) {
  return { oldTaskId: '', handedOverAt: undefined, ...init };
}
export function writeTaskReplacement(m, w) {
  if (m.oldTaskId !== '') w.uint32(10).string(m.oldTaskId);
  if (m.handedOverAt !== undefined) writeTimestamp(m.handedOverAt, w.uint32(18).fork()).ldelim();
  return w;
}
export function readTaskReplacement(r, end) {
  const m = createTaskReplacement();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.oldTaskId = r.string();
        break;
      }
      case 2: {
        m.handedOverAt = readTimestamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskReplacement = /* @__PURE__ */ messageType('docker.swarmkit.v1.TaskReplacement', createTaskReplacement, writeTaskReplacement, readTaskReplacement);

export function createTaskDeparture(init) {
  return { beganAt: undefined, successorId: '', handedOverAt: undefined, problem: '', isStuck: false, ...init };
}
export function writeTaskDeparture(m, w) {
  if (m.beganAt !== undefined) writeTimestamp(m.beganAt, w.uint32(10).fork()).ldelim();
  if (m.successorId !== '') w.uint32(18).string(m.successorId);
  if (m.handedOverAt !== undefined) writeTimestamp(m.handedOverAt, w.uint32(26).fork()).ldelim();
  if (m.problem !== '') w.uint32(34).string(m.problem);
  if (m.isStuck !== false) w.uint32(40).bool(m.isStuck);
  return w;
}
export function readTaskDeparture(r, end) {
  const m = createTaskDeparture();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.beganAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 2: {
        m.successorId = r.string();
        break;
      }
      case 3: {
        m.handedOverAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.problem = r.string();
        break;
      }
      case 5: {
        m.isStuck = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskDeparture = /* @__PURE__ */ messageType('docker.swarmkit.v1.TaskDeparture', createTaskDeparture, writeTaskDeparture, readTaskDeparture);

export function createNetworkAttachment(init) {
  return { network: undefined, addresses: emptyList, aliases: emptyList, driverAttachmentOpts: emptyMap, ...init };
}
export function writeNetworkAttachment(m, w) {
  if (m.network !== undefined) writeNetwork(m.network, w.uint32(10).fork()).ldelim();
  if (m.addresses !== emptyList) for (const v of m.addresses) w.uint32(18).string(v);
  if (m.aliases !== emptyList) for (const v of m.aliases) w.uint32(26).string(v);
  if (m.driverAttachmentOpts !== emptyMap) for (const k of globalThis.Object.keys(m.driverAttachmentOpts)) {
    w.uint32(34).fork().uint32(10).string(k);
    w.uint32(18).string(m.driverAttachmentOpts[k]);
    w.ldelim();
  }
  return w;
}
export function readNetworkAttachment(r, end) {
  const m = createNetworkAttachment();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.network = readNetwork(r, readEnd(r));
        break;
      }
      case 2: {
        m.addresses = withElement(m.addresses, r.string());
        break;
      }
      case 3: {
        m.aliases = withElement(m.aliases, r.string());
        break;
      }
      case 4: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.driverAttachmentOpts = withEntry(m.driverAttachmentOpts, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NetworkAttachment = /* @__PURE__ */ messageType('docker.swarmkit.v1.NetworkAttachment', createNetworkAttachment, writeNetworkAttachment, readNetworkAttachment);

export function createNetwork(init) {
  return { id: '', meta: undefined, spec: undefined, driverState: undefined, ipam: undefined, pendingDelete: false, extra: undefined, copyId: '', ...init };
}
export function writeNetwork(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeNetworkSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.driverState !== undefined) writeDriver(m.driverState, w.uint32(34).fork()).ldelim();
  if (m.ipam !== undefined) writeIPAMOptions(m.ipam, w.uint32(42).fork()).ldelim();
  if (m.pendingDelete !== false) w.uint32(48).bool(m.pendingDelete);
  if (m.extra !== undefined) writeAny(m.extra, w.uint32(58).fork()).ldelim();
  if (m.copyId !== '') w.uint32(9682).string(m.copyId);
  return w;
}
export function readNetwork(r, end) {
  const m = createNetwork();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readNetworkSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.driverState = readDriver(r, readEnd(r));
        break;
      }
      case 5: {
        m.ipam = readIPAMOptions(r, readEnd(r));
        break;
      }
      case 6: {
        m.pendingDelete = r.bool();
        break;
      }
      case 7: {
        m.extra = readAny(r, readEnd(r));
        break;
      }
      case 1210: {
        m.copyId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Network = /* @__PURE__ */ messageType('docker.swarmkit.v1.Network', createNetwork, writeNetwork, readNetwork);

export function createCluster(init) {
  return { id: '', meta: undefined, spec: undefined, rootCa: undefined, networkBootstrapKeys: emptyList, encryptionKeyLamportClock: 0, blacklistedCertificates: emptyMap, unlockKeys: emptyList, fips: false, defaultAddressPool: emptyList, subnetSize: 0, vxlanudpport: 0, formerHeartbeatPeriod: undefined, encryptsPublicTraffic: false, hostUsernsServiceIds: emptyList, logErasures: emptyList, ...init };
}
export function writeCluster(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeClusterSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.rootCa !== undefined) writeRootCA(m.rootCa, w.uint32(34).fork()).ldelim();
  if (m.networkBootstrapKeys !== emptyList) for (const v of m.networkBootstrapKeys) writeEncryptionKey(v, w.uint32(42).fork()).ldelim();
  if (m.encryptionKeyLamportClock !== 0) writeUint64(w.uint32(48), m.encryptionKeyLamportClock);
  if (m.blacklistedCertificates !== emptyMap) for (const k of globalThis.Object.keys(m.blacklistedCertificates)) {
    w.uint32(66).fork().uint32(10).string(k);
    writeBlacklistedCertificate(m.blacklistedCertificates[k], w.uint32(18).fork()).ldelim();
    w.ldelim();
  }
  if (m.unlockKeys !== emptyList) for (const v of m.unlockKeys) writeEncryptionKey(v, w.uint32(74).fork()).ldelim();
  if (m.fips !== false) w.uint32(80).bool(m.fips);
  if (m.defaultAddressPool !== emptyList) for (const v of m.defaultAddressPool) w.uint32(90).string(v);
  if (m.subnetSize !== 0) w.uint32(96).uint32(m.subnetSize);
  if (m.vxlanudpport !== 0) w.uint32(104).uint32(m.vxlanudpport);
  if (m.formerHeartbeatPeriod !== undefined) writeDuration(m.formerHeartbeatPeriod, w.uint32(8722).fork()).ldelim();
  if (m.encryptsPublicTraffic !== false) w.uint32(8728).bool(m.encryptsPublicTraffic);
  if (m.hostUsernsServiceIds !== emptyList) for (const v of m.hostUsernsServiceIds) w.uint32(8738).string(v);
  if (m.logErasures !== emptyList) for (const v of m.logErasures) writeLogErasure(v, w.uint32(8746).fork()).ldelim();
  return w;
}
export function readCluster(r, end) {
  const m = createCluster();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readClusterSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.rootCa = readRootCA(r, readEnd(r));
        break;
      }
      case 5: {
        m.networkBootstrapKeys = withElement(m.networkBootstrapKeys, readEncryptionKey(r, readEnd(r)));
        break;
      }
      case 6: {
        m.encryptionKeyLamportClock = readUint64(r);
        break;
      }
      case 8: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = createBlacklistedCertificate();
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readBlacklistedCertificate(r, readEnd(r));
          else r.skipType(entryTag & 7);
        }
        m.blacklistedCertificates = withEntry(m.blacklistedCertificates, key, value);
        break;
      }
      case 9: {
        m.unlockKeys = withElement(m.unlockKeys, readEncryptionKey(r, readEnd(r)));
        break;
      }
      case 10: {
        m.fips = r.bool();
        break;
      }
      case 11: {
        m.defaultAddressPool = withElement(m.defaultAddressPool, r.string());
        break;
      }
      case 12: {
        m.subnetSize = r.uint32();
        break;
      }
      case 13: {
        m.vxlanudpport = r.uint32();
        break;
      }
      case 1090: {
        m.formerHeartbeatPeriod = readDuration(r, readEnd(r));
        break;
      }
      case 1091: {
        m.encryptsPublicTraffic = r.bool();
        break;
      }
      case 1092: {
        m.hostUsernsServiceIds = withElement(m.hostUsernsServiceIds, r.string());
        break;
      }
      case 1093: {
        m.logErasures = withElement(m.logErasures, readLogErasure(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Cluster = /* @__PURE__ */ messageType('docker.swarmkit.v1.Cluster', createCluster, writeCluster, readCluster);

export function createLogErasure(init) {
  return { id: '', service: '', requestedAtMs: 0, serviceId: '', ...init };
}
export function writeLogErasure(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.service !== '') w.uint32(18).string(m.service);
  if (m.requestedAtMs !== 0) writeUint64(w.uint32(24), m.requestedAtMs);
  if (m.serviceId !== '') w.uint32(34).string(m.serviceId);
  return w;
}
export function readLogErasure(r, end) {
  const m = createLogErasure();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.service = r.string();
        break;
      }
      case 3: {
        m.requestedAtMs = readUint64(r);
        break;
      }
      case 4: {
        m.serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogErasure = /* @__PURE__ */ messageType('docker.swarmkit.v1.LogErasure', createLogErasure, writeLogErasure, readLogErasure);

export function createSecret(init) {
  return { id: '', meta: undefined, spec: undefined, internal: false, copyId: '', ...init };
}
export function writeSecret(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeSecretSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.internal !== false) w.uint32(32).bool(m.internal);
  if (m.copyId !== '') w.uint32(9682).string(m.copyId);
  return w;
}
export function readSecret(r, end) {
  const m = createSecret();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readSecretSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.internal = r.bool();
        break;
      }
      case 1210: {
        m.copyId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Secret = /* @__PURE__ */ messageType('docker.swarmkit.v1.Secret', createSecret, writeSecret, readSecret);

export function createConfig(init) {
  return { id: '', meta: undefined, spec: undefined, copyId: '', ...init };
}
export function writeConfig(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeConfigSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.copyId !== '') w.uint32(9682).string(m.copyId);
  return w;
}
export function readConfig(r, end) {
  const m = createConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readConfigSpec(r, readEnd(r));
        break;
      }
      case 1210: {
        m.copyId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Config = /* @__PURE__ */ messageType('docker.swarmkit.v1.Config', createConfig, writeConfig, readConfig);

export function createResource(init) {
  return { id: '', meta: undefined, annotations: undefined, kind: '', payload: undefined, ...init };
}
export function writeResource(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(26).fork()).ldelim();
  if (m.kind !== '') w.uint32(34).string(m.kind);
  if (m.payload !== undefined) writeAny(m.payload, w.uint32(42).fork()).ldelim();
  return w;
}
export function readResource(r, end) {
  const m = createResource();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 4: {
        m.kind = r.string();
        break;
      }
      case 5: {
        m.payload = readAny(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Resource = /* @__PURE__ */ messageType('docker.swarmkit.v1.Resource', createResource, writeResource, readResource);

export function createExtension(init) {
  return { id: '', meta: undefined, annotations: undefined, description: '', ...init };
}
export function writeExtension(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(26).fork()).ldelim();
  if (m.description !== '') w.uint32(34).string(m.description);
  return w;
}
export function readExtension(r, end) {
  const m = createExtension();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 4: {
        m.description = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Extension = /* @__PURE__ */ messageType('docker.swarmkit.v1.Extension', createExtension, writeExtension, readExtension);

export function createVolume(init) {
  return { id: '', meta: undefined, spec: undefined, publishStatus: emptyList, volumeInfo: undefined, pendingDelete: false, ...init };
}
export function writeVolume(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.meta !== undefined) writeMeta(m.meta, w.uint32(18).fork()).ldelim();
  if (m.spec !== undefined) writeVolumeSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.publishStatus !== emptyList) for (const v of m.publishStatus) writeVolumePublishStatus(v, w.uint32(34).fork()).ldelim();
  if (m.volumeInfo !== undefined) writeVolumeInfo(m.volumeInfo, w.uint32(42).fork()).ldelim();
  if (m.pendingDelete !== false) w.uint32(48).bool(m.pendingDelete);
  return w;
}
export function readVolume(r, end) {
  const m = createVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.meta = readMeta(r, readEnd(r));
        break;
      }
      case 3: {
        m.spec = readVolumeSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.publishStatus = withElement(m.publishStatus, readVolumePublishStatus(r, readEnd(r)));
        break;
      }
      case 5: {
        m.volumeInfo = readVolumeInfo(r, readEnd(r));
        break;
      }
      case 6: {
        m.pendingDelete = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Volume = /* @__PURE__ */ messageType('docker.swarmkit.v1.Volume', createVolume, writeVolume, readVolume);

export function createClusterSpec(init) {
  return { annotations: undefined, acceptancePolicy: undefined, orchestration: undefined, raft: undefined, dispatcher: undefined, caConfig: undefined, taskDefaults: undefined, encryptionConfig: undefined, ...init };
}
export function writeClusterSpec(m, w) {
  if (m.annotations !== undefined) writeAnnotations(m.annotations, w.uint32(10).fork()).ldelim();
  if (m.acceptancePolicy !== undefined) writeAcceptancePolicy(m.acceptancePolicy, w.uint32(18).fork()).ldelim();
  if (m.orchestration !== undefined) writeOrchestrationConfig(m.orchestration, w.uint32(26).fork()).ldelim();
  if (m.raft !== undefined) writeRaftConfig(m.raft, w.uint32(34).fork()).ldelim();
  if (m.dispatcher !== undefined) writeDispatcherConfig(m.dispatcher, w.uint32(42).fork()).ldelim();
  if (m.caConfig !== undefined) writeCAConfig(m.caConfig, w.uint32(50).fork()).ldelim();
  if (m.taskDefaults !== undefined) writeTaskDefaults(m.taskDefaults, w.uint32(58).fork()).ldelim();
  if (m.encryptionConfig !== undefined) writeEncryptionConfig(m.encryptionConfig, w.uint32(66).fork()).ldelim();
  return w;
}
export function readClusterSpec(r, end) {
  const m = createClusterSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.annotations = readAnnotations(r, readEnd(r));
        break;
      }
      case 2: {
        m.acceptancePolicy = readAcceptancePolicy(r, readEnd(r));
        break;
      }
      case 3: {
        m.orchestration = readOrchestrationConfig(r, readEnd(r));
        break;
      }
      case 4: {
        m.raft = readRaftConfig(r, readEnd(r));
        break;
      }
      case 5: {
        m.dispatcher = readDispatcherConfig(r, readEnd(r));
        break;
      }
      case 6: {
        m.caConfig = readCAConfig(r, readEnd(r));
        break;
      }
      case 7: {
        m.taskDefaults = readTaskDefaults(r, readEnd(r));
        break;
      }
      case 8: {
        m.encryptionConfig = readEncryptionConfig(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ClusterSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.ClusterSpec', createClusterSpec, writeClusterSpec, readClusterSpec);

export function createAssignment(init) {
  return { task: undefined, secret: undefined, config: undefined, volume: undefined, ...init };
}
export function writeAssignment(m, w) {
  if (m.task !== undefined) writeTask(m.task, w.uint32(10).fork()).ldelim();
  if (m.secret !== undefined) writeSecret(m.secret, w.uint32(18).fork()).ldelim();
  if (m.config !== undefined) writeConfig(m.config, w.uint32(26).fork()).ldelim();
  if (m.volume !== undefined) writeVolumeAssignment(m.volume, w.uint32(34).fork()).ldelim();
  return w;
}
export function readAssignment(r, end) {
  const m = createAssignment();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.task = readTask(r, readEnd(r));
        break;
      }
      case 2: {
        m.secret = readSecret(r, readEnd(r));
        break;
      }
      case 3: {
        m.config = readConfig(r, readEnd(r));
        break;
      }
      case 4: {
        m.volume = readVolumeAssignment(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Assignment = /* @__PURE__ */ messageType('docker.swarmkit.v1.Assignment', createAssignment, writeAssignment, readAssignment);

export function createAssignmentChange(init) {
  return { assignment: undefined, action: 0, ...init };
}
export function writeAssignmentChange(m, w) {
  if (m.assignment !== undefined) writeAssignment(m.assignment, w.uint32(10).fork()).ldelim();
  if (m.action !== 0) w.uint32(16).int32(m.action);
  return w;
}
export function readAssignmentChange(r, end) {
  const m = createAssignmentChange();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.assignment = readAssignment(r, readEnd(r));
        break;
      }
      case 2: {
        m.action = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AssignmentChange = /* @__PURE__ */ messageType('docker.swarmkit.v1.AssignmentChange', createAssignmentChange, writeAssignmentChange, readAssignmentChange);

export function createNodeStatus(init) {
  return { state: 0, message: '', addr: '', returnWithin: undefined, shutdownAt: undefined, isRefused: false, ...init };
}
export function writeNodeStatus(m, w) {
  if (m.state !== 0) w.uint32(8).int32(m.state);
  if (m.message !== '') w.uint32(18).string(m.message);
  if (m.addr !== '') w.uint32(26).string(m.addr);
  if (m.returnWithin !== undefined) writeDuration(m.returnWithin, w.uint32(8002).fork()).ldelim();
  if (m.shutdownAt !== undefined) writeTimestamp(m.shutdownAt, w.uint32(8010).fork()).ldelim();
  if (m.isRefused !== false) w.uint32(8016).bool(m.isRefused);
  return w;
}
export function readNodeStatus(r, end) {
  const m = createNodeStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.state = r.int32();
        break;
      }
      case 2: {
        m.message = r.string();
        break;
      }
      case 3: {
        m.addr = r.string();
        break;
      }
      case 1000: {
        m.returnWithin = readDuration(r, readEnd(r));
        break;
      }
      case 1001: {
        m.shutdownAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 1002: {
        m.isRefused = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.NodeStatus', createNodeStatus, writeNodeStatus, readNodeStatus);

export function createUpdateStatus(init) {
  return { state: 0, startedAt: undefined, completedAt: undefined, message: '', completedVersion: 0, reason: undefined, ...init };
}
export function writeUpdateStatus(m, w) {
  if (m.state !== 0) w.uint32(8).int32(m.state);
  if (m.startedAt !== undefined) writeTimestamp(m.startedAt, w.uint32(18).fork()).ldelim();
  if (m.completedAt !== undefined) writeTimestamp(m.completedAt, w.uint32(26).fork()).ldelim();
  if (m.message !== '') w.uint32(34).string(m.message);
  if (m.completedVersion !== 0) writeUint64(w.uint32(8640), m.completedVersion);
  if (m.reason !== undefined) writeUpdateReason(m.reason, w.uint32(13602).fork()).ldelim();
  return w;
}
export function readUpdateStatus(r, end) {
  const m = createUpdateStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.state = r.int32();
        break;
      }
      case 2: {
        m.startedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.completedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.message = r.string();
        break;
      }
      case 1080: {
        m.completedVersion = readUint64(r);
        break;
      }
      case 1700: {
        m.reason = readUpdateReason(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateStatus', createUpdateStatus, writeUpdateStatus, readUpdateStatus);

export function createUpdateReason(init) {
  return { summary: '', failedTaskId: '', hasStoppedFirst: false, wait: '', waitCode: '', ...init };
}
export function writeUpdateReason(m, w) {
  if (m.summary !== '') w.uint32(10).string(m.summary);
  if (m.failedTaskId !== '') w.uint32(18).string(m.failedTaskId);
  if (m.hasStoppedFirst !== false) w.uint32(24).bool(m.hasStoppedFirst);
  if (m.wait !== '') w.uint32(34).string(m.wait);
  if (m.waitCode !== '') w.uint32(42).string(m.waitCode);
  return w;
}
export function readUpdateReason(r, end) {
  const m = createUpdateReason();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.summary = r.string();
        break;
      }
      case 2: {
        m.failedTaskId = r.string();
        break;
      }
      case 3: {
        m.hasStoppedFirst = r.bool();
        break;
      }
      case 4: {
        m.wait = r.string();
        break;
      }
      case 5: {
        m.waitCode = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateReason = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateReason', createUpdateReason, writeUpdateReason, readUpdateReason);

export function createAcceptancePolicy(init) {
  return { policies: emptyList, ...init };
}
export function writeAcceptancePolicy(m, w) {
  if (m.policies !== emptyList) for (const v of m.policies) writeAcceptancePolicyRoleAdmissionPolicy(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readAcceptancePolicy(r, end) {
  const m = createAcceptancePolicy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.policies = withElement(m.policies, readAcceptancePolicyRoleAdmissionPolicy(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AcceptancePolicy = /* @__PURE__ */ messageType('docker.swarmkit.v1.AcceptancePolicy', createAcceptancePolicy, writeAcceptancePolicy, readAcceptancePolicy);

export function createAcceptancePolicyRoleAdmissionPolicy(init) {
  return { role: 0, autoaccept: false, secret: undefined, ...init };
}
export function writeAcceptancePolicyRoleAdmissionPolicy(m, w) {
  if (m.role !== 0) w.uint32(8).int32(m.role);
  if (m.autoaccept !== false) w.uint32(16).bool(m.autoaccept);
  if (m.secret !== undefined) writeAcceptancePolicyRoleAdmissionPolicySecret(m.secret, w.uint32(26).fork()).ldelim();
  return w;
}
export function readAcceptancePolicyRoleAdmissionPolicy(r, end) {
  const m = createAcceptancePolicyRoleAdmissionPolicy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.role = r.int32();
        break;
      }
      case 2: {
        m.autoaccept = r.bool();
        break;
      }
      case 3: {
        m.secret = readAcceptancePolicyRoleAdmissionPolicySecret(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AcceptancePolicyRoleAdmissionPolicy = /* @__PURE__ */ messageType('docker.swarmkit.v1.AcceptancePolicy.RoleAdmissionPolicy', createAcceptancePolicyRoleAdmissionPolicy, writeAcceptancePolicyRoleAdmissionPolicy, readAcceptancePolicyRoleAdmissionPolicy);

export function createAcceptancePolicyRoleAdmissionPolicySecret(init) {
  return { data: emptyBytes, alg: '', ...init };
}
export function writeAcceptancePolicyRoleAdmissionPolicySecret(m, w) {
  if (m.data.length > 0) w.uint32(10).bytes(m.data);
  if (m.alg !== '') w.uint32(18).string(m.alg);
  return w;
}
export function readAcceptancePolicyRoleAdmissionPolicySecret(r, end) {
  const m = createAcceptancePolicyRoleAdmissionPolicySecret();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.data = readBytes(r);
        break;
      }
      case 2: {
        m.alg = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AcceptancePolicyRoleAdmissionPolicySecret = /* @__PURE__ */ messageType('docker.swarmkit.v1.AcceptancePolicy.RoleAdmissionPolicy.Secret', createAcceptancePolicyRoleAdmissionPolicySecret, writeAcceptancePolicyRoleAdmissionPolicySecret, readAcceptancePolicyRoleAdmissionPolicySecret);

export function createCAConfig(init) {
  return { nodeCertExpiry: undefined, externalCas: emptyList, signingCaCert: emptyBytes, signingCaKey: emptyBytes, forceRotate: 0, ...init };
}
export function writeCAConfig(m, w) {
  if (m.nodeCertExpiry !== undefined) writeDuration(m.nodeCertExpiry, w.uint32(10).fork()).ldelim();
  if (m.externalCas !== emptyList) for (const v of m.externalCas) writeExternalCA(v, w.uint32(18).fork()).ldelim();
  if (m.signingCaCert.length > 0) w.uint32(26).bytes(m.signingCaCert);
  if (m.signingCaKey.length > 0) w.uint32(34).bytes(m.signingCaKey);
  if (m.forceRotate !== 0) writeUint64(w.uint32(40), m.forceRotate);
  return w;
}
export function readCAConfig(r, end) {
  const m = createCAConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeCertExpiry = readDuration(r, readEnd(r));
        break;
      }
      case 2: {
        m.externalCas = withElement(m.externalCas, readExternalCA(r, readEnd(r)));
        break;
      }
      case 3: {
        m.signingCaCert = readBytes(r);
        break;
      }
      case 4: {
        m.signingCaKey = readBytes(r);
        break;
      }
      case 5: {
        m.forceRotate = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CAConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.CAConfig', createCAConfig, writeCAConfig, readCAConfig);

export function createOrchestrationConfig(init) {
  return { taskHistoryRetentionLimit: 0, ...init };
}
export function writeOrchestrationConfig(m, w) {
  if (m.taskHistoryRetentionLimit !== 0) writeInt64(w.uint32(8), m.taskHistoryRetentionLimit);
  return w;
}
export function readOrchestrationConfig(r, end) {
  const m = createOrchestrationConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskHistoryRetentionLimit = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const OrchestrationConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.OrchestrationConfig', createOrchestrationConfig, writeOrchestrationConfig, readOrchestrationConfig);

export function createTaskDefaults(init) {
  return { logDriver: undefined, ...init };
}
export function writeTaskDefaults(m, w) {
  if (m.logDriver !== undefined) writeDriver(m.logDriver, w.uint32(10).fork()).ldelim();
  return w;
}
export function readTaskDefaults(r, end) {
  const m = createTaskDefaults();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.logDriver = readDriver(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskDefaults = /* @__PURE__ */ messageType('docker.swarmkit.v1.TaskDefaults', createTaskDefaults, writeTaskDefaults, readTaskDefaults);

export function createDispatcherConfig(init) {
  return { heartbeatPeriod: undefined, isObeyed: false, ...init };
}
export function writeDispatcherConfig(m, w) {
  if (m.heartbeatPeriod !== undefined) writeDuration(m.heartbeatPeriod, w.uint32(10).fork()).ldelim();
  if (m.isObeyed !== false) w.uint32(8000).bool(m.isObeyed);
  return w;
}
export function readDispatcherConfig(r, end) {
  const m = createDispatcherConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.heartbeatPeriod = readDuration(r, readEnd(r));
        break;
      }
      case 1000: {
        m.isObeyed = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DispatcherConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.DispatcherConfig', createDispatcherConfig, writeDispatcherConfig, readDispatcherConfig);

export function createRaftConfig(init) {
  return { snapshotInterval: 0, keepOldSnapshots: 0, logEntriesForSlowFollowers: 0, heartbeatTick: 0, electionTick: 0, ...init };
}
export function writeRaftConfig(m, w) {
  if (m.snapshotInterval !== 0) writeUint64(w.uint32(8), m.snapshotInterval);
  if (m.keepOldSnapshots !== 0) writeUint64(w.uint32(16), m.keepOldSnapshots);
  if (m.logEntriesForSlowFollowers !== 0) writeUint64(w.uint32(24), m.logEntriesForSlowFollowers);
  if (m.heartbeatTick !== 0) w.uint32(32).uint32(m.heartbeatTick);
  if (m.electionTick !== 0) w.uint32(40).uint32(m.electionTick);
  return w;
}
export function readRaftConfig(r, end) {
  const m = createRaftConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.snapshotInterval = readUint64(r);
        break;
      }
      case 2: {
        m.keepOldSnapshots = readUint64(r);
        break;
      }
      case 3: {
        m.logEntriesForSlowFollowers = readUint64(r);
        break;
      }
      case 4: {
        m.heartbeatTick = r.uint32();
        break;
      }
      case 5: {
        m.electionTick = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RaftConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.RaftConfig', createRaftConfig, writeRaftConfig, readRaftConfig);

export function createEncryptionConfig(init) {
  return { autoLockManagers: false, ...init };
}
export function writeEncryptionConfig(m, w) {
  if (m.autoLockManagers !== false) w.uint32(8).bool(m.autoLockManagers);
  return w;
}
export function readEncryptionConfig(r, end) {
  const m = createEncryptionConfig();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.autoLockManagers = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EncryptionConfig = /* @__PURE__ */ messageType('docker.swarmkit.v1.EncryptionConfig', createEncryptionConfig, writeEncryptionConfig, readEncryptionConfig);

export function createRootCA(init) {
  return { caKey: emptyBytes, caCert: emptyBytes, caCertHash: '', joinTokens: undefined, rootRotation: undefined, lastForcedRotation: 0, ...init };
}
export function writeRootCA(m, w) {
  if (m.caKey.length > 0) w.uint32(10).bytes(m.caKey);
  if (m.caCert.length > 0) w.uint32(18).bytes(m.caCert);
  if (m.caCertHash !== '') w.uint32(26).string(m.caCertHash);
  if (m.joinTokens !== undefined) writeJoinTokens(m.joinTokens, w.uint32(34).fork()).ldelim();
  if (m.rootRotation !== undefined) writeRootRotation(m.rootRotation, w.uint32(42).fork()).ldelim();
  if (m.lastForcedRotation !== 0) writeUint64(w.uint32(48), m.lastForcedRotation);
  return w;
}
export function readRootCA(r, end) {
  const m = createRootCA();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.caKey = readBytes(r);
        break;
      }
      case 2: {
        m.caCert = readBytes(r);
        break;
      }
      case 3: {
        m.caCertHash = r.string();
        break;
      }
      case 4: {
        m.joinTokens = readJoinTokens(r, readEnd(r));
        break;
      }
      case 5: {
        m.rootRotation = readRootRotation(r, readEnd(r));
        break;
      }
      case 6: {
        m.lastForcedRotation = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RootCA = /* @__PURE__ */ messageType('docker.swarmkit.v1.RootCA', createRootCA, writeRootCA, readRootCA);

export function createManagerStatus(init) {
  return { raftId: 0, addr: '', leader: false, reachability: 0, isCatchingUp: false, ...init };
}
export function writeManagerStatus(m, w) {
  if (m.raftId !== 0) writeUint64(w.uint32(8), m.raftId);
  if (m.addr !== '') w.uint32(18).string(m.addr);
  if (m.leader !== false) w.uint32(24).bool(m.leader);
  if (m.reachability !== 0) w.uint32(32).int32(m.reachability);
  if (m.isCatchingUp !== false) w.uint32(8000).bool(m.isCatchingUp);
  return w;
}
export function readManagerStatus(r, end) {
  const m = createManagerStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.raftId = readUint64(r);
        break;
      }
      case 2: {
        m.addr = r.string();
        break;
      }
      case 3: {
        m.leader = r.bool();
        break;
      }
      case 4: {
        m.reachability = r.int32();
        break;
      }
      case 1000: {
        m.isCatchingUp = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ManagerStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.ManagerStatus', createManagerStatus, writeManagerStatus, readManagerStatus);

export function createBlacklistedCertificate(init) {
  return { expiry: undefined, hostname: '', removedAtMs: 0, ...init };
}
export function writeBlacklistedCertificate(m, w) {
  if (m.expiry !== undefined) writeTimestamp(m.expiry, w.uint32(10).fork()).ldelim();
  if (m.hostname !== '') w.uint32(8002).string(m.hostname);
  if (m.removedAtMs !== 0) writeUint64(w.uint32(8008), m.removedAtMs);
  return w;
}
export function readBlacklistedCertificate(r, end) {
  const m = createBlacklistedCertificate();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.expiry = readTimestamp(r, readEnd(r));
        break;
      }
      case 1000: {
        m.hostname = r.string();
        break;
      }
      case 1001: {
        m.removedAtMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BlacklistedCertificate = /* @__PURE__ */ messageType('docker.swarmkit.v1.BlacklistedCertificate', createBlacklistedCertificate, writeBlacklistedCertificate, readBlacklistedCertificate);

export function createJobStatus(init) {
  return { jobIteration: undefined, lastExecution: undefined, schedule: undefined, ...init };
}
export function writeJobStatus(m, w) {
  if (m.jobIteration !== undefined) writeVersion(m.jobIteration, w.uint32(10).fork()).ldelim();
  if (m.lastExecution !== undefined) writeTimestamp(m.lastExecution, w.uint32(18).fork()).ldelim();
  if (m.schedule !== undefined) writeJobSchedule(m.schedule, w.uint32(8002).fork()).ldelim();
  return w;
}
export function readJobStatus(r, end) {
  const m = createJobStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.jobIteration = readVersion(r, readEnd(r));
        break;
      }
      case 2: {
        m.lastExecution = readTimestamp(r, readEnd(r));
        break;
      }
      case 1000: {
        m.schedule = readJobSchedule(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const JobStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.JobStatus', createJobStatus, writeJobStatus, readJobStatus);

export function createJobSchedule(init) {
  return { decidedUntil: undefined, finishedAt: undefined, completedTasks: 0, failedTasks: 0, skippedAt: undefined, skipReason: '', recentSkips: emptyList, succeededAt: undefined, drill: undefined, ...init };
}
export function writeJobSchedule(m, w) {
  if (m.decidedUntil !== undefined) writeTimestamp(m.decidedUntil, w.uint32(10).fork()).ldelim();
  if (m.finishedAt !== undefined) writeTimestamp(m.finishedAt, w.uint32(18).fork()).ldelim();
  if (m.completedTasks !== 0) writeUint64(w.uint32(24), m.completedTasks);
  if (m.failedTasks !== 0) writeUint64(w.uint32(32), m.failedTasks);
  if (m.skippedAt !== undefined) writeTimestamp(m.skippedAt, w.uint32(42).fork()).ldelim();
  if (m.skipReason !== '') w.uint32(50).string(m.skipReason);
  if (m.recentSkips.length > 0) {
    w.uint32(58).fork();
    for (const v of m.recentSkips) w.bool(v);
    w.ldelim();
  }
  if (m.succeededAt !== undefined) writeTimestamp(m.succeededAt, w.uint32(66).fork()).ldelim();
  if (m.drill !== undefined) writeDrillResult(m.drill, w.uint32(74).fork()).ldelim();
  return w;
}
export function readJobSchedule(r, end) {
  const m = createJobSchedule();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.decidedUntil = readTimestamp(r, readEnd(r));
        break;
      }
      case 2: {
        m.finishedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.completedTasks = readUint64(r);
        break;
      }
      case 4: {
        m.failedTasks = readUint64(r);
        break;
      }
      case 5: {
        m.skippedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 6: {
        m.skipReason = r.string();
        break;
      }
      case 7: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.recentSkips = withElement(m.recentSkips, r.bool());
        } else m.recentSkips = withElement(m.recentSkips, r.bool());
        break;
      }
      case 8: {
        m.succeededAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 9: {
        m.drill = readDrillResult(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const JobSchedule = /* @__PURE__ */ messageType('docker.swarmkit.v1.JobSchedule', createJobSchedule, writeJobSchedule, readJobSchedule);

export function createDrillResult(init) {
  return { error: '', restoreMs: 0, dataAgeMs: 0, attempts: 0, stack: '', output: emptyList, ...init };
}
export function writeDrillResult(m, w) {
  if (m.error !== '') w.uint32(10).string(m.error);
  if (m.restoreMs !== 0) writeUint64(w.uint32(16), m.restoreMs);
  if (m.dataAgeMs !== 0) writeUint64(w.uint32(24), m.dataAgeMs);
  if (m.attempts !== 0) w.uint32(32).uint32(m.attempts);
  if (m.stack !== '') w.uint32(42).string(m.stack);
  if (m.output !== emptyList) for (const v of m.output) w.uint32(50).string(v);
  return w;
}
export function readDrillResult(r, end) {
  const m = createDrillResult();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.error = r.string();
        break;
      }
      case 2: {
        m.restoreMs = readUint64(r);
        break;
      }
      case 3: {
        m.dataAgeMs = readUint64(r);
        break;
      }
      case 4: {
        m.attempts = r.uint32();
        break;
      }
      case 5: {
        m.stack = r.string();
        break;
      }
      case 6: {
        m.output = withElement(m.output, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DrillResult = /* @__PURE__ */ messageType('docker.swarmkit.v1.DrillResult', createDrillResult, writeDrillResult, readDrillResult);

export function createVolumePublishStatus(init) {
  return { nodeId: '', state: 0, publishContext: emptyMap, message: '', ...init };
}
export function writeVolumePublishStatus(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.state !== 0) w.uint32(16).int32(m.state);
  if (m.publishContext !== emptyMap) for (const k of globalThis.Object.keys(m.publishContext)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.publishContext[k]);
    w.ldelim();
  }
  if (m.message !== '') w.uint32(42).string(m.message);
  return w;
}
export function readVolumePublishStatus(r, end) {
  const m = createVolumePublishStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.state = r.int32();
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.publishContext = withEntry(m.publishContext, key, value);
        break;
      }
      case 5: {
        m.message = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumePublishStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumePublishStatus', createVolumePublishStatus, writeVolumePublishStatus, readVolumePublishStatus);

export function createVolumeInfo(init) {
  return { capacityBytes: 0, volumeContext: emptyMap, volumeId: '', accessibleTopology: emptyList, ...init };
}
export function writeVolumeInfo(m, w) {
  if (m.capacityBytes !== 0) writeInt64(w.uint32(8), m.capacityBytes);
  if (m.volumeContext !== emptyMap) for (const k of globalThis.Object.keys(m.volumeContext)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.volumeContext[k]);
    w.ldelim();
  }
  if (m.volumeId !== '') w.uint32(26).string(m.volumeId);
  if (m.accessibleTopology !== emptyList) for (const v of m.accessibleTopology) writeTopology(v, w.uint32(34).fork()).ldelim();
  return w;
}
export function readVolumeInfo(r, end) {
  const m = createVolumeInfo();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.capacityBytes = readInt64(r);
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.volumeContext = withEntry(m.volumeContext, key, value);
        break;
      }
      case 3: {
        m.volumeId = r.string();
        break;
      }
      case 4: {
        m.accessibleTopology = withElement(m.accessibleTopology, readTopology(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeInfo = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeInfo', createVolumeInfo, writeVolumeInfo, readVolumeInfo);

export function createVolumeAssignment(init) {
  return { id: '', volumeId: '', driver: undefined, volumeContext: emptyMap, publishContext: emptyMap, accessMode: undefined, secrets: emptyList, ...init };
}
export function writeVolumeAssignment(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.volumeId !== '') w.uint32(18).string(m.volumeId);
  if (m.driver !== undefined) writeDriver(m.driver, w.uint32(26).fork()).ldelim();
  if (m.volumeContext !== emptyMap) for (const k of globalThis.Object.keys(m.volumeContext)) {
    w.uint32(34).fork().uint32(10).string(k);
    w.uint32(18).string(m.volumeContext[k]);
    w.ldelim();
  }
  if (m.publishContext !== emptyMap) for (const k of globalThis.Object.keys(m.publishContext)) {
    w.uint32(42).fork().uint32(10).string(k);
    w.uint32(18).string(m.publishContext[k]);
    w.ldelim();
  }
  if (m.accessMode !== undefined) writeVolumeAccessMode(m.accessMode, w.uint32(50).fork()).ldelim();
  if (m.secrets !== emptyList) for (const v of m.secrets) writeVolumeSecret(v, w.uint32(58).fork()).ldelim();
  return w;
}
export function readVolumeAssignment(r, end) {
  const m = createVolumeAssignment();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.volumeId = r.string();
        break;
      }
      case 3: {
        m.driver = readDriver(r, readEnd(r));
        break;
      }
      case 4: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.volumeContext = withEntry(m.volumeContext, key, value);
        break;
      }
      case 5: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.publishContext = withEntry(m.publishContext, key, value);
        break;
      }
      case 6: {
        m.accessMode = readVolumeAccessMode(r, readEnd(r));
        break;
      }
      case 7: {
        m.secrets = withElement(m.secrets, readVolumeSecret(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeAssignment = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeAssignment', createVolumeAssignment, writeVolumeAssignment, readVolumeAssignment);

export function createVolumeAttachment(init) {
  return { id: '', source: '', target: '', ...init };
}
export function writeVolumeAttachment(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.source !== '') w.uint32(18).string(m.source);
  if (m.target !== '') w.uint32(26).string(m.target);
  return w;
}
export function readVolumeAttachment(r, end) {
  const m = createVolumeAttachment();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.source = r.string();
        break;
      }
      case 3: {
        m.target = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeAttachment = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeAttachment', createVolumeAttachment, writeVolumeAttachment, readVolumeAttachment);

export function createObject(init) {
  return { node: undefined, service: undefined, network: undefined, task: undefined, cluster: undefined, secret: undefined, resource: undefined, extension: undefined, config: undefined, volume: undefined, ...init };
}
export function writeObject(m, w) {
  if (m.node !== undefined) writeNode(m.node, w.uint32(10).fork()).ldelim();
  if (m.service !== undefined) writeService(m.service, w.uint32(18).fork()).ldelim();
  if (m.network !== undefined) writeNetwork(m.network, w.uint32(26).fork()).ldelim();
  if (m.task !== undefined) writeTask(m.task, w.uint32(34).fork()).ldelim();
  if (m.cluster !== undefined) writeCluster(m.cluster, w.uint32(42).fork()).ldelim();
  if (m.secret !== undefined) writeSecret(m.secret, w.uint32(50).fork()).ldelim();
  if (m.resource !== undefined) writeResource(m.resource, w.uint32(58).fork()).ldelim();
  if (m.extension !== undefined) writeExtension(m.extension, w.uint32(66).fork()).ldelim();
  if (m.config !== undefined) writeConfig(m.config, w.uint32(74).fork()).ldelim();
  if (m.volume !== undefined) writeVolume(m.volume, w.uint32(82).fork()).ldelim();
  return w;
}
export function readObject(r, end) {
  const m = createObject();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.node = readNode(r, readEnd(r));
        break;
      }
      case 2: {
        m.service = readService(r, readEnd(r));
        break;
      }
      case 3: {
        m.network = readNetwork(r, readEnd(r));
        break;
      }
      case 4: {
        m.task = readTask(r, readEnd(r));
        break;
      }
      case 5: {
        m.cluster = readCluster(r, readEnd(r));
        break;
      }
      case 6: {
        m.secret = readSecret(r, readEnd(r));
        break;
      }
      case 7: {
        m.resource = readResource(r, readEnd(r));
        break;
      }
      case 8: {
        m.extension = readExtension(r, readEnd(r));
        break;
      }
      case 9: {
        m.config = readConfig(r, readEnd(r));
        break;
      }
      case 10: {
        m.volume = readVolume(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Object = /* @__PURE__ */ messageType('docker.swarmkit.v1.Object', createObject, writeObject, readObject);

export function createFollowStatus(init) {
  return { image: '', digest: '', foundAt: undefined, failedDigests: emptyList, problem: '', retryAt: undefined, ...init };
}
export function writeFollowStatus(m, w) {
  if (m.image !== '') w.uint32(10).string(m.image);
  if (m.digest !== '') w.uint32(18).string(m.digest);
  if (m.foundAt !== undefined) writeTimestamp(m.foundAt, w.uint32(26).fork()).ldelim();
  if (m.failedDigests !== emptyList) for (const v of m.failedDigests) w.uint32(34).string(v);
  if (m.problem !== '') w.uint32(42).string(m.problem);
  if (m.retryAt !== undefined) writeTimestamp(m.retryAt, w.uint32(50).fork()).ldelim();
  return w;
}
export function readFollowStatus(r, end) {
  const m = createFollowStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.image = r.string();
        break;
      }
      case 2: {
        m.digest = r.string();
        break;
      }
      case 3: {
        m.foundAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.failedDigests = withElement(m.failedDigests, r.string());
        break;
      }
      case 5: {
        m.problem = r.string();
        break;
      }
      case 6: {
        m.retryAt = readTimestamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FollowStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.FollowStatus', createFollowStatus, writeFollowStatus, readFollowStatus);

export function createReleaseStatus(init) {
  return { state: 0, revision: 0, canarySpecVersion: undefined, stableSpecVersion: undefined, stableRevision: 0, step: 0, percent: 0, stepStartedAt: undefined, message: '', previewToken: '', verdict: undefined, isSideBySide: false, oldestSpecVersion: undefined, abortSpecVersion: undefined, stepVersion: undefined, ...init };
}
export function writeReleaseStatus(m, w) {
  if (m.state !== 0) w.uint32(8).int32(m.state);
  if (m.revision !== 0) writeUint64(w.uint32(16), m.revision);
  if (m.canarySpecVersion !== undefined) writeVersion(m.canarySpecVersion, w.uint32(26).fork()).ldelim();
  if (m.stableSpecVersion !== undefined) writeVersion(m.stableSpecVersion, w.uint32(34).fork()).ldelim();
  if (m.stableRevision !== 0) writeUint64(w.uint32(40), m.stableRevision);
  if (m.step !== 0) w.uint32(48).uint32(m.step);
  if (m.percent !== 0) w.uint32(56).uint32(m.percent);
  if (m.stepStartedAt !== undefined) writeTimestamp(m.stepStartedAt, w.uint32(66).fork()).ldelim();
  if (m.message !== '') w.uint32(74).string(m.message);
  if (m.previewToken !== '') w.uint32(82).string(m.previewToken);
  if (m.verdict !== undefined) writeReleaseVerdict(m.verdict, w.uint32(90).fork()).ldelim();
  if (m.isSideBySide !== false) w.uint32(96).bool(m.isSideBySide);
  if (m.oldestSpecVersion !== undefined) writeVersion(m.oldestSpecVersion, w.uint32(106).fork()).ldelim();
  if (m.abortSpecVersion !== undefined) writeVersion(m.abortSpecVersion, w.uint32(114).fork()).ldelim();
  if (m.stepVersion !== undefined) writeVersion(m.stepVersion, w.uint32(122).fork()).ldelim();
  return w;
}
export function readReleaseStatus(r, end) {
  const m = createReleaseStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.state = r.int32();
        break;
      }
      case 2: {
        m.revision = readUint64(r);
        break;
      }
      case 3: {
        m.canarySpecVersion = readVersion(r, readEnd(r));
        break;
      }
      case 4: {
        m.stableSpecVersion = readVersion(r, readEnd(r));
        break;
      }
      case 5: {
        m.stableRevision = readUint64(r);
        break;
      }
      case 6: {
        m.step = r.uint32();
        break;
      }
      case 7: {
        m.percent = r.uint32();
        break;
      }
      case 8: {
        m.stepStartedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 9: {
        m.message = r.string();
        break;
      }
      case 10: {
        m.previewToken = r.string();
        break;
      }
      case 11: {
        m.verdict = readReleaseVerdict(r, readEnd(r));
        break;
      }
      case 12: {
        m.isSideBySide = r.bool();
        break;
      }
      case 13: {
        m.oldestSpecVersion = readVersion(r, readEnd(r));
        break;
      }
      case 14: {
        m.abortSpecVersion = readVersion(r, readEnd(r));
        break;
      }
      case 15: {
        m.stepVersion = readVersion(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReleaseStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.ReleaseStatus', createReleaseStatus, writeReleaseStatus, readReleaseStatus);

export function createReleaseVerdict(init) {
  return { result: 0, step: 0, message: '', canary: undefined, stable: undefined, isSuspect: false, ...init };
}
export function writeReleaseVerdict(m, w) {
  if (m.result !== 0) w.uint32(8).int32(m.result);
  if (m.step !== 0) w.uint32(16).uint32(m.step);
  if (m.message !== '') w.uint32(26).string(m.message);
  if (m.canary !== undefined) writeReleaseFigures(m.canary, w.uint32(34).fork()).ldelim();
  if (m.stable !== undefined) writeReleaseFigures(m.stable, w.uint32(42).fork()).ldelim();
  if (m.isSuspect !== false) w.uint32(48).bool(m.isSuspect);
  return w;
}
export function readReleaseVerdict(r, end) {
  const m = createReleaseVerdict();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.result = r.int32();
        break;
      }
      case 2: {
        m.step = r.uint32();
        break;
      }
      case 3: {
        m.message = r.string();
        break;
      }
      case 4: {
        m.canary = readReleaseFigures(r, readEnd(r));
        break;
      }
      case 5: {
        m.stable = readReleaseFigures(r, readEnd(r));
        break;
      }
      case 6: {
        m.isSuspect = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReleaseVerdict = /* @__PURE__ */ messageType('docker.swarmkit.v1.ReleaseVerdict', createReleaseVerdict, writeReleaseVerdict, readReleaseVerdict);

export function createReleaseFigures(init) {
  return { requests: 0, errors: 0, meanLatencyMs: 0, unanswered: 0, ...init };
}
export function writeReleaseFigures(m, w) {
  if (m.requests !== 0) writeUint64(w.uint32(8), m.requests);
  if (m.errors !== 0) writeUint64(w.uint32(16), m.errors);
  if (m.meanLatencyMs !== 0) w.uint32(25).double(m.meanLatencyMs);
  if (m.unanswered !== 0) writeUint64(w.uint32(32), m.unanswered);
  return w;
}
export function readReleaseFigures(r, end) {
  const m = createReleaseFigures();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.requests = readUint64(r);
        break;
      }
      case 2: {
        m.errors = readUint64(r);
        break;
      }
      case 3: {
        m.meanLatencyMs = r.double();
        break;
      }
      case 4: {
        m.unanswered = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReleaseFigures = /* @__PURE__ */ messageType('docker.swarmkit.v1.ReleaseFigures', createReleaseFigures, writeReleaseFigures, readReleaseFigures);

export function createAutoscaleStatus(init) {
  return { replicas: 0, scaledAt: undefined, reason: '', problem: '', ...init };
}
export function writeAutoscaleStatus(m, w) {
  if (m.replicas !== 0) writeUint64(w.uint32(8), m.replicas);
  if (m.scaledAt !== undefined) writeTimestamp(m.scaledAt, w.uint32(18).fork()).ldelim();
  if (m.reason !== '') w.uint32(26).string(m.reason);
  if (m.problem !== '') w.uint32(34).string(m.problem);
  return w;
}
export function readAutoscaleStatus(r, end) {
  const m = createAutoscaleStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.replicas = readUint64(r);
        break;
      }
      case 2: {
        m.scaledAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.reason = r.string();
        break;
      }
      case 4: {
        m.problem = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AutoscaleStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.AutoscaleStatus', createAutoscaleStatus, writeAutoscaleStatus, readAutoscaleStatus);

export function createRebalanceStatus(init) {
  return { state: 0, automatic: false, parallelism: 0, startedAt: undefined, finishedAt: undefined, moves: emptyList, moved: 0, movedAt: undefined, failures: emptyList, message: '', ...init };
}
export function writeRebalanceStatus(m, w) {
  if (m.state !== 0) w.uint32(8).int32(m.state);
  if (m.automatic !== false) w.uint32(16).bool(m.automatic);
  if (m.parallelism !== 0) w.uint32(24).uint32(m.parallelism);
  if (m.startedAt !== undefined) writeTimestamp(m.startedAt, w.uint32(34).fork()).ldelim();
  if (m.finishedAt !== undefined) writeTimestamp(m.finishedAt, w.uint32(42).fork()).ldelim();
  if (m.moves !== emptyList) for (const v of m.moves) writeTaskMove(v, w.uint32(50).fork()).ldelim();
  if (m.moved !== 0) w.uint32(56).uint32(m.moved);
  if (m.movedAt !== undefined) writeTimestamp(m.movedAt, w.uint32(66).fork()).ldelim();
  if (m.failures !== emptyList) for (const v of m.failures) writeTaskMove(v, w.uint32(74).fork()).ldelim();
  if (m.message !== '') w.uint32(82).string(m.message);
  return w;
}
export function readRebalanceStatus(r, end) {
  const m = createRebalanceStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.state = r.int32();
        break;
      }
      case 2: {
        m.automatic = r.bool();
        break;
      }
      case 3: {
        m.parallelism = r.uint32();
        break;
      }
      case 4: {
        m.startedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 5: {
        m.finishedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 6: {
        m.moves = withElement(m.moves, readTaskMove(r, readEnd(r)));
        break;
      }
      case 7: {
        m.moved = r.uint32();
        break;
      }
      case 8: {
        m.movedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 9: {
        m.failures = withElement(m.failures, readTaskMove(r, readEnd(r)));
        break;
      }
      case 10: {
        m.message = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RebalanceStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.RebalanceStatus', createRebalanceStatus, writeRebalanceStatus, readRebalanceStatus);

export function createTaskMove(init) {
  return { taskId: '', slot: 0, fromNodeId: '', toNodeId: '', err: '', ...init };
}
export function writeTaskMove(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.slot !== 0) writeUint64(w.uint32(16), m.slot);
  if (m.fromNodeId !== '') w.uint32(26).string(m.fromNodeId);
  if (m.toNodeId !== '') w.uint32(34).string(m.toNodeId);
  if (m.err !== '') w.uint32(42).string(m.err);
  return w;
}
export function readTaskMove(r, end) {
  const m = createTaskMove();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.slot = readUint64(r);
        break;
      }
      case 3: {
        m.fromNodeId = r.string();
        break;
      }
      case 4: {
        m.toNodeId = r.string();
        break;
      }
      case 5: {
        m.err = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskMove = /* @__PURE__ */ messageType('docker.swarmkit.v1.TaskMove', createTaskMove, writeTaskMove, readTaskMove);

export function createRebalanceServiceRequest(init) {
  return { serviceId: '', parallelism: 0, cancel: false, ...init };
}
export function writeRebalanceServiceRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.parallelism !== 0) writeUint64(w.uint32(16), m.parallelism);
  if (m.cancel !== false) w.uint32(24).bool(m.cancel);
  return w;
}
export function readRebalanceServiceRequest(r, end) {
  const m = createRebalanceServiceRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.parallelism = readUint64(r);
        break;
      }
      case 3: {
        m.cancel = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RebalanceServiceRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RebalanceServiceRequest', createRebalanceServiceRequest, writeRebalanceServiceRequest, readRebalanceServiceRequest);

export function createRebalanceServiceResponse(init) {
  return { status: undefined, ...init };
}
export function writeRebalanceServiceResponse(m, w) {
  if (m.status !== undefined) writeRebalanceStatus(m.status, w.uint32(10).fork()).ldelim();
  return w;
}
export function readRebalanceServiceResponse(r, end) {
  const m = createRebalanceServiceResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.status = readRebalanceStatus(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RebalanceServiceResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RebalanceServiceResponse', createRebalanceServiceResponse, writeRebalanceServiceResponse, readRebalanceServiceResponse);

export function createGetRebalancePlanRequest(init) {
  return { serviceId: '', ...init };
}
export function writeGetRebalancePlanRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  return w;
}
export function readGetRebalancePlanRequest(r, end) {
  const m = createGetRebalancePlanRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetRebalancePlanRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetRebalancePlanRequest', createGetRebalancePlanRequest, writeGetRebalancePlanRequest, readGetRebalancePlanRequest);

export function createGetRebalancePlanResponse(init) {
  return { moves: emptyList, truncated: false, ...init };
}
export function writeGetRebalancePlanResponse(m, w) {
  if (m.moves !== emptyList) for (const v of m.moves) writeTaskMove(v, w.uint32(10).fork()).ldelim();
  if (m.truncated !== false) w.uint32(16).bool(m.truncated);
  return w;
}
export function readGetRebalancePlanResponse(r, end) {
  const m = createGetRebalancePlanResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.moves = withElement(m.moves, readTaskMove(r, readEnd(r)));
        break;
      }
      case 2: {
        m.truncated = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetRebalancePlanResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetRebalancePlanResponse', createGetRebalancePlanResponse, writeGetRebalancePlanResponse, readGetRebalancePlanResponse);

export function createReplicaVolumes(init) {
  return { serviceName: '', replica: '', places: emptyList, formerTaskIds: emptyList, lastReset: undefined, ...init };
}
export function writeReplicaVolumes(m, w) {
  if (m.serviceName !== '') w.uint32(10).string(m.serviceName);
  if (m.replica !== '') w.uint32(18).string(m.replica);
  if (m.places !== emptyList) for (const v of m.places) writeVolumePlace(v, w.uint32(26).fork()).ldelim();
  if (m.formerTaskIds !== emptyList) for (const v of m.formerTaskIds) w.uint32(50).string(v);
  if (m.lastReset !== undefined) writeVolumeReset(m.lastReset, w.uint32(58).fork()).ldelim();
  return w;
}
export function readReplicaVolumes(r, end) {
  const m = createReplicaVolumes();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceName = r.string();
        break;
      }
      case 2: {
        m.replica = r.string();
        break;
      }
      case 3: {
        m.places = withElement(m.places, readVolumePlace(r, readEnd(r)));
        break;
      }
      case 6: {
        m.formerTaskIds = withElement(m.formerTaskIds, r.string());
        break;
      }
      case 7: {
        m.lastReset = readVolumeReset(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReplicaVolumes = /* @__PURE__ */ messageType('docker.swarmkit.v1.ReplicaVolumes', createReplicaVolumes, writeReplicaVolumes, readReplicaVolumes);

export function createVolumePlace(init) {
  return { name: '', nodeId: '', hostname: '', state: 0, taskId: '', createdAt: undefined, outdatedRemoval: undefined, createdMs: 0, folderKind: '', ...init };
}
export function writeVolumePlace(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.nodeId !== '') w.uint32(18).string(m.nodeId);
  if (m.hostname !== '') w.uint32(26).string(m.hostname);
  if (m.state !== 0) w.uint32(32).int32(m.state);
  if (m.taskId !== '') w.uint32(42).string(m.taskId);
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(50).fork()).ldelim();
  if (m.outdatedRemoval !== undefined) writeTimestamp(m.outdatedRemoval, w.uint32(58).fork()).ldelim();
  if (m.createdMs !== 0) w.uint32(8800).uint32(m.createdMs);
  if (m.folderKind !== '') w.uint32(15282).string(m.folderKind);
  return w;
}
export function readVolumePlace(r, end) {
  const m = createVolumePlace();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.nodeId = r.string();
        break;
      }
      case 3: {
        m.hostname = r.string();
        break;
      }
      case 4: {
        m.state = r.int32();
        break;
      }
      case 5: {
        m.taskId = r.string();
        break;
      }
      case 6: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 7: {
        m.outdatedRemoval = readTimestamp(r, readEnd(r));
        break;
      }
      case 1100: {
        m.createdMs = r.uint32();
        break;
      }
      case 1910: {
        m.folderKind = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumePlace = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumePlace', createVolumePlace, writeVolumePlace, readVolumePlace);

export function createVolumeReset(init) {
  return { taskId: '', volume: '', message: '', ...init };
}
export function writeVolumeReset(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.volume !== '') w.uint32(18).string(m.volume);
  if (m.message !== '') w.uint32(26).string(m.message);
  return w;
}
export function readVolumeReset(r, end) {
  const m = createVolumeReset();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.volume = r.string();
        break;
      }
      case 3: {
        m.message = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeReset = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeReset', createVolumeReset, writeVolumeReset, readVolumeReset);

export function createTaskVolumes(init) {
  return { expected: emptyList, unapproved: emptyList, note: '', mayLeave: false, shares: emptyList, ...init };
}
export function writeTaskVolumes(m, w) {
  if (m.expected !== emptyList) for (const v of m.expected) w.uint32(10).string(v);
  if (m.unapproved !== emptyList) for (const v of m.unapproved) w.uint32(18).string(v);
  if (m.note !== '') w.uint32(26).string(m.note);
  if (m.mayLeave !== false) w.uint32(8800).bool(m.mayLeave);
  if (m.shares !== emptyList) for (const v of m.shares) w.uint32(15282).string(v);
  return w;
}
export function readTaskVolumes(r, end) {
  const m = createTaskVolumes();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.expected = withElement(m.expected, r.string());
        break;
      }
      case 2: {
        m.unapproved = withElement(m.unapproved, r.string());
        break;
      }
      case 3: {
        m.note = r.string();
        break;
      }
      case 1100: {
        m.mayLeave = r.bool();
        break;
      }
      case 1910: {
        m.shares = withElement(m.shares, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskVolumes = /* @__PURE__ */ messageType('docker.swarmkit.v1.TaskVolumes', createTaskVolumes, writeTaskVolumes, readTaskVolumes);

export function createUseVolumeRequest(init) {
  return { name: '', node: '', fromNode: '', ...init };
}
export function writeUseVolumeRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.node !== '') w.uint32(18).string(m.node);
  if (m.fromNode !== '') w.uint32(26).string(m.fromNode);
  return w;
}
export function readUseVolumeRequest(r, end) {
  const m = createUseVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.node = r.string();
        break;
      }
      case 3: {
        m.fromNode = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UseVolumeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UseVolumeRequest', createUseVolumeRequest, writeUseVolumeRequest, readUseVolumeRequest);

export function createAbandonVolumeRequest(init) {
  return { name: '', fromNode: '', onlyUnwritten: false, ...init };
}
export function writeAbandonVolumeRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.fromNode !== '') w.uint32(18).string(m.fromNode);
  if (m.onlyUnwritten !== false) w.uint32(24).bool(m.onlyUnwritten);
  return w;
}
export function readAbandonVolumeRequest(r, end) {
  const m = createAbandonVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.fromNode = r.string();
        break;
      }
      case 3: {
        m.onlyUnwritten = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AbandonVolumeRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.AbandonVolumeRequest', createAbandonVolumeRequest, writeAbandonVolumeRequest, readAbandonVolumeRequest);

export function createLeftVolumes(init) {
  return { replicas: emptyList, names: emptyList, hostname: '', ...init };
}
export function writeLeftVolumes(m, w) {
  if (m.replicas !== emptyList) for (const v of m.replicas) w.uint32(10).string(v);
  if (m.names !== emptyList) for (const v of m.names) w.uint32(18).string(v);
  if (m.hostname !== '') w.uint32(26).string(m.hostname);
  return w;
}
export function readLeftVolumes(r, end) {
  const m = createLeftVolumes();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.replicas = withElement(m.replicas, r.string());
        break;
      }
      case 2: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 3: {
        m.hostname = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LeftVolumes = /* @__PURE__ */ messageType('docker.swarmkit.v1.LeftVolumes', createLeftVolumes, writeLeftVolumes, readLeftVolumes);

export function createUnapprovedVolumes(init) {
  return { sources: emptyList, ...init };
}
export function writeUnapprovedVolumes(m, w) {
  if (m.sources !== emptyList) for (const v of m.sources) w.uint32(10).string(v);
  return w;
}
export function readUnapprovedVolumes(r, end) {
  const m = createUnapprovedVolumes();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sources = withElement(m.sources, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UnapprovedVolumes = /* @__PURE__ */ messageType('docker.swarmkit.v1.UnapprovedVolumes', createUnapprovedVolumes, writeUnapprovedVolumes, readUnapprovedVolumes);

export function createAcceptedDiscard(init) {
  return { path: '', actor: '', at: undefined, repository: '', formerContainer: '', endVersion: 0, firstVersion: 0, taskIds: emptyList, ...init };
}
export function writeAcceptedDiscard(m, w) {
  if (m.path !== '') w.uint32(10).string(m.path);
  if (m.actor !== '') w.uint32(18).string(m.actor);
  if (m.at !== undefined) writeTimestamp(m.at, w.uint32(26).fork()).ldelim();
  if (m.repository !== '') w.uint32(34).string(m.repository);
  if (m.formerContainer !== '') w.uint32(42).string(m.formerContainer);
  if (m.endVersion !== 0) writeUint64(w.uint32(48), m.endVersion);
  if (m.firstVersion !== 0) writeUint64(w.uint32(56), m.firstVersion);
  if (m.taskIds !== emptyList) for (const v of m.taskIds) w.uint32(66).string(v);
  return w;
}
export function readAcceptedDiscard(r, end) {
  const m = createAcceptedDiscard();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.path = r.string();
        break;
      }
      case 2: {
        m.actor = r.string();
        break;
      }
      case 3: {
        m.at = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.repository = r.string();
        break;
      }
      case 5: {
        m.formerContainer = r.string();
        break;
      }
      case 6: {
        m.endVersion = readUint64(r);
        break;
      }
      case 7: {
        m.firstVersion = readUint64(r);
        break;
      }
      case 8: {
        m.taskIds = withElement(m.taskIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AcceptedDiscard = /* @__PURE__ */ messageType('docker.swarmkit.v1.AcceptedDiscard', createAcceptedDiscard, writeAcceptedDiscard, readAcceptedDiscard);

export function createAcceptedDiscards(init) {
  return { consents: emptyList, ...init };
}
export function writeAcceptedDiscards(m, w) {
  if (m.consents !== emptyList) for (const v of m.consents) writeAcceptedDiscard(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readAcceptedDiscards(r, end) {
  const m = createAcceptedDiscards();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.consents = withElement(m.consents, readAcceptedDiscard(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AcceptedDiscards = /* @__PURE__ */ messageType('docker.swarmkit.v1.AcceptedDiscards', createAcceptedDiscards, writeAcceptedDiscards, readAcceptedDiscards);

export function createAcceptDiscardsRequest(init) {
  return { serviceId: '', paths: emptyList, taskIds: emptyList, ...init };
}
export function writeAcceptDiscardsRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.paths !== emptyList) for (const v of m.paths) w.uint32(18).string(v);
  if (m.taskIds !== emptyList) for (const v of m.taskIds) w.uint32(26).string(v);
  return w;
}
export function readAcceptDiscardsRequest(r, end) {
  const m = createAcceptDiscardsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.paths = withElement(m.paths, r.string());
        break;
      }
      case 3: {
        m.taskIds = withElement(m.taskIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AcceptDiscardsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.AcceptDiscardsRequest', createAcceptDiscardsRequest, writeAcceptDiscardsRequest, readAcceptDiscardsRequest);

export function createVolumeRights(init) {
  return { shared: emptyList, keepsSpec: false, ...init };
}
export function writeVolumeRights(m, w) {
  if (m.shared !== emptyList) for (const v of m.shared) w.uint32(10).string(v);
  if (m.keepsSpec !== false) w.uint32(16).bool(m.keepsSpec);
  return w;
}
export function readVolumeRights(r, end) {
  const m = createVolumeRights();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.shared = withElement(m.shared, r.string());
        break;
      }
      case 2: {
        m.keepsSpec = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeRights = /* @__PURE__ */ messageType('docker.swarmkit.v1.VolumeRights', createVolumeRights, writeVolumeRights, readVolumeRights);

export function createHostCertificate(init) {
  return { host: '', issuer: 0, chain: '', key: '', notBefore: undefined, notAfter: undefined, error: '', challenge: undefined, source: '', unroutedAt: undefined, acme: undefined, renewal: undefined, move: undefined, ...init };
}
export function writeHostCertificate(m, w) {
  if (m.host !== '') w.uint32(10).string(m.host);
  if (m.issuer !== 0) w.uint32(16).int32(m.issuer);
  if (m.chain !== '') w.uint32(26).string(m.chain);
  if (m.key !== '') w.uint32(34).string(m.key);
  if (m.notBefore !== undefined) writeTimestamp(m.notBefore, w.uint32(42).fork()).ldelim();
  if (m.notAfter !== undefined) writeTimestamp(m.notAfter, w.uint32(50).fork()).ldelim();
  if (m.error !== '') w.uint32(58).string(m.error);
  if (m.challenge !== undefined) writeHttpChallenge(m.challenge, w.uint32(66).fork()).ldelim();
  if (m.source !== '') w.uint32(74).string(m.source);
  if (m.unroutedAt !== undefined) writeTimestamp(m.unroutedAt, w.uint32(82).fork()).ldelim();
  if (m.acme !== undefined) writeAcmeProgress(m.acme, w.uint32(90).fork()).ldelim();
  if (m.renewal !== undefined) writeRenewal(m.renewal, w.uint32(98).fork()).ldelim();
  if (m.move !== undefined) writeHostMove(m.move, w.uint32(106).fork()).ldelim();
  return w;
}
export function readHostCertificate(r, end) {
  const m = createHostCertificate();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.host = r.string();
        break;
      }
      case 2: {
        m.issuer = r.int32();
        break;
      }
      case 3: {
        m.chain = r.string();
        break;
      }
      case 4: {
        m.key = r.string();
        break;
      }
      case 5: {
        m.notBefore = readTimestamp(r, readEnd(r));
        break;
      }
      case 6: {
        m.notAfter = readTimestamp(r, readEnd(r));
        break;
      }
      case 7: {
        m.error = r.string();
        break;
      }
      case 8: {
        m.challenge = readHttpChallenge(r, readEnd(r));
        break;
      }
      case 9: {
        m.source = r.string();
        break;
      }
      case 10: {
        m.unroutedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 11: {
        m.acme = readAcmeProgress(r, readEnd(r));
        break;
      }
      case 12: {
        m.renewal = readRenewal(r, readEnd(r));
        break;
      }
      case 13: {
        m.move = readHostMove(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HostCertificate = /* @__PURE__ */ messageType('docker.swarmkit.v1.HostCertificate', createHostCertificate, writeHostCertificate, readHostCertificate);

export function createHostMove(init) {
  return { paths: emptyList, ...init };
}
export function writeHostMove(m, w) {
  if (m.paths !== emptyList) for (const v of m.paths) w.uint32(10).string(v);
  return w;
}
export function readHostMove(r, end) {
  const m = createHostMove();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.paths = withElement(m.paths, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HostMove = /* @__PURE__ */ messageType('docker.swarmkit.v1.HostMove', createHostMove, writeHostMove, readHostMove);

export function createAcmeProgress(init) {
  return { settingsDigest: '', failures: 0, retryAt: undefined, limitedBy: '', order: undefined, record: undefined, unreachableAt: undefined, ...init };
}
export function writeAcmeProgress(m, w) {
  if (m.settingsDigest !== '') w.uint32(10).string(m.settingsDigest);
  if (m.failures !== 0) w.uint32(16).uint32(m.failures);
  if (m.retryAt !== undefined) writeTimestamp(m.retryAt, w.uint32(26).fork()).ldelim();
  if (m.limitedBy !== '') w.uint32(34).string(m.limitedBy);
  if (m.order !== undefined) writeAcmeOrder(m.order, w.uint32(42).fork()).ldelim();
  if (m.record !== undefined) writeDnsChallenge(m.record, w.uint32(50).fork()).ldelim();
  if (m.unreachableAt !== undefined) writeTimestamp(m.unreachableAt, w.uint32(58).fork()).ldelim();
  return w;
}
export function readAcmeProgress(r, end) {
  const m = createAcmeProgress();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.settingsDigest = r.string();
        break;
      }
      case 2: {
        m.failures = r.uint32();
        break;
      }
      case 3: {
        m.retryAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 4: {
        m.limitedBy = r.string();
        break;
      }
      case 5: {
        m.order = readAcmeOrder(r, readEnd(r));
        break;
      }
      case 6: {
        m.record = readDnsChallenge(r, readEnd(r));
        break;
      }
      case 7: {
        m.unreachableAt = readTimestamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AcmeProgress = /* @__PURE__ */ messageType('docker.swarmkit.v1.AcmeProgress', createAcmeProgress, writeAcmeProgress, readAcmeProgress);

export function createAcmeOrder(init) {
  return { url: '', key: '', accountUrl: '', ...init };
}
export function writeAcmeOrder(m, w) {
  if (m.url !== '') w.uint32(10).string(m.url);
  if (m.key !== '') w.uint32(18).string(m.key);
  if (m.accountUrl !== '') w.uint32(26).string(m.accountUrl);
  return w;
}
export function readAcmeOrder(r, end) {
  const m = createAcmeOrder();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.url = r.string();
        break;
      }
      case 2: {
        m.key = r.string();
        break;
      }
      case 3: {
        m.accountUrl = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AcmeOrder = /* @__PURE__ */ messageType('docker.swarmkit.v1.AcmeOrder', createAcmeOrder, writeAcmeOrder, readAcmeOrder);

export function createDnsChallenge(init) {
  return { name: '', value: '', ...init };
}
export function writeDnsChallenge(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.value !== '') w.uint32(18).string(m.value);
  return w;
}
export function readDnsChallenge(r, end) {
  const m = createDnsChallenge();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.value = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DnsChallenge = /* @__PURE__ */ messageType('docker.swarmkit.v1.DnsChallenge', createDnsChallenge, writeDnsChallenge, readDnsChallenge);

export function createRenewal(init) {
  return { dueAt: undefined, askAt: undefined, ...init };
}
export function writeRenewal(m, w) {
  if (m.dueAt !== undefined) writeTimestamp(m.dueAt, w.uint32(10).fork()).ldelim();
  if (m.askAt !== undefined) writeTimestamp(m.askAt, w.uint32(18).fork()).ldelim();
  return w;
}
export function readRenewal(r, end) {
  const m = createRenewal();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.dueAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 2: {
        m.askAt = readTimestamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Renewal = /* @__PURE__ */ messageType('docker.swarmkit.v1.Renewal', createRenewal, writeRenewal, readRenewal);

export function createAcmeAccount(init) {
  return { directory: '', key: '', url: '', email: '', ...init };
}
export function writeAcmeAccount(m, w) {
  if (m.directory !== '') w.uint32(10).string(m.directory);
  if (m.key !== '') w.uint32(18).string(m.key);
  if (m.url !== '') w.uint32(26).string(m.url);
  if (m.email !== '') w.uint32(34).string(m.email);
  return w;
}
export function readAcmeAccount(r, end) {
  const m = createAcmeAccount();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.directory = r.string();
        break;
      }
      case 2: {
        m.key = r.string();
        break;
      }
      case 3: {
        m.url = r.string();
        break;
      }
      case 4: {
        m.email = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AcmeAccount = /* @__PURE__ */ messageType('docker.swarmkit.v1.AcmeAccount', createAcmeAccount, writeAcmeAccount, readAcmeAccount);

export function createRouteAuthority(init) {
  return { certPem: '', keyPem: '', ...init };
}
export function writeRouteAuthority(m, w) {
  if (m.certPem !== '') w.uint32(10).string(m.certPem);
  if (m.keyPem !== '') w.uint32(18).string(m.keyPem);
  return w;
}
export function readRouteAuthority(r, end) {
  const m = createRouteAuthority();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.certPem = r.string();
        break;
      }
      case 2: {
        m.keyPem = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RouteAuthority = /* @__PURE__ */ messageType('docker.swarmkit.v1.RouteAuthority', createRouteAuthority, writeRouteAuthority, readRouteAuthority);

export function createHttpChallenge(init) {
  return { token: '', answer: '', ...init };
}
export function writeHttpChallenge(m, w) {
  if (m.token !== '') w.uint32(10).string(m.token);
  if (m.answer !== '') w.uint32(18).string(m.answer);
  return w;
}
export function readHttpChallenge(r, end) {
  const m = createHttpChallenge();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.token = r.string();
        break;
      }
      case 2: {
        m.answer = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HttpChallenge = /* @__PURE__ */ messageType('docker.swarmkit.v1.HttpChallenge', createHttpChallenge, writeHttpChallenge, readHttpChallenge);

export function createListRoutesRequest(init) {
  return { ...init };
}
export function writeListRoutesRequest(m, w) {
  return w;
}
export function readListRoutesRequest(r, end) {
  const m = createListRoutesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListRoutesRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListRoutesRequest', createListRoutesRequest, writeListRoutesRequest, readListRoutesRequest);

export function createListRoutesResponse(init) {
  return { routes: emptyList, nodes: emptyList, ...init };
}
export function writeListRoutesResponse(m, w) {
  if (m.routes !== emptyList) for (const v of m.routes) writeRouteStatus(v, w.uint32(10).fork()).ldelim();
  if (m.nodes !== emptyList) for (const v of m.nodes) writeEdgeNodeStatus(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readListRoutesResponse(r, end) {
  const m = createListRoutesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.routes = withElement(m.routes, readRouteStatus(r, readEnd(r)));
        break;
      }
      case 2: {
        m.nodes = withElement(m.nodes, readEdgeNodeStatus(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListRoutesResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListRoutesResponse', createListRoutesResponse, writeListRoutesResponse, readListRoutesResponse);

export function createRouteStatus(init) {
  return { host: '', path: '', port: 0, serviceId: '', serviceName: '', stack: '', readyBackends: 0, desiredBackends: 0, certificate: undefined, error: '', traffic: emptyList, options: emptyList, isWaiting: false, laggingNodes: emptyList, expiredHold: undefined, ...init };
}
export function writeRouteStatus(m, w) {
  if (m.host !== '') w.uint32(10).string(m.host);
  if (m.path !== '') w.uint32(18).string(m.path);
  if (m.port !== 0) w.uint32(24).uint32(m.port);
  if (m.serviceId !== '') w.uint32(34).string(m.serviceId);
  if (m.serviceName !== '') w.uint32(42).string(m.serviceName);
  if (m.stack !== '') w.uint32(50).string(m.stack);
  if (m.readyBackends !== 0) w.uint32(56).uint32(m.readyBackends);
  if (m.desiredBackends !== 0) w.uint32(64).uint32(m.desiredBackends);
  if (m.certificate !== undefined) writeCertificateStatus(m.certificate, w.uint32(74).fork()).ldelim();
  if (m.error !== '') w.uint32(82).string(m.error);
  if (m.traffic !== emptyList) for (const v of m.traffic) writeRouteTraffic(v, w.uint32(90).fork()).ldelim();
  if (m.options !== emptyList) for (const v of m.options) w.uint32(98).string(v);
  if (m.isWaiting !== false) w.uint32(104).bool(m.isWaiting);
  if (m.laggingNodes !== emptyList) for (const v of m.laggingNodes) writeEdgeNodeStatus(v, w.uint32(114).fork()).ldelim();
  if (m.expiredHold !== undefined) writeExpiredHold(m.expiredHold, w.uint32(122).fork()).ldelim();
  return w;
}
export function readRouteStatus(r, end) {
  const m = createRouteStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.host = r.string();
        break;
      }
      case 2: {
        m.path = r.string();
        break;
      }
      case 3: {
        m.port = r.uint32();
        break;
      }
      case 4: {
        m.serviceId = r.string();
        break;
      }
      case 5: {
        m.serviceName = r.string();
        break;
      }
      case 6: {
        m.stack = r.string();
        break;
      }
      case 7: {
        m.readyBackends = r.uint32();
        break;
      }
      case 8: {
        m.desiredBackends = r.uint32();
        break;
      }
      case 9: {
        m.certificate = readCertificateStatus(r, readEnd(r));
        break;
      }
      case 10: {
        m.error = r.string();
        break;
      }
      case 11: {
        m.traffic = withElement(m.traffic, readRouteTraffic(r, readEnd(r)));
        break;
      }
      case 12: {
        m.options = withElement(m.options, r.string());
        break;
      }
      case 13: {
        m.isWaiting = r.bool();
        break;
      }
      case 14: {
        m.laggingNodes = withElement(m.laggingNodes, readEdgeNodeStatus(r, readEnd(r)));
        break;
      }
      case 15: {
        m.expiredHold = readExpiredHold(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RouteStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.RouteStatus', createRouteStatus, writeRouteStatus, readRouteStatus);

export function createExpiredHold(init) {
  return { serviceId: '', waitMs: 0, ageMs: 0, ...init };
}
export function writeExpiredHold(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.waitMs !== 0) w.uint32(16).uint32(m.waitMs);
  if (m.ageMs !== 0) writeUint64(w.uint32(24), m.ageMs);
  return w;
}
export function readExpiredHold(r, end) {
  const m = createExpiredHold();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.waitMs = r.uint32();
        break;
      }
      case 3: {
        m.ageMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ExpiredHold = /* @__PURE__ */ messageType('docker.swarmkit.v1.ExpiredHold', createExpiredHold, writeExpiredHold, readExpiredHold);

export function createCertificateStatus(init) {
  return { issuer: 0, notAfter: undefined, source: '', ...init };
}
export function writeCertificateStatus(m, w) {
  if (m.issuer !== 0) w.uint32(8).int32(m.issuer);
  if (m.notAfter !== undefined) writeTimestamp(m.notAfter, w.uint32(18).fork()).ldelim();
  if (m.source !== '') w.uint32(26).string(m.source);
  return w;
}
export function readCertificateStatus(r, end) {
  const m = createCertificateStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.issuer = r.int32();
        break;
      }
      case 2: {
        m.notAfter = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.source = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CertificateStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.CertificateStatus', createCertificateStatus, writeCertificateStatus, readCertificateStatus);

export function createRouteTraffic(init) {
  return { revision: 0, isCanary: false, requestsPerSecond: 0, errorsPerSecond: 0, meanLatencyMs: 0, ...init };
}
export function writeRouteTraffic(m, w) {
  if (m.revision !== 0) writeUint64(w.uint32(8), m.revision);
  if (m.isCanary !== false) w.uint32(16).bool(m.isCanary);
  if (m.requestsPerSecond !== 0) w.uint32(25).double(m.requestsPerSecond);
  if (m.errorsPerSecond !== 0) w.uint32(33).double(m.errorsPerSecond);
  if (m.meanLatencyMs !== 0) w.uint32(41).double(m.meanLatencyMs);
  return w;
}
export function readRouteTraffic(r, end) {
  const m = createRouteTraffic();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.revision = readUint64(r);
        break;
      }
      case 2: {
        m.isCanary = r.bool();
        break;
      }
      case 3: {
        m.requestsPerSecond = r.double();
        break;
      }
      case 4: {
        m.errorsPerSecond = r.double();
        break;
      }
      case 5: {
        m.meanLatencyMs = r.double();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RouteTraffic = /* @__PURE__ */ messageType('docker.swarmkit.v1.RouteTraffic', createRouteTraffic, writeRouteTraffic, readRouteTraffic);

export function createEdgeNodeStatus(init) {
  return { nodeId: '', hostname: '', problem: '', isDown: false, ...init };
}
export function writeEdgeNodeStatus(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.hostname !== '') w.uint32(18).string(m.hostname);
  if (m.problem !== '') w.uint32(26).string(m.problem);
  if (m.isDown !== false) w.uint32(32).bool(m.isDown);
  return w;
}
export function readEdgeNodeStatus(r, end) {
  const m = createEdgeNodeStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.hostname = r.string();
        break;
      }
      case 3: {
        m.problem = r.string();
        break;
      }
      case 4: {
        m.isDown = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EdgeNodeStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.EdgeNodeStatus', createEdgeNodeStatus, writeEdgeNodeStatus, readEdgeNodeStatus);

export function createGetRouteAuthorityRequest(init) {
  return { ...init };
}
export function writeGetRouteAuthorityRequest(m, w) {
  return w;
}
export function readGetRouteAuthorityRequest(r, end) {
  const m = createGetRouteAuthorityRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetRouteAuthorityRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetRouteAuthorityRequest', createGetRouteAuthorityRequest, writeGetRouteAuthorityRequest, readGetRouteAuthorityRequest);

export function createRenewRouteAuthorityRequest(init) {
  return { ...init };
}
export function writeRenewRouteAuthorityRequest(m, w) {
  return w;
}
export function readRenewRouteAuthorityRequest(r, end) {
  const m = createRenewRouteAuthorityRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RenewRouteAuthorityRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RenewRouteAuthorityRequest', createRenewRouteAuthorityRequest, writeRenewRouteAuthorityRequest, readRenewRouteAuthorityRequest);

export function createGetRouteAuthorityResponse(init) {
  return { certificate: '', ...init };
}
export function writeGetRouteAuthorityResponse(m, w) {
  if (m.certificate !== '') w.uint32(10).string(m.certificate);
  return w;
}
export function readGetRouteAuthorityResponse(r, end) {
  const m = createGetRouteAuthorityResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.certificate = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetRouteAuthorityResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetRouteAuthorityResponse', createGetRouteAuthorityResponse, writeGetRouteAuthorityResponse, readGetRouteAuthorityResponse);

export function createAddressMove(init) {
  return { holderId: '', targetId: '', job: '', variables: emptyList, taskId: '', failures: 0, error: '', isInDoubt: false, ...init };
}
export function writeAddressMove(m, w) {
  if (m.holderId !== '') w.uint32(10).string(m.holderId);
  if (m.targetId !== '') w.uint32(18).string(m.targetId);
  if (m.job !== '') w.uint32(26).string(m.job);
  if (m.variables !== emptyList) for (const v of m.variables) w.uint32(34).string(v);
  if (m.taskId !== '') w.uint32(42).string(m.taskId);
  if (m.failures !== 0) w.uint32(48).uint32(m.failures);
  if (m.error !== '') w.uint32(58).string(m.error);
  if (m.isInDoubt !== false) w.uint32(64).bool(m.isInDoubt);
  return w;
}
export function readAddressMove(r, end) {
  const m = createAddressMove();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.holderId = r.string();
        break;
      }
      case 2: {
        m.targetId = r.string();
        break;
      }
      case 3: {
        m.job = r.string();
        break;
      }
      case 4: {
        m.variables = withElement(m.variables, r.string());
        break;
      }
      case 5: {
        m.taskId = r.string();
        break;
      }
      case 6: {
        m.failures = r.uint32();
        break;
      }
      case 7: {
        m.error = r.string();
        break;
      }
      case 8: {
        m.isInDoubt = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AddressMove = /* @__PURE__ */ messageType('docker.swarmkit.v1.AddressMove', createAddressMove, writeAddressMove, readAddressMove);

export function createGitSpec(init) {
  return { url: '', ref: '', composeFiles: emptyList, envFiles: emptyList, profiles: emptyList, build: false, prune: false, gitSecret: '', decryptSecret: '', registrySecret: '', imageWait: '', ...init };
}
export function writeGitSpec(m, w) {
  if (m.url !== '') w.uint32(10).string(m.url);
  if (m.ref !== '') w.uint32(18).string(m.ref);
  if (m.composeFiles !== emptyList) for (const v of m.composeFiles) w.uint32(26).string(v);
  if (m.envFiles !== emptyList) for (const v of m.envFiles) w.uint32(34).string(v);
  if (m.profiles !== emptyList) for (const v of m.profiles) w.uint32(42).string(v);
  if (m.build !== false) w.uint32(48).bool(m.build);
  if (m.prune !== false) w.uint32(56).bool(m.prune);
  if (m.gitSecret !== '') w.uint32(66).string(m.gitSecret);
  if (m.decryptSecret !== '') w.uint32(74).string(m.decryptSecret);
  if (m.registrySecret !== '') w.uint32(82).string(m.registrySecret);
  if (m.imageWait !== '') w.uint32(90).string(m.imageWait);
  return w;
}
export function readGitSpec(r, end) {
  const m = createGitSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.url = r.string();
        break;
      }
      case 2: {
        m.ref = r.string();
        break;
      }
      case 3: {
        m.composeFiles = withElement(m.composeFiles, r.string());
        break;
      }
      case 4: {
        m.envFiles = withElement(m.envFiles, r.string());
        break;
      }
      case 5: {
        m.profiles = withElement(m.profiles, r.string());
        break;
      }
      case 6: {
        m.build = r.bool();
        break;
      }
      case 7: {
        m.prune = r.bool();
        break;
      }
      case 8: {
        m.gitSecret = r.string();
        break;
      }
      case 9: {
        m.decryptSecret = r.string();
        break;
      }
      case 10: {
        m.registrySecret = r.string();
        break;
      }
      case 11: {
        m.imageWait = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GitSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.GitSpec', createGitSpec, writeGitSpec, readGitSpec);

export function createGitStatus(init) {
  return { state: 0, commit: '', subject: '', updatedAt: undefined, deployment: 0, error: '', warnings: emptyList, accepted: emptyList, output: '', deploymentId: '', ...init };
}
export function writeGitStatus(m, w) {
  if (m.state !== 0) w.uint32(8).int32(m.state);
  if (m.commit !== '') w.uint32(18).string(m.commit);
  if (m.subject !== '') w.uint32(26).string(m.subject);
  if (m.updatedAt !== undefined) writeTimestamp(m.updatedAt, w.uint32(34).fork()).ldelim();
  if (m.deployment !== 0) w.uint32(40).uint32(m.deployment);
  if (m.error !== '') w.uint32(50).string(m.error);
  if (m.warnings !== emptyList) for (const v of m.warnings) w.uint32(58).string(v);
  if (m.accepted !== emptyList) for (const v of m.accepted) w.uint32(66).string(v);
  if (m.output !== '') w.uint32(74).string(m.output);
  if (m.deploymentId !== '') w.uint32(82).string(m.deploymentId);
  return w;
}
export function readGitStatus(r, end) {
  const m = createGitStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.state = r.int32();
        break;
      }
      case 2: {
        m.commit = r.string();
        break;
      }
      case 3: {
        m.subject = r.string();
        break;
      }
      case 4: {
        m.updatedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 5: {
        m.deployment = r.uint32();
        break;
      }
      case 6: {
        m.error = r.string();
        break;
      }
      case 7: {
        m.warnings = withElement(m.warnings, r.string());
        break;
      }
      case 8: {
        m.accepted = withElement(m.accepted, r.string());
        break;
      }
      case 9: {
        m.output = r.string();
        break;
      }
      case 10: {
        m.deploymentId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GitStatus = /* @__PURE__ */ messageType('docker.swarmkit.v1.GitStatus', createGitStatus, writeGitStatus, readGitStatus);

export function createFollowedStack(init) {
  return { stack: '', id: '', spec: undefined, owner: '', principal: undefined, byAdmin: false, status: undefined, obstacle: '', asked: 0, answered: 0, openId: '', head: '', heldBy: '', runningCommit: '', isRetryable: false, isCancelled: false, ...init };
}
export function writeFollowedStack(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.id !== '') w.uint32(18).string(m.id);
  if (m.spec !== undefined) writeGitSpec(m.spec, w.uint32(26).fork()).ldelim();
  if (m.owner !== '') w.uint32(34).string(m.owner);
  if (m.principal !== undefined) writePrincipal(m.principal, w.uint32(42).fork()).ldelim();
  if (m.byAdmin !== false) w.uint32(48).bool(m.byAdmin);
  if (m.status !== undefined) writeGitStatus(m.status, w.uint32(58).fork()).ldelim();
  if (m.obstacle !== '') w.uint32(66).string(m.obstacle);
  if (m.asked !== 0) w.uint32(72).uint32(m.asked);
  if (m.answered !== 0) w.uint32(80).uint32(m.answered);
  if (m.openId !== '') w.uint32(90).string(m.openId);
  if (m.head !== '') w.uint32(98).string(m.head);
  if (m.heldBy !== '') w.uint32(106).string(m.heldBy);
  if (m.runningCommit !== '') w.uint32(114).string(m.runningCommit);
  if (m.isRetryable !== false) w.uint32(120).bool(m.isRetryable);
  if (m.isCancelled !== false) w.uint32(128).bool(m.isCancelled);
  return w;
}
export function readFollowedStack(r, end) {
  const m = createFollowedStack();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.id = r.string();
        break;
      }
      case 3: {
        m.spec = readGitSpec(r, readEnd(r));
        break;
      }
      case 4: {
        m.owner = r.string();
        break;
      }
      case 5: {
        m.principal = readPrincipal(r, readEnd(r));
        break;
      }
      case 6: {
        m.byAdmin = r.bool();
        break;
      }
      case 7: {
        m.status = readGitStatus(r, readEnd(r));
        break;
      }
      case 8: {
        m.obstacle = r.string();
        break;
      }
      case 9: {
        m.asked = r.uint32();
        break;
      }
      case 10: {
        m.answered = r.uint32();
        break;
      }
      case 11: {
        m.openId = r.string();
        break;
      }
      case 12: {
        m.head = r.string();
        break;
      }
      case 13: {
        m.heldBy = r.string();
        break;
      }
      case 14: {
        m.runningCommit = r.string();
        break;
      }
      case 15: {
        m.isRetryable = r.bool();
        break;
      }
      case 16: {
        m.isCancelled = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FollowedStack = /* @__PURE__ */ messageType('docker.swarmkit.v1.FollowedStack', createFollowedStack, writeFollowedStack, readFollowedStack);

export function createFollowStackRequest(init) {
  return { stack: '', spec: undefined, principal: undefined, ...init };
}
export function writeFollowStackRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.spec !== undefined) writeGitSpec(m.spec, w.uint32(18).fork()).ldelim();
  if (m.principal !== undefined) writePrincipal(m.principal, w.uint32(26).fork()).ldelim();
  return w;
}
export function readFollowStackRequest(r, end) {
  const m = createFollowStackRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.spec = readGitSpec(r, readEnd(r));
        break;
      }
      case 3: {
        m.principal = readPrincipal(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FollowStackRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.FollowStackRequest', createFollowStackRequest, writeFollowStackRequest, readFollowStackRequest);

export function createFollowStackResponse(init) {
  return { ...init };
}
export function writeFollowStackResponse(m, w) {
  return w;
}
export function readFollowStackResponse(r, end) {
  const m = createFollowStackResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FollowStackResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.FollowStackResponse', createFollowStackResponse, writeFollowStackResponse, readFollowStackResponse);

export function createUnfollowStackRequest(init) {
  return { stack: '', byAdmin: false, ...init };
}
export function writeUnfollowStackRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.byAdmin !== false) w.uint32(16).bool(m.byAdmin);
  return w;
}
export function readUnfollowStackRequest(r, end) {
  const m = createUnfollowStackRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.byAdmin = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UnfollowStackRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UnfollowStackRequest', createUnfollowStackRequest, writeUnfollowStackRequest, readUnfollowStackRequest);

export function createUnfollowStackResponse(init) {
  return { ...init };
}
export function writeUnfollowStackResponse(m, w) {
  return w;
}
export function readUnfollowStackResponse(r, end) {
  const m = createUnfollowStackResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UnfollowStackResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UnfollowStackResponse', createUnfollowStackResponse, writeUnfollowStackResponse, readUnfollowStackResponse);

export function createSyncStackRequest(init) {
  return { stack: '', accept: '', ...init };
}
export function writeSyncStackRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.accept !== '') w.uint32(18).string(m.accept);
  return w;
}
export function readSyncStackRequest(r, end) {
  const m = createSyncStackRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.accept = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SyncStackRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.SyncStackRequest', createSyncStackRequest, writeSyncStackRequest, readSyncStackRequest);

export function createSyncStackResponse(init) {
  return { ...init };
}
export function writeSyncStackResponse(m, w) {
  return w;
}
export function readSyncStackResponse(r, end) {
  const m = createSyncStackResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SyncStackResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.SyncStackResponse', createSyncStackResponse, writeSyncStackResponse, readSyncStackResponse);

export function createListFollowedStacksRequest(init) {
  return { stack: '', checkManagers: false, withoutOutput: false, ...init };
}
export function writeListFollowedStacksRequest(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.checkManagers !== false) w.uint32(16).bool(m.checkManagers);
  if (m.withoutOutput !== false) w.uint32(24).bool(m.withoutOutput);
  return w;
}
export function readListFollowedStacksRequest(r, end) {
  const m = createListFollowedStacksRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.checkManagers = r.bool();
        break;
      }
      case 3: {
        m.withoutOutput = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListFollowedStacksRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListFollowedStacksRequest', createListFollowedStacksRequest, writeListFollowedStacksRequest, readListFollowedStacksRequest);

export function createManagerLack(init) {
  return { hostname: '', programs: emptyList, isSilent: false, packageManager: '', ...init };
}
export function writeManagerLack(m, w) {
  if (m.hostname !== '') w.uint32(10).string(m.hostname);
  if (m.programs !== emptyList) for (const v of m.programs) w.uint32(18).string(v);
  if (m.isSilent !== false) w.uint32(24).bool(m.isSilent);
  if (m.packageManager !== '') w.uint32(34).string(m.packageManager);
  return w;
}
export function readManagerLack(r, end) {
  const m = createManagerLack();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.hostname = r.string();
        break;
      }
      case 2: {
        m.programs = withElement(m.programs, r.string());
        break;
      }
      case 3: {
        m.isSilent = r.bool();
        break;
      }
      case 4: {
        m.packageManager = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ManagerLack = /* @__PURE__ */ messageType('docker.swarmkit.v1.ManagerLack', createManagerLack, writeManagerLack, readManagerLack);

export function createListFollowedStacksResponse(init) {
  return { stacks: emptyList, lacks: emptyList, ...init };
}
export function writeListFollowedStacksResponse(m, w) {
  if (m.stacks !== emptyList) for (const v of m.stacks) writeFollowedStack(v, w.uint32(10).fork()).ldelim();
  if (m.lacks !== emptyList) for (const v of m.lacks) writeManagerLack(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readListFollowedStacksResponse(r, end) {
  const m = createListFollowedStacksResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stacks = withElement(m.stacks, readFollowedStack(r, readEnd(r)));
        break;
      }
      case 2: {
        m.lacks = withElement(m.lacks, readManagerLack(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListFollowedStacksResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListFollowedStacksResponse', createListFollowedStacksResponse, writeListFollowedStacksResponse, readListFollowedStacksResponse);

export function createUserSpec(init) {
  return { name: '', role: '', stacks: emptyList, shared: emptyList, ...init };
}
export function writeUserSpec(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.role !== '') w.uint32(18).string(m.role);
  if (m.stacks !== emptyList) for (const v of m.stacks) w.uint32(26).string(v);
  if (m.shared !== emptyList) for (const v of m.shared) w.uint32(34).string(v);
  return w;
}
export function readUserSpec(r, end) {
  const m = createUserSpec();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.role = r.string();
        break;
      }
      case 3: {
        m.stacks = withElement(m.stacks, r.string());
        break;
      }
      case 4: {
        m.shared = withElement(m.shared, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UserSpec = /* @__PURE__ */ messageType('docker.swarmkit.v1.UserSpec', createUserSpec, writeUserSpec, readUserSpec);

export function createUserCertificate(init) {
  return { fingerprint: '', expiresAtMs: 0, authorityId: '', issuedAtMs: 0, serverName: '', ...init };
}
export function writeUserCertificate(m, w) {
  if (m.fingerprint !== '') w.uint32(10).string(m.fingerprint);
  if (m.expiresAtMs !== 0) writeUint64(w.uint32(16), m.expiresAtMs);
  if (m.authorityId !== '') w.uint32(26).string(m.authorityId);
  if (m.issuedAtMs !== 0) writeUint64(w.uint32(32), m.issuedAtMs);
  if (m.serverName !== '') w.uint32(42).string(m.serverName);
  return w;
}
export function readUserCertificate(r, end) {
  const m = createUserCertificate();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.fingerprint = r.string();
        break;
      }
      case 2: {
        m.expiresAtMs = readUint64(r);
        break;
      }
      case 3: {
        m.authorityId = r.string();
        break;
      }
      case 4: {
        m.issuedAtMs = readUint64(r);
        break;
      }
      case 5: {
        m.serverName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UserCertificate = /* @__PURE__ */ messageType('docker.swarmkit.v1.UserCertificate', createUserCertificate, writeUserCertificate, readUserCertificate);

export function createUser(init) {
  return { spec: undefined, certificates: emptyList, id: '', version: 0, createdAtMs: 0, trust: undefined, grantedAtMs: emptyMap, ...init };
}
export function writeUser(m, w) {
  if (m.spec !== undefined) writeUserSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.certificates !== emptyList) for (const v of m.certificates) writeUserCertificate(v, w.uint32(18).fork()).ldelim();
  if (m.id !== '') w.uint32(26).string(m.id);
  if (m.version !== 0) writeUint64(w.uint32(32), m.version);
  if (m.createdAtMs !== 0) writeUint64(w.uint32(40), m.createdAtMs);
  if (m.trust !== undefined) writeTrust(m.trust, w.uint32(50).fork()).ldelim();
  if (m.grantedAtMs !== emptyMap) for (const k of globalThis.Object.keys(m.grantedAtMs)) {
    w.uint32(58).fork().uint32(10).string(k);
    writeUint64(w.uint32(16), m.grantedAtMs[k]);
    w.ldelim();
  }
  return w;
}
export function readUser(r, end) {
  const m = createUser();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readUserSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.certificates = withElement(m.certificates, readUserCertificate(r, readEnd(r)));
        break;
      }
      case 3: {
        m.id = r.string();
        break;
      }
      case 4: {
        m.version = readUint64(r);
        break;
      }
      case 5: {
        m.createdAtMs = readUint64(r);
        break;
      }
      case 6: {
        m.trust = readTrust(r, readEnd(r));
        break;
      }
      case 7: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readUint64(r);
          else r.skipType(entryTag & 7);
        }
        m.grantedAtMs = withEntry(m.grantedAtMs, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const User = /* @__PURE__ */ messageType('docker.swarmkit.v1.User', createUser, writeUser, readUser);

export function createTrust(init) {
  return { issuer: '', clientId: '', claims: emptyList, excluded: emptyList, isPipeline: false, generation: '', cutoffs: emptyList, isSuspended: false, ...init };
}
export function writeTrust(m, w) {
  if (m.issuer !== '') w.uint32(10).string(m.issuer);
  if (m.clientId !== '') w.uint32(18).string(m.clientId);
  if (m.claims !== emptyList) for (const v of m.claims) w.uint32(26).string(v);
  if (m.excluded !== emptyList) for (const v of m.excluded) w.uint32(34).string(v);
  if (m.isPipeline !== false) w.uint32(40).bool(m.isPipeline);
  if (m.generation !== '') w.uint32(50).string(m.generation);
  if (m.cutoffs !== emptyList) for (const v of m.cutoffs) writeLoginCutoff(v, w.uint32(58).fork()).ldelim();
  if (m.isSuspended !== false) w.uint32(64).bool(m.isSuspended);
  return w;
}
export function readTrust(r, end) {
  const m = createTrust();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.issuer = r.string();
        break;
      }
      case 2: {
        m.clientId = r.string();
        break;
      }
      case 3: {
        m.claims = withElement(m.claims, r.string());
        break;
      }
      case 4: {
        m.excluded = withElement(m.excluded, r.string());
        break;
      }
      case 5: {
        m.isPipeline = r.bool();
        break;
      }
      case 6: {
        m.generation = r.string();
        break;
      }
      case 7: {
        m.cutoffs = withElement(m.cutoffs, readLoginCutoff(r, readEnd(r)));
        break;
      }
      case 8: {
        m.isSuspended = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Trust = /* @__PURE__ */ messageType('docker.swarmkit.v1.Trust', createTrust, writeTrust, readTrust);

export function createLoginCutoff(init) {
  return { entry: '', ruleVersion: 0, ...init };
}
export function writeLoginCutoff(m, w) {
  if (m.entry !== '') w.uint32(10).string(m.entry);
  if (m.ruleVersion !== 0) writeUint64(w.uint32(16), m.ruleVersion);
  return w;
}
export function readLoginCutoff(r, end) {
  const m = createLoginCutoff();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.entry = r.string();
        break;
      }
      case 2: {
        m.ruleVersion = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LoginCutoff = /* @__PURE__ */ messageType('docker.swarmkit.v1.LoginCutoff', createLoginCutoff, writeLoginCutoff, readLoginCutoff);

export function createProviderSettings(init) {
  return { caPem: undefined, clientSecret: undefined, scopes: undefined, redirectPort: undefined, onlyScopes: false, redirectHost: undefined, ...init };
}
export function writeProviderSettings(m, w) {
  if (m.caPem !== undefined) w.uint32(10).string(m.caPem);
  if (m.clientSecret !== undefined) w.uint32(18).string(m.clientSecret);
  if (m.scopes !== undefined) w.uint32(26).string(m.scopes);
  if (m.redirectPort !== undefined) w.uint32(32).uint32(m.redirectPort);
  if (m.onlyScopes !== false) w.uint32(40).bool(m.onlyScopes);
  if (m.redirectHost !== undefined) w.uint32(50).string(m.redirectHost);
  return w;
}
export function readProviderSettings(r, end) {
  const m = createProviderSettings();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.caPem = r.string();
        break;
      }
      case 2: {
        m.clientSecret = r.string();
        break;
      }
      case 3: {
        m.scopes = r.string();
        break;
      }
      case 4: {
        m.redirectPort = r.uint32();
        break;
      }
      case 5: {
        m.onlyScopes = r.bool();
        break;
      }
      case 6: {
        m.redirectHost = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ProviderSettings = /* @__PURE__ */ messageType('docker.swarmkit.v1.ProviderSettings', createProviderSettings, writeProviderSettings, readProviderSettings);

export function createPrincipal(init) {
  return { userId: '', generation: '', subject: '', email: '', unverifiedEmails: emptyList, username: '', ruleVersion: 0, ...init };
}
export function writePrincipal(m, w) {
  if (m.userId !== '') w.uint32(10).string(m.userId);
  if (m.generation !== '') w.uint32(18).string(m.generation);
  if (m.subject !== '') w.uint32(26).string(m.subject);
  if (m.email !== '') w.uint32(34).string(m.email);
  if (m.unverifiedEmails !== emptyList) for (const v of m.unverifiedEmails) w.uint32(42).string(v);
  if (m.username !== '') w.uint32(50).string(m.username);
  if (m.ruleVersion !== 0) writeUint64(w.uint32(56), m.ruleVersion);
  return w;
}
export function readPrincipal(r, end) {
  const m = createPrincipal();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.userId = r.string();
        break;
      }
      case 2: {
        m.generation = r.string();
        break;
      }
      case 3: {
        m.subject = r.string();
        break;
      }
      case 4: {
        m.email = r.string();
        break;
      }
      case 5: {
        m.unverifiedEmails = withElement(m.unverifiedEmails, r.string());
        break;
      }
      case 6: {
        m.username = r.string();
        break;
      }
      case 7: {
        m.ruleVersion = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Principal = /* @__PURE__ */ messageType('docker.swarmkit.v1.Principal', createPrincipal, writePrincipal, readPrincipal);

export function createSpentToken(init) {
  return { userId: '', keptUntilMs: 0, ...init };
}
export function writeSpentToken(m, w) {
  if (m.userId !== '') w.uint32(10).string(m.userId);
  if (m.keptUntilMs !== 0) writeUint64(w.uint32(16), m.keptUntilMs);
  return w;
}
export function readSpentToken(r, end) {
  const m = createSpentToken();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.userId = r.string();
        break;
      }
      case 2: {
        m.keptUntilMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SpentToken = /* @__PURE__ */ messageType('docker.swarmkit.v1.SpentToken', createSpentToken, writeSpentToken, readSpentToken);

export function createUserAuthority(init) {
  return { certPem: '', keyPem: '', ...init };
}
export function writeUserAuthority(m, w) {
  if (m.certPem !== '') w.uint32(10).string(m.certPem);
  if (m.keyPem !== '') w.uint32(18).string(m.keyPem);
  return w;
}
export function readUserAuthority(r, end) {
  const m = createUserAuthority();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.certPem = r.string();
        break;
      }
      case 2: {
        m.keyPem = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UserAuthority = /* @__PURE__ */ messageType('docker.swarmkit.v1.UserAuthority', createUserAuthority, writeUserAuthority, readUserAuthority);

export function createListUsersRequest(init) {
  return { ...init };
}
export function writeListUsersRequest(m, w) {
  return w;
}
export function readListUsersRequest(r, end) {
  const m = createListUsersRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListUsersRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListUsersRequest', createListUsersRequest, writeListUsersRequest, readListUsersRequest);

export function createListUsersResponse(init) {
  return { users: emptyList, providers: emptyMap, authorityPem: '', ...init };
}
export function writeListUsersResponse(m, w) {
  if (m.users !== emptyList) for (const v of m.users) writeUser(v, w.uint32(10).fork()).ldelim();
  if (m.providers !== emptyMap) for (const k of globalThis.Object.keys(m.providers)) {
    w.uint32(18).fork().uint32(10).string(k);
    writeProviderSettings(m.providers[k], w.uint32(18).fork()).ldelim();
    w.ldelim();
  }
  if (m.authorityPem !== '') w.uint32(26).string(m.authorityPem);
  return w;
}
export function readListUsersResponse(r, end) {
  const m = createListUsersResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.users = withElement(m.users, readUser(r, readEnd(r)));
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = createProviderSettings();
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readProviderSettings(r, readEnd(r));
          else r.skipType(entryTag & 7);
        }
        m.providers = withEntry(m.providers, key, value);
        break;
      }
      case 3: {
        m.authorityPem = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListUsersResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListUsersResponse', createListUsersResponse, writeListUsersResponse, readListUsersResponse);

export function createCreateUserRequest(init) {
  return { spec: undefined, csr: '', validSeconds: 0, serverName: '', ...init };
}
export function writeCreateUserRequest(m, w) {
  if (m.spec !== undefined) writeUserSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.csr !== '') w.uint32(18).string(m.csr);
  if (m.validSeconds !== 0) w.uint32(24).uint32(m.validSeconds);
  if (m.serverName !== '') w.uint32(34).string(m.serverName);
  return w;
}
export function readCreateUserRequest(r, end) {
  const m = createCreateUserRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readUserSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.csr = r.string();
        break;
      }
      case 3: {
        m.validSeconds = r.uint32();
        break;
      }
      case 4: {
        m.serverName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateUserRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateUserRequest', createCreateUserRequest, writeCreateUserRequest, readCreateUserRequest);

export function createRenewUserRequest(init) {
  return { name: '', csr: '', validSeconds: 0, keepOld: false, serverName: '', ...init };
}
export function writeRenewUserRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.csr !== '') w.uint32(18).string(m.csr);
  if (m.validSeconds !== 0) w.uint32(24).uint32(m.validSeconds);
  if (m.keepOld !== false) w.uint32(32).bool(m.keepOld);
  if (m.serverName !== '') w.uint32(42).string(m.serverName);
  return w;
}
export function readRenewUserRequest(r, end) {
  const m = createRenewUserRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.csr = r.string();
        break;
      }
      case 3: {
        m.validSeconds = r.uint32();
        break;
      }
      case 4: {
        m.keepOld = r.bool();
        break;
      }
      case 5: {
        m.serverName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RenewUserRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RenewUserRequest', createRenewUserRequest, writeRenewUserRequest, readRenewUserRequest);

export function createIssuedUserResponse(init) {
  return { user: undefined, certPem: '', authorityPem: '', ...init };
}
export function writeIssuedUserResponse(m, w) {
  if (m.user !== undefined) writeUser(m.user, w.uint32(10).fork()).ldelim();
  if (m.certPem !== '') w.uint32(18).string(m.certPem);
  if (m.authorityPem !== '') w.uint32(26).string(m.authorityPem);
  return w;
}
export function readIssuedUserResponse(r, end) {
  const m = createIssuedUserResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.user = readUser(r, readEnd(r));
        break;
      }
      case 2: {
        m.certPem = r.string();
        break;
      }
      case 3: {
        m.authorityPem = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const IssuedUserResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.IssuedUserResponse', createIssuedUserResponse, writeIssuedUserResponse, readIssuedUserResponse);

export function createUpdateUserRequest(init) {
  return { spec: undefined, version: 0, trust: undefined, provider: undefined, ...init };
}
export function writeUpdateUserRequest(m, w) {
  if (m.spec !== undefined) writeUserSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.version !== 0) writeUint64(w.uint32(16), m.version);
  if (m.trust !== undefined) writeTrust(m.trust, w.uint32(26).fork()).ldelim();
  if (m.provider !== undefined) writeProviderSettings(m.provider, w.uint32(34).fork()).ldelim();
  return w;
}
export function readUpdateUserRequest(r, end) {
  const m = createUpdateUserRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readUserSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.version = readUint64(r);
        break;
      }
      case 3: {
        m.trust = readTrust(r, readEnd(r));
        break;
      }
      case 4: {
        m.provider = readProviderSettings(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateUserRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateUserRequest', createUpdateUserRequest, writeUpdateUserRequest, readUpdateUserRequest);

export function createUpdateUserResponse(init) {
  return { ended: 0, ...init };
}
export function writeUpdateUserResponse(m, w) {
  if (m.ended !== 0) w.uint32(8).int32(m.ended);
  return w;
}
export function readUpdateUserResponse(r, end) {
  const m = createUpdateUserResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.ended = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateUserResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateUserResponse', createUpdateUserResponse, writeUpdateUserResponse, readUpdateUserResponse);

export function createRemoveUserRequest(init) {
  return { name: '', ...init };
}
export function writeRemoveUserRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  return w;
}
export function readRemoveUserRequest(r, end) {
  const m = createRemoveUserRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveUserRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveUserRequest', createRemoveUserRequest, writeRemoveUserRequest, readRemoveUserRequest);

export function createRemoveUserResponse(init) {
  return { ...init };
}
export function writeRemoveUserResponse(m, w) {
  return w;
}
export function readRemoveUserResponse(r, end) {
  const m = createRemoveUserResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveUserResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveUserResponse', createRemoveUserResponse, writeRemoveUserResponse, readRemoveUserResponse);

export function createRotateUserAuthorityRequest(init) {
  return { ...init };
}
export function writeRotateUserAuthorityRequest(m, w) {
  return w;
}
export function readRotateUserAuthorityRequest(r, end) {
  const m = createRotateUserAuthorityRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RotateUserAuthorityRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RotateUserAuthorityRequest', createRotateUserAuthorityRequest, writeRotateUserAuthorityRequest, readRotateUserAuthorityRequest);

export function createRotateUserAuthorityResponse(init) {
  return { ...init };
}
export function writeRotateUserAuthorityResponse(m, w) {
  return w;
}
export function readRotateUserAuthorityResponse(r, end) {
  const m = createRotateUserAuthorityResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RotateUserAuthorityResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RotateUserAuthorityResponse', createRotateUserAuthorityResponse, writeRotateUserAuthorityResponse, readRotateUserAuthorityResponse);

export function createCreateRuleRequest(init) {
  return { spec: undefined, trust: undefined, provider: undefined, ...init };
}
export function writeCreateRuleRequest(m, w) {
  if (m.spec !== undefined) writeUserSpec(m.spec, w.uint32(10).fork()).ldelim();
  if (m.trust !== undefined) writeTrust(m.trust, w.uint32(18).fork()).ldelim();
  if (m.provider !== undefined) writeProviderSettings(m.provider, w.uint32(26).fork()).ldelim();
  return w;
}
export function readCreateRuleRequest(r, end) {
  const m = createCreateRuleRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.spec = readUserSpec(r, readEnd(r));
        break;
      }
      case 2: {
        m.trust = readTrust(r, readEnd(r));
        break;
      }
      case 3: {
        m.provider = readProviderSettings(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateRuleRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateRuleRequest', createCreateRuleRequest, writeCreateRuleRequest, readCreateRuleRequest);

export function createCreateRuleResponse(init) {
  return { ...init };
}
export function writeCreateRuleResponse(m, w) {
  return w;
}
export function readCreateRuleResponse(r, end) {
  const m = createCreateRuleResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CreateRuleResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.CreateRuleResponse', createCreateRuleResponse, writeCreateRuleResponse, readCreateRuleResponse);

export function createGetLoginPageRequest(init) {
  return { providerId: '', ...init };
}
export function writeGetLoginPageRequest(m, w) {
  if (m.providerId !== '') w.uint32(10).string(m.providerId);
  return w;
}
export function readGetLoginPageRequest(r, end) {
  const m = createGetLoginPageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.providerId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetLoginPageRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetLoginPageRequest', createGetLoginPageRequest, writeGetLoginPageRequest, readGetLoginPageRequest);

export function createGetLoginPageResponse(init) {
  return { url: '', redirectPort: 0, redirectHost: '', ...init };
}
export function writeGetLoginPageResponse(m, w) {
  if (m.url !== '') w.uint32(10).string(m.url);
  if (m.redirectPort !== 0) w.uint32(16).uint32(m.redirectPort);
  if (m.redirectHost !== '') w.uint32(26).string(m.redirectHost);
  return w;
}
export function readGetLoginPageResponse(r, end) {
  const m = createGetLoginPageResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.url = r.string();
        break;
      }
      case 2: {
        m.redirectPort = r.uint32();
        break;
      }
      case 3: {
        m.redirectHost = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetLoginPageResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetLoginPageResponse', createGetLoginPageResponse, writeGetLoginPageResponse, readGetLoginPageResponse);

export function createFinishLoginRequest(init) {
  return { token: '', providerId: '', code: '', verifier: '', redirectUri: '', csr: '', nonce: '', rule: '', address: '', contextName: '', ...init };
}
export function writeFinishLoginRequest(m, w) {
  if (m.token !== '') w.uint32(10).string(m.token);
  if (m.providerId !== '') w.uint32(18).string(m.providerId);
  if (m.code !== '') w.uint32(26).string(m.code);
  if (m.verifier !== '') w.uint32(34).string(m.verifier);
  if (m.redirectUri !== '') w.uint32(42).string(m.redirectUri);
  if (m.csr !== '') w.uint32(50).string(m.csr);
  if (m.nonce !== '') w.uint32(58).string(m.nonce);
  if (m.rule !== '') w.uint32(66).string(m.rule);
  if (m.address !== '') w.uint32(74).string(m.address);
  if (m.contextName !== '') w.uint32(82).string(m.contextName);
  return w;
}
export function readFinishLoginRequest(r, end) {
  const m = createFinishLoginRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.token = r.string();
        break;
      }
      case 2: {
        m.providerId = r.string();
        break;
      }
      case 3: {
        m.code = r.string();
        break;
      }
      case 4: {
        m.verifier = r.string();
        break;
      }
      case 5: {
        m.redirectUri = r.string();
        break;
      }
      case 6: {
        m.csr = r.string();
        break;
      }
      case 7: {
        m.nonce = r.string();
        break;
      }
      case 8: {
        m.rule = r.string();
        break;
      }
      case 9: {
        m.address = r.string();
        break;
      }
      case 10: {
        m.contextName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FinishLoginRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.FinishLoginRequest', createFinishLoginRequest, writeFinishLoginRequest, readFinishLoginRequest);

export function createFinishLoginResponse(init) {
  return { principal: undefined, expiresAtMs: 0, otherRules: emptyList, certPem: '', spec: undefined, hasUncheckedRules: false, ...init };
}
export function writeFinishLoginResponse(m, w) {
  if (m.principal !== undefined) writePrincipal(m.principal, w.uint32(10).fork()).ldelim();
  if (m.expiresAtMs !== 0) writeUint64(w.uint32(16), m.expiresAtMs);
  if (m.otherRules !== emptyList) for (const v of m.otherRules) w.uint32(26).string(v);
  if (m.certPem !== '') w.uint32(34).string(m.certPem);
  if (m.spec !== undefined) writeUserSpec(m.spec, w.uint32(42).fork()).ldelim();
  if (m.hasUncheckedRules !== false) w.uint32(48).bool(m.hasUncheckedRules);
  return w;
}
export function readFinishLoginResponse(r, end) {
  const m = createFinishLoginResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.principal = readPrincipal(r, readEnd(r));
        break;
      }
      case 2: {
        m.expiresAtMs = readUint64(r);
        break;
      }
      case 3: {
        m.otherRules = withElement(m.otherRules, r.string());
        break;
      }
      case 4: {
        m.certPem = r.string();
        break;
      }
      case 5: {
        m.spec = readUserSpec(r, readEnd(r));
        break;
      }
      case 6: {
        m.hasUncheckedRules = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FinishLoginResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.FinishLoginResponse', createFinishLoginResponse, writeFinishLoginResponse, readFinishLoginResponse);

export function createDashboardSession(init) {
  return { id: '', principal: undefined, expiresAtMs: 0, ...init };
}
export function writeDashboardSession(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.principal !== undefined) writePrincipal(m.principal, w.uint32(18).fork()).ldelim();
  if (m.expiresAtMs !== 0) writeUint64(w.uint32(24), m.expiresAtMs);
  return w;
}
export function readDashboardSession(r, end) {
  const m = createDashboardSession();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.principal = readPrincipal(r, readEnd(r));
        break;
      }
      case 3: {
        m.expiresAtMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DashboardSession = /* @__PURE__ */ messageType('docker.swarmkit.v1.DashboardSession', createDashboardSession, writeDashboardSession, readDashboardSession);

export function createEndSessionRequest(init) {
  return { session: undefined, ...init };
}
export function writeEndSessionRequest(m, w) {
  if (m.session !== undefined) writeDashboardSession(m.session, w.uint32(10).fork()).ldelim();
  return w;
}
export function readEndSessionRequest(r, end) {
  const m = createEndSessionRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.session = readDashboardSession(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EndSessionRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.EndSessionRequest', createEndSessionRequest, writeEndSessionRequest, readEndSessionRequest);

export function createEndSessionResponse(init) {
  return { ...init };
}
export function writeEndSessionResponse(m, w) {
  return w;
}
export function readEndSessionResponse(r, end) {
  const m = createEndSessionResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EndSessionResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.EndSessionResponse', createEndSessionResponse, writeEndSessionResponse, readEndSessionResponse);

export function createInternalRaftRequest(init) {
  return { id: 0, action: emptyList, baseVersion: 0, transactions: emptyList, ...init };
}
export function writeInternalRaftRequest(m, w) {
  if (m.id !== 0) writeUint64(w.uint32(8), m.id);
  if (m.action !== emptyList) for (const v of m.action) writeStoreAction(v, w.uint32(18).fork()).ldelim();
  if (m.baseVersion !== 0) writeUint64(w.uint32(8000), m.baseVersion);
  if (m.transactions !== emptyList) for (const v of m.transactions) writeStoreTransaction(v, w.uint32(8010).fork()).ldelim();
  return w;
}
export function readInternalRaftRequest(r, end) {
  const m = createInternalRaftRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = readUint64(r);
        break;
      }
      case 2: {
        m.action = withElement(m.action, readStoreAction(r, readEnd(r)));
        break;
      }
      case 1000: {
        m.baseVersion = readUint64(r);
        break;
      }
      case 1001: {
        m.transactions = withElement(m.transactions, readStoreTransaction(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const InternalRaftRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.InternalRaftRequest', createInternalRaftRequest, writeInternalRaftRequest, readInternalRaftRequest);

export function createStoreTransaction(init) {
  return { version: 0, actions: emptyList, actor: '', timeMs: 0, records: emptyList, ...init };
}
export function writeStoreTransaction(m, w) {
  if (m.version !== 0) writeUint64(w.uint32(8), m.version);
  if (m.actions !== emptyList) for (const v of m.actions) writeStoreAction(v, w.uint32(18).fork()).ldelim();
  if (m.actor !== '') w.uint32(26).string(m.actor);
  if (m.timeMs !== 0) writeUint64(w.uint32(32), m.timeMs);
  if (m.records !== emptyList) for (const v of m.records) writeStoreRecord(v, w.uint32(42).fork()).ldelim();
  return w;
}
export function readStoreTransaction(r, end) {
  const m = createStoreTransaction();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.version = readUint64(r);
        break;
      }
      case 2: {
        m.actions = withElement(m.actions, readStoreAction(r, readEnd(r)));
        break;
      }
      case 3: {
        m.actor = r.string();
        break;
      }
      case 4: {
        m.timeMs = readUint64(r);
        break;
      }
      case 5: {
        m.records = withElement(m.records, readStoreRecord(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StoreTransaction = /* @__PURE__ */ messageType('docker.swarmkit.v1.StoreTransaction', createStoreTransaction, writeStoreTransaction, readStoreTransaction);

export function createStoreRecord(init) {
  return { type: '', action: '', id: '', attributes: emptyMap, stack: '', ...init };
}
export function writeStoreRecord(m, w) {
  if (m.type !== '') w.uint32(10).string(m.type);
  if (m.action !== '') w.uint32(18).string(m.action);
  if (m.id !== '') w.uint32(26).string(m.id);
  if (m.attributes !== emptyMap) for (const k of globalThis.Object.keys(m.attributes)) {
    w.uint32(34).fork().uint32(10).string(k);
    w.uint32(18).string(m.attributes[k]);
    w.ldelim();
  }
  if (m.stack !== '') w.uint32(42).string(m.stack);
  return w;
}
export function readStoreRecord(r, end) {
  const m = createStoreRecord();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.type = r.string();
        break;
      }
      case 2: {
        m.action = r.string();
        break;
      }
      case 3: {
        m.id = r.string();
        break;
      }
      case 4: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.attributes = withEntry(m.attributes, key, value);
        break;
      }
      case 5: {
        m.stack = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StoreRecord = /* @__PURE__ */ messageType('docker.swarmkit.v1.StoreRecord', createStoreRecord, writeStoreRecord, readStoreRecord);

export function createStoreEvent(init) {
  return { type: '', action: '', id: '', attributes: emptyMap, stack: '', version: 0, index: 0, actor: '', timeMs: 0, isTimeEstimated: false, isRecord: false, ...init };
}
export function writeStoreEvent(m, w) {
  if (m.type !== '') w.uint32(10).string(m.type);
  if (m.action !== '') w.uint32(18).string(m.action);
  if (m.id !== '') w.uint32(26).string(m.id);
  if (m.attributes !== emptyMap) for (const k of globalThis.Object.keys(m.attributes)) {
    w.uint32(34).fork().uint32(10).string(k);
    w.uint32(18).string(m.attributes[k]);
    w.ldelim();
  }
  if (m.stack !== '') w.uint32(42).string(m.stack);
  if (m.version !== 0) writeUint64(w.uint32(48), m.version);
  if (m.index !== 0) w.uint32(56).uint32(m.index);
  if (m.actor !== '') w.uint32(66).string(m.actor);
  if (m.timeMs !== 0) writeUint64(w.uint32(72), m.timeMs);
  if (m.isTimeEstimated !== false) w.uint32(80).bool(m.isTimeEstimated);
  if (m.isRecord !== false) w.uint32(88).bool(m.isRecord);
  return w;
}
export function readStoreEvent(r, end) {
  const m = createStoreEvent();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.type = r.string();
        break;
      }
      case 2: {
        m.action = r.string();
        break;
      }
      case 3: {
        m.id = r.string();
        break;
      }
      case 4: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.attributes = withEntry(m.attributes, key, value);
        break;
      }
      case 5: {
        m.stack = r.string();
        break;
      }
      case 6: {
        m.version = readUint64(r);
        break;
      }
      case 7: {
        m.index = r.uint32();
        break;
      }
      case 8: {
        m.actor = r.string();
        break;
      }
      case 9: {
        m.timeMs = readUint64(r);
        break;
      }
      case 10: {
        m.isTimeEstimated = r.bool();
        break;
      }
      case 11: {
        m.isRecord = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StoreEvent = /* @__PURE__ */ messageType('docker.swarmkit.v1.StoreEvent', createStoreEvent, writeStoreEvent, readStoreEvent);

export function createStoreEventFloor(init) {
  return { lane: '', version: 0, index: 0, ...init };
}
export function writeStoreEventFloor(m, w) {
  if (m.lane !== '') w.uint32(10).string(m.lane);
  if (m.version !== 0) writeUint64(w.uint32(16), m.version);
  if (m.index !== 0) w.uint32(24).uint32(m.index);
  return w;
}
export function readStoreEventFloor(r, end) {
  const m = createStoreEventFloor();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.lane = r.string();
        break;
      }
      case 2: {
        m.version = readUint64(r);
        break;
      }
      case 3: {
        m.index = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StoreEventFloor = /* @__PURE__ */ messageType('docker.swarmkit.v1.StoreEventFloor', createStoreEventFloor, writeStoreEventFloor, readStoreEventFloor);

export function createStoreAction(init) {
  return { action: 0, node: undefined, service: undefined, task: undefined, network: undefined, cluster: undefined, secret: undefined, resource: undefined, extension: undefined, config: undefined, volume: undefined, ...init };
}
export function writeStoreAction(m, w) {
  if (m.action !== 0) w.uint32(8).int32(m.action);
  if (m.node !== undefined) writeNode(m.node, w.uint32(18).fork()).ldelim();
  if (m.service !== undefined) writeService(m.service, w.uint32(26).fork()).ldelim();
  if (m.task !== undefined) writeTask(m.task, w.uint32(34).fork()).ldelim();
  if (m.network !== undefined) writeNetwork(m.network, w.uint32(42).fork()).ldelim();
  if (m.cluster !== undefined) writeCluster(m.cluster, w.uint32(50).fork()).ldelim();
  if (m.secret !== undefined) writeSecret(m.secret, w.uint32(58).fork()).ldelim();
  if (m.resource !== undefined) writeResource(m.resource, w.uint32(66).fork()).ldelim();
  if (m.extension !== undefined) writeExtension(m.extension, w.uint32(74).fork()).ldelim();
  if (m.config !== undefined) writeConfig(m.config, w.uint32(82).fork()).ldelim();
  if (m.volume !== undefined) writeVolume(m.volume, w.uint32(90).fork()).ldelim();
  return w;
}
export function readStoreAction(r, end) {
  const m = createStoreAction();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.action = r.int32();
        break;
      }
      case 2: {
        m.node = readNode(r, readEnd(r));
        break;
      }
      case 3: {
        m.service = readService(r, readEnd(r));
        break;
      }
      case 4: {
        m.task = readTask(r, readEnd(r));
        break;
      }
      case 5: {
        m.network = readNetwork(r, readEnd(r));
        break;
      }
      case 6: {
        m.cluster = readCluster(r, readEnd(r));
        break;
      }
      case 7: {
        m.secret = readSecret(r, readEnd(r));
        break;
      }
      case 8: {
        m.resource = readResource(r, readEnd(r));
        break;
      }
      case 9: {
        m.extension = readExtension(r, readEnd(r));
        break;
      }
      case 10: {
        m.config = readConfig(r, readEnd(r));
        break;
      }
      case 11: {
        m.volume = readVolume(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StoreAction = /* @__PURE__ */ messageType('docker.swarmkit.v1.StoreAction', createStoreAction, writeStoreAction, readStoreAction);

export function createStoreSnapshot(init) {
  return { nodes: emptyList, services: emptyList, networks: emptyList, tasks: emptyList, clusters: emptyList, secrets: emptyList, resources: emptyList, extensions: emptyList, configs: emptyList, volumes: emptyList, version: 0, events: emptyList, eventFloors: emptyList, ...init };
}
export function writeStoreSnapshot(m, w) {
  if (m.nodes !== emptyList) for (const v of m.nodes) writeNode(v, w.uint32(10).fork()).ldelim();
  if (m.services !== emptyList) for (const v of m.services) writeService(v, w.uint32(18).fork()).ldelim();
  if (m.networks !== emptyList) for (const v of m.networks) writeNetwork(v, w.uint32(26).fork()).ldelim();
  if (m.tasks !== emptyList) for (const v of m.tasks) writeTask(v, w.uint32(34).fork()).ldelim();
  if (m.clusters !== emptyList) for (const v of m.clusters) writeCluster(v, w.uint32(42).fork()).ldelim();
  if (m.secrets !== emptyList) for (const v of m.secrets) writeSecret(v, w.uint32(50).fork()).ldelim();
  if (m.resources !== emptyList) for (const v of m.resources) writeResource(v, w.uint32(58).fork()).ldelim();
  if (m.extensions !== emptyList) for (const v of m.extensions) writeExtension(v, w.uint32(66).fork()).ldelim();
  if (m.configs !== emptyList) for (const v of m.configs) writeConfig(v, w.uint32(74).fork()).ldelim();
  if (m.volumes !== emptyList) for (const v of m.volumes) writeVolume(v, w.uint32(82).fork()).ldelim();
  if (m.version !== 0) writeUint64(w.uint32(8000), m.version);
  if (m.events !== emptyList) for (const v of m.events) writeStoreEvent(v, w.uint32(8082).fork()).ldelim();
  if (m.eventFloors !== emptyList) for (const v of m.eventFloors) writeStoreEventFloor(v, w.uint32(8090).fork()).ldelim();
  return w;
}
export function readStoreSnapshot(r, end) {
  const m = createStoreSnapshot();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodes = withElement(m.nodes, readNode(r, readEnd(r)));
        break;
      }
      case 2: {
        m.services = withElement(m.services, readService(r, readEnd(r)));
        break;
      }
      case 3: {
        m.networks = withElement(m.networks, readNetwork(r, readEnd(r)));
        break;
      }
      case 4: {
        m.tasks = withElement(m.tasks, readTask(r, readEnd(r)));
        break;
      }
      case 5: {
        m.clusters = withElement(m.clusters, readCluster(r, readEnd(r)));
        break;
      }
      case 6: {
        m.secrets = withElement(m.secrets, readSecret(r, readEnd(r)));
        break;
      }
      case 7: {
        m.resources = withElement(m.resources, readResource(r, readEnd(r)));
        break;
      }
      case 8: {
        m.extensions = withElement(m.extensions, readExtension(r, readEnd(r)));
        break;
      }
      case 9: {
        m.configs = withElement(m.configs, readConfig(r, readEnd(r)));
        break;
      }
      case 10: {
        m.volumes = withElement(m.volumes, readVolume(r, readEnd(r)));
        break;
      }
      case 1000: {
        m.version = readUint64(r);
        break;
      }
      case 1010: {
        m.events = withElement(m.events, readStoreEvent(r, readEnd(r)));
        break;
      }
      case 1011: {
        m.eventFloors = withElement(m.eventFloors, readStoreEventFloor(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StoreSnapshot = /* @__PURE__ */ messageType('docker.swarmkit.v1.StoreSnapshot', createStoreSnapshot, writeStoreSnapshot, readStoreSnapshot);

export function createClusterSnapshot(init) {
  return { members: emptyList, removed: emptyList, ...init };
}
export function writeClusterSnapshot(m, w) {
  if (m.members !== emptyList) for (const v of m.members) writeRaftMember(v, w.uint32(10).fork()).ldelim();
  if (m.removed.length > 0) {
    w.uint32(18).fork();
    for (const v of m.removed) writeUint64(w, v);
    w.ldelim();
  }
  return w;
}
export function readClusterSnapshot(r, end) {
  const m = createClusterSnapshot();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.members = withElement(m.members, readRaftMember(r, readEnd(r)));
        break;
      }
      case 2: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.removed = withElement(m.removed, readUint64(r));
        } else m.removed = withElement(m.removed, readUint64(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ClusterSnapshot = /* @__PURE__ */ messageType('docker.swarmkit.v1.ClusterSnapshot', createClusterSnapshot, writeClusterSnapshot, readClusterSnapshot);

export function createSnapshot(init) {
  return { version: 0, membership: undefined, store: undefined, ...init };
}
export function writeSnapshot(m, w) {
  if (m.version !== 0) w.uint32(8).int32(m.version);
  if (m.membership !== undefined) writeClusterSnapshot(m.membership, w.uint32(18).fork()).ldelim();
  if (m.store !== undefined) writeStoreSnapshot(m.store, w.uint32(26).fork()).ldelim();
  return w;
}
export function readSnapshot(r, end) {
  const m = createSnapshot();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.version = r.int32();
        break;
      }
      case 2: {
        m.membership = readClusterSnapshot(r, readEnd(r));
        break;
      }
      case 3: {
        m.store = readStoreSnapshot(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Snapshot = /* @__PURE__ */ messageType('docker.swarmkit.v1.Snapshot', createSnapshot, writeSnapshot, readSnapshot);

export function createRoleOwner(init) {
  return { nodeId: '', nodeName: '', taskId: '', taskName: '', ...init };
}
export function writeRoleOwner(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.nodeName !== '') w.uint32(18).string(m.nodeName);
  if (m.taskId !== '') w.uint32(26).string(m.taskId);
  if (m.taskName !== '') w.uint32(34).string(m.taskName);
  return w;
}
export function readRoleOwner(r, end) {
  const m = createRoleOwner();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.nodeName = r.string();
        break;
      }
      case 3: {
        m.taskId = r.string();
        break;
      }
      case 4: {
        m.taskName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RoleOwner = /* @__PURE__ */ messageType('docker.swarmkit.v1.RoleOwner', createRoleOwner, writeRoleOwner, readRoleOwner);

export function createRoleChange(init) {
  return { role: '', serviceId: '', from: undefined, to: undefined, reason: '', message: '', counts: emptyMap, claimantIds: emptyList, ...init };
}
export function writeRoleChange(m, w) {
  if (m.role !== '') w.uint32(10).string(m.role);
  if (m.serviceId !== '') w.uint32(18).string(m.serviceId);
  if (m.from !== undefined) writeRoleOwner(m.from, w.uint32(26).fork()).ldelim();
  if (m.to !== undefined) writeRoleOwner(m.to, w.uint32(34).fork()).ldelim();
  if (m.reason !== '') w.uint32(42).string(m.reason);
  if (m.message !== '') w.uint32(50).string(m.message);
  if (m.counts !== emptyMap) for (const k of globalThis.Object.keys(m.counts)) {
    w.uint32(58).fork().uint32(10).string(k);
    w.uint32(16).uint32(m.counts[k]);
    w.ldelim();
  }
  if (m.claimantIds !== emptyList) for (const v of m.claimantIds) w.uint32(66).string(v);
  return w;
}
export function readRoleChange(r, end) {
  const m = createRoleChange();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.role = r.string();
        break;
      }
      case 2: {
        m.serviceId = r.string();
        break;
      }
      case 3: {
        m.from = readRoleOwner(r, readEnd(r));
        break;
      }
      case 4: {
        m.to = readRoleOwner(r, readEnd(r));
        break;
      }
      case 5: {
        m.reason = r.string();
        break;
      }
      case 6: {
        m.message = r.string();
        break;
      }
      case 7: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.uint32();
          else r.skipType(entryTag & 7);
        }
        m.counts = withEntry(m.counts, key, value);
        break;
      }
      case 8: {
        m.claimantIds = withElement(m.claimantIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RoleChange = /* @__PURE__ */ messageType('docker.swarmkit.v1.RoleChange', createRoleChange, writeRoleChange, readRoleChange);

export function createTakeover(init) {
  return { phase: '', details: '', version: 0, ...init };
}
export function writeTakeover(m, w) {
  if (m.phase !== '') w.uint32(10).string(m.phase);
  if (m.details !== '') w.uint32(18).string(m.details);
  if (m.version !== 0) writeUint64(w.uint32(24), m.version);
  return w;
}
export function readTakeover(r, end) {
  const m = createTakeover();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.phase = r.string();
        break;
      }
      case 2: {
        m.details = r.string();
        break;
      }
      case 3: {
        m.version = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Takeover = /* @__PURE__ */ messageType('docker.swarmkit.v1.Takeover', createTakeover, writeTakeover, readTakeover);

export function createTakeoverGroup(init) {
  return { name: '', phase: '', serviceIds: emptyList, networks: emptyList, details: emptyBytes, detailsDigest: '', version: 0, places: emptyList, ...init };
}
export function writeTakeoverGroup(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.phase !== '') w.uint32(18).string(m.phase);
  if (m.serviceIds !== emptyList) for (const v of m.serviceIds) w.uint32(26).string(v);
  if (m.networks !== emptyList) for (const v of m.networks) w.uint32(34).string(v);
  if (m.details.length > 0) w.uint32(42).bytes(m.details);
  if (m.detailsDigest !== '') w.uint32(50).string(m.detailsDigest);
  if (m.version !== 0) writeUint64(w.uint32(56), m.version);
  if (m.places !== emptyList) for (const v of m.places) writeTakeoverPlace(v, w.uint32(66).fork()).ldelim();
  return w;
}
export function readTakeoverGroup(r, end) {
  const m = createTakeoverGroup();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.phase = r.string();
        break;
      }
      case 3: {
        m.serviceIds = withElement(m.serviceIds, r.string());
        break;
      }
      case 4: {
        m.networks = withElement(m.networks, r.string());
        break;
      }
      case 5: {
        m.details = readBytes(r);
        break;
      }
      case 6: {
        m.detailsDigest = r.string();
        break;
      }
      case 7: {
        m.version = readUint64(r);
        break;
      }
      case 8: {
        m.places = withElement(m.places, readTakeoverPlace(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TakeoverGroup = /* @__PURE__ */ messageType('docker.swarmkit.v1.TakeoverGroup', createTakeoverGroup, writeTakeoverGroup, readTakeoverGroup);

export function createTakeoverPlace(init) {
  return { serviceId: '', slot: 0, nodeId: '', ...init };
}
export function writeTakeoverPlace(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.slot !== 0) writeUint64(w.uint32(16), m.slot);
  if (m.nodeId !== '') w.uint32(26).string(m.nodeId);
  return w;
}
export function readTakeoverPlace(r, end) {
  const m = createTakeoverPlace();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.slot = readUint64(r);
        break;
      }
      case 3: {
        m.nodeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TakeoverPlace = /* @__PURE__ */ messageType('docker.swarmkit.v1.TakeoverPlace', createTakeoverPlace, writeTakeoverPlace, readTakeoverPlace);

export function createTakeoverOrigin(init) {
  return { digest: '', nodeSpec: undefined, problem: '', isGone: false, dockerVersion: 0, ...init };
}
export function writeTakeoverOrigin(m, w) {
  if (m.digest !== '') w.uint32(10).string(m.digest);
  if (m.nodeSpec !== undefined) writeNodeSpec(m.nodeSpec, w.uint32(18).fork()).ldelim();
  if (m.problem !== '') w.uint32(26).string(m.problem);
  if (m.isGone !== false) w.uint32(32).bool(m.isGone);
  if (m.dockerVersion !== 0) writeUint64(w.uint32(40), m.dockerVersion);
  return w;
}
export function readTakeoverOrigin(r, end) {
  const m = createTakeoverOrigin();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.digest = r.string();
        break;
      }
      case 2: {
        m.nodeSpec = readNodeSpec(r, readEnd(r));
        break;
      }
      case 3: {
        m.problem = r.string();
        break;
      }
      case 4: {
        m.isGone = r.bool();
        break;
      }
      case 5: {
        m.dockerVersion = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TakeoverOrigin = /* @__PURE__ */ messageType('docker.swarmkit.v1.TakeoverOrigin', createTakeoverOrigin, writeTakeoverOrigin, readTakeoverOrigin);

export function createGetTakeoverRequest(init) {
  return { ...init };
}
export function writeGetTakeoverRequest(m, w) {
  return w;
}
export function readGetTakeoverRequest(r, end) {
  const m = createGetTakeoverRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetTakeoverRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetTakeoverRequest', createGetTakeoverRequest, writeGetTakeoverRequest, readGetTakeoverRequest);

export function createGetTakeoverResponse(init) {
  return { takeover: undefined, groups: emptyList, dockerServiceIds: emptyList, ...init };
}
export function writeGetTakeoverResponse(m, w) {
  if (m.takeover !== undefined) writeTakeover(m.takeover, w.uint32(10).fork()).ldelim();
  if (m.groups !== emptyList) for (const v of m.groups) writeTakeoverGroup(v, w.uint32(18).fork()).ldelim();
  if (m.dockerServiceIds !== emptyList) for (const v of m.dockerServiceIds) w.uint32(26).string(v);
  return w;
}
export function readGetTakeoverResponse(r, end) {
  const m = createGetTakeoverResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.takeover = readTakeover(r, readEnd(r));
        break;
      }
      case 2: {
        m.groups = withElement(m.groups, readTakeoverGroup(r, readEnd(r)));
        break;
      }
      case 3: {
        m.dockerServiceIds = withElement(m.dockerServiceIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const GetTakeoverResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.GetTakeoverResponse', createGetTakeoverResponse, writeGetTakeoverResponse, readGetTakeoverResponse);

export function createSaveTakeoverRequest(init) {
  return { takeover: undefined, ...init };
}
export function writeSaveTakeoverRequest(m, w) {
  if (m.takeover !== undefined) writeTakeover(m.takeover, w.uint32(10).fork()).ldelim();
  return w;
}
export function readSaveTakeoverRequest(r, end) {
  const m = createSaveTakeoverRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.takeover = readTakeover(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SaveTakeoverRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.SaveTakeoverRequest', createSaveTakeoverRequest, writeSaveTakeoverRequest, readSaveTakeoverRequest);

export function createSaveTakeoverGroupRequest(init) {
  return { group: undefined, ...init };
}
export function writeSaveTakeoverGroupRequest(m, w) {
  if (m.group !== undefined) writeTakeoverGroup(m.group, w.uint32(10).fork()).ldelim();
  return w;
}
export function readSaveTakeoverGroupRequest(r, end) {
  const m = createSaveTakeoverGroupRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.group = readTakeoverGroup(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SaveTakeoverGroupRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.SaveTakeoverGroupRequest', createSaveTakeoverGroupRequest, writeSaveTakeoverGroupRequest, readSaveTakeoverGroupRequest);

export function createSaveTakeoverResponse(init) {
  return { version: 0, ...init };
}
export function writeSaveTakeoverResponse(m, w) {
  if (m.version !== 0) writeUint64(w.uint32(8), m.version);
  return w;
}
export function readSaveTakeoverResponse(r, end) {
  const m = createSaveTakeoverResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.version = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SaveTakeoverResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.SaveTakeoverResponse', createSaveTakeoverResponse, writeSaveTakeoverResponse, readSaveTakeoverResponse);

export function createRemoveTakeoverGroupRequest(init) {
  return { name: '', version: 0, ...init };
}
export function writeRemoveTakeoverGroupRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.version !== 0) writeUint64(w.uint32(16), m.version);
  return w;
}
export function readRemoveTakeoverGroupRequest(r, end) {
  const m = createRemoveTakeoverGroupRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.version = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveTakeoverGroupRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveTakeoverGroupRequest', createRemoveTakeoverGroupRequest, writeRemoveTakeoverGroupRequest, readRemoveTakeoverGroupRequest);

export function createRemoveTakeoverGroupResponse(init) {
  return { ...init };
}
export function writeRemoveTakeoverGroupResponse(m, w) {
  return w;
}
export function readRemoveTakeoverGroupResponse(r, end) {
  const m = createRemoveTakeoverGroupResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveTakeoverGroupResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.RemoveTakeoverGroupResponse', createRemoveTakeoverGroupResponse, writeRemoveTakeoverGroupResponse, readRemoveTakeoverGroupResponse);

export function createTakeoverPart(init) {
  return { clusterId: '', objects: undefined, allIds: emptyList, isFirst: false, neededIds: emptyList, ...init };
}
export function writeTakeoverPart(m, w) {
  if (m.clusterId !== '') w.uint32(10).string(m.clusterId);
  if (m.objects !== undefined) writeStoreSnapshot(m.objects, w.uint32(18).fork()).ldelim();
  if (m.allIds !== emptyList) for (const v of m.allIds) w.uint32(26).string(v);
  if (m.isFirst !== false) w.uint32(32).bool(m.isFirst);
  if (m.neededIds !== emptyList) for (const v of m.neededIds) w.uint32(42).string(v);
  return w;
}
export function readTakeoverPart(r, end) {
  const m = createTakeoverPart();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.clusterId = r.string();
        break;
      }
      case 2: {
        m.objects = readStoreSnapshot(r, readEnd(r));
        break;
      }
      case 3: {
        m.allIds = withElement(m.allIds, r.string());
        break;
      }
      case 4: {
        m.isFirst = r.bool();
        break;
      }
      case 5: {
        m.neededIds = withElement(m.neededIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TakeoverPart = /* @__PURE__ */ messageType('docker.swarmkit.v1.TakeoverPart', createTakeoverPart, writeTakeoverPart, readTakeoverPart);

export function createTakeoverResult(init) {
  return { subject: '', problem: '', ...init };
}
export function writeTakeoverResult(m, w) {
  if (m.subject !== '') w.uint32(10).string(m.subject);
  if (m.problem !== '') w.uint32(18).string(m.problem);
  return w;
}
export function readTakeoverResult(r, end) {
  const m = createTakeoverResult();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.subject = r.string();
        break;
      }
      case 2: {
        m.problem = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TakeoverResult = /* @__PURE__ */ messageType('docker.swarmkit.v1.TakeoverResult', createTakeoverResult, writeTakeoverResult, readTakeoverResult);

export function createTakeoverResults(init) {
  return { results: emptyList, ...init };
}
export function writeTakeoverResults(m, w) {
  if (m.results !== emptyList) for (const v of m.results) writeTakeoverResult(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readTakeoverResults(r, end) {
  const m = createTakeoverResults();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.results = withElement(m.results, readTakeoverResult(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TakeoverResults = /* @__PURE__ */ messageType('docker.swarmkit.v1.TakeoverResults', createTakeoverResults, writeTakeoverResults, readTakeoverResults);

export function createSessionRequest(init) {
  return { description: undefined, sessionId: '', running: undefined, startingTaskIds: emptyList, startedTaskIds: emptyList, seenState: undefined, ...init };
}
export function writeSessionRequest(m, w) {
  if (m.description !== undefined) writeNodeDescription(m.description, w.uint32(10).fork()).ldelim();
  if (m.sessionId !== '') w.uint32(18).string(m.sessionId);
  if (m.running !== undefined) writeRunningTasks(m.running, w.uint32(8002).fork()).ldelim();
  if (m.startingTaskIds !== emptyList) for (const v of m.startingTaskIds) w.uint32(8010).string(v);
  if (m.startedTaskIds !== emptyList) for (const v of m.startedTaskIds) w.uint32(8018).string(v);
  if (m.seenState !== undefined) writeStateMark(m.seenState, w.uint32(8026).fork()).ldelim();
  return w;
}
export function readSessionRequest(r, end) {
  const m = createSessionRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.description = readNodeDescription(r, readEnd(r));
        break;
      }
      case 2: {
        m.sessionId = r.string();
        break;
      }
      case 1000: {
        m.running = readRunningTasks(r, readEnd(r));
        break;
      }
      case 1001: {
        m.startingTaskIds = withElement(m.startingTaskIds, r.string());
        break;
      }
      case 1002: {
        m.startedTaskIds = withElement(m.startedTaskIds, r.string());
        break;
      }
      case 1003: {
        m.seenState = readStateMark(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SessionRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.SessionRequest', createSessionRequest, writeSessionRequest, readSessionRequest);

export function createStateMark(init) {
  return { generation: 0, epochId: '', version: 0, ...init };
}
export function writeStateMark(m, w) {
  if (m.generation !== 0) writeUint64(w.uint32(8), m.generation);
  if (m.epochId !== '') w.uint32(18).string(m.epochId);
  if (m.version !== 0) writeUint64(w.uint32(24), m.version);
  return w;
}
export function readStateMark(r, end) {
  const m = createStateMark();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.generation = readUint64(r);
        break;
      }
      case 2: {
        m.epochId = r.string();
        break;
      }
      case 3: {
        m.version = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StateMark = /* @__PURE__ */ messageType('docker.swarmkit.v1.StateMark', createStateMark, writeStateMark, readStateMark);

export function createStateLineage(init) {
  return { generation: 0, epochs: emptyList, ...init };
}
export function writeStateLineage(m, w) {
  if (m.generation !== 0) writeUint64(w.uint32(8), m.generation);
  if (m.epochs !== emptyList) for (const v of m.epochs) writeStateLineageEpoch(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readStateLineage(r, end) {
  const m = createStateLineage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.generation = readUint64(r);
        break;
      }
      case 2: {
        m.epochs = withElement(m.epochs, readStateLineageEpoch(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StateLineage = /* @__PURE__ */ messageType('docker.swarmkit.v1.StateLineage', createStateLineage, writeStateLineage, readStateLineage);

export function createStateLineageEpoch(init) {
  return { id: '', afterVersion: 0, ...init };
}
export function writeStateLineageEpoch(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.afterVersion !== 0) writeUint64(w.uint32(16), m.afterVersion);
  return w;
}
export function readStateLineageEpoch(r, end) {
  const m = createStateLineageEpoch();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.afterVersion = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StateLineageEpoch = /* @__PURE__ */ messageType('docker.swarmkit.v1.StateLineage.Epoch', createStateLineageEpoch, writeStateLineageEpoch, readStateLineageEpoch);

export function createRunningTasks(init) {
  return { ids: emptyList, ...init };
}
export function writeRunningTasks(m, w) {
  if (m.ids !== emptyList) for (const v of m.ids) w.uint32(10).string(v);
  return w;
}
export function readRunningTasks(r, end) {
  const m = createRunningTasks();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.ids = withElement(m.ids, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RunningTasks = /* @__PURE__ */ messageType('docker.swarmkit.v1.RunningTasks', createRunningTasks, writeRunningTasks, readRunningTasks);

export function createSessionMessage(init) {
  return { sessionId: '', node: undefined, managers: emptyList, networkBootstrapKeys: emptyList, rootCa: emptyBytes, policy: undefined, signatures: undefined, isUsernsPrivate: false, logPolicy: undefined, ...init };
}
export function writeSessionMessage(m, w) {
  if (m.sessionId !== '') w.uint32(10).string(m.sessionId);
  if (m.node !== undefined) writeNode(m.node, w.uint32(18).fork()).ldelim();
  if (m.managers !== emptyList) for (const v of m.managers) writeWeightedPeer(v, w.uint32(26).fork()).ldelim();
  if (m.networkBootstrapKeys !== emptyList) for (const v of m.networkBootstrapKeys) writeEncryptionKey(v, w.uint32(34).fork()).ldelim();
  if (m.rootCa.length > 0) w.uint32(42).bytes(m.rootCa);
  if (m.policy !== undefined) writeHostAccessPolicy(m.policy, w.uint32(8002).fork()).ldelim();
  if (m.signatures !== undefined) writeSignaturePolicy(m.signatures, w.uint32(9602).fork()).ldelim();
  if (m.isUsernsPrivate !== false) w.uint32(9608).bool(m.isUsernsPrivate);
  if (m.logPolicy !== undefined) writeLogPolicy(m.logPolicy, w.uint32(9618).fork()).ldelim();
  return w;
}
export function readSessionMessage(r, end) {
  const m = createSessionMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sessionId = r.string();
        break;
      }
      case 2: {
        m.node = readNode(r, readEnd(r));
        break;
      }
      case 3: {
        m.managers = withElement(m.managers, readWeightedPeer(r, readEnd(r)));
        break;
      }
      case 4: {
        m.networkBootstrapKeys = withElement(m.networkBootstrapKeys, readEncryptionKey(r, readEnd(r)));
        break;
      }
      case 5: {
        m.rootCa = readBytes(r);
        break;
      }
      case 1000: {
        m.policy = readHostAccessPolicy(r, readEnd(r));
        break;
      }
      case 1200: {
        m.signatures = readSignaturePolicy(r, readEnd(r));
        break;
      }
      case 1201: {
        m.isUsernsPrivate = r.bool();
        break;
      }
      case 1202: {
        m.logPolicy = readLogPolicy(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SessionMessage = /* @__PURE__ */ messageType('docker.swarmkit.v1.SessionMessage', createSessionMessage, writeSessionMessage, readSessionMessage);

export function createLogPolicy(init) {
  return { retention: '', erasures: emptyList, ...init };
}
export function writeLogPolicy(m, w) {
  if (m.retention !== '') w.uint32(10).string(m.retention);
  if (m.erasures !== emptyList) for (const v of m.erasures) writeLogErasure(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readLogPolicy(r, end) {
  const m = createLogPolicy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.retention = r.string();
        break;
      }
      case 2: {
        m.erasures = withElement(m.erasures, readLogErasure(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogPolicy = /* @__PURE__ */ messageType('docker.swarmkit.v1.LogPolicy', createLogPolicy, writeLogPolicy, readLogPolicy);

export function createSignaturePolicy(init) {
  return { rules: '', ...init };
}
export function writeSignaturePolicy(m, w) {
  if (m.rules !== '') w.uint32(10).string(m.rules);
  return w;
}
export function readSignaturePolicy(r, end) {
  const m = createSignaturePolicy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.rules = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SignaturePolicy = /* @__PURE__ */ messageType('docker.swarmkit.v1.SignaturePolicy', createSignaturePolicy, writeSignaturePolicy, readSignaturePolicy);

export function createHostAccessPolicy(init) {
  return { allowed: emptyList, ...init };
}
export function writeHostAccessPolicy(m, w) {
  if (m.allowed !== emptyList) for (const v of m.allowed) w.uint32(10).string(v);
  return w;
}
export function readHostAccessPolicy(r, end) {
  const m = createHostAccessPolicy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.allowed = withElement(m.allowed, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HostAccessPolicy = /* @__PURE__ */ messageType('docker.swarmkit.v1.HostAccessPolicy', createHostAccessPolicy, writeHostAccessPolicy, readHostAccessPolicy);

export function createHeartbeatRequest(init) {
  return { sessionId: '', stop: undefined, isClone: false, ...init };
}
export function writeHeartbeatRequest(m, w) {
  if (m.sessionId !== '') w.uint32(10).string(m.sessionId);
  if (m.stop !== undefined) writePlannedStop(m.stop, w.uint32(8002).fork()).ldelim();
  if (m.isClone !== false) w.uint32(8008).bool(m.isClone);
  return w;
}
export function readHeartbeatRequest(r, end) {
  const m = createHeartbeatRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sessionId = r.string();
        break;
      }
      case 1000: {
        m.stop = readPlannedStop(r, readEnd(r));
        break;
      }
      case 1001: {
        m.isClone = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HeartbeatRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.HeartbeatRequest', createHeartbeatRequest, writeHeartbeatRequest, readHeartbeatRequest);

export function createPlannedStop(init) {
  return { returnWithin: undefined, ...init };
}
export function writePlannedStop(m, w) {
  if (m.returnWithin !== undefined) writeDuration(m.returnWithin, w.uint32(10).fork()).ldelim();
  return w;
}
export function readPlannedStop(r, end) {
  const m = createPlannedStop();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.returnWithin = readDuration(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PlannedStop = /* @__PURE__ */ messageType('docker.swarmkit.v1.PlannedStop', createPlannedStop, writePlannedStop, readPlannedStop);

export function createHeartbeatResponse(init) {
  return { period: undefined, defaultPeriod: undefined, ...init };
}
export function writeHeartbeatResponse(m, w) {
  if (m.period !== undefined) writeDuration(m.period, w.uint32(10).fork()).ldelim();
  if (m.defaultPeriod !== undefined) writeDuration(m.defaultPeriod, w.uint32(8002).fork()).ldelim();
  return w;
}
export function readHeartbeatResponse(r, end) {
  const m = createHeartbeatResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.period = readDuration(r, readEnd(r));
        break;
      }
      case 1000: {
        m.defaultPeriod = readDuration(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HeartbeatResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.HeartbeatResponse', createHeartbeatResponse, writeHeartbeatResponse, readHeartbeatResponse);

export function createUpdateTaskStatusRequest(init) {
  return { sessionId: '', updates: emptyList, ...init };
}
export function writeUpdateTaskStatusRequest(m, w) {
  if (m.sessionId !== '') w.uint32(10).string(m.sessionId);
  if (m.updates !== emptyList) for (const v of m.updates) writeUpdateTaskStatusRequestTaskStatusUpdate(v, w.uint32(26).fork()).ldelim();
  return w;
}
export function readUpdateTaskStatusRequest(r, end) {
  const m = createUpdateTaskStatusRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sessionId = r.string();
        break;
      }
      case 3: {
        m.updates = withElement(m.updates, readUpdateTaskStatusRequestTaskStatusUpdate(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateTaskStatusRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateTaskStatusRequest', createUpdateTaskStatusRequest, writeUpdateTaskStatusRequest, readUpdateTaskStatusRequest);

export function createUpdateTaskStatusRequestTaskStatusUpdate(init) {
  return { taskId: '', status: undefined, ...init };
}
export function writeUpdateTaskStatusRequestTaskStatusUpdate(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.status !== undefined) writeTaskStatus(m.status, w.uint32(18).fork()).ldelim();
  return w;
}
export function readUpdateTaskStatusRequestTaskStatusUpdate(r, end) {
  const m = createUpdateTaskStatusRequestTaskStatusUpdate();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.status = readTaskStatus(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateTaskStatusRequestTaskStatusUpdate = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateTaskStatusRequest.TaskStatusUpdate', createUpdateTaskStatusRequestTaskStatusUpdate, writeUpdateTaskStatusRequestTaskStatusUpdate, readUpdateTaskStatusRequestTaskStatusUpdate);

export function createUpdateTaskStatusResponse(init) {
  return { ...init };
}
export function writeUpdateTaskStatusResponse(m, w) {
  return w;
}
export function readUpdateTaskStatusResponse(r, end) {
  const m = createUpdateTaskStatusResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateTaskStatusResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateTaskStatusResponse', createUpdateTaskStatusResponse, writeUpdateTaskStatusResponse, readUpdateTaskStatusResponse);

export function createUpdateVolumeStatusRequest(init) {
  return { sessionId: '', updates: emptyList, ...init };
}
export function writeUpdateVolumeStatusRequest(m, w) {
  if (m.sessionId !== '') w.uint32(10).string(m.sessionId);
  if (m.updates !== emptyList) for (const v of m.updates) writeUpdateVolumeStatusRequestVolumeStatusUpdate(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readUpdateVolumeStatusRequest(r, end) {
  const m = createUpdateVolumeStatusRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sessionId = r.string();
        break;
      }
      case 2: {
        m.updates = withElement(m.updates, readUpdateVolumeStatusRequestVolumeStatusUpdate(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateVolumeStatusRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateVolumeStatusRequest', createUpdateVolumeStatusRequest, writeUpdateVolumeStatusRequest, readUpdateVolumeStatusRequest);

export function createUpdateVolumeStatusRequestVolumeStatusUpdate(init) {
  return { id: '', unpublished: false, ...init };
}
export function writeUpdateVolumeStatusRequestVolumeStatusUpdate(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.unpublished !== false) w.uint32(16).bool(m.unpublished);
  return w;
}
export function readUpdateVolumeStatusRequestVolumeStatusUpdate(r, end) {
  const m = createUpdateVolumeStatusRequestVolumeStatusUpdate();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.unpublished = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateVolumeStatusRequestVolumeStatusUpdate = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateVolumeStatusRequest.VolumeStatusUpdate', createUpdateVolumeStatusRequestVolumeStatusUpdate, writeUpdateVolumeStatusRequestVolumeStatusUpdate, readUpdateVolumeStatusRequestVolumeStatusUpdate);

export function createUpdateVolumeStatusResponse(init) {
  return { ...init };
}
export function writeUpdateVolumeStatusResponse(m, w) {
  return w;
}
export function readUpdateVolumeStatusResponse(r, end) {
  const m = createUpdateVolumeStatusResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UpdateVolumeStatusResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.UpdateVolumeStatusResponse', createUpdateVolumeStatusResponse, writeUpdateVolumeStatusResponse, readUpdateVolumeStatusResponse);

export function createTasksRequest(init) {
  return { sessionId: '', ...init };
}
export function writeTasksRequest(m, w) {
  if (m.sessionId !== '') w.uint32(10).string(m.sessionId);
  return w;
}
export function readTasksRequest(r, end) {
  const m = createTasksRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sessionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TasksRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.TasksRequest', createTasksRequest, writeTasksRequest, readTasksRequest);

export function createTasksMessage(init) {
  return { tasks: emptyList, ...init };
}
export function writeTasksMessage(m, w) {
  if (m.tasks !== emptyList) for (const v of m.tasks) writeTask(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readTasksMessage(r, end) {
  const m = createTasksMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.tasks = withElement(m.tasks, readTask(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TasksMessage = /* @__PURE__ */ messageType('docker.swarmkit.v1.TasksMessage', createTasksMessage, writeTasksMessage, readTasksMessage);

export function createAssignmentsRequest(init) {
  return { sessionId: '', ...init };
}
export function writeAssignmentsRequest(m, w) {
  if (m.sessionId !== '') w.uint32(10).string(m.sessionId);
  return w;
}
export function readAssignmentsRequest(r, end) {
  const m = createAssignmentsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sessionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AssignmentsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.AssignmentsRequest', createAssignmentsRequest, writeAssignmentsRequest, readAssignmentsRequest);

export function createAssignmentsMessage(init) {
  return { type: 0, appliesTo: '', resultsIn: '', changes: emptyList, state: undefined, ...init };
}
export function writeAssignmentsMessage(m, w) {
  if (m.type !== 0) w.uint32(8).int32(m.type);
  if (m.appliesTo !== '') w.uint32(18).string(m.appliesTo);
  if (m.resultsIn !== '') w.uint32(26).string(m.resultsIn);
  if (m.changes !== emptyList) for (const v of m.changes) writeAssignmentChange(v, w.uint32(34).fork()).ldelim();
  if (m.state !== undefined) writeStateMark(m.state, w.uint32(8002).fork()).ldelim();
  return w;
}
export function readAssignmentsMessage(r, end) {
  const m = createAssignmentsMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.type = r.int32();
        break;
      }
      case 2: {
        m.appliesTo = r.string();
        break;
      }
      case 3: {
        m.resultsIn = r.string();
        break;
      }
      case 4: {
        m.changes = withElement(m.changes, readAssignmentChange(r, readEnd(r)));
        break;
      }
      case 1000: {
        m.state = readStateMark(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AssignmentsMessage = /* @__PURE__ */ messageType('docker.swarmkit.v1.AssignmentsMessage', createAssignmentsMessage, writeAssignmentsMessage, readAssignmentsMessage);

export function createWeightedPeer(init) {
  return { peer: undefined, weight: 0, ...init };
}
export function writeWeightedPeer(m, w) {
  if (m.peer !== undefined) writePeer(m.peer, w.uint32(10).fork()).ldelim();
  if (m.weight !== 0) writeInt64(w.uint32(16), m.weight);
  return w;
}
export function readWeightedPeer(r, end) {
  const m = createWeightedPeer();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.peer = readPeer(r, readEnd(r));
        break;
      }
      case 2: {
        m.weight = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WeightedPeer = /* @__PURE__ */ messageType('docker.swarmkit.v1.WeightedPeer', createWeightedPeer, writeWeightedPeer, readWeightedPeer);

export function createHealthCheckRequest(init) {
  return { service: '', ...init };
}
export function writeHealthCheckRequest(m, w) {
  if (m.service !== '') w.uint32(10).string(m.service);
  return w;
}
export function readHealthCheckRequest(r, end) {
  const m = createHealthCheckRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.service = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HealthCheckRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.HealthCheckRequest', createHealthCheckRequest, writeHealthCheckRequest, readHealthCheckRequest);

export function createHealthCheckResponse(init) {
  return { status: 0, ...init };
}
export function writeHealthCheckResponse(m, w) {
  if (m.status !== 0) w.uint32(8).int32(m.status);
  return w;
}
export function readHealthCheckResponse(r, end) {
  const m = createHealthCheckResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.status = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HealthCheckResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.HealthCheckResponse', createHealthCheckResponse, writeHealthCheckResponse, readHealthCheckResponse);

export function createImageTag(init) {
  return { name: '', architecture: '', digest: '', nodeId: '', namedAtMs: 0, isBase: false, ...init };
}
export function writeImageTag(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.architecture !== '') w.uint32(18).string(m.architecture);
  if (m.digest !== '') w.uint32(26).string(m.digest);
  if (m.nodeId !== '') w.uint32(34).string(m.nodeId);
  if (m.namedAtMs !== 0) writeUint64(w.uint32(40), m.namedAtMs);
  if (m.isBase !== false) w.uint32(48).bool(m.isBase);
  return w;
}
export function readImageTag(r, end) {
  const m = createImageTag();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.architecture = r.string();
        break;
      }
      case 3: {
        m.digest = r.string();
        break;
      }
      case 4: {
        m.nodeId = r.string();
        break;
      }
      case 5: {
        m.namedAtMs = readUint64(r);
        break;
      }
      case 6: {
        m.isBase = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ImageTag = /* @__PURE__ */ messageType('docker.swarmkit.v1.ImageTag', createImageTag, writeImageTag, readImageTag);

export function createSubscribeLogsRequest(init) {
  return { selector: undefined, options: undefined, ...init };
}
export function writeSubscribeLogsRequest(m, w) {
  if (m.selector !== undefined) writeLogSelector(m.selector, w.uint32(10).fork()).ldelim();
  if (m.options !== undefined) writeLogSubscriptionOptions(m.options, w.uint32(18).fork()).ldelim();
  return w;
}
export function readSubscribeLogsRequest(r, end) {
  const m = createSubscribeLogsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.selector = readLogSelector(r, readEnd(r));
        break;
      }
      case 2: {
        m.options = readLogSubscriptionOptions(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SubscribeLogsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.SubscribeLogsRequest', createSubscribeLogsRequest, writeSubscribeLogsRequest, readSubscribeLogsRequest);

export function createSubscribeLogsMessage(init) {
  return { messages: emptyList, ...init };
}
export function writeSubscribeLogsMessage(m, w) {
  if (m.messages !== emptyList) for (const v of m.messages) writeLogMessage(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readSubscribeLogsMessage(r, end) {
  const m = createSubscribeLogsMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.messages = withElement(m.messages, readLogMessage(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SubscribeLogsMessage = /* @__PURE__ */ messageType('docker.swarmkit.v1.SubscribeLogsMessage', createSubscribeLogsMessage, writeSubscribeLogsMessage, readSubscribeLogsMessage);

export function createListenSubscriptionsRequest(init) {
  return { ...init };
}
export function writeListenSubscriptionsRequest(m, w) {
  return w;
}
export function readListenSubscriptionsRequest(r, end) {
  const m = createListenSubscriptionsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListenSubscriptionsRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.ListenSubscriptionsRequest', createListenSubscriptionsRequest, writeListenSubscriptionsRequest, readListenSubscriptionsRequest);

export function createSubscriptionMessage(init) {
  return { id: '', selector: undefined, options: undefined, close: false, ...init };
}
export function writeSubscriptionMessage(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.selector !== undefined) writeLogSelector(m.selector, w.uint32(18).fork()).ldelim();
  if (m.options !== undefined) writeLogSubscriptionOptions(m.options, w.uint32(26).fork()).ldelim();
  if (m.close !== false) w.uint32(32).bool(m.close);
  return w;
}
export function readSubscriptionMessage(r, end) {
  const m = createSubscriptionMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.selector = readLogSelector(r, readEnd(r));
        break;
      }
      case 3: {
        m.options = readLogSubscriptionOptions(r, readEnd(r));
        break;
      }
      case 4: {
        m.close = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SubscriptionMessage = /* @__PURE__ */ messageType('docker.swarmkit.v1.SubscriptionMessage', createSubscriptionMessage, writeSubscriptionMessage, readSubscriptionMessage);

export function createPublishLogsMessage(init) {
  return { subscriptionId: '', messages: emptyList, close: false, ...init };
}
export function writePublishLogsMessage(m, w) {
  if (m.subscriptionId !== '') w.uint32(10).string(m.subscriptionId);
  if (m.messages !== emptyList) for (const v of m.messages) writeLogMessage(v, w.uint32(18).fork()).ldelim();
  if (m.close !== false) w.uint32(24).bool(m.close);
  return w;
}
export function readPublishLogsMessage(r, end) {
  const m = createPublishLogsMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.subscriptionId = r.string();
        break;
      }
      case 2: {
        m.messages = withElement(m.messages, readLogMessage(r, readEnd(r)));
        break;
      }
      case 3: {
        m.close = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PublishLogsMessage = /* @__PURE__ */ messageType('docker.swarmkit.v1.PublishLogsMessage', createPublishLogsMessage, writePublishLogsMessage, readPublishLogsMessage);

export function createPublishLogsResponse(init) {
  return { ...init };
}
export function writePublishLogsResponse(m, w) {
  return w;
}
export function readPublishLogsResponse(r, end) {
  const m = createPublishLogsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PublishLogsResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.PublishLogsResponse', createPublishLogsResponse, writePublishLogsResponse, readPublishLogsResponse);

export function createLogSubscriptionOptions(init) {
  return { streams: emptyList, follow: false, tail: 0, since: undefined, ...init };
}
export function writeLogSubscriptionOptions(m, w) {
  if (m.streams.length > 0) {
    w.uint32(10).fork();
    for (const v of m.streams) w.int32(v);
    w.ldelim();
  }
  if (m.follow !== false) w.uint32(16).bool(m.follow);
  if (m.tail !== 0) writeInt64(w.uint32(24), m.tail);
  if (m.since !== undefined) writeTimestamp(m.since, w.uint32(34).fork()).ldelim();
  return w;
}
export function readLogSubscriptionOptions(r, end) {
  const m = createLogSubscriptionOptions();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.streams = withElement(m.streams, r.int32());
        } else m.streams = withElement(m.streams, r.int32());
        break;
      }
      case 2: {
        m.follow = r.bool();
        break;
      }
      case 3: {
        m.tail = readInt64(r);
        break;
      }
      case 4: {
        m.since = readTimestamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogSubscriptionOptions = /* @__PURE__ */ messageType('docker.swarmkit.v1.LogSubscriptionOptions', createLogSubscriptionOptions, writeLogSubscriptionOptions, readLogSubscriptionOptions);

export function createLogSelector(init) {
  return { serviceIds: emptyList, nodeIds: emptyList, taskIds: emptyList, ...init };
}
export function writeLogSelector(m, w) {
  if (m.serviceIds !== emptyList) for (const v of m.serviceIds) w.uint32(10).string(v);
  if (m.nodeIds !== emptyList) for (const v of m.nodeIds) w.uint32(18).string(v);
  if (m.taskIds !== emptyList) for (const v of m.taskIds) w.uint32(26).string(v);
  return w;
}
export function readLogSelector(r, end) {
  const m = createLogSelector();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceIds = withElement(m.serviceIds, r.string());
        break;
      }
      case 2: {
        m.nodeIds = withElement(m.nodeIds, r.string());
        break;
      }
      case 3: {
        m.taskIds = withElement(m.taskIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogSelector = /* @__PURE__ */ messageType('docker.swarmkit.v1.LogSelector', createLogSelector, writeLogSelector, readLogSelector);

export function createLogMessage(init) {
  return { context: undefined, timestamp: undefined, stream: 0, data: emptyBytes, attrs: emptyList, ...init };
}
export function writeLogMessage(m, w) {
  if (m.context !== undefined) writeLogContext(m.context, w.uint32(10).fork()).ldelim();
  if (m.timestamp !== undefined) writeTimestamp(m.timestamp, w.uint32(18).fork()).ldelim();
  if (m.stream !== 0) w.uint32(24).int32(m.stream);
  if (m.data.length > 0) w.uint32(34).bytes(m.data);
  if (m.attrs !== emptyList) for (const v of m.attrs) writeLogAttr(v, w.uint32(42).fork()).ldelim();
  return w;
}
export function readLogMessage(r, end) {
  const m = createLogMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.context = readLogContext(r, readEnd(r));
        break;
      }
      case 2: {
        m.timestamp = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.stream = r.int32();
        break;
      }
      case 4: {
        m.data = readBytes(r);
        break;
      }
      case 5: {
        m.attrs = withElement(m.attrs, readLogAttr(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogMessage = /* @__PURE__ */ messageType('docker.swarmkit.v1.LogMessage', createLogMessage, writeLogMessage, readLogMessage);

export function createAttachNetworkRequest(init) {
  return { config: undefined, containerId: '', containerName: '', ...init };
}
export function writeAttachNetworkRequest(m, w) {
  if (m.config !== undefined) writeNetworkAttachmentConfig(m.config, w.uint32(10).fork()).ldelim();
  if (m.containerId !== '') w.uint32(18).string(m.containerId);
  if (m.containerName !== '') w.uint32(8002).string(m.containerName);
  return w;
}
export function readAttachNetworkRequest(r, end) {
  const m = createAttachNetworkRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.config = readNetworkAttachmentConfig(r, readEnd(r));
        break;
      }
      case 2: {
        m.containerId = r.string();
        break;
      }
      case 1000: {
        m.containerName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AttachNetworkRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.AttachNetworkRequest', createAttachNetworkRequest, writeAttachNetworkRequest, readAttachNetworkRequest);

export function createAttachNetworkResponse(init) {
  return { attachmentId: '', ...init };
}
export function writeAttachNetworkResponse(m, w) {
  if (m.attachmentId !== '') w.uint32(10).string(m.attachmentId);
  return w;
}
export function readAttachNetworkResponse(r, end) {
  const m = createAttachNetworkResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.attachmentId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AttachNetworkResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.AttachNetworkResponse', createAttachNetworkResponse, writeAttachNetworkResponse, readAttachNetworkResponse);

export function createDetachNetworkRequest(init) {
  return { attachmentId: '', ...init };
}
export function writeDetachNetworkRequest(m, w) {
  if (m.attachmentId !== '') w.uint32(10).string(m.attachmentId);
  return w;
}
export function readDetachNetworkRequest(r, end) {
  const m = createDetachNetworkRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.attachmentId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DetachNetworkRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.DetachNetworkRequest', createDetachNetworkRequest, writeDetachNetworkRequest, readDetachNetworkRequest);

export function createDetachNetworkResponse(init) {
  return { ...init };
}
export function writeDetachNetworkResponse(m, w) {
  return w;
}
export function readDetachNetworkResponse(r, end) {
  const m = createDetachNetworkResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DetachNetworkResponse = /* @__PURE__ */ messageType('docker.swarmkit.v1.DetachNetworkResponse', createDetachNetworkResponse, writeDetachNetworkResponse, readDetachNetworkResponse);

export function createWatchRequest(init) {
  return { entries: emptyList, resumeFrom: undefined, includeOldObject: false, ...init };
}
export function writeWatchRequest(m, w) {
  if (m.entries !== emptyList) for (const v of m.entries) writeWatchRequestWatchEntry(v, w.uint32(10).fork()).ldelim();
  if (m.resumeFrom !== undefined) writeVersion(m.resumeFrom, w.uint32(18).fork()).ldelim();
  if (m.includeOldObject !== false) w.uint32(24).bool(m.includeOldObject);
  return w;
}
export function readWatchRequest(r, end) {
  const m = createWatchRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.entries = withElement(m.entries, readWatchRequestWatchEntry(r, readEnd(r)));
        break;
      }
      case 2: {
        m.resumeFrom = readVersion(r, readEnd(r));
        break;
      }
      case 3: {
        m.includeOldObject = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WatchRequest = /* @__PURE__ */ messageType('docker.swarmkit.v1.WatchRequest', createWatchRequest, writeWatchRequest, readWatchRequest);

export function createWatchRequestWatchEntry(init) {
  return { kind: '', action: 0, filters: emptyList, ...init };
}
export function writeWatchRequestWatchEntry(m, w) {
  if (m.kind !== '') w.uint32(10).string(m.kind);
  if (m.action !== 0) w.uint32(16).int32(m.action);
  if (m.filters !== emptyList) for (const v of m.filters) writeSelectBy(v, w.uint32(26).fork()).ldelim();
  return w;
}
export function readWatchRequestWatchEntry(r, end) {
  const m = createWatchRequestWatchEntry();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.kind = r.string();
        break;
      }
      case 2: {
        m.action = r.int32();
        break;
      }
      case 3: {
        m.filters = withElement(m.filters, readSelectBy(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WatchRequestWatchEntry = /* @__PURE__ */ messageType('docker.swarmkit.v1.WatchRequest.WatchEntry', createWatchRequestWatchEntry, writeWatchRequestWatchEntry, readWatchRequestWatchEntry);

export function createWatchMessage(init) {
  return { events: emptyList, version: undefined, ...init };
}
export function writeWatchMessage(m, w) {
  if (m.events !== emptyList) for (const v of m.events) writeWatchMessageEvent(v, w.uint32(10).fork()).ldelim();
  if (m.version !== undefined) writeVersion(m.version, w.uint32(18).fork()).ldelim();
  return w;
}
export function readWatchMessage(r, end) {
  const m = createWatchMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.events = withElement(m.events, readWatchMessageEvent(r, readEnd(r)));
        break;
      }
      case 2: {
        m.version = readVersion(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WatchMessage = /* @__PURE__ */ messageType('docker.swarmkit.v1.WatchMessage', createWatchMessage, writeWatchMessage, readWatchMessage);

export function createWatchMessageEvent(init) {
  return { action: 0, object: undefined, oldObject: undefined, ...init };
}
export function writeWatchMessageEvent(m, w) {
  if (m.action !== 0) w.uint32(8).int32(m.action);
  if (m.object !== undefined) writeObject(m.object, w.uint32(18).fork()).ldelim();
  if (m.oldObject !== undefined) writeObject(m.oldObject, w.uint32(26).fork()).ldelim();
  return w;
}
export function readWatchMessageEvent(r, end) {
  const m = createWatchMessageEvent();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.action = r.int32();
        break;
      }
      case 2: {
        m.object = readObject(r, readEnd(r));
        break;
      }
      case 3: {
        m.oldObject = readObject(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WatchMessageEvent = /* @__PURE__ */ messageType('docker.swarmkit.v1.WatchMessage.Event', createWatchMessageEvent, writeWatchMessageEvent, readWatchMessageEvent);

export const CAService = {
  name: 'docker.swarmkit.v1.CA',
  methods: {
    getRootCACertificate: {
      path: '/docker.swarmkit.v1.CA/GetRootCACertificate',
      request: GetRootCACertificateRequest,
      response: GetRootCACertificateResponse,
      requestStream: false,
      responseStream: false,
      roles: ["anonymous"],
    },
    getUnlockKey: {
      path: '/docker.swarmkit.v1.CA/GetUnlockKey',
      request: GetUnlockKeyRequest,
      response: GetUnlockKeyResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
  },
};

export const NodeCAService = {
  name: 'docker.swarmkit.v1.NodeCA',
  methods: {
    issueNodeCertificate: {
      path: '/docker.swarmkit.v1.NodeCA/IssueNodeCertificate',
      request: IssueNodeCertificateRequest,
      response: IssueNodeCertificateResponse,
      requestStream: false,
      responseStream: false,
      roles: ["anonymous"],
    },
    nodeCertificateStatus: {
      path: '/docker.swarmkit.v1.NodeCA/NodeCertificateStatus',
      request: NodeCertificateStatusRequest,
      response: NodeCertificateStatusResponse,
      requestStream: false,
      responseStream: false,
      roles: ["anonymous"],
    },
  },
};

export const RaftService = {
  name: 'docker.swarmkit.v1.Raft',
  methods: {
    processRaftMessage: {
      path: '/docker.swarmkit.v1.Raft/ProcessRaftMessage',
      request: ProcessRaftMessageRequest,
      response: ProcessRaftMessageResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    streamRaftMessage: {
      path: '/docker.swarmkit.v1.Raft/StreamRaftMessage',
      request: StreamRaftMessageRequest,
      response: StreamRaftMessageResponse,
      requestStream: true,
      responseStream: false,
      roles: ["manager"],
    },
    resolveAddress: {
      path: '/docker.swarmkit.v1.Raft/ResolveAddress',
      request: ResolveAddressRequest,
      response: ResolveAddressResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
  },
};

export const RaftMembershipService = {
  name: 'docker.swarmkit.v1.RaftMembership',
  methods: {
    join: {
      path: '/docker.swarmkit.v1.RaftMembership/Join',
      request: JoinRequest,
      response: JoinResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    leave: {
      path: '/docker.swarmkit.v1.RaftMembership/Leave',
      request: LeaveRequest,
      response: LeaveResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
  },
};

export const ControlService = {
  name: 'docker.swarmkit.v1.Control',
  methods: {
    getNode: {
      path: '/docker.swarmkit.v1.Control/GetNode',
      request: GetNodeRequest,
      response: GetNodeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    listNodes: {
      path: '/docker.swarmkit.v1.Control/ListNodes',
      request: ListNodesRequest,
      response: ListNodesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    updateNode: {
      path: '/docker.swarmkit.v1.Control/UpdateNode',
      request: UpdateNodeRequest,
      response: UpdateNodeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeNode: {
      path: '/docker.swarmkit.v1.Control/RemoveNode',
      request: RemoveNodeRequest,
      response: RemoveNodeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listUsers: {
      path: '/docker.swarmkit.v1.Control/ListUsers',
      request: ListUsersRequest,
      response: ListUsersResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    createUser: {
      path: '/docker.swarmkit.v1.Control/CreateUser',
      request: CreateUserRequest,
      response: IssuedUserResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    renewUser: {
      path: '/docker.swarmkit.v1.Control/RenewUser',
      request: RenewUserRequest,
      response: IssuedUserResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    updateUser: {
      path: '/docker.swarmkit.v1.Control/UpdateUser',
      request: UpdateUserRequest,
      response: UpdateUserResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeUser: {
      path: '/docker.swarmkit.v1.Control/RemoveUser',
      request: RemoveUserRequest,
      response: RemoveUserResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    createRule: {
      path: '/docker.swarmkit.v1.Control/CreateRule',
      request: CreateRuleRequest,
      response: CreateRuleResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getLoginPage: {
      path: '/docker.swarmkit.v1.Control/GetLoginPage',
      request: GetLoginPageRequest,
      response: GetLoginPageResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    finishLogin: {
      path: '/docker.swarmkit.v1.Control/FinishLogin',
      request: FinishLoginRequest,
      response: FinishLoginResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    endSession: {
      path: '/docker.swarmkit.v1.Control/EndSession',
      request: EndSessionRequest,
      response: EndSessionResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    rotateUserAuthority: {
      path: '/docker.swarmkit.v1.Control/RotateUserAuthority',
      request: RotateUserAuthorityRequest,
      response: RotateUserAuthorityResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getTask: {
      path: '/docker.swarmkit.v1.Control/GetTask',
      request: GetTaskRequest,
      response: GetTaskResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    listTasks: {
      path: '/docker.swarmkit.v1.Control/ListTasks',
      request: ListTasksRequest,
      response: ListTasksResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    removeTask: {
      path: '/docker.swarmkit.v1.Control/RemoveTask',
      request: RemoveTaskRequest,
      response: RemoveTaskResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    createOneOffTask: {
      path: '/docker.swarmkit.v1.Control/CreateOneOffTask',
      request: CreateOneOffTaskRequest,
      response: CreateOneOffTaskResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    endOneOffTasks: {
      path: '/docker.swarmkit.v1.Control/EndOneOffTasks',
      request: EndOneOffTasksRequest,
      response: EndOneOffTasksResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getService: {
      path: '/docker.swarmkit.v1.Control/GetService',
      request: GetServiceRequest,
      response: GetServiceResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    listServices: {
      path: '/docker.swarmkit.v1.Control/ListServices',
      request: ListServicesRequest,
      response: ListServicesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    listServiceRevisions: {
      path: '/docker.swarmkit.v1.Control/ListServiceRevisions',
      request: ListServiceRevisionsRequest,
      response: ListServiceRevisionsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    openDeployment: {
      path: '/docker.swarmkit.v1.Control/OpenDeployment',
      request: OpenDeploymentRequest,
      response: OpenDeploymentResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    updateDeployment: {
      path: '/docker.swarmkit.v1.Control/UpdateDeployment',
      request: UpdateDeploymentRequest,
      response: UpdateDeploymentResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    cancelDeployment: {
      path: '/docker.swarmkit.v1.Control/CancelDeployment',
      request: CancelDeploymentRequest,
      response: CancelDeploymentResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    appendDeploymentLog: {
      path: '/docker.swarmkit.v1.Control/AppendDeploymentLog',
      request: AppendDeploymentLogRequest,
      response: AppendDeploymentLogResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getDeploymentLog: {
      path: '/docker.swarmkit.v1.Control/GetDeploymentLog',
      request: GetDeploymentLogRequest,
      response: GetDeploymentLogResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    beginDeployment: {
      path: '/docker.swarmkit.v1.Control/BeginDeployment',
      request: BeginDeploymentRequest,
      response: BeginDeploymentResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    reportDeployment: {
      path: '/docker.swarmkit.v1.Control/ReportDeployment',
      request: ReportDeploymentRequest,
      response: ReportDeploymentResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listDeployments: {
      path: '/docker.swarmkit.v1.Control/ListDeployments',
      request: ListDeploymentsRequest,
      response: ListDeploymentsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    followStack: {
      path: '/docker.swarmkit.v1.Control/FollowStack',
      request: FollowStackRequest,
      response: FollowStackResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    syncStack: {
      path: '/docker.swarmkit.v1.Control/SyncStack',
      request: SyncStackRequest,
      response: SyncStackResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    unfollowStack: {
      path: '/docker.swarmkit.v1.Control/UnfollowStack',
      request: UnfollowStackRequest,
      response: UnfollowStackResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listFollowedStacks: {
      path: '/docker.swarmkit.v1.Control/ListFollowedStacks',
      request: ListFollowedStacksRequest,
      response: ListFollowedStacksResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    getRollbackSpec: {
      path: '/docker.swarmkit.v1.Control/GetRollbackSpec',
      request: GetRollbackSpecRequest,
      response: GetRollbackSpecResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    getServiceExplanation: {
      path: '/docker.swarmkit.v1.Control/GetServiceExplanation',
      request: GetServiceExplanationRequest,
      response: GetServiceExplanationResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    createService: {
      path: '/docker.swarmkit.v1.Control/CreateService',
      request: CreateServiceRequest,
      response: CreateServiceResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    updateService: {
      path: '/docker.swarmkit.v1.Control/UpdateService',
      request: UpdateServiceRequest,
      response: UpdateServiceResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    renewServiceLogin: {
      path: '/docker.swarmkit.v1.Control/RenewServiceLogin',
      request: RenewServiceLoginRequest,
      response: RenewServiceLoginResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    rebalanceService: {
      path: '/docker.swarmkit.v1.Control/RebalanceService',
      request: RebalanceServiceRequest,
      response: RebalanceServiceResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getRebalancePlan: {
      path: '/docker.swarmkit.v1.Control/GetRebalancePlan',
      request: GetRebalancePlanRequest,
      response: GetRebalancePlanResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    switchOver: {
      path: '/docker.swarmkit.v1.Control/SwitchOver',
      request: SwitchOverRequest,
      response: SwitchOverResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getStatus: {
      path: '/docker.swarmkit.v1.Control/GetStatus',
      request: GetStatusRequest,
      response: GetStatusResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    getUserns: {
      path: '/docker.swarmkit.v1.Control/GetUserns',
      request: GetUsernsRequest,
      response: GetUsernsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    getForecast: {
      path: '/docker.swarmkit.v1.Control/GetForecast',
      request: GetForecastRequest,
      response: GetForecastResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    listAlerts: {
      path: '/docker.swarmkit.v1.Control/ListAlerts',
      request: ListAlertsRequest,
      response: ListAlertsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    testAlerts: {
      path: '/docker.swarmkit.v1.Control/TestAlerts',
      request: TestAlertsRequest,
      response: TestAlertsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    muteAlerts: {
      path: '/docker.swarmkit.v1.Control/MuteAlerts',
      request: MuteAlertsRequest,
      response: MuteAlertsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    checkSignatures: {
      path: '/docker.swarmkit.v1.Control/CheckSignatures',
      request: CheckSignaturesRequest,
      response: CheckSignaturesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listRoutes: {
      path: '/docker.swarmkit.v1.Control/ListRoutes',
      request: ListRoutesRequest,
      response: ListRoutesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    moveRoutes: {
      path: '/docker.swarmkit.v1.Control/MoveRoutes',
      request: MoveRoutesRequest,
      response: MoveRoutesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getRouteAuthority: {
      path: '/docker.swarmkit.v1.Control/GetRouteAuthority',
      request: GetRouteAuthorityRequest,
      response: GetRouteAuthorityResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    renewRouteAuthority: {
      path: '/docker.swarmkit.v1.Control/RenewRouteAuthority',
      request: RenewRouteAuthorityRequest,
      response: GetRouteAuthorityResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeService: {
      path: '/docker.swarmkit.v1.Control/RemoveService',
      request: RemoveServiceRequest,
      response: RemoveServiceResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listServiceStatuses: {
      path: '/docker.swarmkit.v1.Control/ListServiceStatuses',
      request: ListServiceStatusesRequest,
      response: ListServiceStatusesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    getNetwork: {
      path: '/docker.swarmkit.v1.Control/GetNetwork',
      request: GetNetworkRequest,
      response: GetNetworkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    listNetworks: {
      path: '/docker.swarmkit.v1.Control/ListNetworks',
      request: ListNetworksRequest,
      response: ListNetworksResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    createNetwork: {
      path: '/docker.swarmkit.v1.Control/CreateNetwork',
      request: CreateNetworkRequest,
      response: CreateNetworkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeNetwork: {
      path: '/docker.swarmkit.v1.Control/RemoveNetwork',
      request: RemoveNetworkRequest,
      response: RemoveNetworkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getCluster: {
      path: '/docker.swarmkit.v1.Control/GetCluster',
      request: GetClusterRequest,
      response: GetClusterResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    listClusters: {
      path: '/docker.swarmkit.v1.Control/ListClusters',
      request: ListClustersRequest,
      response: ListClustersResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    updateCluster: {
      path: '/docker.swarmkit.v1.Control/UpdateCluster',
      request: UpdateClusterRequest,
      response: UpdateClusterResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    addLogErasure: {
      path: '/docker.swarmkit.v1.Control/AddLogErasure',
      request: AddLogErasureRequest,
      response: AddLogErasureResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getSecret: {
      path: '/docker.swarmkit.v1.Control/GetSecret',
      request: GetSecretRequest,
      response: GetSecretResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    updateSecret: {
      path: '/docker.swarmkit.v1.Control/UpdateSecret',
      request: UpdateSecretRequest,
      response: UpdateSecretResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listSecrets: {
      path: '/docker.swarmkit.v1.Control/ListSecrets',
      request: ListSecretsRequest,
      response: ListSecretsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    createSecret: {
      path: '/docker.swarmkit.v1.Control/CreateSecret',
      request: CreateSecretRequest,
      response: CreateSecretResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeSecret: {
      path: '/docker.swarmkit.v1.Control/RemoveSecret',
      request: RemoveSecretRequest,
      response: RemoveSecretResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getConfig: {
      path: '/docker.swarmkit.v1.Control/GetConfig',
      request: GetConfigRequest,
      response: GetConfigResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    updateConfig: {
      path: '/docker.swarmkit.v1.Control/UpdateConfig',
      request: UpdateConfigRequest,
      response: UpdateConfigResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listConfigs: {
      path: '/docker.swarmkit.v1.Control/ListConfigs',
      request: ListConfigsRequest,
      response: ListConfigsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    createConfig: {
      path: '/docker.swarmkit.v1.Control/CreateConfig',
      request: CreateConfigRequest,
      response: CreateConfigResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeConfig: {
      path: '/docker.swarmkit.v1.Control/RemoveConfig',
      request: RemoveConfigRequest,
      response: RemoveConfigResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getExtension: {
      path: '/docker.swarmkit.v1.Control/GetExtension',
      request: GetExtensionRequest,
      response: GetExtensionResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    createExtension: {
      path: '/docker.swarmkit.v1.Control/CreateExtension',
      request: CreateExtensionRequest,
      response: CreateExtensionResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeExtension: {
      path: '/docker.swarmkit.v1.Control/RemoveExtension',
      request: RemoveExtensionRequest,
      response: RemoveExtensionResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getResource: {
      path: '/docker.swarmkit.v1.Control/GetResource',
      request: GetResourceRequest,
      response: GetResourceResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    updateResource: {
      path: '/docker.swarmkit.v1.Control/UpdateResource',
      request: UpdateResourceRequest,
      response: UpdateResourceResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listResources: {
      path: '/docker.swarmkit.v1.Control/ListResources',
      request: ListResourcesRequest,
      response: ListResourcesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    createResource: {
      path: '/docker.swarmkit.v1.Control/CreateResource',
      request: CreateResourceRequest,
      response: CreateResourceResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeResource: {
      path: '/docker.swarmkit.v1.Control/RemoveResource',
      request: RemoveResourceRequest,
      response: RemoveResourceResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    createVolume: {
      path: '/docker.swarmkit.v1.Control/CreateVolume',
      request: CreateVolumeRequest,
      response: CreateVolumeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getVolume: {
      path: '/docker.swarmkit.v1.Control/GetVolume',
      request: GetVolumeRequest,
      response: GetVolumeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    updateVolume: {
      path: '/docker.swarmkit.v1.Control/UpdateVolume',
      request: UpdateVolumeRequest,
      response: UpdateVolumeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listVolumes: {
      path: '/docker.swarmkit.v1.Control/ListVolumes',
      request: ListVolumesRequest,
      response: ListVolumesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    removeVolume: {
      path: '/docker.swarmkit.v1.Control/RemoveVolume',
      request: RemoveVolumeRequest,
      response: RemoveVolumeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getTakeover: {
      path: '/docker.swarmkit.v1.Control/GetTakeover',
      request: GetTakeoverRequest,
      response: GetTakeoverResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    saveTakeover: {
      path: '/docker.swarmkit.v1.Control/SaveTakeover',
      request: SaveTakeoverRequest,
      response: SaveTakeoverResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    saveTakeoverGroup: {
      path: '/docker.swarmkit.v1.Control/SaveTakeoverGroup',
      request: SaveTakeoverGroupRequest,
      response: SaveTakeoverResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeTakeoverGroup: {
      path: '/docker.swarmkit.v1.Control/RemoveTakeoverGroup',
      request: RemoveTakeoverGroupRequest,
      response: RemoveTakeoverGroupResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    syncTakeover: {
      path: '/docker.swarmkit.v1.Control/SyncTakeover',
      request: TakeoverPart,
      response: TakeoverResults,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    compareTakeover: {
      path: '/docker.swarmkit.v1.Control/CompareTakeover',
      request: TakeoverPart,
      response: TakeoverResults,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    moveVolume: {
      path: '/docker.swarmkit.v1.Control/MoveVolume',
      request: MoveVolumeRequest,
      response: VolumeOperationStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    useVolume: {
      path: '/docker.swarmkit.v1.Control/UseVolume',
      request: UseVolumeRequest,
      response: LeftVolumes,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    abandonVolume: {
      path: '/docker.swarmkit.v1.Control/AbandonVolume',
      request: AbandonVolumeRequest,
      response: LeftVolumes,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    acceptDiscards: {
      path: '/docker.swarmkit.v1.Control/AcceptDiscards',
      request: AcceptDiscardsRequest,
      response: AcceptedDiscards,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getVolumeOperation: {
      path: '/docker.swarmkit.v1.Control/GetVolumeOperation',
      request: GetVolumeOperationRequest,
      response: VolumeOperationStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    listVolumeOperations: {
      path: '/docker.swarmkit.v1.Control/ListVolumeOperations',
      request: ListVolumeOperationsRequest,
      response: ListVolumeOperationsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    cancelVolumeOperation: {
      path: '/docker.swarmkit.v1.Control/CancelVolumeOperation',
      request: CancelVolumeOperationRequest,
      response: VolumeOperationStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getNodeDrain: {
      path: '/docker.swarmkit.v1.Control/GetNodeDrain',
      request: GetNodeDrainRequest,
      response: NodeDrain,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    createBackupTarget: {
      path: '/docker.swarmkit.v1.Control/CreateBackupTarget',
      request: CreateBackupTargetRequest,
      response: BackupTargetResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    updateBackupTarget: {
      path: '/docker.swarmkit.v1.Control/UpdateBackupTarget',
      request: UpdateBackupTargetRequest,
      response: BackupTargetResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeBackupTarget: {
      path: '/docker.swarmkit.v1.Control/RemoveBackupTarget',
      request: RemoveBackupTargetRequest,
      response: RemoveBackupTargetResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    checkBackupTarget: {
      path: '/docker.swarmkit.v1.Control/CheckBackupTarget',
      request: CheckBackupTargetRequest,
      response: BackupTargetResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getBackupStatus: {
      path: '/docker.swarmkit.v1.Control/GetBackupStatus',
      request: GetBackupStatusRequest,
      response: BackupStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    listBackups: {
      path: '/docker.swarmkit.v1.Control/ListBackups',
      request: ListBackupsRequest,
      response: ListBackupsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    runBackup: {
      path: '/docker.swarmkit.v1.Control/RunBackup',
      request: RunBackupRequest,
      response: RunBackupResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    restoreBackup: {
      path: '/docker.swarmkit.v1.Control/RestoreBackup',
      request: RestoreBackupRequest,
      response: VolumeOperationStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    restoreBackupCopy: {
      path: '/docker.swarmkit.v1.Control/RestoreBackupCopy',
      request: RestoreBackupRequest,
      response: VolumeOperationStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    getBackup: {
      path: '/docker.swarmkit.v1.Control/GetBackup',
      request: RestoreBackupRequest,
      response: GetBackupResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    getRebuild: {
      path: '/docker.swarmkit.v1.Control/GetRebuild',
      request: GetRebuildRequest,
      response: RebuildStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    advanceRebuild: {
      path: '/docker.swarmkit.v1.Control/AdvanceRebuild',
      request: AdvanceRebuildRequest,
      response: RebuildStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    copyStack: {
      path: '/docker.swarmkit.v1.Control/CopyStack',
      request: CopyStackRequest,
      response: StackCopyStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listStackCopies: {
      path: '/docker.swarmkit.v1.Control/ListStackCopies',
      request: ListStackCopiesRequest,
      response: ListStackCopiesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
      isReadOnly: true,
    },
    advanceStackCopy: {
      path: '/docker.swarmkit.v1.Control/AdvanceStackCopy',
      request: AdvanceStackCopyRequest,
      response: StackCopyStatus,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    recordAudit: {
      path: '/docker.swarmkit.v1.Control/RecordAudit',
      request: RecordAuditRequest,
      response: RecordAuditResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
  },
};

export const DispatcherService = {
  name: 'docker.swarmkit.v1.Dispatcher',
  methods: {
    session: {
      path: '/docker.swarmkit.v1.Dispatcher/Session',
      request: SessionRequest,
      response: SessionMessage,
      requestStream: false,
      responseStream: true,
      roles: ["worker","manager"],
    },
    heartbeat: {
      path: '/docker.swarmkit.v1.Dispatcher/Heartbeat',
      request: HeartbeatRequest,
      response: HeartbeatResponse,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
    heartbeats: {
      path: '/docker.swarmkit.v1.Dispatcher/Heartbeats',
      request: HeartbeatRequest,
      response: HeartbeatResponse,
      requestStream: true,
      responseStream: true,
      roles: ["worker","manager"],
    },
    updateTaskStatus: {
      path: '/docker.swarmkit.v1.Dispatcher/UpdateTaskStatus',
      request: UpdateTaskStatusRequest,
      response: UpdateTaskStatusResponse,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
    updateVolumeStatus: {
      path: '/docker.swarmkit.v1.Dispatcher/UpdateVolumeStatus',
      request: UpdateVolumeStatusRequest,
      response: UpdateVolumeStatusResponse,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
    tasks: {
      path: '/docker.swarmkit.v1.Dispatcher/Tasks',
      request: TasksRequest,
      response: TasksMessage,
      requestStream: false,
      responseStream: true,
      roles: ["worker","manager"],
    },
    assignments: {
      path: '/docker.swarmkit.v1.Dispatcher/Assignments',
      request: AssignmentsRequest,
      response: AssignmentsMessage,
      requestStream: false,
      responseStream: true,
      roles: ["worker","manager"],
    },
  },
};

export const HealthService = {
  name: 'docker.swarmkit.v1.Health',
  methods: {
    check: {
      path: '/docker.swarmkit.v1.Health/Check',
      request: HealthCheckRequest,
      response: HealthCheckResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
  },
};

export const LogsService = {
  name: 'docker.swarmkit.v1.Logs',
  methods: {
    subscribeLogs: {
      path: '/docker.swarmkit.v1.Logs/SubscribeLogs',
      request: SubscribeLogsRequest,
      response: SubscribeLogsMessage,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
  },
};

export const LogBrokerService = {
  name: 'docker.swarmkit.v1.LogBroker',
  methods: {
    listenSubscriptions: {
      path: '/docker.swarmkit.v1.LogBroker/ListenSubscriptions',
      request: ListenSubscriptionsRequest,
      response: SubscriptionMessage,
      requestStream: false,
      responseStream: true,
      roles: ["worker","manager"],
    },
    publishLogs: {
      path: '/docker.swarmkit.v1.LogBroker/PublishLogs',
      request: PublishLogsMessage,
      response: PublishLogsResponse,
      requestStream: true,
      responseStream: false,
      roles: ["worker","manager"],
    },
  },
};

export const ResourceAllocatorService = {
  name: 'docker.swarmkit.v1.ResourceAllocator',
  methods: {
    attachNetwork: {
      path: '/docker.swarmkit.v1.ResourceAllocator/AttachNetwork',
      request: AttachNetworkRequest,
      response: AttachNetworkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
    detachNetwork: {
      path: '/docker.swarmkit.v1.ResourceAllocator/DetachNetwork',
      request: DetachNetworkRequest,
      response: DetachNetworkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
  },
};

export const WatchService = {
  name: 'docker.swarmkit.v1.Watch',
  methods: {
    watch: {
      path: '/docker.swarmkit.v1.Watch/Watch',
      request: WatchRequest,
      response: WatchMessage,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
  },
};
