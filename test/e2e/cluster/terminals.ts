/** `docker exec`, `run`, `attach` and `start` in a real terminal, and the same with `shoal`. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { run } from '../support/command.ts';
import { lab } from '../support/large-lab.ts';
import { keys, Terminal } from '../support/terminal.ts';

const cli = 'node dist/services/cli/main.js';
const label = 'terminals';
const programs = [
  ['docker run -it', `docker run -it --label ${label} busybox`],
  ['docker exec -it', 'docker exec -it shell'],
  ['shoal exec -it', `${cli} exec -it shell`],
  ['shoal service exec', `${cli} service exec inner --`],
  ['shoal service debug', `${cli} service debug inner --`],
] as const;

const open = (command: string): Terminal => new Terminal(lab.socket('m1'), command);
const docker = (...args: readonly string[]) => lab.docker('m1', ...args);

export function terminals(): void {
  before(async () => {
    await lab.mustDocker('m1', 'run', '-dit', '--name', 'shell', 'busybox', 'sh');
    const elsewhere = ['--constraint', 'node.hostname==w1', 'busybox', 'sleep', '1000'];
    await lab.mustDocker('m1', 'service', 'create', '-q', '--name', 'inner', ...elsewhere);
  });
  after(async () => {
    const { stdout } = await docker('ps', '-aq', '--filter', `label=${label}`);
    await docker('rm', '-f', 'shell', 'again', ...stdout.split('\n').slice(0, -1));
    await docker('service', 'rm', 'inner');
  });

  for (const [name, program] of programs) {
    test(`${name} → size of the window, Ctrl-C, vi, top, exit code; left with the detach keys`, async () => {
      const terminal = open(`${program} sh`);
      await terminal.answer(/# /, 'stty size\r');
      await terminal.see(/30 90\r\n/);
      await terminal.resize(40, 100);
      // The program that waits also prints: the shell may lose a Ctrl-C between two programs.
      const awaitSize = 'until stty size | grep 40.100 >/tmp/size; do sleep 0.1; done';
      await terminal.answer(/^/, `${awaitSize}; tail -f /tmp/size\r`);
      await terminal.answer(/40 100\r\n/, keys.ctrlC);
      await terminal.answer(/# /, 'vi /tmp/text\r');
      await terminal.answer(/~.*\/tmp\/text/s, 'ihello');
      await terminal.answer(/hello/, keys.escape);
      await terminal.answer(/- \/tmp\/text/, ':wq\r');
      await terminal.answer(/# /, 'cat /tmp/text; top\r');
      await terminal.answer(/hello\r\n.*Mem:.*PID/s, keys.ctrlC);
      await terminal.answer(/# /, 'exit 7\r');
      assert.equal(await terminal.code, 7);
      const left = open(`${program} sh`);
      await left.answer(/# /, keys.detach);
      await left.code;
    });
  }

  test('run -it, left with the detach keys → runs on; attach, start -ai → the same shell', async () => {
    const first = open('docker run -it --name again busybox sh');
    await first.answer(/# /, 'x=41\r');
    await first.answer(/# /, keys.detach);
    await first.code;
    const second = open('docker attach again');
    await second.answer(/^/, 'echo $((x + 1)); exit 3\r');
    assert.equal(await second.code, 3);
    const third = open('docker start -ai again');
    await third.answer(/# /, 'exit 4\r');
    assert.equal(await third.code, 4);
  });

  test('exec -i → input to its end, both outputs; no such program → 127', async () => {
    const env = { DOCKER_HOST: `unix://${lab.socket('m1')}` };
    const command = ['exec', '-i', 'shell', 'sh', '-c', 'cat; echo no >&2'];
    const { stdout, stderr } = await run('docker', command, { env, input: 'typed' });
    assert.deepEqual([stdout, stderr], ['typed', 'no\n']);
    const missing = await docker('exec', 'shell', 'nothing');
    assert.deepEqual([missing.code, /not found in \$PATH/.test(missing.stdout)], [127, true]);
  });
}
