/** Two managers and a worker, each of which runs either the last release or this checkout. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun, run } from '../support/command.ts';
import { waitFor } from '../support/wait.ts';
import { commits, root, versions } from '../upgrade/lab.ts';
import { AppsLab, deadlineMs } from './lab.ts';

type Build = 'release' | 'checkout';

export const release = versions.at(-1) ?? assert.fail('there is no release');
export const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const commit = commits[release];
const buildMs = 15 * 60_000;

const hasCommit = (await run('git', ['-C', root, 'cat-file', '-e', commit])).code === 0;
export const skip = !hasCommit && `the git history lacks ${commit}, the commit of ${release}`;

export class MixedLab extends AppsLab {
  readonly #builds = new Map<string, Build>();
  #releasePrograms = '';

  constructor() {
    super(1, 2);
  }

  /** All hosts begin with the release. */
  override async start(): Promise<void> {
    const script = join(root, 'infra', 'commit-build.sh');
    const directory = (await mustRun(script, [commit], { timeoutMs: buildMs })).trim();
    this.#releasePrograms = join(directory, 'dist', 'services');
    await this.buildCheckout();
    for (const host of this.hosts) this.#choose(host, 'release');
    await super.start();
  }

  /** Like `mustShoal`, with the client of the release. */
  releaseShoal(host: string, line: string): Promise<string> {
    const main = join(this.#releasePrograms, 'cli', 'main.js');
    return mustRun('node', ['--', main, '-H', `unix://${this.socket(host)}`, ...line.split(' ')]);
  }

  /** Starts the daemon on its data directory. A leader that still runs hands over first. */
  async restart(host: string, build: Build): Promise<void> {
    await this.lab('stop', host);
    this.#choose(host, build);
    await this.lab('start', host);
    const expected = build === 'release' ? release : version;
    await waitFor(`${host} is ready with ${expected}`, deadlineMs, async () =>
      (await this.nodes('m1')).some(
        ({ Description, Status }) =>
          Description.Hostname === host &&
          Description.Engine?.EngineVersion === expected &&
          Status.State === 'ready',
      ),
    );
  }

  /** Makes a manager the leader, by restarting the other. */
  async lead(host: string): Promise<void> {
    await waitFor(`${host} leads`, deadlineMs, async () => {
      const leader = await this.leader(host);
      if (leader === host) return true;
      await this.restart(leader, this.#builds.get(leader) ?? assert.fail(leader));
      return false;
    });
  }

  #choose(host: string, build: Build): void {
    this.#builds.set(host, build);
    if (build === 'release')
      this.environment.SHOALD = `node ${this.#releasePrograms}/daemon/main.js`;
    else delete this.environment.SHOALD;
  }
}
