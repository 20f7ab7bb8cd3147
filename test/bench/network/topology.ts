/**
 * Two nodes and an outside client on one kernel, each a network namespace. A veth pair connects the
 * nodes, another one connects the first node with the client. `downNow` deletes the namespaces with
 * everything in them.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runAny } from '#lib/process/testing/any-program';
import { sandboxName } from '#machine/network/names';

export const netnsDirectory = '/run/netns';
export const underlayMtu = 1500;
/**
 * Number of passes, because a killed agent's program may still create a namespace during the first.
 */
const sweepsMax = 3;

/** Addresses of the nodes, and of the first node towards the outside client. */
export const nodeAddresses = ['192.0.2.11', '192.0.2.12'] as const;
export const edgeAddress = '198.51.100.1';
const outsideAddress = '198.51.100.77';
const prefixLength = 24;
/** A larger port range, so that connections do not reuse ports with remaining conntrack entries. */
const clientPorts = '10240 65535';

export type HostName = 'node1' | 'node2' | 'outside';

async function must(program: string, args: readonly string[], input = ''): Promise<void> {
  const { code, stderr } = await runAny(program, args, input);
  if (code !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr.trim()}`);
}

export class Topology {
  readonly #prefix: string;

  /** `name` must be unique to the run. */
  constructor(name: string) {
    this.#prefix = `${name}-`;
  }

  netns(host: HostName): string {
    return `${this.#prefix}${host}`;
  }

  path(host: HostName): string {
    return join(netnsDirectory, this.netns(host));
  }

  /** Prefix of the namespaces that the agent of this node creates. */
  agentPrefix(host: HostName): string {
    return `${this.netns(host)}-`;
  }

  async up(): Promise<void> {
    for (const host of ['node1', 'node2', 'outside'] as const) {
      await must('ip', ['netns', 'add', this.netns(host)]);
      await this.#ip(host, ['link set lo up']);
      await this.openPorts(this.path(host));
    }
    await this.#cable('node1', 'eth0', nodeAddresses[0], 'node2', nodeAddresses[1]);
    await this.#cable('node1', 'eth1', edgeAddress, 'outside', outsideAddress);
  }

  /** Enlarges the range of client ports in this namespace. */
  async openPorts(path: string): Promise<void> {
    const script = `echo ${clientPorts} >/proc/sys/net/ipv4/ip_local_port_range`;
    await must('nsenter', [`--net=${path}`, 'sh', '-ec', script]);
  }

  /** Removes the limit of DNS queries per container, which is far below what a resolver answers. */
  async liftQueryLimit(host: HostName): Promise<void> {
    const path = join(netnsDirectory, sandboxName(this.agentPrefix(host)));
    await must('nsenter', [`--net=${path}`, 'nft', 'flush', 'table', 'ip', 'questions']);
  }

  /**
   * With `true`, packets between the nodes have the size of the MTU, as in a real network.
   * Otherwise the kernel sends segments of up to 64 KB.
   */
  async emulateWire(isWire: boolean): Promise<void> {
    const bundling = isWire ? 'off' : 'on';
    const settings = ['-K', 'eth0', 'tso', bundling, 'gso', bundling];
    for (const host of ['node1', 'node2'] as const) {
      await must('nsenter', [`--net=${this.path(host)}`, 'ethtool', ...settings]);
    }
  }

  /** Synchronous, so that a program can call it right before it exits. */
  downNow(): void {
    for (let sweep = 0; sweep < sweepsMax; sweep++) {
      const names = readdirSync(netnsDirectory).filter((name) => name.startsWith(this.#prefix));
      for (const name of names) spawnSync('ip', ['netns', 'delete', name], { stdio: 'inherit' });
    }
  }

  #ip(host: HostName, lines: readonly string[]): Promise<void> {
    return must('ip', ['-netns', this.netns(host), '-batch', '-'], `${lines.join('\n')}\n`);
  }

  async #cable(
    from: HostName,
    device: string,
    address: string,
    to: HostName,
    peer: string,
  ): Promise<void> {
    const other = this.netns(to);
    await this.#ip(from, [
      `link add ${device} mtu ${underlayMtu} type veth peer name eth0 netns ${other}`,
      `address add ${address}/${prefixLength} dev ${device}`,
      `link set ${device} up`,
    ]);
    await this.#ip(to, [
      `link set eth0 mtu ${underlayMtu}`,
      `address add ${peer}/${prefixLength} dev eth0`,
      'link set eth0 up',
    ]);
  }
}
