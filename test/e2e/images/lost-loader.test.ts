/** Images that were loaded on one manager, after that machine is lost. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { lab } from '../support/large-lab.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 120_000;
const sleeps = 'command: sleep 1d, init: true';
const stack = `services:
  db:
    {image: "own:1", ${sleeps}, volumes: [data:/data],
     deploy: {placement: {constraints: [node.labels.db==1]}}}
  cache: {image: "own:1", ${sleeps}, deploy: {placement: {constraints: [node.hostname==w1]}}}
  web: {build: ., ${sleeps}}
volumes: {data: {labels: {shoal.backup.schedule: "0 3 * * *"}}}
`;

const path = (name: string): string => join(lab.directory, 'loaded', name);
const read = (service: string, file: string): Promise<string> =>
  lab.mustShoal('m1', `service exec desk_${service} -- cat ${file}`);

let ownId = '';

/** Loads busybox with the file /mark, and returns its id. */
async function load(host: string, name: string, mark: string): Promise<string> {
  await lab.mustDocker('w2', 'run', '--name=made', 'busybox', 'sh', '-c', `echo ${mark} >/mark`);
  const id = await lab.mustDocker('w2', 'commit', 'made', name);
  await lab.mustDocker('w2', 'save', '-o', path('image.tar'), name);
  await lab.mustDocker('w2', 'rm', 'made');
  await lab.mustDocker('w2', 'rmi', name);
  await lab.mustDocker(host, 'load', '-qi', path('image.tar'));
  return id.trim();
}

async function deploy(host: string, version: number): Promise<void> {
  writeFileSync(path('Dockerfile'), `FROM base:1\nENV VERSION=${version}\n`);
  await lab.mustShoal(host, `stack deploy -c ${path('c.yml')} --build --resolve-image never desk`);
}

before(async () => {
  await lab.up();
  await lab.loadImages(['w2']);
  mkdirSync(path('target'), { recursive: true });
  writeFileSync(path('c.yml'), stack);
  writeFileSync(path('.dockerignore'), '*');
  writeFileSync(path('key'), 'a long password');
  ownId = await load('m3', 'own:1', 'own');
  const baseId = await load('m3', 'base:1', 'first');
  await lab.mustShoal('m1', 'node update --label-add db=1 m3');
  await lab.mustShoal('m1', `secret create key ${path('key')}`);
  await lab.mustShoal(
    'm1',
    `backup target create far --password-secret key --url ${path('target')}`,
  );
  await deploy('m3', 1);
  await lab.mustShoal('m1', 'service exec desk_db -- cp /mark /data/saved');
  await lab.mustShoal('m1', 'backup run desk_data');
  for (const host of ['m1', 'm2']) {
    await waitFor(`${host} has copies`, deadlineMs, () =>
      lab.mustDocker(host, 'image', 'inspect', ownId, baseId),
    );
  }
  await lab.lab('power-off', 'm3');
  await lab.awaitState('m3', 'down');
});
after(() => lab.down());

test('volume recover and service update --force → the tasks run the loaded image', async () => {
  await lab.mustShoal('m1', 'node update --label-add db=1 w2');
  await lab.mustShoal('m1', 'volume recover --all --from m3 --yes');
  await lab.awaitRunning('m1', 'desk_db', 1);
  assert.equal(await read('db', '/data/saved'), 'own\n');
  await lab.mustShoal('m1', 'service update --force desk_cache');
  assert.equal(await read('cache', '/mark'), 'own\n');
});

test('a build on another manager → on the loaded base, then on a newer one of a third', async () => {
  await deploy('m1', 2);
  assert.equal(await read('web', '/mark'), 'first\n');
  await load('m2', 'base:1', 'second');
  await deploy('m1', 2);
  assert.equal(await read('web', '/mark'), 'second\n');
});

test('image rm → refused for the copy and while a service needs the tag, then it is gone', async () => {
  assert.match((await lab.docker('m2', 'rmi', ownId)).stderr, /the swarm keeps it as own:1/);
  assert.match((await lab.docker('m2', 'rmi', 'own:1')).stderr, /service desk_\w+ uses it/);
  await lab.mustShoal('m1', 'stack rm desk');
  assert.equal(await lab.mustDocker('m2', 'rmi', 'own:1'), 'Untagged: own:1\n');
  await waitFor('the copy can be removed', deadlineMs, () => lab.mustDocker('m2', 'rmi', ownId));
});
