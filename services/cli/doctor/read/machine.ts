/** Reads the facts about this machine that need no daemon. Changes nothing. */

import { existsSync } from 'node:fs';
import { readFile, statfs } from 'node:fs/promises';
import { hostname, networkInterfaces } from 'node:os';
import { dirname } from 'node:path';
import { systemClock } from '#lib/clock';
import { systemDisk } from '#lib/disk/system-disk';
import { readProcNet } from '#lib/linux/kernel-files';
import {
  commandOptions,
  commandRunner,
  neverRejecting,
  type RunCommand,
} from '#lib/process/command';
import { findPackageManager } from '#lib/process/install';
import { requiredPrograms } from '#lib/process/programs';
import { missingPrograms } from '#lib/program-finder';
import { probeNode } from '#machine/containerd/probe';
import { maskPassword } from '#machine/images/registry-client/transport/proxy';
import { hostNetworksOf } from '#machine/network/addresses/host-networks';
import { readFirewalls } from '#machine/network/firewall/firewall';
import { isOuterLink } from '#machine/network/firewall/ports';
import type { Snapshot } from '#machine/network/kernel/objects';
import { openKernel } from '#machine/network/kernel/open';
import { hostLink } from '#machine/network/names';
import { probeNetwork } from '#machine/network/probe/probe';
import { parseResolvConf } from '#machine/network/resolver/resolv-conf';
import { findWrongSysctls, nodeSysctls } from '#machine/network/sandbox/sysctls';
import type { IpFamily } from '#machine/network/types';
import { wireguardLink } from '#machine/network/wireguard/numbers';
import { describeTakenPort } from '#machine/network/wireguard/taken-port';
import { messagesOf, probeTimeouts } from '#model/reasons/lacks';
import { netnsDirectory, takeoverFilePath } from '#services/shared/host/paths';
import { copyPrograms, type Disk, type Entrance, type Link, type Machine } from '../types.ts';
import { readBuilder } from './builder.ts';
import { readEdge } from './edge.ts';
import { parseListeners } from './listeners.ts';
import { type Reach, reach } from './reach.ts';
import { readSysctlFiles } from './sysctl-files.ts';
import { type Traces, tracesOf } from './traces.ts';
import { readTunnelPeers } from './tunnel-peers.ts';

const dockerPidFile = '/run/docker.pid';

/** The network programs are in sbin, which `su` does not put on the PATH. */
function searchPathOf({ PATH = '' }: Readonly<Record<string, string | undefined>>): string {
  return `${PATH}:/usr/sbin:/sbin`;
}

async function readLinks(): Promise<readonly Link[]> {
  const usable = Object.entries(networkInterfaces()).flatMap(([name, infos]) => {
    const addresses = (infos ?? [])
      .map(({ address }) => address)
      .filter((address) => !/^(?:fe80:|169\.254\.)/.test(address));
    const isOuter = isOuterLink(name) && addresses.length > 0;
    return isOuter ? [{ name, addresses }] : [];
  });
  return Promise.all(
    usable.map(async (link) => ({
      ...link,
      mtuBytes: Number(await readFile(`/sys/class/net/${link.name}/mtu`, 'utf8')),
    })),
  );
}

/** The directory does not exist before the first start of the daemon: looks at its parent then. */
async function readDisk(directory: string): Promise<Disk> {
  let path = directory;
  while (!existsSync(path)) path = dirname(path);
  const { type, bsize, blocks, bavail, files, ffree } = await statfs(path);
  const sizes = { totalBytes: blocks * bsize, freeBytes: bavail * bsize };
  return { path, type, ...sizes, totalFiles: files, freeFiles: ffree };
}

async function isTimeSynchronized(run: RunCommand): Promise<boolean | undefined> {
  const args = ['show', '--property=NTPSynchronized', '--value'];
  const { code, stdout } = await run('timedatectl', args, '');
  const answer = stdout.trim();
  return code === 0 && answer !== '' ? answer === 'yes' : undefined;
}

async function isDockerRunning(): Promise<boolean> {
  const pid = (await systemDisk.read(dockerPidFile))?.toString().trim() ?? '';
  return /^\d+$/.test(pid) && existsSync(`/proc/${pid}`);
}

const textOf = async (path: string): Promise<string> =>
  (await systemDisk.read(path))?.toString() ?? '';

async function readForwarded(): Promise<readonly IpFamily[]> {
  const families: IpFamily[] = [];
  if ((await textOf('/proc/sys/net/ipv4/ip_forward')).trim() === '1') families.push('ip');
  if ((await textOf('/proc/sys/net/ipv6/conf/all/forwarding')).trim() === '1') families.push('ip6');
  return families;
}

function meshAddressesOf({ addresses, routes }: Snapshot): string[] {
  const isInMesh = ({ device }: { device?: string | undefined }) => device === wireguardLink;
  const all = [
    ...addresses.filter(isInMesh).map(({ address }) => address.replace('/32', '')),
    ...routes.filter(isInMesh).map(({ destination }) => destination),
  ];
  return [...new Set(all)];
}

export async function readEntrance(run: RunCommand): Promise<Entrance> {
  const { tables, problems } = await readFirewalls(run, readProcNet);
  const [tcp = '', tcp6 = '', udp = '', udp6 = ''] = await Promise.all(
    ['tcp', 'tcp6', 'udp', 'udp6'].map((name) => textOf(`/proc/net/${name}`)),
  );
  const hasMesh = existsSync(`/sys/class/net/${wireguardLink}`);
  return {
    firewallTables: tables,
    firewallProblems: messagesOf(problems),
    links: await readLinks(),
    listeners: [
      ...[tcp, tcp6].flatMap((text) => parseListeners(text, 'tcp')),
      ...[udp, udp6].flatMap((text) => parseListeners(text, 'udp')),
    ],
    takenWireguardPort: hasMesh ? undefined : await describeTakenPort({ readProcNet, run }),
    packageManager: findPackageManager(),
    isDockerRunning: await isDockerRunning(),
  };
}

/** `dataRoot` is the daemon's directory. */
export async function readMachine(
  dataRoot: string,
  environment: Readonly<Record<string, string | undefined>>,
  run: RunCommand,
): Promise<Machine> {
  const names = { namespacePrefix: `doctor${process.pid}-` };
  const kernel = openKernel({ netnsDirectory }, { run });
  // The daemon loads the AppArmor profile; looking must not change the machine.
  const keepProfile = async (): Promise<void> => {};
  const [node, network, entrance] = await Promise.all([
    probeNode(process.arch, '/', keepProfile),
    probeNetwork(names, { kernel, disk: systemDisk, runCommand: run, readProcNet }),
    readEntrance(run),
  ]);
  const { HTTPS_PROXY, https_proxy } = environment;
  const resolvConf = await textOf('/etc/resolv.conf');
  const host = await kernel.read(undefined).catch(() => undefined);
  const hasNetworks = host?.links.some(({ name }) => name === hostLink) === true;
  const sysctls = hasNetworks ? nodeSysctls(network.hasIpv6) : {};
  return {
    ...entrance,
    isInTakeover: existsSync(takeoverFilePath(dataRoot)),
    ...(await readTunnelPeers(run)),
    missingPrograms: await missingPrograms(requiredPrograms, searchPathOf(environment)),
    missingCopyPrograms: await missingPrograms(copyPrograms, searchPathOf(environment)),
    controllers: node.info.controllers,
    hasSeccomp: node.info.hasSeccomp,
    forwarded: await readForwarded(),
    wrongSysctls: await findWrongSysctls(kernel, undefined, sysctls),
    sysctlFiles: await readSysctlFiles(),
    meshAddresses: host && meshAddressesOf(host),
    networkLacks: [...network.lacks, ...probeTimeouts(network.unanswered)],
    disk: await readDisk(dataRoot),
    isTimeSynchronized: await isTimeSynchronized(run),
    resolvConf,
    addresses: host && {
      own: hostNetworksOf(host, parseResolvConf(resolvConf).nameservers),
      routed: host.routes.filter(({ device }) => device === hostLink).map((one) => one.destination),
    },
    builder: await readBuilder(run),
    edge: await readEdge(run, systemClock),
    shellProxy: maskPassword(HTTPS_PROXY || https_proxy || ''),
  };
}

/** What the command line knows of the machine that it runs on. */
export interface MachineReader {
  hostname(): string;
  /** Only root may read the firewall and test the kernel. */
  isRoot(): boolean;
  readAll(dataRoot: string): Promise<Machine>;
  readEntrance(): Promise<Entrance>;
  readonly reach: Reach;
  readonly traces: Traces;
}

/** Never rejects: a program that cannot be run is a failed result. */
function localRunner(): RunCommand {
  const env = { ...process.env, PATH: searchPathOf(process.env) };
  // A ruleset may have long lists of blocked addresses.
  const own = { env, isEnglish: true, outputBytesMax: 64 * 1024 * 1024 };
  return neverRejecting(commandRunner({ ...commandOptions, ...own, lifetime: 'unbound' }));
}

export const localMachine: MachineReader = {
  hostname,
  isRoot: () => process.getuid?.() === 0,
  readAll: (dataRoot) => readMachine(dataRoot, process.env, localRunner()),
  readEntrance: () => readEntrance(localRunner()),
  reach,
  traces: tracesOf((...call) => localRunner()(...call)),
};
