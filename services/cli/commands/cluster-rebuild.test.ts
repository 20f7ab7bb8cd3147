import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../testing/shoal.ts';

const plan = {
  Phase: 'restoring',
  Rehearsal: false,
  URL: '/mnt',
  State: { ID: '1a2b3c4d5e', Time: '2025-12-31T22:00:00Z' },
  StartedAt: '2026-01-01T00:00:00Z',
  Nodes: [{ ID: 'old', Hostname: 'm1', Role: 'manager', Labels: { zone: 'a' }, Machine: 'self' }],
  Images: [],
  Volumes: [{ Name: 'cache', NodeID: 'old', Outcome: 'lost', Reason: 'it has no backup' }],
  Operations: [],
  Loads: [],
  NextSteps: ['Point the DNS records.'],
};

/** `found` is the rebuild of the swarm that the node is in; null if that has none. */
function restore(flags: string, found?: object | null, more: object = {}) {
  const Swarm = { NodeID: found === undefined ? '' : 'n1', ControlAvailable: true };
  const answers = {
    'GET /info': { body: { Swarm } },
    'POST /shoal/v1/cluster/restore': { body: { NodeID: '', Plan: plan, Warnings: [] } },
    'GET /shoal/v1/cluster/rebuild': found
      ? { body: found }
      : { status: 404, body: { message: 'no' } },
    ...more,
  };
  const line = `cluster restore --from-target /mnt --password-file - ${flags}`;
  return shoal(line.split(' '), { answers, input: Buffer.from('secret') });
}

test('rebuild --dry-run: → prints the plan and what is left for the user', async () => {
  const { out, err } = await restore('--dry-run --allow-empty');
  assert.match(out, /^ {2}m1 \(manager, zone=a\): replaced by self$/m);
  assert.match(out, /^ {2}cache of m1: STARTS EMPTY, because it has no backup$/m);
  assert.match(err, /must not run any more.*\nAfterwards:\n {2}1. Point the DNS records.\n$/);
});

test('rebuild --dry-run: → it exits as the real run would', async () => {
  const withPlan = (change: object) => ({
    'POST /shoal/v1/cluster/restore': {
      body: { NodeID: '', Plan: { ...plan, ...change }, Warnings: [] },
    },
  });
  const volume = (Outcome: string) => [{ Name: 'conf', NodeID: 'old', Outcome }];
  const cases = [
    ['', {}, 1, /the real run would stop/],
    [' --yes', {}, 0, /STARTS EMPTY/],
    ['', { Volumes: volume('carried') }, 0, /conf of m1: gets the project's files/],
    [' --yes', { Volumes: volume('left'), Awaited: ['conf'] }, 1, /would wait for volume conf/],
  ] as const;
  for (const [flags, change, exitCode, text] of cases) {
    const { code, out, err } = await restore(`--dry-run${flags}`, undefined, withPlan(change));
    assert.equal(code, exitCode, err);
    assert.match(out + err, text);
  }
});

test('rebuild: repeated while the daemon starts → it waits, and finds the rebuild', async () => {
  const info = (LocalNodeState: string) => ({
    body: {
      Swarm: { NodeID: 'n1', LocalNodeState, ControlAvailable: LocalNodeState === 'active' },
    },
  });
  const more = { 'GET /info': [info('pending'), info('pending'), info('active')] };
  const { code, out } = await restore('--dry-run --yes', plan, more);
  assert.deepEqual([code, /^This swarm was restored at/.test(out)], [0, true]);
});

test('rebuild: a volume would start empty, and nobody agrees → no second request', async () => {
  const { err, seen } = await restore('--replace m1=self');
  assert.match(err, /without their data.*add --yes/s);
  assert.equal(seen.filter(({ request }) => request.startsWith('POST')).length, 1);
});

const backup = { ID: 'b1', Hostname: 'm1', Time: plan.State.Time };
const PassedOver = [{ ...backup, ID: 'b2', Flaw: 'it is damaged' }];
const withGap = [{ Name: 'db', NodeID: 'old', Outcome: 'due', Backup: backup, PassedOver }];
const gap = /backup b2 of db .* is NOT USED, because it is damaged/;

function restoreWithGap(flags: string) {
  const Plan = { ...plan, Rehearsal: flags.includes('--rehearse'), Volumes: withGap };
  const body = { NodeID: '', BackupID: 's1', Plan, Warnings: [] };
  return restore(flags, undefined, { 'POST /shoal/v1/cluster/restore': { body } });
}

test('rebuild: the newest backup is damaged → the plan names it, and only --yes goes on', async () => {
  for (const [flags, consents] of [
    ['--dry-run', [undefined]],
    ['--replace m1=self --allow-empty', [undefined]],
    ['--replace m1=self --yes', [undefined, true]],
  ] as const) {
    const { out, err, seen } = await restoreWithGap(flags);
    assert.match(out, gap);
    assert.match(err, /newest intact backups, repeat the command with --yes/);
    const posts = seen.filter(({ request }) => request.startsWith('POST'));
    assert.deepEqual(
      posts.map(({ body }) => (body as { AllowOlder?: boolean }).AllowOlder),
      consents,
    );
  }
});

test('rehearsal: the newest backup is damaged → it fails, also as a dry run', async () => {
  const dry = await restoreWithGap('--rehearse --dry-run');
  const body = { ...plan, Phase: 'starting', Rehearsal: true, Volumes: withGap };
  const whole = await restore('--rehearse', body, {
    'POST /shoal/v1/cluster/rebuild': { body },
    'GET /services': { body: [] },
    'GET /tasks': { body: [] },
  });
  for (const { code, err } of [dry, whole]) {
    assert.equal(code, 1);
    assert.match(err, gap);
  }
});

test('rebuild: the node is in another swarm or restore → refused, and nothing is sent', async () => {
  const rehearsal = { ...plan, Rehearsal: true };
  const cases = [
    ['--rehearse', null, /already part of a swarm/],
    ['--rehearse', { ...plan, Phase: 'finished' }, /already part of a swarm/],
    ['--rehearse', plan, /has begun another restore/],
    ['--rehearse', { ...rehearsal, Phase: 'finished' }, /has the rehearsal of/],
    ['--replace m1=self', rehearsal, /has the rehearsal of/],
    ['--replace m1=self --id ffff', plan, /has begun another restore/],
    ['--replace m1=self', { ...plan, URL: '/other' }, /another restore, from \/other/],
  ] as const;
  for (const [flags, found, message] of cases) {
    const { err, seen } = await restore(flags, found);
    assert.match(err, message);
    assert.ok(seen.every(({ request }) => !request.startsWith('POST')));
  }
});

test('rebuild: flags that make no sense → refused', async () => {
  const cases = {
    '--replace m1': /write NODE=ssh:/,
    '--replace m1=root@host': /write NODE=ssh:/,
    '--replace m1=a --replace m1=b': /names node m1 twice/,
    '--allow-empty': /need --replace or --rehearse/,
    '--rehearse --package shoal.zip': /neither a .deb/,
  };
  for (const [flags, message] of Object.entries(cases))
    assert.match((await restore(flags)).err, message);
});

test('rebuild: an earlier command has begun a load → its result counts, and it does not run again', async () => {
  const load = { Key: 'old/dump', Volume: 'dump', Task: 'db.1', Command: 'load', ExecID: 'e1' };
  const body = { ...plan, Phase: 'starting', Loads: [load] };
  const cases = [
    [{ body: { Running: false, ExitCode: 0 } }, 'plan loaded finish', /^Waiting for the load/],
    [{ body: { Running: false, ExitCode: 3 } }, 'plan load', /failed with exit code 3/],
    [{ body: { Running: false, ExitCode: 137 } }, 'plan load', /its result is not known/],
    [{ status: 404, body: { message: 'gone' } }, 'plan load', /its result is not known/],
  ] as const;
  for (const [exec, steps, message] of cases) {
    const more = {
      'POST /shoal/v1/cluster/rebuild': { body },
      'GET /services': { body: [] },
      'GET /tasks': { body: [] },
      'GET /exec/e1/json': exec,
    };
    const { err, seen } = await restore('--replace m1=self', body, more);
    const posts = seen.filter(({ request }) => request.startsWith('POST'));
    assert.equal(posts.map((one) => (one.body as { Step: string }).Step).join(' '), steps);
    assert.match(err, message);
  }
});

test('rebuild: a replica lacks its volume → the command names it without a wait, and fails', async () => {
  const Volumes = [{ Name: 'data', NodeID: 'old', Outcome: 'left', Services: ['db'] }];
  const body = { ...plan, Phase: 'starting', Rehearsal: true, Volumes };
  const task = { ServiceID: 's1', DesiredState: 'running', Status: { State: 'pending' } };
  const { out, err } = await restore('--rehearse', body, {
    'POST /shoal/v1/cluster/rebuild': { body },
    'GET /services': { body: [{ ID: 's1', Spec: { Name: 'db' } }] },
    'GET /tasks': { body: [task] },
  });
  assert.match(out, /Not all services run/);
  assert.match(err, /db waits for volume data, which is not restored/);
});
