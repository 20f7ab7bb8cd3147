/** The history and the rollback of a stack, by users of each role. */
import assert from 'node:assert/strict';
import type { Agent } from 'node:https';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { claimHeader } from '#model/events/actor';
import { leaseMs } from '#model/updates/deployment';
import { markHeader } from '#services/shared/service-spec/deployment-mark';
import { Site, serviceOf, type Visitor } from '../../access/testing/site.ts';
import type { Loose } from '../../testing/harness.ts';
import { runMsMax } from './run.ts';

const shop = '/shoal/v1/stacks/shop';
const planLine = `POST ${shop}/rollback/plan?to=1`;

describe('rollback in the daemon', () => {
  let site: Site;
  let olga: Visitor;
  beforeEach(async () => {
    site = await Site.start();
    olga = await site.user('olga', 'operator', ['shop']);
  });
  afterEach(() => site.stop());

  /** This cluster has no orchestrator, so only services without replicas converge. */
  async function deploy(number: number, name = 'web', Replicas = 0, container = {}): Promise<void> {
    await site.post(`${shop}/deployments`, { Number: number, Commit: `c${number}` });
    const body = serviceOf('shop', name, { Image: `web:${number}`, ...container });
    body.Mode.Replicated = { Replicas };
    const { ID, Version }: Loose = (await site.api.call('GET', `/services/${body.Name}`)).value;
    const path = ID ? `/services/${ID}/update?version=${Version.Index}` : '/services/create';
    const headers = { [markHeader]: `number=${number}` };
    const reply = await site.api.call('POST', path, { body, headers });
    assert.ok(reply.status < 300, reply.text);
    await site.post(`${shop}/deployments/${number}`, { State: 'succeeded' });
  }
  const last = async (): Promise<Loose> =>
    (await site.api.get(`${shop}/history`)).Deployments.at(-1);
  const planned = async (more = ''): Promise<string> =>
    `POST ${shop}/rollback?to=1${more}&plan=${(await olga.ok(planLine + more)).ID}`;
  async function stateAfterLease(): Promise<string> {
    await site.clock.advanceAsync(leaseMs + 1_000);
    return (await last()).State;
  }
  async function beginEndless(): Promise<void> {
    await deploy(1, 'web', 1);
    await deploy(2, 'web', 1);
    assert.deepEqual(await olga.ok(await planned()), { Deployment: 3 });
    (olga.options.agent as Agent).destroy();
    await last();
    assert.equal(await stateAfterLease(), 'running');
  }

  test('a plan → changes, losses and what stays, and nothing is changed', async () => {
    await deploy(1);
    await deploy(2, 'web', 0, { Mounts: [{ Type: 'bind', Source: '/srv', Target: '/d' }] });
    await deploy(3, 'new');
    const { Steps, Warnings, Notes } = await site.post(`${shop}/rollback/plan?to=1`);
    assert.match(JSON.stringify(Steps), /shop_web.*"Old":"web:2","New":"web:1"/);
    assert.match(Warnings.join(), /no longer mounts.*srv/);
    assert.match(Notes.join(), /shop_new was added later/);
    assert.equal((await last()).Commit, 'c3');
    await olga.refused(400, /no deployment 19/, `${planLine}9`);
  });

  test("a rollback → recorded in the user's name, with its result", async () => {
    await deploy(1);
    await deploy(2, 'new');
    assert.deepEqual(await olga.ok(await planned()), {}, 'nothing to change');
    await olga.ok(await planned('&prune=1'));
    assert.equal(await stateAfterLease(), 'succeeded');
    const { Actor, Restored, Commit, Removed } = await last();
    assert.deepEqual([Actor, Restored, Commit, Removed], ['user:olga', 1, 'c1', ['shop_new']]);
  });

  test('a client of the socket names its user → recorded as a claim', async () => {
    await deploy(1);
    await deploy(2);
    const { ID } = await site.post(`${shop}/rollback/plan?to=1`);
    const headers = { [claimHeader]: 'user:olga' };
    await site.api.call('POST', `${shop}/rollback?to=1&plan=${ID}`, { headers });
    await stateAfterLease();
    const { Actor, Services } = await last();
    assert.equal(Actor, 'local:m1:claimed:user_olga');
    assert.equal(Services[0].Actor, Actor);
  });

  test("a claim → opens no user's record, and does not replace a certificate's name", async () => {
    const claim = (name: string) => ({ [claimHeader]: name });
    const write = async (id: string, name: string): Promise<number> => {
      const init = { body: { Phase: 'rollout' }, headers: claim(name) };
      return (await site.api.call('POST', `${shop}/records/${id}`, init)).status;
    };
    const init = { body: {}, headers: claim('a') };
    const local: Loose = (await site.api.call('POST', `${shop}/records`, init)).value;
    assert.equal(await write(local.ID, 'b'), 200, 'the clients of a socket have the same rights');
    const { ID } = await olga.ok(`POST ${shop}/records`, {}, claim('ana'));
    assert.equal(await write(ID, 'olga'), 403);
    await olga.ok(`POST ${shop}/records/${ID}`, { Phase: 'rollout' });
    await olga.refused(403, /belongs to local/, `POST ${shop}/records/${local.ID}`, {}, claim('a'));
  });

  test('no plan, or a deployment after it → refused', async () => {
    await deploy(1);
    await deploy(2);
    await olga.refused(400, /send the ID/, `POST ${shop}/rollback?to=1`);
    const line = await planned();
    await site.post(`${shop}/deployments`, { Number: 3 });
    await olga.refused(409, /has changed since the plan/, line);
    assert.equal((await last()).Deployment, 3);
  });

  test("a viewer, another stack's operator, a spec that needs an admin → refused", async () => {
    await deploy(1, 'web', 0, { Mounts: [{ Type: 'bind', Source: '/srv', Target: '/srv' }] });
    await deploy(2);
    const line = `POST ${shop}/rollback?plan=${(await site.post(`${shop}/rollback/plan`)).ID}`;
    const viewer = await site.user('vic', 'viewer');
    const outsider = await site.user('otto', 'operator', ['bank']);
    assert.equal((await viewer.ok(`GET ${shop}/history`)).RollbackTarget, 1);
    await outsider.refused(404, /nothing found/, `GET ${shop}/history`);
    for (const each of [planLine, line]) {
      await viewer.refused(403, /role operator/, each);
      await outsider.refused(404, /nothing found/, each);
      await olga.refused(400, /olga.*may not/, each);
    }
    assert.equal((await last()).Deployment, 2);
  });

  test('the client leaves → it goes on, until its user is removed', async () => {
    await beginEndless();
    assert.equal((await last()).Services[0].Actor, 'user:olga');
    await site.api.call('DELETE', '/shoal/v1/users/olga');
    assert.equal(await stateAfterLease(), 'interrupted');
  });

  test('services that never arrive → the daemon stops waiting', async () => {
    await beginEndless();
    site.clock.advance(runMsMax);
    assert.equal(await stateAfterLease(), 'interrupted');
  });
});
