import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { listeningSockets, parseListeningSockets } from '#services/daemon/api/http/unix-table';
import { flagsFrom } from '#services/daemon/options/testing/flags';
import { chooseSockets, type InheritedSocket, unsharedPaths, withPaths } from './api-sockets.ts';

const own: InheritedSocket = { fd: 3, path: '/run/shoal/docker.sock' };
const docker: InheritedSocket = { fd: 4, path: '/run/docker.sock' };
const choose = (args: readonly string[], kept: readonly InheritedSocket[]) => {
  const { hosts, optionalHosts, forContainers } = chooseSockets(flagsFrom({ args }), kept);
  return { hosts, optionalHosts, forContainers };
};

describe('API sockets', () => {
  test('the unit’s flags → inherited sockets; containers get the one that Docker never takes', () => {
    const chosen = { hosts: [], optionalHosts: [], forContainers: own.path };
    assert.deepEqual(choose(['-H', 'fd://'], [docker, own]), chosen);
  });

  test('-H with the path of an inherited socket, as in older units → not created again', () => {
    for (const host of ['unix:///run/shoal/docker.sock', 'unix:///var/run/shoal/docker.sock']) {
      assert.deepEqual(choose(['-H', host], [own, docker]).hosts, []);
    }
    const elsewhere = choose(['-H', 'unix:///srv/a.sock'], [own]);
    assert.deepEqual(elsewhere.hosts, ['unix:///srv/a.sock']);
    const bare = choose([], [own, docker]);
    assert.deepEqual(bare, { hosts: [], optionalHosts: [], forContainers: own.path });
  });

  test('fd:// without inherited sockets → the default socket, so that the node answers', () => {
    assert.deepEqual(choose(['-H', 'fd://'], []).hosts, ['unix:///run/shoal/docker.sock']);
  });

  test('--group: a Docker Engine has taken the path over → its socket is not changed', () => {
    const listening = [own, docker, { path: '/var/run/docker.sock' }].map(({ path }, inode) => ({
      inode,
      path,
    }));
    assert.deepEqual(unsharedPaths([own, docker], listening), [own.path]);
  });

  test('a listening socket → its path is found from the file descriptor', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'shoal-sockets-'));
    const path = join(folder, 'a b.sock');
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(path, resolve));
    const { fd } = (server as unknown as { _handle: { fd: number } })._handle;
    assert.deepEqual(await withPaths([fd], await listeningSockets()), [{ fd, path }]);
    server.close();
    await rm(folder, { recursive: true });
  });

  test('the kernel’s socket table → only sockets that listen and have a path', () => {
    const table = [
      'Num       RefCount Protocol Flags    Type St Inode Path',
      '0000000021c1c6a5: 00000002 00000000 00010000 0001 01 1882098 /run/docker.sock',
      '0000000021c1c6a6: 00000003 00000000 00000000 0001 03 11 /run/docker.sock',
      '0000000021c1c6a7: 00000002 00000000 00010000 0001 01 12 @/abstract',
      '0000000021c1c6a8: 00000003 00000000 00000000 0001 03    13',
    ].join('\n');
    assert.deepEqual(parseListeningSockets(table), [{ inode: 1882098, path: '/run/docker.sock' }]);
  });
});
