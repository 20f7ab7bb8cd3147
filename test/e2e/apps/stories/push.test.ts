/**
 * `examples/album` follows a repository of Gitea, as the guide sets it up, while clients upload.
 * Small stacks in the same lab go through the faults of a bad day.
 */
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { skipWithoutGitTools } from '../../../support/git-tools.ts';
import { scriptsOf } from '../../support/manual.ts';
import { waitFor } from '../../support/wait.ts';
import { postingWriter, protocols, request } from '../clients/curl.ts';
import { Receiver } from '../clients/receiver.ts';
import { Writers } from '../clients/writers.ts';
import { deadlineMs, domain, exampleFile } from '../lab.ts';
import { doubtTests } from '../push/doubts.ts';
import { PushLab } from '../push/lab.ts';
import { pipelineTests } from '../push/pipeline.ts';
import { Project } from '../push/project.ts';
import { repairTests } from '../push/repairs.ts';
import { rollbackTests } from '../push/rollbacks.ts';

const lab = new PushLab();
const { gitea } = lab;
const album = new Project(lab, 'production');
const receiver = new Receiver(lab);
const uploads = new Writers('photo');
const keys = '~/.config/sops/age/keys.txt';
const encryptMotto = `echo MOTTO=hush-hush | sops encrypt --age $(age-keygen -y ${keys}) --filename-override motto.env >motto.env`;

function follow(from: string): Promise<string> {
  const [script = ''] = scriptsOf('git.md', 'Follow the branch');
  return lab.cli(
    script
      .replace(/https:\S+/, from)
      .replace(/[\s\\]+/g, ' ')
      .replace('shoal stack follow', 'stack follow --yes')
      .trim(),
  );
}

const sync = (): Promise<string> => lab.cli('stack sync production');
const page = (): Promise<string> => lab.mustExec('switch', 'curl', ...request(lab, '/'));
const taskIds = (): Promise<string[]> => album.taskIds('web', 'worker', 'migrate', 'db');

function alertsOf(change: 'Begun' | 'Ended'): string[] {
  const sent = receiver
    .alerts()
    .filter((one) => one[change].some(({ Kind }) => Kind === 'commit-failed'));
  return [...new Map(sent.map(({ ID, Text }) => [ID, Text])).values()];
}

async function loadImages(): Promise<void> {
  await lab.loadApps('postgres', 'shop');
  // Any manager may build, and the lab has no registry with the base image.
  const base = join(lab.directory, 'base.tar');
  await lab.cli(`image save --output ${base} shop`);
  for (const host of ['m2', 'm3']) await lab.mustDocker(host, 'load', '-qi', base);
}

async function createRepository(): Promise<void> {
  await album.create();
  cpSync(dirname(exampleFile('album')), album.folder, { recursive: true });
  album.edit('app/Dockerfile', /^FROM.*npm install/s, 'FROM shop:latest\nUSER root');
  album.edit('production.env', 'album.example.com', domain);
  album.edit('compose.yml', /db-password: \{.*/, 'db-password: { file: db-password.age }');
  album.edit(
    'compose.yml',
    'build: app',
    'build: { context: app, secrets: [db-password] }\n  env_file: motto.env',
  );
  await album.shell(`cd ..; ${scriptsOf('git.md', 'Give the swarm access')}`);
  await album.shell(`${scriptsOf('git.md', 'Encrypt the password')}${encryptMotto}`);
  await album.push('First');
}

function step(title: string, work: () => Promise<unknown>): void {
  test(title, async () => assert.deepEqual(await uploads.failuresIn(work), []));
}

async function startAlbum(): Promise<void> {
  await loadImages();
  await receiver.start();
  await createRepository();
  await follow(album.url);
  await lab.trustRoutes();
  const form = { path: '/uploads', fields: '', status: 201 };
  await uploads.start(...protocols.map((protocol) => postingWriter(lab, protocol, form, 2)));
}

function goodCommits(): void {
  step(
    'a push, and no command → it is built and deployed, with the decrypted variable',
    async () => {
      album.edit('app/server.js', "'album\\n'", 'process.env.MOTTO');
      const commit = await album.push('Show the motto');
      await album.awaitDeployed(commit);
      assert.equal(await page(), 'hush-hush');
      assert.match(await album.run('history'), new RegExp(`${commit} Show the motto \\(Grace`));
    },
  );

  step(
    'another leader, a README, secrets encrypted again, a dry run by hand → no task changes',
    async () => {
      const before = await taskIds();
      await lab.changeLeader('stop');
      await album.shell(`echo Photos >README; ${encryptMotto}
      age -d -i ${keys} db-password.age | age -e -i ${keys} >new; mv new db-password.age`);
      assert.equal((await album.resultsOf(await album.deploy('Explain'))).join(), 'unchanged');
      assert.deepEqual(await taskIds(), before);
      const dryRun = 'shoal stack deploy --decrypt --dry-run --env-file production.env production';
      assert.doesNotMatch(await album.shell(dryRun), /Updating secret|MOTTO/);
    },
  );
}

function badCommits(): void {
  step(
    'a build prints a secret, its cause and 5,000 lines → a row, and a log that outlives the leader',
    async () => {
      const before = await taskIds();
      const script = 'echo THE-CAUSE $(cat /run/secrets/db-password); seq 5000; exit 7';
      album.edit('app/Dockerfile', 'USER node', `RUN --mount=type=secret,id=db-password ${script}`);
      const commit = await album.push('Break the build');
      const whole = /THE-CAUSE \*\*\*\n(.*\d\n){4999}.*5000\n/;
      await assert.rejects(sync(), whole);
      assert.match(
        await waitFor('an alert', deadlineMs, async () => alertsOf('Begun')[0]),
        /exit 7/,
      );
      assert.match(
        await album.run('history'),
        new RegExp(`^- .* failed +${commit} Break the build`, 'm'),
      );
      const log = await album.run('output', commit);
      assert.match(log, whole);
      await lab.changeLeader('kill', async (leader) =>
        assert.equal(await lab.mustShoal(leader, 'stack output production', commit), log),
      );
      assert.deepEqual(await taskIds(), before);
    },
  );

  step('a damaged secret → nothing changes', async () => {
    const before = await taskIds();
    album.edit('app/Dockerfile', /RUN .*exit 7/, 'USER node');
    album.edit('motto.env', /^MOTTO.*\n/, '');
    await album.push('Damage a secret');
    await assert.rejects(sync(), /motto.env cannot be decrypted/);
    assert.deepEqual(await taskIds(), before);
  });

  step(
    'the leader is killed during a good commit → the next one deploys it, and ends the alert',
    async () => {
      const before = await album.taskIds('web');
      album.edit('app/server.js', 'process.env.MOTTO', "'third'");
      await album.shell(encryptMotto);
      const commit = await album.push('Repair');
      await lab.cli('stack sync --detach production');
      await waitFor(
        'a new task',
        5 * deadlineMs,
        async () => (await album.taskIds('web')).length > before.length,
      );
      await lab.changeLeader('kill');
      await album.awaitDeployed(commit);
      assert.equal(await page(), 'third');
      await waitFor('the end of the alert', 2 * deadlineMs, async () => alertsOf('Ended')[0]);
      assert.equal(alertsOf('Begun').length, 1);
    },
  );
}

function credentials(): void {
  step('a deploy key in place of the token → a push deploys through ssh', async () => {
    const { hostname, port } = new URL(gitea.sshUrl);
    const key = await album.shell(`cd ..; ssh-keygen -qt ed25519 -N '' -f deploy; cat deploy.pub`);
    await gitea.api('POST', `/repos/${gitea.user}/production/keys`, {
      title: 'shoal',
      key,
      read_only: true,
    });
    await album.shell(`shoal stack unfollow production
      (cat ../deploy; ssh-keyscan -p ${port} ${hostname}) | shoal secret update production_git -`);
    album.edit('app/server.js', 'third', 'fourth');
    await album.push('Fourth');
    await follow(album.url.replace(gitea.url, gitea.sshUrl));
    assert.equal(await page(), 'fourth');
  });

  test('afterwards → no log, event, alert or result has a token, key or plain text', async () => {
    const password = (await album.shell(`age -d -i ${keys} db-password.age`)).trim();
    const files = [lab.logOf('receiver'), ...lab.hosts.map((host) => lab.path(host, 'shoald.log'))];
    const { body } = await lab.http('m1', 'GET', '/shoal/v1/followed-stacks');
    const events = await lab.cli('events --since 24h --until 0s --format json');
    assert.match(events, /git:local:m1/);
    const outputs = [await album.run('history --no-trunc')];
    for (const { ID = '' } of await album.records()) outputs.push(await album.run('output', ID));
    const text = [body, events, ...outputs, ...files.map((file) => readFileSync(file))].join();
    assert.deepEqual(
      [lab.token, password, 'hush-hush', 'AGE-SECRET'].filter((one) => text.includes(one)),
      [],
    );
  });
}

describe('push to deploy', { skip: skipWithoutGitTools }, () => {
  before(() => lab.start());
  after(() => lab.down());

  describe('repairs', () => repairTests(lab));
  describe('rollbacks', () => rollbackTests(lab));
  describe('doubts', () => doubtTests(lab));
  describe('images from a pipeline', () => pipelineTests(lab));
  describe('the album', () => {
    before(startAlbum);
    after(() => uploads.stop());
    goodCommits();
    badCommits();
    credentials();
  });
});
