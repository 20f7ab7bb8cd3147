/** The logs of replaced and removed tasks are found, and can be erased. */
import assert from 'node:assert/strict';
import { after, it } from 'node:test';
import { run } from '../support/command.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { LogStack } from './log-stack.ts';

export function logTests(): void {
  const stack = new LogStack(lab, 'desk');
  let expected: readonly string[] = [];
  after(() => lab.shoal('m1', 'stack', 'rm', stack.name));

  it('a stack was removed and deployed again → one search finds a request in all services', async () => {
    await stack.deploy(1);
    expected = await stack.request('7f3a9c');
    await lab.mustShoal('m1', `stack rm ${stack.name}`);
    await stack.deploy(2);
    assert.deepEqual(await stack.logs('--since', '3d', '--grep', '7f3a9c'), {
      lines: expected,
      notes: '',
    });
    const { lines } = await stack.logs('--grep', '^TRACE', '-Ei', '-C', '1');
    assert.deepEqual(lines, ['desk_web web 1 is up', expected[0]]);
    assert.doesNotMatch(await lab.mustDocker('m1', 'service', 'logs', 'desk_web'), /web 1/);
  });

  it('erase-logs → no file of the node has the lines, and the log goes on', async () => {
    await stack.write('web', 'password hunter2', 1);
    const erased = await lab.mustShoal('m1', 'service erase-logs --yes desk_web');
    assert.match(erased, /node w1: erased/);
    const found = await run('grep', [
      '-rlE',
      'hunter2|7f3a9c',
      lab.path('w1', 'data', 'container-logs'),
    ]);
    assert.equal(found.stdout, '');
    await stack.write('web', 'again 7f3a9c', 1);
    await waitFor('the search', 60_000, async () => {
      const { lines, notes } = await stack.logs('--grep', '7f3a9c');
      assert.deepEqual(lines, [...expected.slice(1), 'desk_web again 7f3a9c']);
      assert.match(notes, /desk_web on w1 before .* an admin has erased/);
      return true;
    });
  });
}
