import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { loadProject } from '#services/shared/compose/testing/compose-project';
import { splitCommand } from '#services/shared/parse/command-line';
import { app, proxy } from '#services/workflows/traefik/suggest/testing/specs';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const policy = `default-src 'self' "$HOME" \`id\` \\ # $(x)`;
const web = app('web', {
  'routers.r.rule': 'Host(`shop.test`)',
  'routers.r.middlewares': 'h,users,zip',
  'middlewares.h.headers.contentSecurityPolicy': policy,
  'middlewares.users.basicauth.users': 'ann\u001b[2J:$apr1$HASH,$2y$HASH:x,bob:{SHA}HASH',
  'middlewares.zip.compress': 'true',
});

function run(
  words: readonly string[],
  Stacks: readonly string[] = [],
  traefik = proxy(),
): Promise<Outcome> {
  const body = [traefik, web].map((Spec) => ({ Spec }));
  const answers = { 'GET /services': { body }, 'GET /shoal/v1/whoami': { body: { Stacks } } };
  return shoal(['route', 'suggest', ...words], { answers });
}

test('route suggest: its stack file and its command → the labels of its JSON; no hash, no escape', async () => {
  const { out, seen } = await run([]);
  const { Labels } = JSON.parse((await run(['--format', 'json'])).out);
  assert.equal(Labels['shoal.route.headers'], `Content-Security-Policy: ${policy}`);
  assert.ok(seen.every(({ request }) => request.startsWith('GET ')));
  assert.ok(!out.includes('HASH') && !out.includes('\u001b') && out.includes('[2J, bob;'), out);

  const lines = out.split('\n').filter((line) => line.startsWith('    '));
  const [, ...words] = splitCommand(lines.pop() ?? '');
  const file = `services:\n web:\n  image: a\n  deploy:\n   labels:\n${lines.join('\n')}`;
  const { project } = loadProject({ files: { file } }, 'file');
  assert.deepEqual(project.services.web?.deploy?.labels, Labels);

  const Spec = { ...web, Labels: {} };
  const updated = await shoal([...words, '-dq'], {
    answers: {
      'GET /services/web': { body: { ID: 'id', Version: { Index: 1 }, Spec } },
      'POST /services/id/update': { body: {} },
    },
  });
  assert.deepEqual((updated.seen[1]?.body as ServiceSpecJson | undefined)?.Labels, Labels);
});

test('route suggest: a user of one stack, or an unknown stack → an error and no proposal', async () => {
  const confined = await run([], ['shop']);
  assert.deepEqual([confined.code, confined.out], [1, '']);
  assert.match(confined.err, /other stacks may protect your hosts/);
  assert.match((await run(['blog'])).err, /nothing found in stack: blog/);
});

test('route suggest: --traefik-config → the same result in any encoding', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-suggest-'));
  t.after(() => rm(folder, { recursive: true }));
  const traefik = proxy('--configFile=/a.yml');
  assert.match((await run([], [], traefik)).err, /give its static configuration/);
  const text = '\uFEFFentryPoints:\r\n  a:\r\n    address: ":443"\r\nproviders:\r\n  swarm:\r\n';
  for (const content of [text, Buffer.from(text, 'utf16le')]) {
    await writeFile(join(folder, 'a.yml'), content);
    const { out } = await run(['--traefik-config', join(folder, 'a.yml')], [], traefik);
    assert.match(out, /^web: complete\n/);
  }
});
