/** The flags of primary checks and ready checks, through the real API and the control handlers. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { ownLevel } from '#model/levels/table';
import { NodeDescription } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { shoal } from '../../testing/shoal.ts';

let api: Harness;
const create = 'service create -d --no-resolve-image --primary-http :8008/primary';
const update = 'service update -d --no-resolve-image';

async function run(line: string, wanted = 0): Promise<string> {
  const { code, out, err } = await shoal(line.split(' '), { socket: api.socketPath });
  assert.equal(code, wanted, `${line}: ${err}`);
  return out + err;
}

describe('primary checks', () => {
  before(async () => {
    api = await Harness.start();
    await api.backend.store.update((tx) => {
      const description = NodeDescription.create({ level: ownLevel });
      for (const node of tx.node.all()) tx.update('node', { ...node, description });
    });
    await run(`${create} --name db nginx`);
  });
  after(() => api.stop());

  test('a ready check → one form replaces the other, and bad values are refused', async () => {
    await run(`${update} --ready-http :80/a --ready-timeout 1h db`);
    await run(`${update} --ready-cmd true db`);
    assert.match(await run('service inspect --pretty db'), /Ready check:\s+Command:\s+true/);
    const second = '--container-label-add shoal.ready-http=:80';
    assert.match(await run(`${update} ${second} db`, 1), /one ready check/);
    assert.match(await run(`${update} --ready-timeout 0s db`, 1), /from 1s to 168h/);
    await run(`${update} --ready-cmd= db`);
    assert.doesNotMatch(await run('service inspect --pretty db'), /Ready check/);
  });

  test('HTTP, a command and none → each replaces the other', async () => {
    const shown = async (flag: string): Promise<string> => {
      await run(`${update} ${flag} db`);
      return run('service inspect --pretty db');
    };
    assert.match(await shown('--primary-cmd true'), /Primary:\s+Command:\s+true\s+Task:\s+none/);
    assert.doesNotMatch(await shown('--primary-cmd='), /Primary/);
    assert.match(await shown('--primary-http :80/a'), /Primary:\s+HTTP:\s+:80\/a\s+Task:/);
  });

  test('settings that do not fit → refused with the reason', async () => {
    for (const [flags, reason] of [
      ['--primary-http /primary', /write \[HOST\]:PORT/],
      ['--primary-http :80 --primary-cmd true', /conflicts with --primary-cmd/],
      ['--container-label-add shoal.primary-cmd=true', /one primary check/],
      ['--label-add shoal.primary-cmd=true', /belongs on a service's containers/],
      ['--release 10%:1m', /a release splits the traffic/],
      ['--label-add shoal.scale.max=5 --scale-cpu 70% --reserve-cpu 1', /autoscaling cannot/],
    ] as const)
      assert.match(await run(`${update} ${flags} db`, 1), reason);
    assert.match(await run(`${create} --mode replicated-job nginx`, 1), /a job has no primary/);
  });
});
