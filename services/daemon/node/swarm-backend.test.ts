import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readMachine } from '#agent/description/node-description';
import { systemDisks } from '#lib/disk/space';
import { systemDisk } from '#lib/disk/system-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { systemTransport } from '#lib/rpc/transport';
import { ignoreRejection } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { FakeRuntime } from '#machine/runtime/testing/fake';
import { createClusterSecurity } from '#manager/nodes/ca/cluster-security';
import { pathsOf } from '#services/shared/host/paths';
import { IdentityFiles } from './identity/files.ts';
import { NodeLock } from './lock/node-lock.ts';
import { SwarmBackend } from './swarm-backend.ts';
import type { SwarmNodeDeps } from './swarm-node.ts';

/** For operations on real files, which take longer on a busy machine. */
const limitMs = 60_000;

/** Every write succeeds except that of the identity. */
class FullFiles extends IdentityFiles {
  override save(): Promise<void> {
    return Promise.reject(new ShoalError('unavailable', 'cannot write certificates: disk full'));
  }
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  await new Promise((resolve) => server.close(resolve));
  assert.ok(address !== null && typeof address === 'object');
  return address.port;
}

/**
 * Advances the fake clock with real time until `promise` settles, because files and ports take real
 * time.
 */
async function settled<T>(clock: FakeClock, promise: Promise<T>): Promise<T> {
  let isOver = false;
  const over = promise.finally(() => {
    isOver = true;
  });
  ignoreRejection(over);
  const startMs = performance.now();
  for (let passedMs = 0; !isOver; await settle()) {
    const nowMs = performance.now() - startMs;
    assert.ok(nowMs < limitMs, 'it ends in time');
    clock.advance(nowMs - passedMs);
    passedMs = nowMs;
  }
  return over;
}

/** A daemon outside a swarm, in a temporary directory. */
async function withBackend(
  body: (backend: SwarmBackend, clock: FakeClock, directory: string) => Promise<void>,
  calls: string[] = [],
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-init-'));
  try {
    const clock = new FakeClock();
    const random = seededRandom(1);
    const paths = pathsOf(directory, join(directory, 'run'));
    const lock = new NodeLock(systemDisk, paths.lock, random);
    const backend = new SwarmBackend(
      { paths, version: '0', labels: {}, defaultAdvertiseAddr: '' },
      {
        clock,
        random,
        log: nullLogger,
        machine: {
          runtime: new FakeRuntime({}, { clock }),
          containers: {},
          volumeWork: { versions: {} },
          taskFiles: {},
          imageGate: { leave: async () => undefined },
          defaultUserns: { set: async () => undefined },
          volumes: { links: { areShared: async () => false } },
          networks: {
            warnings: [],
            unchecked: [],
            hostNetworks: { read: async () => [] },
            suspend: async () => void calls.push('suspend'),
            settle: async () => void calls.push('settle'),
            leave: async () => void calls.push('leave'),
          },
        } as unknown as SwarmNodeDeps['machine'],
        runCommand: () => assert.fail('no program runs'),
        transport: systemTransport,
        readMachine,
        networkInterfaces,
        disk: systemDisk,
        disks: systemDisks,
        readProcNet: async () => undefined,
        readKernelFile: () => '',
        files: new FullFiles(systemDisk, directory, lock),
        lock,
        onBroken: (error) => {
          throw error;
        },
      },
    );
    await backend.resume();
    await body(backend, clock, directory);
    await backend.stop();
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

test('first start, outside a swarm → the networks learn that there are no tables', async () => {
  const calls: string[] = [];
  await withBackend(async () => assert.deepEqual(calls, ['leave']), calls);
});

test('swarm init: the identity cannot be saved → files and port are released', async () => {
  await withBackend(async (backend, clock, directory) => {
    const address = `127.0.0.1:${await freePort()}`;
    const request = {
      listenAddr: address,
      advertiseAddr: address,
      dataPathAddr: '',
      dataPathPort: 0,
      defaultAddrPool: [],
      subnetSize: 0,
      forceNewCluster: false,
      autoLockManagers: false,
      availability: '',
      spec: {},
    };
    for (const attempt of ['first', 'second']) {
      await assert.rejects(settled(clock, backend.init(request)), /disk full/, attempt);
      assert.equal(backend.membership().state, 'inactive');
      assert.deepEqual(await readdir(directory), []);
    }
  });
});

test('swarm join: no manager answers → after the deadline, an error with the reason of each address', async (t) => {
  // As with real timers, the deadline of a request expires before that of the join.
  t.mock.method(AbortSignal, 'timeout', () => AbortSignal.abort(new Error('the machine is first')));
  await withBackend(async (backend, clock) => {
    const { joinTokens } = createClusterSecurity(seededRandom(1), clock.now());
    const address = `127.0.0.1:${await freePort()}`;
    const joining = backend.join({
      listenAddr: '',
      advertiseAddr: '127.0.0.1',
      dataPathAddr: '',
      remoteAddrs: [address],
      joinToken: joinTokens.worker,
      availability: '',
    });
    let isOver = false;
    const over = ignoreRejection(
      joining.finally(() => {
        isOver = true;
      }),
    );
    for (; !isOver; await settle()) clock.advance(1_000);
    await assert.rejects(over, {
      code: 'deadline_exceeded',
      message: /could not join the swarm within 20 s \(127\.0\.0\.1:\d+: cannot reach/,
    });
  });
});
