/**
 * A swarm of the last release is upgraded node by node, while clients use it. On the way, each
 * version leads and deploys.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { skipWithoutGitTools } from '../../../support/git-tools.ts';
import { encrypt, provideDecryption } from '../../support/age.ts';
import { isError } from '../../support/daemon-logs.ts';
import { GitServer } from '../../support/git-server.ts';
import { waitFor } from '../../support/wait.ts';
import { postingWriter, protocols } from '../clients/curl.ts';
import { Writers } from '../clients/writers.ts';
import { deadlineMs, domain } from '../lab.ts';
import { MixedLab, release, skip, version } from '../mixed-lab.ts';

const lab = new MixedLab();
const server = new GitServer(lab);
const visitors = new Writers('visit');
/** Lists each container of the stacks `site` and `shop`, which no step changes, and their history. */
let untouched: string[] = [];

const quick = 'update_config: { monitor: 1s }, rollback_config: { monitor: 1s }';
const onWorker = `deploy: { placement: { constraints: [node.role == worker] }, ${quick} }`;

/** `ledger` has its data in a folder of its node, and `queue` in the VOLUME of a loaded image. */
const site = `
services:
  web:
    image: busybox
    command: sh -c 'echo hello >/index.html; exec httpd -f -h /'
    deploy: { mode: global, labels: { shoal.route: '${domain}:80' } }
  ledger: { image: busybox, command: sleep 1d, init: true, volumes: ['/var/local:/data'] }
  queue: { image: 'redis:7.2', ${onWorker} }
  diary: &diary { image: busybox, command: sh -c 'seq 20000; sleep 1d', init: true, ${onWorker} }
  packed:
    <<: *diary
    logging: { options: { compress: 'true', max-size: 200k, max-file: '5' } }`;

const followed = `
services:
  app:
    build: .
    command: sleep 1d
    init: true
    env_file: settings.env.age
    volumes: ['./data:/data']
    ${onWorker}`;

/** Another manager's build gives another image, so a needless one would replace the task. */
const Dockerfile = 'FROM busybox\nCOPY page /\nRUN head -c 16 /dev/urandom >/build\n';

const manual = (volume: string, round: string): string => `
services:
  store:
    image: busybox
    command: sh -c 'echo ${round} >>/data/rounds; exec sleep 1d'
    init: true
    volumes: ['${volume}:/data']
    ${onWorker}
volumes: { ${volume}: {} }`;

/** Returns the command that deploys the text. */
function deployment(stack: string, text: string): string {
  const file = join(lab.directory, `${stack}.yml`);
  writeFileSync(file, text);
  return `stack deploy -c ${file} ${stack}`;
}

async function inTask(service: string, script: string): Promise<string> {
  return (await lab.cli(`service exec ${service} -- sh -c`, script)).trim();
}

async function listUntouched(): Promise<string[]> {
  const found = [await lab.releaseShoal('m1', 'stack history --no-trunc shop')];
  for (const host of lab.hosts) {
    const containers = await lab.containers(host);
    const kept = containers.filter(({ Names }) => /^\/(site|shop)_/.test(`${Names}`));
    const format = '{{.Name}} {{.Id}} {{.State.Pid}} {{.State.StartedAt}} {{.Config.Hostname}}';
    const ids = kept.map(({ Id }) => Id).sort();
    found.push(await lab.mustDocker(host, 'inspect', '--format', format, ...ids));
  }
  return found;
}

async function deploySite(): Promise<void> {
  for (const host of lab.hosts) {
    // The hosts share this machine's files, but each needs a folder of its own.
    mkdirSync(lab.path(host, 'folder'));
    await lab.mustExec(host, 'mount', '--bind', lab.path(host, 'folder'), '/var/local');
  }
  await lab.loadStandIns('redis');
  await lab.releaseShoal('m1', deployment('site', site));
  await inTask('site_ledger', 'echo entries >/data/ledger');
  await inTask('site_queue', 'redis-cli rpush jobs first; redis-cli save');
}

/** The stacks `shop` and `blog` follow the branches of their names. */
async function followStacks(): Promise<void> {
  const key = join(lab.directory, 'age.key');
  const settings = await encrypt(key, 'TOKEN=hush-hush\n');
  await server.start();
  const files = { 'compose.yml': followed, 'settings.env.age': settings, Dockerfile, page: '0' };
  await server.commit('First', files);
  await lab.releaseShoal('m1', `secret create git ${server.path('https')}`);
  await lab.releaseShoal('m1', `secret create age ${key}`);
  for (const stack of ['shop', 'blog']) {
    await server.shell(`git checkout -qb ${stack}`);
    const flags = `--git ${server.url} --ref ${stack} --git-secret git --decrypt-secret age`;
    await lab.releaseShoal('m1', `stack follow ${flags} --build ${stack}`);
    await inTask(`${stack}_app`, 'echo uploads >/data/note');
  }
}

/** A push and deployments of both clients go through, and this version's client guards the data. */
async function deployRound(round: string): Promise<void> {
  await server.commit('Edit', { page: `${round}\n` });
  await lab.mustShoal('m2', 'stack sync blog');
  const found = await inTask('blog_app', 'cat /page /data/note; echo $TOKEN');
  assert.equal(found, `${round}\nuploads\nhush-hush`);

  await lab.releaseShoal('m2', deployment('notes', manual('rows', `${round}-old`)));
  await assert.rejects(
    lab.mustShoal('m1', deployment('notes', manual('other', round))),
    /exited with 1.*notes_rows.*--yes/s,
  );
  await lab.mustShoal('m1', deployment('notes', manual('rows', `${round}-new`)));
  assert.equal(await inTask('notes_store', 'tail -n 2 /data/rounds'), `${round}-old\n${round}-new`);
}

/** Restarts daemons, and then requires that the swarm works and has replaced nothing. */
function step(title: string, round: string, restart: () => Promise<void>): void {
  test(`${title} → no request fails, no container is replaced, and deployments work`, async () => {
    const failures = await visitors.failuresIn(async () => {
      await restart();
      await lab.mustShoal('m2', 'stack sync shop');
      await deployRound(round);
    });
    // The release has written these lines, and compressed those of `packed`.
    assert.equal(await lab.mustShoal('m2', 'stack logs --raw -E --grep ^777$ site'), '777\n777\n');
    assert.deepEqual(failures, []);
    assert.deepEqual(await listUntouched(), untouched);
  });
}

describe(`an upgrade from ${release}`, { skip: skip || skipWithoutGitTools }, () => {
  before(async () => {
    provideDecryption(lab);
    await lab.start();
    // With the default heartbeat, a busy machine could make a node look down.
    await lab.releaseShoal('m1', 'swarm update --dispatcher-heartbeat 5s');
    await deploySite();
    await followStacks();
    await lab.trustRoutes();
    const page = { path: '/', fields: '', status: 200, isGet: true };
    await visitors.start(...protocols.map((protocol) => postingWriter(lab, protocol, page, 2)));
    untouched = await listUntouched();
  });
  after(() => {
    visitors.stop();
    return lab.down();
  });

  step('a follower is upgraded', 'follower', async () => {
    await lab.restart('m2', 'checkout');
    await lab.lead('m1');
  });

  step(`${version} leads the nodes of ${release}`, 'leader', () => lab.lead('m2'));

  step(`the worker is upgraded, and ${release} leads again`, 'worker', async () => {
    await lab.restart('w1', 'checkout');
    await lab.lead('m1');
  });

  step('the last manager is upgraded', 'all', () => lab.restart('m1', 'checkout'));

  test('after the upgrade → the service that waits for its folder is named', async () => {
    const { stdout } = await lab.shoal('m1', 'status', '--all');
    assert.match(stdout, /site_ledger.*\/var\/local/);
  });

  test('after the upgrade → the other manager has a copy of the loaded image', async () => {
    const id = (await lab.mustDocker('m1', 'inspect', '--format', '{{.Id}}', 'redis:7.2')).trim();
    await waitFor('the copy', deadlineMs, () => lab.mustDocker('m2', 'image', 'inspect', id));
  });

  test('after the upgrade → an update that discards files from before it is refused', async () => {
    await assert.rejects(
      lab.mustShoal('m1', 'service update --force site_queue'),
      /exited with 1.*warning: .*\/data.*--yes/s,
    );
  });

  test('in the end → the services have their data, and no daemon has logged an error', async () => {
    visitors.stop();
    assert.equal(await inTask('site_ledger', 'cat /data/ledger'), 'entries');
    assert.equal(
      await inTask('site_queue', 'ls /data; redis-cli lindex jobs 0'),
      'dump.rdb\nfirst',
    );
    assert.equal(await inTask('shop_app', 'echo $TOKEN; cat /data/note'), 'hush-hush\nuploads');
    const logs = lab.hosts.map((host) => readFileSync(lab.path(host, 'shoald.log'), 'utf8'));
    assert.deepEqual(logs.join('').split('\n').filter(isError), []);
  });
});
