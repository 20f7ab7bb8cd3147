// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { BytesMessage } from './filesync.js';
import type { Definition, Platform } from './llb.js';
import type { Empty, Timestamp } from '../google.js';

export interface InfoResponse {
  readonly version: Version | undefined;
}
export declare const InfoResponse: MessageType<InfoResponse>;
export declare function createInfoResponse(init?: Partial<InfoResponse>): InfoResponse;
export declare function readInfoResponse(reader: Reader, end: number): InfoResponse;
export declare function writeInfoResponse(message: InfoResponse, writer: Writer): Writer;

export interface Version {
  readonly package: string;
  readonly version: string;
}
export declare const Version: MessageType<Version>;
export declare function createVersion(init?: Partial<Version>): Version;
export declare function readVersion(reader: Reader, end: number): Version;
export declare function writeVersion(message: Version, writer: Writer): Writer;

export interface ListWorkersResponse {
  readonly workers: readonly Worker[];
}
export declare const ListWorkersResponse: MessageType<ListWorkersResponse>;
export declare function createListWorkersResponse(init?: Partial<ListWorkersResponse>): ListWorkersResponse;
export declare function readListWorkersResponse(reader: Reader, end: number): ListWorkersResponse;
export declare function writeListWorkersResponse(message: ListWorkersResponse, writer: Writer): Writer;

export interface Worker {
  readonly id: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The native one first. */
  readonly platforms: readonly Platform[];
  readonly version: Version | undefined;
}
export declare const Worker: MessageType<Worker>;
export declare function createWorker(init?: Partial<Worker>): Worker;
export declare function readWorker(reader: Reader, end: number): Worker;
export declare function writeWorker(message: Worker, writer: Writer): Writer;

export interface SolveRequest {
  /** The client's id for the job. */
  readonly ref: string;
  readonly definition: Definition | undefined;
  /** The only exporter, from clients older than buildx 0.13. */
  readonly exporter: string;
  readonly exporterOptions: Readonly<Record<string, string>>;
  readonly session: string;
  readonly frontend: string;
  readonly frontendOptions: Readonly<Record<string, string>>;
  readonly cache: CacheOptions | undefined;
  readonly entitlements: readonly string[];
  readonly frontendInputs: Readonly<Record<string, Definition>>;
  readonly sourcePolicy: SourcePolicy | undefined;
  readonly exporters: readonly Exporter[];
  readonly hasSessionExporter: boolean;
  /** The session that decides which images and URLs the build may use. */
  readonly policySession: string;
  readonly proxiesNetwork: boolean;
}
export declare const SolveRequest: MessageType<SolveRequest>;
export declare function createSolveRequest(init?: Partial<SolveRequest>): SolveRequest;
export declare function readSolveRequest(reader: Reader, end: number): SolveRequest;
export declare function writeSolveRequest(message: SolveRequest, writer: Writer): Writer;

export interface SourcePolicy {
  readonly rules: readonly Empty[];
}
export declare const SourcePolicy: MessageType<SourcePolicy>;
export declare function createSourcePolicy(init?: Partial<SourcePolicy>): SourcePolicy;
export declare function readSourcePolicy(reader: Reader, end: number): SourcePolicy;
export declare function writeSourcePolicy(message: SourcePolicy, writer: Writer): Writer;

export interface CacheOptions {
  readonly exports: readonly Exporter[];
}
export declare const CacheOptions: MessageType<CacheOptions>;
export declare function createCacheOptions(init?: Partial<CacheOptions>): CacheOptions;
export declare function readCacheOptions(reader: Reader, end: number): CacheOptions;
export declare function writeCacheOptions(message: CacheOptions, writer: Writer): Writer;

export interface Exporter {
  readonly type: string;
  readonly options: Readonly<Record<string, string>>;
}
export declare const Exporter: MessageType<Exporter>;
export declare function createExporter(init?: Partial<Exporter>): Exporter;
export declare function readExporter(reader: Reader, end: number): Exporter;
export declare function writeExporter(message: Exporter, writer: Writer): Writer;

export interface SolveResponse {
  /** The content of `--metadata-file`. */
  readonly exported: Readonly<Record<string, string>>;
}
export declare const SolveResponse: MessageType<SolveResponse>;
export declare function createSolveResponse(init?: Partial<SolveResponse>): SolveResponse;
export declare function readSolveResponse(reader: Reader, end: number): SolveResponse;
export declare function writeSolveResponse(message: SolveResponse, writer: Writer): Writer;

export interface StatusRequest {
  readonly ref: string;
}
export declare const StatusRequest: MessageType<StatusRequest>;
export declare function createStatusRequest(init?: Partial<StatusRequest>): StatusRequest;
export declare function readStatusRequest(reader: Reader, end: number): StatusRequest;
export declare function writeStatusRequest(message: StatusRequest, writer: Writer): Writer;

export interface StatusResponse {
  readonly vertexes: readonly Vertex[];
  readonly statuses: readonly VertexStatus[];
  readonly logs: readonly VertexLog[];
  readonly warnings: readonly VertexWarning[];
}
export declare const StatusResponse: MessageType<StatusResponse>;
export declare function createStatusResponse(init?: Partial<StatusResponse>): StatusResponse;
export declare function readStatusResponse(reader: Reader, end: number): StatusResponse;
export declare function writeStatusResponse(message: StatusResponse, writer: Writer): Writer;

/** One numbered step of the client's display. Each message replaces the last one with its digest. */
export interface Vertex {
  readonly digest: string;
  readonly name: string;
  readonly cached: boolean;
  readonly started: Timestamp | undefined;
  readonly completed: Timestamp | undefined;
  readonly error: string;
}
export declare const Vertex: MessageType<Vertex>;
export declare function createVertex(init?: Partial<Vertex>): Vertex;
export declare function readVertex(reader: Reader, end: number): Vertex;
export declare function writeVertex(message: Vertex, writer: Writer): Writer;

/** A transfer below a vertex. The client shows its id and the bytes. */
export interface VertexStatus {
  readonly id: string;
  readonly vertex: string;
  readonly current: number;
  readonly total: number;
  readonly timestamp: Timestamp | undefined;
  readonly started: Timestamp | undefined;
  readonly completed: Timestamp | undefined;
}
export declare const VertexStatus: MessageType<VertexStatus>;
export declare function createVertexStatus(init?: Partial<VertexStatus>): VertexStatus;
export declare function readVertexStatus(reader: Reader, end: number): VertexStatus;
export declare function writeVertexStatus(message: VertexStatus, writer: Writer): Writer;

export interface VertexLog {
  readonly vertex: string;
  readonly timestamp: Timestamp | undefined;
  /** 1 for standard output, 2 for standard error. */
  readonly stream: number;
  readonly text: Uint8Array;
}
export declare const VertexLog: MessageType<VertexLog>;
export declare function createVertexLog(init?: Partial<VertexLog>): VertexLog;
export declare function readVertexLog(reader: Reader, end: number): VertexLog;
export declare function writeVertexLog(message: VertexLog, writer: Writer): Writer;

/** The client lists warnings after the build. */
export interface VertexWarning {
  readonly vertex: string;
  readonly level: number;
  readonly text: Uint8Array;
}
export declare const VertexWarning: MessageType<VertexWarning>;
export declare function createVertexWarning(init?: Partial<VertexWarning>): VertexWarning;
export declare function readVertexWarning(reader: Reader, end: number): VertexWarning;
export declare function writeVertexWarning(message: VertexWarning, writer: Writer): Writer;

export interface DiskUsageRequest {
  /** In containerd's syntax. A record must match one of them. */
  readonly filters: readonly string[];
  /** Only records that have not been used for so long. */
  readonly ageNs: number;
}
export declare const DiskUsageRequest: MessageType<DiskUsageRequest>;
export declare function createDiskUsageRequest(init?: Partial<DiskUsageRequest>): DiskUsageRequest;
export declare function readDiskUsageRequest(reader: Reader, end: number): DiskUsageRequest;
export declare function writeDiskUsageRequest(message: DiskUsageRequest, writer: Writer): Writer;

export interface DiskUsageResponse {
  readonly records: readonly UsageRecord[];
}
export declare const DiskUsageResponse: MessageType<DiskUsageResponse>;
export declare function createDiskUsageResponse(init?: Partial<DiskUsageResponse>): DiskUsageResponse;
export declare function readDiskUsageResponse(reader: Reader, end: number): DiskUsageResponse;
export declare function writeDiskUsageResponse(message: DiskUsageResponse, writer: Writer): Writer;

export interface PruneRequest {
  readonly filters: readonly string[];
  readonly all: boolean;
  readonly ageNs: number;
  /** The cache may always keep this much. */
  readonly reservedBytes: number;
  readonly usedBytesMax: number;
  readonly freeBytesMin: number;
}
export declare const PruneRequest: MessageType<PruneRequest>;
export declare function createPruneRequest(init?: Partial<PruneRequest>): PruneRequest;
export declare function readPruneRequest(reader: Reader, end: number): PruneRequest;
export declare function writePruneRequest(message: PruneRequest, writer: Writer): Writer;

export interface UsageRecord {
  readonly id: string;
  readonly mutable: boolean;
  readonly inUse: boolean;
  readonly size: number;
  readonly createdAt: Timestamp | undefined;
  readonly lastUsedAt: Timestamp | undefined;
  readonly usageCount: number;
  readonly description: string;
  readonly type: string;
  readonly shared: boolean;
}
export declare const UsageRecord: MessageType<UsageRecord>;
export declare function createUsageRecord(init?: Partial<UsageRecord>): UsageRecord;
export declare function readUsageRecord(reader: Reader, end: number): UsageRecord;
export declare function writeUsageRecord(message: UsageRecord, writer: Writer): Writer;

export declare const ControlService: {
  readonly name: 'moby.buildkit.v1.Control';
  readonly methods: {
    readonly info: Method<Empty, InfoResponse, false, false>;
    readonly listWorkers: Method<Empty, ListWorkersResponse, false, false>;
    readonly solve: Method<SolveRequest, SolveResponse, false, false>;
    readonly status: Method<StatusRequest, StatusResponse, false, true>;
    readonly session: Method<BytesMessage, BytesMessage, true, true>;
    readonly diskUsage: Method<DiskUsageRequest, DiskUsageResponse, false, false>;
    readonly prune: Method<PruneRequest, UsageRecord, false, true>;
    readonly listenBuildHistory: Method<Empty, Empty, false, true>;
  };
};
