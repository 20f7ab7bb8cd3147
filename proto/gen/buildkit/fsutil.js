// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyBytes, emptyMap, messageType, readBytes, readEnd, readInt64, withEntry, writeInt64 } from '#proto/codec/runtime';

export const PacketType = /* @__PURE__ */ globalThis.Object.freeze({
  STAT: 0,
  REQUEST: 1,
  DATA: 2,
  FINISH: 3,
  ERROR: 4,
});

export function createStat(init) {
  return { path: emptyBytes, mode: 0, uid: 0, gid: 0, size: 0, modTime: 0, linkname: emptyBytes, devmajor: 0, devminor: 0, xattrs: emptyMap, ...init };
}
export function writeStat(m, w) {
  if (m.path.length > 0) w.uint32(10).bytes(m.path);
  if (m.mode !== 0) w.uint32(16).uint32(m.mode);
  if (m.uid !== 0) w.uint32(24).uint32(m.uid);
  if (m.gid !== 0) w.uint32(32).uint32(m.gid);
  if (m.size !== 0) writeInt64(w.uint32(40), m.size);
  if (m.modTime !== 0) writeInt64(w.uint32(48), m.modTime);
  if (m.linkname.length > 0) w.uint32(58).bytes(m.linkname);
  if (m.devmajor !== 0) writeInt64(w.uint32(64), m.devmajor);
  if (m.devminor !== 0) writeInt64(w.uint32(72), m.devminor);
  if (m.xattrs !== emptyMap) for (const k of globalThis.Object.keys(m.xattrs)) {
    w.uint32(82).fork().uint32(10).string(k);
    w.uint32(18).bytes(m.xattrs[k]);
    w.ldelim();
  }
  return w;
}
export function readStat(r, end) {
  const m = createStat();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.path = readBytes(r);
        break;
      }
      case 2: {
        m.mode = r.uint32();
        break;
      }
      case 3: {
        m.uid = r.uint32();
        break;
      }
      case 4: {
        m.gid = r.uint32();
        break;
      }
      case 5: {
        m.size = readInt64(r);
        break;
      }
      case 6: {
        m.modTime = readInt64(r);
        break;
      }
      case 7: {
        m.linkname = readBytes(r);
        break;
      }
      case 8: {
        m.devmajor = readInt64(r);
        break;
      }
      case 9: {
        m.devminor = readInt64(r);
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
        m.xattrs = withEntry(m.xattrs, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Stat = /* @__PURE__ */ messageType('fsutil.types.Stat', createStat, writeStat, readStat);

export function createPacket(init) {
  return { type: 0, stat: undefined, id: 0, data: emptyBytes, ...init };
}
export function writePacket(m, w) {
  if (m.type !== 0) w.uint32(8).int32(m.type);
  if (m.stat !== undefined) writeStat(m.stat, w.uint32(18).fork()).ldelim();
  if (m.id !== 0) w.uint32(24).uint32(m.id);
  if (m.data.length > 0) w.uint32(34).bytes(m.data);
  return w;
}
export function readPacket(r, end) {
  const m = createPacket();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.type = r.int32();
        break;
      }
      case 2: {
        m.stat = readStat(r, readEnd(r));
        break;
      }
      case 3: {
        m.id = r.uint32();
        break;
      }
      case 4: {
        m.data = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Packet = /* @__PURE__ */ messageType('fsutil.types.Packet', createPacket, writePacket, readPacket);
