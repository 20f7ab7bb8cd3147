/** A lab with three real managers, and the simulated workers that join them. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { must } from '#lib/assert';
import { defaultGatewayRange } from '#model/network/gateway-range';
import type { NodeJson } from '#services/shared/api-types/cluster';
import { Lab } from '../../e2e/support/lab.ts';
import { labScript, recordedPid } from '../../e2e/support/lab-folder.ts';
import { HttpClient } from '../http.ts';
import { bundleOf } from '../processes/bundle.ts';
import { Children } from '../processes/children.ts';
import { cpuMs, largestMB } from '../processes/process-usage.ts';
import { daemonFlags, Worker } from '../processes/worker.ts';
import { until } from '../until.ts';
import { blockOf, routeOf, workerBlock } from './addresses.ts';
import type { AgentCounts, AgentMethods } from './agents-main.ts';

const lastCore = availableParallelism() - 1;
const hosts = ['m1', 'm2', 'm3'];
const managerPort = 2377;
const metricsAddress = '127.0.0.1:9323';
/** With all workers in one process, their heartbeats would wait for each other. */
const processes = 4;

/** Sets the cores of all threads of a process. */
function keepOnCores(first: number, pid: number): void {
  const cores = `${Math.min(first, lastCore)}-${lastCore}`;
  execFileSync('taskset', ['--all-tasks', '-pc', cores, String(pid)]);
}

type Use = Readonly<Record<'heapMB' | 'privateMB' | 'cpuMs', number>>;

export class LargeCluster {
  readonly #lab = new Lab();
  readonly #children = new Children();
  readonly #workers: Worker<AgentMethods>[] = [];
  /** The IP address of each manager's host. */
  readonly #addresses = new Map<string, string>();
  #leader = 'm1';
  /** The manager that was killed or frozen last. */
  #lost: string | undefined;

  get socket(): string {
    return this.#lab.socket(this.#leader);
  }

  get api(): HttpClient {
    return new HttpClient(this.socket);
  }

  async up(): Promise<void> {
    const probe = bundleOf(join(import.meta.dirname, 'lag-probe.ts'));
    // The lab builds the daemon only without SHOALD, so the first start is without the probe.
    await this.#lab.up('--managers', String(hosts.length), '--workers', '0');
    Object.assign(this.#lab.environment, {
      SHOALD: `node ${daemonFlags.join(' ')} --import ${probe} dist/services/daemon/main.js`,
      SHOAL_LAG_SOCKETS: this.#children.directory,
      SHOALD_ARGS: `--metrics-addr ${metricsAddress}`,
    });
    for (const { host, address } of await this.#lab.status()) {
      this.#addresses.set(host, address);
      await this.#lab.mustDocker(host, 'node', 'update', '--availability', 'drain', host);
      // With the second route, the kernel answers the manager's probes in place of the workers.
      for (const block of [blockOf(address), defaultGatewayRange]) {
        await this.#lab.exec(host, 'ip', 'route', 'add', 'local', block, 'dev', 'lo');
      }
    }
    for (const host of hosts) {
      await this.#lab.lab('kill', host);
      await this.#start(host);
    }
    await this.findLeader();
  }

  async #start(host: string): Promise<void> {
    await this.#lab.lab('start', host);
    const waiting = { what: 'the daemon runs', deadlineMs: 60_000, periodMs: 50 };
    await until(waiting, () => this.#probeOf(host).request('HEAD', '/ready'));
  }

  #probeOf(host: string): HttpClient {
    return new HttpClient(join(this.#children.directory, `${host}.sock`));
  }

  #pidOf(host: string): number {
    return must(recordedPid(this.#lab.path(host, 'shoald.proc')), `the daemon of ${host} runs`);
  }

  get #present(): string[] {
    return hosts.filter((host) => host !== this.#lost);
  }

  get #pids(): number[] {
    const managers = this.#present.map((host) => this.#pidOf(host));
    return [...managers, ...this.#workers.map(({ pid }) => pid)];
  }

  /** Real nodes and clients have their own machines, so the leader's main thread gets a core. */
  async findLeader(): Promise<void> {
    const api = new HttpClient(this.#lab.socket(must(this.#present[0], 'a manager runs')));
    const waiting = { what: 'a manager leads', deadlineMs: 60_000, periodMs: 50 };
    this.#leader = await until(waiting, async () => {
      const filters = encodeURIComponent(JSON.stringify({ role: ['manager'] }));
      const nodes = await api.must<NodeJson[]>('GET', `/nodes?filters=${filters}`);
      const leader = nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader)?.ManagerStatus?.Addr;
      return this.#present.find((host) => this.#managerAt(host) === leader);
    });
    for (const pid of [process.pid, ...this.#pids]) keepOnCores(1, pid);
    execFileSync('taskset', ['-pc', '0', String(this.leaderPid)]);
  }

  #managerAt(host: string): string {
    return `${this.#addresses.get(host)}:${managerPort}`;
  }

  /** With SIGSTOP, as when its virtual machine is paused: no connection is closed. */
  async loseLeader(signal: 'SIGKILL' | 'SIGSTOP'): Promise<void> {
    await this.findLeader();
    // Until the next leader is known, the kernel shares the cores.
    for (const pid of this.#pids) keepOnCores(0, pid);
    await Promise.all(hosts.map((host) => this.#probeOf(host).must('GET', '/')));
    process.kill(this.leaderPid, signal);
    this.#lost = this.#leader;
  }

  /** Starts the lost manager again, as a follower. */
  async restoreManager(): Promise<void> {
    const host = must(this.#lost, 'a manager was lost');
    await this.#lab.lab('kill', host);
    await this.#start(host);
    await this.#lab.leader(host);
    this.#lost = undefined;
  }

  /** The processor time of each manager that is not lost, by host, and of all simulated workers. */
  cpuTimesMs(): Readonly<Record<string, number>> {
    const managers = this.#present.map((host) => [host, cpuMs([this.#pidOf(host)])]);
    return { ...Object.fromEntries(managers), workers: cpuMs(this.#workers.map(({ pid }) => pid)) };
  }

  get leader(): string {
    return this.#leader;
  }

  /** The version of each worker's object, by id. */
  async workerVersions(): Promise<Map<string, number>> {
    const nodes = await this.api.must<NodeJson[]>('GET', '/nodes');
    const workers = nodes.filter(({ ManagerStatus }) => ManagerStatus === undefined);
    return new Map(workers.map(({ ID, Version }) => [ID, Number(Version.Index)]));
  }

  get leaderPid(): number {
    return this.#pidOf(this.#leader);
  }

  /** The most resident memory that the leader's process has had. */
  get peakMB(): number {
    const status = readFileSync(`/proc/${this.leaderPid}/status`, 'latin1');
    return (Number(/^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1]) * 1_024) / 1e6;
  }

  /** How long the leader's main thread has waited for a processor. That time counts as lag too. */
  get waitedMs(): number {
    return Number(readFileSync(`/proc/${this.leaderPid}/schedstat`, 'latin1').split(' ')[1]) / 1e6;
  }

  /** The samples since the previous call. */
  takeLagsMs(): Promise<number[]> {
    return this.#probeOf(this.#leader).must('GET', '/');
  }

  /** Collects the garbage, after it has read the private memory. */
  async useOf(role: 'leader' | 'follower'): Promise<Use> {
    const hasRole = (host: string): boolean => (host === this.#leader) === (role === 'leader');
    const host = must(this.#present.find(hasRole), `a manager is the ${role}`);
    const pids = [this.#pidOf(host)];
    const use = { privateMB: largestMB(pids, 'RssAnon'), cpuMs: cpuMs(pids) };
    const heapBytes = await this.#probeOf(host).must<number>('GET', '/heap');
    return { ...use, heapMB: heapBytes / 1e6 };
  }

  async join(nodes: number): Promise<void> {
    const token = await this.#lab.mustDocker(this.#leader, 'swarm', 'join-token', '-q', 'worker');
    const script = join(import.meta.dirname, 'agents-main.ts');
    const netns = `/proc/${recordedPid(this.#lab.path('switch', 'init.proc'))}/ns/net`;
    const routes = [...this.#addresses.values()].flatMap((manager) =>
      Array.from({ length: nodes }, (_, worker) => routeOf(worker, manager)),
    );
    const input = [`route add local ${workerBlock} dev lo`, ...routes, ''].join('\n');
    execFileSync('nsenter', [`--net=${netns}`, 'ip', '-batch', '-'], { input });
    const joinFrom = async (first: number): Promise<void> => {
      const worker = new Worker<AgentMethods>({ title: 'workers', script, netns }, this.#children);
      this.#workers.push(worker);
      for (let at = first; at < nodes; at += processes) {
        await worker.call('join', at, this.#managerAt(this.#leader), token.trim());
      }
    };
    await Promise.all(Array.from({ length: processes }, (_, first) => joinFrom(first)));
    await Promise.all(this.#workers.map((worker) => worker.call('start')));
  }

  async count(what: keyof AgentCounts): Promise<number> {
    const except = this.#lost === undefined ? '' : this.#managerAt(this.#lost);
    const counts = await Promise.all(this.#workers.map((worker) => worker.call('count', except)));
    return counts.reduce((sum, each) => sum + each[what], 0);
  }

  async scrape(): Promise<string> {
    const url = `http://${metricsAddress}/metrics`;
    const { code, stdout, stderr } = await this.#lab.exec(
      this.#leader,
      'curl',
      '-fsS',
      '--noproxy',
      '*',
      '--compressed',
      url,
    );
    if (code !== 0) throw new Error(`${url}: ${stderr}`);
    return stdout;
  }

  /** Counts how often a leader has declared a worker down. */
  async workersDown(): Promise<number> {
    const workerIds = await this.workerVersions();
    return hosts
      .flatMap((host) => readFileSync(this.#lab.path(host, 'shoald.log'), 'utf8').split('\n'))
      .filter((line) => line.includes('"msg":"node is down"'))
      .filter((line) => workerIds.has(JSON.parse(line).nodeId)).length;
  }

  /** The end of the leader's log, for a run that has failed. */
  get logTail(): string {
    const path = this.#lab.path(this.#leader, 'shoald.log');
    return existsSync(path) ? readFileSync(path, 'utf8').slice(-4_000) : '';
  }

  downNow(): void {
    this.#children.downNow();
    const env = { ...process.env, SHOAL_LAB: this.#lab.environment.SHOAL_LAB };
    spawnSync(labScript, ['down'], { env, stdio: ['ignore', 'ignore', 'inherit'] });
    rmSync(this.#lab.directory, { recursive: true, force: true });
  }
}
