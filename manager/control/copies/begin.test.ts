import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { type BackupSite, hourMs } from '#manager/data/backups/testing/site';
import { attached, job, mounting, Shop } from '#manager/data/copies/testing/shop';
import { stackLabel } from '#model/access/roles';
import { msOfTimestamp } from '#model/base/time';
import { type CopyStackRequest, NodeVolume, Placement, StackCopyPhase } from '#proto/gen/swarm';

type Arrange = (shop: Shop, site: BackupSite) => unknown;

const reportVolume = (site: BackupSite, name: string): Promise<void> =>
  site.describe('w2', { volumes: [NodeVolume.create({ name })] });

async function addUnsaved(shop: Shop, site: BackupSite): Promise<void> {
  await shop.create('shop_files', mounting('shop_media'));
  await site.place('shop_files', 1, ['shop_media'], 'w2');
}

const nowhere = Placement.create({ constraints: ['node.hostname==w9'] });

const refusals: readonly (readonly [RegExp, Partial<CopyStackRequest>, Arrange?])[] = [
  [/name of the copy is not valid/, { stack: 'pr.1' }],
  [/at most 90 days/, { lifetimeMs: 91 * 24 * hourMs }],
  [/cannot copy stack blog: it has no services/, { source: 'blog' }],
  [/it has only jobs/, { source: 'cron' }, (shop) => shop.create('cron_job', job)],
  [/service shop_db exists/, { stack: 'shop' }],
  [/it is a copy, .* copy shop/, { source: 'pr-2' }, (shop) => shop.copy('pr-2')],
  [/service pr-1_x_web exists/, {}, (shop) => shop.create('pr-1_x_web')],
  [/secret PR-1_key exists/, {}, (shop) => shop.addSecret('PR-1_key', { [stackLabel]: '' })],
  [/node w2 has a volume pr-1_old/, {}, (_, site) => reportVolume(site, 'pr-1_old')],
  [/shop_media would start empty, .* add --allow-empty/, {}, addUnsaved],
  [
    /none of its volumes has a backup/,
    { drillJobId: 'j', source: 'blog' },
    (shop) => shop.create('blog_web'),
  ],
  [
    /the networks .* would both be named pr-1_back/,
    {},
    async (shop) => {
      for (const name of ['back', 'shop_back']) await shop.addNetwork(name);
      await shop.create('shop_web', attached('back', 'shop_back'));
    },
  ],
  [
    /no node can run task pr-1_web.1/,
    {},
    (shop) => shop.create('shop_web', { task: { placement: nowhere } }),
  ],
  [
    /no node can take volume shop_data: node w\d: its free space is not known \(silent\)/,
    {},
    (_, site) => {
      site.roomOf = () => Promise.reject(new ShoalError('unavailable', 'silent'));
    },
  ],
  [/63 characters/, { stack: 'p'.repeat(40) }, (shop) => shop.create(`shop_${'w'.repeat(30)}`)],
];

for (const [reason, request, arrange] of refusals) {
  test(`copy: refused with ${reason} → nothing has changed`, () =>
    Shop.with(async (shop, site) => {
      await arrange?.(shop, site);
      const before = [shop.names, shop.copies];
      await assert.rejects(shop.begin('pr-1', request), reason);
      assert.deepEqual([shop.names, shop.copies, site.open], [...before, []]);
    }));
}

test('copy: a dry run → the plan, and no change; --allow-empty → a copy without that data', () =>
  Shop.with(async (shop, site) => {
    await addUnsaved(shop, site);
    const { volumes } = await shop.begin('pr-1', { isDryRun: true, allowsEmpty: true });
    assert.deepEqual(volumes.map(({ name, toName }) => `${name} ${toName}`).sort(), [
      'shop_data pr-1_data',
      'shop_media ',
    ]);
    assert.deepEqual([shop.copies, site.open], [[], []]);
  }));

test('copy: repeated → the same copy with the new expiry; of another source → refused', () =>
  Shop.with(async (shop, site) => {
    const [first, second] = await Promise.all([shop.begin(), shop.begin()]);
    const { id, expiresAt } = await shop.begin('pr-1', { lifetimeMs: hourMs });
    assert.deepEqual([first.id, second.id, site.open.length], [id, id, 1]);
    assert.equal(msOfTimestamp(expiresAt), site.clock.now() + hourMs);
    await shop.create('blog_web');
    await assert.rejects(shop.begin('pr-1', { source: 'blog' }), /pr-1 is a copy of shop/);
  }));

test("copy: placement → not the source's node, no Docker Engine, and no room twice", () =>
  Shop.with(async (shop, site) => {
    const nodeOf = async (stack: string) => (await shop.begin(stack)).volumes[0]?.toNodeId;
    await site.disk.overwrite('/data/rows', '0123456789', 0o644);
    await site.backUp('shop_data');
    site.roomOf = () => 19;
    await site.describe('w2', { level: 0 });
    assert.deepEqual([await nodeOf('pr-1'), await nodeOf('pr-2')], ['w3', 'w1']);
    await assert.rejects(nodeOf('pr-3'), /node w2: .*shoald.*node w3: it has room for/);
  }));

test('copy: a volume gets the name while the objects are made → it is not replaced', () =>
  Shop.with(async (shop, site) => {
    const stop = site.store.watch(() => {
      if (shop.copies[0]?.phase !== StackCopyPhase.CLONING) return;
      stop();
      void reportVolume(site, 'pr-1_data');
    });
    await assert.rejects(shop.begin(), /pr-1 is being removed|node w2 has a volume pr-1_data/);
    assert.deepEqual(site.open, []);
  }));
