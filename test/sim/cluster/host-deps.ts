/** What a simulated host gives to its daemon in place of Linux. */
import type { NetworkInterfaceInfo } from 'node:os';
import type { Kernel } from '#machine/network/kernel/kernel';
import type { OpenProbe } from '#machine/network/mesh/prober';
import { memoryResolver } from '#machine/network/resolver/testing/memory-resolver';
import type { SimProcess } from '../world/process.ts';
import type { SimHost } from './host.ts';
import { runtimeOf } from './host-runtime.ts';
import { type Boundary, inProcess } from './in-process.ts';

const kernelLatencyMs = 4;

function kernelOf(host: SimHost, { process, before }: Omit<Boundary, 'latencyMs'>): Kernel {
  return inProcess<Kernel>(host.kernel, {
    process,
    before: (call, args) => before(`kernel.${call}`, args),
    latencyMs: (call) =>
      call === 'watch' || call === 'openSocket'
        ? undefined
        : host.random.fraction() * kernelLatencyMs,
  });
}

/** The other machine's kernel answers a probe if the link is open in both directions. */
function probesOf({ address: own, deps }: SimHost, process: SimProcess): OpenProbe {
  const { links } = deps.world;
  return (address, onAnswer) => {
    let isClosed = false;
    return {
      ask: () => {
        if (links.isCut(own, address) || links.isCut(address, own)) return;
        const roundTripMs = links.delayMs(own, address) + links.delayMs(address, own);
        process.after(roundTripMs, () => isClosed || onAnswer());
      },
      close: () => {
        isClosed = true;
      },
    };
  };
}

function interfaceOf({ address }: SimHost): NetworkInterfaceInfo {
  const link = { mac: '02:00:00:00:00:01', internal: false, netmask: '255.255.255.0' };
  return { ...link, address, family: 'IPv4', cidr: `${address}/24` };
}

export function hostDeps(host: SimHost, process: SimProcess) {
  const { world, stacks, events } = host.deps;
  const before: Boundary['before'] = (what, args) => events.emit('effect', host, what, args);
  return {
    clock: process.clock,
    random: world.fork(),
    disk: host.disk.memory.mount(),
    disks: host.disk.space,
    runtime: runtimeOf(host.runtime, host.random, { process, before }),
    kernel: kernelOf(host, { process, before }),
    transport: stacks.transport(host.address, process),
    openProbe: probesOf(host, process),
    placeResolver: memoryResolver(host.names),
    runCommand: async () => ({ code: 0, stdout: '', stderr: '' }),
    startDetached: () => Promise.reject(new Error('a simulated host starts no programs')),
    hostname: () => host.name,
    networkInterfaces: () => ({ eth0: [interfaceOf(host)] }),
    readMachine: () => ({
      ...{ hostname: host.name, machine: 'x86_64', os: 'linux' },
      ...{ processors: 4, memoryBytes: 8 * 2 ** 30 },
    }),
    readProcNet: async (name: string) => (name === 'tcp' ? stacks.tcpTable(host.address) : ''),
    readResolvConf: () => '',
    readKernelFile: () => '',
  };
}
