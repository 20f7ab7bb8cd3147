import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { requesterOf } from './requester.ts';

test('requester: a connection to a unix socket → the process and its user', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-peer-'));
  const server = createServer().listen(join(folder, 'socket'));
  await once(server, 'listening');
  const client = connect(join(folder, 'socket'));
  const [socket] = (await once(server, 'connection')) as [Socket];
  t.after(async () => {
    client.destroy();
    socket.destroy();
    server.close();
    await rm(folder, { recursive: true });
  });
  const { pid, uid } = await requesterOf(socket);
  assert.deepEqual([pid, uid], [process.pid, process.getuid?.()]);
  socket.destroy();
  assert.deepEqual(await requesterOf(socket), {});
});
