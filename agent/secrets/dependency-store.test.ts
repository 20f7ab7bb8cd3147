import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isShoalError } from '#lib/errors';
import { variablesOfLabel } from '#model/secrets/decrypted';
import { templateContextOf } from '#model/templates/expand';
import type { ContainerSpec } from '#proto/gen/swarm';
import {
  createAnnotations,
  createConfig,
  createConfigReference,
  createConfigSpec,
  createContainerSpec,
  createDriver,
  createFileTarget,
  createRuntimeTarget,
  createSecret,
  createSecretReference,
  createSecretSpec,
  createTask,
} from '#proto/gen/swarm';
import { AwaitedError } from '../task/temporary.ts';
import { DependencyStore } from './dependency-store.ts';

const context = templateContextOf(createTask({ id: 'task1', slot: 4 }), undefined);
const golang = createDriver({ name: 'golang' });
const file = (name: string, uid = '0', mode = 0o444) =>
  createFileTarget({ name, uid, gid: '0', mode });
const secretReference = (name: string, target = file(name)) =>
  createSecretReference({ secretId: name, secretName: name, file: target });
const configReference = (name: string, target = file(name)) =>
  createConfigReference({ configId: name, configName: name, file: target });

function storeOf(
  secrets: Record<string, string | Buffer>,
  configs: Record<string, string | Buffer> = {},
  templating = golang,
): DependencyStore {
  const store = new DependencyStore();
  for (const [id, data] of Object.entries(secrets)) {
    const spec = createSecretSpec({ data: Buffer.from(data), templating });
    store.putSecret(createSecret({ id, spec }));
  }
  for (const [id, data] of Object.entries(configs)) {
    const spec = createConfigSpec({ data: Buffer.from(data), templating });
    store.putConfig(createConfig({ id, spec }));
  }
  return store;
}

/** The data of a container's files, by path. */
function filesOf(store: DependencyStore, spec: ContainerSpec): Record<string, string> {
  const files = store.filesOf(spec, 'task1', context);
  return Object.fromEntries(
    files.map(({ target, data }) => [target, Buffer.from(data).toString()]),
  );
}

test('dependencies: targets → relative to /run/secrets and to /', () => {
  const spec = createContainerSpec({
    secrets: [
      secretReference('password'),
      secretReference('a', file('sub/a')),
      secretReference('b', file('/etc/b')),
    ],
    configs: [configReference('nginx', file('/etc/nginx.conf')), configReference('plain')],
  });
  const secrets = { password: 'geheim', a: 'A', b: 'B' };
  assert.deepEqual(filesOf(storeOf(secrets, { nginx: 'N', plain: '' }), spec), {
    '/run/secrets/password': 'geheim',
    '/run/secrets/sub/a': 'A',
    '/etc/b': 'B',
    '/etc/nginx.conf': 'N',
    '/plain': '',
  });
});

test('dependencies: owner and mode → numbers; anything else is refused', () => {
  const withOwner = (uid: string) =>
    createContainerSpec({ secrets: [secretReference('a', file('a', uid, 0o104755))] });
  const store = storeOf({ a: 'x' });
  const [found] = store.filesOf(withOwner('1000'), 'task1', context);
  assert.deepEqual([found?.uid, found?.gid, found?.mode], [1000, 0, 0o755]);
  for (const uid of ['www-data', '-1', '4294967295', '1e3']) {
    const refused = (error: unknown): boolean => isShoalError(error, 'invalid_argument');
    assert.throws(() => store.filesOf(withOwner(uid), 'task1', context), refused, uid);
  }
});

test('dependencies: one has not arrived → awaited, with its name', () => {
  const spec = createContainerSpec({
    secrets: [secretReference('password')],
    configs: [configReference('nginx')],
  });
  const store = storeOf({}, { nginx: '' });
  const isMissing = (error: unknown): boolean =>
    error instanceof AwaitedError && error.message.startsWith('secret password has not');
  assert.throws(() => filesOf(store, spec), isMissing);
  store.putSecret(createSecret({ id: 'password.task1' }));
  assert.equal(Object.keys(filesOf(store, spec)).length, 2, 'a secret of this task alone');
  store.retain(new Set(), new Set(['nginx']));
  assert.throws(() => filesOf(store, spec), isMissing);
});

test('dependencies: config for a credential spec → no file, and not waited for', () => {
  const runtime = createRuntimeTarget();
  const configs = [createConfigReference({ configId: 'c', configName: 'c', runtime })];
  assert.deepEqual(filesOf(storeOf({}), createContainerSpec({ configs })), {});
});

test('dependencies: templates → read fields, variables and data that the task references', () => {
  const spec = createContainerSpec({
    env: ['HOST=db-{{.Task.Slot}}', 'HOST=second', 'NAMED'],
    secrets: [secretReference('password'), secretReference('pw', file('short'))],
    configs: [configReference('app', file('/app'))],
  });
  const app =
    '{{.Task.Slot}} {{secret "password"}} {{secret "short"}} {{env "HOST"}}{{env "NAMED"}}|';
  const store = storeOf({ password: 'p{{.Task.ID}}', pw: '{{len (config "/app")}}' }, { app });
  assert.deepEqual(filesOf(store, spec), {
    '/run/secrets/password': 'ptask1',
    '/run/secrets/short': String(app.length),
    '/app': '4 p{{.Task.ID}} {{len (config "/app")}} db-{{.Task.Slot}}|',
  });
});

test('dependencies: a template that fails → its name and the reason, but nothing of the data', () => {
  const spec = createContainerSpec({ secrets: [secretReference('password')] });
  const refusal = (store: DependencyStore): string => {
    try {
      filesOf(store, spec);
    } catch (error) {
      if (isShoalError(error, 'invalid_argument')) return error.message;
    }
    return 'not refused';
  };
  for (const text of ['m4rker {{.m4rker}}', '{{secret "m4rker"}}', '{{m4rker', '{{m4rker}}']) {
    const message = refusal(storeOf({ password: text, m4rker: 'of another task' }));
    assert.match(message, /^secret password: invalid template: /);
    assert.doesNotMatch(message, /m4rker/);
  }
  const unknown = storeOf({ password: 'm4rker' }, {}, createDriver({ name: 'jinja' }));
  assert.match(refusal(unknown), /^secret password: unrecognized template type/);
});

test('dependencies: no template driver → any data stays as it is', () => {
  const data = Buffer.from([0, 0xff, 0x7b, 0x7b, 0xc3]);
  const store = storeOf({ a: data }, {}, createDriver());
  const spec = createContainerSpec({ secrets: [secretReference('a')] });
  assert.deepEqual(Buffer.from(store.filesOf(spec, 't', context)[0]?.data ?? []), data);
});

test("dependencies: a deployment has moved a variable into a secret → a template's `env` still has it", () => {
  const store = storeOf({}, { site: 'port {{env "PORT"}}' });
  const annotations = createAnnotations({ labels: { [variablesOfLabel]: 'web' } });
  const data = Buffer.from('PORT=8080\n');
  store.putSecret(createSecret({ id: 'vars', spec: createSecretSpec({ annotations, data }) }));
  const spec = createContainerSpec({
    labels: { 'shoal.secret-env': 'vars' },
    secrets: [secretReference('vars')],
    configs: [configReference('site')],
  });
  assert.equal(filesOf(store, spec)['/site'], 'port 8080');
});
