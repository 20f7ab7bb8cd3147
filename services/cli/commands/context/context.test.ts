import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { pack } from 'tar-stream';
import { contextPaths } from '#services/shared/client/contexts';
import { connectionError } from '#services/shared/client/dial';
import { defaultHost, endpointOf } from '#services/shared/client/endpoint';
import { writeContext } from '#services/shared/client/save-context';
import { shoal } from '../../testing/shoal.ts';

let env = { DOCKER_CONFIG: '' };
const configFile = (): string => join(env.DOCKER_CONFIG, 'config.json');

async function run(line: string, more = {}): Promise<string> {
  const { out, err } = await shoal(['context', ...line.split(' ')], { env: { ...env, ...more } });
  return out + err;
}

describe('shoal context', () => {
  beforeEach(() => {
    env = { DOCKER_CONFIG: fs.mkdtempSync(join(tmpdir(), 'shoal-context-')) };
  });
  afterEach(() => fs.rmSync(env.DOCKER_CONFIG, { recursive: true }));

  test('create, use, rm → commands follow, and other settings stay', async () => {
    fs.writeFileSync(configFile(), '{"psFormat":"x"}');
    await run('create prod --docker host=ssh://ana@m1 --description Shop');
    assert.equal(await run('use prod'), 'prod\n');
    assert.equal(endpointOf({}, env).host, 'ssh://ana@m1');
    assert.match(await run('ls'), /\ndefault .*\nprod \* +Shop +ssh:\/\/ana@m1\n$/);
    assert.equal(await run('inspect -f {{.Endpoints.docker.Host}}'), 'ssh://ana@m1\n');
    const overridden = { DOCKER_HOST: 'unix:///x' };
    assert.equal(await run('show', overridden), 'default\n');
    assert.match(await run('use prod', overridden), /DOCKER_HOST overrides/);
    assert.match(await run('rm prod'), /is the current one: add --force/);
    await run('rm --force prod');
    assert.equal(await run('ls -q'), 'default\n');
    assert.deepEqual(JSON.parse(fs.readFileSync(configFile(), 'utf8')), { psFormat: 'x' });
  });

  test("Docker's own current context → a hint, whose command keeps unknown keys", async () => {
    const Endpoints = { docker: { Host: 'ssh://m1' }, other: { a: 1 } };
    const paths = contextPaths(env.DOCKER_CONFIG, 'far');
    await writeContext(paths, { meta: { Name: 'far', Endpoints }, pems: {} });
    fs.writeFileSync(configFile(), '{"currentContext":"far"}');
    const endpoint = endpointOf({}, env);
    assert.equal(endpoint.host, defaultHost);
    const cause = Object.assign(new Error('ENOENT'), { syscall: 'connect' });
    assert.match(connectionError(endpoint, cause).message, /"shoal context use far"/);
    await run('use far');
    assert.deepEqual(endpointOf({}, env), { host: 'ssh://m1' });
    assert.deepEqual(JSON.parse(fs.readFileSync(paths.metaFile, 'utf8')).Endpoints, Endpoints);
  });

  test("import: an archive that ends with its last file, as Docker's → accepted", async () => {
    const meta = JSON.stringify({ Name: 'old', Endpoints: { docker: { Host: 'ssh://m1' } } });
    const tar = pack();
    tar.entry({ name: 'meta.json' }, meta);
    tar.finalize();
    const whole = await buffer(tar as unknown as AsyncIterable<Uint8Array>);
    const input = whole.subarray(0, 512 + meta.length);
    assert.equal((await shoal(['context', 'import', 'new', '-'], { env, input })).err, '');
    assert.equal(await run('inspect -f {{.Name}} new'), 'new\n');
  });

  test('bad input → the reason, and no change', async () => {
    await run('create prod --docker host=ssh://m1');
    fs.writeFileSync(configFile(), '{}');
    for (const [line, reason] of [
      ['create prod --docker host=ssh://m2', /already exists/],
      ['create default --docker host=ssh://m2', /cannot be the name/],
      ['create new --docker host=m2', /want unix:/],
      ['create new --docker ssh://m2', /want host=ADDRESS/],
      ['create new --docker host=tcp://m2,cacert=a', /want host=ADDRESS/],
      [`import new ${configFile()}`, /cannot import .*give the tar file/],
      [`import new ${configFile()}.gone`, /cannot import .*ENOENT/],
      ['import new -', /cannot import the input/],
      ['use new', /context "new" not found/],
      ['rm new', /context "new" not found/],
      ['rm default', /cannot be removed/],
    ] as const) {
      assert.match(await run(line), reason);
    }
    assert.equal(await run('ls --format {{.DockerEndpoint}}'), `${defaultHost}\nssh://m1\n`);
  });
});
