/** The ways into the part `postgres-17`: from the example of 0.5.0, and from another server. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { stepsOf as blocksOf, withAddition } from '../../../manual/steps.ts';
import { mustType } from '../../support/manual.ts';
import { waitFor } from '../../support/wait.ts';
import { commits, root } from '../../upgrade/lab.ts';
import { assertEachOnce } from '../clients/writers.ts';
import { deadlineMs } from '../lab.ts';
import { Patroni } from '../patroni.ts';
import { HaLab, stepsOf } from '../postgres-ha.ts';

const lab = new HaLab();
const store = new Patroni(lab, 'store');

const [stack = '', settings = ''] = blocksOf(
  readFileSync(join(root, 'docs/guides/postgres.md'), 'utf8'),
).flatMap((block) => (block.kind === 'file' ? block.text : []));

function run(...lines: readonly string[]): Promise<string> {
  return mustType(lab, 'm1', [`cd ${lab.directory}`, ...lines].join('\n'));
}

function deployBlog(file: string): Promise<string> {
  writeFileSync(join(lab.directory, 'compose.yml'), file);
  return run('shoal stack deploy -c compose.yml blog');
}

function askBlog(sql: string): Promise<string> {
  return lab.cli('service exec blog_dump -- with-login psql -Atc', sql);
}

describe('a move to the part', () => {
  before(async () => {
    await lab.startSwarm('shop', 'postgres-15', 'postgres-17');
    const git = `git -c safe.directory=${root} -C ${root}`;
    await run(`${git} archive ${commits['0.5.0']} examples | tar -x`);
    await lab.deployShop(join(lab.directory, 'examples/postgres-ha'));
  });
  after(() => lab.down());

  test('the new example over that of 0.5.0 → refused and rolled back, without a failover', async (t) => {
    const changes = await lab.withCustomers(t, async () => {
      await assert.rejects(lab.deploy('postgres-ha', 'shop', 'shop.test'), /to a new stack/);
      await waitFor('both rollbacks', 2 * deadlineMs, async () => {
        const states = await lab.cli(
          'service inspect -f {{.UpdateStatus.State}} shop_db shop_etcd',
        );
        return states === 'rollback_completed\n'.repeat(2);
      });
    });
    assert.equal(changes, 0);
  });

  test('the steps of the page → the new stack has all orders, and takes more', async () => {
    await run(
      `cp ${root}/examples/postgres-ha/compose.yml .`,
      ...stepsOf('Move from PostgreSQL 15'),
    );
    await lab.customers.awaitService();
    lab.customers.stop();
    assertEachOnce(lab.customers.acknowledged(), await store.query('select item from orders'));
  });

  test("the page's stack beside it, with a dump of the other → the same orders", async () => {
    writeFileSync(join(lab.directory, 'compose.yml'), stack);
    const extension = 'create extension dblink';
    await store.query(extension);
    const byHand = `shoal service exec shop_dump -- with-admin psql -c '${extension}'\n`;
    const steps = [...stepsOf('Add it to a stack'), byHand, ...stepsOf('Bring your own database')]
      .join('')
      .replaceAll('shop', 'blog')
      .replace('docker compose exec -T db', 'shoal service exec store_dump -- with-login')
      .replace(/OLD_\w+/g, 'shop');
    await run(steps, 'shoal stack rm store');
    const items = await askBlog('select item from orders');
    assertEachOnce(lab.customers.acknowledged(), items.trim().split('\n'));
  });

  test('a newer image of the same name → a deployment changes nothing', async () => {
    await lab.changeImage('shoal-postgres:17');
    const images = (): Promise<string> =>
      lab.cli('service inspect -f {{.Spec.TaskTemplate.ContainerSpec.Image}} blog_db blog_etcd');
    const former = await images();
    await run('shoal stack deploy --build -c compose.yml blog');
    assert.equal(await images(), former);
  });

  test("the page's settings → they apply; a wrong one → the update stops, and names it", async () => {
    const file = withAddition(stack, settings);
    await deployBlog(file);
    await assert.rejects(deployBlog(file.replace('_buffers', '_bufers')), /shared_bufers/);
    assert.equal(await askBlog('show shared_buffers; show max_connections'), '256MB\n200\n');
  });
});
