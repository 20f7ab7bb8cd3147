// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { Definition } from './llb.js';
import type { Empty } from '../google.js';
import type { Status } from '../google-rpc.js';

export interface Capabilities {
  readonly gateway: readonly Capability[];
  readonly llb: readonly Capability[];
}
export declare const Capabilities: MessageType<Capabilities>;
export declare function createCapabilities(init?: Partial<Capabilities>): Capabilities;
export declare function readCapabilities(reader: Reader, end: number): Capabilities;
export declare function writeCapabilities(message: Capabilities, writer: Writer): Writer;

export interface Capability {
  readonly id: string;
  readonly enabled: boolean;
  /** The client shows it if it needs a capability that is not enabled. */
  readonly disabledReason: string;
}
export declare const Capability: MessageType<Capability>;
export declare function createCapability(init?: Partial<Capability>): Capability;
export declare function readCapability(reader: Reader, end: number): Capability;
export declare function writeCapability(message: Capability, writer: Writer): Writer;

export interface BridgeSolveRequest {
  readonly definition: Definition | undefined;
  readonly frontend: string;
  readonly frontendOptions: Readonly<Record<string, string>>;
  /** Results of other jobs, for the named contexts `input:NAME`. */
  readonly frontendInputs: Readonly<Record<string, Definition>>;
}
export declare const BridgeSolveRequest: MessageType<BridgeSolveRequest>;
export declare function createBridgeSolveRequest(init?: Partial<BridgeSolveRequest>): BridgeSolveRequest;
export declare function readBridgeSolveRequest(reader: Reader, end: number): BridgeSolveRequest;
export declare function writeBridgeSolveRequest(message: BridgeSolveRequest, writer: Writer): Writer;

export interface BridgeSolveResponse {
  readonly result: Result | undefined;
}
export declare const BridgeSolveResponse: MessageType<BridgeSolveResponse>;
export declare function createBridgeSolveResponse(init?: Partial<BridgeSolveResponse>): BridgeSolveResponse;
export declare function readBridgeSolveResponse(reader: Reader, end: number): BridgeSolveResponse;
export declare function writeBridgeSolveResponse(message: BridgeSolveResponse, writer: Writer): Writer;

export interface Result {
  readonly ref: Ref | undefined;
  readonly metadata: Readonly<Record<string, Uint8Array>>;
}
export declare const Result: MessageType<Result>;
export declare function createResult(init?: Partial<Result>): Result;
export declare function readResult(reader: Reader, end: number): Result;
export declare function writeResult(message: Result, writer: Writer): Writer;

export interface Ref {
  readonly id: string;
  /** The client passes it to the jobs that build on this result. */
  readonly definition: Definition | undefined;
}
export declare const Ref: MessageType<Ref>;
export declare function createRef(init?: Partial<Ref>): Ref;
export declare function readRef(reader: Reader, end: number): Ref;
export declare function writeRef(message: Ref, writer: Writer): Writer;

export interface FileRequest {
  readonly ref: string;
  readonly path: string;
}
export declare const FileRequest: MessageType<FileRequest>;
export declare function createFileRequest(init?: Partial<FileRequest>): FileRequest;
export declare function readFileRequest(reader: Reader, end: number): FileRequest;
export declare function writeFileRequest(message: FileRequest, writer: Writer): Writer;

export interface ReturnRequest {
  readonly result: Result | undefined;
  readonly error: Status | undefined;
}
export declare const ReturnRequest: MessageType<ReturnRequest>;
export declare function createReturnRequest(init?: Partial<ReturnRequest>): ReturnRequest;
export declare function readReturnRequest(reader: Reader, end: number): ReturnRequest;
export declare function writeReturnRequest(message: ReturnRequest, writer: Writer): Writer;

export declare const LLBBridgeService: {
  readonly name: 'moby.buildkit.v1.frontend.LLBBridge';
  readonly methods: {
    readonly ping: Method<Empty, Capabilities, false, false>;
    readonly solve: Method<BridgeSolveRequest, BridgeSolveResponse, false, false>;
    readonly evaluate: Method<Ref, Empty, false, false>;
    readonly statFile: Method<FileRequest, Empty, false, false>;
    readonly readFile: Method<FileRequest, Empty, false, false>;
    readonly readDir: Method<FileRequest, Empty, false, false>;
    readonly return: Method<ReturnRequest, Empty, false, false>;
  };
};
