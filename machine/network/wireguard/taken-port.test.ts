import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { test } from 'node:test';
import { readProcNet } from '#lib/linux/kernel-files';
import { describeTakenPort, type TakenPortDeps } from './taken-port.ts';

function wg(stdout: string): TakenPortDeps['run'] {
  return async () => ({ code: 0, stdout, stderr: '' });
}

test("WireGuard's port: taken → names the process, or the interface that has it", async () => {
  await using socket = createSocket('udp4');
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  const port = socket.address().port.toString(16).toUpperCase().padStart(4, '0');
  // Tests run side by side, so only the table says that the socket has port 51821.
  const lines = (await readProcNet('udp'))?.split('\n') ?? [];
  const own = lines.find((line) => line.includes(`: 0100007F:${port} `)) ?? '';
  const table = async () => `header\n${own.replace(`:${port} `, ':CA6D ')}`;
  assert.match(
    (await describeTakenPort({ readProcNet: table, run: wg('wg0\t51820\n') })) ?? '',
    RegExp(`^port 51821/udp is taken by .+ \\(process ${process.pid}\\)`),
  );
  assert.match(
    (await describeTakenPort({ readProcNet: table, run: wg('wg0\t51820\nnetmaker\t51821\n') })) ??
      '',
    /^port 51821\/udp is taken by the WireGuard interface netmaker,/,
  );
  const other = async () => `header\n${own.replace(`:${port} `, ':CA6C ')}`;
  assert.equal(await describeTakenPort({ readProcNet: other, run: wg('') }), undefined);
});
