/** Processes in containers: streams, terminals, large data, restarts of the daemon. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { createNamespace, deleteNamespace } from '#lib/linux/namespaces';
import type { ContainerdRuntime } from '#machine/containerd/containerd';
import type { ProcessRequest, ProcessStreams } from '#machine/runtime/process';
import { ownId, requestOf, withCode } from '#machine/runtime/testing/runtime-suite';
import { createFixture, type Fixture, image, load, never, skipReason, until } from './support.ts';

const plain: Omit<ProcessRequest, 'command'> = {
  env: [],
  workingDirectory: '',
  user: '',
  hasTerminal: false,
  isPrivileged: false,
  streams: { stdin: false, stdout: true, stderr: true },
};
const withInput = { ...plain, streams: { stdin: true, stdout: true, stderr: true } };
const megabyte = 1024 * 1024;

async function textOf({ output }: Pick<ProcessStreams, 'output'>): Promise<string> {
  let text = '';
  for await (const { stream, data } of output) {
    text += `${stream === 'stderr' ? '!' : ''}${Buffer.from(data).toString()}`;
  }
  return text;
}

const reason = skipReason();
describe('processes in containers', { skip: reason ?? false }, () => {
  let fixture: Fixture;
  let runtime: ContainerdRuntime;
  const id = ownId('process');
  const shell = ['sh', '-c', 'trap "exit 0" TERM; sleep 1000 & wait'];
  const run = (command: string, changes: Partial<ProcessRequest> = {}) =>
    runtime.containers.startProcess(id, { ...plain, command: ['sh', '-c', command], ...changes });

  before(async () => {
    fixture = await createFixture();
    runtime = await fixture.open();
    await load(runtime, [{ tags: [image] }]);
    await runtime.containers.create(requestOf(id, image, shell, { env: ['A=1', 'B=2'] }));
    await runtime.containers.start(id);
  });
  after(() => fixture.close());

  it('exec: output, error, exit code, environment, directory, user', async () => {
    const command = 'echo $A$B$C; pwd; id -u; echo no >&2; exit 3';
    const process = await run(command, {
      env: ['C=3', 'B'],
      workingDirectory: '/tmp',
      user: 'web',
    });
    assert.equal((await textOf(process)).replace('!no\n', ''), '13\n/tmp\n1000\n');
    assert.equal(await process.exit, 3);
  });

  it('exec: no such program, user or container → the reason', async () => {
    const { containers } = runtime;
    const failing = containers.startProcess(id, { ...plain, command: ['nothing'] });
    await assert.rejects(failing, /exec: "nothing": executable file not found in \$PATH$/);
    await assert.rejects(run('true', { user: 'nobody-here' }), withCode('invalid_argument'));
    const missing = containers.startProcess('missing', { ...plain, command: ['true'] });
    await assert.rejects(missing, withCode('not_found'));
  });

  it('exec: data in both directions, slow reader → unchanged', async () => {
    const process = await run('cat', withInput);
    const sent = createHash('sha256');
    const received = createHash('sha256');
    const reading = (async () => {
      for await (const { data } of process.output) received.update(data);
    })();
    for (let round = 0; round < 20; round++) {
      const data = Buffer.alloc(megabyte, `${round} `);
      sent.update(data);
      await process.input?.write(data);
    }
    await process.input?.end();
    await reading;
    assert.equal(await process.exit, 0);
    assert.equal(received.digest('hex'), sent.digest('hex'));
  });

  it('connect: a port on loopback, an own address or IPv6 → both directions, each with its end', async (t) => {
    const { containers } = runtime;
    const server = ownId('server');
    const netnsPath = `/run/netns/${server}`;
    await createNamespace(netnsPath);
    t.after(() => deleteNamespace(netnsPath));
    const input =
      'link set lo up\naddr add 10.9.8.7/32 dev lo\naddr add fd00::7/128 dev lo nodad\n';
    execFileSync('ip', ['-n', server, '-batch', '-'], { input });
    const listeners = ['127.0.0.1:81', '10.9.8.7:82', '[::1]:83', '[fd00::7]:84'];
    const script = listeners.map((at) => `httpd -p '${at}' -h /etc`).join('; ');
    const command = ['sh', '-c', `${script}; nc -ll -p 85 -e wc -c`];
    await containers.create(requestOf(server, image, command, { netnsPath }));
    await assert.rejects(containers.connect(server, 81, never), /is not running/);
    await containers.start(server);
    const ask = async (port: number, request: string): Promise<string> =>
      readText((await containers.connect(server, port, never)).end(request));
    await until('it listens', () => ask(85, '').then(Boolean, () => false));
    assert.equal(await ask(85, 'x'.repeat(megabyte)), `${megabyte}\n`);
    for (const port of [81, 82, 83, 84])
      assert.match(await ask(port, 'GET /passwd HTTP/1.0\r\n\r\n'), /^HTTP\/1.\d 200.*root:/s);
    await assert.rejects(containers.connect(server, 86, never), /nothing listens on port 86/);
    await assert.rejects(containers.connect(server, 0, never), withCode('invalid_argument'));
    await containers.pause(server);
    await assert.rejects(containers.connect(server, 81, never), withCode('unavailable'));
    await containers.remove(server);
    await assert.rejects(containers.connect(server, 81, never), withCode('not_found'));
  });

  it('exec: ended before its output is read → nothing is lost', async () => {
    const process = await run('head -c 150000 /dev/zero');
    await process.exit;
    await until('it is removed', async () => (await readdir(pipes())).length === 0);
    assert.equal((await textOf(process)).length, 150_000);
  });

  it('exec: terminal → its size, and a new one after a resize', async () => {
    const size = { columns: 90, rows: 30 };
    const changes = { ...withInput, hasTerminal: true, size };
    const process = await run('stty size; read x; stty size; exit 4', changes);
    let text = '';
    for await (const { data } of process.output) {
      if (text === '') {
        await process.resize({ columns: 100, rows: 40 });
        await process.input?.write(Buffer.from('x\n'));
      }
      text += Buffer.from(data).toString();
    }
    assert.equal(text, '30 90\r\nx\r\n40 100\r\n');
    assert.equal(await process.exit, 4);
  });

  it('exec: terminal without a user → hangs up, also after a restart; left by its user → runs on', async () => {
    const terminal = { ...withInput, hasTerminal: true };
    const start = async (name: string) => {
      const process = await run(`echo $$ > /tmp/${name}; sleep 1000`, terminal);
      const isUp = `until test -s /tmp/${name}; do sleep 0.1; done`;
      await runtime.containers.exec(id, ['sh', '-c', isUp], 10_000);
      return process;
    };
    const isAlive = async (name: string): Promise<boolean> => {
      const command = ['sh', '-c', `kill -0 $(cat /tmp/${name})`];
      return (await runtime.containers.exec(id, command, 10_000)).code === 0;
    };
    const lost = await start('lost');
    lost.hangUp();
    assert.equal(await lost.exit, 129);
    (await start('left')).output.close();
    await start('connected');
    await until(
      'the user has left',
      async () =>
        (await readdir(pipes(), { recursive: true })).filter((name) => name.endsWith('/stdin'))
          .length === 1,
    );
    await runtime.close();
    runtime = await fixture.open();
    await until('the terminal hangs up', async () => !(await isAlive('connected')));
    assert.equal(await isAlive('left'), true);
    await runtime.containers.exec(id, ['sh', '-c', 'kill $(cat /tmp/left)'], 10_000);
    await until('nothing is left', async () => (await readdir(pipes())).length === 0);
  });

  const pipes = (): string => join(fixture.folder, 'exec', 'process-pipes');

  it('exec: its user leaves, then the daemon restarts → runs on; nothing is left', async () => {
    const process = await run('until test -e /tmp/stop; do echo x; done', withInput);
    process.output.close();
    await run('cat; sleep 0.2; head -c 1000000 /dev/zero; touch /tmp/done', withInput);
    await runtime.close();
    runtime = await fixture.open();
    await until('the input has ended', async () => {
      const { code } = await runtime.containers.exec(id, ['sh', '-c', 'test -e /tmp/done'], 10_000);
      return code === 0;
    });
    assert.equal((await readdir(pipes())).length, 1);
    await runtime.containers.exec(id, ['sh', '-c', 'touch /tmp/stop'], 10_000);
    await until('nothing is left', async () => (await readdir(pipes())).length === 0);
  });

  it('a limit on the run → the container is killed while no daemon runs', async () => {
    const own = ownId('limited');
    await runtime.containers.create(requestOf(own, image, shell, { runMsMax: 3_000 }));
    const { pid } = await runtime.containers.start(own);
    await runtime.close();
    await until('it has ended', async () => !existsSync(`/proc/${pid}`));
    runtime = await fixture.open();
    assert.equal((await runtime.containers.wait(own, never)).code, 137);
  });

  it('attach: before the start → all output, input until its end', async () => {
    const own = ownId('attached');
    const command = ['sh', '-c', 'printf "> "; cat; head -c 200000 /dev/zero; printf end'];
    const changes = { openStdin: true, isRestartable: true } as const;
    await runtime.containers.create(requestOf(own, image, command, changes));
    for (let round = 0; round < 2; round++) {
      const streams = await runtime.containers.attach(own);
      const writing = streams.input?.write(Buffer.from('typed early\n'));
      await runtime.containers.start(own);
      await writing;
      await streams.input?.end();
      await runtime.containers.wait(own, never);
      const text = await textOf(streams);
      assert.equal(text.replaceAll('\0', ''), '> typed early\nend');
      assert.equal(text.length, 200_000 + 17);
    }
  });

  it('attach: to a terminal, again after a restart of the daemon → input and output', async () => {
    const own = ownId('terminal');
    const changes = { openStdin: true, tty: true, isRestartable: true } as const;
    const size = { terminalSize: { columns: 70, rows: 20 } };
    await runtime.containers.create(requestOf(own, image, ['sh'], { ...changes, ...size }));
    await runtime.containers.start(own);
    const ask = async (text: string, expected: RegExp, withLog = false): Promise<void> => {
      const streams = await runtime.containers.attach(own, { withLog });
      await streams.input?.write(Buffer.from(text));
      let seen = '';
      for await (const { data } of streams.output) {
        seen += Buffer.from(data).toString();
        if (expected.test(seen)) break;
      }
      streams.input?.close();
      assert.match(seen, expected);
    };
    await ask('stty size\n', /20 70\r\n/);
    await runtime.containers.resize(own, { columns: 71, rows: 21 });
    await runtime.close();
    runtime = await fixture.open();
    await ask('stty size\n', /21 71\r\n/);
    await ask('echo $((1 + 1))\n', /20 70\r\n(.|\s)*21 71\r\n(.|\s)*\n2\r\n/, true);
    const last = await runtime.containers.attach(own);
    await last.input?.write(Buffer.from('exit 5\n'));
    assert.equal((await runtime.containers.wait(own, never)).code, 5);
    await textOf(last);
  });

  it('pause, list of processes, rename → as asked', async () => {
    const { containers } = runtime;
    assert.ok((await containers.processIds(id)).length >= 2);
    await containers.pause(id);
    assert.equal((await containers.inspect(id))?.state, 'paused');
    await containers.resume(id);
    await containers.rename(id, 'other');
    const info = await containers.inspect(id);
    assert.deepEqual([info?.state, info?.name], ['running', 'other']);
  });
});
