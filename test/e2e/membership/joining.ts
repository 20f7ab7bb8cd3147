/** Only the current join token lets a node join, and a join that fails leaves nothing behind. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { after, test } from 'node:test';
import { bareLab as lab, leaveAll } from '../support/bare-lab.ts';
import { waitFor } from '../support/wait.ts';

export function joining(): void {
  after(leaveAll);

  test('join: wrong, truncated or rotated token → refused; current token → joined', async () => {
    const address = '10.77.0.11:2377';
    await lab.mustDocker('m1', 'swarm', 'init', '--advertise-addr', '10.77.0.11');
    const token = (await lab.mustDocker('m1', 'swarm', 'join-token', '-q', 'worker')).trim();
    const join = (text: string) => lab.docker('w1', 'swarm', 'join', '--token', text, address);
    const wrong = await join(`${token.slice(0, -3)}xyz`);
    assert.notEqual(wrong.code, 0);
    assert.match(wrong.stderr, /token/);
    const truncated = await join(token.slice(0, -5));
    assert.notEqual(truncated.code, 0);
    assert.match(truncated.stderr, /token/);
    await lab.mustDocker('m1', 'swarm', 'join-token', '--rotate', 'worker');
    const old = await join(token);
    assert.notEqual(old.code, 0);
    assert.match(old.stderr, /token/);
    const right = (await lab.mustDocker('m1', 'swarm', 'join-token', '-q', 'worker')).trim();
    const joined = await join(right);
    assert.equal(joined.code, 0, joined.stderr);
    assert.match(joined.stdout, /joined a swarm as a worker/);
  });

  test('join: the port of the new manager is taken → nothing stays; port free → joined', async () => {
    const token = (await lab.mustDocker('m1', 'swarm', 'join-token', '-q', 'manager')).trim();
    const join = () => lab.shoal('w2', 'swarm', 'join', '--token', token, '10.77.0.11:2377');
    const pid = await lab.spawn(
      'w2',
      'squatter',
      'busybox',
      'httpd',
      '-f',
      '-p',
      '2377',
      '-h',
      '/run',
    );
    await waitFor('the port is taken', 30_000, async () =>
      (await lab.mustExec('w2', 'ss', '-ltn')).includes(':2377 '),
    );
    const nodes = (await lab.nodes('m1')).length;
    const refused = await join();
    await lab.mustExec('w2', 'kill', pid);
    assert.match(refused.stderr, /2377/);
    assert.equal((await lab.nodes('m1')).length, nodes);
    await assertOutside('w2');
    const joined = await join();
    assert.match(joined.stdout, /joined a swarm as a manager/, joined.stderr);
  });
}

/** The host has no membership, no files of one, no tunnel and no route to the nodes' blocks. */
export async function assertOutside(host: string): Promise<void> {
  const state = await lab.mustDocker(host, 'info', '-f', '{{.Swarm.LocalNodeState}}');
  assert.equal(state.trim(), 'inactive');
  assert.equal(existsSync(lab.path(host, 'data', 'swarm')), false);
  const script = 'ip route; for n in $(ip netns list | cut -d" " -f1); do ip -n $n -d link; done';
  assert.doesNotMatch(await lab.mustExec(host, 'sh', '-c', script), /vxlan|^10\..* dev up0/m);
}
