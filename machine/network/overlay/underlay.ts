/** Reads the MTU of the link that carries the tunnels. */
import type { Kernel } from '../kernel/kernel.ts';
import { readPatiently } from '../observe.ts';

/** Ethernet's MTU, used when the link is unknown. */
const usualMtuBytes = 1_500;

/** The MTU of the link with this address. */
export async function readUnderlayMtu(kernel: Kernel, address: string): Promise<number> {
  const node = await readPatiently(() => kernel.read(undefined));
  const own = node?.addresses.find((each) => each.address.startsWith(`${address}/`));
  return node?.links.find(({ name }) => name === own?.device)?.mtu ?? usualMtuBytes;
}
