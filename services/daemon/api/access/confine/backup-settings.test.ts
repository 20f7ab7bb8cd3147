import assert from 'node:assert/strict';
import { test } from 'node:test';
import { putTarget } from '#model/backups/targets';
import {
  BackupTarget,
  BackupTargetSpec,
  EngineDescription,
  NodeDescription,
} from '#proto/gen/swarm';
import { named, Site, serviceOf } from '../testing/site.ts';

test("operator: a target's secret or a shared volume's backups → refused; own ones → accepted", async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  const { store } = site.api.backend;
  const key = { ...named('shop', 'key'), Data: Buffer.from('a long password').toString('base64') };
  const { ID: SecretID } = await site.post('/secrets/create', key);
  const spec = BackupTargetSpec.create({ name: 'far', url: '/mnt/b', passwordSecret: 'shop_key' });
  await store.update((tx) => {
    putTarget(tx, BackupTarget.create({ spec }));
    const engine = EngineDescription.create({ engineVersion: '0.3.0' });
    for (const node of tx.node.all()) {
      tx.update('node', {
        ...node,
        description: NodeDescription.create({ ...node.description, engine }),
      });
    }
  });
  const olga = await site.user('olga', 'operator', ['shop'], ['volume:media']);
  const create = 'POST /services/create';
  const File = { Name: 'f', UID: '0', GID: '0', Mode: 0o400 };
  const reader = serviceOf('shop', 'a', { Secrets: [{ File, SecretID, SecretName: 'shop_key' }] });
  await olga.refused(403, /the secret shop_key of a backup target/, create, reader);
  await olga.refused(403, /a backup target uses it/, 'POST /secrets/create?replace=1', key);
  const backedUp = (Source: string): object => {
    const VolumeOptions = { Labels: { 'shoal.backup.schedule': '@daily' } };
    const Mounts = [{ Type: 'volume', Source, Target: '/m', VolumeOptions }];
    return serviceOf('shop', 'b', { Mounts });
  };
  await olga.refused(403, /settings for the shared volume media/, create, backedUp('media'));
  assert.ok((await olga.ok(create, backedUp('shop_db'))).ID);
});
