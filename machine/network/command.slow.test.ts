import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { systemClock, within } from '#lib/clock';
import { identify } from '#lib/process-identity';

/** Runs the text as a module in another process. */
function inOwnProcess(text: string, descriptorsMax = 1_024) {
  const script = `const commands = await import('${new URL('./command.ts', import.meta.url)}');
    ${text}`;
  const node = [process.execPath, '--conditions=source', '--import', 'tsx', '--input-type=module'];
  const shell = ['-c', `ulimit -n ${descriptorsMax}; exec "$@"`, 'sh', ...node, '-e', script];
  return spawnSync('sh', shell, { encoding: 'utf8' });
}

/** Uses up all file descriptors, then runs commands. */
const withoutDescriptors = `
  const { closeSync, openSync } = await import('node:fs');
  const taken = [];
  try {
    for (;;) taken.push(openSync('/dev/null'));
  } catch {}
  const refused = commands.runCommand('true', [], '').catch((error) => error);
  const watched = commands.watchCommand('true', [], () => {});
  const error = await refused;
  await watched.ended;
  watched.stop();
  for (const descriptor of taken) closeSync(descriptor);
  process.stdout.write(error.code + ' ' + error.message);
`;

test('command: no free file descriptor → unavailable', () => {
  const { stdout, stderr } = inOwnProcess(withoutDescriptors, 200);
  assert.match(stdout, /^unavailable true cannot be run now: .*EMFILE/, stderr);
});

test('command: the daemon is killed → a watched program ends with it', async () => {
  const { stdout, stderr } = inOwnProcess(`
    const { readFileSync } = await import('node:fs');
    const { spawnSync } = await import('node:child_process');
    const file = spawnSync('mktemp', { encoding: 'utf8' }).stdout.trim();
    const script = 'echo $$ >' + file + '; echo; exec sleep 60';
    commands.watchCommand('sh', ['-c', script], () => {
      const pid = readFileSync(file, 'utf8');
      spawnSync('rm', [file]);
      process.stdout.write(pid, () => process.kill(process.pid, 'SIGKILL'));
    });
  `);
  const pid = Number(stdout);
  assert.ok(pid > 0, stderr);
  const hasEnded = async (): Promise<void> => {
    while ((await identify(pid)) !== undefined);
  };
  const ended = await within(
    systemClock,
    5_000,
    hasEnded().then(() => true),
  );
  assert.ok(ended, 'the program still runs');
});
