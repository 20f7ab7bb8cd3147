/** Converts the packets of a file transfer between the wire and the builder's own types. */
import { ShoalError } from '#lib/errors';
import { createPacket, type Packet, PacketType, type Stat } from '#proto/gen/buildkit/fsutil';
import type { FilePacket, FileStat } from '../types.ts';

function statFromWire(stat: Stat): FileStat {
  return {
    path: stat.path,
    mode: stat.mode,
    size: stat.size,
    modifiedNs: BigInt(stat.modTime),
    linkName: stat.linkname,
    deviceMajor: stat.devmajor,
    deviceMinor: stat.devminor,
    attributes: new Map(Object.entries(stat.xattrs)),
  };
}

function statToWire(stat: FileStat): Stat {
  return {
    path: stat.path,
    mode: stat.mode,
    uid: 0,
    gid: 0,
    size: stat.size,
    modTime: Number(stat.modifiedNs),
    linkname: stat.linkName,
    devmajor: stat.deviceMajor,
    devminor: stat.deviceMinor,
    xattrs: Object.fromEntries(stat.attributes),
  };
}

export function fromWire({ type, stat, id, data }: Packet): FilePacket {
  switch (type) {
    case PacketType.STAT:
      return { kind: 'stat', stat: stat && statFromWire(stat) };
    case PacketType.REQUEST:
      return { kind: 'request', id };
    case PacketType.DATA:
      return { kind: 'data', id, data };
    case PacketType.FINISH:
      return { kind: 'finish' };
    case PacketType.ERROR:
      return { kind: 'error', message: Buffer.from(data).toString() };
    default:
      throw new ShoalError('invalid_argument', `a file transfer has the unknown packet ${type}`);
  }
}

export function toWire(packet: FilePacket): Packet {
  switch (packet.kind) {
    case 'stat':
      return createPacket({ type: PacketType.STAT, stat: packet.stat && statToWire(packet.stat) });
    case 'request':
      return createPacket({ type: PacketType.REQUEST, id: packet.id });
    case 'data':
      return createPacket({ type: PacketType.DATA, id: packet.id, data: packet.data });
    case 'finish':
      return createPacket({ type: PacketType.FINISH });
    case 'error':
      return createPacket({ type: PacketType.ERROR, data: Buffer.from(packet.message) });
  }
}
