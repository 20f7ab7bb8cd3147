// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { Empty } from '../google.js';

export declare const DecisionAction: {
  readonly ALLOW: 0;
  readonly DENY: 1;
  readonly CONVERT: 2;
};
export type DecisionAction = (typeof DecisionAction)[keyof typeof DecisionAction];

export interface CheckPolicyResponse {
  readonly decision: Decision | undefined;
}
export declare const CheckPolicyResponse: MessageType<CheckPolicyResponse>;
export declare function createCheckPolicyResponse(init?: Partial<CheckPolicyResponse>): CheckPolicyResponse;
export declare function readCheckPolicyResponse(reader: Reader, end: number): CheckPolicyResponse;
export declare function writeCheckPolicyResponse(message: CheckPolicyResponse, writer: Writer): Writer;

export interface Decision {
  readonly action: DecisionAction;
}
export declare const Decision: MessageType<Decision>;
export declare function createDecision(init?: Partial<Decision>): Decision;
export declare function readDecision(reader: Reader, end: number): Decision;
export declare function writeDecision(message: Decision, writer: Writer): Writer;

export declare const PolicyVerifierService: {
  readonly name: 'moby.buildkit.v1.sourcepolicy.policysession.PolicyVerifier';
  readonly methods: {
    readonly checkPolicy: Method<Empty, CheckPolicyResponse, false, false>;
  };
};
