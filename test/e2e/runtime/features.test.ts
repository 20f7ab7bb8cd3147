/** Checks the settings of a container from inside it and in its cgroup. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { ContainerdRuntime } from '#machine/containerd/containerd';
import { wholeLog } from '#machine/runtime/log-query';
import { ownId, readLogs, requestOf, withCode } from '#machine/runtime/testing/runtime-suite';
import type { ContainerRequest, LogLine } from '#machine/runtime/types';
import {
  createFixture,
  type Fixture,
  image,
  load,
  never,
  skipReason,
  testName,
  until,
} from './support.ts';

const netns = testName;
const reason = skipReason();

describe('a container', reason === undefined ? {} : { skip: reason }, () => {
  let fixture: Fixture;
  let runtime: ContainerdRuntime;
  let count = 0;
  before(async () => {
    fixture = await createFixture();
    runtime = await fixture.open({
      logLimits: {
        segmentBytesMax: 256 * 1024,
        segmentsMax: 3,
        batchBytesMax: 64 * 1024,
        batchPauseMs: 1,
        punchBytesMin: 64 * 1024,
      },
    });
    const config = { Entrypoint: ['sh', '-c'], Cmd: ['echo default'], WorkingDir: '/tmp' };
    await load(runtime, [{ tags: [image] }, { tags: ['shoal.test/entry:1'], config }]);
    execFileSync('ip', ['netns', 'add', netns]);
  });
  after(async () => {
    execFileSync('ip', ['netns', 'delete', netns]);
    await fixture.close();
  });

  const create = async (
    command: readonly string[],
    changes: Partial<ContainerRequest> = {},
  ): Promise<string> => {
    const id = ownId(`f${++count}`);
    await runtime.containers.create(requestOf(id, image, command, changes));
    return id;
  };
  const start = async (
    script: string,
    changes: Partial<ContainerRequest> = {},
  ): Promise<string> => {
    const id = await create(['sh', '-c', script], changes);
    await runtime.containers.start(id);
    return id;
  };
  /** Runs the script in a container and returns the lines it writes to stdout. */
  const output = async (
    script: string,
    changes: Partial<ContainerRequest> = {},
  ): Promise<readonly string[]> => {
    const id = await start(script, changes);
    await runtime.containers.wait(id, never);
    const lines = await readLogs(runtime, id, { follow: true });
    await runtime.containers.remove(id);
    return lines.map((line) => line.replace(/^stdout: /, ''));
  };

  it('image defaults → entrypoint, cmd, working directory and environment apply', async () => {
    const entry = ownId('entry');
    await runtime.containers.create(requestOf(entry, 'shoal.test/entry:1', []));
    await runtime.containers.start(entry);
    await runtime.containers.wait(entry, never);
    assert.deepEqual(await readLogs(runtime, entry, { follow: true }), ['stdout: default']);
    const env = ['FROM_IMAGE', 'MINE=1 2'];
    const shown = await output('echo "$FROM_IMAGE|$MINE|$PWD|$(hostname)"', {
      env,
      workingDirectory: '/bin',
      hostname: 'web1',
    });
    assert.deepEqual(shown, ['|1 2|/bin|web1']);
  });

  it('user by name → groups of the image and of the request', async () => {
    const shown = await output('id', { user: 'web', groups: ['logs', '77'] });
    const groups = 'groups=1001(web),77,1002(extra),1003(logs)';
    assert.deepEqual(shown[0]?.split(' ').slice(0, 2), ['uid=1000(web)', 'gid=1001(web)']);
    assert.deepEqual(
      new Set(shown[0]?.split('=')[3]?.split(',')),
      new Set(groups.slice(7).split(',')),
    );
    await assert.rejects(create(['true'], { user: 'nobody-here' }), withCode('invalid_argument'));
  });

  it('isolation → capabilities, seccomp, privileges, masked and read-only paths', async () => {
    const shown = await output(
      'grep -E "CapEff|NoNewPrivs|^Seccomp:" /proc/self/status; ' +
        'mount -t tmpfs x /tmp 2>/dev/null && echo mounted; ' +
        'echo 1 2>/dev/null >/proc/sys/kernel/domainname && echo written; ls /proc/acpi',
      { noNewPrivileges: true, capabilityDrop: ['NET_RAW'], capabilityAdd: ['CAP_SYS_TIME'] },
    );
    const bits = 0xa80425fbn - (1n << 13n) + (1n << 25n);
    assert.deepEqual(shown, [
      `CapEff:\t${bits.toString(16).padStart(16, '0')}`,
      'NoNewPrivs:\t1',
      'Seccomp:\t2',
    ]);
    const open = await output('grep ^Seccomp: /proc/self/status', { seccompProfile: 'unconfined' });
    assert.deepEqual(open, ['Seccomp:\t0']);
  });

  it('file systems → read-only root, bind mounts, tmpfs, larger /dev/shm', async () => {
    const folder = join(fixture.folder, 'bound');
    await mkdir(folder);
    await writeFile(join(folder, 'file'), 'bound\n');
    const shown = await output(
      'touch /x 2>/dev/null && echo writable; cat /data/file; ' +
        'touch /data/y 2>/dev/null && echo y; ' +
        'echo t >/scratch/f && cat /scratch/f; grep " /dev/shm " /proc/mounts',
      {
        readOnlyRoot: true,
        mounts: [
          { type: 'bind', source: folder, target: '/data', options: ['ro'] },
          { type: 'tmpfs', source: '', target: '/scratch', options: ['size=64k', 'mode=1777'] },
          { type: 'tmpfs', source: '', target: '/dev/shm', options: ['size=128m'] },
        ],
      },
    );
    assert.deepEqual(shown.slice(0, 2), ['bound', 't']);
    assert.match(shown[2] ?? '', /size=131072k/);
    const missing = await create(['true'], {
      mounts: [{ type: 'bind', source: '/does/not/exist', target: '/data', options: [] }],
    });
    await assert.rejects(runtime.containers.start(missing), withCode('failed_precondition'));
  });

  it('read-only bind mount with submounts → writable submounts, except with rro', async () => {
    const shm = async (...options: string[]): Promise<string> => {
      const mounts = [
        { type: 'bind', source: '/dev', target: '/data', options: ['rbind', 'ro', ...options] },
      ] as const;
      const [line = ''] = await output('grep " /data/shm " /proc/mounts', { mounts });
      return line.split(' ')[3]?.split(',')[0] ?? '';
    };
    assert.deepEqual([await shm(), await shm('rro')], ['rw', 'ro']);
  });

  it('written bytes → files created by the container, not those of its image', async () => {
    const id = await create(['sh', '-c', 'head -c 1000000 /dev/urandom >/file']);
    const empty = await runtime.containers.writtenBytes(id, never);
    await runtime.containers.start(id);
    await runtime.containers.wait(id, never);
    const written = (await runtime.containers.writtenBytes(id, never)) - empty;
    assert.ok(written >= 1_000_000 && written < 1_100_000, `${written} bytes`);
  });

  it('network namespace and sysctls → as requested', async () => {
    const netnsPath = `/var/run/netns/${netns}`;
    const inside = await output('ls -i /proc/self/ns/net; cat /proc/sys/net/ipv4/ip_default_ttl', {
      netnsPath,
      sysctls: { 'net.ipv4.ip_default_ttl': '77' },
    });
    assert.equal(inside.at(-1), '77');
    const ports = 'cat /proc/sys/net/ipv4/ip_unprivileged_port_start';
    assert.deepEqual(await output(ports, { netnsPath }), ['0']);
    const refused = create(['true'], { netnsPath, sysctls: { 'vm.swappiness': '1' } });
    await assert.rejects(refused, withCode('invalid_argument'));
  });

  it('limits for memory, CPU, processes and files → as requested', async () => {
    const resources = { nanoCpus: 5e8, memoryBytes: 64 << 20, memorySwapBytes: 0, pids: 40 };
    const ulimits = [
      { name: 'nofile', soft: 2_000, hard: 3_000 },
      { name: 'cpu', soft: 500, hard: -1 },
    ];
    const id = await start('ulimit -n; ulimit -t; sleep 1000', { resources, ulimits });
    const { pid = 0 } = (await runtime.containers.inspect(id)) ?? {};
    const own = readFileSync(`/proc/${pid}/cgroup`, 'utf8');
    assert.ok(own.includes(`/${testName}/${id}`), own);
    const isV2 = existsSync('/sys/fs/cgroup/cgroup.controllers');
    const read = (controller: string, file: string): string => {
      const root = isV2 ? '/sys/fs/cgroup' : `/sys/fs/cgroup/${controller}`;
      return readFileSync(join(root, testName, id, file), 'utf8').trim();
    };
    // If the node lacks a controller, the container runs without that limit.
    const { controllers } = runtime.features;
    if (controllers.has('memory')) {
      assert.equal(read('memory', isV2 ? 'memory.max' : 'memory.limit_in_bytes'), `${64 << 20}`);
    }
    if (controllers.has('pids')) assert.equal(read('pids', 'pids.max'), '40');
    const quota = isV2 ? '50000 100000' : '50000';
    if (controllers.has('cpu')) {
      assert.equal(read('cpu', isV2 ? 'cpu.max' : 'cpu.cfs_quota_us'), quota);
    }
    await until('both limits are shown', async () => (await readLogs(runtime, id)).length === 2);
    assert.deepEqual(await readLogs(runtime, id), ['stdout: 2000', 'stdout: 500']);
    await runtime.containers.remove(id);
    const left = isV2 ? '/sys/fs/cgroup' : '/sys/fs/cgroup/memory';
    assert.ok(!existsSync(join(left, testName, id)));
  });

  it('terminal → tty on standard output, standard input stays open', async () => {
    const id = await start('test -t 1 && echo terminal; read x; echo end', {
      tty: true,
      openStdin: true,
    });
    await until('it has written', async () => (await readLogs(runtime, id)).length > 0);
    assert.equal((await runtime.containers.inspect(id))?.state, 'running');
    assert.deepEqual(await readLogs(runtime, id), ['stdout: terminal']);
    const open = await start('read x; echo end', { openStdin: true });
    assert.equal((await runtime.containers.stop(open, 0)).code, 137);
    await runtime.containers.remove(id);
  });

  it('stop signal → that of the request', async () => {
    const id = await start('trap "exit 9" USR1; while :; do sleep 0.05; done', {
      stopSignal: 'SIGUSR1',
    });
    await until('the trap is set', async () => {
      const { pid = 0 } = (await runtime.containers.inspect(id)) ?? {};
      return /SigCgt:\s+0*[1-9a-f]/.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
    });
    assert.equal((await runtime.containers.stop(id, 30_000)).code, 9);
  });

  it('exec → exit code and limited output, killed after its timeout', async () => {
    const id = await start('sleep 1000', { env: ['MINE=1'] });
    const { containers } = runtime;
    const shown = await containers.exec(id, ['sh', '-c', 'echo $MINE; echo e >&2; exit 4'], 10_000);
    assert.equal(shown.code, 4);
    // The order of stdout and stderr is not defined, because they are separate pipes.
    assert.deepEqual(shown.output.trim().split('\n').sort(), ['1', 'e']);
    const much = await containers.exec(id, ['sh', '-c', 'yes | head -c 5000000'], 10_000);
    assert.equal(much.output.length, 4096);
    const late = await containers.exec(id, ['sh', '-c', 'echo started; sleep 1234; :'], 300);
    assert.deepEqual(late, { code: 137, output: 'started\n' });
    const left = await containers.exec(id, ['sh', '-c', 'cat /proc/[0-9]*/cmdline'], 60_000);
    assert.match(left.output, /sleep/);
    assert.doesNotMatch(left.output, /1234/);
    const missing = containers.exec(id, ['no-such-program'], 1_000);
    await assert.rejects(missing, withCode('failed_precondition'));
    await containers.remove(id);
    assert.deepEqual(await readdir(join(fixture.folder, 'exec/exec-output')), []);
  });

  it('logs: a flood → bounded on disk, newest lines in order, event loop responsive', async () => {
    const id = await start('seq 1 1000000');
    // Measure CPU time, not wall time, between turns: other processes must not count.
    const turnsMs: number[] = [];
    let last = process.cpuUsage();
    const probe = setInterval(() => {
      const { user, system } = process.cpuUsage(last);
      turnsMs.push((user + system) / 1000);
      last = process.cpuUsage();
    }, 5);
    await runtime.containers.wait(id, never);
    const numbers: number[] = [];
    const query = { ...wholeLog, follow: true };
    for await (const lines of runtime.containers.logs(id, query, never)) {
      const texts = lines.map(({ data }) => Buffer.from(data).toString());
      numbers.push(...texts.filter((text) => !text.startsWith('[')).map(Number));
    }
    clearInterval(probe);
    assert.equal(numbers.at(-1), 1_000_000);
    // The lines are in order. Output that was too fast may leave a gap, which the log mentions.
    assert.deepEqual(
      numbers,
      [...numbers].sort((a, b) => a - b),
    );
    assert.equal(new Set(numbers).size, numbers.length);
    const folder = join(fixture.folder, 'data/container-logs', id);
    const sizes = await Promise.all(
      (await readdir(folder))
        .filter((name) => name.endsWith('.log'))
        .map((name) => stat(join(folder, name))),
    );
    const bytes = sizes.reduce((sum, { size }) => sum + size, 0);
    assert.ok(bytes <= 3 * 256 * 1024 + 64 * 1024, `${bytes} bytes`);
    const worst = Math.max(...turnsMs);
    assert.ok(worst < 250, `the event loop was kept busy for ${worst} ms`);
  });

  it('logs: line written in parts, long line → first joined, second split', async () => {
    const id = await start(
      'printf "no end"; sleep 0.3; echo " yes"; head -c 40000 /dev/zero; echo',
    );
    const seen: LogLine[] = [];
    const query = { ...wholeLog, follow: true };
    for await (const lines of runtime.containers.logs(id, query, never)) seen.push(...lines);
    const lengths = seen.map(({ data }) => data.length);
    assert.deepEqual(lengths, ['no end yes\n'.length, 16384, 16384, 40000 - 2 * 16384 + 1]);
  });
});
