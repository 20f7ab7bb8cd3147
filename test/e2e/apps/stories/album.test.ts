/** `examples/album` under uploads, through the edits and mistakes of twenty deployments. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { mustRun, run } from '../../support/command.ts';
import { waitFor } from '../../support/wait.ts';
import { postingWriter, protocols, request } from '../clients/curl.ts';
import { psql, query } from '../clients/session.ts';
import { assertEachOnce, Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs, domain, exampleFile } from '../lab.ts';

const lab = new AppsLab(2);
const uploads = new Writers('photo');
const folder = join(lab.directory, 'album');
const file = join(folder, 'compose.yml');
let client: string[] = [];

/** Returns a function that undoes the edit. */
function edit(from: string | RegExp, to: string, name = 'compose.yml'): () => void {
  const path = join(folder, name);
  const text = readFileSync(path, 'utf8');
  assert.notEqual(text.replace(from, to), text, `${name} has ${from}`);
  writeFileSync(path, text.replace(from, to));
  return () => writeFileSync(path, text);
}

/** Returns all that the command has printed. */
async function shoal(line: string, expected = 0): Promise<string> {
  const { code, stdout, stderr } = await run('node', lab.cliArguments(line.split(' ')), {
    timeoutMs: 10 * deadlineMs,
  });
  assert.equal(code, expected, stdout + stderr);
  return stdout + stderr;
}

const deployLine = `stack deploy -c ${file} --env-file ${join(folder, 'production.env')} prod`;
const deploy = (flags = '--strict', expected = 0): Promise<string> =>
  shoal(`${deployLine} ${flags}`, expected);

async function refuse(flags: string, reason: RegExp): Promise<void> {
  const count = (await states()).length;
  assert.match(await deploy(flags, 1), reason);
  assert.equal((await states()).length, count);
}

async function states(): Promise<string[]> {
  const { Deployments } = await lab.get<{ Deployments: { State: string }[] }>(
    'm1',
    '/shoal/v1/stacks/prod/deployments',
  );
  return Deployments.map(({ State }) => State);
}

async function get(...paths: readonly string[]): Promise<string> {
  const more = paths.slice(1).map((path) => `https://${domain}${path}`);
  return (await lab.exec('switch', 'curl', '-w', '\n', ...request(lab, paths[0] ?? '/'), ...more))
    .stdout;
}

const imageOf = (service: string): Promise<string> =>
  lab.cli(`service inspect --format {{.Spec.TaskTemplate.ContainerSpec.Image}} prod_${service}`);

/** Each acknowledged upload has its row, and the site returns its file. */
async function assertComplete(): Promise<void> {
  const acknowledged = uploads.acknowledged();
  const ids = await query([...client, ...psql('db', 'album')], 'select id from uploads');
  assertEachOnce(
    acknowledged,
    (await get(...ids.map((id) => `/uploads/${id}`))).trim().split('\n'),
  );
}

/** `allowed` matches the errors that clients may get. */
function step(title: string, work: () => Promise<unknown>, allowed = /^$/): void {
  test(title, async () => {
    const failures = await uploads.failuresIn(work);
    assert.deepEqual(
      failures.filter((error) => !allowed.test(error)),
      [],
    );
    await assertComplete();
  });
}

const listensAndDies =
  "(await import('node:net')).createServer({ pauseOnConnect: true }).listen(8080);\n" +
  'await new Promise(() => setTimeout(() => process.exit(1), 1500));\nconst uploadBytesMax';

describe('an application with uploads', () => {
  before(async () => {
    await lab.startWith('postgres', 'shop');
    cpSync(dirname(exampleFile('album')), folder, { recursive: true });
    // The image of the shop has Node.js and the driver, which the lab cannot download.
    edit(/^FROM.*npm install/s, 'FROM shop:latest\nUSER root', 'app/Dockerfile');
    edit('album.example.com', domain, 'production.env');
    edit('@hourly', '* * * * *');
    const git =
      'git init -q && git add . && git -c user.name=a -c user.email=a@a.test commit -qm first';
    await mustRun('sh', ['-c', `cd "$0" && ${git}`, folder]);
    await lab.createPassword('prod_db-password');
    await lab.createBackupTarget();
    assert.match(await deploy('--strict --build'), /Deployment 1 \([\da-f]{7}\) of stack prod/);
    await lab.trustRoutes();
    client = await lab.startClient('postgres:19', 'prod_default');
    const form = { path: '/uploads', fields: '', status: 201 };
    await uploads.start(...protocols.map((protocol) => postingWriter(lab, protocol, form, 4)));
  });
  after(() => {
    uploads.stop();
    return lab.down();
  });

  step('more and fewer replicas → all have the same files', async () => {
    const undo = edit('REPLICAS=2', 'REPLICAS=3', 'production.env');
    await deploy();
    await assertComplete();
    undo();
    await deploy();
    const restore = edit('shoal.volumes.together: "true"', '');
    await refuse('--strict', /replicas of service prod_web get different data/).finally(restore);
  });

  step('a build is rolled back → the next deployment does not bring it back', async () => {
    const undo = edit("'album\\n'", "'typo\\n'", 'app/server.js');
    await deploy('--strict --build -m greeting').finally(undo);
    assert.match(await get('/'), /typo/);
    const tasks = await shoal(
      'stack ps -f desired-state=running --format {{.Name}}={{.Version}} prod',
    );
    assert.match(tasks, /prod_db\.1=1 .*prod_web\.1=4 \([\da-f]{7}-dirty\)/s);
    await shoal('stack rollback --strict prod');
    edit('PGUSER: album', 'PGUSER: album\n    LOG: debug');
    assert.match(await deploy(), /prod_web: keeps its image/);
    assert.match(await get('/'), /album/);
  });

  step('a program opens its port and dies → all services return, or are listed', async () => {
    const images = (): Promise<string[]> => Promise.all(['web', 'worker', 'report'].map(imageOf));
    const good = await images();
    const undo = edit('const uploadBytesMax', listensAndDies, 'app/server.js');
    assert.match(await deploy('--build', 1), /Stack prod is back at deployment 6/);
    assert.deepEqual(await images(), good);
    const restore = edit('rollback_on_failure: true', 'rollback_on_failure: false');
    const output = await deploy('--build', 1).finally(restore).finally(undo);
    assert.match(output, /prod_web: 2 tasks of deployment 6 /);
    assert.match(output, /prod_report: the job of deployment 9 /);
    await shoal(/go back with "shoal (.*)"/.exec(output)?.[1] ?? assert.fail(output));
  });

  step('the routed service is renamed, and returns', async () => {
    const undo = edit('  web:', '  site:');
    await refuse('--yes', /Add --prune, which moves the route/);
    assert.match(
      await deploy('--strict --prune --build').finally(undo),
      /moved from prod_web to prod_site/,
    );
    await assertComplete();
    assert.match(await shoal('stack rollback --strict prod'), /moved from prod_site to prod_web/);
  });

  step(
    'the database is renamed, and returns → never two servers on its files',
    async () => {
      const undo = edit(/^ {2}db:/m, '  store:\n    networks: { default: { aliases: [db] } }');
      edit('db: { condition', 'store: { condition');
      await refuse('--yes', /prod_store and prod_db would both write to volume prod_rows/);
      await deploy('--strict --prune').finally(undo);
      // A server that starts beside another one finds that the database was not shut down.
      assert.match(await shoal('service logs prod_store'), /database system was shut down at/);
      await shoal('stack rollback --strict prod');
      assert.match(await shoal('service logs prod_db'), /database system was shut down at/);
    },
    /status 500/,
  );

  step('a volume is renamed → the plan says how to keep its data', async () => {
    edit(/rows:/g, 'tables:');
    await refuse('--strict', /data stays in volume prod_rows.*PROJECT_NAME\?\}_rows/s);
    edit(/^ {2}tables:/m, `  tables: { name: "\${COMPOSE_PROJECT_NAME?}_rows" }`);
    await deploy();
  });

  step('the wrong variables or file, or a rollback past the backups → named', async () => {
    await refuse(
      `--strict --env-file ${join(folder, 'staging.env')}`,
      /no longer answers at site\.test/,
    );
    const undo = edit(/^.*$/s, 'services: { blog: { image: "shop:latest" } }');
    await refuse('--strict --prune', /every service of the stack is removed/).finally(undo);
    edit(/^ {2}uploads:/m, '  uploads: { labels: { shoal.backup.schedule: "0 3 * * *" } }');
    await deploy();
    assert.match(
      await shoal('stack rollback --strict prod', 1),
      /prod_uploads is no longer backed up/,
    );
  });

  step('a leaked secret is replaced by hand → it does not return unnoticed', async () => {
    edit('worker.js]', 'worker.js]\n    secrets: [db-password, key]');
    edit(/^secrets:/m, 'secrets:\n  key: { file: key }');
    for (const name of ['key', 'fresh']) writeFileSync(join(folder, name), name);
    await deploy();
    assert.match(
      await shoal(`secret update prod_key ${join(folder, 'fresh')}`),
      /belongs to stack prod/,
    );
    await refuse('--strict', /gave to secret prod_key is replaced/);
    edit('key', 'fresh', 'key');
    await deploy();
  });

  step('the worker is pruned → a rollback brings it back with its secret', async () => {
    const undo = edit(/^ {2}worker:.*?\n\n/ms, '');
    edit('  key: { file: key }\n', '');
    await refuse('--strict', /prod_worker is no longer in the files/);
    await deploy('--strict --prune').finally(undo);
    await shoal('stack rollback --strict prod');
  });

  step('the client is killed → the next deployment goes on', async () => {
    edit('LOG: debug', 'LOG: info');
    const killed = spawn('node', lab.cliArguments(deployLine.split(' ')), { stdio: 'ignore' });
    await waitFor('it runs', deadlineMs, async () => (await states()).at(-1) === 'running');
    killed.kill('SIGKILL');
    edit('LOG: info', 'LOG: warn');
    await deploy();
    assert.deepEqual((await states()).slice(-2), ['interrupted', 'succeeded']);
  });

  test('in the end → the worker has seen every upload, and the job has run', async (t) => {
    uploads.stop();
    t.diagnostic(
      `${(await states()).length} deployments, ${uploads.acknowledged().length} uploads`,
    );
    assert.ok((await states()).length >= 20);
    const sums = uploads
      .acknowledged()
      .map((item) => createHash('sha256').update(item).digest('hex'));
    await waitFor('the worker and the job are done', deadlineMs, async () => {
      assertEachOnce(
        sums,
        await query([...client, ...psql('db', 'album')], 'select checksum from uploads'),
      );
      return /\d+ uploads/.test(await shoal('service logs prod_report'));
    });
  });
});
