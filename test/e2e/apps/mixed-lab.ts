/** A lab in which each host runs either a release or this checkout. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EdgeLab } from '../edge/edge-lab.ts';
import { mustRun, run } from '../support/command.ts';
import { waitFor } from '../support/wait.ts';
import { commits, deadlineMs, root, type Version, versions } from '../upgrade/lab.ts';

export type Build = 'release' | 'checkout';

export const release = versions.at(-1) ?? assert.fail('there is no release');
const commit = commits[release];
export const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
export const versionOf: Readonly<Record<Build, string>> = { release, checkout: version };
const buildMs = 15 * 60_000;

const hasCommit = (await run('git', ['-C', root, 'cat-file', '-e', commit])).code === 0;
export const skip = !hasCommit && `the git history lacks ${commit}, the commit of ${release}`;

export class MixedLab extends EdgeLab {
  readonly builds = new Map<string, Build>();
  readonly #release: Version;
  #releasePrograms = '';

  constructor(managers: number, workers: number, older: Version = release) {
    super(managers, workers);
    this.#release = older;
  }

  async startAs(build: Build): Promise<void> {
    const script = join(root, 'infra', 'commit-build.sh');
    const directory = (
      await mustRun(script, [commits[this.#release]], { timeoutMs: buildMs })
    ).trim();
    this.#releasePrograms = join(directory, 'dist', 'services');
    await this.buildCheckout();
    for (const host of this.hosts) this.#choose(host, build);
    await this.start();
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
    const expected = build === 'release' ? this.#release : version;
    await waitFor(`${host} runs ${expected}`, deadlineMs, async () => {
      const { ShoalVersion, Version } = await this.get<Record<string, string>>(host, '/version');
      return (ShoalVersion ?? Version) === expected;
    });
  }

  /** Makes one of two managers the leader, by restarting the other. */
  async lead(host: string): Promise<void> {
    await waitFor(`${host} leads`, deadlineMs, async () => {
      const leader = await this.leader(host);
      if (leader !== host)
        await this.restart(leader, this.builds.get(leader) ?? assert.fail(leader));
      return leader === host;
    });
  }

  #choose(host: string, build: Build): void {
    this.builds.set(host, build);
    if (build === 'release')
      this.environment.SHOALD = `node ${this.#releasePrograms}/daemon/main.js`;
    else delete this.environment.SHOALD;
    // The release has no choice of runtimes.
    const { SHOAL_LAB_RUNTIME = '' } = process.env;
    this.environment.SHOAL_LAB_RUNTIME = build === 'release' ? '' : SHOAL_LAB_RUNTIME;
  }
}
