// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyBytes, emptyList, emptyMap, messageType, readBytes, readEnd, withElement, withEntry } from '#proto/codec/runtime';
import { Definition, createDefinition, readDefinition, writeDefinition } from './llb.js';
import { Empty, createEmpty, readEmpty, writeEmpty } from '../google.js';
import { Status, createStatus, readStatus, writeStatus } from '../google-rpc.js';

export function createCapabilities(init) {
  return { gateway: emptyList, llb: emptyList, ...init };
}
export function writeCapabilities(m, w) {
  if (m.gateway !== emptyList) for (const v of m.gateway) writeCapability(v, w.uint32(10).fork()).ldelim();
  if (m.llb !== emptyList) for (const v of m.llb) writeCapability(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readCapabilities(r, end) {
  const m = createCapabilities();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.gateway = withElement(m.gateway, readCapability(r, readEnd(r)));
        break;
      }
      case 2: {
        m.llb = withElement(m.llb, readCapability(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Capabilities = /* @__PURE__ */ messageType('moby.buildkit.v1.frontend.Capabilities', createCapabilities, writeCapabilities, readCapabilities);

export function createCapability(init) {
  return { id: '', enabled: false, disabledReason: '', ...init };
}
export function writeCapability(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.enabled !== false) w.uint32(16).bool(m.enabled);
  if (m.disabledReason !== '') w.uint32(42).string(m.disabledReason);
  return w;
}
export function readCapability(r, end) {
  const m = createCapability();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.enabled = r.bool();
        break;
      }
      case 5: {
        m.disabledReason = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Capability = /* @__PURE__ */ messageType('moby.buildkit.v1.frontend.Capability', createCapability, writeCapability, readCapability);

export function createBridgeSolveRequest(init) {
  return { definition: undefined, frontend: '', frontendOptions: emptyMap, frontendInputs: emptyMap, ...init };
}
export function writeBridgeSolveRequest(m, w) {
  if (m.definition !== undefined) writeDefinition(m.definition, w.uint32(10).fork()).ldelim();
  if (m.frontend !== '') w.uint32(18).string(m.frontend);
  if (m.frontendOptions !== emptyMap) for (const k of globalThis.Object.keys(m.frontendOptions)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.frontendOptions[k]);
    w.ldelim();
  }
  if (m.frontendInputs !== emptyMap) for (const k of globalThis.Object.keys(m.frontendInputs)) {
    w.uint32(106).fork().uint32(10).string(k);
    writeDefinition(m.frontendInputs[k], w.uint32(18).fork()).ldelim();
    w.ldelim();
  }
  return w;
}
export function readBridgeSolveRequest(r, end) {
  const m = createBridgeSolveRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.definition = readDefinition(r, readEnd(r));
        break;
      }
      case 2: {
        m.frontend = r.string();
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.frontendOptions = withEntry(m.frontendOptions, key, value);
        break;
      }
      case 13: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = createDefinition();
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readDefinition(r, readEnd(r));
          else r.skipType(entryTag & 7);
        }
        m.frontendInputs = withEntry(m.frontendInputs, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BridgeSolveRequest = /* @__PURE__ */ messageType('moby.buildkit.v1.frontend.BridgeSolveRequest', createBridgeSolveRequest, writeBridgeSolveRequest, readBridgeSolveRequest);

export function createBridgeSolveResponse(init) {
  return { result: undefined, ...init };
}
export function writeBridgeSolveResponse(m, w) {
  if (m.result !== undefined) writeResult(m.result, w.uint32(26).fork()).ldelim();
  return w;
}
export function readBridgeSolveResponse(r, end) {
  const m = createBridgeSolveResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 3: {
        m.result = readResult(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BridgeSolveResponse = /* @__PURE__ */ messageType('moby.buildkit.v1.frontend.BridgeSolveResponse', createBridgeSolveResponse, writeBridgeSolveResponse, readBridgeSolveResponse);

export function createResult(init) {
  return { ref: undefined, metadata: emptyMap, ...init };
}
export function writeResult(m, w) {
  if (m.ref !== undefined) writeRef(m.ref, w.uint32(26).fork()).ldelim();
  if (m.metadata !== emptyMap) for (const k of globalThis.Object.keys(m.metadata)) {
    w.uint32(82).fork().uint32(10).string(k);
    w.uint32(18).bytes(m.metadata[k]);
    w.ldelim();
  }
  return w;
}
export function readResult(r, end) {
  const m = createResult();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 3: {
        m.ref = readRef(r, readEnd(r));
        break;
      }
      case 10: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = emptyBytes;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readBytes(r);
          else r.skipType(entryTag & 7);
        }
        m.metadata = withEntry(m.metadata, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Result = /* @__PURE__ */ messageType('moby.buildkit.v1.frontend.Result', createResult, writeResult, readResult);

export function createRef(init) {
  return { id: '', definition: undefined, ...init };
}
export function writeRef(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.definition !== undefined) writeDefinition(m.definition, w.uint32(18).fork()).ldelim();
  return w;
}
export function readRef(r, end) {
  const m = createRef();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.definition = readDefinition(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Ref = /* @__PURE__ */ messageType('moby.buildkit.v1.frontend.Ref', createRef, writeRef, readRef);

export function createFileRequest(init) {
  return { ref: '', path: '', ...init };
}
export function writeFileRequest(m, w) {
  if (m.ref !== '') w.uint32(10).string(m.ref);
  if (m.path !== '') w.uint32(18).string(m.path);
  return w;
}
export function readFileRequest(r, end) {
  const m = createFileRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.ref = r.string();
        break;
      }
      case 2: {
        m.path = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FileRequest = /* @__PURE__ */ messageType('moby.buildkit.v1.frontend.FileRequest', createFileRequest, writeFileRequest, readFileRequest);

export function createReturnRequest(init) {
  return { result: undefined, error: undefined, ...init };
}
export function writeReturnRequest(m, w) {
  if (m.result !== undefined) writeResult(m.result, w.uint32(10).fork()).ldelim();
  if (m.error !== undefined) writeStatus(m.error, w.uint32(18).fork()).ldelim();
  return w;
}
export function readReturnRequest(r, end) {
  const m = createReturnRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.result = readResult(r, readEnd(r));
        break;
      }
      case 2: {
        m.error = readStatus(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReturnRequest = /* @__PURE__ */ messageType('moby.buildkit.v1.frontend.ReturnRequest', createReturnRequest, writeReturnRequest, readReturnRequest);

export const LLBBridgeService = {
  name: 'moby.buildkit.v1.frontend.LLBBridge',
  methods: {
    ping: {
      path: '/moby.buildkit.v1.frontend.LLBBridge/Ping',
      request: Empty,
      response: Capabilities,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    solve: {
      path: '/moby.buildkit.v1.frontend.LLBBridge/Solve',
      request: BridgeSolveRequest,
      response: BridgeSolveResponse,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    evaluate: {
      path: '/moby.buildkit.v1.frontend.LLBBridge/Evaluate',
      request: Ref,
      response: Empty,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    statFile: {
      path: '/moby.buildkit.v1.frontend.LLBBridge/StatFile',
      request: FileRequest,
      response: Empty,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    readFile: {
      path: '/moby.buildkit.v1.frontend.LLBBridge/ReadFile',
      request: FileRequest,
      response: Empty,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    readDir: {
      path: '/moby.buildkit.v1.frontend.LLBBridge/ReadDir',
      request: FileRequest,
      response: Empty,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    return: {
      path: '/moby.buildkit.v1.frontend.LLBBridge/Return',
      request: ReturnRequest,
      response: Empty,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
  },
};
