/** `examples/shop` on the networks of providers, whose links are narrow and drop foreign sources. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { largeBytes, largePageServer } from '../../support/providers.ts';
import { waitFor } from '../../support/wait.ts';
import { postingWriter, protocols, request } from '../clients/curl.ts';
import { psql, query } from '../clients/session.ts';
import { assertEachOnce, Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs } from '../lab.ts';

function story(network: string, publicTraffic?: 'clear'): void {
  const lab = new AppsLab(2);
  const posts = new Writers('post');
  let database: string[] = [];

  /** Does the work and returns the clients' errors. No client may hang, and no order be lost. */
  const failuresIn = async (work: () => Promise<unknown>): Promise<string[]> => {
    const failures = await posts.failuresIn(work);
    assertEachOnce(posts.acknowledged(), await query(database, 'select item from orders'));
    return failures;
  };

  before(async () => {
    lab.upFlags = `${network} --mtu 1450 --drop-foreign --disk w1=4G --disk w2=4G`.split(' ');
    await lab.startWith('postgres', 'shop');
    if (publicTraffic) await lab.cli(`swarm update --yes --public-traffic ${publicTraffic}`);
    await lab.createPassword('shop_db-password');
    await lab.createBackupTarget();
  });
  after(() => {
    posts.stop();
    return lab.down();
  });

  test('a deployment → the route takes orders', async () => {
    await lab.deploy('shop', 'shop');
    await lab.trustRoutes();
    database = [...(await lab.startClient('postgres:19', 'shop_default')), ...psql('db', 'shop')];
    const form = { path: '/orders', fields: '', status: 201 };
    await posts.start(...protocols.map((protocol) => postingWriter(lab, protocol, form, 5)));
  });

  test('more replicas, and a new version → no order fails', async () => {
    assert.deepEqual(await failuresIn(() => lab.cli('service scale shop_web=4')), []);
    await lab.changeImage('shop:latest');
    assert.deepEqual(await failuresIn(() => lab.planned(() => lab.deploy('shop', 'shop'))), []);
  });

  test('5 MB from a worker → arrive through the overlay, a route and a published port', async () => {
    const [row] = await query(database, `select repeat('x', ${largeBytes})`);
    assert.equal(row?.length, largeBytes);
    const ways = '--label shoal.route=large.test:80 --publish 8080:80 --update-monitor 0s';
    await lab.cli(`service create --name large --no-resolve-image ${ways}`, ...largePageServer);
    const published = ['-m', '60', `http://${lab.address('m1')}:8080/large`];
    for (const target of [request(lab, '/large', 'large.test'), published]) {
      const size = ['-fsS', '-o', '/dev/null', '-w', '%{size_download}'];
      const bytes = await waitFor('the page', deadlineMs, () =>
        lab.mustExec('switch', 'curl', ...size, ...target),
      );
      assert.equal(Number(bytes), largeBytes);
    }
  });

  test('the database moves → no order fails', async () => {
    const { host } = await lab.placeOf('shop_db');
    assert.deepEqual(await failuresIn(() => lab.cli('volume move shop_db')), []);
    assert.notEqual((await lab.placeOf('shop_db')).host, host);
  });

  test("a power cut of the database's node → it returns with all orders", async () => {
    const { host } = await lab.placeOf('shop_db');
    await failuresIn(async () => {
      await lab.lab('power-cut', host);
      await lab.awaitState(host, 'down');
      await lab.powerOn(host);
    });
    await waitFor('the networks are whole', deadlineMs, () => lab.cli('network verify'));
  });
}

describe('public addresses of /32', () => story('--public'));
describe('all nodes behind NAT, at several providers', () => story('--nat all --apart'));
describe('some nodes behind NAT', () => story('--nat m1 --nat w1 --apart'));
describe('some nodes behind NAT, in clear text', () => story('--nat m1 --nat w1 --apart', 'clear'));
