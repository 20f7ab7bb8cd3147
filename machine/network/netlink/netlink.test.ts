import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Netlink } from './netlink.ts';
import type { Relay } from './relay.ts';

/** Relays on which the first `doneMax` operations of each request succeed and return `text`. */
function bench(doneMax = 100, text = ''): { netlink: Netlink; asked: string[] } {
  const asked: string[] = [];
  const relay =
    (name: string): Relay =>
    async (request) => {
      asked.push([name, ...request.map((operation) => operation.split(',')[0])].join(' '));
      return { done: Math.min(doneMax, request.length), data: Buffer.from(text) };
    };
  return {
    netlink: new Netlink({ quick: relay('quick'), slow: relay('slow') }).inside('/ns/a'),
    asked,
  };
}

test('netlink: line without a translation → it and all later lines are left to ip', async () => {
  for (const line of [
    'route replace default via 10.0.0.1 dev a table 7',
    'route replace 10.0.0.0/8 via fe80::1 dev a',
    'route replace default via fe80::1 dev a',
    'address replace 10.0.0.256/8 dev a',
    'address replace 10.0.0.1/999 dev a',
    'link set name-that-is-too-long up',
    'netns delete ../file',
  ]) {
    const { netlink, asked } = bench();
    assert.equal(await netlink.runLines(['link set a up', line, 'link set b up'], '/ns'), 1, line);
    assert.deepEqual(asked, ['quick enter route']);
  }
});

test('netlink: deletion of a group fails halfway → none of its lines is done', async () => {
  const lines = ['link set a up', 'link delete b', 'link delete c'];
  const counts = [0, 1, 2, 3, 4, 5].map((done) => bench(done).netlink.runLines(lines, '/ns'));
  assert.deepEqual(await Promise.all(counts), [0, 0, 1, 1, 1, 3]);
});

test('netlink: transaction with an unknown part → nothing of it is sent', async () => {
  for (const line of [
    'add rule ip t c ip daddr 10.0.0.1 drop',
    'add rule ip t c ip saddr 10.0.0.0/9 masquerade',
    'add rule inet t c ip saddr 10.0.0.1 masquerade',
    'add rule ip t c dnat ip to numgen inc mod 1 map { 0 : fd00::1 }',
    'add element ip t s { 65536 }',
    'add element ip t s { 10.0.0.0/8 }',
    'add element ip t s { 02:76:00:00:00:01 : 0x01000001 }',
    'table netdev t',
    'table ip t {',
  ]) {
    const { netlink, asked } = bench();
    assert.equal(await netlink.configure({}, `add chain ip t c\n${line}\n`), false, line);
    assert.deepEqual(asked, []);
  }
});

test('netlink: no tracked connections, or very many → not listed', async () => {
  for (const [count, isDone] of [
    ['0\n', true],
    ['5001\n', false],
  ] as const) {
    const { netlink, asked } = bench(100, count);
    assert.equal(await netlink.deleteFlows(['fd00::1']), isDone);
    assert.deepEqual(asked, ['quick enter read']);
  }
});
