/** Sends UDP datagrams between containers and hosts, from the container's namespace. */
import assert from 'node:assert/strict';
import type { Lab } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';
import type { Container } from './support.ts';

function enter({ pid }: Container): string[] {
  return ['nsenter', '-t', String(pid), '-n', '--'];
}

/**
 * Starts a UDP server in a container's network, which answers with its slot and the client's
 * address. Resolves when it listens. It runs until the lab goes down.
 */
export async function serveDatagrams(lab: Lab, container: Container, port: number): Promise<void> {
  const program = `
    const s = require('dgram').createSocket('udp6');
    s.on('message', (m, from) => s.send('${container.slot} ' + from.address, from.port, from.address));
    s.bind(${port});`;
  await lab.spawn(container.host, 'datagrams', ...enter(container), 'node', '-e', program);
  const sockets = [...enter(container), 'ss', '-Huln', 'sport', `:${port}`];
  await waitFor(
    'the UDP server listens',
    60_000,
    async () => (await lab.mustExec(container.host, ...sockets)) !== '',
  );
}

/** Sends each datagram from a new port and returns the answers. `from` is a container or a host. */
export async function askDatagrams(
  lab: Lab,
  from: string | Container,
  address: string,
  port: number,
  count: number,
  bytes = 1,
): Promise<string[]> {
  // Tests call this often, and Perl starts much faster than Node.js.
  const program = `
    use Socket qw(:DEFAULT getaddrinfo);
    my (undef, $peer) = getaddrinfo('${address}', '${port}', { socktype => SOCK_DGRAM });
    for (1 .. ${count}) {
      socket(my $socket, $peer->{family}, SOCK_DGRAM, 0) or die $!;
      setsockopt($socket, SOL_SOCKET, SO_RCVTIMEO, pack('l!l!', 3, 0)) or die $!;
      send($socket, 'x' x ${bytes}, 0, $peer->{addr});
      my $answer;
      print defined recv($socket, $answer, 1500, 0) ? $answer : 'timeout', chr 10;
    }`;
  const [host, prefix] = typeof from === 'string' ? [from, []] : [from.host, enter(from)];
  const { stdout } = await lab.exec(host, ...prefix, 'perl', '-e', program);
  return stdout.trim().split('\n');
}

/** Sends three large datagrams from a host. Only the first may be lost, to tell it the path's MTU. */
export async function assertLaterOnesArrive(
  lab: Lab,
  host: string,
  address: string,
  port: number,
  bytes: number,
): Promise<void> {
  const [, ...later] = await askDatagrams(lab, host, address, port, 3, bytes);
  assert.equal(later.filter((answer) => answer !== 'timeout').length, 2, `through ${address}`);
}
