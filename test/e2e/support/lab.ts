/**
 * A lab for tests: several hosts on one kernel, driven through `infra/lab/lab` and their sockets.
 */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type * as api from '#services/shared/api-types/cluster';
import type { ContainerSummaryJson } from '#services/shared/api-types/node';
import { ownUserAgent } from '#services/shared/client/api';
import { type HttpResponse, httpRequest } from '../../support/http-request.ts';
import { type CommandResult, mustRun, run } from './command.ts';
import { keepLogs } from './daemon-logs.ts';
import { buildImages, imagesFolder } from './images.ts';
import { labScript, makeLabFolder, recordedPid } from './lab-folder.ts';
import { waitFor } from './wait.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const gateProgram = join(root, 'test', 'e2e', 'edge', 'testdata', 'gate.mjs');
const updateTriesMax = 3;
const buildMs = 30 * 60_000;

export const registryFlags =
  '--insecure-registry 10.77.0.254:5000 --insecure-registry 10.77.0.254:5001';

export interface HostStatus {
  readonly host: string;
  readonly address: string;
  readonly pid: number;
  readonly role: string;
  readonly socket: string;
  readonly state: 'running' | 'stopped' | 'off';
}

export class Lab {
  readonly directory = makeLabFolder();
  readonly images = imagesFolder();
  /**
   * Environment of the lab script. docs/internals/lab.md lists the variables that tests may add.
   */
  readonly environment: Record<string, string> = {};
  readonly #state = join(this.directory, 'lab');

  constructor() {
    this.environment.SHOAL_LAB = this.#state;
  }

  async up(...args: readonly string[]): Promise<void> {
    await this.lab('up', ...args);
  }

  /** Builds this checkout if it has changed. `up` does that only if `SHOALD` is not set. */
  async buildCheckout(): Promise<void> {
    const sources = 'ROOT=$0; for file in lab/common node build; do . "$ROOT/infra/$file.sh"; done';
    await mustRun('bash', ['-euc', `${sources}; build_if_stale`, root], { timeoutMs: buildMs });
  }

  /** Fetches the distribution's Docker Engine once, and returns the path of `dockerd`. */
  async fetchEngine(): Promise<string> {
    const sources = 'ROOT=$0; for file in packages lab/engine; do . "$ROOT/infra/$file.sh"; done';
    const script = `${sources}; engine_fetch >&2; engine_folder`;
    const folder = await mustRun('bash', ['-euc', script, root], { timeoutMs: buildMs });
    return join(folder.trim(), 'usr', 'sbin', 'dockerd');
  }

  lab(...args: readonly string[]): Promise<string> {
    return mustRun(labScript, args, { env: this.environment });
  }

  /** Runs `infra/registry.sh` for this lab. Its daemons need `registryFlags`. */
  registry(...args: readonly string[]): Promise<string> {
    return mustRun(join(root, 'infra', 'registry.sh'), args, { env: this.environment });
  }

  /**
   * Removes all services, containers and networks, so that the next tests start in a clean lab.
   */
  async clear(): Promise<void> {
    const hosts = (await this.status()).map(({ host }) => host);
    const services = (await this.mustDocker('m1', 'service', 'ls', '-q')).split('\n').slice(0, -1);
    if (services.length > 0) await this.mustDocker('m1', 'service', 'rm', ...services);
    await waitFor('no container is left', 60_000, async () => {
      for (const host of hosts) {
        for (const { Id, State } of await this.containers(host)) {
          // Tasks of removed services would otherwise take their whole grace period to end.
          if (State === 'running') await this.http(host, 'POST', `/containers/${Id}/kill`);
          await this.http(host, 'DELETE', `/containers/${Id}?force=1`);
        }
      }
      const left = await Promise.all(hosts.map((host) => this.containers(host)));
      return left.every((containers) => containers.length === 0);
    });
    await this.mustDocker('m1', 'network', 'prune', '-f');
    await waitFor('no namespace of a network is left', 60_000, async () => {
      const left = await Promise.all(hosts.map((host) => this.exec(host, 'ip', 'netns', 'list')));
      return left.every(({ stdout }) => !stdout.includes('shoal-n-'));
    });
  }

  async down(): Promise<void> {
    keepLogs(this.#state);
    await this.lab('down');
    rmSync(this.directory, { recursive: true, force: true });
  }

  socket(host: string): string {
    return join(this.#state, host, 'docker.sock');
  }

  path(host: string, ...parts: readonly string[]): string {
    return join(this.#state, host, ...parts);
  }

  async status(): Promise<readonly HostStatus[]> {
    return JSON.parse(await this.lab('status', '--json'));
  }

  /** Runs the stock docker client against a host's socket. */
  docker(host: string, ...args: readonly string[]): Promise<CommandResult> {
    return run('docker', ['-H', `unix://${this.socket(host)}`, ...args]);
  }

  /**
   * Like `docker`, but throws if the command fails, and returns its standard output. The client
   * reads an object before it updates it; if a manager changes it in between, the command runs again.
   */
  async mustDocker(host: string, ...args: readonly string[]): Promise<string> {
    for (let tries = 1; ; tries++) {
      try {
        return await mustRun('docker', ['-H', `unix://${this.socket(host)}`, ...args]);
      } catch (error) {
        if (tries === updateTriesMax || !/update out of sequence/.test(String(error))) throw error;
      }
    }
  }

  shoal(host: string, ...args: readonly string[]): Promise<CommandResult> {
    const main = join(root, 'dist', 'services', 'cli', 'main.js');
    return run('node', [main, '-H', `unix://${this.socket(host)}`, ...args]);
  }

  /** Runs a command on a host like `lab exec`, without starting a shell for each of thousands. */
  async exec(host: string, ...command: readonly string[]): Promise<CommandResult> {
    const pid = recordedPid(this.path(host, 'init.proc'));
    if (pid === undefined) return { code: 1, stdout: '', stderr: `host ${host} is off` };
    const namespaces = ['--net', '--mount', '--pid', '--uts', '--ipc'];
    const env = {
      ...this.environment,
      DOCKER_HOST: `unix://${this.socket(host)}`,
      HOSTNAME: host,
      PATH: `${process.env.PATH}:/usr/sbin:/sbin`,
    };
    return run('nsenter', ['--target', `${pid}`, ...namespaces, '--', ...command], { env });
  }

  /** Starts a program that ends with its host, and logs to `logOf(name)`. Returns its pid there. */
  async spawn(host: string, name: string, ...command: readonly string[]): Promise<string> {
    const script = 'setsid "$@" >>"$0" 2>&1 </dev/null & echo $!';
    return (await this.mustExec(host, 'sh', '-c', script, this.logOf(name), ...command)).trim();
  }

  /** Makes a unix socket for each ADDRESS:PORT. `name` is that of the process. */
  async openGates(name: string, targets: readonly string[]): Promise<void> {
    const gate = [process.execPath, gateProgram, this.directory, ...targets];
    await this.spawn('switch', name, ...gate);
    await waitFor('the gate', 60_000, async () =>
      targets.every((target) => existsSync(join(this.directory, target))),
    );
  }

  /** Returns all packets that pass the switch during `story`, as a pcap file. */
  async capture(story: () => Promise<unknown>): Promise<Buffer> {
    await this.lab('capture', 'start');
    let path: string;
    try {
      await story();
    } finally {
      path = await this.lab('capture', 'stop');
    }
    return readFileSync(path.trim());
  }

  logOf(name: string): string {
    return join(this.directory, `${name}.log`);
  }

  async mustExec(host: string, ...command: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.exec(host, ...command);
    if (code === 0) return stdout;
    throw new Error(`${command.join(' ')} on ${host} exited with ${code}\n${stdout}${stderr}`);
  }

  /** Runs `shoal` with the words of `line` and then `args`. Throws if it fails. */
  async mustShoal(host: string, line: string, ...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.shoal(host, ...line.split(' '), ...args);
    if (code === 0) return stdout;
    throw new Error(`shoal ${line} on ${host} exited with ${code}\n${stdout}${stderr}`);
  }

  http(
    host: string,
    method: string,
    path: string,
    body?: unknown,
    timeoutMs = 60_000,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<HttpResponse> {
    const signal = AbortSignal.timeout(timeoutMs);
    return httpRequest({ socketPath: this.socket(host), method, path, body, headers, signal });
  }

  /** The parsed response to a GET request of Shoal's own client; throws unless the status is 200. */
  async get<T>(host: string, path: string): Promise<T> {
    const { status, body } = await this.http(host, 'GET', path, undefined, undefined, {
      'user-agent': ownUserAgent,
    });
    if (status !== 200) throw new Error(`GET ${path} on ${host}: ${status} ${body}`);
    return JSON.parse(body);
  }

  /** Builds the demo images and loads them on every host. */
  async loadImages(hosts: readonly string[]): Promise<void> {
    await buildImages(this.images);
    const load = async (host: string): Promise<void> => {
      for (const name of ['whoami-1', 'whoami-2', 'busybox']) {
        await this.mustDocker(host, 'load', '-q', '-i', join(this.images, `${name}.tar`));
      }
    };
    await Promise.all(hosts.map(load));
  }

  /** The name of the host that leads the swarm, as `host` sees it. */
  async leader(host: string): Promise<string> {
    return waitFor('a leader', 20_000, async () => {
      const nodes = await this.get<readonly NodeJson[]>(host, '/nodes');
      return nodes.find((node) => node.ManagerStatus?.Leader === true)?.Description.Hostname;
    });
  }

  async nodes(host: string): Promise<readonly NodeJson[]> {
    return this.get(host, '/nodes');
  }

  awaitState(host: string, state: 'ready' | 'down'): Promise<unknown> {
    return waitFor(`${host} is ${state}`, 120_000, async () =>
      (await this.nodes('m1')).some(
        ({ Description, Status }) => Description.Hostname === host && Status.State === state,
      ),
    );
  }

  /** All containers of a host, including stopped ones. */
  async containers(host: string): Promise<readonly ContainerSummaryJson[]> {
    return this.get(host, '/containers/json?all=1');
  }

  /** The tasks of a service as `host` knows them. */
  async tasks(host: string, service: string): Promise<readonly TaskJson[]> {
    const filters = encodeURIComponent(JSON.stringify({ service: { [service]: true } }));
    return this.get(host, `/tasks?filters=${filters}`);
  }

  /** Waits until exactly `count` tasks of the service are desired and all of them run. */
  async awaitRunning(host: string, service: string, count: number, deadlineMs = 60_000) {
    return waitFor(`${count} running tasks of ${service}`, deadlineMs, async () => {
      const tasks = await this.tasks(host, service);
      const wanted = tasks.filter((task) => task.DesiredState === 'running');
      const running = wanted.filter((task) => task.Status.State === 'running');
      const states = tasks.map((task) => `${task.Status.State}/${task.DesiredState}`);
      if (running.length === count && wanted.length === count) return running;
      throw new Error(`${running.length} of ${wanted.length} run: ${states.sort().join(' ')}`);
    });
  }
}

/** A node of the lab, which has reported its name and address. */
export type NodeJson = api.NodeJson & {
  readonly Description: { readonly Hostname: string };
  readonly Status: { readonly Addr: string };
};

/** A task of a replicated service. */
export type TaskJson = api.TaskJson & {
  readonly Slot: number;
  readonly Status: { readonly Message: string };
  readonly Spec: { readonly ContainerSpec: { readonly Image: string } };
};
