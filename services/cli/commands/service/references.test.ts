import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ContainerSpecJson } from '#services/shared/api-types/specs';
import { shoal } from '../../testing/shoal.ts';

const file = { UID: '0', GID: '0', Mode: 0o444 };
const named = (ID: string, Name: string, Labels = {}) => ({ ID, Spec: { Name, Labels } });
const answers = {
  'GET /secrets': { body: [named('s1', 'key'), named('s2', 'key2')] },
  'GET /configs': { body: [named('c1', 'conf')] },
  'POST /services/create': { status: 201, body: { ID: 'id1' } },
};

function containerOf(body: unknown): ContainerSpecJson {
  return (body as { TaskTemplate: { ContainerSpec: ContainerSpecJson } }).TaskTemplate
    .ContainerSpec;
}

function create(flags: readonly string[]) {
  const words = ['service', 'create', '-d', '--no-resolve-image', ...flags, 'img'];
  return shoal(words, { answers });
}

describe('service create', () => {
  test('--secret and --config: short and long forms → references with ids', async () => {
    const run = await create([
      ...['--secret', 'key', '--secret', 'source=key2,target=/etc/k,uid=1,gid=2,mode=0400'],
      ...['--config', 'conf', '--config', 'SRC=conf,Target=/etc/c,mode=292'],
    ]);
    assert.equal(run.err, '');
    assert.deepEqual(
      run.seen.map(({ request }) => request),
      [
        'GET /secrets?filters={"name":{"key":true,"key2":true}}',
        'GET /configs?filters={"name":{"conf":true}}&brief=1',
        'POST /shoal/v1/anonymous-volumes/check',
        'POST /services/create',
      ],
    );
    const { Secrets, Configs } = containerOf(run.seen[2]?.body);
    assert.deepEqual(Secrets, [
      { File: { Name: 'key', ...file }, SecretID: 's1', SecretName: 'key' },
      {
        File: { Name: '/etc/k', UID: '1', GID: '2', Mode: 0o400 },
        SecretID: 's2',
        SecretName: 'key2',
      },
    ]);
    assert.deepEqual(Configs, [
      { File: { Name: 'conf', ...file }, ConfigID: 'c1', ConfigName: 'conf' },
      { File: { Name: '/etc/c', ...file }, ConfigID: 'c1', ConfigName: 'conf' },
    ]);
  });

  const bad: [string, string, string][] = [
    ['--secret', 'ke', 'secret not found: ke'],
    ['--config', 'nope', 'config not found: nope'],
    ['--secret', 'source=key,x=1', 'invalid field in secret request: x'],
    ['--config', 'source=conf,b', "invalid field 'b' must be a key=value pair"],
    ['--secret', 'target=a', 'source is required in --secret "target=a"'],
    ['--secret', 'source=key,mode=089', 'invalid mode specified: "089" (write 0400)'],
  ];
  for (const [flag, value, error] of bad) {
    test(`${flag} ${value} → exit code 1, no service`, async () => {
      const run = await create([flag, value]);
      assert.deepEqual([run.code, run.err], [1, `Error: ${error}\n`]);
      assert.ok(run.seen.every(({ request }) => !request.startsWith('POST')));
    });
  }

  test('--secret: two with the same target → refused', async () => {
    const run = await create(['--secret', 'key', '--secret', 'source=key2,target=key']);
    assert.equal(run.err, 'Error: duplicate secret target for key2 not allowed\n');
  });
});

describe('service update', () => {
  const reference = (id: string, name: string, target: string) => ({
    File: { Name: target, ...file },
    SecretID: id,
    SecretName: name,
  });
  const ContainerSpec = {
    Image: 'img',
    Secrets: [reference('old', 'key', 'a'), reference('s2', 'key2', 'b')],
    Configs: [{ File: { Name: 'conf', ...file }, ConfigID: 'c1', ConfigName: 'conf' }],
  };
  const service = {
    ...{ ID: 'id1', Version: { Index: 7 }, CreatedAt: '', UpdatedAt: '' },
    Spec: { Name: 'web', TaskTemplate: { ContainerSpec } },
  };
  const update = async (flags: readonly string[]) => {
    const run = await shoal(['service', 'update', '-d', ...flags, 'web'], {
      answers: {
        ...answers,
        'GET /services/web': { body: service },
        'POST /services/id1/update': { body: {} },
      },
    });
    return { ...run, container: containerOf(run.seen.at(-1)?.body) };
  };

  test('--secret-add: for a target that is taken → replaces that secret, others keep their ids', async () => {
    const { container } = await update(['--secret-add', 'source=key,target=b']);
    assert.deepEqual(container.Secrets, [
      reference('old', 'key', 'a'),
      reference('s1', 'key', 'b'),
    ]);
  });

  test('--secret-rm, --config-rm → removed by name; an unknown one → a warning', async () => {
    const run = await update(['--secret-rm', 'key', '--config-rm', 'conf', '--secret-rm', 'x']);
    assert.deepEqual(run.container.Secrets, [reference('s2', 'key2', 'b')]);
    assert.deepEqual(run.container.Configs, []);
    assert.match(run.err, /^--secret-rm x: the service has no such entry/);
  });

  test('inspect --pretty → targets and sources', async () => {
    const body = { 'GET /services/web': { body: service } };
    const { out } = await shoal(['service', 'inspect', '--pretty', 'web'], { answers: body });
    assert.match(out, /\nConfigs:\n Target: +conf\n {2}Source: +conf\nSecrets:\n Target: +a\n/);
  });
});
