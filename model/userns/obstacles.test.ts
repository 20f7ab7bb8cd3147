import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ContainerSpec,
  Driver,
  FileTarget,
  Mount,
  MountType,
  MountVolumeOptions,
  SecretReference,
} from '#proto/gen/swarm';
import { serviceObstacle } from './obstacles.ts';

type Init = Partial<ContainerSpec>;

function bind(source: string, readonly: boolean): Init {
  return { mounts: [Mount.create({ type: MountType.BIND, source, target: '/a', readonly })] };
}

function volume(driver: Partial<Driver>): Init {
  const volumeOptions = MountVolumeOptions.create({ driverConfig: Driver.create(driver) });
  return { mounts: [Mount.create({ type: MountType.VOLUME, source: 'data', volumeOptions })] };
}

function secret(gid: string): Init {
  const file = FileTarget.create({ name: 'key', uid: '0', gid });
  return { secrets: [SecretReference.create({ file })] };
}

test('userns obstacles: settings that stay within the namespace → none', () => {
  const cases: readonly Init[] = [
    { user: 'web:65535', groups: ['audio'] },
    { capabilityAdd: ['NET_ADMIN', 'CAP_SYS_PTRACE'] },
    { sysctls: { 'net.ipv4.tcp_keepalive_time': '60' } },
    { labels: { 'shoal.privileged': 'false', 'shoal.runtime': 'crun' } },
    ...[bind('/srv', true), volume({ name: 'local' }), secret('65535')],
  ];
  for (const init of cases)
    assert.equal(serviceObstacle(ContainerSpec.create(init), false), undefined);
});

test('userns obstacles: a setting that cannot work → it is named', () => {
  const cases: readonly (readonly [Init, RegExp])[] = [
    [{ user: '1:65536' }, /65536 is above 65535/],
    [{ groups: ['70000'] }, /70000/],
    [{ capabilityAdd: ['SYS_NICE'] }, /capability SYS_NICE/],
    [{ capabilityAdd: ['ALL'] }, /capability ALL/],
    [{ sysctls: { 'net.core.somaxconn': '1' } }, /net.core.somaxconn/],
    [{ sysctls: { 'net.ipv4.vs.conntrack': '1' } }, /net.ipv4.vs.conntrack/],
    [{ labels: { 'shoal.privileged': 'true' } }, /shoal.privileged/],
    [{ labels: { 'shoal.devices': '/dev/fuse' } }, /shoal.devices/],
    [{ labels: { 'shoal.runtime': 'runsc' } }, /runtime runsc/],
    [bind('/srv', false), /\/srv is not read-only/],
    [bind('/run/app.sock', true), /socket \/run\/app.sock/],
    [volume({ name: 'plugin' }), /data has a driver/],
    [volume({ options: { type: 'nfs' } }), /data has a driver or options/],
    [secret('65536'), /its file key/],
  ];
  for (const [init, expected] of cases)
    assert.match(serviceObstacle(ContainerSpec.create(init), false) ?? '', expected);
  assert.match(serviceObstacle(ContainerSpec.create(), true) ?? '', /node's network/);
});
