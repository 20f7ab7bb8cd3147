/**
 * Renumbers the VXLAN ids of Docker's networks, because a device of Docker blocks its id on the
 * node. Docker counts up from 4096. Imported networks count down from the middle of the range, and
 * Shoal's allocator counts up from there, so that both systems can go on creating networks.
 */
import { must } from '#lib/assert';
import { vniOption } from '#model/network/network';
import type { Network } from '#proto/gen/swarm';

const middle = 2 ** 23;

export interface Vnis {
  readonly ingress: number;
  /** By network id. Leaves out the networks that Docker has not allocated. */
  readonly byNetwork: ReadonlyMap<string, number>;
}

/** Docker has one id for each subnet. */
function dockerVnisOf({ driverState }: Network): number[] {
  const texts = driverState?.options[vniOption]?.split(',') ?? [];
  return texts.filter((text) => /^\d{1,8}$/.test(text)).map(Number);
}

/** An id depends only on Docker's, unless a user has chosen one near the middle. */
export function renumber(networks: readonly Network[]): Vnis {
  const taken = new Set(networks.flatMap(dockerVnisOf));
  const take = (wanted: number): number => {
    let vni = wanted;
    while (taken.has(vni)) vni = vni > 1 ? vni - 1 : middle;
    taken.add(vni);
    return vni;
  };
  const ingress = take(middle);
  const numbered = networks
    .filter((network) => dockerVnisOf(network).length > 0)
    .map((network) => ({ id: network.id, vni: must(dockerVnisOf(network)[0], 'it has an id') }))
    .sort((a, b) => a.vni - b.vni);
  const byNetwork = new Map(numbered.map(({ id, vni }) => [id, take(middle - (vni % middle))]));
  return { ingress, byNetwork };
}
