// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { ConfState, Entry, HardState, Landmark, Message } from './raft.js';
import type { AdmittedImage } from './swarm.js';

export declare const LogLineKind: {
  readonly LOG_CAUGHT_UP: 0;
  readonly LOG_STDOUT: 1;
  readonly LOG_STDERR: 2;
  readonly LOG_PROGRESS: 3;
};
export type LogLineKind = (typeof LogLineKind)[keyof typeof LogLineKind];

export declare const BackendFaultKind: {
  readonly SILENT: 0;
  readonly TLS: 1;
};
export type BackendFaultKind = (typeof BackendFaultKind)[keyof typeof BackendFaultKind];

export declare const LogGapReason: {
  readonly GAP_AGE: 0;
  readonly GAP_ROOM: 1;
  readonly GAP_OPTIONS: 2;
  readonly GAP_ERASED: 3;
  readonly GAP_SPEED: 4;
};
export type LogGapReason = (typeof LogGapReason)[keyof typeof LogGapReason];

export declare const CaptureVolumesRequestStep: {
  readonly PREPARE: 0;
  readonly FINISH: 1;
  readonly LIVE: 2;
};
export type CaptureVolumesRequestStep = (typeof CaptureVolumesRequestStep)[keyof typeof CaptureVolumesRequestStep];

export declare const EndpointRole: {
  readonly ROLE_NONE: 0;
  readonly ROLE_PRIMARY: 1;
  readonly ROLE_REPLICA: 2;
};
export type EndpointRole = (typeof EndpointRole)[keyof typeof EndpointRole];

export declare const EndpointState: {
  readonly ENDPOINT_STARTING: 0;
  readonly ENDPOINT_READY: 1;
  readonly ENDPOINT_DRAINING: 2;
  readonly ENDPOINT_STANDBY: 3;
};
export type EndpointState = (typeof EndpointState)[keyof typeof EndpointState];

export interface BackupVolumeRequest {
  readonly name: string;
}
export declare const BackupVolumeRequest: MessageType<BackupVolumeRequest>;
export declare function createBackupVolumeRequest(init?: Partial<BackupVolumeRequest>): BackupVolumeRequest;
export declare function readBackupVolumeRequest(reader: Reader, end: number): BackupVolumeRequest;
export declare function writeBackupVolumeRequest(message: BackupVolumeRequest, writer: Writer): Writer;

export interface BackupVolumeResponse {
  readonly data: Uint8Array;
  /** Before and after the data: something to tell the user, for example that a file has changed. */
  readonly note: string;
}
export declare const BackupVolumeResponse: MessageType<BackupVolumeResponse>;
export declare function createBackupVolumeResponse(init?: Partial<BackupVolumeResponse>): BackupVolumeResponse;
export declare function readBackupVolumeResponse(reader: Reader, end: number): BackupVolumeResponse;
export declare function writeBackupVolumeResponse(message: BackupVolumeResponse, writer: Writer): Writer;

export interface RestoreVolumeRequest {
  /** Only in the first request. The volume is created if it does not exist. */
  readonly name: string;
  /** Only in the first request. Allows a volume that is not empty. */
  readonly force: boolean;
  readonly data: Uint8Array;
  /** Only in the first request. Lets `force` replace the files of running containers. */
  readonly allowsUsers: boolean;
}
export declare const RestoreVolumeRequest: MessageType<RestoreVolumeRequest>;
export declare function createRestoreVolumeRequest(init?: Partial<RestoreVolumeRequest>): RestoreVolumeRequest;
export declare function readRestoreVolumeRequest(reader: Reader, end: number): RestoreVolumeRequest;
export declare function writeRestoreVolumeRequest(message: RestoreVolumeRequest, writer: Writer): Writer;

export interface RestoreVolumeResponse {
  /** What to tell the user. */
  readonly notes: readonly string[];
}
export declare const RestoreVolumeResponse: MessageType<RestoreVolumeResponse>;
export declare function createRestoreVolumeResponse(init?: Partial<RestoreVolumeResponse>): RestoreVolumeResponse;
export declare function readRestoreVolumeResponse(reader: Reader, end: number): RestoreVolumeResponse;
export declare function writeRestoreVolumeResponse(message: RestoreVolumeResponse, writer: Writer): Writer;

export interface InspectNodeVolumeRequest {
  readonly name: string;
}
export declare const InspectNodeVolumeRequest: MessageType<InspectNodeVolumeRequest>;
export declare function createInspectNodeVolumeRequest(init?: Partial<InspectNodeVolumeRequest>): InspectNodeVolumeRequest;
export declare function readInspectNodeVolumeRequest(reader: Reader, end: number): InspectNodeVolumeRequest;
export declare function writeInspectNodeVolumeRequest(message: InspectNodeVolumeRequest, writer: Writer): Writer;

export interface InspectNodeVolumeResponse {
  /** The node's answer to `GET /volumes/{name}`. Empty if it has no such volume. */
  readonly json: string;
}
export declare const InspectNodeVolumeResponse: MessageType<InspectNodeVolumeResponse>;
export declare function createInspectNodeVolumeResponse(init?: Partial<InspectNodeVolumeResponse>): InspectNodeVolumeResponse;
export declare function readInspectNodeVolumeResponse(reader: Reader, end: number): InspectNodeVolumeResponse;
export declare function writeInspectNodeVolumeResponse(message: InspectNodeVolumeResponse, writer: Writer): Writer;

export interface RemoveNodeVolumeRequest {
  readonly name: string;
  /** Ignores a volume that does not exist. */
  readonly force: boolean;
}
export declare const RemoveNodeVolumeRequest: MessageType<RemoveNodeVolumeRequest>;
export declare function createRemoveNodeVolumeRequest(init?: Partial<RemoveNodeVolumeRequest>): RemoveNodeVolumeRequest;
export declare function readRemoveNodeVolumeRequest(reader: Reader, end: number): RemoveNodeVolumeRequest;
export declare function writeRemoveNodeVolumeRequest(message: RemoveNodeVolumeRequest, writer: Writer): Writer;

export interface RemoveNodeVolumeResponse {
}
export declare const RemoveNodeVolumeResponse: MessageType<RemoveNodeVolumeResponse>;
export declare function createRemoveNodeVolumeResponse(init?: Partial<RemoveNodeVolumeResponse>): RemoveNodeVolumeResponse;
export declare function readRemoveNodeVolumeResponse(reader: Reader, end: number): RemoveNodeVolumeResponse;
export declare function writeRemoveNodeVolumeResponse(message: RemoveNodeVolumeResponse, writer: Writer): Writer;

export interface InspectMountsRequest {
  readonly bindSources: readonly string[];
  readonly volumes: readonly string[];
}
export declare const InspectMountsRequest: MessageType<InspectMountsRequest>;
export declare function createInspectMountsRequest(init?: Partial<InspectMountsRequest>): InspectMountsRequest;
export declare function readInspectMountsRequest(reader: Reader, end: number): InspectMountsRequest;
export declare function writeInspectMountsRequest(message: InspectMountsRequest, writer: Writer): Writer;

export interface InspectMountsResponse {
  readonly missingSources: readonly string[];
  /** Only those that the node has. */
  readonly volumes: readonly CarriedVolumeState[];
  /** The sources that are on a shared file system. */
  readonly sharedSources: readonly string[];
}
export declare const InspectMountsResponse: MessageType<InspectMountsResponse>;
export declare function createInspectMountsResponse(init?: Partial<InspectMountsResponse>): InspectMountsResponse;
export declare function readInspectMountsResponse(reader: Reader, end: number): InspectMountsResponse;
export declare function writeInspectMountsResponse(message: InspectMountsResponse, writer: Writer): Writer;

export interface ReleaseCopyRequest {
  readonly name: string;
  /** As in `DiscardedVolume`. The call does nothing if a later task has had the volume since. */
  readonly taskId: string;
}
export declare const ReleaseCopyRequest: MessageType<ReleaseCopyRequest>;
export declare function createReleaseCopyRequest(init?: Partial<ReleaseCopyRequest>): ReleaseCopyRequest;
export declare function readReleaseCopyRequest(reader: Reader, end: number): ReleaseCopyRequest;
export declare function writeReleaseCopyRequest(message: ReleaseCopyRequest, writer: Writer): Writer;

export interface FindWrittenPathsRequest {
  /** The task that has created the volumes. */
  readonly taskId: string;
  /** As in `ContainerStatus.anonymous_paths`. */
  readonly paths: readonly string[];
}
export declare const FindWrittenPathsRequest: MessageType<FindWrittenPathsRequest>;
export declare function createFindWrittenPathsRequest(init?: Partial<FindWrittenPathsRequest>): FindWrittenPathsRequest;
export declare function readFindWrittenPathsRequest(reader: Reader, end: number): FindWrittenPathsRequest;
export declare function writeFindWrittenPathsRequest(message: FindWrittenPathsRequest, writer: Writer): Writer;

export interface FindWrittenPathsResponse {
  readonly paths: readonly string[];
}
export declare const FindWrittenPathsResponse: MessageType<FindWrittenPathsResponse>;
export declare function createFindWrittenPathsResponse(init?: Partial<FindWrittenPathsResponse>): FindWrittenPathsResponse;
export declare function readFindWrittenPathsResponse(reader: Reader, end: number): FindWrittenPathsResponse;
export declare function writeFindWrittenPathsResponse(message: FindWrittenPathsResponse, writer: Writer): Writer;

export interface CarriedVolumeState {
  readonly name: string;
  /** The volume has other files than the project has given it, so it takes no edits. */
  readonly isWritten: boolean;
  /** The SHA-256 of the archive that it has taken last; empty if there was none. */
  readonly taken: string;
  /** The SHA-256 of the archive that the last task has brought, if the volume has not taken it. */
  readonly declined: string;
}
export declare const CarriedVolumeState: MessageType<CarriedVolumeState>;
export declare function createCarriedVolumeState(init?: Partial<CarriedVolumeState>): CarriedVolumeState;
export declare function readCarriedVolumeState(reader: Reader, end: number): CarriedVolumeState;
export declare function writeCarriedVolumeState(message: CarriedVolumeState, writer: Writer): Writer;

export interface ReadLogsRequest {
  /** Only in the first request. */
  readonly selection: LogSelection | undefined;
  readonly tasks: readonly TaskLogRequest[];
}
export declare const ReadLogsRequest: MessageType<ReadLogsRequest>;
export declare function createReadLogsRequest(init?: Partial<ReadLogsRequest>): ReadLogsRequest;
export declare function readReadLogsRequest(reader: Reader, end: number): ReadLogsRequest;
export declare function writeReadLogsRequest(message: ReadLogsRequest, writer: Writer): Writer;

export interface LogSelection {
  readonly stdout: boolean;
  readonly stderr: boolean;
  /** Whether to send the lines that a task writes later, until its container has ended. */
  readonly follow: boolean;
  /** Milliseconds since 1970; 0 for no limit. */
  readonly sinceMs: number;
  readonly untilMs: number;
  /** Whether the caller understands `TaskLogLine.more_lines`. */
  readonly acceptsRuns: boolean;
  /** Only for `ReadRouteLogs`: the host of the requests, which may begin with `*.`; empty for all. */
  readonly host: string;
  /** Only for `ReadRouteLogs`: the statuses of the responses, such as `404` or `5xx`; empty for all. */
  readonly statuses: readonly string[];
  /** Only for `ReadRouteLogs`: selects the requests that took longer; 0 for all. */
  readonly slowerThanMs: number;
  /** Not for `ReadRouteLogs`. */
  readonly search: LogSearch | undefined;
}
export declare const LogSelection: MessageType<LogSelection>;
export declare function createLogSelection(init?: Partial<LogSelection>): LogSelection;
export declare function readLogSelection(reader: Reader, end: number): LogSelection;
export declare function writeLogSelection(message: LogSelection, writer: Writer): Writer;

export interface TaskLogRequest {
  readonly taskId: string;
  /** Limits how many of the existing lines are sent. */
  readonly tail: number | undefined;
  /** Only lines after this time, which is the `time` of a line of this task. Empty for all lines. */
  readonly after: string;
}
export declare const TaskLogRequest: MessageType<TaskLogRequest>;
export declare function createTaskLogRequest(init?: Partial<TaskLogRequest>): TaskLogRequest;
export declare function readTaskLogRequest(reader: Reader, end: number): TaskLogRequest;
export declare function writeTaskLogRequest(message: TaskLogRequest, writer: Writer): Writer;

export interface ReadLogsResponse {
  readonly lines: readonly TaskLogLine[];
}
export declare const ReadLogsResponse: MessageType<ReadLogsResponse>;
export declare function createReadLogsResponse(init?: Partial<ReadLogsResponse>): ReadLogsResponse;
export declare function readReadLogsResponse(reader: Reader, end: number): ReadLogsResponse;
export declare function writeReadLogsResponse(message: ReadLogsResponse, writer: Writer): Writer;

export interface ReadKeptLogsRequest {
  /** `follow` has no effect. */
  readonly selection: LogSelection | undefined;
  /** The ids of the services, each with the time of the first line that the caller may see. */
  readonly sinceMsByService: Readonly<Record<string, number>>;
  /** If not empty, only the tasks whose ids begin so. */
  readonly taskPrefix: string;
  readonly skippedTaskIds: readonly string[];
  /** Only the last lines of all tasks together. */
  readonly tail: number | undefined;
}
export declare const ReadKeptLogsRequest: MessageType<ReadKeptLogsRequest>;
export declare function createReadKeptLogsRequest(init?: Partial<ReadKeptLogsRequest>): ReadKeptLogsRequest;
export declare function readReadKeptLogsRequest(reader: Reader, end: number): ReadKeptLogsRequest;
export declare function writeReadKeptLogsRequest(message: ReadKeptLogsRequest, writer: Writer): Writer;

export interface ReadKeptLogsResponse {
  /** `TaskLogLine.task` is a position in this list. */
  readonly tasks: readonly KeptTask[];
  readonly lines: readonly TaskLogLine[];
}
export declare const ReadKeptLogsResponse: MessageType<ReadKeptLogsResponse>;
export declare function createReadKeptLogsResponse(init?: Partial<ReadKeptLogsResponse>): ReadKeptLogsResponse;
export declare function readReadKeptLogsResponse(reader: Reader, end: number): ReadKeptLogsResponse;
export declare function writeReadKeptLogsResponse(message: ReadKeptLogsResponse, writer: Writer): Writer;

export interface KeptTask {
  readonly id: string;
  readonly slot: number;
  readonly serviceId: string;
}
export declare const KeptTask: MessageType<KeptTask>;
export declare function createKeptTask(init?: Partial<KeptTask>): KeptTask;
export declare function readKeptTask(reader: Reader, end: number): KeptTask;
export declare function writeKeptTask(message: KeptTask, writer: Writer): Writer;

/** The fields of a `LogErasure`. */
export interface EraseLogsRequest {
  readonly id: string;
  readonly service: string;
  readonly requestedAtMs: number;
  readonly serviceId: string;
}
export declare const EraseLogsRequest: MessageType<EraseLogsRequest>;
export declare function createEraseLogsRequest(init?: Partial<EraseLogsRequest>): EraseLogsRequest;
export declare function readEraseLogsRequest(reader: Reader, end: number): EraseLogsRequest;
export declare function writeEraseLogsRequest(message: EraseLogsRequest, writer: Writer): Writer;

export interface EraseLogsResponse {
}
export declare const EraseLogsResponse: MessageType<EraseLogsResponse>;
export declare function createEraseLogsResponse(init?: Partial<EraseLogsResponse>): EraseLogsResponse;
export declare function readEraseLogsResponse(reader: Reader, end: number): EraseLogsResponse;
export declare function writeEraseLogsResponse(message: EraseLogsResponse, writer: Writer): Writer;

export interface TaskLogLine {
  /** The position of the task among all tasks in the requests of this call, from 0. */
  readonly task: number;
  /** RFC 3339 with nanoseconds, unique among the lines of a task. */
  readonly time: string;
  readonly kind: LogLineKind;
  /** Includes the line feed, if the task wrote one. */
  readonly data: Uint8Array;
  /** The tag, labels and variables that the task's log options select. Only in the first message of a task in a call. */
  readonly attributes: Readonly<Record<string, string>>;
  /** How many lines follow the first one in `data`, each after a line feed. Each is one nanosecond later than the one before, within the same millisecond. Always 0 without `accepts_runs`. */
  readonly moreLines: number;
}
export declare const TaskLogLine: MessageType<TaskLogLine>;
export declare function createTaskLogLine(init?: Partial<TaskLogLine>): TaskLogLine;
export declare function readTaskLogLine(reader: Reader, end: number): TaskLogLine;
export declare function writeTaskLogLine(message: TaskLogLine, writer: Writer): Writer;

export interface RunInTaskRequest {
  readonly start: TaskCommand | undefined;
  readonly stdin: Uint8Array;
  /** The process reads the end of its input. */
  readonly endsStdin: boolean;
  readonly resize: WindowSize | undefined;
  /** The user leaves the command, which keeps its terminal and runs on. The node ends the call. */
  readonly leaves: boolean;
}
export declare const RunInTaskRequest: MessageType<RunInTaskRequest>;
export declare function createRunInTaskRequest(init?: Partial<RunInTaskRequest>): RunInTaskRequest;
export declare function readRunInTaskRequest(reader: Reader, end: number): RunInTaskRequest;
export declare function writeRunInTaskRequest(message: RunInTaskRequest, writer: Writer): Writer;

export interface TaskCommand {
  readonly taskId: string;
  readonly command: readonly string[];
  /** `KEY=value` entries besides those of the container. A bare `KEY` removes a variable. */
  readonly env: readonly string[];
  /** Empty for the container's. */
  readonly workingDirectory: string;
  /** `uid[:gid]` or `name[:group]` of the container; empty for the container's user. */
  readonly user: string;
  readonly isPrivileged: boolean;
  readonly hasTerminal: boolean;
  /** Absent for the default size. */
  readonly size: WindowSize | undefined;
  /** The streams that the caller uses. */
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  /** For the node's record of commands: the id in the manager's own record, and who asked it. */
  readonly execId: string;
  readonly requester: Requester | undefined;
  /** Starts the container of a one-off task instead, and attaches to its main process. The container ends with the call. The command and its settings are only recorded. */
  readonly isMain: boolean;
}
export declare const TaskCommand: MessageType<TaskCommand>;
export declare function createTaskCommand(init?: Partial<TaskCommand>): TaskCommand;
export declare function readTaskCommand(reader: Reader, end: number): TaskCommand;
export declare function writeTaskCommand(message: TaskCommand, writer: Writer): Writer;

export interface ConnectToTaskRequest {
  readonly start: TaskPort | undefined;
  readonly bytes: TaskBytes | undefined;
}
export declare const ConnectToTaskRequest: MessageType<ConnectToTaskRequest>;
export declare function createConnectToTaskRequest(init?: Partial<ConnectToTaskRequest>): ConnectToTaskRequest;
export declare function readConnectToTaskRequest(reader: Reader, end: number): ConnectToTaskRequest;
export declare function writeConnectToTaskRequest(message: ConnectToTaskRequest, writer: Writer): Writer;

export interface TaskPort {
  readonly taskId: string;
  readonly port: number;
  /** For the node's record. */
  readonly requester: Requester | undefined;
}
export declare const TaskPort: MessageType<TaskPort>;
export declare function createTaskPort(init?: Partial<TaskPort>): TaskPort;
export declare function readTaskPort(reader: Reader, end: number): TaskPort;
export declare function writeTaskPort(message: TaskPort, writer: Writer): Writer;

export interface TaskBytes {
  readonly data: Uint8Array;
  /** No more data follow in this direction. */
  readonly isEnd: boolean;
}
export declare const TaskBytes: MessageType<TaskBytes>;
export declare function createTaskBytes(init?: Partial<TaskBytes>): TaskBytes;
export declare function readTaskBytes(reader: Reader, end: number): TaskBytes;
export declare function writeTaskBytes(message: TaskBytes, writer: Writer): Writer;

/** The process that connected to the manager's socket. Fields that the manager does not know are absent. */
export interface Requester {
  readonly pid: number | undefined;
  readonly uid: number | undefined;
  readonly loginUid: number | undefined;
}
export declare const Requester: MessageType<Requester>;
export declare function createRequester(init?: Partial<Requester>): Requester;
export declare function readRequester(reader: Reader, end: number): Requester;
export declare function writeRequester(message: Requester, writer: Writer): Writer;

export interface WindowSize {
  readonly columns: number;
  readonly rows: number;
}
export declare const WindowSize: MessageType<WindowSize>;
export declare function createWindowSize(init?: Partial<WindowSize>): WindowSize;
export declare function readWindowSize(reader: Reader, end: number): WindowSize;
export declare function writeWindowSize(message: WindowSize, writer: Writer): Writer;

export interface RunInTaskResponse {
  /** A process with a terminal writes only to `stdout`. */
  readonly stdout: Uint8Array;
  readonly stderr: Uint8Array;
  readonly exitCode: number | undefined;
}
export declare const RunInTaskResponse: MessageType<RunInTaskResponse>;
export declare function createRunInTaskResponse(init?: Partial<RunInTaskResponse>): RunInTaskResponse;
export declare function readRunInTaskResponse(reader: Reader, end: number): RunInTaskResponse;
export declare function writeRunInTaskResponse(message: RunInTaskResponse, writer: Writer): Writer;

export interface ReadUsageHistoryRequest {
  /** Empty for the node itself. */
  readonly serviceId: string;
  /** The caller's time in milliseconds since 1970. A node whose clock differs shifts its answer. */
  readonly nowMs: number;
}
export declare const ReadUsageHistoryRequest: MessageType<ReadUsageHistoryRequest>;
export declare function createReadUsageHistoryRequest(init?: Partial<ReadUsageHistoryRequest>): ReadUsageHistoryRequest;
export declare function readReadUsageHistoryRequest(reader: Reader, end: number): ReadUsageHistoryRequest;
export declare function writeReadUsageHistoryRequest(message: ReadUsageHistoryRequest, writer: Writer): Writer;

/** A series has 288 steps of 5 minutes and ends with the step of `now_ms`. NaN is a gap. */
export interface ReadUsageHistoryResponse {
  /** The mean number of busy processors. */
  readonly cpus: readonly number[];
  /** The highest sample. */
  readonly memoryBytes: readonly number[];
  /** Only for a service: bytes per second from and to block devices. */
  readonly readRates: readonly number[];
  readonly writeRates: readonly number[];
  /** Only for the node: the use of the file system of its data, and what it has now. */
  readonly diskUsedBytes: readonly number[];
  readonly cpuCount: number;
  readonly memoryTotalBytes: number;
  readonly diskTotalBytes: number;
}
export declare const ReadUsageHistoryResponse: MessageType<ReadUsageHistoryResponse>;
export declare function createReadUsageHistoryResponse(init?: Partial<ReadUsageHistoryResponse>): ReadUsageHistoryResponse;
export declare function readReadUsageHistoryResponse(reader: Reader, end: number): ReadUsageHistoryResponse;
export declare function writeReadUsageHistoryResponse(message: ReadUsageHistoryResponse, writer: Writer): Writer;

export interface CheckTaskPortsRequest {
  readonly taskId: string;
  readonly ports: readonly number[];
}
export declare const CheckTaskPortsRequest: MessageType<CheckTaskPortsRequest>;
export declare function createCheckTaskPortsRequest(init?: Partial<CheckTaskPortsRequest>): CheckTaskPortsRequest;
export declare function readCheckTaskPortsRequest(reader: Reader, end: number): CheckTaskPortsRequest;
export declare function writeCheckTaskPortsRequest(message: CheckTaskPortsRequest, writer: Writer): Writer;

export interface CheckTaskPortsResponse {
  /** The first port on which the task does not listen; 0 if it listens on all. */
  readonly closedPort: number;
  /** Where it listens instead, and what to do about a route; may be empty. */
  readonly advice: string;
  /** Where it listens instead, such as `on 8080` or `only on 127.0.0.1:80`; may be empty. */
  readonly instead: string;
  /** None of the ports has a listener, except on loopback. */
  readonly areAllClosed: boolean;
  /** The ports on which the task accepts IPv4 clients, but no IPv6 clients. */
  readonly ipv4OnlyPorts: readonly number[];
  /** Whether the task's node has a public IPv6 address. */
  readonly hasPublicIpv6: boolean;
}
export declare const CheckTaskPortsResponse: MessageType<CheckTaskPortsResponse>;
export declare function createCheckTaskPortsResponse(init?: Partial<CheckTaskPortsResponse>): CheckTaskPortsResponse;
export declare function readCheckTaskPortsResponse(reader: Reader, end: number): CheckTaskPortsResponse;
export declare function writeCheckTaskPortsResponse(message: CheckTaskPortsResponse, writer: Writer): Writer;

export interface ListTaskProcessesRequest {
  readonly taskId: string;
  /** Options of ps(1). */
  readonly psArgs: string;
}
export declare const ListTaskProcessesRequest: MessageType<ListTaskProcessesRequest>;
export declare function createListTaskProcessesRequest(init?: Partial<ListTaskProcessesRequest>): ListTaskProcessesRequest;
export declare function readListTaskProcessesRequest(reader: Reader, end: number): ListTaskProcessesRequest;
export declare function writeListTaskProcessesRequest(message: ListTaskProcessesRequest, writer: Writer): Writer;

export interface ListTaskProcessesResponse {
  readonly titles: readonly string[];
  readonly processes: readonly ProcessRow[];
}
export declare const ListTaskProcessesResponse: MessageType<ListTaskProcessesResponse>;
export declare function createListTaskProcessesResponse(init?: Partial<ListTaskProcessesResponse>): ListTaskProcessesResponse;
export declare function readListTaskProcessesResponse(reader: Reader, end: number): ListTaskProcessesResponse;
export declare function writeListTaskProcessesResponse(message: ListTaskProcessesResponse, writer: Writer): Writer;

export interface ProcessRow {
  readonly fields: readonly string[];
}
export declare const ProcessRow: MessageType<ProcessRow>;
export declare function createProcessRow(init?: Partial<ProcessRow>): ProcessRow;
export declare function readProcessRow(reader: Reader, end: number): ProcessRow;
export declare function writeProcessRow(message: ProcessRow, writer: Writer): Writer;

export interface WatchTaskUsageRequest {
  readonly taskIds: readonly string[];
}
export declare const WatchTaskUsageRequest: MessageType<WatchTaskUsageRequest>;
export declare function createWatchTaskUsageRequest(init?: Partial<WatchTaskUsageRequest>): WatchTaskUsageRequest;
export declare function readWatchTaskUsageRequest(reader: Reader, end: number): WatchTaskUsageRequest;
export declare function writeWatchTaskUsageRequest(message: WatchTaskUsageRequest, writer: Writer): Writer;

export interface WatchTaskUsageResponse {
  readonly usages: readonly TaskUsage[];
}
export declare const WatchTaskUsageResponse: MessageType<WatchTaskUsageResponse>;
export declare function createWatchTaskUsageResponse(init?: Partial<WatchTaskUsageResponse>): WatchTaskUsageResponse;
export declare function readWatchTaskUsageResponse(reader: Reader, end: number): WatchTaskUsageResponse;
export declare function writeWatchTaskUsageResponse(message: WatchTaskUsageResponse, writer: Writer): Writer;

export interface TaskUsage {
  readonly taskId: string;
  /** Processor time in the last second; above a second with several processors. */
  readonly cpuNs: number;
  /** Without memory that the kernel can take back at once. */
  readonly memoryBytes: number;
  /** The memory of the node if the container has no limit. */
  readonly memoryLimitBytes: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
  readonly processes: number;
  /** Processor time since the container started, and when the node read it, on its own clock. Older nodes send neither. */
  readonly cpuTotalUs: number;
  readonly readAtMs: number;
}
export declare const TaskUsage: MessageType<TaskUsage>;
export declare function createTaskUsage(init?: Partial<TaskUsage>): TaskUsage;
export declare function readTaskUsage(reader: Reader, end: number): TaskUsage;
export declare function writeTaskUsage(message: TaskUsage, writer: Writer): Writer;

export interface StatTaskFileRequest {
  readonly taskId: string;
  readonly path: string;
}
export declare const StatTaskFileRequest: MessageType<StatTaskFileRequest>;
export declare function createStatTaskFileRequest(init?: Partial<StatTaskFileRequest>): StatTaskFileRequest;
export declare function readStatTaskFileRequest(reader: Reader, end: number): StatTaskFileRequest;
export declare function writeStatTaskFileRequest(message: StatTaskFileRequest, writer: Writer): Writer;

export interface StatTaskFileResponse {
  readonly file: TaskFile | undefined;
}
export declare const StatTaskFileResponse: MessageType<StatTaskFileResponse>;
export declare function createStatTaskFileResponse(init?: Partial<StatTaskFileResponse>): StatTaskFileResponse;
export declare function readStatTaskFileResponse(reader: Reader, end: number): StatTaskFileResponse;
export declare function writeStatTaskFileResponse(message: StatTaskFileResponse, writer: Writer): Writer;

export interface TaskFile {
  /** The last part of the requested path. */
  readonly name: string;
  readonly sizeBytes: number;
  /** The kind and the permissions, in the numbers of Go's `fs.FileMode`. */
  readonly mode: number;
  /** Milliseconds since 1970. */
  readonly modifiedMs: number;
  /** The path that a symbolic link leads to. */
  readonly linkTarget: string;
  /** Always set. Without it, a manager of 0.7.0 does not offer `keeps_newer` to its clients. */
  readonly canKeepNewer: boolean;
}
export declare const TaskFile: MessageType<TaskFile>;
export declare function createTaskFile(init?: Partial<TaskFile>): TaskFile;
export declare function readTaskFile(reader: Reader, end: number): TaskFile;
export declare function writeTaskFile(message: TaskFile, writer: Writer): Writer;

export interface ReadTaskFilesRequest {
  readonly taskId: string;
  readonly path: string;
}
export declare const ReadTaskFilesRequest: MessageType<ReadTaskFilesRequest>;
export declare function createReadTaskFilesRequest(init?: Partial<ReadTaskFilesRequest>): ReadTaskFilesRequest;
export declare function readReadTaskFilesRequest(reader: Reader, end: number): ReadTaskFilesRequest;
export declare function writeReadTaskFilesRequest(message: ReadTaskFilesRequest, writer: Writer): Writer;

export interface ReadTaskFilesResponse {
  readonly file: TaskFile | undefined;
  readonly data: Uint8Array;
}
export declare const ReadTaskFilesResponse: MessageType<ReadTaskFilesResponse>;
export declare function createReadTaskFilesResponse(init?: Partial<ReadTaskFilesResponse>): ReadTaskFilesResponse;
export declare function readReadTaskFilesResponse(reader: Reader, end: number): ReadTaskFilesResponse;
export declare function writeReadTaskFilesResponse(message: ReadTaskFilesResponse, writer: Writer): Writer;

export interface WriteTaskFilesRequest {
  readonly start: WriteTaskFilesStart | undefined;
  readonly data: Uint8Array;
}
export declare const WriteTaskFilesRequest: MessageType<WriteTaskFilesRequest>;
export declare function createWriteTaskFilesRequest(init?: Partial<WriteTaskFilesRequest>): WriteTaskFilesRequest;
export declare function readWriteTaskFilesRequest(reader: Reader, end: number): WriteTaskFilesRequest;
export declare function writeWriteTaskFilesRequest(message: WriteTaskFilesRequest, writer: Writer): Writer;

export interface WriteTaskFilesStart {
  readonly taskId: string;
  /** A directory. */
  readonly path: string;
  /** Refuses that a directory replaces another kind of file, or the other way round. */
  readonly keepsKinds: boolean;
  /** The files belong to the container's user, instead of the owners in the archive. */
  readonly belongsToUser: boolean;
  /** Replaces only files that are older than their entries in the archive. */
  readonly keepsNewer: boolean;
}
export declare const WriteTaskFilesStart: MessageType<WriteTaskFilesStart>;
export declare function createWriteTaskFilesStart(init?: Partial<WriteTaskFilesStart>): WriteTaskFilesStart;
export declare function readWriteTaskFilesStart(reader: Reader, end: number): WriteTaskFilesStart;
export declare function writeWriteTaskFilesStart(message: WriteTaskFilesStart, writer: Writer): Writer;

export interface WriteTaskFilesResponse {
}
export declare const WriteTaskFilesResponse: MessageType<WriteTaskFilesResponse>;
export declare function createWriteTaskFilesResponse(init?: Partial<WriteTaskFilesResponse>): WriteTaskFilesResponse;
export declare function readWriteTaskFilesResponse(reader: Reader, end: number): WriteTaskFilesResponse;
export declare function writeWriteTaskFilesResponse(message: WriteTaskFilesResponse, writer: Writer): Writer;

export interface ListHostContainersRequest {
}
export declare const ListHostContainersRequest: MessageType<ListHostContainersRequest>;
export declare function createListHostContainersRequest(init?: Partial<ListHostContainersRequest>): ListHostContainersRequest;
export declare function readListHostContainersRequest(reader: Reader, end: number): ListHostContainersRequest;
export declare function writeListHostContainersRequest(message: ListHostContainersRequest, writer: Writer): Writer;

export interface ListHostContainersResponse {
  readonly containers: readonly HostContainer[];
}
export declare const ListHostContainersResponse: MessageType<ListHostContainersResponse>;
export declare function createListHostContainersResponse(init?: Partial<ListHostContainersResponse>): ListHostContainersResponse;
export declare function readListHostContainersResponse(reader: Reader, end: number): ListHostContainersResponse;
export declare function writeListHostContainersResponse(message: ListHostContainersResponse, writer: Writer): Writer;

export interface HostContainer {
  readonly serviceId: string;
  /** Whether it runs now, and with the user root. */
  readonly runsAsRoot: boolean;
  /** Why it could not have its own user namespace, although its spec may allow that; else empty. */
  readonly obstacle: string;
}
export declare const HostContainer: MessageType<HostContainer>;
export declare function createHostContainer(init?: Partial<HostContainer>): HostContainer;
export declare function readHostContainer(reader: Reader, end: number): HostContainer;
export declare function writeHostContainer(message: HostContainer, writer: Writer): Writer;

export interface TryEncryptionRequest {
}
export declare const TryEncryptionRequest: MessageType<TryEncryptionRequest>;
export declare function createTryEncryptionRequest(init?: Partial<TryEncryptionRequest>): TryEncryptionRequest;
export declare function readTryEncryptionRequest(reader: Reader, end: number): TryEncryptionRequest;
export declare function writeTryEncryptionRequest(message: TryEncryptionRequest, writer: Writer): Writer;

export interface TryEncryptionResponse {
  /** The ids of the nodes that have not answered. */
  readonly silentNodes: readonly string[];
}
export declare const TryEncryptionResponse: MessageType<TryEncryptionResponse>;
export declare function createTryEncryptionResponse(init?: Partial<TryEncryptionResponse>): TryEncryptionResponse;
export declare function readTryEncryptionResponse(reader: Reader, end: number): TryEncryptionResponse;
export declare function writeTryEncryptionResponse(message: TryEncryptionResponse, writer: Writer): Writer;

export interface VerifyNetworksRequest {
  /** The leader's version of each table, by network id. The node waits up to 2 s for tables that are still on their way. */
  readonly tableVersions: Readonly<Record<string, number>>;
}
export declare const VerifyNetworksRequest: MessageType<VerifyNetworksRequest>;
export declare function createVerifyNetworksRequest(init?: Partial<VerifyNetworksRequest>): VerifyNetworksRequest;
export declare function readVerifyNetworksRequest(reader: Reader, end: number): VerifyNetworksRequest;
export declare function writeVerifyNetworksRequest(message: VerifyNetworksRequest, writer: Writer): Writer;

export interface VerifyNetworksResponse {
  /** What was wrong, repaired or not, by network id; empty text if kernel and table agree. */
  readonly differences: Readonly<Record<string, string>>;
  /** The version of each table that the kernel has. */
  readonly applied: Readonly<Record<string, number>>;
  /** Nodes whose tunnel end does not respond at the moment. */
  readonly silentNodes: readonly string[];
}
export declare const VerifyNetworksResponse: MessageType<VerifyNetworksResponse>;
export declare function createVerifyNetworksResponse(init?: Partial<VerifyNetworksResponse>): VerifyNetworksResponse;
export declare function readVerifyNetworksResponse(reader: Reader, end: number): VerifyNetworksResponse;
export declare function writeVerifyNetworksResponse(message: VerifyNetworksResponse, writer: Writer): Writer;

export interface WatchEventsRequest {
  /** Absent for new events only. */
  readonly after: NodeEventPlace | undefined;
}
export declare const WatchEventsRequest: MessageType<WatchEventsRequest>;
export declare function createWatchEventsRequest(init?: Partial<WatchEventsRequest>): WatchEventsRequest;
export declare function readWatchEventsRequest(reader: Reader, end: number): WatchEventsRequest;
export declare function writeWatchEventsRequest(message: WatchEventsRequest, writer: Writer): Writer;

/** The place after the first `count` events of a millisecond on the node's clock. */
export interface NodeEventPlace {
  readonly timeMs: number;
  readonly count: number;
}
export declare const NodeEventPlace: MessageType<NodeEventPlace>;
export declare function createNodeEventPlace(init?: Partial<NodeEventPlace>): NodeEventPlace;
export declare function readNodeEventPlace(reader: Reader, end: number): NodeEventPlace;
export declare function writeNodeEventPlace(message: NodeEventPlace, writer: Writer): Writer;

/** Has one of its fields. */
export interface WatchEventsResponse {
  readonly event: NodeEvent | undefined;
  /** Sent once, between the past events and the new ones. */
  readonly caughtUp: NodeEventPlace | undefined;
}
export declare const WatchEventsResponse: MessageType<WatchEventsResponse>;
export declare function createWatchEventsResponse(init?: Partial<WatchEventsResponse>): WatchEventsResponse;
export declare function readWatchEventsResponse(reader: Reader, end: number): WatchEventsResponse;
export declare function writeWatchEventsResponse(message: WatchEventsResponse, writer: Writer): Writer;

export interface NodeEvent {
  readonly type: string;
  readonly action: string;
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly timeMs: number;
}
export declare const NodeEvent: MessageType<NodeEvent>;
export declare function createNodeEvent(init?: Partial<NodeEvent>): NodeEvent;
export declare function readNodeEvent(reader: Reader, end: number): NodeEvent;
export declare function writeNodeEvent(message: NodeEvent, writer: Writer): Writer;

export interface RunTakeoverStepRequest {
  /** A method of `NodeSteps` in services/daemon/takeover/steps.ts. */
  readonly step: string;
  /** Its request, as JSON. */
  readonly request: Uint8Array;
}
export declare const RunTakeoverStepRequest: MessageType<RunTakeoverStepRequest>;
export declare function createRunTakeoverStepRequest(init?: Partial<RunTakeoverStepRequest>): RunTakeoverStepRequest;
export declare function readRunTakeoverStepRequest(reader: Reader, end: number): RunTakeoverStepRequest;
export declare function writeRunTakeoverStepRequest(message: RunTakeoverStepRequest, writer: Writer): Writer;

export interface RunTakeoverStepResponse {
  /** A line for the operator. */
  readonly progress: string;
  /** The next part of the result, which is JSON. The result is complete when the call ends. */
  readonly result: Uint8Array;
}
export declare const RunTakeoverStepResponse: MessageType<RunTakeoverStepResponse>;
export declare function createRunTakeoverStepResponse(init?: Partial<RunTakeoverStepResponse>): RunTakeoverStepResponse;
export declare function readRunTakeoverStepResponse(reader: Reader, end: number): RunTakeoverStepResponse;
export declare function writeRunTakeoverStepResponse(message: RunTakeoverStepResponse, writer: Writer): Writer;

export interface FindProgramsRequest {
  readonly programs: readonly string[];
}
export declare const FindProgramsRequest: MessageType<FindProgramsRequest>;
export declare function createFindProgramsRequest(init?: Partial<FindProgramsRequest>): FindProgramsRequest;
export declare function readFindProgramsRequest(reader: Reader, end: number): FindProgramsRequest;
export declare function writeFindProgramsRequest(message: FindProgramsRequest, writer: Writer): Writer;

export interface FindProgramsResponse {
  readonly missing: readonly string[];
}
export declare const FindProgramsResponse: MessageType<FindProgramsResponse>;
export declare function createFindProgramsResponse(init?: Partial<FindProgramsResponse>): FindProgramsResponse;
export declare function readFindProgramsResponse(reader: Reader, end: number): FindProgramsResponse;
export declare function writeFindProgramsResponse(message: FindProgramsResponse, writer: Writer): Writer;

/** Of two copies of a log, the one with the higher term is newer, and then the one with more bytes. */
export interface LogStamp {
  /** The id of the deployment. */
  readonly id: string;
  /** The term of the leader that has last added to it. */
  readonly term: number;
  /** All that were written, also those that are no longer kept. */
  readonly bytes: number;
}
export declare const LogStamp: MessageType<LogStamp>;
export declare function createLogStamp(init?: Partial<LogStamp>): LogStamp;
export declare function readLogStamp(reader: Reader, end: number): LogStamp;
export declare function writeLogStamp(message: LogStamp, writer: Writer): Writer;

export interface SyncLogCopiesRequest {
  readonly removedIds: readonly string[];
  /** If set, `data` replaces the copy of that log. */
  readonly stamp: LogStamp | undefined;
  readonly data: Uint8Array;
  /** Asks for the stamps of all copies. */
  readonly lists: boolean;
}
export declare const SyncLogCopiesRequest: MessageType<SyncLogCopiesRequest>;
export declare function createSyncLogCopiesRequest(init?: Partial<SyncLogCopiesRequest>): SyncLogCopiesRequest;
export declare function readSyncLogCopiesRequest(reader: Reader, end: number): SyncLogCopiesRequest;
export declare function writeSyncLogCopiesRequest(message: SyncLogCopiesRequest, writer: Writer): Writer;

export interface SyncLogCopiesResponse {
  readonly stamps: readonly LogStamp[];
}
export declare const SyncLogCopiesResponse: MessageType<SyncLogCopiesResponse>;
export declare function createSyncLogCopiesResponse(init?: Partial<SyncLogCopiesResponse>): SyncLogCopiesResponse;
export declare function readSyncLogCopiesResponse(reader: Reader, end: number): SyncLogCopiesResponse;
export declare function writeSyncLogCopiesResponse(message: SyncLogCopiesResponse, writer: Writer): Writer;

export interface ReadLogCopyRequest {
  readonly stamp: LogStamp | undefined;
}
export declare const ReadLogCopyRequest: MessageType<ReadLogCopyRequest>;
export declare function createReadLogCopyRequest(init?: Partial<ReadLogCopyRequest>): ReadLogCopyRequest;
export declare function readReadLogCopyRequest(reader: Reader, end: number): ReadLogCopyRequest;
export declare function writeReadLogCopyRequest(message: ReadLogCopyRequest, writer: Writer): Writer;

export interface ReadLogCopyResponse {
  readonly data: Uint8Array;
}
export declare const ReadLogCopyResponse: MessageType<ReadLogCopyResponse>;
export declare function createReadLogCopyResponse(init?: Partial<ReadLogCopyResponse>): ReadLogCopyResponse;
export declare function readReadLogCopyResponse(reader: Reader, end: number): ReadLogCopyResponse;
export declare function writeReadLogCopyResponse(message: ReadLogCopyResponse, writer: Writer): Writer;

/** Changes the settings, certificates and challenges of a node. */
export interface EdgeUpdate {
  /** Increases with each update of one call. */
  readonly version: number;
  /** Only if they have changed. */
  readonly settings: EdgeSettings | undefined;
  readonly setCertificates: readonly EdgeCertificate[];
  /** Hosts. */
  readonly removedCertificates: readonly string[];
  /** Answers by token. */
  readonly setChallenges: Readonly<Record<string, string>>;
  readonly removedChallenges: readonly string[];
  /** The updates of this call so far are the whole state: the node forgets everything else. */
  readonly isComplete: boolean;
}
export declare const EdgeUpdate: MessageType<EdgeUpdate>;
export declare function createEdgeUpdate(init?: Partial<EdgeUpdate>): EdgeUpdate;
export declare function readEdgeUpdate(reader: Reader, end: number): EdgeUpdate;
export declare function writeEdgeUpdate(message: EdgeUpdate, writer: Writer): Writer;

export interface EdgeSettings {
  /** Whether this node serves routes. Other nodes get no keys. */
  readonly isServing: boolean;
  /** CIDR blocks whose forwarded headers are believed. */
  readonly trustedProxies: readonly string[];
  /** The node reboots or leaves soon: it fails the health check of balancers, and serves its routes. */
  readonly isLeaving: boolean;
  /** Part of the salt of each `PasswordDigest`. */
  readonly usersKey: string;
  /** Those of all nodes. */
  readonly ownConnections: readonly OwnConnection[];
}
export declare const EdgeSettings: MessageType<EdgeSettings>;
export declare function createEdgeSettings(init?: Partial<EdgeSettings>): EdgeSettings;
export declare function readEdgeSettings(reader: Reader, end: number): EdgeSettings;
export declare function writeEdgeSettings(message: EdgeSettings, writer: Writer): Writer;

/** A connection to port 80 or 443 that a task has opened while a hold waits for its service. Its requests pass that hold. */
export interface OwnConnection {
  readonly serviceId: string;
  /** The task's end. */
  readonly port: number;
  /** What the task has dialled. */
  readonly address: string;
}
export declare const OwnConnection: MessageType<OwnConnection>;
export declare function createOwnConnection(init?: Partial<OwnConnection>): OwnConnection;
export declare function readOwnConnection(reader: Reader, end: number): OwnConnection;
export declare function writeOwnConnection(message: OwnConnection, writer: Writer): Writer;

export interface EdgeCertificate {
  readonly host: string;
  /** PEM. */
  readonly chain: string;
  readonly key: string;
}
export declare const EdgeCertificate: MessageType<EdgeCertificate>;
export declare function createEdgeCertificate(init?: Partial<EdgeCertificate>): EdgeCertificate;
export declare function readEdgeCertificate(reader: Reader, end: number): EdgeCertificate;
export declare function writeEdgeCertificate(message: EdgeCertificate, writer: Writer): Writer;

export interface EdgeReport {
  /** The newest update that the node's proxy has applied, or has refused if `is_failing` is set. */
  readonly appliedVersion: number;
  /** Why the node does not serve all routes; empty if it does. */
  readonly problem: string;
  /** The requests since the previous report. */
  readonly traffic: readonly EdgeTraffic[];
  /** The proxy has refused the newest state, so the node may answer no request. `problem` says why. */
  readonly isFailing: boolean;
  /** Problems of single routes, by `HOST` or `HOST/PATH`. `problem` names no route, because users who are confined to a stack see it. */
  readonly routeProblems: Readonly<Record<string, string>>;
  /** The ready tasks that have failed the node's own request. */
  readonly faults: readonly BackendFault[];
  /** Those of the node's tasks. */
  readonly ownConnections: readonly OwnConnection[];
  /** The holds in the gateway table whose time is over. */
  readonly expiredHolds: readonly HoldName[];
}
export declare const EdgeReport: MessageType<EdgeReport>;
export declare function createEdgeReport(init?: Partial<EdgeReport>): EdgeReport;
export declare function readEdgeReport(reader: Reader, end: number): EdgeReport;
export declare function writeEdgeReport(message: EdgeReport, writer: Writer): Writer;

export interface HoldName {
  /** The service that has the routes. */
  readonly serviceId: string;
  /** See `TableHold`. */
  readonly taskId: string;
}
export declare const HoldName: MessageType<HoldName>;
export declare function createHoldName(init?: Partial<HoldName>): HoldName;
export declare function readHoldName(reader: Reader, end: number): HoldName;
export declare function writeHoldName(message: HoldName, writer: Writer): Writer;

export interface BackendFault {
  readonly taskId: string;
  readonly port: number;
  readonly kind: BackendFaultKind;
}
export declare const BackendFault: MessageType<BackendFault>;
export declare function createBackendFault(init?: Partial<BackendFault>): BackendFault;
export declare function readBackendFault(reader: Reader, end: number): BackendFault;
export declare function writeBackendFault(message: BackendFault, writer: Writer): Writer;

export interface EdgeTraffic {
  readonly serviceId: string;
  /** `HOST` or `HOST/PATH`. */
  readonly route: string;
  /** See `TableEndpoint`; 0 for requests that found no task. */
  readonly revision: number;
  readonly isCanary: boolean;
  /** Those that were answered or have failed. */
  readonly requests: number;
  /** Answers with a status of 500 or more, and requests that a task did not answer. */
  readonly errors: number;
  /** The sum of the requests' latencies. */
  readonly latencyMs: number;
  /** Answers with status 3xx. */
  readonly redirects: number;
  /** Answers with status 4xx. */
  readonly clientErrors: number;
  /** Further requests, whose clients gave up before the headers of an answer. */
  readonly abandoned: number;
  /** The requests that wait for the headers of an answer now. Each report repeats them. */
  readonly waiting: number;
}
export declare const EdgeTraffic: MessageType<EdgeTraffic>;
export declare function createEdgeTraffic(init?: Partial<EdgeTraffic>): EdgeTraffic;
export declare function readEdgeTraffic(reader: Reader, end: number): EdgeTraffic;
export declare function writeEdgeTraffic(message: EdgeTraffic, writer: Writer): Writer;

/** A service with protected routes. Stored as the payload of a Resource. */
export interface ProtectedService {
  readonly serviceId: string;
  readonly protections: RouteProtections | undefined;
  /** Numbers the last change that added or narrowed a protection. Serials increase across services. */
  readonly serial: number;
}
export declare const ProtectedService: MessageType<ProtectedService>;
export declare function createProtectedService(init?: Partial<ProtectedService>): ProtectedService;
export declare function readProtectedService(reader: Reader, end: number): ProtectedService;
export declare function writeProtectedService(message: ProtectedService, writer: Writer): Writer;

/** The part of a service's row in the gateway table that refuses requests. See `RouteOptions`. */
export interface RouteProtections {
  /** `HOST` or `HOST/PATH`. */
  readonly routes: readonly string[];
  readonly isClosed: boolean;
  readonly allow: readonly string[];
  readonly denyPaths: readonly string[];
  /** The start of each user's digest. */
  readonly users: readonly string[];
  /** Host and path of the login service. */
  readonly auth: string;
  readonly authHeaders: readonly string[];
  readonly limit: number;
  readonly isLimitPerMinute: boolean;
}
export declare const RouteProtections: MessageType<RouteProtections>;
export declare function createRouteProtections(init?: Partial<RouteProtections>): RouteProtections;
export declare function readRouteProtections(reader: Reader, end: number): RouteProtections;
export declare function writeRouteProtections(message: RouteProtections, writer: Writer): Writer;

/** Stored as the payload of one Resource, once the swarm has had a route. */
export interface ConfirmedProtections {
  /** By the id of each node whose proxy may run: it has applied all changes up to this serial. */
  readonly serials: Readonly<Record<string, number>>;
}
export declare const ConfirmedProtections: MessageType<ConfirmedProtections>;
export declare function createConfirmedProtections(init?: Partial<ConfirmedProtections>): ConfirmedProtections;
export declare function readConfirmedProtections(reader: Reader, end: number): ConfirmedProtections;
export declare function writeConfirmedProtections(message: ConfirmedProtections, writer: Writer): Writer;

export interface ResolveImageRequest {
  readonly reference: string;
}
export declare const ResolveImageRequest: MessageType<ResolveImageRequest>;
export declare function createResolveImageRequest(init?: Partial<ResolveImageRequest>): ResolveImageRequest;
export declare function readResolveImageRequest(reader: Reader, end: number): ResolveImageRequest;
export declare function writeResolveImageRequest(message: ResolveImageRequest, writer: Writer): Writer;

export interface LocateImageRequest {
  /** A task that is assigned to the caller and should run; otherwise `permission_denied`. Empty for the spare copy that the leader has asked for, and for the base of a manager's build. */
  readonly taskId: string;
  /** The image of the task or of one of its mounts, as in its spec. */
  readonly reference: string;
  /** Of the caller: `os/architecture[/variant]`. */
  readonly platform: string;
  /** Nodes that have failed the caller. They are named only if no other node has the image. */
  readonly avoidedNodeIds: readonly string[];
}
export declare const LocateImageRequest: MessageType<LocateImageRequest>;
export declare function createLocateImageRequest(init?: Partial<LocateImageRequest>): LocateImageRequest;
export declare function readLocateImageRequest(reader: Reader, end: number): LocateImageRequest;
export declare function writeLocateImageRequest(message: LocateImageRequest, writer: Writer): Writer;

export interface FindAdmittedRequest {
  /** As in `AdmittedImage`. */
  readonly repository: string;
  /** Of the image's index or manifest, and of its configuration. */
  readonly digest: string;
  readonly id: string;
}
export declare const FindAdmittedRequest: MessageType<FindAdmittedRequest>;
export declare function createFindAdmittedRequest(init?: Partial<FindAdmittedRequest>): FindAdmittedRequest;
export declare function readFindAdmittedRequest(reader: Reader, end: number): FindAdmittedRequest;
export declare function writeFindAdmittedRequest(message: FindAdmittedRequest, writer: Writer): Writer;

export interface AdmittedImages {
  readonly images: readonly AdmittedImage[];
}
export declare const AdmittedImages: MessageType<AdmittedImages>;
export declare function createAdmittedImages(init?: Partial<AdmittedImages>): AdmittedImages;
export declare function readAdmittedImages(reader: Reader, end: number): AdmittedImages;
export declare function writeAdmittedImages(message: AdmittedImages, writer: Writer): Writer;

export interface FindUnusedImagesRequest {
  readonly images: readonly ImageNames[];
  /** The images of this many deployments of each stack count as used, too. */
  readonly keptDeployments: number;
}
export declare const FindUnusedImagesRequest: MessageType<FindUnusedImagesRequest>;
export declare function createFindUnusedImagesRequest(init?: Partial<FindUnusedImagesRequest>): FindUnusedImagesRequest;
export declare function readFindUnusedImagesRequest(reader: Reader, end: number): FindUnusedImagesRequest;
export declare function writeFindUnusedImagesRequest(message: FindUnusedImagesRequest, writer: Writer): Writer;

/** All that a spec may use to name an image of a node. */
export interface ImageNames {
  /** The digest of its configuration. */
  readonly id: string;
  /** In full form. */
  readonly names: readonly string[];
  /** Of its indexes and manifests. */
  readonly digests: readonly string[];
}
export declare const ImageNames: MessageType<ImageNames>;
export declare function createImageNames(init?: Partial<ImageNames>): ImageNames;
export declare function readImageNames(reader: Reader, end: number): ImageNames;
export declare function writeImageNames(message: ImageNames, writer: Writer): Writer;

export interface UnusedImages {
  readonly ids: readonly string[];
  /** That of the request. Without it, a node of 0.7.0 ignores the answer. */
  readonly keptDeployments: number;
}
export declare const UnusedImages: MessageType<UnusedImages>;
export declare function createUnusedImages(init?: Partial<UnusedImages>): UnusedImages;
export declare function readUnusedImages(reader: Reader, end: number): UnusedImages;
export declare function writeUnusedImages(message: UnusedImages, writer: Writer): Writer;

export interface ImageLocation {
  readonly image: NodeImage | undefined;
  readonly nodeId: string;
  readonly hostname: string;
  /** Whether the node is a manager, or the operator trusts its tags like those of one. */
  readonly isTrusted: boolean;
  /** The manager to fetch from: the node itself if it is one. */
  readonly managerId: string;
  readonly managerAddress: string;
  /** For the user: why a tag may stand for another image than expected, or which nodes did not answer if none has a digest. */
  readonly warnings: readonly string[];
  /** Only from `Resolve`: every node that is not down has answered that it lacks the image. */
  readonly isAbsent: boolean;
  /** Only from `Locate`: no node has offered the image, but one that is not down has not answered. */
  readonly isIncomplete: boolean;
  /** Only from `Locate`, for a tag: a trusted node has not answered, and may have a newer image. */
  readonly mayBeOld: boolean;
}
export declare const ImageLocation: MessageType<ImageLocation>;
export declare function createImageLocation(init?: Partial<ImageLocation>): ImageLocation;
export declare function readImageLocation(reader: Reader, end: number): ImageLocation;
export declare function writeImageLocation(message: ImageLocation, writer: Writer): Writer;

/** What a node says about one of its images. */
export interface NodeImage {
  /** Of the index or manifest; empty if the node does not have the image. */
  readonly digest: string;
  readonly mediaType: string;
  readonly size: number;
  readonly os: string;
  readonly architecture: string;
  /** Built, loaded or committed: no registry is known to have it. */
  readonly isImported: boolean;
  /** How long ago the image got its name. Unlike times, ages compare across clocks that differ. */
  readonly ageMs: number;
  /** A takeover has copied the name from the node's Docker Engine, and nothing has set it since. */
  readonly isTakenOver: boolean;
  /** The paths that the image declares with VOLUME. */
  readonly volumes: readonly string[];
  /** What its archives and unpacked layers take on this node. */
  readonly diskBytes: number;
}
export declare const NodeImage: MessageType<NodeImage>;
export declare function createNodeImage(init?: Partial<NodeImage>): NodeImage;
export declare function readNodeImage(reader: Reader, end: number): NodeImage;
export declare function writeNodeImage(message: NodeImage, writer: Writer): Writer;

export interface FindImageRequest {
  /** A full name with a tag or a digest. */
  readonly reference: string;
  /** The platform that the image must run on; empty for any. */
  readonly platform: string;
}
export declare const FindImageRequest: MessageType<FindImageRequest>;
export declare function createFindImageRequest(init?: Partial<FindImageRequest>): FindImageRequest;
export declare function readFindImageRequest(reader: Reader, end: number): FindImageRequest;
export declare function writeFindImageRequest(message: FindImageRequest, writer: Writer): Writer;

export interface ListImageTagsRequest {
  /** Full names to list even if a pull or a deployment has set them. */
  readonly names: readonly string[];
}
export declare const ListImageTagsRequest: MessageType<ListImageTagsRequest>;
export declare function createListImageTagsRequest(init?: Partial<ListImageTagsRequest>): ListImageTagsRequest;
export declare function readListImageTagsRequest(reader: Reader, end: number): ListImageTagsRequest;
export declare function writeListImageTagsRequest(message: ListImageTagsRequest, writer: Writer): Writer;

export interface NodeTags {
  readonly tags: readonly NodeTag[];
  /** The names of the request whose images the node cannot read. */
  readonly damagedNames: readonly string[];
}
export declare const NodeTags: MessageType<NodeTags>;
export declare function createNodeTags(init?: Partial<NodeTags>): NodeTags;
export declare function readNodeTags(reader: Reader, end: number): NodeTags;
export declare function writeNodeTags(message: NodeTags, writer: Writer): Writer;

export interface NodeTag {
  /** In full form. */
  readonly name: string;
  readonly image: NodeImage | undefined;
  /** A user has loaded, built, committed or tagged the image on this node. */
  readonly isLoaded: boolean;
}
export declare const NodeTag: MessageType<NodeTag>;
export declare function createNodeTag(init?: Partial<NodeTag>): NodeTag;
export declare function readNodeTag(reader: Reader, end: number): NodeTag;
export declare function writeNodeTag(message: NodeTag, writer: Writer): Writer;

export interface NoteTagsRequest {
  /** The full name of a loaded image on which a deployment builds; may be empty. */
  readonly base: string;
}
export declare const NoteTagsRequest: MessageType<NoteTagsRequest>;
export declare function createNoteTagsRequest(init?: Partial<NoteTagsRequest>): NoteTagsRequest;
export declare function readNoteTagsRequest(reader: Reader, end: number): NoteTagsRequest;
export declare function writeNoteTagsRequest(message: NoteTagsRequest, writer: Writer): Writer;

export interface NoteTagsResponse {
}
export declare const NoteTagsResponse: MessageType<NoteTagsResponse>;
export declare function createNoteTagsResponse(init?: Partial<NoteTagsResponse>): NoteTagsResponse;
export declare function readNoteTagsResponse(reader: Reader, end: number): NoteTagsResponse;
export declare function writeNoteTagsResponse(message: NoteTagsResponse, writer: Writer): Writer;

export interface ForgetTagRequest {
  /** In full form. */
  readonly name: string;
}
export declare const ForgetTagRequest: MessageType<ForgetTagRequest>;
export declare function createForgetTagRequest(init?: Partial<ForgetTagRequest>): ForgetTagRequest;
export declare function readForgetTagRequest(reader: Reader, end: number): ForgetTagRequest;
export declare function writeForgetTagRequest(message: ForgetTagRequest, writer: Writer): Writer;

export interface ForgetTagResponse {
  readonly isForgotten: boolean;
}
export declare const ForgetTagResponse: MessageType<ForgetTagResponse>;
export declare function createForgetTagResponse(init?: Partial<ForgetTagResponse>): ForgetTagResponse;
export declare function readForgetTagResponse(reader: Reader, end: number): ForgetTagResponse;
export declare function writeForgetTagResponse(message: ForgetTagResponse, writer: Writer): Writer;

export interface ReadImageRequest {
  readonly reference: string;
  /** Of the image's index, manifest, configuration or one of its layers. */
  readonly digest: string;
  readonly offset: number;
}
export declare const ReadImageRequest: MessageType<ReadImageRequest>;
export declare function createReadImageRequest(init?: Partial<ReadImageRequest>): ReadImageRequest;
export declare function readReadImageRequest(reader: Reader, end: number): ReadImageRequest;
export declare function writeReadImageRequest(message: ReadImageRequest, writer: Writer): Writer;

export interface FetchImageRequest {
  /** See `LocateImageRequest`. */
  readonly taskId: string;
  readonly reference: string;
  /** The node that has the image. */
  readonly nodeId: string;
  /** See `ReadImageRequest`. */
  readonly digest: string;
  readonly offset: number;
}
export declare const FetchImageRequest: MessageType<FetchImageRequest>;
export declare function createFetchImageRequest(init?: Partial<FetchImageRequest>): FetchImageRequest;
export declare function readFetchImageRequest(reader: Reader, end: number): FetchImageRequest;
export declare function writeFetchImageRequest(message: FetchImageRequest, writer: Writer): Writer;

export interface ImageChunk {
  readonly data: Uint8Array;
}
export declare const ImageChunk: MessageType<ImageChunk>;
export declare function createImageChunk(init?: Partial<ImageChunk>): ImageChunk;
export declare function readImageChunk(reader: Reader, end: number): ImageChunk;
export declare function writeImageChunk(message: ImageChunk, writer: Writer): Writer;

/** The images of a task that is about to follow its volumes to the node, or a spare copy. */
export interface PullTaskImagesRequest {
  /** The task on its present node. It entitles the node to copies from other nodes. Empty for a spare copy. */
  readonly taskId: string;
  readonly image: string;
  readonly mountedImages: readonly string[];
  /** As in the task's spec. */
  readonly registryAuth: string;
  /** Paths that the task mounts and does not create. The call fails if the node lacks one. */
  readonly bindSources: readonly string[];
  /** Of the task's service. It decides whether the node may ask a credential helper. */
  readonly stack: string;
  /** Whether a deployment has built `image`. */
  readonly isBuilt: boolean;
  /** The size of a spare copy. The node refuses one that would fill its disk. */
  readonly spareBytes: number;
}
export declare const PullTaskImagesRequest: MessageType<PullTaskImagesRequest>;
export declare function createPullTaskImagesRequest(init?: Partial<PullTaskImagesRequest>): PullTaskImagesRequest;
export declare function readPullTaskImagesRequest(reader: Reader, end: number): PullTaskImagesRequest;
export declare function writePullTaskImagesRequest(message: PullTaskImagesRequest, writer: Writer): Writer;

export interface PullTaskImagesResponse {
}
export declare const PullTaskImagesResponse: MessageType<PullTaskImagesResponse>;
export declare function createPullTaskImagesResponse(init?: Partial<PullTaskImagesResponse>): PullTaskImagesResponse;
export declare function readPullTaskImagesResponse(reader: Reader, end: number): PullTaskImagesResponse;
export declare function writePullTaskImagesResponse(message: PullTaskImagesResponse, writer: Writer): Writer;

/** Selects lines by their text. */
export interface LogSearch {
  readonly text: string;
  /** The text is a regular expression of JavaScript. */
  readonly isRegexp: boolean;
  readonly ignoresCase: boolean;
  /** How many lines of the same task to add before and after each match. */
  readonly contextLines: number;
}
export declare const LogSearch: MessageType<LogSearch>;
export declare function createLogSearch(init?: Partial<LogSearch>): LogSearch;
export declare function readLogSearch(reader: Reader, end: number): LogSearch;
export declare function writeLogSearch(message: LogSearch, writer: Writer): Writer;

/** A service is listed if any of the first four fields matches it. */
export interface ListKeptLogsRequest {
  readonly serviceIds: readonly string[];
  readonly serviceName: string;
  readonly stack: string;
  /** The beginning of the id of one of its tasks. */
  readonly taskPrefix: string;
  /** Milliseconds since 1970; 0 for no limit. */
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The tasks that the caller reads with `ReadLogs`. */
  readonly skippedTaskIds: readonly string[];
}
export declare const ListKeptLogsRequest: MessageType<ListKeptLogsRequest>;
export declare function createListKeptLogsRequest(init?: Partial<ListKeptLogsRequest>): ListKeptLogsRequest;
export declare function readListKeptLogsRequest(reader: Reader, end: number): ListKeptLogsRequest;
export declare function writeListKeptLogsRequest(message: ListKeptLogsRequest, writer: Writer): Writer;

export interface ListKeptLogsResponse {
  readonly services: readonly KeptService[];
  /** When the node was upgraded from a version that kept no logs of removed tasks; otherwise 0. */
  readonly upgradedAtMs: number;
}
export declare const ListKeptLogsResponse: MessageType<ListKeptLogsResponse>;
export declare function createListKeptLogsResponse(init?: Partial<ListKeptLogsResponse>): ListKeptLogsResponse;
export declare function readListKeptLogsResponse(reader: Reader, end: number): ListKeptLogsResponse;
export declare function writeListKeptLogsResponse(message: ListKeptLogsResponse, writer: Writer): Writer;

export interface KeptService {
  readonly id: string;
  readonly name: string;
  readonly stack: string;
  /** Whether tasks that are not skipped may have lines in the range. */
  readonly hasLines: boolean;
  readonly gaps: readonly LogGap[];
}
export declare const KeptService: MessageType<KeptService>;
export declare function createKeptService(init?: Partial<KeptService>): KeptService;
export declare function readKeptService(reader: Reader, end: number): KeptService;
export declare function writeKeptService(message: KeptService, writer: Writer): Writer;

/** Lines up to this time may be missing. */
export interface LogGap {
  readonly reason: LogGapReason;
  readonly untilMs: number;
}
export declare const LogGap: MessageType<LogGap>;
export declare function createLogGap(init?: Partial<LogGap>): LogGap;
export declare function readLogGap(reader: Reader, end: number): LogGap;
export declare function writeLogGap(message: LogGap, writer: Writer): Writer;

/** The beginning of a compressed block in a log file. See machine/logs/packed.ts. */
export interface LogBlockHead {
  /** Both are empty for a container that belongs to no service. */
  readonly taskId: string;
  readonly slot: number;
  /** The times of the earliest and the latest line; 0 without lines. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** The size of the frames that the block replaces. */
  readonly frameBytes: number;
  /** The sizes of the two parts of the content, and of both together after the compression. */
  readonly headsBytes: number;
  readonly textBytes: number;
  readonly packedBytes: number;
}
export declare const LogBlockHead: MessageType<LogBlockHead>;
export declare function createLogBlockHead(init?: Partial<LogBlockHead>): LogBlockHead;
export declare function readLogBlockHead(reader: Reader, end: number): LogBlockHead;
export declare function writeLogBlockHead(message: LogBlockHead, writer: Writer): Writer;

/** The first request has `start`, the others have `frame`. */
export interface TransferRequest {
  readonly start: TransferStart | undefined;
  readonly frame: TransferFrame | undefined;
}
export declare const TransferRequest: MessageType<TransferRequest>;
export declare function createTransferRequest(init?: Partial<TransferRequest>): TransferRequest;
export declare function readTransferRequest(reader: Reader, end: number): TransferRequest;
export declare function writeTransferRequest(message: TransferRequest, writer: Writer): Writer;

export interface TransferStart {
  /** Has one volume. */
  readonly work: VolumeWork | undefined;
  /** Nothing writes to the volume any more, and tasks wait. */
  readonly isLast: boolean;
  /** The IP address on which the sender listens. If it is empty, the data goes through the leader. */
  readonly senderHost: string;
}
export declare const TransferStart: MessageType<TransferStart>;
export declare function createTransferStart(init?: Partial<TransferStart>): TransferStart;
export declare function readTransferStart(reader: Reader, end: number): TransferStart;
export declare function writeTransferStart(message: TransferStart, writer: Writer): Writer;

/** Has one of its fields. */
export interface TransferFrame {
  readonly offer: TransferOffer | undefined;
  readonly route: TransferRoute | undefined;
  readonly data: Uint8Array;
  readonly endsData: boolean;
}
export declare const TransferFrame: MessageType<TransferFrame>;
export declare function createTransferFrame(init?: Partial<TransferFrame>): TransferFrame;
export declare function readTransferFrame(reader: Reader, end: number): TransferFrame;
export declare function writeTransferFrame(message: TransferFrame, writer: Writer): Writer;

export interface TransferOffer {
  /** 0 if the sender does not listen. */
  readonly port: number;
  /** The identity and the pre-shared key of one TLS connection. */
  readonly id: string;
  readonly key: Uint8Array;
}
export declare const TransferOffer: MessageType<TransferOffer>;
export declare function createTransferOffer(init?: Partial<TransferOffer>): TransferOffer;
export declare function readTransferOffer(reader: Reader, end: number): TransferOffer;
export declare function writeTransferOffer(message: TransferOffer, writer: Writer): Writer;

export interface TransferRoute {
  readonly isDirect: boolean;
}
export declare const TransferRoute: MessageType<TransferRoute>;
export declare function createTransferRoute(init?: Partial<TransferRoute>): TransferRoute;
export declare function readTransferRoute(reader: Reader, end: number): TransferRoute;
export declare function writeTransferRoute(message: TransferRoute, writer: Writer): Writer;

/** Has one of its fields. */
export interface TransferResponse {
  readonly frame: TransferFrame | undefined;
  readonly progress: VolumeProgress | undefined;
  /** The last response. That of the receiver is empty. */
  readonly result: TransferResult | undefined;
}
export declare const TransferResponse: MessageType<TransferResponse>;
export declare function createTransferResponse(init?: Partial<TransferResponse>): TransferResponse;
export declare function readTransferResponse(reader: Reader, end: number): TransferResponse;
export declare function writeTransferResponse(message: TransferResponse, writer: Writer): Writer;

export interface TransferResult {
  readonly sentBytes: number;
  /** The size of the files that the pass had to read. */
  readonly changedBytes: number;
  readonly notes: readonly string[];
}
export declare const TransferResult: MessageType<TransferResult>;
export declare function createTransferResult(init?: Partial<TransferResult>): TransferResult;
export declare function readTransferResult(reader: Reader, end: number): TransferResult;
export declare function writeTransferResult(message: TransferResult, writer: Writer): Writer;

export interface VolumeNames {
  readonly names: readonly string[];
}
export declare const VolumeNames: MessageType<VolumeNames>;
export declare function createVolumeNames(init?: Partial<VolumeNames>): VolumeNames;
export declare function readVolumeNames(reader: Reader, end: number): VolumeNames;
export declare function writeVolumeNames(message: VolumeNames, writer: Writer): Writer;

/** Names the operation of a call. A node refuses the calls of an operation that it has released, and those of an older term than it has seen for the operation. Publishing and releasing follow from committed state, so any term may ask for them. */
export interface VolumeWork {
  readonly operationId: string;
  readonly term: number;
  readonly volumes: readonly VolumeRef[];
  /** Only in a release: the source of the move is away, so its copies here may be the only ones. The node sets those aside that have had a whole pass, instead of deleting them. */
  readonly keepsCopies: boolean;
}
export declare const VolumeWork: MessageType<VolumeWork>;
export declare function createVolumeWork(init?: Partial<VolumeWork>): VolumeWork;
export declare function readVolumeWork(reader: Reader, end: number): VolumeWork;
export declare function writeVolumeWork(message: VolumeWork, writer: Writer): Writer;

/** See `TrackedVolume`. */
export interface VolumeRef {
  readonly name: string;
  readonly id: string;
  readonly generation: number;
}
export declare const VolumeRef: MessageType<VolumeRef>;
export declare function createVolumeRef(init?: Partial<VolumeRef>): VolumeRef;
export declare function readVolumeRef(reader: Reader, end: number): VolumeRef;
export declare function writeVolumeRef(message: VolumeRef, writer: Writer): Writer;

export interface VolumeWorkResponse {
}
export declare const VolumeWorkResponse: MessageType<VolumeWorkResponse>;
export declare function createVolumeWorkResponse(init?: Partial<VolumeWorkResponse>): VolumeWorkResponse;
export declare function readVolumeWorkResponse(reader: Reader, end: number): VolumeWorkResponse;
export declare function writeVolumeWorkResponse(message: VolumeWorkResponse, writer: Writer): Writer;

export interface VolumeProgress {
  readonly doneBytes: number;
  readonly totalBytes: number;
  /** Something to tell the user. */
  readonly note: string;
  /** In the last message of an upload. */
  readonly backupId: string;
  /** In the last message of `CaptureVolumes`: when the data was as in the copy, on the node's clock. */
  readonly capturedAtMs: number;
  /** Beside `backup_id`. See `Backup.order`. */
  readonly backupOrder: number;
}
export declare const VolumeProgress: MessageType<VolumeProgress>;
export declare function createVolumeProgress(init?: Partial<VolumeProgress>): VolumeProgress;
export declare function readVolumeProgress(reader: Reader, end: number): VolumeProgress;
export declare function writeVolumeProgress(message: VolumeProgress, writer: Writer): Writer;

export interface AdoptVolumesRequest {
  readonly work: VolumeWork | undefined;
  /** The ids that no volume has yet. Each may replace an id from another swarm. */
  readonly newIds: readonly string[];
  /** The data is going to leave or be replaced, so no stand-alone container may have the volumes. */
  readonly isExclusive: boolean;
}
export declare const AdoptVolumesRequest: MessageType<AdoptVolumesRequest>;
export declare function createAdoptVolumesRequest(init?: Partial<AdoptVolumesRequest>): AdoptVolumesRequest;
export declare function readAdoptVolumesRequest(reader: Reader, end: number): AdoptVolumesRequest;
export declare function writeAdoptVolumesRequest(message: AdoptVolumesRequest, writer: Writer): Writer;

export interface AdoptVolumesResponse {
  /** In the order of the request. */
  readonly volumes: readonly AdoptedVolume[];
}
export declare const AdoptVolumesResponse: MessageType<AdoptVolumesResponse>;
export declare function createAdoptVolumesResponse(init?: Partial<AdoptVolumesResponse>): AdoptVolumesResponse;
export declare function readAdoptVolumesResponse(reader: Reader, end: number): AdoptVolumesResponse;
export declare function writeAdoptVolumesResponse(message: AdoptVolumesResponse, writer: Writer): Writer;

export interface AdoptedVolume {
  readonly labels: Readonly<Record<string, string>>;
  readonly sizeBytes: number;
  /** From the owner: what the user should know, such as data of its tasks that the volume lacks. */
  readonly notes: readonly string[];
}
export declare const AdoptedVolume: MessageType<AdoptedVolume>;
export declare function createAdoptedVolume(init?: Partial<AdoptedVolume>): AdoptedVolume;
export declare function readAdoptedVolume(reader: Reader, end: number): AdoptedVolume;
export declare function writeAdoptedVolume(message: AdoptedVolume, writer: Writer): Writer;

export interface PublishVolumesRequest {
  /** With the new generations. */
  readonly work: VolumeWork | undefined;
}
export declare const PublishVolumesRequest: MessageType<PublishVolumesRequest>;
export declare function createPublishVolumesRequest(init?: Partial<PublishVolumesRequest>): PublishVolumesRequest;
export declare function readPublishVolumesRequest(reader: Reader, end: number): PublishVolumesRequest;
export declare function writePublishVolumesRequest(message: PublishVolumesRequest, writer: Writer): Writer;

export interface StageVolumesRequest {
  readonly work: VolumeWork | undefined;
  /** In the order of the volumes. */
  readonly volumes: readonly AdoptedVolume[];
  /** The copies may take the place of volumes with data, which are then set aside. */
  readonly mayReplace: boolean;
}
export declare const StageVolumesRequest: MessageType<StageVolumesRequest>;
export declare function createStageVolumesRequest(init?: Partial<StageVolumesRequest>): StageVolumesRequest;
export declare function readStageVolumesRequest(reader: Reader, end: number): StageVolumesRequest;
export declare function writeStageVolumesRequest(message: StageVolumesRequest, writer: Writer): Writer;

export interface MeasureRoomRequest {
}
export declare const MeasureRoomRequest: MessageType<MeasureRoomRequest>;
export declare function createMeasureRoomRequest(init?: Partial<MeasureRoomRequest>): MeasureRoomRequest;
export declare function readMeasureRoomRequest(reader: Reader, end: number): MeasureRoomRequest;
export declare function writeMeasureRoomRequest(message: MeasureRoomRequest, writer: Writer): Writer;

export interface MeasureRoomResponse {
  readonly roomBytes: number;
}
export declare const MeasureRoomResponse: MessageType<MeasureRoomResponse>;
export declare function createMeasureRoomResponse(init?: Partial<MeasureRoomResponse>): MeasureRoomResponse;
export declare function readMeasureRoomResponse(reader: Reader, end: number): MeasureRoomResponse;
export declare function writeMeasureRoomResponse(message: MeasureRoomResponse, writer: Writer): Writer;

export interface RemoveStackCopyRequest {
  readonly copyId: string;
}
export declare const RemoveStackCopyRequest: MessageType<RemoveStackCopyRequest>;
export declare function createRemoveStackCopyRequest(init?: Partial<RemoveStackCopyRequest>): RemoveStackCopyRequest;
export declare function readRemoveStackCopyRequest(reader: Reader, end: number): RemoveStackCopyRequest;
export declare function writeRemoveStackCopyRequest(message: RemoveStackCopyRequest, writer: Writer): Writer;

export interface SetAsideVolumeRequest {
  readonly term: number;
  /** Only a copy with this id, and this or a lower generation, is set aside. */
  readonly volume: VolumeRef | undefined;
  /** The new owner has all of its data. */
  readonly isMoved: boolean;
}
export declare const SetAsideVolumeRequest: MessageType<SetAsideVolumeRequest>;
export declare function createSetAsideVolumeRequest(init?: Partial<SetAsideVolumeRequest>): SetAsideVolumeRequest;
export declare function readSetAsideVolumeRequest(reader: Reader, end: number): SetAsideVolumeRequest;
export declare function writeSetAsideVolumeRequest(message: SetAsideVolumeRequest, writer: Writer): Writer;

export interface SetAsideVolumeResponse {
  /** Empty if the node has no such copy. */
  readonly asideName: string;
}
export declare const SetAsideVolumeResponse: MessageType<SetAsideVolumeResponse>;
export declare function createSetAsideVolumeResponse(init?: Partial<SetAsideVolumeResponse>): SetAsideVolumeResponse;
export declare function readSetAsideVolumeResponse(reader: Reader, end: number): SetAsideVolumeResponse;
export declare function writeSetAsideVolumeResponse(message: SetAsideVolumeResponse, writer: Writer): Writer;

export interface RemoveMovedCopyRequest {
  readonly volume: VolumeRef | undefined;
  readonly asideName: string;
}
export declare const RemoveMovedCopyRequest: MessageType<RemoveMovedCopyRequest>;
export declare function createRemoveMovedCopyRequest(init?: Partial<RemoveMovedCopyRequest>): RemoveMovedCopyRequest;
export declare function readRemoveMovedCopyRequest(reader: Reader, end: number): RemoveMovedCopyRequest;
export declare function writeRemoveMovedCopyRequest(message: RemoveMovedCopyRequest, writer: Writer): Writer;

export interface CaptureVolumesRequest {
  readonly work: VolumeWork | undefined;
  readonly step: CaptureVolumesRequestStep;
  /** A shell command, and the task to run it in. */
  readonly before: string;
  readonly taskId: string;
}
export declare const CaptureVolumesRequest: MessageType<CaptureVolumesRequest>;
export declare function createCaptureVolumesRequest(init?: Partial<CaptureVolumesRequest>): CaptureVolumesRequest;
export declare function readCaptureVolumesRequest(reader: Reader, end: number): CaptureVolumesRequest;
export declare function writeCaptureVolumesRequest(message: CaptureVolumesRequest, writer: Writer): Writer;

/** A repository with its credentials. Nodes keep them in memory, and only during the call. */
export interface RepositoryAccess {
  readonly target: string;
  readonly url: string;
  readonly repositoryId: string;
  readonly password: Uint8Array;
  /** The data of the target's secret. */
  readonly credentials: Uint8Array;
  /** Empty unless the cluster was restored from a backup. It keeps the snapshots and locks of that cluster apart from those of its original. */
  readonly lineage: string;
  /** The id of the key that the password opens; may be empty. Nodes get the password of a key of their own, which does not open the cluster's state. */
  readonly keyHint: string;
  /** The repository was damaged until then, so an upload builds on no earlier snapshot. */
  readonly doubtedUntilMs: number;
}
export declare const RepositoryAccess: MessageType<RepositoryAccess>;
export declare function createRepositoryAccess(init?: Partial<RepositoryAccess>): RepositoryAccess;
export declare function readRepositoryAccess(reader: Reader, end: number): RepositoryAccess;
export declare function writeRepositoryAccess(message: RepositoryAccess, writer: Writer): Writer;

export interface UploadVolumeRequest {
  /** Has one volume. */
  readonly work: VolumeWork | undefined;
  readonly repository: RepositoryAccess | undefined;
  readonly clusterId: string;
  /** The time of the backup. */
  readonly capturedAtMs: number;
  /** The order of the volume's last backup, which may be in another target. */
  readonly afterOrder: number;
  readonly isManual: boolean;
}
export declare const UploadVolumeRequest: MessageType<UploadVolumeRequest>;
export declare function createUploadVolumeRequest(init?: Partial<UploadVolumeRequest>): UploadVolumeRequest;
export declare function readUploadVolumeRequest(reader: Reader, end: number): UploadVolumeRequest;
export declare function writeUploadVolumeRequest(message: UploadVolumeRequest, writer: Writer): Writer;

export interface DownloadVolumeRequest {
  /** Has one volume. */
  readonly work: VolumeWork | undefined;
  readonly repository: RepositoryAccess | undefined;
  readonly backupId: string;
}
export declare const DownloadVolumeRequest: MessageType<DownloadVolumeRequest>;
export declare function createDownloadVolumeRequest(init?: Partial<DownloadVolumeRequest>): DownloadVolumeRequest;
export declare function readDownloadVolumeRequest(reader: Reader, end: number): DownloadVolumeRequest;
export declare function writeDownloadVolumeRequest(message: DownloadVolumeRequest, writer: Writer): Writer;

export interface WithdrawRequest {
}
export declare const WithdrawRequest: MessageType<WithdrawRequest>;
export declare function createWithdrawRequest(init?: Partial<WithdrawRequest>): WithdrawRequest;
export declare function readWithdrawRequest(reader: Reader, end: number): WithdrawRequest;
export declare function writeWithdrawRequest(message: WithdrawRequest, writer: Writer): Writer;

export interface WithdrawResponse {
}
export declare const WithdrawResponse: MessageType<WithdrawResponse>;
export declare function createWithdrawResponse(init?: Partial<WithdrawResponse>): WithdrawResponse;
export declare function readWithdrawResponse(reader: Reader, end: number): WithdrawResponse;
export declare function writeWithdrawResponse(message: WithdrawResponse, writer: Writer): Writer;

export interface WatchTablesRequest {
  /** Public WireGuard key of the node, base64; empty if the node cannot encrypt. */
  readonly wireguardKey: string;
  /** Smallest MTU of the links that carry container traffic, in bytes. */
  readonly underlayMtu: number;
  /** Missing features of the node's kernel, as readable sentences. */
  readonly lacks: readonly string[];
  /** Networks whose tables the caller has already. Those that it no longer needs are sent as `gone`. */
  readonly known: readonly string[];
  /** Digests of known tables, by network id; see `model/network/table-digests.ts`. The leader may answer each with a patch instead of the whole table. */
  readonly digests: Readonly<Record<string, Uint8Array>>;
}
export declare const WatchTablesRequest: MessageType<WatchTablesRequest>;
export declare function createWatchTablesRequest(init?: Partial<WatchTablesRequest>): WatchTablesRequest;
export declare function readWatchTablesRequest(reader: Reader, end: number): WatchTablesRequest;
export declare function writeWatchTablesRequest(message: WatchTablesRequest, writer: Writer): Writer;

/** One message of the stream. Apply tables and changes first, then removals. */
export interface TablesMessage {
  /** Full tables: new ones, and those whose changes the caller missed. */
  readonly tables: readonly NetworkTable[];
  /** Each change applies to the version that it names. A caller with another one reopens the stream. */
  readonly changes: readonly TableChange[];
  /** Networks that the caller no longer needs. */
  readonly gone: readonly string[];
  /** Tasks of the caller's node to which no other node sends new connections any more. */
  readonly drained: readonly string[];
  /** Only for tables whose digests the caller has sent, and before anything else about them. */
  readonly patches: readonly TablePatch[];
}
export declare const TablesMessage: MessageType<TablesMessage>;
export declare function createTablesMessage(init?: Partial<TablesMessage>): TablesMessage;
export declare function readTablesMessage(reader: Reader, end: number): TablesMessage;
export declare function writeTablesMessage(message: TablesMessage, writer: Writer): Writer;

/** Turns the table whose digests the caller has sent into the leader's table. */
export interface TablePatch {
  /** The leader's table with the rows of `buckets` only. */
  readonly table: NetworkTable | undefined;
  /** The buckets whose digests differ. The caller removes its other rows from them. */
  readonly buckets: readonly number[];
  /** The number of buckets in the caller's digests. */
  readonly bucketCount: number;
}
export declare const TablePatch: MessageType<TablePatch>;
export declare function createTablePatch(init?: Partial<TablePatch>): TablePatch;
export declare function readTablePatch(reader: Reader, end: number): TablePatch;
export declare function writeTablePatch(message: TablePatch, writer: Writer): Writer;

export interface NetworkTable {
  readonly networkId: string;
  readonly name: string;
  /** Increases with every change of this table, even across leader changes. */
  readonly version: number;
  readonly vni: number;
  /** CIDR blocks, IPv4 and IPv6. */
  readonly subnets: readonly string[];
  /** Whether the network has no access to other networks. */
  readonly internal: boolean;
  readonly encrypted: boolean;
  /** MTU of the containers' interfaces, in bytes; 0 for the MTU of the node's own LAN interface. */
  readonly mtu: number;
  /** The gateway network, for the routing mesh and outgoing traffic. Its nodes have address blocks, its services published ports. */
  readonly gateway: boolean;
  readonly nodes: readonly TableNode[];
  readonly endpoints: readonly TableEndpoint[];
  readonly services: readonly TableService[];
  /** UDP port of the tunnels; 0 for the standard VXLAN port. */
  readonly tunnelPort: number;
  /** The containers are on the nodes' own LAN. The table is only for names, without tunnels, VNI and virtual addresses. */
  readonly lan: boolean;
}
export declare const NetworkTable: MessageType<NetworkTable>;
export declare function createNetworkTable(init?: Partial<NetworkTable>): NetworkTable;
export declare function readNetworkTable(reader: Reader, end: number): NetworkTable;
export declare function writeNetworkTable(message: NetworkTable, writer: Writer): Writer;

export interface TableChange {
  readonly networkId: string;
  readonly fromVersion: number;
  readonly toVersion: number;
  readonly setNodes: readonly TableNode[];
  readonly removedNodes: readonly string[];
  readonly setEndpoints: readonly TableEndpoint[];
  /** Task ids. */
  readonly removedEndpoints: readonly string[];
  readonly setServices: readonly TableService[];
  /** Service ids. */
  readonly removedServices: readonly string[];
}
export declare const TableChange: MessageType<TableChange>;
export declare function createTableChange(init?: Partial<TableChange>): TableChange;
export declare function readTableChange(reader: Reader, end: number): TableChange;
export declare function writeTableChange(message: TableChange, writer: Writer): Writer;

/** A node that hosts the network. */
export interface TableNode {
  readonly nodeId: string;
  readonly hostname: string;
  /** The data path address, where the node's tunnels end. */
  readonly address: string;
  /** A small number, unique in the cluster. Tunnel addresses and packet marks are derived from it. */
  readonly number: number;
  readonly wireguardKey: string;
  /** The node's CIDR block on the gateway network. */
  readonly gatewaySubnet: string;
  /** On the gateway network: the node has HAProxy, and serves routes if the swarm has any. */
  readonly isEdge: boolean;
  /** On the gateway network, if the swarm has floating addresses and the node should serve routes. */
  readonly floating: TableFloating | undefined;
  /** On the gateway network: the node is silent for the leader, which asks who still reaches it. */
  readonly isDoubted: boolean;
  /** On the gateway network: see `NodeFitness`. */
  readonly failsHealth: boolean;
  /** The address is public, and the swarm encrypts such paths: all tunnels between this node and any other go through WireGuard. */
  readonly isEncrypted: boolean;
}
export declare const TableNode: MessageType<TableNode>;
export declare function createTableNode(init?: Partial<TableNode>): TableNode;
export declare function readTableNode(reader: Reader, end: number): TableNode;
export declare function writeTableNode(message: TableNode, writer: Writer): Writer;

export interface TableFloating {
  /** Without prefix length. VRRP runs on the LAN of the first. */
  readonly addresses: readonly string[];
  /** Of VRRP; 0 if a provider routes the addresses. */
  readonly routerId: number;
  /** The address from which the node speaks VRRP; empty until it has reported one. */
  readonly source: string;
  /** The node reboots or leaves soon, so it holds the addresses only if no other can. */
  readonly isLeaving: boolean;
  /** For these three, see `NodeFitness`. */
  readonly handicap: number;
  readonly isPreferred: boolean;
  readonly standsAside: boolean;
}
export declare const TableFloating: MessageType<TableFloating>;
export declare function createTableFloating(init?: Partial<TableFloating>): TableFloating;
export declare function readTableFloating(reader: Reader, end: number): TableFloating;
export declare function writeTableFloating(message: TableFloating, writer: Writer): Writer;

/** One container on the network. */
export interface TableEndpoint {
  readonly taskId: string;
  readonly serviceId: string;
  readonly nodeId: string;
  /** Without prefix length. On the gateway network, empty until the node has reported the address; the IPv6 address there is derived from the IPv4 address. */
  readonly addresses: readonly string[];
  /** Names that belong to this task only, in lower case: the container's name and its aliases. */
  readonly names: readonly string[];
  readonly state: EndpointState;
  readonly slot: number;
  /** On the gateway network: the published ports that the task was created for, which may differ from those of its service during an update. Empty if the manager does not send them; the service's ports apply then. */
  readonly ports: readonly TablePort[];
  /** Whether the process has been started. In state ENDPOINT_STARTING it is not healthy yet, but DNS resolves the names of the task, so that members of a clustered program find each other. Older managers do not set this. */
  readonly started: boolean;
  /** Whether the task belongs to the canary of a release. */
  readonly isCanary: boolean;
  /** On the gateway network: the ports on which the task serves routes, by `HOST` or `HOST/PATH`. The key begins with `!` if nodes that do not know `RouteOptions` must not use the task. */
  readonly routePorts: Readonly<Record<string, number>>;
  /** For a task with routes: the number of its revision in `service history`. */
  readonly revision: number;
  /** For a task with routes: it is on an encrypted network, so the edge must encrypt its requests. */
  readonly isEncrypted: boolean;
  /** The task's node is down, and the task will be stopped if the node returns, or another one has become the primary in its place. Other nodes end its connections unless its node still answers their probes. */
  readonly isGivenUp: boolean;
  readonly role: EndpointRole;
  /** Its node is less fit than others. It gets new connections only from nodes that reach no other ready task of the service. */
  readonly isAvoided: boolean;
}
export declare const TableEndpoint: MessageType<TableEndpoint>;
export declare function createTableEndpoint(init?: Partial<TableEndpoint>): TableEndpoint;
export declare function readTableEndpoint(reader: Reader, end: number): TableEndpoint;
export declare function writeTableEndpoint(message: TableEndpoint, writer: Writer): Writer;

export interface TableService {
  readonly serviceId: string;
  readonly name: string;
  /** Without prefix length; empty in DNS round-robin mode. */
  readonly virtualIps: readonly string[];
  /** Additional names on this network, in lower case. */
  readonly aliases: readonly string[];
  /** Whether clients keep their backend, by client address. */
  readonly affinity: boolean;
  /** On the gateway network: the published ports that every node accepts. */
  readonly ports: readonly TablePort[];
  /** On the gateway network: what the edge sends to this service. */
  readonly routes: readonly TableRoute[];
  /** Set while a release splits the traffic. */
  readonly release: TableRelease | undefined;
  /** How long a task that is to stop waits for its requests to end; 0 for the default. */
  readonly drainMs: number;
  /** For all routes of the service but those of a fallback. Absent if it has no options. */
  readonly routeOptions: RouteOptions | undefined;
  /** On the gateway network, while a promoted release replaces the stable tasks: the share that the canary had in its last step. */
  readonly promotedPercent: number;
  /** Absent if the service has neither a stack nor such names. */
  readonly compose: TableComposeNames | undefined;
  /** On the gateway network: set while the requests of the service's routes should wait. */
  readonly hold: TableHold | undefined;
}
export declare const TableService: MessageType<TableService>;
export declare function createTableService(init?: Partial<TableService>): TableService;
export declare function readTableService(reader: Reader, end: number): TableService;
export declare function writeTableService(message: TableService, writer: Writer): Writer;

/** Planned work has stopped the last task of a service, or of a database that it uses. */
export interface TableHold {
  /** The stopped task. A node counts the time from when it first sees this id, so neither a new leader nor the difference of clocks prolongs the hold. */
  readonly taskId: string;
  readonly waitMs: number;
  /** The services that have no task. The requests of their own tasks do not wait. */
  readonly awaitedIds: readonly string[];
}
export declare const TableHold: MessageType<TableHold>;
export declare function createTableHold(init?: Partial<TableHold>): TableHold;
export declare function readTableHold(reader: Reader, end: number): TableHold;
export declare function writeTableHold(message: TableHold, writer: Writer): Writer;

/** The stack of a service, and the further names from its Compose file, which are in lower case. */
export interface TableComposeNames {
  readonly stack: string;
  /** Leads to the service. Containers of other stacks get it only if nothing else has the name. */
  readonly containerName: string;
  /** Only the containers of the service know these. */
  readonly links: readonly TableLink[];
  /** The hostname and the aliases of single tasks, with `#` for the slot. While no task has such a name, it does not lead the containers of the stack into another stack. */
  readonly taskNames: readonly string[];
}
export declare const TableComposeNames: MessageType<TableComposeNames>;
export declare function createTableComposeNames(init?: Partial<TableComposeNames>): TableComposeNames;
export declare function readTableComposeNames(reader: Reader, end: number): TableComposeNames;
export declare function writeTableComposeNames(message: TableComposeNames, writer: Writer): Writer;

export interface TableLink {
  readonly alias: string;
  readonly name: string;
}
export declare const TableLink: MessageType<TableLink>;
export declare function createTableLink(init?: Partial<TableLink>): TableLink;
export declare function readTableLink(reader: Reader, end: number): TableLink;
export declare function writeTableLink(message: TableLink, writer: Writer): Writer;

/** See the labels `shoal.route.*`. */
export interface RouteOptions {
  /** A protection cannot be applied, so the routes answer 503. */
  readonly isClosed: boolean;
  /** CIDR blocks; empty for all clients. */
  readonly allow: readonly string[];
  /** Each with a slash at the start and none at the end. */
  readonly denyPaths: readonly string[];
  /** Empty if no password is needed. */
  readonly users: readonly PasswordDigest[];
  /** The login service; empty for none. */
  readonly authHost: string;
  /** With its query. */
  readonly authPath: string;
  /** In lower case. */
  readonly authHeaders: readonly string[];
  /** The requests of one client in a second or minute; 0 for no limit. */
  readonly limit: number;
  readonly isLimitPerMinute: boolean;
  /** An empty value removes the header. */
  readonly headers: Readonly<Record<string, string>>;
  readonly compress: boolean;
  readonly strip: boolean;
  readonly canonical: string;
  /** The tasks speak HTTPS. */
  readonly isTls: boolean;
  readonly log: boolean;
}
export declare const RouteOptions: MessageType<RouteOptions>;
export declare function createRouteOptions(init?: Partial<RouteOptions>): RouteOptions;
export declare function readRouteOptions(reader: Reader, end: number): RouteOptions;
export declare function writeRouteOptions(message: RouteOptions, writer: Writer): Writer;

export interface PasswordDigest {
  readonly name: string;
  /** See `model/edge/password-digest.ts`. Useless without `EdgeSettings.users_key`. */
  readonly digest: string;
}
export declare const PasswordDigest: MessageType<PasswordDigest>;
export declare function createPasswordDigest(init?: Partial<PasswordDigest>): PasswordDigest;
export declare function readPasswordDigest(reader: Reader, end: number): PasswordDigest;
export declare function writePasswordDigest(message: PasswordDigest, writer: Writer): Writer;

export interface TableRoute {
  /** In lower case. It may begin with `*.`. The fallback has `*:80` and `*:443`. */
  readonly host: string;
  /** Empty for the whole host; otherwise with a slash at the start and none at the end. */
  readonly path: string;
  /** The tasks speak HTTP/2 without TLS, as gRPC servers do. */
  readonly isH2c: boolean;
  /** Requests without TLS are served instead of redirected. */
  readonly allowsHttp: boolean;
  /** Safe requests may run twice. */
  readonly mayRepeat: boolean;
}
export declare const TableRoute: MessageType<TableRoute>;
export declare function createTableRoute(init?: Partial<TableRoute>): TableRoute;
export declare function readTableRoute(reader: Reader, end: number): TableRoute;
export declare function writeTableRoute(message: TableRoute, writer: Writer): Writer;

export interface TableRelease {
  /** The share of the ready endpoints with `is_canary`. If only one side has ready endpoints, it gets everything. */
  readonly canaryPercent: number;
  /** On the gateway network: see `ReleaseStatus`. */
  readonly previewToken: string;
}
export declare const TableRelease: MessageType<TableRelease>;
export declare function createTableRelease(init?: Partial<TableRelease>): TableRelease;
export declare function readTableRelease(reader: Reader, end: number): TableRelease;
export declare function writeTableRelease(message: TableRelease, writer: Writer): Writer;

export interface TablePort {
  /** As in the IP header: 6 tcp, 17 udp, 132 sctp. */
  readonly protocol: number;
  readonly published: number;
  readonly target: number;
  /** Accept connections to this address of the nodes only; empty for all addresses. */
  readonly hostIp: string;
}
export declare const TablePort: MessageType<TablePort>;
export declare function createTablePort(init?: Partial<TablePort>): TablePort;
export declare function readTablePort(reader: Reader, end: number): TablePort;
export declare function writeTablePort(message: TablePort, writer: Writer): Writer;

export interface ReportTablesRequest {
  /** The version of each table that the kernel has. */
  readonly applied: Readonly<Record<string, number>>;
  /** Addresses that the node itself has assigned on the gateway network, by task id. */
  readonly gatewayAddresses: Readonly<Record<string, string>>;
  /** Nodes whose tunnel end does not respond at the moment. */
  readonly silentNodes: readonly string[];
  /** Result of the last comparison of kernel and table, by network id; empty text if they agree. */
  readonly verifications: Readonly<Record<string, string>>;
  /** Tasks whose managers know them as RUNNING, but whose containers started again after a reboot of the node and are not healthy yet. They get no new connections. */
  readonly unhealthyTasks: readonly string[];
  /** If set, `applied` lists only changed versions, and all other fields keep their previous values. */
  readonly versionsOnly: boolean;
  /** Draining tasks that still answer requests of this node's edge. */
  readonly busyTasks: readonly string[];
  /** Whether each task passes its primary check, by task id. A task without a current result is absent. */
  readonly primaryChecks: Readonly<Record<string, boolean>>;
  /** Nodes with `is_doubted` that have answered probes since they got that mark, and still do. */
  readonly answeringNodes: readonly string[];
  /** Absent if the node serves no routes, or has not read its firewall. */
  readonly edgePorts: EdgePorts | undefined;
  /** Its proxy has failed, or reaches no task. */
  readonly isEdgeUnfit: boolean;
  /** The node stands aside, and the holder's VRRP packets reach it. */
  readonly hearsVrrp: boolean;
  /** The tasks whose primary check has failed only after a wait, as by a timeout. */
  readonly timedOutTasks: readonly string[];
}
export declare const ReportTablesRequest: MessageType<ReportTablesRequest>;
export declare function createReportTablesRequest(init?: Partial<ReportTablesRequest>): ReportTablesRequest;
export declare function readReportTablesRequest(reader: Reader, end: number): ReportTablesRequest;
export declare function writeReportTablesRequest(message: ReportTablesRequest, writer: Writer): Writer;

/** What a node's own firewall does with the ports 80 and 443. */
export interface EdgePorts {
  /** Closed to everybody. */
  readonly closed: readonly number[];
  /** Open at most to the senders that rules name, such as a CDN. */
  readonly restricted: readonly number[];
  /** The chain that drops the packets, with its table. */
  readonly chain: string;
}
export declare const EdgePorts: MessageType<EdgePorts>;
export declare function createEdgePorts(init?: Partial<EdgePorts>): EdgePorts;
export declare function readEdgePorts(reader: Reader, end: number): EdgePorts;
export declare function writeEdgePorts(message: EdgePorts, writer: Writer): Writer;

export interface ReportTablesResponse {
}
export declare const ReportTablesResponse: MessageType<ReportTablesResponse>;
export declare function createReportTablesResponse(init?: Partial<ReportTablesResponse>): ReportTablesResponse;
export declare function readReportTablesResponse(reader: Reader, end: number): ReportTablesResponse;
export declare function writeReportTablesResponse(message: ReportTablesResponse, writer: Writer): Writer;

export interface VerificationsRequest {
  /** Empty for all networks. */
  readonly networkId: string;
}
export declare const VerificationsRequest: MessageType<VerificationsRequest>;
export declare function createVerificationsRequest(init?: Partial<VerificationsRequest>): VerificationsRequest;
export declare function readVerificationsRequest(reader: Reader, end: number): VerificationsRequest;
export declare function writeVerificationsRequest(message: VerificationsRequest, writer: Writer): Writer;

export interface VerificationsResponse {
  readonly nodes: readonly NodeVerification[];
}
export declare const VerificationsResponse: MessageType<VerificationsResponse>;
export declare function createVerificationsResponse(init?: Partial<VerificationsResponse>): VerificationsResponse;
export declare function readVerificationsResponse(reader: Reader, end: number): VerificationsResponse;
export declare function writeVerificationsResponse(message: VerificationsResponse, writer: Writer): Writer;

export interface NodeVerification {
  readonly nodeId: string;
  readonly hostname: string;
  readonly networkId: string;
  readonly networkName: string;
  readonly tableVersion: number;
  readonly appliedVersion: number;
  /** Empty if kernel and table agree. */
  readonly differences: string;
  /** Time of the node's report, in seconds since 1970. */
  readonly reportedAt: number;
  readonly silentNodes: readonly string[];
  /** Whether the node has made the comparison for this request. Otherwise this is an earlier result. */
  readonly current: boolean;
  /** Why the result is not current. */
  readonly error: string;
}
export declare const NodeVerification: MessageType<NodeVerification>;
export declare function createNodeVerification(init?: Partial<NodeVerification>): NodeVerification;
export declare function readNodeVerification(reader: Reader, end: number): NodeVerification;
export declare function writeNodeVerification(message: NodeVerification, writer: Writer): Writer;

/** One member of the Raft group. */
export interface MemberRecord {
  readonly raftId: number;
  /** Common name of the member's certificate. */
  readonly nodeId: string;
  /** host:port of the member's manager port. */
  readonly address: string;
  /** Part of the configuration; only written where no configuration is stored next to it. */
  readonly learner: boolean;
  /** The member has lost its vote because it is being removed, and must not be promoted again. */
  readonly leaving: boolean;
}
export declare const MemberRecord: MessageType<MemberRecord>;
export declare function createMemberRecord(init?: Partial<MemberRecord>): MemberRecord;
export declare function readMemberRecord(reader: Reader, end: number): MemberRecord;
export declare function writeMemberRecord(message: MemberRecord, writer: Writer): Writer;

/** All members, and the ids of former members, which are never reused. */
export interface Membership {
  readonly members: readonly MemberRecord[];
  readonly removed: readonly number[];
}
export declare const Membership: MessageType<Membership>;
export declare function createMembership(init?: Partial<Membership>): Membership;
export declare function readMembership(reader: Reader, end: number): Membership;
export declare function writeMembership(message: Membership, writer: Writer): Writer;

/** The context of a configuration change: data about the members that it adds or updates. */
export interface MembershipChange {
  readonly members: readonly MemberRecord[];
}
export declare const MembershipChange: MessageType<MembershipChange>;
export declare function createMembershipChange(init?: Partial<MembershipChange>): MembershipChange;
export declare function readMembershipChange(reader: Reader, end: number): MembershipChange;
export declare function writeMembershipChange(message: MembershipChange, writer: Writer): Writer;

/** The owner of this directory. Written first, and again at the start of each segment. */
export interface WalIdentity {
  readonly clusterId: string;
  readonly raftId: number;
  readonly nodeId: string;
  /** The members that a new member was told about, so that it finds them before it has the log. */
  readonly known: Membership | undefined;
}
export declare const WalIdentity: MessageType<WalIdentity>;
export declare function createWalIdentity(init?: Partial<WalIdentity>): WalIdentity;
export declare function readWalIdentity(reader: Reader, end: number): WalIdentity;
export declare function writeWalIdentity(message: WalIdentity, writer: Writer): Writer;

/** The log restarts after a received snapshot: all earlier entries are invalid. */
export interface WalSnapshotMark {
  readonly index: number;
  readonly term: number;
}
export declare const WalSnapshotMark: MessageType<WalSnapshotMark>;
export declare function createWalSnapshotMark(init?: Partial<WalSnapshotMark>): WalSnapshotMark;
export declare function readWalSnapshotMark(reader: Reader, end: number): WalSnapshotMark;
export declare function writeWalSnapshotMark(message: WalSnapshotMark, writer: Writer): Writer;

/** The body of one batch. It contains only what changed, to be applied in the order of the fields. */
export interface WalBatch {
  readonly identity: WalIdentity | undefined;
  readonly hardState: HardState | undefined;
  readonly snapshot: WalSnapshotMark | undefined;
  /** Replace all entries from the first one's index on. */
  readonly entries: readonly Entry[];
}
export declare const WalBatch: MessageType<WalBatch>;
export declare function createWalBatch(init?: Partial<WalBatch>): WalBatch;
export declare function readWalBatch(reader: Reader, end: number): WalBatch;
export declare function writeWalBatch(message: WalBatch, writer: Writer): Writer;

/** The start of a snapshot file. */
export interface SnapshotMeta {
  readonly clusterId: string;
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState | undefined;
  readonly membership: Membership | undefined;
  readonly landmarks: readonly Landmark[];
}
export declare const SnapshotMeta: MessageType<SnapshotMeta>;
export declare function createSnapshotMeta(init?: Partial<SnapshotMeta>): SnapshotMeta;
export declare function readSnapshotMeta(reader: Reader, end: number): SnapshotMeta;
export declare function writeSnapshotMeta(message: SnapshotMeta, writer: Writer): Writer;

/** The end of a snapshot file: the number of bytes before it, and their SHA-256. */
export interface SnapshotFooter {
  readonly chunkCount: number;
  readonly byteCount: number;
  readonly sha256: Uint8Array;
}
export declare const SnapshotFooter: MessageType<SnapshotFooter>;
export declare function createSnapshotFooter(init?: Partial<SnapshotFooter>): SnapshotFooter;
export declare function readSnapshotFooter(reader: Reader, end: number): SnapshotFooter;
export declare function writeSnapshotFooter(message: SnapshotFooter, writer: Writer): Writer;

/** The messages that one member has for another after one round of its event loop. */
export interface PeerBatch {
  readonly clusterId: string;
  /** Raft ids of sender and receiver. */
  readonly from: number;
  readonly to: number;
  /** The sender's address; set in the first batch of a stream. */
  readonly address: string;
  /** In the order in which they were created. */
  readonly messages: readonly Message[];
  /** The boot of the sender's machine; set in the first batch of a stream. */
  readonly bootId: string;
}
export declare const PeerBatch: MessageType<PeerBatch>;
export declare function createPeerBatch(init?: Partial<PeerBatch>): PeerBatch;
export declare function readPeerBatch(reader: Reader, end: number): PeerBatch;
export declare function writePeerBatch(message: PeerBatch, writer: Writer): Writer;

/** Identifies the transfer of a snapshot. */
export interface SnapshotHeader {
  readonly clusterId: string;
  readonly from: number;
  readonly to: number;
  /** The MsgSnap that announces the snapshot. The data of its snapshot is an encoded Membership. */
  readonly message: Message | undefined;
  /** Total number of chunks and bytes, and the SHA-256 of all bytes. */
  readonly chunkCount: number;
  readonly byteCount: number;
  readonly sha256: Uint8Array;
  /** Number of the first chunk that follows, counted from 0. */
  readonly firstChunk: number;
}
export declare const SnapshotHeader: MessageType<SnapshotHeader>;
export declare function createSnapshotHeader(init?: Partial<SnapshotHeader>): SnapshotHeader;
export declare function readSnapshotHeader(reader: Reader, end: number): SnapshotHeader;
export declare function writeSnapshotHeader(message: SnapshotHeader, writer: Writer): Writer;

/** The first part of a stream has only the header, all others only number and data. */
export interface SnapshotPart {
  readonly header: SnapshotHeader | undefined;
  readonly number: number;
  readonly data: Uint8Array;
}
export declare const SnapshotPart: MessageType<SnapshotPart>;
export declare function createSnapshotPart(init?: Partial<SnapshotPart>): SnapshotPart;
export declare function readSnapshotPart(reader: Reader, end: number): SnapshotPart;
export declare function writeSnapshotPart(message: SnapshotPart, writer: Writer): Writer;

export interface SnapshotProgressResponse {
  readonly nextChunk: number;
}
export declare const SnapshotProgressResponse: MessageType<SnapshotProgressResponse>;
export declare function createSnapshotProgressResponse(init?: Partial<SnapshotProgressResponse>): SnapshotProgressResponse;
export declare function readSnapshotProgressResponse(reader: Reader, end: number): SnapshotProgressResponse;
export declare function writeSnapshotProgressResponse(message: SnapshotProgressResponse, writer: Writer): Writer;

export interface InstallSnapshotResponse {
}
export declare const InstallSnapshotResponse: MessageType<InstallSnapshotResponse>;
export declare function createInstallSnapshotResponse(init?: Partial<InstallSnapshotResponse>): InstallSnapshotResponse;
export declare function readInstallSnapshotResponse(reader: Reader, end: number): InstallSnapshotResponse;
export declare function writeInstallSnapshotResponse(message: InstallSnapshotResponse, writer: Writer): Writer;

export interface MembersRequest {
  readonly clusterId: string;
  /** Raft id of the caller. */
  readonly from: number;
  readonly to: number;
}
export declare const MembersRequest: MessageType<MembersRequest>;
export declare function createMembersRequest(init?: Partial<MembersRequest>): MembersRequest;
export declare function readMembersRequest(reader: Reader, end: number): MembersRequest;
export declare function writeMembersRequest(message: MembersRequest, writer: Writer): Writer;

export interface ReadEngineLogsRequest {
  /** Only in the first request. */
  readonly nodeId: string;
  /** In all other requests. */
  readonly read: ReadLogsRequest | undefined;
}
export declare const ReadEngineLogsRequest: MessageType<ReadEngineLogsRequest>;
export declare function createReadEngineLogsRequest(init?: Partial<ReadEngineLogsRequest>): ReadEngineLogsRequest;
export declare function readReadEngineLogsRequest(reader: Reader, end: number): ReadEngineLogsRequest;
export declare function writeReadEngineLogsRequest(message: ReadEngineLogsRequest, writer: Writer): Writer;

export interface ListenRequest {
}
export declare const ListenRequest: MessageType<ListenRequest>;
export declare function createListenRequest(init?: Partial<ListenRequest>): ListenRequest;
export declare function readListenRequest(reader: Reader, end: number): ListenRequest;
export declare function writeListenRequest(message: ListenRequest, writer: Writer): Writer;

export interface CallNotice {
  /** Empty in the first message of the stream. */
  readonly callId: string;
  /** The manager that makes the call, and its address. */
  readonly managerId: string;
  readonly managerAddress: string;
  /** Serve the call on the connection of the session, instead of one for transfers. Only for calls that the leader makes itself and that carry little data. */
  readonly useSession: boolean;
}
export declare const CallNotice: MessageType<CallNotice>;
export declare function createCallNotice(init?: Partial<CallNotice>): CallNotice;
export declare function readCallNotice(reader: Reader, end: number): CallNotice;
export declare function writeCallNotice(message: CallNotice, writer: Writer): Writer;

export interface NotifyRequest {
  readonly nodeId: string;
  readonly callId: string;
  /** The address at which the requesting manager waits for the node. */
  readonly managerAddress: string;
  /** See `CallNotice`. */
  readonly useSession: boolean;
}
export declare const NotifyRequest: MessageType<NotifyRequest>;
export declare function createNotifyRequest(init?: Partial<NotifyRequest>): NotifyRequest;
export declare function readNotifyRequest(reader: Reader, end: number): NotifyRequest;
export declare function writeNotifyRequest(message: NotifyRequest, writer: Writer): Writer;

export interface NotifyResponse {
}
export declare const NotifyResponse: MessageType<NotifyResponse>;
export declare function createNotifyResponse(init?: Partial<NotifyResponse>): NotifyResponse;
export declare function readNotifyResponse(reader: Reader, end: number): NotifyResponse;
export declare function writeNotifyResponse(message: NotifyResponse, writer: Writer): Writer;

/** A part of a call, in either direction. Each direction may have at most 16 messages on their way that the other end has not taken. Both ends therefore read the stream all the time, and notice at once when the call ends. */
export interface CallFrame {
  /** Only in the node's first frame. */
  readonly callId: string;
  /** The path of the method, as in an HTTP/2 request. Only in the manager's first frame. */
  readonly method: string;
  /** An encoded request or response. */
  readonly message: Uint8Array | undefined;
  /** The number of messages that this end has taken since its last frame with a number. The other end may send as many further ones. */
  readonly taken: number;
  /** From the manager: no more requests follow. */
  readonly end: boolean;
  /** From the node: the result of the call. No frames follow. */
  readonly status: CallStatus | undefined;
  /** Answer with a frame at once, to show that the connection works. */
  readonly ping: boolean;
}
export declare const CallFrame: MessageType<CallFrame>;
export declare function createCallFrame(init?: Partial<CallFrame>): CallFrame;
export declare function readCallFrame(reader: Reader, end: number): CallFrame;
export declare function writeCallFrame(message: CallFrame, writer: Writer): Writer;

export interface CallStatus {
  /** The number of a gRPC status code; 0 for success. */
  readonly code: number;
  readonly message: string;
  /** Facts for programs. */
  readonly details: Readonly<Record<string, string>>;
}
export declare const CallStatus: MessageType<CallStatus>;
export declare function createCallStatus(init?: Partial<CallStatus>): CallStatus;
export declare function readCallStatus(reader: Reader, end: number): CallStatus;
export declare function writeCallStatus(message: CallStatus, writer: Writer): Writer;

export declare const AgentService: {
  readonly name: 'shoal.v1.Agent';
  readonly methods: {
    readonly backupVolume: Method<BackupVolumeRequest, BackupVolumeResponse, false, true>;
    readonly restoreVolume: Method<RestoreVolumeRequest, RestoreVolumeResponse, true, false>;
    readonly inspectVolume: Method<InspectNodeVolumeRequest, InspectNodeVolumeResponse, false, false>;
    readonly removeVolume: Method<RemoveNodeVolumeRequest, RemoveNodeVolumeResponse, false, false>;
    readonly inspectMounts: Method<InspectMountsRequest, InspectMountsResponse, false, false>;
    readonly findWrittenPaths: Method<FindWrittenPathsRequest, FindWrittenPathsResponse, false, false>;
    readonly releaseCopy: Method<ReleaseCopyRequest, VolumeWorkResponse, false, false>;
    readonly adoptVolumes: Method<AdoptVolumesRequest, AdoptVolumesResponse, false, false>;
    readonly stageVolumes: Method<StageVolumesRequest, VolumeWorkResponse, false, false>;
    readonly sendVolume: Method<TransferRequest, TransferResponse, true, true>;
    readonly receiveVolume: Method<TransferRequest, TransferResponse, true, true>;
    readonly pullTaskImages: Method<PullTaskImagesRequest, PullTaskImagesResponse, false, false>;
    readonly sealVolumes: Method<VolumeWork, VolumeWorkResponse, false, false>;
    readonly fenceVolumes: Method<VolumeWork, VolumeWorkResponse, false, false>;
    readonly publishVolumes: Method<PublishVolumesRequest, VolumeWorkResponse, false, false>;
    readonly releaseVolumes: Method<VolumeWork, VolumeWorkResponse, false, false>;
    readonly setAsideVolume: Method<SetAsideVolumeRequest, SetAsideVolumeResponse, false, false>;
    readonly removeMovedCopy: Method<RemoveMovedCopyRequest, VolumeWorkResponse, false, false>;
    readonly measureRoom: Method<MeasureRoomRequest, MeasureRoomResponse, false, false>;
    readonly removeStackCopy: Method<RemoveStackCopyRequest, VolumeWorkResponse, false, false>;
    readonly captureVolumes: Method<CaptureVolumesRequest, VolumeProgress, false, true>;
    readonly uploadVolume: Method<UploadVolumeRequest, VolumeProgress, false, true>;
    readonly downloadVolume: Method<DownloadVolumeRequest, VolumeProgress, false, true>;
    readonly readLogs: Method<ReadLogsRequest, ReadLogsResponse, true, true>;
    readonly listKeptLogs: Method<ListKeptLogsRequest, ListKeptLogsResponse, false, false>;
    readonly readKeptLogs: Method<ReadKeptLogsRequest, ReadKeptLogsResponse, false, true>;
    readonly eraseLogs: Method<EraseLogsRequest, EraseLogsResponse, false, false>;
    readonly readRouteLogs: Method<ReadLogsRequest, ReadLogsResponse, true, true>;
    readonly runInTask: Method<RunInTaskRequest, RunInTaskResponse, true, true>;
    readonly connectToTask: Method<ConnectToTaskRequest, TaskBytes, true, true>;
    readonly listTaskProcesses: Method<ListTaskProcessesRequest, ListTaskProcessesResponse, false, false>;
    readonly checkTaskPorts: Method<CheckTaskPortsRequest, CheckTaskPortsResponse, false, false>;
    readonly watchTaskUsage: Method<WatchTaskUsageRequest, WatchTaskUsageResponse, false, true>;
    readonly readUsageHistory: Method<ReadUsageHistoryRequest, ReadUsageHistoryResponse, false, false>;
    readonly statTaskFile: Method<StatTaskFileRequest, StatTaskFileResponse, false, false>;
    readonly readTaskFiles: Method<ReadTaskFilesRequest, ReadTaskFilesResponse, false, true>;
    readonly writeTaskFiles: Method<WriteTaskFilesRequest, WriteTaskFilesResponse, true, false>;
    readonly watchEvents: Method<WatchEventsRequest, WatchEventsResponse, false, true>;
    readonly findPrograms: Method<FindProgramsRequest, FindProgramsResponse, false, false>;
    readonly syncLogCopies: Method<SyncLogCopiesRequest, SyncLogCopiesResponse, false, false>;
    readonly readLogCopy: Method<ReadLogCopyRequest, ReadLogCopyResponse, false, false>;
    readonly findImage: Method<FindImageRequest, NodeImage, false, false>;
    readonly listImageTags: Method<ListImageTagsRequest, NodeTags, false, false>;
    readonly readImage: Method<ReadImageRequest, ImageChunk, false, true>;
    readonly verifyNetworks: Method<VerifyNetworksRequest, VerifyNetworksResponse, false, false>;
    readonly tryEncryption: Method<TryEncryptionRequest, TryEncryptionResponse, false, false>;
    readonly listHostContainers: Method<ListHostContainersRequest, ListHostContainersResponse, false, false>;
    readonly runTakeoverStep: Method<RunTakeoverStepRequest, RunTakeoverStepResponse, false, true>;
    readonly serveEdge: Method<EdgeUpdate, EdgeReport, true, true>;
  };
};

export declare const ImagesService: {
  readonly name: 'shoal.v1.Images';
  readonly methods: {
    readonly resolve: Method<ResolveImageRequest, ImageLocation, false, false>;
    readonly locate: Method<LocateImageRequest, ImageLocation, false, false>;
    readonly findUnused: Method<FindUnusedImagesRequest, UnusedImages, false, false>;
    readonly findAdmitted: Method<FindAdmittedRequest, AdmittedImages, false, false>;
    readonly noteTags: Method<NoteTagsRequest, NoteTagsResponse, false, false>;
    readonly forgetTag: Method<ForgetTagRequest, ForgetTagResponse, false, false>;
    readonly fetch: Method<FetchImageRequest, ImageChunk, false, true>;
  };
};

export declare const VolumesService: {
  readonly name: 'shoal.v1.Volumes';
  readonly methods: {
    readonly findNeeded: Method<VolumeNames, VolumeNames, false, false>;
  };
};

export declare const JoinsService: {
  readonly name: 'shoal.v1.Joins';
  readonly methods: {
    readonly withdraw: Method<WithdrawRequest, WithdrawResponse, false, false>;
  };
};

export declare const NetworkTablesService: {
  readonly name: 'shoal.v1.NetworkTables';
  readonly methods: {
    readonly watch: Method<WatchTablesRequest, TablesMessage, false, true>;
    readonly report: Method<ReportTablesRequest, ReportTablesResponse, false, false>;
    readonly reports: Method<ReportTablesRequest, ReportTablesResponse, true, true>;
    readonly verifications: Method<VerificationsRequest, VerificationsResponse, false, false>;
  };
};

export declare const RaftPeerService: {
  readonly name: 'shoal.v1.RaftPeer';
  readonly methods: {
    readonly exchange: Method<PeerBatch, PeerBatch, true, true>;
    readonly snapshotProgress: Method<SnapshotHeader, SnapshotProgressResponse, false, false>;
    readonly installSnapshot: Method<SnapshotPart, InstallSnapshotResponse, true, false>;
    readonly members: Method<MembersRequest, Membership, false, false>;
  };
};

export declare const RelayService: {
  readonly name: 'shoal.v1.Relay';
  readonly methods: {
    readonly listen: Method<ListenRequest, CallNotice, false, true>;
    readonly notify: Method<NotifyRequest, NotifyResponse, false, false>;
    readonly serve: Method<CallFrame, CallFrame, true, true>;
    readonly readEngineLogs: Method<ReadEngineLogsRequest, ReadLogsResponse, true, true>;
  };
};
