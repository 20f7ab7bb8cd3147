import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { UpdateStatus, UpdateStatusUpdateState } from '#proto/gen/swarm';
import type { RevisionJson } from '#services/shared/api-types/history';
import { changeText } from '#services/shared/service-spec/changes';
import { Harness, type Loose, type Reply } from '../../testing/harness.ts';

const base = '/shoal/v1/services/web';
let api: Harness;

/** A test with a new `api`. */
function scenario(title: string, run: () => Promise<void>): void {
  test(title, async (t) => {
    api = await Harness.start();
    t.after(() => api.stop());
    await run();
  });
}

function spec(container: object, Replicas = 1, task: object = {}): object {
  const TaskTemplate = { ContainerSpec: { Image: 'web:1', ...container }, ...task };
  return { Name: 'web', TaskTemplate, Mode: { Replicated: { Replicas } } };
}

async function post(path: string, body: object, headers = {}): Promise<string> {
  const reply = await api.call('POST', path, { body, headers });
  assert.ok(reply.status < 300, reply.text);
  const { ID, Id }: Loose = reply.value;
  return ID ?? Id;
}

async function update(body: object, query = '', headers = {}): Promise<void> {
  const { Version } = await api.get('/services/web');
  await post(`/services/web/update?version=${Version.Index}${query}`, body, headers);
}

async function rollback(query: string): Promise<Reply & { readonly json: Loose }> {
  const reply = await api.call('POST', `${base}/rollback?${query}`);
  return { ...reply, json: reply.value };
}

async function history(): Promise<string[]> {
  const revisions: RevisionJson[] = await api.get(`${base}/history`);
  return revisions.map(({ Revision, Cause, Restored, Changes }) =>
    [Revision, Cause, Restored, Changes?.map(changeText).join('; ')].filter(Boolean).join(' '),
  );
}

scenario(
  'history: updates, scaling, a repeated spec and rollbacks → one revision for each change',
  async () => {
    await post('/services/create', spec({}));
    const second = { Image: 'web:2', Env: ['PASSWORD=hunter2'] };
    for (const replicas of [1, 1, 3]) await update(spec(second, replicas));
    await update(spec({}), '&rollback=previous');
    await rollback('to=1');
    assert.deepEqual(await history(), [
      '1 create',
      '2 update Image: web:1 → web:2; Env.PASSWORD: new',
      '3 scale Replicas: 1 → 3',
      '4 rollback 2 Replicas: 3 → 1',
      '5 rollback 1 Image: web:2 → web:1; Env.PASSWORD: removed',
    ]);
    const all = await api.get(`${base}/history`);
    assert.doesNotMatch(JSON.stringify(all), /hunter2/);
    assert.match(all[4].Actor, /^local:/);
    assert.deepEqual(
      [all[3].State, all[4].State, all[4].Current],
      ['superseded', 'updating', true],
    );
    const { Spec, UpdateStatus } = await api.get('/services/web');
    assert.deepEqual(Spec, (await api.get(`${base}/history/1`)).Spec);
    assert.equal(UpdateStatus.State, 'rollback_started');
  },
);

scenario(
  'history: old scalings are dropped → the update after them is not blamed for them',
  async () => {
    await post('/services/create', spec({}));
    await update(spec({}, 2));
    for (let replicas = 2; replicas < 14; replicas++) await update(spec({ User: 'a' }, replicas));
    const expected = ['1 create', '3 update User: a (new)', '5 scale Replicas: 3 → 4'];
    assert.deepEqual((await history()).slice(0, 3), expected);
    const { status, json } = await rollback('to=2');
    assert.deepEqual(
      [status, json.message],
      [404, 'service web has no revision 2: it keeps 1, 3, 5-14'],
    );
  },
);

scenario('history: a duration of zero in place of the default → is a change', async () => {
  await post('/services/create', spec({}));
  await update(spec({ StopGracePeriod: 0 }, 1, { RestartPolicy: { Delay: 0 } }));
  assert.equal(
    (await history())[1],
    '2 update StopGracePeriod: 0s (new); RestartPolicy.Delay: 0s (new)',
  );
});

scenario(
  'rollback: dry run, the current revision, a stale version or a bad number → no change',
  async () => {
    await post('/services/create', spec({}));
    await update(spec({ Image: 'web:2' }, 5));
    const before = api.backend.store.view.service.all();
    assert.deepEqual((await rollback('to=1&dryRun=1&keepReplicas=1')).json.Changes, [
      { Field: 'Image', Kind: 'changed', Old: 'web:2', New: 'web:1' },
    ]);
    assert.equal((await rollback('to=2')).json.Unchanged, true);
    assert.match((await rollback('to=1&version=1')).text, /out of sequence/);
    for (const to of ['', '0', '-1', '1.5', 'x', '9'.repeat(30)]) {
      assert.equal((await rollback(`to=${to}`)).status, 400);
    }
    assert.deepEqual(api.backend.store.view.service.all(), before);
  },
);

scenario(
  'rollback: a secret and a network are gone → names both; new ones are used on request',
  async () => {
    const create = async (): Promise<string[]> => [
      await post('/secrets/create', { Name: 'key', Data: 'YQ==' }),
      await post('/networks/create', { Name: 'back', Driver: 'overlay' }),
    ];
    const [SecretID, Target] = await create();
    const File = { Name: 'key', UID: '0', GID: '0', Mode: 0o444 };
    const Secrets = [{ SecretID, SecretName: 'key', File }];
    await post('/services/create', spec({ Secrets }, 1, { Networks: [{ Target }] }));
    await update(spec({}));
    for (const path of ['/secrets/key', '/networks/back']) await api.call('DELETE', path);
    assert.match((await history())[1] ?? '', /Networks\.back: removed/);
    assert.match(
      (await rollback('to=1&replaceMissing=1')).text,
      /back was removed.*key was removed/,
    );
    const ids = await create();
    assert.match((await rollback('to=1')).text, /key was replaced; --replace-missing/);
    await rollback('to=1&replaceMissing=1');
    const { ContainerSpec, Networks } = (await api.get('/services/web')).Spec.TaskTemplate;
    assert.deepEqual([ContainerSpec.Secrets[0].SecretID, Networks[0].Target], ids);
  },
);

scenario(
  'rollback: the registry credentials were changed → keeps the new ones; history has none',
  async () => {
    const [old = '', young] = ['old', 'new'].map((password) => btoa(JSON.stringify({ password })));
    const id = await post('/services/create', spec({}), { 'X-Registry-Auth': old });
    await update(spec({ Image: 'web:2' }), '', { 'X-Registry-Auth': young });
    await rollback('to=1');
    const { service, resource } = api.backend.store.view;
    const { image, pullOptions } = must(service.get(id)?.spec?.task?.container, 'it was created');
    assert.deepEqual([image, pullOptions?.registryAuth], ['web:1', young]);
    assert.ok(
      resource.all().every(({ payload }) => !Buffer.from(payload?.value ?? []).includes(old)),
    );
  },
);

scenario('history: the first label, limit and port → each is a field of its own', async () => {
  await post('/services/create', spec({}));
  const limited = spec({}, 1, { Resources: { Limits: { MemoryBytes: 2 ** 26 } } });
  const EndpointSpec = { Ports: [{ PublishedPort: 8080, TargetPort: 80 }] };
  await update({ ...limited, Labels: { constructor: 'a', Version: '2' }, EndpointSpec });
  const { Changes }: RevisionJson = await api.get(`${base}/history/2`);
  assert.deepEqual(Changes?.map(({ Kind, Field }) => `${Kind} ${Field}`).sort(), [
    'added EndpointSpec.Ports.8080:80/tcp',
    'added Labels.Version',
    'added Labels.constructor',
    'added Resources.Limits.MemoryBytes',
  ]);
});

/** No orchestrator runs here. */
async function pause(): Promise<void> {
  const updateStatus = UpdateStatus.create({ state: UpdateStatusUpdateState.PAUSED });
  await api.backend.store.update((tx) => {
    tx.update('service', { ...must(tx.service.all()[0], 'it exists'), updateStatus });
  });
}

scenario('rollback: no revision is named → the last that has worked, and no other', async () => {
  await post('/services/create', spec({}));
  for (const Image of ['bad:2', 'bad:3']) {
    await update(spec({ Image }));
    await pause();
  }
  const { json: plan } = await rollback('dryRun=1');
  assert.deepEqual([plan.Revision, plan.Changes.map(changeText)], [1, ['Image: bad:3 → web:1']]);
  assert.deepEqual((await rollback('')).json, plan);
  const outcomes = (await api.get(`${base}/history`)).map(({ Outcome }: Loose) => Outcome);
  assert.deepEqual(outcomes, ['worked', 'failed', 'failed', 'worked']);
  assert.match((await rollback('')).json.message, /revision 3 has failed.*--to REVISION web/);
  const { Warnings } = (await rollback('to=3')).json;
  assert.deepEqual(Warnings, ['revision 3 has failed, and this deploys it again']);
});

scenario('a paused update gets other replicas → only a stack file resumes it', async () => {
  const Labels = { 'com.docker.stack.namespace': 's' };
  await post('/services/create', { ...spec({}), Labels });
  await update({ ...spec({ Image: 'bad:2' }), Labels });
  await pause();
  const { Spec, Version } = await api.get('/services/web');
  const body = { ...Spec, Mode: { Replicated: { Replicas: 2 } } };
  const { text } = await api.call('POST', `/services/web/update?version=${Version.Index}`, {
    body,
  });
  assert.match(text, /stays paused/);
  await update({ ...spec({ Image: 'bad:2' }, 3), Labels });
  const { UpdateStatus: status, PreviousSpec } = await api.get('/services/web');
  assert.deepEqual([status, PreviousSpec.TaskTemplate.ContainerSpec.Image], [undefined, 'web:1']);
});
