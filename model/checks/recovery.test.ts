import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Annotations,
  ContainerSpec,
  Mount,
  MountType,
  MountVolumeOptions,
  ServiceSpec,
  TaskSpec,
} from '#proto/gen/swarm';
import type { Labels } from '../settings/table.ts';
import { validateServiceSpec } from './service.ts';

const wish = { 'shoal.volumes.away': 'recover', 'shoal.volumes.loss-max': '1h' };

function volume(schedule = '*/30 * * * *', source = 'db'): Mount {
  const labels = schedule === '' ? {} : { 'shoal.backup.schedule': schedule };
  const volumeOptions = MountVolumeOptions.create({ labels });
  return Mount.create({ type: MountType.VOLUME, source, target: '/data', volumeOptions });
}

function specOf(mounts: Mount[], labels: Labels = wish, inner: Labels = {}): ServiceSpec {
  const container = ContainerSpec.create({ image: 'app', mounts, labels: inner });
  return ServiceSpec.create({
    annotations: Annotations.create({ name: 'app', labels }),
    task: TaskSpec.create({ container }),
  });
}

test('shoal.volumes.away=recover: data that could not be recovered in time → refused, also in an update', () => {
  const good = specOf([volume()]);
  validateServiceSpec(good);
  validateServiceSpec(specOf([volume()], {}, wish));
  const folder = Mount.create({ type: MountType.BIND, source: '/srv/files', target: '/files' });
  const cases: readonly (readonly [ServiceSpec, RegExp])[] = [
    [specOf([volume()], { 'shoal.volumes.away': 'recover' }), /set shoal.volumes.loss-max to/],
    [specOf([volume()], { 'shoal.volumes.loss-max': '1h' }), /no effect without/],
    [specOf([volume()], { ...wish, 'shoal.volumes.recover-after': '1m' }), /from 2m/],
    [specOf([]), /no named local volume/],
    [specOf([volume('')]), /volume db needs the label shoal.backup.schedule/],
    [specOf([volume('')], {}, wish), /needs the label .*ContainerSpec\.Labels/],
    [specOf([volume('@hourly')]), /up to 1h\S* apart/],
    [specOf([volume('* * * * 1-5')]), /up to 48h1m\S* apart/],
    [specOf([volume(undefined, 'db-{{.Node.ID}}')]), /cannot change its node/],
    [specOf([volume(), folder]), /folder \/srv\/files has no backups/],
    [{ ...good, global: {} }, /a global service/],
  ];
  for (const [spec, reason] of cases) assert.throws(() => validateServiceSpec(spec, good), reason);
});
