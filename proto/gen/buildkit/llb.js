// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyList, emptyMap, messageType, readBytes, readEnd, withElement, withEntry } from '#proto/codec/runtime';
import { Empty, createEmpty, readEmpty, writeEmpty } from '../google.js';

export function createDefinition(init) {
  return { operations: emptyList, metadata: emptyMap, ...init };
}
export function writeDefinition(m, w) {
  if (m.operations !== emptyList) for (const v of m.operations) w.uint32(10).bytes(v);
  if (m.metadata !== emptyMap) for (const k of globalThis.Object.keys(m.metadata)) {
    w.uint32(18).fork().uint32(10).string(k);
    writeEmpty(m.metadata[k], w.uint32(18).fork()).ldelim();
    w.ldelim();
  }
  return w;
}
export function readDefinition(r, end) {
  const m = createDefinition();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.operations = withElement(m.operations, readBytes(r));
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = createEmpty();
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readEmpty(r, readEnd(r));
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
export const Definition = /* @__PURE__ */ messageType('pb.Definition', createDefinition, writeDefinition, readDefinition);

export function createOp(init) {
  return { inputs: emptyList, source: undefined, ...init };
}
export function writeOp(m, w) {
  if (m.inputs !== emptyList) for (const v of m.inputs) writeInput(v, w.uint32(10).fork()).ldelim();
  if (m.source !== undefined) writeSourceOp(m.source, w.uint32(26).fork()).ldelim();
  return w;
}
export function readOp(r, end) {
  const m = createOp();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.inputs = withElement(m.inputs, readInput(r, readEnd(r)));
        break;
      }
      case 3: {
        m.source = readSourceOp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Op = /* @__PURE__ */ messageType('pb.Op', createOp, writeOp, readOp);

export function createInput(init) {
  return { digest: '', ...init };
}
export function writeInput(m, w) {
  if (m.digest !== '') w.uint32(10).string(m.digest);
  return w;
}
export function readInput(r, end) {
  const m = createInput();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.digest = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Input = /* @__PURE__ */ messageType('pb.Input', createInput, writeInput, readInput);

export function createSourceOp(init) {
  return { identifier: '', ...init };
}
export function writeSourceOp(m, w) {
  if (m.identifier !== '') w.uint32(10).string(m.identifier);
  return w;
}
export function readSourceOp(r, end) {
  const m = createSourceOp();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.identifier = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SourceOp = /* @__PURE__ */ messageType('pb.SourceOp', createSourceOp, writeSourceOp, readSourceOp);

export function createPlatform(init) {
  return { architecture: '', os: '', variant: '', ...init };
}
export function writePlatform(m, w) {
  if (m.architecture !== '') w.uint32(10).string(m.architecture);
  if (m.os !== '') w.uint32(18).string(m.os);
  if (m.variant !== '') w.uint32(26).string(m.variant);
  return w;
}
export function readPlatform(r, end) {
  const m = createPlatform();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.architecture = r.string();
        break;
      }
      case 2: {
        m.os = r.string();
        break;
      }
      case 3: {
        m.variant = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Platform = /* @__PURE__ */ messageType('pb.Platform', createPlatform, writePlatform, readPlatform);
