import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { renderProject } from '../render.ts';
import { stackSpecs } from '../specs/stack-specs.ts';
import { loadProject } from '../testing/compose-project.ts';

test('build in several files → one mapping, each context from the file that names it', () => {
  const files = {
    'base/a.yml': 'services: {a: {build: {context: src, args: [A=1, B=1]}}}',
    'sub/b.yml': 'services: {b: {build: {additional_contexts: [x=../x, y=docker-image://y]}}}',
    '1.yml':
      'include: [sub/b.yml]\n' +
      'services: {a: {extends: {file: base/a.yml, service: a}}, c: {build: ./c}}',
    '2.yml': 'services: {a: {build: {args: {B: 2}}}, c: {build: {target: t}}}',
  };
  const { project } = loadProject({ files }, '1.yml', '2.yml');
  assert.deepEqual(parse(renderProject(project), { version: '1.1' }).services, {
    a: { build: { context: '/app/base/src', args: { A: '1', B: '2' } } },
    b: {
      build: { context: '/app/sub', additional_contexts: { x: '/app/x', y: 'docker-image://y' } },
    },
    c: { build: { context: '/app/c', target: 't' } },
  });
});

test('build without image → the image is STACK-SERVICE, as in Compose', () => {
  const files = { '1.yml': 'services: {Web: {build: .}, db: {build: ., image: mine}}' };
  const { services } = stackSpecs('shop', loadProject({ files }, '1.yml'));
  assert.deepEqual(
    services.map(({ TaskTemplate }) => TaskTemplate.ContainerSpec.Image),
    ['shop-web:latest', 'mine:latest'],
  );
});
