import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findingsOf } from './report.ts';
import { healthyMachine, idleInfo } from './testing/machine.ts';
import type { Facts } from './types.ts';

const healthy: Facts = {
  machine: healthyMachine,
  info: idleInfo,
  settings: undefined,
  peers: [],
  registries: [],
};

function fixes(change: Partial<Facts>): (string | undefined)[] {
  return findingsOf({ ...healthy, ...change }).map(({ Remedy }) => Remedy);
}

test('doctor: programs are missing on a machine with dnf → its commands and package names', () => {
  const machine: Facts['machine'] = {
    ...healthyMachine,
    packageManager: 'dnf',
    missingPrograms: ['ip', 'mount', 'nsenter'],
    missingCopyPrograms: ['rsync'],
    isTimeSynchronized: false,
    edge: { ...healthyMachine.edge, hasHaproxy: false },
  };
  assert.deepEqual(fixes({ machine }), [
    'dnf install iproute util-linux',
    'dnf install chrony && timedatectl set-ntp true',
    'dnf install haproxy',
    'dnf install rsync',
  ]);
});

test("doctor: other managers lack a program → advice for their systems, not this machine's", () => {
  const lack = { Hostname: 'm2', Programs: ['git'], Silent: false };
  const followed = { Stacks: [], Lacks: [{ ...lack, PackageManager: 'apk' }, lack] };
  assert.deepEqual(fixes({ followed }), [
    'apk add git',
    "install git with the system's package manager",
  ]);
});
