/** The Django application in `../desk` has only a route, and loses no request to planned work. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { Checkout } from '../checkout.ts';
import { Census } from '../clients/census.ts';
import { request, startVisitors, type Visitors } from '../clients/curl.ts';
import { assertEachOnce } from '../clients/writers.ts';
import { AppsLab, deadlineMs } from '../lab.ts';

const lab = new AppsLab(2);
const site = 'desk.example.com';
const flags = '--build --env-file .env -c compose.yml -c compose.first.yml';
const loners = ['desk_redis', 'desk_beat', 'desk_worker', 'desk_db'];
let desk: Checkout;
let visitors: Visitors;
let census: Census;

function visit(path: string, ...options: readonly string[]): Promise<string> {
  return lab.mustExec('switch', 'curl', '--fail', ...request(lab, path, site), ...options);
}

function writeMigration(name: string, sql: string): void {
  const lines = [
    'from django.db import migrations',
    'class Migration(migrations.Migration):',
    '    dependencies = [("desk", "0001_initial")]',
    `    operations = [migrations.RunSQL("${sql}")]`,
  ];
  desk.write(`app/desk/migrations/${name}.py`, `${lines.join('\n')}\n`);
}

async function query(sql: string): Promise<string[]> {
  return (await lab.cli('service exec desk_db psql -U desk -Atc', sql)).trim().split(/\r?\n/);
}

/** Afterwards, the page begins with `text`. */
async function losesNothing(text: string, work: () => Promise<unknown>): Promise<void> {
  assert.deepEqual(await visitors.failuresIn(work), []);
  assert.match(await visit('/'), new RegExp(`^${text} `));
  assertEachOnce(visitors.acknowledged(), await query('select title from desk_ticket'));
  assert.deepEqual(census.most, Object.fromEntries(loners.map((name) => [name, 1])));
}

describe('Django behind nginx, without settings', () => {
  before(async () => {
    await lab.startWith('pybase', 'nginx', 'postgres', 'redis');
    desk = new Checkout(lab, { project: 'desk', stack: 'desk', flags });
    desk.write('.env', desk.read('env.example').replace('sale', 'round-0'));
    await desk.deploy();
    await lab.trustRoutes();
    await waitFor('the site', deadlineMs, () => visit('/'));
    await visit('/upload/first', '-d', 'first');
    census = new Census(lab, loners);
    visitors = await startVisitors(lab, { site, path: '/ticket', fields: '', status: 200 }, '/');
  });
  after(async () => {
    visitors?.stop();
    await census?.stop();
    await lab.down();
  });

  test('requests need the web server, the database and the broker, and nothing else', async () => {
    const format = '{{.Spec.Name}} {{json .UpstreamStatus}}';
    const names = ['web', 'db', 'redis', 'worker', 'beat', 'migrate', 'mqtt'];
    const text = await lab.cli('service inspect -f', format, ...names.map((one) => `desk_${one}`));
    assert.deepEqual(text.match(/^\w+(?= .*desk_nginx)/gm), ['desk_web', 'desk_db', 'desk_redis']);
  });

  test('ten deployments of variables, code and static files', async () => {
    for (let round = 1; round <= 10; round++) {
      desk.edit('.env', `round-${round - 1}`, `round-${round}`);
      if (round % 3 === 0) desk.write('app/desk/notes.py', `ROUND = ${round}\n`);
      if (round % 5 === 0) desk.write('static/site.css', `/* ${round} */\n`);
      await losesNothing(`v2 round-${round}`, () => desk.deploy());
    }
  });

  test('two rollbacks of the stack, and one of the web server', async () => {
    await losesNothing('v2 round-9', () => lab.cli('stack rollback desk'));
    await losesNothing('v2 round-\\d+', () => lab.cli('stack rollback desk'));
    await losesNothing('v2 round-\\d+', () => lab.cli('service rollback desk_web'));
  });

  test('a failing migration → the old version serves on', async () => {
    writeMigration('0002_notes', 'select 1 / 0');
    desk.edit('app/desk/views.py', '"v2"', '"v3"');
    await losesNothing('v2', () => assert.rejects(desk.deploy(), /desk_migrate/));
  });

  test('the database and the migration change together', async () => {
    writeMigration('0002_notes', 'create table notes (text text)');
    desk.edit('compose.yml', 'POSTGRES_USER: desk', 'POSTGRES_USER: desk\n      TZ: UTC');
    await losesNothing('v3 round-10', () => desk.deploy());
    assert.deepEqual(await query('select count(*) from notes'), ['0']);
  });

  test('the broker is replaced during uploads, and the web server during a slow request', async () => {
    const form = { site, path: '/upload/more', fields: '', status: 200 };
    const uploads = await startVisitors(lab, form, '/slow');
    const failures = await uploads
      .failuresIn(async () => {
        await losesNothing('v3', () => lab.cli('service update --force --yes desk_redis'));
        await losesNothing('v3', () => lab.cli('service update --force desk_web'));
      })
      .finally(uploads.stop);
    assert.deepEqual(failures, []);
  });

  test('each worker is drained in turn', async () => {
    for (const host of ['w1', 'w2']) {
      await losesNothing('v3', () => lab.cli(`node drain --yes ${host}`));
      await lab.cli(`node update --availability active ${host}`);
    }
    assert.equal(await visit('/media/first'), 'first');
  });
});
