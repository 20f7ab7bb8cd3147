// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';

export declare const PacketType: {
  readonly STAT: 0;
  readonly REQUEST: 1;
  readonly DATA: 2;
  readonly FINISH: 3;
  readonly ERROR: 4;
};
export type PacketType = (typeof PacketType)[keyof typeof PacketType];

export interface Stat {
  /** Relative, with slashes. It need not be UTF-8. */
  readonly path: Uint8Array;
  /** Go's os.FileMode: permissions in the low nine bits; type, setuid, setgid and sticky in the high ones. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  /** Nanoseconds since 1970. As a JavaScript number it is exact to 256 ns. */
  readonly modTime: number;
  /** The target of a symbolic link. For a regular file, the earlier path that it is a hard link to. */
  readonly linkname: Uint8Array;
  readonly devmajor: number;
  readonly devminor: number;
  readonly xattrs: Readonly<Record<string, Uint8Array>>;
}
export declare const Stat: MessageType<Stat>;
export declare function createStat(init?: Partial<Stat>): Stat;
export declare function readStat(reader: Reader, end: number): Stat;
export declare function writeStat(message: Stat, writer: Writer): Writer;

export interface Packet {
  readonly type: PacketType;
  readonly stat: Stat | undefined;
  readonly id: number;
  readonly data: Uint8Array;
}
export declare const Packet: MessageType<Packet>;
export declare function createPacket(init?: Partial<Packet>): Packet;
export declare function readPacket(reader: Reader, end: number): Packet;
export declare function writePacket(message: Packet, writer: Writer): Writer;
