/** A lab with one real manager, and the simulated workers that join it. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { must } from '#lib/assert';
import { gatewayPool } from '#manager/allocator/limits';
import { Lab } from '../../e2e/support/lab.ts';
import { labScript, recordedPid } from '../../e2e/support/lab-folder.ts';
import { HttpClient } from '../http.ts';
import { bundleOf } from '../processes/bundle.ts';
import { Children } from '../processes/children.ts';
import { daemonFlags, Worker } from '../processes/worker.ts';
import { pause, until } from '../until.ts';
import type { AgentCounts, AgentMethods } from './agents-main.ts';

const lastCore = availableParallelism() - 1;
const host = 'm1';
const metricsAddress = '127.0.0.1:9323';
/** With all workers in one process, their heartbeats would wait for each other. */
const processes = 4;
/**
 * The manager's host takes this /16 as its own. A worker that dials one of its addresses also sends
 * from it, so that each has its own, as real nodes do.
 */
const workerPrefix = '10.78';

/** Real workers and clients have their own machines, so the leader's main thread gets a core. */
function keepOffFirstCore(pid: number): void {
  if (lastCore > 0) execFileSync('taskset', ['--all-tasks', '-pc', `1-${lastCore}`, String(pid)]);
}

export class LargeCluster {
  readonly #lab = new Lab();
  readonly #children = new Children();
  readonly #lagSocket = join(this.#children.directory, 'lag.sock');
  readonly #workers: Worker<AgentMethods>[] = [];
  readonly socket = this.#lab.socket(host);
  readonly api = new HttpClient(this.socket);

  async up(): Promise<void> {
    const probe = bundleOf(join(import.meta.dirname, 'lag-probe.ts'));
    // The lab builds the daemon only without SHOALD, so the first start is without the probe.
    await this.#lab.up('--managers', '1', '--workers', '0');
    await this.#lab.mustDocker(host, 'node', 'update', '--availability', 'drain', host);
    // With the second route, the kernel answers the manager's probes in place of the workers.
    for (const block of [`${workerPrefix}.0.0/16`, gatewayPool]) {
      await this.#lab.lab('exec', host, '--', 'ip', 'route', 'add', 'local', block, 'dev', 'lo');
    }
    Object.assign(this.#lab.environment, {
      SHOALD: `node ${daemonFlags.join(' ')} --import ${probe} dist/services/daemon/main.js`,
      SHOAL_LAG_SOCKET: this.#lagSocket,
      SHOALD_ARGS: `--metrics-addr ${metricsAddress}`,
    });
    await this.restartLeader();
    await this.#lab.leader(host);
  }

  async restartLeader(): Promise<void> {
    await this.#lab.lab('kill', host);
    await this.#lab.lab('start', host);
    const waiting = { what: 'the daemon runs', deadlineMs: 60_000, periodMs: 50 };
    await until(waiting, () => new HttpClient(this.#lagSocket).request('HEAD', '/ready'));
    for (const pid of [process.pid, this.leaderPid]) keepOffFirstCore(pid);
    execFileSync('taskset', ['-pc', '0', String(this.leaderPid)]);
  }

  /** As when its virtual machine is paused. */
  async stallLeader(durationMs: number): Promise<void> {
    process.kill(this.leaderPid, 'SIGSTOP');
    await pause(durationMs);
    process.kill(this.leaderPid, 'SIGCONT');
  }

  get leaderPid(): number {
    return must(recordedPid(this.#lab.path(host, 'shoald.proc')), 'the leader runs');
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
    return new HttpClient(this.#lagSocket).must('GET', '/');
  }

  async join(nodes: number): Promise<void> {
    const token = (await this.#lab.mustDocker(host, 'swarm', 'join-token', '-q', 'worker')).trim();
    const script = join(import.meta.dirname, 'agents-main.ts');
    const netns = `/proc/${this.leaderPid}/ns/net`;
    const joinFrom = async (first: number): Promise<void> => {
      const worker = new Worker<AgentMethods>(
        { title: 'workers', script, netns, isLoad: true },
        this.#children,
      );
      this.#workers.push(worker);
      for (let at = first; at < nodes; at += processes) {
        const address = `${workerPrefix}.${Math.floor(at / 250)}.${(at % 250) + 1}:2377`;
        await worker.call('join', `w${at + 1}`, address, token);
      }
    };
    await Promise.all(Array.from({ length: processes }, (_, first) => joinFrom(first)));
    await Promise.all(this.#workers.map((worker) => worker.call('start')));
  }

  async count(what: keyof AgentCounts): Promise<number> {
    const counts = await Promise.all(this.#workers.map((worker) => worker.call('count')));
    return counts.reduce((sum, each) => sum + each[what], 0);
  }

  async scrape(): Promise<string> {
    const url = `http://${metricsAddress}/metrics`;
    const { code, stdout, stderr } = await this.#lab.exec(
      host,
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

  /** The end of the leader's log, for a run that has failed. */
  get logTail(): string {
    const path = this.#lab.path(host, 'shoald.log');
    return existsSync(path) ? readFileSync(path, 'utf8').slice(-4_000) : '';
  }

  downNow(): void {
    this.#children.downNow();
    const env = { ...process.env, SHOAL_LAB: this.#lab.environment.SHOAL_LAB };
    spawnSync(labScript, ['down'], { env, stdio: ['ignore', 'ignore', 'inherit'] });
    rmSync(this.#lab.directory, { recursive: true, force: true });
  }
}
