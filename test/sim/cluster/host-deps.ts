/** What a simulated host gives to its daemon in place of Linux. */

import type { NetworkInterfaceInfo } from 'node:os';
import type { AlertNetwork } from '#lib/alerts/network';
import { sleep } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import type { Repositories } from '#lib/restic/types';
import type { EdgeDesired, EdgeProxy } from '#machine/edge/types';
import type { Kernel } from '#machine/network/kernel/kernel';
import type { Watch } from '#machine/network/kernel/watch';
import type { OpenProbe } from '#machine/network/mesh/prober';
import { memoryResolver } from '#machine/network/resolver/testing/memory-resolver';
import { emptyState, type SandboxState } from '#machine/network/sandbox/state';
import { noMark } from '#machine/volumes/carried/decide';
import { ModelCopier } from '#machine/volumes/copy/testing/model-copier';
import type { DrillRunner } from '#manager/data/copies/drills';
import { stackCopies } from '#manager/model/stack-copies';
import { StackCopyPhase } from '#proto/gen/swarm';
import type { SimProcess } from '../world/process.ts';
import type { SimHost } from './host.ts';
import { gatewayNamespace, tunnelEndOf, uplink } from './host-kernel.ts';
import { runtimeOf } from './host-runtime.ts';
import { type Boundary, inProcess } from './in-process.ts';

const kernelLatencyMs = 4;
const proxyLatencyMs = 40;
const resticLatencyMs = 300;
const drillStepMs = 4_000;

/** A watch reports only while its process is awake, and ends with it. */
function watchOf({ kernel }: SimHost, process: SimProcess): Watch {
  const stops = new Set<() => void>();
  void process.death.then(() => {
    for (const stop of stops) stop();
  });
  return (namespace, onEvent) => {
    let isStopped = false;
    const stop = kernel.watch(namespace, (event) => {
      process.whenAwake(() => isStopped || onEvent(event));
    });
    stops.add(stop);
    return () => {
      isStopped = true;
      stops.delete(stop);
      stop();
    };
  };
}

function kernelOf(host: SimHost, { process, before }: Omit<Boundary, 'latencyMs'>): Kernel {
  const calls = inProcess<Kernel>(host.kernel, {
    process,
    before: (call, args) => before(`kernel.${call}`, args),
    latencyMs: () => host.random.fraction() * kernelLatencyMs,
  });
  const { apply, read, listNamespaces, namespaceId, listTable, readSysctl } = calls;
  return {
    ...{ apply, read, listNamespaces, namespaceId, listTable, readSysctl },
    watch: watchOf(host, process),
    openSocket: () => host.kernel.openSocket(),
  };
}

/** A proxy without routes answers at once, as the real one does: it has no process to ask. */
function proxyOf(host: SimHost, process: SimProcess): EdgeProxy {
  const { edgeProxy, random, deps } = host;
  const isSlow = (method: string): boolean =>
    edgeProxy.served !== undefined && ['apply', 'busyTasks', 'takeTraffic'].includes(method);
  return inProcess<EdgeProxy>(edgeProxy, {
    process,
    before: (method, [desired]) => {
      if (method === 'apply') deps.events.emit('proxy', host, desired as EdgeDesired);
    },
    latencyMs: (method) => (isSlow(method) ? random.fraction() * proxyLatencyMs : undefined),
  });
}

function repositoriesOf(
  { deps, random }: SimHost,
  disk: Disk,
  { process, before }: Omit<Boundary, 'latencyMs'>,
): Repositories {
  return inProcess<Repositories>(deps.storage.on(disk), {
    process,
    before: (call, args) => before(`restic.${call}`, args),
    latencyMs: (method) => (method === 'version' ? undefined : random.fraction() * resticLatencyMs),
  });
}

/** Every container listens on the ports 80, 81 and 5432 of all its addresses. */
function kernelFileOf({ kernel }: SimHost, path: string): string {
  if (path.endsWith('/boot_id')) return kernel.sysctls.get('kernel.random.boot_id') ?? '';
  if (!/^\/proc\/\d+\/net\/tcp$/.test(path)) return '';
  const lines = ['0050', '0051', '1538'].map(
    (port) => `0: 00000000:${port} 00000000:0000 0A 0:0 0:0 0 0 0 1\n`,
  );
  return `sl local_address rem_address st\n${lines.join('')}`;
}

function gatewayOf({ kernel }: SimHost): SandboxState {
  return kernel.namespaces.get(gatewayNamespace)?.state ?? emptyState;
}

/** The host whose kernel has the address on the gateway network, if the tunnels lead there and back. */
function probedHost(from: SimHost, address: string): SimHost | undefined {
  const end = tunnelEndOf(gatewayOf(from), address);
  const to = from.deps.hosts().find((host) => host.address === end);
  if (to === undefined || from.hasLostTunnels || to.hasLostTunnels) return undefined;
  const { addresses, tunnels } = gatewayOf(to);
  const hasAddress = [...addresses.values()].some((each) => each.address === `${address}/32`);
  const hasWayBack = [...tunnels.values()].some((entry) => entry.address === from.address);
  return hasAddress && hasWayBack ? to : undefined;
}

/** The other host's kernel answers a probe, also without a daemon, if the link is open both ways. */
function probesOf(host: SimHost, process: SimProcess): OpenProbe {
  const { links } = host.deps.world;
  return (address, onAnswer) => {
    let isClosed = false;
    return {
      ask: () => {
        if (host.isTunnelBlocked) return;
        const [own, other] = [host.address, probedHost(host, address)?.address];
        if (other === undefined || links.isCut(own, other) || links.isCut(other, own)) return;
        const roundTripMs = links.delayMs(own, other) + links.delayMs(other, own);
        process.after(roundTripMs, () => isClosed || onAnswer());
      },
      close: () => {
        isClosed = true;
      },
    };
  };
}

function interfaceOf({ address }: SimHost): NetworkInterfaceInfo {
  const link = { mac: uplink.hardware, internal: false, netmask: '255.255.255.0' };
  return { ...link, address, family: 'IPv4', cidr: `${address}/${uplink.prefix}` };
}

function procNetOf({ address, deps }: SimHost, name: string): string {
  if (name === 'tcp') return deps.stacks.tcpTable(address);
  return name === 'protocols' ? 'SCTP 1\n' : '';
}

function receiverOf({ deps }: SimHost): AlertNetwork {
  return {
    call: async ({ body = '' }) => {
      deps.events.emit('alert', body);
      return { status: 200 };
    },
    mail: () => Promise.reject(new Error('a simulated host sends no mail')),
  };
}

/** Waits for the volumes of the copy as a client does. The job then passes or fails by chance. */
function drillRunnerOf(host: SimHost, { clock }: SimProcess): DrillRunner {
  return {
    run: async ({ stack }, signal) => {
      for (;;) {
        await sleep(clock, host.random.fraction() * drillStepMs, signal);
        const view = host.daemon?.manager?.store.view;
        const phase = view && stackCopies.get(view, stack)?.phase;
        if (phase === StackCopyPhase.RESTORING) continue;
        const passes = phase === StackCopyPhase.STARTING && host.random.integer(3) > 0;
        return { error: passes ? '' : 'it failed' };
      }
    },
  };
}

export function hostDeps(host: SimHost, process: SimProcess) {
  const { world, stacks, events } = host.deps;
  const before: Boundary['before'] = (what, args) => events.emit('effect', host, what, args);
  const disk = host.disk.memory.mount();
  return {
    clock: process.clock,
    random: world.fork(),
    disk,
    disks: host.disk.space,
    treeCopier: new ModelCopier(disk),
    repositories: repositoriesOf(host, disk, { process, before }),
    runtime: runtimeOf(host.runtime, host.random, { process, before }),
    kernel: kernelOf(host, { process, before }),
    edgeProxy: proxyOf(host, process),
    floating: host.floating,
    transport: stacks.transport(host.address, process),
    openProbe: probesOf(host, process),
    alertNetwork: receiverOf(host),
    drillRunner: drillRunnerOf(host, process),
    placeResolver: memoryResolver(host.names),
    runCommand: async () => ({ code: 0, stdout: '', stderr: '' }),
    startDetached: () => Promise.reject(new Error('a simulated host starts no programs')),
    hostname: () => host.name,
    networkInterfaces: () => ({ [uplink.name]: [interfaceOf(host)] }),
    readMachine: () => ({
      ...{ hostname: host.name, machine: 'x86_64', os: 'linux' },
      ...{ processors: 4, memoryBytes: 8 * 2 ** 30 },
    }),
    readProcNet: async (name: string) => procNetOf(host, name),
    readResolvConf: () => '',
    readKernelFile: (path: string) => kernelFileOf(host, path),
    readMark: async () => noMark,
  };
}
