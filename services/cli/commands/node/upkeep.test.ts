import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const node = {
  ID: 'id1',
  Spec: { Availability: 'active' },
  Description: { Hostname: 'm1', Engine: { EngineVersion: '0.4.0' } },
  Status: { State: 'ready', Addr: '192.0.2.1' },
  ManagerStatus: { Leader: true, Reachability: 'reachable' },
};
const engine = { ID: 'id2', Description: { Hostname: 'd1', Engine: { EngineVersion: '26.1.5' } } };
const answers = {
  'GET /nodes': { body: [node, { ...engine, Spec: {} }] },
  'GET /services': { body: [] },
  'GET /tasks': { body: [] },
  'GET /swarm': { body: { Spec: { EncryptionConfig: { AutoLockManagers: true } } } },
  'GET /swarm/unlockkey': { body: { UnlockKey: 'KEY' } },
};
const facts =
  'Welcome\nboot: b1\narchitecture: amd64\npackage: installed 0.4.0\ndaemon: active id1\n';

async function reboot(
  flags: string,
  { input = '', output = facts, code = 0 } = {},
): Promise<Outcome & { readonly logins: readonly string[] }> {
  const logins: string[] = [];
  const outcome = await shoal(`node reboot ${flags}`.split(' '), {
    answers,
    input,
    runWith: async (_program, args, _input, onOutput) => {
      assert.match(args.at(-1) ?? '', /^sh -c '[^']*'$/);
      logins.push(args.slice(0, -1).join(' '));
      onOutput?.(output);
      return code;
    },
  });
  assert.deepEqual(
    outcome.seen.filter(({ request }) => !request.startsWith('GET')),
    [],
  );
  return { ...outcome, logins };
}

test('node reboot --dry-run → one login, the plan and its warnings', async () => {
  const run = await reboot('--all --dry-run --ssh-user admin --ssh-option Port=2222');
  assert.equal(run.code, 0, run.err);
  assert.match(run.logins.join('\n'), /^-o Port=2222 .* -- admin@192\.0\.2\.1$/);
  assert.match(run.out, /^NODE +ROLE +PLAN\nm1 +leader +drain and reboot\n$/);
  assert.match(run.err, /d1 is left out.*With one manager/s);
});

test('node reboot: no consent, or a wrong unlock key → nothing changes', async () => {
  assert.match((await reboot('--all', { input: 'n\n' })).err, /nothing was changed.*add --yes/);
  assert.match((await reboot('--all -y', { input: 'other\n' })).err, /not the unlock key/);
});

test('node reboot: sudo fails, or the address leads elsewhere → nothing changes', async () => {
  const sudo = await reboot('--all', { output: 'sudo: a password is required\n', code: 1 });
  assert.match(sudo.err, /node m1: "ssh 192.0.2.1" has failed: sudo: a password is required/);
  const other = await reboot('--all --ssh-by-name', { output: facts.replace('id1', 'id9') });
  assert.match(other.err, /node m1: ssh leads to a machine that is node id9/);
  assert.match(other.logins[0] ?? '', /-- m1$/);
});

test('node upgrade without a file → the version that apt offers, if a repository has it', async () => {
  const upgrade = (record: string): Promise<Outcome> =>
    shoal(['node', 'upgrade', '--all', '--dry-run'], {
      answers,
      runWith: async (_program, args, _input, onOutput) => {
        onOutput?.(args.at(-1)?.includes('apt-get update') === true ? record : facts);
        return 0;
      },
    });
  const offered = await upgrade('Package: shoal\nVersion: 0.5.0\nFilename: shoal.deb\n');
  assert.match(offered.out, /^m1 +leader +upgrade from 0\.4\.0 to 0\.5\.0$/m);
  const installed = await upgrade('Package: shoal\nVersion: 0.4.0\n');
  assert.match(installed.err, /node m1 .*add the repository of Shoal, or give a file/);
});

test('node reboot: no node requires it; no nodes are named → says so', async () => {
  assert.equal((await reboot('--all --if-required')).out, 'No node needs a reboot\n');
  assert.match((await reboot('--yes')).err, /either the names of nodes or --all/);
});
