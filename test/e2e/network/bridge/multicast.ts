/** Multicast and broadcast between containers of a bridge network. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lab } from '../../support/small-lab.ts';

const groups = ['239.1.2.3', '255.255.255.255', 'ff05::123'];

/** Repeats its datagrams, because the receiver may not listen yet. */
const sender = `
  const sockets = { 4: dgram.createSocket('udp4'), 6: dgram.createSocket('udp6') };
  sockets[4].bind(() => sockets[4].setBroadcast(true));
  setInterval(() => {
    for (const to of ${JSON.stringify(groups)}) sockets[net.isIP(to)].send(to, 5555, to, () => {});
  }, 50);`;
const receiver = `
  const seen = new Set();
  for (const [type, group] of [['udp4', '${groups[0]}'], ['udp6', '${groups[2]}']]) {
    const socket = dgram.createSocket({ type, ipv6Only: type === 'udp6' });
    socket.bind(5555, () => socket.addMembership(group));
    socket.on('message', (text) => {
      if (!seen.has(String(text))) console.log(String(text));
      if (seen.add(String(text)).size === ${groups.length}) process.exit();
    });
  }`;
const both = `
  nsenter -t "$1" -n node -e "$2" & sender=$!
  timeout 20 nsenter -t "$3" -n node -e "$4"; kill $sender`;

const docker = (...args: readonly string[]): Promise<string> => lab.mustDocker('w1', ...args);

export function multicast(): void {
  test('programs that name no interface → multicast and 255.255.255.255 reach the neighbour', async (t) => {
    await docker('network', 'create', '--ipv6', 'cast');
    t.after(async () => {
      await lab.docker('w1', 'rm', '-f', 'cast1', 'cast2');
      await docker('network', 'rm', 'cast');
    });
    const pidOf = async (name: string): Promise<string> => {
      await docker('run', '-d', '--name', name, '--network', 'cast', 'busybox', 'sleep', '600');
      return (await docker('inspect', '-f', '{{.State.Pid}}', name)).trim();
    };
    const [from, to] = await Promise.all([pidOf('cast1'), pidOf('cast2')]);
    const { stdout } = await lab.exec('w1', 'sh', '-c', both, 'sh', from, sender, to, receiver);
    assert.deepEqual(stdout.trim().split('\n').sort(), groups);
  });
}
