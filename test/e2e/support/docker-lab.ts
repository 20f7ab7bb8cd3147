/** A lab whose hosts run a Docker Swarm beside their shoald, for the takeover. */
import { join } from 'node:path';
import { type CommandResult, mustRun } from './command.ts';
import { buildImages } from './images.ts';
import { Lab } from './lab.ts';
import { waitFor } from './wait.ts';

/** The command line, for `exec` on a host. */
export const shoalCommand = [
  'node',
  join(import.meta.dirname, '..', '..', '..', 'dist', 'services', 'cli', 'main.js'),
];

export class DockerLab extends Lab {
  /** The first one leads Docker's swarm. */
  readonly hosts: readonly string[];
  readonly #managers: number;

  constructor(managers: number, workers: number) {
    super();
    const names = (prefix: string, length: number): string[] =>
      Array.from({ length }, (_, index) => `${prefix}${index + 1}`);
    this.hosts = [...names('m', managers), ...names('w', workers)];
    this.#managers = managers;
  }

  address(host: string): string {
    return `10.77.0.${(host.startsWith('m') ? 10 : 20) + Number(host.slice(1))}`;
  }

  /** Runs the stock client against the Engine of a host, and throws if it fails. */
  engine(host: string, ...args: readonly string[]): Promise<string> {
    return this.engineWith('', host, ...args);
  }

  engineWith(input: string, host: string, ...args: readonly string[]): Promise<string> {
    return mustRun('docker', ['-H', `unix://${this.path(host, 'engine.sock')}`, ...args], {
      input,
    });
  }

  /** Boots the hosts and forms Docker's swarm. Each Engine has the image `busybox`. */
  async upWithSwarm(...initFlags: readonly string[]): Promise<void> {
    const workers = this.hosts.length - this.#managers;
    await this.up('--docker', '--managers', `${this.#managers}`, '--workers', `${workers}`);
    await buildImages(this.images);
    // With the default heartbeat, Docker declares the nodes of a busy machine down.
    await this.engine('m1', 'swarm', 'init', '--dispatcher-heartbeat', '30s', ...initFlags);
    for (const host of this.hosts.slice(1)) {
      const role = host.startsWith('m') ? 'manager' : 'worker';
      const token = (await this.engine('m1', 'swarm', 'join-token', '-q', role)).trim();
      await this.engine(host, 'swarm', 'join', '--token', token, `${this.address('m1')}:2377`);
    }
    const archive = join(this.images, 'busybox.tar');
    await Promise.all(this.hosts.map((host) => this.engine(host, 'load', '-q', '-i', archive)));
  }

  /** Waits until Docker runs this many tasks. */
  async awaitEngineTasks(count: number): Promise<void> {
    await waitFor(`${count} tasks in Docker`, 120_000, async () => {
      const filter = ['--filter', 'label=com.docker.swarm.task.id'];
      const lists = await Promise.all(
        this.hosts.map((host) => this.engine(host, 'ps', '--format', '{{.Names}}', ...filter)),
      );
      const names = lists.join('').split('\n').slice(0, -1);
      if (names.length === count) return true;
      const services = (await this.engine('m1', 'service', 'ls', '-q')).trim().split('\n');
      const format = '{{.Name}} {{.Node}} {{.CurrentState}} {{.Error}}';
      throw new Error(
        await this.engine('m1', 'service', 'ps', '--no-trunc', '--format', format, ...services),
      );
    });
  }

  takeover(host: string, ...args: readonly string[]): Promise<CommandResult> {
    return this.exec(host, ...shoalCommand, 'takeover', ...args);
  }

  /** Runs `shoal takeover` on m1, throws if it fails, and returns all that it has printed. */
  mustTakeover(...args: readonly string[]): Promise<string> {
    return this.#must('m1', args);
  }

  /** Runs `start`, and on each other host the command that it prints. */
  async startTakeover(...flags: readonly string[]): Promise<void> {
    const output = await this.mustTakeover('start', ...flags);
    for (const host of this.hosts.slice(1)) {
      const [, address] = /shoal takeover join .*?(\d+\.\d+\.\d+\.\d+:\d+)/.exec(output) ?? [];
      if (address === undefined) throw new Error(`start printed no command:\n${output}`);
      await this.#must(host, ['join', address, ...(host.startsWith('m') ? flags : [])]);
    }
  }

  async #must(host: string, args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.takeover(host, ...args);
    if (code === 0) return stdout + stderr;
    throw new Error(
      `takeover ${args.join(' ')} on ${host} exited with ${code}\n${stdout}${stderr}`,
    );
  }
}
