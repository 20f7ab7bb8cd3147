import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogNode } from '#agent/logs/testing/log-node';
import { must } from '#lib/assert';
import { TaskState, TaskStatus } from '#proto/gen/swarm';
import { named, Site, serviceOf } from '../access/testing/site.ts';
import { workerId } from '../testing/objects.ts';

test('output of a task: secrets in two pieces or in UTF-16, a password in a variable → masked; for viewers only the end of an ended task', async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  const secret = named('shop', 'password');
  const { ID } = await site.post('/secrets/create', { ...secret, Data: btoa('swordfish\n') });
  const File = { Name: 'password', UID: '0', GID: '0', Mode: 0o400 };
  const ofWindows = named('shop', 'token');
  const Data = Buffer.from('\ufeffTOKEN=hunter2\r\n', 'utf16le').toString('base64');
  const other = await site.post('/secrets/create', { ...ofWindows, Data });
  const Secrets = [
    { SecretID: ID, SecretName: secret.Name, File },
    { SecretID: other.ID, SecretName: ofWindows.Name, File: { ...File, Name: 'token' } },
  ];
  const Env = ['DB_PW=Sup3r=99', 'MODE=starting'];
  const task = await site.run(serviceOf('shop', 'web', { Secrets, Env }));
  const node = new LogNode();
  site.api.backend.agents.set(workerId, node.client);
  const container = node.addTask(task, ['starting\n', 'login with sword']);
  container.write('stderr', 'other stream Sup3r=99\n');
  container.write('stdout', 'fish failed\nlast hunter2');

  const line = `GET /shoal/v1/tasks/${task}/output?stdout=1&stderr=1`;
  const { text } = await (await site.user('olga', 'operator', ['shop'])).call(line);
  assert.equal(text, 'starting\nother stream ***\nlogin with *** failed\nlast ***\n');
  const vera = await site.user('vera', 'viewer');
  await vera.refused(403, /operator/, `${line}&tail=8`);
  await site.api.backend.store.update((tx) => {
    const status = TaskStatus.create({ state: TaskState.FAILED });
    tx.update('task', { ...must(tx.task.get(task), 'it was created'), status });
  });
  assert.equal((await vera.call(`${line}&tail=8`)).text, text);
  for (const more of ['', '&tail=21', '&tail=8&until=5'])
    await vera.refused(403, /operator/, line + more);
  await (await site.user('bob', 'viewer', ['blog'])).refused(404, /not found/, `${line}&tail=8`);
  await site.api.backend.store.update((tx) => tx.remove('secret', ID));
  assert.match((await site.api.call('GET', line.slice(4))).text, /cannot mask/);
});
