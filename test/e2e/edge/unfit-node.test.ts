/** What a balancer sees of a node that cannot serve. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { ask } from './client.ts';
import { EdgeLab } from './edge-lab.ts';

const program = join(import.meta.dirname, '..', '..', '..', 'dist', 'services', 'cli', 'main.js');
const lab = new EdgeLab(1, 1);
const deadlineMs = 180_000;

function healthOf(node: string): Promise<number | 'no answer'> {
  return ask({ gate: lab.gate(node, 80), host: 'any', path: '/.shoal/health' }).then(
    ({ status }) => status,
    () => 'no answer',
  );
}

async function awaitHealth(wanted: number | 'no answer'): Promise<void> {
  await waitFor(`${wanted} from w1`, deadlineMs, async () => (await healthOf('w1')) === wanted);
}

function onWorker(script: string): Promise<string> {
  return lab.mustExec('w1', 'sh', '-c', script);
}

describe('a worker whose routes lead to the manager', long, () => {
  before(async () => {
    await lab.start();
    await lab.createApp('web', '--route web.internal:8080 --constraint node.role==manager');
    await awaitHealth(200);
  });
  after(() => lab.down());

  test('its tunnel is blocked → only its check fails, until the tunnel is open', async () => {
    const chain = 'chain in { type filter hook input priority -10; udp dport 4789 drop; }';
    await onWorker(`nft 'table inet blocked { ${chain}; }'`);
    await awaitHealth(503);
    assert.equal(await healthOf('m1'), 200);
    await onWorker('nft delete table inet blocked');
    await awaitHealth(200);
  });

  test('its HAProxy hangs while the daemon is away → doctor says so; the next daemon replaces it', async () => {
    await lab.lab('stop', 'w1');
    const pid = (await onWorker('pgrep -nx haproxy')).trim();
    await onWorker(`kill -STOP ${pid}`);
    const { stdout: report } = await lab.exec('w1', 'node', program, 'doctor', '--json');
    assert.match(report, new RegExp(`HAProxy \\(process ${pid}\\) does not answer`));
    await lab.lab('start', 'w1');
    await awaitHealth(200);
  });

  test('it is removed while it is off → after the boot it ends HAProxy', async () => {
    await lab.lab('power-off', 'w1');
    await lab.mustShoal('m1', 'node rm --force w1');
    await lab.lab('power-on', 'w1');
    await waitFor('the refusal', deadlineMs, async () =>
      (await lab.shoal('w1', 'info')).stdout.includes('the managers refuse this node'),
    );
    await awaitHealth('no answer');
  });
});
