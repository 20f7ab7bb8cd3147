/** Ansible's collection community.docker takes the playbooks in `testdata/` from no swarm to none. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { bareLab as lab, leaveAll } from '../support/bare-lab.ts';
import type { CommandResult } from '../support/command.ts';
import { assertNothingLeft, awaitTasks, imageOf, testdata } from './support.ts';

const modules = ['ansible_collections/community/docker', 'docker', 'jsondiff'];

export const skipWithoutAnsible: string | false =
  !modules.every((name) => existsSync(join('/usr/lib/python3/dist-packages', name))) &&
  'Ansible is missing: run "apt-get install ansible python3-docker python3-jsondiff"';

const folder = join(lab.directory, 'ansible');
const inventory = join(folder, 'inventory.json');

function writeInventory(): void {
  const hostOf = (name: string): object => ({
    hosts: { [name]: { socket: `unix://${lab.socket(name)}` } },
  });
  const vars = { ansible_connection: 'local', ansible_python_interpreter: '/usr/bin/python3' };
  const children = { managers: hostOf('m1'), workers: hostOf('w1') };
  mkdirSync(folder);
  writeFileSync(inventory, JSON.stringify({ all: { vars, children } }));
}

function play(playbook: string, variables: object = {}): Promise<CommandResult> {
  const settings = [
    `HOME=${folder}`,
    'LC_ALL=C.UTF-8',
    'ANSIBLE_NOCOLOR=1',
    'ANSIBLE_PIPELINING=1',
  ];
  const flags = ['-i', inventory, '-e', JSON.stringify(variables), join(testdata, playbook)];
  return lab.exec('m1', 'env', ...settings, '/usr/bin/ansible-playbook', ...flags);
}

/** Returns the number of tasks that have changed something. */
async function changesOf(playbook: string, variables: object = {}): Promise<number> {
  const { code, stdout, stderr } = await play(playbook, variables);
  assert.equal(code, 0, `${stdout}${stderr}`);
  const counts = [...stdout.matchAll(/ changed=(\d+) /g)].map(([, count]) => Number(count));
  assert.ok(counts.length > 0, stdout);
  return counts.reduce((sum, count) => sum + count);
}

async function playTwice(playbook: string, variables: object = {}): Promise<number[]> {
  return [await changesOf(playbook, variables), await changesOf(playbook, variables)];
}

export function ansible(): void {
  before(writeInventory);
  after(leaveAll);

  test('swarm.yml → forms the swarm and labels its worker, once', async () => {
    assert.deepEqual(await playTwice('swarm.yml'), [3, 0]);
    const labels = await lab.mustDocker('m1', 'node', 'inspect', '-f', '{{.Spec.Labels}}', 'w1');
    assert.equal(labels, 'map[tier:web]\n');
  });

  test('stack.yml → deploys a stack, once', async () => {
    assert.deepEqual(await playTwice('stack.yml', { image: imageOf('1') }), [1, 0]);
    await awaitTasks('site_web', 1, '1');
  });

  test('service.yml → deploys a service with its network and secret, once', async () => {
    assert.deepEqual(await playTwice('service.yml', { image: imageOf('1'), replicas: 1 }), [3, 0]);
    await awaitTasks('web', 1, '1');
  });

  test('more replicas, then another image → one change each', async () => {
    const [first = ''] = await awaitTasks('web', 1, '1');
    assert.deepEqual(await playTwice('service.yml', { image: imageOf('1'), replicas: 2 }), [1, 0]);
    assert.ok((await awaitTasks('web', 2, '1')).includes(first));
    assert.deepEqual(await playTwice('service.yml', { image: imageOf('2'), replicas: 2 }), [1, 0]);
    await awaitTasks('web', 2, '2');
  });

  test('an image that exits → the play fails with the rollback, and the old one runs', async () => {
    const { code, stdout } = await play('service.yml', { image: imageOf('broken'), replicas: 2 });
    assert.equal(code, 2, stdout);
    assert.match(stdout, /fatal: .*rollback completed/);
    await awaitTasks('web', 2, '2');
    assert.equal(await changesOf('service.yml', { image: imageOf('2'), replicas: 2 }), 0);
  });

  test('force_update, then --force → each replaces all tasks', async () => {
    const first = await awaitTasks('web', 2, '2');
    await changesOf('service.yml', { image: imageOf('2'), replicas: 2, force: true });
    const second = await awaitTasks('web', 2, '2');
    await lab.mustShoal('m1', 'service update --force web');
    const third = await awaitTasks('web', 2, '2');
    assert.equal(new Set([...first, ...second, ...third]).size, 6);
  });

  test('destroy.yml → leaves nothing, once', async () => {
    assert.deepEqual(await playTwice('destroy.yml'), [5, 0]);
    await assertNothingLeft();
  });
}
