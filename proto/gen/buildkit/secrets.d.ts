// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';

export interface GetSecretRequest {
  readonly id: string;
}
export declare const GetSecretRequest: MessageType<GetSecretRequest>;
export declare function createGetSecretRequest(init?: Partial<GetSecretRequest>): GetSecretRequest;
export declare function readGetSecretRequest(reader: Reader, end: number): GetSecretRequest;
export declare function writeGetSecretRequest(message: GetSecretRequest, writer: Writer): Writer;

export interface GetSecretResponse {
  readonly data: Uint8Array;
}
export declare const GetSecretResponse: MessageType<GetSecretResponse>;
export declare function createGetSecretResponse(init?: Partial<GetSecretResponse>): GetSecretResponse;
export declare function readGetSecretResponse(reader: Reader, end: number): GetSecretResponse;
export declare function writeGetSecretResponse(message: GetSecretResponse, writer: Writer): Writer;

export declare const SecretsService: {
  readonly name: 'moby.buildkit.secrets.v1.Secrets';
  readonly methods: {
    readonly getSecret: Method<GetSecretRequest, GetSecretResponse, false, false>;
  };
};
