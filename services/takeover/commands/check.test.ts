import assert from 'node:assert/strict';
import { readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { durationOfMs } from '#model/base/time';
import { Driver, HealthConfig, type StoreSnapshot } from '#proto/gen/swarm';
import { type Answers, shoal } from '#services/cli/testing/shoal';
import type { TakeoverContext } from '../context.ts';
import {
  container,
  inventory,
  named,
  overlay,
  type ServiceInit,
  service,
  swarm,
  task,
} from '../import/testing/docker-swarm.ts';
import { withSample } from '../state/testing/samples.ts';
import { renderCheck } from './check.ts';
import { renderPlan } from './plan.ts';
import { type Survey, survey } from './survey.ts';

function surveyOf(parts: Partial<StoreSnapshot>, more: Partial<Survey> = {}): Survey {
  return { docker: swarm(parts), inventories: [], unexamined: [], records: undefined, ...more };
}

function onFolder(command: string, dockerRoot: string, ...flags: readonly string[]): string[] {
  const host = `unix://${dockerRoot}/no-engine.sock`;
  return ['takeover', command, '--docker-root', dockerRoot, '--docker-host', host, ...flags];
}

async function filesOf(root: string): Promise<string[]> {
  const names = (await readdir(root, { recursive: true })).sort();
  return Promise.all(
    names.map(async (name) => `${name} ${(await stat(join(root, name))).ctimeMs}`),
  );
}

test('check and plan: a locked folder, no Engine, no shoald → reports, and no file changes', async () => {
  await withSample('locked', async ({ dockerRoot, api }) => {
    const key = join(dockerRoot, 'key');
    await writeFile(key, (api['/swarm/unlockkey'] as { UnlockKey: string }).UnlockKey);
    const before = await filesOf(dockerRoot);
    const run = (command: string, ...flags: readonly string[]) =>
      shoal(onFolder(command, dockerRoot, '--unlock-key-file', key, ...flags), {
        socket: join(dockerRoot, 'no-shoald.sock'),
      });
    const checked = await run('check');
    assert.equal(checked.code, 0, checked.err);
    assert.match(checked.err, /so this report assumes none: cannot connect to /);
    assert.match(
      checked.out,
      /with autolock:\n {2}2 nodes \(2 managers\)\n {2}2 services, 1 job, /,
    );
    assert.match(checked.out, /Not examined \(2 nodes\):\n {2}m1, w1\n/);
    const { groups } = JSON.parse((await run('plan', '--format', 'json')).out);
    assert.deepEqual(
      groups.map(({ name, networks }: { name: string; networks: string[] }) => [name, networks]),
      [
        ['migrate', []],
        ['db', ['back']],
      ],
    );
    assert.deepEqual(await filesOf(dockerRoot), before);
  });
});

test('check: a takeover has started → asks each node; a blocker there gives exit code 1', async () => {
  await withSample('plain', async ({ dockerRoot, api }) => {
    const nodes = api['/nodes'] as { ID: string; Description: { Hostname: string } }[];
    const nodeId = nodes.find(({ Description }) => Description.Hostname === 'm1')?.ID ?? '';
    const finding = {
      severity: 'blocks',
      kind: 'volume',
      name: 'v',
      node: 'm1',
      problem: 'p',
      remedy: 'r',
    } as const;
    const result = { ...inventory(nodeId, {}), findings: [finding], coversHost: true };
    const answers: Answers = {
      'GET /version': { body: { Platform: { Name: 'Shoal' } } },
      'GET /info': { body: { Swarm: { LocalNodeState: 'active', ControlAvailable: true } } },
      'GET /shoal/v1/takeover': {
        body: { takeover: { value: { phase: 'moving', nodeId } }, groups: [] },
      },
      'GET /nodes': { body: nodes },
      'GET /services': { body: [] },
      'POST /shoal/v1/takeover/steps/examine': { body: { result: [] } },
      'POST /shoal/v1/takeover/steps/inventory': { body: { result } },
    };
    const { code, out } = await shoal(onFolder('check', dockerRoot, '--format', 'json'), {
      answers,
    });
    const { findings, notExamined } = JSON.parse(out);
    assert.deepEqual([code, findings[0]], [1, { ...finding, nodeId }]);
    // Both nodes have answered as m1.
    assert.match(JSON.stringify(notExamined), /^\[\{"hostname":"w1","reason":"its Docker[^}]*\}]$/);
    assert.match(findings[1].problem, /^It does not answer: its Docker Engine is locked/);
  });
});

test('check and plan: shoald is locked, fails or breaks off → an error instead of a report', async () => {
  const version = { 'GET /version': { body: { Platform: { Name: 'Shoal' } } } };
  const info = (LocalNodeState: string, ControlAvailable: boolean): Answers => ({
    ...version,
    'GET /info': { body: { Swarm: { LocalNodeState, ControlAvailable } } },
  });
  const cases: readonly Answers[] = [
    { 'GET /version': { body: '{', breaksOff: true } },
    info('locked', false),
    info('pending', false),
    { ...info('active', true), 'GET /shoal/v1/takeover': { status: 503, body: 'no leader' } },
  ];
  await withSample('plain', async ({ dockerRoot }) => {
    for (const [at, answers] of cases.entries()) {
      const words = onFolder(at % 2 === 0 ? 'check' : 'plan', dockerRoot);
      const { code, out, err } = await shoal(words, { answers });
      assert.deepEqual([code, out], [1, '']);
      assert.match(err, /shoald cannot tell whether a takeover has started: /);
    }
    const fresh = await shoal(onFolder('check', dockerRoot), { answers: info('inactive', false) });
    assert.match(fresh.out, /Next: `shoal takeover plan`/);
    assert.doesNotMatch(fresh.err, /cannot tell/);
  });
});

test('check: shoald accepts the connection and is silent → an error after the deadline', async () => {
  const clock = new FakeClock();
  const client = { get: () => new Promise(() => undefined), close: () => undefined };
  const asked = survey({ client: () => client } as unknown as TakeoverContext, {}, clock);
  clock.advance(10_000);
  await assert.rejects(asked, /whether a takeover has started: it did not answer within 10 s/);
});

test('check: many objects with the same problem → one entry', () => {
  const logDriver = Driver.create({ name: 'awslogs' });
  const services = Array.from({ length: 25 }, (_, at) =>
    service(`s${at}`, { task: { logDriver } }),
  );
  const { text, isBlocked } = renderCheck(surveyOf({ services }), undefined);
  assert.ok(isBlocked);
  assert.equal(text.match(/awslogs/g)?.length, 1);
  assert.match(text, /25 services: s0, s1, s2,.* s19\s+and\s+5\s+more\n/s);
  assert.match(text, /25 objects block the takeover/);
});

test('check and plan: control characters in names → escaped, as text and as JSON', () => {
  const evil = 'a\u001b[2J\u009b\u202e\nBlocks:';
  const services = [service('app', { stack: evil, spec: { annotations: named(evil) } })];
  const inventories = [inventory('n1', { hostname: evil, containers: [container(evil)] })];
  const found = surveyOf(
    { services },
    { inventories, unexamined: [{ hostname: evil, reason: evil }] },
  );
  for (const render of [renderCheck, renderPlan]) {
    for (const format of [undefined, 'json'] as const) {
      const { text } = render(found, format);
      assert.doesNotMatch(text.replaceAll('\n', ''), /[\p{Cc}\u202e]/u);
      assert.ok((text.match(/^Blocks:/gm) ?? []).length <= 1);
      if (format === 'json') assert.equal(JSON.parse(text).notExamined[0].hostname, evil);
    }
  }
});

test('plan: the network of a proxy links the stacks → says so, with sizes and times', () => {
  const digest = `sha256:${'a'.repeat(64)}`;
  const init = { networks: ['proxy'], container: { image: `nginx:1@${digest}` } };
  const services = ['blog', 'shop'].map((stack) => service(`${stack}_web`, { ...init, stack }));
  const images = [
    { id: 'sha256:1', references: [`docker.io/library/nginx@${digest}`], bytes: 5e6 },
  ];
  const parts = {
    services,
    networks: [overlay('proxy', 4097)],
    tasks: services.map((one) => task(one, 1, 'n1')),
  };
  const inventories = [inventory('n1', { images })];
  const { text } = renderPlan(surveyOf(parts, { inventories }), undefined);
  assert.match(text, /The network proxy links 2 stacks/);
  assert.match(text, /images +1 \(5MB\)\n +interruption +3 to 13 s; blog_web and 1 more may/);
  assert.match(text, /5MB on n1/);
});

test('plan: a long grace period and health checks → names the slowest, and the time of an undo', () => {
  const checked = (test: string[], ms: number): ServiceInit['container'] => ({
    healthcheck: HealthConfig.create({ test, interval: durationOfMs(ms) }),
  });
  const containers: Record<string, ServiceInit['container']> = {
    worker: { stopGracePeriod: durationOfMs(45_000) },
    web: checked([], 20_000),
    db: checked(['CMD', 'true'], 5_000),
    off: checked(['NONE'], 90_000),
  };
  const services = Object.entries(containers).map(([name, own]) =>
    service(name, { networks: ['net'], container: { ...own } }),
  );
  const tasks = services.map((one) => task(one, 1, 'n1'));
  const found = surveyOf({ services, tasks, networks: [overlay('net', 4097)] });
  const { text } = renderPlan(found, undefined);
  assert.match(text, /interruption +3 to 48 s; worker may take 45 s to stop\n/);
  assert.match(text, /in an undo +23 to 68 s; Docker checks the health of web only after 20 s\n/);
});
