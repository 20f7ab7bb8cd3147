import assert from 'node:assert/strict';
import { once } from 'node:events';
import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { readJson } from './body.ts';

function announced(length: number): IncomingMessage {
  const message = new IncomingMessage(new Socket());
  message.headers = { 'content-type': 'application/json', 'content-length': String(length) };
  return message;
}

test('a body with a length: parts before and after the read begins → one value', async () => {
  const message = announced(8);
  message.push('{"a"');
  const read = readJson(message);
  message.push(':12}');
  message.push(null);
  assert.deepEqual(await read, { a: 12 });
});

test('a body with a length: the client leaves during or before the read → it fails', async () => {
  const during = announced(8);
  const read = readJson(during);
  during.push('1');
  during.destroy(new Error('aborted'));
  await assert.rejects(read, /aborted/);
  const before = announced(8);
  await once(before.destroy(), 'close');
  await assert.rejects(readJson(before));
});
