/**
 * The tests that every implementation of `Runtime` must pass. They run against the fake in the unit
 * tests and against containerd in the end-to-end tests. The harness provides a command for each
 * kind of program.
 */

import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { type ErrorCode, isShoalError } from '#lib/errors';
import { wholeLog } from '../log-query.ts';
import type { ContainerRequest, LogQuery, Runtime, RuntimeEvent } from '../types.ts';

export type ProgramKind =
  /** Runs until a signal ends it. */
  | 'sleeps'
  | 'ignores-term'
  | 'exits-3'
  /** Writes `out 1` and `out 2` to stdout, then `err 1` to stderr, then exits with code 0. */
  | 'prints'
  | 'no-such-program';

export interface SuiteHarness {
  readonly runtime: Runtime;
  /** A local image. */
  readonly image: string;
  command(kind: ProgramKind): readonly string[];
  /** Resolves when a started program has installed its signal handlers. */
  whenReady?(id: string, kind: ProgramKind): Promise<void>;
  close(): Promise<void>;
}

/**
 * Returns a container id that no other process uses. runc keeps the state of all containers of a
 * machine in one directory, and a killed test leaves its state there.
 */
export const ownId = (name: string): string => `${name}-${process.pid}`;

export function requestOf(
  id: string,
  image: string,
  command: readonly string[],
  changes: Partial<ContainerRequest> = {},
): ContainerRequest {
  return {
    id,
    name: `web.1.${id}`,
    labels: { 'com.example.a': 'b' },
    image,
    command,
    args: [],
    env: [],
    workingDirectory: '',
    user: '',
    groups: [],
    hostname: '',
    tty: false,
    openStdin: false,
    readOnlyRoot: false,
    init: false,
    stopSignal: '',
    mounts: [],
    resources: { nanoCpus: 0, memoryBytes: 0, memorySwapBytes: 0, pids: 0 },
    ulimits: [],
    sysctls: {},
    capabilityAdd: [],
    capabilityDrop: [],
    noNewPrivileges: false,
    seccompProfile: 'default',
    oomScoreAdj: 0,
    netnsPath: '',
    ...changes,
  };
}

export const never: AbortSignal = new AbortController().signal;

/** For `assert.rejects`. */
export function withCode(code: ErrorCode): (error: unknown) => boolean {
  return (error) => {
    assert.ok(isShoalError(error), `a ShoalError was expected, not ${String(error)}`);
    assert.equal(error.code, code, error.message);
    return true;
  };
}

export async function readLogs(
  runtime: Runtime,
  id: string,
  query: Partial<LogQuery> = {},
): Promise<readonly string[]> {
  const lines: string[] = [];
  for await (const batch of runtime.containers.logs(id, { ...wholeLog, ...query }, never)) {
    for (const { stream, data } of batch) {
      lines.push(`${stream}: ${Buffer.from(data).toString('utf8').trimEnd()}`);
    }
  }
  return lines;
}

interface Fixture {
  readonly harness: SuiteHarness;
  readonly runtime: Runtime;
  /** Creates a container with such a program and returns its id. */
  create(kind: ProgramKind): Promise<string>;
  run(kind: ProgramKind): Promise<string>;
}

/** Registers the tests. `open` is called once, before the first test. */
export function describeRuntime(title: string, open: () => Promise<SuiteHarness>): void {
  describe(`runtime (${title})`, () => {
    let fixture: Fixture | undefined;
    let count = 0;
    before(async () => {
      const harness = await open();
      const { runtime } = harness;
      const create = async (kind: ProgramKind): Promise<string> => {
        const id = ownId(`suite${++count}`);
        const request = requestOf(id, harness.image, harness.command(kind));
        await runtime.containers.create(request);
        return id;
      };
      const run = async (kind: ProgramKind): Promise<string> => {
        const id = await create(kind);
        await runtime.containers.start(id);
        await harness.whenReady?.(id, kind);
        return id;
      };
      fixture = { harness, runtime, create, run };
    });
    after(async () => {
      if (fixture === undefined) return;
      const left = await fixture.runtime.containers.list();
      for (const { id } of left) await fixture.runtime.containers.remove(id);
      await fixture.harness.close();
    });
    const get = (): Fixture => {
      assert.ok(fixture !== undefined, 'the runtime is open');
      return fixture;
    };
    describeLife(get);
    describeEnds(get);
    describeRuns(get);
    describeEvents(get);
    describeViews(get);
  });
}

function describeLife(get: () => Fixture): void {
  it('container: created → listed, not running', async () => {
    const { runtime, create } = get();
    const id = await create('sleeps');
    const info = await runtime.containers.inspect(id);
    assert.equal(info?.state, 'created');
    assert.equal(info?.pid, 0);
    assert.equal(info?.name, `web.1.${id}`);
    assert.deepEqual(info?.labels, { 'com.example.a': 'b' });
    assert.equal(info?.startedAt, undefined);
    assert.equal(info?.exit, undefined);
  });

  it('container: limits changed before and after the start → shown, and enforced where possible', async () => {
    const { runtime, create } = get();
    const { containers } = runtime;
    const id = await create('sleeps');
    const resources = { nanoCpus: 0, memoryBytes: 0, memorySwapBytes: 0, pids: 40 };
    const limits = async () => (await containers.inspect(id))?.request.resources;
    await containers.update(id, resources);
    assert.deepEqual(await limits(), resources);
    await containers.start(id);
    await containers.update(id, { ...resources, pids: 50 });
    assert.equal((await limits())?.pids, 50);
    assert.equal((await containers.inspect(id))?.state, 'running');
    await assert.rejects(containers.update('missing', resources), withCode('not_found'));
  });

  it('container: created twice with the same request → one container', async () => {
    const { harness, runtime, create } = get();
    const id = await create('sleeps');
    await runtime.containers.create(requestOf(id, harness.image, harness.command('sleeps')));
    const other = requestOf(id, harness.image, harness.command('prints'));
    await assert.rejects(runtime.containers.create(other), withCode('already_exists'));
    const same = (await runtime.containers.list()).filter((info) => info.id === id);
    assert.equal(same.length, 1);
  });

  it('container: image is not local → not_found', async () => {
    const { runtime, harness } = get();
    const request = requestOf('noimage', 'nothing.example/none:1', harness.command('sleeps'));
    await assert.rejects(runtime.containers.create(request), withCode('not_found'));
    assert.equal(await runtime.containers.inspect('noimage'), undefined);
  });

  it('container: started → running with a pid, a second start changes nothing', async () => {
    const { runtime, run } = get();
    const id = await run('sleeps');
    const info = await runtime.containers.inspect(id);
    assert.equal(info?.state, 'running');
    assert.ok((info?.pid ?? 0) > 0);
    assert.notEqual(info?.startedAt, undefined);
    assert.equal((await runtime.containers.start(id)).pid, info?.pid);
  });

  it('container: no such program → failed_precondition, removable', async () => {
    const { runtime, create } = get();
    const id = await create('no-such-program');
    await assert.rejects(runtime.containers.start(id), withCode('failed_precondition'));
    assert.notEqual((await runtime.containers.inspect(id))?.state, 'running');
    await runtime.containers.remove(id);
    assert.equal(await runtime.containers.inspect(id), undefined);
  });

  it('container: unknown id → not_found, except for remove', async () => {
    const { containers } = get().runtime;
    await assert.rejects(containers.start('missing'), withCode('not_found'));
    await assert.rejects(containers.wait('missing', never), withCode('not_found'));
    await assert.rejects(containers.stop('missing', 10), withCode('not_found'));
    await assert.rejects(containers.kill('missing', 'KILL'), withCode('not_found'));
    assert.equal(await containers.writtenBytes('missing', never), 0);
    await containers.remove('missing');
    assert.equal(await containers.inspect('missing'), undefined);
  });
}

function describeRuns(get: () => Fixture): void {
  it('container: restartable and has ended → can start again, its log continues', async () => {
    const { harness, runtime } = get();
    const command = harness.command('prints');
    const id = ownId('again');
    const changes = { isRestartable: true } as const;
    await runtime.containers.create(requestOf(id, harness.image, command, changes));
    for (let round = 1; round <= 3; round++) {
      assert.ok((await runtime.containers.start(id)).pid > 0);
      assert.equal((await runtime.containers.wait(id, never)).code, 0);
      const lines = await readLogs(runtime, id, { stderr: false, follow: true });
      const expected = Array.from({ length: round }, () => ['stdout: out 1', 'stdout: out 2']);
      assert.deepEqual(lines, expected.flat(), `round ${round}`);
    }
    assert.equal((await runtime.containers.inspect(id))?.state, 'exited');
    await runtime.containers.remove(id);
    assert.equal(await runtime.containers.inspect(id), undefined);
  });
}

function describeEnds(get: () => Fixture): void {
  it('container: exits → its code, for early and late waiters', async () => {
    const { runtime, create } = get();
    const id = await create('exits-3');
    const early = runtime.containers.wait(id, never);
    await runtime.containers.start(id);
    assert.equal((await early).code, 3);
    assert.equal((await early).oomKilled, false);
    assert.deepEqual(await runtime.containers.wait(id, never), await early);
    const info = await runtime.containers.inspect(id);
    assert.equal(info?.state, 'exited');
    assert.deepEqual(info?.exit, await early);
    assert.equal(info?.pid, 0);
  });

  it('container: has exited → cannot start again', async () => {
    const { runtime, run } = get();
    const id = await run('exits-3');
    await runtime.containers.wait(id, never);
    await assert.rejects(runtime.containers.start(id), withCode('failed_precondition'));
    await assert.rejects(runtime.containers.kill(id, 'TERM'), withCode('failed_precondition'));
  });

  it('stop: the program exits on the signal → its own code, before the grace period ends', async () => {
    const { runtime, run } = get();
    const id = await run('sleeps');
    const exit = await runtime.containers.stop(id, 60_000);
    assert.equal(exit.code, 143);
    assert.deepEqual(await runtime.containers.stop(id, 60_000), exit);
  });

  it('stop: the program ignores the signal → SIGKILL after the grace period', async () => {
    const { runtime, run } = get();
    const id = await run('ignores-term');
    assert.equal((await runtime.containers.stop(id, 50)).code, 137);
  });

  it('stop: never started → code 0, still created', async () => {
    const { runtime, create } = get();
    const id = await create('sleeps');
    assert.equal((await runtime.containers.stop(id, 50)).code, 0);
    assert.equal((await runtime.containers.inspect(id))?.state, 'created');
  });

  it('kill: a signal by name → delivered', async () => {
    const { runtime, run } = get();
    const id = await run('sleeps');
    await runtime.containers.kill(id, 'SIGKILL');
    assert.equal((await runtime.containers.wait(id, never)).code, 137);
    await assert.rejects(runtime.containers.kill(id, 'NOPE'), withCode('invalid_argument'));
  });

  it('remove: the container is running → killed and deleted; a second remove succeeds', async () => {
    const { runtime, run } = get();
    const id = await run('ignores-term');
    const ended = runtime.containers.wait(id, never);
    await runtime.containers.remove(id);
    assert.equal((await ended).code, 137);
    assert.equal(await runtime.containers.inspect(id), undefined);
    await runtime.containers.remove(id);
  });

  it('wait: aborted → rejects with the reason; other waiters still get the exit', async () => {
    const { runtime, run } = get();
    const id = await run('sleeps');
    const abort = new AbortController();
    const givenUp = runtime.containers.wait(id, abort.signal);
    const patient = runtime.containers.wait(id, never);
    const reason = new Error('enough');
    abort.abort(reason);
    await assert.rejects(givenUp, reason);
    await runtime.containers.kill(id, '9');
    assert.equal((await patient).code, 137);
  });

  it('watch: a container exits → one exit event with its status', async () => {
    const { runtime, create } = get();
    const id = await create('exits-3');
    const events: RuntimeEvent[] = [];
    const stop = runtime.watch((event) => events.push(event));
    await runtime.containers.start(id);
    const exit = await runtime.containers.wait(id, never);
    await runtime.containers.remove(id);
    stop();
    const ofIt = events.filter((event) => event.kind === 'exit' && event.id === id);
    assert.deepEqual(ofIt, [{ kind: 'exit', id, exit }]);
  });
}

function describeEvents(get: () => Fixture): void {
  it('watch: created, started and killed → one event of each, in order', async () => {
    const { runtime, harness, create } = get();
    const kinds = new Map<string, string[]>();
    const stop = runtime.watch((event) => {
      if (event.kind === 'reconnected') return;
      kinds.set(event.id, [...(kinds.get(event.id) ?? []), event.kind]);
    });
    const id = await create('sleeps');
    await runtime.containers.create(requestOf(id, harness.image, harness.command('sleeps')));
    await runtime.containers.start(id);
    await runtime.containers.start(id);
    await runtime.containers.kill(id, 'KILL');
    await runtime.containers.wait(id, never);
    stop();
    assert.deepEqual(kinds.get(id), ['create', 'start', 'kill', 'exit']);
  });
}

function describeViews(get: () => Fixture): void {
  it('logs: both streams → every line with its stream, selectable', async () => {
    const { runtime, run } = get();
    const id = await run('prints');
    await runtime.containers.wait(id, never);
    // Following the log of an ended container ends after the last line.
    const all = await readLogs(runtime, id, { follow: true });
    assert.deepEqual([...all].sort(), ['stderr: err 1', 'stdout: out 1', 'stdout: out 2']);
    const stdout = { stderr: false };
    assert.deepEqual(await readLogs(runtime, id, stdout), ['stdout: out 1', 'stdout: out 2']);
    assert.deepEqual(await readLogs(runtime, id, { ...stdout, tail: 1 }), ['stdout: out 2']);
    assert.deepEqual(await readLogs(runtime, id, { tail: 0 }), []);
    assert.deepEqual(await readLogs(runtime, id, { untilMs: 1000 }), []);
    assert.equal((await readLogs(runtime, id, { sinceMs: 1000 })).length, 3);
  });

  it('logs: followed while the container runs → ends when the container ends', async () => {
    const { runtime, run } = get();
    const id = await run('sleeps');
    const reading = readLogs(runtime, id, { follow: true });
    await runtime.containers.stop(id, 60_000);
    assert.deepEqual(await reading, await readLogs(runtime, id));
  });

  it('list: containers created, running, removed → all but the removed ones', async () => {
    const { runtime, create, run } = get();
    const created = await create('sleeps');
    const running = await run('sleeps');
    const states = new Map((await runtime.containers.list()).map((info) => [info.id, info.state]));
    assert.equal(states.get(created), 'created');
    assert.equal(states.get(running), 'running');
    await runtime.containers.remove(created);
    await runtime.containers.remove(running);
    const left = (await runtime.containers.list()).map((info) => info.id);
    assert.ok(!left.includes(created));
    assert.ok(!left.includes(running));
  });

  it('images: local image → found by name, name@digest, id and id prefix', async () => {
    const { runtime, harness } = get();
    const info = await runtime.images.find(harness.image);
    assert.ok(info !== undefined);
    const { name, digest, configDigest } = info;
    // An imported image has no registry digest.
    const byDigest = digest === '' ? [] : [`${name}@${digest}`, `other@${digest}`];
    const forms = [name, ...byDigest, configDigest];
    for (const form of [...forms, configDigest.slice(7, 19)]) {
      assert.equal((await runtime.images.find(form))?.configDigest, configDigest, form);
    }
    assert.equal(await runtime.images.find('nothing.example/none:1'), undefined);
    assert.equal(await runtime.images.find(`x@sha256:${'0'.repeat(64)}`), undefined);
    assert.ok((await runtime.images.list()).some((image) => image.name === name));
  });
}
