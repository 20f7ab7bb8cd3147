/** `shoal stack rollback`, `history` and `logs` after a deployment whose migration fails. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { CommandResult } from '../support/command.ts';
import { lab } from '../support/small-lab.ts';

/** The migration succeeds only in version 1. `web` waits for it, and `api` does not. */
async function deploy(version: number): Promise<CommandResult> {
  const fast = { monitor: '100ms' };
  const server = (name: string): object => ({
    image: 'busybox',
    command: ['sh', '-c', `echo ${name} ${version}; exec sleep 1000`],
    stop_signal: 'SIGKILL',
    deploy: { update_config: fast, rollback_config: fast },
  });
  const migrate = {
    image: 'busybox',
    command: ['test', String(version), '=', '1'],
    deploy: { mode: 'replicated-job', restart_policy: { condition: 'none' } },
  };
  const needs = { migrate: { condition: 'service_completed_successfully' } };
  const services = { migrate, api: server('api'), web: { ...server('web'), depends_on: needs } };
  const file = join(lab.directory, 'undo.yml');
  await writeFile(file, JSON.stringify({ services }));
  return lab.shoal('m1', 'stack', 'deploy', '--resolve-image=never', '-c', file, 'undo');
}

export function stackRollback(): void {
  after(() => lab.docker('m1', 'stack', 'rm', 'undo'));

  test('a migration fails → the services return together, and it does not run again', async () => {
    for (const version of [1, 2]) {
      const { code, stderr } = await deploy(version);
      assert.equal(code, version - 1, stderr);
    }
    const runs = async (): Promise<string[]> =>
      (await lab.tasks('m1', 'undo_migrate')).map(({ ID }) => ID);
    const before = await runs();
    const out = await lab.mustShoal('m1', 'stack rollback undo');
    assert.match(out, /undo_api to revision 1\n.*undo_web to revision 1\n/);
    assert.deepEqual(
      (await runs()).filter((id) => !before.includes(id)),
      [],
    );
    assert.match(await lab.mustShoal('m1', 'stack history undo'), /^3 .* rollback to 1 /m);
    const logs = await lab.mustShoal('m1', 'stack logs undo');
    assert.match(logs, /^undo_api\.1\..*\| api 1$/m);
    assert.match(logs, /^undo_web\.1\..*\| web 1$/m);
    assert.doesNotMatch(logs, /web 2/);
  });
}
