import assert from 'node:assert/strict';
import { test } from 'node:test';
import { putRecord } from '#manager/state/places/records';
import { putTarget } from '#model/backups/targets';
import { BackupTarget, BackupTargetSpec, ReplicaVolumes, VolumePlace } from '#proto/gen/swarm';
import type { BackupStatusJson } from '#services/shared/api-types/backups';
import { workerId } from '../../testing/objects.ts';
import { Site, serviceOf } from '../testing/site.ts';

test("viewer of one stack: backup status → all volumes of the stack's services, and no others", async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  const { store } = site.api.backend;
  for (const [stack, names] of Object.entries({
    shop: ['shop_db', 'media'],
    blog: ['blog_db', 'media'],
  })) {
    const Mounts = [...names, `/srv/${stack}`].map((Source, at) => ({
      Type: Source.startsWith('/') ? 'bind' : 'volume',
      Source,
      Target: `/d${at}`,
    }));
    await site.post('/services/create', serviceOf(stack, 'files', { Mounts }));
    const places = names.map((name) =>
      VolumePlace.create({ name, nodeId: workerId, hostname: 'w1' }),
    );
    const record = ReplicaVolumes.create({ serviceName: `${stack}_files`, replica: '1', places });
    await store.update((tx) => putRecord(tx, record));
  }
  const spec = BackupTargetSpec.create({ name: 'far' });
  await store.update((tx) => putTarget(tx, BackupTarget.create({ spec })));
  const vera = await site.user('vera', 'viewer', ['shop']);
  const { Volumes, Omissions = [] }: BackupStatusJson = await vera.ok(
    'GET /shoal/v1/backups/status?all=1',
  );
  assert.deepEqual(
    Volumes.map(({ Name, State, Services }) => `${Name} ${State} ${Services}`),
    ['media missing shop_files', 'shop_db missing shop_files'],
  );
  assert.deepEqual(Omissions.map(({ Name }) => Name).sort(), ['/srv/shop', 'media', 'shop_db']);
});
