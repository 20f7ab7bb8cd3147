/**
 * `docker network connect` on the node that runs the container: the attachment works,
 * survives crashes of daemons, and ends with `disconnect` or with the container.
 */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { lab } from '../support/large-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import {
  awaitName,
  awaitNoName,
  type Container,
  containersOf,
  inside,
  lookUp,
  mustInside,
} from './support.ts';

const hosts = ['m1', 'm2', 'm3', 'w1'];
const deadlineMs = 60_000;
const sleeper = ['busybox', 'sleep', '100000'];

const docker = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);

async function createService(name: string, host: string, network: string): Promise<Container> {
  const flags = ['--network', network, '--constraint', `node.hostname==${host}`];
  const fixed = ['service', 'create', '-d', '--name', name, '--stop-grace-period', '1s'];
  await docker(...fixed, ...flags, ...sleeper);
  await lab.awaitRunning('m1', name, 1, deadlineMs);
  const [container] = await containersOf(lab, name, network);
  assert.ok(container !== undefined, `${name} runs`);
  return container;
}

async function containerOf(host: string, service: string): Promise<string> {
  const filter = `label=com.docker.swarm.service.name=${service}`;
  return (await lab.mustDocker(host, 'ps', '-q', '--no-trunc', '--filter', filter)).trim();
}

/** Runs a docker command that must fail. Returns the daemon's error message. */
async function mustFail(host: string, ...args: readonly string[]): Promise<string> {
  const { code, stderr } = await lab.docker(host, ...args);
  assert.equal(code, 1, `docker ${args.join(' ')} must be refused`);
  return (stderr.split('\n')[0] ?? '').replace('Error response from daemon: ', '');
}

/** The names of all overlay namespaces on a host. */
async function overlays(host: string): Promise<string[]> {
  const { stdout } = await lab.exec(host, 'ip', 'netns', 'list');
  return stdout.split('\n').flatMap((line) => /^shoal-n-\S+/.exec(line)?.[0] ?? []);
}

export function networkConnect(): void {
  let app: Container;
  let peer: Container;
  let container = '';
  let extraId = '';

  before(async () => {
    extraId = (await docker('network', 'create', '-d', 'overlay', '--attachable', 'extra')).trim();
    await docker('network', 'create', '-d', 'overlay', 'closed');
    app = await createService('app', 'w1', 'closed');
    peer = await createService('peer', 'm2', 'extra');
    container = await containerOf('w1', 'app');
  });
  after(() => lab.clear());

  const connect = (...flags: readonly string[]) =>
    lab.mustDocker('w1', 'network', 'connect', ...flags, 'extra', container);

  test('connect on a worker → address and names work in both directions', async () => {
    await connect('--alias', 'db', '--alias', 'Cache', '--ip', '10.0.0.77');
    const names = ['db', 'cache', container.slice(0, 12), `app.1.${app.taskId}`];
    for (const name of names) {
      assert.deepEqual(await awaitName(lab, peer, name), ['10.0.0.77'], name);
    }
    await mustInside(lab, peer, 'ping -c 2 -W 2 db');
    await mustInside(lab, app, 'ping -c 2 -W 2 peer');
    const format = '{{range $name, $_ := .NetworkSettings.Networks}}{{$name}} {{end}}';
    const shown = await lab.mustDocker('w1', 'inspect', container, '-f', format);
    assert.deepEqual(shown.trim().split(' ').sort(), ['closed', 'extra']);
    const tasks = await docker('node', 'ps', 'w1', '-q');
    assert.equal(tasks.trim().split('\n').length, 1, 'attachments are not listed as tasks');
  });

  test('connect, disconnect, rm: invalid requests → errors name the reason', long, async () => {
    const again = await mustFail('w1', 'network', 'connect', 'extra', container);
    assert.match(again, /^endpoint with name app\.1\.\w+ already exists in network extra$/);
    const there = await mustFail('w1', 'network', 'connect', 'closed', container);
    assert.match(there, /^network closed not manually attachable: create it with --attachable/);
    assert.equal(
      await mustFail('w1', 'network', 'connect', 'nope', container),
      'network nope not found',
    );
    assert.match(await mustFail('w1', 'network', 'connect', 'extra', 'nope'), /No such container/);
    assert.match(
      await mustFail('m1', 'network', 'connect', 'extra', container),
      /No such container/,
      'it runs elsewhere',
    );
    assert.match(
      await mustFail('w1', 'network', 'disconnect', 'closed', container),
      /on network closed by its service: use "docker service update --network-rm closed app"/,
    );
    await docker('service', 'rm', 'peer');
    assert.match(
      await mustFail('m1', 'network', 'rm', 'extra'),
      /^network extra is in use by container app\.1\.\w+ on node w1: disconnect it there/,
    );
    assert.equal(await docker('network', 'prune', '-f'), '', 'it is used');
    peer = await createService('peer', 'm2', 'extra');
  });

  test(
    'daemon of the node restarts, leader killed → no packet lost, names stay',
    long,
    async () => {
      const pings = 120;
      const traffic = inside(lab, peer, `ping -c ${pings} -i 0.1 -W 1 db`);
      await lab.lab('stop', 'w1');
      await lab.lab('start', 'w1');
      const leader = await lab.leader('m1');
      const other = hosts.find((host) => host !== leader && host !== 'w1') ?? '';
      await lab.lab('kill', leader);
      await waitFor('another leader', deadlineMs, async () => {
        const now = await lab.leader(other);
        return now !== leader;
      });
      const { stdout } = await traffic;
      assert.match(stdout, new RegExp(`${pings} packets transmitted, ${pings} packets received`));
      await lab.lab('start', leader);
      await waitFor('the names under the new leader', deadlineMs, async () => {
        const found = await lookUp(lab, peer, 'db');
        return found.length === 1 && found[0] === '10.0.0.77';
      });
      assert.equal(await containerOf('w1', 'app'), container, 'the container was left alone');
    },
  );

  test('disconnect → address and names removed, container runs on', async () => {
    await waitFor('the worker to have its session', deadlineMs, async () => {
      const { code } = await lab.docker('w1', 'network', 'disconnect', 'extra', container);
      return code === 0;
    });
    const tasks = await waitFor('m1 to answer', deadlineMs, () => lab.tasks('m1', 'app'));
    assert.equal(tasks.length, 1, 'nothing was replaced');
    await awaitNoName(lab, peer, 'db');
    const links = await mustInside(lab, app, 'ip -o link');
    assert.doesNotMatch(links, /eth2/);
    assert.equal(await containerOf('w1', 'app'), container);
    await waitFor('the namespace to go', deadlineMs, async () => {
      const names = await overlays('w1');
      return !names.includes(`shoal-n-${extraId.slice(0, 12)}`);
    });
    assert.match(
      await mustFail('w1', 'network', 'disconnect', 'extra', container),
      /is not connected to network extra$/,
    );
  });

  test('container exits → attachment removed, network can be removed', async () => {
    await connect();
    await docker('service', 'rm', 'peer');
    await lab.mustDocker('w1', 'kill', container);
    await waitFor('the network to be free', deadlineMs, async () => {
      const { code } = await lab.docker('m1', 'network', 'rm', 'extra');
      return code === 0;
    });
    await waitFor('the namespace to go', deadlineMs, async () => {
      const names = await overlays('w1');
      return !names.includes(`shoal-n-${extraId.slice(0, 12)}`);
    });
    const [next] = await lab.awaitRunning('m1', 'app', 1, deadlineMs);
    assert.notEqual(next?.ID, app.taskId, 'its service has another container');
  });
}
