// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyBytes, emptyList, messageType, readBytes, readEnd, readInt64, withElement, writeInt64 } from '#proto/codec/runtime';
import { Status, createStatus, readStatus, writeStatus } from '../google-rpc.js';

export function createRequest(init) {
  return { service: '', method: '', payload: emptyBytes, timeoutNano: 0, metadata: emptyList, ...init };
}
export function writeRequest(m, w) {
  if (m.service !== '') w.uint32(10).string(m.service);
  if (m.method !== '') w.uint32(18).string(m.method);
  if (m.payload.length > 0) w.uint32(26).bytes(m.payload);
  if (m.timeoutNano !== 0) writeInt64(w.uint32(32), m.timeoutNano);
  if (m.metadata !== emptyList) for (const v of m.metadata) writeKeyValue(v, w.uint32(42).fork()).ldelim();
  return w;
}
export function readRequest(r, end) {
  const m = createRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.service = r.string();
        break;
      }
      case 2: {
        m.method = r.string();
        break;
      }
      case 3: {
        m.payload = readBytes(r);
        break;
      }
      case 4: {
        m.timeoutNano = readInt64(r);
        break;
      }
      case 5: {
        m.metadata = withElement(m.metadata, readKeyValue(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Request = /* @__PURE__ */ messageType('ttrpc.Request', createRequest, writeRequest, readRequest);

export function createResponse(init) {
  return { status: undefined, payload: emptyBytes, ...init };
}
export function writeResponse(m, w) {
  if (m.status !== undefined) writeStatus(m.status, w.uint32(10).fork()).ldelim();
  if (m.payload.length > 0) w.uint32(18).bytes(m.payload);
  return w;
}
export function readResponse(r, end) {
  const m = createResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.status = readStatus(r, readEnd(r));
        break;
      }
      case 2: {
        m.payload = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Response = /* @__PURE__ */ messageType('ttrpc.Response', createResponse, writeResponse, readResponse);

export function createKeyValue(init) {
  return { key: '', value: '', ...init };
}
export function writeKeyValue(m, w) {
  if (m.key !== '') w.uint32(10).string(m.key);
  if (m.value !== '') w.uint32(18).string(m.value);
  return w;
}
export function readKeyValue(r, end) {
  const m = createKeyValue();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.key = r.string();
        break;
      }
      case 2: {
        m.value = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const KeyValue = /* @__PURE__ */ messageType('ttrpc.KeyValue', createKeyValue, writeKeyValue, readKeyValue);
