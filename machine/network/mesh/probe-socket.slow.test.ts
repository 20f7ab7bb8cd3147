import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

/**
 * Lowers the parent's limit of file descriptors to zero, and raises it when its input ends. Using up
 * the descriptors instead would race with the module loader, which closes files in the background.
 */
const limiter =
  'prlimit -p $PPID --nofile=0:; echo; read -r _; prlimit -p $PPID --nofile=200:; echo';

const withoutDescriptors = `
  const { openProbe } = await import('${new URL('./probe-socket.ts', import.meta.url)}');
  const { spawn } = await import('node:child_process');
  const { once } = await import('node:events');
  const { setTimeout: pause } = await import('node:timers/promises');
  const { stdout } = process;
  const limiter = spawn('sh', ['-c', '${limiter}']);
  await once(limiter.stdout, 'data');
  let isAnswered = false;
  const probe = openProbe('127.0.0.1', () => { isAnswered = true; });
  probe.ask();
  await pause(20);
  stdout.write(isAnswered ? 'answered\\n' : 'no answer\\n');
  limiter.stdin.end();
  await once(limiter.stdout, 'data');
  for (let tries = 0; tries < 500 && !isAnswered; tries++) {
    probe.ask();
    await pause(20);
  }
  stdout.write(isAnswered ? 'answered\\n' : 'no answer\\n');
  probe.close();
`;

test('probe socket: no free file descriptor for a while → later probes are answered', () => {
  const flags = ['--conditions=source', '--input-type=module'];
  const { stdout, stderr } = spawnSync(process.execPath, [...flags, '-e', withoutDescriptors], {
    encoding: 'utf8',
  });
  assert.equal(stdout, 'no answer\nanswered\n', stderr);
});
