/**
 * The client, the leader or the node of a task is lost in the middle of `exec` and `logs --follow`.
 * Run more rounds with SHOAL_ROUNDS=50.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { after, before, type TestContext, test } from 'node:test';
import type { Lab } from '../support/lab.ts';
import { recordedPid } from '../support/lab-folder.ts';
import { Terminal } from '../support/terminal.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;
const service = 'ticks';
/** One on each host. */
const tasks = 5;
const script = 'i=0; while true; do i=$((i+1)); echo tick $i; sleep 0.2; done';
const hosts = ['m1', 'm2', 'm3', 'w1', 'w2'];
/** A daemon that dies closes its connections; a host that is cut off only falls silent. */
const faults = [
  'the client dies',
  'the leader dies',
  'the node dies',
  'the node is cut off',
] as const;
const rounds = Number(process.env.SHOAL_ROUNDS ?? faults.length);

type Fault = (typeof faults)[number];

/** A `docker service logs --follow` and the numbers that each task wrote. */
class Follower {
  readonly ticks = new Map<string, number[]>();
  readonly child: ChildProcess;
  warnings = '';
  #rest = '';

  constructor(socket: string) {
    const words = ['service', 'logs', '--follow', '--tail', '1', service];
    this.child = spawn('docker', ['-H', `unix://${socket}`, ...words]);
    this.child.stderr?.on('data', (data: Buffer) => {
      this.warnings += data.toString();
    });
    this.child.stdout?.on('data', (data: Buffer) => {
      const lines = (this.#rest + data.toString()).split('\n');
      this.#rest = lines.pop() ?? '';
      for (const line of lines) {
        const [, task = line, tick] = /^(\S+) +\| tick (\d+)$/.exec(line) ?? [];
        this.ticks.set(task, [...(this.ticks.get(task) ?? []), Number(tick)]);
      }
    });
  }

  /** Resolves when as many tasks as run have written more. Others may have ended meanwhile. */
  async goesOn(): Promise<void> {
    const counts = new Map([...this.ticks].map(([task, ticks]) => [task, ticks.length]));
    await waitFor('more lines', deadlineMs, async () => {
      const more = [...this.ticks].filter(([task, { length }]) => length > (counts.get(task) ?? 0));
      return more.length >= tasks;
    });
  }

  async warnsOf(host: string): Promise<void> {
    const warning = new RegExp(`warning: incomplete log stream.* node ${host} \\(`);
    await waitFor(`a warning about ${host}`, deadlineMs, async () => warning.test(this.warnings));
  }

  /** Ends it, and checks that no line was lost or repeated. */
  end(): void {
    this.child.kill('SIGKILL');
    for (const [task, [first = 0, ...others]] of this.ticks) {
      assert.deepEqual(
        others,
        others.map((_, index) => first + index + 1),
        task,
      );
    }
  }
}

/** The rows of a table in /proc/PID/net, which the kernel may lack. */
function socketTable(pid: number, name: string): string[][] {
  const path = `/proc/${pid}/net/${name}`;
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  return lines.map((line) => line.trim().split(/ +/));
}

/**
 * The descriptors that a session may leave in a daemon: those of clients, processes and logs. What
 * the daemon opens on demand and keeps for reuse does not count: connections with other nodes,
 * unnamed sockets to containerd and to programs that it runs, and the input files of programs.
 */
function descriptorsOf(pid: number): string[] {
  const tcp = [...socketTable(pid, 'tcp'), ...socketTable(pid, 'tcp6')].map((row) => row[9]);
  const unnamed = socketTable(pid, 'unix').filter((row) => row[7] === undefined);
  const inodes = [...tcp, ...unnamed.map((row) => row[6])];
  const shared = new Set(inodes.map((inode) => `socket:[${inode}]`));
  const folder = `/proc/${pid}/fd`;
  return readdirSync(folder)
    .map((name) => readlinkSync(`${folder}/${name}`))
    .filter((target) => !shared.has(target) && !target.startsWith('/dev/shm/'));
}

/** The descriptors of each daemon, by pid. */
function descriptors(lab: Lab): Promise<Map<number, string[]>> {
  const pids = hosts.flatMap((host) => recordedPid(lab.path(host, 'shoald.proc')) ?? []);
  // Reading fails if a descriptor is closed meanwhile.
  return waitFor(
    'the descriptors',
    deadlineMs,
    async () => new Map(pids.map((pid) => [pid, descriptorsOf(pid)])),
  );
}

/** Waits until no daemon that has survived has more descriptors than `earlier`. */
async function awaitReleased(lab: Lab, earlier: Map<number, string[]>): Promise<void> {
  await waitFor('no descriptor is left', deadlineMs, async () => {
    for (const [pid, now] of await descriptors(lab)) {
      const then = earlier.get(pid) ?? now;
      if (now.length <= then.length) continue;
      const added = now.filter((target) => !then.includes(target)).join(', ');
      throw new Error(`daemon ${pid} had ${then.length} and has ${now.length}; new: ${added}`);
    }
    return true;
  });
}

/** Takes w2 away until both clients have said so, and returns how long that took. */
async function loseNode(
  lab: Lab,
  isSilent: boolean,
  terminal: Terminal,
  follower: Follower,
): Promise<number> {
  await lab.lab(isSilent ? 'partition' : 'kill', 'w2');
  const began = performance.now();
  try {
    await terminal.see(
      isSilent
        ? /node w2 \(\w+\) stopped answering during the call/
        : /the connection with node w2 \(\w+\) was lost during the call/,
    );
    assert.equal(await terminal.code, 137);
    // A daemon that is back at once needs no warning, because no line is missing.
    if (isSilent) await follower.warnsOf('w2');
    return Math.round(performance.now() - began);
  } finally {
    await (isSilent ? lab.lab('heal') : lab.lab('start', 'w2'));
  }
}

export function interruptedSessions(lab: Lab): void {
  before(async () => {
    const flags = ['--mode', 'global', '--restart-delay', '0s', '--stop-grace-period', '1s'];
    const words = ['service', 'create', '-q', '--name', service, ...flags];
    await lab.mustDocker('m1', ...words, 'busybox', 'sh', '-c', script);
  });
  after(() => lab.docker('m1', 'service', 'rm', service));

  /** From the first round of each daemon, so that a small leak adds up. */
  const earlier = new Map<number, string[]>();

  async function interrupt(fault: Fault, t: TestContext): Promise<void> {
    const leader = await lab.leader('m1');
    const client = leader === 'm1' ? 'm2' : 'm1';
    await lab.awaitRunning(client, service, tasks, deadlineMs);
    for (const [pid, open] of await descriptors(lab)) earlier.set(pid, earlier.get(pid) ?? open);
    const command = `node dist/services/cli/main.js service exec -it ${service}.w2 sh`;
    const terminal = new Terminal(lab.socket(client), command);
    const follower = new Follower(lab.socket(client));
    try {
      await waitFor('lines of all tasks', deadlineMs, async () => follower.ticks.size >= tasks);
      await terminal.answer(/# /, 'echo beg""un; sleep 1000\r');
      await terminal.see(/begun\r\n/);
      if (fault === 'the client dies') {
        terminal.kill();
      } else if (fault === 'the leader dies') {
        await lab.lab('kill', leader);
        await lab.lab('start', leader);
      } else {
        const tookMs = await loseNode(lab, fault === 'the node is cut off', terminal, follower);
        t.diagnostic(`${fault} → the reason is shown after ${tookMs} ms`);
      }
      await follower.goesOn();
      if (fault === 'the leader dies') {
        await terminal.answer(/^/, '\x03exit 5\r');
        assert.equal(await terminal.code, 5);
      }
      follower.end();
      await waitFor('no process is left', deadlineMs, async () => {
        const { stdout } = await lab.shoal(
          client,
          'service',
          'top',
          `${service}.w2`,
          '-o',
          'pid,args',
        );
        return stdout !== '' && !stdout.includes('sleep 1000');
      });
      await awaitReleased(lab, earlier);
    } finally {
      terminal.kill();
      follower.child.kill('SIGKILL');
    }
  }

  for (let round = 0; round < rounds; round++) {
    const fault = faults[round % faults.length] ?? faults[0];
    test(`exec, logs --follow: ${fault} → ends with a reason, or goes on; nothing is left`, (t) =>
      interrupt(fault, t));
  }
}
