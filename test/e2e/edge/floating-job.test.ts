/** An address that a provider routes. A stand-in for its API changes a route in the lab's switch. */
import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { switchAddress } from './edge-lab.ts';
import { deadlineMs, FloatingLab, site } from './floating-lab.ts';

const lab = new FloatingLab();
const address = '203.0.113.7';
const hold = join(lab.directory, 'hold');

/** The addresses of the nodes that the provider was asked for. */
async function calls(): Promise<string[]> {
  return (await readFile(lab.logOf('provider'), 'utf8')).split('\n').slice(0, -1);
}

async function storeToken(verb: 'create' | 'update', token: string): Promise<void> {
  const path = join(lab.directory, 'token');
  await writeFile(path, token);
  await lab.mustShoal('m1', `secret ${verb} token ${path}`);
}

async function setUp(): Promise<void> {
  await lab.start();
  await lab.createApp('web', `--mode global --route ${site}:8080`);
  const provider = join(import.meta.dirname, 'testdata', 'provider.mjs');
  await lab.spawn('switch', 'provider', process.execPath, provider, switchAddress, hold);
  await storeToken('create', 'wrong');
  const url = `http://${switchAddress}:8099/$(cat /run/secrets/token)/$SHOAL_ADDRESS/$SHOAL_NODE_ADDRESS`;
  const create =
    'service create --name move-ip --mode global-job --secret token --no-resolve-image';
  await lab.mustShoal('m1', `${create} busybox sh -c`, `[ -z "$SHOAL_NODE" ] || wget -O- ${url}`);
  await lab.mustShoal('m1', `swarm update --edge-address ${address} --edge-address-job move-ip`);
}

describe('a floating address of a provider', long, () => {
  before(setUp);
  after(() => lab.down());

  test('the job fails → a problem, whose command shows why; it is repeated until it works', async () => {
    const { Command } = await waitFor('the problem', deadlineMs, async () =>
      (await lab.swarmStatus()).Problems.find(({ Kind }) => Kind === 'address-job'),
    );
    const { stderr } = await lab.shoal('m1', ...Command.replaceAll("'", '').split(' ').slice(1));
    assert.match(stderr, /403/);
    await storeToken('update', 'right');
    const holder = await lab.settled();
    assert.deepEqual(await calls(), [lab.address(holder)]);
    assert.equal((await lab.exec(holder, 'pgrep', '-x', 'keepalived')).stdout, '');
  });

  test('the leader dies during a move → the job runs once', async () => {
    const [holder, leader] = [await lab.settled(), await lab.leader('m1')];
    await writeFile(hold, '');
    await lab.mustShoal('m1', `node update --label-add shoal.edge.health=fail ${holder}`);
    await waitFor('the call', deadlineMs, async () => (await calls()).length > 1);
    await lab.lab('kill', leader);
    await lab.lab('start', leader);
    await lab.settled();
    await rm(hold);
    await waitFor('the move', deadlineMs, async () => (await lab.settled()) !== holder);
    await lab.mustShoal('m1', `node update --label-rm shoal.edge.health ${holder}`);
    assert.deepEqual((await calls()).slice(1), [lab.address(await lab.settled())]);
  });

  test('the holder is cut off → one call moves the address, and it does not move back', async (t) => {
    const [holder, earlier] = [await lab.settled(), await calls()];
    const silenceMs = await lab.silencesMs([address], () => lab.lab('partition', holder));
    t.diagnostic(`no answer for ${silenceMs} ms`);
    await lab.lab('heal');
    await waitFor('the move', deadlineMs, async () => (await lab.settled()) !== holder);
    assert.deepEqual(await calls(), [...earlier, lab.address(await lab.settled())]);
  });

  test('the settings are removed → no node has the address', async () => {
    await lab.mustShoal('m1', 'swarm update', '--edge-address', '', '--edge-address-job', '');
    await waitFor(
      'the removal',
      deadlineMs,
      async () => (await lab.hostsWith(address)).length === 0,
    );
  });
});
