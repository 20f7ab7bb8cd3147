/**
 * The fields that a bug report shows. A field that is not named here is left out. Use `keep` only
 * for what cannot have a secret, whatever a user or a program puts there.
 */

import type { BackupStatusJson } from '#services/shared/api-types/backups';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { RoutesJson } from '#services/shared/api-types/edge';
import type {
  ContainerSummaryJson,
  InfoJson,
  NetworkJson,
  NodeVolumeJson,
  VersionJson,
} from '#services/shared/api-types/node';
import type { StatusJson, SwarmProblemJson } from '#services/shared/api-types/status';
import type { FindingJson } from '../doctor/types.ts';
import { type AnyShape, keep, type Shape } from './shape.ts';

export const version = {
  ...keep('ApiVersion', 'GitCommit', 'GoVersion', 'Arch'),
  Components: keep('Name', 'Version'),
} satisfies Shape<VersionJson>;

export const info = {
  ...keep('Name', 'SystemTime', 'OperatingSystem', 'KernelVersion', 'NCPU', 'MemTotal'),
  ...keep('CgroupVersion', 'DockerRootDir', 'DefaultRuntime', 'LoggingDriver', 'Debug'),
  ...keep('Containers', 'ContainersRunning', 'Images'),
  Plugins: keep('Volume'),
  DefaultAddressPools: keep('Base', 'Size'),
  Labels: 'count',
  HttpProxy: 'isSet',
  HttpsProxy: 'isSet',
  NoProxy: 'isSet',
  RegistryConfig: { Mirrors: 'count' },
  NATS: { State: 'keep', Servers: 'count' },
  Warnings: 'text',
  Swarm: {
    ...keep('NodeID', 'NodeAddr', 'LocalNodeState', 'ControlAvailable', 'GatewayRange'),
    Error: 'text',
    RemoteManagers: keep('NodeID', 'Addr'),
    Cluster: {
      ...keep('CreatedAt', 'RootRotationInProgress', 'DefaultAddrPool', 'DataPathPort'),
      Spec: {
        Orchestration: keep('TaskHistoryRetentionLimit'),
        Raft: keep('SnapshotInterval', 'ElectionTick', 'HeartbeatTick'),
        Dispatcher: keep('HeartbeatPeriod'),
        CAConfig: { NodeCertExpiry: 'keep', ExternalCAs: 'count' },
        EncryptionConfig: keep('AutoLockManagers'),
      },
    },
  },
} satisfies Shape<InfoJson>;

export const settings: AnyShape = {
  flags: 'keep',
  keys: 'keep',
  file: {
    ...keep('data-root', 'exec-root', 'log-level', 'debug', 'log-driver', 'default-runtime'),
    ...keep('mtu', 'bip', 'fixed-cidr', 'icc', 'restart-timeout', 'prune-threshold'),
  },
};

export const finding = { ...keep('topic', 'level'), message: 'text' } satisfies Shape<FindingJson>;

// The id and the name of a route's problem have its path, which may be a webhook's secret.
const problem = {
  ...keep('Kind', 'Severity', 'Since'),
  Object: { Type: 'keep', Name: 'text' },
  Cause: 'text',
} satisfies Shape<SwarmProblemJson>;

export const status = { Problems: problem, Advice: problem } satisfies Shape<StatusJson>;

export const node = {
  ID: 'keep',
  Description: {
    ...keep('Hostname', 'DataPathAddr'),
    Platform: keep('Architecture'),
    Resources: keep('NanoCPUs', 'MemoryBytes'),
    Engine: keep('EngineVersion'),
  },
  Spec: { ...keep('Role', 'Availability'), Labels: 'count' },
  Status: {
    ...keep('State', 'Addr'),
    Message: 'text',
    Conditions: { Type: 'keep', Message: 'text' },
  },
  ManagerStatus: keep('Leader', 'Reachability', 'Addr'),
} satisfies Shape<NodeJson>;

const resources = keep('NanoCPUs', 'MemoryBytes');

export const service = {
  ...keep('ID', 'UpdatedAt', 'RunsInDocker'),
  ServiceStatus: keep(
    'RunningTasks',
    'DesiredTasks',
    'CompletedTasks',
    'FinishedTasks',
    'UnreadyTasks',
  ),
  UpdateStatus: { ...keep('State', 'StartedAt'), Message: 'text' },
  ReleaseStatus: 'isSet',
  AutoscaleStatus: 'isSet',
  Spec: {
    Name: 'keep',
    Labels: 'count',
    Mode: {
      Replicated: keep('Replicas'),
      ReplicatedJob: keep('MaxConcurrent', 'TotalCompletions'),
    },
    UpdateConfig: keep('Parallelism', 'Order', 'FailureAction'),
    EndpointSpec: {
      Mode: 'keep',
      Ports: keep('Protocol', 'TargetPort', 'PublishedPort', 'PublishMode'),
    },
    TaskTemplate: {
      ContainerSpec: {
        ...keep('Image', 'Init', 'ReadOnly', 'StopGracePeriod'),
        Command: 'count',
        Args: 'count',
        Env: 'count',
        Secrets: keep('SecretName'),
        Configs: keep('ConfigName'),
        Healthcheck: { Test: 'isSet', ...keep('Interval', 'Timeout', 'StartPeriod', 'Retries') },
        Mounts: { ...keep('Type', 'ReadOnly'), Source: 'text' },
      },
      Resources: { Limits: resources, Reservations: resources },
      RestartPolicy: keep('Condition', 'Delay', 'MaxAttempts'),
      Placement: { Constraints: 'count', MaxReplicas: 'keep' },
      Networks: keep('Target'),
      LogDriver: { Name: 'keep', Options: 'count' },
    },
  },
} satisfies Shape<ServiceJson>;

export const task = {
  ...keep('ID', 'ServiceID', 'Slot', 'NodeID', 'DesiredState'),
  Status: {
    ...keep('Timestamp', 'State'),
    Message: 'text',
    Err: 'text',
    Reason: keep('Code'),
    ContainerStatus: keep('ExitCode'),
  },
} satisfies Shape<TaskJson>;

export const container = {
  ...keep('Id', 'Names', 'Image', 'State'),
  Status: 'text',
} satisfies Shape<ContainerSummaryJson>;

export const network = {
  ...keep('Name', 'Id', 'Driver', 'Scope', 'EnableIPv6', 'Internal', 'Attachable', 'Ingress'),
  IPAM: { Config: keep('Subnet') },
  Options: 'count',
} satisfies Shape<NetworkJson>;

export const volume = {
  ...keep('Name', 'Driver', 'Hostname', 'NodeState', 'Damaged', 'SetAside', 'Outdated'),
  Backups: { LastAt: 'keep', Warning: 'text' },
  Operation: keep('Kind', 'Phase'),
} satisfies Shape<NodeVolumeJson>;

export const backups = {
  Targets: { Name: 'keep', CheckedAt: 'keep', Warning: 'text', Damage: keep('Kind') },
} satisfies Shape<BackupStatusJson>;

export const route = {
  ...keep('Host', 'Port', 'ServiceName', 'ReadyBackends', 'DesiredBackends'),
  Path: 'isSet',
  Options: 'count',
  Certificate: keep('Issuer', 'NotAfter'),
  Error: 'text',
} satisfies Shape<RoutesJson['Routes']>;

export const logLine: AnyShape = {
  ...keep('time', 'level'),
  msg: 'text',
  ...keep('task', 'taskId', 'nodeId', 'serviceId', 'networkId', 'term', 'index', 'step', 'frames'),
  ...keep('durationMs', 'lateMs', 'kind'),
  ...{ node: 'text', manager: 'text', volume: 'text', object: 'text', what: 'text' },
  ...{ reason: 'text', err: 'text', error: 'text', cause: 'text', problem: 'text' },
};
