/** Two managers and some workers, each of which runs either a release or this checkout. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun, run } from '../support/command.ts';
import { waitFor } from '../support/wait.ts';
import { commits, root, type Version, versions } from '../upgrade/lab.ts';
import { AppsLab, deadlineMs } from './lab.ts';

type Build = Version | 'checkout';

export const release = versions.at(-1) ?? assert.fail('there is no release');
export const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const commit = commits[release];
const buildMs = 15 * 60_000;

const hasCommit = (await run('git', ['-C', root, 'cat-file', '-e', commit])).code === 0;
export const skip = !hasCommit && `the git history lacks ${commit}, the commit of ${release}`;

export class MixedLab extends AppsLab {
  protected override readonly formerRuntime = 'runc';
  readonly #builds = new Map<string, Build>();
  readonly #releases: readonly [Version, ...Version[]];
  /** The directory of the programs of each release. */
  readonly #programs = new Map<Build, string>();

  /** All hosts begin with the first of the releases. */
  constructor(workers = 1, releases: readonly [Version, ...Version[]] = [release]) {
    super(workers, 2);
    this.#releases = releases;
  }

  override async start(): Promise<void> {
    const script = join(root, 'infra', 'commit-build.sh');
    for (const one of this.#releases) {
      const directory = (await mustRun(script, [commits[one]], { timeoutMs: buildMs })).trim();
      this.#programs.set(one, join(directory, 'dist', 'services'));
    }
    await this.buildCheckout();
    for (const host of this.hosts) this.#choose(host, this.#releases[0]);
    await super.start();
  }

  /** Like `mustShoal`, with the client of the first release. */
  releaseShoal(host: string, line: string): Promise<string> {
    const main = `${this.#programs.get(this.#releases[0])}/cli/main.js`;
    return mustRun('node', ['--', main, '-H', `unix://${this.socket(host)}`, ...line.split(' ')]);
  }

  /** Starts the daemon on its data directory. A leader that still runs hands over first. */
  async install(host: string, build: Build): Promise<void> {
    await this.lab('stop', host);
    this.#choose(host, build);
    await this.lab('start', host);
  }

  /** Like `install`, and waits until the node is ready. */
  async restart(host: string, build: Build): Promise<void> {
    await this.install(host, build);
    const expected = build === 'checkout' ? version : build;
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
    if (build === 'checkout') delete this.environment.SHOALD;
    else this.environment.SHOALD = `node ${this.#programs.get(build)}/daemon/main.js`;
  }
}
