// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of Compose files
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { type Outcome, shoal } from '#services/cli/testing/shoal';
import type { Loose } from '#services/daemon/api/testing/harness';
import { defaultFiles } from './default-files.ts';
import { sourceOf } from './source.ts';

describe('the files of a stack', () => {
  let folder: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shoal-compose-'));
  });
  afterEach(() => rm(folder, { recursive: true }));

  /** Runs `stack config` on a service with these options. `given` are the files of --env-file. */
  async function config(
    options: string,
    files: Readonly<Record<string, string>> = {},
    given = Object.keys(files),
  ): Promise<Outcome> {
    const all = { ...files, 'c.yml': `services: {web: {image: a, ${options}}}` };
    for (const [name, text] of Object.entries(all)) await writeFile(join(folder, name), text);
    const flags = given.flatMap((name) => ['--env-file', join(folder, name)]);
    const outcome = await shoal(['stack', 'config', '-c', join(folder, 'c.yml'), ...flags]);
    return { ...outcome, err: outcome.err.replaceAll(`${folder}/`, '') };
  }

  test('--env-file cuts a password at $ → a warning with file, line and key, without the rest', async () => {
    const { out, err } = await config('user: "${SMTP_PASS}"', { 's.env': 'SMTP_PASS=Xy7$kQ2pLm' });
    assert.match(out, /user: Xy7$/m);
    assert.match(err, /^s\.env, line 1: SMTP_PASS loses a \$ .* single quotes\n$/);
    assert.doesNotMatch(err, /Xy7|kQ2/);
  });

  test('an error quotes a password or the content of a secret → masked, unlike other values', async () => {
    const variables = "DB_PW='aaaa$bbbb'\nS1=cccc-1\nS2=dddd-2\nPORT=eeee\nA_PASS=ports";
    const secrets = 'secrets: {a: {environment: S1}, b: {content: "${S2}"}}';
    const shown = { DB_PW: '***', S1: '***', S2: '***', PORT: 'eeee', A_PASS: 'ports' };
    await writeFile(join(folder, 's.env'), variables);
    for (const [name, value] of Object.entries(shown)) {
      const text = `services: {web: {image: a, ports: ["\${${name}}"]}}\n${secrets}`;
      await writeFile(join(folder, 'c.yml'), text);
      const flags = ['-c', join(folder, 'c.yml'), '--env-file', join(folder, 's.env')];
      const { err } = await shoal(['stack', 'config', ...flags]);
      assert.ok(err.includes(`invalid port "${value}"`), err);
    }
  });

  test('passwords in variables → secret texts, unless they are ordinary words of the plan', async () => {
    const given: Record<string, string> = { PW: 'first-1', CI_TOKEN: 'second-2', TAG: 'v1.2.3' };
    const context: Loose = { variable: (name: string) => given[name], note: () => undefined };
    const environment =
      'A: "${PW}", B_SECRET: third-3, URL: "pg://u:fourth-4@db/x", HOST: a.test, ' +
      'C_PASSWORD: postgres, D_PASSWORD: password, E_PASS: shop, F_PASS: data';
    const options = `command: "\${CI_TOKEN}", volumes: [/srv/a:/data], environment: {${environment}}`;
    const route = 'deploy: {labels: {shoal.route: shop.test}}';
    const file = join(folder, 'c.yml');
    await writeFile(file, `services: {web: {image: "postgres:\${TAG}", ${options}, ${route}}}`);
    const source = await sourceOf(context, 's', { composeFile: [file], envFile: [], profile: [] });
    assert.deepEqual(source.secretTexts().toSorted(), [
      'first-1',
      'fourth-4',
      'second-2',
      'third-3',
    ]);
  });

  async function including(item: string, rest = ''): Promise<Outcome> {
    await writeFile(join(folder, 'c.yml'), `name: blog\ninclude: [${item}]\n${rest}`);
    return shoal(['stack', 'config', '-c', join(folder, 'c.yml')]);
  }

  test('include of a part, short or long → its services, without a warning', async () => {
    for (const item of ['shoal:postgres-17', '{path: shoal:postgres-17}']) {
      const { out, err } = await including(item);
      assert.match(out, /^ {2}etcd:$/m);
      assert.equal(err, '');
    }
  });

  test("another image or count for a part's service → a warning for each", async () => {
    const own = 'services: {db: {image: a, deploy: {replicas: 3}}, etcd: {deploy: {replicas: 1}}}';
    const { err } = await including('shoal:postgres-17', own);
    assert.match(err, /^.*db\.image .*rename it\n.*etcd\.deploy\.replicas .*breaks the part.*\n$/);
  });

  test('a second file changes a part → an error or a warning at its line, unless it is harmless', async () => {
    await writeFile(join(folder, 'c.yml'), 'name: blog\ninclude: [shoal:postgres-17]');
    const withDb = async (db: string): Promise<Outcome> => {
      await writeFile(join(folder, 'o.yml'), `services: {db: {${db}}}`);
      const files = ['c.yml', 'o.yml'].flatMap((name) => ['-c', join(folder, name)]);
      return shoal(['stack', 'config', ...files]);
    };
    for (const [change, expected] of [
      ['deploy: {replicas: 5}', 0],
      ['deploy: {update_config: {parallelism: 0}}', 0],
      ['healthcheck: {disable: true}', 0],
      ['command: [postgres, -c, max_connections=80]', 1],
      ['command: !reset null', 1],
      ['hostname: db', 1],
      ['user: "1000:1000"', 1],
      ['networks: !override [default]', 1],
      ['environment: [POSTGRES_PASSWORD=hunter2]', 1],
      ['volumes: ["./sql:/docker-entrypoint-initdb.d/"]', 1],
    ] as const) {
      const { code, err } = await withDb(change);
      assert.equal(code, expected, change);
      assert.match(err, /^.*o\.yml, line 1.* the part.*\n$/, change);
      assert.doesNotMatch(err, /hunter2/);
    }
    const deploy = 'deploy: {replicas: "3", update_config: {order: stop-first, monitor: 1m}}';
    const rest = 'networks: {default: {aliases: [pg]}}, environment: {TZ: UTC}';
    assert.equal((await withDb(`${deploy}, ${rest}`)).err, '');
  });

  test('a part, and no name for the stack → the error says how to give one', async () => {
    await writeFile(join(folder, 'c.yml'), 'include: [shoal:postgres-17]');
    const { err } = await shoal(['stack', 'config', '-c', join(folder, 'c.yml')]);
    assert.match(err, /COMPOSE_PROJECT_NAME .*add "name: STACK" to your file/);
  });

  test('include of an unknown part → the line, and the parts that exist', async () => {
    for (const name of ['postgres', '../examples/shop', '']) {
      const { err } = await including(`"shoal:${name}"`);
      assert.match(err, /line 2.* has no part .*: it has shoal:postgres-17/);
    }
  });

  test('no -c → the file that Compose prefers, without its override file, and says so', async () => {
    let notes = '';
    const note = (text: string | Uint8Array): void => {
      notes += String(text).replaceAll(`${folder}/`, '');
    };
    const find = (): readonly string[] => defaultFiles({ variable: () => undefined, note }, folder);
    assert.throws(find, /this directory has none of compose\.yaml, compose\.yml, /);
    await writeFile(join(folder, 'compose.override.yml'), '');
    for (const name of ['docker-compose.yaml', 'docker-compose.yml', 'compose.yml']) {
      await writeFile(join(folder, name), '');
      notes = '';
      assert.deepEqual(find(), [join(folder, name)]);
    }
    assert.equal(
      notes,
      'Using compose.yml, not docker-compose.yml, docker-compose.yaml\n' +
        'compose.override.yml is not read: add it with -c compose.yml -c compose.override.yml\n',
    );
  });

  test('no -c, but COMPOSE_FILE → its files are merged', async () => {
    const [first, second] = [join(folder, '1.yml'), join(folder, '2.yml')];
    await writeFile(first, 'services: {web: {image: a}}');
    await writeFile(second, 'services: {web: {user: b}}');
    const env = { COMPOSE_FILE: `${first}:${second}` };
    const { out, err } = await shoal(['stack', 'config'], { env });
    assert.match(out, /image: a\n +user: b/);
    assert.match(err, /^Using .*1\.yml, .*2\.yml from COMPOSE_FILE\n$/);
  });

  test('two env files → a value uses the line above it before the earlier file', async () => {
    const { out } = await config('user: $B', { '1.env': 'A=1', '2.env': 'A=2\nB=${NO:-$A}' });
    assert.match(out, /user: "2"$/m);
  });

  test('an unset variable causes an error → it is named before the error', async () => {
    const { code, err } = await config('volumes: ["${DATA}:/d"]');
    assert.equal(code, 1);
    assert.match(err, /^Variables without a value count as empty: DATA\nError: c\.yml, line 1: /);
  });

  test('.env beside the file would change a default → a warning, unless --env-file is given', async () => {
    const files = { '.env': 'TAG=2\nOTHER=1', 'none.env': '' };
    const { out, err } = await config('user: "${TAG:-1}"', files, []);
    assert.match(out, /user: "1"$/m);
    assert.match(
      err,
      /^\.env sets TAG\. Shoal and docker stack do not read the file; Compose does/,
    );
    assert.equal((await config('user: "${TAG:-1}"', files, ['none.env'])).err, '');
  });
});
