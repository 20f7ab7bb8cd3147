import assert from 'node:assert/strict';
import { test } from 'node:test';
import { oldestLevel, ownLevel } from '#model/levels/table';
import { Site } from '../../access/testing/site.ts';

test('swarm update: an older leader → a newer setting is refused with the reason', async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  const update = async (Labels: object): Promise<unknown> => {
    const { Version, Spec } = await site.api.get('/swarm');
    return site.post(`/swarm/update?version=${Version.Index}`, { ...Spec, Labels });
  };
  const labels = { 'shoal.public-traffic': 'clear' };
  await site.setLevel(oldestLevel);
  await assert.rejects(update(labels), /--public-traffic, because the leader .* 0.7.0/);
  await site.setLevel(ownLevel);
  await update(labels);
});
