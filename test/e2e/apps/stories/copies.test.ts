/** Copies of real applications beside production, which serves its clients all the time. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { gitToolsPath, skipWithoutGitTools } from '../../../support/git-tools.ts';
import { switchAddress } from '../../edge/edge-lab.ts';
import { encrypt } from '../../support/age.ts';
import { waitFor } from '../../support/wait.ts';
import { Checkout } from '../checkout.ts';
import { postingWriter, protocols, request } from '../clients/curl.ts';
import { Receiver } from '../clients/receiver.ts';
import { Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs, domain, password } from '../lab.ts';

const lab = new AppsLab(2);

function visit(site: string, path: string, ...flags: readonly string[]): Promise<string> {
  return lab.mustExec('switch', 'curl', '--fail', ...request(lab, path, site), ...flags);
}

before(async () => {
  await lab.startWith('pybase', 'nginx', 'postgres', 'redis', 'shop');
  await lab.createBackupTarget();
});
after(() => lab.down());

describe('the album', () => {
  const uploads = new Writers('photo');
  const project = '../../../examples/album';
  const checkout = (stack: string): Checkout => {
    const flags = '--build --env-file production.env';
    const one = new Checkout(lab, { project, stack, flags });
    // The image of the shop has Node.js and the driver, which the lab cannot download.
    one.write('app/Dockerfile', 'FROM shop:latest\nUSER root\nCOPY *.js ./\n');
    one.edit('production.env', 'album.example.com', domain);
    for (const volume of ['rows', 'uploads'])
      one.edit(
        'compose.yml',
        `\n  ${volume}:\n`,
        `\n  ${volume}: { labels: { shoal.backup.schedule: "@daily" } }\n`,
      );
    return one;
  };
  const fetchIn = (stack: string, path: string): Promise<string> =>
    lab.cli(`service exec ${stack}_worker -- wget -qO- http://web:8080${path}`);

  const upload = async (text: string): Promise<string> =>
    (await visit(domain, '/uploads', '-d', text)).trim();
  let saved = '';

  before(async () => {
    await lab.createPassword('album_db-password');
    await checkout('album').deploy();
    await lab.trustRoutes();
    saved = await upload('the first photo');
    for (const volume of ['rows', 'uploads']) await lab.cli(`backup run album_${volume}`);
    const form = { path: '/uploads', fields: '', status: 201 };
    await uploads.start(...protocols.map((protocol) => postingWriter(lab, protocol, form, 2)));
  });
  after(() => {
    uploads.stop();
    return lab.cli('stack rm album trial');
  });

  test('a copy → shows the saved row and file, and no later one', async () => {
    const later = await upload('a later photo');
    assert.deepEqual(await uploads.failuresIn(() => lab.cli('stack copy album trial')), []);
    const rows = "select '/uploads/' || id from uploads";
    assert.equal(await lab.cli('service exec trial_db -- psql -U album -Atc', rows), `${saved}\n`);
    assert.equal(await fetchIn('trial', saved), 'the first photo');
    await assert.rejects(fetchIn('trial', later), /404/);
  });

  test('a broken migration → exits with 1, and production fails no request', async () => {
    const branch = checkout('trial');
    const broken =
      "await pool.query('drop table uploads');\nawait pool.query('oops');\nawait pool.end(";
    branch.edit('app/migrate.js', 'await pool.end(', broken);
    const deploy = () => assert.rejects(branch.deploy(), /exited with 1.*syntax error.*oops/s);
    assert.deepEqual(await uploads.failuresIn(deploy), []);
  });
});

describe('the Django application', { skip: skipWithoutGitTools }, () => {
  const [site, preview] = ['desk.example.com', 'pr-41.example.com'];
  const keyFile = join(lab.directory, 'age.key');
  const env = { PATH: `${process.env.PATH}:${gitToolsPath}`, SOPS_AGE_KEY_FILE: keyFile };
  const flags =
    '--build --env-file .env -c compose.yml -c compose.final.yml --carry-paths --decrypt';
  const login = ['--user', `ann:${password}`];
  let secrets = '';

  function checkout(stack: string, host: string): Checkout {
    const one = new Checkout(lab, { project: 'desk', stack, flags, env });
    one.write(`${stack}-secrets.age`, secrets);
    one.write('.env', `DOMAIN=${host}\nBANNER=${stack}\nMQTT_PORT=1884\n`);
    return one;
  }

  /** Those of the `HOST:PORT` that accept a connection of the service. */
  async function reached(service: string, targets: readonly string[]): Promise<string[]> {
    const script = `import socket, sys
for one in sys.argv[1:]:
  try: socket.create_connection(one.split(":"), 3); print(one)
  except OSError: pass`;
    const output = await lab.cli(`service exec ${service} -- python3 -c`, script, ...targets);
    return output.split('\n').slice(0, -1);
  }

  before(async () => {
    secrets = await encrypt(keyFile, 'SECRET_KEY=key\nPOSTGRES_PASSWORD=word\n');
    await checkout('desk', site).deploy();
    await lab.trustRoutes();
    await waitFor('the site', deadlineMs, () => visit(site, '/ticket', '-d', 'saved'));
    await visit(site, '/upload/note', '-d', 'a saved upload');
    for (const volume of ['pgdata', 'uploads', 'mqtt']) await lab.cli(`backup run desk_${volume}`);
    await visit(site, '/ticket', '-d', 'later');
    await lab.cli('stack copy desk pr-41');
  });
  after(() => lab.cli('stack rm desk pr-41'));

  test('a route → needs a protection and consent, and then shows rows and uploads', async () => {
    const branch = checkout('pr-41', preview);
    await branch.deploy();
    assert.doesNotMatch(await lab.cli('route ls'), /pr-41/);

    writeFileSync(join(lab.directory, 'staff'), `ann:${password}\n`);
    await lab.cli('secret create staff', join(lab.directory, 'staff'));
    branch.edit('compose.final.yml', 'shoal.route.log: "true"', 'shoal.route.users: staff');
    await assert.rejects(branch.deploy(), /reaches a copy of desk, with its data.*--yes/s);
    await branch.deploy('--yes');
    await waitFor('the preview', deadlineMs, () => visit(preview, '/healthz', ...login));
    await assert.rejects(visit(preview, '/'), /401/);
    assert.equal(await visit(preview, '/', ...login), 'v2 pr-41 tickets=1\n');
    assert.equal(await visit(preview, '/media/note', ...login), 'a saved upload');
  });

  test("its worker and scheduler → work, and reach nothing of production's", async () => {
    await visit(preview, '/upload/draft', '-d', 'draft', ...login);
    await waitFor('the worker', deadlineMs, async () =>
      /"draft": "\w{8}"/.test(await visit(preview, '/uploads', ...login)),
    );
    assert.doesNotMatch(await visit(site, '/uploads'), /draft/);
    assert.equal(await visit(site, '/'), 'v2 desk tickets=2\n');

    await lab.spawn('switch', 'mail', process.execPath, '--eval', 'net.createServer().listen(25)');
    const address = async (service: string): Promise<string> =>
      (
        await lab.cli(
          'service exec desk_worker -- python3 -c',
          `import socket; print(socket.gethostbyname("${service}"))`,
        )
      ).trim();
    const targets = [
      `${await address('db')}:5432`,
      `${await address('redis')}:6379`,
      `${lab.address('m1')}:443`,
      `${lab.address('w1')}:1884`,
      `${switchAddress}:25`,
    ];
    assert.deepEqual(await reached('desk_worker', targets), targets);
    for (const service of ['pr-41_worker', 'pr-41_beat'])
      assert.deepEqual(await reached(service, [...targets, 'redis:6379']), ['redis:6379']);
  });
});

describe('the drill of the shop', () => {
  const receiver = new Receiver(lab);
  const sql = (text: string): Promise<string> =>
    lab.cli('service exec shop_db -- psql -U shop -c', text);
  const alerted = (part: 'Begun' | 'Ended') =>
    receiver
      .alerts()
      .flatMap((alert) => alert[part].filter(({ Stack }) => /shop|drill/.test(Stack ?? '')));

  async function drillAfter(text: string): Promise<string> {
    await sql(text);
    await lab.cli('backup run shop_db');
    return lab.cli('service run-now shop_drill');
  }

  before(async () => {
    await lab.createPassword('shop_db-password');
    await lab.deploy('shop', 'shop', 'shop.test');
    await receiver.start();
  });

  test('an emptied database → one alert, which ends with the next good drill', async () => {
    const order = "insert into orders (item) values ('teapot')";
    await drillAfter(order);
    assert.match(await lab.cli('backup status'), /^shop_drill +@weekly +.* ago +\S+/m);

    for (let round = 0; round < 2; round++)
      await assert.rejects(drillAfter('delete from orders'), /the backup has 0 orders/);
    await waitFor('the alert', deadlineMs, async () => alerted('Begun').length > 0);
    await drillAfter(order);
    await waitFor('its end', deadlineMs, async () => alerted('Ended').length > 0);
    assert.deepEqual(
      alerted('Begun').map(({ Kind }) => Kind),
      ['drill'],
    );
  });
});
