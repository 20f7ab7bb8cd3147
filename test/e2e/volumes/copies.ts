/** Copies and drills of a small stack with a volume, carried files, a secret and a shared network. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { BackupStatusJson, DrillJson } from '#services/shared/api-types/backups';
import type { CopyJson } from '#services/shared/api-types/copies';
import { switchAddress } from '../edge/edge-lab.ts';
import { long } from '../support/long.ts';
import { Checkout } from '../support/other-machine.ts';
import { waitFor } from '../support/wait.ts';
import { deadlineMs, lab, outside } from './lab.ts';

const file = `
x-app: &app
  build: app
  init: true
  networks: [default, proxy]
x-deploy: &deploy
  placement: {constraints: [node.role==worker]}
  update_config: {monitor: 0s}
services:
  db:
    <<: *app
    command: httpd -f -p 80 -h /data
    volumes: ["data:/data", "./www:/www:ro"]
    secrets: [key]
    ports: ["8041:80"]
    deploy: *deploy
  drill:
    <<: *app
    environment: {SMTP_PASSWORD: Sup3r-smtp}
    command: sh -c 'echo login $$SMTP_PASSWORD; wget -qO- notes_db/rows | grep saved'
    deploy: {mode: replicated-job, labels: {shoal.drill: "0 0 29 2 *"}}
networks:
  proxy: {external: true}
volumes:
  data: {labels: {shoal.backup.schedule: "0 0 29 2 *"}}
secrets:
  key: {file: key}
`;

const main = join(import.meta.dirname, '..', '..', '..', 'dist', 'services', 'cli', 'main.js');
const hosts = ['m1', 'm2', 'm3', 'w1', 'w2'];
const mail = `http://${switchAddress}:2525/`;
const checkout = new Checkout(lab, 'notes');
const shoal = (line: string, code = 0): Promise<string> => checkout.must(line, code);
const inTask = (stack: string, script: string): Promise<string> =>
  lab.mustShoal('m1', `service exec ${stack}_db sh -c`, script);
const copies = (): Promise<CopyJson[]> => lab.get('m1', '/shoal/v1/copies');
const nodeOf = (service: string): Promise<string> =>
  shoal(`service ps -f desired-state=running --format {{.Node}} ${service}`);

/** The addresses of `targets` that answer the stack's task. */
async function reached(stack: string, targets: readonly string[]): Promise<string[]> {
  const tries = targets.map((url) => `timeout 3 wget -qO/dev/null ${url} 2>&- && echo ${url} &`);
  return (await inTask(stack, `${tries.join(' ')} wait`)).split('\n').slice(0, -1).sort();
}

async function assertClosed(stack: string): Promise<void> {
  const format = '{{range.Endpoint.VirtualIPs}}{{println.Addr}}{{end}}';
  const addresses = await shoal(`service inspect --format ${format} notes_db`);
  const own = [
    ...(addresses.match(/^10\.[\d.]+/gm) ?? []),
    `${(await lab.status())[0]?.address}:8041`,
  ];
  const targets = [mail, ...own.map((address) => `http://${address}/later`)].sort();
  assert.deepEqual(await reached('notes', targets), targets);
  assert.deepEqual(await reached(stack, targets), []);
}

interface Listed {
  readonly Name?: string;
  readonly Names?: readonly string[];
  readonly RepoTags?: readonly string[];
  readonly Labels?: object;
  readonly Spec?: { readonly Name: string };
}

/** A line for each object of the swarm and its nodes. An image without a tag still has its labels. */
async function inventory(): Promise<string[]> {
  const lines = async (host: string, path: string): Promise<string[]> => {
    const answer = await lab.get<Listed[] | { Volumes: Listed[] }>(host, path);
    return (Array.isArray(answer) ? answer : answer.Volumes).map(
      ({ Spec, Name, Names, RepoTags, Labels = {} }) =>
        `${host} ${path} ${Spec?.Name ?? Name ?? Names ?? RepoTags} ${Object.keys(Labels ?? {})}`,
    );
  };
  const ofSwarm = ['/services', '/networks', '/secrets', '/configs'].map((path) =>
    lines('m1', path),
  );
  const ofNodes = hosts.flatMap((host) =>
    ['/volumes', '/containers/json?all=1', '/images/json'].map((path) => lines(host, path)),
  );
  const records = lab
    .mustShoal('m1', 'volume ls --format {{.Name}}')
    .then((text) => text.split('\n'));
  return (await Promise.all([...ofSwarm, ...ofNodes, records])).flat().sort();
}

function awaitNoCopies(): Promise<unknown> {
  return waitFor('nothing of a copy is left', 3 * deadlineMs, async () => {
    assert.deepEqual(await copies(), []);
    assert.deepEqual(
      (await inventory()).filter((line) => /pr-\d|drill-|shoal-stack\.copy/.test(line)),
      [],
    );
    return true;
  });
}

async function drill(): Promise<DrillJson> {
  await checkout.shoal('service run-now notes_drill');
  const { Drills } = await lab.get<BackupStatusJson>('m1', '/shoal/v1/backups/status');
  return Drills?.[0] ?? assert.fail('the status has no drill');
}

export function copyTests(): void {
  before(async () => {
    const server = 'http.createServer((_, response) => response.end()).listen(2525)';
    await lab.spawn('switch', 'mail', process.execPath, '--eval', server);
    checkout.write({ 'compose.yml': file, 'app/Dockerfile': 'FROM busybox\n' });
    checkout.write({ key: 'secret-1', 'www/page': 'page-1' });
    await shoal('secret create notes-backups key');
    const url = join(outside, 'notes-backups');
    await shoal(`backup target create notes --password-secret notes-backups --url ${url}`);
    await shoal('network create -d overlay proxy');
    await shoal('stack deploy --build --carry-paths notes');
    await inTask('notes', 'echo saved >/data/rows');
  });
  after(async () => {
    await shoal('stack rm --detach=false notes');
    await waitFor('the volumes are removed', deadlineMs, async () => {
      for (const host of ['w1', 'w2']) {
        const names = (await lab.volumeNames(host)).filter((name) => name.startsWith('notes_'));
        if (names.length > 0) await lab.mustDocker(host, 'volume', 'rm', ...names);
      }
      return true;
    });
    await shoal('backup target rm notes');
    await shoal('network rm proxy');
  });

  test(
    'a volume without a backup, or too little room → refused, and nothing changes',
    long,
    async () => {
      assert.match(await shoal('stack copy notes pr-1', 1), /notes_data would start empty/);
      await inTask('notes', 'head -c 100000000 /dev/zero >/data/large');
      await shoal('backup run notes_data');
      await inTask('notes', 'rm /data/large');
      const before = await inventory();
      const ballasts = ['w1', 'w2'].map(
        (host) => [host, lab.path(host, 'data', 'ballast')] as const,
      );
      const fill =
        'fallocate -l $(($(df -B1 --output=avail "$(dirname "$0")" | tail -1) - 130000000)) "$0"';
      try {
        for (const [host, path] of ballasts) await lab.mustExec(host, 'sh', '-c', fill, path);
        assert.match(await shoal('stack copy notes pr-1', 1), /no node can take volume notes_data/);
      } finally {
        for (const [host, path] of ballasts) await lab.mustExec(host, 'rm', '-f', path);
      }
      assert.deepEqual(await inventory(), before);
    },
  );

  test('a copy → has the saved data on another node, and reaches nothing', async () => {
    await shoal('backup run notes_data');
    await inTask('notes', 'echo later >/data/later');
    const [task] = await lab.awaitRunning('m1', 'notes_db', 1);
    assert.match(await shoal('stack copy notes pr-1'), /pr-1 is a closed copy of notes/);
    const script = 'ls /data; cat /www/page /run/secrets/key; wget -qO- notes_db/rows';
    assert.equal(await inTask('pr-1', script), 'rows\npage-1secret-1saved\n');
    assert.notEqual(await nodeOf('pr-1_db'), await nodeOf('notes_db'));
    assert.match(await shoal('stack ls'), /^pr-1 +2 +notes +in /m);
    await assertClosed('pr-1');
    assert.equal((await lab.awaitRunning('m1', 'notes_db', 1))[0]?.ID, task?.ID);
  });

  test("production's files are deployed → the copy changes alone, and stays closed", async () => {
    checkout.write({ key: 'secret-2', 'www/page': 'page-2' });
    checkout.write({ 'app/Dockerfile': 'FROM busybox\nENV BRANCH=new\n' });
    assert.match(await shoal('stack deploy --build pr-1'), /pr-1_db runs without its published/);
    assert.match(await shoal('stack deploy pr-1'), /Stack pr-1 is up to date/);
    const script = 'cat /www/page /run/secrets/key; echo $BRANCH';
    assert.equal(await inTask('pr-1', script), 'page-2secret-2new\n');
    assert.equal(await inTask('notes', script), 'page-1secret-1\n');
    await assertClosed('pr-1');
    for (const flag of [
      '--network-add=proxy',
      '--mount-add=src=notes_data,dst=/x',
      '--publish-add=80',
    ]) {
      const { stderr } = await lab.docker('m1', 'service', 'update', '-d', flag, 'pr-1_db');
      assert.match(stderr, /is in a closed copy of notes/);
    }
  });

  test('its service is broken, and the copy is repeated → exits with 0, so a repair can follow', async () => {
    await shoal('service update -d --entrypoint=false pr-1_db');
    assert.match(await shoal('stack copy notes pr-1'), /The copy exists, and keeps its data/);
  });

  test('stack rm → no object, volume or image of the copy is left', async () => {
    await shoal('stack rm --detach=false pr-1');
    await awaitNoCopies();
    assert.equal(await inTask('notes', 'cat /data/rows /data/later'), 'saved\nlater\n');
    checkout.write({ 'late.yml': 'services: { db: { image: busybox } }' });
    const late = await shoal('stack deploy -c late.yml pr-1', 1);
    assert.match(late, /pr-1 was a copy of notes, which is gone.*--yes/s);
  });

  test('a drill → passes, and fails once the backup has no rows', async () => {
    const passed = await drill();
    assert.deepEqual([passed.Warning, Boolean(passed.PassedAt)], [undefined, true]);
    await inTask('notes', ': >/data/rows');
    await shoal('backup run notes_data');
    const failed = await drill();
    assert.match(failed.Warning ?? '', /the last drill failed: .*non-zero exit \(1\)/);
    assert.match(failed.Output?.[0] ?? '', /\| login \*\*\*$/);
    assert.equal(failed.PassedAt, passed.PassedAt);
    const status = await waitFor('the problem', deadlineMs, () => shoal('status', 1));
    assert.match(status, /the last drill failed/);
    assert.deepEqual(await lab.tasks('m1', 'notes_drill'), []);
    await awaitNoCopies();
  });

  test(
    '50 copies, a killed client, a killed leader and an absent node → nothing remains',
    long,
    async () => {
      const idle = (await nodeOf('notes_db')).trim() === 'w1' ? 'w2' : 'w1';
      const begin = (name: string) => {
        const words = [
          '-H',
          `unix://${lab.socket('m1')}`,
          'stack',
          'copy',
          '--expires=90s',
          'notes',
          name,
        ];
        return spawn('node', [main, ...words], { stdio: 'ignore' });
      };
      const awaitRecord = (name: string): Promise<unknown> =>
        waitFor(`${name} has begun`, deadlineMs, async () =>
          (await copies()).find(({ Stack }) => Stack === name),
        );

      const killed = begin('pr-2');
      await awaitRecord('pr-2');
      killed.kill('SIGKILL');

      const [leader, survivor] = [await lab.leader('m1'), begin('pr-3')];
      const ended = new Promise((resolve) => survivor.on('exit', resolve));
      await awaitRecord('pr-3');
      await lab.lab('kill', leader);
      await lab.lab('start', leader);
      await ended;

      for (let first = 4; first < 50; first += 5) {
        const names = [0, 1, 2, 3, 4].map((offset) => `pr-${first + offset}`);
        await Promise.all(names.map((name) => shoal(`stack copy notes ${name}`)));
        checkout.write({ 'app/Dockerfile': `FROM busybox\nENV BRANCH=${first}\n` });
        await shoal(`stack deploy --build pr-${first}`);
        const isAbsent = first === 24;
        if (isAbsent) await lab.lab('power-off', idle);
        await shoal(`stack rm --detach=false ${names.join(' ')}`);
        if (isAbsent) await lab.lab('power-on', idle);
        await lab.awaitState(idle, 'ready');
      }
      await awaitNoCopies();
      assert.equal(await inTask('notes', 'cat /data/later'), 'later\n');
    },
  );
}
