/** Encodes IPv4 and IPv6 packets for raw sockets. Pure. */

export interface PacketHeader {
  /** Both have 4 bytes, or both 16. */
  readonly source: Buffer;
  readonly destination: Buffer;
  readonly protocol: number;
}

/** VRRP demands this value. */
const hopsMax = 255;

/**
 * Adds the header, and writes the payload's checksum at the offset `checksumAt`. The payload has an
 * even number of bytes, and fewer than 256. The kernel completes an IPv4 header.
 */
export function ipPacket(header: PacketHeader, payload: Buffer, checksumAt: number): Buffer {
  const { source, destination, protocol } = header;
  const summed = [source, destination, Buffer.of(0, protocol, 0, payload.length), payload];
  const start =
    source.length === 4
      ? Buffer.of(0x45, 0, 0, 0, 0, 0, 0, 0, hopsMax, protocol, 0, 0)
      : Buffer.of(0x60, 0, 0, 0, 0, payload.length, protocol, hopsMax);
  const packet = Buffer.concat([start, source, destination, payload]);
  const at = packet.length - payload.length + checksumAt;
  packet.writeUInt16BE(checksumOf(Buffer.concat(summed)), at);
  return packet;
}

/** RFC 1071, for an even number of bytes. */
function checksumOf(data: Buffer): number {
  let sum = 0;
  for (let at = 0; at < data.length; at += 2) sum += data.readUInt16BE(at);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return 0xffff - sum;
}
