/** The resolver with its real process, on loopback. A daemon is a `NodeResolver` here. */
import assert from 'node:assert/strict';
import { Resolver as DnsClient } from 'node:dns/promises';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { systemClock } from '#lib/clock';
import { type Logger, nullLogger } from '#lib/log';
import { identify } from '#lib/process-identity';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import type { ClientAttachment } from '#machine/network/resolver/directory/clients';
import { checkPeriodMs, NodeResolver } from '#machine/network/resolver/node-resolver';
import { endResolverProcess } from '#machine/network/resolver/process/files';
import type { ResolverProgram } from '#machine/network/resolver/process/messages';
import { lingerMs, resolverOnHost } from '#machine/network/resolver/process/placement';
import { openHere } from '#machine/network/resolver/testing/listening-resolver';
import { makeTable, webTask } from '#machine/network/resolver/testing/tables';
import { noTables } from '#machine/network/table-source';
import { resolverProcessOf } from './resolver-program.ts';

const address = '127.0.0.1';
/** Each process loads its sources, which takes long on a busy machine. */
const options = { timeout: 600_000 };

class Node {
  readonly clock = new FakeClock();
  readonly folder = mkdtempSync(join(tmpdir(), 'resolver-'));
  readonly installed = resolverProcessOf(this.folder);
  /** The processes that a daemon has connected to. */
  readonly pids: number[] = [];
  readonly problems: string[] = [];
  program: Partial<ResolverProgram> = {};
  table = makeTable();
  attachments: ClientAttachment[] = [];
  changed: () => Promise<void> = async () => undefined;
  daemon: NodeResolver | undefined;
  #port = 0;

  constructor(t: TestContext) {
    t.after(async () => {
      await this.untilDone(this.daemon?.stop());
      await endResolverProcess(this.installed.files, systemClock);
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  startDaemon(): void {
    const problem = (message: string): void => void this.problems.push(message);
    const info: Logger['info'] = (_message, fields) => {
      if (typeof fields?.pid === 'number') this.pids.push(fields.pid);
    };
    const open: typeof openHere = async () => {
      const sockets = await openHere(address, this.#port);
      this.#port = sockets.udp.address().port;
      return sockets;
    };
    const program = (): ResolverProgram => ({ ...this.installed.program(), ...this.program });
    this.daemon = new NodeResolver({
      clock: this.clock,
      random: seededRandom(1),
      log: { ...nullLogger, info, warn: problem, error: problem },
      networks: {
        sockets: { open, namespaceId: async () => 1, onNamespaceRemoved: () => undefined },
        attachments: () => this.attachments,
        onChange: (listener) => {
          this.changed = listener;
        },
      },
      placeResolver: resolverOnHost({ ...this.installed, program }),
      tasks: () => [],
      containerIdOf: String,
      tables: noTables,
      readResolvConf: () => '',
    });
    this.daemon.start();
  }

  addContainer(): Promise<void> {
    const networking = { taskId: '', localNames: () => ({ tables: [this.table], links: [] }) };
    this.attachments = [{ containerId: 'c', address: { v4: address }, networking }];
    return this.changed();
  }

  /** Asks once, so a lost query fails. */
  lookUp(name: string): Promise<string[]> {
    assert.notEqual(this.#port, 0, 'the resolver has not opened its sockets');
    const client = new DnsClient({ tries: 1, timeout: 20_000 });
    client.setServers([`${address}:${this.#port}`]);
    return client.resolve4(name);
  }

  /** Moves the clock by `stepMs` between two looks. */
  async until(isDone: () => boolean | Promise<boolean>, stepMs = 0): Promise<void> {
    const endMs = performance.now() + options.timeout / 2;
    while (!(await isDone())) {
      assert.ok(performance.now() < endMs, `waits in vain; logged: ${this.problems.join('; ')}`);
      this.clock.advance(stepMs);
      await setImmediate();
    }
  }

  async untilDone(work: Promise<void> | undefined): Promise<void> {
    let isDone = work === undefined;
    const done = work?.finally(() => {
      isDone = true;
    });
    await this.until(() => isDone, 0.01);
    await done;
  }

  /** Asks by UDP and, for an answer too large for that, by TCP, until the next process serves. */
  async askUntilNextProcess(): Promise<void> {
    const count = this.pids.length;
    await this.until(async () => {
      const [web, tasks] = await Promise.all([this.lookUp('web'), this.lookUp('tasks.web')]);
      assert.deepEqual([web, tasks.length], [['10.0.1.2'], this.table.endpoints.length]);
      return this.pids.length > count;
    });
  }
}

const hasEnded = async (pid = 0): Promise<boolean> => (await identify(pid)) === undefined;

test('resolver: daemon stops, returns and is upgraded → no query is lost', options, async (t) => {
  const node = new Node(t);
  node.table = makeTable({ endpoints: Array.from({ length: 200 }, (_, slot) => webTask(slot)) });
  node.startDaemon();
  await node.addContainer();
  await node.askUntilNextProcess();
  await node.daemon?.stop();
  assert.deepEqual(await node.lookUp('web'), ['10.0.1.2'], 'without a daemon');

  // The new daemon has found the container's address, but does not know yet what it is.
  node.attachments = [{ containerId: 'c', address: { v4: address } }];
  node.program = { build: 'newer' };
  node.startDaemon();
  await node.askUntilNextProcess();
  await node.askUntilNextProcess();
  const [first, adopted, upgraded] = node.pids;
  assert.deepEqual([adopted === first, upgraded === first], [true, false]);
  await node.until(() => hasEnded(first));

  node.table = makeTable({ endpoints: [webTask(7)] });
  await node.addContainer();
  assert.deepEqual(await node.lookUp('tasks.web'), ['10.0.1.17']);
  assert.deepEqual(node.problems, []);
});

test(
  'resolver: its process is killed, hangs, is not needed → replaced, ended',
  options,
  async (t) => {
    const node = new Node(t);
    node.startDaemon();
    await node.changed();
    assert.deepEqual(readdirSync(node.folder), [], 'no process without containers');
    await node.addContainer();
    await node.until(() => node.pids.length === 1);
    for (const signal of ['SIGKILL', 'SIGSTOP'] as const) {
      await node.changed();
      const [count, pid = 0] = [node.pids.length, node.pids.at(-1)];
      node.clock.advance(checkPeriodMs - 1);
      process.kill(pid, signal);
      await node.until(() => hasEnded(pid), signal === 'SIGSTOP' ? 10 : 0);
      await node.until(() => node.pids.length > count, 0.01);
      assert.deepEqual(await node.lookUp('web'), ['10.0.1.2']);
    }
    assert.match(
      node.problems.join('\n'),
      /has ended and is started again\n.* hangs and is replaced$/,
    );

    node.attachments = [];
    await node.changed();
    node.clock.advance(lingerMs);
    await node.until(() => readdirSync(node.installed.files.folder).length === 0, 0.01);
    assert.ok(await hasEnded(node.pids.at(-1)));
  },
);

test('resolver: its process cannot start → the daemon answers, and warns', options, async (t) => {
  const node = new Node(t);
  node.program = { command: ['/bin/false'] };
  node.startDaemon();
  await node.addContainer();
  await node.until(() => node.problems.length > 0);
  assert.match(node.problems.join(), /will not resolve names while this daemon is away/);
  assert.deepEqual(await node.lookUp('web'), ['10.0.1.2']);
});
