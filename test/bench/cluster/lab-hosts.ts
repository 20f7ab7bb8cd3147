/**
 * The hosts of a lab of infra/lab and their daemons. The environment selects the daemon, so that
 * all measured systems run with the same namespaces, links, cgroups and weights.
 */
import { type ChildProcess, type StdioOptions, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mustRun } from '../../e2e/support/command.ts';
import type { Build } from '../../measure/options.ts';
import type { MemoryField } from '../processes/process-usage.ts';
import { cpuMsOf, daemonBytes, labCpuFolder, privateBytesOf } from './accounting.ts';
import type { Hosts } from './cluster.ts';
import { Connector } from './connector.ts';

const downMs = 60_000;
const commandMs = 180_000;

interface HostStatus {
  readonly host: string;
  readonly pid: number | null;
}

export abstract class LabHosts implements Hosts {
  readonly title: string;
  readonly managers: readonly string[] = ['m1', 'm2', 'm3'];
  readonly workers: readonly string[] = ['w1', 'w2'];
  /** Short, because the path of a unix socket may have at most 107 bytes. */
  protected readonly directory = mkdtempSync(join(tmpdir(), 'sbench-'));
  readonly labDirectory = join(this.directory, 'lab');
  readonly #script: string;
  readonly #environment: NodeJS.ProcessEnv;
  #cpuFolder = '';
  #connector: Connector | undefined;

  /** Uses the lab of that build, which knows how to start its daemon. */
  constructor({ title, root }: Build, environment: NodeJS.ProcessEnv) {
    this.title = title;
    this.#script = join(root, 'infra', 'lab', 'lab');
    this.#environment = { ...environment, SHOAL_LAB: this.labDirectory };
  }

  async up(): Promise<void> {
    this.#connector = undefined;
    await this.startDaemons();
    this.#cpuFolder = labCpuFolder(await this.pid('m1'));
  }

  /** Replaces the lab by a new one with a daemon on each host. */
  protected abstract startDaemons(): Promise<void>;

  downNow(): void {
    const env = { ...process.env, ...this.#environment };
    // In a session of its own, the command does not get a second Ctrl-C.
    const { status } = spawnSync('setsid', ['--wait', this.#script, 'down'], {
      env,
      timeout: downMs,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    if (status === 0) rmSync(this.directory, { recursive: true, force: true });
  }

  /**
   * Kills the daemon directly, not through the lab script, because the measured time starts here.
   */
  async kill(host: string): Promise<void> {
    process.kill(await this.pid(host), 'SIGKILL');
  }

  start(host: string): Promise<void> {
    return this.lab(['start', host]);
  }

  partition(host: string): Promise<void> {
    return this.lab(['partition', host]);
  }

  heal(): Promise<void> {
    return this.lab(['heal']);
  }

  async cpuMs(): Promise<number> {
    return cpuMsOf(this.#cpuFolder);
  }

  systemCpuMs(host: string): number {
    return cpuMsOf(join(this.#cpuFolder, host, 'system'));
  }

  systemPrivateBytes(host: string): number {
    return privateBytesOf(join(this.#cpuFolder, host, 'system'));
  }

  async memoryBytes(host: string, field?: MemoryField): Promise<number> {
    return daemonBytes(await this.pid(host), field);
  }

  exec(host: string, command: readonly string[]): Promise<string> {
    const options = { env: this.#environment, timeoutMs: commandMs };
    return mustRun(this.#script, ['exec', host, '--', ...command], options);
  }

  connect(host: string, port: number): Promise<Socket> {
    this.#connector ??= new Connector((command) =>
      this.spawnOn('switch', command, ['ignore', 'inherit', 'inherit', 'ipc']),
    );
    return this.#connector.connect(host, port);
  }

  protected async lab(args: readonly string[], environment: NodeJS.ProcessEnv = {}): Promise<void> {
    const env = { ...this.#environment, ...environment };
    await mustRun(this.#script, args, { env, timeoutMs: commandMs });
  }

  protected spawnOn(host: string, command: readonly string[], stdio: StdioOptions): ChildProcess {
    const env = { ...process.env, ...this.#environment };
    return spawn(this.#script, ['exec', host, '--', ...command], { env, stdio });
  }

  protected async pid(host: string): Promise<number> {
    const text = await mustRun(this.#script, ['status', '--json'], { env: this.#environment });
    const hosts: readonly HostStatus[] = JSON.parse(text);
    const pid = hosts.find((status) => status.host === host)?.pid;
    if (typeof pid !== 'number') throw new Error(`${this.title}: no daemon runs on ${host}`);
    return pid;
  }
}
