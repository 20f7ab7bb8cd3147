/** Deploys published stack files twice, with `shoal` and with the stock `docker` client. */
import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { parseEnv, promisify } from 'node:util';
import { listRevisions } from '#manager/state/history/revisions';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { publishedData } from '#test/support/published-data';
import { shoal } from '../../testing/shoal.ts';

const { folder, skip } = publishedData('stacks');
const hasDocker = spawnSync('docker', ['--version']).status === 0;

/** Creates the networks, secrets and configs that the recorded services use and do not define. */
async function createExternals(harness: Harness, stack: string): Promise<void> {
  const requests: Loose[] = JSON.parse(readFileSync(join(folder, stack, 'requests.json'), 'utf8'));
  const known = new Set(requests.map(({ path, body }) => `${path} ${body.Name}`));
  for (const { body } of requests.filter(({ path }) => path === '/services/create')) {
    const { Networks = [], ContainerSpec } = body.TaskTemplate;
    const used: [string, string][] = [
      ...Networks.map(({ Target }: Loose) => ['networks', Target]),
      ...(ContainerSpec.Secrets ?? []).map(({ SecretName }: Loose) => ['secrets', SecretName]),
      ...(ContainerSpec.Configs ?? []).map(({ ConfigName }: Loose) => ['configs', ConfigName]),
    ];
    for (const [list, Name] of used.filter(
      ([list, name]) => !known.has(`/${list}/create ${name}`),
    )) {
      const more = list === 'networks' ? { Driver: 'overlay' } : { Data: 'eA==' };
      await harness.call('POST', `/${list}/create`, { body: { Name, ...more } });
    }
  }
}

/** Each returns the error, or an empty text. */
function clientsOf(harness: Harness, stack: string): Record<string, () => Promise<string>> {
  const directory = join(folder, stack);
  const files = readdirSync(directory)
    .filter((name) => /^compose(\.\d+)?\.yml$/.test(name))
    .sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
    .flatMap((name) => ['-c', join(directory, name)]);
  const variables = join(directory, 'vars.env');
  const given = existsSync(variables) ? parseEnv(readFileSync(variables, 'utf8')) : {};
  const env = { HOME: '/home/user', ...(given as Record<string, string>) };
  const words = ['stack', 'deploy', '--detach=true', '--resolve-image=never', ...files, stack];
  const socket = harness.socketPath;
  // Some files share a volume, or lack an external one. Only their first deployment may ask.
  const consents = [['--yes']];
  return {
    shoal: async () => {
      const { code, err } = await shoal([...words, ...(consents.pop() ?? [])], { socket, env });
      return code === 0 ? '' : err;
    },
    docker: () =>
      promisify(execFile)('docker', ['-H', `unix://${socket}`, ...words], {
        env: { ...env, PATH: process.env.PATH },
      }).then(() => '', String),
  };
}

/** One has an unknown IPAM driver; the other uses the network `host`, which this cluster lacks. */
const refused: readonly string[] = ['full-example', 'tailscale'];

describe('published stack files, deployed twice', { skip }, () => {
  const names = skip === false ? readdirSync(folder).sort() : [];
  for (const stack of names.filter((name) => existsSync(join(folder, name, 'requests.json')))) {
    for (const client of ['shoal', 'docker']) {
      const options = { skip: client === 'docker' && !hasDocker && 'docker is not installed' };
      test(`${stack}, by ${client} → the second time changes nothing`, options, async (t) => {
        const harness = await Harness.start();
        t.after(() => harness.stop());
        await createExternals(harness, stack);
        const deploy = clientsOf(harness, stack)[client] ?? assert.fail();
        const { store } = harness.backend;
        const empty = store.version;
        const error = await deploy();
        assert.equal(error !== '', refused.includes(stack), error);
        if (error !== '') {
          if (client === 'shoal') assert.equal(store.version, empty);
          return;
        }
        if (client === 'docker') {
          // The first repetition is noted on each service, for Docker's clients, and changes nothing else.
          const state = (): unknown[] => [
            store.view.service.all().map(({ meta, repeatedSpecVersion, ...rest }) => rest),
            store.view.service.all().map((one) => listRevisions(store.view, one).length),
          ];
          const before = state();
          assert.deepEqual([await deploy(), state()], ['', before]);
        }
        const { version } = store;
        assert.deepEqual([await deploy(), store.version], ['', version]);
      });
    }
  }
});
