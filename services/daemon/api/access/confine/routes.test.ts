import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { stackLabel } from '#model/access/roles';
import {
  Annotations,
  EdgeNodeStatus,
  ListRoutesResponse,
  type ListSecretsRequest,
  type ListSecretsResponse,
  RouteStatus,
  Secret,
  SecretSpec,
  ServiceSpec,
  UserSpec,
} from '#proto/gen/swarm';
import { ownRoutes, routeSecretObjections } from './routes.ts';

const olga = UserSpec.create({ role: 'operator', stacks: ['shop'], shared: ['secret:edge_tls'] });

test('routes: a user of one stack lists them → nothing of other stacks', () => {
  const all = ListRoutesResponse.create({
    routes: ['shop', 'bank', ''].map((stack) =>
      RouteStatus.create({ host: `${stack}.test`, stack }),
    ),
    nodes: ['', 'the certificate of bank.test is invalid'].map((problem) =>
      EdgeNodeStatus.create({ problem }),
    ),
  });
  const own = ownRoutes(olga, all);
  assert.deepEqual(
    own.routes.map(({ host }) => host),
    ['shop.test'],
  );
  assert.deepEqual(
    own.nodes.map(({ problem }) => problem !== ''),
    [false, true],
  );
  assert.doesNotMatch(JSON.stringify(own), /bank/);
  assert.deepEqual(ownRoutes(UserSpec.create({ role: 'viewer' }), all), all);
});

test("routes: an operator names a certificate → own, shared, or an admin's for the same hosts", async () => {
  const secrets = ['shop', 'bank', 'edge'].map((stack) => {
    const annotations = Annotations.create({
      name: `${stack}_tls`,
      labels: { [stackLabel]: stack },
    });
    return Secret.create({ spec: SecretSpec.create({ annotations }) });
  });
  const listSecrets = async ({ filters }: ListSecretsRequest): Promise<ListSecretsResponse> => ({
    secrets: secrets.filter(({ spec }) => filters?.names.includes(spec?.annotations?.name ?? '')),
  });
  const specOf = (routes: string, secret: string): ServiceSpec => {
    const labels = { 'shoal.route': routes, 'shoal.route.certificate': secret };
    return ServiceSpec.create({ annotations: Annotations.create({ labels }) });
  };
  const { view } = createTestStore(new FakeClock());
  const objection = async (spec: ServiceSpec, before?: ServiceSpec): Promise<string> =>
    (
      await routeSecretObjections({ user: olga, spec, before, control: { listSecrets }, view })
    ).join();
  assert.equal(await objection(specOf('a.test', 'shop_tls')), '');
  assert.equal(await objection(specOf('a.test', 'edge_tls')), '');
  const foreign = specOf('a.test', 'bank_tls');
  assert.match(await objection(foreign), /bank_tls, which is not a secret of the user's stacks/);
  assert.match(await objection(specOf('a.test', 'none')), /none, which is not a secret of/);
  assert.equal(await objection(specOf('a.test,a.test/api', 'bank_tls'), foreign), '');
  assert.match(await objection(specOf('a.test,b.test', 'bank_tls'), foreign), /bank_tls/);
});
