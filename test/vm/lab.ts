/** The lab of virtual machines, with the methods of the lab of namespaces and longer deadlines. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { type CommandResult, mustRun, run } from '../e2e/support/command.ts';
import { Lab, type TaskJson } from '../e2e/support/lab.ts';
import { waitFor } from '../e2e/support/wait.ts';

export const root = join(import.meta.dirname, '..', '..');
export const hosts = ['m1', 'w1'] as const;
/** The guests of the suite `availability`. */
export const managers = ['m1', 'm2', 'm3'] as const;
export type Host = (typeof hosts)[number];
export const addresses: Readonly<Record<Host, string>> = { m1: '10.77.0.11', w1: '10.77.0.21' };

const script = join(root, 'infra', 'lab', 'vm');
/** An emulated guest is 10 to 50 times slower than its machine, which may be busy. */
const stepMs = 20 * 60_000;
/** The first `up` also builds the image. */
export const buildMs = 30 * 60_000;
/** One command reboots all guests. */
const commandMs = 60 * 60_000;
/** Each probe takes processor time from what it waits for. */
const pollMs = 2_000;

export class VmLab extends Lab {
  /** Slows the clocks of emulated guests, which would otherwise miss heartbeats and timeouts. */
  override up(...args: readonly string[]): Promise<void> {
    return super.up('--slow-clocks', '6', ...args);
  }

  override lab(...args: readonly string[]): Promise<string> {
    return mustRun(script, args, { env: this.environment, timeoutMs: buildMs });
  }

  override exec(host: string, ...command: readonly string[]): Promise<CommandResult> {
    const options = { env: this.environment, timeoutMs: stepMs };
    return run(script, ['exec', host, '--', ...command], options);
  }

  override docker(host: string, ...args: readonly string[]): Promise<CommandResult> {
    return run('docker', ['-H', `unix://${this.socket(host)}`, ...args], { timeoutMs: stepMs });
  }

  override async mustDocker(host: string, ...args: readonly string[]): Promise<string> {
    return outputOf(`${host}: docker ${args.join(' ')}`, await this.docker(host, ...args));
  }

  /** Runs a shell script on a host. Returns its output, or throws if a command fails. */
  async sh(host: string, text: string): Promise<string> {
    return outputOf(`${host}: ${text}`, await this.exec(host, 'sh', '-ec', text));
  }

  /** The key with which root logs in to the guests. */
  get sshKey(): string {
    return this.path('image', 'key');
  }

  /** Runs this checkout's `shoal` against m1. It runs on the switch, from where ssh reaches the guests. */
  async cli(line: string, ...args: readonly string[]): Promise<string> {
    const shoal = ['node', join(root, 'dist', 'services', 'cli', 'main.js')];
    const words = [...shoal, '-H', `unix://${this.socket('m1')}`, ...line.split(' '), ...args];
    const options = { env: this.environment, timeoutMs: commandMs };
    return outputOf(
      `shoal ${line}`,
      await run(script, ['exec', 'switch', '--', ...words], options),
    );
  }

  /** Runs `shoal node …` with the lab's key, and with time for emulated guests. */
  maintain(line: string): Promise<string> {
    const options = [
      ...[
        `IdentityFile=${this.sshKey}`,
        'StrictHostKeyChecking=no',
        'UserKnownHostsFile=/dev/null',
      ],
      ...['LogLevel=ERROR', 'ConnectTimeout=60', 'ServerAliveCountMax=18'],
    ];
    const flags = options.flatMap((option) => ['--ssh-option', option]);
    return this.cli(`node ${line} --yes --wait-timeout 20m`, ...flags);
  }

  /** Loads the image of an application on a host. */
  async loadApp(host: string, name: string): Promise<void> {
    const build = join(root, 'test', 'e2e', 'apps', 'images', 'build.sh');
    const archive = (await mustRun(build, [name], { timeoutMs: buildMs })).trim();
    const load = ['-H', `unix://${this.socket(host)}`, 'load', '--quiet', '--input', archive];
    await mustRun('docker', load, { timeoutMs: buildMs });
  }

  /** Creates a service whose image the nodes have, without waiting for its tasks. */
  async createService(name: string, ...args: readonly string[]): Promise<void> {
    const command = ['service', 'create', '--detach', '--no-resolve-image', '--name', name];
    await this.mustDocker('m1', ...command, ...args);
  }

  override awaitRunning(host: string, service: string, count: number): Promise<TaskJson[]> {
    return eventually(`${count} running tasks of ${service}`, async () => {
      const tasks = await this.tasks(host, service);
      const wanted = tasks.filter(({ DesiredState }) => DesiredState === 'running');
      const running = wanted.filter(({ Status }) => Status.State === 'running');
      if (running.length === count && wanted.length === count) return running;
      throw new Error(JSON.stringify(tasks.map(({ Status }) => Status)));
    });
  }

  /** Waits until a container of the service runs on the host, and returns its ID. */
  containerOf(host: Host, service: string): Promise<string> {
    return eventually(`a container of ${service} on ${host}`, async () => {
      const running = (await this.containers(host)).filter(({ State }) => State === 'running');
      return running.find(({ Labels }) => Labels['com.docker.swarm.service.name'] === service)?.Id;
    });
  }

  /** ID, PID and start time of each running container. They change if it is replaced or restarted. */
  async processes(host: Host): Promise<string[]> {
    const ids = (await this.mustDocker(host, 'ps', '--quiet')).split('\n');
    const format = '{{.Name}} {{.Id}} {{.State.Pid}} {{.State.StartedAt}}';
    return (await this.mustDocker(host, 'inspect', '--format', format, ...ids)).split('\n').sort();
  }

  async awaitReady(): Promise<void> {
    await eventually('both nodes are ready', async () => {
      const nodes = await this.nodes('m1');
      return nodes.filter(({ Status }) => Status.State === 'ready').length === hosts.length;
    });
  }

  /** Saves the journals where `Lab` expects the logs of daemons. */
  override async down(): Promise<void> {
    for (const host of [...managers, 'w1'].filter((each) => existsSync(this.path(each)))) {
      const { stdout, stderr } = await this.exec(host, 'journalctl', '--output=short-precise');
      writeFileSync(this.path(host, 'shoald.log'), stdout + stderr);
    }
    await super.down();
  }
}

function outputOf(what: string, { code, stdout, stderr }: CommandResult): string {
  if (code !== 0) throw new Error(`${what} exited with ${code}\n${stdout}${stderr}`);
  return stdout.trim();
}

/** Like `waitFor`, with a pause between two probes. */
export function eventually<T>(
  what: string,
  probe: () => Promise<T | undefined | false>,
): Promise<T> {
  let probes = 0;
  return waitFor(what, stepMs, async () => {
    if (probes++ > 0) await setTimeout(pollMs);
    return probe();
  });
}
