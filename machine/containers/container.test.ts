import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isShoalError, ShoalError } from '#lib/errors';
import { type LogFields, nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { FakeRuntime } from '../runtime/testing/fake.ts';
import type { FakeProcess } from '../runtime/testing/fake-process.ts';
import { requestOf } from '../runtime/testing/runtime-suite.ts';
import { DetachFilter, parseDetachKeys } from './detach-keys.ts';
import { type ExecRequest, Execs } from './execs.ts';
import { listProcesses, parseProcesses } from './top.ts';

describe('detach keys', () => {
  test('texts: single characters and control keys → bytes; others → refused', () => {
    assert.deepEqual(parseDetachKeys(''), [16, 17]);
    assert.deepEqual(parseDetachKeys('ctrl-a,x,ctrl-@,ctrl-_'), [1, 120, 0, 31]);
    for (const text of ['ctrl-1', 'ab', 'a,', 'é']) {
      assert.throws(() => parseDetachKeys(text), /^ShoalError: Invalid detach keys/);
    }
  });

  const pass = (filter: DetachFilter, ...parts: readonly string[]): string =>
    parts.map((part) => Buffer.from(filter.pass(Buffer.from(part))).toString()).join('|');

  test('input: the sequence over several chunks → detached, the rest is dropped', () => {
    const filter = new DetachFilter([16, 17]);
    assert.equal(pass(filter, 'a', 'b\x10', '\x11c'), 'a|b|');
    assert.equal(filter.isDetached, true);
  });

  test('input: the sequence is broken off → every key reaches the process', () => {
    const filter = new DetachFilter([1, 1, 2]);
    assert.equal(pass(filter, '\x01x', '\x01\x01', '\x03\x01\x02'), '\x01x||\x01\x01\x03\x01\x02');
    assert.equal(filter.isDetached, false);
  });
});

describe('processes of a container', () => {
  const output = '  PID USER     COMMAND\n    7 root     sh -c sleep 5\n   77 root     other\n';
  test('output of ps: rows of other processes → left out; the command keeps its spaces', () => {
    const { titles, processes } = parseProcesses(output, new Set([7]));
    assert.deepEqual(titles, ['PID', 'USER', 'COMMAND']);
    assert.deepEqual(processes, [['7', 'root', 'sh -c sleep 5']]);
  });

  test('options: refused by ps with a list of processes → tried without it', async () => {
    const lines: string[] = [];
    const run = async (_program: string, args: readonly string[]) => {
      lines.push(args.join(' '));
      return { code: args.length > 1 ? 1 : 0, stdout: output, stderr: 'no' };
    };
    assert.equal((await listProcesses('f', [7], run)).processes.length, 1);
    assert.deepEqual(lines, ['f -q7', 'f']);
    await assert.rejects(listProcesses('-o user=PID', [7], run), /custom heading/);
    await assert.rejects(listProcesses('a b', [7], run), /^ShoalError: ps: no$/);
  });
});

describe('execs', () => {
  const request: ExecRequest = {
    command: ['ls'],
    env: [],
    workingDirectory: '',
    user: '',
    hasTerminal: false,
    isPrivileged: false,
    streams: { stdin: false, stdout: true, stderr: true },
    detachKeys: '',
  };

  const place = { nodeId: 'n1', taskId: 't1', containerId: 'c' };

  async function open() {
    const clock = new FakeClock();
    const started: FakeProcess[] = [];
    const process = (each: FakeProcess): void => {
      if (each.request.command[0] === 'nothing') {
        throw new ShoalError('failed_precondition', 'executable file not found in $PATH');
      }
      started.push(each);
    };
    const runtime = new FakeRuntime({ program: () => ({ process }) }, { clock });
    runtime.addImage('busybox');
    await runtime.containers.create(requestOf('c', 'busybox', ['sh']));
    await runtime.containers.start('c');
    const records: LogFields[] = [];
    const log = { ...nullLogger, info: (_: string, fields = {}) => void records.push(fields) };
    const execs = new Execs({ runtime, clock, random: seededRandom(1), log });
    return { clock, started, records, execs };
  }

  test('described, started, ended → its state and exit code; forgotten after a while', async () => {
    const { clock, started, execs } = await open();
    const id = execs.create(place, request);
    assert.equal(execs.get(id).state, 'created');
    await execs.start(id, { uid: 1000 });
    assert.deepEqual(execs.runningIn('c'), [id]);
    await assert.rejects(execs.start(id, { uid: 1000 }), /is already running/);
    started[0]?.end(3);
    await settle();
    assert.deepEqual([execs.get(id).state, execs.get(id).exitCode], ['ended', 3]);
    await assert.rejects(execs.start(id, { uid: 1000 }), /has already run/);
    clock.advance(10 * 60_000);
    execs.create(place, request);
    assert.throws(() => execs.get(id), /No such exec instance/);
  });

  test('no such command → the reason, and the exit code that shells have for it', async () => {
    const { execs } = await open();
    const id = execs.create(place, { ...request, command: ['nothing'] });
    await assert.rejects(execs.start(id, { uid: 1000 }), (error) =>
      isShoalError(error, 'failed_precondition'),
    );
    assert.equal(execs.get(id).exitCode, 127);
  });

  test('records → who, where, what and when, without the environment; the reason of a failure', async () => {
    const { clock, started, records, execs } = await open();
    const command = ['sh', '-c', 'x'.repeat(5_000), 'more'];
    const id = execs.create(place, { ...request, command, env: ['TOKEN=hidden'] });
    await execs.start(id, { uid: 1000 });
    clock.advance(2_000);
    started[0]?.end(3);
    await settle();
    const common = {
      ...{ record: 'exec', execId: id, requester: { uid: 1000 }, ...place },
      command: ['sh', '-c', `${'x'.repeat(4_090)}…`, '…'],
      ...{ user: '', hasTerminal: false, isPrivileged: false },
      startedAt: new Date(clock.now() - 2_000).toISOString(),
    };
    const endedAt = new Date(clock.now()).toISOString();
    assert.deepEqual(records.splice(0), [common, { ...common, endedAt, exitCode: 3 }]);
    const missing = execs.create(place, { ...request, command: ['nothing'] });
    await assert.rejects(execs.start(missing, {}));
    assert.match(String(records[1]?.error), /not found/);
  });
});
