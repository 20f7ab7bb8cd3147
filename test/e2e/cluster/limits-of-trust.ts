/** Limits of what a node may do with its certificate, and a manager with a full disk. */

import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { build, stop } from 'esbuild';
import { bundleOptions } from '#infra/bundle-options';
import { lab } from '../support/large-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;
/** One file, because loading the sources takes two seconds for each call. */
const caller = join(lab.directory, 'call-as.mjs');

export function limitsOfTrust(): void {
  before(async () => {
    const source = join(import.meta.dirname, '..', 'support', 'call-as.ts');
    const outfile = caller;
    await build({ ...bundleOptions, entryPoints: [source], outfile });
    await stop();
  });

  /** The manager to demote. It is the one whose Raft folder has become a separate mount, if any. */
  let toDemote = 'm3';
  async function callAs(
    host: string,
    method: string,
    certificates = lab.path(host, 'data', 'swarm', 'certificates'),
  ): Promise<{ code: string; message: string }> {
    // The caller may be a manager that was demoted, and then it does not know the leader.
    const leader = await lab.leader(host === 'm1' ? 'm2' : 'm1');
    const { address } = (await lab.status()).find((status) => status.host === leader) ?? {};
    const words = [certificates, `${address}:2377`, method];
    const { stdout, stderr } = await lab.exec(host, 'node', caller, ...words);
    assert.notEqual(stdout, '', stderr);
    return JSON.parse(stdout);
  }

  test('worker certificate: RPC for managers → permission_denied; for workers → allowed', async () => {
    const control = await callAs('w1', 'listServices');
    assert.equal(control.code, 'permission_denied', control.message);
    const unlockKey = await callAs('w1', 'getUnlockKey');
    assert.equal(unlockKey.code, 'permission_denied', unlockKey.message);
    const heartbeat = await callAs('w1', 'heartbeat');
    // Both come from the handler: the session id is wrong, or w1 has not registered again yet.
    assert.match(heartbeat.code, /^(invalid_argument|not_found)$/, heartbeat.message);
    const manager = await callAs('m2', 'listServices');
    assert.equal(manager.code, 'ok', manager.message);
  });

  test('secrets at rest → Raft log contains neither the root key nor a join token', async () => {
    const token = (await lab.mustDocker('m1', 'swarm', 'join-token', '-q', 'manager')).trim();
    const secret = token.split('-').at(-1) ?? '';
    const { stdout } = await lab.exec(
      'm1',
      'find',
      lab.path('m1', 'data', 'swarm', 'raft'),
      '-type',
      'f',
    );
    const files = stdout.split('\n').filter((name) => name !== '');
    assert.ok(files.length > 0);
    for (const file of files) {
      const content = readFileSync(file);
      assert.equal(content.includes(secret), false, file);
      assert.equal(content.includes('PRIVATE KEY'), false, file);
    }
  });

  test('root rotation with failures → all nodes renew, tasks run on, old root refused', async () => {
    const options = ['--replicas', '4', '--name', 's'];
    await lab.mustDocker('m1', 'service', 'create', ...options, 'busybox', 'sleep', '100000');
    await lab.awaitRunning('m1', 's', 4);
    const leader = await lab.leader('m1');
    /** Tasks of the nodes whose daemons run all the time. */
    const undisturbed = async (): Promise<readonly string[]> => {
      const ids = new Map((await lab.nodes('m1')).map((n) => [n.Description.Hostname, n.ID]));
      const disturbed = [ids.get('w1'), ids.get(leader)];
      return (await lab.tasks('m1', 's'))
        .filter(({ NodeID, Status }) => Status.State === 'running' && !disturbed.includes(NodeID))
        .map(({ ID }) => ID);
    };
    const before = await undisturbed();
    const copy = lab.path('w1', 'former-certificates');
    cpSync(lab.path('w1', 'data', 'swarm', 'certificates'), copy, { recursive: true });
    const formerToken = await lab.mustDocker('m1', 'swarm', 'join-token', '-q', 'worker');
    const formerRoot = await lab.mustDocker('m1', 'swarm', 'ca');
    await lab.lab('stop', 'w1');
    await lab.mustDocker('m1', 'swarm', 'ca', '--rotate', '--detach');
    await lab.lab('kill', leader);
    await lab.lab('start', 'w1');
    await lab.lab('start', leader);
    await waitFor('every node has the new certificates', deadlineMs, async () => {
      const format = '{{.Status}} {{.TLSStatus}}';
      const { stdout } = await lab.docker('m1', 'node', 'ls', '--format', format);
      const isOver = (await lab.docker('m1', 'swarm', 'ca')).stdout !== formerRoot;
      return isOver && /^(Ready Ready\n){4}$/.test(stdout);
    });
    assert.notEqual(await lab.mustDocker('m1', 'swarm', 'join-token', '-q', 'worker'), formerToken);
    const after = new Set(await undisturbed());
    assert.deepEqual(
      before.filter((id) => !after.has(id)),
      [],
    );
    const refusal = await callAs('w1', 'heartbeat', copy);
    assert.match(refusal.message, /root/);
    assert.notEqual(refusal.code, 'invalid_argument');
    await lab.mustDocker('m1', 'service', 'rm', 's');
  });

  test(
    'leader: disk full → steps down with an error, no acknowledged write lost',
    long,
    async () => {
      const leader = await lab.leader('m1');
      toDemote = leader;
      const other = leader === 'm1' ? 'm2' : 'm1';
      const raft = lab.path(leader, 'data', 'swarm', 'raft');
      await lab.lab('stop', leader);
      // Move the Raft folder to a small file system that is almost full.
      const move = `cp -a ${raft} ${raft}.copy && mount -t tmpfs -o size=80m none ${raft} && cp -a ${raft}.copy/. ${raft}/`;
      assert.equal((await lab.exec(leader, 'sh', '-c', move)).code, 0);
      await lab.lab('start', leader);
      await waitFor(`${leader} is back`, deadlineMs, async () => {
        const nodes = await lab.nodes(other);
        return nodes.every((node) => node.Status.State === 'ready');
      });
      await lab.exec(leader, 'sh', '-c', `dd if=/dev/zero of=${raft}/ballast bs=1M; true`);
      const accepted: string[] = [];
      const write = async (name: string): Promise<void> => {
        const body = {
          Name: name,
          Labels: { filler: 'x'.repeat(100_000) },
          TaskTemplate: { ContainerSpec: { Image: 'whoami:1' } },
          Mode: { Replicated: { Replicas: 0 } },
        };
        const { status } = await lab.http(other, 'POST', '/services/create', body);
        if (status === 201) accepted.push(name);
      };
      await waitFor(`${leader} says that its disk is full`, deadlineMs, async () => {
        await write(`filler-${accepted.length}-${performance.now().toFixed(0)}`);
        const { Swarm } = await lab.get<{ Swarm: { Error: string } }>(leader, '/info');
        return /disk|space|ENOSPC/i.test(Swarm.Error);
      });
      assert.equal((await lab.http(leader, 'GET', '/_ping')).status, 200);
      await write('after-the-failure');
      assert.equal(accepted.at(-1), 'after-the-failure');
      const services = await lab.get<readonly { Spec: { Name: string } }[]>(other, '/services');
      const names = new Set(services.map((service) => service.Spec.Name));
      assert.deepEqual(
        accepted.filter((name) => !names.has(name)),
        [],
      );
      await lab.exec(leader, 'rm', `${raft}/ballast`);
      await waitFor(`${leader} takes part again`, deadlineMs, async () => {
        const nodes = await lab.nodes(other);
        const own = nodes.find((node) => node.Description.Hostname === leader);
        return own?.ManagerStatus?.Reachability === 'reachable' && own.Status.State === 'ready';
      });
    },
  );

  test('manager: demoted → its old certificate is refused for RPCs of managers', async () => {
    const former = toDemote;
    const copy = lab.path(former, 'former-certificates');
    cpSync(lab.path(former, 'data', 'swarm', 'certificates'), copy, { recursive: true });
    // This manager has only just returned, so the leader may still change.
    await waitFor(`the certificate of ${former} is accepted`, deadlineMs, async () => {
      return (await callAs(former, 'getUnlockKey', copy)).code === 'ok';
    });
    const other = former === 'm1' ? 'm2' : 'm1';
    await lab.mustDocker(other, 'node', 'demote', former);
    await waitFor(`${former} is a worker`, deadlineMs, async () => {
      const { Swarm } = await lab.get<{ Swarm: { ControlAvailable: boolean } }>(former, '/info');
      return !Swarm.ControlAvailable;
    });
    for (const method of ['getUnlockKey', 'listServices']) {
      const refusal = await callAs(former, method, copy);
      assert.equal(refusal.code, 'permission_denied', refusal.message);
      assert.match(refusal.message, /is for a manager, and node \w+ is a worker/);
    }
  });
}
