// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyBytes, messageType, readBytes } from '#proto/codec/runtime';
import { Packet, createPacket, readPacket, writePacket } from './fsutil.js';

export function createBytesMessage(init) {
  return { data: emptyBytes, ...init };
}
export function writeBytesMessage(m, w) {
  if (m.data.length > 0) w.uint32(10).bytes(m.data);
  return w;
}
export function readBytesMessage(r, end) {
  const m = createBytesMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.data = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BytesMessage = /* @__PURE__ */ messageType('moby.filesync.v1.BytesMessage', createBytesMessage, writeBytesMessage, readBytesMessage);

export function createCredentialsRequest(init) {
  return { host: '', ...init };
}
export function writeCredentialsRequest(m, w) {
  if (m.host !== '') w.uint32(10).string(m.host);
  return w;
}
export function readCredentialsRequest(r, end) {
  const m = createCredentialsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.host = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CredentialsRequest = /* @__PURE__ */ messageType('moby.filesync.v1.CredentialsRequest', createCredentialsRequest, writeCredentialsRequest, readCredentialsRequest);

export function createCredentialsResponse(init) {
  return { username: '', secret: '', ...init };
}
export function writeCredentialsResponse(m, w) {
  if (m.username !== '') w.uint32(10).string(m.username);
  if (m.secret !== '') w.uint32(18).string(m.secret);
  return w;
}
export function readCredentialsResponse(r, end) {
  const m = createCredentialsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.username = r.string();
        break;
      }
      case 2: {
        m.secret = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CredentialsResponse = /* @__PURE__ */ messageType('moby.filesync.v1.CredentialsResponse', createCredentialsResponse, writeCredentialsResponse, readCredentialsResponse);

export const FileSyncService = {
  name: 'moby.filesync.v1.FileSync',
  methods: {
    diffCopy: {
      path: '/moby.filesync.v1.FileSync/DiffCopy',
      request: Packet,
      response: Packet,
      requestStream: true,
      responseStream: true,
      roles: [],
    },
  },
};

export const FileSendService = {
  name: 'moby.filesync.v1.FileSend',
  methods: {
    diffCopy: {
      path: '/moby.filesync.v1.FileSend/DiffCopy',
      request: BytesMessage,
      response: BytesMessage,
      requestStream: true,
      responseStream: true,
      roles: [],
    },
  },
};

export const AuthService = {
  name: 'moby.filesync.v1.Auth',
  methods: {
    credentials: {
      path: '/moby.filesync.v1.Auth/Credentials',
      request: CredentialsRequest,
      response: CredentialsResponse,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
  },
};
