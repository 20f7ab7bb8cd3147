/**
 * Each example takes a harmless change twice, without a terminal and without `--yes`. The change
 * replaces all tasks, after clients have made them write their data.
 */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { UsernsJson } from '#services/shared/api-types/userns';
import { waitFor } from '../../support/wait.ts';
import { Author } from '../clients/author.ts';
import { request } from '../clients/curl.ts';
import { examples } from '../examples.ts';
import { AppsLab, deadlineMs, domain, exampleCommand, password } from '../lab.ts';

const lab = new AppsLab(2);
const isPrivate = process.env.SHOAL_LAB_USERNS === 'private';

async function visit(path: string, ...flags: readonly string[]): Promise<string> {
  await lab.trustRoutes();
  const curl = ['curl', '--fail', ...request(lab, path), ...flags];
  return waitFor(path, deadlineMs, () => lab.mustExec('switch', ...curl));
}

async function order(round: number): Promise<void> {
  const answer = await visit('/orders', '-d', 'teapot');
  assert.ok(Number(answer.split(' ')[1]) > round, answer);
}

const photos: string[] = [];

async function upload(round: number): Promise<void> {
  photos.push((await visit('/uploads', '-d', `photo-${round}`)).trim());
  assert.equal(await visit(`${photos[0]}`), 'photo-0');
}

const author = new Author(lab);

async function comment(round: number): Promise<void> {
  await lab.trustRoutes();
  if (round === 0) await author.install();
  const { path, fields } = author.commentForm();
  await author.browse(path, '-d', `${fields}remark-${round}`);
  assert.match(await author.browse('/?p=1', '--location'), /remark-0/);
}

async function insert(round: number): Promise<void> {
  const sql = `create table if not exists rounds (id int primary key);
    insert into rounds values (${round}); select count(*) from rounds`;
  const line = `service exec galera_db.1 -- mariadb -N -h db -u app -p${password} app -e`;
  assert.equal(Number(await lab.cli(line, sql)), round + 1);
}

async function push(round: number): Promise<void> {
  const redis = 'service exec cache_redis.1 -- redis-cli -h redis';
  assert.equal(Number(await lab.cli(`${redis} rpush rounds ${round}`)), round + 1);
  await lab.cli(`${redis} save`);
}

async function collect(round: number): Promise<void> {
  await waitFor('samples and lines', deadlineMs, async () => {
    assert.match(await lab.cli(exampleCommand('monitoring', 'promtool')), /node_load1\{/);
    const lines = await lab.cli(exampleCommand('monitoring', 'grep'));
    return lines.split('Server is ready').length > round + 1;
  });
}

/** By example. Each writes data, and throws unless the data of earlier rounds is there. */
const uses: Readonly<Record<string, (round: number) => Promise<unknown>>> = {
  shop: order,
  album: upload,
  wordpress: comment,
  galera: insert,
  'redis-ha': push,
  monitoring: collect,
  'postgres-ha': order,
};

/** Returns a stack file that gives each service of the stack another variable. */
async function changeOf(stack: string, round: number): Promise<string> {
  const names = (await lab.cli(`stack services --format {{.Name}} ${stack}`)).trim().split('\n');
  const change = { environment: { ROUND: `${round}` } };
  const services = Object.fromEntries(names.map((name) => [name.slice(stack.length + 1), change]));
  const file = join(lab.directory, 'change.yml');
  writeFileSync(file, JSON.stringify({ services }));
  return file;
}

async function assertNoRoot(): Promise<void> {
  const { Services } = await lab.get<UsernsJson>('m1', '/shoal/v1/userns');
  assert.ok(
    Services.length > 0 && Services.every(({ IsPrivate, RunsAsRoot }) => IsPrivate && !RunsAsRoot),
  );
}

describe('a harmless change, twice', () => {
  before(async () => {
    await lab.start();
    await lab.createBackupTarget();
  });
  after(() => lab.down());

  for (const [name, { stack, images, secrets, flags = [], hasHostAccess }] of Object.entries(
    examples,
  )) {
    const skip = hasHostAccess && isPrivate && "needs the nodes' user namespace";
    test(`${name} → needs no --yes, and keeps its data`, { skip }, async (t) => {
      const use = uses[name] ?? assert.fail(name);
      const deploy = (...more: readonly string[]): Promise<string> =>
        lab.deploy(name, stack, domain, ...flags, ...more);
      t.after(() => lab.cli(`stack rm ${stack}`));
      await lab.loadStandIns(...images);
      for (const secret of secrets) await lab.createPassword(`${stack}_${secret}`);
      await deploy();
      await use(0);
      for (const round of [1, 2]) {
        await deploy('-c', await changeOf(stack, round));
        await use(round);
      }
      if (isPrivate) await assertNoRoot();
    });
  }
});
