import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ContainerSpecJson } from '#services/shared/api-types/specs';
import { settingsOf } from './settings.ts';

function shown(container: Partial<ContainerSpecJson>): ReturnType<typeof settingsOf> {
  const TaskTemplate = { ContainerSpec: { Image: 'web:1', ...container } };
  return settingsOf({ Spec: { Name: 'web', TaskTemplate } } as ServiceJson, (id) => id);
}

test('settings: variables → their names, and no value anywhere', () => {
  const groups = shown({ Env: ['KEY=hunter2=x', 'BARE'] });
  assert.deepEqual(groups.Data?.Variables, ['KEY', 'BARE']);
  assert.doesNotMatch(JSON.stringify(groups), /hunter2/);
});

test('settings: words with spaces, quotes or nothing → a line that a shell reads back', () => {
  const { Container } = shown({ Args: ['sh', '-c', "echo 'a b'", ''] });
  assert.deepEqual(Container?.Command, [String.raw`sh -c 'echo '\''a b'\''' ''`]);
});

test('settings: each form of a health check → says which one applies', () => {
  const forms = [
    {},
    { Healthcheck: { Test: ['NONE'] } },
    { Healthcheck: { Test: ['CMD-SHELL', 'test -f a || exit 1'] } },
    { Healthcheck: { Test: ['NONE'] }, Labels: { 'shoal.health-http': ':80/up' } },
  ];
  assert.deepEqual(
    forms.flatMap((form) => shown(form)['Health check']?.Check),
    ['that of the image, if it has one', 'turned off', 'test -f a || exit 1', 'HTTP GET :80/up'],
  );
});
