import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import type { Clock } from '#lib/clock';
import { FakeClock } from '#lib/testing/fake-clock';
import { never } from '../../runtime/testing/runtime-suite.ts';
import { resolveEndpoint } from './endpoint.ts';
import { parseReference } from './reference.ts';
import { RepositorySession } from './session.ts';
import { registrySettings } from './settings.ts';
import { RegistryClient } from './transport/http.ts';
import { uploadBlob } from './upload.ts';
import { leavingTimeToRefuse, retryUpload } from './upload-retry.ts';

type Answer = readonly [status: number, body?: string, headers?: Record<string, string>];
/** Undefined lets the registry answer as a healthy one does. */
type Script = (request: IncomingMessage) => Answer | undefined;

const auth = { username: 'ann', password: 'right' };
const healthy: Readonly<Record<string, Answer>> = {
  HEAD: [404],
  POST: [202, '', { location: '/upload' }],
  PUT: [201],
};

async function* content(): AsyncGenerator<Uint8Array> {
  yield Buffer.from('abc');
}

/** Answers as soon as it has the headers of a request. */
async function sessionWith(t: TestContext, script: Script): Promise<RepositorySession> {
  const server = createServer((request: IncomingMessage, response: ServerResponse) => {
    const [status = 500, body, headers] = script(request) ?? healthy[request.method ?? ''] ?? [];
    response.writeHead(status, headers).end(body);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = new RegistryClient(registrySettings({}));
  t.after(() => client.close().then(() => server.close()));
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const endpoint = { ...resolveEndpoint(host, []), schemes: ['http'] as const };
  return new RepositorySession(parseReference(`${host}/web`), auth, endpoint, client, 'push');
}

/** Uploads with retries, on a clock that records each pause in seconds and skips it. */
function push(session: RepositorySession, pauses: number[] = [], from?: string): Promise<string> {
  const clock: Clock = {
    now: () => 0,
    monotonic: () => 0,
    schedule: (delayMs, callback) => {
      pauses.push(delayMs / 1_000);
      queueMicrotask(callback);
      return { cancel: () => {} };
    },
  };
  const blob = { digest: 'd', size: 3, mountFrom: from, open: content };
  const context = { session, clock, signal: never, onRetry: () => {} };
  return retryUpload(context, () => uploadBlob(session, blob, never));
}

/** Gives these answers to the first requests with the method. */
function failing(method: string, ...answers: Answer[]): Script {
  return (request) => (request.method === method ? answers.shift() : undefined);
}

function challenge({ headers }: IncomingMessage): Answer {
  return [401, '', { 'www-authenticate': `Bearer realm="http://${headers.host}/token"` }];
}

describe('upload: refusals', () => {
  const quota = '{"errors":[{"code":"DENIED","message":"quota of 1 GiB exceeded"}]}';
  const cases: readonly [string, Answer, RegExp][] = [
    ['403', [403, quota], /^push access denied for .*login': the registry says: quota of 1 GiB/],
    ['403 in plain text', [403, 'blocked by policy\n'], /says: blocked by policy$/],
    ['403 as a page', [403, '<html>no</html>'], /forbids it for the given credentials$/],
    ['404', [404, '{"message":"no repository"}'], /^cannot push .*HTTP 404.*: no repository$/],
    ['413', [413], /HTTP 413 for blob d; raise the size limit/],
  ];
  for (const [title, answer, message] of cases) {
    it(`${title} → the registry's reason, at once`, async (t) => {
      const pauses: number[] = [];
      await assert.rejects(push(await sessionWith(t, failing('POST', answer)), pauses), {
        message,
      });
      assert.deepEqual(pauses, []);
    });
  }

  it('the token server refuses → its reason', async (t) => {
    const session = await sessionWith(t, (request) =>
      request.url?.startsWith('/token') ? [401, '{"details":"token expired"}'] : challenge(request),
    );
    await assert.rejects(push(session), /given credentials; the registry says: token expired$/);
  });

  it('a repeated upload to a proxy that refuses the size → its answer, with one byte sent', async (t) => {
    const session = await sessionWith(t, failing('PUT', [413, '', { connection: 'close' }]));
    let sentBytes = 0;
    async function* open(): AsyncGenerator<Uint8Array> {
      const context = { clock: new FakeClock(), signal: never };
      for await (const chunk of leavingTimeToRefuse(content(), context)) {
        sentBytes += chunk.length;
        yield chunk;
      }
    }
    const blob = { digest: 'd', size: 3, mountFrom: undefined, open };
    await assert.rejects(uploadBlob(session, blob, never), /HTTP 413/);
    assert.equal(sentBytes, 1);
  });
});

describe('upload: retries', () => {
  const date = 'Thu, 01 Jan 2026 00:00:00 GMT';
  const cases: readonly [string, Script, number[]][] = [
    ['503 four times', failing('PUT', [503], [503], [502], [408]), [5, 10, 15, 20]],
    ['the upload is lost', failing('PUT', [404]), [5]],
    ['429', failing('POST', [429], [429, '', { 'retry-after': '30' }]), [5, 30]],
    [
      'a date',
      failing('PUT', [503, '', { date, 'retry-after': date.replace(':00 ', ':42 ') }]),
      [42],
    ],
    ['an invalid Retry-After', failing('PUT', [503, '', { 'retry-after': 'soon' }]), [5]],
  ];
  for (const [title, script, wanted] of cases) {
    it(`${title} → sent after pauses of ${wanted.join(', ')} s`, async (t) => {
      const pauses: number[] = [];
      assert.equal(await push(await sessionWith(t, script), pauses), 'sent');
      assert.deepEqual(pauses, wanted);
    });
  }

  it('503 for good → fails at the fifth attempt', async (t) => {
    const pauses: number[] = [];
    await assert.rejects(push(await sessionWith(t, () => [503]), pauses), /HTTP 503/);
    assert.equal(pauses.length, 4);
  });

  it('a long Retry-After → fails and says when to come back', async (t) => {
    const session = await sessionWith(t, failing('PUT', [429, '', { 'retry-after': '3600' }]));
    await assert.rejects(push(session), /HTTP 429.*try again in 3600 seconds/);
  });
});

describe('upload: mounts', () => {
  /** Its tokens are their scopes. It mounts only with access to the source, and never says so. */
  const registry =
    (scopesMax: number): Script =>
    (request) => {
      const { pathname, searchParams } = new URL(request.url ?? '', 'http://registry');
      if (pathname === '/token') {
        const scopes = searchParams.getAll('scope');
        return scopes.length > scopesMax ? [400] : [200, JSON.stringify({ token: scopes.join() })];
      }
      const token = request.headers.authorization ?? '';
      if (!token.includes('repository:web:pull,push')) return challenge(request);
      const source = `repository:${searchParams.get('from')}:pull`;
      return token.includes(source) ? [201] : undefined;
    };

  it('the registry does not ask for access to the source → mounted', async (t) => {
    assert.equal(await push(await sessionWith(t, registry(2)), [], 'base'), 'mounted');
  });

  it('the token server refuses a second scope → sent', async (t) => {
    assert.equal(await push(await sessionWith(t, registry(1)), [], 'base'), 'sent');
  });
});
