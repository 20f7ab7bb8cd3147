// Generated from the .proto files by `npm run gen`. Do not edit.

import { messageType } from '#proto/codec/runtime';
import { BytesMessage, createBytesMessage, readBytesMessage, writeBytesMessage } from './filesync.js';
import { Empty, createEmpty, readEmpty, writeEmpty } from '../google.js';

export function createCheckAgentRequest(init) {
  return { id: '', ...init };
}
export function writeCheckAgentRequest(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  return w;
}
export function readCheckAgentRequest(r, end) {
  const m = createCheckAgentRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CheckAgentRequest = /* @__PURE__ */ messageType('moby.sshforward.v1.CheckAgentRequest', createCheckAgentRequest, writeCheckAgentRequest, readCheckAgentRequest);

export const SSHService = {
  name: 'moby.sshforward.v1.SSH',
  methods: {
    checkAgent: {
      path: '/moby.sshforward.v1.SSH/CheckAgent',
      request: CheckAgentRequest,
      response: Empty,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    forwardAgent: {
      path: '/moby.sshforward.v1.SSH/ForwardAgent',
      request: BytesMessage,
      response: BytesMessage,
      requestStream: true,
      responseStream: true,
      roles: [],
    },
  },
};
