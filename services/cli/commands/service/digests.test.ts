import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { runningImages } from './digests.ts';

test('digests: pinned, reported, unknown, ended and scheduled → one row for each image that runs', () => {
  const digest = `sha256:${'a'.repeat(64)}`;
  const taskOf = (ServiceID: string, Image: string, State: string, ImageDigest = ''): TaskJson =>
    ({
      ServiceID,
      Spec: { ContainerSpec: { Image } },
      Status: { State, ContainerStatus: { ImageDigest } },
    }) as unknown as TaskJson;
  const tasks = [
    taskOf('web', `nginx:1@${digest}`, 'running'),
    taskOf('api', 'nginx', 'starting', digest),
    taskOf('web', 'redis:7', 'running'),
    taskOf('web', 'old', 'shutdown'),
  ];
  const services = ['web', 'api'].map((ID) => ({ ID, Spec: { Name: ID } }) as ServiceJson);
  const Spec = { Name: 'night', TaskTemplate: { ContainerSpec: { Image: 'report:1' } } };
  services.push({ ID: 'night', Spec, JobStatus: { Schedule: {} } } as ServiceJson);
  assert.deepEqual(runningImages(tasks, services), [
    { image: `docker.io/library/nginx@${digest}`, services: ['api', 'web'], tasks: 2 },
    { image: 'redis:7', services: ['web'], tasks: 1 },
    { image: 'report:1', services: ['night'], tasks: 0 },
  ]);
});
