/** The installer and its advice on machines whose PATH has only some programs. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { findPackageManager } from '#lib/process/install';
import { packageManagers, packagesCommand } from '#lib/process/packages';
import { programs, requiredPrograms } from '#lib/process/programs';

const script = join(import.meta.dirname, '..', '..', 'infra', 'packages.sh');

function folderWith(t: TestContext, names: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-path-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const name of names) symlinkSync('/bin/false', join(folder, name));
  return folder;
}

function runWith(folder: string, line: string) {
  const text = `source "$0"; PATH=$1; ${line}`;
  // Without --norc, a top-level bash reads its start-up files, because its input is a socket.
  const args = ['--norc', '-euo', 'pipefail', '-c', text, script, folder];
  return spawnSync('bash', args, { encoding: 'utf8' });
}

test('installer: no apt, and optional programs are missing → names them, and goes on', (t) => {
  const { status, stdout } = runWith(
    folderWith(t, ['dnf', ...requiredPrograms]),
    'ensure_node_packages',
  );
  assert.equal(status, 0);
  assert.match(stdout, /^optional: restic, for backups: dnf install restic$/m);
});

test('installer: no apt, and a required program is missing → stops with its command', (t) => {
  const present = requiredPrograms.filter((name) => name !== 'ps');
  const { status, stderr } = runWith(folderWith(t, ['dnf', ...present]), 'ensure_node_packages');
  assert.deepEqual([status, stderr], [1, 'missing: ps; first: dnf install procps-ng\n']);
});

test('advice: each package manager, or none → the scripts and the programs say the same', (t) => {
  const packages = [...new Set(Object.values(programs).map((row) => row.package))];
  for (const manager of [...packageManagers.keys(), '']) {
    const folder = folderWith(t, manager === '' ? [] : [manager]);
    assert.equal(findPackageManager([folder]), manager);
    const { stdout } = runWith(folder, `install_command ${packages.join(' ')}`);
    assert.equal(stdout.trim(), packagesCommand(manager, packages));
  }
});
