import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { shmMount } from '#services/shared/parse/mount';
import { type Answers, type Outcome, shoal } from '../../testing/shoal.ts';

const Labels = {
  'shoal.privileged': 'true',
  'shoal.devices': '/dev/null,/dev/zero:/dev/z:r',
  'shoal.gpus': 'all',
  'shoal.host-namespaces': 'pid,cgroup',
};
const ContainerSpec = { Image: 'a', Labels, Mounts: [shmMount(2 ** 30)] };
const web = {
  ID: 'id',
  Version: { Index: 1 },
  Spec: { Name: 'web', TaskTemplate: { ContainerSpec } },
};
const answers: Answers = {
  'GET /shoal/v1/policy': { body: { Allowed: [] } },
  'GET /swarm': { body: { Version: { Index: 1 }, Spec: { Labels: { 'shoal.allow': 'devices' } } } },
  'GET /services': { body: [web] },
  'GET /services/web': { body: web },
  'GET /tasks': { body: [] },
  'POST /services/create': { body: { ID: 'id' } },
  'POST /services/id/update': { body: {} },
  'POST /swarm/update': {},
};

function run(line: string, more: Answers = {}): Promise<Outcome> {
  return shoal(line.split(' '), { answers: { ...answers, ...more } });
}

async function sentContainer(line: string): Promise<unknown> {
  const { err, seen } = await run(line);
  assert.equal(err, '');
  return (seen.at(-1)?.body as ServiceSpecJson | undefined)?.TaskTemplate.ContainerSpec;
}

describe('shoal service: host access', () => {
  test('create → container labels and a mount', async () => {
    const devices = '--device /dev/null --device /dev/zero:/dev/z:r --gpus all';
    const flags = `--privileged ${devices} --pid host --cgroupns host --shm-size 1g`;
    assert.deepEqual(
      await sentContainer(`service create -d --no-resolve-image ${flags} a`),
      ContainerSpec,
    );
  });

  test('update → removes what the flags name, and keeps the rest', async () => {
    const flags = '--privileged=false --device-rm /dev/z --gpus= --pid private --shm-size 0';
    assert.deepEqual(await sentContainer(`service update -d ${flags} web`), {
      Image: 'a',
      Labels: { 'shoal.devices': '/dev/null', 'shoal.host-namespaces': 'cgroup' },
      Mounts: [],
    });
  });

  test('inspect --pretty → shows the settings', async () => {
    const { out } = await run('service inspect --pretty web');
    assert.match(out, /Privileged:\s+true\n Devices:.*z:r\n GPUs:\s+all\n.*pid cgroup\n Shm.*1GiB/);
  });

  test('a daemon without a policy → refused before anything is written', async () => {
    const older = { 'GET /shoal/v1/policy': { status: 404, body: { message: 'page not found' } } };
    for (const line of ['service create --privileged a', 'swarm update --allow privileged']) {
      const { err, seen } = await run(line, older);
      assert.match(err, /do not run Shoal/);
      assert.ok(seen.every(({ request }) => request.startsWith('GET')));
    }
  });

  test('swarm update --allow none → names the services that lose a permission', async () => {
    const { err, seen } = await run('swarm update --allow none');
    assert.deepEqual(seen[1]?.body, { Labels: { 'shoal.allow': '' } });
    assert.match(err, /service web uses devices: its tasks keep running/);
  });
});

test('shoal service: --userns contradicts the label of the same command → refused', async () => {
  for (const line of [
    'create -d --userns host --container-label shoal.userns=private a',
    'update -d --userns= --container-label-add shoal.userns=private web',
  ]) {
    const { err, seen } = await run(`service ${line}`);
    assert.match(err, /contradicts the label shoal.userns=private/);
    assert.ok(seen.every(({ request }) => request.startsWith('GET')));
  }
});
