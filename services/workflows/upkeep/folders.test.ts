import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeJson, ServiceJson } from '#services/shared/api-types/cluster';
import { upgradeNotes } from './folders.ts';

function nodes(EngineVersion: string): NodeJson[] {
  return ['a', 'b'].map((ID) => {
    const Description = { Hostname: ID, Engine: { EngineVersion } };
    return { ID, Spec: {}, Status: { State: 'ready' }, Description } as unknown as NodeJson;
  });
}

function service(
  Name: string,
  Target: string,
  Labels = {},
  Constraints: string[] = [],
): ServiceJson {
  const ContainerSpec = { Mounts: [{ Type: 'bind', Source: `/srv/${Name}`, Target }] };
  const TaskTemplate = { ContainerSpec, Placement: { Constraints } };
  return { Spec: { Name, Labels, TaskTemplate } } as unknown as ServiceJson;
}

test('node upgrade: from 0.6.0 → names the services that begin to wait, and no later upgrade does', () => {
  const services = [
    service('pg', '/var/lib/postgresql'),
    service('web', '/etc/nginx'),
    service('cache', '/cache', { 'shoal.volumes.shared': '/cache' }),
    service('roaming', '/data', { 'shoal.volumes.away': 'move' }),
    service('pinned', '/data', {}, ['node.hostname==a']),
  ];
  assert.deepEqual(upgradeNotes(nodes('0.6.0'), services, '0.7.0').slice(1, -1), ['  pg: /srv/pg']);
  assert.deepEqual(upgradeNotes(nodes('0.7.0'), services, '0.7.1'), []);
});
