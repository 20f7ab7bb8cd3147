/** A lost swarm is rebuilt on rented machines, and its traffic there is as private as that of a new one. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { recordPackage, root, shoalWithSsh, version } from '../apps/stand-ins/upkeep.ts';
import { long } from '../support/long.ts';
import { publicAddress } from '../support/providers.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { containersOf, inNetworkOf } from './support.ts';

const deadlineMs = 120_000;
const text = 'text-of-a-page';
const [target, passwordFile] = [join(lab.directory, 'backups'), join(lab.directory, 'password')];

/** A swarm of m1 and w1 has a server on each node. It saves its state, and ends. */
async function loseSwarm(): Promise<void> {
  writeFileSync(passwordFile, 'a password');
  await lab.mustShoal('m1', `secret create password ${passwordFile}`);
  await lab.mustShoal('m1', `backup target create main --password-secret password --url ${target}`);
  await lab.mustShoal('m1', 'network create back');
  const create = 'service create --name web --mode global --network back --init --no-resolve-image';
  await lab.mustShoal('m1', `${create} busybox sh -c`, `echo ${text} >/page; exec httpd -f -h /`);
  await lab.mustShoal('m1', 'backup run --state');
  for (const host of ['w1', 'm1']) await lab.mustShoal(host, 'swarm leave --force');
}

function rebuildOn(network: string, flags: readonly string[]): void {
  before(async () => {
    await lab.up(...`--managers 1 --workers 1 --mtu 1450 --drop-foreign ${network}`.split(' '));
    await lab.loadImages(['m1', 'w1']);
    await loseSwarm();
  });
  after(() => lab.down());

  test('one command → containers on two nodes reach each other, and the wire shows no text', async () => {
    recordPackage(lab, 'w1', root, version);
    const from = `--from-target ${target} --password-file ${passwordFile}`;
    const machines = `--replace w1=ssh://root@${publicAddress('w1')}`;
    const line = ['cluster restore', from, machines, ...flags].join(' ');
    const { code, stdout } = await shoalWithSsh(lab, 'm1', line);
    assert.equal(code, 0, stdout);
    const [one, other] = await containersOf(lab, 'web', 'back');
    assert.ok(one && other && one.host !== other.host);
    const ask = `curl -fsS -m 5 --noproxy '*' http://${other.address}/page`;
    const awaitPage = () =>
      waitFor('the page', deadlineMs, async () => {
        return (await inNetworkOf(lab, one, ask)).stdout === `${text}\n`;
      });
    await awaitPage();
    assert.ok(!(await lab.capture(awaitPage)).includes(text));
  });
}

describe('a rebuild on public addresses', long, () => rebuildOn('--public', []));
describe('a rebuild behind NAT', long, () =>
  rebuildOn('--nat all --apart', ['--advertise-addr', publicAddress('m1')]),
);
