/** `shoal doctor --report` on both kinds of node, while a task fails with a secret in its error. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const program = join(import.meta.dirname, '..', '..', '..', 'dist', 'services', 'cli', 'main.js');
const secret = 'zq81hunter';

async function reportOn(host: string): Promise<string> {
  const [file, log] = [lab.path(host, 'report.txt'), lab.path(host, 'shoald.log')];
  await lab.mustExec(host, 'node', program, 'doctor', '--report', file, '--log', log);
  const text = await readFile(file, 'utf8');
  assert.doesNotMatch(text, new RegExp(`${secret}|SWMTKN`));
  return text;
}

export function bugReportTests(): void {
  test('doctor --report: a task fails → its error without the secret; a worker → its own parts', async (t) => {
    const flags = `-d --no-resolve-image --restart-condition none -e NOTE=${secret} -l key=${secret}`;
    await lab.mustShoal('m1', `service create --name broken ${flags} busybox /${secret}`);
    t.after(() => lab.mustShoal('m1', 'service rm broken'));
    await waitFor('the error quotes the command', 60_000, async () =>
      (await lab.tasks('m1', 'broken')).some(({ Status }) => Status.Err?.includes(secret)),
    );
    const [manager, worker] = await Promise.all([reportOn('m1'), reportOn('w1')]);
    assert.equal(parse(manager)['not collected'], 'none');
    assert.match(manager, /Name: broken/);
    assert.match(JSON.stringify(parse(manager).tasks), /no such file or directory/);
    assert.match(worker, /nodes, .*not a swarm manager/);
    assert.match(worker, /runc \d+\.\d+/);
    assert.ok(parse(worker).log.length > 0);
  });
}
