/** Reads the MTU of the link that carries the tunnels. */
import type { RunCommand } from '../command.ts';
import { requireFinished } from '../command-shell.ts';
import { readPatiently } from '../observe.ts';

/** Ethernet's MTU, used when the link is unknown. */
const usualMtuBytes = 1_500;

interface LinkJson {
  readonly mtu?: number;
  readonly addr_info?: readonly { readonly local?: string }[];
}

/** The MTU of the link with this address, from the output of `ip -json address show`. */
export function parseUnderlayMtu(text: string, address: string): number {
  const links = JSON.parse(text) as readonly LinkJson[];
  const link = links.find(({ addr_info }) => addr_info?.some(({ local }) => local === address));
  return link?.mtu ?? usualMtuBytes;
}

export async function readUnderlayMtu(run: RunCommand, address: string): Promise<number> {
  const { code, stdout } = await readPatiently(async () =>
    requireFinished('ip', await run('ip', ['-json', 'address', 'show'], '')),
  );
  return code === 0 && stdout !== '' ? parseUnderlayMtu(stdout, address) : usualMtuBytes;
}
