/** Who may see and change followed stacks. No leader's loop runs, so no repository is asked. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { accessOf } from '#manager/sources/git/access';
import { followedStacks } from '#model/git/followed';
import { gitLimits } from '#model/git/limits';
import { LoginSite } from '../../access/testing/login-site.ts';
import type { Loose } from '../../testing/harness.ts';

const list = 'GET /shoal/v1/followed-stacks';
const stacks = '/shoal/v1/stacks';
const body = { URL: 'https://git.test/a' };

test("followed stacks: an operator → sees and syncs only its own, and cannot end an admin's", async (t) => {
  const { site, admin } = await LoginSite.start(t);
  for (const stack of ['shop', 'blog']) await admin.ok(`POST ${stacks}/${stack}/follow`, body);
  const olga = await site.user('olga', 'operator', ['shop']);
  assert.deepEqual(
    (await olga.ok(list)).Stacks.map(({ Stack, Owner, Prune }: Loose) => [Stack, Owner, Prune]),
    [['shop', 'user:root', false]],
  );
  assert.deepEqual((await olga.ok(`${list}?stack=blog`)).Stacks, []);
  await olga.ok(`POST ${stacks}/shop/sync`, {});
  await olga.refused(403, /operator of shop/, `POST ${stacks}/blog/sync`, {});
  await olga.refused(403, /operator of shop/, `DELETE ${stacks}/blog/follow`);
  await olga.refused(403, /ask an admin/, `DELETE ${stacks}/shop/follow`);
  await admin.ok(`DELETE ${stacks}/shop/follow`);
});

test("followed stacks: set up after a login → the rule's rights, until it excludes the person", async (t) => {
  const at = await LoginSite.start(t);
  await at.trust('staff');
  await (await at.person('ana')).ok(`POST ${stacks}/shop/follow`, body);
  const { store } = at.site.api.backend;
  const followed = must(followedStacks.get(store.view, 'shop'), 'it follows');
  assert.equal(followed.owner, 'user:staff/ana@example.com');
  assert.equal(accessOf(store.view, followed).user.role, 'operator');
  await at.update('staff', { Trust: { Claims: ['groups=shop'], Excluded: ['ana'] } });
  assert.throws(() => accessOf(store.view, followed), /no access any more/);
});

test('followed stacks: at the limit → no further one, but new settings', async (t) => {
  const { site } = await LoginSite.start(t);
  for (let at = 0; at < gitLimits.stacks; at++) await site.post(`${stacks}/s${at}/follow`, body);
  await assert.rejects(site.post(`${stacks}/more/follow`, body), /at most 100 stacks/);
  await site.post(`${stacks}/s0/follow`, { ...body, Ref: 'next' });
});

test('followed stacks: a registry password with a comment or quotes → a warning that quotes nothing', async (t) => {
  const { site } = await LoginSite.start(t);
  const secret = (text: string) => ({ Name: 'logins', Data: btoa(text) });
  await site.post('/secrets/create', secret('a.test "ann:x"\nb.test ann:hunter # ci'));
  assert.deepEqual(
    await site.post(`${stacks}/shop/follow`, { ...body, RegistrySecret: 'logins' }),
    {
      Warnings: ['secret logins, line 2: a comment is part of the value'],
    },
  );
  const { Warnings } = await site.post('/secrets/create?replace=1', secret('a.test ann:"hunter"'));
  assert.deepEqual(Warnings, ['secret logins, line 1: quotes are part of the value']);
});
