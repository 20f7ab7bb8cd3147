import assert from 'node:assert/strict';
import { test } from 'node:test';
import { copyLabel, routeConsentLabel } from '#model/copies/names';
import type { CopyJson } from '#services/shared/api-types/copies';
import type { BuildSettings } from '#services/shared/compose/build/settings';
import { stackSpecs } from '#services/shared/compose/specs/stack-specs';
import { loadProject } from '#services/shared/compose/testing/compose-project';
import { routeFindings, sourceInCopy, specsInCopy } from './in-copy.ts';
import type { StackSource } from './source.ts';

const copy = {
  ...{ ID: 'a'.repeat(25), Source: 'shop', Stack: 'pr-1', SourceHosts: ['shop.test'] },
  ...{ Secrets: { token: 'pr-1_token' }, Configs: {}, SourceSecrets: ['token'] },
} as unknown as CopyJson;

function inCopy(compose: object, build?: StackSource['build']) {
  const files = { 'compose.yml': JSON.stringify(compose) };
  const loaded = loadProject({ files, stack: copy.Stack }, 'compose.yml');
  const source = sourceInCopy({ loaded, build } as StackSource, copy, () => build !== undefined);
  return { source, ...specsInCopy(stackSpecs(copy.Stack, source.loaded), copy) };
}

test("deploying to a copy: external and fixed names → the copy's own", () => {
  const web = {
    ...{ image: 'web', networks: ['proxy'], secrets: ['token', 'other'] },
    volumes: ['data:/data', 'media:/media'],
  };
  const { specs, notes } = inCopy({
    services: { web },
    networks: { proxy: { external: true } },
    volumes: { data: { name: 'shop_data' }, media: { external: true } },
    secrets: { token: { external: true }, other: { external: true } },
  });
  const { ContainerSpec, Networks } = specs.services[0]?.TaskTemplate ?? {};
  assert.deepEqual(Networks, [{ Target: 'pr-1_proxy', Aliases: ['shop_web', 'web'] }]);
  assert.deepEqual(
    ContainerSpec?.Mounts?.map(({ Source }) => Source),
    ['pr-1_data', 'pr-1_media'],
  );
  const secrets = ContainerSpec?.Secrets?.map(({ SecretName }) => SecretName);
  assert.deepEqual(secrets?.sort(), ['other', 'pr-1_token']);
  assert.equal(specs.services[0]?.Labels?.[copyLabel], copy.ID);
  assert.deepEqual([specs.externalNetworks, notes], [[], []]);
});

test('deploying to a copy: what would open it → left out, and named', () => {
  const volumes = { nfs: { driver_opts: { type: 'nfs', device: ':/files' } } };
  const labelled = (labels: object) => ({ deploy: { labels } });
  for (const [service, trace, note] of [
    [{ ports: ['8080:80'] }, '8080', 'its published ports'],
    [{ logging: { driver: 'syslog' } }, 'syslog', 'the log driver syslog'],
    [{ volumes: ['/srv:/d'] }, '/srv', 'the bind mount of /srv'],
    [{ volumes: ['nfs:/d'] }, ':/files', 'the driver or options of volume pr-1_nfs'],
    [labelled({ 'traefik.enable': 'true' }), 'traefik', 'the labels for other proxies'],
    [labelled({ 'shoal.route': 'pr.test' }), 'route', 'the route pr.test, which needs one of'],
  ] as const) {
    const { specs, notes } = inCopy({ services: { web: { image: 'web', ...service } }, volumes });
    assert.ok(!JSON.stringify(specs.services).includes(trace), trace);
    assert.match(notes.join(), new RegExp(`^pr-1_web runs without ${note}`));
  }
});

test('deploying to a copy: a drill → is not retried, unless it has a limit', () => {
  const policyOf = (restart_policy?: object) => {
    const deploy = { mode: 'replicated-job', labels: { 'shoal.drill': '@daily' }, restart_policy };
    const { specs } = inCopy({ services: { check: { image: 'web', deploy } } });
    return specs.services[0]?.TaskTemplate.RestartPolicy;
  };
  assert.equal(policyOf()?.Condition, 'none');
  assert.notEqual(policyOf({ max_attempts: 2 })?.Condition, 'none');
});

test("deploying to a copy: protected routes → not the source's host, and a new one needs consent", () => {
  const labels = { 'shoal.route': 'shop.test,pr.test', 'shoal.route.allow': '192.0.2.0/24' };
  const { services } = inCopy({ services: { web: { image: 'web', deploy: { labels } } } }).specs;
  const { Labels = {} } = services[0] ?? {};
  assert.deepEqual([Labels['shoal.route'], Labels[routeConsentLabel]], ['pr.test', copy.ID]);
  const texts = routeFindings(copy, [], services).map(({ Harm, Text }) => `${Harm}: ${Text}`);
  assert.match(texts.join('\n'), /^access: .* pr\.test reaches a copy of shop, .* secrets token$/);
  assert.deepEqual(routeFindings(copy, services, services), []);
});

test("deploying to a copy: a build → a tag and a label of the copy, and none of the source's tags", async () => {
  const services = {
    web: { image: 'shop:1', build: '.' },
    worker: { image: 'shop:1' },
    db: { image: 'postgres' },
  };
  const { source } = inCopy(
    { services },
    async ({ labels }, tags) => `${labels[copyLabel]} ${tags}`,
  );
  const tag = source.loaded.project.services.web?.image ?? '';
  assert.match(tag, /^pr-1-web:copy-[a-z\d]{12}$/);
  const images = Object.values(source.loaded.project.services).map(({ image }) => image);
  assert.deepEqual(images.sort(), ['postgres', tag, tag]);
  assert.equal(await source.build({} as BuildSettings, [tag, 'shop:latest']), `${copy.ID} ${tag}`);
});
