/**
 * Managers of the last release and of this checkout form one swarm, once under a leader of each. They
 * are killed, promoted and demoted while a client writes through all of them.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { isError } from '../../support/daemon-logs.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../../upgrade/lab.ts';
import { type Build, release, skip } from '../mixed-lab.ts';
import { MixedManagersLab } from '../mixed-managers.ts';

/** A few dozen configs of this size lead to a snapshot, and push the first entries out of the log. */
const largeBytes = 512 * 1024;

/** Returns the workload once a web server runs on each host. */
async function deploy(lab: MixedManagersLab): Promise<string[]> {
  // With the default heartbeat, a busy machine could make a node look down.
  await lab.mustDocker('m1', 'swarm', 'update', '--dispatcher-heartbeat', '20s');
  const flags =
    '-d --no-resolve-image --name web --mode global -p mode=host,published=8080,target=80';
  const command = ['busybox', 'sh', '-c', 'hostname >/index.html; exec httpd -f -h /'];
  await lab.mustDocker('m1', 'service', 'create', ...flags.split(' '), ...command);
  await lab.awaitRunning('m1', 'web', lab.hosts.length);
  return waitFor('the web servers', deadlineMs, () => lab.workload());
}

function story(own: Build, other: Build): void {
  const lab = new MixedManagersLab(3, 1);
  const writing = new AbortController();
  let client: Promise<void>;
  let workload: string[];

  before(async () => {
    await lab.startAs(own);
    workload = await deploy(lab);
    client = lab.runClient(writing.signal);
  });
  after(() => {
    writing.abort();
    return lab.down();
  });

  test('a follower restarts as the other version → it serves writes and reads', async () => {
    await lab.restart('m2', other);
    await lab.leaderOf(own);
  });

  test('the leader is killed → one manager of each version elects the next, and it returns', async () => {
    const leader = await lab.leaderOf(own);
    await lab.lab('kill', leader);
    await lab.settle([...lab.managers].filter((host) => host !== leader));
    await lab.restart(leader, own);
    await lab.settle();
  });

  test('a worker of the other version is promoted → it joins by snapshot', async () => {
    await lab.restart('w1', other);
    const leader = await lab.leaderOf(own);
    await waitFor('a snapshot on each manager', deadlineMs, async () => {
      await lab.write(leader, largeBytes);
      return [...lab.managers].every((host) => lab.logLines(host, 'raft snapshot made').length > 0);
    });
    await lab.promote('w1', await lab.leaderOf(own));
  });

  test('a follower of the other version is demoted → it becomes a worker', async () => {
    await lab.demote('m2', await lab.leaderOf(own));
  });

  test('the leader is demoted → the other version takes over, and sends it a snapshot when it returns', async () => {
    const leader = await lab.leaderOf(own);
    // This follower opens a snapshot of its former version. Then only the leader has that version.
    await lab.restart(leader === 'm1' ? 'm3' : 'm1', other);
    assert.equal(await lab.settle(), leader);
    await lab.promote(leader, await lab.demote(leader, leader));
  });

  test('in the end → no container has restarted, and each manager has each acknowledged config', async (t) => {
    writing.abort();
    await client;
    t.diagnostic(`${lab.acknowledged.size} configs were acknowledged`);
    assert.deepEqual(lab.staleReads, []);
    assert.deepEqual(await lab.workload(), workload);
    const errors = lab.hosts.flatMap((host) => lab.logLines(host).filter(isError));
    assert.deepEqual(errors, []);
    for (const host of lab.managers) assert.deepEqual(await lab.missingOn(host), [], host);
  });
}

describe(`${release} leads managers of this checkout`, { skip }, () =>
  story('release', 'checkout'),
);
describe(`this checkout leads managers of ${release}`, { skip }, () =>
  story('checkout', 'release'),
);
