/** Bugs in the allocator, the network tables and the networks of a node. */
import type { Mutant } from '../mutant.ts';

const bugs: readonly Omit<Mutant, 'by'>[] = [
  {
    name: 'networks: a new leader forgets the addresses of running tasks',
    needs: ['networks'],
    path: 'manager/allocator/address/address-index.ts',
    search: 'if (hasAddresses(task)) index.#takeTask(task);',
    replace: 'if (!hasAddresses(task)) index.#takeTask(task);',
  },
  {
    name: 'networks: an automatic port ignores the ports of other services',
    needs: ['networks'],
    path: 'manager/allocator/ports.ts',
    search: ' && (index.holderOfPort(port) ?? serviceId) === serviceId;',
    replace: ';',
  },
  {
    name: 'networks: a service keeps its virtual address in a network that it has left',
    needs: ['change networks'],
    path: 'manager/allocator/endpoint.ts',
    search: 'if (surplus.length === 0) return all;',
    replace: 'if (surplus.length >= 0) return all;',
  },
  {
    name: 'networks: a drain ends before the other nodes have applied it',
    needs: ['networks'],
    path: 'manager/network-tables/network-tables.ts',
    search: 'if (this.#isUp(nodeId)) return false;',
    replace: 'if (!this.#isUp(nodeId)) return false;',
  },
  {
    name: 'networks: a task stays a backend until it has stopped',
    needs: ['networks'],
    path: 'manager/network-tables/entries.ts',
    search: 'if (!isActive(task.desiredState)) return EndpointState.ENDPOINT_DRAINING;',
    replace:
      'if (!isActive(task.desiredState) && isTerminal(observedState(task))) return EndpointState.ENDPOINT_DRAINING;',
  },
  {
    name: 'networks: a node keeps the endpoints that a change removes',
    needs: ['networks'],
    path: 'proto/model/table-rows.ts',
    search: 'changeRows(table.endpoints, setEndpoints, removedEndpoints, endpointKey)',
    replace: 'changeRows(table.endpoints, setEndpoints, [], endpointKey)',
  },
  {
    name: 'networks: the backends of a node that does not answer stay in the balancers',
    needs: ['networks', 'power cut'],
    path: 'machine/network/rows/backends.ts',
    search: 'isServing(each) && !silentNodes.has(each.nodeId)',
    replace: 'isServing(each)',
  },
  {
    name: "networks: an overlay's namespace outlives its last container",
    needs: ['networks'],
    path: 'machine/network/overlay/overlay.ts',
    search: 'if (!isNeeded) return this.hasSandbox ? [wholeRemoval(sandbox)] : [];',
    replace: 'if (!isNeeded) return [];',
  },
  {
    name: 'networks: a deleted tunnel is noticed only by the periodic comparison',
    needs: ['deleted kernel object'],
    path: 'machine/network/verify/kernel-watch.ts',
    search: 'if (exists && isSandbox) this.#unwatched.add(name);',
    replace: '',
  },
  {
    name: 'networks: a ruleset that is flushed twice stays empty for 30 s',
    needs: ['flushed ruleset'],
    path: 'machine/network/verify/change-monitor.ts',
    search: 'Math.max(leastMs, this.#checkedAtMs + this.#pauseMs - clock.monotonic());',
    replace: 'Math.max(leastMs, this.#checkedAtMs + checkPeriodMs - clock.monotonic());',
  },
  {
    name: 'networks: a comparison overlooks a deleted neighbour',
    needs: ['deleted kernel object'],
    path: 'machine/network/sandbox/difference.ts',
    search: '!base.neighbours.has(key) && !isNew(device, base, to)',
    replace: 'base.neighbours.has(key) && !isNew(device, base, to)',
  },
  {
    name: 'connections: a service without a ready task refuses open ones, too',
    needs: ['networks'],
    path: 'machine/network/overlay/desired.ts',
    search: "'ct status dnat accept',",
    replace: '',
  },
  {
    name: 'connections: they end as soon as a node is silent',
    needs: ['networks'],
    path: 'machine/network/rows/backends.ts',
    search: 'endpoint.isGivenUp && silentNodes',
    replace: 'silentNodes',
  },
  {
    name: 'connections: those of a task that has ended are forgotten without a reset',
    needs: ['networks'],
    path: 'machine/network/sandbox/reconciler.ts',
    search: "'end-connections'",
    replace: "'delete-flows'",
  },
  {
    name: 'connections: they outlast the replacement of a lost task',
    needs: ['networks', 'lost backend'],
    path: 'manager/network-tables/entries.ts',
    search: "isGivenUp: fate === 'given up',",
    replace: '',
  },
  {
    name: 'connections: a task loses all of them with its last published port',
    needs: ['networks', 'change ports'],
    path: 'machine/network/mesh/mesh.ts',
    search: 'mayBackendsRunOn: true',
    replace: 'mayBackendsRunOn: false',
  },
];

export const mutants: readonly Mutant[] = bugs.map((bug) => ({ ...bug, by: 'cluster' }));
