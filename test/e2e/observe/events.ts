/** Events of tasks and of other nodes, cursors and the audit log, with both command lines. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

/** The docker client rounds relative times down to seconds, which would hide the newest events. */
const past = (): string[] => ['events', '--until', (Date.now() / 1_000).toFixed(3)];

function awaitEvent(pattern: RegExp, ...flags: readonly string[]): Promise<boolean> {
  return waitFor(`an event like ${pattern}`, 30_000, async () => {
    assert.match((await lab.shoal('m1', ...past(), ...flags)).stdout, pattern);
    return true;
  });
}

export function eventTests(): void {
  before(async () => {
    const flags = [
      '--detach',
      '--no-resolve-image',
      '--constraint',
      'node.role==worker',
      '--stop-signal',
      'KILL',
    ];
    await lab.mustDocker(
      'm1',
      'service',
      'create',
      ...flags,
      '--name',
      'watched',
      'busybox',
      'sleep',
      '600',
    );
    await lab.awaitRunning('m1', 'watched', 1);
  });
  after(() => lab.clear());

  test('docker events: after the cursor of a service → the way of its task', async () => {
    const read = async (cursor: string, format: string): Promise<string> =>
      lab.mustDocker(
        'm1',
        ...past(),
        '-f',
        'service=watched',
        '-f',
        `after=${cursor}`,
        '--format',
        format,
      );
    const [created = ''] = (await read('oldest', '{{.Actor.Attributes.cursor}}')).split('\n');
    const rest = await read(created, '{{.Actor.Attributes.state}} {{.Actor.Attributes.by}}');
    assert.match(rest, /assigned system:scheduler\n.*running system:dispatcher/s);
    assert.doesNotMatch(rest, /local:m1/);
  });

  test('exec in a task → in the audit log', async () => {
    await lab.shoal('m1', 'service', 'exec', 'watched', 'true');
    await awaitEvent(/service exec watched \(.*program=true.*\) by local:m1/, '--audit');
  });

  test("--node all → the worker's containers", async () => {
    await awaitEvent(/container start .* name=watched\.1\..*node\.name=w1/, '--node', 'all');
  });
}
