/** A floating address on a LAN, with the real keepalived. The tests print how long clients waited. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { publishedPort } from './edge-lab.ts';
import { deadlineMs, FloatingLab, lanAddresses, site } from './floating-lab.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const lab = new FloatingLab();

async function whileAsking(t: TestContext, event: () => Promise<unknown>): Promise<void> {
  const silences = await lab.silencesMs(lanAddresses, event);
  t.diagnostic(`no answer by IPv4 and IPv6 for ${silences.join(' and ')} ms`);
}

async function fitHolder(): Promise<string> {
  await lab.allFit();
  return lab.settled();
}

function movedFrom(host: string): Promise<string> {
  return waitFor(`another holder than ${host}`, deadlineMs, async () => {
    const [holder, ...others] = await lab.hostsWith();
    return others.length === 0 && holder !== host && holder;
  });
}

async function isClean(host: string): Promise<boolean> {
  const traces = "pgrep -x keepalived; ip -o address | grep '[.:]250/'; ls -d /run/shoal/floating";
  return (await lab.exec(host, 'sh', '-c', traces)).stdout === '';
}

function setAddresses(...addresses: readonly string[]): Promise<string> {
  return lab.mustShoal('m1', 'swarm update --edge-address', addresses.join(','));
}

function normalWork(): void {
  test('no routes → published ports answer at both addresses, which the node does not use itself', async () => {
    await setAddresses(...lanAddresses);
    const holder = await lab.settled();
    for (const host of [lanAddresses[0], `[${lanAddresses[1]}]`]) {
      const curl = ['curl', '-fsm', '5', '--noproxy', '*', `http://${host}:${publishedPort}`];
      await waitFor(`an answer of ${host}`, deadlineMs, () => lab.mustExec('switch', ...curl));
    }
    const routes = 'ip route get 10.77.0.254; ip route get fd77::254';
    assert.doesNotMatch(await lab.mustExec(holder, 'sh', '-c', routes), /[.:]250 /);
    const { stdout } = await lab.shoal('m1', 'status');
    assert.match(stdout, /Address 10.77.0.250, fd77::250 is on m\d; m\d, m\d can take over/);
    await lab.mustShoal('m1', `service update --route-add ${site}:8080 web`);
  });

  test('the holder is about to leave → the address moves; restarted daemons move nothing', async (t) => {
    const first = await fitHolder();
    await whileAsking(t, async () => {
      await lab.mustShoal('m1', `node update --label-add shoal.edge.health=fail ${first}`);
      await movedFrom(first);
    });
    const holder = await lab.settled();
    const history = (): Promise<string> =>
      lab.inFolder(holder, 'cat keepalived.pid; grep -c "Entering BACKUP" keepalived.log');
    const earlier = await history();
    await lab.mustShoal('m1', `node update --label-rm shoal.edge.health ${first}`);
    await whileAsking(t, async () => {
      for (const host of lab.hosts) {
        await lab.lab(host === holder ? 'kill' : 'stop', host);
        await lab.lab('start', host);
        await lab.settled();
      }
    });
    assert.equal(await fitHolder(), holder);
    assert.equal(await history(), earlier);
  });
}

function lostMachines(): void {
  test('the holder loses power → another takes over, and the lost node is the only root', async (t) => {
    const holder = await fitHolder();
    await whileAsking(t, () => lab.lab('power-off', holder));
    const next = await movedFrom(holder);
    const problems = await waitFor('the problem', deadlineMs, async () => {
      const { Problems } = await lab.swarmStatus(next);
      return Problems.some(({ Kind }) => Kind === 'node-down') && Problems;
    });
    assert.deepEqual(
      problems.filter(({ Kind }) => Kind.startsWith('address-')),
      [],
    );
    await lab.lab('power-on', holder);
    assert.equal(await fitHolder(), next);
  });

  test('no daemon runs → a dead HAProxy and a power cut each move the address', async (t) => {
    const holder = await fitHolder();
    for (const host of lab.hosts) await lab.lab('kill', host);
    await whileAsking(t, () => lab.mustExec(holder, 'pkill', '-KILL', '-x', 'haproxy'));
    const second = await movedFrom(holder);
    await whileAsking(t, () => lab.lab('power-off', second));
    assert.notEqual(await movedFrom(second), holder);
    for (const host of lab.hosts) await lab.lab(host === second ? 'power-on' : 'start', host);
  });

  test('keepalived is killed → the daemon starts another, and one node has the address', async () => {
    const holder = await fitHolder();
    const pid = await lab.inFolder(holder, 'cat vrrp.pid; kill -KILL -$(cat keepalived.pid)');
    const isNew = async (): Promise<boolean> =>
      (await lab.inFolder(holder, 'cat vrrp.pid')) !== pid;
    await waitFor('another keepalived', deadlineMs, isNew);
    await lab.settled();
  });
}

function cutNetworks(): void {
  test('the holder is cut off → another takes over, and keeps the address afterwards', async (t) => {
    const holder = await fitHolder();
    await whileAsking(t, () => lab.lab('partition', holder));
    await waitFor('it knows that it is cut off', deadlineMs, () =>
      lab.inFolder(holder, 'grep " priority 240" keepalived.conf'),
    );
    await whileAsking(t, async () => {
      await lab.lab('heal');
      const healedMs = Date.now();
      await movedFrom(holder);
      t.diagnostic(`one holder after ${Date.now() - healedMs} ms`);
    });
  });

  test("firewalls drop VRRP → one holder is left, a problem names the protocol, and doctor's command mends it", async () => {
    const chain = 'chain in { type filter hook input priority 0; meta l4proto 112 drop; }';
    for (const host of lab.hosts)
      await lab.mustExec(host, 'nft', `table inet blocked { ${chain}; }`);
    await waitFor('the problem', deadlineMs, async () =>
      /IP protocol 112.* holder m\d does not reach m\d, m\d/.test(
        (await lab.shoal('m1', 'status')).stdout,
      ),
    );
    assert.equal((await lab.hostsWith()).length, 1);
    for (const host of lab.hosts) {
      const { stdout } = await lab.exec(
        host,
        'node',
        join(root, 'dist/services/cli/main.js'),
        'doctor',
      );
      await lab.mustExec(host, 'sh', '-c', /nft insert .* 112 accept/.exec(stdout)?.[0] ?? 'false');
    }
    await lab.settled();
    // The command admits only the IPv4 addresses in use, and a later test needs VRRP over IPv6.
    for (const host of lab.hosts) await lab.mustExec(host, 'nft', 'delete table inet blocked');
  });
}

/** The host's keepalived runs on, but must stay without the address for many of its timeouts. */
async function staysOut(host: string, address: string): Promise<void> {
  await waitFor(`${host} gives the address up`, deadlineMs, async () => {
    const holders = await lab.hostsWith(address);
    return holders.length === 1 && holders[0] !== host;
  });
  const claims = (): Promise<string> =>
    lab.inFolder(host, 'kill -0 $(cat vrrp.pid) && grep -c "Entering MASTER" keepalived.log');
  await sleep(5_000);
  const earlier = await claims();
  await sleep(15_000);
  assert.equal(await claims(), earlier);
  assert.ok(!(await lab.hostsWith(address)).includes(host));
}

function removals(): void {
  test('a holder is excluded while its daemon is stopped → it gives the address up for good', async () => {
    await setAddresses(...lanAddresses);
    const holder = await fitHolder();
    const manager = holder === 'm1' ? 'm2' : 'm1';
    const constrain = (constraint: string): Promise<unknown> =>
      waitFor('the update', deadlineMs, () =>
        lab.mustShoal(manager, 'swarm update --edge-constraint', constraint),
      );
    await lab.lab('stop', holder);
    await constrain(`node.hostname!=${holder}`);
    await staysOut(holder, lanAddresses[0]);
    await constrain('');
    await lab.lab('start', holder);
    await lab.settled();
  });

  test('the setting is removed → no address, process or file is left', async () => {
    await setAddresses();
    for (const host of lab.hosts)
      await waitFor(`${host} is clean`, deadlineMs, () => isClean(host));
  });

  test('IPv6 alone; a leave, a removal and a purge → each hands the address over and leaves nothing', async () => {
    await setAddresses(lanAddresses[1]);
    await lab.settled();
    await lab.mustShoal('m1', 'node demote m2 m3');
    await waitFor('m3 leaves', deadlineMs, () => lab.mustShoal('m3', 'swarm leave'));
    assert.ok(await isClean('m3'));
    await waitFor(
      'one manager',
      deadlineMs,
      async () => (await lab.swarmStatus()).Counts?.Managers === 1,
    );
    await lab.mustShoal('m1', 'node update --label-add shoal.edge.health=fail m1');
    await waitFor(
      'the move',
      deadlineMs,
      async () => `${await lab.hostsWith(lanAddresses[1])}` === 'm2',
    );
    await lab.lab('stop', 'm2');
    await lab.mustShoal('m1', 'node rm --force m2');
    await staysOut('m2', lanAddresses[1]);
    await lab.mustShoal('m1', 'node update --label-rm shoal.edge.health m1');
    // The rest of the script would act on the cgroups of the real machine.
    const script = readFileSync(join(root, 'infra/debian/postrm'), 'utf8');
    const release = /^release_addresses\(\) \{.*?^\}/ms.exec(script)?.[0];
    await lab.mustExec(
      'm2',
      'sh',
      '-ec',
      `RUN=/run/shoal KILL_SECONDS=60\n${release}\nrelease_addresses`,
    );
    await waitFor('m2 is clean', deadlineMs, () => isClean('m2'));
    await lab.silencesMs([lanAddresses[1]], () => lab.mustShoal('m1', 'node rm --force m3'));
  });

  test('a single node → it holds the addresses', async () => {
    await setAddresses(...lanAddresses);
    assert.equal(await lab.settled(), 'm1');
    assert.deepEqual(await lab.hostsWith(lanAddresses[1]), ['m1']);
  });
}

describe('a floating address on a LAN', long, () => {
  before(async () => {
    await lab.start();
    await lab.createApp('web', `--mode global --publish ${publishedPort}:8080`);
  });
  after(() => lab.down());

  describe('normal work', normalWork);
  describe('lost machines and programs', lostMachines);
  describe('cut networks', cutNetworks);
  describe('removals', removals);
});
