/** rsync between the lab's workers without Shoal: over ssh, and to its daemon without encryption. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EdgeLab } from '../../e2e/edge/edge-lab.ts';
import { mustRun } from '../../e2e/support/command.ts';
import { until } from '../until.ts';

const sshd = '/usr/sbin/sshd';
export const skipWithoutSshd: string | false = existsSync(sshd) ? false : 'sshd is not installed';

/** Keeps what a move keeps. */
const options = ['--archive', '--hard-links', '--acls', '--xattrs', '--numeric-ids'];

export class PlainRsync {
  readonly #lab: EdgeLab;
  readonly #key: string;

  constructor(lab: EdgeLab) {
    this.#lab = lab;
    this.#key = join(lab.directory, 'key');
  }

  async start(hosts: readonly string[]): Promise<void> {
    await mustRun('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', this.#key]);
    writeFileSync(`${this.#key}.hosts`, `* ${readFileSync(`${this.#key}.pub`, 'utf8')}`);
    for (const host of hosts) await this.#serve(host);
  }

  /** Resolves when the copy is on the disk. */
  async copy(how: 'ssh' | 'daemon', directory: string, from: string, to: string): Promise<void> {
    const address = this.#lab.address(to);
    const shell = `ssh -F /dev/null -i ${this.#key} -o UserKnownHostsFile=${this.#key}.hosts`;
    const target =
      how === 'ssh'
        ? ['-e', shell, `${address}:${this.#copyOn(to)}/`]
        : [`rsync://${address}/copy`];
    await this.#exec(from, 'rsync', ...options, `${directory}/`, ...target);
    await this.#lab.mustExec(to, 'sync', '-f', this.#copyOn(to));
  }

  async clear(host: string): Promise<void> {
    const script = 'find "$0" -mindepth 1 -delete; sync -f "$0"';
    await this.#lab.mustExec(host, 'sh', '-ec', script, this.#copyOn(host));
  }

  #copyOn(host: string): string {
    return this.#lab.path(host, 'data', 'plain-rsync');
  }

  async #serve(host: string): Promise<void> {
    const lab = this.#lab;
    const address = lab.address(host);
    const config = join(lab.directory, `rsyncd-${host}.conf`);
    mkdirSync(this.#copyOn(host));
    const module = `[copy]\npath = ${this.#copyOn(host)}\nread only = no\nuid = 0\ngid = 0\n`;
    writeFileSync(config, `address = ${address}\nreverse lookup = no\n${module}`);
    const settings = [
      `ListenAddress=${address}`,
      `HostKey=${this.#key}`,
      `AuthorizedKeysFile=${this.#key}.pub`,
      'StrictModes=no',
      'PasswordAuthentication=no',
      'PidFile=none',
    ].flatMap((setting) => ['-o', setting]);
    const detach = [
      'sh',
      '-c',
      'mkdir -p /run/sshd; setsid "$@" </dev/null >/dev/null 2>&1 &',
      'sh',
    ];
    await this.#exec(host, ...detach, sshd, '-D', '-f', '/dev/null', ...settings);
    await this.#exec(host, ...detach, 'rsync', '--daemon', '--no-detach', `--config=${config}`);
    await until({ what: 'sshd and rsync listen', deadlineMs: 30_000, periodMs: 100 }, async () => {
      const sockets = await lab.mustExec(host, 'ss', '-Hltn');
      return [22, 873].every((port) => sockets.includes(`${address}:${port} `)) || undefined;
    });
  }

  /** Runs a command in the cgroup of the host's daemon, so that both sides have the same weight. */
  #exec(host: string, ...command: readonly string[]): Promise<string> {
    return this.#lab.lab('exec', host, '--', ...command);
  }
}
