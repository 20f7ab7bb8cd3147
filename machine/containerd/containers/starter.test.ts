import assert from 'node:assert/strict';
import { appendFile, mkdir, mkdtemp, rm, rmdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { settle } from '#lib/testing/fake-clock';
import { createContainer } from '#proto/gen/containerd/containers';
import { createTimestamp } from '#proto/gen/google';
import { logLimits } from '../../logs/limits.ts';
import { LogCollector } from '../../logs/log-collector.ts';
import { wholeLog } from '../../runtime/log-query.ts';
import { instantClock } from '../../runtime/testing/defaults.ts';
import { never, requestOf, withCode } from '../../runtime/testing/runtime-suite.ts';
import type { TaskEnd } from '../shims/shim-exits.ts';
import { MappedMounts } from '../userns/mapped-mounts.ts';
import type { ContainersDeps, ContainersOptions } from './deps.ts';
import { ExitWatcher } from './exit-watcher.ts';
import { ImageMounts, type ImageMountsDeps } from './image-mounts.ts';
import { renderExtension } from './record.ts';
import { RecordStore } from './record-store.ts';
import { Starter } from './starter.ts';
import { Stopper } from './stopper.ts';

/** A fake containerd with one container. Each run writes a line and exits with code 0. */
function fakeContainerd(isRestartable: boolean) {
  const request = requestOf('c', 'web', ['x'], isRestartable ? { isRestartable } : {});
  const stored = { request, commandLine: ['x'], stopSignal: 'SIGTERM', cgroupsPath: '/none' };
  let container = createContainer({ id: 'c', extensions: renderExtension(stored) });
  const missing = async (): Promise<never> => {
    throw new ShoalError('not_found', 'no task');
  };
  const containerd = {
    /** The output of the next run; undefined makes the creation of its task fail. */
    line: undefined as string | undefined,
    /** The next run ends after this promise. */
    running: Promise.resolve(),
    /** Called when the container is killed. */
    kill: async (): Promise<void> => {},
    /** If set, waiting for the next run fails with this error. */
    waitError: undefined as ShoalError | undefined,
    /** The exit that the shim reports if it is asked before containerd is back. */
    shimEnd: undefined as TaskEnd | undefined,
    /** Errors of the next attempts to delete the task. Then the task is gone. */
    refusals: [] as ShoalError[],
    /** While it is set, containerd takes no writes. */
    outage: undefined as ShoalError | undefined,
    clients: {
      containers: {
        get: async () => ({ container: structuredClone(container) }),
        update: async (change: { container: { labels: Record<string, string> } }) => {
          if (containerd.outage !== undefined) throw containerd.outage;
          const labels = { ...container.labels, ...change.container.labels };
          container = { ...container, labels };
          return { container: structuredClone(container) };
        },
      },
      tasks: {
        create: async ({ stdout }: { stdout: string }) => {
          const { line } = containerd;
          if (line === undefined) throw new ShoalError('unknown', 'no such mount: unknown');
          await appendFile(stdout, line);
        },
        start: async () => ({ pid: 7 }),
        kill: () => containerd.kill(),
        wait: async () => {
          await containerd.running;
          if (containerd.waitError !== undefined) throw containerd.waitError;
          return { exitStatus: 0, exitedAt: createTimestamp({ seconds: 1 }) };
        },
        get: missing,
        delete: async () => {
          throw containerd.refusals.shift() ?? new ShoalError('not_found', 'no task');
        },
      },
    },
  };
  return containerd;
}

interface Fixture {
  readonly root: string;
  readonly logs: LogCollector;
  readonly exits: ExitWatcher;
  readonly stopper: Stopper;
  readonly containerd: ReturnType<typeof fakeContainerd>;
  /** Starts the container, which writes `line`; undefined makes the creation of its task fail. */
  run(line: string | undefined): Promise<void>;
}

async function withFixture(
  story: (fixture: Fixture) => Promise<void>,
  isRestartable = true,
): Promise<void> {
  const root = await mkdtemp(join(tmpdir(), 'shoal-start-'));
  const watchFolder = () => ({ close: () => {} });
  const common = { clock: instantClock, random: seededRandom(1), logger: nullLogger };
  const logs = new LogCollector(
    { root: join(root, 'logs'), limits: logLimits },
    { ...common, watchFolder },
  );
  const containerd = fakeContainerd(isRestartable);
  const cgroups = { version: 2, all: [root] };
  const connection = { clients: containerd.clients };
  let isShimAsked = false;
  const shims: ContainersDeps['shims'] = {
    ask: async () => {
      isShimAsked = true;
    },
    take: async () => (isShimAsked ? containerd.shimEnd : undefined),
    forget: () => {},
    release: () => {},
  };
  const nothing = async (): Promise<void> => {};
  const forwarders = { requireSocket: nothing, follow: nothing, finish: nothing };
  const shimGroups: ContainersDeps['shimGroups'] = {
    create: (_record, create) => create(''),
    leave: nothing,
  };
  const parts = { connection, logs, forwarders, cgroups, shims, shimGroups, emit: () => {} };
  const mappedMounts = new MappedMounts(join(root, 'mapped'), nullLogger);
  const imageMounts = new ImageMounts({ snapshotter: '' }, {} as ImageMountsDeps);
  const deps = { ...common, ...parts, mappedMounts, imageMounts } as unknown as ContainersDeps;
  const records = new RecordStore(deps.connection);
  const stopping = new AbortController();
  const exits = new ExitWatcher(deps, records, () => {}, stopping.signal);
  const starter = new Starter({ ...deps, storeRunSpec: async () => {} }, records, exits);
  // Recording an exit reads real files, so the timeouts of `stop` must not fire meanwhile.
  const stoppedClock = { ...instantClock, schedule: () => ({ cancel: () => {} }) };
  const stopper = new Stopper(
    {} as ContainersOptions,
    { ...deps, clock: stoppedClock },
    records,
    exits,
  );
  const copying = logs.run(stopping.signal);
  const run = async (line: string | undefined): Promise<void> => {
    containerd.line = line;
    await starter.start('c', async () => []);
  };
  try {
    await story({ root, logs, exits, stopper, containerd, run });
  } finally {
    stopping.abort();
    await copying;
    await rm(root, { recursive: true, force: true });
  }
}

test('restart fails, then succeeds → its output follows that of the first run', () =>
  withFixture(async ({ logs, exits, run }) => {
    await run('first run\n');
    await exits.settled('c');
    await assert.rejects(run(undefined), withCode('failed_precondition'));
    await run('again\n');
    await exits.settled('c');
    const lines: string[] = [];
    for await (const batch of logs.read('c', wholeLog, never)) {
      lines.push(...batch.map(({ data }) => String(data)));
    }
    assert.deepEqual(lines, ['first run\n', 'again\n']);
  }));

test('containerd is away for a start, and back for the next → the run is not taken for lost', () =>
  withFixture(async ({ exits, containerd, run }) => {
    const answer = Promise.withResolvers<void>();
    containerd.running = answer.promise;
    containerd.outage = new ShoalError('unavailable', 'no connection');
    const { wait } = containerd.clients.tasks;
    // A question from before the second attempt gets its answer late.
    containerd.clients.tasks.wait = async () => {
      await answer.promise;
      throw new ShoalError('not_found', 'no task');
    };
    await assert.rejects(run(undefined), withCode('unavailable'));
    Object.assign(containerd, { outage: undefined }).clients.tasks.wait = wait;
    await run('one\n');
    answer.resolve();
    assert.equal((await exits.wait('c', never)).code, 0);
  }, false));

test('the process ends before its start is answered → the start succeeds, and the task goes later', () =>
  withFixture(async ({ exits, containerd, run }) => {
    const { tasks } = containerd.clients;
    containerd.refusals.push(new ShoalError('not_found', 'no task'));
    tasks.start = async () => {
      await exits.wait('c', never);
      await settle();
      // containerd reads the pid from the task.
      return containerd.refusals.length === 0 ? tasks.get() : { pid: 7 };
    };
    await run('one\n');
    await exits.settled('c');
    assert.equal(containerd.refusals.length, 0);
  }, false));

test('a read fails when a container exits → the exit is recorded later', () =>
  withFixture(async ({ root, exits, run }) => {
    // Like a lack of file descriptors, this makes reading memory.events fail.
    const obstacle = join(root, 'none', 'memory.events');
    await mkdir(obstacle, { recursive: true });
    await run('one\n');
    const ended = exits.wait('c', never);
    await Promise.race([exits.settled('c'), settle()]);
    await rmdir(obstacle);
    assert.equal((await ended).code, 0);
  }));

test('OOM kill with cgroup v2 → the exit status says so', () =>
  withFixture(async ({ root, exits, run }) => {
    await mkdir(join(root, 'none'));
    await writeFile(join(root, 'none', 'memory.events'), 'max 7\noom 1\noom_kill 1\n');
    await run('x\n');
    assert.equal((await exits.wait('c', never)).oomKilled, true);
  }));

test('shim died, containerd deletes its task later → killed, and the log ends', () =>
  withFixture(async ({ logs, exits, containerd, run }) => {
    const closed = new ShoalError('unknown', 'failed to delete task: ttrpc: closed: unknown');
    containerd.waitError = closed;
    containerd.refusals.push(closed, closed);
    await run('last words\n');
    const { code, isUnknown } = await exits.wait('c', never);
    assert.deepEqual([code, isUnknown], [137, undefined]);
    const lines: string[] = [];
    const following = { ...wholeLog, follow: true };
    for await (const batch of logs.read('c', following, never)) {
      lines.push(...batch.map(({ data }) => String(data)));
    }
    assert.deepEqual(lines, ['last words\n']);
    assert.equal(containerd.refusals.length, 0);
  }));

test('shim has just died → stop returns the exit', () =>
  withFixture(async ({ stopper, containerd, run }) => {
    const closed = new ShoalError('unknown', 'ttrpc: closed: unknown');
    const died = Promise.withResolvers<void>();
    containerd.running = died.promise;
    containerd.waitError = closed;
    containerd.kill = async () => {
      died.resolve();
      throw closed;
    };
    await run('x\n');
    assert.equal((await stopper.stop('c', 10_000)).code, 137);
  }));

test('exit while containerd is down, which then forgets the task → exit code from the shim', () =>
  withFixture(async ({ exits, containerd, run }) => {
    containerd.waitError = new ShoalError('unavailable', 'connect ENOENT containerd.sock');
    containerd.shimEnd = { code: 9, exitedAt: createTimestamp({ seconds: 1 }) };
    await run('x\n');
    const { code, isUnknown, exitedAt } = await exits.wait('c', never);
    assert.deepEqual([code, isUnknown], [9, undefined]);
    assert.equal(exitedAt, '1970-01-01T00:00:01.000Z');
  }));

test('exit while the disk hangs → it is reported, and the task is deleted once it is saved', () =>
  withFixture(async ({ exits, containerd, run }) => {
    const [end, thaw] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    containerd.running = end.promise;
    await run('x\n');
    const { containers } = containerd.clients;
    const { update } = containers;
    containers.update = (change) => thaw.promise.then(() => update(change));
    containerd.refusals.push(new ShoalError('not_found', 'no task'));
    end.resolve();
    assert.equal((await exits.wait('c', never)).code, 0);
    await settle();
    assert.equal(containerd.refusals.length, 1);
    thaw.resolve();
    await exits.settled('c');
    assert.equal(containerd.refusals.length, 0);
  }));

test('exit that neither containerd nor a shim remembers → exit code unknown', () =>
  withFixture(async ({ exits, containerd, run }) => {
    containerd.waitError = new ShoalError('not_found', 'no task');
    await run('x\n');
    const { code, isUnknown } = await exits.wait('c', never);
    assert.deepEqual([code, isUnknown], [255, true]);
  }));

test('not restartable, exit code unknown → starts again, and its log continues', () =>
  withFixture(async ({ logs, exits, containerd, run }) => {
    containerd.waitError = new ShoalError('not_found', 'no task');
    await run('before the power cut\n');
    await exits.settled('c');
    containerd.waitError = undefined;
    await run('after it\n');
    await exits.settled('c');
    await assert.rejects(run('too much\n'), withCode('failed_precondition'));
    const lines: string[] = [];
    for await (const batch of logs.read('c', wholeLog, never)) {
      lines.push(...batch.map(({ data }) => String(data)));
    }
    assert.deepEqual(lines, ['before the power cut\n', 'after it\n']);
  }, false));

test('the task of an exited container cannot be deleted → its log still ends', () =>
  withFixture(async ({ logs, exits, containerd, run }) => {
    containerd.refusals.push(new ShoalError('unknown', 'unmount: device busy: unknown'));
    await run('last words\n');
    const lines: string[] = [];
    const following = { ...wholeLog, follow: true };
    for await (const batch of logs.read('c', following, never)) {
      lines.push(...batch.map(({ data }) => String(data)));
    }
    assert.deepEqual(lines, ['last words\n']);
    await exits.settled('c');
  }));
