/** `Status` in the details of a network: how many addresses of each subnet are in use. */
import { type IpBlock, ipBlockHas, ipBlockSize, parseIp, parseIpBlock } from '#lib/ip/ip-block';
import type { ReadTx } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import type { IPAMConfig } from '#proto/gen/swarm';

type Pool = Pick<IPAMConfig, 'subnet'> &
  Partial<Pick<IPAMConfig, 'range' | 'gateway' | 'reserved'>>;

/** An IPv6 subnet has more addresses than a JSON number can count exactly. */
const countMax = BigInt(Number.MAX_SAFE_INTEGER);

/** As in Docker, the subnet's own address, its broadcast address and its gateway are in use. */
function subnetJson(subnet: IpBlock, pool: Pool, addresses: readonly string[]) {
  const { family, first } = subnet;
  const used = new Set(family === 4 ? [first, first + ipBlockSize(subnet) - 1n] : [first]);
  for (const text of [pool.gateway ?? '', ...Object.values(pool.reserved ?? {}), ...addresses]) {
    const ip = parseIp(text.split('/')[0] ?? '');
    if (ip !== undefined && ipBlockHas(subnet, ip)) used.add(ip.value);
  }
  const range = parseIpBlock(pool.range ?? '') ?? subnet;
  const usedInRange = [...used].filter((value) => ipBlockHas(range, { family, value }));
  const free = ipBlockSize(range) - BigInt(usedInRange.length);
  return { IPsInUse: used.size, DynamicIPsAvailable: Number(free < countMax ? free : countMax) };
}

/** `addresses` may have prefix lengths. */
export function statusJson(pools: readonly Pool[], addresses: readonly string[]) {
  const subnets = pools.flatMap((pool) => {
    const subnet = parseIpBlock(pool.subnet);
    return subnet === undefined
      ? []
      : [[pool.subnet, subnetJson(subnet, pool, addresses)] as const];
  });
  return { IPAM: subnets.length === 0 ? {} : { Subnets: Object.fromEntries(subnets) } };
}

/** The addresses that the services and the living tasks of all nodes have on a network. */
export function swarmAddresses(view: ReadTx, id: string): readonly string[] {
  const ofServices = view.service
    .all()
    .flatMap(({ endpoint }) => endpoint?.virtualIps ?? [])
    .flatMap(({ networkId, addr }) => (networkId === id ? addr : []));
  const ofTasks = view.task
    .all()
    .flatMap((task) => (isTerminal(observedState(task)) ? [] : task.networks))
    .flatMap(({ network, addresses }) => (network?.id === id ? addresses : []));
  return [...ofServices, ...ofTasks];
}
