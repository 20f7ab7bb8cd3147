/** Encodes the VRRP packet that makes another machine's keepalived yield. Pure. */
import { must } from '#lib/assert';
import { ipPacket } from '#lib/ip/packet';
import { addressBytes } from '#lib/linux/netlink-format';
import type { RawPacket } from '#lib/linux/sockets';
import type { Outbidding } from './types.ts';

export const vrrpProtocol = 112;
/** An advertisement of version 3 (RFC 9568). */
const advertisement = 0x31;
/** That of the address's owner. No node has it. */
const highestPriority = 255;
/** 40.95 s. The receiver adopts it, and waits three times as long for the next packet. */
const longestInterval = [0x0f, 0xff];
const checksumAt = 6;

function bytesOf(address: string): Buffer {
  return must(addressBytes(address), 'the leader has validated the address');
}

export function outbidding({ address, routerId, source }: Outbidding, peer: string): RawPacket {
  const head = Buffer.of(advertisement, routerId, highestPriority, 1, ...longestInterval, 0, 0);
  const header = { source: bytesOf(source), destination: bytesOf(peer), protocol: vrrpProtocol };
  const data = ipPacket(header, Buffer.concat([head, bytesOf(address)]), checksumAt);
  return { data, receiver: header.destination };
}
