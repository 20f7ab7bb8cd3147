/**
 * Keeps the mesh from taking an address at which the machine reaches its provider. A node that joined
 * before 0.7.0 may have the address of an iSCSI volume, which would then hang.
 */
import { explain, ShoalError } from '#lib/errors';
import { readPeerStates } from '#lib/ip/tcp-table';
import { isProviderAddress, newAddressAdvice } from '#model/network/node-addresses';
import type { Kernel } from '../kernel/kernel.ts';
import type { ReadProcNet } from '../listeners.ts';
import { observeNodeLink } from '../sandbox/observe.ts';

export interface ProviderAddressesDeps {
  readonly kernel: Kernel;
  readonly readProcNet: ReadProcNet;
}

/** Throws `failed_precondition` if the machine has a connection to an address that is new on `link`. */
export async function requireUnusedAddresses(
  addresses: readonly string[],
  link: string,
  { kernel, readProcNet }: ProviderAddressesDeps,
): Promise<void> {
  const risky = addresses.filter(isProviderAddress);
  if (risky.length === 0) return;
  const taken = await observeNodeLink(kernel, link);
  const added = risky.filter(
    (one) => !taken.routes.has(one) && !taken.addresses.has(`${link} ${one}/32`),
  );
  if (added.length === 0) return;
  const stateOf = await readPeerStates(readProcNet).catch((cause: unknown) => {
    const message = `the connections of this machine cannot be read now: ${explain(cause)}`;
    throw new ShoalError('unavailable', message);
  });
  const used = added.filter((one) => stateOf(one) !== undefined);
  if (used.length === 0) return;
  throw new ShoalError(
    'failed_precondition',
    `the encrypted tunnels would take ${used.join(', ')}, which this machine is connected to, ` +
      `perhaps for an iSCSI volume: ${newAddressAdvice}`,
  );
}
