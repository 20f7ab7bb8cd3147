// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { Timestamp } from '../google.js';

export interface WaitRequest {
  readonly id: string;
  /** Empty for the container's own process. */
  readonly execId: string;
}
export declare const WaitRequest: MessageType<WaitRequest>;
export declare function createWaitRequest(init?: Partial<WaitRequest>): WaitRequest;
export declare function readWaitRequest(reader: Reader, end: number): WaitRequest;
export declare function writeWaitRequest(message: WaitRequest, writer: Writer): Writer;

/** Sent when the process ends, or at once if it has ended already. */
export interface WaitResponse {
  readonly exitStatus: number;
  readonly exitedAt: Timestamp | undefined;
}
export declare const WaitResponse: MessageType<WaitResponse>;
export declare function createWaitResponse(init?: Partial<WaitResponse>): WaitResponse;
export declare function readWaitResponse(reader: Reader, end: number): WaitResponse;
export declare function writeWaitResponse(message: WaitResponse, writer: Writer): Writer;

/** The shim answers at once, unless it is busy with the creation of a container. */
export interface ConnectRequest {
  readonly id: string;
}
export declare const ConnectRequest: MessageType<ConnectRequest>;
export declare function createConnectRequest(init?: Partial<ConnectRequest>): ConnectRequest;
export declare function readConnectRequest(reader: Reader, end: number): ConnectRequest;
export declare function writeConnectRequest(message: ConnectRequest, writer: Writer): Writer;
