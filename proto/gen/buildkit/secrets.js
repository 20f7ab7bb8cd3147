// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyBytes, messageType, readBytes } from '#proto/codec/runtime';

export function createGetSecretRequest(init) {
  return { id: '', ...init };
}
export function writeGetSecretRequest(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  return w;
}
export function readGetSecretRequest(r, end) {
  const m = createGetSecretRequest();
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
export const GetSecretRequest = /* @__PURE__ */ messageType('moby.buildkit.secrets.v1.GetSecretRequest', createGetSecretRequest, writeGetSecretRequest, readGetSecretRequest);

export function createGetSecretResponse(init) {
  return { data: emptyBytes, ...init };
}
export function writeGetSecretResponse(m, w) {
  if (m.data.length > 0) w.uint32(10).bytes(m.data);
  return w;
}
export function readGetSecretResponse(r, end) {
  const m = createGetSecretResponse();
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
export const GetSecretResponse = /* @__PURE__ */ messageType('moby.buildkit.secrets.v1.GetSecretResponse', createGetSecretResponse, writeGetSecretResponse, readGetSecretResponse);

export const SecretsService = {
  name: 'moby.buildkit.secrets.v1.Secrets',
  methods: {
    getSecret: {
      path: '/moby.buildkit.secrets.v1.Secrets/GetSecret',
      request: GetSecretRequest,
      response: GetSecretResponse,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
  },
};
