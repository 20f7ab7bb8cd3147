/** What nodes and `shoal doctor` know of the machine's programs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BackupStatusJson } from '#services/shared/api-types/backups';
import { type } from '../support/manual.ts';
import { lab } from '../support/small-lab.ts';

export function programsOfNodes(): void {
  test('the program which does not work → doctor finds the others', async () => {
    const breakWhich = 'mkdir /run/broken; ln -s /bin/false /run/broken/which';
    const { stdout } = await type(lab, 'w1', `${breakWhich}; PATH=/run/broken:$PATH shoal doctor`);
    assert.match(stdout, /^Kernel/);
    assert.doesNotMatch(stdout, /programs are missing/);
  });

  test("the nodes' package managers → known to the leader", async () => {
    const { Nodes } = await lab.get<BackupStatusJson>('m1', '/shoal/v1/backups/status');
    assert.deepEqual(new Set(Nodes.map((node) => node.PackageManager)), new Set(['apt-get']));
  });
}
