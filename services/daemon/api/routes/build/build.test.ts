import assert from 'node:assert/strict';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { after, before, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import type { BuildRequest } from '#machine/builds/types';
import { type CallInit, Harness } from '../../testing/harness.ts';

const id = `sha256:${'ab'.repeat(32)}`;
let harness: Harness;
let seen: BuildRequest;
let archive = '';

before(async () => {
  harness = await Harness.start(new FakeClock(), 'worker');
  harness.backend.builds.build = async (request, report) => {
    seen = request;
    archive = request.context.kind === 'archive' ? await text(request.context.archive) : '';
    await report({ kind: 'stdout', text: 'step\n' });
    if (request.target === '') return id;
    throw new ShoalError('failed_precondition', 'failed', { details: { exitCode: '2' } });
  };
});
after(() => harness.stop());

async function build(query: string, init: CallInit = {}): Promise<readonly unknown[]> {
  const reply = await harness.call('POST', `/build?${encodeURI(query)}`, init);
  return reply.text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

describe('POST /build', () => {
  test('success → the output, the id and the tags', async () => {
    assert.deepEqual(await build('t=app&t=app:latest&buildargs={"A":"1","B":null}'), [
      { stream: 'step\n' },
      { aux: { ID: id } },
      { stream: 'Successfully built abababababab\n' },
      { stream: 'Successfully tagged app:latest\n' },
    ]);
    assert.deepEqual([...seen.args], [['A', '1']]);
  });

  test('quiet → only the id, but the output after a failure', async () => {
    assert.deepEqual(await build('q=1'), [{ stream: `${id}\n` }]);
    assert.deepEqual(await build('q=1&target=x'), [
      { stream: 'step\n' },
      { errorDetail: { code: 2, message: 'failed' }, error: 'failed' },
    ]);
  });

  test('secrets and logins → reach the build, apart from the archive', async () => {
    const key = Buffer.alloc(100_000, 7);
    const preamble = JSON.stringify({ Secrets: { key: key.toString('base64') } });
    const logins = JSON.stringify({ 'https://index.docker.io/v1/': { username: 'ann' } });
    const headers = { 'x-registry-config': Buffer.from(logins).toString('base64url') };
    await build(`preamble=${preamble.length}`, { raw: `${preamble}tar`, headers });
    const { signal } = new AbortController();
    assert.ok(key.equals((await seen.client.secret('key', signal)) ?? Buffer.alloc(0)));
    const login = await seen.client.login('docker.io', signal);
    assert.deepEqual([archive, login?.username], ['tar', 'ann']);
  });

  test('the daemon stops → the last line is an error', async () => {
    const own = await Harness.start(new FakeClock(), 'worker');
    own.backend.builds.build = async (_request, report, signal) => {
      await report({ kind: 'stdout', text: 'step\n' });
      await once(signal, 'abort');
      throw signal.reason;
    };
    const answer = await own.open('POST', '/build', { headers: { connection: 'close' } });
    const [body] = await Promise.all([text(answer), own.stop()]);
    assert.match(body, /"error":"the daemon stopped[^\n]*\n$/);
  });

  test('invalid parameters → 400', async () => {
    const queries = [
      't=UPPER',
      'labels=[',
      'platform=x',
      'memory=-1',
      'extrahosts=a',
      'preamble=-1',
    ];
    for (const query of queries) {
      assert.equal((await harness.call('POST', `/build?${query}`)).status, 400, query);
    }
  });
});
