import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, beforeEach, describe, test } from 'node:test';
import { TaskNode } from '#agent/calls/testing/task-node';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { FakeProcess } from '#machine/runtime/testing/fake-process';
import { type Task, TaskState } from '#proto/gen/swarm';
import { type Outcome, shoal } from '#services/cli/testing/shoal';
import { Harness, type Loose } from '../../testing/harness.ts';
import { makeTask, managerId, webSpec, workerId } from '../../testing/objects.ts';

describe('work inside the tasks of a service', () => {
  let harness: Harness;
  let worker: TaskNode;
  const clock = new FakeClock();
  before(async () => {
    harness = await Harness.start(clock);
  });
  after(() => harness.stop());
  beforeEach(async () => {
    worker = new TaskNode(clock);
    harness.backend.agents.clear();
    harness.backend.agents.set(workerId, worker.client);
    await harness.backend.store.update((tx) => {
      for (const { id } of tx.task.all()) tx.remove('task', id);
      for (const { id } of tx.service.all()) tx.remove('service', id);
    });
  });

  /** Creates the service `web` with a task in each of these states, in slots from 1. */
  async function createService(...states: readonly TaskState[]): Promise<readonly Task[]> {
    const { value } = await harness.call('POST', '/services/create', { body: webSpec() });
    const { ID } = value as Loose;
    const tasks: Task[] = [];
    for (const [index, state] of states.entries()) {
      const task = await harness.backend.store.update((tx) => {
        const service = must(tx.service.get(ID), 'created before');
        return tx.create('task', makeTask(service, index + 1, state, clock.now()));
      });
      if (state <= TaskState.RUNNING) await worker.addTask(task.id);
      tasks.push(task);
    }
    return tasks;
  }

  /** Runs `shoal service WORDS…` while time passes. */
  async function run(words: readonly string[], input = ''): Promise<Outcome> {
    const running = shoal(['service', ...words], { socket: harness.socketPath, input });
    let isOver = false;
    const end = (): void => {
      isOver = true;
    };
    running.then(end, end);
    for (let round = 0; !isOver && round < 100_000; round++) {
      if (round % 100 === 0) clock.advance(100);
      await settle();
    }
    return running;
  }

  test('exec → the first slot, with input, both outputs and the exit code', async () => {
    const [, second] = await createService(TaskState.FAILED, TaskState.RUNNING, TaskState.RUNNING);
    worker.onProcess = (process) => void play(process);
    const words = ['exec', '-i', 'web', '-u', 'app', '-e', 'TOKEN=secret', '--', 'cat', '-n'];
    const { code, out, err } = await run(words, 'hello');
    assert.deepEqual([code, out, err], [3, 'hello', 'in web.2 on w1\noh\n']);
    assert.equal(worker.logged.length, 2);
    const who = '"requester":{"pid":7,"uid":1000,"managerId":"m1"},"nodeId":"w1"';
    const what = `"taskId":"${second?.id}","containerId":"${second?.id}","command":["cat","-n"]`;
    for (const line of worker.logged) assert.ok(line.includes(`${who},${what}`), line);
    assert.doesNotMatch(worker.logged.join(), /secret|hello/);

    async function play(process: FakeProcess): Promise<void> {
      assert.deepEqual([process.request.command, process.request.user], [['cat', '-n'], 'app']);
      while (process.input?.isEnded !== true) await settle();
      process.write('stdout', process.input.text);
      process.write('stderr', 'oh\n');
      process.end(3);
    }
  });

  test('exec of a slot, a full name and a task → that task; no such task → why', async () => {
    const [first, second] = await createService(TaskState.RUNNING, TaskState.RUNNING);
    worker.onProcess = (process) => process.end(0);
    for (const wanted of ['web.2', `web.2.${second?.id}`, second?.id ?? '']) {
      assert.deepEqual(await run(['exec', wanted, 'true']).then(({ code, err }) => [code, err]), [
        0,
        '',
      ]);
    }
    assert.ok(worker.logged.every((line) => line.includes(second?.id ?? '?')));
    assert.match((await run(['exec', 'web.7', 'true'])).err, /web\.7 has no tasks/);
    assert.match((await run(['exec', 'db', 'true'])).err, /no such task or service: db/);
    await harness.backend.store.update((tx) => {
      const task = must(tx.task.get(first?.id ?? ''), 'created before');
      const status = { ...must(task.status, 'it has one'), state: TaskState.FAILED, err: 'exit 1' };
      tx.update('task', { ...task, status });
    });
    const { err } = await run(['exec', 'web.1', 'true']);
    assert.match(
      err,
      /web\.1 has no running task: the last one, web\.1 on node w1, is failed: exit 1/,
    );
  });

  test("exec reaches a job's task, and a task that waits for its health check", async () => {
    const [starting, job] = await createService(TaskState.STARTING, TaskState.RUNNING);
    await harness.backend.store.update((tx) => {
      const task = must(tx.task.get(job?.id ?? ''), 'created before');
      tx.update('task', { ...task, desiredState: TaskState.COMPLETE });
    });
    worker.onProcess = (process) => process.end(0);
    for (const [wanted, task] of [
      ['web', job],
      ['web.1', starting],
    ] as const) {
      assert.equal((await run(['exec', wanted, 'true'])).code, 0);
      assert.ok(worker.logged.at(-1)?.includes(task?.id ?? '?'));
    }
  });

  test('exec: no such program; node lost meanwhile → the reason, and an exit code', async () => {
    await createService(TaskState.RUNNING);
    worker.onProcess = () => {
      throw new ShoalError('failed_precondition', 'exec: "x": executable file not found in $PATH');
    };
    const missing = await run(['exec', 'web', 'x']);
    assert.match(missing.out, /executable file not found/);
    assert.equal(missing.code, 127);
    worker.onProcess = (process) => {
      process.write('stdout', 'begun\n');
      setImmediate(() => setImmediate(() => worker.link.break()));
    };
    const lost = await run(['exec', 'web', 'sleep', '60']);
    assert.match(lost.err, /the connection was lost/);
    assert.equal(lost.code, 137);
  });

  test('top → the processes of each task', async () => {
    await createService(TaskState.RUNNING, TaskState.RUNNING);
    worker.processList = `PID CMD\n${2 ** 22 + 1} sleep 60\n7 other\n`;
    const { out } = await run(['top', 'web', '-o', 'pid,cmd']);
    assert.match(out, /^web\.1 on w1\nPID +CMD\n\d+ +sleep 60\n\nweb\.2 on w1\n/);
    assert.doesNotMatch(out, /other/);
  });

  test('top: a node does not answer → it is named, and the others are shown', async () => {
    const [, second] = await createService(TaskState.RUNNING, TaskState.RUNNING);
    worker.processList = `PID CMD\n${2 ** 22 + 1} sleep 60\n`;
    await harness.backend.store.update((tx) => {
      const task = must(tx.task.get(second?.id ?? ''), 'created before');
      tx.update('task', { ...task, nodeId: managerId });
    });
    const { code, out, err } = await run(['top', 'web']);
    assert.match(out, /^web\.1 on w1\nPID +CMD\n\d+ +sleep 60\n$/);
    assert.deepEqual([code, err], [0, `web.2: node ${managerId} is down\n`]);
    assert.match((await run(['top', 'web.2'])).err, /^Error response from daemon: node .* is down/);
  });

  test('stats → a row for each task; a node that does not answer → dashes and the reason', async () => {
    await createService(TaskState.RUNNING, TaskState.RUNNING);
    worker.files.set(`/proc/${2 ** 22 + 1}/net/dev`, 'eth0: 1000 2 3 4 0 0 0 0 2000 6 7 8');
    worker.files.set('/proc/meminfo', 'MemTotal: 2048 kB');
    for (const { id } of await worker.runtime.containers.list()) {
      worker.files.set(`/sys/fs/cgroup/${id}/memory.current`, String(1024 * 1024));
      worker.files.set(`/sys/fs/cgroup/${id}/pids.current`, '3');
    }
    const { out } = await run(['stats', '--no-stream', 'web']);
    assert.match(
      out,
      /^NAME +NODE +CPU % +MEM USAGE \/ LIMIT +MEM % +NET I\/O +BLOCK I\/O +PIDS\n/,
    );
    assert.match(
      out,
      /\nweb\.1 +w1 +0\.00% +1MiB \/ 2MiB +50\.00% +1kB \/ 2kB +0B \/ 0B +3\nweb\.2 /,
    );
    harness.backend.agents.clear();
    const silent = await run(['stats', '--no-stream', 'web.1']);
    assert.match(silent.out, /\nweb\.1 +w1 +-- /);
    assert.match(silent.err, /is down/);
  });

  describe('cp', () => {
    let local = '';
    beforeEach(async () => {
      local = await mkdtemp(join(tmpdir(), 'shoal-cp-'));
      worker.runtime.rootDirectory = join(local, 'root');
      await mkdir(join(local, 'root/srv/empty'), { recursive: true });
      await writeFile(join(local, 'root/srv/-a ü'), 'page');
      await symlink('/srv', join(local, 'root/www'));
    });
    afterEach(() => rm(local, { recursive: true }));

    test('out of a task: file, directory, link → as cp(1) names them', async () => {
      await createService(TaskState.RUNNING, TaskState.RUNNING);
      const file = await run(['cp', 'web.2:/srv/-a ü', join(local, 'copy')]);
      assert.deepEqual([file.code, file.err], [0, '']);
      assert.equal(await readFile(join(local, 'copy'), 'utf8'), 'page');
      const { code, err } = await run(['cp', '-L', 'web:/www', join(local, 'new,dir')]);
      assert.deepEqual([code, err], [0, 'in web.1 on w1\n']);
      assert.deepEqual(await readdir(join(local, 'new,dir')), ['-a ü', 'empty']);
      assert.equal((await run(['cp', 'web.1:srv/.', local])).code, 0);
      assert.equal(await readFile(join(local, '-a ü'), 'utf8'), 'page');
      assert.match((await run(['cp', 'web.1:/srv', '-'])).out, /^srv\/\0/);
    });

    test('into a task: file, directory and archive → there', async () => {
      await createService(TaskState.RUNNING);
      const source = join(local, 'root/srv');
      const copied = async (...words: readonly string[]): Promise<string> => {
        const { code, err } = await run(['cp', ...words]);
        return `${code} ${err.trim()}`;
      };
      assert.equal(await copied(source, 'web:/new'), '0 ');
      assert.equal(await copied(join(source, '-a ü'), 'web:/www'), '0 ');
      assert.deepEqual(await readdir(join(local, 'root/new')), ['-a ü', 'empty']);
      assert.match(await copied(source, 'web:/new/-a ü'), /cannot copy a directory to the file/);
      assert.match(
        await copied(join(source, '-a ü'), 'web:/no/x'),
        /Could not find the file \/no in/,
      );
      assert.match(await copied(join(local, 'none'), 'web:/'), /ENOENT/);
      assert.match(
        await copied('web:/none', local),
        /Could not find the file \/none in container web/,
      );
    });

    test('the node goes away → its name in the message', async () => {
      await createService(TaskState.RUNNING);
      harness.backend.agents.clear();
      const { code, err } = await run(['cp', 'web:/srv', local]);
      assert.equal(code, 1);
      assert.match(err, /node worker.* is down/);
    });
  });
});
