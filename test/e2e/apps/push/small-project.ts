/** A stack of busybox for one test. It deploys in seconds, and the test decides when it fails. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../lab.ts';
import type { PushLab } from './lab.ts';
import { type Files, Project } from './project.ts';

/** Two builds of the same sources give different images, unless they share a cache. */
export const dockerfile = 'FROM busybox\nCOPY www /www\nRUN head -c 16 /dev/urandom >/build\n';

export class SmallProject extends Project {
  /** Each task has this folder at /faults. */
  readonly #faults = `${this.folder}-faults`;

  static async create(t: TestContext, lab: PushLab, stack: string): Promise<SmallProject> {
    const project = new SmallProject(lab, stack);
    await project.create();
    mkdirSync(project.#faults);
    mkdirSync(join(project.folder, 'www'));
    await lab.cli(`secret create ${stack}_git`, lab.tokenFile);
    t.after(() => project.run('rm'));
    return project;
  }

  /** The stack file, with defaults for each service. */
  compose(services: Readonly<Record<string, object>>): Files {
    const defaults = {
      command: 'sleep 1d',
      stop_grace_period: '0s',
      volumes: [`${this.#faults}:/faults:ro`],
      deploy: { update_config: { monitor: '1s' }, rollback_config: { monitor: '1s' } },
    };
    const entries = Object.entries(services).map(([name, own]) => [name, { ...defaults, ...own }]);
    return { 'compose.yml': JSON.stringify({ services: Object.fromEntries(entries) }) };
  }

  follow(...flags: readonly string[]): Promise<string> {
    return this.run(`follow --yes --git ${this.url} --git-secret ${this.stack}_git`, ...flags);
  }

  /** Deploys a first commit whose page is `A`. */
  async begin(
    services: Readonly<Record<string, object>> = { web: { build: '.' } },
  ): Promise<string> {
    const files = { ...this.compose(services), Dockerfile: dockerfile, 'www/page': 'A' };
    const commit = await this.push('First', files);
    await this.follow('--build');
    return commit;
  }

  /** Returns the function that ends the fault. */
  beginFault(name: string): () => void {
    writeFileSync(join(this.#faults, name), '');
    return () => rmSync(join(this.#faults, name));
  }

  /** Runs a command in the task that serves. */
  async exec(service: string, ...command: readonly string[]): Promise<string> {
    const { host, container } = await this.lab.placeOf(`${this.stack}_${service}`);
    return (await this.lab.mustDocker(host, 'exec', container, ...command)).trim();
  }

  page(): Promise<string> {
    return this.exec('web', 'cat', '/www/page');
  }

  /** Returns the commit once its log shows the step that never ends. */
  async pushStuckBuild(): Promise<string> {
    const Dockerfile = `${dockerfile}RUN echo STUCK; sleep 86399\n`;
    const commit = await this.push('Get stuck', { Dockerfile });
    await this.run('sync --detach');
    await waitFor('the step in the log', deadlineMs, async () =>
      /(?<!echo )STUCK/.test(await this.run('output', commit)),
    );
    await this.awaitStuckBuilds(1);
    return commit;
  }

  async awaitStuckBuilds(count: number): Promise<void> {
    const { lab } = this;
    await waitFor(`${count} stuck builds`, deadlineMs, async () => {
      const found = await Promise.all(
        lab.hosts.map((host) => lab.exec(host, 'pgrep', '-fx', 'sleep 86399')),
      );
      return found.filter(({ code }) => code === 0).length === count;
    });
  }
}
