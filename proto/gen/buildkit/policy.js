// Generated from the .proto files by `npm run gen`. Do not edit.

import { messageType, readEnd } from '#proto/codec/runtime';
import { Empty, createEmpty, readEmpty, writeEmpty } from '../google.js';

export const DecisionAction = /* @__PURE__ */ globalThis.Object.freeze({
  ALLOW: 0,
  DENY: 1,
  CONVERT: 2,
});

export function createCheckPolicyResponse(init) {
  return { decision: undefined, ...init };
}
export function writeCheckPolicyResponse(m, w) {
  if (m.decision !== undefined) writeDecision(m.decision, w.uint32(10).fork()).ldelim();
  return w;
}
export function readCheckPolicyResponse(r, end) {
  const m = createCheckPolicyResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.decision = readDecision(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CheckPolicyResponse = /* @__PURE__ */ messageType('moby.buildkit.v1.sourcepolicy.policysession.CheckPolicyResponse', createCheckPolicyResponse, writeCheckPolicyResponse, readCheckPolicyResponse);

export function createDecision(init) {
  return { action: 0, ...init };
}
export function writeDecision(m, w) {
  if (m.action !== 0) w.uint32(8).int32(m.action);
  return w;
}
export function readDecision(r, end) {
  const m = createDecision();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.action = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Decision = /* @__PURE__ */ messageType('moby.buildkit.v1.sourcepolicy.policysession.Decision', createDecision, writeDecision, readDecision);

export const PolicyVerifierService = {
  name: 'moby.buildkit.v1.sourcepolicy.policysession.PolicyVerifier',
  methods: {
    checkPolicy: {
      path: '/moby.buildkit.v1.sourcepolicy.policysession.PolicyVerifier/CheckPolicy',
      request: Empty,
      response: CheckPolicyResponse,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
  },
};
