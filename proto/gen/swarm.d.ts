// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { Any, BoolValue, Duration, Int64Value, Timestamp } from './google.js';
import type { Message } from './raft.js';

export declare const ProblemSeverity: {
  readonly ADVICE: 0;
  readonly WARNING: 1;
  readonly CRITICAL: 2;
};
export type ProblemSeverity = (typeof ProblemSeverity)[keyof typeof ProblemSeverity];

export declare const LossEffectOutcome: {
  readonly CONTINUES: 0;
  readonly PAUSES: 1;
  readonly STOPS: 2;
  readonly UNKNOWN: 3;
};
export type LossEffectOutcome = (typeof LossEffectOutcome)[keyof typeof LossEffectOutcome];

export declare const BackupOmissionKind: {
  readonly VOLUME: 0;
  readonly IMAGE: 1;
  readonly UNPINNED_IMAGE: 2;
  readonly BIND: 3;
  readonly PLUGIN_VOLUME: 4;
  readonly ANONYMOUS_VOLUME: 5;
  readonly PRIVATE_IMAGE: 6;
};
export type BackupOmissionKind = (typeof BackupOmissionKind)[keyof typeof BackupOmissionKind];

export declare const TargetDamageKind: {
  readonly LOST: 0;
  readonly MISSING: 1;
  readonly CORRUPT: 2;
};
export type TargetDamageKind = (typeof TargetDamageKind)[keyof typeof TargetDamageKind];

export declare const VolumeBackupStatusState: {
  readonly NOT_JUDGED: 0;
  readonly MISSING: 1;
  readonly FAULTY: 2;
  readonly UNSCHEDULED: 3;
  readonly SAVED: 4;
  readonly UNNEEDED: 5;
  readonly UNUSED: 6;
};
export type VolumeBackupStatusState = (typeof VolumeBackupStatusState)[keyof typeof VolumeBackupStatusState];

export declare const VolumeOperationKind: {
  readonly MOVE: 0;
  readonly RESTORE: 1;
  readonly BACKUP: 2;
};
export type VolumeOperationKind = (typeof VolumeOperationKind)[keyof typeof VolumeOperationKind];

export declare const VolumeOperationPhase: {
  readonly COPYING: 0;
  readonly STOPPING: 1;
  readonly COMMITTED: 2;
  readonly ABORTING: 3;
  readonly UPLOADING: 4;
  readonly SUCCEEDED: 5;
  readonly FAILED: 6;
};
export type VolumeOperationPhase = (typeof VolumeOperationPhase)[keyof typeof VolumeOperationPhase];

export declare const LogStream: {
  readonly LOG_STREAM_UNKNOWN: 0;
  readonly LOG_STREAM_STDOUT: 1;
  readonly LOG_STREAM_STDERR: 2;
};
export type LogStream = (typeof LogStream)[keyof typeof LogStream];

export declare const ResourceType: {
  readonly TASK: 0;
  readonly SECRET: 1;
  readonly CONFIG: 2;
  readonly VOLUME: 3;
};
export type ResourceType = (typeof ResourceType)[keyof typeof ResourceType];

export declare const RaftMemberStatusReachability: {
  readonly UNKNOWN: 0;
  readonly UNREACHABLE: 1;
  readonly REACHABLE: 2;
};
export type RaftMemberStatusReachability = (typeof RaftMemberStatusReachability)[keyof typeof RaftMemberStatusReachability];

export declare const TaskState: {
  readonly NEW: 0;
  readonly PENDING: 64;
  readonly ASSIGNED: 192;
  readonly ACCEPTED: 256;
  readonly PREPARING: 320;
  readonly READY: 384;
  readonly STARTING: 448;
  readonly RUNNING: 512;
  readonly COMPLETE: 576;
  readonly SHUTDOWN: 640;
  readonly FAILED: 704;
  readonly REJECTED: 768;
  readonly REMOVE: 800;
  readonly ORPHANED: 832;
};
export type TaskState = (typeof TaskState)[keyof typeof TaskState];

export declare const IPAMConfigAddressFamily: {
  readonly UNKNOWN: 0;
  readonly IPV4: 4;
  readonly IPV6: 6;
};
export type IPAMConfigAddressFamily = (typeof IPAMConfigAddressFamily)[keyof typeof IPAMConfigAddressFamily];

export declare const PortConfigProtocol: {
  readonly TCP: 0;
  readonly UDP: 1;
  readonly SCTP: 2;
};
export type PortConfigProtocol = (typeof PortConfigProtocol)[keyof typeof PortConfigProtocol];

export declare const PortConfigPublishMode: {
  readonly INGRESS: 0;
  readonly HOST: 1;
};
export type PortConfigPublishMode = (typeof PortConfigPublishMode)[keyof typeof PortConfigPublishMode];

export declare const IssuanceStatusState: {
  readonly UNKNOWN: 0;
  readonly RENEW: 1;
  readonly PENDING: 2;
  readonly ISSUED: 3;
  readonly FAILED: 4;
  readonly ROTATE: 5;
};
export type IssuanceStatusState = (typeof IssuanceStatusState)[keyof typeof IssuanceStatusState];

export declare const ExternalCACAProtocol: {
  readonly CFSSL: 0;
};
export type ExternalCACAProtocol = (typeof ExternalCACAProtocol)[keyof typeof ExternalCACAProtocol];

export declare const NodeRole: {
  readonly WORKER: 0;
  readonly MANAGER: 1;
};
export type NodeRole = (typeof NodeRole)[keyof typeof NodeRole];

export declare const EncryptionKeyAlgorithm: {
  readonly AES_128_GCM: 0;
};
export type EncryptionKeyAlgorithm = (typeof EncryptionKeyAlgorithm)[keyof typeof EncryptionKeyAlgorithm];

export declare const MaybeEncryptedRecordAlgorithm: {
  readonly NONE: 0;
  readonly SECRETBOX_SALSA20_POLY1305: 1;
  readonly FERNET_AES_128_CBC: 2;
};
export type MaybeEncryptedRecordAlgorithm = (typeof MaybeEncryptedRecordAlgorithm)[keyof typeof MaybeEncryptedRecordAlgorithm];

export declare const VolumeAccessModeScope: {
  readonly SINGLE_NODE: 0;
  readonly MULTI_NODE: 1;
};
export type VolumeAccessModeScope = (typeof VolumeAccessModeScope)[keyof typeof VolumeAccessModeScope];

export declare const VolumeAccessModeSharing: {
  readonly NONE: 0;
  readonly READ_ONLY: 1;
  readonly ONE_WRITER: 2;
  readonly ALL: 3;
};
export type VolumeAccessModeSharing = (typeof VolumeAccessModeSharing)[keyof typeof VolumeAccessModeSharing];

export declare const VolumeCapabilityAccessModeMode: {
  readonly UNKNOWN: 0;
  readonly SINGLE_NODE_WRITER: 1;
  readonly SINGLE_NODE_READER_ONLY: 2;
  readonly MULTI_NODE_READER_ONLY: 3;
  readonly MULTI_NODE_SINGLE_WRITER: 4;
  readonly MULTI_NODE_MULTI_WRITER: 5;
};
export type VolumeCapabilityAccessModeMode = (typeof VolumeCapabilityAccessModeMode)[keyof typeof VolumeCapabilityAccessModeMode];

export declare const WatchActionKind: {
  readonly WATCH_ACTION_UNKNOWN: 0;
  readonly WATCH_ACTION_CREATE: 1;
  readonly WATCH_ACTION_UPDATE: 2;
  readonly WATCH_ACTION_REMOVE: 4;
};
export type WatchActionKind = (typeof WatchActionKind)[keyof typeof WatchActionKind];

export declare const NodeSpecMembership: {
  readonly PENDING: 0;
  readonly ACCEPTED: 1;
};
export type NodeSpecMembership = (typeof NodeSpecMembership)[keyof typeof NodeSpecMembership];

export declare const NodeSpecAvailability: {
  readonly ACTIVE: 0;
  readonly PAUSE: 1;
  readonly DRAIN: 2;
};
export type NodeSpecAvailability = (typeof NodeSpecAvailability)[keyof typeof NodeSpecAvailability];

export declare const ContainerSpecIsolation: {
  readonly ISOLATION_DEFAULT: 0;
  readonly ISOLATION_PROCESS: 1;
  readonly ISOLATION_HYPERV: 2;
};
export type ContainerSpecIsolation = (typeof ContainerSpecIsolation)[keyof typeof ContainerSpecIsolation];

export declare const EndpointSpecResolutionMode: {
  readonly VIP: 0;
  readonly DNSRR: 1;
};
export type EndpointSpecResolutionMode = (typeof EndpointSpecResolutionMode)[keyof typeof EndpointSpecResolutionMode];

export declare const VolumeSpecVolumeAvailability: {
  readonly ACTIVE: 0;
  readonly PAUSE: 1;
  readonly DRAIN: 2;
};
export type VolumeSpecVolumeAvailability = (typeof VolumeSpecVolumeAvailability)[keyof typeof VolumeSpecVolumeAvailability];

export declare const MountType: {
  readonly BIND: 0;
  readonly VOLUME: 1;
  readonly TMPFS: 2;
  readonly NPIPE: 3;
  readonly CLUSTER: 4;
  readonly IMAGE: 1000;
};
export type MountType = (typeof MountType)[keyof typeof MountType];

export declare const MountConsistency: {
  readonly DEFAULT: 0;
  readonly CONSISTENT: 1;
  readonly CACHED: 2;
  readonly DELEGATED: 3;
};
export type MountConsistency = (typeof MountConsistency)[keyof typeof MountConsistency];

export declare const MountBindOptionsPropagation: {
  readonly RPRIVATE: 0;
  readonly PRIVATE: 1;
  readonly RSHARED: 2;
  readonly SHARED: 3;
  readonly RSLAVE: 4;
  readonly SLAVE: 5;
};
export type MountBindOptionsPropagation = (typeof MountBindOptionsPropagation)[keyof typeof MountBindOptionsPropagation];

export declare const RestartPolicyRestartCondition: {
  readonly NONE: 0;
  readonly ON_FAILURE: 1;
  readonly ANY: 2;
};
export type RestartPolicyRestartCondition = (typeof RestartPolicyRestartCondition)[keyof typeof RestartPolicyRestartCondition];

export declare const UpdateConfigFailureAction: {
  readonly PAUSE: 0;
  readonly CONTINUE: 1;
  readonly ROLLBACK: 2;
};
export type UpdateConfigFailureAction = (typeof UpdateConfigFailureAction)[keyof typeof UpdateConfigFailureAction];

export declare const UpdateConfigUpdateOrder: {
  readonly STOP_FIRST: 0;
  readonly START_FIRST: 1;
};
export type UpdateConfigUpdateOrder = (typeof UpdateConfigUpdateOrder)[keyof typeof UpdateConfigUpdateOrder];

export declare const PrivilegesSeccompOptsSeccompMode: {
  readonly DEFAULT: 0;
  readonly UNCONFINED: 1;
  readonly CUSTOM: 2;
};
export type PrivilegesSeccompOptsSeccompMode = (typeof PrivilegesSeccompOptsSeccompMode)[keyof typeof PrivilegesSeccompOptsSeccompMode];

export declare const PrivilegesAppArmorOptsAppArmorMode: {
  readonly DEFAULT: 0;
  readonly DISABLED: 1;
};
export type PrivilegesAppArmorOptsAppArmorMode = (typeof PrivilegesAppArmorOptsAppArmorMode)[keyof typeof PrivilegesAppArmorOptsAppArmorMode];

export declare const OneOffVolumes: {
  readonly READ_ONLY: 0;
  readonly WRITABLE: 1;
  readonly NONE: 2;
};
export type OneOffVolumes = (typeof OneOffVolumes)[keyof typeof OneOffVolumes];

export declare const UpdateServiceRequestRollback: {
  readonly NONE: 0;
  readonly PREVIOUS: 1;
};
export type UpdateServiceRequestRollback = (typeof UpdateServiceRequestRollback)[keyof typeof UpdateServiceRequestRollback];

export declare const UpdateServiceRequestRegistryAuthFrom: {
  readonly SPEC: 0;
  readonly PREVIOUS_SPEC: 1;
};
export type UpdateServiceRequestRegistryAuthFrom = (typeof UpdateServiceRequestRegistryAuthFrom)[keyof typeof UpdateServiceRequestRegistryAuthFrom];

export declare const StackCopyPhase: {
  readonly CLONING: 0;
  readonly RESTORING: 1;
  readonly STARTING: 2;
  readonly READY: 3;
  readonly REMOVING: 4;
};
export type StackCopyPhase = (typeof StackCopyPhase)[keyof typeof StackCopyPhase];

export declare const AdvanceStackCopyRequestStep: {
  readonly LOAD: 0;
  readonly LOADED: 1;
  readonly FINISH: 2;
  readonly REMOVE: 3;
};
export type AdvanceStackCopyRequestStep = (typeof AdvanceStackCopyRequestStep)[keyof typeof AdvanceStackCopyRequestStep];

export declare const RebuildPhase: {
  readonly RESTORING: 0;
  readonly STARTING: 1;
  readonly FINISHED: 2;
};
export type RebuildPhase = (typeof RebuildPhase)[keyof typeof RebuildPhase];

export declare const RebuildVolumeOutcome: {
  readonly DUE: 0;
  readonly RESTORED: 1;
  readonly KEPT: 2;
  readonly DISPOSABLE: 3;
  readonly LOST: 4;
  readonly LEFT: 5;
  readonly CARRIED: 6;
};
export type RebuildVolumeOutcome = (typeof RebuildVolumeOutcome)[keyof typeof RebuildVolumeOutcome];

export declare const AdvanceRebuildRequestStep: {
  readonly PLAN: 0;
  readonly REPLACE: 1;
  readonly IMAGE: 2;
  readonly RECOVER: 3;
  readonly START: 4;
  readonly LOADED: 5;
  readonly FINISH: 6;
  readonly LOAD: 7;
};
export type AdvanceRebuildRequestStep = (typeof AdvanceRebuildRequestStep)[keyof typeof AdvanceRebuildRequestStep];

export declare const DeploymentState: {
  readonly RUNNING: 0;
  readonly SUCCEEDED: 1;
  readonly FAILED: 2;
  readonly DETACHED: 3;
  readonly INTERRUPTED: 4;
};
export type DeploymentState = (typeof DeploymentState)[keyof typeof DeploymentState];

export declare const DeploymentPhase: {
  readonly ROLLOUT: 0;
  readonly WAITING: 1;
  readonly FETCHING: 2;
  readonly PLANNING: 3;
  readonly BUILDING: 4;
  readonly AWAITING_IMAGE: 5;
};
export type DeploymentPhase = (typeof DeploymentPhase)[keyof typeof DeploymentPhase];

export declare const DeploymentEnding: {
  readonly PLAIN: 0;
  readonly REFUSED: 1;
  readonly CANCELLED: 2;
  readonly SUPERSEDED: 3;
  readonly OVERRULED: 4;
};
export type DeploymentEnding = (typeof DeploymentEnding)[keyof typeof DeploymentEnding];

export declare const ServiceRevisionCause: {
  readonly UPDATE: 0;
  readonly CREATE: 1;
  readonly SCALE: 2;
  readonly ROLLBACK: 3;
  readonly AUTO_ROLLBACK: 4;
};
export type ServiceRevisionCause = (typeof ServiceRevisionCause)[keyof typeof ServiceRevisionCause];

export declare const ServiceRevisionOutcome: {
  readonly UNJUDGED: 0;
  readonly WORKED: 1;
  readonly FAILED: 2;
  readonly ABORTED: 3;
  readonly UNFINISHED: 4;
  readonly OPEN: 5;
};
export type ServiceRevisionOutcome = (typeof ServiceRevisionOutcome)[keyof typeof ServiceRevisionOutcome];

export declare const TaskVacancy: {
  readonly NONE: 0;
  readonly INHERITED: 1;
  readonly NEW: 2;
};
export type TaskVacancy = (typeof TaskVacancy)[keyof typeof TaskVacancy];

export declare const AssignmentChangeAssignmentAction: {
  readonly UPDATE: 0;
  readonly REMOVE: 1;
};
export type AssignmentChangeAssignmentAction = (typeof AssignmentChangeAssignmentAction)[keyof typeof AssignmentChangeAssignmentAction];

export declare const NodeStatusState: {
  readonly UNKNOWN: 0;
  readonly DOWN: 1;
  readonly READY: 2;
  readonly DISCONNECTED: 3;
};
export type NodeStatusState = (typeof NodeStatusState)[keyof typeof NodeStatusState];

export declare const UpdateStatusUpdateState: {
  readonly UNKNOWN: 0;
  readonly UPDATING: 1;
  readonly PAUSED: 2;
  readonly COMPLETED: 3;
  readonly ROLLBACK_STARTED: 4;
  readonly ROLLBACK_PAUSED: 5;
  readonly ROLLBACK_COMPLETED: 6;
};
export type UpdateStatusUpdateState = (typeof UpdateStatusUpdateState)[keyof typeof UpdateStatusUpdateState];

export declare const VolumePublishStatusState: {
  readonly PENDING_PUBLISH: 0;
  readonly PUBLISHED: 1;
  readonly PENDING_NODE_UNPUBLISH: 2;
  readonly PENDING_UNPUBLISH: 3;
};
export type VolumePublishStatusState = (typeof VolumePublishStatusState)[keyof typeof VolumePublishStatusState];

export declare const ReleaseStatusState: {
  readonly HOLDING: 0;
  readonly PROMOTED: 1;
  readonly COMPLETED: 2;
  readonly ABORTED: 3;
};
export type ReleaseStatusState = (typeof ReleaseStatusState)[keyof typeof ReleaseStatusState];

export declare const ReleaseVerdictResult: {
  readonly UNDECIDED: 0;
  readonly PASSING: 1;
  readonly FAILED: 2;
};
export type ReleaseVerdictResult = (typeof ReleaseVerdictResult)[keyof typeof ReleaseVerdictResult];

export declare const RebalanceStatusState: {
  readonly RUNNING: 0;
  readonly COMPLETED: 1;
  readonly FAILED: 2;
  readonly CANCELLED: 3;
};
export type RebalanceStatusState = (typeof RebalanceStatusState)[keyof typeof RebalanceStatusState];

export declare const VolumePlaceState: {
  readonly USED: 0;
  readonly ASSIGNED: 1;
  readonly UNUSED: 2;
  readonly REMOVED: 3;
};
export type VolumePlaceState = (typeof VolumePlaceState)[keyof typeof VolumePlaceState];

export declare const HostCertificateIssuer: {
  readonly SWARM: 0;
  readonly ACME: 1;
  readonly SECRET: 2;
};
export type HostCertificateIssuer = (typeof HostCertificateIssuer)[keyof typeof HostCertificateIssuer];

export declare const GitStatusState: {
  readonly WAITING: 0;
  readonly DEPLOYING: 1;
  readonly DEPLOYED: 2;
  readonly REFUSED: 3;
  readonly FAILED: 4;
  readonly PAUSED: 5;
  readonly OVERRIDDEN: 6;
};
export type GitStatusState = (typeof GitStatusState)[keyof typeof GitStatusState];

export declare const EndedLogins: {
  readonly NOT_REPORTED: 0;
  readonly ONLY_EXCLUDED: 1;
  readonly WITHOUT_ADDRESS: 2;
  readonly ALL_FOR_CLAIM: 3;
  readonly ALL_FOR_LIMIT: 5;
};
export type EndedLogins = (typeof EndedLogins)[keyof typeof EndedLogins];

export declare const StoreActionKind: {
  readonly UNKNOWN: 0;
  readonly STORE_ACTION_CREATE: 1;
  readonly STORE_ACTION_UPDATE: 2;
  readonly STORE_ACTION_REMOVE: 3;
};
export type StoreActionKind = (typeof StoreActionKind)[keyof typeof StoreActionKind];

export declare const SnapshotVersion: {
  readonly V0: 0;
};
export type SnapshotVersion = (typeof SnapshotVersion)[keyof typeof SnapshotVersion];

export declare const AssignmentsMessageType: {
  readonly COMPLETE: 0;
  readonly INCREMENTAL: 1;
};
export type AssignmentsMessageType = (typeof AssignmentsMessageType)[keyof typeof AssignmentsMessageType];

export declare const HealthCheckResponseServingStatus: {
  readonly UNKNOWN: 0;
  readonly SERVING: 1;
  readonly NOT_SERVING: 2;
};
export type HealthCheckResponseServingStatus = (typeof HealthCheckResponseServingStatus)[keyof typeof HealthCheckResponseServingStatus];

/** A digest whose signature has been verified. It counts as long as its key is in the rule. */
export interface AdmittedImage {
  /** In the form of `repositoryKey`. */
  readonly repository: string;
  /** Of the index or manifest. */
  readonly digest: string;
  /** The public key, as in the label. */
  readonly key: string;
  /** The digests of the configurations of its platforms. An image keeps its id when it is saved and loaded, but not always its digest. */
  readonly imageIds: readonly string[];
  /** The tag that was asked for, if any. It only serves to tell that a tag has moved. */
  readonly tag: string;
}
export declare const AdmittedImage: MessageType<AdmittedImage>;
export declare function createAdmittedImage(init?: Partial<AdmittedImage>): AdmittedImage;
export declare function readAdmittedImage(reader: Reader, end: number): AdmittedImage;
export declare function writeAdmittedImage(message: AdmittedImage, writer: Writer): Writer;

export interface CheckSignaturesRequest {
  /** Empty to check the nodes instead. */
  readonly serviceId: string;
}
export declare const CheckSignaturesRequest: MessageType<CheckSignaturesRequest>;
export declare function createCheckSignaturesRequest(init?: Partial<CheckSignaturesRequest>): CheckSignaturesRequest;
export declare function readCheckSignaturesRequest(reader: Reader, end: number): CheckSignaturesRequest;
export declare function writeCheckSignaturesRequest(message: CheckSignaturesRequest, writer: Writer): Writer;

export interface CheckSignaturesResponse {
  /** Why new tasks of the service cannot start, or which nodes do not apply the rules. */
  readonly warnings: readonly string[];
}
export declare const CheckSignaturesResponse: MessageType<CheckSignaturesResponse>;
export declare function createCheckSignaturesResponse(init?: Partial<CheckSignaturesResponse>): CheckSignaturesResponse;
export declare function readCheckSignaturesResponse(reader: Reader, end: number): CheckSignaturesResponse;
export declare function writeCheckSignaturesResponse(message: CheckSignaturesResponse, writer: Writer): Writer;

export interface AlertMessage {
  /** A message that is delivered twice has the same id both times. */
  readonly id: string;
  readonly createdAt: Timestamp | undefined;
  /** Each root is followed by what follows from it. Only the roots get an end. */
  readonly begun: readonly Problem[];
  readonly ended: readonly Problem[];
  /** Announced earlier, and a day older or worse now. */
  readonly lasting: readonly Problem[];
  /** The problems of the swarm, whether the message names them or not. */
  readonly open: number;
  readonly isTest: boolean;
}
export declare const AlertMessage: MessageType<AlertMessage>;
export declare function createAlertMessage(init?: Partial<AlertMessage>): AlertMessage;
export declare function readAlertMessage(reader: Reader, end: number): AlertMessage;
export declare function writeAlertMessage(message: AlertMessage, writer: Writer): Writer;

/** The payload of a single Resource, so that a message and its effect are one write. */
export interface AlertLedger {
  /** The problems whose begin was delivered or is pending, and whose end is not. */
  readonly announced: readonly Problem[];
  /** Stays until the receiver has accepted it. No other message is made meanwhile. */
  readonly pending: AlertMessage | undefined;
  /** When the announced problems were last all named. */
  readonly remindedAt: Timestamp | undefined;
  readonly deliveredAt: Timestamp | undefined;
  /** The ids of the critical problems that a message has covered, also as followers of their root. */
  readonly critical: readonly string[];
}
export declare const AlertLedger: MessageType<AlertLedger>;
export declare function createAlertLedger(init?: Partial<AlertLedger>): AlertLedger;
export declare function readAlertLedger(reader: Reader, end: number): AlertLedger;
export declare function writeAlertLedger(message: AlertLedger, writer: Writer): Writer;

/** Stored while the calls of the receiver or of the heartbeat URL fail. */
export interface AlertFailure {
  readonly since: Timestamp | undefined;
  /** Has no part of the URL. */
  readonly reason: string;
}
export declare const AlertFailure: MessageType<AlertFailure>;
export declare function createAlertFailure(init?: Partial<AlertFailure>): AlertFailure;
export declare function readAlertFailure(reader: Reader, end: number): AlertFailure;
export declare function writeAlertFailure(message: AlertFailure, writer: Writer): Writer;

export interface AlertMute {
  /** `all`, `node=NAME`, `service=NAME` or `stack=NAME`. */
  readonly scope: string;
  /** Of that node or service. */
  readonly objectId: string;
  readonly until: Timestamp | undefined;
}
export declare const AlertMute: MessageType<AlertMute>;
export declare function createAlertMute(init?: Partial<AlertMute>): AlertMute;
export declare function readAlertMute(reader: Reader, end: number): AlertMute;
export declare function writeAlertMute(message: AlertMute, writer: Writer): Writer;

export interface AlertDestination {
  readonly secret: string;
  /** Of the receiver: `json`, `slack`, `discord`, `ntfy` or `mail`. Empty if the secret is unusable. */
  readonly format: string;
  readonly failure: AlertFailure | undefined;
}
export declare const AlertDestination: MessageType<AlertDestination>;
export declare function createAlertDestination(init?: Partial<AlertDestination>): AlertDestination;
export declare function readAlertDestination(reader: Reader, end: number): AlertDestination;
export declare function writeAlertDestination(message: AlertDestination, writer: Writer): Writer;

export interface Alert {
  readonly problem: Problem | undefined;
  /** `sent`, `sending`, `waiting`, `grouped`, `muted` or `unsent`. */
  readonly state: string;
}
export declare const Alert: MessageType<Alert>;
export declare function createAlert(init?: Partial<Alert>): Alert;
export declare function readAlert(reader: Reader, end: number): Alert;
export declare function writeAlert(message: Alert, writer: Writer): Writer;

export interface ListAlertsRequest {
}
export declare const ListAlertsRequest: MessageType<ListAlertsRequest>;
export declare function createListAlertsRequest(init?: Partial<ListAlertsRequest>): ListAlertsRequest;
export declare function readListAlertsRequest(reader: Reader, end: number): ListAlertsRequest;
export declare function writeListAlertsRequest(message: ListAlertsRequest, writer: Writer): Writer;

export interface ListAlertsResponse {
  /** Each is absent unless it is set. */
  readonly receiver: AlertDestination | undefined;
  readonly heartbeat: AlertDestination | undefined;
  readonly deliveredAt: Timestamp | undefined;
  readonly alerts: readonly Alert[];
  readonly mutes: readonly AlertMute[];
}
export declare const ListAlertsResponse: MessageType<ListAlertsResponse>;
export declare function createListAlertsResponse(init?: Partial<ListAlertsResponse>): ListAlertsResponse;
export declare function readListAlertsResponse(reader: Reader, end: number): ListAlertsResponse;
export declare function writeListAlertsResponse(message: ListAlertsResponse, writer: Writer): Writer;

export interface TestAlertsRequest {
}
export declare const TestAlertsRequest: MessageType<TestAlertsRequest>;
export declare function createTestAlertsRequest(init?: Partial<TestAlertsRequest>): TestAlertsRequest;
export declare function readTestAlertsRequest(reader: Reader, end: number): TestAlertsRequest;
export declare function writeTestAlertsRequest(message: TestAlertsRequest, writer: Writer): Writer;

export interface TestAlertsResponse {
  /** Each is absent unless it is set, and has a failure if this call has failed. */
  readonly receiver: AlertDestination | undefined;
  readonly heartbeat: AlertDestination | undefined;
}
export declare const TestAlertsResponse: MessageType<TestAlertsResponse>;
export declare function createTestAlertsResponse(init?: Partial<TestAlertsResponse>): TestAlertsResponse;
export declare function readTestAlertsResponse(reader: Reader, end: number): TestAlertsResponse;
export declare function writeTestAlertsResponse(message: TestAlertsResponse, writer: Writer): Writer;

export interface MuteAlertsRequest {
  /** As in `AlertMute`. A node or service may also be named by its id. */
  readonly scope: string;
  /** Without it, the mute is removed. */
  readonly duration: Duration | undefined;
}
export declare const MuteAlertsRequest: MessageType<MuteAlertsRequest>;
export declare function createMuteAlertsRequest(init?: Partial<MuteAlertsRequest>): MuteAlertsRequest;
export declare function readMuteAlertsRequest(reader: Reader, end: number): MuteAlertsRequest;
export declare function writeMuteAlertsRequest(message: MuteAlertsRequest, writer: Writer): Writer;

export interface MuteAlertsResponse {
  readonly mute: AlertMute | undefined;
}
export declare const MuteAlertsResponse: MessageType<MuteAlertsResponse>;
export declare function createMuteAlertsResponse(init?: Partial<MuteAlertsResponse>): MuteAlertsResponse;
export declare function readMuteAlertsResponse(reader: Reader, end: number): MuteAlertsResponse;
export declare function writeMuteAlertsResponse(message: MuteAlertsResponse, writer: Writer): Writer;

/** Stored as the payload of a Resource while it lasts. Advice has the same form, and is not stored. */
export interface Problem {
  /** Names an aspect of one object, such as `tasks/SERVICE_ID`. It stays when kind or cause change. */
  readonly id: string;
  /** For programs, such as `crash-loop`. Readers accept kinds that they do not know. */
  readonly kind: string;
  readonly severity: ProblemSeverity;
  /** `swarm`, `node`, `service`, `route`, `volume`, `stack`, `rule` or `backup-target`. */
  readonly objectType: string;
  readonly objectName: string;
  /** Of the node or service that the object is or belongs to; else empty. */
  readonly nodeId: string;
  readonly serviceId: string;
  /** The stack of that service. */
  readonly stack: string;
  /** When the leader first saw it, or saw another fault take its place. Absent for advice. */
  readonly since: Timestamp | undefined;
  /** One line. It may quote the output of programs. */
  readonly cause: string;
  /** What would help, and a command line for a POSIX shell. Either may be empty. */
  readonly remedy: string;
  readonly command: string;
  /** The problem that this one follows from, such as a lost node. That one has no root itself. */
  readonly rootId: string;
  /** For a fault that comes and goes: how long it must stay away until the problem ends. */
  readonly calmMs: number;
  /** The fault does not show at the moment, but is not known to be over. */
  readonly isCalm: boolean;
  /** Its stack is a copy, so it causes no alert. */
  readonly isOfCopy: boolean;
  /** When `is_calm` was set. */
  readonly calmSince: Timestamp | undefined;
}
export declare const Problem: MessageType<Problem>;
export declare function createProblem(init?: Partial<Problem>): Problem;
export declare function readProblem(reader: Reader, end: number): Problem;
export declare function writeProblem(message: Problem, writer: Writer): Writer;

export interface GetStatusRequest {
  /** Leaves out the advice and the counts. */
  readonly onlyProblems: boolean;
}
export declare const GetStatusRequest: MessageType<GetStatusRequest>;
export declare function createGetStatusRequest(init?: Partial<GetStatusRequest>): GetStatusRequest;
export declare function readGetStatusRequest(reader: Reader, end: number): GetStatusRequest;
export declare function writeGetStatusRequest(message: GetStatusRequest, writer: Writer): Writer;

export interface GetStatusResponse {
  /** Roots before what follows from them; else the worst and then the oldest first. */
  readonly problems: readonly Problem[];
  readonly advice: readonly Problem[];
  readonly stacks: readonly StackCounts[];
  readonly nodes: number;
  readonly readyNodes: number;
  /** The members of the Raft group that have a vote. */
  readonly managers: number;
  readonly reachableManagers: number;
  /** Absent if the swarm has no floating address. */
  readonly floating: FloatingStatus | undefined;
}
export declare const GetStatusResponse: MessageType<GetStatusResponse>;
export declare function createGetStatusResponse(init?: Partial<GetStatusResponse>): GetStatusResponse;
export declare function readGetStatusResponse(reader: Reader, end: number): GetStatusResponse;
export declare function writeGetStatusResponse(message: GetStatusResponse, writer: Writer): Writer;

export interface FloatingStatus {
  readonly addresses: readonly string[];
  /** Empty on a LAN. */
  readonly job: string;
  /** 0 with a job. */
  readonly routerId: number;
  /** Those that should serve routes. */
  readonly nodes: readonly FloatingNode[];
  /** No node is known to hold the addresses, but some have not reported to a new leader yet. */
  readonly isHolderUnknown: boolean;
}
export declare const FloatingStatus: MessageType<FloatingStatus>;
export declare function createFloatingStatus(init?: Partial<FloatingStatus>): FloatingStatus;
export declare function readFloatingStatus(reader: Reader, end: number): FloatingStatus;
export declare function writeFloatingStatus(message: FloatingStatus, writer: Writer): Writer;

export interface FloatingNode {
  readonly nodeId: string;
  readonly hostname: string;
  readonly isHolder: boolean;
  /** Why it could not take the addresses over; empty if it could. */
  readonly exclusion: string;
  /** Why clients could not rely on it, although it is not excluded; empty if they could. */
  readonly unfitness: string;
}
export declare const FloatingNode: MessageType<FloatingNode>;
export declare function createFloatingNode(init?: Partial<FloatingNode>): FloatingNode;
export declare function readFloatingNode(reader: Reader, end: number): FloatingNode;
export declare function writeFloatingNode(message: FloatingNode, writer: Writer): Writer;

export interface StackCounts {
  /** Empty for the services outside of stacks. */
  readonly name: string;
  readonly services: number;
  /** Without the tasks of jobs. */
  readonly runningTasks: number;
  readonly desiredTasks: number;
  /** The desired tasks that have exited with 0 and are not restarted. */
  readonly finishedTasks: number;
}
export declare const StackCounts: MessageType<StackCounts>;
export declare function createStackCounts(init?: Partial<StackCounts>): StackCounts;
export declare function readStackCounts(reader: Reader, end: number): StackCounts;
export declare function writeStackCounts(message: StackCounts, writer: Writer): Writer;

export interface GetForecastRequest {
  /** A name or an id. Empty for each node that is not down. */
  readonly node: string;
}
export declare const GetForecastRequest: MessageType<GetForecastRequest>;
export declare function createGetForecastRequest(init?: Partial<GetForecastRequest>): GetForecastRequest;
export declare function readGetForecastRequest(reader: Reader, end: number): GetForecastRequest;
export declare function writeGetForecastRequest(message: GetForecastRequest, writer: Writer): Writer;

export interface GetForecastResponse {
  readonly forecasts: readonly Forecast[];
}
export declare const GetForecastResponse: MessageType<GetForecastResponse>;
export declare function createGetForecastResponse(init?: Partial<GetForecastResponse>): GetForecastResponse;
export declare function readGetForecastResponse(reader: Reader, end: number): GetForecastResponse;
export declare function writeGetForecastResponse(message: GetForecastResponse, writer: Writer): Writer;

/** What would happen if one node lost its power now. */
export interface Forecast {
  readonly nodeId: string;
  readonly hostname: string;
  /** Leaves out what the loss would not touch. */
  readonly effects: readonly LossEffect[];
}
export declare const Forecast: MessageType<Forecast>;
export declare function createForecast(init?: Partial<Forecast>): Forecast;
export declare function readForecast(reader: Reader, end: number): Forecast;
export declare function writeForecast(message: Forecast, writer: Writer): Writer;

export interface LossEffect {
  /** `managers`, `address`, `routes` or `service`. */
  readonly objectType: string;
  readonly objectName: string;
  /** Only for a service. */
  readonly serviceId: string;
  readonly stack: string;
  readonly outcome: LossEffectOutcome;
  /** One line, for people. */
  readonly detail: string;
  /** The replicas of the service that have a node in the end. */
  readonly replicas: number;
}
export declare const LossEffect: MessageType<LossEffect>;
export declare function createLossEffect(init?: Partial<LossEffect>): LossEffect;
export declare function readLossEffect(reader: Reader, end: number): LossEffect;
export declare function writeLossEffect(message: LossEffect, writer: Writer): Writer;

/** A restic repository. Stored as the payload of a Resource. It has no credentials itself. */
export interface BackupTarget {
  readonly spec: BackupTargetSpec | undefined;
  /** Of the repository. A node that finds another one at the URL refuses to use it. */
  readonly repositoryId: string;
  readonly createdAt: Timestamp | undefined;
  /** The newest backup of the cluster's state, and why the newest attempt failed, if it did. */
  readonly lastStateBackup: Backup | undefined;
  readonly stateError: string;
  readonly prunedAt: Timestamp | undefined;
  /** Why old backups could not be removed. */
  readonly pruneError: string;
  /** Retention removes only backups of this lineage. It is empty until `cluster restore` sets a new one, or unless the repository had backups of the cluster when the target was created. */
  readonly lineage: string;
  /** Hashes of what `last_state_backup` holds: the objects of users, and the owners of volumes. */
  readonly stateDigest: string;
  readonly ownersDigest: string;
  /** Since when the repository has data that no backup needs; absent after a prune. */
  readonly garbageSince: Timestamp | undefined;
  /** The lineages from whose states this cluster descends, oldest first. */
  readonly formerLineages: readonly string[];
  /** When the newest check came to a verdict, and why a later check or repair has failed, if one has. */
  readonly checkedAt: Timestamp | undefined;
  readonly checkError: string;
  /** Present until a check that would have found it again finds nothing. */
  readonly damage: TargetDamage | undefined;
  /** The last time at which it had damage. */
  readonly doubtedUntil: Timestamp | undefined;
  /** The check that is to run next, or runs. */
  readonly wantedCheck: TargetCheck | undefined;
  /** How many scheduled checks have come to a verdict. Each reads the next part of the data. */
  readonly checkCount: number;
  /** The images that `last_state_backup` names, and that neither a registry nor this target has. */
  readonly unsavedImages: readonly UnsavedImage[];
  /** When the state was saved from which this cluster was last restored. */
  readonly restoredStateTime: Timestamp | undefined;
  /** The names of the volumes whose last backup the newest check has not found. */
  readonly missingVolumes: readonly string[];
}
export declare const BackupTarget: MessageType<BackupTarget>;
export declare function createBackupTarget(init?: Partial<BackupTarget>): BackupTarget;
export declare function readBackupTarget(reader: Reader, end: number): BackupTarget;
export declare function writeBackupTarget(message: BackupTarget, writer: Writer): Writer;

export interface UnsavedImage {
  readonly reference: string;
  /** Why its upload has failed. Empty if the service has no digest, so that a copy would not help it. */
  readonly error: string;
  /** Its registry refuses it without a login, and no node has a copy that would serve the service. */
  readonly needsLogin: boolean;
}
export declare const UnsavedImage: MessageType<UnsavedImage>;
export declare function createUnsavedImage(init?: Partial<UnsavedImage>): UnsavedImage;
export declare function readUnsavedImage(reader: Reader, end: number): UnsavedImage;
export declare function writeUnsavedImage(message: UnsavedImage, writer: Writer): Writer;

/** An image in a target. Stored as the payload of a Resource, so a state knows where its images are. */
export interface SavedImage {
  /** Those of the target when it got the image. */
  readonly repositoryId: string;
  readonly lineage: string;
  /** A full name with the digest. */
  readonly reference: string;
  /** `os/architecture`. */
  readonly platform: string;
  /** Whether a deployment has built it. */
  readonly isBuilt: boolean;
  /** The id of the snapshot that has each blob, by the blob's digest. Images share blobs. */
  readonly blobs: Readonly<Record<string, string>>;
  /** The snapshots of earlier uploads, which earlier states name. */
  readonly formerSnapshotIds: readonly string[];
  readonly savedAt: Timestamp | undefined;
  /** The backups of the state that name it lie between these times. */
  readonly firstStateMs: number;
  readonly lastStateMs: number;
}
export declare const SavedImage: MessageType<SavedImage>;
export declare function createSavedImage(init?: Partial<SavedImage>): SavedImage;
export declare function readSavedImage(reader: Reader, end: number): SavedImage;
export declare function writeSavedImage(message: SavedImage, writer: Writer): Writer;

/** Something that the services need, and that no target would bring back. */
export interface BackupOmission {
  readonly kind: BackupOmissionKind;
  readonly name: string;
  /** The node of a VOLUME, or the service that has a mount. */
  readonly place: string;
}
export declare const BackupOmission: MessageType<BackupOmission>;
export declare function createBackupOmission(init?: Partial<BackupOmission>): BackupOmission;
export declare function readBackupOmission(reader: Reader, end: number): BackupOmission;
export declare function writeBackupOmission(message: BackupOmission, writer: Writer): Writer;

export interface TargetDamage {
  readonly kind: TargetDamageKind;
  /** The first finding, in restic's words. */
  readonly detail: string;
  /** For CORRUPT: paths in the repository. */
  readonly files: readonly string[];
  /** For LOST. */
  readonly backupIds: readonly string[];
}
export declare const TargetDamage: MessageType<TargetDamage>;
export declare function createTargetDamage(init?: Partial<TargetDamage>): TargetDamage;
export declare function readTargetDamage(reader: Reader, end: number): TargetDamage;
export declare function writeTargetDamage(message: TargetDamage, writer: Writer): Writer;

export interface TargetCheck {
  readonly readsAll: boolean;
  /** The index is rebuilt first, and then those of the backups are removed that still lack data. */
  readonly repairs: boolean;
  readonly removeBackupIds: readonly string[];
}
export declare const TargetCheck: MessageType<TargetCheck>;
export declare function createTargetCheck(init?: Partial<TargetCheck>): TargetCheck;
export declare function readTargetCheck(reader: Reader, end: number): TargetCheck;
export declare function writeTargetCheck(message: TargetCheck, writer: Writer): Writer;

export interface CheckBackupTargetRequest {
  readonly name: string;
  readonly check: TargetCheck | undefined;
}
export declare const CheckBackupTargetRequest: MessageType<CheckBackupTargetRequest>;
export declare function createCheckBackupTargetRequest(init?: Partial<CheckBackupTargetRequest>): CheckBackupTargetRequest;
export declare function readCheckBackupTargetRequest(reader: Reader, end: number): CheckBackupTargetRequest;
export declare function writeCheckBackupTargetRequest(message: CheckBackupTargetRequest, writer: Writer): Writer;

export interface BackupTargetSpec {
  readonly name: string;
  /** As restic takes it: `s3:…`, `sftp:…`, `rest:…` or an absolute path. */
  readonly url: string;
  /** Names of secrets: the repository's password, and the credentials of its storage. */
  readonly passwordSecret: string;
  readonly secret: string;
  /** For the state of the cluster; empty for the defaults. The schedule may be `off`. */
  readonly schedule: string;
  readonly keep: string;
  /** When the repository is checked; empty for once a day. May be `off`. */
  readonly checkSchedule: string;
}
export declare const BackupTargetSpec: MessageType<BackupTargetSpec>;
export declare function createBackupTargetSpec(init?: Partial<BackupTargetSpec>): BackupTargetSpec;
export declare function readBackupTargetSpec(reader: Reader, end: number): BackupTargetSpec;
export declare function writeBackupTargetSpec(message: BackupTargetSpec, writer: Writer): Writer;

export interface CreateBackupTargetRequest {
  readonly spec: BackupTargetSpec | undefined;
}
export declare const CreateBackupTargetRequest: MessageType<CreateBackupTargetRequest>;
export declare function createCreateBackupTargetRequest(init?: Partial<CreateBackupTargetRequest>): CreateBackupTargetRequest;
export declare function readCreateBackupTargetRequest(reader: Reader, end: number): CreateBackupTargetRequest;
export declare function writeCreateBackupTargetRequest(message: CreateBackupTargetRequest, writer: Writer): Writer;

export interface UpdateBackupTargetRequest {
  readonly spec: BackupTargetSpec | undefined;
}
export declare const UpdateBackupTargetRequest: MessageType<UpdateBackupTargetRequest>;
export declare function createUpdateBackupTargetRequest(init?: Partial<UpdateBackupTargetRequest>): UpdateBackupTargetRequest;
export declare function readUpdateBackupTargetRequest(reader: Reader, end: number): UpdateBackupTargetRequest;
export declare function writeUpdateBackupTargetRequest(message: UpdateBackupTargetRequest, writer: Writer): Writer;

export interface BackupTargetResponse {
  readonly target: BackupTarget | undefined;
  /** The repository did not exist before. */
  readonly isNew: boolean;
  readonly warnings: readonly string[];
}
export declare const BackupTargetResponse: MessageType<BackupTargetResponse>;
export declare function createBackupTargetResponse(init?: Partial<BackupTargetResponse>): BackupTargetResponse;
export declare function readBackupTargetResponse(reader: Reader, end: number): BackupTargetResponse;
export declare function writeBackupTargetResponse(message: BackupTargetResponse, writer: Writer): Writer;

export interface RemoveBackupTargetRequest {
  readonly name: string;
}
export declare const RemoveBackupTargetRequest: MessageType<RemoveBackupTargetRequest>;
export declare function createRemoveBackupTargetRequest(init?: Partial<RemoveBackupTargetRequest>): RemoveBackupTargetRequest;
export declare function readRemoveBackupTargetRequest(reader: Reader, end: number): RemoveBackupTargetRequest;
export declare function writeRemoveBackupTargetRequest(message: RemoveBackupTargetRequest, writer: Writer): Writer;

export interface RemoveBackupTargetResponse {
}
export declare const RemoveBackupTargetResponse: MessageType<RemoveBackupTargetResponse>;
export declare function createRemoveBackupTargetResponse(init?: Partial<RemoveBackupTargetResponse>): RemoveBackupTargetResponse;
export declare function readRemoveBackupTargetResponse(reader: Reader, end: number): RemoveBackupTargetResponse;
export declare function writeRemoveBackupTargetResponse(message: RemoveBackupTargetResponse, writer: Writer): Writer;

export interface GetBackupStatusRequest {
  /** Also lists the volumes of replicas that have neither backups nor settings. All volumes then have `state`, `users` and `together`, and the worst come first. */
  readonly all: boolean;
}
export declare const GetBackupStatusRequest: MessageType<GetBackupStatusRequest>;
export declare function createGetBackupStatusRequest(init?: Partial<GetBackupStatusRequest>): GetBackupStatusRequest;
export declare function readGetBackupStatusRequest(reader: Reader, end: number): GetBackupStatusRequest;
export declare function writeGetBackupStatusRequest(message: GetBackupStatusRequest, writer: Writer): Writer;

/** What the store knows. No repository is asked. */
export interface BackupStatus {
  readonly targets: readonly BackupTargetStatus[];
  /** Each volume that has backups or should have some, also of nodes that are down or removed. */
  readonly volumes: readonly VolumeBackupStatus[];
  readonly omissions: readonly BackupOmission[];
  /** What a restore of this swarm needs beyond the usual. Each text completes "A restore would need". */
  readonly conditions: readonly string[];
  readonly drills: readonly DrillStatus[];
}
export declare const BackupStatus: MessageType<BackupStatus>;
export declare function createBackupStatus(init?: Partial<BackupStatus>): BackupStatus;
export declare function readBackupStatus(reader: Reader, end: number): BackupStatus;
export declare function writeBackupStatus(message: BackupStatus, writer: Writer): Writer;

export interface BackupTargetStatus {
  readonly target: BackupTarget | undefined;
  /** Why the target or the backups of the cluster's state need attention; empty if they do not. */
  readonly warning: string;
}
export declare const BackupTargetStatus: MessageType<BackupTargetStatus>;
export declare function createBackupTargetStatus(init?: Partial<BackupTargetStatus>): BackupTargetStatus;
export declare function readBackupTargetStatus(reader: Reader, end: number): BackupTargetStatus;
export declare function writeBackupTargetStatus(message: BackupTargetStatus, writer: Writer): Writer;

export interface VolumeBackupStatus {
  /** Its id is empty before the first attempt. */
  readonly volume: TrackedVolume | undefined;
  /** From the settings; empty if no service has any now. */
  readonly serviceName: string;
  readonly target: string;
  readonly schedule: string;
  readonly nextAt: Timestamp | undefined;
  /** Why its backups need attention: the newest has failed or is overdue. Empty if they do not. */
  readonly warning: string;
  readonly state: VolumeBackupStatusState;
  /** The services whose replicas have data in it. The first has most to lose. */
  readonly users: readonly VolumeBackupStatusUser[];
  /** The other volumes that a backup of this one includes. */
  readonly together: readonly string[];
  /** The command that restores its backup, if its node is down or removed. */
  readonly recovery: string;
  /** What must be true before that command works, such as "once another node meets …". */
  readonly recoveryCondition: string;
}
export declare const VolumeBackupStatus: MessageType<VolumeBackupStatus>;
export declare function createVolumeBackupStatus(init?: Partial<VolumeBackupStatus>): VolumeBackupStatus;
export declare function readVolumeBackupStatus(reader: Reader, end: number): VolumeBackupStatus;
export declare function writeVolumeBackupStatus(message: VolumeBackupStatus, writer: Writer): Writer;

export interface VolumeBackupStatusUser {
  readonly serviceId: string;
  readonly serviceName: string;
  readonly stack: string;
}
export declare const VolumeBackupStatusUser: MessageType<VolumeBackupStatusUser>;
export declare function createVolumeBackupStatusUser(init?: Partial<VolumeBackupStatusUser>): VolumeBackupStatusUser;
export declare function readVolumeBackupStatusUser(reader: Reader, end: number): VolumeBackupStatusUser;
export declare function writeVolumeBackupStatusUser(message: VolumeBackupStatusUser, writer: Writer): Writer;

export interface ListBackupsRequest {
  /** Empty for all targets, and for all volumes with the state of the cluster. */
  readonly target: string;
  readonly volumeName: string;
}
export declare const ListBackupsRequest: MessageType<ListBackupsRequest>;
export declare function createListBackupsRequest(init?: Partial<ListBackupsRequest>): ListBackupsRequest;
export declare function readListBackupsRequest(reader: Reader, end: number): ListBackupsRequest;
export declare function writeListBackupsRequest(message: ListBackupsRequest, writer: Writer): Writer;

/** What the repositories have, oldest first. */
export interface ListBackupsResponse {
  readonly backups: readonly Backup[];
  /** About targets that could not be read. */
  readonly warnings: readonly string[];
}
export declare const ListBackupsResponse: MessageType<ListBackupsResponse>;
export declare function createListBackupsResponse(init?: Partial<ListBackupsResponse>): ListBackupsResponse;
export declare function readListBackupsResponse(reader: Reader, end: number): ListBackupsResponse;
export declare function writeListBackupsResponse(message: ListBackupsResponse, writer: Writer): Writer;

export interface RunBackupRequest {
  /** Empty for the state of the cluster. */
  readonly volumeName: string;
  /** Empty for each node that has the volume. */
  readonly node: string;
  /** Empty for the one in the volume's settings, or the only one. */
  readonly target: string;
}
export declare const RunBackupRequest: MessageType<RunBackupRequest>;
export declare function createRunBackupRequest(init?: Partial<RunBackupRequest>): RunBackupRequest;
export declare function readRunBackupRequest(reader: Reader, end: number): RunBackupRequest;
export declare function writeRunBackupRequest(message: RunBackupRequest, writer: Writer): Writer;

export interface RunBackupResponse {
  /** Backups of volumes have begun; those of the state are complete. */
  readonly operations: readonly VolumeOperationStatus[];
  readonly stateBackups: readonly Backup[];
  /** Why further volumes of the name, or further targets, got no backup. Each is a failure. */
  readonly errors: readonly string[];
  /** The volumes that have the name of one in `operations`, and were left out. */
  readonly unusedVolumes: readonly UnusedVolume[];
}
export declare const RunBackupResponse: MessageType<RunBackupResponse>;
export declare function createRunBackupResponse(init?: Partial<RunBackupResponse>): RunBackupResponse;
export declare function readRunBackupResponse(reader: Reader, end: number): RunBackupResponse;
export declare function writeRunBackupResponse(message: RunBackupResponse, writer: Writer): Writer;

/** No replica uses it: those that mount its name have their data on other nodes. */
export interface UnusedVolume {
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
}
export declare const UnusedVolume: MessageType<UnusedVolume>;
export declare function createUnusedVolume(init?: Partial<UnusedVolume>): UnusedVolume;
export declare function readUnusedVolume(reader: Reader, end: number): UnusedVolume;
export declare function writeUnusedVolume(message: UnusedVolume, writer: Writer): Writer;

export interface RestoreBackupRequest {
  readonly volumeName: string;
  /** The present or last owner, if several volumes have the name. */
  readonly fromNode: string;
  /** Empty for the owner or, in a recovery, for the scheduler's choice. */
  readonly toNode: string;
  /** The newest backup up to this time, or the one with this id or prefix; else the newest. */
  readonly at: Timestamp | undefined;
  readonly backupId: string;
  readonly target: string;
  /** The owner is down or removed. Without this, such a restore is refused. */
  readonly isRecovery: boolean;
  /** In a recovery, other volumes of the same tasks start empty if they have no backup. */
  readonly allowsEmpty: boolean;
  /** Only returns the operation that would begin. */
  readonly isDryRun: boolean;
  /** Also restores the volumes of the same tasks that were backed up with it. A recovery always does. */
  readonly includesGroup: boolean;
  /** Only for `RestoreBackupCopy`: the volume that gets the backup. */
  readonly newName: string;
  /** That volume exists, on `to_node` if several have its name, and its data is set aside. */
  readonly isInto: boolean;
  /** Set by `GetBackup`. */
  readonly isForFiles: boolean;
}
export declare const RestoreBackupRequest: MessageType<RestoreBackupRequest>;
export declare function createRestoreBackupRequest(init?: Partial<RestoreBackupRequest>): RestoreBackupRequest;
export declare function readRestoreBackupRequest(reader: Reader, end: number): RestoreBackupRequest;
export declare function writeRestoreBackupRequest(message: RestoreBackupRequest, writer: Writer): Writer;

export interface GetBackupResponse {
  readonly backup: Backup | undefined;
  /** The directory of the snapshot that has the volume's files. */
  readonly root: string;
  /** What the user should know about the choice. */
  readonly notes: readonly string[];
}
export declare const GetBackupResponse: MessageType<GetBackupResponse>;
export declare function createGetBackupResponse(init?: Partial<GetBackupResponse>): GetBackupResponse;
export declare function readGetBackupResponse(reader: Reader, end: number): GetBackupResponse;
export declare function writeGetBackupResponse(message: GetBackupResponse, writer: Writer): Writer;

export interface DrillStatus {
  readonly serviceName: string;
  readonly stack: string;
  readonly schedule: string;
  /** Absent while a drill is under way. */
  readonly nextAt: Timestamp | undefined;
  /** These three are of the last drill that has passed. See `DrillResult`. */
  readonly passedAt: Timestamp | undefined;
  readonly restoreMs: number;
  readonly dataAgeMs: number;
  /** Why the drill needs attention. */
  readonly warning: string;
  /** The name of the copy, while the drill runs. */
  readonly copy: string;
  /** The last lines of what has failed in the last drill. */
  readonly output: readonly string[];
}
export declare const DrillStatus: MessageType<DrillStatus>;
export declare function createDrillStatus(init?: Partial<DrillStatus>): DrillStatus;
export declare function readDrillStatus(reader: Reader, end: number): DrillStatus;
export declare function writeDrillStatus(message: DrillStatus, writer: Writer): Writer;

/** A local volume that has been backed up or moved, or is about to be. Volumes of one name on several nodes have different data, and so different records. The record outlives the owner node. */
export interface TrackedVolume {
  /** Random. The owner stores it beside the data, and each backup has it as a tag. */
  readonly id: string;
  readonly name: string;
  /** The owner: the only node whose copy may be used. */
  readonly nodeId: string;
  readonly hostname: string;
  /** Begins at 1, and rises with each move and restore. A copy with a lower one is outdated. */
  readonly generation: number;
  /** The owner has stored the id. From then on, a volume of that name without it is another volume. */
  readonly isAdopted: boolean;
  /** A user has removed the volume, or a restore has replaced it by another. Its backups stay. */
  readonly isRetired: boolean;
  readonly formerCopies: readonly FormerCopy[];
  /** The newest complete backup. */
  readonly lastBackup: Backup | undefined;
  /** Why the newest attempt of a backup failed; empty if it succeeded. */
  readonly backupError: string;
  /** The last time of the schedule for which a backup was begun. */
  readonly backupDueAt: Timestamp | undefined;
  readonly createdAt: Timestamp | undefined;
  /** The owner has reported this generation. Until then, its report may be older than the record. */
  readonly isReported: boolean;
  /** The generation of the newest move that was given back. Its target may have a copy with it. */
  readonly abandonedGeneration: number;
  /** Absent if a leader before 0.7.0 has made the last backup, or if there are too many peers. */
  readonly backupPeers: BackupPeers | undefined;
  /** backup_error is that of a check, which has not found the last backup in its target. */
  readonly isBackupMissing: boolean;
  /** The newest operations whose upload has failed. A snapshot that one has left may lack files. */
  readonly failedUploadIds: readonly string[];
  /** The other nodes that reported the volume before the owner answered a call or finished a backup. They are not the owner's machine under a new id, and their data is older than the owner's. */
  readonly twinNodeIds: readonly string[];
}
export declare const TrackedVolume: MessageType<TrackedVolume>;
export declare function createTrackedVolume(init?: Partial<TrackedVolume>): TrackedVolume;
export declare function readTrackedVolume(reader: Reader, end: number): TrackedVolume;
export declare function writeTrackedVolume(message: TrackedVolume, writer: Writer): Writer;

/** The other nodes on which replicas had a volume of this name when the last backup was made. A replica on any further node may have started empty in place of this volume. */
export interface BackupPeers {
  readonly nodeIds: readonly string[];
}
export declare const BackupPeers: MessageType<BackupPeers>;
export declare function createBackupPeers(init?: Partial<BackupPeers>): BackupPeers;
export declare function readBackupPeers(reader: Reader, end: number): BackupPeers;
export declare function writeBackupPeers(message: BackupPeers, writer: Writer): Writer;

/** The copy that a former owner has. */
export interface FormerCopy {
  readonly nodeId: string;
  readonly generation: number;
  /** The volume that it has become; empty until the node has set it aside. */
  readonly asideName: string;
  /** Only after a move. Other copies have data that exists nowhere else, and are never deleted. */
  readonly expiresAt: Timestamp | undefined;
  /** Only after a recovery that the leader has begun by itself. */
  readonly lostWrites: LostWrites | undefined;
}
export declare const FormerCopy: MessageType<FormerCopy>;
export declare function createFormerCopy(init?: Partial<FormerCopy>): FormerCopy;
export declare function readFormerCopy(reader: Reader, end: number): FormerCopy;
export declare function writeFormerCopy(message: FormerCopy, writer: Writer): Writer;

/** The writes that a recovered volume lacks. */
export interface LostWrites {
  readonly backupTime: Timestamp | undefined;
  /** As in `NodeOutage`. A machine that was only cut off may have written after it. */
  readonly silentSince: Timestamp | undefined;
  /** The service that has asked for the recovery. */
  readonly serviceId: string;
}
export declare const LostWrites: MessageType<LostWrites>;
export declare function createLostWrites(init?: Partial<LostWrites>): LostWrites;
export declare function readLostWrites(reader: Reader, end: number): LostWrites;
export declare function writeLostWrites(message: LostWrites, writer: Writer): Writer;

/** A node that is down, and has volumes of services with `shoal.volumes.away=recover`. */
export interface NodeOutage {
  readonly nodeId: string;
  /** Absent while the machine answers probes. */
  readonly silentSince: Timestamp | undefined;
  /** By the name of a volume: when it is recovered, or why it is not. For people. */
  readonly notes: Readonly<Record<string, string>>;
  /** By the name of a volume: the last recovery that the leader has begun. */
  readonly operationIds: Readonly<Record<string, string>>;
}
export declare const NodeOutage: MessageType<NodeOutage>;
export declare function createNodeOutage(init?: Partial<NodeOutage>): NodeOutage;
export declare function readNodeOutage(reader: Reader, end: number): NodeOutage;
export declare function writeNodeOutage(message: NodeOutage, writer: Writer): Writer;

/** A snapshot of restic. */
export interface Backup {
  readonly id: string;
  readonly target: string;
  /** The state that it holds: every write before this time is in it. */
  readonly time: Timestamp | undefined;
  /** Both are empty for the state of the cluster. */
  readonly volumeId: string;
  readonly volumeName: string;
  readonly hostname: string;
  /** Volumes that were frozen together have the same. */
  readonly operationId: string;
  readonly sizeBytes: number;
  /** Higher than that of each earlier backup, whatever their times. 0 from nodes before 0.7.0. */
  readonly order: number;
  /** Only in lists: why it may not restore in full. */
  readonly flaw: string;
  /** Only in lists: it is of an `UnusedVolume`. */
  readonly isOfUnusedVolume: boolean;
}
export declare const Backup: MessageType<Backup>;
export declare function createBackup(init?: Partial<Backup>): Backup;
export declare function readBackup(reader: Reader, end: number): Backup;
export declare function writeBackup(message: Backup, writer: Writer): Writer;

/** One move, restore or backup of the volumes that tasks use together. A volume has at most one operation that has not ended. */
export interface VolumeOperation {
  readonly id: string;
  readonly kind: VolumeOperationKind;
  readonly phase: VolumeOperationPhase;
  readonly volumes: readonly OperationVolume[];
  /** The owner at the beginning. It may be down or removed in a recovery. */
  readonly fromNodeId: string;
  readonly fromHostname: string;
  /** The owner afterwards: the same node for a backup and for a restore in place. */
  readonly toNodeId: string;
  readonly toHostname: string;
  /** The owner is not asked for anything, and keeps its copy until it returns. */
  readonly isRecovery: boolean;
  /** For a backup or a restore. */
  readonly target: string;
  /** For a backup: `pause`, `stop` or `none`, and the shell command to run in a task first. */
  readonly quiesce: string;
  readonly before: string;
  /** Why it failed or is aborted. */
  readonly error: string;
  /** The leader began it because its node is drained. */
  readonly isDrain: boolean;
  readonly createdAt: Timestamp | undefined;
  readonly endedAt: Timestamp | undefined;
  /** How many new leaders have taken it up. */
  readonly attempts: number;
  /** What the user should know although it did not fail, such as files that were left out. */
  readonly notes: readonly string[];
  /** For a backup in UPLOADING: the time of its copy. */
  readonly capturedAt: Timestamp | undefined;
  /** The stack of the services that use the volumes, if they all have the same. */
  readonly stack: string;
  /** A user has ended it, so no schedule tries it again. */
  readonly isCancelled: boolean;
  /** A user has asked for this backup, and no schedule. */
  readonly isManual: boolean;
  /** The service in whose task `before` runs. Empty for any that has the command. */
  readonly beforeService: string;
  /** For a restore into new volumes: the `StackCopy` that owns them. */
  readonly copyId: string;
}
export declare const VolumeOperation: MessageType<VolumeOperation>;
export declare function createVolumeOperation(init?: Partial<VolumeOperation>): VolumeOperation;
export declare function readVolumeOperation(reader: Reader, end: number): VolumeOperation;
export declare function writeVolumeOperation(message: VolumeOperation, writer: Writer): Writer;

export interface OperationVolume {
  /** Of the `TrackedVolume`. */
  readonly id: string;
  readonly name: string;
  /** At the beginning of the operation. */
  readonly generation: number;
  /** What a restore brings back, or what a backup has made. In a restore, a volume without one is copied from the owner or, in a recovery, starts empty. */
  readonly backup: Backup | undefined;
  /** The volume that has the name at the beginning, on the node that `holderOf` names; empty if there is none. Only in a restore can it differ from `id` and `generation`. */
  readonly presentId: string;
  readonly presentGeneration: number;
  /** Only in a recovery that the leader has begun by itself. */
  readonly lostWrites: LostWrites | undefined;
}
export declare const OperationVolume: MessageType<OperationVolume>;
export declare function createOperationVolume(init?: Partial<OperationVolume>): OperationVolume;
export declare function readOperationVolume(reader: Reader, end: number): OperationVolume;
export declare function writeOperationVolume(message: OperationVolume, writer: Writer): Writer;

/** An operation with what only the leader's memory knows. */
export interface VolumeOperationStatus {
  readonly operation: VolumeOperation | undefined;
  /** What it does or waits for now, for people. */
  readonly message: string;
  readonly doneBytes: number;
  /** 0 if not known. */
  readonly totalBytes: number;
}
export declare const VolumeOperationStatus: MessageType<VolumeOperationStatus>;
export declare function createVolumeOperationStatus(init?: Partial<VolumeOperationStatus>): VolumeOperationStatus;
export declare function readVolumeOperationStatus(reader: Reader, end: number): VolumeOperationStatus;
export declare function writeVolumeOperationStatus(message: VolumeOperationStatus, writer: Writer): Writer;

export interface MoveVolumeRequest {
  readonly name: string;
  /** Names or ids. `from_node` is needed if several nodes have the name. Without `to_node`, the scheduler chooses. */
  readonly fromNode: string;
  readonly toNode: string;
}
export declare const MoveVolumeRequest: MessageType<MoveVolumeRequest>;
export declare function createMoveVolumeRequest(init?: Partial<MoveVolumeRequest>): MoveVolumeRequest;
export declare function readMoveVolumeRequest(reader: Reader, end: number): MoveVolumeRequest;
export declare function writeMoveVolumeRequest(message: MoveVolumeRequest, writer: Writer): Writer;

export interface GetVolumeOperationRequest {
  readonly id: string;
}
export declare const GetVolumeOperationRequest: MessageType<GetVolumeOperationRequest>;
export declare function createGetVolumeOperationRequest(init?: Partial<GetVolumeOperationRequest>): GetVolumeOperationRequest;
export declare function readGetVolumeOperationRequest(reader: Reader, end: number): GetVolumeOperationRequest;
export declare function writeGetVolumeOperationRequest(message: GetVolumeOperationRequest, writer: Writer): Writer;

export interface ListVolumeOperationsRequest {
}
export declare const ListVolumeOperationsRequest: MessageType<ListVolumeOperationsRequest>;
export declare function createListVolumeOperationsRequest(init?: Partial<ListVolumeOperationsRequest>): ListVolumeOperationsRequest;
export declare function readListVolumeOperationsRequest(reader: Reader, end: number): ListVolumeOperationsRequest;
export declare function writeListVolumeOperationsRequest(message: ListVolumeOperationsRequest, writer: Writer): Writer;

export interface ListVolumeOperationsResponse {
  readonly operations: readonly VolumeOperationStatus[];
}
export declare const ListVolumeOperationsResponse: MessageType<ListVolumeOperationsResponse>;
export declare function createListVolumeOperationsResponse(init?: Partial<ListVolumeOperationsResponse>): ListVolumeOperationsResponse;
export declare function readListVolumeOperationsResponse(reader: Reader, end: number): ListVolumeOperationsResponse;
export declare function writeListVolumeOperationsResponse(message: ListVolumeOperationsResponse, writer: Writer): Writer;

export interface CancelVolumeOperationRequest {
  readonly id: string;
}
export declare const CancelVolumeOperationRequest: MessageType<CancelVolumeOperationRequest>;
export declare function createCancelVolumeOperationRequest(init?: Partial<CancelVolumeOperationRequest>): CancelVolumeOperationRequest;
export declare function readCancelVolumeOperationRequest(reader: Reader, end: number): CancelVolumeOperationRequest;
export declare function writeCancelVolumeOperationRequest(message: CancelVolumeOperationRequest, writer: Writer): Writer;

export interface GetNodeDrainRequest {
  readonly nodeId: string;
}
export declare const GetNodeDrainRequest: MessageType<GetNodeDrainRequest>;
export declare function createGetNodeDrainRequest(init?: Partial<GetNodeDrainRequest>): GetNodeDrainRequest;
export declare function readGetNodeDrainRequest(reader: Reader, end: number): GetNodeDrainRequest;
export declare function writeGetNodeDrainRequest(message: GetNodeDrainRequest, writer: Writer): Writer;

/** How far the drain of a node is. */
export interface NodeDrain {
  /** Tasks on the node that have not ended. */
  readonly tasksLeft: number;
  /** The volumes that are still on the node. */
  readonly volumes: readonly DrainedVolume[];
  /** Those of `tasks_left` that are meant to run on, because the node keeps its volumes. */
  readonly tasksKept: number;
  /** Those of `tasks_left` that belong to replicated services and do not wait for their volumes. */
  readonly leavingTasks: readonly LeavingTask[];
  /** Names the data that the replacements of the node's tasks do not get. */
  readonly warnings: readonly string[];
}
export declare const NodeDrain: MessageType<NodeDrain>;
export declare function createNodeDrain(init?: Partial<NodeDrain>): NodeDrain;
export declare function readNodeDrain(reader: Reader, end: number): NodeDrain;
export declare function writeNodeDrain(message: NodeDrain, writer: Writer): Writer;

export interface LeavingTask {
  readonly serviceId: string;
  readonly serviceName: string;
  readonly slot: number;
  /** As in `TaskDeparture`. */
  readonly problem: string;
  readonly isStuck: boolean;
  /** It has been told to stop. */
  readonly isStopping: boolean;
  /** How long that may take: its grace period, and the time for the requests of its routes. */
  readonly stopMsMax: number;
  /** A folder of the node with its data. No replacement starts elsewhere. */
  readonly folder: string;
}
export declare const LeavingTask: MessageType<LeavingTask>;
export declare function createLeavingTask(init?: Partial<LeavingTask>): LeavingTask;
export declare function readLeavingTask(reader: Reader, end: number): LeavingTask;
export declare function writeLeavingTask(message: LeavingTask, writer: Writer): Writer;

export interface DrainedVolume {
  readonly name: string;
  /** Its newest move in this drain; absent while it waits for its turn. */
  readonly move: VolumeOperationStatus | undefined;
  /** Why it cannot move. */
  readonly refusal: string;
  /** Whether a task runs with it or waits for it. */
  readonly isNeeded: boolean;
}
export declare const DrainedVolume: MessageType<DrainedVolume>;
export declare function createDrainedVolume(init?: Partial<DrainedVolume>): DrainedVolume;
export declare function readDrainedVolume(reader: Reader, end: number): DrainedVolume;
export declare function writeDrainedVolume(message: DrainedVolume, writer: Writer): Writer;

export interface GetRootCACertificateRequest {
}
export declare const GetRootCACertificateRequest: MessageType<GetRootCACertificateRequest>;
export declare function createGetRootCACertificateRequest(init?: Partial<GetRootCACertificateRequest>): GetRootCACertificateRequest;
export declare function readGetRootCACertificateRequest(reader: Reader, end: number): GetRootCACertificateRequest;
export declare function writeGetRootCACertificateRequest(message: GetRootCACertificateRequest, writer: Writer): Writer;

export interface GetRootCACertificateResponse {
  /** PEM. The digest in the token is that of exactly these bytes. */
  readonly certificate: Uint8Array;
}
export declare const GetRootCACertificateResponse: MessageType<GetRootCACertificateResponse>;
export declare function createGetRootCACertificateResponse(init?: Partial<GetRootCACertificateResponse>): GetRootCACertificateResponse;
export declare function readGetRootCACertificateResponse(reader: Reader, end: number): GetRootCACertificateResponse;
export declare function writeGetRootCACertificateResponse(message: GetRootCACertificateResponse, writer: Writer): Writer;

export interface GetUnlockKeyRequest {
}
export declare const GetUnlockKeyRequest: MessageType<GetUnlockKeyRequest>;
export declare function createGetUnlockKeyRequest(init?: Partial<GetUnlockKeyRequest>): GetUnlockKeyRequest;
export declare function readGetUnlockKeyRequest(reader: Reader, end: number): GetUnlockKeyRequest;
export declare function writeGetUnlockKeyRequest(message: GetUnlockKeyRequest, writer: Writer): Writer;

export interface GetUnlockKeyResponse {
  readonly unlockKey: Uint8Array;
  readonly version: Version | undefined;
}
export declare const GetUnlockKeyResponse: MessageType<GetUnlockKeyResponse>;
export declare function createGetUnlockKeyResponse(init?: Partial<GetUnlockKeyResponse>): GetUnlockKeyResponse;
export declare function readGetUnlockKeyResponse(reader: Reader, end: number): GetUnlockKeyResponse;
export declare function writeGetUnlockKeyResponse(message: GetUnlockKeyResponse, writer: Writer): Writer;

export interface IssueNodeCertificateRequest {
  /** Ignored: the token or the node object determines the role. */
  readonly role: NodeRole;
  /** PKCS #10 in PEM. Only the public key is used. */
  readonly csr: Uint8Array;
  /** Only for joining; empty for a renewal. */
  readonly token: string;
  /** Only for joining. */
  readonly availability: NodeSpecAvailability;
  /** Shoal only, for joining. As `host_networks` of the node's description. */
  readonly hostNetworks: readonly string[];
  /** Shoal only, for joining. What the caller would send to join the Raft group, without an address. */
  readonly abilities: JoinRequest | undefined;
  /** Shoal only, for joining. The HOST:PORT that the caller has dialled. The leader redirects the caller to its advertised address, which all later connections use. */
  readonly dialedAddr: string;
  /** Shoal only, for joining. As `data_path_address` of the node's description. */
  readonly dataPathAddr: string;
}
export declare const IssueNodeCertificateRequest: MessageType<IssueNodeCertificateRequest>;
export declare function createIssueNodeCertificateRequest(init?: Partial<IssueNodeCertificateRequest>): IssueNodeCertificateRequest;
export declare function readIssueNodeCertificateRequest(reader: Reader, end: number): IssueNodeCertificateRequest;
export declare function writeIssueNodeCertificateRequest(message: IssueNodeCertificateRequest, writer: Writer): Writer;

export interface IssueNodeCertificateResponse {
  readonly nodeId: string;
  readonly nodeMembership: NodeSpecMembership;
  /** Shoal only. Sentences for the user who joins the node. */
  readonly warnings: readonly string[];
  /** Shoal only. The node must then do nothing outside the swarm, for as long as it is a member. */
  readonly isRehearsal: boolean;
  /** Shoal only. The IP address from which the request came. */
  readonly callerAddr: string;
  /** Shoal only, for joining. Whether the node will reach some other node only through WireGuard. */
  readonly mustEncrypt: boolean;
}
export declare const IssueNodeCertificateResponse: MessageType<IssueNodeCertificateResponse>;
export declare function createIssueNodeCertificateResponse(init?: Partial<IssueNodeCertificateResponse>): IssueNodeCertificateResponse;
export declare function readIssueNodeCertificateResponse(reader: Reader, end: number): IssueNodeCertificateResponse;
export declare function writeIssueNodeCertificateResponse(message: IssueNodeCertificateResponse, writer: Writer): Writer;

export interface NodeCertificateStatusRequest {
  readonly nodeId: string;
}
export declare const NodeCertificateStatusRequest: MessageType<NodeCertificateStatusRequest>;
export declare function createNodeCertificateStatusRequest(init?: Partial<NodeCertificateStatusRequest>): NodeCertificateStatusRequest;
export declare function readNodeCertificateStatusRequest(reader: Reader, end: number): NodeCertificateStatusRequest;
export declare function writeNodeCertificateStatusRequest(message: NodeCertificateStatusRequest, writer: Writer): Writer;

export interface NodeCertificateStatusResponse {
  readonly status: IssuanceStatus | undefined;
  /** Includes the request, so that a node recognizes its own certificate. */
  readonly certificate: Certificate | undefined;
}
export declare const NodeCertificateStatusResponse: MessageType<NodeCertificateStatusResponse>;
export declare function createNodeCertificateStatusResponse(init?: Partial<NodeCertificateStatusResponse>): NodeCertificateStatusResponse;
export declare function readNodeCertificateStatusResponse(reader: Reader, end: number): NodeCertificateStatusResponse;
export declare function writeNodeCertificateStatusResponse(message: NodeCertificateStatusResponse, writer: Writer): Writer;

export interface ProcessRaftMessageRequest {
  readonly message: Message | undefined;
}
export declare const ProcessRaftMessageRequest: MessageType<ProcessRaftMessageRequest>;
export declare function createProcessRaftMessageRequest(init?: Partial<ProcessRaftMessageRequest>): ProcessRaftMessageRequest;
export declare function readProcessRaftMessageRequest(reader: Reader, end: number): ProcessRaftMessageRequest;
export declare function writeProcessRaftMessageRequest(message: ProcessRaftMessageRequest, writer: Writer): Writer;

export interface ProcessRaftMessageResponse {
}
export declare const ProcessRaftMessageResponse: MessageType<ProcessRaftMessageResponse>;
export declare function createProcessRaftMessageResponse(init?: Partial<ProcessRaftMessageResponse>): ProcessRaftMessageResponse;
export declare function readProcessRaftMessageResponse(reader: Reader, end: number): ProcessRaftMessageResponse;
export declare function writeProcessRaftMessageResponse(message: ProcessRaftMessageResponse, writer: Writer): Writer;

export interface StreamRaftMessageRequest {
  readonly message: Message | undefined;
}
export declare const StreamRaftMessageRequest: MessageType<StreamRaftMessageRequest>;
export declare function createStreamRaftMessageRequest(init?: Partial<StreamRaftMessageRequest>): StreamRaftMessageRequest;
export declare function readStreamRaftMessageRequest(reader: Reader, end: number): StreamRaftMessageRequest;
export declare function writeStreamRaftMessageRequest(message: StreamRaftMessageRequest, writer: Writer): Writer;

export interface StreamRaftMessageResponse {
}
export declare const StreamRaftMessageResponse: MessageType<StreamRaftMessageResponse>;
export declare function createStreamRaftMessageResponse(init?: Partial<StreamRaftMessageResponse>): StreamRaftMessageResponse;
export declare function readStreamRaftMessageResponse(reader: Reader, end: number): StreamRaftMessageResponse;
export declare function writeStreamRaftMessageResponse(message: StreamRaftMessageResponse, writer: Writer): Writer;

export interface ResolveAddressRequest {
  readonly raftId: number;
}
export declare const ResolveAddressRequest: MessageType<ResolveAddressRequest>;
export declare function createResolveAddressRequest(init?: Partial<ResolveAddressRequest>): ResolveAddressRequest;
export declare function readResolveAddressRequest(reader: Reader, end: number): ResolveAddressRequest;
export declare function writeResolveAddressRequest(message: ResolveAddressRequest, writer: Writer): Writer;

export interface ResolveAddressResponse {
  /** host:port */
  readonly addr: string;
}
export declare const ResolveAddressResponse: MessageType<ResolveAddressResponse>;
export declare function createResolveAddressResponse(init?: Partial<ResolveAddressResponse>): ResolveAddressResponse;
export declare function readResolveAddressResponse(reader: Reader, end: number): ResolveAddressResponse;
export declare function writeResolveAddressResponse(message: ResolveAddressResponse, writer: Writer): Writer;

export interface JoinRequest {
  /** host:port at which other members reach the caller. An unspecified IP address (0.0.0.0, ::) is replaced by the one that the connection comes from. */
  readonly addr: string;
  /** Shoal only. As `level` of the node's description. */
  readonly level: number;
}
export declare const JoinRequest: MessageType<JoinRequest>;
export declare function createJoinRequest(init?: Partial<JoinRequest>): JoinRequest;
export declare function readJoinRequest(reader: Reader, end: number): JoinRequest;
export declare function writeJoinRequest(message: JoinRequest, writer: Writer): Writer;

/** What the new member needs to start. */
export interface JoinResponse {
  /** The caller's new Raft id. */
  readonly raftId: number;
  /** All members, including the caller. */
  readonly members: readonly RaftMember[];
  /** Raft ids of former members, which are never reused. */
  readonly removedMembers: readonly number[];
}
export declare const JoinResponse: MessageType<JoinResponse>;
export declare function createJoinResponse(init?: Partial<JoinResponse>): JoinResponse;
export declare function readJoinResponse(reader: Reader, end: number): JoinResponse;
export declare function writeJoinResponse(message: JoinResponse, writer: Writer): Writer;

export interface LeaveRequest {
  /** The member to remove; only its Raft id is used. */
  readonly node: RaftMember | undefined;
}
export declare const LeaveRequest: MessageType<LeaveRequest>;
export declare function createLeaveRequest(init?: Partial<LeaveRequest>): LeaveRequest;
export declare function readLeaveRequest(reader: Reader, end: number): LeaveRequest;
export declare function writeLeaveRequest(message: LeaveRequest, writer: Writer): Writer;

export interface LeaveResponse {
}
export declare const LeaveResponse: MessageType<LeaveResponse>;
export declare function createLeaveResponse(init?: Partial<LeaveResponse>): LeaveResponse;
export declare function readLeaveResponse(reader: Reader, end: number): LeaveResponse;
export declare function writeLeaveResponse(message: LeaveResponse, writer: Writer): Writer;

/** The source of a log message. Fields that do not apply are empty. */
export interface LogContext {
  readonly serviceId: string;
  readonly nodeId: string;
  readonly taskId: string;
}
export declare const LogContext: MessageType<LogContext>;
export declare function createLogContext(init?: Partial<LogContext>): LogContext;
export declare function readLogContext(reader: Reader, end: number): LogContext;
export declare function writeLogContext(message: LogContext, writer: Writer): Writer;

/** One detail of a log message, as the log driver recorded it. */
export interface LogAttr {
  readonly key: string;
  readonly value: string;
}
export declare const LogAttr: MessageType<LogAttr>;
export declare function createLogAttr(init?: Partial<LogAttr>): LogAttr;
export declare function readLogAttr(reader: Reader, end: number): LogAttr;
export declare function writeLogAttr(message: LogAttr, writer: Writer): Writer;

/** A manager as a member of the Raft group. */
export interface RaftMember {
  /** Its number in the group. Numbers are never reused, not even for the same node. */
  readonly raftId: number;
  readonly nodeId: string;
  /** HOST:PORT of its manager port. */
  readonly addr: string;
  readonly status: RaftMemberStatus | undefined;
}
export declare const RaftMember: MessageType<RaftMember>;
export declare function createRaftMember(init?: Partial<RaftMember>): RaftMember;
export declare function readRaftMember(reader: Reader, end: number): RaftMember;
export declare function writeRaftMember(message: RaftMember, writer: Writer): Writer;

/** The version of an object, which increases with each change of the object. */
export interface Version {
  readonly index: number;
}
export declare const Version: MessageType<Version>;
export declare function createVersion(init?: Partial<Version>): Version;
export declare function readVersion(reader: Reader, end: number): Version;
export declare function writeVersion(message: Version, writer: Writer): Writer;

/** An additional key for finding an object. */
export interface IndexEntry {
  readonly key: string;
  readonly val: string;
}
export declare const IndexEntry: MessageType<IndexEntry>;
export declare function createIndexEntry(init?: Partial<IndexEntry>): IndexEntry;
export declare function readIndexEntry(reader: Reader, end: number): IndexEntry;
export declare function writeIndexEntry(message: IndexEntry, writer: Writer): Writer;

/** The name and labels that a user gives to an object. */
export interface Annotations {
  /** Unique among the objects of the same kind, ignoring case. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly indices: readonly IndexEntry[];
}
export declare const Annotations: MessageType<Annotations>;
export declare function createAnnotations(init?: Partial<Annotations>): Annotations;
export declare function readAnnotations(reader: Reader, end: number): Annotations;
export declare function writeAnnotations(message: Annotations, writer: Writer): Writer;

/** A resource that is counted by name, such as a GPU by its UUID. */
export interface NamedGenericResource {
  readonly kind: string;
  readonly value: string;
}
export declare const NamedGenericResource: MessageType<NamedGenericResource>;
export declare function createNamedGenericResource(init?: Partial<NamedGenericResource>): NamedGenericResource;
export declare function readNamedGenericResource(reader: Reader, end: number): NamedGenericResource;
export declare function writeNamedGenericResource(message: NamedGenericResource, writer: Writer): Writer;

/** An amount of a resource without names. */
export interface DiscreteGenericResource {
  readonly kind: string;
  readonly value: number;
}
export declare const DiscreteGenericResource: MessageType<DiscreteGenericResource>;
export declare function createDiscreteGenericResource(init?: Partial<DiscreteGenericResource>): DiscreteGenericResource;
export declare function readDiscreteGenericResource(reader: Reader, end: number): DiscreteGenericResource;
export declare function writeDiscreteGenericResource(message: DiscreteGenericResource, writer: Writer): Writer;

/** A resource of a node besides CPU and memory, which tasks can reserve. */
export interface GenericResource {
  readonly namedResourceSpec: NamedGenericResource | undefined;
  readonly discreteResourceSpec: DiscreteGenericResource | undefined;
}
export declare const GenericResource: MessageType<GenericResource>;
export declare function createGenericResource(init?: Partial<GenericResource>): GenericResource;
export declare function readGenericResource(reader: Reader, end: number): GenericResource;
export declare function writeGenericResource(message: GenericResource, writer: Writer): Writer;

/** An amount of resources that a node has, or that a task reserves or may use. */
export interface Resources {
  /** Billionths of a CPU. */
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  readonly generic: readonly GenericResource[];
}
export declare const Resources: MessageType<Resources>;
export declare function createResources(init?: Partial<Resources>): Resources;
export declare function readResources(reader: Reader, end: number): Resources;
export declare function writeResources(message: Resources, writer: Writer): Writer;

/** Architecture and operating system, as the node's kernel or an image names them. */
export interface Platform {
  readonly architecture: string;
  readonly os: string;
}
export declare const Platform: MessageType<Platform>;
export declare function createPlatform(init?: Partial<Platform>): Platform;
export declare function readPlatform(reader: Reader, end: number): Platform;
export declare function writePlatform(message: Platform, writer: Writer): Writer;

/** A driver that a node supports. */
export interface PluginDescription {
  /** The kind of driver: Volume, Network, Log, or CSI's name for cluster volumes. */
  readonly type: string;
  readonly name: string;
}
export declare const PluginDescription: MessageType<PluginDescription>;
export declare function createPluginDescription(init?: Partial<PluginDescription>): PluginDescription;
export declare function readPluginDescription(reader: Reader, end: number): PluginDescription;
export declare function writePluginDescription(message: PluginDescription, writer: Writer): Writer;

/** The daemon that runs the node's containers. */
export interface EngineDescription {
  readonly engineVersion: string;
  /** From the daemon's configuration on the node; read-only in the cluster. */
  readonly labels: Readonly<Record<string, string>>;
  readonly plugins: readonly PluginDescription[];
}
export declare const EngineDescription: MessageType<EngineDescription>;
export declare function createEngineDescription(init?: Partial<EngineDescription>): EngineDescription;
export declare function readEngineDescription(reader: Reader, end: number): EngineDescription;
export declare function writeEngineDescription(message: EngineDescription, writer: Writer): Writer;

/** The data that a node sends about itself when it begins a session. */
export interface NodeDescription {
  readonly hostname: string;
  readonly platform: Platform | undefined;
  readonly resources: Resources | undefined;
  readonly engine: EngineDescription | undefined;
  readonly tlsInfo: NodeTLSInfo | undefined;
  /** Whether the node only allows algorithms of FIPS 140. */
  readonly fips: boolean;
  /** The node in the view of its CSI plugins. */
  readonly csiInfo: readonly NodeCSIInfo[];
  /** Features for containers that the node's kernel or machine lacks, as readable sentences. */
  readonly lacks: readonly string[];
  /** The address where the node's tunnels end; empty for the address in its status. */
  readonly dataPathAddress: string;
  /** Whether its containers also have IPv6 addresses on the gateway network. */
  readonly gatewayIpv6: boolean;
  /** Set by every shoald, also by those that are too old to state a level. */
  readonly networkTables: boolean;
  /** The node's named volumes, oldest first. Very many are cut off, see `reportedVolumesBytesMax`. */
  readonly volumes: readonly NodeVolume[];
  /** The named volumes that users have removed most recently. `created_at` is the time of removal. */
  readonly removedVolumes: readonly NodeVolume[];
  /** Whether `volumes` is cut off, or could not be read. */
  readonly hasUnlistedVolumes: boolean;
  /** What is wrong on the node now. `lacks` repeats the messages, for the API. */
  readonly conditions: readonly NodeCondition[];
  /** One for each of `lacks` that repeats no condition, in the same order. */
  readonly lackCodes: readonly NodeFinding[];
  /** The conditions and lacks that the node cannot rule out, because it has not checked them yet. The leader does not store them. */
  readonly unchecked: readonly NodeFinding[];
  /** Set by the leader: the findings of listed problems that the node has not checked again. */
  readonly unconfirmed: readonly NodeFinding[];
  /** The program that installs packages, such as `dnf`, for advice. Empty if it is not known. */
  readonly packageManager: string;
  /** 1 or 2; only version 1 has a swappiness for each container. Zero for Docker Engines. */
  readonly cgroupVersion: number;
  /** Absent for Docker Engines. */
  readonly edge: EdgeSupport | undefined;
  /** Absent for Docker Engines. */
  readonly volumeSupport: VolumeSupport | undefined;
  /** Lasts until the machine reboots, and tells it from its clones. Empty for Docker Engines. */
  readonly bootId: string;
  /** Empty for Docker Engines. */
  readonly runtimes: readonly NodeRuntime[];
  /** The IPv4 networks (CIDR) of the machine's addresses, routes and name servers, apart from those of the swarm. See `hostNetworksMax`. */
  readonly hostNetworks: readonly string[];
  /** Absent unless the node's row in the gateway table has floating addresses. */
  readonly floating: FloatingReport | undefined;
  /** What the node's version can do, see `model/levels/table.ts`. Zero for Docker Engines. */
  readonly level: number;
  /** Absent if they are not known, as for Docker Engines and nodes before level 8. */
  readonly gpus: NodeGpus | undefined;
}
export declare const NodeDescription: MessageType<NodeDescription>;
export declare function createNodeDescription(init?: Partial<NodeDescription>): NodeDescription;
export declare function readNodeDescription(reader: Reader, end: number): NodeDescription;
export declare function writeNodeDescription(message: NodeDescription, writer: Writer): Writer;

/** A program that runs containers on a node, such as runc. */
export interface NodeRuntime {
  readonly name: string;
  /** Whether it runs the containers that name no runtime. */
  readonly isDefault: boolean;
  /** Why it runs no container on this node; empty if it works. */
  readonly problem: string;
  /** Whether it runs WebAssembly modules. */
  readonly runsWasm: boolean;
  /** Why it cannot give a container its own user namespace; empty if it can. */
  readonly usernsProblem: string;
}
export declare const NodeRuntime: MessageType<NodeRuntime>;
export declare function createNodeRuntime(init?: Partial<NodeRuntime>): NodeRuntime;
export declare function readNodeRuntime(reader: Reader, end: number): NodeRuntime;
export declare function writeNodeRuntime(message: NodeRuntime, writer: Writer): Writer;

/** Shoal only. What a node has to move and back up volumes. */
export interface VolumeSupport {
  /** Empty if the program is not installed, or has not worked yet. */
  readonly rsyncVersion: string;
  readonly resticVersion: string;
  /** The operations for which the node has a fence or a copy. */
  readonly operationIds: readonly string[];
  /** Why an installed program has no version; otherwise empty. */
  readonly rsyncError: string;
  readonly resticError: string;
  /** The copies of stacks of which the node has volumes. */
  readonly copyIds: readonly string[];
}
export declare const VolumeSupport: MessageType<VolumeSupport>;
export declare function createVolumeSupport(init?: Partial<VolumeSupport>): VolumeSupport;
export declare function readVolumeSupport(reader: Reader, end: number): VolumeSupport;
export declare function writeVolumeSupport(message: VolumeSupport, writer: Writer): Writer;

/** Shoal only. Whether a node can serve routes. */
export interface EdgeSupport {
  /** Empty if HAProxy is not installed. */
  readonly haproxyVersion: string;
}
export declare const EdgeSupport: MessageType<EdgeSupport>;
export declare function createEdgeSupport(init?: Partial<EdgeSupport>): EdgeSupport;
export declare function readEdgeSupport(reader: Reader, end: number): EdgeSupport;
export declare function writeEdgeSupport(message: EdgeSupport, writer: Writer): Writer;

/** Shoal only. What a node does about the swarm's floating addresses. */
export interface FloatingReport {
  /** The addresses that this report is about. */
  readonly addresses: readonly string[];
  /** The address from which the node speaks VRRP; empty if it cannot. */
  readonly source: string;
  readonly canHold: boolean;
  /** Only on a LAN. With a job, see `AddressMove`. */
  readonly isHolding: boolean;
  /** Its proxy has failed, or reaches no task. */
  readonly isUnfit: boolean;
  /** Why it cannot hold all addresses. */
  readonly problem: string;
  /** The node is not expected to take part, for example because it is on another LAN. */
  readonly isOutside: boolean;
}
export declare const FloatingReport: MessageType<FloatingReport>;
export declare function createFloatingReport(init?: Partial<FloatingReport>): FloatingReport;
export declare function readFloatingReport(reader: Reader, end: number): FloatingReport;
export declare function writeFloatingReport(message: FloatingReport, writer: Writer): Writer;

/** A named volume on one node, without its options, which may contain a password. */
export interface NodeVolume {
  readonly name: string;
  /** Empty for `local`. */
  readonly driver: string;
  /** Whether the data exists only on this node. False for a network share or memory. */
  readonly nodeBound: boolean;
  readonly createdAt: Timestamp | undefined;
  /** Whether it has driver options, which can name any directory or device of the node. */
  readonly hasOptions: boolean;
  /** A short hash of these options. */
  readonly optionsDigest: string;
  /** The node cannot read the volume's record, so its options are not known. */
  readonly isDamaged: boolean;
  /** See `TrackedVolume`. Empty for other volumes, and for copies that are set aside. */
  readonly trackedId: string;
  readonly generation: number;
  /** For a copy that is set aside: `moved`, `outdated`, `replaced` or `discarded`. */
  readonly setAside: string;
  /** The milliseconds of `created_at`, which has whole seconds. 0 if they are not known. */
  readonly createdMs: number;
  /** Set for a copy of the kind `discarded`. */
  readonly discarded: DiscardedVolume | undefined;
  /** The stack that has created it, if its name also fits another. */
  readonly stack: string;
  /** It had only the files of a carried path when the node last looked. */
  readonly isUnwritten: boolean;
}
export declare const NodeVolume: MessageType<NodeVolume>;
export declare function createNodeVolume(init?: Partial<NodeVolume>): NodeVolume;
export declare function readNodeVolume(reader: Reader, end: number): NodeVolume;
export declare function writeNodeVolume(message: NodeVolume, writer: Writer): Writer;

/** An anonymous volume to which a task has written files, and which was set aside after its end. */
export interface DiscardedVolume {
  readonly serviceName: string;
  /** Where the task had it. */
  readonly path: string;
  readonly setAsideAt: Timestamp | undefined;
  /** The service mounted a directory above the path, so the copy does not expire. */
  readonly isCovered: boolean;
  readonly serviceId: string;
  /** That of the task. */
  readonly specVersion: number;
  /** 0 until the node has measured the copy. */
  readonly sizeBytes: number;
  readonly taskId: string;
  readonly slot: number;
  /** The node keeps it for a restart of its replica, until the leader calls `ReleaseCopy`. */
  readonly isKept: boolean;
}
export declare const DiscardedVolume: MessageType<DiscardedVolume>;
export declare function createDiscardedVolume(init?: Partial<DiscardedVolume>): DiscardedVolume;
export declare function readDiscardedVolume(reader: Reader, end: number): DiscardedVolume;
export declare function writeDiscardedVolume(message: DiscardedVolume, writer: Writer): Writer;

/** The anonymous volumes that the tasks of a replica pass on to one another. */
export interface AnonymousVolumes {
  readonly nodeId: string;
  /** The task that has created them. Their names are derived from its id. */
  readonly firstTaskId: string;
  /** As in `ContainerStatus`. */
  readonly writtenPaths: readonly string[];
  /** Only a task whose spec has this `containerDigest` gets them. */
  readonly containerDigest: string;
}
export declare const AnonymousVolumes: MessageType<AnonymousVolumes>;
export declare function createAnonymousVolumes(init?: Partial<AnonymousVolumes>): AnonymousVolumes;
export declare function readAnonymousVolumes(reader: Reader, end: number): AnonymousVolumes;
export declare function writeAnonymousVolumes(message: AnonymousVolumes, writer: Writer): Writer;

/** The GPUs of a node. All names are those of CDI devices, such as `nvidia.com/gpu=0`. */
export interface NodeGpus {
  /** One for each card, however many names it has. */
  readonly cards: readonly GpuCard[];
  /** The names that belong to no single card, such as `nvidia.com/gpu=all`. */
  readonly otherNames: readonly string[];
  /** The node has NVIDIA's hook, which does not tell its cards. */
  readonly hasHook: boolean;
}
export declare const NodeGpus: MessageType<NodeGpus>;
export declare function createNodeGpus(init?: Partial<NodeGpus>): NodeGpus;
export declare function readNodeGpus(reader: Reader, end: number): NodeGpus;
export declare function writeNodeGpus(message: NodeGpus, writer: Writer): Writer;

export interface GpuCard {
  /** The name with the UUID, if there is one: an index may change at a reboot. */
  readonly name: string;
  readonly aliases: readonly string[];
}
export declare const GpuCard: MessageType<GpuCard>;
export declare function createGpuCard(init?: Partial<GpuCard>): GpuCard;
export declare function readGpuCard(reader: Reader, end: number): GpuCard;
export declare function writeGpuCard(message: GpuCard, writer: Writer): Writer;

/** A problem of a node that an operator should know of. It ends when its cause does. */
export interface NodeCondition {
  /** For programs, such as `disk-full`. Readers accept types that they do not know. */
  readonly type: string;
  /** A few words for a table, such as `disk full: /var/lib/shoal`. */
  readonly summary: string;
  /** What is wrong, what follows from it and what to do. */
  readonly message: string;
  /** Whether the node takes no new tasks meanwhile. Its running tasks stay. */
  readonly refusesTasks: boolean;
}
export declare const NodeCondition: MessageType<NodeCondition>;
export declare function createNodeCondition(init?: Partial<NodeCondition>): NodeCondition;
export declare function readNodeCondition(reader: Reader, end: number): NodeCondition;
export declare function writeNodeCondition(message: NodeCondition, writer: Writer): Writer;

/** A condition or a lack of a node, for programs. */
export interface NodeFinding {
  /** The type of a condition, or a code of `model/reasons/lacks.ts`. Readers accept codes that they do not know. */
  readonly code: string;
  /** What it is about, such as a port or the chain of a firewall. */
  readonly subject: string;
  /** The other node that it is about. In `unchecked`, empty stands for all. */
  readonly peerId: string;
}
export declare const NodeFinding: MessageType<NodeFinding>;
export declare function createNodeFinding(init?: Partial<NodeFinding>): NodeFinding;
export declare function readNodeFinding(reader: Reader, end: number): NodeFinding;
export declare function writeNodeFinding(message: NodeFinding, writer: Writer): Writer;

/** The issuer of a node's certificate, which tells whether a root rotation has reached the node. */
export interface NodeTLSInfo {
  /** The root certificates that the node trusts, PEM. */
  readonly trustRoot: Uint8Array;
  /** Subject of its certificate's issuer, DER. */
  readonly certIssuerSubject: Uint8Array;
  /** Public key of its certificate's issuer, DER. */
  readonly certIssuerPublicKey: Uint8Array;
}
export declare const NodeTLSInfo: MessageType<NodeTLSInfo>;
export declare function createNodeTLSInfo(init?: Partial<NodeTLSInfo>): NodeTLSInfo;
export declare function readNodeTLSInfo(reader: Reader, end: number): NodeTLSInfo;
export declare function writeNodeTLSInfo(message: NodeTLSInfo, writer: Writer): Writer;

/** A node in the view of one CSI plugin. */
export interface NodeCSIInfo {
  readonly pluginName: string;
  /** The plugin's id for the node, which may differ from the id in the cluster. */
  readonly nodeId: string;
  /** 0 = as many as the plugin supports. */
  readonly maxVolumesPerNode: number;
  readonly accessibleTopology: Topology | undefined;
}
export declare const NodeCSIInfo: MessageType<NodeCSIInfo>;
export declare function createNodeCSIInfo(init?: Partial<NodeCSIInfo>): NodeCSIInfo;
export declare function readNodeCSIInfo(reader: Reader, end: number): NodeCSIInfo;
export declare function writeNodeCSIInfo(message: NodeCSIInfo, writer: Writer): Writer;

/** What the answering manager knows about a member of the Raft group. */
export interface RaftMemberStatus {
  readonly leader: boolean;
  readonly reachability: RaftMemberStatusReachability;
  /** The reason if the member is not reachable. */
  readonly message: string;
}
export declare const RaftMemberStatus: MessageType<RaftMemberStatus>;
export declare function createRaftMemberStatus(init?: Partial<RaftMemberStatus>): RaftMemberStatus;
export declare function readRaftMemberStatus(reader: Reader, end: number): RaftMemberStatus;
export declare function writeRaftMemberStatus(message: RaftMemberStatus, writer: Writer): Writer;

/** An image by its reference. */
export interface Image {
  readonly reference: string;
}
export declare const Image: MessageType<Image>;
export declare function createImage(init?: Partial<Image>): Image;
export declare function readImage(reader: Reader, end: number): Image;
export declare function writeImage(message: Image, writer: Writer): Writer;

/** The container of a task, as reported by its node. */
export interface ContainerStatus {
  readonly containerId: string;
  /** Process id of the container's main process on the node; 0 if it does not run. */
  readonly pid: number;
  readonly exitCode: number;
  /** Shoal only. If the task was created without a digest: that of its container's image. */
  readonly imageDigest: string;
  /** Shoal only. Where the container has anonymous volumes. */
  readonly anonymousPaths: readonly string[];
  /** Shoal only. Set once a task with `Task.upstream` listens, or was waited for in vain. */
  readonly listeners: Listeners | undefined;
  /** Shoal only. The exit code 0 may stand for any other, as after a WebAssembly module. */
  readonly isExitCodeUnknown: boolean;
  /** Shoal only. Those of `anonymous_paths` to which the task has written files. The node looks from time to time, so the list may be late. */
  readonly writtenPaths: readonly string[];
  /** Shoal only. By the source of a writable bind mount: "data", "configuration" or "shared". The node lists only those of which it knows more than their paths say. */
  readonly folderKinds: Readonly<Record<string, string>>;
}
export declare const ContainerStatus: MessageType<ContainerStatus>;
export declare function createContainerStatus(init?: Partial<ContainerStatus>): ContainerStatus;
export declare function readContainerStatus(reader: Reader, end: number): ContainerStatus;
export declare function writeContainerStatus(message: ContainerStatus, writer: Writer): Writer;

/** Shoal only. Where other tasks can connect to a task. */
export interface Listeners {
  /** TCP ports, and the paths of unix sockets in mounts. */
  readonly names: readonly string[];
  /** The first addresses from which others have connected to these ports. */
  readonly clients: readonly string[];
}
export declare const Listeners: MessageType<Listeners>;
export declare function createListeners(init?: Partial<Listeners>): Listeners;
export declare function readListeners(reader: Reader, end: number): Listeners;
export declare function writeListeners(message: Listeners, writer: Writer): Writer;

/** Ports that are published only on the task's node. */
export interface PortStatus {
  /** Includes the port numbers that the node chose. */
  readonly ports: readonly PortConfig[];
}
export declare const PortStatus: MessageType<PortStatus>;
export declare function createPortStatus(init?: Partial<PortStatus>): PortStatus;
export declare function readPortStatus(reader: Reader, end: number): PortStatus;
export declare function writePortStatus(message: PortStatus, writer: Writer): Writer;

/** The reported status of a task. */
export interface TaskStatus {
  /** When the task reached the state, by the reporter's clock. */
  readonly timestamp: Timestamp | undefined;
  readonly state: TaskState;
  /** A short description of the state, such as "started". */
  readonly message: string;
  /** Why the task failed, or why it has no node yet. */
  readonly err: string;
  readonly container: ContainerStatus | undefined;
  readonly portStatus: PortStatus | undefined;
  /** The node id of the manager that stored this status. */
  readonly appliedBy: string;
  /** When it stored the status, by its own clock. */
  readonly appliedAt: Timestamp | undefined;
  /** Shoal only. For a task with a monitor period: how long it had been RUNNING at this report, or when it ended, measured on its node. Also for any task that is COMPLETE. Absent if the node does not measure it. */
  readonly ranFor: Duration | undefined;
  /** Shoal only. For a NEW task: the network in which it waits for an address because all are in use. */
  readonly fullNetworkId: string;
  /** Shoal only. `err` for programs. Absent if a Docker Engine or a version up to 0.4.0 has written the status or passed it on. */
  readonly reason: TaskReason | undefined;
}
export declare const TaskStatus: MessageType<TaskStatus>;
export declare function createTaskStatus(init?: Partial<TaskStatus>): TaskStatus;
export declare function readTaskStatus(reader: Reader, end: number): TaskStatus;
export declare function writeTaskStatus(message: TaskStatus, writer: Writer): Writer;

/** Shoal only. Why a task waits or has failed. */
export interface TaskReason {
  /** One of those in model/reasons/sentences.ts. */
  readonly code: string;
  /** The name of the awaited service. */
  readonly service: string;
  /** For a task without a node: "in-the-way" if it fits once the task that it replaces stops, and "stopping" after that task was told to. */
  readonly oldTask: string;
  /** The awaited volume and its node. A node without a host name has its id there. */
  readonly volume: string;
  readonly nodeId: string;
  readonly hostname: string;
  /** For people: what keeps the task from that node, such as "which is down". */
  readonly obstacle: string;
}
export declare const TaskReason: MessageType<TaskReason>;
export declare function createTaskReason(init?: Partial<TaskReason>): TaskReason;
export declare function readTaskReason(reader: Reader, end: number): TaskReason;
export declare function writeTaskReason(message: TaskReason, writer: Writer): Writer;

/** The settings for attaching tasks to a network. */
export interface NetworkAttachmentConfig {
  /** Id or name of the network. */
  readonly target: string;
  /** Additional names in the network's DNS. */
  readonly aliases: readonly string[];
  /** Requested addresses; only for containers that users start by hand. */
  readonly addresses: readonly string[];
  readonly driverAttachmentOpts: Readonly<Record<string, string>>;
}
export declare const NetworkAttachmentConfig: MessageType<NetworkAttachmentConfig>;
export declare function createNetworkAttachmentConfig(init?: Partial<NetworkAttachmentConfig>): NetworkAttachmentConfig;
export declare function readNetworkAttachmentConfig(reader: Reader, end: number): NetworkAttachmentConfig;
export declare function writeNetworkAttachmentConfig(message: NetworkAttachmentConfig, writer: Writer): Writer;

/** An address pool of a network. */
export interface IPAMConfig {
  readonly family: IPAMConfigAddressFamily;
  /** In CIDR form, like the range. */
  readonly subnet: string;
  /** The part of the subnet from which addresses are assigned; empty = the whole subnet. */
  readonly range: string;
  readonly gateway: string;
  /** Addresses that are not assigned, by name. */
  readonly reserved: Readonly<Record<string, string>>;
}
export declare const IPAMConfig: MessageType<IPAMConfig>;
export declare function createIPAMConfig(init?: Partial<IPAMConfig>): IPAMConfig;
export declare function readIPAMConfig(reader: Reader, end: number): IPAMConfig;
export declare function writeIPAMConfig(message: IPAMConfig, writer: Writer): Writer;

/** A port of a service that is accessible from outside. */
export interface PortConfig {
  readonly name: string;
  readonly protocol: PortConfigProtocol;
  /** The port in the container. */
  readonly targetPort: number;
  /** The port outside; 0 = chosen by the cluster (ingress) or by the node (host). */
  readonly publishedPort: number;
  readonly publishMode: PortConfigPublishMode;
  /** Accept connections to this address of a node only; empty for all addresses. */
  readonly hostIp: string;
}
export declare const PortConfig: MessageType<PortConfig>;
export declare function createPortConfig(init?: Partial<PortConfig>): PortConfig;
export declare function readPortConfig(reader: Reader, end: number): PortConfig;
export declare function writePortConfig(message: PortConfig, writer: Writer): Writer;

/** A driver with its options. An empty name means the default driver. */
export interface Driver {
  readonly name: string;
  readonly options: Readonly<Record<string, string>>;
}
export declare const Driver: MessageType<Driver>;
export declare function createDriver(init?: Partial<Driver>): Driver;
export declare function readDriver(reader: Reader, end: number): Driver;
export declare function writeDriver(message: Driver, writer: Writer): Writer;

/** How a network's addresses are managed. */
export interface IPAMOptions {
  readonly driver: Driver | undefined;
  readonly configs: readonly IPAMConfig[];
}
export declare const IPAMOptions: MessageType<IPAMOptions>;
export declare function createIPAMOptions(init?: Partial<IPAMOptions>): IPAMOptions;
export declare function readIPAMOptions(reader: Reader, end: number): IPAMOptions;
export declare function writeIPAMOptions(message: IPAMOptions, writer: Writer): Writer;

/** The address of a manager. */
export interface Peer {
  readonly nodeId: string;
  readonly addr: string;
}
export declare const Peer: MessageType<Peer>;
export declare function createPeer(init?: Partial<Peer>): Peer;
export declare function readPeer(reader: Reader, end: number): Peer;
export declare function writePeer(message: Peer, writer: Writer): Writer;

/** The progress of issuing a certificate. */
export interface IssuanceStatus {
  readonly state: IssuanceStatusState;
  /** Why the certificate was not issued. */
  readonly err: string;
}
export declare const IssuanceStatus: MessageType<IssuanceStatus>;
export declare function createIssuanceStatus(init?: Partial<IssuanceStatus>): IssuanceStatus;
export declare function readIssuanceStatus(reader: Reader, end: number): IssuanceStatus;
export declare function writeIssuanceStatus(message: IssuanceStatus, writer: Writer): Writer;

/** A service that signs node certificates instead of the managers. */
export interface ExternalCA {
  readonly protocol: ExternalCACAProtocol;
  readonly url: string;
  readonly options: Readonly<Record<string, string>>;
  /** The root for which this service signs, PEM; empty = the cluster's current root. */
  readonly caCert: Uint8Array;
}
export declare const ExternalCA: MessageType<ExternalCA>;
export declare function createExternalCA(init?: Partial<ExternalCA>): ExternalCA;
export declare function readExternalCA(reader: Reader, end: number): ExternalCA;
export declare function writeExternalCA(message: ExternalCA, writer: Writer): Writer;

/** Spreads tasks evenly over the values of a label. */
export interface SpreadOver {
  /** `node.labels.NAME` or `engine.labels.NAME`. */
  readonly spreadDescriptor: string;
}
export declare const SpreadOver: MessageType<SpreadOver>;
export declare function createSpreadOver(init?: Partial<SpreadOver>): SpreadOver;
export declare function readSpreadOver(reader: Reader, end: number): SpreadOver;
export declare function writeSpreadOver(message: SpreadOver, writer: Writer): Writer;

/** How to distribute tasks over the suitable nodes. */
export interface PlacementPreference {
  readonly spread: SpreadOver | undefined;
}
export declare const PlacementPreference: MessageType<PlacementPreference>;
export declare function createPlacementPreference(init?: Partial<PlacementPreference>): PlacementPreference;
export declare function readPlacementPreference(reader: Reader, end: number): PlacementPreference;
export declare function writePlacementPreference(message: PlacementPreference, writer: Writer): Writer;

/** The tokens with which new nodes join, one for each role. */
export interface JoinTokens {
  readonly worker: string;
  readonly manager: string;
}
export declare const JoinTokens: MessageType<JoinTokens>;
export declare function createJoinTokens(init?: Partial<JoinTokens>): JoinTokens;
export declare function readJoinTokens(reader: Reader, end: number): JoinTokens;
export declare function writeJoinTokens(message: JoinTokens, writer: Writer): Writer;

/** A node's certificate, and the request for it. */
export interface Certificate {
  readonly role: NodeRole;
  /** The request, PEM. */
  readonly csr: Uint8Array;
  readonly status: IssuanceStatus | undefined;
  /** The certificate with its chain, PEM; empty until issued. */
  readonly certificate: Uint8Array;
  /** The subject's common name: the node id. */
  readonly cn: string;
}
export declare const Certificate: MessageType<Certificate>;
export declare function createCertificate(init?: Partial<Certificate>): Certificate;
export declare function readCertificate(reader: Reader, end: number): Certificate;
export declare function writeCertificate(message: Certificate, writer: Writer): Writer;

/** A key that the managers share. */
export interface EncryptionKey {
  /** The purpose: `swarm-manager` unlocks managers' disks, `networking:*` is for overlay networks. */
  readonly subsystem: string;
  readonly algorithm: EncryptionKeyAlgorithm;
  readonly key: Uint8Array;
  /** Orders the keys of a subsystem; the newest has the highest value. */
  readonly lamportTime: number;
}
export declare const EncryptionKey: MessageType<EncryptionKey>;
export declare function createEncryptionKey(init?: Partial<EncryptionKey>): EncryptionKey;
export declare function readEncryptionKey(reader: Reader, end: number): EncryptionKey;
export declare function writeEncryptionKey(message: EncryptionKey, writer: Writer): Writer;

/** The file in a container that holds a secret or config. */
export interface FileTarget {
  /** A path. Relative paths start at /run/secrets for secrets, and at / for configs. */
  readonly name: string;
  readonly uid: string;
  readonly gid: string;
  /** Permission bits. */
  readonly mode: number;
}
export declare const FileTarget: MessageType<FileTarget>;
export declare function createFileTarget(init?: Partial<FileTarget>): FileTarget;
export declare function readFileTarget(reader: Reader, end: number): FileTarget;
export declare function writeFileTarget(message: FileTarget, writer: Writer): Writer;

/** A record on a manager's disk in Swarm's format. */
export interface MaybeEncryptedRecord {
  readonly algorithm: MaybeEncryptedRecordAlgorithm;
  readonly data: Uint8Array;
  readonly nonce: Uint8Array;
}
export declare const MaybeEncryptedRecord: MessageType<MaybeEncryptedRecord>;
export declare function createMaybeEncryptedRecord(init?: Partial<MaybeEncryptedRecord>): MaybeEncryptedRecord;
export declare function readMaybeEncryptedRecord(reader: Reader, end: number): MaybeEncryptedRecord;
export declare function writeMaybeEncryptedRecord(message: MaybeEncryptedRecord, writer: Writer): Writer;

/** A replacement of the root certificate that is in progress. */
export interface RootRotation {
  /** The new root and its key, PEM. The key is empty if an external CA holds it. */
  readonly caCert: Uint8Array;
  readonly caKey: Uint8Array;
  /** The new root, signed by the old one, for nodes that trust only the old one. */
  readonly crossSignedCaCert: Uint8Array;
}
export declare const RootRotation: MessageType<RootRotation>;
export declare function createRootRotation(init?: Partial<RootRotation>): RootRotation;
export declare function readRootRotation(reader: Reader, end: number): RootRotation;
export declare function writeRootRotation(message: RootRotation, writer: Writer): Writer;

/** How a volume may be used, and by how many nodes and tasks. */
export interface VolumeAccessMode {
  readonly scope: VolumeAccessModeScope;
  readonly sharing: VolumeAccessModeSharing;
  readonly block: BlockVolume | undefined;
  readonly mount: VolumeAccessModeMountVolume | undefined;
}
export declare const VolumeAccessMode: MessageType<VolumeAccessMode>;
export declare function createVolumeAccessMode(init?: Partial<VolumeAccessMode>): VolumeAccessMode;
export declare function readVolumeAccessMode(reader: Reader, end: number): VolumeAccessMode;
export declare function writeVolumeAccessMode(message: VolumeAccessMode, writer: Writer): Writer;

/** Access through a file system. */
export interface VolumeAccessModeMountVolume {
  readonly fsType: string;
  readonly mountFlags: readonly string[];
}
export declare const VolumeAccessModeMountVolume: MessageType<VolumeAccessModeMountVolume>;
export declare function createVolumeAccessModeMountVolume(init?: Partial<VolumeAccessModeMountVolume>): VolumeAccessModeMountVolume;
export declare function readVolumeAccessModeMountVolume(reader: Reader, end: number): VolumeAccessModeMountVolume;
export declare function writeVolumeAccessModeMountVolume(message: VolumeAccessModeMountVolume, writer: Writer): Writer;

/** A secret that is passed to the CSI plugin. */
export interface VolumeSecret {
  /** The name under which the plugin expects it. */
  readonly key: string;
  /** Id or name of the secret. */
  readonly secret: string;
}
export declare const VolumeSecret: MessageType<VolumeSecret>;
export declare function createVolumeSecret(init?: Partial<VolumeSecret>): VolumeSecret;
export declare function readVolumeSecret(reader: Reader, end: number): VolumeSecret;
export declare function writeVolumeSecret(message: VolumeSecret, writer: Writer): Writer;

/** A place from which storage is accessible, such as a zone. */
export interface Topology {
  readonly segments: Readonly<Record<string, string>>;
}
export declare const Topology: MessageType<Topology>;
export declare function createTopology(init?: Partial<Topology>): Topology;
export declare function readTopology(reader: Reader, end: number): Topology;
export declare function writeTopology(message: Topology, writer: Writer): Writer;

/** An access mode in CSI's terms. */
export interface VolumeCapability {
  readonly block: BlockVolume | undefined;
  readonly mount: VolumeCapabilityMountVolume | undefined;
  readonly accessMode: VolumeCapabilityAccessMode | undefined;
}
export declare const VolumeCapability: MessageType<VolumeCapability>;
export declare function createVolumeCapability(init?: Partial<VolumeCapability>): VolumeCapability;
export declare function readVolumeCapability(reader: Reader, end: number): VolumeCapability;
export declare function writeVolumeCapability(message: VolumeCapability, writer: Writer): Writer;

/** Access through a file system. */
export interface VolumeCapabilityMountVolume {
  readonly fsType: string;
  readonly mountFlags: readonly string[];
}
export declare const VolumeCapabilityMountVolume: MessageType<VolumeCapabilityMountVolume>;
export declare function createVolumeCapabilityMountVolume(init?: Partial<VolumeCapabilityMountVolume>): VolumeCapabilityMountVolume;
export declare function readVolumeCapabilityMountVolume(reader: Reader, end: number): VolumeCapabilityMountVolume;
export declare function writeVolumeCapabilityMountVolume(message: VolumeCapabilityMountVolume, writer: Writer): Writer;

/** How many nodes may read and write. */
export interface VolumeCapabilityAccessMode {
  readonly mode: VolumeCapabilityAccessModeMode;
}
export declare const VolumeCapabilityAccessMode: MessageType<VolumeCapabilityAccessMode>;
export declare function createVolumeCapabilityAccessMode(init?: Partial<VolumeCapabilityAccessMode>): VolumeCapabilityAccessMode;
export declare function readVolumeCapabilityAccessMode(reader: Reader, end: number): VolumeCapabilityAccessMode;
export declare function writeVolumeCapabilityAccessMode(message: VolumeCapabilityAccessMode, writer: Writer): Writer;

/** Access as a block device. */
export interface BlockVolume {
}
export declare const BlockVolume: MessageType<BlockVolume>;
export declare function createBlockVolume(init?: Partial<BlockVolume>): BlockVolume;
export declare function readBlockVolume(reader: Reader, end: number): BlockVolume;
export declare function writeBlockVolume(message: BlockVolume, writer: Writer): Writer;

/** A config that the runtime itself reads, without a file in the container. */
export interface RuntimeTarget {
}
export declare const RuntimeTarget: MessageType<RuntimeTarget>;
export declare function createRuntimeTarget(init?: Partial<RuntimeTarget>): RuntimeTarget;
export declare function readRuntimeTarget(reader: Reader, end: number): RuntimeTarget;
export declare function writeRuntimeTarget(message: RuntimeTarget, writer: Writer): Writer;

/** An operator's settings for a node. */
export interface NodeSpec {
  readonly annotations: Annotations | undefined;
  /** The managers change the node's role to this one. */
  readonly desiredRole: NodeRole;
  readonly membership: NodeSpecMembership;
  readonly availability: NodeSpecAvailability;
}
export declare const NodeSpec: MessageType<NodeSpec>;
export declare function createNodeSpec(init?: Partial<NodeSpec>): NodeSpec;
export declare function readNodeSpec(reader: Reader, end: number): NodeSpec;
export declare function writeNodeSpec(message: NodeSpec, writer: Writer): Writer;

/** A user's definition of a service. It is stored as sent; defaults are filled in when it is read. */
export interface ServiceSpec {
  readonly annotations: Annotations | undefined;
  readonly task: TaskSpec | undefined;
  readonly replicated: ReplicatedService | undefined;
  readonly global: GlobalService | undefined;
  readonly update: UpdateConfig | undefined;
  /** The older field for the networks. It is ignored if the task spec has any. */
  readonly networks: readonly NetworkAttachmentConfig[];
  readonly endpoint: EndpointSpec | undefined;
  /** How to roll back to the previous spec; `update` is for updates to this one. */
  readonly rollback: UpdateConfig | undefined;
  readonly replicatedJob: ReplicatedJob | undefined;
  readonly globalJob: GlobalJob | undefined;
}
export declare const ServiceSpec: MessageType<ServiceSpec>;
export declare function createServiceSpec(init?: Partial<ServiceSpec>): ServiceSpec;
export declare function readServiceSpec(reader: Reader, end: number): ServiceSpec;
export declare function writeServiceSpec(message: ServiceSpec, writer: Writer): Writer;

/** The definition of a task. Each task keeps a copy of the spec that it was created from. */
export interface TaskSpec {
  readonly container: ContainerSpec | undefined;
  readonly resources: ResourceRequirements | undefined;
  readonly restart: RestartPolicy | undefined;
  readonly placement: Placement | undefined;
  readonly logDriver: Driver | undefined;
  readonly networks: readonly NetworkAttachmentConfig[];
  readonly attachment: NetworkAttachmentSpec | undefined;
  /** Change this number to replace all tasks, even without other changes. */
  readonly forceUpdate: number;
  readonly generic: GenericRuntimeSpec | undefined;
  /** Cluster objects that the task uses in addition to those in its container spec. */
  readonly resourceReferences: readonly ResourceReference[];
}
export declare const TaskSpec: MessageType<TaskSpec>;
export declare function createTaskSpec(init?: Partial<TaskSpec>): TaskSpec;
export declare function readTaskSpec(reader: Reader, end: number): TaskSpec;
export declare function writeTaskSpec(message: TaskSpec, writer: Writer): Writer;

/** A task for a runtime other than containers. */
export interface GenericRuntimeSpec {
  /** The runtime, such as `plugin`. */
  readonly kind: string;
  readonly payload: Any | undefined;
}
export declare const GenericRuntimeSpec: MessageType<GenericRuntimeSpec>;
export declare function createGenericRuntimeSpec(init?: Partial<GenericRuntimeSpec>): GenericRuntimeSpec;
export declare function readGenericRuntimeSpec(reader: Reader, end: number): GenericRuntimeSpec;
export declare function writeGenericRuntimeSpec(message: GenericRuntimeSpec, writer: Writer): Writer;

/** A task that attaches an existing container to a network, such as one that a user started. */
export interface NetworkAttachmentSpec {
  readonly containerId: string;
}
export declare const NetworkAttachmentSpec: MessageType<NetworkAttachmentSpec>;
export declare function createNetworkAttachmentSpec(init?: Partial<NetworkAttachmentSpec>): NetworkAttachmentSpec;
export declare function readNetworkAttachmentSpec(reader: Reader, end: number): NetworkAttachmentSpec;
export declare function writeNetworkAttachmentSpec(message: NetworkAttachmentSpec, writer: Writer): Writer;

/** A container and its kernel settings. */
export interface ContainerSpec {
  /** The image reference, preferably with a digest, so that all tasks run the same image. */
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Replaces the image's entrypoint. */
  readonly command: readonly string[];
  /** Replaces the image's command. */
  readonly args: readonly string[];
  /** `NAME=VALUE`, or `NAME` to remove a variable of the image. May be a template. */
  readonly env: readonly string[];
  /** Working directory. */
  readonly dir: string;
  /** `USER[:GROUP]`, by name or number. */
  readonly user: string;
  readonly mounts: readonly Mount[];
  /** Time between the stop signal and SIGKILL. */
  readonly stopGracePeriod: Duration | undefined;
  readonly pullOptions: ContainerSpecPullOptions | undefined;
  /** Additional groups of the main process. */
  readonly groups: readonly string[];
  readonly secrets: readonly SecretReference[];
  readonly tty: boolean;
  /** May be a template. */
  readonly hostname: string;
  readonly dnsConfig: ContainerSpecDNSConfig | undefined;
  readonly healthcheck: HealthConfig | undefined;
  /** Lines for /etc/hosts: an address, then names. */
  readonly hosts: readonly string[];
  readonly openStdin: boolean;
  readonly readOnly: boolean;
  readonly stopSignal: string;
  readonly configs: readonly ConfigReference[];
  readonly privileges: Privileges | undefined;
  /** Whether an init process reaps zombies; absent = the node's default. */
  readonly init: BoolValue | undefined;
  readonly isolation: ContainerSpecIsolation;
  /** 0 = no limit. */
  readonly pidsLimit: number;
  readonly sysctls: Readonly<Record<string, string>>;
  readonly capabilityAdd: readonly string[];
  readonly capabilityDrop: readonly string[];
  readonly ulimits: readonly ContainerSpecUlimit[];
  /** -1000 to 1000. The kernel kills containers with higher values first when memory is short. */
  readonly oomScoreAdj: number;
}
export declare const ContainerSpec: MessageType<ContainerSpec>;
export declare function createContainerSpec(init?: Partial<ContainerSpec>): ContainerSpec;
export declare function readContainerSpec(reader: Reader, end: number): ContainerSpec;
export declare function writeContainerSpec(message: ContainerSpec, writer: Writer): Writer;

/** Settings for pulling the image. */
export interface ContainerSpecPullOptions {
  /** Registry credentials, encoded as in the X-Registry-Auth header. Secret. */
  readonly registryAuth: string;
}
export declare const ContainerSpecPullOptions: MessageType<ContainerSpecPullOptions>;
export declare function createContainerSpecPullOptions(init?: Partial<ContainerSpecPullOptions>): ContainerSpecPullOptions;
export declare function readContainerSpecPullOptions(reader: Reader, end: number): ContainerSpecPullOptions;
export declare function writeContainerSpecPullOptions(message: ContainerSpecPullOptions, writer: Writer): Writer;

/** DNS settings that replace the defaults in resolv.conf. */
export interface ContainerSpecDNSConfig {
  readonly nameservers: readonly string[];
  readonly search: readonly string[];
  readonly options: readonly string[];
}
export declare const ContainerSpecDNSConfig: MessageType<ContainerSpecDNSConfig>;
export declare function createContainerSpecDNSConfig(init?: Partial<ContainerSpecDNSConfig>): ContainerSpecDNSConfig;
export declare function readContainerSpecDNSConfig(reader: Reader, end: number): ContainerSpecDNSConfig;
export declare function writeContainerSpecDNSConfig(message: ContainerSpecDNSConfig, writer: Writer): Writer;

/** A kernel limit for each process; -1 = no limit. */
export interface ContainerSpecUlimit {
  readonly name: string;
  readonly soft: number;
  readonly hard: number;
}
export declare const ContainerSpecUlimit: MessageType<ContainerSpecUlimit>;
export declare function createContainerSpecUlimit(init?: Partial<ContainerSpecUlimit>): ContainerSpecUlimit;
export declare function readContainerSpecUlimit(reader: Reader, end: number): ContainerSpecUlimit;
export declare function writeContainerSpecUlimit(message: ContainerSpecUlimit, writer: Writer): Writer;

/** How clients reach a service. */
export interface EndpointSpec {
  readonly mode: EndpointSpecResolutionMode;
  readonly ports: readonly PortConfig[];
}
export declare const EndpointSpec: MessageType<EndpointSpec>;
export declare function createEndpointSpec(init?: Partial<EndpointSpec>): EndpointSpec;
export declare function readEndpointSpec(reader: Reader, end: number): EndpointSpec;
export declare function writeEndpointSpec(message: EndpointSpec, writer: Writer): Writer;

/** A user's definition of a network. */
export interface NetworkSpec {
  readonly annotations: Annotations | undefined;
  readonly driverConfig: Driver | undefined;
  readonly ipv6Enabled: boolean;
  /** Whether the network has no access to other networks. */
  readonly internal: boolean;
  readonly ipam: IPAMOptions | undefined;
  /** Whether containers that users start by hand can be attached. */
  readonly attachable: boolean;
  /** Whether this is the one network for ports that are published on every node. */
  readonly ingress: boolean;
  /** The network from which this one takes its settings on each node. */
  readonly network: string | undefined;
}
export declare const NetworkSpec: MessageType<NetworkSpec>;
export declare function createNetworkSpec(init?: Partial<NetworkSpec>): NetworkSpec;
export declare function readNetworkSpec(reader: Reader, end: number): NetworkSpec;
export declare function writeNetworkSpec(message: NetworkSpec, writer: Writer): Writer;

/** A secret. Responses never include its data. */
export interface SecretSpec {
  readonly annotations: Annotations | undefined;
  readonly data: Uint8Array;
  /** If set, the data is a template that is expanded for each task. */
  readonly templating: Driver | undefined;
  /** A provider that supplies the data, which is empty here. */
  readonly driver: Driver | undefined;
}
export declare const SecretSpec: MessageType<SecretSpec>;
export declare function createSecretSpec(init?: Partial<SecretSpec>): SecretSpec;
export declare function readSecretSpec(reader: Reader, end: number): SecretSpec;
export declare function writeSecretSpec(message: SecretSpec, writer: Writer): Writer;

/** Data for containers that does not need to be secret. */
export interface ConfigSpec {
  readonly annotations: Annotations | undefined;
  readonly data: Uint8Array;
  /** If set, the data is a template that is expanded for each task. */
  readonly templating: Driver | undefined;
}
export declare const ConfigSpec: MessageType<ConfigSpec>;
export declare function createConfigSpec(init?: Partial<ConfigSpec>): ConfigSpec;
export declare function readConfigSpec(reader: Reader, end: number): ConfigSpec;
export declare function writeConfigSpec(message: ConfigSpec, writer: Writer): Writer;

/** A user's definition of a cluster volume. */
export interface VolumeSpec {
  readonly annotations: Annotations | undefined;
  /** The volumes of a group are interchangeable; tasks mount `group:NAME`. */
  readonly group: string;
  readonly driver: Driver | undefined;
  readonly accessMode: VolumeAccessMode | undefined;
  readonly secrets: readonly VolumeSecret[];
  /** Where the volume must be accessible. */
  readonly accessibilityRequirements: TopologyRequirement | undefined;
  readonly capacityRange: CapacityRange | undefined;
  readonly availability: VolumeSpecVolumeAvailability;
}
export declare const VolumeSpec: MessageType<VolumeSpec>;
export declare function createVolumeSpec(init?: Partial<VolumeSpec>): VolumeSpec;
export declare function readVolumeSpec(reader: Reader, end: number): VolumeSpec;
export declare function writeVolumeSpec(message: VolumeSpec, writer: Writer): Writer;

/** A fixed number of tasks on any suitable nodes. */
export interface ReplicatedService {
  readonly replicas: number;
}
export declare const ReplicatedService: MessageType<ReplicatedService>;
export declare function createReplicatedService(init?: Partial<ReplicatedService>): ReplicatedService;
export declare function readReplicatedService(reader: Reader, end: number): ReplicatedService;
export declare function writeReplicatedService(message: ReplicatedService, writer: Writer): Writer;

/** Tasks that run to completion: a limited number at a time, until enough have succeeded. */
export interface ReplicatedJob {
  readonly maxConcurrent: number;
  readonly totalCompletions: number;
}
export declare const ReplicatedJob: MessageType<ReplicatedJob>;
export declare function createReplicatedJob(init?: Partial<ReplicatedJob>): ReplicatedJob;
export declare function readReplicatedJob(reader: Reader, end: number): ReplicatedJob;
export declare function writeReplicatedJob(message: ReplicatedJob, writer: Writer): Writer;

/** A cluster object that a task uses. */
export interface ResourceReference {
  readonly resourceId: string;
  readonly resourceType: ResourceType;
}
export declare const ResourceReference: MessageType<ResourceReference>;
export declare function createResourceReference(init?: Partial<ResourceReference>): ResourceReference;
export declare function readResourceReference(reader: Reader, end: number): ResourceReference;
export declare function writeResourceReference(message: ResourceReference, writer: Writer): Writer;

/** The resources that a task may use at most, and those that its node must reserve. */
export interface ResourceRequirements {
  readonly limits: Resources | undefined;
  readonly reservations: Resources | undefined;
  /** Swap in addition to the memory limit; -1 = no limit, absent = as much as the memory limit. */
  readonly swapBytes: Int64Value | undefined;
  /** 0 to 100; -1 or absent = the node's setting. */
  readonly memorySwappiness: Int64Value | undefined;
}
export declare const ResourceRequirements: MessageType<ResourceRequirements>;
export declare function createResourceRequirements(init?: Partial<ResourceRequirements>): ResourceRequirements;
export declare function readResourceRequirements(reader: Reader, end: number): ResourceRequirements;
export declare function writeResourceRequirements(message: ResourceRequirements, writer: Writer): Writer;

/** A file, directory or volume that is mounted into the container. */
export interface Mount {
  readonly type: MountType;
  /** A path on the node, the name of a volume (empty = an anonymous volume for the task), the name of an image, or empty. May be a template. */
  readonly source: string;
  /** An absolute path in the container. May be a template. */
  readonly target: string;
  readonly readonly: boolean;
  readonly bindOptions: MountBindOptions | undefined;
  readonly volumeOptions: MountVolumeOptions | undefined;
  readonly tmpfsOptions: MountTmpfsOptions | undefined;
  readonly consistency: MountConsistency;
  readonly imageOptions: MountImageOptions | undefined;
}
export declare const Mount: MessageType<Mount>;
export declare function createMount(init?: Partial<Mount>): Mount;
export declare function readMount(reader: Reader, end: number): Mount;
export declare function writeMount(message: Mount, writer: Writer): Writer;

/** For bind mounts. */
export interface MountBindOptions {
  readonly propagation: MountBindOptionsPropagation;
  /** Leave out mounts below the source. */
  readonly nonrecursive: boolean;
  /** Create the source on the node if it does not exist. */
  readonly createmountpoint: boolean;
  /** Make the mount read-only, but not the mounts below it. */
  readonly readonlynonrecursive: boolean;
  /** Fail if the kernel cannot make the mounts below read-only, too. */
  readonly readonlyforcerecursive: boolean;
}
export declare const MountBindOptions: MessageType<MountBindOptions>;
export declare function createMountBindOptions(init?: Partial<MountBindOptions>): MountBindOptions;
export declare function readMountBindOptions(reader: Reader, end: number): MountBindOptions;
export declare function writeMountBindOptions(message: MountBindOptions, writer: Writer): Writer;

/** For volumes. */
export interface MountVolumeOptions {
  /** Do not fill a new volume with the image's content at the target. */
  readonly nocopy: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly driverConfig: Driver | undefined;
  /** The directory of the volume to mount. */
  readonly subpath: string;
}
export declare const MountVolumeOptions: MessageType<MountVolumeOptions>;
export declare function createMountVolumeOptions(init?: Partial<MountVolumeOptions>): MountVolumeOptions;
export declare function readMountVolumeOptions(reader: Reader, end: number): MountVolumeOptions;
export declare function writeMountVolumeOptions(message: MountVolumeOptions, writer: Writer): Writer;

/** For file systems in memory (tmpfs). */
export interface MountTmpfsOptions {
  readonly sizeBytes: number;
  /** Permission bits of the root directory. */
  readonly mode: number;
  readonly options: string;
}
export declare const MountTmpfsOptions: MessageType<MountTmpfsOptions>;
export declare function createMountTmpfsOptions(init?: Partial<MountTmpfsOptions>): MountTmpfsOptions;
export declare function readMountTmpfsOptions(reader: Reader, end: number): MountTmpfsOptions;
export declare function writeMountTmpfsOptions(message: MountTmpfsOptions, writer: Writer): Writer;

/** For images. */
export interface MountImageOptions {
  /** The directory of the image to mount. */
  readonly subpath: string;
}
export declare const MountImageOptions: MessageType<MountImageOptions>;
export declare function createMountImageOptions(init?: Partial<MountImageOptions>): MountImageOptions;
export declare function readMountImageOptions(reader: Reader, end: number): MountImageOptions;
export declare function writeMountImageOptions(message: MountImageOptions, writer: Writer): Writer;

/** What happens to a slot after its task has ended. */
export interface RestartPolicy {
  readonly condition: RestartPolicyRestartCondition;
  /** Time between the end of a task and the start of its replacement; absent = 5 s. */
  readonly delay: Duration | undefined;
  /** 0 = no limit. */
  readonly maxAttempts: number;
  /** Only attempts within this time count; 0 or absent = all attempts count. */
  readonly window: Duration | undefined;
}
export declare const RestartPolicy: MessageType<RestartPolicy>;
export declare function createRestartPolicy(init?: Partial<RestartPolicy>): RestartPolicy;
export declare function readRestartPolicy(reader: Reader, end: number): RestartPolicy;
export declare function writeRestartPolicy(message: RestartPolicy, writer: Writer): Writer;

/** How tasks are replaced after a change of the spec. */
export interface UpdateConfig {
  /** Number of slots to update at the same time; 0 = all. */
  readonly parallelism: number;
  /** Pause after each slot. */
  readonly delay: Duration | undefined;
  readonly failureAction: UpdateConfigFailureAction;
  /** A new task that ends within this time counts as failed; absent = 5 s. */
  readonly monitor: Duration | undefined;
  /** The share of replaced slots that may fail, from 0 to 1. */
  readonly maxFailureRatio: number;
  readonly order: UpdateConfigUpdateOrder;
  /** Shoal only. The user has named no order, so Shoal chooses it, as if there were no configuration. Set only where the choice may be start-first. */
  readonly isOrderOpen: boolean;
  /** Shoal only. The user has named no failure action for updates, as if there were no configuration. `failure_action` is then PAUSE, but the service may go back by itself: see `WayBack`. */
  readonly isFailureActionOpen: boolean;
}
export declare const UpdateConfig: MessageType<UpdateConfig>;
export declare function createUpdateConfig(init?: Partial<UpdateConfig>): UpdateConfig;
export declare function readUpdateConfig(reader: Reader, end: number): UpdateConfig;
export declare function writeUpdateConfig(message: UpdateConfig, writer: Writer): Writer;

/** Which nodes may run the tasks. */
export interface Placement {
  /** `KEY==VALUE` or `KEY!=VALUE`. Nodes must satisfy all constraints. */
  readonly constraints: readonly string[];
  /** In order of importance. */
  readonly preferences: readonly PlacementPreference[];
  /** The platforms of the image, one of which must match. Empty = any. */
  readonly platforms: readonly Platform[];
  /** Limit per node; 0 = no limit. */
  readonly maxReplicas: number;
}
export declare const Placement: MessageType<Placement>;
export declare function createPlacement(init?: Partial<Placement>): Placement;
export declare function readPlacement(reader: Reader, end: number): Placement;
export declare function writePlacement(message: Placement, writer: Writer): Writer;

/** A secret that a container uses. */
export interface SecretReference {
  readonly secretId: string;
  /** For display only; the id counts. */
  readonly secretName: string;
  readonly file: FileTarget | undefined;
}
export declare const SecretReference: MessageType<SecretReference>;
export declare function createSecretReference(init?: Partial<SecretReference>): SecretReference;
export declare function readSecretReference(reader: Reader, end: number): SecretReference;
export declare function writeSecretReference(message: SecretReference, writer: Writer): Writer;

/** A config that a container uses. */
export interface ConfigReference {
  readonly configId: string;
  /** For display only; the id counts. */
  readonly configName: string;
  readonly file: FileTarget | undefined;
  readonly runtime: RuntimeTarget | undefined;
}
export declare const ConfigReference: MessageType<ConfigReference>;
export declare function createConfigReference(init?: Partial<ConfigReference>): ConfigReference;
export declare function readConfigReference(reader: Reader, end: number): ConfigReference;
export declare function writeConfigReference(message: ConfigReference, writer: Writer): Writer;

/** How to check a container's health. */
export interface HealthConfig {
  /** `NONE`, `CMD ARG...` or `CMD-SHELL TEXT`; empty = the image's test. */
  readonly test: readonly string[];
  /** Here and below, zero or absent = the default of the image or the runtime. */
  readonly interval: Duration | undefined;
  readonly timeout: Duration | undefined;
  /** Number of consecutive failures that make the container unhealthy. */
  readonly retries: number;
  /** Failures during this initial period do not count. */
  readonly startPeriod: Duration | undefined;
  /** The interval during the start period. */
  readonly startInterval: Duration | undefined;
}
export declare const HealthConfig: MessageType<HealthConfig>;
export declare function createHealthConfig(init?: Partial<HealthConfig>): HealthConfig;
export declare function readHealthConfig(reader: Reader, end: number): HealthConfig;
export declare function writeHealthConfig(message: HealthConfig, writer: Writer): Writer;

/** Permissions that differ from the defaults. */
export interface Privileges {
  readonly credentialSpec: PrivilegesCredentialSpec | undefined;
  readonly selinuxContext: PrivilegesSELinuxContext | undefined;
  readonly seccomp: PrivilegesSeccompOpts | undefined;
  readonly apparmor: PrivilegesAppArmorOpts | undefined;
  readonly noNewPrivileges: boolean;
}
export declare const Privileges: MessageType<Privileges>;
export declare function createPrivileges(init?: Partial<Privileges>): Privileges;
export declare function readPrivileges(reader: Reader, end: number): Privileges;
export declare function writePrivileges(message: Privileges, writer: Writer): Writer;

/** A Windows managed service account. */
export interface PrivilegesCredentialSpec {
  readonly file: string | undefined;
  readonly registry: string | undefined;
  readonly config: string | undefined;
}
export declare const PrivilegesCredentialSpec: MessageType<PrivilegesCredentialSpec>;
export declare function createPrivilegesCredentialSpec(init?: Partial<PrivilegesCredentialSpec>): PrivilegesCredentialSpec;
export declare function readPrivilegesCredentialSpec(reader: Reader, end: number): PrivilegesCredentialSpec;
export declare function writePrivilegesCredentialSpec(message: PrivilegesCredentialSpec, writer: Writer): Writer;

/** Labels for the container's processes. */
export interface PrivilegesSELinuxContext {
  readonly disable: boolean;
  readonly user: string;
  readonly role: string;
  readonly type: string;
  readonly level: string;
}
export declare const PrivilegesSELinuxContext: MessageType<PrivilegesSELinuxContext>;
export declare function createPrivilegesSELinuxContext(init?: Partial<PrivilegesSELinuxContext>): PrivilegesSELinuxContext;
export declare function readPrivilegesSELinuxContext(reader: Reader, end: number): PrivilegesSELinuxContext;
export declare function writePrivilegesSELinuxContext(message: PrivilegesSELinuxContext, writer: Writer): Writer;

/** The system call filter. */
export interface PrivilegesSeccompOpts {
  readonly mode: PrivilegesSeccompOptsSeccompMode;
  readonly profile: Uint8Array;
}
export declare const PrivilegesSeccompOpts: MessageType<PrivilegesSeccompOpts>;
export declare function createPrivilegesSeccompOpts(init?: Partial<PrivilegesSeccompOpts>): PrivilegesSeccompOpts;
export declare function readPrivilegesSeccompOpts(reader: Reader, end: number): PrivilegesSeccompOpts;
export declare function writePrivilegesSeccompOpts(message: PrivilegesSeccompOpts, writer: Writer): Writer;

/** The AppArmor profile. */
export interface PrivilegesAppArmorOpts {
  readonly mode: PrivilegesAppArmorOptsAppArmorMode;
}
export declare const PrivilegesAppArmorOpts: MessageType<PrivilegesAppArmorOpts>;
export declare function createPrivilegesAppArmorOpts(init?: Partial<PrivilegesAppArmorOpts>): PrivilegesAppArmorOpts;
export declare function readPrivilegesAppArmorOpts(reader: Reader, end: number): PrivilegesAppArmorOpts;
export declare function writePrivilegesAppArmorOpts(message: PrivilegesAppArmorOpts, writer: Writer): Writer;

/** Minimum and maximum size; 0 = no limit. */
export interface CapacityRange {
  readonly requiredBytes: number;
  readonly limitBytes: number;
}
export declare const CapacityRange: MessageType<CapacityRange>;
export declare function createCapacityRange(init?: Partial<CapacityRange>): CapacityRange;
export declare function readCapacityRange(reader: Reader, end: number): CapacityRange;
export declare function writeCapacityRange(message: CapacityRange, writer: Writer): Writer;

/** The places from which a volume must or should be accessible. */
export interface TopologyRequirement {
  readonly requisite: readonly Topology[];
  readonly preferred: readonly Topology[];
}
export declare const TopologyRequirement: MessageType<TopologyRequirement>;
export declare function createTopologyRequirement(init?: Partial<TopologyRequirement>): TopologyRequirement;
export declare function readTopologyRequirement(reader: Reader, end: number): TopologyRequirement;
export declare function writeTopologyRequirement(message: TopologyRequirement, writer: Writer): Writer;

/** Selects the tasks of one slot. */
export interface SelectBySlot {
  readonly serviceId: string;
  readonly slot: number;
}
export declare const SelectBySlot: MessageType<SelectBySlot>;
export declare function createSelectBySlot(init?: Partial<SelectBySlot>): SelectBySlot;
export declare function readSelectBySlot(reader: Reader, end: number): SelectBySlot;
export declare function writeSelectBySlot(message: SelectBySlot, writer: Writer): Writer;

/** Selects objects by an index entry of their own. */
export interface SelectByCustom {
  readonly kind: string;
  readonly index: string;
  readonly value: string;
}
export declare const SelectByCustom: MessageType<SelectByCustom>;
export declare function createSelectByCustom(init?: Partial<SelectByCustom>): SelectByCustom;
export declare function readSelectByCustom(reader: Reader, end: number): SelectByCustom;
export declare function writeSelectByCustom(message: SelectByCustom, writer: Writer): Writer;

/** A condition for objects to watch. */
export interface SelectBy {
  readonly id: string | undefined;
  readonly idPrefix: string | undefined;
  readonly name: string | undefined;
  readonly namePrefix: string | undefined;
  readonly custom: SelectByCustom | undefined;
  readonly customPrefix: SelectByCustom | undefined;
  readonly serviceId: string | undefined;
  readonly nodeId: string | undefined;
  readonly slot: SelectBySlot | undefined;
  readonly desiredState: TaskState | undefined;
  readonly role: NodeRole | undefined;
  readonly membership: NodeSpecMembership | undefined;
  readonly referencedNetworkId: string | undefined;
  readonly referencedSecretId: string | undefined;
  readonly kind: string | undefined;
  readonly referencedConfigId: string | undefined;
}
export declare const SelectBy: MessageType<SelectBy>;
export declare function createSelectBy(init?: Partial<SelectBy>): SelectBy;
export declare function readSelectBy(reader: Reader, end: number): SelectBy;
export declare function writeSelectBy(message: SelectBy, writer: Writer): Writer;

/** One task that runs to completion on each node. */
export interface GlobalJob {
}
export declare const GlobalJob: MessageType<GlobalJob>;
export declare function createGlobalJob(init?: Partial<GlobalJob>): GlobalJob;
export declare function readGlobalJob(reader: Reader, end: number): GlobalJob;
export declare function writeGlobalJob(message: GlobalJob, writer: Writer): Writer;

/** One task on each suitable node. */
export interface GlobalService {
}
export declare const GlobalService: MessageType<GlobalService>;
export declare function createGlobalService(init?: Partial<GlobalService>): GlobalService;
export declare function readGlobalService(reader: Reader, end: number): GlobalService;
export declare function writeGlobalService(message: GlobalService, writer: Writer): Writer;

export interface RecordAuditRequest {
  readonly records: readonly StoreRecord[];
}
export declare const RecordAuditRequest: MessageType<RecordAuditRequest>;
export declare function createRecordAuditRequest(init?: Partial<RecordAuditRequest>): RecordAuditRequest;
export declare function readRecordAuditRequest(reader: Reader, end: number): RecordAuditRequest;
export declare function writeRecordAuditRequest(message: RecordAuditRequest, writer: Writer): Writer;

export interface RecordAuditResponse {
}
export declare const RecordAuditResponse: MessageType<RecordAuditResponse>;
export declare function createRecordAuditResponse(init?: Partial<RecordAuditResponse>): RecordAuditResponse;
export declare function readRecordAuditResponse(reader: Reader, end: number): RecordAuditResponse;
export declare function writeRecordAuditResponse(message: RecordAuditResponse, writer: Writer): Writer;

/** Gets a node by its full id, like all requests for one object. */
export interface GetNodeRequest {
  readonly nodeId: string;
}
export declare const GetNodeRequest: MessageType<GetNodeRequest>;
export declare function createGetNodeRequest(init?: Partial<GetNodeRequest>): GetNodeRequest;
export declare function readGetNodeRequest(reader: Reader, end: number): GetNodeRequest;
export declare function writeGetNodeRequest(message: GetNodeRequest, writer: Writer): Writer;

/** Includes Raft's view of the node if it is a manager. */
export interface GetNodeResponse {
  readonly node: Node | undefined;
}
export declare const GetNodeResponse: MessageType<GetNodeResponse>;
export declare function createGetNodeResponse(init?: Partial<GetNodeResponse>): GetNodeResponse;
export declare function readGetNodeResponse(reader: Reader, end: number): GetNodeResponse;
export declare function writeGetNodeResponse(message: GetNodeResponse, writer: Writer): Writer;

/** Lists the nodes that match all filters. A filter with several values accepts any of them. */
export interface ListNodesRequest {
  readonly filters: ListNodesRequestFilters | undefined;
}
export declare const ListNodesRequest: MessageType<ListNodesRequest>;
export declare function createListNodesRequest(init?: Partial<ListNodesRequest>): ListNodesRequest;
export declare function readListNodesRequest(reader: Reader, end: number): ListNodesRequest;
export declare function writeListNodesRequest(message: ListNodesRequest, writer: Writer): Writer;

export interface ListNodesRequestFilters {
  /** Host names. */
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  /** Labels of the engine. A label without a value matches any value. */
  readonly labels: Readonly<Record<string, string>>;
  readonly memberships: readonly NodeSpecMembership[];
  readonly roles: readonly NodeRole[];
  readonly namePrefixes: readonly string[];
  /** Labels of the node's spec. */
  readonly nodeLabels: Readonly<Record<string, string>>;
}
export declare const ListNodesRequestFilters: MessageType<ListNodesRequestFilters>;
export declare function createListNodesRequestFilters(init?: Partial<ListNodesRequestFilters>): ListNodesRequestFilters;
export declare function readListNodesRequestFilters(reader: Reader, end: number): ListNodesRequestFilters;
export declare function writeListNodesRequestFilters(message: ListNodesRequestFilters, writer: Writer): Writer;

/** Sorted by id. */
export interface ListNodesResponse {
  readonly nodes: readonly Node[];
}
export declare const ListNodesResponse: MessageType<ListNodesResponse>;
export declare function createListNodesResponse(init?: Partial<ListNodesResponse>): ListNodesResponse;
export declare function readListNodesResponse(reader: Reader, end: number): ListNodesResponse;
export declare function writeListNodesResponse(message: ListNodesResponse, writer: Writer): Writer;

/** Replaces the spec of a node. */
export interface UpdateNodeRequest {
  readonly nodeId: string;
  /** The version that the change is based on. If the node has another one by now, the update fails with "update out of sequence". */
  readonly nodeVersion: Version | undefined;
  readonly spec: NodeSpec | undefined;
}
export declare const UpdateNodeRequest: MessageType<UpdateNodeRequest>;
export declare function createUpdateNodeRequest(init?: Partial<UpdateNodeRequest>): UpdateNodeRequest;
export declare function readUpdateNodeRequest(reader: Reader, end: number): UpdateNodeRequest;
export declare function writeUpdateNodeRequest(message: UpdateNodeRequest, writer: Writer): Writer;

export interface UpdateNodeResponse {
  readonly node: Node | undefined;
}
export declare const UpdateNodeResponse: MessageType<UpdateNodeResponse>;
export declare function createUpdateNodeResponse(init?: Partial<UpdateNodeResponse>): UpdateNodeResponse;
export declare function readUpdateNodeResponse(reader: Reader, end: number): UpdateNodeResponse;
export declare function writeUpdateNodeResponse(message: UpdateNodeResponse, writer: Writer): Writer;

/** Removes a node that left the cluster or is down. */
export interface RemoveNodeRequest {
  readonly nodeId: string;
  /** Remove the node even if it is still connected. */
  readonly force: boolean;
}
export declare const RemoveNodeRequest: MessageType<RemoveNodeRequest>;
export declare function createRemoveNodeRequest(init?: Partial<RemoveNodeRequest>): RemoveNodeRequest;
export declare function readRemoveNodeRequest(reader: Reader, end: number): RemoveNodeRequest;
export declare function writeRemoveNodeRequest(message: RemoveNodeRequest, writer: Writer): Writer;

export interface RemoveNodeResponse {
  /** Shoal only. Names the node's volumes that replicas need. */
  readonly warnings: readonly string[];
}
export declare const RemoveNodeResponse: MessageType<RemoveNodeResponse>;
export declare function createRemoveNodeResponse(init?: Partial<RemoveNodeResponse>): RemoveNodeResponse;
export declare function readRemoveNodeResponse(reader: Reader, end: number): RemoveNodeResponse;
export declare function writeRemoveNodeResponse(message: RemoveNodeResponse, writer: Writer): Writer;

export interface GetTaskRequest {
  readonly taskId: string;
}
export declare const GetTaskRequest: MessageType<GetTaskRequest>;
export declare function createGetTaskRequest(init?: Partial<GetTaskRequest>): GetTaskRequest;
export declare function readGetTaskRequest(reader: Reader, end: number): GetTaskRequest;
export declare function writeGetTaskRequest(message: GetTaskRequest, writer: Writer): Writer;

/** Without registry credentials. */
export interface GetTaskResponse {
  readonly task: Task | undefined;
}
export declare const GetTaskResponse: MessageType<GetTaskResponse>;
export declare function createGetTaskResponse(init?: Partial<GetTaskResponse>): GetTaskResponse;
export declare function readGetTaskResponse(reader: Reader, end: number): GetTaskResponse;
export declare function writeGetTaskResponse(message: GetTaskResponse, writer: Writer): Writer;

/** Lists the tasks that match all filters. */
export interface ListTasksRequest {
  readonly filters: ListTasksRequestFilters | undefined;
}
export declare const ListTasksRequest: MessageType<ListTasksRequest>;
export declare function createListTasksRequest(init?: Partial<ListTasksRequest>): ListTasksRequest;
export declare function readListTasksRequest(reader: Reader, end: number): ListTasksRequest;
export declare function writeListTasksRequest(message: ListTasksRequest, writer: Writer): Writer;

export interface ListTasksRequestFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  /** Labels of the task's service. */
  readonly labels: Readonly<Record<string, string>>;
  readonly serviceIds: readonly string[];
  readonly nodeIds: readonly string[];
  readonly desiredStates: readonly TaskState[];
  readonly namePrefixes: readonly string[];
  /** Only tasks that are up to date with their service. */
  readonly upToDate: boolean;
  /** `container`, `attachment`, or the kind of a generic runtime. */
  readonly runtimes: readonly string[];
  /** Only tasks that were removed in the last ten minutes, whose logs can still be read. Older managers ignore this and return tasks that exist. */
  readonly removed: boolean;
}
export declare const ListTasksRequestFilters: MessageType<ListTasksRequestFilters>;
export declare function createListTasksRequestFilters(init?: Partial<ListTasksRequestFilters>): ListTasksRequestFilters;
export declare function readListTasksRequestFilters(reader: Reader, end: number): ListTasksRequestFilters;
export declare function writeListTasksRequestFilters(message: ListTasksRequestFilters, writer: Writer): Writer;

/** Sorted by id. Without registry credentials. */
export interface ListTasksResponse {
  readonly tasks: readonly Task[];
}
export declare const ListTasksResponse: MessageType<ListTasksResponse>;
export declare function createListTasksResponse(init?: Partial<ListTasksResponse>): ListTasksResponse;
export declare function readListTasksResponse(reader: Reader, end: number): ListTasksResponse;
export declare function writeListTasksResponse(message: ListTasksResponse, writer: Writer): Writer;

/** Deletes a task in any state. */
export interface RemoveTaskRequest {
  readonly taskId: string;
}
export declare const RemoveTaskRequest: MessageType<RemoveTaskRequest>;
export declare function createRemoveTaskRequest(init?: Partial<RemoveTaskRequest>): RemoveTaskRequest;
export declare function readRemoveTaskRequest(reader: Reader, end: number): RemoveTaskRequest;
export declare function writeRemoveTaskRequest(message: RemoveTaskRequest, writer: Writer): Writer;

export interface RemoveTaskResponse {
}
export declare const RemoveTaskResponse: MessageType<RemoveTaskResponse>;
export declare function createRemoveTaskResponse(init?: Partial<RemoveTaskResponse>): RemoveTaskResponse;
export declare function readRemoveTaskResponse(reader: Reader, end: number): RemoveTaskResponse;
export declare function writeRemoveTaskResponse(message: RemoveTaskResponse, writer: Writer): Writer;

export interface SwitchOverRequest {
  readonly serviceId: string;
  /** The present primary. So a repeated request does not stop its successor, too. */
  readonly taskId: string;
}
export declare const SwitchOverRequest: MessageType<SwitchOverRequest>;
export declare function createSwitchOverRequest(init?: Partial<SwitchOverRequest>): SwitchOverRequest;
export declare function readSwitchOverRequest(reader: Reader, end: number): SwitchOverRequest;
export declare function writeSwitchOverRequest(message: SwitchOverRequest, writer: Writer): Writer;

export interface SwitchOverResponse {
}
export declare const SwitchOverResponse: MessageType<SwitchOverResponse>;
export declare function createSwitchOverResponse(init?: Partial<SwitchOverResponse>): SwitchOverResponse;
export declare function readSwitchOverResponse(reader: Reader, end: number): SwitchOverResponse;
export declare function writeSwitchOverResponse(message: SwitchOverResponse, writer: Writer): Writer;

/** Empty fields keep the settings of the service, or of the debug image. */
export interface CreateOneOffTaskRequest {
  readonly serviceId: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  /** `KEY=value` entries besides those of the service. They are not templates. */
  readonly env: readonly string[];
  readonly dir: string;
  readonly user: string;
  readonly tty: boolean;
  readonly columns: number;
  readonly rows: number;
  /** Only for `run`: a slot or, for a global service, the id or name of a node. Empty for any. */
  readonly replica: string;
  readonly volumes: OneOffVolumes;
  /** Set for `debug`: the running task of the service whose processes and network are shared. */
  readonly debugTaskId: string;
  readonly debugImage: string;
  readonly capabilityAdd: readonly string[];
  /** For `debug_image`, as in `ContainerSpec.PullOptions`. */
  readonly registryAuth: string;
  readonly openStdin: boolean;
}
export declare const CreateOneOffTaskRequest: MessageType<CreateOneOffTaskRequest>;
export declare function createCreateOneOffTaskRequest(init?: Partial<CreateOneOffTaskRequest>): CreateOneOffTaskRequest;
export declare function readCreateOneOffTaskRequest(reader: Reader, end: number): CreateOneOffTaskRequest;
export declare function writeCreateOneOffTaskRequest(message: CreateOneOffTaskRequest, writer: Writer): Writer;

export interface CreateOneOffTaskResponse {
  readonly task: Task | undefined;
}
export declare const CreateOneOffTaskResponse: MessageType<CreateOneOffTaskResponse>;
export declare function createCreateOneOffTaskResponse(init?: Partial<CreateOneOffTaskResponse>): CreateOneOffTaskResponse;
export declare function readCreateOneOffTaskResponse(reader: Reader, end: number): CreateOneOffTaskResponse;
export declare function writeCreateOneOffTaskResponse(message: CreateOneOffTaskResponse, writer: Writer): Writer;

/** Selects one task, or all of a service. */
export interface EndOneOffTasksRequest {
  readonly taskId: string;
  readonly serviceId: string;
}
export declare const EndOneOffTasksRequest: MessageType<EndOneOffTasksRequest>;
export declare function createEndOneOffTasksRequest(init?: Partial<EndOneOffTasksRequest>): EndOneOffTasksRequest;
export declare function readEndOneOffTasksRequest(reader: Reader, end: number): EndOneOffTasksRequest;
export declare function writeEndOneOffTasksRequest(message: EndOneOffTasksRequest, writer: Writer): Writer;

export interface EndOneOffTasksResponse {
  readonly names: readonly string[];
}
export declare const EndOneOffTasksResponse: MessageType<EndOneOffTasksResponse>;
export declare function createEndOneOffTasksResponse(init?: Partial<EndOneOffTasksResponse>): EndOneOffTasksResponse;
export declare function readEndOneOffTasksResponse(reader: Reader, end: number): EndOneOffTasksResponse;
export declare function writeEndOneOffTasksResponse(message: EndOneOffTasksResponse, writer: Writer): Writer;

export interface GetServiceRequest {
  readonly serviceId: string;
  /** Fill in defaults for what the spec leaves out. */
  readonly insertDefaults: boolean;
}
export declare const GetServiceRequest: MessageType<GetServiceRequest>;
export declare function createGetServiceRequest(init?: Partial<GetServiceRequest>): GetServiceRequest;
export declare function readGetServiceRequest(reader: Reader, end: number): GetServiceRequest;
export declare function writeGetServiceRequest(message: GetServiceRequest, writer: Writer): Writer;

/** Without registry credentials. */
export interface GetServiceResponse {
  readonly service: Service | undefined;
}
export declare const GetServiceResponse: MessageType<GetServiceResponse>;
export declare function createGetServiceResponse(init?: Partial<GetServiceResponse>): GetServiceResponse;
export declare function readGetServiceResponse(reader: Reader, end: number): GetServiceResponse;
export declare function writeGetServiceResponse(message: GetServiceResponse, writer: Writer): Writer;

/** Lists the services that match all filters. */
export interface ListServicesRequest {
  readonly filters: ListServicesRequestFilters | undefined;
}
export declare const ListServicesRequest: MessageType<ListServicesRequest>;
export declare function createListServicesRequest(init?: Partial<ListServicesRequest>): ListServicesRequest;
export declare function readListServicesRequest(reader: Reader, end: number): ListServicesRequest;
export declare function writeListServicesRequest(message: ListServicesRequest, writer: Writer): Writer;

export interface ListServicesRequestFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
  readonly runtimes: readonly string[];
}
export declare const ListServicesRequestFilters: MessageType<ListServicesRequestFilters>;
export declare function createListServicesRequestFilters(init?: Partial<ListServicesRequestFilters>): ListServicesRequestFilters;
export declare function readListServicesRequestFilters(reader: Reader, end: number): ListServicesRequestFilters;
export declare function writeListServicesRequestFilters(message: ListServicesRequestFilters, writer: Writer): Writer;

/** Sorted by id. Without registry credentials. */
export interface ListServicesResponse {
  readonly services: readonly Service[];
}
export declare const ListServicesResponse: MessageType<ListServicesResponse>;
export declare function createListServicesResponse(init?: Partial<ListServicesResponse>): ListServicesResponse;
export declare function readListServicesResponse(reader: Reader, end: number): ListServicesResponse;
export declare function writeListServicesResponse(message: ListServicesResponse, writer: Writer): Writer;

/** Creates a service, whose name must be free. */
export interface CreateServiceRequest {
  readonly spec: ServiceSpec | undefined;
  /** Absent for an admin. */
  readonly volumeRights: VolumeRights | undefined;
  /** Kept with the first revision. */
  readonly mark: DeploymentMark | undefined;
}
export declare const CreateServiceRequest: MessageType<CreateServiceRequest>;
export declare function createCreateServiceRequest(init?: Partial<CreateServiceRequest>): CreateServiceRequest;
export declare function readCreateServiceRequest(reader: Reader, end: number): CreateServiceRequest;
export declare function writeCreateServiceRequest(message: CreateServiceRequest, writer: Writer): Writer;

/** The service as it was stored. */
export interface CreateServiceResponse {
  readonly service: Service | undefined;
}
export declare const CreateServiceResponse: MessageType<CreateServiceResponse>;
export declare function createCreateServiceResponse(init?: Partial<CreateServiceResponse>): CreateServiceResponse;
export declare function readCreateServiceResponse(reader: Reader, end: number): CreateServiceResponse;
export declare function writeCreateServiceResponse(message: CreateServiceResponse, writer: Writer): Writer;

/** Replaces the spec of a service, but not its name or mode. */
export interface UpdateServiceRequest {
  readonly serviceId: string;
  readonly serviceVersion: Version | undefined;
  readonly spec: ServiceSpec | undefined;
  /** PREVIOUS restores the previous spec and ignores `spec`. */
  readonly rollback: UpdateServiceRequestRollback;
  readonly registryAuthFrom: UpdateServiceRequestRegistryAuthFrom;
  /** Set if `spec` is from GetRollbackSpec. It is then rolled out as a rollback. */
  readonly restoredRevision: number;
  /** Absent for an admin. */
  readonly volumeRights: VolumeRights | undefined;
  /** Kept with the revision, if the update makes one. Ignored with PREVIOUS. */
  readonly mark: DeploymentMark | undefined;
  /** The client cannot ask its user, so the leader lists lost data and protections as a problem. */
  readonly isUnasked: boolean;
  /** The update is a step of a stack's automatic rollback, whose losses are listed, too. */
  readonly isAutomatic: boolean;
  /** The spec is from a stack file. It resumes a paused update even if it only changes the replicas. */
  readonly isFromFile: boolean;
}
export declare const UpdateServiceRequest: MessageType<UpdateServiceRequest>;
export declare function createUpdateServiceRequest(init?: Partial<UpdateServiceRequest>): UpdateServiceRequest;
export declare function readUpdateServiceRequest(reader: Reader, end: number): UpdateServiceRequest;
export declare function writeUpdateServiceRequest(message: UpdateServiceRequest, writer: Writer): Writer;

export interface UpdateServiceResponse {
  readonly service: Service | undefined;
}
export declare const UpdateServiceResponse: MessageType<UpdateServiceResponse>;
export declare function createUpdateServiceResponse(init?: Partial<UpdateServiceResponse>): UpdateServiceResponse;
export declare function readUpdateServiceResponse(reader: Reader, end: number): UpdateServiceResponse;
export declare function writeUpdateServiceResponse(message: UpdateServiceResponse, writer: Writer): Writer;

export interface MoveRoutesRequest {
  /** The updates of the services that lose routes, and of the one that gets them. None is a rollback. */
  readonly givers: readonly UpdateServiceRequest[];
  readonly taker: UpdateServiceRequest | undefined;
  /** For all updates. Absent for an admin. */
  readonly volumeRights: VolumeRights | undefined;
}
export declare const MoveRoutesRequest: MessageType<MoveRoutesRequest>;
export declare function createMoveRoutesRequest(init?: Partial<MoveRoutesRequest>): MoveRoutesRequest;
export declare function readMoveRoutesRequest(reader: Reader, end: number): MoveRoutesRequest;
export declare function writeMoveRoutesRequest(message: MoveRoutesRequest, writer: Writer): Writer;

export interface MoveRoutesResponse {
}
export declare const MoveRoutesResponse: MessageType<MoveRoutesResponse>;
export declare function createMoveRoutesResponse(init?: Partial<MoveRoutesResponse>): MoveRoutesResponse;
export declare function readMoveRoutesResponse(reader: Reader, end: number): MoveRoutesResponse;
export declare function writeMoveRoutesResponse(message: MoveRoutesResponse, writer: Writer): Writer;

export interface RenewServiceLoginRequest {
  readonly serviceId: string;
  /** What the login is for. The call fails with `aborted` if the service has another repository. */
  readonly image: string;
  /** As in `ContainerSpec.PullOptions`. */
  readonly registryAuth: string;
}
export declare const RenewServiceLoginRequest: MessageType<RenewServiceLoginRequest>;
export declare function createRenewServiceLoginRequest(init?: Partial<RenewServiceLoginRequest>): RenewServiceLoginRequest;
export declare function readRenewServiceLoginRequest(reader: Reader, end: number): RenewServiceLoginRequest;
export declare function writeRenewServiceLoginRequest(message: RenewServiceLoginRequest, writer: Writer): Writer;

export interface RenewServiceLoginResponse {
  readonly isChanged: boolean;
}
export declare const RenewServiceLoginResponse: MessageType<RenewServiceLoginResponse>;
export declare function createRenewServiceLoginResponse(init?: Partial<RenewServiceLoginResponse>): RenewServiceLoginResponse;
export declare function readRenewServiceLoginResponse(reader: Reader, end: number): RenewServiceLoginResponse;
export declare function writeRenewServiceLoginResponse(message: RenewServiceLoginResponse, writer: Writer): Writer;

/** Removes a service. Its tasks are stopped afterwards. */
export interface RemoveServiceRequest {
  readonly serviceId: string;
  /** Shoal only. The record of this deployment keeps the service's revisions. */
  readonly mark: DeploymentMark | undefined;
}
export declare const RemoveServiceRequest: MessageType<RemoveServiceRequest>;
export declare function createRemoveServiceRequest(init?: Partial<RemoveServiceRequest>): RemoveServiceRequest;
export declare function readRemoveServiceRequest(reader: Reader, end: number): RemoveServiceRequest;
export declare function writeRemoveServiceRequest(message: RemoveServiceRequest, writer: Writer): Writer;

export interface RemoveServiceResponse {
}
export declare const RemoveServiceResponse: MessageType<RemoveServiceResponse>;
export declare function createRemoveServiceResponse(init?: Partial<RemoveServiceResponse>): RemoveServiceResponse;
export declare function readRemoveServiceResponse(reader: Reader, end: number): RemoveServiceResponse;
export declare function writeRemoveServiceResponse(message: RemoveServiceResponse, writer: Writer): Writer;

/** Counts the tasks of services. */
export interface ListServiceStatusesRequest {
  readonly services: readonly string[];
}
export declare const ListServiceStatusesRequest: MessageType<ListServiceStatusesRequest>;
export declare function createListServiceStatusesRequest(init?: Partial<ListServiceStatusesRequest>): ListServiceStatusesRequest;
export declare function readListServiceStatusesRequest(reader: Reader, end: number): ListServiceStatusesRequest;
export declare function writeListServiceStatusesRequest(message: ListServiceStatusesRequest, writer: Writer): Writer;

/** In the order of the request. A removed service has no tasks, and should have none. */
export interface ListServiceStatusesResponse {
  readonly statuses: readonly ListServiceStatusesResponseServiceStatus[];
}
export declare const ListServiceStatusesResponse: MessageType<ListServiceStatusesResponse>;
export declare function createListServiceStatusesResponse(init?: Partial<ListServiceStatusesResponse>): ListServiceStatusesResponse;
export declare function readListServiceStatusesResponse(reader: Reader, end: number): ListServiceStatusesResponse;
export declare function writeListServiceStatusesResponse(message: ListServiceStatusesResponse, writer: Writer): Writer;

/** How many tasks a service should have and has. */
export interface ListServiceStatusesResponseServiceStatus {
  readonly serviceId: string;
  /** For a global service the number of nodes that should run one. */
  readonly desiredTasks: number;
  readonly runningTasks: number;
  /** In the current run of a job. */
  readonly completedTasks: number;
  /** The desired tasks of a replicated service that have exited with 0 and are not restarted. */
  readonly finishedTasks: number;
  /** The running tasks that do not pass their ready check. */
  readonly unreadyTasks: number;
}
export declare const ListServiceStatusesResponseServiceStatus: MessageType<ListServiceStatusesResponseServiceStatus>;
export declare function createListServiceStatusesResponseServiceStatus(init?: Partial<ListServiceStatusesResponseServiceStatus>): ListServiceStatusesResponseServiceStatus;
export declare function readListServiceStatusesResponseServiceStatus(reader: Reader, end: number): ListServiceStatusesResponseServiceStatus;
export declare function writeListServiceStatusesResponseServiceStatus(message: ListServiceStatusesResponseServiceStatus, writer: Writer): Writer;

/** Gets a network by id or, without an id, by name. */
export interface GetNetworkRequest {
  readonly name: string;
  readonly networkId: string;
  /** For the caller's own use, also in lists; ignored by managers. */
  readonly appdata: Any | undefined;
}
export declare const GetNetworkRequest: MessageType<GetNetworkRequest>;
export declare function createGetNetworkRequest(init?: Partial<GetNetworkRequest>): GetNetworkRequest;
export declare function readGetNetworkRequest(reader: Reader, end: number): GetNetworkRequest;
export declare function writeGetNetworkRequest(message: GetNetworkRequest, writer: Writer): Writer;

export interface GetNetworkResponse {
  readonly network: Network | undefined;
}
export declare const GetNetworkResponse: MessageType<GetNetworkResponse>;
export declare function createGetNetworkResponse(init?: Partial<GetNetworkResponse>): GetNetworkResponse;
export declare function readGetNetworkResponse(reader: Reader, end: number): GetNetworkResponse;
export declare function writeGetNetworkResponse(message: GetNetworkResponse, writer: Writer): Writer;

/** Lists the networks that match all filters. */
export interface ListNetworksRequest {
  readonly filters: ListNetworksRequestFilters | undefined;
  readonly appdata: Any | undefined;
}
export declare const ListNetworksRequest: MessageType<ListNetworksRequest>;
export declare function createListNetworksRequest(init?: Partial<ListNetworksRequest>): ListNetworksRequest;
export declare function readListNetworksRequest(reader: Reader, end: number): ListNetworksRequest;
export declare function writeListNetworksRequest(message: ListNetworksRequest, writer: Writer): Writer;

export interface ListNetworksRequestFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}
export declare const ListNetworksRequestFilters: MessageType<ListNetworksRequestFilters>;
export declare function createListNetworksRequestFilters(init?: Partial<ListNetworksRequestFilters>): ListNetworksRequestFilters;
export declare function readListNetworksRequestFilters(reader: Reader, end: number): ListNetworksRequestFilters;
export declare function writeListNetworksRequestFilters(message: ListNetworksRequestFilters, writer: Writer): Writer;

/** Sorted by id. */
export interface ListNetworksResponse {
  readonly networks: readonly Network[];
}
export declare const ListNetworksResponse: MessageType<ListNetworksResponse>;
export declare function createListNetworksResponse(init?: Partial<ListNetworksResponse>): ListNetworksResponse;
export declare function readListNetworksResponse(reader: Reader, end: number): ListNetworksResponse;
export declare function writeListNetworksResponse(message: ListNetworksResponse, writer: Writer): Writer;

export interface CreateNetworkRequest {
  readonly spec: NetworkSpec | undefined;
}
export declare const CreateNetworkRequest: MessageType<CreateNetworkRequest>;
export declare function createCreateNetworkRequest(init?: Partial<CreateNetworkRequest>): CreateNetworkRequest;
export declare function readCreateNetworkRequest(reader: Reader, end: number): CreateNetworkRequest;
export declare function writeCreateNetworkRequest(message: CreateNetworkRequest, writer: Writer): Writer;

/** The network as it was stored. */
export interface CreateNetworkResponse {
  readonly network: Network | undefined;
}
export declare const CreateNetworkResponse: MessageType<CreateNetworkResponse>;
export declare function createCreateNetworkResponse(init?: Partial<CreateNetworkResponse>): CreateNetworkResponse;
export declare function readCreateNetworkResponse(reader: Reader, end: number): CreateNetworkResponse;
export declare function writeCreateNetworkResponse(message: CreateNetworkResponse, writer: Writer): Writer;

/** Removes a network that is not in use. */
export interface RemoveNetworkRequest {
  readonly name: string;
  readonly networkId: string;
}
export declare const RemoveNetworkRequest: MessageType<RemoveNetworkRequest>;
export declare function createRemoveNetworkRequest(init?: Partial<RemoveNetworkRequest>): RemoveNetworkRequest;
export declare function readRemoveNetworkRequest(reader: Reader, end: number): RemoveNetworkRequest;
export declare function writeRemoveNetworkRequest(message: RemoveNetworkRequest, writer: Writer): Writer;

export interface RemoveNetworkResponse {
}
export declare const RemoveNetworkResponse: MessageType<RemoveNetworkResponse>;
export declare function createRemoveNetworkResponse(init?: Partial<RemoveNetworkResponse>): RemoveNetworkResponse;
export declare function readRemoveNetworkResponse(reader: Reader, end: number): RemoveNetworkResponse;
export declare function writeRemoveNetworkResponse(message: RemoveNetworkResponse, writer: Writer): Writer;

export interface GetClusterRequest {
  readonly clusterId: string;
}
export declare const GetClusterRequest: MessageType<GetClusterRequest>;
export declare function createGetClusterRequest(init?: Partial<GetClusterRequest>): GetClusterRequest;
export declare function readGetClusterRequest(reader: Reader, end: number): GetClusterRequest;
export declare function writeGetClusterRequest(message: GetClusterRequest, writer: Writer): Writer;

/** Without keys, but with join tokens. */
export interface GetClusterResponse {
  readonly cluster: Cluster | undefined;
}
export declare const GetClusterResponse: MessageType<GetClusterResponse>;
export declare function createGetClusterResponse(init?: Partial<GetClusterResponse>): GetClusterResponse;
export declare function readGetClusterResponse(reader: Reader, end: number): GetClusterResponse;
export declare function writeGetClusterResponse(message: GetClusterResponse, writer: Writer): Writer;

/** Lists the clusters that match all filters. There is only one. */
export interface ListClustersRequest {
  readonly filters: ListClustersRequestFilters | undefined;
}
export declare const ListClustersRequest: MessageType<ListClustersRequest>;
export declare function createListClustersRequest(init?: Partial<ListClustersRequest>): ListClustersRequest;
export declare function readListClustersRequest(reader: Reader, end: number): ListClustersRequest;
export declare function writeListClustersRequest(message: ListClustersRequest, writer: Writer): Writer;

export interface ListClustersRequestFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}
export declare const ListClustersRequestFilters: MessageType<ListClustersRequestFilters>;
export declare function createListClustersRequestFilters(init?: Partial<ListClustersRequestFilters>): ListClustersRequestFilters;
export declare function readListClustersRequestFilters(reader: Reader, end: number): ListClustersRequestFilters;
export declare function writeListClustersRequestFilters(message: ListClustersRequestFilters, writer: Writer): Writer;

export interface ListClustersResponse {
  readonly clusters: readonly Cluster[];
}
export declare const ListClustersResponse: MessageType<ListClustersResponse>;
export declare function createListClustersResponse(init?: Partial<ListClustersResponse>): ListClustersResponse;
export declare function readListClustersResponse(reader: Reader, end: number): ListClustersResponse;
export declare function writeListClustersResponse(message: ListClustersResponse, writer: Writer): Writer;

/** Replaces the cluster's settings. */
export interface UpdateClusterRequest {
  readonly clusterId: string;
  readonly clusterVersion: Version | undefined;
  readonly spec: ClusterSpec | undefined;
  /** Keys and tokens to replace in addition. */
  readonly rotation: KeyRotation | undefined;
}
export declare const UpdateClusterRequest: MessageType<UpdateClusterRequest>;
export declare function createUpdateClusterRequest(init?: Partial<UpdateClusterRequest>): UpdateClusterRequest;
export declare function readUpdateClusterRequest(reader: Reader, end: number): UpdateClusterRequest;
export declare function writeUpdateClusterRequest(message: UpdateClusterRequest, writer: Writer): Writer;

export interface UpdateClusterResponse {
  readonly cluster: Cluster | undefined;
}
export declare const UpdateClusterResponse: MessageType<UpdateClusterResponse>;
export declare function createUpdateClusterResponse(init?: Partial<UpdateClusterResponse>): UpdateClusterResponse;
export declare function readUpdateClusterResponse(reader: Reader, end: number): UpdateClusterResponse;
export declare function writeUpdateClusterResponse(message: UpdateClusterResponse, writer: Writer): Writer;

export interface AddLogErasureRequest {
  /** A name or an id. */
  readonly service: string;
}
export declare const AddLogErasureRequest: MessageType<AddLogErasureRequest>;
export declare function createAddLogErasureRequest(init?: Partial<AddLogErasureRequest>): AddLogErasureRequest;
export declare function readAddLogErasureRequest(reader: Reader, end: number): AddLogErasureRequest;
export declare function writeAddLogErasureRequest(message: AddLogErasureRequest, writer: Writer): Writer;

export interface AddLogErasureResponse {
  readonly erasure: LogErasure | undefined;
}
export declare const AddLogErasureResponse: MessageType<AddLogErasureResponse>;
export declare function createAddLogErasureResponse(init?: Partial<AddLogErasureResponse>): AddLogErasureResponse;
export declare function readAddLogErasureResponse(reader: Reader, end: number): AddLogErasureResponse;
export declare function writeAddLogErasureResponse(message: AddLogErasureResponse, writer: Writer): Writer;

export interface GetSecretRequest {
  readonly secretId: string;
}
export declare const GetSecretRequest: MessageType<GetSecretRequest>;
export declare function createGetSecretRequest(init?: Partial<GetSecretRequest>): GetSecretRequest;
export declare function readGetSecretRequest(reader: Reader, end: number): GetSecretRequest;
export declare function writeGetSecretRequest(message: GetSecretRequest, writer: Writer): Writer;

/** Without the data. */
export interface GetSecretResponse {
  readonly secret: Secret | undefined;
}
export declare const GetSecretResponse: MessageType<GetSecretResponse>;
export declare function createGetSecretResponse(init?: Partial<GetSecretResponse>): GetSecretResponse;
export declare function readGetSecretResponse(reader: Reader, end: number): GetSecretResponse;
export declare function writeGetSecretResponse(message: GetSecretResponse, writer: Writer): Writer;

/** Replaces the labels of a secret. Nothing else in it can change. */
export interface UpdateSecretRequest {
  readonly secretId: string;
  readonly secretVersion: Version | undefined;
  readonly spec: SecretSpec | undefined;
}
export declare const UpdateSecretRequest: MessageType<UpdateSecretRequest>;
export declare function createUpdateSecretRequest(init?: Partial<UpdateSecretRequest>): UpdateSecretRequest;
export declare function readUpdateSecretRequest(reader: Reader, end: number): UpdateSecretRequest;
export declare function writeUpdateSecretRequest(message: UpdateSecretRequest, writer: Writer): Writer;

export interface UpdateSecretResponse {
  readonly secret: Secret | undefined;
}
export declare const UpdateSecretResponse: MessageType<UpdateSecretResponse>;
export declare function createUpdateSecretResponse(init?: Partial<UpdateSecretResponse>): UpdateSecretResponse;
export declare function readUpdateSecretResponse(reader: Reader, end: number): UpdateSecretResponse;
export declare function writeUpdateSecretResponse(message: UpdateSecretResponse, writer: Writer): Writer;

/** Lists the secrets that match all filters. */
export interface ListSecretsRequest {
  readonly filters: ListSecretsRequestFilters | undefined;
}
export declare const ListSecretsRequest: MessageType<ListSecretsRequest>;
export declare function createListSecretsRequest(init?: Partial<ListSecretsRequest>): ListSecretsRequest;
export declare function readListSecretsRequest(reader: Reader, end: number): ListSecretsRequest;
export declare function writeListSecretsRequest(message: ListSecretsRequest, writer: Writer): Writer;

export interface ListSecretsRequestFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}
export declare const ListSecretsRequestFilters: MessageType<ListSecretsRequestFilters>;
export declare function createListSecretsRequestFilters(init?: Partial<ListSecretsRequestFilters>): ListSecretsRequestFilters;
export declare function readListSecretsRequestFilters(reader: Reader, end: number): ListSecretsRequestFilters;
export declare function writeListSecretsRequestFilters(message: ListSecretsRequestFilters, writer: Writer): Writer;

/** Sorted by id. Without the data. */
export interface ListSecretsResponse {
  readonly secrets: readonly Secret[];
}
export declare const ListSecretsResponse: MessageType<ListSecretsResponse>;
export declare function createListSecretsResponse(init?: Partial<ListSecretsResponse>): ListSecretsResponse;
export declare function readListSecretsResponse(reader: Reader, end: number): ListSecretsResponse;
export declare function writeListSecretsResponse(message: ListSecretsResponse, writer: Writer): Writer;

export interface CreateSecretRequest {
  readonly spec: SecretSpec | undefined;
  /** If the name is taken by a secret with other data, the new one takes the name, and the old one is kept as `NAME.v1` for the services that use it. With the same data, only the labels change. */
  readonly replace: boolean;
}
export declare const CreateSecretRequest: MessageType<CreateSecretRequest>;
export declare function createCreateSecretRequest(init?: Partial<CreateSecretRequest>): CreateSecretRequest;
export declare function readCreateSecretRequest(reader: Reader, end: number): CreateSecretRequest;
export declare function writeCreateSecretRequest(message: CreateSecretRequest, writer: Writer): Writer;

/** The secret as it was stored. */
export interface CreateSecretResponse {
  readonly secret: Secret | undefined;
}
export declare const CreateSecretResponse: MessageType<CreateSecretResponse>;
export declare function createCreateSecretResponse(init?: Partial<CreateSecretResponse>): CreateSecretResponse;
export declare function readCreateSecretResponse(reader: Reader, end: number): CreateSecretResponse;
export declare function writeCreateSecretResponse(message: CreateSecretResponse, writer: Writer): Writer;

/** Removes a secret that no service uses. */
export interface RemoveSecretRequest {
  readonly secretId: string;
}
export declare const RemoveSecretRequest: MessageType<RemoveSecretRequest>;
export declare function createRemoveSecretRequest(init?: Partial<RemoveSecretRequest>): RemoveSecretRequest;
export declare function readRemoveSecretRequest(reader: Reader, end: number): RemoveSecretRequest;
export declare function writeRemoveSecretRequest(message: RemoveSecretRequest, writer: Writer): Writer;

export interface RemoveSecretResponse {
}
export declare const RemoveSecretResponse: MessageType<RemoveSecretResponse>;
export declare function createRemoveSecretResponse(init?: Partial<RemoveSecretResponse>): RemoveSecretResponse;
export declare function readRemoveSecretResponse(reader: Reader, end: number): RemoveSecretResponse;
export declare function writeRemoveSecretResponse(message: RemoveSecretResponse, writer: Writer): Writer;

export interface GetConfigRequest {
  readonly configId: string;
}
export declare const GetConfigRequest: MessageType<GetConfigRequest>;
export declare function createGetConfigRequest(init?: Partial<GetConfigRequest>): GetConfigRequest;
export declare function readGetConfigRequest(reader: Reader, end: number): GetConfigRequest;
export declare function writeGetConfigRequest(message: GetConfigRequest, writer: Writer): Writer;

export interface GetConfigResponse {
  readonly config: Config | undefined;
}
export declare const GetConfigResponse: MessageType<GetConfigResponse>;
export declare function createGetConfigResponse(init?: Partial<GetConfigResponse>): GetConfigResponse;
export declare function readGetConfigResponse(reader: Reader, end: number): GetConfigResponse;
export declare function writeGetConfigResponse(message: GetConfigResponse, writer: Writer): Writer;

/** Replaces the labels of a config. Nothing else in it can change. */
export interface UpdateConfigRequest {
  readonly configId: string;
  readonly configVersion: Version | undefined;
  readonly spec: ConfigSpec | undefined;
}
export declare const UpdateConfigRequest: MessageType<UpdateConfigRequest>;
export declare function createUpdateConfigRequest(init?: Partial<UpdateConfigRequest>): UpdateConfigRequest;
export declare function readUpdateConfigRequest(reader: Reader, end: number): UpdateConfigRequest;
export declare function writeUpdateConfigRequest(message: UpdateConfigRequest, writer: Writer): Writer;

export interface UpdateConfigResponse {
  readonly config: Config | undefined;
}
export declare const UpdateConfigResponse: MessageType<UpdateConfigResponse>;
export declare function createUpdateConfigResponse(init?: Partial<UpdateConfigResponse>): UpdateConfigResponse;
export declare function readUpdateConfigResponse(reader: Reader, end: number): UpdateConfigResponse;
export declare function writeUpdateConfigResponse(message: UpdateConfigResponse, writer: Writer): Writer;

/** Lists the configs that match all filters. */
export interface ListConfigsRequest {
  readonly filters: ListConfigsRequestFilters | undefined;
  /** Leaves out the data of each config. */
  readonly withoutData: boolean;
}
export declare const ListConfigsRequest: MessageType<ListConfigsRequest>;
export declare function createListConfigsRequest(init?: Partial<ListConfigsRequest>): ListConfigsRequest;
export declare function readListConfigsRequest(reader: Reader, end: number): ListConfigsRequest;
export declare function writeListConfigsRequest(message: ListConfigsRequest, writer: Writer): Writer;

export interface ListConfigsRequestFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}
export declare const ListConfigsRequestFilters: MessageType<ListConfigsRequestFilters>;
export declare function createListConfigsRequestFilters(init?: Partial<ListConfigsRequestFilters>): ListConfigsRequestFilters;
export declare function readListConfigsRequestFilters(reader: Reader, end: number): ListConfigsRequestFilters;
export declare function writeListConfigsRequestFilters(message: ListConfigsRequestFilters, writer: Writer): Writer;

/** Sorted by id. */
export interface ListConfigsResponse {
  readonly configs: readonly Config[];
}
export declare const ListConfigsResponse: MessageType<ListConfigsResponse>;
export declare function createListConfigsResponse(init?: Partial<ListConfigsResponse>): ListConfigsResponse;
export declare function readListConfigsResponse(reader: Reader, end: number): ListConfigsResponse;
export declare function writeListConfigsResponse(message: ListConfigsResponse, writer: Writer): Writer;

export interface CreateConfigRequest {
  readonly spec: ConfigSpec | undefined;
  /** If the name is taken by a config with other data, the new one takes the name, and the old one is kept as `NAME.v1` for the services that use it. With the same data, only the labels change. */
  readonly replace: boolean;
}
export declare const CreateConfigRequest: MessageType<CreateConfigRequest>;
export declare function createCreateConfigRequest(init?: Partial<CreateConfigRequest>): CreateConfigRequest;
export declare function readCreateConfigRequest(reader: Reader, end: number): CreateConfigRequest;
export declare function writeCreateConfigRequest(message: CreateConfigRequest, writer: Writer): Writer;

/** The config as it was stored. */
export interface CreateConfigResponse {
  readonly config: Config | undefined;
}
export declare const CreateConfigResponse: MessageType<CreateConfigResponse>;
export declare function createCreateConfigResponse(init?: Partial<CreateConfigResponse>): CreateConfigResponse;
export declare function readCreateConfigResponse(reader: Reader, end: number): CreateConfigResponse;
export declare function writeCreateConfigResponse(message: CreateConfigResponse, writer: Writer): Writer;

/** Removes a config that no service uses. */
export interface RemoveConfigRequest {
  readonly configId: string;
}
export declare const RemoveConfigRequest: MessageType<RemoveConfigRequest>;
export declare function createRemoveConfigRequest(init?: Partial<RemoveConfigRequest>): RemoveConfigRequest;
export declare function readRemoveConfigRequest(reader: Reader, end: number): RemoveConfigRequest;
export declare function writeRemoveConfigRequest(message: RemoveConfigRequest, writer: Writer): Writer;

export interface RemoveConfigResponse {
}
export declare const RemoveConfigResponse: MessageType<RemoveConfigResponse>;
export declare function createRemoveConfigResponse(init?: Partial<RemoveConfigResponse>): RemoveConfigResponse;
export declare function readRemoveConfigResponse(reader: Reader, end: number): RemoveConfigResponse;
export declare function writeRemoveConfigResponse(message: RemoveConfigResponse, writer: Writer): Writer;

export interface GetExtensionRequest {
  readonly extensionId: string;
}
export declare const GetExtensionRequest: MessageType<GetExtensionRequest>;
export declare function createGetExtensionRequest(init?: Partial<GetExtensionRequest>): GetExtensionRequest;
export declare function readGetExtensionRequest(reader: Reader, end: number): GetExtensionRequest;
export declare function writeGetExtensionRequest(message: GetExtensionRequest, writer: Writer): Writer;

export interface GetExtensionResponse {
  readonly extension: Extension | undefined;
}
export declare const GetExtensionResponse: MessageType<GetExtensionResponse>;
export declare function createGetExtensionResponse(init?: Partial<GetExtensionResponse>): GetExtensionResponse;
export declare function readGetExtensionResponse(reader: Reader, end: number): GetExtensionResponse;
export declare function writeGetExtensionResponse(message: GetExtensionResponse, writer: Writer): Writer;

/** Defines a kind of object. */
export interface CreateExtensionRequest {
  readonly annotations: Annotations | undefined;
  readonly description: string;
}
export declare const CreateExtensionRequest: MessageType<CreateExtensionRequest>;
export declare function createCreateExtensionRequest(init?: Partial<CreateExtensionRequest>): CreateExtensionRequest;
export declare function readCreateExtensionRequest(reader: Reader, end: number): CreateExtensionRequest;
export declare function writeCreateExtensionRequest(message: CreateExtensionRequest, writer: Writer): Writer;

/** The extension as it was stored. */
export interface CreateExtensionResponse {
  readonly extension: Extension | undefined;
}
export declare const CreateExtensionResponse: MessageType<CreateExtensionResponse>;
export declare function createCreateExtensionResponse(init?: Partial<CreateExtensionResponse>): CreateExtensionResponse;
export declare function readCreateExtensionResponse(reader: Reader, end: number): CreateExtensionResponse;
export declare function writeCreateExtensionResponse(message: CreateExtensionResponse, writer: Writer): Writer;

/** Removes an extension of which there are no resources. */
export interface RemoveExtensionRequest {
  readonly extensionId: string;
}
export declare const RemoveExtensionRequest: MessageType<RemoveExtensionRequest>;
export declare function createRemoveExtensionRequest(init?: Partial<RemoveExtensionRequest>): RemoveExtensionRequest;
export declare function readRemoveExtensionRequest(reader: Reader, end: number): RemoveExtensionRequest;
export declare function writeRemoveExtensionRequest(message: RemoveExtensionRequest, writer: Writer): Writer;

export interface RemoveExtensionResponse {
}
export declare const RemoveExtensionResponse: MessageType<RemoveExtensionResponse>;
export declare function createRemoveExtensionResponse(init?: Partial<RemoveExtensionResponse>): RemoveExtensionResponse;
export declare function readRemoveExtensionResponse(reader: Reader, end: number): RemoveExtensionResponse;
export declare function writeRemoveExtensionResponse(message: RemoveExtensionResponse, writer: Writer): Writer;

export interface GetResourceRequest {
  readonly resourceId: string;
}
export declare const GetResourceRequest: MessageType<GetResourceRequest>;
export declare function createGetResourceRequest(init?: Partial<GetResourceRequest>): GetResourceRequest;
export declare function readGetResourceRequest(reader: Reader, end: number): GetResourceRequest;
export declare function writeGetResourceRequest(message: GetResourceRequest, writer: Writer): Writer;

export interface GetResourceResponse {
  readonly resource: Resource | undefined;
}
export declare const GetResourceResponse: MessageType<GetResourceResponse>;
export declare function createGetResourceResponse(init?: Partial<GetResourceResponse>): GetResourceResponse;
export declare function readGetResourceResponse(reader: Reader, end: number): GetResourceResponse;
export declare function writeGetResourceResponse(message: GetResourceResponse, writer: Writer): Writer;

/** Replaces the labels or the payload of a resource. */
export interface UpdateResourceRequest {
  readonly resourceId: string;
  readonly resourceVersion: Version | undefined;
  readonly annotations: Annotations | undefined;
  readonly payload: Any | undefined;
}
export declare const UpdateResourceRequest: MessageType<UpdateResourceRequest>;
export declare function createUpdateResourceRequest(init?: Partial<UpdateResourceRequest>): UpdateResourceRequest;
export declare function readUpdateResourceRequest(reader: Reader, end: number): UpdateResourceRequest;
export declare function writeUpdateResourceRequest(message: UpdateResourceRequest, writer: Writer): Writer;

export interface UpdateResourceResponse {
  readonly resource: Resource | undefined;
}
export declare const UpdateResourceResponse: MessageType<UpdateResourceResponse>;
export declare function createUpdateResourceResponse(init?: Partial<UpdateResourceResponse>): UpdateResourceResponse;
export declare function readUpdateResourceResponse(reader: Reader, end: number): UpdateResourceResponse;
export declare function writeUpdateResourceResponse(message: UpdateResourceResponse, writer: Writer): Writer;

/** Lists the resources that match all filters. */
export interface ListResourcesRequest {
  readonly filters: ListResourcesRequestFilters | undefined;
}
export declare const ListResourcesRequest: MessageType<ListResourcesRequest>;
export declare function createListResourcesRequest(init?: Partial<ListResourcesRequest>): ListResourcesRequest;
export declare function readListResourcesRequest(reader: Reader, end: number): ListResourcesRequest;
export declare function writeListResourcesRequest(message: ListResourcesRequest, writer: Writer): Writer;

export interface ListResourcesRequestFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
  readonly kind: string;
}
export declare const ListResourcesRequestFilters: MessageType<ListResourcesRequestFilters>;
export declare function createListResourcesRequestFilters(init?: Partial<ListResourcesRequestFilters>): ListResourcesRequestFilters;
export declare function readListResourcesRequestFilters(reader: Reader, end: number): ListResourcesRequestFilters;
export declare function writeListResourcesRequestFilters(message: ListResourcesRequestFilters, writer: Writer): Writer;

/** Sorted by id. */
export interface ListResourcesResponse {
  readonly resources: readonly Resource[];
}
export declare const ListResourcesResponse: MessageType<ListResourcesResponse>;
export declare function createListResourcesResponse(init?: Partial<ListResourcesResponse>): ListResourcesResponse;
export declare function readListResourcesResponse(reader: Reader, end: number): ListResourcesResponse;
export declare function writeListResourcesResponse(message: ListResourcesResponse, writer: Writer): Writer;

/** Creates an object of a kind that an extension defines. */
export interface CreateResourceRequest {
  readonly annotations: Annotations | undefined;
  readonly kind: string;
  readonly payload: Any | undefined;
}
export declare const CreateResourceRequest: MessageType<CreateResourceRequest>;
export declare function createCreateResourceRequest(init?: Partial<CreateResourceRequest>): CreateResourceRequest;
export declare function readCreateResourceRequest(reader: Reader, end: number): CreateResourceRequest;
export declare function writeCreateResourceRequest(message: CreateResourceRequest, writer: Writer): Writer;

/** The resource as it was stored. */
export interface CreateResourceResponse {
  readonly resource: Resource | undefined;
}
export declare const CreateResourceResponse: MessageType<CreateResourceResponse>;
export declare function createCreateResourceResponse(init?: Partial<CreateResourceResponse>): CreateResourceResponse;
export declare function readCreateResourceResponse(reader: Reader, end: number): CreateResourceResponse;
export declare function writeCreateResourceResponse(message: CreateResourceResponse, writer: Writer): Writer;

export interface RemoveResourceRequest {
  readonly resourceId: string;
}
export declare const RemoveResourceRequest: MessageType<RemoveResourceRequest>;
export declare function createRemoveResourceRequest(init?: Partial<RemoveResourceRequest>): RemoveResourceRequest;
export declare function readRemoveResourceRequest(reader: Reader, end: number): RemoveResourceRequest;
export declare function writeRemoveResourceRequest(message: RemoveResourceRequest, writer: Writer): Writer;

export interface RemoveResourceResponse {
}
export declare const RemoveResourceResponse: MessageType<RemoveResourceResponse>;
export declare function createRemoveResourceResponse(init?: Partial<RemoveResourceResponse>): RemoveResourceResponse;
export declare function readRemoveResourceResponse(reader: Reader, end: number): RemoveResourceResponse;
export declare function writeRemoveResourceResponse(message: RemoveResourceResponse, writer: Writer): Writer;

/** Creates a cluster volume. */
export interface CreateVolumeRequest {
  readonly spec: VolumeSpec | undefined;
}
export declare const CreateVolumeRequest: MessageType<CreateVolumeRequest>;
export declare function createCreateVolumeRequest(init?: Partial<CreateVolumeRequest>): CreateVolumeRequest;
export declare function readCreateVolumeRequest(reader: Reader, end: number): CreateVolumeRequest;
export declare function writeCreateVolumeRequest(message: CreateVolumeRequest, writer: Writer): Writer;

/** The volume as it was stored. */
export interface CreateVolumeResponse {
  readonly volume: Volume | undefined;
}
export declare const CreateVolumeResponse: MessageType<CreateVolumeResponse>;
export declare function createCreateVolumeResponse(init?: Partial<CreateVolumeResponse>): CreateVolumeResponse;
export declare function readCreateVolumeResponse(reader: Reader, end: number): CreateVolumeResponse;
export declare function writeCreateVolumeResponse(message: CreateVolumeResponse, writer: Writer): Writer;

export interface GetVolumeRequest {
  readonly volumeId: string;
}
export declare const GetVolumeRequest: MessageType<GetVolumeRequest>;
export declare function createGetVolumeRequest(init?: Partial<GetVolumeRequest>): GetVolumeRequest;
export declare function readGetVolumeRequest(reader: Reader, end: number): GetVolumeRequest;
export declare function writeGetVolumeRequest(message: GetVolumeRequest, writer: Writer): Writer;

export interface GetVolumeResponse {
  readonly volume: Volume | undefined;
}
export declare const GetVolumeResponse: MessageType<GetVolumeResponse>;
export declare function createGetVolumeResponse(init?: Partial<GetVolumeResponse>): GetVolumeResponse;
export declare function readGetVolumeResponse(reader: Reader, end: number): GetVolumeResponse;
export declare function writeGetVolumeResponse(message: GetVolumeResponse, writer: Writer): Writer;

/** Changes the availability or the labels of a volume. */
export interface UpdateVolumeRequest {
  readonly volumeId: string;
  readonly volumeVersion: Version | undefined;
  readonly spec: VolumeSpec | undefined;
}
export declare const UpdateVolumeRequest: MessageType<UpdateVolumeRequest>;
export declare function createUpdateVolumeRequest(init?: Partial<UpdateVolumeRequest>): UpdateVolumeRequest;
export declare function readUpdateVolumeRequest(reader: Reader, end: number): UpdateVolumeRequest;
export declare function writeUpdateVolumeRequest(message: UpdateVolumeRequest, writer: Writer): Writer;

export interface UpdateVolumeResponse {
  readonly volume: Volume | undefined;
}
export declare const UpdateVolumeResponse: MessageType<UpdateVolumeResponse>;
export declare function createUpdateVolumeResponse(init?: Partial<UpdateVolumeResponse>): UpdateVolumeResponse;
export declare function readUpdateVolumeResponse(reader: Reader, end: number): UpdateVolumeResponse;
export declare function writeUpdateVolumeResponse(message: UpdateVolumeResponse, writer: Writer): Writer;

/** Lists the volumes that match all filters. */
export interface ListVolumesRequest {
  readonly filters: ListVolumesRequestFilters | undefined;
}
export declare const ListVolumesRequest: MessageType<ListVolumesRequest>;
export declare function createListVolumesRequest(init?: Partial<ListVolumesRequest>): ListVolumesRequest;
export declare function readListVolumesRequest(reader: Reader, end: number): ListVolumesRequest;
export declare function writeListVolumesRequest(message: ListVolumesRequest, writer: Writer): Writer;

export interface ListVolumesRequestFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
  readonly groups: readonly string[];
  readonly drivers: readonly string[];
}
export declare const ListVolumesRequestFilters: MessageType<ListVolumesRequestFilters>;
export declare function createListVolumesRequestFilters(init?: Partial<ListVolumesRequestFilters>): ListVolumesRequestFilters;
export declare function readListVolumesRequestFilters(reader: Reader, end: number): ListVolumesRequestFilters;
export declare function writeListVolumesRequestFilters(message: ListVolumesRequestFilters, writer: Writer): Writer;

/** Sorted by id. */
export interface ListVolumesResponse {
  readonly volumes: readonly Volume[];
}
export declare const ListVolumesResponse: MessageType<ListVolumesResponse>;
export declare function createListVolumesResponse(init?: Partial<ListVolumesResponse>): ListVolumesResponse;
export declare function readListVolumesResponse(reader: Reader, end: number): ListVolumesResponse;
export declare function writeListVolumesResponse(message: ListVolumesResponse, writer: Writer): Writer;

/** Removes a volume that is not on any node. */
export interface RemoveVolumeRequest {
  readonly volumeId: string;
  /** Remove the volume even if the plugin cannot delete it. */
  readonly force: boolean;
}
export declare const RemoveVolumeRequest: MessageType<RemoveVolumeRequest>;
export declare function createRemoveVolumeRequest(init?: Partial<RemoveVolumeRequest>): RemoveVolumeRequest;
export declare function readRemoveVolumeRequest(reader: Reader, end: number): RemoveVolumeRequest;
export declare function writeRemoveVolumeRequest(message: RemoveVolumeRequest, writer: Writer): Writer;

export interface RemoveVolumeResponse {
}
export declare const RemoveVolumeResponse: MessageType<RemoveVolumeResponse>;
export declare function createRemoveVolumeResponse(init?: Partial<RemoveVolumeResponse>): RemoveVolumeResponse;
export declare function readRemoveVolumeResponse(reader: Reader, end: number): RemoveVolumeResponse;
export declare function writeRemoveVolumeResponse(message: RemoveVolumeResponse, writer: Writer): Writer;

/** Which of the cluster's keys and tokens to replace. The old ones become invalid. */
export interface KeyRotation {
  readonly workerJoinToken: boolean;
  readonly managerJoinToken: boolean;
  readonly managerUnlockKey: boolean;
}
export declare const KeyRotation: MessageType<KeyRotation>;
export declare function createKeyRotation(init?: Partial<KeyRotation>): KeyRotation;
export declare function readKeyRotation(reader: Reader, end: number): KeyRotation;
export declare function writeKeyRotation(message: KeyRotation, writer: Writer): Writer;

export interface GetUsernsRequest {
}
export declare const GetUsernsRequest: MessageType<GetUsernsRequest>;
export declare function createGetUsernsRequest(init?: Partial<GetUsernsRequest>): GetUsernsRequest;
export declare function readGetUsernsRequest(reader: Reader, end: number): GetUsernsRequest;
export declare function writeGetUsernsRequest(message: GetUsernsRequest, writer: Writer): Writer;

export interface GetUsernsResponse {
  readonly services: readonly ServiceUserns[];
  /** One sentence for each node that cannot make user namespaces, or did not answer. */
  readonly nodeProblems: readonly string[];
}
export declare const GetUsernsResponse: MessageType<GetUsernsResponse>;
export declare function createGetUsernsResponse(init?: Partial<GetUsernsResponse>): GetUsernsResponse;
export declare function readGetUsernsResponse(reader: Reader, end: number): GetUsernsResponse;
export declare function writeGetUsernsResponse(message: GetUsernsResponse, writer: Writer): Writer;

export interface ServiceUserns {
  readonly id: string;
  readonly name: string;
  /** The value of `shoal.userns`; empty without one. */
  readonly label: string;
  /** Whether its new containers get their own user namespace. */
  readonly isPrivate: boolean;
  /** Whether one of its containers runs as the root of its node. */
  readonly runsAsRoot: boolean;
  /** Why it could not have its own user namespace; empty if no reason is known. */
  readonly obstacle: string;
}
export declare const ServiceUserns: MessageType<ServiceUserns>;
export declare function createServiceUserns(init?: Partial<ServiceUserns>): ServiceUserns;
export declare function readServiceUserns(reader: Reader, end: number): ServiceUserns;
export declare function writeServiceUserns(message: ServiceUserns, writer: Writer): Writer;

/** Stored as the payload of a Resource, under the name of its stack. Each object, task and volume that the copy owns has its id. */
export interface StackCopy {
  readonly id: string;
  readonly phase: StackCopyPhase;
  readonly stack: string;
  /** The stack that it is a copy of. */
  readonly source: string;
  readonly creator: string;
  readonly createdAt: Timestamp | undefined;
  readonly readyAt: Timestamp | undefined;
  readonly expiresAt: Timestamp | undefined;
  /** Each has its name and node in the source, and as `to_name` and `to_node_id` those in the copy. */
  readonly volumes: readonly RebuildVolume[];
  /** The restores of these volumes. */
  readonly operationIds: readonly string[];
  /** The secrets and configs that it has got from the source. */
  readonly secrets: readonly CopiedData[];
  readonly configs: readonly CopiedData[];
  /** The hosts that the source had routes for. */
  readonly hosts: readonly string[];
  /** The names of all services that it has had. The records of their replicas go with it. */
  readonly serviceNames: readonly string[];
  /** What it lacks of the source, and what is to say about its backups, as sentences. */
  readonly notes: readonly string[];
  /** For a drill: the id of the job in the source. */
  readonly drillJobId: string;
}
export declare const StackCopy: MessageType<StackCopy>;
export declare function createStackCopy(init?: Partial<StackCopy>): StackCopy;
export declare function readStackCopy(reader: Reader, end: number): StackCopy;
export declare function writeStackCopy(message: StackCopy, writer: Writer): Writer;

export interface CopiedData {
  readonly sourceName: string;
  /** Of the object in the copy. New data has another id. */
  readonly id: string;
  readonly name: string;
}
export declare const CopiedData: MessageType<CopiedData>;
export declare function createCopiedData(init?: Partial<CopiedData>): CopiedData;
export declare function readCopiedData(reader: Reader, end: number): CopiedData;
export declare function writeCopiedData(message: CopiedData, writer: Writer): Writer;

/** An unfinished or ready copy of the same source is returned, with the new expiry. */
export interface CopyStackRequest {
  readonly source: string;
  readonly stack: string;
  /** 0 for the default. */
  readonly lifetimeMs: number;
  /** Volumes without a backup may start empty. */
  readonly allowsEmpty: boolean;
  readonly isDryRun: boolean;
  readonly drillJobId: string;
}
export declare const CopyStackRequest: MessageType<CopyStackRequest>;
export declare function createCopyStackRequest(init?: Partial<CopyStackRequest>): CopyStackRequest;
export declare function readCopyStackRequest(reader: Reader, end: number): CopyStackRequest;
export declare function writeCopyStackRequest(message: CopyStackRequest, writer: Writer): Writer;

export interface StackCopyStatus {
  readonly copy: StackCopy | undefined;
  /** Its restores, while it has the phase RESTORING. */
  readonly operations: readonly VolumeOperationStatus[];
  /** The volumes whose load commands have yet to run. */
  readonly loads: readonly RebuildVolume[];
  /** The names in the source of those secrets that nobody has replaced. */
  readonly sourceSecrets: readonly string[];
  /** The names of the nodes that get its volumes, by their ids. */
  readonly hostnames: Readonly<Record<string, string>>;
}
export declare const StackCopyStatus: MessageType<StackCopyStatus>;
export declare function createStackCopyStatus(init?: Partial<StackCopyStatus>): StackCopyStatus;
export declare function readStackCopyStatus(reader: Reader, end: number): StackCopyStatus;
export declare function writeStackCopyStatus(message: StackCopyStatus, writer: Writer): Writer;

export interface ListStackCopiesRequest {
  /** Empty for all. */
  readonly stack: string;
}
export declare const ListStackCopiesRequest: MessageType<ListStackCopiesRequest>;
export declare function createListStackCopiesRequest(init?: Partial<ListStackCopiesRequest>): ListStackCopiesRequest;
export declare function readListStackCopiesRequest(reader: Reader, end: number): ListStackCopiesRequest;
export declare function writeListStackCopiesRequest(message: ListStackCopiesRequest, writer: Writer): Writer;

export interface ListStackCopiesResponse {
  readonly copies: readonly StackCopyStatus[];
}
export declare const ListStackCopiesResponse: MessageType<ListStackCopiesResponse>;
export declare function createListStackCopiesResponse(init?: Partial<ListStackCopiesResponse>): ListStackCopiesResponse;
export declare function readListStackCopiesResponse(reader: Reader, end: number): ListStackCopiesResponse;
export declare function writeListStackCopiesResponse(message: ListStackCopiesResponse, writer: Writer): Writer;

/** Each step is safe to repeat. */
export interface AdvanceStackCopyRequest {
  readonly stack: string;
  /** A later copy of that name is left alone. */
  readonly id: string;
  readonly step: AdvanceStackCopyRequestStep;
  /** For LOAD and LOADED: see `AdvanceRebuildRequest`. */
  readonly name: string;
  readonly execId: string;
  readonly formerExecId: string;
}
export declare const AdvanceStackCopyRequest: MessageType<AdvanceStackCopyRequest>;
export declare function createAdvanceStackCopyRequest(init?: Partial<AdvanceStackCopyRequest>): AdvanceStackCopyRequest;
export declare function readAdvanceStackCopyRequest(reader: Reader, end: number): AdvanceStackCopyRequest;
export declare function writeAdvanceStackCopyRequest(message: AdvanceStackCopyRequest, writer: Writer): Writer;

/** Stored as the payload of a Resource, from the moment at which the state is restored. */
export interface Rebuild {
  readonly phase: RebuildPhase;
  readonly isRehearsal: boolean;
  /** The target, and the backup of the state in it. */
  readonly url: string;
  readonly state: Backup | undefined;
  readonly startedAt: Timestamp | undefined;
  readonly finishedAt: Timestamp | undefined;
  readonly nodes: readonly FormerNode[];
  readonly volumes: readonly RebuildVolume[];
  /** The labels of the floating addresses. The cluster gets them back at the end. */
  readonly addressLabels: Readonly<Record<string, string>>;
  /** What the rebuild has done differently from the former swarm, as sentences. */
  readonly notes: readonly string[];
  /** The backups of volumes that the user has gone back behind. The next rebuild skips them, too. */
  readonly undoneBackupIds: readonly string[];
}
export declare const Rebuild: MessageType<Rebuild>;
export declare function createRebuild(init?: Partial<Rebuild>): Rebuild;
export declare function readRebuild(reader: Reader, end: number): Rebuild;
export declare function writeRebuild(message: Rebuild, writer: Writer): Writer;

/** A node of the lost swarm. */
export interface FormerNode {
  readonly id: string;
  readonly hostname: string;
  readonly address: string;
  readonly isManager: boolean;
  readonly labels: Readonly<Record<string, string>>;
  /** It was down when the state was saved. */
  readonly wasDown: boolean;
  /** The user's name for the machine that replaces it, and the id of that machine once it has joined. */
  readonly machine: string;
  readonly successorId: string;
}
export declare const FormerNode: MessageType<FormerNode>;
export declare function createFormerNode(init?: Partial<FormerNode>): FormerNode;
export declare function readFormerNode(reader: Reader, end: number): FormerNode;
export declare function writeFormerNode(message: FormerNode, writer: Writer): Writer;

/** Data that a replica had on a former node. */
export interface RebuildVolume {
  /** The path, for the folder of a bind mount. */
  readonly name: string;
  readonly nodeId: string;
  /** The same for volumes that must return together. */
  readonly group: number;
  readonly outcome: RebuildVolumeOutcome;
  readonly backup: Backup | undefined;
  /** Why it is LOST or LEFT. */
  readonly reason: string;
  readonly serviceNames: readonly string[];
  readonly stack: string;
  /** The node and the name that its last recovery has chosen. */
  readonly toNodeId: string;
  readonly toName: string;
  /** From `shoal.backup.load`, with the service or replica that runs it. Empty once it has run. */
  readonly loadCommand: string;
  readonly loadTask: string;
  /** Only the successor of its node can use it: its service is global, or its name has that node. */
  readonly isTied: boolean;
  /** Its name on a node with a fixed name. Two volumes with the same one need two machines. */
  readonly commonName: string;
  /** It is LEFT only because there are too few machines. */
  readonly isSurplus: boolean;
  /** The exec of its load command, from before its start. A repeated command asks for its result. */
  readonly loadExecId: string;
  /** Its newest backups that are missing or damaged, and newer than `backup`. Each has its `flaw`. */
  readonly passedOver: readonly Backup[];
  /** Its tasks give it the files of a carried path if it starts empty. */
  readonly getsFiles: boolean;
}
export declare const RebuildVolume: MessageType<RebuildVolume>;
export declare function createRebuildVolume(init?: Partial<RebuildVolume>): RebuildVolume;
export declare function readRebuildVolume(reader: Reader, end: number): RebuildVolume;
export declare function writeRebuildVolume(message: RebuildVolume, writer: Writer): Writer;

export interface GetRebuildRequest {
}
export declare const GetRebuildRequest: MessageType<GetRebuildRequest>;
export declare function createGetRebuildRequest(init?: Partial<GetRebuildRequest>): GetRebuildRequest;
export declare function readGetRebuildRequest(reader: Reader, end: number): GetRebuildRequest;
export declare function writeGetRebuildRequest(message: GetRebuildRequest, writer: Writer): Writer;

/** Each step is safe to repeat. */
export interface AdvanceRebuildRequest {
  readonly step: AdvanceRebuildRequestStep;
  /** For PLAN: machines by the name or id of a former node. For REPLACE: ids of nodes by machine. */
  readonly machines: Readonly<Record<string, string>>;
  /** For IMAGE, LOAD and LOADED. */
  readonly name: string;
  /** For PLAN: the names of volumes that the user goes on without. */
  readonly skippedVolumes: readonly string[];
  /** For START: volumes without a backup may start empty. */
  readonly allowsEmpty: boolean;
  /** For LOAD, which is refused unless the volume still has the former exec. Either may be empty. */
  readonly execId: string;
  readonly formerExecId: string;
}
export declare const AdvanceRebuildRequest: MessageType<AdvanceRebuildRequest>;
export declare function createAdvanceRebuildRequest(init?: Partial<AdvanceRebuildRequest>): AdvanceRebuildRequest;
export declare function readAdvanceRebuildRequest(reader: Reader, end: number): AdvanceRebuildRequest;
export declare function writeAdvanceRebuildRequest(message: AdvanceRebuildRequest, writer: Writer): Writer;

export interface RebuildStatus {
  readonly rebuild: Rebuild | undefined;
  /** The images that return from a target, with their digests. */
  readonly images: readonly string[];
  /** The recoveries that are open. */
  readonly operations: readonly VolumeOperationStatus[];
  /** The volumes whose load commands must run before the rebuild finishes. */
  readonly loads: readonly RebuildVolume[];
  /** What only a person can do, as sentences. */
  readonly nextSteps: readonly string[];
  /** The names of the volumes that are LEFT, and for which a task will wait. */
  readonly awaited: readonly string[];
}
export declare const RebuildStatus: MessageType<RebuildStatus>;
export declare function createRebuildStatus(init?: Partial<RebuildStatus>): RebuildStatus;
export declare function readRebuildStatus(reader: Reader, end: number): RebuildStatus;
export declare function writeRebuildStatus(message: RebuildStatus, writer: Writer): Writer;

/** One run of `stack deploy` or `rollback`, or of a pushed commit. Stored as the payload of a Resource. It gets its number before its first change. The revisions of the services that it changed have that number in their mark. */
export interface Deployment {
  readonly stack: string;
  /** 0 while it has changed nothing. */
  readonly number: number;
  /** The deployment to which a rollback returned. */
  readonly restored: number;
  readonly actor: string;
  readonly startedAt: Timestamp | undefined;
  /** The time of the client's last report. */
  readonly reportedAt: Timestamp | undefined;
  readonly commit: string;
  readonly message: string;
  readonly state: DeploymentState;
  readonly error: string;
  /** What it changes besides services, such as "update secret shop_key". */
  readonly changes: readonly string[];
  /** The names of the services that it removed, by id. Their revisions stay as long as this record. */
  readonly removed: Readonly<Record<string, string>>;
  /** Also names the log, which an automatic rollback shares. Empty for clients before 0.6.0. */
  readonly id: string;
  /** The place of a record without a number: the number before it, and its rank among such records. */
  readonly after: number;
  readonly rank: number;
  /** The last one that it has reached. */
  readonly phase: DeploymentPhase;
  readonly ending: DeploymentEnding;
  readonly author: string;
  /** Set if the leader deploys a commit of the stack's repository. */
  readonly push: Push | undefined;
  /** The digests of the images that it has built or chosen so far. They stay while it is under way. */
  readonly images: readonly string[];
  /** The names of the variables that the files have used, and that had a value. */
  readonly variables: readonly string[];
}
export declare const Deployment: MessageType<Deployment>;
export declare function createDeployment(init?: Partial<Deployment>): Deployment;
export declare function readDeployment(reader: Reader, end: number): Deployment;
export declare function writeDeployment(message: Deployment, writer: Writer): Writer;

export interface Push {
  /** The digest of each built image, by the digest of its sources. */
  readonly builds: Readonly<Record<string, string>>;
  /** Why it was refused. */
  readonly warnings: readonly PlanWarning[];
  /** The keys of the warnings that a user has accepted. */
  readonly accepted: readonly string[];
  /** How many commits in a row were superseded before this one. */
  readonly superseded: number;
  /** Whether the files have `pull_policy: always`. */
  readonly pulls: boolean;
  /** The names of the variables that the files have used, and that had a value. */
  readonly variables: readonly string[];
}
export declare const Push: MessageType<Push>;
export declare function createPush(init?: Partial<Push>): Push;
export declare function readPush(reader: Reader, end: number): Push;
export declare function writePush(message: Push, writer: Writer): Writer;

export interface PlanWarning {
  readonly key: string;
  readonly text: string;
}
export declare const PlanWarning: MessageType<PlanWarning>;
export declare function createPlanWarning(init?: Partial<PlanWarning>): PlanWarning;
export declare function readPlanWarning(reader: Reader, end: number): PlanWarning;
export declare function writePlanWarning(message: PlanWarning, writer: Writer): Writer;

/** Makes a record without a number. It keeps no other deployment waiting. */
export interface OpenDeploymentRequest {
  readonly stack: string;
  readonly commit: string;
  readonly message: string;
}
export declare const OpenDeploymentRequest: MessageType<OpenDeploymentRequest>;
export declare function createOpenDeploymentRequest(init?: Partial<OpenDeploymentRequest>): OpenDeploymentRequest;
export declare function readOpenDeploymentRequest(reader: Reader, end: number): OpenDeploymentRequest;
export declare function writeOpenDeploymentRequest(message: OpenDeploymentRequest, writer: Writer): Writer;

export interface OpenDeploymentResponse {
  readonly id: string;
}
export declare const OpenDeploymentResponse: MessageType<OpenDeploymentResponse>;
export declare function createOpenDeploymentResponse(init?: Partial<OpenDeploymentResponse>): OpenDeploymentResponse;
export declare function readOpenDeploymentResponse(reader: Reader, end: number): OpenDeploymentResponse;
export declare function writeOpenDeploymentResponse(message: OpenDeploymentResponse, writer: Writer): Writer;

/** Changes or ends a record without a number, and renews its lease. Empty fields stay as they are. Refused as `cancelled` if the record has ended. */
export interface UpdateDeploymentRequest {
  readonly stack: string;
  readonly id: string;
  readonly phase: DeploymentPhase;
  readonly state: DeploymentState;
  readonly error: string;
  readonly message: string;
  readonly author: string;
  readonly builds: Readonly<Record<string, string>>;
  readonly images: readonly string[];
}
export declare const UpdateDeploymentRequest: MessageType<UpdateDeploymentRequest>;
export declare function createUpdateDeploymentRequest(init?: Partial<UpdateDeploymentRequest>): UpdateDeploymentRequest;
export declare function readUpdateDeploymentRequest(reader: Reader, end: number): UpdateDeploymentRequest;
export declare function writeUpdateDeploymentRequest(message: UpdateDeploymentRequest, writer: Writer): Writer;

export interface UpdateDeploymentResponse {
}
export declare const UpdateDeploymentResponse: MessageType<UpdateDeploymentResponse>;
export declare function createUpdateDeploymentResponse(init?: Partial<UpdateDeploymentResponse>): UpdateDeploymentResponse;
export declare function readUpdateDeploymentResponse(reader: Reader, end: number): UpdateDeploymentResponse;
export declare function writeUpdateDeploymentResponse(message: UpdateDeploymentResponse, writer: Writer): Writer;

export interface CancelDeploymentRequest {
  readonly stack: string;
  /** Empty for all deployments of the stack that are under way. */
  readonly id: string;
}
export declare const CancelDeploymentRequest: MessageType<CancelDeploymentRequest>;
export declare function createCancelDeploymentRequest(init?: Partial<CancelDeploymentRequest>): CancelDeploymentRequest;
export declare function readCancelDeploymentRequest(reader: Reader, end: number): CancelDeploymentRequest;
export declare function writeCancelDeploymentRequest(message: CancelDeploymentRequest, writer: Writer): Writer;

export interface CancelDeploymentResponse {
  readonly deployments: readonly Deployment[];
}
export declare const CancelDeploymentResponse: MessageType<CancelDeploymentResponse>;
export declare function createCancelDeploymentResponse(init?: Partial<CancelDeploymentResponse>): CancelDeploymentResponse;
export declare function readCancelDeploymentResponse(reader: Reader, end: number): CancelDeploymentResponse;
export declare function writeCancelDeploymentResponse(message: CancelDeploymentResponse, writer: Writer): Writer;

export interface AppendDeploymentLogRequest {
  readonly stack: string;
  readonly id: string;
  /** Whole lines. */
  readonly text: string;
  /** The caller has sent this text before, without getting an answer. It is added only if the log lacks it after `offset`, which is that of the caller's last answer. */
  readonly isRepeat: boolean;
  readonly offset: number;
}
export declare const AppendDeploymentLogRequest: MessageType<AppendDeploymentLogRequest>;
export declare function createAppendDeploymentLogRequest(init?: Partial<AppendDeploymentLogRequest>): AppendDeploymentLogRequest;
export declare function readAppendDeploymentLogRequest(reader: Reader, end: number): AppendDeploymentLogRequest;
export declare function writeAppendDeploymentLogRequest(message: AppendDeploymentLogRequest, writer: Writer): Writer;

export interface AppendDeploymentLogResponse {
  /** The number of bytes that were written to the log. */
  readonly offset: number;
}
export declare const AppendDeploymentLogResponse: MessageType<AppendDeploymentLogResponse>;
export declare function createAppendDeploymentLogResponse(init?: Partial<AppendDeploymentLogResponse>): AppendDeploymentLogResponse;
export declare function readAppendDeploymentLogResponse(reader: Reader, end: number): AppendDeploymentLogResponse;
export declare function writeAppendDeploymentLogResponse(message: AppendDeploymentLogResponse, writer: Writer): Writer;

export interface GetDeploymentLogRequest {
  readonly stack: string;
  readonly id: string;
  /** That of the previous response. */
  readonly offset: number;
}
export declare const GetDeploymentLogRequest: MessageType<GetDeploymentLogRequest>;
export declare function createGetDeploymentLogRequest(init?: Partial<GetDeploymentLogRequest>): GetDeploymentLogRequest;
export declare function readGetDeploymentLogRequest(reader: Reader, end: number): GetDeploymentLogRequest;
export declare function writeGetDeploymentLogRequest(message: GetDeploymentLogRequest, writer: Writer): Writer;

export interface GetDeploymentLogResponse {
  readonly text: string;
  readonly offset: number;
  /** Whether the deployment, or its automatic rollback, is under way. */
  readonly isGrowing: boolean;
}
export declare const GetDeploymentLogResponse: MessageType<GetDeploymentLogResponse>;
export declare function createGetDeploymentLogResponse(init?: Partial<GetDeploymentLogResponse>): GetDeploymentLogResponse;
export declare function readGetDeploymentLogResponse(reader: Reader, end: number): GetDeploymentLogResponse;
export declare function writeGetDeploymentLogResponse(message: GetDeploymentLogResponse, writer: Writer): Writer;

/** Refused as `out-of-sequence` if the number is taken, or if another deployment runs and this is no rollback. */
export interface BeginDeploymentRequest {
  readonly stack: string;
  readonly number: number;
  readonly restored: number;
  readonly commit: string;
  readonly message: string;
  readonly changes: readonly string[];
  /** The record that gets the number; for an automatic rollback, that of the failed deployment. */
  readonly id: string;
  readonly variables: readonly string[];
}
export declare const BeginDeploymentRequest: MessageType<BeginDeploymentRequest>;
export declare function createBeginDeploymentRequest(init?: Partial<BeginDeploymentRequest>): BeginDeploymentRequest;
export declare function readBeginDeploymentRequest(reader: Reader, end: number): BeginDeploymentRequest;
export declare function writeBeginDeploymentRequest(message: BeginDeploymentRequest, writer: Writer): Writer;

export interface BeginDeploymentResponse {
}
export declare const BeginDeploymentResponse: MessageType<BeginDeploymentResponse>;
export declare function createBeginDeploymentResponse(init?: Partial<BeginDeploymentResponse>): BeginDeploymentResponse;
export declare function readBeginDeploymentResponse(reader: Reader, end: number): BeginDeploymentResponse;
export declare function writeBeginDeploymentResponse(message: BeginDeploymentResponse, writer: Writer): Writer;

/** Ends a deployment or, with RUNNING, renews its lease. Refused as `out-of-sequence` if it has ended. A renewal without an error is refused as `cancelled` if a user has asked for that. */
export interface ReportDeploymentRequest {
  readonly stack: string;
  readonly number: number;
  readonly state: DeploymentState;
  readonly error: string;
}
export declare const ReportDeploymentRequest: MessageType<ReportDeploymentRequest>;
export declare function createReportDeploymentRequest(init?: Partial<ReportDeploymentRequest>): ReportDeploymentRequest;
export declare function readReportDeploymentRequest(reader: Reader, end: number): ReportDeploymentRequest;
export declare function writeReportDeploymentRequest(message: ReportDeploymentRequest, writer: Writer): Writer;

export interface ReportDeploymentResponse {
}
export declare const ReportDeploymentResponse: MessageType<ReportDeploymentResponse>;
export declare function createReportDeploymentResponse(init?: Partial<ReportDeploymentResponse>): ReportDeploymentResponse;
export declare function readReportDeploymentResponse(reader: Reader, end: number): ReportDeploymentResponse;
export declare function writeReportDeploymentResponse(message: ReportDeploymentResponse, writer: Writer): Writer;

export interface ListDeploymentsRequest {
  readonly stack: string;
  readonly withTasks: boolean;
  /** A service that one of the deployments removed. */
  readonly removedServiceId: string;
  /** Also those without a number. */
  readonly all: boolean;
}
export declare const ListDeploymentsRequest: MessageType<ListDeploymentsRequest>;
export declare function createListDeploymentsRequest(init?: Partial<ListDeploymentsRequest>): ListDeploymentsRequest;
export declare function readListDeploymentsRequest(reader: Reader, end: number): ListDeploymentsRequest;
export declare function writeListDeploymentsRequest(message: ListDeploymentsRequest, writer: Writer): Writer;

export interface ListDeploymentsResponse {
  /** Oldest first. */
  readonly deployments: readonly Deployment[];
  /** The number of the deployment whose version a task runs, by the task's id. */
  readonly tasks: Readonly<Record<string, number>>;
  /** Those of the removed service. */
  readonly revisions: readonly ServiceRevision[];
}
export declare const ListDeploymentsResponse: MessageType<ListDeploymentsResponse>;
export declare function createListDeploymentsResponse(init?: Partial<ListDeploymentsResponse>): ListDeploymentsResponse;
export declare function readListDeploymentsResponse(reader: Reader, end: number): ListDeploymentsResponse;
export declare function writeListDeploymentsResponse(message: ListDeploymentsResponse, writer: Writer): Writer;

/** A spec that a service has had. Stored as the payload of a Resource. */
export interface ServiceRevision {
  /** Counts from 1 in each service. */
  readonly number: number;
  readonly cause: ServiceRevisionCause;
  /** Time and actor are absent if a version without history made the change. */
  readonly createdAt: Timestamp | undefined;
  readonly actor: string;
  /** Without registry credentials. Absent if it is too large to keep. */
  readonly spec: ServiceSpec | undefined;
  /** The `spec_version` that the service got with this revision. */
  readonly specVersion: number;
  /** The revision that a rollback restored; 0 if that is no longer kept. */
  readonly restored: number;
  /** The replicas before this revision. The revision that set them may have been dropped. */
  readonly previousReplicas: ReplicatedService | undefined;
  /** The names of the spec's networks by id, which outlive the networks here. */
  readonly networkNames: Readonly<Record<string, string>>;
  /** How far its rollout came. */
  readonly rollout: UpdateStatus | undefined;
  /** The rollout failed and was rolled back. `rollout.message` has the reason. */
  readonly hasFailed: boolean;
  /** The release that this revision started, without its preview token. */
  readonly release: ReleaseStatus | undefined;
  /** It was still waiting for a job when it was replaced, so it has never run. */
  readonly hasWaited: boolean;
  readonly mark: DeploymentMark | undefined;
  /** Stored when a user's change replaces the revision. Otherwise it follows from the other fields. */
  readonly outcome: ServiceRevisionOutcome;
}
export declare const ServiceRevision: MessageType<ServiceRevision>;
export declare function createServiceRevision(init?: Partial<ServiceRevision>): ServiceRevision;
export declare function readServiceRevision(reader: Reader, end: number): ServiceRevision;
export declare function writeServiceRevision(message: ServiceRevision, writer: Writer): Writer;

export interface ListServiceRevisionsRequest {
  readonly serviceId: string;
}
export declare const ListServiceRevisionsRequest: MessageType<ListServiceRevisionsRequest>;
export declare function createListServiceRevisionsRequest(init?: Partial<ListServiceRevisionsRequest>): ListServiceRevisionsRequest;
export declare function readListServiceRevisionsRequest(reader: Reader, end: number): ListServiceRevisionsRequest;
export declare function writeListServiceRevisionsRequest(message: ListServiceRevisionsRequest, writer: Writer): Writer;

export interface ListServiceRevisionsResponse {
  /** Oldest first. The last one is the current spec. */
  readonly revisions: readonly ServiceRevision[];
}
export declare const ListServiceRevisionsResponse: MessageType<ListServiceRevisionsResponse>;
export declare function createListServiceRevisionsResponse(init?: Partial<ListServiceRevisionsResponse>): ListServiceRevisionsResponse;
export declare function readListServiceRevisionsResponse(reader: Reader, end: number): ListServiceRevisionsResponse;
export declare function writeListServiceRevisionsResponse(message: ListServiceRevisionsResponse, writer: Writer): Writer;

/** Finds the spec that restores a revision. UpdateService then applies it, with all its checks. */
export interface GetRollbackSpecRequest {
  readonly serviceId: string;
  readonly revision: number;
  /** Keeps the current number of replicas. */
  readonly keepReplicas: boolean;
  /** Replaces removed secrets, configs and networks by those that have their names now. */
  readonly replaceMissing: boolean;
}
export declare const GetRollbackSpecRequest: MessageType<GetRollbackSpecRequest>;
export declare function createGetRollbackSpecRequest(init?: Partial<GetRollbackSpecRequest>): GetRollbackSpecRequest;
export declare function readGetRollbackSpecRequest(reader: Reader, end: number): GetRollbackSpecRequest;
export declare function writeGetRollbackSpecRequest(message: GetRollbackSpecRequest, writer: Writer): Writer;

export interface GetRollbackSpecResponse {
  readonly spec: ServiceSpec | undefined;
  /** The service has this spec already. */
  readonly isCurrent: boolean;
  /** The names of the networks in this spec and the current one, by id. */
  readonly networkNames: Readonly<Record<string, string>>;
}
export declare const GetRollbackSpecResponse: MessageType<GetRollbackSpecResponse>;
export declare function createGetRollbackSpecResponse(init?: Partial<GetRollbackSpecResponse>): GetRollbackSpecResponse;
export declare function readGetRollbackSpecResponse(reader: Reader, end: number): GetRollbackSpecResponse;
export declare function writeGetRollbackSpecResponse(message: GetRollbackSpecResponse, writer: Writer): Writer;

export interface GetServiceExplanationRequest {
  readonly serviceId: string;
}
export declare const GetServiceExplanationRequest: MessageType<GetServiceExplanationRequest>;
export declare function createGetServiceExplanationRequest(init?: Partial<GetServiceExplanationRequest>): GetServiceExplanationRequest;
export declare function readGetServiceExplanationRequest(reader: Reader, end: number): GetServiceExplanationRequest;
export declare function writeGetServiceExplanationRequest(message: GetServiceExplanationRequest, writer: Writer): Writer;

export interface GetServiceExplanationResponse {
  readonly summary: string;
  /** Those that need action come first. */
  readonly problems: readonly ServiceProblem[];
}
export declare const GetServiceExplanationResponse: MessageType<GetServiceExplanationResponse>;
export declare function createGetServiceExplanationResponse(init?: Partial<GetServiceExplanationResponse>): GetServiceExplanationResponse;
export declare function readGetServiceExplanationResponse(reader: Reader, end: number): GetServiceExplanationResponse;
export declare function writeGetServiceExplanationResponse(message: GetServiceExplanationResponse, writer: Writer): Writer;

/** One reason, with the tasks that it keeps from running. Lists are cut; the counts are complete. */
export interface ServiceProblem {
  readonly kind: string;
  readonly needsAction: boolean;
  readonly reason: string;
  readonly taskCount: number;
  readonly tasks: readonly ServiceProblemSubject[];
  readonly refusals: readonly ServiceProblemRefusal[];
  readonly hints: readonly ServiceProblemHint[];
}
export declare const ServiceProblem: MessageType<ServiceProblem>;
export declare function createServiceProblem(init?: Partial<ServiceProblem>): ServiceProblem;
export declare function readServiceProblem(reader: Reader, end: number): ServiceProblem;
export declare function writeServiceProblem(message: ServiceProblem, writer: Writer): Writer;

export interface ServiceProblemSubject {
  readonly id: string;
  readonly name: string;
  /** For a task, the name of its node. For a node, what it has instead of what is needed. */
  readonly detail: string;
}
export declare const ServiceProblemSubject: MessageType<ServiceProblemSubject>;
export declare function createServiceProblemSubject(init?: Partial<ServiceProblemSubject>): ServiceProblemSubject;
export declare function readServiceProblemSubject(reader: Reader, end: number): ServiceProblemSubject;
export declare function writeServiceProblemSubject(message: ServiceProblemSubject, writer: Writer): Writer;

/** A condition of the scheduler and the nodes that fail it. */
export interface ServiceProblemRefusal {
  readonly condition: string;
  readonly reason: string;
  readonly nodeCount: number;
  /** The number of nodes that fail no other condition. */
  readonly onlyCount: number;
  readonly nodes: readonly ServiceProblemSubject[];
}
export declare const ServiceProblemRefusal: MessageType<ServiceProblemRefusal>;
export declare function createServiceProblemRefusal(init?: Partial<ServiceProblemRefusal>): ServiceProblemRefusal;
export declare function readServiceProblemRefusal(reader: Reader, end: number): ServiceProblemRefusal;
export declare function writeServiceProblemRefusal(message: ServiceProblemRefusal, writer: Writer): Writer;

export interface ServiceProblemHint {
  readonly text: string;
  /** A command line for a POSIX shell; may be empty. */
  readonly command: string;
}
export declare const ServiceProblemHint: MessageType<ServiceProblemHint>;
export declare function createServiceProblemHint(init?: Partial<ServiceProblemHint>): ServiceProblemHint;
export declare function readServiceProblemHint(reader: Reader, end: number): ServiceProblemHint;
export declare function writeServiceProblemHint(message: ServiceProblemHint, writer: Writer): Writer;

/** What the store keeps about every object. */
export interface Meta {
  /** The version of the transaction that last changed the object. An update names the version that it was based on. */
  readonly version: Version | undefined;
  readonly createdAt: Timestamp | undefined;
  readonly updatedAt: Timestamp | undefined;
  /** Shoal only. The version of the transaction that created the object, which orders objects whatever the clocks said. 0 if a manager of version 0.2.0 or older wrote the object. */
  readonly createdVersion: number;
}
export declare const Meta: MessageType<Meta>;
export declare function createMeta(init?: Partial<Meta>): Meta;
export declare function readMeta(reader: Reader, end: number): Meta;
export declare function writeMeta(message: Meta, writer: Writer): Writer;

/** A machine in the cluster. */
export interface Node {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly spec: NodeSpec | undefined;
  /** As the node described itself at the start of its last session. */
  readonly description: NodeDescription | undefined;
  readonly status: NodeStatus | undefined;
  /** Filled in for responses; a stored value has no meaning. */
  readonly managerStatus: ManagerStatus | undefined;
  /** The older field for a single attachment. */
  readonly attachment: NetworkAttachment | undefined;
  readonly certificate: Certificate | undefined;
  /** The current role. It follows the desired role in the spec. */
  readonly role: NodeRole;
  /** The node's own addresses in the networks of its tasks. */
  readonly attachments: readonly NetworkAttachment[];
  /** The port for overlay traffic; 0 = the default. */
  readonly vxlanudpport: number;
  /** The address block (CIDR) of the node's gateway network. The leader's allocator assigns it. It stays the same as long as the node exists, and never overlaps another node's. */
  readonly gatewaySubnet: string;
  /** A small number from 1, unique in the cluster. Tunnel addresses and packet marks are derived from it. The leader's allocator assigns it; 0 until then. It never changes while the node exists. */
  readonly number: number;
  /** The addresses of other machines that have this node's certificate. The leader refuses them. */
  readonly cloneAddrs: readonly string[];
  /** The machine's networks as it joined, which its block must avoid. Empty after its first session. */
  readonly joinNetworks: readonly string[];
  /** Absent while the leader has nothing to say about the node. */
  readonly fitness: NodeFitness | undefined;
  /** Its machine answered the leader's probes while the node was ready. Only then does silence show that the machine is lost. Kept for nodes whose volumes may be recovered automatically. */
  readonly answersProbes: boolean;
  /** The swarm was restored from a backup with this node, which has had no session since. */
  readonly isFromBackup: boolean;
}
export declare const Node: MessageType<Node>;
export declare function createNode(init?: Partial<Node>): Node;
export declare function readNode(reader: Reader, end: number): Node;
export declare function writeNode(message: Node, writer: Writer): Writer;

/** How a node compares with the others. See `model/node/fitness.ts`. */
export interface NodeFitness {
  /** The codes of the lasting faults that another node does not have, the worst first. */
  readonly faults: readonly string[];
  /** With a fault of its links: some of the living nodes that it does not reach. */
  readonly silentPeerIds: readonly string[];
  /** With a fault of its ports: which of 80 and 443, and the chain of the firewall that drops them. */
  readonly ports: readonly number[];
  readonly chain: string;
  /** Lowers its priority for the floating address. 0 unless a fitter node can hold that. */
  readonly handicap: number;
  /** It must take the floating address from a less fit node, which may not know its handicap. */
  readonly isPreferred: boolean;
  /** Its `/.shoal/health` fails, because a fitter node serves the routes. */
  readonly failsHealth: boolean;
  /** It has held the floating address beside another node, and takes no part until VRRP reaches it. */
  readonly standsAside: boolean;
}
export declare const NodeFitness: MessageType<NodeFitness>;
export declare function createNodeFitness(init?: Partial<NodeFitness>): NodeFitness;
export declare function readNodeFitness(reader: Reader, end: number): NodeFitness;
export declare function writeNodeFitness(message: NodeFitness, writer: Writer): Writer;

/** A user's definition of identical tasks. */
export interface Service {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly spec: ServiceSpec | undefined;
  /** The addresses and ports that the allocator assigned. */
  readonly endpoint: Endpoint | undefined;
  /** The current or last update. Absent if the spec changed without replacing tasks. */
  readonly updateStatus: UpdateStatus | undefined;
  /** The spec that a rollback restores. */
  readonly previousSpec: ServiceSpec | undefined;
  /** The service is deleted once all its tasks are gone, and cannot be updated any more. */
  readonly pendingDelete: boolean;
  /** The revision of the spec. Tasks have the revision of the spec that they were created from. */
  readonly specVersion: Version | undefined;
  readonly previousSpecVersion: Version | undefined;
  readonly jobStatus: JobStatus | undefined;
  /** Shoal only. Set once the service's dependencies were met. Until then its tasks do not start. */
  readonly dependenciesMet: DependenciesMet | undefined;
  /** Shoal only. Set while the service is autoscaled. */
  readonly autoscale: AutoscaleStatus | undefined;
  /** Shoal only. Set once the service has been rebalanced. */
  readonly rebalance: RebalanceStatus | undefined;
  /** Shoal only. The service still runs in the Docker Swarm that is being taken over. It keeps its addresses and ports, but has no live task and is in no table of a network. */
  readonly runsInDocker: boolean;
  /** Shoal only. The slots that had volumes in Docker. New replicas get these numbers first. */
  readonly dockerSlots: readonly number[];
  /** Shoal only. The tasks that have ended in Docker and are not restarted, unless the service is a job. The hold keeps them, so that their slots do not run again. */
  readonly dockerTaskIds: readonly string[];
  /** Shoal only. Set once an update of the service has been a release. */
  readonly release: ReleaseStatus | undefined;
  /** Shoal only. Set while the service follows the tag of its image. */
  readonly follow: FollowStatus | undefined;
  /** Shoal only. The actor that created the service, for the first revision of its history. */
  readonly creator: string;
  /** Shoal only. Set while `spec` waits for a job to complete. New tasks get this revision until then. */
  readonly earlierRevision: EarlierRevision | undefined;
  /** Shoal only. The deployment that created the service, for the first revision of its history. */
  readonly creationMark: DeploymentMark | undefined;
  /** Shoal only. Set once a task has passed the service's primary check. */
  readonly primary: PrimaryStatus | undefined;
  /** Shoal only. Equals `spec_version` if the last update has repeated the spec, and so has kept `previous_spec`. Docker's clients then get `spec` as the previous one. */
  readonly repeatedSpecVersion: Version | undefined;
  /** Shoal only. What clients that cannot ask their user have recently taken from the service. */
  readonly unaskedLosses: readonly UnaskedLoss[];
  /** Shoal only. Set until an update has ended, if it may go back although it names no failure action. */
  readonly wayBack: WayBack | undefined;
  /** Shoal only. Set while the requests of routes may need the service. */
  readonly upstream: UpstreamStatus | undefined;
  /** Shoal only. The `StackCopy` that owns it. */
  readonly copyId: string;
  /** Shoal only. It has no tasks, because its copy has yet to restore the volumes. */
  readonly awaitsData: boolean;
  /** Shoal only. `Task.kept_hostname` is derived from it. Empty for a service from Docker or from before level 8, whose hostnames are the ids of its containers. */
  readonly hostnameSeed: string;
}
export declare const Service: MessageType<Service>;
export declare function createService(init?: Partial<Service>): Service;
export declare function readService(reader: Reader, end: number): Service;
export declare function writeService(message: Service, writer: Writer): Writer;

/** Shoal only. What tells whether a service's previous spec still suits its data. */
export interface WayBack {
  /** The version of the store since which tasks of that spec have run. It has met no later migration. */
  readonly sinceVersion: number;
  /** A task of a later spec has been ready with data. */
  readonly hasNewData: boolean;
}
export declare const WayBack: MessageType<WayBack>;
export declare function createWayBack(init?: Partial<WayBack>): WayBack;
export declare function readWayBack(reader: Reader, end: number): WayBack;
export declare function writeWayBack(message: WayBack, writer: Writer): Writer;

/** Shoal only. See `model/edge/upstreams.ts`. */
export interface UpstreamStatus {
  /** The names of the routed services that depend on this one. */
  readonly fronts: readonly string[];
  /** These two describe the newest task that has reported its listeners. */
  readonly listeners: readonly string[];
  readonly hasAnonymousVolumes: boolean;
  /** It depends on no other service, except on jobs. */
  readonly isLast: boolean;
  /** A task of a front, or of another service behind it, has connected to one of the listeners. */
  readonly isCalled: boolean;
}
export declare const UpstreamStatus: MessageType<UpstreamStatus>;
export declare function createUpstreamStatus(init?: Partial<UpstreamStatus>): UpstreamStatus;
export declare function readUpstreamStatus(reader: Reader, end: number): UpstreamStatus;
export declare function writeUpstreamStatus(message: UpstreamStatus, writer: Writer): Writer;

/** Either a mount with data, or the label of a route's protection with its former value. */
export interface UnaskedLoss {
  readonly at: Timestamp | undefined;
  readonly actor: string;
  readonly mount: Mount | undefined;
  readonly label: string;
  readonly value: string;
  /** An automatic rollback has taken it, and not an update through Docker's API. */
  readonly isAutomatic: boolean;
}
export declare const UnaskedLoss: MessageType<UnaskedLoss>;
export declare function createUnaskedLoss(init?: Partial<UnaskedLoss>): UnaskedLoss;
export declare function readUnaskedLoss(reader: Reader, end: number): UnaskedLoss;
export declare function writeUnaskedLoss(message: UnaskedLoss, writer: Writer): Writer;

/** Shoal only. The task to which the address of a service leads. */
export interface PrimaryStatus {
  /** It keeps its connections until another task takes its place here. */
  readonly taskId: string;
  readonly nodeId: string;
  /** The task fails the check, stops or has ended. No task gets new connections. */
  readonly isVacant: boolean;
  /** The other tasks that pass the check. */
  readonly rivalIds: readonly string[];
  /** The previous primary, as long as its node has not reported on it since the change. */
  readonly unheardId: string;
  /** The tasks that have run as replicas. If one of them begins to pass the check, it was promoted. */
  readonly standbyIds: readonly string[];
  /** The slot of the task, or the id of its node in a global service. */
  readonly replica: string;
  /** The same for members that may claim the role without an election: they have lost it, or have passed beside the primary, and have not been standbys since. */
  readonly formerReplicas: readonly string[];
}
export declare const PrimaryStatus: MessageType<PrimaryStatus>;
export declare function createPrimaryStatus(init?: Partial<PrimaryStatus>): PrimaryStatus;
export declare function readPrimaryStatus(reader: Reader, end: number): PrimaryStatus;
export declare function writePrimaryStatus(message: PrimaryStatus, writer: Writer): Writer;

/** The revision that ran before an update. */
export interface EarlierRevision {
  readonly spec: ServiceSpec | undefined;
  readonly specVersion: Version | undefined;
  /** Its number in the history; 0 if that is no longer kept. */
  readonly number: number;
}
export declare const EarlierRevision: MessageType<EarlierRevision>;
export declare function createEarlierRevision(init?: Partial<EarlierRevision>): EarlierRevision;
export declare function readEarlierRevision(reader: Reader, end: number): EarlierRevision;
export declare function writeEarlierRevision(message: EarlierRevision, writer: Writer): Writer;

/** Shoal only. Names the run of `shoal stack deploy` or `rollback` that made a revision. It is not part of the spec. */
export interface DeploymentMark {
  /** Counts from 1 in each stack. */
  readonly number: number;
  /** The deployment to which a rollback returned. */
  readonly restored: number;
  /** Services that the deployment removes, for clients that read no `Deployment`. */
  readonly removed: readonly string[];
}
export declare const DeploymentMark: MessageType<DeploymentMark>;
export declare function createDeploymentMark(init?: Partial<DeploymentMark>): DeploymentMark;
export declare function readDeploymentMark(reader: Reader, end: number): DeploymentMark;
export declare function writeDeploymentMark(message: DeploymentMark, writer: Writer): Writer;

/** Shoal only. See the label `shoal.depends-on`. */
export interface DependenciesMet {
  readonly at: Timestamp | undefined;
  /** The run of a job that this counts for: the next run waits again. */
  readonly jobIteration: Version | undefined;
}
export declare const DependenciesMet: MessageType<DependenciesMet>;
export declare function createDependenciesMet(init?: Partial<DependenciesMet>): DependenciesMet;
export declare function readDependenciesMet(reader: Reader, end: number): DependenciesMet;
export declare function writeDependenciesMet(message: DependenciesMet, writer: Writer): Writer;

/** The addresses and published ports of a service or task. */
export interface Endpoint {
  /** The spec that this was allocated for. If the service needs another one, allocate again. */
  readonly spec: EndpointSpec | undefined;
  /** Includes the port numbers that the cluster chose. */
  readonly ports: readonly PortConfig[];
  readonly virtualIps: readonly EndpointVirtualIP[];
}
export declare const Endpoint: MessageType<Endpoint>;
export declare function createEndpoint(init?: Partial<Endpoint>): Endpoint;
export declare function readEndpoint(reader: Reader, end: number): Endpoint;
export declare function writeEndpoint(message: Endpoint, writer: Writer): Writer;

/** The address of a service in one network. */
export interface EndpointVirtualIP {
  readonly networkId: string;
  /** In CIDR form, with the prefix length of the subnet. */
  readonly addr: string;
}
export declare const EndpointVirtualIP: MessageType<EndpointVirtualIP>;
export declare function createEndpointVirtualIP(init?: Partial<EndpointVirtualIP>): EndpointVirtualIP;
export declare function readEndpointVirtualIP(reader: Reader, end: number): EndpointVirtualIP;
export declare function writeEndpointVirtualIP(message: EndpointVirtualIP, writer: Writer): Writer;

/** One run of a container or similar, assigned to at most one node. A restart creates a new task. */
export interface Task {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly spec: TaskSpec | undefined;
  readonly serviceId: string;
  /** The replica that the task belongs to, from 1; 0 for tasks of global services. */
  readonly slot: number;
  /** Empty until the task is assigned to a node; never changes afterwards. */
  readonly nodeId: string;
  /** The task's own name, if it has one. Usually the name consists of service, slot and id. */
  readonly annotations: Annotations | undefined;
  /** The service's name and labels when the task was created. */
  readonly serviceAnnotations: Annotations | undefined;
  readonly status: TaskStatus | undefined;
  /** The state that the task should reach. As its node sees it, it only moves forward. */
  readonly desiredState: TaskState;
  /** The task's networks, with the addresses that the allocator assigned. */
  readonly networks: readonly NetworkAttachment[];
  /** The service's endpoint when the allocator assigned the task's addresses. */
  readonly endpoint: Endpoint | undefined;
  /** From the spec or, if it has none, the cluster's default. */
  readonly logDriver: Driver | undefined;
  readonly specVersion: Version | undefined;
  /** The node's generic resources that are reserved for this task. */
  readonly assignedGenericResources: readonly GenericResource[];
  /** The run of the job that the task belongs to. */
  readonly jobIteration: Version | undefined;
  /** The cluster volumes that the scheduler chose for its mounts. */
  readonly volumes: readonly VolumeAttachment[];
  /** Shoal only. Set with the assignment if the spec asks for host access and the cluster's policy allows it. A node rejects such a task without it. */
  readonly hostAccessAllowed: boolean;
  /** Shoal only. The task was retired while its node was down, and the node has not been told. The leader may resume the task when the node returns. */
  readonly isLost: boolean;
  /** Shoal only. Set with the assignment if the task mounts named volumes. */
  readonly localVolumes: TaskVolumes | undefined;
  /** Shoal only. Set if an update monitors the task: its node reports once more when the task has run for this long. */
  readonly monitor: Duration | undefined;
  /** Shoal only. A task with or behind routes, and without a health check, is STARTING for this long after it has begun to listen. */
  readonly probation: Duration | undefined;
  /** Shoal only. Why the task must leave its node, which no longer meets its constraints or reservations. The API shows such a task as rejected once it has been shut down. */
  readonly eviction: string;
  /** Shoal only. The ports on which the task serves routes, by `HOST` or `HOST/PATH`. */
  readonly routePorts: Readonly<Record<string, number>>;
  /** Shoal only. Set once the task's node is drained and the task waits for its replacement. */
  readonly departure: TaskDeparture | undefined;
  /** Shoal only. The id of the `VolumeOperation` that needs the task's volumes to rest, or `switchover`. The task is replaced, whatever its restart policy says. */
  readonly stoppedFor: string;
  /** Shoal only. Set if a stop-first update prepares the task while the old one still runs. */
  readonly replacement: TaskReplacement | undefined;
  /** Shoal only. Unless it is NONE, an update passes the task while that has no place. */
  readonly vacancy: TaskVacancy;
  /** Shoal only. Set with the assignment in a rehearsal or a copy. The container reaches only its overlays. */
  readonly isIsolated: boolean;
  /** Shoal only. Set if the requests of routes may need the task. Its node then reports its listeners. */
  readonly upstream: TaskUpstream | undefined;
  /** Shoal only. The `StackCopy` that owns it. */
  readonly copyId: string;
  /** Shoal only. Set with the assignment if the container must get its own user namespace. */
  readonly hasOwnUserns: boolean;
  /** Shoal only. Set if the task restarts a replica with anonymous volumes. It gets them on their node. */
  readonly inheritance: AnonymousVolumes | undefined;
  /** Shoal only. Set with the assignment: the default hostname if the container has data. */
  readonly keptHostname: string;
  /** Shoal only. Set with the assignment: the CDI names of the GPUs for its counts and reservations. */
  readonly assignedGpus: readonly string[];
}
export declare const Task: MessageType<Task>;
export declare function createTask(init?: Partial<Task>): Task;
export declare function readTask(reader: Reader, end: number): Task;
export declare function writeTask(message: Task, writer: Writer): Writer;

export interface TaskUpstream {
  /** What earlier tasks listened on. The task is STARTING until it does, too. */
  readonly awaitedListeners: readonly string[];
}
export declare const TaskUpstream: MessageType<TaskUpstream>;
export declare function createTaskUpstream(init?: Partial<TaskUpstream>): TaskUpstream;
export declare function readTaskUpstream(reader: Reader, end: number): TaskUpstream;
export declare function writeTaskUpstream(message: TaskUpstream, writer: Writer): Writer;

/** The task does not start while the old one is wanted, so both may have the same room on a node. */
export interface TaskReplacement {
  readonly oldTaskId: string;
  /** When the old task was told to stop. */
  readonly handedOverAt: Timestamp | undefined;
}
export declare const TaskReplacement: MessageType<TaskReplacement>;
export declare function createTaskReplacement(init?: Partial<TaskReplacement>): TaskReplacement;
export declare function readTaskReplacement(reader: Reader, end: number): TaskReplacement;
export declare function writeTaskReplacement(message: TaskReplacement, writer: Writer): Writer;

/** How far a running task is in leaving its drained node. */
export interface TaskDeparture {
  readonly beganAt: Timestamp | undefined;
  /** The task that is to take over. While both are wanted, it does not count as a task of the slot for restarts, scaling, updates and releases. */
  readonly successorId: string;
  /** When the task was told to stop in favour of that one. */
  readonly handedOverAt: Timestamp | undefined;
  /** What holds up the departure now. */
  readonly problem: string;
  /** Whether that problem lasts until a user changes something. */
  readonly isStuck: boolean;
}
export declare const TaskDeparture: MessageType<TaskDeparture>;
export declare function createTaskDeparture(init?: Partial<TaskDeparture>): TaskDeparture;
export declare function readTaskDeparture(reader: Reader, end: number): TaskDeparture;
export declare function writeTaskDeparture(message: TaskDeparture, writer: Writer): Writer;

/** A connection to a network, with addresses. */
export interface NetworkAttachment {
  /** A copy of the network, so that an agent needs no other data. */
  readonly network: Network | undefined;
  /** In CIDR form. */
  readonly addresses: readonly string[];
  readonly aliases: readonly string[];
  readonly driverAttachmentOpts: Readonly<Record<string, string>>;
}
export declare const NetworkAttachment: MessageType<NetworkAttachment>;
export declare function createNetworkAttachment(init?: Partial<NetworkAttachment>): NetworkAttachment;
export declare function readNetworkAttachment(reader: Reader, end: number): NetworkAttachment;
export declare function writeNetworkAttachment(message: NetworkAttachment, writer: Writer): Writer;

/** A cluster-wide network. */
export interface Network {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly spec: NetworkSpec | undefined;
  /** Settings of the driver after allocation, such as the VNI. */
  readonly driverState: Driver | undefined;
  /** As allocated, including the subnets that the cluster chose. */
  readonly ipam: IPAMOptions | undefined;
  /** The network is deleted once nothing is attached to it any more. */
  readonly pendingDelete: boolean;
  readonly extra: Any | undefined;
  /** Shoal only. The `StackCopy` that owns it. */
  readonly copyId: string;
}
export declare const Network: MessageType<Network>;
export declare function createNetwork(init?: Partial<Network>): Network;
export declare function readNetwork(reader: Reader, end: number): Network;
export declare function writeNetwork(message: Network, writer: Writer): Writer;

/** Settings and secrets of the whole cluster. The only object is named `default`. */
export interface Cluster {
  /** Also the organization in all certificates of the cluster. */
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly spec: ClusterSpec | undefined;
  readonly rootCa: RootCA | undefined;
  /** Keys for the traffic of encrypted overlay networks. */
  readonly networkBootstrapKeys: readonly EncryptionKey[];
  /** The highest Lamport time of these keys so far. */
  readonly encryptionKeyLamportClock: number;
  /** Removed nodes, by the common name of their certificate, which is refused until it expires. */
  readonly blacklistedCertificates: Readonly<Record<string, BlacklistedCertificate>>;
  /** Open the disks of locked managers. Never in a response. */
  readonly unlockKeys: readonly EncryptionKey[];
  readonly fips: boolean;
  /** The address pools for the subnets of networks, in CIDR form. */
  readonly defaultAddressPool: readonly string[];
  /** The prefix length of these subnets. */
  readonly subnetSize: number;
  /** 0 = the default. */
  readonly vxlanudpport: number;
  /** Shoal only. The longer heartbeat period of an earlier setting, while nodes may still use it. */
  readonly formerHeartbeatPeriod: Duration | undefined;
  /** Shoal only. Whether paths over public addresses are encrypted unless `shoal.public-traffic` says otherwise. False while that could cut the traffic of a swarm that an older version has made. */
  readonly encryptsPublicTraffic: boolean;
  /** Shoal only. The services that could not have user namespaces when those became the default. */
  readonly hostUsernsServiceIds: readonly string[];
  /** Shoal only. The last requests to erase logs, oldest first, for nodes that were away. */
  readonly logErasures: readonly LogErasure[];
}
export declare const Cluster: MessageType<Cluster>;
export declare function createCluster(init?: Partial<Cluster>): Cluster;
export declare function readCluster(reader: Reader, end: number): Cluster;
export declare function writeCluster(message: Cluster, writer: Writer): Writer;

/** Shoal only. Each node erases the logs of all services that have had this name or id, once. */
export interface LogErasure {
  /** Random. */
  readonly id: string;
  readonly service: string;
  readonly requestedAtMs: number;
  /** The id of the service that had the name then, for a node that has lost that name. */
  readonly serviceId: string;
}
export declare const LogErasure: MessageType<LogErasure>;
export declare function createLogErasure(init?: Partial<LogErasure>): LogErasure;
export declare function readLogErasure(reader: Reader, end: number): LogErasure;
export declare function writeLogErasure(message: LogErasure, writer: Writer): Writer;

/** A secret in the store. */
export interface Secret {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly spec: SecretSpec | undefined;
  /** Created by the cluster for itself, and never in a response. */
  readonly internal: boolean;
  /** Shoal only. The `StackCopy` that owns it. */
  readonly copyId: string;
}
export declare const Secret: MessageType<Secret>;
export declare function createSecret(init?: Partial<Secret>): Secret;
export declare function readSecret(reader: Reader, end: number): Secret;
export declare function writeSecret(message: Secret, writer: Writer): Writer;

/** A config in the store. */
export interface Config {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly spec: ConfigSpec | undefined;
  /** Shoal only. The `StackCopy` that owns it. */
  readonly copyId: string;
}
export declare const Config: MessageType<Config>;
export declare function createConfig(init?: Partial<Config>): Config;
export declare function readConfig(reader: Reader, end: number): Config;
export declare function writeConfig(message: Config, writer: Writer): Writer;

/** An object of a kind that an extension defines. */
export interface Resource {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly annotations: Annotations | undefined;
  /** The name of the extension. */
  readonly kind: string;
  readonly payload: Any | undefined;
}
export declare const Resource: MessageType<Resource>;
export declare function createResource(init?: Partial<Resource>): Resource;
export declare function readResource(reader: Reader, end: number): Resource;
export declare function writeResource(message: Resource, writer: Writer): Writer;

/** Defines a kind of object for use by other software. */
export interface Extension {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly annotations: Annotations | undefined;
  readonly description: string;
}
export declare const Extension: MessageType<Extension>;
export declare function createExtension(init?: Partial<Extension>): Extension;
export declare function readExtension(reader: Reader, end: number): Extension;
export declare function writeExtension(message: Extension, writer: Writer): Writer;

/** A volume of the whole cluster, provided by a CSI plugin. */
export interface Volume {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly spec: VolumeSpec | undefined;
  /** The nodes on which the volume is available, or will be, or is about to be removed. */
  readonly publishStatus: readonly VolumePublishStatus[];
  /** The plugin's response; absent until it has created the volume. */
  readonly volumeInfo: VolumeInfo | undefined;
  /** The volume is deleted once it is no longer on any node. */
  readonly pendingDelete: boolean;
}
export declare const Volume: MessageType<Volume>;
export declare function createVolume(init?: Partial<Volume>): Volume;
export declare function readVolume(reader: Reader, end: number): Volume;
export declare function writeVolume(message: Volume, writer: Writer): Writer;

/** The cluster's settings, which operators can change. */
export interface ClusterSpec {
  readonly annotations: Annotations | undefined;
  /** From the time before join tokens; not used. */
  readonly acceptancePolicy: AcceptancePolicy | undefined;
  readonly orchestration: OrchestrationConfig | undefined;
  readonly raft: RaftConfig | undefined;
  readonly dispatcher: DispatcherConfig | undefined;
  readonly caConfig: CAConfig | undefined;
  readonly taskDefaults: TaskDefaults | undefined;
  readonly encryptionConfig: EncryptionConfig | undefined;
}
export declare const ClusterSpec: MessageType<ClusterSpec>;
export declare function createClusterSpec(init?: Partial<ClusterSpec>): ClusterSpec;
export declare function readClusterSpec(reader: Reader, end: number): ClusterSpec;
export declare function writeClusterSpec(message: ClusterSpec, writer: Writer): Writer;

/** One object that a node needs. */
export interface Assignment {
  readonly task: Task | undefined;
  readonly secret: Secret | undefined;
  readonly config: Config | undefined;
  readonly volume: VolumeAssignment | undefined;
}
export declare const Assignment: MessageType<Assignment>;
export declare function createAssignment(init?: Partial<Assignment>): Assignment;
export declare function readAssignment(reader: Reader, end: number): Assignment;
export declare function writeAssignment(message: Assignment, writer: Writer): Writer;

/** A change of the objects that a node needs. */
export interface AssignmentChange {
  readonly assignment: Assignment | undefined;
  readonly action: AssignmentChangeAssignmentAction;
}
export declare const AssignmentChange: MessageType<AssignmentChange>;
export declare function createAssignmentChange(init?: Partial<AssignmentChange>): AssignmentChange;
export declare function readAssignmentChange(reader: Reader, end: number): AssignmentChange;
export declare function writeAssignmentChange(message: AssignmentChange, writer: Writer): Writer;

/** The state of a node, as observed by the managers. */
export interface NodeStatus {
  readonly state: NodeStatusState;
  /** The reason for this state, or features that the node lacks. */
  readonly message: string;
  /** The address from which the node reaches the managers, without port. */
  readonly addr: string;
  /** Set while the node's daemon restarts; the node keeps its tasks for this time. A new leader counts from its own start, because the clocks of managers may differ. */
  readonly returnWithin: Duration | undefined;
  /** Set if the node is down because its machine shuts down. From then on, its containers have their grace period to stop. */
  readonly shutdownAt: Timestamp | undefined;
  /** Set if the leader has refused the node because its version is too old. Its containers still run, so it stays DISCONNECTED until it registers or is removed. */
  readonly isRefused: boolean;
}
export declare const NodeStatus: MessageType<NodeStatus>;
export declare function createNodeStatus(init?: Partial<NodeStatus>): NodeStatus;
export declare function readNodeStatus(reader: Reader, end: number): NodeStatus;
export declare function writeNodeStatus(message: NodeStatus, writer: Writer): Writer;

/** The progress of an update or rollback. */
export interface UpdateStatus {
  readonly state: UpdateStatusUpdateState;
  readonly startedAt: Timestamp | undefined;
  readonly completedAt: Timestamp | undefined;
  readonly message: string;
  /** Shoal only. The version of the transaction that completed the update or rollback; else 0. */
  readonly completedVersion: number;
  /** Shoal only. What `message` is made of. Absent if it is only a summary, or if a version up to 0.4.0 has written the service. */
  readonly reason: UpdateReason | undefined;
}
export declare const UpdateStatus: MessageType<UpdateStatus>;
export declare function createUpdateStatus(init?: Partial<UpdateStatus>): UpdateStatus;
export declare function readUpdateStatus(reader: Reader, end: number): UpdateStatus;
export declare function writeUpdateStatus(message: UpdateStatus, writer: Writer): Writer;

/** Shoal only. Why an update waits or has failed. */
export interface UpdateReason {
  /** For people: the state and its cause. */
  readonly summary: string;
  /** The task whose failure has paused the update or rolled it back. */
  readonly failedTaskId: string;
  /** The update has given up start-first for some of its tasks. */
  readonly hasStoppedFirst: boolean;
  /** For people: what the update waits for; empty if nothing. */
  readonly wait: string;
  /** Set with `wait`: the code of a TaskReason if it waits for a service, "member-missing" or "place-awaited" if it waits for a replica without a place, else "other". */
  readonly waitCode: string;
}
export declare const UpdateReason: MessageType<UpdateReason>;
export declare function createUpdateReason(init?: Partial<UpdateReason>): UpdateReason;
export declare function readUpdateReason(reader: Reader, end: number): UpdateReason;
export declare function writeUpdateReason(message: UpdateReason, writer: Writer): Writer;

/** The admission rules from before join tokens. Not used. */
export interface AcceptancePolicy {
  readonly policies: readonly AcceptancePolicyRoleAdmissionPolicy[];
}
export declare const AcceptancePolicy: MessageType<AcceptancePolicy>;
export declare function createAcceptancePolicy(init?: Partial<AcceptancePolicy>): AcceptancePolicy;
export declare function readAcceptancePolicy(reader: Reader, end: number): AcceptancePolicy;
export declare function writeAcceptancePolicy(message: AcceptancePolicy, writer: Writer): Writer;

/** The policy for one role. */
export interface AcceptancePolicyRoleAdmissionPolicy {
  readonly role: NodeRole;
  readonly autoaccept: boolean;
  readonly secret: AcceptancePolicyRoleAdmissionPolicySecret | undefined;
}
export declare const AcceptancePolicyRoleAdmissionPolicy: MessageType<AcceptancePolicyRoleAdmissionPolicy>;
export declare function createAcceptancePolicyRoleAdmissionPolicy(init?: Partial<AcceptancePolicyRoleAdmissionPolicy>): AcceptancePolicyRoleAdmissionPolicy;
export declare function readAcceptancePolicyRoleAdmissionPolicy(reader: Reader, end: number): AcceptancePolicyRoleAdmissionPolicy;
export declare function writeAcceptancePolicyRoleAdmissionPolicy(message: AcceptancePolicyRoleAdmissionPolicy, writer: Writer): Writer;

/** A password that a node had to present. */
export interface AcceptancePolicyRoleAdmissionPolicySecret {
  readonly data: Uint8Array;
  readonly alg: string;
}
export declare const AcceptancePolicyRoleAdmissionPolicySecret: MessageType<AcceptancePolicyRoleAdmissionPolicySecret>;
export declare function createAcceptancePolicyRoleAdmissionPolicySecret(init?: Partial<AcceptancePolicyRoleAdmissionPolicySecret>): AcceptancePolicyRoleAdmissionPolicySecret;
export declare function readAcceptancePolicyRoleAdmissionPolicySecret(reader: Reader, end: number): AcceptancePolicyRoleAdmissionPolicySecret;
export declare function writeAcceptancePolicyRoleAdmissionPolicySecret(message: AcceptancePolicyRoleAdmissionPolicySecret, writer: Writer): Writer;

/** How certificates are issued. */
export interface CAConfig {
  /** The lifetime of node certificates. They are renewed well before its end. */
  readonly nodeCertExpiry: Duration | undefined;
  readonly externalCas: readonly ExternalCA[];
  /** The desired root, PEM; empty = keep the current one. */
  readonly signingCaCert: Uint8Array;
  /** The key of the desired root, PEM. Never in a response. */
  readonly signingCaKey: Uint8Array;
  /** Increase this number to replace the root, even without other changes. */
  readonly forceRotate: number;
}
export declare const CAConfig: MessageType<CAConfig>;
export declare function createCAConfig(init?: Partial<CAConfig>): CAConfig;
export declare function readCAConfig(reader: Reader, end: number): CAConfig;
export declare function writeCAConfig(message: CAConfig, writer: Writer): Writer;

/** Settings of the orchestrators. */
export interface OrchestrationConfig {
  /** How many ended tasks to keep per slot, or per node for global services. Negative = all. */
  readonly taskHistoryRetentionLimit: number;
}
export declare const OrchestrationConfig: MessageType<OrchestrationConfig>;
export declare function createOrchestrationConfig(init?: Partial<OrchestrationConfig>): OrchestrationConfig;
export declare function readOrchestrationConfig(reader: Reader, end: number): OrchestrationConfig;
export declare function writeOrchestrationConfig(message: OrchestrationConfig, writer: Writer): Writer;

/** Defaults for tasks whose spec does not set them. */
export interface TaskDefaults {
  readonly logDriver: Driver | undefined;
}
export declare const TaskDefaults: MessageType<TaskDefaults>;
export declare function createTaskDefaults(init?: Partial<TaskDefaults>): TaskDefaults;
export declare function readTaskDefaults(reader: Reader, end: number): TaskDefaults;
export declare function writeTaskDefaults(message: TaskDefaults, writer: Writer): Writer;

/** Settings for the sessions of nodes. */
export interface DispatcherConfig {
  /** The longest time between two heartbeats. */
  readonly heartbeatPeriod: Duration | undefined;
  /** Shoal only. Set by versions that obey the period. Without it, 5 s is the default that earlier versions stored, not a user's choice. */
  readonly isObeyed: boolean;
}
export declare const DispatcherConfig: MessageType<DispatcherConfig>;
export declare function createDispatcherConfig(init?: Partial<DispatcherConfig>): DispatcherConfig;
export declare function readDispatcherConfig(reader: Reader, end: number): DispatcherConfig;
export declare function writeDispatcherConfig(message: DispatcherConfig, writer: Writer): Writer;

/** Settings of Raft. Managers define the length of a tick. */
export interface RaftConfig {
  /** Number of log entries between two snapshots. */
  readonly snapshotInterval: number;
  readonly keepOldSnapshots: number;
  /** Number of log entries kept after a snapshot, so that slow followers do not need the snapshot. */
  readonly logEntriesForSlowFollowers: number;
  readonly heartbeatTick: number;
  readonly electionTick: number;
}
export declare const RaftConfig: MessageType<RaftConfig>;
export declare function createRaftConfig(init?: Partial<RaftConfig>): RaftConfig;
export declare function readRaftConfig(reader: Reader, end: number): RaftConfig;
export declare function writeRaftConfig(message: RaftConfig, writer: Writer): Writer;

/** Encryption of the managers' disks. */
export interface EncryptionConfig {
  /** Whether a restarted manager waits for the unlock key. */
  readonly autoLockManagers: boolean;
}
export declare const EncryptionConfig: MessageType<EncryptionConfig>;
export declare function createEncryptionConfig(init?: Partial<EncryptionConfig>): EncryptionConfig;
export declare function readEncryptionConfig(reader: Reader, end: number): EncryptionConfig;
export declare function writeEncryptionConfig(message: EncryptionConfig, writer: Writer): Writer;

/** The root of the cluster's certificates. */
export interface RootCA {
  /** PEM; empty if an external CA has the key. Never in a response. */
  readonly caKey: Uint8Array;
  /** The root, PEM. */
  readonly caCert: Uint8Array;
  /** `sha256:` and the digest of the certificate, as in join tokens. */
  readonly caCertHash: string;
  readonly joinTokens: JoinTokens | undefined;
  readonly rootRotation: RootRotation | undefined;
  /** The value of `force_rotate` for which the last rotation was made. */
  readonly lastForcedRotation: number;
}
export declare const RootCA: MessageType<RootCA>;
export declare function createRootCA(init?: Partial<RootCA>): RootCA;
export declare function readRootCA(reader: Reader, end: number): RootCA;
export declare function writeRootCA(message: RootCA, writer: Writer): Writer;

/** Raft's view of a manager at the time of the response. */
export interface ManagerStatus {
  readonly raftId: number;
  readonly addr: string;
  readonly leader: boolean;
  readonly reachability: RaftMemberStatusReachability;
  /** Shoal only. The leader reaches the manager, which still lacks entries that were committed a while ago. After a minute of that, `reachability` is UNREACHABLE. */
  readonly isCatchingUp: boolean;
}
export declare const ManagerStatus: MessageType<ManagerStatus>;
export declare function createManagerStatus(init?: Partial<ManagerStatus>): ManagerStatus;
export declare function readManagerStatus(reader: Reader, end: number): ManagerStatus;
export declare function writeManagerStatus(message: ManagerStatus, writer: Writer): Writer;

/** A certificate that is refused before it expires. */
export interface BlacklistedCertificate {
  /** When the entry can be deleted. */
  readonly expiry: Timestamp | undefined;
  /** Shoal only. With them, a search can say whose logs are gone. */
  readonly hostname: string;
  readonly removedAtMs: number;
}
export declare const BlacklistedCertificate: MessageType<BlacklistedCertificate>;
export declare function createBlacklistedCertificate(init?: Partial<BlacklistedCertificate>): BlacklistedCertificate;
export declare function readBlacklistedCertificate(reader: Reader, end: number): BlacklistedCertificate;
export declare function writeBlacklistedCertificate(message: BlacklistedCertificate, writer: Writer): Writer;

/** The runs of a job. */
export interface JobStatus {
  /** The current run; each update of the service starts a new one. */
  readonly jobIteration: Version | undefined;
  /** When the current run began; absent if a scheduled job has not run yet. */
  readonly lastExecution: Timestamp | undefined;
  /** Shoal only. Set if the job has a schedule. */
  readonly schedule: JobSchedule | undefined;
}
export declare const JobStatus: MessageType<JobStatus>;
export declare function createJobStatus(init?: Partial<JobStatus>): JobStatus;
export declare function readJobStatus(reader: Reader, end: number): JobStatus;
export declare function writeJobStatus(message: JobStatus, writer: Writer): Writer;

/** Shoal only. What the leader has decided for a job with a schedule. */
export interface JobSchedule {
  /** All due times up to this one are decided: each was run, skipped, or came before the schedule. */
  readonly decidedUntil: Timestamp | undefined;
  /** When the current run ended; absent while it is under way. */
  readonly finishedAt: Timestamp | undefined;
  /** The number of tasks of the ended run that completed, and of those that did not. */
  readonly completedTasks: number;
  readonly failedTasks: number;
  /** The last due time without a run, and the reason. */
  readonly skippedAt: Timestamp | undefined;
  readonly skipReason: string;
  /** Whether each of the last due times was skipped, newest first. Ends with the oldest kept skip. */
  readonly recentSkips: readonly boolean[];
  /** When the last run ended of which all tasks completed. */
  readonly succeededAt: Timestamp | undefined;
  /** Only for the job of a drill. */
  readonly drill: DrillResult | undefined;
}
export declare const JobSchedule: MessageType<JobSchedule>;
export declare function createJobSchedule(init?: Partial<JobSchedule>): JobSchedule;
export declare function readJobSchedule(reader: Reader, end: number): JobSchedule;
export declare function writeJobSchedule(message: JobSchedule, writer: Writer): Writer;

export interface DrillResult {
  /** Why the last drill has failed. Empty if it has passed. */
  readonly error: string;
  /** Of the last drill that has passed: the time until its services ran, and the age of its oldest data. */
  readonly restoreMs: number;
  readonly dataAgeMs: number;
  /** How many leaders have begun the current one. */
  readonly attempts: number;
  /** The copy of the current one. Empty while it waits for another drill. */
  readonly stack: string;
  /** The last lines of what has failed in the last drill, with masks. */
  readonly output: readonly string[];
}
export declare const DrillResult: MessageType<DrillResult>;
export declare function createDrillResult(init?: Partial<DrillResult>): DrillResult;
export declare function readDrillResult(reader: Reader, end: number): DrillResult;
export declare function writeDrillResult(message: DrillResult, writer: Writer): Writer;

/** The state of a volume on one node. */
export interface VolumePublishStatus {
  readonly nodeId: string;
  readonly state: VolumePublishStatusState;
  /** Data from the controller's plugin for the node's plugin. */
  readonly publishContext: Readonly<Record<string, string>>;
  /** The reason if the state does not change. */
  readonly message: string;
}
export declare const VolumePublishStatus: MessageType<VolumePublishStatus>;
export declare function createVolumePublishStatus(init?: Partial<VolumePublishStatus>): VolumePublishStatus;
export declare function readVolumePublishStatus(reader: Reader, end: number): VolumePublishStatus;
export declare function writeVolumePublishStatus(message: VolumePublishStatus, writer: Writer): Writer;

/** A volume as its CSI plugin created it. */
export interface VolumeInfo {
  readonly capacityBytes: number;
  readonly volumeContext: Readonly<Record<string, string>>;
  /** The plugin's id for the volume. */
  readonly volumeId: string;
  readonly accessibleTopology: readonly Topology[];
}
export declare const VolumeInfo: MessageType<VolumeInfo>;
export declare function createVolumeInfo(init?: Partial<VolumeInfo>): VolumeInfo;
export declare function readVolumeInfo(reader: Reader, end: number): VolumeInfo;
export declare function writeVolumeInfo(message: VolumeInfo, writer: Writer): Writer;

/** A volume with all data that a node's plugin needs. */
export interface VolumeAssignment {
  readonly id: string;
  /** The plugin's id for the volume, not its id in the cluster. */
  readonly volumeId: string;
  readonly driver: Driver | undefined;
  readonly volumeContext: Readonly<Record<string, string>>;
  readonly publishContext: Readonly<Record<string, string>>;
  readonly accessMode: VolumeAccessMode | undefined;
  readonly secrets: readonly VolumeSecret[];
}
export declare const VolumeAssignment: MessageType<VolumeAssignment>;
export declare function createVolumeAssignment(init?: Partial<VolumeAssignment>): VolumeAssignment;
export declare function readVolumeAssignment(reader: Reader, end: number): VolumeAssignment;
export declare function writeVolumeAssignment(message: VolumeAssignment, writer: Writer): Writer;

/** The volume chosen for a mount of a task. */
export interface VolumeAttachment {
  readonly id: string;
  /** Source and target of this mount. */
  readonly source: string;
  readonly target: string;
}
export declare const VolumeAttachment: MessageType<VolumeAttachment>;
export declare function createVolumeAttachment(init?: Partial<VolumeAttachment>): VolumeAttachment;
export declare function readVolumeAttachment(reader: Reader, end: number): VolumeAttachment;
export declare function writeVolumeAttachment(message: VolumeAttachment, writer: Writer): Writer;

/** An object of any kind. */
export interface Object {
  readonly node: Node | undefined;
  readonly service: Service | undefined;
  readonly network: Network | undefined;
  readonly task: Task | undefined;
  readonly cluster: Cluster | undefined;
  readonly secret: Secret | undefined;
  readonly resource: Resource | undefined;
  readonly extension: Extension | undefined;
  readonly config: Config | undefined;
  readonly volume: Volume | undefined;
}
export declare const Object: MessageType<Object>;
export declare function createObject(init?: Partial<Object>): Object;
export declare function readObject(reader: Reader, end: number): Object;
export declare function writeObject(message: Object, writer: Writer): Writer;

/** What the leader knows about the tag. A check that finds nothing new changes nothing here. */
export interface FollowStatus {
  /** The full name with the tag and without a digest. The other fields are about this tag. */
  readonly image: string;
  /** The digest that the registry named last, and when the leader first saw it. */
  readonly digest: string;
  readonly foundAt: Timestamp | undefined;
  /** Digests whose update failed or was rolled back, oldest first. They are not tried again. */
  readonly failedDigests: readonly string[];
  /** Why the service does not follow its tag; empty if it does. */
  readonly problem: string;
  /** The registry has refused a request as one too many. No leader asks it again before this time. */
  readonly retryAt: Timestamp | undefined;
}
export declare const FollowStatus: MessageType<FollowStatus>;
export declare function createFollowStatus(init?: Partial<FollowStatus>): FollowStatus;
export declare function readFollowStatus(reader: Reader, end: number): FollowStatus;
export declare function writeFollowStatus(message: FollowStatus, writer: Writer): Writer;

/** The current or last release of a service: a start-first update that holds at each step, while the new tasks (the canary) run beside the stable ones. Until the release has ended, the service's `previous_spec` is the stable spec, whatever updates come: stable tasks are created from it, and an abort restores it. */
export interface ReleaseStatus {
  readonly state: ReleaseStatusState;
  /** The canary's number in `service history`. It identifies the release. */
  readonly revision: number;
  /** Tasks with this version or a later one belong to the canary. */
  readonly canarySpecVersion: Version | undefined;
  /** Tasks with a version between this one and the canary's belong to a canary that was replaced. */
  readonly stableSpecVersion: Version | undefined;
  readonly stableRevision: number;
  /** Counts from 0. */
  readonly step: number;
  /** The canary's share of the traffic at present. */
  readonly percent: number;
  /** When the canary began to get the traffic of this step; absent while its tasks start. After a blue-green release was promoted, the time of the swap. */
  readonly stepStartedAt: Timestamp | undefined;
  /** What the release waits for, or why it was aborted. */
  readonly message: string;
  /** Requests with this value in the header `Shoal-Preview` go to the canary. */
  readonly previewToken: string;
  /** The last comparison of the canary with the stable tasks. */
  readonly verdict: ReleaseVerdict | undefined;
  /** Every slot has its stable task: during the steps, and while a promoted blue-green release keeps the old tasks. If it is set after an abort, the canary stops at once. */
  readonly isSideBySide: boolean;
  /** Tasks with an earlier version were kept by the blue-green release before this one. */
  readonly oldestSpecVersion: Version | undefined;
  /** The version of the spec that aborted the release. */
  readonly abortSpecVersion: Version | undefined;
  /** The version of the service when the last step was passed. A promotion must have seen a later one. */
  readonly stepVersion: Version | undefined;
}
export declare const ReleaseStatus: MessageType<ReleaseStatus>;
export declare function createReleaseStatus(init?: Partial<ReleaseStatus>): ReleaseStatus;
export declare function readReleaseStatus(reader: Reader, end: number): ReleaseStatus;
export declare function writeReleaseStatus(message: ReleaseStatus, writer: Writer): Writer;

/** What the leader has concluded from the traffic of one step. The orchestrator acts on it. */
export interface ReleaseVerdict {
  readonly result: ReleaseVerdictResult;
  /** A verdict on another step does not count. */
  readonly step: number;
  /** A sentence with the figures. */
  readonly message: string;
  readonly canary: ReleaseFigures | undefined;
  readonly stable: ReleaseFigures | undefined;
  /** The result is undecided because the canary looks worse, and not for lack of requests. */
  readonly isSuspect: boolean;
}
export declare const ReleaseVerdict: MessageType<ReleaseVerdict>;
export declare function createReleaseVerdict(init?: Partial<ReleaseVerdict>): ReleaseVerdict;
export declare function readReleaseVerdict(reader: Reader, end: number): ReleaseVerdict;
export declare function writeReleaseVerdict(message: ReleaseVerdict, writer: Writer): Writer;

export interface ReleaseFigures {
  readonly requests: number;
  readonly errors: number;
  readonly meanLatencyMs: number;
  /** Further requests, whose clients gave up or still wait. */
  readonly unanswered: number;
}
export declare const ReleaseFigures: MessageType<ReleaseFigures>;
export declare function createReleaseFigures(init?: Partial<ReleaseFigures>): ReleaseFigures;
export declare function readReleaseFigures(reader: Reader, end: number): ReleaseFigures;
export declare function writeReleaseFigures(message: ReleaseFigures, writer: Writer): Writer;

/** Shoal only. The number of replicas of an autoscaled service. It is not part of the spec, so a change makes no new revision. */
export interface AutoscaleStatus {
  readonly replicas: number;
  /** When and why the autoscaler last changed the number. */
  readonly scaledAt: Timestamp | undefined;
  readonly reason: string;
  /** What keeps the autoscaler from following the load; empty if nothing does. */
  readonly problem: string;
}
export declare const AutoscaleStatus: MessageType<AutoscaleStatus>;
export declare function createAutoscaleStatus(init?: Partial<AutoscaleStatus>): AutoscaleStatus;
export declare function readAutoscaleStatus(reader: Reader, end: number): AutoscaleStatus;
export declare function writeAutoscaleStatus(message: AutoscaleStatus, writer: Writer): Writer;

/** Shoal only. The current or last rebalancing of a service. The rebalancer adds moves, and the orchestrator carries them out and removes them. */
export interface RebalanceStatus {
  readonly state: RebalanceStatusState;
  /** Started by the service's policy, not by a user. */
  readonly automatic: boolean;
  /** The number of moves at a time; 0 means the parallelism of the service's updates. */
  readonly parallelism: number;
  readonly startedAt: Timestamp | undefined;
  readonly finishedAt: Timestamp | undefined;
  /** The moves under way. */
  readonly moves: readonly TaskMove[];
  /** The number of finished moves, and the time of the last one. */
  readonly moved: number;
  readonly movedAt: Timestamp | undefined;
  /** This rebalancing moves no more tasks to the target nodes of these moves. */
  readonly failures: readonly TaskMove[];
  /** What the rebalancing waits for, or why it failed. */
  readonly message: string;
}
export declare const RebalanceStatus: MessageType<RebalanceStatus>;
export declare function createRebalanceStatus(init?: Partial<RebalanceStatus>): RebalanceStatus;
export declare function readRebalanceStatus(reader: Reader, end: number): RebalanceStatus;
export declare function writeRebalanceStatus(message: RebalanceStatus, writer: Writer): Writer;

/** Shoal only. The replacement of a running task by one on another node. */
export interface TaskMove {
  readonly taskId: string;
  readonly slot: number;
  readonly fromNodeId: string;
  readonly toNodeId: string;
  /** Why the move failed. */
  readonly err: string;
}
export declare const TaskMove: MessageType<TaskMove>;
export declare function createTaskMove(init?: Partial<TaskMove>): TaskMove;
export declare function readTaskMove(reader: Reader, end: number): TaskMove;
export declare function writeTaskMove(message: TaskMove, writer: Writer): Writer;

export interface RebalanceServiceRequest {
  readonly serviceId: string;
  /** See `RebalanceStatus`. */
  readonly parallelism: number;
  /** Ends the rebalancing. Tasks that are moving stay on their old nodes. */
  readonly cancel: boolean;
}
export declare const RebalanceServiceRequest: MessageType<RebalanceServiceRequest>;
export declare function createRebalanceServiceRequest(init?: Partial<RebalanceServiceRequest>): RebalanceServiceRequest;
export declare function readRebalanceServiceRequest(reader: Reader, end: number): RebalanceServiceRequest;
export declare function writeRebalanceServiceRequest(message: RebalanceServiceRequest, writer: Writer): Writer;

export interface RebalanceServiceResponse {
  readonly status: RebalanceStatus | undefined;
}
export declare const RebalanceServiceResponse: MessageType<RebalanceServiceResponse>;
export declare function createRebalanceServiceResponse(init?: Partial<RebalanceServiceResponse>): RebalanceServiceResponse;
export declare function readRebalanceServiceResponse(reader: Reader, end: number): RebalanceServiceResponse;
export declare function writeRebalanceServiceResponse(message: RebalanceServiceResponse, writer: Writer): Writer;

export interface GetRebalancePlanRequest {
  readonly serviceId: string;
}
export declare const GetRebalancePlanRequest: MessageType<GetRebalancePlanRequest>;
export declare function createGetRebalancePlanRequest(init?: Partial<GetRebalancePlanRequest>): GetRebalancePlanRequest;
export declare function readGetRebalancePlanRequest(reader: Reader, end: number): GetRebalancePlanRequest;
export declare function writeGetRebalancePlanRequest(message: GetRebalancePlanRequest, writer: Writer): Writer;

export interface GetRebalancePlanResponse {
  readonly moves: readonly TaskMove[];
  /** Whether more moves would follow. */
  readonly truncated: boolean;
}
export declare const GetRebalancePlanResponse: MessageType<GetRebalancePlanResponse>;
export declare function createGetRebalancePlanResponse(init?: Partial<GetRebalancePlanResponse>): GetRebalancePlanResponse;
export declare function readGetRebalancePlanResponse(reader: Reader, end: number): GetRebalancePlanResponse;
export declare function writeGetRebalancePlanResponse(message: GetRebalancePlanResponse, writer: Writer): Writer;

/** Where the data of one replica is. It outlives the replica's tasks and its service. */
export interface ReplicaVolumes {
  /** In lower case. */
  readonly serviceName: string;
  /** The slot or, for a global service, the id of the node. */
  readonly replica: string;
  /** Oldest first. */
  readonly places: readonly VolumePlace[];
  /** Tasks on nodes that the replica has left. Their late reports do not move it back. */
  readonly formerTaskIds: readonly string[];
  /** The last time that a task was started without the replica's data. */
  readonly lastReset: VolumeReset | undefined;
}
export declare const ReplicaVolumes: MessageType<ReplicaVolumes>;
export declare function createReplicaVolumes(init?: Partial<ReplicaVolumes>): ReplicaVolumes;
export declare function readReplicaVolumes(reader: Reader, end: number): ReplicaVolumes;
export declare function writeReplicaVolumes(message: ReplicaVolumes, writer: Writer): Writer;

/** One volume of a replica on one node. */
export interface VolumePlace {
  /** With templates expanded. */
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
  readonly state: VolumePlaceState;
  /** The task of the state ASSIGNED. */
  readonly taskId: string;
  /** What the node reported while the volume was in use: its creation, and an earlier removal of the same name. These times only identify the two; they are never ordered. */
  readonly createdAt: Timestamp | undefined;
  readonly outdatedRemoval: Timestamp | undefined;
  /** See `NodeVolume`. */
  readonly createdMs: number;
  /** For the folder of a bind mount: its entry in `ContainerStatus.folder_kinds`, if it has one. */
  readonly folderKind: string;
}
export declare const VolumePlace: MessageType<VolumePlace>;
export declare function createVolumePlace(init?: Partial<VolumePlace>): VolumePlace;
export declare function readVolumePlace(reader: Reader, end: number): VolumePlace;
export declare function writeVolumePlace(message: VolumePlace, writer: Writer): Writer;

/** The facts for the event about a task that starts without the data of its replica. */
export interface VolumeReset {
  readonly taskId: string;
  readonly volume: string;
  readonly message: string;
}
export declare const VolumeReset: MessageType<VolumeReset>;
export declare function createVolumeReset(init?: Partial<VolumeReset>): VolumeReset;
export declare function readVolumeReset(reader: Reader, end: number): VolumeReset;
export declare function writeVolumeReset(message: VolumeReset, writer: Writer): Writer;

/** What the leader tells a node about the volumes of a task. Volumes are named by the source of their mount, which may be a template, or by its hash: see `sourceKey`. */
export interface TaskVolumes {
  /** These have the replica's data. The node does not create them if they are missing. */
  readonly expected: readonly string[];
  /** No admin has approved these. The node refuses them if they have driver options. */
  readonly unapproved: readonly string[];
  /** Set if the task starts without data that its replica had, and says why. */
  readonly note: string;
  /** Only on a pending task: a user has allowed it to start without the data that it waits for. */
  readonly mayLeave: boolean;
  /** The bind mounts whose data was on a shared file system. The node refuses an empty local folder. */
  readonly shares: readonly string[];
}
export declare const TaskVolumes: MessageType<TaskVolumes>;
export declare function createTaskVolumes(init?: Partial<TaskVolumes>): TaskVolumes;
export declare function readTaskVolumes(reader: Reader, end: number): TaskVolumes;
export declare function writeTaskVolumes(message: TaskVolumes, writer: Writer): Writer;

export interface UseVolumeRequest {
  readonly name: string;
  /** Names or ids. `node` has the volume that the replicas are to use. `from_node` has the one that they leave, and is needed unless there is only one such node, which is down or removed. */
  readonly node: string;
  readonly fromNode: string;
}
export declare const UseVolumeRequest: MessageType<UseVolumeRequest>;
export declare function createUseVolumeRequest(init?: Partial<UseVolumeRequest>): UseVolumeRequest;
export declare function readUseVolumeRequest(reader: Reader, end: number): UseVolumeRequest;
export declare function writeUseVolumeRequest(message: UseVolumeRequest, writer: Writer): Writer;

export interface AbandonVolumeRequest {
  readonly name: string;
  /** A host name. Needed if replicas wait for volumes of this name on several nodes. */
  readonly fromNode: string;
  /** Frees only the tasks whose volumes all have just the carried files, and may free none. */
  readonly onlyUnwritten: boolean;
}
export declare const AbandonVolumeRequest: MessageType<AbandonVolumeRequest>;
export declare function createAbandonVolumeRequest(init?: Partial<AbandonVolumeRequest>): AbandonVolumeRequest;
export declare function readAbandonVolumeRequest(reader: Reader, end: number): AbandonVolumeRequest;
export declare function writeAbandonVolumeRequest(message: AbandonVolumeRequest, writer: Writer): Writer;

/** The replicas that a request has separated from their data, which stays on its node. */
export interface LeftVolumes {
  /** Such as `db.1`. */
  readonly replicas: readonly string[];
  readonly names: readonly string[];
  readonly hostname: string;
}
export declare const LeftVolumes: MessageType<LeftVolumes>;
export declare function createLeftVolumes(init?: Partial<LeftVolumes>): LeftVolumes;
export declare function readLeftVolumes(reader: Reader, end: number): LeftVolumes;
export declare function writeLeftVolumes(message: LeftVolumes, writer: Writer): Writer;

/** The volume mounts of one service that no admin has approved, by their sources. */
export interface UnapprovedVolumes {
  readonly sources: readonly string[];
}
export declare const UnapprovedVolumes: MessageType<UnapprovedVolumes>;
export declare function createUnapprovedVolumes(init?: Partial<UnapprovedVolumes>): UnapprovedVolumes;
export declare function readUnapprovedVolumes(reader: Reader, end: number): UnapprovedVolumes;
export declare function writeUnapprovedVolumes(message: UnapprovedVolumes, writer: Writer): Writer;

/** A user has agreed that updates of a service discard the written files of an anonymous volume. */
export interface AcceptedDiscard {
  readonly path: string;
  readonly actor: string;
  readonly at: Timestamp | undefined;
  /** That of the image whose tasks had written the files. */
  readonly repository: string;
  /** A digest of the container that the change has replaced. Empty if it has kept the container. */
  readonly formerContainer: string;
  /** The first version of the spec to which the consent does not apply; 0 while it does. */
  readonly endVersion: number;
  /** The version of the spec that the change has made. */
  readonly firstVersion: number;
  /** The tasks of earlier versions that it covers: those that the service had at the question. */
  readonly taskIds: readonly string[];
}
export declare const AcceptedDiscard: MessageType<AcceptedDiscard>;
export declare function createAcceptedDiscard(init?: Partial<AcceptedDiscard>): AcceptedDiscard;
export declare function readAcceptedDiscard(reader: Reader, end: number): AcceptedDiscard;
export declare function writeAcceptedDiscard(message: AcceptedDiscard, writer: Writer): Writer;

export interface AcceptedDiscards {
  readonly consents: readonly AcceptedDiscard[];
}
export declare const AcceptedDiscards: MessageType<AcceptedDiscards>;
export declare function createAcceptedDiscards(init?: Partial<AcceptedDiscards>): AcceptedDiscards;
export declare function readAcceptedDiscards(reader: Reader, end: number): AcceptedDiscards;
export declare function writeAcceptedDiscards(message: AcceptedDiscards, writer: Writer): Writer;

export interface AcceptDiscardsRequest {
  readonly serviceId: string;
  readonly paths: readonly string[];
  readonly taskIds: readonly string[];
}
export declare const AcceptDiscardsRequest: MessageType<AcceptDiscardsRequest>;
export declare function createAcceptDiscardsRequest(init?: Partial<AcceptDiscardsRequest>): AcceptDiscardsRequest;
export declare function readAcceptDiscardsRequest(reader: Reader, end: number): AcceptDiscardsRequest;
export declare function writeAcceptDiscardsRequest(message: AcceptDiscardsRequest, writer: Writer): Writer;

/** Accompanies a change of a service by a user who is not an admin. */
export interface VolumeRights {
  /** The volumes that an admin has shared with the user. */
  readonly shared: readonly string[];
  /** The change only scales or restarts the service. */
  readonly keepsSpec: boolean;
}
export declare const VolumeRights: MessageType<VolumeRights>;
export declare function createVolumeRights(init?: Partial<VolumeRights>): VolumeRights;
export declare function readVolumeRights(reader: Reader, end: number): VolumeRights;
export declare function writeVolumeRights(message: VolumeRights, writer: Writer): Writer;

/** The certificate of one host. Stored as the payload of a Resource, and never in a response. */
export interface HostCertificate {
  /** In lower case. It may begin with `*.`. */
  readonly host: string;
  readonly issuer: HostCertificateIssuer;
  /** PEM, the host's certificate first. */
  readonly chain: string;
  /** PEM. */
  readonly key: string;
  readonly notBefore: Timestamp | undefined;
  readonly notAfter: Timestamp | undefined;
  /** Why the host does not have the certificate that it should have; empty if it does. */
  readonly error: string;
  /** The answer that all edge nodes must give while the authority validates the host. */
  readonly challenge: HttpChallenge | undefined;
  /** The name of the secret, or the URL of the ACME directory. */
  readonly source: string;
  /** Since when no route has this host. The certificate is kept for a while, in case it returns. */
  readonly unroutedAt: Timestamp | undefined;
  /** Absent while the host needs no certificate from an ACME authority. */
  readonly acme: AcmeProgress | undefined;
  /** When to replace a certificate from an ACME authority. */
  readonly renewal: Renewal | undefined;
  /** Set while a fallback exists. If it is absent, all routes of the host are served. */
  readonly move: HostMove | undefined;
}
export declare const HostCertificate: MessageType<HostCertificate>;
export declare function createHostCertificate(init?: Partial<HostCertificate>): HostCertificate;
export declare function readHostCertificate(reader: Reader, end: number): HostCertificate;
export declare function writeHostCertificate(message: HostCertificate, writer: Writer): Writer;

/** How far a host has moved from the fallback to its routes. */
export interface HostMove {
  /** The paths of the routes that are served. The host's other routes wait. */
  readonly paths: readonly string[];
}
export declare const HostMove: MessageType<HostMove>;
export declare function createHostMove(init?: Partial<HostMove>): HostMove;
export declare function readHostMove(reader: Reader, end: number): HostMove;
export declare function writeHostMove(message: HostMove, writer: Writer): Writer;

/** How far the leader has come in ordering a certificate. A new leader continues from here. */
export interface AcmeProgress {
  /** A digest of the settings that the failures happened with. Other settings are tried at once. */
  readonly settingsDigest: string;
  /** Failed attempts since the last certificate. */
  readonly failures: number;
  readonly retryAt: Timestamp | undefined;
  /** The directory whose authority has asked to wait until `retry_at`, whatever the other settings. */
  readonly limitedBy: string;
  readonly order: AcmeOrder | undefined;
  /** A record that may be in the DNS, and has to be removed. */
  readonly record: DnsChallenge | undefined;
  /** Since when the leader cannot connect to the host's name, although it resolves. */
  readonly unreachableAt: Timestamp | undefined;
}
export declare const AcmeProgress: MessageType<AcmeProgress>;
export declare function createAcmeProgress(init?: Partial<AcmeProgress>): AcmeProgress;
export declare function readAcmeProgress(reader: Reader, end: number): AcmeProgress;
export declare function writeAcmeProgress(message: AcmeProgress, writer: Writer): Writer;

export interface AcmeOrder {
  readonly url: string;
  /** The key of the coming certificate, PEM. */
  readonly key: string;
  /** The URL of the account that owns the order. */
  readonly accountUrl: string;
}
export declare const AcmeOrder: MessageType<AcmeOrder>;
export declare function createAcmeOrder(init?: Partial<AcmeOrder>): AcmeOrder;
export declare function readAcmeOrder(reader: Reader, end: number): AcmeOrder;
export declare function writeAcmeOrder(message: AcmeOrder, writer: Writer): Writer;

/** A TXT record. */
export interface DnsChallenge {
  readonly name: string;
  readonly value: string;
}
export declare const DnsChallenge: MessageType<DnsChallenge>;
export declare function createDnsChallenge(init?: Partial<DnsChallenge>): DnsChallenge;
export declare function readDnsChallenge(reader: Reader, end: number): DnsChallenge;
export declare function writeDnsChallenge(message: DnsChallenge, writer: Writer): Writer;

export interface Renewal {
  readonly dueAt: Timestamp | undefined;
  /** When to ask the authority for advice (RFC 9773) again. Absent if it gives none. */
  readonly askAt: Timestamp | undefined;
}
export declare const Renewal: MessageType<Renewal>;
export declare function createRenewal(init?: Partial<Renewal>): Renewal;
export declare function readRenewal(reader: Reader, end: number): Renewal;
export declare function writeRenewal(message: Renewal, writer: Writer): Writer;

/** The swarm's account with one ACME authority. Stored as the payload of a Resource. */
export interface AcmeAccount {
  readonly directory: string;
  /** PEM. */
  readonly key: string;
  /** Empty until the authority has registered the key. */
  readonly url: string;
  /** The address that the authority knows. */
  readonly email: string;
}
export declare const AcmeAccount: MessageType<AcmeAccount>;
export declare function createAcmeAccount(init?: Partial<AcmeAccount>): AcmeAccount;
export declare function readAcmeAccount(reader: Reader, end: number): AcmeAccount;
export declare function writeAcmeAccount(message: AcmeAccount, writer: Writer): Writer;

/** The swarm's own authority for routes, PEM. Stored as the payload of a Resource. */
export interface RouteAuthority {
  readonly certPem: string;
  readonly keyPem: string;
}
export declare const RouteAuthority: MessageType<RouteAuthority>;
export declare function createRouteAuthority(init?: Partial<RouteAuthority>): RouteAuthority;
export declare function readRouteAuthority(reader: Reader, end: number): RouteAuthority;
export declare function writeRouteAuthority(message: RouteAuthority, writer: Writer): Writer;

/** The answer to `GET /.well-known/acme-challenge/TOKEN`. */
export interface HttpChallenge {
  readonly token: string;
  readonly answer: string;
}
export declare const HttpChallenge: MessageType<HttpChallenge>;
export declare function createHttpChallenge(init?: Partial<HttpChallenge>): HttpChallenge;
export declare function readHttpChallenge(reader: Reader, end: number): HttpChallenge;
export declare function writeHttpChallenge(message: HttpChallenge, writer: Writer): Writer;

export interface ListRoutesRequest {
}
export declare const ListRoutesRequest: MessageType<ListRoutesRequest>;
export declare function createListRoutesRequest(init?: Partial<ListRoutesRequest>): ListRoutesRequest;
export declare function readListRoutesRequest(reader: Reader, end: number): ListRoutesRequest;
export declare function writeListRoutesRequest(message: ListRoutesRequest, writer: Writer): Writer;

export interface ListRoutesResponse {
  /** Ordered by host and path. */
  readonly routes: readonly RouteStatus[];
  /** The nodes that should serve routes. */
  readonly nodes: readonly EdgeNodeStatus[];
}
export declare const ListRoutesResponse: MessageType<ListRoutesResponse>;
export declare function createListRoutesResponse(init?: Partial<ListRoutesResponse>): ListRoutesResponse;
export declare function readListRoutesResponse(reader: Reader, end: number): ListRoutesResponse;
export declare function writeListRoutesResponse(message: ListRoutesResponse, writer: Writer): Writer;

/** A route of a service, as `shoal route ls` shows it. */
export interface RouteStatus {
  readonly host: string;
  /** Empty for the whole host. */
  readonly path: string;
  readonly port: number;
  readonly serviceId: string;
  readonly serviceName: string;
  readonly stack: string;
  /** The tasks that get requests, and those that should. */
  readonly readyBackends: number;
  readonly desiredBackends: number;
  /** Absent until the host has a certificate. */
  readonly certificate: CertificateStatus | undefined;
  /** What keeps the route from working as asked; empty if nothing does. */
  readonly error: string;
  /** The requests of the last minute, by revision. */
  readonly traffic: readonly RouteTraffic[];
  /** The names of the route's options, such as `allow` for the label `shoal.route.allow`. */
  readonly options: readonly string[];
  /** The fallback still serves it, and `error` says why. */
  readonly isWaiting: boolean;
  /** The nodes that have not confirmed its newest protections, without their `problem`. */
  readonly laggingNodes: readonly EdgeNodeStatus[];
  /** The last one that this leader has heard of. */
  readonly expiredHold: ExpiredHold | undefined;
}
export declare const RouteStatus: MessageType<RouteStatus>;
export declare function createRouteStatus(init?: Partial<RouteStatus>): RouteStatus;
export declare function readRouteStatus(reader: Reader, end: number): RouteStatus;
export declare function writeRouteStatus(message: RouteStatus, writer: Writer): Writer;

/** The requests of a route stopped waiting for planned work, because it took too long. */
export interface ExpiredHold {
  /** The service that they have waited for. */
  readonly serviceId: string;
  readonly waitMs: number;
  /** The time since then. */
  readonly ageMs: number;
}
export declare const ExpiredHold: MessageType<ExpiredHold>;
export declare function createExpiredHold(init?: Partial<ExpiredHold>): ExpiredHold;
export declare function readExpiredHold(reader: Reader, end: number): ExpiredHold;
export declare function writeExpiredHold(message: ExpiredHold, writer: Writer): Writer;

export interface CertificateStatus {
  readonly issuer: HostCertificateIssuer;
  readonly notAfter: Timestamp | undefined;
  /** The name of the secret, or the host of the ACME directory. */
  readonly source: string;
}
export declare const CertificateStatus: MessageType<CertificateStatus>;
export declare function createCertificateStatus(init?: Partial<CertificateStatus>): CertificateStatus;
export declare function readCertificateStatus(reader: Reader, end: number): CertificateStatus;
export declare function writeCertificateStatus(message: CertificateStatus, writer: Writer): Writer;

/** The requests that the tasks of one revision have answered for a route. */
export interface RouteTraffic {
  /** As in `service history`; 0 for requests that found no task. */
  readonly revision: number;
  readonly isCanary: boolean;
  readonly requestsPerSecond: number;
  readonly errorsPerSecond: number;
  readonly meanLatencyMs: number;
}
export declare const RouteTraffic: MessageType<RouteTraffic>;
export declare function createRouteTraffic(init?: Partial<RouteTraffic>): RouteTraffic;
export declare function readRouteTraffic(reader: Reader, end: number): RouteTraffic;
export declare function writeRouteTraffic(message: RouteTraffic, writer: Writer): Writer;

export interface EdgeNodeStatus {
  readonly nodeId: string;
  readonly hostname: string;
  /** Why the node does not serve all routes; empty if it does. */
  readonly problem: string;
  readonly isDown: boolean;
}
export declare const EdgeNodeStatus: MessageType<EdgeNodeStatus>;
export declare function createEdgeNodeStatus(init?: Partial<EdgeNodeStatus>): EdgeNodeStatus;
export declare function readEdgeNodeStatus(reader: Reader, end: number): EdgeNodeStatus;
export declare function writeEdgeNodeStatus(message: EdgeNodeStatus, writer: Writer): Writer;

export interface GetRouteAuthorityRequest {
}
export declare const GetRouteAuthorityRequest: MessageType<GetRouteAuthorityRequest>;
export declare function createGetRouteAuthorityRequest(init?: Partial<GetRouteAuthorityRequest>): GetRouteAuthorityRequest;
export declare function readGetRouteAuthorityRequest(reader: Reader, end: number): GetRouteAuthorityRequest;
export declare function writeGetRouteAuthorityRequest(message: GetRouteAuthorityRequest, writer: Writer): Writer;

export interface RenewRouteAuthorityRequest {
}
export declare const RenewRouteAuthorityRequest: MessageType<RenewRouteAuthorityRequest>;
export declare function createRenewRouteAuthorityRequest(init?: Partial<RenewRouteAuthorityRequest>): RenewRouteAuthorityRequest;
export declare function readRenewRouteAuthorityRequest(reader: Reader, end: number): RenewRouteAuthorityRequest;
export declare function writeRenewRouteAuthorityRequest(message: RenewRouteAuthorityRequest, writer: Writer): Writer;

export interface GetRouteAuthorityResponse {
  /** The root of the swarm's authority for routes, PEM. */
  readonly certificate: string;
}
export declare const GetRouteAuthorityResponse: MessageType<GetRouteAuthorityResponse>;
export declare function createGetRouteAuthorityResponse(init?: Partial<GetRouteAuthorityResponse>): GetRouteAuthorityResponse;
export declare function readGetRouteAuthorityResponse(reader: Reader, end: number): GetRouteAuthorityResponse;
export declare function writeGetRouteAuthorityResponse(message: GetRouteAuthorityResponse, writer: Writer): Writer;

/** The last run of the job that moves a provider's address. Stored as the payload of one Resource. */
export interface AddressMove {
  /** The target of the last run that has succeeded. */
  readonly holderId: string;
  readonly targetId: string;
  /** The name of the service. */
  readonly job: string;
  /** `NAME=VALUE`. */
  readonly variables: readonly string[];
  /** Empty once the run has ended. */
  readonly taskId: string;
  /** The runs that have failed since the last success, and why the last one has. */
  readonly failures: number;
  readonly error: string;
  /** A run was given up while it could still call the provider. */
  readonly isInDoubt: boolean;
}
export declare const AddressMove: MessageType<AddressMove>;
export declare function createAddressMove(init?: Partial<AddressMove>): AddressMove;
export declare function readAddressMove(reader: Reader, end: number): AddressMove;
export declare function writeAddressMove(message: AddressMove, writer: Writer): Writer;

export interface GitSpec {
  readonly url: string;
  /** A branch or tag. Empty for the default branch. */
  readonly ref: string;
  /** Paths in the repository. */
  readonly composeFiles: readonly string[];
  readonly envFiles: readonly string[];
  readonly profiles: readonly string[];
  readonly build: boolean;
  readonly prune: boolean;
  /** The names of secrets, or empty. */
  readonly gitSecret: string;
  readonly decryptSecret: string;
  readonly registrySecret: string;
  /** How long a commit waits for its images, such as "10m". Empty for the default. */
  readonly imageWait: string;
}
export declare const GitSpec: MessageType<GitSpec>;
export declare function createGitSpec(init?: Partial<GitSpec>): GitSpec;
export declare function readGitSpec(reader: Reader, end: number): GitSpec;
export declare function writeGitSpec(message: GitSpec, writer: Writer): Writer;

/** What has become of the last commit. It is derived from the commit's Deployment. */
export interface GitStatus {
  readonly state: GitStatusState;
  readonly commit: string;
  readonly subject: string;
  readonly updatedAt: Timestamp | undefined;
  /** The number of the stack's newest deployment at that time. */
  readonly deployment: number;
  readonly error: string;
  readonly warnings: readonly string[];
  /** The keys of the warnings that a user has accepted for this commit. */
  readonly accepted: readonly string[];
  /** The end of the log. The leader adds it to an answer. */
  readonly output: string;
  /** Empty if 0.5.0 has written the status. */
  readonly deploymentId: string;
}
export declare const GitStatus: MessageType<GitStatus>;
export declare function createGitStatus(init?: Partial<GitStatus>): GitStatus;
export declare function readGitStatus(reader: Reader, end: number): GitStatus;
export declare function writeGitStatus(message: GitStatus, writer: Writer): Writer;

/** Stored as the payload of a Resource. */
export interface FollowedStack {
  readonly stack: string;
  /** Changes with each FollowStack. */
  readonly id: string;
  readonly spec: GitSpec | undefined;
  /** The actor that has set it up. */
  readonly owner: string;
  /** Whose rights apply. Absent for the unix socket, which has all. */
  readonly principal: Principal | undefined;
  /** Whether the owner was an admin then. */
  readonly byAdmin: boolean;
  readonly status: GitStatus | undefined;
  /** Why the last check came to no result. The leader tries again. */
  readonly obstacle: string;
  /** How many checks users have asked for, and how many of those have ended. */
  readonly asked: number;
  readonly answered: number;
  /** The id of the deployment that the leader has not finished with. */
  readonly openId: string;
  /** The branch's commit at the last check. */
  readonly head: string;
  /** The user whose rollback is newer than the last check. */
  readonly heldBy: string;
  /** Only in responses. Empty if the services may not all be of one known commit. */
  readonly runningCommit: string;
  /** Only in responses: the last commit has ended without being deployed. */
  readonly isRetryable: boolean;
  /** Only in responses: the last commit is OVERRIDDEN because a user has cancelled it. */
  readonly isCancelled: boolean;
}
export declare const FollowedStack: MessageType<FollowedStack>;
export declare function createFollowedStack(init?: Partial<FollowedStack>): FollowedStack;
export declare function readFollowedStack(reader: Reader, end: number): FollowedStack;
export declare function writeFollowedStack(message: FollowedStack, writer: Writer): Writer;

/** Replaces earlier settings, and deploys the branch's commit. */
export interface FollowStackRequest {
  readonly stack: string;
  readonly spec: GitSpec | undefined;
  readonly principal: Principal | undefined;
}
export declare const FollowStackRequest: MessageType<FollowStackRequest>;
export declare function createFollowStackRequest(init?: Partial<FollowStackRequest>): FollowStackRequest;
export declare function readFollowStackRequest(reader: Reader, end: number): FollowStackRequest;
export declare function writeFollowStackRequest(message: FollowStackRequest, writer: Writer): Writer;

export interface FollowStackResponse {
}
export declare const FollowStackResponse: MessageType<FollowStackResponse>;
export declare function createFollowStackResponse(init?: Partial<FollowStackResponse>): FollowStackResponse;
export declare function readFollowStackResponse(reader: Reader, end: number): FollowStackResponse;
export declare function writeFollowStackResponse(message: FollowStackResponse, writer: Writer): Writer;

export interface UnfollowStackRequest {
  readonly stack: string;
  readonly byAdmin: boolean;
}
export declare const UnfollowStackRequest: MessageType<UnfollowStackRequest>;
export declare function createUnfollowStackRequest(init?: Partial<UnfollowStackRequest>): UnfollowStackRequest;
export declare function readUnfollowStackRequest(reader: Reader, end: number): UnfollowStackRequest;
export declare function writeUnfollowStackRequest(message: UnfollowStackRequest, writer: Writer): Writer;

export interface UnfollowStackResponse {
}
export declare const UnfollowStackResponse: MessageType<UnfollowStackResponse>;
export declare function createUnfollowStackResponse(init?: Partial<UnfollowStackResponse>): UnfollowStackResponse;
export declare function readUnfollowStackResponse(reader: Reader, end: number): UnfollowStackResponse;
export declare function writeUnfollowStackResponse(message: UnfollowStackResponse, writer: Writer): Writer;

/** Asks for a check now, ends a pause, and tries a refused or failed commit again. */
export interface SyncStackRequest {
  readonly stack: string;
  /** The refused commit whose warnings the user accepts, or its first digits. */
  readonly accept: string;
}
export declare const SyncStackRequest: MessageType<SyncStackRequest>;
export declare function createSyncStackRequest(init?: Partial<SyncStackRequest>): SyncStackRequest;
export declare function readSyncStackRequest(reader: Reader, end: number): SyncStackRequest;
export declare function writeSyncStackRequest(message: SyncStackRequest, writer: Writer): Writer;

export interface SyncStackResponse {
}
export declare const SyncStackResponse: MessageType<SyncStackResponse>;
export declare function createSyncStackResponse(init?: Partial<SyncStackResponse>): SyncStackResponse;
export declare function readSyncStackResponse(reader: Reader, end: number): SyncStackResponse;
export declare function writeSyncStackResponse(message: SyncStackResponse, writer: Writer): Writer;

export interface ListFollowedStacksRequest {
  /** Empty for all. */
  readonly stack: string;
  readonly checkManagers: boolean;
  readonly withoutOutput: boolean;
}
export declare const ListFollowedStacksRequest: MessageType<ListFollowedStacksRequest>;
export declare function createListFollowedStacksRequest(init?: Partial<ListFollowedStacksRequest>): ListFollowedStacksRequest;
export declare function readListFollowedStacksRequest(reader: Reader, end: number): ListFollowedStacksRequest;
export declare function writeListFollowedStacksRequest(message: ListFollowedStacksRequest, writer: Writer): Writer;

export interface ManagerLack {
  readonly hostname: string;
  readonly programs: readonly string[];
  /** The manager has not answered, so it may lack any program. */
  readonly isSilent: boolean;
  /** As in the manager's description. */
  readonly packageManager: string;
}
export declare const ManagerLack: MessageType<ManagerLack>;
export declare function createManagerLack(init?: Partial<ManagerLack>): ManagerLack;
export declare function readManagerLack(reader: Reader, end: number): ManagerLack;
export declare function writeManagerLack(message: ManagerLack, writer: Writer): Writer;

export interface ListFollowedStacksResponse {
  readonly stacks: readonly FollowedStack[];
  /** With check_managers: the programs that these stacks need and managers lack. */
  readonly lacks: readonly ManagerLack[];
}
export declare const ListFollowedStacksResponse: MessageType<ListFollowedStacksResponse>;
export declare function createListFollowedStacksResponse(init?: Partial<ListFollowedStacksResponse>): ListFollowedStacksResponse;
export declare function readListFollowedStacksResponse(reader: Reader, end: number): ListFollowedStacksResponse;
export declare function writeListFollowedStacksResponse(message: ListFollowedStacksResponse, writer: Writer): Writer;

export interface UserSpec {
  readonly name: string;
  /** `viewer`, `operator` or `admin`. */
  readonly role: string;
  /** The stacks to which the role applies; empty for the whole swarm. */
  readonly stacks: readonly string[];
  /** Other objects that the user's services may use, such as `network:proxy`. */
  readonly shared: readonly string[];
}
export declare const UserSpec: MessageType<UserSpec>;
export declare function createUserSpec(init?: Partial<UserSpec>): UserSpec;
export declare function readUserSpec(reader: Reader, end: number): UserSpec;
export declare function writeUserSpec(message: UserSpec, writer: Writer): Writer;

export interface UserCertificate {
  /** SHA-256 of the certificate in DER, in hexadecimal. */
  readonly fingerprint: string;
  readonly expiresAtMs: number;
  /** The id of the authority that signed it. It is valid only as long as that one. */
  readonly authorityId: string;
  /** 0 if a version before 0.6.0 has stored it. */
  readonly issuedAtMs: number;
  /** The name or IP address by which the user reaches the managers. Their certificates cover it. */
  readonly serverName: string;
}
export declare const UserCertificate: MessageType<UserCertificate>;
export declare function createUserCertificate(init?: Partial<UserCertificate>): UserCertificate;
export declare function readUserCertificate(reader: Reader, end: number): UserCertificate;
export declare function writeUserCertificate(message: UserCertificate, writer: Writer): Writer;

export interface User {
  readonly spec: UserSpec | undefined;
  /** Only these certificates identify the user. The newest is last. */
  readonly certificates: readonly UserCertificate[];
  /** The following fields are those of the resource, and are not stored in the payload. */
  readonly id: string;
  readonly version: number;
  readonly createdAtMs: number;
  /** Makes this user a rule: it has no certificates, and gives its role to those who log in. */
  readonly trust: Trust | undefined;
  /** When the user got each entry of `spec.stacks`. A missing entry is as old as the user. */
  readonly grantedAtMs: Readonly<Record<string, number>>;
}
export declare const User: MessageType<User>;
export declare function createUser(init?: Partial<User>): User;
export declare function readUser(reader: Reader, end: number): User;
export declare function writeUser(message: User, writer: Writer): Writer;

/** Which ID tokens of OpenID Connect a rule accepts. */
export interface Trust {
  readonly issuer: string;
  /** The audience of the tokens. */
  readonly clientId: string;
  /** `NAME=VALUE`. A token must have all of them. */
  readonly claims: readonly string[];
  /** Subjects, email addresses and names of logins. */
  readonly excluded: readonly string[];
  /** Accepts tokens that the client brings, instead of logins in a browser. */
  readonly isPipeline: boolean;
  /** Random. The leader replaces it to end all earlier logins. */
  readonly generation: string;
  /** Written by the leader, and emptied with each new generation. */
  readonly cutoffs: readonly LoginCutoff[];
  /** The rule comes from a backup, and may lack later exclusions. It admits no login until its next update. */
  readonly isSuspended: boolean;
}
export declare const Trust: MessageType<Trust>;
export declare function createTrust(init?: Partial<Trust>): Trust;
export declare function readTrust(reader: Reader, end: number): Trust;
export declare function writeTrust(message: Trust, writer: Writer): Writer;

/** Ends some of the logins by a rule for good. Later logins of the same people work. */
export interface LoginCutoff {
  /** An exclusion that was lifted. If empty, it stands for all logins without an email address. */
  readonly entry: string;
  /** It applies to the logins by this version of the rule and by earlier ones. */
  readonly ruleVersion: number;
}
export declare const LoginCutoff: MessageType<LoginCutoff>;
export declare function createLoginCutoff(init?: Partial<LoginCutoff>): LoginCutoff;
export declare function readLoginCutoff(reader: Reader, end: number): LoginCutoff;
export declare function writeLoginCutoff(message: LoginCutoff, writer: Writer): Writer;

/** What the rules with one issuer and client id share. In a request, an absent field keeps its value. */
export interface ProviderSettings {
  /** Roots to trust beside the machine's. */
  readonly caPem: string | undefined;
  /** A response only shows whether there is one. */
  readonly clientSecret: string | undefined;
  /** Further scopes, separated by spaces. */
  readonly scopes: string | undefined;
  /** Where the command line waits for the browser. 0 = any port. */
  readonly redirectPort: number | undefined;
  /** `scopes` replaces those that the leader would guess. In a request, it is read only with `scopes`. */
  readonly onlyScopes: boolean;
  /** The host in the command line's redirect URI: `localhost` or `127.0.0.1`. Empty means the latter. */
  readonly redirectHost: string | undefined;
}
export declare const ProviderSettings: MessageType<ProviderSettings>;
export declare function createProviderSettings(init?: Partial<ProviderSettings>): ProviderSettings;
export declare function readProviderSettings(reader: Reader, end: number): ProviderSettings;
export declare function writeProviderSettings(message: ProviderSettings, writer: Writer): Writer;

/** A user, or someone who has logged in by a rule. It has no rights: those are looked up at each use. */
export interface Principal {
  /** The id of the user or rule. A user has no other field. */
  readonly userId: string;
  readonly generation: string;
  readonly subject: string;
  /** Empty unless the issuer has verified it. */
  readonly email: string;
  /** At most two: from the ID token, and from UserInfo. They can exclude, but never admit. */
  readonly unverifiedEmails: readonly string[];
  /** The claim `preferred_username`, which is not verified either. */
  readonly username: string;
  /** The version of the rule that has admitted the login. 0 if a manager of 0.5.0 has handled it. */
  readonly ruleVersion: number;
}
export declare const Principal: MessageType<Principal>;
export declare function createPrincipal(init?: Partial<Principal>): Principal;
export declare function readPrincipal(reader: Reader, end: number): Principal;
export declare function writePrincipal(message: Principal, writer: Writer): Writer;

/** A token that must not be accepted again. Its key is a hash, or the id of a session. */
export interface SpentToken {
  readonly userId: string;
  readonly keptUntilMs: number;
}
export declare const SpentToken: MessageType<SpentToken>;
export declare function createSpentToken(init?: Partial<SpentToken>): SpentToken;
export declare function readSpentToken(reader: Reader, end: number): SpentToken;
export declare function writeSpentToken(message: SpentToken, writer: Writer): Writer;

/** Signs the certificates of users and of the managers' API listeners. No node trusts it. */
export interface UserAuthority {
  readonly certPem: string;
  /** Never in a response. */
  readonly keyPem: string;
}
export declare const UserAuthority: MessageType<UserAuthority>;
export declare function createUserAuthority(init?: Partial<UserAuthority>): UserAuthority;
export declare function readUserAuthority(reader: Reader, end: number): UserAuthority;
export declare function writeUserAuthority(message: UserAuthority, writer: Writer): Writer;

export interface ListUsersRequest {
}
export declare const ListUsersRequest: MessageType<ListUsersRequest>;
export declare function createListUsersRequest(init?: Partial<ListUsersRequest>): ListUsersRequest;
export declare function readListUsersRequest(reader: Reader, end: number): ListUsersRequest;
export declare function writeListUsersRequest(message: ListUsersRequest, writer: Writer): Writer;

export interface ListUsersResponse {
  readonly users: readonly User[];
  /** By the id of the provider. */
  readonly providers: Readonly<Record<string, ProviderSettings>>;
  readonly authorityPem: string;
}
export declare const ListUsersResponse: MessageType<ListUsersResponse>;
export declare function createListUsersResponse(init?: Partial<ListUsersResponse>): ListUsersResponse;
export declare function readListUsersResponse(reader: Reader, end: number): ListUsersResponse;
export declare function writeListUsersResponse(message: ListUsersResponse, writer: Writer): Writer;

export interface CreateUserRequest {
  readonly spec: UserSpec | undefined;
  /** A certificate request in PEM. Only its public key is used. */
  readonly csr: string;
  /** 0 = the default. */
  readonly validSeconds: number;
  /** See UserCertificate. Optional. */
  readonly serverName: string;
}
export declare const CreateUserRequest: MessageType<CreateUserRequest>;
export declare function createCreateUserRequest(init?: Partial<CreateUserRequest>): CreateUserRequest;
export declare function readCreateUserRequest(reader: Reader, end: number): CreateUserRequest;
export declare function writeCreateUserRequest(message: CreateUserRequest, writer: Writer): Writer;

export interface RenewUserRequest {
  readonly name: string;
  readonly csr: string;
  readonly validSeconds: number;
  /** Earlier certificates stay valid until they expire. */
  readonly keepOld: boolean;
  readonly serverName: string;
}
export declare const RenewUserRequest: MessageType<RenewUserRequest>;
export declare function createRenewUserRequest(init?: Partial<RenewUserRequest>): RenewUserRequest;
export declare function readRenewUserRequest(reader: Reader, end: number): RenewUserRequest;
export declare function writeRenewUserRequest(message: RenewUserRequest, writer: Writer): Writer;

export interface IssuedUserResponse {
  readonly user: User | undefined;
  readonly certPem: string;
  readonly authorityPem: string;
}
export declare const IssuedUserResponse: MessageType<IssuedUserResponse>;
export declare function createIssuedUserResponse(init?: Partial<IssuedUserResponse>): IssuedUserResponse;
export declare function readIssuedUserResponse(reader: Reader, end: number): IssuedUserResponse;
export declare function writeIssuedUserResponse(message: IssuedUserResponse, writer: Writer): Writer;

export interface UpdateUserRequest {
  readonly spec: UserSpec | undefined;
  /** The version of the user that the caller has read. */
  readonly version: number;
  /** For a rule. Only `claims` and `excluded` are read. If absent, both stay. */
  readonly trust: Trust | undefined;
  readonly provider: ProviderSettings | undefined;
}
export declare const UpdateUserRequest: MessageType<UpdateUserRequest>;
export declare function createUpdateUserRequest(init?: Partial<UpdateUserRequest>): UpdateUserRequest;
export declare function readUpdateUserRequest(reader: Reader, end: number): UpdateUserRequest;
export declare function writeUpdateUserRequest(message: UpdateUserRequest, writer: Writer): Writer;

export interface UpdateUserResponse {
  readonly ended: EndedLogins;
}
export declare const UpdateUserResponse: MessageType<UpdateUserResponse>;
export declare function createUpdateUserResponse(init?: Partial<UpdateUserResponse>): UpdateUserResponse;
export declare function readUpdateUserResponse(reader: Reader, end: number): UpdateUserResponse;
export declare function writeUpdateUserResponse(message: UpdateUserResponse, writer: Writer): Writer;

export interface RemoveUserRequest {
  readonly name: string;
}
export declare const RemoveUserRequest: MessageType<RemoveUserRequest>;
export declare function createRemoveUserRequest(init?: Partial<RemoveUserRequest>): RemoveUserRequest;
export declare function readRemoveUserRequest(reader: Reader, end: number): RemoveUserRequest;
export declare function writeRemoveUserRequest(message: RemoveUserRequest, writer: Writer): Writer;

export interface RemoveUserResponse {
}
export declare const RemoveUserResponse: MessageType<RemoveUserResponse>;
export declare function createRemoveUserResponse(init?: Partial<RemoveUserResponse>): RemoveUserResponse;
export declare function readRemoveUserResponse(reader: Reader, end: number): RemoveUserResponse;
export declare function writeRemoveUserResponse(message: RemoveUserResponse, writer: Writer): Writer;

export interface RotateUserAuthorityRequest {
}
export declare const RotateUserAuthorityRequest: MessageType<RotateUserAuthorityRequest>;
export declare function createRotateUserAuthorityRequest(init?: Partial<RotateUserAuthorityRequest>): RotateUserAuthorityRequest;
export declare function readRotateUserAuthorityRequest(reader: Reader, end: number): RotateUserAuthorityRequest;
export declare function writeRotateUserAuthorityRequest(message: RotateUserAuthorityRequest, writer: Writer): Writer;

export interface RotateUserAuthorityResponse {
}
export declare const RotateUserAuthorityResponse: MessageType<RotateUserAuthorityResponse>;
export declare function createRotateUserAuthorityResponse(init?: Partial<RotateUserAuthorityResponse>): RotateUserAuthorityResponse;
export declare function readRotateUserAuthorityResponse(reader: Reader, end: number): RotateUserAuthorityResponse;
export declare function writeRotateUserAuthorityResponse(message: RotateUserAuthorityResponse, writer: Writer): Writer;

export interface CreateRuleRequest {
  readonly spec: UserSpec | undefined;
  readonly trust: Trust | undefined;
  readonly provider: ProviderSettings | undefined;
}
export declare const CreateRuleRequest: MessageType<CreateRuleRequest>;
export declare function createCreateRuleRequest(init?: Partial<CreateRuleRequest>): CreateRuleRequest;
export declare function readCreateRuleRequest(reader: Reader, end: number): CreateRuleRequest;
export declare function writeCreateRuleRequest(message: CreateRuleRequest, writer: Writer): Writer;

export interface CreateRuleResponse {
}
export declare const CreateRuleResponse: MessageType<CreateRuleResponse>;
export declare function createCreateRuleResponse(init?: Partial<CreateRuleResponse>): CreateRuleResponse;
export declare function readCreateRuleResponse(reader: Reader, end: number): CreateRuleResponse;
export declare function writeCreateRuleResponse(message: CreateRuleResponse, writer: Writer): Writer;

export interface GetLoginPageRequest {
  readonly providerId: string;
}
export declare const GetLoginPageRequest: MessageType<GetLoginPageRequest>;
export declare function createGetLoginPageRequest(init?: Partial<GetLoginPageRequest>): GetLoginPageRequest;
export declare function readGetLoginPageRequest(reader: Reader, end: number): GetLoginPageRequest;
export declare function writeGetLoginPageRequest(message: GetLoginPageRequest, writer: Writer): Writer;

export interface GetLoginPageResponse {
  /** The issuer's login page, with the client id and the scopes. */
  readonly url: string;
  readonly redirectPort: number;
  readonly redirectHost: string;
}
export declare const GetLoginPageResponse: MessageType<GetLoginPageResponse>;
export declare function createGetLoginPageResponse(init?: Partial<GetLoginPageResponse>): GetLoginPageResponse;
export declare function readGetLoginPageResponse(reader: Reader, end: number): GetLoginPageResponse;
export declare function writeGetLoginPageResponse(message: GetLoginPageResponse, writer: Writer): Writer;

export interface FinishLoginRequest {
  /** The ID token of a pipeline. Without it, the next four fields describe a login in a browser. */
  readonly token: string;
  readonly providerId: string;
  readonly code: string;
  readonly verifier: string;
  readonly redirectUri: string;
  /** Asks for a certificate. In a browser, the nonce must have been the hash of its key. */
  readonly csr: string;
  /** The expected nonce, if there is no `csr`. */
  readonly nonce: string;
  /** The name of a rule. The default is the strongest that matches. */
  readonly rule: string;
  /** The client's IP address, for the audit log. */
  readonly address: string;
  /** The client's context, for the message about an expired certificate. */
  readonly contextName: string;
}
export declare const FinishLoginRequest: MessageType<FinishLoginRequest>;
export declare function createFinishLoginRequest(init?: Partial<FinishLoginRequest>): FinishLoginRequest;
export declare function readFinishLoginRequest(reader: Reader, end: number): FinishLoginRequest;
export declare function writeFinishLoginRequest(message: FinishLoginRequest, writer: Writer): Writer;

export interface FinishLoginResponse {
  readonly principal: Principal | undefined;
  readonly expiresAtMs: number;
  /** The names of the other rules that match. */
  readonly otherRules: readonly string[];
  readonly certPem: string;
  /** The caller's name and present rights. */
  readonly spec: UserSpec | undefined;
  /** Rules that need UserInfo were left out, because that request has failed. */
  readonly hasUncheckedRules: boolean;
}
export declare const FinishLoginResponse: MessageType<FinishLoginResponse>;
export declare function createFinishLoginResponse(init?: Partial<FinishLoginResponse>): FinishLoginResponse;
export declare function readFinishLoginResponse(reader: Reader, end: number): FinishLoginResponse;
export declare function writeFinishLoginResponse(message: FinishLoginResponse, writer: Writer): Writer;

/** What the token of a browser says. Managers sign it, and do not store it. */
export interface DashboardSession {
  readonly id: string;
  readonly principal: Principal | undefined;
  readonly expiresAtMs: number;
}
export declare const DashboardSession: MessageType<DashboardSession>;
export declare function createDashboardSession(init?: Partial<DashboardSession>): DashboardSession;
export declare function readDashboardSession(reader: Reader, end: number): DashboardSession;
export declare function writeDashboardSession(message: DashboardSession, writer: Writer): Writer;

export interface EndSessionRequest {
  readonly session: DashboardSession | undefined;
}
export declare const EndSessionRequest: MessageType<EndSessionRequest>;
export declare function createEndSessionRequest(init?: Partial<EndSessionRequest>): EndSessionRequest;
export declare function readEndSessionRequest(reader: Reader, end: number): EndSessionRequest;
export declare function writeEndSessionRequest(message: EndSessionRequest, writer: Writer): Writer;

export interface EndSessionResponse {
}
export declare const EndSessionResponse: MessageType<EndSessionResponse>;
export declare function createEndSessionResponse(init?: Partial<EndSessionResponse>): EndSessionResponse;
export declare function readEndSessionResponse(reader: Reader, end: number): EndSessionResponse;
export declare function writeEndSessionResponse(message: EndSessionResponse, writer: Writer): Writer;

/** One entry of the managers' log. It contains the results of a leader's transactions, so that followers only need to copy them into their tables. */
export interface InternalRaftRequest {
  /** Identifies this entry among those of the same proposer. */
  readonly id: number;
  /** Swarm's format: a single transaction without a version. Shoal reads it, but never writes it. */
  readonly action: readonly StoreAction[];
  /** The version of the newest transaction when these were validated. If a manager's newest version differs when it applies the entry, it skips the whole entry, as do all other managers. */
  readonly baseVersion: number;
  /** In the order in which they were made, with increasing versions. */
  readonly transactions: readonly StoreTransaction[];
}
export declare const InternalRaftRequest: MessageType<InternalRaftRequest>;
export declare function createInternalRaftRequest(init?: Partial<InternalRaftRequest>): InternalRaftRequest;
export declare function readInternalRaftRequest(reader: Reader, end: number): InternalRaftRequest;
export declare function writeInternalRaftRequest(message: InternalRaftRequest, writer: Writer): Writer;

/** The changes of one transaction, which are applied completely or not at all. */
export interface StoreTransaction {
  /** The version of the transaction, which becomes the `meta.version` of every object that it creates or updates. */
  readonly version: number;
  readonly actions: readonly StoreAction[];
  /** Who made it; see model/events/actor.ts. Empty from older leaders. */
  readonly actor: string;
  /** The leader's time, in milliseconds since 1970. Zero from older leaders. */
  readonly timeMs: number;
  /** Events that do not follow from the actions. A transaction may consist of them alone. */
  readonly records: readonly StoreRecord[];
}
export declare const StoreTransaction: MessageType<StoreTransaction>;
export declare function createStoreTransaction(init?: Partial<StoreTransaction>): StoreTransaction;
export declare function readStoreTransaction(reader: Reader, end: number): StoreTransaction;
export declare function writeStoreTransaction(message: StoreTransaction, writer: Writer): Writer;

/** Something that happened without changing an object, such as an exec or a refused request. */
export interface StoreRecord {
  readonly type: string;
  readonly action: string;
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
  /** The stack that the object belongs to, if any. */
  readonly stack: string;
}
export declare const StoreRecord: MessageType<StoreRecord>;
export declare function createStoreRecord(init?: Partial<StoreRecord>): StoreRecord;
export declare function readStoreRecord(reader: Reader, end: number): StoreRecord;
export declare function writeStoreRecord(message: StoreRecord, writer: Writer): Writer;

/** An event of the cluster. Every manager derives the same ones from the log. */
export interface StoreEvent {
  /** These five are as in StoreRecord. */
  readonly type: string;
  readonly action: string;
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly stack: string;
  /** The transaction, and the place among its actions and records. */
  readonly version: number;
  readonly index: number;
  readonly actor: string;
  readonly timeMs: number;
  /** The transaction had no time, so managers may disagree about `time_ms`. */
  readonly isTimeEstimated: boolean;
  /** It comes from a StoreRecord, and only the audit log shows it. */
  readonly isRecord: boolean;
}
export declare const StoreEvent: MessageType<StoreEvent>;
export declare function createStoreEvent(init?: Partial<StoreEvent>): StoreEvent;
export declare function readStoreEvent(reader: Reader, end: number): StoreEvent;
export declare function writeStoreEvent(message: StoreEvent, writer: Writer): Writer;

/** The newest event that one lane of the backlog no longer has. */
export interface StoreEventFloor {
  readonly lane: string;
  readonly version: number;
  readonly index: number;
}
export declare const StoreEventFloor: MessageType<StoreEventFloor>;
export declare function createStoreEventFloor(init?: Partial<StoreEventFloor>): StoreEventFloor;
export declare function readStoreEventFloor(reader: Reader, end: number): StoreEventFloor;
export declare function writeStoreEventFloor(message: StoreEventFloor, writer: Writer): Writer;

/** One object that was created, replaced or removed. */
export interface StoreAction {
  readonly action: StoreActionKind;
  readonly node: Node | undefined;
  readonly service: Service | undefined;
  readonly task: Task | undefined;
  readonly network: Network | undefined;
  readonly cluster: Cluster | undefined;
  readonly secret: Secret | undefined;
  readonly resource: Resource | undefined;
  readonly extension: Extension | undefined;
  readonly config: Config | undefined;
  readonly volume: Volume | undefined;
}
export declare const StoreAction: MessageType<StoreAction>;
export declare function createStoreAction(init?: Partial<StoreAction>): StoreAction;
export declare function readStoreAction(reader: Reader, end: number): StoreAction;
export declare function writeStoreAction(message: StoreAction, writer: Writer): Writer;

/** All objects of a store. It is written as a stream of messages with a few objects each. Because their lists are joined, they can be read as one message. */
export interface StoreSnapshot {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly networks: readonly Network[];
  readonly tasks: readonly Task[];
  readonly clusters: readonly Cluster[];
  readonly secrets: readonly Secret[];
  readonly resources: readonly Resource[];
  readonly extensions: readonly Extension[];
  readonly configs: readonly Config[];
  readonly volumes: readonly Volume[];
  /** The version of the newest transaction in the snapshot. */
  readonly version: number;
  /** The backlog of events. Older versions write neither field. */
  readonly events: readonly StoreEvent[];
  readonly eventFloors: readonly StoreEventFloor[];
}
export declare const StoreSnapshot: MessageType<StoreSnapshot>;
export declare function createStoreSnapshot(init?: Partial<StoreSnapshot>): StoreSnapshot;
export declare function readStoreSnapshot(reader: Reader, end: number): StoreSnapshot;
export declare function writeStoreSnapshot(message: StoreSnapshot, writer: Writer): Writer;

/** The managers at the time of the snapshot. */
export interface ClusterSnapshot {
  readonly members: readonly RaftMember[];
  /** Raft ids of former members, which are never reused. */
  readonly removed: readonly number[];
}
export declare const ClusterSnapshot: MessageType<ClusterSnapshot>;
export declare function createClusterSnapshot(init?: Partial<ClusterSnapshot>): ClusterSnapshot;
export declare function readClusterSnapshot(reader: Reader, end: number): ClusterSnapshot;
export declare function writeClusterSnapshot(message: ClusterSnapshot, writer: Writer): Writer;

/** A whole snapshot, as Swarm stores and sends it. */
export interface Snapshot {
  readonly version: SnapshotVersion;
  readonly membership: ClusterSnapshot | undefined;
  readonly store: StoreSnapshot | undefined;
}
export declare const Snapshot: MessageType<Snapshot>;
export declare function createSnapshot(init?: Partial<Snapshot>): Snapshot;
export declare function readSnapshot(reader: Reader, end: number): Snapshot;
export declare function writeSnapshot(message: Snapshot, writer: Writer): Writer;

/** Who has a role. The names are stored because the node or task may be removed. */
export interface RoleOwner {
  readonly nodeId: string;
  readonly nodeName: string;
  /** Only for a primary. */
  readonly taskId: string;
  readonly taskName: string;
}
export declare const RoleOwner: MessageType<RoleOwner>;
export declare function createRoleOwner(init?: Partial<RoleOwner>): RoleOwner;
export declare function readRoleOwner(reader: Reader, end: number): RoleOwner;
export declare function writeRoleOwner(message: RoleOwner, writer: Writer): Writer;

/** The last change of the leader, of the floating address's holder, or of one service's primary. Stored as the payload of one Resource. */
export interface RoleChange {
  /** `leader`, `address` or `primary`. */
  readonly role: string;
  /** Only for a primary. */
  readonly serviceId: string;
  /** Absent for the first known owner. */
  readonly from: RoleOwner | undefined;
  readonly to: RoleOwner | undefined;
  /** A code of `model/events/role-changes.ts`, and the same in words. */
  readonly reason: string;
  readonly message: string;
  /** The number of changes so far, by reason. */
  readonly counts: Readonly<Record<string, number>>;
  /** Only for the address: the nodes whose claim to hold it is known already. */
  readonly claimantIds: readonly string[];
}
export declare const RoleChange: MessageType<RoleChange>;
export declare function createRoleChange(init?: Partial<RoleChange>): RoleChange;
export declare function readRoleChange(reader: Reader, end: number): RoleChange;
export declare function writeRoleChange(message: RoleChange, writer: Writer): Writer;

/** The takeover as a whole. */
export interface Takeover {
  /** `moving`, `finishing` or `finished`. */
  readonly phase: string;
  /** The record of `shoal takeover`, as JSON. Managers do not read it. */
  readonly details: string;
  /** That of the resource; not stored in the payload. In a write, the version that the caller has read, or 0 for a new record. */
  readonly version: number;
}
export declare const Takeover: MessageType<Takeover>;
export declare function createTakeover(init?: Partial<Takeover>): Takeover;
export declare function readTakeover(reader: Reader, end: number): Takeover;
export declare function writeTakeover(message: Takeover, writer: Writer): Writer;

/** A group of services that has begun to move. A group without a record runs in Docker. */
export interface TakeoverGroup {
  readonly name: string;
  /** Shoal runs the services in `entering-shoal` and `shoal`, and not in `leaving-docker`, `leaving-shoal` and `entering-docker`. */
  readonly phase: string;
  readonly serviceIds: readonly string[];
  /** Names or ids. */
  readonly networks: readonly string[];
  /** The record of `shoal takeover`, as deflated JSON. It can exceed a log entry, so it is stored in resources of its own, whose ids contain `details_digest`. */
  readonly details: Uint8Array;
  readonly detailsDigest: string;
  /** As in `Takeover`. */
  readonly version: number;
  /** Only in `entering-shoal`. The scheduler prefers these nodes for the first tasks. */
  readonly places: readonly TakeoverPlace[];
}
export declare const TakeoverGroup: MessageType<TakeoverGroup>;
export declare function createTakeoverGroup(init?: Partial<TakeoverGroup>): TakeoverGroup;
export declare function readTakeoverGroup(reader: Reader, end: number): TakeoverGroup;
export declare function writeTakeoverGroup(message: TakeoverGroup, writer: Writer): Writer;

/** The node on which a replica ran in Docker. */
export interface TakeoverPlace {
  readonly serviceId: string;
  readonly slot: number;
  readonly nodeId: string;
}
export declare const TakeoverPlace: MessageType<TakeoverPlace>;
export declare function createTakeoverPlace(init?: Partial<TakeoverPlace>): TakeoverPlace;
export declare function readTakeoverPlace(reader: Reader, end: number): TakeoverPlace;
export declare function writeTakeoverPlace(message: TakeoverPlace, writer: Writer): Writer;

/** What Docker last said about one object. It tells a change in Docker from a change in Shoal. */
export interface TakeoverOrigin {
  /** Of the fields that Shoal has taken. Empty if it never took the object. */
  readonly digest: string;
  /** Only for a node. */
  readonly nodeSpec: NodeSpec | undefined;
  /** Why Shoal could not take Docker's present object. */
  readonly problem: string;
  /** Docker has removed the object, and Shoal still used it then. */
  readonly isGone: boolean;
  /** Only for the cluster: the version of the newest state that was brought in. */
  readonly dockerVersion: number;
}
export declare const TakeoverOrigin: MessageType<TakeoverOrigin>;
export declare function createTakeoverOrigin(init?: Partial<TakeoverOrigin>): TakeoverOrigin;
export declare function readTakeoverOrigin(reader: Reader, end: number): TakeoverOrigin;
export declare function writeTakeoverOrigin(message: TakeoverOrigin, writer: Writer): Writer;

export interface GetTakeoverRequest {
}
export declare const GetTakeoverRequest: MessageType<GetTakeoverRequest>;
export declare function createGetTakeoverRequest(init?: Partial<GetTakeoverRequest>): GetTakeoverRequest;
export declare function readGetTakeoverRequest(reader: Reader, end: number): GetTakeoverRequest;
export declare function writeGetTakeoverRequest(message: GetTakeoverRequest, writer: Writer): Writer;

export interface GetTakeoverResponse {
  /** Absent if the swarm was not taken over. */
  readonly takeover: Takeover | undefined;
  readonly groups: readonly TakeoverGroup[];
  readonly dockerServiceIds: readonly string[];
}
export declare const GetTakeoverResponse: MessageType<GetTakeoverResponse>;
export declare function createGetTakeoverResponse(init?: Partial<GetTakeoverResponse>): GetTakeoverResponse;
export declare function readGetTakeoverResponse(reader: Reader, end: number): GetTakeoverResponse;
export declare function writeGetTakeoverResponse(message: GetTakeoverResponse, writer: Writer): Writer;

export interface SaveTakeoverRequest {
  readonly takeover: Takeover | undefined;
}
export declare const SaveTakeoverRequest: MessageType<SaveTakeoverRequest>;
export declare function createSaveTakeoverRequest(init?: Partial<SaveTakeoverRequest>): SaveTakeoverRequest;
export declare function readSaveTakeoverRequest(reader: Reader, end: number): SaveTakeoverRequest;
export declare function writeSaveTakeoverRequest(message: SaveTakeoverRequest, writer: Writer): Writer;

export interface SaveTakeoverGroupRequest {
  readonly group: TakeoverGroup | undefined;
}
export declare const SaveTakeoverGroupRequest: MessageType<SaveTakeoverGroupRequest>;
export declare function createSaveTakeoverGroupRequest(init?: Partial<SaveTakeoverGroupRequest>): SaveTakeoverGroupRequest;
export declare function readSaveTakeoverGroupRequest(reader: Reader, end: number): SaveTakeoverGroupRequest;
export declare function writeSaveTakeoverGroupRequest(message: SaveTakeoverGroupRequest, writer: Writer): Writer;

export interface SaveTakeoverResponse {
  readonly version: number;
}
export declare const SaveTakeoverResponse: MessageType<SaveTakeoverResponse>;
export declare function createSaveTakeoverResponse(init?: Partial<SaveTakeoverResponse>): SaveTakeoverResponse;
export declare function readSaveTakeoverResponse(reader: Reader, end: number): SaveTakeoverResponse;
export declare function writeSaveTakeoverResponse(message: SaveTakeoverResponse, writer: Writer): Writer;

export interface RemoveTakeoverGroupRequest {
  readonly name: string;
  readonly version: number;
}
export declare const RemoveTakeoverGroupRequest: MessageType<RemoveTakeoverGroupRequest>;
export declare function createRemoveTakeoverGroupRequest(init?: Partial<RemoveTakeoverGroupRequest>): RemoveTakeoverGroupRequest;
export declare function readRemoveTakeoverGroupRequest(reader: Reader, end: number): RemoveTakeoverGroupRequest;
export declare function writeRemoveTakeoverGroupRequest(message: RemoveTakeoverGroupRequest, writer: Writer): Writer;

export interface RemoveTakeoverGroupResponse {
}
export declare const RemoveTakeoverGroupResponse: MessageType<RemoveTakeoverGroupResponse>;
export declare function createRemoveTakeoverGroupResponse(init?: Partial<RemoveTakeoverGroupResponse>): RemoveTakeoverGroupResponse;
export declare function readRemoveTakeoverGroupResponse(reader: Reader, end: number): RemoveTakeoverGroupResponse;
export declare function writeRemoveTakeoverGroupResponse(message: RemoveTakeoverGroupResponse, writer: Writer): Writer;

/** A part of Docker's converted state. The whole state can exceed a message. */
export interface TakeoverPart {
  readonly clusterId: string;
  /** Each part has the version of the whole state. Objects come after those that they refer to. */
  readonly objects: StoreSnapshot | undefined;
  /** Only in the first part: all of Docker's nodes, services, networks, secrets and configs. */
  readonly allIds: readonly string[];
  readonly isFirst: boolean;
  /** The objects of this part that services use which still run in Docker. */
  readonly neededIds: readonly string[];
}
export declare const TakeoverPart: MessageType<TakeoverPart>;
export declare function createTakeoverPart(init?: Partial<TakeoverPart>): TakeoverPart;
export declare function readTakeoverPart(reader: Reader, end: number): TakeoverPart;
export declare function writeTakeoverPart(message: TakeoverPart, writer: Writer): Writer;

/** What Shoal has made of one of Docker's objects. */
export interface TakeoverResult {
  /** For example `secret db_password`. */
  readonly subject: string;
  /** Empty if the object is as in Docker. */
  readonly problem: string;
}
export declare const TakeoverResult: MessageType<TakeoverResult>;
export declare function createTakeoverResult(init?: Partial<TakeoverResult>): TakeoverResult;
export declare function readTakeoverResult(reader: Reader, end: number): TakeoverResult;
export declare function writeTakeoverResult(message: TakeoverResult, writer: Writer): Writer;

export interface TakeoverResults {
  readonly results: readonly TakeoverResult[];
}
export declare const TakeoverResults: MessageType<TakeoverResults>;
export declare function createTakeoverResults(init?: Partial<TakeoverResults>): TakeoverResults;
export declare function readTakeoverResults(reader: Reader, end: number): TakeoverResults;
export declare function writeTakeoverResults(message: TakeoverResults, writer: Writer): Writer;

export interface SessionRequest {
  readonly description: NodeDescription | undefined;
  /** Empty for a new session. An unknown id starts a new one, too. */
  readonly sessionId: string;
  /** Shoal only. Lets the leader resume tasks that it retired while the node was down. Absent if the node does not know; the leader then assumes that they still run. */
  readonly running: RunningTasks | undefined;
  /** Shoal only. The tasks whose containers may start before the node gets its assignments. */
  readonly startingTaskIds: readonly string[];
  /** Shoal only, and only without `running`. The tasks whose containers ran when they were last seen. */
  readonly startedTaskIds: readonly string[];
  /** Shoal only. The `state` of the node's last assignments. */
  readonly seenState: StateMark | undefined;
}
export declare const SessionRequest: MessageType<SessionRequest>;
export declare function createSessionRequest(init?: Partial<SessionRequest>): SessionRequest;
export declare function readSessionRequest(reader: Reader, end: number): SessionRequest;
export declare function writeSessionRequest(message: SessionRequest, writer: Writer): Writer;

/** Shoal only. Names a committed state of the swarm, so that a leader can tell whether its own state continues that one. */
export interface StateMark {
  /** These two are from the `StateLineage` of that state. */
  readonly generation: number;
  readonly epochId: string;
  /** The version of the store. */
  readonly version: number;
}
export declare const StateMark: MessageType<StateMark>;
export declare function createStateMark(init?: Partial<StateMark>): StateMark;
export declare function readStateMark(reader: Reader, end: number): StateMark;
export declare function writeStateMark(message: StateMark, writer: Writer): Writer;

/** Shoal only. The stored record of the leaders through which the state has passed. */
export interface StateLineage {
  /** Rises when an admin chooses a state. What nodes have seen before that does not count. */
  readonly generation: number;
  /** The latest ones of this generation, oldest first. */
  readonly epochs: readonly StateLineageEpoch[];
}
export declare const StateLineage: MessageType<StateLineage>;
export declare function createStateLineage(init?: Partial<StateLineage>): StateLineage;
export declare function readStateLineage(reader: Reader, end: number): StateLineage;
export declare function writeStateLineage(message: StateLineage, writer: Writer): Writer;

export interface StateLineageEpoch {
  /** Random, because the terms of Raft repeat after a disk has gone back. */
  readonly id: string;
  /** The last version of the epoch before it. */
  readonly afterVersion: number;
}
export declare const StateLineageEpoch: MessageType<StateLineageEpoch>;
export declare function createStateLineageEpoch(init?: Partial<StateLineageEpoch>): StateLineageEpoch;
export declare function readStateLineageEpoch(reader: Reader, end: number): StateLineageEpoch;
export declare function writeStateLineageEpoch(message: StateLineageEpoch, writer: Writer): Writer;

/** The tasks whose containers run on a node. */
export interface RunningTasks {
  readonly ids: readonly string[];
}
export declare const RunningTasks: MessageType<RunningTasks>;
export declare function createRunningTasks(init?: Partial<RunningTasks>): RunningTasks;
export declare function readRunningTasks(reader: Reader, end: number): RunningTasks;
export declare function writeRunningTasks(message: RunningTasks, writer: Writer): Writer;

export interface SessionMessage {
  /** Identifies the session in all later calls. Only the current leader knows it. */
  readonly sessionId: string;
  /** The node in the cluster's state, with its role, availability and address block. */
  readonly node: Node | undefined;
  /** Where to look for the leader when the session ends. Agents save the list on disk. */
  readonly managers: readonly WeightedPeer[];
  /** Keys for the gossip protocol of Docker engines. Shoal's agents do not use them. */
  readonly networkBootstrapKeys: readonly EncryptionKey[];
  /** The root certificates to trust, in PEM; two during a root rotation. */
  readonly rootCa: Uint8Array;
  /** A worker checks the plugins that are installed on it against this. */
  readonly policy: HostAccessPolicy | undefined;
  readonly signatures: SignaturePolicy | undefined;
  /** Whether the containers of `docker run` get their own user namespace by default. */
  readonly isUsernsPrivate: boolean;
  readonly logPolicy: LogPolicy | undefined;
}
export declare const SessionMessage: MessageType<SessionMessage>;
export declare function createSessionMessage(init?: Partial<SessionMessage>): SessionMessage;
export declare function readSessionMessage(reader: Reader, end: number): SessionMessage;
export declare function writeSessionMessage(message: SessionMessage, writer: Writer): Writer;

export interface LogPolicy {
  /** The cluster's label `shoal.log-retention`. */
  readonly retention: string;
  /** Oldest first. */
  readonly erasures: readonly LogErasure[];
}
export declare const LogPolicy: MessageType<LogPolicy>;
export declare function createLogPolicy(init?: Partial<LogPolicy>): LogPolicy;
export declare function readLogPolicy(reader: Reader, end: number): LogPolicy;
export declare function writeLogPolicy(message: LogPolicy, writer: Writer): Writer;

export interface SignaturePolicy {
  /** The cluster's label `shoal.require-signature`. */
  readonly rules: string;
}
export declare const SignaturePolicy: MessageType<SignaturePolicy>;
export declare function createSignaturePolicy(init?: Partial<SignaturePolicy>): SignaturePolicy;
export declare function readSignaturePolicy(reader: Reader, end: number): SignaturePolicy;
export declare function writeSignaturePolicy(message: SignaturePolicy, writer: Writer): Writer;

export interface HostAccessPolicy {
  /** The words of the cluster's label `shoal.allow`. */
  readonly allowed: readonly string[];
}
export declare const HostAccessPolicy: MessageType<HostAccessPolicy>;
export declare function createHostAccessPolicy(init?: Partial<HostAccessPolicy>): HostAccessPolicy;
export declare function readHostAccessPolicy(reader: Reader, end: number): HostAccessPolicy;
export declare function writeHostAccessPolicy(message: HostAccessPolicy, writer: Writer): Writer;

export interface HeartbeatRequest {
  readonly sessionId: string;
  /** Set in the last heartbeat of a daemon that stops on purpose. Managers that do not support it count the node as down after three missed heartbeats. */
  readonly stop: PlannedStop | undefined;
  /** Shoal only. The caller knows that it is a clone of the node. It has no session and asks for none. The leader shows a condition of the node while these arrive. */
  readonly isClone: boolean;
}
export declare const HeartbeatRequest: MessageType<HeartbeatRequest>;
export declare function createHeartbeatRequest(init?: Partial<HeartbeatRequest>): HeartbeatRequest;
export declare function readHeartbeatRequest(reader: Reader, end: number): HeartbeatRequest;
export declare function writeHeartbeatRequest(message: HeartbeatRequest, writer: Writer): Writer;

/** Only Shoal's agents send this. */
export interface PlannedStop {
  /** The daemon will be back within this time and its containers keep running, so the node keeps its tasks until then. Zero: the machine shuts down, and its tasks should run elsewhere. */
  readonly returnWithin: Duration | undefined;
}
export declare const PlannedStop: MessageType<PlannedStop>;
export declare function createPlannedStop(init?: Partial<PlannedStop>): PlannedStop;
export declare function readPlannedStop(reader: Reader, end: number): PlannedStop;
export declare function writePlannedStop(message: PlannedStop, writer: Writer): Writer;

export interface HeartbeatResponse {
  /** Time until the next heartbeat. It grows with the number of nodes. After three missed heartbeats, the node is down. */
  readonly period: Duration | undefined;
  /** The period for this number of nodes if the user had set none. It tells an agent whether it has to queue for a new leader. Without it, the agent goes by `period`. */
  readonly defaultPeriod: Duration | undefined;
}
export declare const HeartbeatResponse: MessageType<HeartbeatResponse>;
export declare function createHeartbeatResponse(init?: Partial<HeartbeatResponse>): HeartbeatResponse;
export declare function readHeartbeatResponse(reader: Reader, end: number): HeartbeatResponse;
export declare function writeHeartbeatResponse(message: HeartbeatResponse, writer: Writer): Writer;

export interface UpdateTaskStatusRequest {
  readonly sessionId: string;
  readonly updates: readonly UpdateTaskStatusRequestTaskStatusUpdate[];
}
export declare const UpdateTaskStatusRequest: MessageType<UpdateTaskStatusRequest>;
export declare function createUpdateTaskStatusRequest(init?: Partial<UpdateTaskStatusRequest>): UpdateTaskStatusRequest;
export declare function readUpdateTaskStatusRequest(reader: Reader, end: number): UpdateTaskStatusRequest;
export declare function writeUpdateTaskStatusRequest(message: UpdateTaskStatusRequest, writer: Writer): Writer;

export interface UpdateTaskStatusRequestTaskStatusUpdate {
  readonly taskId: string;
  readonly status: TaskStatus | undefined;
}
export declare const UpdateTaskStatusRequestTaskStatusUpdate: MessageType<UpdateTaskStatusRequestTaskStatusUpdate>;
export declare function createUpdateTaskStatusRequestTaskStatusUpdate(init?: Partial<UpdateTaskStatusRequestTaskStatusUpdate>): UpdateTaskStatusRequestTaskStatusUpdate;
export declare function readUpdateTaskStatusRequestTaskStatusUpdate(reader: Reader, end: number): UpdateTaskStatusRequestTaskStatusUpdate;
export declare function writeUpdateTaskStatusRequestTaskStatusUpdate(message: UpdateTaskStatusRequestTaskStatusUpdate, writer: Writer): Writer;

export interface UpdateTaskStatusResponse {
}
export declare const UpdateTaskStatusResponse: MessageType<UpdateTaskStatusResponse>;
export declare function createUpdateTaskStatusResponse(init?: Partial<UpdateTaskStatusResponse>): UpdateTaskStatusResponse;
export declare function readUpdateTaskStatusResponse(reader: Reader, end: number): UpdateTaskStatusResponse;
export declare function writeUpdateTaskStatusResponse(message: UpdateTaskStatusResponse, writer: Writer): Writer;

export interface UpdateVolumeStatusRequest {
  readonly sessionId: string;
  readonly updates: readonly UpdateVolumeStatusRequestVolumeStatusUpdate[];
}
export declare const UpdateVolumeStatusRequest: MessageType<UpdateVolumeStatusRequest>;
export declare function createUpdateVolumeStatusRequest(init?: Partial<UpdateVolumeStatusRequest>): UpdateVolumeStatusRequest;
export declare function readUpdateVolumeStatusRequest(reader: Reader, end: number): UpdateVolumeStatusRequest;
export declare function writeUpdateVolumeStatusRequest(message: UpdateVolumeStatusRequest, writer: Writer): Writer;

export interface UpdateVolumeStatusRequestVolumeStatusUpdate {
  readonly id: string;
  /** The node no longer uses the volume, which can be detached from it. */
  readonly unpublished: boolean;
}
export declare const UpdateVolumeStatusRequestVolumeStatusUpdate: MessageType<UpdateVolumeStatusRequestVolumeStatusUpdate>;
export declare function createUpdateVolumeStatusRequestVolumeStatusUpdate(init?: Partial<UpdateVolumeStatusRequestVolumeStatusUpdate>): UpdateVolumeStatusRequestVolumeStatusUpdate;
export declare function readUpdateVolumeStatusRequestVolumeStatusUpdate(reader: Reader, end: number): UpdateVolumeStatusRequestVolumeStatusUpdate;
export declare function writeUpdateVolumeStatusRequestVolumeStatusUpdate(message: UpdateVolumeStatusRequestVolumeStatusUpdate, writer: Writer): Writer;

export interface UpdateVolumeStatusResponse {
}
export declare const UpdateVolumeStatusResponse: MessageType<UpdateVolumeStatusResponse>;
export declare function createUpdateVolumeStatusResponse(init?: Partial<UpdateVolumeStatusResponse>): UpdateVolumeStatusResponse;
export declare function readUpdateVolumeStatusResponse(reader: Reader, end: number): UpdateVolumeStatusResponse;
export declare function writeUpdateVolumeStatusResponse(message: UpdateVolumeStatusResponse, writer: Writer): Writer;

export interface TasksRequest {
  readonly sessionId: string;
}
export declare const TasksRequest: MessageType<TasksRequest>;
export declare function createTasksRequest(init?: Partial<TasksRequest>): TasksRequest;
export declare function readTasksRequest(reader: Reader, end: number): TasksRequest;
export declare function writeTasksRequest(message: TasksRequest, writer: Writer): Writer;

export interface TasksMessage {
  readonly tasks: readonly Task[];
}
export declare const TasksMessage: MessageType<TasksMessage>;
export declare function createTasksMessage(init?: Partial<TasksMessage>): TasksMessage;
export declare function readTasksMessage(reader: Reader, end: number): TasksMessage;
export declare function writeTasksMessage(message: TasksMessage, writer: Writer): Writer;

export interface AssignmentsRequest {
  readonly sessionId: string;
}
export declare const AssignmentsRequest: MessageType<AssignmentsRequest>;
export declare function createAssignmentsRequest(init?: Partial<AssignmentsRequest>): AssignmentsRequest;
export declare function readAssignmentsRequest(reader: Reader, end: number): AssignmentsRequest;
export declare function writeAssignmentsRequest(message: AssignmentsRequest, writer: Writer): Writer;

export interface AssignmentsMessage {
  readonly type: AssignmentsMessageType;
  /** The `results_in` of the previous message. Empty for a complete set. */
  readonly appliesTo: string;
  readonly resultsIn: string;
  /** Apply in the order secrets, configs, tasks, volumes, so that tasks find what they refer to. */
  readonly changes: readonly AssignmentChange[];
  /** Shoal only. The state from which the message was made. */
  readonly state: StateMark | undefined;
}
export declare const AssignmentsMessage: MessageType<AssignmentsMessage>;
export declare function createAssignmentsMessage(init?: Partial<AssignmentsMessage>): AssignmentsMessage;
export declare function readAssignmentsMessage(reader: Reader, end: number): AssignmentsMessage;
export declare function writeAssignmentsMessage(message: AssignmentsMessage, writer: Writer): Writer;

export interface WeightedPeer {
  readonly peer: Peer | undefined;
  /** The preference for this manager. All managers have the same; agents adjust it by experience. */
  readonly weight: number;
}
export declare const WeightedPeer: MessageType<WeightedPeer>;
export declare function createWeightedPeer(init?: Partial<WeightedPeer>): WeightedPeer;
export declare function readWeightedPeer(reader: Reader, end: number): WeightedPeer;
export declare function writeWeightedPeer(message: WeightedPeer, writer: Writer): Writer;

export interface HealthCheckRequest {
  readonly service: string;
}
export declare const HealthCheckRequest: MessageType<HealthCheckRequest>;
export declare function createHealthCheckRequest(init?: Partial<HealthCheckRequest>): HealthCheckRequest;
export declare function readHealthCheckRequest(reader: Reader, end: number): HealthCheckRequest;
export declare function writeHealthCheckRequest(message: HealthCheckRequest, writer: Writer): Writer;

export interface HealthCheckResponse {
  readonly status: HealthCheckResponseServingStatus;
}
export declare const HealthCheckResponse: MessageType<HealthCheckResponse>;
export declare function createHealthCheckResponse(init?: Partial<HealthCheckResponse>): HealthCheckResponse;
export declare function readHealthCheckResponse(reader: Reader, end: number): HealthCheckResponse;
export declare function writeHealthCheckResponse(message: HealthCheckResponse, writer: Writer): Writer;

/** What a tag means on the trusted node that has set it last. Stored as the payload of a Resource, so that the tag outlasts its node. A tag has one record for each architecture. */
export interface ImageTag {
  /** In full form. */
  readonly name: string;
  readonly architecture: string;
  /** Of the index or manifest. */
  readonly digest: string;
  readonly nodeId: string;
  /** When the node set the tag, on the leader's clock. */
  readonly namedAtMs: number;
  /** Whether a deployment has built another image on it. */
  readonly isBase: boolean;
}
export declare const ImageTag: MessageType<ImageTag>;
export declare function createImageTag(init?: Partial<ImageTag>): ImageTag;
export declare function readImageTag(reader: Reader, end: number): ImageTag;
export declare function writeImageTag(message: ImageTag, writer: Writer): Writer;

export interface SubscribeLogsRequest {
  readonly selector: LogSelector | undefined;
  readonly options: LogSubscriptionOptions | undefined;
}
export declare const SubscribeLogsRequest: MessageType<SubscribeLogsRequest>;
export declare function createSubscribeLogsRequest(init?: Partial<SubscribeLogsRequest>): SubscribeLogsRequest;
export declare function readSubscribeLogsRequest(reader: Reader, end: number): SubscribeLogsRequest;
export declare function writeSubscribeLogsRequest(message: SubscribeLogsRequest, writer: Writer): Writer;

export interface SubscribeLogsMessage {
  readonly messages: readonly LogMessage[];
}
export declare const SubscribeLogsMessage: MessageType<SubscribeLogsMessage>;
export declare function createSubscribeLogsMessage(init?: Partial<SubscribeLogsMessage>): SubscribeLogsMessage;
export declare function readSubscribeLogsMessage(reader: Reader, end: number): SubscribeLogsMessage;
export declare function writeSubscribeLogsMessage(message: SubscribeLogsMessage, writer: Writer): Writer;

export interface ListenSubscriptionsRequest {
}
export declare const ListenSubscriptionsRequest: MessageType<ListenSubscriptionsRequest>;
export declare function createListenSubscriptionsRequest(init?: Partial<ListenSubscriptionsRequest>): ListenSubscriptionsRequest;
export declare function readListenSubscriptionsRequest(reader: Reader, end: number): ListenSubscriptionsRequest;
export declare function writeListenSubscriptionsRequest(message: ListenSubscriptionsRequest, writer: Writer): Writer;

export interface SubscriptionMessage {
  readonly id: string;
  readonly selector: LogSelector | undefined;
  readonly options: LogSubscriptionOptions | undefined;
  readonly close: boolean;
}
export declare const SubscriptionMessage: MessageType<SubscriptionMessage>;
export declare function createSubscriptionMessage(init?: Partial<SubscriptionMessage>): SubscriptionMessage;
export declare function readSubscriptionMessage(reader: Reader, end: number): SubscriptionMessage;
export declare function writeSubscriptionMessage(message: SubscriptionMessage, writer: Writer): Writer;

export interface PublishLogsMessage {
  readonly subscriptionId: string;
  readonly messages: readonly LogMessage[];
  readonly close: boolean;
}
export declare const PublishLogsMessage: MessageType<PublishLogsMessage>;
export declare function createPublishLogsMessage(init?: Partial<PublishLogsMessage>): PublishLogsMessage;
export declare function readPublishLogsMessage(reader: Reader, end: number): PublishLogsMessage;
export declare function writePublishLogsMessage(message: PublishLogsMessage, writer: Writer): Writer;

export interface PublishLogsResponse {
}
export declare const PublishLogsResponse: MessageType<PublishLogsResponse>;
export declare function createPublishLogsResponse(init?: Partial<PublishLogsResponse>): PublishLogsResponse;
export declare function readPublishLogsResponse(reader: Reader, end: number): PublishLogsResponse;
export declare function writePublishLogsResponse(message: PublishLogsResponse, writer: Writer): Writer;

export interface LogSubscriptionOptions {
  readonly streams: readonly LogStream[];
  readonly follow: boolean;
  readonly tail: number;
  readonly since: Timestamp | undefined;
}
export declare const LogSubscriptionOptions: MessageType<LogSubscriptionOptions>;
export declare function createLogSubscriptionOptions(init?: Partial<LogSubscriptionOptions>): LogSubscriptionOptions;
export declare function readLogSubscriptionOptions(reader: Reader, end: number): LogSubscriptionOptions;
export declare function writeLogSubscriptionOptions(message: LogSubscriptionOptions, writer: Writer): Writer;

export interface LogSelector {
  readonly serviceIds: readonly string[];
  readonly nodeIds: readonly string[];
  readonly taskIds: readonly string[];
}
export declare const LogSelector: MessageType<LogSelector>;
export declare function createLogSelector(init?: Partial<LogSelector>): LogSelector;
export declare function readLogSelector(reader: Reader, end: number): LogSelector;
export declare function writeLogSelector(message: LogSelector, writer: Writer): Writer;

export interface LogMessage {
  readonly context: LogContext | undefined;
  readonly timestamp: Timestamp | undefined;
  readonly stream: LogStream;
  readonly data: Uint8Array;
  readonly attrs: readonly LogAttr[];
}
export declare const LogMessage: MessageType<LogMessage>;
export declare function createLogMessage(init?: Partial<LogMessage>): LogMessage;
export declare function readLogMessage(reader: Reader, end: number): LogMessage;
export declare function writeLogMessage(message: LogMessage, writer: Writer): Writer;

export interface AttachNetworkRequest {
  readonly config: NetworkAttachmentConfig | undefined;
  readonly containerId: string;
  /** The name of a container without a task, for DNS and error messages. Only in Shoal. */
  readonly containerName: string;
}
export declare const AttachNetworkRequest: MessageType<AttachNetworkRequest>;
export declare function createAttachNetworkRequest(init?: Partial<AttachNetworkRequest>): AttachNetworkRequest;
export declare function readAttachNetworkRequest(reader: Reader, end: number): AttachNetworkRequest;
export declare function writeAttachNetworkRequest(message: AttachNetworkRequest, writer: Writer): Writer;

export interface AttachNetworkResponse {
  readonly attachmentId: string;
}
export declare const AttachNetworkResponse: MessageType<AttachNetworkResponse>;
export declare function createAttachNetworkResponse(init?: Partial<AttachNetworkResponse>): AttachNetworkResponse;
export declare function readAttachNetworkResponse(reader: Reader, end: number): AttachNetworkResponse;
export declare function writeAttachNetworkResponse(message: AttachNetworkResponse, writer: Writer): Writer;

export interface DetachNetworkRequest {
  readonly attachmentId: string;
}
export declare const DetachNetworkRequest: MessageType<DetachNetworkRequest>;
export declare function createDetachNetworkRequest(init?: Partial<DetachNetworkRequest>): DetachNetworkRequest;
export declare function readDetachNetworkRequest(reader: Reader, end: number): DetachNetworkRequest;
export declare function writeDetachNetworkRequest(message: DetachNetworkRequest, writer: Writer): Writer;

export interface DetachNetworkResponse {
}
export declare const DetachNetworkResponse: MessageType<DetachNetworkResponse>;
export declare function createDetachNetworkResponse(init?: Partial<DetachNetworkResponse>): DetachNetworkResponse;
export declare function readDetachNetworkResponse(reader: Reader, end: number): DetachNetworkResponse;
export declare function writeDetachNetworkResponse(message: DetachNetworkResponse, writer: Writer): Writer;

export interface WatchRequest {
  readonly entries: readonly WatchRequestWatchEntry[];
  readonly resumeFrom: Version | undefined;
  readonly includeOldObject: boolean;
}
export declare const WatchRequest: MessageType<WatchRequest>;
export declare function createWatchRequest(init?: Partial<WatchRequest>): WatchRequest;
export declare function readWatchRequest(reader: Reader, end: number): WatchRequest;
export declare function writeWatchRequest(message: WatchRequest, writer: Writer): Writer;

export interface WatchRequestWatchEntry {
  readonly kind: string;
  readonly action: WatchActionKind;
  readonly filters: readonly SelectBy[];
}
export declare const WatchRequestWatchEntry: MessageType<WatchRequestWatchEntry>;
export declare function createWatchRequestWatchEntry(init?: Partial<WatchRequestWatchEntry>): WatchRequestWatchEntry;
export declare function readWatchRequestWatchEntry(reader: Reader, end: number): WatchRequestWatchEntry;
export declare function writeWatchRequestWatchEntry(message: WatchRequestWatchEntry, writer: Writer): Writer;

export interface WatchMessage {
  readonly events: readonly WatchMessageEvent[];
  readonly version: Version | undefined;
}
export declare const WatchMessage: MessageType<WatchMessage>;
export declare function createWatchMessage(init?: Partial<WatchMessage>): WatchMessage;
export declare function readWatchMessage(reader: Reader, end: number): WatchMessage;
export declare function writeWatchMessage(message: WatchMessage, writer: Writer): Writer;

export interface WatchMessageEvent {
  readonly action: WatchActionKind;
  readonly object: Object | undefined;
  readonly oldObject: Object | undefined;
}
export declare const WatchMessageEvent: MessageType<WatchMessageEvent>;
export declare function createWatchMessageEvent(init?: Partial<WatchMessageEvent>): WatchMessageEvent;
export declare function readWatchMessageEvent(reader: Reader, end: number): WatchMessageEvent;
export declare function writeWatchMessageEvent(message: WatchMessageEvent, writer: Writer): Writer;

export declare const CAService: {
  readonly name: 'docker.swarmkit.v1.CA';
  readonly methods: {
    readonly getRootCACertificate: Method<GetRootCACertificateRequest, GetRootCACertificateResponse, false, false>;
    readonly getUnlockKey: Method<GetUnlockKeyRequest, GetUnlockKeyResponse, false, false>;
  };
};

export declare const NodeCAService: {
  readonly name: 'docker.swarmkit.v1.NodeCA';
  readonly methods: {
    readonly issueNodeCertificate: Method<IssueNodeCertificateRequest, IssueNodeCertificateResponse, false, false>;
    readonly nodeCertificateStatus: Method<NodeCertificateStatusRequest, NodeCertificateStatusResponse, false, false>;
  };
};

export declare const RaftService: {
  readonly name: 'docker.swarmkit.v1.Raft';
  readonly methods: {
    readonly processRaftMessage: Method<ProcessRaftMessageRequest, ProcessRaftMessageResponse, false, false>;
    readonly streamRaftMessage: Method<StreamRaftMessageRequest, StreamRaftMessageResponse, true, false>;
    readonly resolveAddress: Method<ResolveAddressRequest, ResolveAddressResponse, false, false>;
  };
};

export declare const RaftMembershipService: {
  readonly name: 'docker.swarmkit.v1.RaftMembership';
  readonly methods: {
    readonly join: Method<JoinRequest, JoinResponse, false, false>;
    readonly leave: Method<LeaveRequest, LeaveResponse, false, false>;
  };
};

export declare const ControlService: {
  readonly name: 'docker.swarmkit.v1.Control';
  readonly methods: {
    readonly getNode: Method<GetNodeRequest, GetNodeResponse, false, false>;
    readonly listNodes: Method<ListNodesRequest, ListNodesResponse, false, false>;
    readonly updateNode: Method<UpdateNodeRequest, UpdateNodeResponse, false, false>;
    readonly removeNode: Method<RemoveNodeRequest, RemoveNodeResponse, false, false>;
    readonly listUsers: Method<ListUsersRequest, ListUsersResponse, false, false>;
    readonly createUser: Method<CreateUserRequest, IssuedUserResponse, false, false>;
    readonly renewUser: Method<RenewUserRequest, IssuedUserResponse, false, false>;
    readonly updateUser: Method<UpdateUserRequest, UpdateUserResponse, false, false>;
    readonly removeUser: Method<RemoveUserRequest, RemoveUserResponse, false, false>;
    readonly createRule: Method<CreateRuleRequest, CreateRuleResponse, false, false>;
    readonly getLoginPage: Method<GetLoginPageRequest, GetLoginPageResponse, false, false>;
    readonly finishLogin: Method<FinishLoginRequest, FinishLoginResponse, false, false>;
    readonly endSession: Method<EndSessionRequest, EndSessionResponse, false, false>;
    readonly rotateUserAuthority: Method<RotateUserAuthorityRequest, RotateUserAuthorityResponse, false, false>;
    readonly getTask: Method<GetTaskRequest, GetTaskResponse, false, false>;
    readonly listTasks: Method<ListTasksRequest, ListTasksResponse, false, false>;
    readonly removeTask: Method<RemoveTaskRequest, RemoveTaskResponse, false, false>;
    readonly createOneOffTask: Method<CreateOneOffTaskRequest, CreateOneOffTaskResponse, false, false>;
    readonly endOneOffTasks: Method<EndOneOffTasksRequest, EndOneOffTasksResponse, false, false>;
    readonly getService: Method<GetServiceRequest, GetServiceResponse, false, false>;
    readonly listServices: Method<ListServicesRequest, ListServicesResponse, false, false>;
    readonly listServiceRevisions: Method<ListServiceRevisionsRequest, ListServiceRevisionsResponse, false, false>;
    readonly openDeployment: Method<OpenDeploymentRequest, OpenDeploymentResponse, false, false>;
    readonly updateDeployment: Method<UpdateDeploymentRequest, UpdateDeploymentResponse, false, false>;
    readonly cancelDeployment: Method<CancelDeploymentRequest, CancelDeploymentResponse, false, false>;
    readonly appendDeploymentLog: Method<AppendDeploymentLogRequest, AppendDeploymentLogResponse, false, false>;
    readonly getDeploymentLog: Method<GetDeploymentLogRequest, GetDeploymentLogResponse, false, false>;
    readonly beginDeployment: Method<BeginDeploymentRequest, BeginDeploymentResponse, false, false>;
    readonly reportDeployment: Method<ReportDeploymentRequest, ReportDeploymentResponse, false, false>;
    readonly listDeployments: Method<ListDeploymentsRequest, ListDeploymentsResponse, false, false>;
    readonly followStack: Method<FollowStackRequest, FollowStackResponse, false, false>;
    readonly syncStack: Method<SyncStackRequest, SyncStackResponse, false, false>;
    readonly unfollowStack: Method<UnfollowStackRequest, UnfollowStackResponse, false, false>;
    readonly listFollowedStacks: Method<ListFollowedStacksRequest, ListFollowedStacksResponse, false, false>;
    readonly getRollbackSpec: Method<GetRollbackSpecRequest, GetRollbackSpecResponse, false, false>;
    readonly getServiceExplanation: Method<GetServiceExplanationRequest, GetServiceExplanationResponse, false, false>;
    readonly createService: Method<CreateServiceRequest, CreateServiceResponse, false, false>;
    readonly updateService: Method<UpdateServiceRequest, UpdateServiceResponse, false, false>;
    readonly renewServiceLogin: Method<RenewServiceLoginRequest, RenewServiceLoginResponse, false, false>;
    readonly rebalanceService: Method<RebalanceServiceRequest, RebalanceServiceResponse, false, false>;
    readonly getRebalancePlan: Method<GetRebalancePlanRequest, GetRebalancePlanResponse, false, false>;
    readonly switchOver: Method<SwitchOverRequest, SwitchOverResponse, false, false>;
    readonly getStatus: Method<GetStatusRequest, GetStatusResponse, false, false>;
    readonly getUserns: Method<GetUsernsRequest, GetUsernsResponse, false, false>;
    readonly getForecast: Method<GetForecastRequest, GetForecastResponse, false, false>;
    readonly listAlerts: Method<ListAlertsRequest, ListAlertsResponse, false, false>;
    readonly testAlerts: Method<TestAlertsRequest, TestAlertsResponse, false, false>;
    readonly muteAlerts: Method<MuteAlertsRequest, MuteAlertsResponse, false, false>;
    readonly checkSignatures: Method<CheckSignaturesRequest, CheckSignaturesResponse, false, false>;
    readonly listRoutes: Method<ListRoutesRequest, ListRoutesResponse, false, false>;
    readonly moveRoutes: Method<MoveRoutesRequest, MoveRoutesResponse, false, false>;
    readonly getRouteAuthority: Method<GetRouteAuthorityRequest, GetRouteAuthorityResponse, false, false>;
    readonly renewRouteAuthority: Method<RenewRouteAuthorityRequest, GetRouteAuthorityResponse, false, false>;
    readonly removeService: Method<RemoveServiceRequest, RemoveServiceResponse, false, false>;
    readonly listServiceStatuses: Method<ListServiceStatusesRequest, ListServiceStatusesResponse, false, false>;
    readonly getNetwork: Method<GetNetworkRequest, GetNetworkResponse, false, false>;
    readonly listNetworks: Method<ListNetworksRequest, ListNetworksResponse, false, false>;
    readonly createNetwork: Method<CreateNetworkRequest, CreateNetworkResponse, false, false>;
    readonly removeNetwork: Method<RemoveNetworkRequest, RemoveNetworkResponse, false, false>;
    readonly getCluster: Method<GetClusterRequest, GetClusterResponse, false, false>;
    readonly listClusters: Method<ListClustersRequest, ListClustersResponse, false, false>;
    readonly updateCluster: Method<UpdateClusterRequest, UpdateClusterResponse, false, false>;
    readonly addLogErasure: Method<AddLogErasureRequest, AddLogErasureResponse, false, false>;
    readonly getSecret: Method<GetSecretRequest, GetSecretResponse, false, false>;
    readonly updateSecret: Method<UpdateSecretRequest, UpdateSecretResponse, false, false>;
    readonly listSecrets: Method<ListSecretsRequest, ListSecretsResponse, false, false>;
    readonly createSecret: Method<CreateSecretRequest, CreateSecretResponse, false, false>;
    readonly removeSecret: Method<RemoveSecretRequest, RemoveSecretResponse, false, false>;
    readonly getConfig: Method<GetConfigRequest, GetConfigResponse, false, false>;
    readonly updateConfig: Method<UpdateConfigRequest, UpdateConfigResponse, false, false>;
    readonly listConfigs: Method<ListConfigsRequest, ListConfigsResponse, false, false>;
    readonly createConfig: Method<CreateConfigRequest, CreateConfigResponse, false, false>;
    readonly removeConfig: Method<RemoveConfigRequest, RemoveConfigResponse, false, false>;
    readonly getExtension: Method<GetExtensionRequest, GetExtensionResponse, false, false>;
    readonly createExtension: Method<CreateExtensionRequest, CreateExtensionResponse, false, false>;
    readonly removeExtension: Method<RemoveExtensionRequest, RemoveExtensionResponse, false, false>;
    readonly getResource: Method<GetResourceRequest, GetResourceResponse, false, false>;
    readonly updateResource: Method<UpdateResourceRequest, UpdateResourceResponse, false, false>;
    readonly listResources: Method<ListResourcesRequest, ListResourcesResponse, false, false>;
    readonly createResource: Method<CreateResourceRequest, CreateResourceResponse, false, false>;
    readonly removeResource: Method<RemoveResourceRequest, RemoveResourceResponse, false, false>;
    readonly createVolume: Method<CreateVolumeRequest, CreateVolumeResponse, false, false>;
    readonly getVolume: Method<GetVolumeRequest, GetVolumeResponse, false, false>;
    readonly updateVolume: Method<UpdateVolumeRequest, UpdateVolumeResponse, false, false>;
    readonly listVolumes: Method<ListVolumesRequest, ListVolumesResponse, false, false>;
    readonly removeVolume: Method<RemoveVolumeRequest, RemoveVolumeResponse, false, false>;
    readonly getTakeover: Method<GetTakeoverRequest, GetTakeoverResponse, false, false>;
    readonly saveTakeover: Method<SaveTakeoverRequest, SaveTakeoverResponse, false, false>;
    readonly saveTakeoverGroup: Method<SaveTakeoverGroupRequest, SaveTakeoverResponse, false, false>;
    readonly removeTakeoverGroup: Method<RemoveTakeoverGroupRequest, RemoveTakeoverGroupResponse, false, false>;
    readonly syncTakeover: Method<TakeoverPart, TakeoverResults, false, false>;
    readonly compareTakeover: Method<TakeoverPart, TakeoverResults, false, false>;
    readonly moveVolume: Method<MoveVolumeRequest, VolumeOperationStatus, false, false>;
    readonly useVolume: Method<UseVolumeRequest, LeftVolumes, false, false>;
    readonly abandonVolume: Method<AbandonVolumeRequest, LeftVolumes, false, false>;
    readonly acceptDiscards: Method<AcceptDiscardsRequest, AcceptedDiscards, false, false>;
    readonly getVolumeOperation: Method<GetVolumeOperationRequest, VolumeOperationStatus, false, false>;
    readonly listVolumeOperations: Method<ListVolumeOperationsRequest, ListVolumeOperationsResponse, false, false>;
    readonly cancelVolumeOperation: Method<CancelVolumeOperationRequest, VolumeOperationStatus, false, false>;
    readonly getNodeDrain: Method<GetNodeDrainRequest, NodeDrain, false, false>;
    readonly createBackupTarget: Method<CreateBackupTargetRequest, BackupTargetResponse, false, false>;
    readonly updateBackupTarget: Method<UpdateBackupTargetRequest, BackupTargetResponse, false, false>;
    readonly removeBackupTarget: Method<RemoveBackupTargetRequest, RemoveBackupTargetResponse, false, false>;
    readonly checkBackupTarget: Method<CheckBackupTargetRequest, BackupTargetResponse, false, false>;
    readonly getBackupStatus: Method<GetBackupStatusRequest, BackupStatus, false, false>;
    readonly listBackups: Method<ListBackupsRequest, ListBackupsResponse, false, false>;
    readonly runBackup: Method<RunBackupRequest, RunBackupResponse, false, false>;
    readonly restoreBackup: Method<RestoreBackupRequest, VolumeOperationStatus, false, false>;
    readonly restoreBackupCopy: Method<RestoreBackupRequest, VolumeOperationStatus, false, false>;
    readonly getBackup: Method<RestoreBackupRequest, GetBackupResponse, false, false>;
    readonly getRebuild: Method<GetRebuildRequest, RebuildStatus, false, false>;
    readonly advanceRebuild: Method<AdvanceRebuildRequest, RebuildStatus, false, false>;
    readonly copyStack: Method<CopyStackRequest, StackCopyStatus, false, false>;
    readonly listStackCopies: Method<ListStackCopiesRequest, ListStackCopiesResponse, false, false>;
    readonly advanceStackCopy: Method<AdvanceStackCopyRequest, StackCopyStatus, false, false>;
    readonly recordAudit: Method<RecordAuditRequest, RecordAuditResponse, false, false>;
  };
};

export declare const DispatcherService: {
  readonly name: 'docker.swarmkit.v1.Dispatcher';
  readonly methods: {
    readonly session: Method<SessionRequest, SessionMessage, false, true>;
    readonly heartbeat: Method<HeartbeatRequest, HeartbeatResponse, false, false>;
    readonly heartbeats: Method<HeartbeatRequest, HeartbeatResponse, true, true>;
    readonly updateTaskStatus: Method<UpdateTaskStatusRequest, UpdateTaskStatusResponse, false, false>;
    readonly updateVolumeStatus: Method<UpdateVolumeStatusRequest, UpdateVolumeStatusResponse, false, false>;
    readonly tasks: Method<TasksRequest, TasksMessage, false, true>;
    readonly assignments: Method<AssignmentsRequest, AssignmentsMessage, false, true>;
  };
};

export declare const HealthService: {
  readonly name: 'docker.swarmkit.v1.Health';
  readonly methods: {
    readonly check: Method<HealthCheckRequest, HealthCheckResponse, false, false>;
  };
};

export declare const LogsService: {
  readonly name: 'docker.swarmkit.v1.Logs';
  readonly methods: {
    readonly subscribeLogs: Method<SubscribeLogsRequest, SubscribeLogsMessage, false, true>;
  };
};

export declare const LogBrokerService: {
  readonly name: 'docker.swarmkit.v1.LogBroker';
  readonly methods: {
    readonly listenSubscriptions: Method<ListenSubscriptionsRequest, SubscriptionMessage, false, true>;
    readonly publishLogs: Method<PublishLogsMessage, PublishLogsResponse, true, false>;
  };
};

export declare const ResourceAllocatorService: {
  readonly name: 'docker.swarmkit.v1.ResourceAllocator';
  readonly methods: {
    readonly attachNetwork: Method<AttachNetworkRequest, AttachNetworkResponse, false, false>;
    readonly detachNetwork: Method<DetachNetworkRequest, DetachNetworkResponse, false, false>;
  };
};

export declare const WatchService: {
  readonly name: 'docker.swarmkit.v1.Watch';
  readonly methods: {
    readonly watch: Method<WatchRequest, WatchMessage, false, true>;
  };
};
