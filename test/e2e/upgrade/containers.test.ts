/** An upgrade from the last release replaces no container and changes no hostname. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { deadlineMs } from '../apps/lab.ts';
import { MixedLab, release, skip, version } from '../apps/mixed-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';

const lab = new MixedLab();
const file = join(lab.directory, 'old.yml');
const deploy = `stack deploy --resolve-image never -c ${file} old`;
const services = ['named', 'anonymous', 'chosen', 'everywhere'];
let untouched: string[] = [];

const stack = `
x-idle: &idle
  image: busybox
  command: sleep 1d
  init: true
  deploy: { restart_policy: { delay: 0s }, placement: { constraints: [node.role == worker] } }
services:
  named: { <<: *idle, volumes: ['rows:/data'] }
  anonymous: { <<: *idle, volumes: [/data] }
  chosen: { <<: *idle, hostname: 'db-{{.Task.Slot}}', volumes: ['other:/data'] }
  everywhere: { <<: *idle, volumes: ['own:/data'], deploy: { mode: global } }
volumes: { rows: {}, other: {}, own: {} }
`;

async function inTask(service: string, script: string): Promise<string> {
  return (await lab.cli(`service exec old_${service} -- sh -c`, script)).trim();
}

/** Each task that the swarm has had, and each running container with the name that it sees. */
async function listUntouched(): Promise<string[]> {
  const found: string[] = [];
  for (const service of services) {
    const tasks = await lab.tasks('m1', `old_${service}`);
    found.push(...tasks.map(({ ID, DesiredState }) => `${service} ${ID} ${DesiredState}`));
  }
  const format = '{{.Name}} {{.State.Pid}} {{.State.StartedAt}} {{.Config.Hostname}}';
  for (const host of lab.hosts) {
    for (const id of (await lab.mustDocker(host, 'ps', '-q')).trim().split('\n')) {
      const facts = await lab.mustDocker(host, 'inspect', '--format', format, id);
      found.push(`${facts} ${await lab.mustDocker(host, 'exec', id, 'hostname')}`);
    }
  }
  return found.sort();
}

/** Kills the service's container, and returns the id of the one that replaces it. */
async function crash(service: string): Promise<string> {
  const former = await lab.placeOf(`old_${service}`);
  await lab.mustDocker(former.host, 'kill', former.container);
  const id = await waitFor(`a new task of ${service}`, deadlineMs, async () => {
    const { container } = await lab.placeOf(`old_${service}`);
    return container !== former.container && container;
  });
  untouched = await listUntouched();
  return id;
}

/** As in the release, the hostname is the start of the new container's id. */
async function assertRestarts(service: string): Promise<void> {
  const id = await crash(service);
  assert.equal(await inTask(service, 'hostname; cat /data/note'), `${id.slice(0, 12)}\n${service}`);
}

function step(title: string, change: () => Promise<unknown>): void {
  test(`${title} → all containers and hostnames stay`, async () => {
    await change();
    // The release's client must see no change, either. It waits until all services have settled.
    await lab.releaseShoal('m1', deploy);
    assert.deepEqual(await listUntouched(), untouched);
  });
}

describe(`containers of ${release}`, { ...long, ...(skip && { skip }) }, () => {
  before(async () => {
    await lab.start();
    // With the default heartbeat, a busy machine could make a node look down.
    await lab.releaseShoal('m1', 'swarm update --dispatcher-heartbeat 5s');
    writeFileSync(file, stack);
    await lab.releaseShoal('m1', deploy);
    for (const service of ['named', 'anonymous'])
      await inTask(service, `echo ${service} >/data/note`);
    untouched = await listUntouched();
    assert.equal(untouched.length, 2 * (3 + lab.hosts.length));
  });
  after(() => lab.down());

  step('a follower is upgraded', async () => {
    await lab.restart('m2', 'checkout');
    await lab.lead('m1');
  });

  step(`${version} leads the nodes of ${release}`, () => lab.lead('m2'));

  step('the new client deploys the same file there', () => lab.mustShoal('m2', deploy));

  test(`a task with a named volume crashes on a node of ${release} → it returns as before`, () =>
    assertRestarts('named'));

  step('the worker is upgraded', () => lab.restart('w1', 'checkout'));

  step(`${release} leads again`, () => lab.lead('m1'));

  step('the last manager is upgraded', () => lab.restart('m1', 'checkout'));

  step('the new client deploys the same file', () => lab.mustShoal('m1', deploy));

  step('the services get a label', async () => {
    writeFileSync(file, stack.replaceAll('deploy: { ', 'deploy: { labels: { a: b }, '));
    await lab.mustShoal('m1', deploy);
  });

  test('a task with a named volume crashes → it has its files, and a hostname as before', () =>
    assertRestarts('named'));

  test('a task with an anonymous volume crashes → it has its files, and a hostname as before', () =>
    assertRestarts('anonymous'));

  test('a task with a hostname of its own crashes → it has that name again', async () => {
    await crash('chosen');
    assert.equal(await inTask('chosen', 'hostname'), 'db-1');
  });
});
