import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Annotations,
  ContainerSpec,
  Driver,
  Mount,
  MountType,
  MountVolumeOptions,
  ServiceSpec,
  TaskSpec,
} from '#proto/gen/swarm';
import { validateServiceSpec } from '../checks/service.ts';
import { serviceWarnings } from '../checks/warnings.ts';
import type { Labels } from '../settings/table.ts';
import { refuseUnknownLabels } from '../settings/validate.ts';
import { makesSameContainer } from '../updates/container-identity.ts';
import { backupPolicyOf } from './policy.ts';

function mount(settings: Labels, init: Partial<Mount> = {}, driver?: Partial<Driver>): Mount {
  const entries = Object.entries(settings).map(([key, value]) => [`shoal.backup.${key}`, value]);
  const labels = Object.fromEntries(entries);
  const volumeOptions = MountVolumeOptions.create({
    labels,
    driverConfig: driver && Driver.create(driver),
  });
  return Mount.create({
    type: MountType.VOLUME,
    source: 'db',
    target: '/d',
    volumeOptions,
    ...init,
  });
}

function taskSpec(...mounts: Mount[]): TaskSpec {
  return TaskSpec.create({ container: ContainerSpec.create({ image: 'a', mounts }) });
}

function service(...mounts: Mount[]): ServiceSpec {
  return ServiceSpec.create({
    annotations: Annotations.create({ name: 'a' }),
    task: taskSpec(...mounts),
  });
}

const daily = { schedule: '@daily' };

test('backup settings: none, few or all → no policy, the defaults, the values', () => {
  assert.equal(backupPolicyOf(mount({})), undefined);
  const { keep, quiesce } = backupPolicyOf(mount(daily)) ?? {};
  assert.deepEqual([keep, quiesce], [{ last: 3, daily: 7, weekly: 4, monthly: 6 }, 'pause']);
  const policy = backupPolicyOf(mount({ keep: 'last=2 yearly=1,\r\n', before: 'a\r\nb' }));
  assert.deepEqual([policy?.keep, policy?.before], [{ last: 2, yearly: 1 }, 'a\nb']);
});

test('backup settings: invalid → refused with the volume and the label, unless stored', () => {
  for (const [mounts, error] of [
    [
      [mount({ schedule: 'daily' })],
      /^cannot back up volume db: "daily" is not a cron .*Mounts\[0\]\.VolumeOptions\.Labels\.shoal\.backup\.schedule\)$/,
    ],
    [[mount({ ...daily, timezone: 'Mars' })], /is not a time zone.*backup\.timezone\)/],
    [[mount({ timezone: 'UTC' })], /no effect without the label shoal\.backup\.schedule/],
    [[mount({ shedule: '@daily' })], /did you mean shoal\.backup\.schedule/],
    [[mount({ keep: '' })], /"" is not a rule/],
    [[mount({ keep: 'daily=0' })], /out of range/],
    [[mount({ keep: 'daily=1,daily=2' })], /given twice/],
    [[mount({ quiesce: 'freeze' })], /is not pause, stop or none/],
    [[mount({ before: ' ' })], /a command has 1 to/],
    [[mount({ target: 's3:host' })], /is not the name of a backup target/],
    [[mount(daily, { source: '' })], /the volume at \/d: each task gets a new volume/],
    [[mount(daily, { source: 'd{{.Task.ID}}' })], /each task gets a new volume/],
    [[mount(daily, {}, { name: 'rclone' })], /has the driver rclone/],
    [[mount(daily, {}, { options: { type: 'nfs', device: ':/a' } })], /has the type nfs/],
    [[mount(daily), mount({ keep: 'all' }, { target: '/e' })], /have different settings/],
  ] as const) {
    const spec = service(...mounts);
    assert.throws(() => validateServiceSpec(spec), { code: 'invalid_argument', message: error });
    validateServiceSpec(spec, spec);
  }
  assert.equal(backupPolicyOf(mount({ keep: 'some' })), undefined);
});

test('backup settings: where they have no effect → the user is told', () => {
  assert.match(serviceWarnings(service(mount({ target: 'far' }))).join(), /no label .*schedule/);
  assert.deepEqual(serviceWarnings(service(mount(daily))), []);
  for (const object of ['volume', 'service'] as const) {
    const check = (): void => refuseUnknownLabels(object, { 'shoal.backup.schedule': '@daily' });
    assert.throws(check, /belongs on a service's mount/);
  }
});

test('backup settings: added or changed → the same container, unlike with other labels', () => {
  const plain = taskSpec(mount({}, { volumeOptions: undefined }));
  assert.ok(makesSameContainer(plain, taskSpec(mount(daily))));
  const volumeOptions = MountVolumeOptions.create({ labels: { team: 'a' } });
  assert.ok(!makesSameContainer(plain, taskSpec(mount({}, { volumeOptions }))));
});
