/**
 * Up to three nodes and an outside client on one kernel. Each is a network namespace, connected by
 * a bridge in another namespace. The nodes share one set of network tables, which the test writes.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { systemClock } from '#lib/clock';
import { systemDisk } from '#lib/disk/system-disk';
import { nullLogger } from '#lib/log';
import type { RunCommand } from '#lib/process/command';
import { runCommand } from '#lib/process/command';
import { startDetached } from '#lib/process/detached';
import { anyProgram, runAny } from '#lib/process/testing/any-program';
import { systemRandom } from '#lib/random';
import { ContainerNetworks } from '#machine/network/container-networks';
import type { Kernel } from '#machine/network/kernel/kernel';
import { openKernel } from '#machine/network/kernel/open';
import type { OpenProbe } from '#machine/network/mesh/prober';
import type { ProbeDeps } from '#machine/network/probe/probe';
import type { WireguardKey } from '#machine/network/wireguard/key';
import type { NetworkTable } from '#proto/gen/shoal';

export const netnsDirectory = '/run/netns';
export const prefix = `sv${process.pid}`;
export const clientAddress = '192.0.2.77';
export const clientAddress6 = '2001:db8::77';
const bridge = `${prefix}-switch`;
export const client = `${prefix}-client`;

export async function must(program: string, args: readonly string[], input = ''): Promise<string> {
  const result = await runAny(program, args, input);
  assert.equal(result.code, 0, `${program} ${args.join(' ')}: ${result.stderr}`);
  return result.stdout;
}

/** Runs the agent's programs in the namespace of a fake node. */
export function runIn(netns: string): RunCommand {
  const path = `${netnsDirectory}/${netns}`;
  return (program, args, input) =>
    runCommand('nsenter', [`--net=${path}`, program, ...args], input);
}

export const realKernel: Kernel = openKernel(
  { netnsDirectory },
  { run: runCommand, clock: systemClock },
);

/** The kernel of a fake node, whose own namespace is `netns`. */
export function kernelIn(netns: string): Kernel {
  return {
    apply: (namespace, operations) => realKernel.apply(namespace ?? netns, operations),
    read: (namespace) => realKernel.read(namespace ?? netns),
    listNamespaces: (start) => realKernel.listNamespaces(start),
    namespaceId: (name) => realKernel.namespaceId(name),
    listTable: (namespace, table) => realKernel.listTable(namespace ?? netns, table),
    readSysctl: (namespace, key) => realKernel.readSysctl(namespace ?? netns, key),
    watch: (namespace, onEvent) => realKernel.watch(namespace ?? netns, onEvent),
    openSocket: (namespace, address) => realKernel.openSocket(namespace ?? netns, address),
  };
}

/** What the probe of a fake node uses. */
export function probeDepsIn(netns: string): ProbeDeps {
  return {
    kernel: kernelIn(netns),
    disk: systemDisk,
    runCommand: runIn(netns),
    readProcNet: async (name) =>
      (await runIn(netns)(anyProgram('cat'), [`/proc/net/${name}`], '')).stdout,
  };
}

export async function ipIn(netns: string, ...lines: readonly string[]): Promise<void> {
  await must('ip', ['-netns', netns, '-batch', '-'], `${lines.join('\n')}\n`);
}

/** The network tables that managers would stream to the nodes, set by the test. */
export class SharedTables {
  isConnected = true;
  readonly drained = new Set<string>();
  #tables: readonly NetworkTable[] = [];
  readonly #listeners = new Set<(networkIds: readonly string[]) => void>();

  set(tables: readonly NetworkTable[]): void {
    this.#tables = tables;
    this.notify();
  }

  notify(): void {
    const ids = this.#tables.map(({ networkId }) => networkId);
    for (const listener of [...this.#listeners]) listener(ids);
  }

  table(networkId: string): NetworkTable | undefined {
    return this.#tables.find((table) => table.networkId === networkId);
  }

  tables(): readonly NetworkTable[] {
    return this.#tables;
  }

  onChange(listener: (networkIds: readonly string[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  isDrained(taskId: string): boolean {
    return this.drained.has(taskId);
  }

  forgetDrained(taskId: string): void {
    this.drained.delete(taskId);
  }

  reportChanged(): void {}
}

export class Host {
  readonly number: number;
  readonly nodeId: string;
  readonly netns: string;
  readonly address: string;
  readonly address6: string;
  readonly prefix: string;
  /** With a key, the host encrypts with `wireguard-go`. */
  readonly key: WireguardKey | undefined;
  readonly #tables: SharedTables;
  readonly #openProbe: OpenProbe;
  readonly #hasEgressHook: boolean;
  /** One entry for each round that repaired the gateway network. */
  readonly repairs: unknown[] = [];
  networks: ContainerNetworks;

  constructor(
    number: number,
    tables: SharedTables,
    openProbe: OpenProbe,
    hasEgressHook = true,
    key?: WireguardKey,
  ) {
    this.key = key;
    this.number = number;
    this.nodeId = `node${number}`;
    this.netns = `${prefix}-h${number}`;
    this.address = `192.0.2.${10 + number}`;
    this.address6 = `2001:db8::${10 + number}`;
    this.prefix = `${prefix}h${number}-`;
    this.#tables = tables;
    this.#openProbe = openProbe;
    this.#hasEgressHook = hasEgressHook;
    this.networks = this.#make();
  }

  get run(): RunCommand {
    return runIn(this.netns);
  }

  /** The network namespace of a container on this host. */
  container(containerId: string): string {
    return `${this.prefix}c-${containerId.slice(0, 12)}`;
  }

  /** Replaces the network part of the agent, as a restart does. */
  async restart(): Promise<void> {
    await this.networks.stop();
    this.networks = this.#make();
    await this.networks.start();
  }

  #make(): ContainerNetworks {
    return new ContainerNetworks(
      {
        nodeId: this.nodeId,
        namespacePrefix: this.prefix,
        mtuBytes: 1500,
        netnsDirectory,
        hasConntrack: true,
        tunnelPort: 4789,
        hasEgressHook: this.#hasEgressHook,
        hasIpv6: true,
        encryption: {
          mode: this.key ? { kind: 'program' } : { kind: 'none', reason: 'the test gives it none' },
          key: this.key,
          link: `${prefix}w${this.number}`,
          underlayMtuBytes: 1500,
          pidFile: `/run/${this.prefix}wireguard.pid`,
        },
      },
      {
        run: this.run,
        // Without notifications, no repair comes before the check that a test asks for.
        kernel: { ...kernelIn(this.netns), watch: () => () => undefined },
        startDetached: (program, args) =>
          startDetached('nsenter', [`--net=${netnsDirectory}/${this.netns}`, program, ...args]),
        readProcNet: async (name) =>
          (await this.run(anyProgram('cat'), [`/proc/net/${name}`], '')).stdout,
        clock: systemClock,
        random: systemRandom,
        log: {
          ...nullLogger,
          warn: (message, fields) => {
            if (message === 'gateway network repaired') this.repairs.push(fields);
          },
        },
        tables: this.#tables,
        disk: systemDisk,
        openProbe: this.#openProbe,
      },
    );
  }
}

/** The bridge's end of the veth pair of a namespace. */
function portOf(netns: string): string {
  return `p${netns.slice(-6)}`;
}

/** Makes the bridge drop larger packets to the host, like a path with a small MTU. */
export async function narrowPath(host: Host, mtuBytes: number): Promise<void> {
  await ipIn(bridge, `link set ${portOf(host.netns)} mtu ${mtuBytes}`);
}

/** Connects the host to the bridge, or cuts it off. It keeps its addresses and routes. */
export async function setCable(host: Host, isPlugged: boolean): Promise<void> {
  await ipIn(bridge, `link set ${portOf(host.netns)} ${isPlugged ? 'master br0' : 'nomaster'}`);
}

async function plug(netns: string, address: string, address6: string): Promise<void> {
  const port = portOf(netns);
  await must('ip', ['netns', 'add', netns]);
  await ipIn(
    bridge,
    `link add ${port} type veth peer name eth0 netns ${netns}`,
    `link set ${port} master br0 up`,
  );
  await ipIn(
    netns,
    'link set lo up',
    'link set eth0 up',
    `address add ${address}/24 dev eth0`,
    `address add ${address6}/64 dev eth0 nodad`,
  );
}

export async function createHosts(hosts: readonly Host[]): Promise<void> {
  await must('ip', ['netns', 'add', bridge]);
  await must('nsenter', [
    `--net=${netnsDirectory}/${bridge}`,
    'sh',
    '-c',
    'for f in /proc/sys/net/bridge/bridge-nf-call-*; do [ -e "$f" ] && echo 0 >"$f"; done; true',
  ]);
  await ipIn(bridge, 'link add br0 type bridge', 'link set br0 up');
  for (const host of hosts) await plug(host.netns, host.address, host.address6);
  await plug(client, clientAddress, clientAddress6);
  // A route to the containers' own addresses, which the nodes must not accept.
  await ipIn(client, `route add default via ${hosts[0]?.address}`);
}

export async function removeHosts(): Promise<void> {
  const names = (await must('ip', ['netns', 'list'])).split('\n').map((line) => line.split(' ')[0]);
  for (const name of names) {
    // The PID of another test may begin with the same digits.
    if (name?.match(/^sv\d+/)?.[0] === prefix) await must('ip', ['netns', 'delete', name]);
  }
}

export interface Service {
  readonly stop: () => Promise<void>;
}

/**
 * Starts a TCP and UDP server that answers with its name and the client's address. It keeps a
 * connection open for clients that send `hold`.
 */
export function serve(netns: string, name: string, port: number): Promise<Service> {
  const program = `
    const tell = (address) => '${name} ' + address.replace('::ffff:', '');
    const udp = require('dgram').createSocket('udp6');
    udp.on('message', (m, from) => udp.send(tell(from.address), from.port, from.address));
    require('net').createServer((s) => {
      s.on('error', () => {});
      s.write(tell(s.remoteAddress) + '\\n');
      s.on('data', (d) => String(d).includes('hold') ? s.write('still ${name}\\n') : s.end());
    }).listen(${port}, '::', () => udp.bind(${port}, () => console.log('up')));`;
  const child = spawn('nsenter', [`--net=${netnsDirectory}/${netns}`, 'node', '-e', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', () => reject(new Error(`the server ${name} did not start`)));
    child.stdout.once('data', () =>
      resolve({
        stop: () =>
          new Promise((stopped) => {
            child.once('close', () => stopped());
            child.kill('SIGKILL');
          }),
      }),
    );
  });
}

/** The server's answers to `count` new connections, or error codes. */
export async function ask(
  netns: string,
  address: string,
  port: number,
  count = 1,
): Promise<string[]> {
  const program = `
    const ask = () => new Promise((done) => {
      const s = require('net').connect({ host: '${address}', port: ${port} });
      s.setTimeout(3000, () => { done('timeout'); s.destroy(); });
      s.on('data', (d) => { done(String(d).trim()); s.end('bye'); });
      s.on('error', (e) => done(e.code));
    });
    (async () => { const all = []; for (let i = 0; i < ${count}; i++) all.push(await ask());
      console.log(JSON.stringify(all)); process.exit(); })();`;
  const path = `--net=${netnsDirectory}/${netns}`;
  return JSON.parse(await must('nsenter', [path, 'node', '-e', program])) as string[];
}

/** A random port could continue an earlier flow, which does not pass the balancer again. */
let unusedPort = 20_000;

/** Like `ask`, with one UDP datagram from each of `count` consecutive source ports. */
export async function askUdp(
  netns: string,
  address: string,
  port: number,
  count = 1,
  firstSourcePort = unusedPort,
): Promise<string[]> {
  unusedPort += count;
  const program = `
    let sourcePort = ${firstSourcePort};
    const ask = () => new Promise((done) => {
      const s = require('dgram').createSocket('${address.includes(':') ? 'udp6' : 'udp4'}');
      const timer = setTimeout(() => { done('timeout'); s.close(); }, 3000);
      s.on('message', (m) => { clearTimeout(timer); done(String(m)); s.close(); });
      s.on('error', (e) => { clearTimeout(timer); done(e.code); s.close(); });
      s.bind(sourcePort++, () => s.connect(${port}, '${address}', () => s.send('x')));
    });
    (async () => { const all = []; for (let i = 0; i < ${count}; i++) all.push(await ask());
      console.log(JSON.stringify(all)); })();`;
  const path = `--net=${netnsDirectory}/${netns}`;
  return JSON.parse(await must('nsenter', [path, 'node', '-e', program])) as string[];
}
