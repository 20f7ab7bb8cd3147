/** Routes with the swarm's own certificates: protocols, refusals, and changes under load. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import * as http2 from 'node:http2';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import * as tls from 'node:tls';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { ask, echo, Load, openWebSocket, ping } from './client.ts';
import { switchAddress } from './edge-lab.ts';
import {
  allReady,
  at,
  deadlineMs,
  lab,
  postingClients,
  served,
  servedEverywhere,
  shown,
} from './lab.ts';

const shop = 'shop.internal';
const chat = 'chat.internal';

async function nodeOfShop(): Promise<string> {
  const [task] = await lab.awaitRunning('m1', 'shop', 1);
  const node = (await lab.nodes('m1')).find(({ ID }) => ID === task?.NodeID);
  return node?.Description.Hostname ?? '';
}

export function routeTests(): void {
  after(() => lab.docker('m1', 'service', 'rm', 'shop'));

  test('port 80 is taken on one node → route ls names it; the node serves once it is free', async () => {
    const pid = await lab.spawn('m3', 'httpd', 'busybox', 'httpd', '-f', '-p', '80');
    await lab.createApp('shop', `--route ${shop}:8080 -e LISTEN_AFTER_MS=1000`);
    await shown('route ls', /m3.*port 80.*busybox/);
    await lab.mustExec('m3', 'kill', pid);
    await servedEverywhere(shop);
    await shown('route ls', /shop\.internal +shop.* 1\/1 /);
  });

  test('a request → redirected to HTTPS, and forwarded with the address of the client', async () => {
    const plain = { gate: lab.gate('w1', 80), host: shop };
    const { status, headers } = await ask({ ...plain, path: '/cart?id=1' });
    assert.deepEqual([status, headers.location], [308, `https://${shop}/cart?id=1`]);
    assert.equal((await ask({ ...plain, host: 'any', path: '/.shoal/health' })).status, 200);
    const forged = { ...(await at('w1', shop)), headers: { 'x-forwarded-for': '192.0.2.7' } };
    const seen = (await echo(forged)).headers;
    assert.deepEqual(
      [seen['x-forwarded-for'], seen['x-forwarded-proto']],
      [switchAddress, 'https'],
    );
    await lab.mustShoal('m1', `swarm update --edge-trusted-proxies ${switchAddress}`);
    await waitFor('the header of a trusted proxy', deadlineMs, async () =>
      (await echo(forged)).headers['x-forwarded-for']?.startsWith('192.0.2.7'),
    );
  });

  test('docker adds the label for gRPC to a server on its hostname → HTTP/2 with trailers', async (t) => {
    const host = 'grpc.internal';
    await lab.mustShoal('m1', 'network create grpc');
    await lab.createApp('grpc', '--detach --network grpc -e BINDS_HOSTNAME=1');
    t.after(() => lab.docker('m1', 'service', 'rm', 'grpc'));
    const labels = [`shoal.route=${host}:9090`, 'shoal.route.protocol=h2c'];
    const flags = labels.flatMap((label) => ['--label-add', label]);
    await lab.mustDocker('m1', 'service', 'update', '-d', ...flags, 'grpc');
    await waitFor(host, deadlineMs, async () => (await ask(await at('m2', host))).status === 200);
    const { gate: path, ca } = await at('m2', host);
    const createConnection = () =>
      tls.connect({ path, ca, servername: host, ALPNProtocols: ['h2'] });
    const session = http2.connect(`https://${host}`, { createConnection });
    t.after(() => session.destroy());
    const stream = session.request({ ':method': 'POST', ':path': '/Echo/Say', te: 'trailers' });
    const [[trailers], body] = await Promise.all([
      once(stream, 'trailers'),
      text(stream.end('hi')),
    ]);
    assert.deepEqual([body, trailers['grpc-status']], ['hi', '0']);
  });

  test(
    'a port is unpublished, a name added, the node full → the routes serve; a closed port → refused',
    long,
    async (t) => {
      const { NCPU } = await lab.get<{ NCPU: number }>('m2', '/info');
      const full = `--constraint node.hostname==m2 --reserve-cpu ${NCPU / 2 + 0.1}`;
      await lab.createApp('big', `--route big.internal -p 8080:8080 ${full}`);
      t.after(() => lab.docker('m1', 'service', 'rm', 'big'));
      const update = ['service', 'update', '-d', 'big'];
      await lab.mustDocker('m1', ...update, '--publish-rm', '8080');
      await lab.mustShoal('m1', 'service update -d --route-add www.big.internal big');
      for (const host of ['www.big.internal', 'big.internal']) await served('w1', host);
      const closed = await lab.docker(
        'm1',
        ...update,
        '--label-add',
        'shoal.route=big.internal:81',
      );
      assert.match(closed.stderr, /does not listen on port 81: it listens on 8080/);
      await lab.mustShoal('m1', 'service update --env-add VERSION=2 big');
      await shown('service inspect big', /update completed; old tasks were stopped first/);
    },
  );

  test('a bad name, or the host of another stack → refused with the cause', async () => {
    const update = ['service', 'update', '-d', '--label-add'];
    const bad = await lab.docker('m1', ...update, 'shoal.route=a.internal;shutdown', 'shop');
    assert.match(bad.stderr, /"a\.internal;shutdown" is not a route: .* not ";"/);
    const file = join(lab.directory, 'other.json');
    const web = { image: 'busybox', deploy: { labels: { 'shoal.route': `${shop}/admin` } } };
    writeFileSync(file, JSON.stringify({ version: '3.9', services: { web } }));
    const deploy = ['stack', 'deploy', '-d', '--resolve-image=never', '-c', file, 'other'];
    assert.match((await lab.docker('m1', ...deploy)).stderr, /shop\.internal.*belongs to/);
  });

  test('a host moves to another stack and back, under load → no POST fails', long, async (t) => {
    const stack = '--label com.docker.stack.namespace=next';
    await lab.createApp('next_shop', `${stack} -e VERSION=next --constraint node.hostname==m3`);
    t.after(() => lab.docker('m1', 'service', 'rm', 'next_shop'));
    const load = new Load(await postingClients(shop));
    t.after(() => load.stop());
    const closed = await lab.shoal('m1', 'route', 'move', shop, 'next_shop');
    assert.match(closed.stderr, /does not listen on port 80: it listens on 8080/);
    for (const [service, version] of [
      ['next_shop', 'next'],
      ['shop', '1'],
    ]) {
      await lab.mustShoal('m2', `route move ${shop} ${service}:8080`);
      for (const node of lab.hosts) {
        await waitFor(
          `${service} on ${node}`,
          deadlineMs,
          async () => (await served(node, shop)).version === version,
        );
      }
    }
    assert.deepEqual((await load.stop()).failures, []);
  });

  test('an update under load → no POST fails', async (t) => {
    const load = new Load(await postingClients(shop));
    t.after(() => load.stop());
    await lab.mustShoal('m1', 'service update --env-add VERSION=2 shop');
    const { failures, versions } = await load.stop();
    assert.deepEqual([failures, Object.keys(versions)], [[], ['1', '2']]);
  });

  test(
    'updates, drains, 20 new routes and killed daemons → no POST fails, a WebSocket stays',
    long,
    async (t) => {
      await lab.createApp('chat', `--route ${chat}:8080 --constraint node.hostname==m2`);
      await lab.mustShoal('m1', 'service update --constraint-add node.hostname!=m2 shop');
      await servedEverywhere(chat);
      const socket = await openWebSocket(await at('w1', chat));
      t.after(() => socket.destroy());
      const load = new Load(await postingClients(shop));
      t.after(() => load.stop());

      await lab.mustDocker('m1', 'service', 'update', '-d', '--env-add', 'VERSION=3', 'shop');
      await waitFor(
        'version 3',
        deadlineMs,
        async () => (await served('m1', shop)).version === '3',
      );

      const [task] = await lab.awaitRunning('m1', 'shop', 1);
      await lab.mustShoal('m1', `node update --availability drain ${task?.NodeID}`);
      await waitFor('the task has stopped', deadlineMs, async () => {
        const tasks = await lab.tasks('m1', 'shop');
        return tasks.some(({ ID, Status }) => ID === task?.ID && Status.State === 'shutdown');
      });
      await lab.mustShoal('m1', `node update --availability active ${task?.NodeID}`);
      const refused = await lab.shoal('m1', 'node', 'drain', 'm2');
      assert.match(refused.stderr, /task chat\.1 keeps running on m2: .*no suitable node/);
      assert.equal(refused.code, 1);
      await lab.mustShoal('m1', 'node update --availability active m2');

      for (let number = 1; number <= 20; number++) {
        const host = `shop-${number}.internal`;
        await waitFor(`the route ${host} is added`, deadlineMs, () => addRouteToShop(host));
        await served('w1', host);
      }

      for (const node of new Set([await nodeOfShop(), 'w1'])) {
        await lab.lab('kill', node);
        await served(node, shop);
        await lab.lab('start', node);
        await allReady();
      }
      await lab.mustShoal('m1', 'service update --env-add VERSION=4 shop');

      const { failures, versions } = await load.stop();
      assert.deepEqual(failures, []);
      assert.deepEqual(Object.keys(versions), ['2', '3', '4']);
      assert.equal(await ping(socket), 'ping');
      await lab.mustShoal('m1', 'service rm chat');
    },
  );
}

interface ServiceJson {
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly Labels: Readonly<Record<string, string>> };
}

/** Throws if the update is refused, for example because a manager has changed the service. */
async function addRouteToShop(host: string): Promise<true> {
  const { Spec, Version } = await lab.get<ServiceJson>('m1', '/services/shop');
  const routes = `${Spec.Labels['shoal.route']},${host}:8080`;
  const spec = { ...Spec, Labels: { ...Spec.Labels, 'shoal.route': routes } };
  const path = `/services/shop/update?version=${Version.Index}`;
  const { status, body } = await lab.http('m1', 'POST', path, spec);
  assert.equal(status, 200, body);
  return true;
}
