import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { ContainerSpec } from '#proto/gen/swarm';
import { parseGpus } from '../settings/types/gpus.ts';
import { neededBy } from './policy.ts';
import { hostAccessOf, validateHostAccess } from './settings.ts';

describe('host access', () => {
  test('GPUs in the notations of --gpus → requests', () => {
    const one = { driver: '', count: 1, ids: [], capabilities: [] };
    for (const [text, expected] of [
      ['all', { count: -1 }],
      ['driver=amd', { driver: 'amd' }],
      ['"device=0,GPU-3a"', { count: 0, ids: ['0', 'GPU-3a'] }],
      ['"capabilities=gpu,video",2', { count: 2, capabilities: ['video'] }],
    ] as const) {
      assert.deepEqual(parseGpus(text), { ...one, ...expected });
    }
  });

  test('wrong or contradicting settings → refused with the field', () => {
    const shared = { 'shoal.host-namespaces': 'uts,ipc' };
    const cases: [Partial<ContainerSpec>, RegExp][] = [
      [{ labels: { 'shoal.privileged': 'yes' } }, /true or false.*Labels\.shoal\.privileged/],
      [{ labels: { 'shoal.devices': 'zero' } }, /invalid device "zero"/],
      [{ labels: { 'shoal.devices': '/dev/zero:/dev/a,/dev/null:/dev/a' } }, /duplicate device/],
      [{ labels: { 'shoal.gpus': '2,device=0' } }, /either a count or devices/],
      [{ labels: { 'shoal.gpus': 'many' } }, /all or a number/],
      [{ labels: { 'shoal.host-namespaces': 'mnt' } }, /pid, ipc, uts or cgroup/],
      [{ labels: shared, hostname: 'a' }, /Spec\.Hostname/],
      [{ labels: shared, sysctls: { 'kernel.shmmax': '1' } }, /would change the node/],
    ];
    for (const [spec, message] of cases) {
      const validate = (): void => validateHostAccess('Spec', ContainerSpec.create(spec));
      assert.throws(validate, { code: 'invalid_argument', message });
    }
  });

  test('any labels → each access that they give needs its permission', async () => {
    const values = {
      'shoal.privileged': fc.constantFrom('true', 'false'),
      'shoal.devices': fc.constantFrom('', ',', ' /dev/null', 'a.com/b=c'),
      'shoal.gpus': fc.constantFrom('', ';1', 'all'),
      'shoal.host-namespaces': fc.constantFrom('', ',pid', 'ipc, uts'),
    };
    const property = fc.property(fc.record(values, { requiredKeys: [] }), (labels) => {
      const { isPrivileged, devices, cdiDevices, gpus, namespaces } = hostAccessOf(labels);
      const needed = neededBy(labels);
      assert.equal(needed.includes('privileged'), isPrivileged);
      assert.ok(needed.includes('devices') || [devices, cdiDevices, gpus].flat().length === 0);
      assert.ok(needed.includes('host-namespaces') || namespaces.length === 0);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });
});
