/** Finds out whether the node's own firewall keeps clients from the ports of the edge. */
import { isIPv6 } from 'node:net';
import { pause } from '#lib/clock';
import { explain, hasCode, ShoalError } from '#lib/errors';
import { parseSubnet } from '#lib/ip/ip-address';
import { neverRejecting } from '#lib/process/command';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { findNode } from '#model/network/table-rows';
import type { EdgePorts } from '#proto/gen/shoal';
import type { ContainerNetworksDeps } from '../attachment/networks-deps.ts';
import { readFirewalls } from '../firewall/firewall.ts';
import { type Arrival, closingChain, isOuterLink } from '../firewall/ports.ts';
import type { FirewallTable } from '../firewall/verdict.ts';
import type { Address } from '../kernel/objects.ts';
import type { KernelEvent } from '../kernel/watch.ts';
import { hostTable } from '../names.ts';
import { checkPeriodMs, idleCheckPeriodMs } from '../verify/change-monitor.ts';
import type { EdgeNetworks } from './paths.ts';
import { edgePorts, isServing } from './ports.ts';

/** A program such as fail2ban may change the firewall all the time. */
const pauseMs = 2_000;

/** How clients arrive. Unless an address on a LAN tells their interface, it may be any. Pure. */
export function arrivalsOf(own: readonly Address[], address: string, isOnLan: boolean): Arrival[] {
  const usable = own.filter((one) =>
    isOnLan ? parseSubnet(one.address)?.contains(address) : isOuterLink(one.device),
  );
  const family = isIPv6(address) ? 6 : 4;
  const links = usable.length === 0 ? [undefined] : usable.map(({ device }) => device);
  return [...new Set(links)].map((link) => ({ family, link }));
}

/** Names a port only if the firewall surely drops its packets for all of `arrivals`. Pure. */
export function judgePorts(
  tables: readonly FirewallTable[],
  arrivals: readonly Arrival[],
): EdgePorts {
  const chainOf = (port: number, sender?: 'stranger'): string | undefined => {
    const chains = arrivals.map((arrival) =>
      closingChain(tables, { protocol: 'tcp', port }, { ...arrival, sender }),
    );
    return chains.includes(undefined) ? undefined : chains[0];
  };
  const closed = edgePorts.filter((port) => chainOf(port));
  const restricted = edgePorts.filter(
    (port) => !closed.includes(port) && chainOf(port, 'stranger'),
  );
  const [chain = ''] = [...closed, ...restricted].map((port) => chainOf(port, 'stranger'));
  return { closed, restricted, chain };
}

export interface PortWatchDeps
  extends Pick<ContainerNetworksDeps, 'clock' | 'log' | 'run' | 'readProcNet' | 'kernel'> {
  readonly edge: Pick<EdgeNetworks, 'table' | 'onChange'>;
  onChange(): void;
}

/** The address at which clients arrive: the first floating one, or else the node's own. */
interface Entrance {
  readonly address: string;
  readonly isOnLan: boolean;
}

export class PortWatch extends ReconcileLoop {
  readonly #nodeId: string;
  readonly #deps: PortWatchDeps;
  /** That of the last round. */
  #entrance: Entrance | undefined;
  #ports: EdgePorts | undefined;
  #hasFailed = false;

  constructor(nodeId: string, deps: PortWatchDeps) {
    const subscribe = (wake: () => void): (() => void) =>
      deps.edge.onChange(() => {
        if (this.#findEntrance()?.address !== this.#entrance?.address) wake();
      });
    super({ ...deps, subscribe, timing: 'rough', round: (signal) => this.#round(signal) });
    this.#nodeId = nodeId;
    this.#deps = deps;
  }

  /** Undefined if the node serves no routes, or has not read its firewall. */
  get ports(): EdgePorts | undefined {
    return this.#ports;
  }

  /** Takes an event of the node's own namespace. The legacy iptables send none. */
  notice(event: KernelEvent): void {
    const isForeign = 'table' in event && !event.table.startsWith(hostTable);
    if (isForeign || event.kind === 'overflow') this.wake();
  }

  #findEntrance(): Entrance | undefined {
    const { table } = this.#deps.edge;
    if (table === undefined || !isServing(table, this.#nodeId)) return undefined;
    const { floating, address = '' } = findNode(table, this.#nodeId) ?? {};
    return { address: floating?.addresses[0] ?? address, isOnLan: Boolean(floating?.routerId) };
  }

  async #read({ address, isOnLan }: Entrance): Promise<EdgePorts> {
    const { run, readProcNet, kernel } = this.#deps;
    // Without privileges, as in a user namespace, the list of the legacy tables is unreadable.
    const read: typeof readProcNet = (name) =>
      readProcNet(name).catch((error: unknown) => {
        if (hasCode(error, 'EACCES', 'EPERM')) return undefined;
        throw error;
      });
    const { tables, problems } = await readFirewalls(neverRejecting(run), read);
    if (problems[0] !== undefined) throw new ShoalError('unavailable', problems[0].message);
    const own = (await kernel.read(undefined))?.addresses ?? [];
    return judgePorts(tables, arrivalsOf(own, address, isOnLan));
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { clock, log } = this.#deps;
    this.#entrance = this.#findEntrance();
    if (this.#entrance === undefined && this.#ports === undefined)
      return clock.now() + idleCheckPeriodMs;
    let periodMs = idleCheckPeriodMs;
    try {
      this.#ports = this.#entrance && (await this.#read(this.#entrance));
      this.#hasFailed = false;
      this.#deps.onChange();
    } catch (error) {
      const text = 'the firewall cannot be read, so closed ports 80 and 443 go unnoticed';
      log[this.#hasFailed ? 'debug' : 'warn'](text, { reason: explain(error) });
      this.#hasFailed = true;
      periodMs = checkPeriodMs;
    }
    await pause(clock, pauseMs, signal);
    return clock.now() + periodMs;
  }
}
