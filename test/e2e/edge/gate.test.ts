/** The gate through which the clients of the tests reach a lab. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { waitFor } from '../support/wait.ts';

const program = join(import.meta.dirname, 'testdata', 'gate.mjs');
const deadlineMs = 30_000;

test('gate: a server writes after its client has closed → both descriptors are freed', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-gate-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const listener = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  t.after(() => listener.close());
  await once(listener, 'listening');
  const target = `127.0.0.1:${(listener.address() as AddressInfo).port}`;
  const gate = spawn(process.execPath, [program, folder, target]);
  t.after(() => gate.kill());
  await waitFor('the gate', deadlineMs, async () => existsSync(join(folder, target)));

  const client = connect(join(folder, target));
  const [server] = (await once(listener, 'connection')) as [Socket];
  t.after(() => server.destroy());
  const descriptors = (): number => readdirSync(`/proc/${gate.pid}/fd`).length;
  const open = descriptors();
  client.destroy();
  await waitFor('the client is closed', deadlineMs, async () => descriptors() === open - 1);
  server.end('goodbye');
  await waitFor('the server is closed', deadlineMs, async () => descriptors() === open - 2);
});
