/** What commands say about a new route whose certificate the swarm has signed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Answer, shoal } from '../../testing/shoal.ts';

async function addRoute(swarm: Answer): Promise<string> {
  const Spec = { Name: 'web', TaskTemplate: { ContainerSpec: { Image: 'app' } } };
  const route = { Host: 'example.com', Path: '', ServiceID: 'web', ServiceName: 'web' };
  const answers = {
    'GET /swarm': swarm,
    'GET /shoal/v1/routes': { body: { Routes: [{ ...route, Certificate: { Issuer: 'swarm' } }] } },
    'GET /services/web': { body: { ID: 'web', Version: { Index: 1 }, Spec } },
    'POST /services/web/update': { body: {} },
  };
  const words = 'service update -d --route-add example.com:80 web'.split(' ');
  const { code, err } = await shoal(words, { answers });
  assert.equal(code, 0, err);
  return err;
}

test('--route-add: no public certificate yet → suggests --acme-email only if it is not set', async () => {
  assert.match(await addRoute({ body: { Spec: {} } }), /--acme-email/);
  const Labels = { 'shoal.acme.email': 'ann@example.com' };
  assert.match(await addRoute({ body: { Spec: { Labels } } }), /its root\. "shoal route ls"/);
  assert.match(await addRoute({ status: 403, body: { message: 'no' } }), /its root\.\n/);
});
