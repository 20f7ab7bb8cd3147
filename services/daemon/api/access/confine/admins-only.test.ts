/** What stays closed even to an operator of the whole swarm. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { taskIdLabel } from '#model/base/task-name';
import { oneOffLabels } from '#model/service/one-off';
import { settingsOn } from '#model/settings/table';
import { Annotations, ClusterSpec, ServiceSpec } from '#proto/gen/swarm';
import { makeContainer } from '../../testing/objects.ts';
import { Site, serviceOf, type Visitor } from '../testing/site.ts';

let site: Site;
let olga: Visitor;

async function refusesSecretOf(setting: string): Promise<void> {
  const replace = '/secrets/create?replace=1';
  const first = await olga.ok(`POST ${replace}`, { Name: setting, Data: 'eA==' });
  const second = await olga.ok(`POST ${replace}`, { Name: setting, Data: 'eQ==' });
  await site.api.backend.store.update((tx) => {
    const cluster = must(tx.cluster.all()[0], 'the site has one');
    const annotations = Annotations.create({ name: 'default', labels: { [setting]: setting } });
    tx.update('cluster', {
      ...cluster,
      spec: ClusterSpec.create({ ...cluster.spec, annotations }),
    });
  });
  const reason = new RegExp(`the swarm's setting ${setting}`);
  await olga.refused(403, reason, `POST ${replace}`, { Name: setting.toUpperCase(), Data: 'eg==' });
  for (const { ID } of [first, second]) {
    const Secrets = [{ File: { Name: 'f' }, SecretID: ID, SecretName: setting }];
    await olga.refused(403, reason, 'POST /services/create', serviceOf('shop', 'x', { Secrets }));
  }
}

describe('an operator of the whole swarm', () => {
  before(async () => {
    site = await Site.start();
    olga = await site.user('olga', 'operator');
  });
  after(() => site.stop());

  for (const { name } of settingsOn('cluster').filter((it) => it.name.includes('secret'))) {
    test(`the secret of ${name}: mounted in any version, or replaced → refused`, () =>
      refusesSecretOf(name));
  }

  test('service run: with the fallback → refused', async () => {
    const { ID } = await site.post('/services/create', serviceOf('edge', 'proxy'));
    await site.api.backend.store.update((tx) => {
      const service = must(tx.service.get(ID), 'it was created');
      const labels = { 'shoal.route.fallback': '80,443' };
      const annotations = Annotations.create({ name: 'edge_proxy', labels });
      tx.update('service', {
        ...service,
        spec: ServiceSpec.create({ ...service.spec, annotations }),
      });
    });
    await olga.refused(403, /shoal\.route\.fallback/, `POST /shoal/v1/services/${ID}/run`, {});
  });

  test('service run: its task and container are inspected → only admins see the variables', async () => {
    const { store, assigned, runtime } = site.api.backend;
    const env = ['PASSWORD=hunter2'];
    const replicaId = await site.run(serviceOf('shop', 'app', { Env: env }));
    const replica = must(store.view.task.get(replicaId), 'it was created');
    const { serviceId } = replica;
    const labels = oneOffLabels({ serviceId, targetTaskId: '', actor: '', columns: 0, rows: 0 });
    const task = {
      ...replica,
      id: 'once',
      serviceId: '',
      annotations: Annotations.create({ labels }),
    };
    await store.update((tx) => tx.create('task', task));
    assigned.push(task);
    for (const id of ['once', 'forgotten', replicaId]) {
      const container = makeContainer(id, id, { labels: { [taskIdLabel]: id } });
      runtime.addContainers({ ...container, request: { ...container.request, env } });
    }
    const list = `/tasks?filters=${encodeURIComponent('{"runtime":["one-off"]}')}`;
    for (const path of [
      list,
      '/tasks/once',
      '/containers/once/json',
      '/containers/forgotten/json',
    ]) {
      assert.match(JSON.stringify(await site.api.get(path)), /hunter2/, path);
      assert.doesNotMatch(JSON.stringify(await olga.ok(`GET ${path}`)), /hunter2/, path);
    }
    for (const path of [`/tasks/${replicaId}`, `/containers/${replicaId}/json`]) {
      assert.match(JSON.stringify(await olga.ok(`GET ${path}`)), /hunter2/, path);
    }
  });
});
