// Generated from the .proto files by `npm run gen`. Do not edit.

import { messageType, readEnd } from '#proto/codec/runtime';
import { Timestamp, createTimestamp, readTimestamp, writeTimestamp } from '../google.js';

export function createWaitRequest(init) {
  return { id: '', execId: '', ...init };
}
export function writeWaitRequest(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.execId !== '') w.uint32(18).string(m.execId);
  return w;
}
export function readWaitRequest(r, end) {
  const m = createWaitRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.execId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WaitRequest = /* @__PURE__ */ messageType('containerd.task.v2.WaitRequest', createWaitRequest, writeWaitRequest, readWaitRequest);

export function createWaitResponse(init) {
  return { exitStatus: 0, exitedAt: undefined, ...init };
}
export function writeWaitResponse(m, w) {
  if (m.exitStatus !== 0) w.uint32(8).uint32(m.exitStatus);
  if (m.exitedAt !== undefined) writeTimestamp(m.exitedAt, w.uint32(18).fork()).ldelim();
  return w;
}
export function readWaitResponse(r, end) {
  const m = createWaitResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.exitStatus = r.uint32();
        break;
      }
      case 2: {
        m.exitedAt = readTimestamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WaitResponse = /* @__PURE__ */ messageType('containerd.task.v2.WaitResponse', createWaitResponse, writeWaitResponse, readWaitResponse);

export function createConnectRequest(init) {
  return { id: '', ...init };
}
export function writeConnectRequest(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  return w;
}
export function readConnectRequest(r, end) {
  const m = createConnectRequest();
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
export const ConnectRequest = /* @__PURE__ */ messageType('containerd.task.v2.ConnectRequest', createConnectRequest, writeConnectRequest, readConnectRequest);
