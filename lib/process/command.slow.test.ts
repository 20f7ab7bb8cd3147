import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

/** Runs the text as a module in another process. */
function inOwnProcess(text: string, descriptorsMax = 1_024) {
  const script = `const commands = await import('${new URL('./command.ts', import.meta.url)}');
    ${text}`;
  const node = [process.execPath, '--conditions=source', '--input-type=module'];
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
  const error = await refused;
  for (const descriptor of taken) closeSync(descriptor);
  process.stdout.write(error.code + ' ' + error.message);
`;

test('command: no free file descriptor → unavailable', () => {
  const { stdout, stderr } = inOwnProcess(withoutDescriptors, 200);
  assert.match(stdout, /^unavailable true cannot be run now: .*EMFILE/, stderr);
});
