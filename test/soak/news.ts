/** The stack `news`, which follows a Git repository and serves a page from it. */
import assert from 'node:assert/strict';
import type { FollowedStacksJson } from '#services/shared/api-types/git';
import type { FloatingAddress } from '../e2e/apps/floating-address.ts';
import { type AppsLab, deadlineMs, domain } from '../e2e/apps/lab.ts';
import { ask } from '../e2e/edge/client.ts';
import { GitServer } from '../e2e/support/git-server.ts';
import { waitFor } from '../e2e/support/wait.ts';

export const newsSite = `news.${domain}`;
/** Matches the page of each good commit. */
export const goodPage = /^edition \d+$/;

function filesOf(page: string, command: string, healthPath: string): Record<string, string> {
  const compose = `
services:
  web:
    image: busybox
    command: ${command}
    init: true
    configs: [{ source: page, target: /www/index.html }]
    healthcheck: { http: ':80${healthPath}', start_period: 1m, start_interval: 1s }
    deploy:
      replicas: 2
      labels: { shoal.route: '${newsSite}:80' }
configs:
  page: { file: index.html }
`;
  return { 'compose.yml': compose, 'index.html': page };
}

export class News {
  readonly #lab: AppsLab;
  readonly #address: FloatingAddress;
  readonly #server: GitServer;
  #edition = 0;
  #commit = '';

  constructor(lab: AppsLab, address: FloatingAddress) {
    this.#lab = lab;
    this.#address = address;
    this.#server = new GitServer(lab);
  }

  async follow(): Promise<void> {
    await this.#server.start();
    await this.pushGood();
    await this.#lab.cli('secret create news_git', this.#server.path('https'));
    await this.#lab.cli(
      `stack follow --yes --git ${this.#server.url} --git-secret news_git --prune news`,
    );
  }

  async pushGood(): Promise<void> {
    const page = `edition ${++this.#edition}`;
    this.#commit = await this.#server.commit(page, filesOf(page, 'httpd -f -h /www', '/'));
  }

  /** Its tasks have a page that no client may get. They never become healthy, and then crash. */
  async pushBad(): Promise<void> {
    const command = `sh -c 'httpd -h /www; sleep 3; exit 1'`;
    this.#commit = await this.#server.commit('draft', filesOf('draft', command, '/missing'));
  }

  /** Saves the wait for the leader's next look at the repository. */
  async sync(): Promise<void> {
    await this.#lab.cli('stack sync --detach news');
  }

  /** Checks the result of the last commit, and that the site shows the last good one. */
  async awaitResult(expected: 'deployed' | 'failed'): Promise<void> {
    const result = await waitFor('the result of the commit', 5 * deadlineMs, async () => {
      const { Stacks } = await this.#lab.get<FollowedStacksJson>('m1', '/shoal/v1/followed-stacks');
      return Stacks.find(
        ({ Commit, State }) => Commit === this.#commit && !['waiting', 'deploying'].includes(State),
      );
    });
    assert.equal(result.State, expected, JSON.stringify(result));
    const { body } = await ask(await this.#address.site(newsSite));
    assert.equal(body, `edition ${this.#edition}`);
  }
}
