import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RoleProof, type Rules, refusalOf, type Standing } from './authorize.ts';
import type { Caller } from './caller.ts';
import type { Role } from './service.ts';

const standings: Readonly<Record<string, Standing>> = {
  removed: 'removed',
  demoted: 'worker',
  promoted: 'manager',
};
const rules: Rules = { organization: 'cluster1', standingOf: (nodeId) => standings[nodeId] };
const nowMs = Date.UTC(2026, 5, 1);

function node(role: Role, changes: { nodeId?: string; organization?: string } = {}): Caller {
  return {
    kind: 'verified',
    peer: { role, nodeId: 'n1', organization: 'cluster1', address: '10.0.0.1', ...changes },
    notBeforeMs: nowMs - 1_000,
    notAfterMs: nowMs + 1_000,
  };
}

const anonymous: Caller = {
  kind: 'anonymous',
  peer: { role: 'anonymous', nodeId: '', organization: '', address: '10.0.0.1' },
};

function verdict(
  caller: Caller,
  roles: readonly Role[],
  at = nowMs,
  proof: RoleProof = 'state',
): string {
  return refusalOf(caller, { path: '/p.S/M', roles, proof }, rules, at)?.code ?? 'allowed';
}

test('roles: every caller, every set of roles → only listed roles are allowed', () => {
  const sets: readonly (readonly Role[])[] = [
    [],
    ['worker'],
    ['manager'],
    ['worker', 'manager'],
    ['anonymous'],
  ];
  const table = sets.map((roles) => [
    verdict(anonymous, roles),
    verdict(node('worker'), roles),
    verdict(node('manager'), roles),
  ]);
  assert.deepEqual(table, [
    ['unauthenticated', 'permission_denied', 'permission_denied'],
    ['unauthenticated', 'allowed', 'permission_denied'],
    ['unauthenticated', 'permission_denied', 'allowed'],
    ['unauthenticated', 'allowed', 'allowed'],
    ['allowed', 'allowed', 'allowed'],
  ]);
});

test('organization: a node of another cluster → refused, even by anonymous methods', () => {
  const stranger = node('manager', { organization: 'cluster2' });
  assert.equal(verdict(stranger, ['manager']), 'permission_denied');
  assert.equal(verdict(stranger, ['anonymous']), 'permission_denied');
});

test('removed node → refused although its certificate is valid', () => {
  const removed = node('worker', { nodeId: 'removed' });
  assert.equal(verdict(removed, ['worker']), 'permission_denied');
  assert.equal(verdict(removed, ['anonymous']), 'permission_denied');
});

test('role: certificate and cluster state differ → the method must allow both roles', () => {
  const demoted = node('manager', { nodeId: 'demoted' });
  const promoted = node('worker', { nodeId: 'promoted' });
  const table = [demoted, promoted].map((caller) => [
    verdict(caller, ['manager']),
    verdict(caller, ['worker', 'manager']),
    verdict(caller, ['anonymous']),
    verdict(caller, ['manager'], nowMs, 'certificate'),
  ]);
  assert.deepEqual(table, [
    ['permission_denied', 'allowed', 'allowed', 'allowed'],
    ['permission_denied', 'allowed', 'allowed', 'permission_denied'],
  ]);
  const removed = node('manager', { nodeId: 'removed' });
  assert.equal(verdict(removed, ['manager'], nowMs, 'certificate'), 'permission_denied');
});

test('validity period: before, during, after → checked at the time of the call', () => {
  const caller = node('worker');
  assert.equal(verdict(caller, ['worker'], nowMs + 1_000), 'allowed');
  assert.equal(verdict(caller, ['worker'], nowMs + 1_001), 'unauthenticated');
  assert.equal(verdict(caller, ['worker'], nowMs - 1_001), 'unauthenticated');
  assert.match(
    refusalOf(caller, { path: '/p.S/M', roles: ['worker'], proof: 'state' }, rules, nowMs + 5_000)
      ?.message ?? '',
    /certificate of node n1 expired on 2026-06-01T00:00:01/,
  );
});

test('invalid certificate → refused with the reason, even by anonymous methods', () => {
  const refusal = refusalOf(
    { kind: 'refused', reason: 'certificate is bad', details: { root: 'foreign' } },
    { path: '/p.S/M', roles: ['anonymous'], proof: 'state' },
    rules,
    nowMs,
  );
  assert.equal(refusal?.code, 'unauthenticated');
  assert.equal(refusal?.message, 'certificate is bad');
  assert.deepEqual(refusal?.details, { root: 'foreign' });
});

test('authorize: a certificate that is not valid yet → may call the methods that renew it', () => {
  assert.equal(verdict(node('worker'), ['anonymous'], nowMs - 1_001), 'allowed');
});
