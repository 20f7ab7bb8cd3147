/** Certificates from an ACME authority. */
import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { ask } from './client.ts';
import { switchAddress } from './edge-lab.ts';
import { deadlineMs, lab, shown } from './lab.ts';
import { type Pebble, startPebble } from './pebble.ts';

const order = 'Added order';

export function certificateTests(): void {
  let pebble: Pebble;

  /** Waits until all nodes serve a certificate of pebble. Returns their serial numbers. */
  async function serials(host: string): Promise<Set<string>> {
    const all = lab.hosts.map((node) =>
      waitFor(`the certificate of ${host} on ${node}`, deadlineMs, async () => {
        const answer = await ask({ gate: lab.gate(node, 443), host, ca: pebble.root });
        return answer.status === 200 && answer.certificate?.serialNumber;
      }),
    );
    return new Set(await Promise.all(all));
  }

  before(async () => {
    pebble = await startPebble(lab, 'w1');
    await lab.mustShoal('m1', `swarm update ${pebble.flags}`);
  });

  test('one route → one order, and all nodes serve the same certificate', async () => {
    await lab.createApp('site', '--route www.example.com:8080 --constraint node.role==manager');
    assert.equal((await serials('www.example.com')).size, 1);
    assert.equal(pebble.count(order), 1);
    await shown('route ls', /www\.example\.com .*acme/i);
  });

  test(
    'the leader is killed during an order → the next one completes the same order',
    long,
    async () => {
      const validations = pebble.count('Pulled a task');
      const leader = await lab.leader('m1');
      const release = await pebble.holdValidations();
      await lab.mustShoal('m1', 'service update -d --route-add blog.example.com:8080 site');
      await waitFor(
        'a validation',
        deadlineMs,
        async () => pebble.count('Pulled a task') > validations,
      );
      await lab.lab('kill', leader);
      await release();
      await lab.lab('start', leader);
      assert.equal((await serials('blog.example.com')).size, 1);
      assert.equal(pebble.count(order), 2);
    },
  );

  test('a name points elsewhere → no order, and route ls says where it points', async () => {
    const orders = pebble.count(order);
    await pebble.point('wrong.example.com', switchAddress);
    await lab.mustShoal('m1', 'service update -d --route-add wrong.example.com:8080 site');
    await shown('route ls --no-trunc', /wrong\.example\.com .*10\.77\.0\.254/);
    assert.equal(pebble.count(order), orders);
  });

  test(
    'a worker boots while no manager runs → it serves with the same certificate',
    long,
    async () => {
      const before = await serials('www.example.com');
      await Promise.all(['m1', 'm2', 'm3'].map((node) => lab.lab('kill', node)));
      await lab.lab('power-off', 'w1');
      await lab.lab('power-on', 'w1');
      assert.deepEqual(await serials('www.example.com'), before);
    },
  );
}
