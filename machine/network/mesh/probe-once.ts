/** Asks a single node whether its kernel answers through the tunnel. */
import { type Clock, within } from '#lib/clock';
import { requireIpv4Block } from '#lib/ip/ip-block';
import { ownAddress } from '../addresses/address-pool.ts';
import { missesMax, type OpenProbe, probePeriodMs } from './prober.ts';

export async function answersInTunnel(
  gatewaySubnet: string,
  { clock, openProbe }: { readonly clock: Clock; readonly openProbe: OpenProbe },
): Promise<boolean> {
  let onAnswer = (): void => {};
  const answer = new Promise<true>((resolve) => {
    onAnswer = () => resolve(true);
  });
  const socket = openProbe(ownAddress(requireIpv4Block(gatewaySubnet)), onAnswer);
  try {
    for (let sent = 0; sent < missesMax; sent++) {
      socket.ask();
      if (await within(clock, probePeriodMs, answer)) return true;
    }
    return false;
  } finally {
    socket.close();
  }
}
