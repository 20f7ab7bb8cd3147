/** Three managers that build and decrypt, beside Gitea. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { provideDecryption } from '../../support/age.ts';
import { Gitea } from '../../support/gitea.ts';
import { registryFlags } from '../../support/lab.ts';
import { waitFor } from '../../support/wait.ts';
import { AppsLab, deadlineMs } from '../lab.ts';

export class PushLab extends AppsLab {
  readonly gitea = new Gitea(this);
  /** The data for `--git-secret`, under the name that the guide gives it. */
  readonly tokenFile = join(this.directory, 'token');
  token = '';

  constructor() {
    super(0, 3);
  }

  override async start(): Promise<void> {
    provideDecryption(this);
    this.environment.SHOALD_ARGS = registryFlags;
    await super.start();
    const { gitea } = this;
    await gitea.start();
    const rights = { name: 'shoal', scopes: ['read:repository'] };
    const { sha1 } = await gitea.api<{ sha1: string }>(
      'POST',
      `/users/${gitea.user}/tokens`,
      rights,
    );
    this.token = sha1;
    writeFileSync(this.tokenFile, `${sha1}\n${readFileSync(gitea.caFile)}`);
  }

  /** Ends the leader's daemon, and starts it again after `meanwhile` has run with its successor. */
  async changeLeader(
    how: 'stop' | 'kill',
    meanwhile?: (leader: string) => Promise<unknown>,
  ): Promise<void> {
    const former = await this.leader('m1');
    await this.lab(how, former);
    try {
      const next = await waitFor('another leader', deadlineMs, async () => {
        const leader = await this.leader(former === 'm1' ? 'm2' : 'm1');
        return leader !== former && leader;
      });
      await meanwhile?.(next);
    } finally {
      await this.lab('start', former);
    }
    for (const host of this.hosts) await this.awaitState(host, 'ready');
  }
}
