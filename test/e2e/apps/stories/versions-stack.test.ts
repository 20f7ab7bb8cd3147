/** A stack is deployed and rolled back in a swarm of the last release and this checkout. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { ask } from '../../edge/client.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../../upgrade/lab.ts';
import { type Build, MixedLab, release, skip, version } from '../mixed-lab.ts';

/** The only manager changes its version between deployments, and the worker has the other one. */
function stackStory(): void {
  const lab = new MixedLab(1, 1);
  /** Each task notes its version in the volume, and serves these notes. */
  const deployAs = (name: string, version: string): Promise<string> => {
    const serve = `echo ${version} >>/data/index.html; exec httpd -f -h /data`;
    const service = {
      image: 'busybox',
      command: ['sh', '-c', version === 'bad' ? 'exit 1' : serve],
      init: true,
      volumes: ['data:/data'],
      deploy: {
        labels: { 'shoal.route': 'shop.test:80', 'shoal.route.http': 'serve' },
        placement: { constraints: ['node.role==worker'] },
        update_config: { order: 'stop-first' },
      },
    };
    const file = join(lab.directory, 'compose.yml');
    writeFileSync(file, JSON.stringify({ services: { [name]: service }, volumes: { data: {} } }));
    const flags = '--resolve-image never --prune --rollback-on-failure';
    return lab.mustShoal('m1', `stack deploy ${flags} -c`, file, 'shop');
  };
  const awaitNotes = async (expected: string): Promise<void> => {
    for (const host of lab.hosts) {
      const request = [
        'wget',
        '-qO-',
        '--header',
        'Host: shop.test',
        `http://${lab.address(host)}/`,
      ];
      await waitFor(`the route on ${host}`, deadlineMs, async () => {
        const notes = await lab.mustExec('switch', 'busybox', ...request);
        assert.equal(notes.replaceAll('\n', ''), expected);
        return true;
      });
    }
  };
  const lead = async (build: Build): Promise<void> => {
    await lab.restart('w1', build === 'release' ? 'checkout' : 'release');
    await lab.restart('m1', build);
    await lab.awaitState('w1', 'ready');
  };

  before(() => lab.startAs('release'));
  after(() => lab.down());

  test(`${release} leads → a failed deployment is undone, and a renamed service keeps its data`, async () => {
    await lead('release');
    await deployAs('web', 'a');
    await assert.rejects(deployAs('web', 'bad'), /is back at deployment 1/);
    await deployAs('site', 'b');
    await awaitNotes('aab');
  });

  test(`${version} takes over → a rollback restores a service that the older leader has created`, async () => {
    await lead('checkout');
    await deployAs('web', 'c');
    await lab.mustShoal('m1', 'stack rollback shop');
    await awaitNotes('aabcb');
  });

  test(`${release} leads for one deployment → the next one returns to it`, async () => {
    await lead('release');
    await deployAs('site', 'd');
    await lead('checkout');
    await assert.rejects(deployAs('site', 'bad'), /is back at deployment 7/);
    await awaitNotes('aabcbdd');
  });

  test(`a stop-first update on a node of ${release} → only the newer node holds its requests`, async () => {
    const statusOn = async (host: string): Promise<number> =>
      (await ask({ gate: lab.gate(host, 80), host: 'shop.test', patienceMs: deadlineMs })).status;
    const gated = 'until [ -e /data/open ]; do sleep 0.1; done; exec httpd -f -h /data';
    await lab.mustShoal('m1', 'service update -d shop_site --args', `sh -c '${gated}'`);
    await waitFor('the hold', deadlineMs, async () => {
      const { stdout, stderr } = await lab.shoal('m1', 'route', 'ls');
      assert.match(stdout + stderr, /requests wait .* is starting/);
      return true;
    });
    const held = statusOn('m1');
    assert.equal(await statusOn('w1'), 503);
    const container = await lab.mustShoal('w1', 'ps -q --filter name=shop_site');
    await lab.mustShoal('w1', `exec ${container.trim()} touch /data/open`);
    assert.equal(await held, 200);
    await awaitNotes('aabcbdd');
  });
}

describe(`a stack is deployed beside nodes of ${release}`, { skip }, stackStory);
