/** Tries lib/linux and the kernel's notifications in namespaces of its own. Needs root. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, existsSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { type TestContext, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { readProcNet } from '#lib/linux/kernel-files';
import {
  createNamespace,
  deleteNamespace,
  inNamespace,
  readSysctl,
  writeSysctls,
} from '#lib/linux/namespaces';
import { isErrno } from '#lib/linux/native';
import { withNetlink } from '#lib/linux/netlink';
import { dumpFlag, message } from '#lib/linux/netlink-format';
import { openSocket } from '#lib/linux/sockets';
import { Wakeup } from '#lib/signal';
import { readNamespace } from '#machine/network/kernel/read';
import { createWatch, type KernelEvent } from '#machine/network/kernel/watch';

const options = { skip: process.getuid?.() === 0 ? false : 'needs root', timeout: 120_000 };
const directory = '/run/netns';
const name = `sc${process.pid}`;
const path = `${directory}/${name}`;

async function create(t: TestContext): Promise<void> {
  t.after(() => deleteNamespace(path));
  await createNamespace(path);
}

/** Blocks the event loop until the program has ended. */
function run(command: string, input = ''): string {
  const args = [`--net=${path}`, ...command.split(' ')];
  return execFileSync('nsenter', args, { input, encoding: 'utf8' });
}

const routes = (count: number): string =>
  Array.from({ length: count }, (_, n) => `route add 10.1.${n >> 8}.${n & 255} dev lo\n`).join('');

test(
  'namespaces: created, entered, deleted → errors by number, and no leak',
  options,
  async (t) => {
    await create(t);
    await assert.rejects(createNamespace(path), (error) => isErrno(error, 'EEXIST'));
    const own = (): string => readlinkSync('/proc/thread-self/ns/net');
    const [home, descriptors] = [own(), readdirSync('/proc/self/fd').length];
    assert.equal(inNamespace(path, own), run('readlink /proc/self/ns/net').trim());
    writeSysctls(path, { 'net.ipv4.ip_default_ttl': '7' });
    assert.equal(run('cat /proc/sys/net/ipv4/ip_default_ttl'), '7\n');
    assert.throws(() => writeSysctls(path, { 'net.ipv4.none': '1' }), /ENOENT/);
    assert.notEqual(readSysctl(undefined, 'net.ipv4.ip_default_ttl'), '7');
    const address = { protocol: 'udp', address: '0.0.0.0', port: 53 } as const;
    const fd = openSocket(path, address);
    assert.throws(() => openSocket(path, address), /Address already in use/);
    assert.ok(!run('ls -l /proc/self/fd').includes(readlinkSync(`/proc/self/fd/${fd}`)));
    closeSync(fd);
    await readNamespace(path);
    assert.deepEqual([own(), readdirSync('/proc/self/fd').length], [home, descriptors]);
    await deleteNamespace(path);
    assert.deepEqual([existsSync(path), await readNamespace(path)], [false, undefined]);
    writeFileSync(path, '');
    assert.equal(await readNamespace(path), undefined);
  },
);

test(
  '/proc/net: read during a visit to a namespace → the table of the node',
  options,
  async (t) => {
    await create(t);
    run('ip link add only-inside type veth');
    // The threads of the pool must start outside.
    await readProcNet('dev');
    const devices = await inNamespace(path, () => {
      const reading = readProcNet('dev');
      // The pool reads while this thread is still inside.
      spawnSync('sleep', ['0.5']);
      return reading;
    });
    assert.match(devices ?? '', /lo:/);
    assert.doesNotMatch(devices ?? '', /only-inside/);
  },
);

test('netlink: a refused message, a long dump → the same on each thread', options, async (t) => {
  await create(t);
  run('ip -batch -', `link set lo up\n${routes(3_000)}`);
  const setLoopbackUp = message(16, 0, Buffer.from('00000000010000000100000001000000', 'hex'));
  const addWithLongPrefix = message(20, 0, Buffer.from('0240000001000000', 'hex'));
  const listRoutes = message(26, dumpFlag, Buffer.alloc(12));
  await withNetlink('route', path, async (socket) => {
    assert.deepEqual([socket.indexOf('lo'), socket.nameOf(1)], [1, 'lo']);
    for (const device of ['none', '', 'lo:1'])
      assert.throws(() => socket.indexOf(device), /No such device/);
    for (const thread of ['main', 'quick', 'slow'] as const) {
      const { failures } = await socket.send([setLoopbackUp, addWithLongPrefix], thread);
      const refused = failures.map(({ index, errno }) => [index, errno]);
      assert.deepEqual(refused, [[1, constants.errno.EINVAL]]);
      const inMainTable = await socket.dump(listRoutes, thread, ({ body }) => body[4] === 254);
      assert.equal(inMainTable.filter(({ body }) => body[0] === 2).length, 3_000);
    }
  });
});

test('watch: more events than its buffer holds → says so, and goes on', options, async (t) => {
  await create(t);
  const events: KernelEvent[] = [];
  const wakeup = new Wakeup();
  const stop = createWatch(directory)(name, (event) => {
    if (event.kind !== 'changed' && event.kind !== 'linkUp') events.push(event);
    wakeup.signal();
  });
  t.after(stop);
  // A watch does not keep the process alive.
  const timer = setTimeout(() => {}, options.timeout);
  t.after(() => clearTimeout(timer));
  const reported = async (expected: KernelEvent): Promise<void> => {
    while (!events.some((event) => isDeepStrictEqual(event, expected))) await wakeup.wait();
  };
  run('ip -batch -', `link set lo up\n${routes(20_000)}`);
  await reported({ kind: 'overflow' });
  // The kernel drops events until all that wait have been read, which takes fewer turns than this.
  for (let turn = 0; turn < 100; turn++) await new Promise(setImmediate);
  run('ip route delete 10.1.0.1');
  await reported({ kind: 'entryDeleted', device: 'lo', addresses: ['10.1.0.1'] });
  run('nft -f -', 'add table ip t\nadd chain ip t c\n');
  run('nft flush ruleset');
  await reported({ kind: 'table', family: 2, table: 't', isDeleted: true });
});

test('watch: many elements are added → one event per table and transaction', options, async (t) => {
  await create(t);
  const set = '{ set s { type inet_service; }; }';
  run('nft -f -', `table ip a ${set}\ntable ip b ${set}\n`);
  const tables: string[] = [];
  const wakeup = new Wakeup();
  const stop = createWatch(directory)(name, (event) => {
    if ('table' in event) tables.push(event.table);
    wakeup.signal();
  });
  t.after(stop);
  const timer = setTimeout(() => {}, options.timeout);
  t.after(() => clearTimeout(timer));
  const add = (table: string, first: number): string =>
    `add element ip ${table} s { ${Array.from({ length: 100 }, (_, at) => first + at)} }\n`;
  run('nft -f -', add('a', 100));
  run('nft -f -', `${add('a', 200)}${add('b', 200)}add table ip last\n`);
  while (!tables.includes('last')) await wakeup.wait();
  assert.deepEqual(tables, ['a', 'a', 'b', 'last']);
});
