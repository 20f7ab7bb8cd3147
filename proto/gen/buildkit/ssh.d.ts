// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { BytesMessage } from './filesync.js';
import type { Empty } from '../google.js';

export interface CheckAgentRequest {
  readonly id: string;
}
export declare const CheckAgentRequest: MessageType<CheckAgentRequest>;
export declare function createCheckAgentRequest(init?: Partial<CheckAgentRequest>): CheckAgentRequest;
export declare function readCheckAgentRequest(reader: Reader, end: number): CheckAgentRequest;
export declare function writeCheckAgentRequest(message: CheckAgentRequest, writer: Writer): Writer;

export declare const SSHService: {
  readonly name: 'moby.sshforward.v1.SSH';
  readonly methods: {
    readonly checkAgent: Method<CheckAgentRequest, Empty, false, false>;
    readonly forwardAgent: Method<BytesMessage, BytesMessage, true, true>;
  };
};
