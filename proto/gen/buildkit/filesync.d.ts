// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { Packet } from './fsutil.js';

export interface BytesMessage {
  readonly data: Uint8Array;
}
export declare const BytesMessage: MessageType<BytesMessage>;
export declare function createBytesMessage(init?: Partial<BytesMessage>): BytesMessage;
export declare function readBytesMessage(reader: Reader, end: number): BytesMessage;
export declare function writeBytesMessage(message: BytesMessage, writer: Writer): Writer;

export interface CredentialsRequest {
  readonly host: string;
}
export declare const CredentialsRequest: MessageType<CredentialsRequest>;
export declare function createCredentialsRequest(init?: Partial<CredentialsRequest>): CredentialsRequest;
export declare function readCredentialsRequest(reader: Reader, end: number): CredentialsRequest;
export declare function writeCredentialsRequest(message: CredentialsRequest, writer: Writer): Writer;

/** Both are empty without a login. A secret without a name is an identity token. */
export interface CredentialsResponse {
  readonly username: string;
  readonly secret: string;
}
export declare const CredentialsResponse: MessageType<CredentialsResponse>;
export declare function createCredentialsResponse(init?: Partial<CredentialsResponse>): CredentialsResponse;
export declare function readCredentialsResponse(reader: Reader, end: number): CredentialsResponse;
export declare function writeCredentialsResponse(message: CredentialsResponse, writer: Writer): Writer;

export declare const FileSyncService: {
  readonly name: 'moby.filesync.v1.FileSync';
  readonly methods: {
    readonly diffCopy: Method<Packet, Packet, true, true>;
  };
};

export declare const FileSendService: {
  readonly name: 'moby.filesync.v1.FileSend';
  readonly methods: {
    readonly diffCopy: Method<BytesMessage, BytesMessage, true, true>;
  };
};

export declare const AuthService: {
  readonly name: 'moby.filesync.v1.Auth';
  readonly methods: {
    readonly credentials: Method<CredentialsRequest, CredentialsResponse, false, false>;
  };
};
