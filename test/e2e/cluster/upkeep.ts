/** `node upgrade` and `node reboot` of one worker. The story `upkeep` does both under load. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { packageOf, recordPackage, root, throughStandIns } from '../apps/stand-ins/upkeep.ts';
import { lab } from '../support/large-lab.ts';

async function mustDo(line: string): Promise<void> {
  const { code, stdout, stderr } = await throughStandIns(lab, `${line} --yes w2`);
  assert.equal(code, 0, stdout + stderr);
}

async function daemonPid(): Promise<unknown> {
  return (await lab.status()).find(({ host }) => host === 'w2')?.pid;
}

async function task(): Promise<string | undefined> {
  return (await lab.awaitRunning('m1', 'kept', 1))[0]?.ID;
}

export function upkeep(): void {
  before(async () => {
    await lab.clear();
    recordPackage(lab, 'w2', root, '0.3.0');
    const flags = '--no-resolve-image --constraint node.hostname==w2 --stop-grace-period 0s';
    await lab.mustShoal('m1', `service create --detach --name kept ${flags} whoami:1`);
  });
  after(() => lab.mustDocker('m1', 'service', 'rm', 'kept'));

  test('node upgrade → another daemon runs the same task', async () => {
    const [id, pid] = [await task(), await daemonPid()];
    await mustDo(`upgrade --package ${await packageOf(lab, 'next', root)}`);
    assert.notEqual(await daemonPid(), pid);
    assert.equal(await task(), id);
  });

  test('node reboot → the task stops cleanly, and the node is active again', async () => {
    const id = await task();
    await lab.mustExec('w2', 'touch', '/run/reboot-required');
    await mustDo('reboot --if-required --stop-tasks --balancer-delay 0s');
    await lab.mustExec('w2', 'test', '!', '-e', '/run/reboot-required');
    assert.notEqual(await task(), id);
    const former = (await lab.tasks('m1', 'kept')).find(({ ID }) => ID === id);
    assert.equal(former?.Status.State, 'shutdown');
  });
}
