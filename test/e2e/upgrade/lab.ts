/** The lab in which a released version writes an archive, and this version opens it. */
import { join } from 'node:path';
import { EdgeLab } from '../edge/edge-lab.ts';
import { run } from '../support/command.ts';
import { waitFor } from '../support/wait.ts';

export const root = join(import.meta.dirname, '../../..');
export const deadlineMs = 120_000;

/** The commit of each released version, oldest first. */
export const commits = {
  '0.1.0': 'a978bf5c',
  '0.2.0': 'fd239f0a',
  '0.3.0': '4d5fd973',
  '0.4.0': '18d08d44',
  '0.5.0': 'd7334cbb',
  '0.6.0': '8fe92aec',
  '0.7.0': '54d9e17a',
} as const;
export type Version = keyof typeof commits;
export const versions = Object.keys(commits) as readonly Version[];

export function isAtLeast(version: Version, first: Version): boolean {
  return versions.indexOf(version) >= versions.indexOf(first);
}

export function archiveOf(version: Version): string {
  return join(import.meta.dirname, 'testdata', `${version}.tar.gz`);
}

/** What an archive contains, below the lab's directory. `user` has the files that a user keeps. */
export const archived: readonly string[] = ['m1/data', 'w1/data', 'w1/folders', 'backups', 'user'];

/** The published port of each service. */
export const ports = {
  web: 8080,
  db: 8081,
  front: 8083,
  moved: 8084,
  later: 8085,
  pushed: 8086,
  pair: 8087,
  queue: 8088,
  ledger: 8089,
  sealed: 8090,
  mapped: 8091,
  scratch: 8092,
} as const;

export const floatingAddress = '10.77.0.100';
export const dashboardHost = 'shoal.internal:2443';
/** How often the primary of `pair` has changed. A boot could account for only one change. */
export const primaryChanges = 2;
const metricsAddress = '127.0.0.1:9323';

/** The file `user/saved.json`: what the released version answered before it stopped. */
export interface Saved {
  readonly timeMs: number;
  readonly unlockKey: string;
  readonly answers: readonly Answer[];
  /** In PEM, by the name of the route. */
  readonly certificates: Readonly<Record<string, string>>;
}

export interface Answer {
  readonly host: string;
  readonly path: string;
  readonly body: unknown;
}

export class UpgradeLab extends EdgeLab {
  constructor() {
    super(1, 1);
    this.environment.SHOALD_ARGS = `-H tcp://0.0.0.0:2376 --metrics-addr ${metricsAddress}`;
  }

  /** Daemons that start from now on are those of `checkout`, and believe that it is `nowMs`. */
  useDaemon(checkout: string, nowMs: number): void {
    const seconds = Math.ceil((nowMs - Date.now()) / 1000);
    const offset = seconds < 0 ? `${seconds}` : `+${seconds}`;
    const main = join(checkout, 'dist/services/daemon/main.js');
    this.environment.SHOALD = `${join(import.meta.dirname, 'daemon.sh')} ${offset} ${main}`;
  }

  /** Also removes the empty cgroups of `daemon.sh`, which the lab script does not know. */
  override async down(): Promise<void> {
    await super.down();
    await run('bash', ['-c', 'find /sys/fs/cgroup/{,*/}shoal-upgrade -type d -delete']);
  }

  async onAllHosts(command: string): Promise<void> {
    await Promise.all(this.hosts.map((host) => this.lab(command, host)));
  }

  async curl(...args: readonly string[]): Promise<string> {
    return (await this.mustExec('switch', 'curl', '-fsSkm5', '--noproxy', '*', ...args)).trim();
  }

  /** Waits until the container behind a published port of the worker serves one of its files. */
  read(name: keyof typeof ports, file: string): Promise<string> {
    const url = `http://${this.address('w1')}:${ports[name]}${file}`;
    return waitFor(`${file} of ${name}`, deadlineMs, () => this.curl(url));
  }

  async primaryChanges(): Promise<number> {
    const url = `http://${metricsAddress}/metrics`;
    const metrics = await this.mustExec('m1', 'curl', '-fsSm5', '--noproxy', '*', url);
    const counts = metrics.match(/(?<=^shoal_role_changes_total.*"primary".*\} )\d+/gm) ?? [];
    return counts.reduce((sum, count) => sum + Number(count), 0);
  }

  /** Waits until the host serves the route. Returns the version of the task that has answered. */
  routed(host: string, name: string, ...flags: readonly string[]): Promise<string> {
    const request = ['--resolve', `${name}:443:${this.address(host)}`, `https://${name}/version`];
    return waitFor(`${name} on ${host}`, deadlineMs, () => this.curl(...flags, ...request));
  }

  /** Waits until the host shows a certificate for the name, and returns it in PEM. */
  certificate(host: string, name: string): Promise<string> {
    const connect = ['s_client', '-connect', `${this.address(host)}:443`, '-servername', name];
    return waitFor(`a certificate for ${name} on ${host}`, deadlineMs, async () => {
      const { stdout } = await this.exec('switch', 'openssl', ...connect);
      return /-----BEGIN.*?END CERTIFICATE-----/s.exec(stdout)?.[0];
    });
  }
}
