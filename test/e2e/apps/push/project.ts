/** A repository in Gitea, its checkout, and the stack of the same name that follows it. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DeploymentJson, DeploymentsJson } from '#services/shared/api-types/deployments';
import { resultText } from '#services/shared/service-spec/version-text';
import { gitToolsPath } from '../../../support/git-tools.ts';
import { mustType } from '../../support/manual.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../lab.ts';
import type { PushLab } from './lab.ts';

export type Files = Readonly<Record<string, string>>;

export class Project {
  readonly stack: string;
  readonly folder: string;
  readonly url: string;
  protected readonly lab: PushLab;

  constructor(lab: PushLab, stack: string) {
    this.lab = lab;
    this.stack = stack;
    this.folder = join(lab.directory, stack);
    this.url = `${lab.gitea.url}/${lab.gitea.user}/${stack}.git`;
  }

  async create(): Promise<void> {
    await this.lab.gitea.api('POST', '/user/repos', { name: this.stack, private: true });
    mkdirSync(this.folder);
    await this.shell(
      'git init -qb main; git config user.name Bot; git config user.email bot@a.test',
    );
  }

  /** Runs a script in the checkout. */
  shell(script: string): Promise<string> {
    const { directory, gitea } = this.lab;
    const variables = `HOME=${directory} GIT_SSL_CAINFO=${gitea.caFile} PATH=$PATH:${gitToolsPath}`;
    return mustType(this.lab, 'm1', `export ${variables}; cd ${this.folder}\n${script}`);
  }

  edit(name: string, from: string | RegExp, to: string): void {
    const text = readFileSync(join(this.folder, name), 'utf8');
    assert.notEqual(text.replace(from, to), text, `${name} has ${from}`);
    writeFileSync(join(this.folder, name), text.replace(from, to));
  }

  /** Returns the short form of the commit. Its author is not its committer. */
  async push(subject: string, files: Files = {}): Promise<string> {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.folder, name), text);
    const { user, password } = this.lab.gitea;
    const commit = await this.shell(`git add .
      git commit -qm '${subject}' --author 'Grace <grace@a.test>'
      git push -q ${this.url.replace('//', `//${user}:${password}@`)} main
      git rev-parse HEAD`);
    return commit.slice(0, 7);
  }

  /** Runs a subcommand of `shoal stack` for this stack. */
  run(line: string, ...args: readonly string[]): Promise<string> {
    return this.lab.cli(`stack ${line}`, this.stack, ...args);
  }

  async deploy(subject: string, files: Files = {}): Promise<string> {
    const commit = await this.push(subject, files);
    assert.match(await this.run('sync'), new RegExp(`runs commit ${commit}`));
    return commit;
  }

  async taskIds(...services: readonly string[]): Promise<string[]> {
    const names = services.map((name) => `${this.stack}_${name}`);
    return (await this.lab.cli('service ps -q', ...names)).trim().split('\n').sort();
  }

  /** Oldest first, also those without a number. */
  async records(): Promise<readonly DeploymentJson[]> {
    const path = `/shoal/v1/stacks/${this.stack}/deployments?all=true`;
    return (await this.lab.get<DeploymentsJson>('m1', path)).Deployments;
  }

  async resultsOf(commit: string): Promise<string[]> {
    return (await this.records())
      .filter(({ Commit }) => Commit?.startsWith(commit))
      .map(resultText);
  }

  /** Does not ask the leader to look at the repository. */
  async awaitDeployed(commit: string): Promise<void> {
    const row = new RegExp(`${commit} +(deployed|failed|refused|overridden)`);
    const result = await waitFor(
      `a result of ${commit}`,
      5 * deadlineMs,
      async () => row.exec(await this.lab.cli('stack ls'))?.[1],
    );
    if (result !== 'deployed') assert.fail(await this.run('history --no-trunc'));
  }
}
