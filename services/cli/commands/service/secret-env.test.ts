/** `--secret-env` and `--health-http`, through the real API and the control handlers. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { ownLevel } from '#model/levels/table';
import { NodeDescription } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import type { ContainerSpecJson } from '#services/shared/api-types/specs';
import { shoal } from '../../testing/shoal.ts';

let api: Harness;
const create = 'service create -d --no-resolve-image';
const update = 'service update -d --no-resolve-image';

async function run(line: string, wanted = 0): Promise<string> {
  const { code, out, err } = await shoal(line.split(' '), { socket: api.socketPath, input: 'X=1' });
  assert.equal(code, wanted, `${line}: ${err}`);
  return out + err;
}

async function containerOf(name: string): Promise<ContainerSpecJson> {
  return (await api.get(`/services/${name}`)).Spec.TaskTemplate.ContainerSpec;
}

async function secretsOf(name: string): Promise<(string | undefined)[]> {
  const { Labels, Secrets = [] } = await containerOf(name);
  return [Labels?.['shoal.secret-env'], ...Secrets.map(({ File }) => File?.Name)];
}

describe('secrets as variables, and HTTP health checks', () => {
  before(async () => {
    api = await Harness.start();
    await api.backend.store.update((tx) => {
      const description = NodeDescription.create({ level: ownLevel });
      for (const node of tx.node.all()) tx.update('node', { ...node, description });
    });
    for (const name of ['one', 'two']) await run(`secret create ${name} -`);
  });
  after(() => api.stop());

  test('variables are added, replaced and removed → a secret goes with its last one', async () => {
    await run(`${create} --name a --secret one --secret-env A=one --secret-env B=one nginx`);
    assert.deepEqual(await secretsOf('a'), ['A=.env-one,B=.env-one', 'one', '.env-one']);
    await run(`${update} --secret-env-add A=two --secret-env-add two a`);
    assert.match(await run('service inspect --pretty a'), /Env from secrets:\s+B=one A=two two\n/);
    await run(`${update} --secret-env-rm B --secret-env-rm two a`);
    assert.deepEqual(await secretsOf('a'), ['A=.env-two', 'one', '.env-two']);
    assert.match(await run(`${update} --secret-env-rm B a`), /--secret-env-rm B: .* no such entry/);
    await run(`${update} --secret-env-rm A a`);
    assert.deepEqual(await secretsOf('a'), [undefined, 'one']);
  });

  test('a command, HTTP and no check → each replaces the other, and the times stay', async () => {
    const check = async (flags: string): Promise<unknown[]> => {
      await run(`${update} ${flags} b`);
      const { Labels, Healthcheck } = await containerOf('b');
      return [Labels?.['shoal.health-http'], Healthcheck?.Test, Healthcheck?.Retries];
    };
    await run(`${create} --name b --health-cmd true --health-retries 7 nginx`);
    assert.deepEqual(await check('--health-http :80/up'), [':80/up', undefined, 7]);
    assert.match(await run('service inspect --pretty b'), /HTTP:\s+:80\/up\n/);
    assert.deepEqual(await check('--health-retries 2'), [':80/up', undefined, 2]);
    assert.deepEqual(await check('--health-cmd true'), [undefined, ['CMD-SHELL', 'true'], 2]);
    await check('--health-http :80');
    assert.deepEqual(await check('--no-healthcheck'), [undefined, ['NONE'], undefined]);
    assert.deepEqual(await check('--health-http :81'), [':81', undefined, undefined]);
    assert.deepEqual(await check('--health-http='), [undefined, undefined, undefined]);
  });

  test('mistakes → refused with the remedy', async () => {
    await run(`${create} --name c --secret-env A=one --env P=1 --health-cmd true nginx`);
    const cases = [
      ['--secret-env-add B=three', /secret not found: three/],
      ['--secret-env-add B=', /write VARIABLE=SECRET/],
      ['--secret-env-add B=one,C=two', /write VARIABLE=SECRET/],
      ['--secret-env-add 1B=one', /"1B" is not the name of a variable/],
      ['--secret-env-add P=one', /variable P has both .* \(--env-rm P\)/],
      ['--env-add A=1', /variable A has both/],
      ['--secret-rm one', /variable A needs the secret .* \(--secret-env-rm\)/],
      ['--container-label-add shoal.secret-env=A=two', /needs the secret with the target two/],
      ['--container-label-add shoal.secret-env=A=/etc/hosts', /needs the secret/],
      ['--container-label-add shoal.secret-env=A=.env-one,A=.env-one', /has two secrets/],
      ['--label-add shoal.secret-env=A=one', /belongs on a service's containers/],
      ['--health-http /healthz', /write \[HOST\]:PORT\/PATH/],
      ['--health-http http://localhost:80/', /write \[HOST\]:PORT\/PATH/],
      ['--health-http a\r\nb:80/', /write \[HOST\]:PORT\/PATH/],
      ['--health-http :65536/', /not between 1 and 65535/],
      ['--health-http :80/a\r\nb', /such as %20/],
      ['--health-http :80/ --health-cmd true', /conflicts with --health-cmd/],
      ['--health-http :80/ --no-healthcheck', /conflicts with --health-\*/],
      ['--container-label-add shoal.health-http=:80', /has one health check/],
    ] as const;
    for (const [flags, reason] of cases) assert.match(await run(`${update} ${flags} c`, 1), reason);
  });
});
