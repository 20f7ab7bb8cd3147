import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type Permission, permissions } from '#model/settings/table';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import { shmMount } from '../../parse/mount.ts';
import type { Loaded } from '../load.ts';
import { renderProject } from '../render.ts';
import { loadProject } from '../testing/compose-project.ts';
import { policyWarning } from './host-access.ts';
import { stackSpecs } from './stack-specs.ts';

function load(...keys: readonly string[]): Loaded {
  const texts = keys.map((text, index) => [`${index}.yml`, `services: {a: {image: b, ${text}}}`]);
  const files = Object.fromEntries(texts);
  return loadProject({ files }, ...Object.keys(files));
}

function labelsOf(loaded: Loaded, allowed: readonly Permission[] = permissions): object {
  const [service] = stackSpecs('s', loaded, allowed).services;
  const { [stackLabel]: _, ...labels } = service?.TaskTemplate.ContainerSpec.Labels ?? {};
  return labels;
}

const everything = [
  'privileged: true, pid: host, cgroup: host, gpus: all',
  'devices: [/dev/null, {source: /dev/zero, target: /dev/z, permissions: r}]',
  'deploy: {resources: {reservations: {devices: [{driver: cdi, device_ids: [a.com/b=c]}',
  '{driver: nvidia, device_ids: [0, 3], capabilities: [gpu, video]}]}}}',
].join(', ');

describe('compose: host access', () => {
  test('allowed → labels, also from the output of stack config', () => {
    const loaded = load(everything);
    assert.deepEqual(labelsOf(loaded), {
      'shoal.privileged': 'true',
      'shoal.devices': '/dev/null,/dev/zero:/dev/z:r,a.com/b=c',
      'shoal.gpus': 'count=all;driver=nvidia,device=0,3,capabilities=video',
      'shoal.host-namespaces': 'pid,cgroup',
    });
    assert.equal(policyWarning(loaded.project, permissions), undefined);
    const again = loadProject({ files: { all: renderProject(loaded.project) } }, 'all');
    assert.deepEqual(labelsOf(again), labelsOf(loaded));
  });

  test('not allowed → left out with a warning', () => {
    const loaded = load(everything);
    assert.deepEqual(labelsOf(loaded, ['privileged']), { 'shoal.privileged': 'true' });
    assert.match(
      policyWarning(loaded.project, ['privileged']) ?? '',
      /a \(devices, gpus, pid, cgroup\): .* --allow privileged,devices,host-namespaces/,
    );
  });

  test('empty values, namespace of another service → deployed without them', () => {
    const loaded = load('privileged: "", shm_size: "", devices: [""], pid: "service:b"');
    assert.deepEqual(labelsOf(loaded), {});
    assert.match(loaded.warnings.join(), /pid is ignored/);
  });

  test('wrong device → refused with its place, unless it is left out', () => {
    const loaded = load('devices: [zero]');
    assert.throws(() => labelsOf(loaded), /0\.yml, line 1: .*invalid device "zero"/);
    assert.deepEqual(labelsOf(loaded, []), {});
  });

  test('later file with the same target → replaces the device', () => {
    const loaded = load('devices: [/dev/null]', 'devices: ["/dev/zero:/dev/null"]');
    assert.deepEqual(labelsOf(loaded), { 'shoal.devices': '/dev/zero:/dev/null' });
  });

  test('shm_size → a mount without any permission, unless the service has one there', () => {
    const mounts = (keys: string): unknown =>
      stackSpecs('s', load(keys)).services[0]?.TaskTemplate.ContainerSpec.Mounts;
    assert.deepEqual(mounts('shm_size: 1gb'), [shmMount(2 ** 30)]);
    const own = 'volumes: [{type: tmpfs, target: /dev/shm}]';
    assert.deepEqual(mounts(`shm_size: 1gb, ${own}`), mounts(own));
  });
});
