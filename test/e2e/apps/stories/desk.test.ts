/** The Django application in `../desk`: harmless changes need no consent, although it has flaws. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { gitToolsPath, skipWithoutGitTools } from '../../../support/git-tools.ts';
import { encrypt } from '../../support/age.ts';
import { waitFor } from '../../support/wait.ts';
import { Checkout } from '../checkout.ts';
import { request } from '../clients/curl.ts';
import { AppsLab, deadlineMs } from '../lab.ts';

const lab = new AppsLab(2);
const site = 'desk.example.com';
const keyFile = join(lab.directory, 'age.key');

function visit(path: string, ...flags: readonly string[]): Promise<string> {
  return lab.mustExec('switch', 'curl', '--fail', ...request(lab, path, site), ...flags);
}

/** A checkout of the application, and its stack. */
class Desk extends Checkout {
  readonly #stack: string;
  #tickets = 0;

  constructor(stack: string, more: string) {
    const env = { PATH: `${process.env.PATH}:${gitToolsPath}`, SOPS_AGE_KEY_FILE: keyFile };
    const flags = `--build --env-file .env -c compose.yml ${more}`;
    super(lab, { project: 'desk', stack, flags, env });
    this.#stack = stack;
  }

  /** Each service with data writes some. The page must then show this text, and all tickets. */
  async use(text: string): Promise<void> {
    await lab.trustRoutes();
    await waitFor('the site', deadlineMs, () => visit('/healthz'));
    const name = `file-${++this.#tickets}`;
    await visit('/ticket', '-d', name);
    await visit(`/upload/${name}`, '-d', name);
    const digest = createHash('sha256').update(name).digest('hex').slice(0, 8);
    await waitFor('the worker', deadlineMs, async () => (await visit('/uploads')).includes(digest));
    // Redis would save its queue only after minutes.
    await lab.cli(`service exec ${this.#stack}_redis redis-cli save`);
    assert.equal(await visit('/media/file-1'), 'file-1');
    assert.equal(await visit('/'), `${text} tickets=${this.#tickets}\n`);
  }

  async changeTwice(): Promise<void> {
    await this.deploy();
    await this.use('v2 sale');

    this.edit('.env', 'BANNER=sale', 'BANNER=news');
    await this.deploy();
    await this.use('v2 news');

    this.edit('app/desk/views.py', '"v2"', '"v3"');
    this.edit('static/site.css', 'teal', 'navy');
    await this.deploy();
    await this.use('v3 news');
    assert.match(await visit('/static/site.css'), /navy/);
  }
}

describe('a Django application', () => {
  before(() => lab.startWith('pybase', 'nginx', 'postgres', 'redis'));
  after(() => lab.down());

  test("the laptop's file with a route → two changes need no --yes, and Redis needs it once", async (t) => {
    const desk = new Desk('first', '-c compose.first.yml');
    t.after(() => lab.cli('stack rm first'));
    desk.write('.env', desk.read('env.example'));
    await desk.changeTwice();

    // An update of Redis is not harmless, because its queue is in the image's VOLUME.
    desk.edit('compose.yml', '--protected-mode no', '--protected-mode no --timeout 600');
    await assert.rejects(desk.deploy(), /exited with 1.*warning: .*first_redis.*\/data.*--yes/s);
    await desk.deploy('--yes');
    await lab.cli('service exec first_redis redis-cli save');
    desk.edit('compose.yml', '--timeout 600', '--timeout 900');
    await desk.deploy();
  });

  test('the file for production → two changes need no --yes', {
    skip: skipWithoutGitTools,
  }, async () => {
    const desk = new Desk('final', '-c compose.final.yml --carry-paths --decrypt');
    const [secrets = ''] =
      /^SECRET_KEY=.*\nPOSTGRES_PASSWORD=.*\n/.exec(desk.read('env.example')) ?? [];
    desk.write('final-secrets.age', await encrypt(keyFile, secrets));
    desk.write('.env', `DOMAIN=${site}\nBANNER=sale\nMQTT_PORT=1884\n`);
    await lab.createBackupTarget();
    await desk.changeTwice();
  });
});
