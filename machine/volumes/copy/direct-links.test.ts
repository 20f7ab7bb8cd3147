import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { connectDeadlineMs, silentForMs, TlsLinks } from './direct-links.ts';
import type { AwaitedLink } from './types.ts';

const host = '127.0.0.1';
const never = new AbortController().signal;

function linksOf(port = 0, clock = new FakeClock()): TlsLinks {
  return new TlsLinks({ port }, { clock, random: seededRandom(1), log: nullLogger });
}

async function expect(links: TlsLinks, context: TestContext): Promise<AwaitedLink> {
  const awaited = must(await links.expect(host), 'loopback has free ports');
  context.after(awaited.close);
  return awaited;
}

async function silentServer(context: TestContext): Promise<Server & { port: number }> {
  const server = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(server.listen(0, host), 'listening');
  context.after(() => server.close());
  return Object.assign(server, { port: (server.address() as AddressInfo).port });
}

test('links: two passes at once → one port, each its own peer, closed afterwards', async (t) => {
  const links = linksOf();
  const offers = [await expect(links, t), await expect(links, t)] as const;
  assert.equal(offers[0].offer.port, offers[1].offer.port);
  for (const { offer, link } of offers.toReversed()) {
    const sender = must(await links.connect(host, offer, never), 'it listens');
    const receiver = await link;
    await sender.write(Buffer.from(offer.id));
    sender.end();
    assert.equal(await text(receiver.input), offer.id);
    await receiver.write(Buffer.from('answer'));
    receiver.end();
    assert.equal(await text(sender.input), 'answer');
    assert.equal(await links.connect(host, offer, never), undefined, 'a key works once');
  }
  const refused = once(connect(offers[0].offer.port, host), 'connect');
  await assert.rejects(refused, { code: 'ECONNREFUSED' });
});

test('links: a wrong key or identity → refused, and the right one still works', async (t) => {
  const links = linksOf();
  const { offer } = await expect(links, t);
  assert.equal(await links.connect(host, { ...offer, key: new Uint8Array(32) }, never), undefined);
  assert.equal(await links.connect(host, { ...offer, id: 'other' }, never), undefined);
  const link = await links.connect(host, offer, never);
  assert.notEqual(link, undefined);
  link?.close();
});

test('expect: the port is taken, or the host is empty → another port, or no offer', async (t) => {
  const { port } = await silentServer(t);
  const links = linksOf(port);
  assert.notEqual((await expect(links, t)).offer.port, port);
  assert.equal(await links.expect(''), undefined);
});

test('connect: the peer is silent → gives up, and does not wait for it again soon', async (t) => {
  const clock = new FakeClock();
  const links = linksOf(0, clock);
  const server = await silentServer(t);
  const { offer } = await expect(links, t);
  const connecting = links.connect(host, { ...offer, port: server.port }, never);
  await once(server, 'connection');
  clock.advance(connectDeadlineMs);
  assert.equal(await connecting, undefined);
  assert.equal(await links.connect(host, offer, never), undefined);
  clock.advance(silentForMs);
  must(await links.connect(host, offer, never), 'it is tried again').close();
});
