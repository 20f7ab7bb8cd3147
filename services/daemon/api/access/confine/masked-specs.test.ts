import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { taskIdLabel } from '#model/base/task-name';
import { UserSpec } from '#proto/gen/swarm';
import { makeContainer, workerId } from '../../testing/objects.ts';
import { named, Site, serviceOf } from '../testing/site.ts';
import { eventFor } from './events.ts';

const values = /hunter2|swordfish|Sup3r-99/;

test('a viewer reads specs, tasks, containers and processes → masks; an operator gets the values', async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  const { backend } = site.api;
  const secret = named('shop', 'key');
  const { ID } = await site.post('/secrets/create', { ...secret, Data: btoa('swordfish\n') });
  const File = { Name: 'key', UID: '0', GID: '0', Mode: 0o400 };
  const Secrets = [{ SecretID: ID, SecretName: secret.Name, File }];
  await site.run(serviceOf('shop', 'web', { Secrets, Env: ['SMTP_PASSWORD=Sup3r-99', 'MODE=a'] }));
  const Args = ['redis-server', '--requirepass', 'hunter2', '--motd', 'swordfish Sup3r-99'];
  const Test = ['CMD-SHELL', 'redis-cli -a hunter2 ping'];
  const Labels = { 'shoal.ready-cmd': 'check hunter2' };
  const taskId = await site.run(serviceOf('shop', 'db', { Args, Healthcheck: { Test }, Labels }));
  const { Version } = await site.api.get('/services/shop_db');
  const next = serviceOf('shop', 'db', { Args: ['--requirepass', 'hunter2-new'] });
  await site.post(`/services/shop_db/update?version=${Version.Index}`, next);

  const container = makeContainer('d'.repeat(64), 'db', {
    labels: { [taskIdLabel]: taskId, ...Labels },
    commandLine: Args,
  });
  const healthcheck = { ...container.request.healthcheck, test: Test } as never;
  backend.runtime.addContainers({
    ...container,
    request: { ...container.request, args: Args, healthcheck },
  });
  const fields = ['1', Args.join(' ')];
  t.mock.method(backend.containers, 'processes', async () => ({ titles: [], processes: [fields] }));
  const listTaskProcesses = async () => ({ titles: [], processes: [{ fields }] });
  backend.agents.set(workerId, { listTaskProcesses } as never);

  const before = { 'shoal.backup.before': 'PGPASSWORD=hunter2 pg_dump' };
  await backend.localVolumes.create({
    name: 'shop_data',
    ownerTaskId: '',
    labels: before,
    options: {},
  });

  const vera = await site.user('vera', 'viewer', ['shop']);
  const olga = await site.user('olga', 'operator', ['shop']);
  for (const path of [
    '/services',
    '/services/shop_db',
    '/tasks',
    `/tasks/${taskId}`,
    '/shoal/v1/services/shop_db/history',
    '/shoal/v1/services/shop_db/history/1',
    '/shoal/v1/services/shop_db/top',
    '/containers/json',
    '/containers/db/json',
    '/containers/db/top',
    '/volumes',
    '/volumes/shop_data',
  ]) {
    const shown = JSON.stringify(await vera.ok(`GET ${path}`));
    assert.doesNotMatch(shown, values, path);
    assert.match(shown, /\*\*\*/, path);
    assert.match(JSON.stringify(await olga.ok(`GET ${path}`)), values, path);
  }
  const event = {
    Type: 'container',
    Action: 'start',
    stack: 'shop',
    Actor: { Attributes: Labels },
  };
  const seen = eventFor(UserSpec.create({ role: 'viewer' }), event as never);
  assert.deepEqual(seen?.Actor.Attributes, { 'shoal.ready-cmd': '***' });
  const { Spec } = await vera.ok('GET /services/shop_web');
  assert.deepEqual(Spec.TaskTemplate.ContainerSpec.Env, ['SMTP_PASSWORD=***', 'MODE=a']);
  const stored = must(backend.store.view.task.get(taskId), 'it was created');
  assert.deepEqual(stored.spec?.container?.args, Args);
});
