/**
 * Names the interfaces of a container as Docker does: its networks count from `eth0`, and the gateway
 * network follows them. A running container keeps the names that it has. Pure.
 */
import { ipBlockHas, parseIp, parseIpBlock } from '#lib/ip/ip-block';
import type { Snapshot } from '../kernel/objects.ts';
import { containerHardware } from '../names.ts';

export const firstInterface = 'eth0';

/** The first name that is not taken, after `skipped` others. */
export function freeInterface(taken: readonly string[], skipped = 0): string {
  let left = skipped;
  for (let number = 0; ; number++) {
    const name = `eth${number}`;
    if (!taken.includes(name) && left-- === 0) return name;
  }
}

/** The prefix length of the subnet that has the address; without one, that of a single address. */
export function prefixLengthOf(address: string, subnets: readonly string[]): number {
  const ip = parseIp(address);
  const block = subnets.map(parseIpBlock).find((each) => ip && each && ipBlockHas(each, ip));
  return block?.prefix ?? (ip?.family === 6 ? 128 : 32);
}

/** The prefix length that the container has for this address, if it has the address. */
export function prefixLengthIn(inside: Snapshot | undefined, address: string): number | undefined {
  const found = inside?.addresses.find((each) => each.address.startsWith(`${address}/`));
  return found && Number(found.address.slice(address.length + 1));
}

/** The interface with one of these addresses. One that has lost them is known by its MAC address. */
export function findInterface(
  inside: Snapshot | undefined,
  containerId: string,
  addresses: readonly string[],
): string | undefined {
  const hardware = containerHardware(containerId, addresses);
  return (
    inside?.addresses.find(({ address }) => addresses.includes(address.split('/')[0] ?? ''))
      ?.device ?? inside?.links.find((link) => link.hardware === hardware)?.name
  );
}
