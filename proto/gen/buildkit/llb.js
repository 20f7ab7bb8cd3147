// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyBytes, messageType, readBytes, readEnd } from '#proto/codec/runtime';

export function createDefinition(init) {
  return { operations: [], ...init };
}
export function writeDefinition(m, w) {
  for (const v of m.operations) w.uint32(10).bytes(v);
  return w;
}
export function readDefinition(r, end) {
  const m = createDefinition();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.operations.push(readBytes(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Definition = messageType('pb.Definition', createDefinition, writeDefinition, readDefinition);

export function createOp(init) {
  return { inputs: [], source: undefined, ...init };
}
export function writeOp(m, w) {
  for (const v of m.inputs) writeInput(v, w.uint32(10).fork()).ldelim();
  if (m.source !== undefined) writeSourceOp(m.source, w.uint32(26).fork()).ldelim();
  return w;
}
export function readOp(r, end) {
  const m = createOp();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.inputs.push(readInput(r, readEnd(r)));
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
export const Op = messageType('pb.Op', createOp, writeOp, readOp);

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
export const Input = messageType('pb.Input', createInput, writeInput, readInput);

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
export const SourceOp = messageType('pb.SourceOp', createSourceOp, writeSourceOp, readSourceOp);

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
export const Platform = messageType('pb.Platform', createPlatform, writePlatform, readPlatform);

export function createSourceInfo(init) {
  return { filename: '', data: emptyBytes, language: '', ...init };
}
export function writeSourceInfo(m, w) {
  if (m.filename !== '') w.uint32(10).string(m.filename);
  if (m.data.length > 0) w.uint32(18).bytes(m.data);
  if (m.language !== '') w.uint32(34).string(m.language);
  return w;
}
export function readSourceInfo(r, end) {
  const m = createSourceInfo();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filename = r.string();
        break;
      }
      case 2: {
        m.data = readBytes(r);
        break;
      }
      case 4: {
        m.language = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SourceInfo = messageType('pb.SourceInfo', createSourceInfo, writeSourceInfo, readSourceInfo);

export function createRange(init) {
  return { start: undefined, end: undefined, ...init };
}
export function writeRange(m, w) {
  if (m.start !== undefined) writePosition(m.start, w.uint32(10).fork()).ldelim();
  if (m.end !== undefined) writePosition(m.end, w.uint32(18).fork()).ldelim();
  return w;
}
export function readRange(r, end) {
  const m = createRange();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.start = readPosition(r, readEnd(r));
        break;
      }
      case 2: {
        m.end = readPosition(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Range = messageType('pb.Range', createRange, writeRange, readRange);

export function createPosition(init) {
  return { line: 0, ...init };
}
export function writePosition(m, w) {
  if (m.line !== 0) w.uint32(8).int32(m.line);
  return w;
}
export function readPosition(r, end) {
  const m = createPosition();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.line = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Position = messageType('pb.Position', createPosition, writePosition, readPosition);

export function createErrorSource(init) {
  return { info: undefined, ranges: [], ...init };
}
export function writeErrorSource(m, w) {
  if (m.info !== undefined) writeSourceInfo(m.info, w.uint32(10).fork()).ldelim();
  for (const v of m.ranges) writeRange(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readErrorSource(r, end) {
  const m = createErrorSource();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.info = readSourceInfo(r, readEnd(r));
        break;
      }
      case 2: {
        m.ranges.push(readRange(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ErrorSource = messageType('pb.ErrorSource', createErrorSource, writeErrorSource, readErrorSource);
