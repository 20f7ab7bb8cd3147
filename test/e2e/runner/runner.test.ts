/** The runner itself: which files it selects, and which logs it keeps. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { errorLines, keepLogs } from '../support/daemon-logs.ts';

const labFiles = {
  'one/lab/m1/shoald.log': '{"level":30}\n',
  'one/lab/m1/data/container-logs/db.log': 'ready\n',
  'one/lab/m2/shoald.log': '{"level":50}\n',
};

/** Writes the files, and keeps the logs of the lab among them. */
function keep(t: TestContext, files: Record<string, string>): { kept: string; warnings: string[] } {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-runner-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const warnings: string[] = [];
  t.mock.method(process, 'emitWarning', (text: string) => warnings.push(text));
  const kept = join(folder, 'kept');
  keepLogs(join(folder, 'one/lab'), kept);
  return { kept, warnings };
}

/** Returns the runner's refusal. `--short` leaves out the long files, so no test starts. */
function refusalOf(...longFiles: readonly string[]): string {
  const args = ['run', '--silent', 'e2e', '--', '--short', ...longFiles];
  const { status, stderr } = spawnSync('npm', args, { encoding: 'utf8' });
  assert.equal(status, 1);
  return stderr;
}

test('logs: hosts with and without containers → all are kept, and only daemons have errors', (t) => {
  const { kept, warnings } = keep(t, labFiles);
  assert.equal(readFileSync(join(kept, 'one/m1/container-logs/db.log'), 'utf8'), 'ready\n');
  assert.deepEqual(errorLines(kept), ['m2 {"level":50}']);
  assert.deepEqual(warnings, []);
});

test('logs: the copy of one host fails → a warning, and the next host is kept', (t) => {
  const { kept, warnings } = keep(t, { ...labFiles, 'kept/one/m1': 'a file in the way' });
  assert.match(warnings.join(), /^cannot keep .*m1\/data\/container-logs: .*rsync/s);
  assert.deepEqual(errorLines(kept), ['m2 {"level":50}']);
});

test('selection: several names → each selects its files, and one without a file is refused', () => {
  assert.match(refusalOf('cluster/login', 'cluster/git'), /out cluster\/login, cluster\/git:/);
  assert.match(refusalOf('cluster/git', 'misspelt'), /no end-to-end test matches misspelt$/m);
});
