import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import type { Loaded } from '../load.ts';
import { renderProject } from '../render.ts';
import { loadProject } from '../testing/compose-project.ts';
import { stackSpecs } from './stack-specs.ts';

function load(...keys: readonly string[]): Loaded {
  const secrets = 'secrets: {one: {external: true}, two: {external: true}}';
  const texts = keys.map((text) => `{services: {a: {image: b, ${text}}}, ${secrets}}`);
  const files = Object.fromEntries(texts.map((text, index) => [`${index}.yml`, text]));
  return loadProject({ files }, ...Object.keys(files));
}

function labelsOf(loaded: Loaded): object {
  const [service] = stackSpecs('s', loaded, []).services;
  const { [stackLabel]: _, ...labels } = service?.TaskTemplate.ContainerSpec.Labels ?? {};
  return labels;
}

test('compose: env of a secret, http of a health check → labels, also after stack config', () => {
  const loaded = load(
    'labels: {shoal.secret-env: two}, healthcheck: {test: check}, secrets: [one, two]',
    'secrets: [{source: one, env: A}, {source: two, target: /t, env: B}]',
    'healthcheck: {test: !reset null, http: 80/up}',
  );
  const labels = { 'shoal.secret-env': 'two,A=one,B=/t', 'shoal.health-http': ':80/up' };
  assert.deepEqual(labelsOf(loaded), labels);
  const again = loadProject({ files: { all: renderProject(loaded.project) } }, 'all');
  assert.deepEqual(labelsOf(again), labels);
});

test('compose: a wrong env or http → refused with its place', () => {
  const cases = [
    ['secrets: [{source: one, env: "A=1"}]', /0\.yml.*must be the name of a variable/],
    ['configs: [{source: one, env: A}]', /0\.yml.*env/],
    ['healthcheck: {http: /up}', /0\.yml.*write \[HOST\]:PORT\/PATH/],
    ['healthcheck: {http: ":80", test: check}', /0\.yml.*both test and http/],
  ] as const;
  for (const [keys, reason] of cases) assert.throws(() => labelsOf(load(keys)), reason);
});

test('compose: a list as a repeated label, a YAML list or lines → joined; a later file replaces it', () => {
  const expected = { 'shoal.secret-env': 'one,two' };
  for (const form of [
    '[shoal.secret-env=one, shoal.secret-env=two]',
    '{shoal.secret-env: [one, two]}',
    '{shoal.secret-env: "one\\ntwo\\n"}',
  ]) {
    assert.deepEqual(labelsOf(load(`labels: ${form}`)), expected);
    assert.deepEqual(labelsOf(load('labels: [shoal.secret-env=x]', `labels: ${form}`)), expected);
  }
  assert.throws(() => load('labels: {other: [a, b]}'), /must be a text/);
});

test('compose: another setting twice → the last one in its plain spelling, with a warning', () => {
  const loaded = load('labels: [shoal.volumes.away=wait, shoal.volumes.away=Move]');
  assert.deepEqual(labelsOf(loaded), { 'shoal.volumes.away': 'move' });
  assert.match(loaded.warnings.join(), /labels\[0\] is ignored: a later entry sets the same label/);
});

test('compose: runtime → a label; a path → refused', () => {
  assert.deepEqual(labelsOf(load('runtime: crun')), { 'shoal.runtime': 'crun' });
  assert.throws(() => load('runtime: /bin/crun'), /not the name of a runtime/);
});

test("compose: userns_mode → a label; Podman's modes → ignored; a mistyped one → refused", () => {
  for (const mode of ['private', 'host'])
    assert.deepEqual(labelsOf(load(`userns_mode: ${mode}`)), { 'shoal.userns': mode });
  assert.deepEqual(labelsOf(load('userns_mode: ""')), {});
  assert.deepEqual(labelsOf(load('userns_mode: keep-id')), {});
  const both = load('userns_mode: host, labels: {shoal.userns: private}');
  assert.throws(() => labelsOf(both), /contradicts/);
  assert.throws(() => load('userns_mode: privat'), /userns_mode.*private or host/);
});

test("compose: the project's name in a label → a warning, unless the label names a secret", () => {
  const warningsOf = (labels: string): readonly string[] => {
    const file = `name: shop\nservices: {a: {image: b, deploy: {labels: ${labels}}}}`;
    return loadProject({ files: { file } }, 'file').warnings;
  };
  assert.deepEqual(warningsOf('{shoal.route.users: $COMPOSE_PROJECT_NAME-a}'), []);
  assert.deepEqual(warningsOf('[shoal.route.certificate=$COMPOSE_PROJECT_NAME-a]'), []);
  assert.equal(warningsOf('{other: $COMPOSE_PROJECT_NAME-a}').length, 1);
});

test('compose: a variable without quotes in braces or brackets → advises quotes', () => {
  for (const keys of [`user: ./\${ENV}/key`, `user: \${A:-b}`, `command: [a, \${B}]`]) {
    assert.throws(() => load(keys), /line 1: Inside .* in quotes/, keys);
  }
});

test('compose: http of a health check with a host → the label keeps it', () => {
  const labels = labelsOf(load('healthcheck: {http: "a.test:80"}'));
  assert.deepEqual(labels, { 'shoal.health-http': 'a.test:80/' });
});
