/**
 * Removes the conntrack entries of connections to endpoints that are gone, in a namespace of the
 * real kernel. Needs root and the program conntrack.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { runCommand } from '#lib/process/command';
import { openKernel } from '#machine/network/kernel/open';
import { must, netnsDirectory, prefix } from './fake-hosts.ts';

const isRoot = process.getuid?.() === 0;
const options = { skip: isRoot ? false : 'needs root', timeout: 300_000 };
const netns = `${prefix}-flows`;

const conntrack = (...args: readonly string[]): Promise<string> =>
  must('nsenter', [`--net=${netnsDirectory}/${netns}`, 'conntrack', ...args]);

/**
 * Adds a conntrack entry for a connection from `client` through the virtual address to `backend`.
 */
async function addFlow(client: string, backend: string, kind: readonly string[]): Promise<void> {
  const vip = client.includes(':') ? 'fd00::200' : '10.0.1.200';
  await conntrack(
    ...['-I', ...kind, '-s', client, '-d', vip, '--sport', '1000', '--dport', '80', '-t', '600'],
    ...['-r', backend, '-q', client, '--reply-port-src', '80', '--reply-port-dst', '1000'],
  );
}

/** The backends of all conntrack entries. */
async function flowBackends(): Promise<string[]> {
  const lists = await Promise.all(['ipv4', 'ipv6'].map((family) => conntrack('-L', '-f', family)));
  return [...lists.join('').matchAll(/src=\S+ .* src=(\S+) /g)].map(([, text = '']) => text).sort();
}

before(() => (isRoot ? must('ip', ['netns', 'add', netns]) : undefined));
after(async () => {
  if (isRoot) await must('ip', ['netns', 'delete', netns]);
});

const kernel = openKernel({ netnsDirectory }, { run: runCommand });

test(
  'flows: addresses removed → only their entries deleted, including closed ones',
  options,
  async () => {
    await conntrack('-F');
    await conntrack('-F', '-f', 'ipv6');
    const open = ['-p', 'tcp', '--state', 'ESTABLISHED'];
    await addFlow('10.0.1.51', '10.0.1.1', ['-p', 'udp']);
    await addFlow('10.0.1.52', '10.0.1.2', open);
    await addFlow('10.0.1.53', '10.0.1.3', ['-p', 'tcp', '--state', 'TIME_WAIT']);
    await addFlow('10.0.1.54', '10.0.1.9', open);
    await addFlow('fd00::51', 'fd00::1:0:a:0:1', ['-p', 'udp']);
    await addFlow('fd00::52', 'fd00::9', open);
    // 10.0.1.4 is removed but is only the client here: the entry belongs to its backend and stays.
    await addFlow('10.0.1.4', '10.0.1.8', ['-p', 'udp']);
    await addFlow('10.0.1.55', '10.0.1.5', open);
    await addFlow('10.0.1.5', '10.0.1.3', open);
    const others = (await flowBackends()).filter((address) => address !== '10.0.1.5');
    await kernel.apply(netns, [{ kind: 'delete-flows', addresses: ['10.0.1.5'] }]);
    assert.deepEqual(await flowBackends(), others);
    const last = [1, 2, 3, 4];
    await kernel.apply(netns, [
      {
        kind: 'delete-flows',
        addresses: last.flatMap((each) => [`10.0.1.${each}`, `fd00:0:0:1:0:a:0:${each}`]),
      },
    ]);
    assert.deepEqual(await flowBackends(), ['10.0.1.8', '10.0.1.9', 'fd00::9']);
  },
);

test('flows: a UDP port gets an owner → only its stale entries deleted', options, async () => {
  await conntrack('-F');
  await conntrack('-F', '-f', 'ipv6');
  await addFlow('10.0.1.51', '10.0.1.1', ['-p', 'udp']);
  await addFlow('10.0.1.52', '10.0.1.2', ['-p', 'udp']);
  await addFlow('10.0.1.53', '10.0.1.3', ['-p', 'tcp', '--state', 'ESTABLISHED']);
  await addFlow('fd00::51', 'fd00::1', ['-p', 'udp']);
  const forget = (port: number, ...addresses: readonly string[]): Promise<void> =>
    kernel.apply(netns, [
      { kind: 'delete-udp-flows', ports: [port], addresses, spared: ['10.0.1.2'] },
    ]);
  await forget(81, '10.0.1.200', 'fd00::200');
  await forget(80, '10.0.1.201');
  assert.equal((await flowBackends()).length, 4);
  await forget(80, '10.0.1.200', 'fd00::200');
  assert.deepEqual(await flowBackends(), ['10.0.1.2', '10.0.1.3']);
});
