import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseNftRuleset } from '#machine/network/firewall/parse-nft';
import { healthyMachine, idleInfo } from './doctor/testing/machine.ts';
import { ufwRules } from './doctor/testing/rulesets.ts';
import { shoal } from './testing/shoal.ts';

const answers = { 'GET /info': { body: idleInfo } };

test('doctor: a healthy machine → exit code 0; a problem → 1, also as JSON', async () => {
  const good = await shoal(['doctor'], { answers, machine: healthyMachine });
  assert.deepEqual([good.code, good.err], [0, '']);
  assert.match(good.out, /^Kernel: ok\n/);
  const machine = { ...healthyMachine, missingPrograms: ['runc'] as const };
  const bad = await shoal(['doctor', '--json'], { answers, machine });
  assert.equal(bad.code, 1);
  assert.equal((await shoal(['doctor', '--format', 'json'], { answers, machine })).out, bad.out);
  assert.deepEqual(JSON.parse(bad.out), {
    isHealthy: false,
    findings: [
      {
        topic: 'Kernel',
        level: 'problem',
        message: 'programs are missing: runc',
        fix: 'apt-get install runc',
      },
    ],
  });
});

test('doctor: not root → refused', async () => {
  const run = await shoal(['doctor'], { answers });
  assert.deepEqual([run.code, run.out], [1, '']);
  assert.match(run.err, /only root can/);
});

test('doctor: on a manager → checks the settings of the swarm', async () => {
  const Swarm = { ...idleInfo.Swarm, NodeID: 'n1', NodeAddr: '192.0.2.1', ControlAvailable: true };
  const run = await shoal(['doctor'], {
    machine: healthyMachine,
    answers: {
      'GET /info': { body: { ...idleInfo, Swarm } },
      'GET /swarm': { body: { Spec: { CAConfig: { NodeCertExpiry: 7_776_000e9 } } } },
      'GET /networks': {
        body: [
          { Name: 'ingress', Driver: 'overlay', Ingress: true },
          { Name: 'web', Driver: 'overlay', IPAM: {} },
          { Name: 'safe', Driver: 'overlay', IPAM: {}, Options: { encrypted: '' } },
        ],
      },
      'GET /nodes': { body: [{ ID: 'n1', Description: {}, ManagerStatus: {} }] },
    },
  });
  assert.equal(run.code, 0);
  assert.match(run.out, /7\.4: .* in the networks web\n/);
  assert.match(run.out, /7\.6: /);
});

const manager = { ...idleInfo, Swarm: { ...idleInfo.Swarm, NodeID: 'n1', ControlAvailable: true } };

function listed(Type: string, Name: string, Severity = 'critical'): object {
  const texts = { Cause: 'it fails', Remedy: 'Look', Command: `shoal look ${Name}` };
  return { ID: Name, Kind: 'any', Severity, Object: { Type, Name }, ...texts };
}

function withList(Problems: readonly object[], ...args: string[]): ReturnType<typeof shoal> {
  const body = { Problems, Advice: [listed('node', 'w1', 'advice')] };
  const answers = { 'GET /info': { body: manager }, 'GET /shoal/v1/status': { body } };
  return shoal(args, { machine: healthyMachine, answers: { ...answers, 'POST /swarm/join': {} } });
}

test("doctor: the leader's list → problems under their topics and exit code 1; advice → 0", async () => {
  const problems = [listed('service', 'web'), listed('route', 'a.test'), listed('volume', 'db')];
  const run = await withList(problems, 'doctor');
  assert.equal(run.code, 1);
  assert.match(run.out, /^Routes\n +PROBLEM +route a\.test: it fails\. Look\n +shoal look a/m);
  assert.match(run.out, /^Volumes and backups\n +PROBLEM +volume db: /m);
  assert.match(run.out, /^Swarm\n +PROBLEM +service web: .*\n.*\n +advice +node w1: /m);
  assert.equal((await withList([], 'doctor')).code, 0);
  const many = Array.from({ length: 12 }, (_, n) => listed('service', `s${n}`));
  assert.match((await withList(many, 'doctor')).out, /and 2 more\n +shoal status --all/);
  const joined = await withList(problems, 'swarm', 'join', '--token', 'T', '192.0.2.9:2377');
  assert.doesNotMatch(joined.err, /it fails/);
});

test('doctor: a worker, or a manager without the list → does not call the swarm sound', async () => {
  const report = async (ControlAvailable: boolean): Promise<string> => {
    const body = { ...manager, Swarm: { ...manager.Swarm, ControlAvailable } };
    const answers = { 'GET /info': { body } };
    return (await shoal(['doctor'], { machine: healthyMachine, answers })).out;
  };
  assert.match(await report(false), /^Swarm: ok \(only this node; /m);
  assert.match(await report(true), /advice +the problems of the swarm are unknown/);
});

test('swarm join: the machine has a problem → a warning with its command, and it joins', async () => {
  const Warnings = ['Without veth links (module veth), no container starts: no'];
  const ShoalWarnings = [{ Code: 'no-veth', Subject: '', Message: Warnings[0] }];
  const joined = { 'POST /swarm/join': {} };
  const join = (Name: string) =>
    shoal(['swarm', 'join', '--token', 'T', '192.0.2.9:2377'], {
      machine: healthyMachine,
      answers: { ...joined, 'GET /info': { body: { ...idleInfo, Name, Warnings, ShoalWarnings } } },
    });
  const run = await join(idleInfo.Name);
  assert.deepEqual([run.code, run.out], [0, 'This node joined a swarm as a worker.\n']);
  assert.equal(run.err, `warning: ${Warnings[0]}\n  modprobe -a veth\n`);
  assert.equal((await join('another-machine')).err, '');
});

test('swarm join: fails while the port of managers is closed → a warning for it, too', async () => {
  const firewallTables = parseNftRuleset(ufwRules.replace('tcp dport 2377', 'tcp dport 1'), 'up0');
  const refused = { status: 503, body: { message: 'no answer' } };
  const run = await shoal(['swarm', 'join', '--token', 'T', '192.0.2.9:2377'], {
    machine: { ...healthyMachine, firewallTables },
    answers: { ...answers, 'POST /swarm/join': refused },
  });
  assert.equal(run.code, 1);
  const fixes = run.err.split('\n').filter((line) => line.startsWith('  ufw'));
  assert.deepEqual(fixes, [
    '  ufw allow from NODE_ADDRESS to any port 4789 proto udp',
    '  ufw route allow in on up0 && ufw route allow out on up0',
    '  ufw allow from NODE_ADDRESS to any port 2377 proto tcp',
    '  ufw allow from NODE_ADDRESS to any port 51821 proto udp',
    '  ufw allow in on shoal-wg to any port 4790 proto udp',
  ]);
});
