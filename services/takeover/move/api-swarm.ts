/** A swarm behind the Engine API, which both Docker and Shoal serve. */
import { text } from 'node:stream/consumers';
import { parseExact, stringifyExact } from '#lib/text/exact-json';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { filtersParameter, path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import type { DockerSwarm, Service } from './systems.ts';

/** More filters could exceed the size of a request's head, so all objects are read instead. */
const filtersMax = 50;

function filtersOf(key: string, values: readonly string[] | undefined): string | undefined {
  if (values === undefined || values.length > filtersMax) return undefined;
  return filtersParameter(values.map((value) => `${key}=${value}`));
}

export function apiSwarm(client: Client): DockerSwarm {
  return {
    services: async (names): Promise<Service[]> => {
      const query = { filters: filtersOf('name', names) };
      const json = await text(await client.open('GET', '/services', { query }));
      const exact = parseExact<ServiceJson[]>(json);
      // The filter also matches the beginning of a name.
      const wanted = names && new Set(names);
      return (JSON.parse(json) as ServiceJson[])
        .map((service, index) => ({ ...service, specJson: stringifyExact(exact[index]?.Spec) }))
        .filter(({ Spec }) => wanted?.has(Spec.Name) ?? true);
    },
    tasks: async (serviceIds) => {
      const filters = filtersOf('service', serviceIds);
      const wanted = new Set(serviceIds);
      const tasks = await client.get<TaskJson[]>('/tasks', { filters });
      return tasks.filter(({ ServiceID = '' }) => wanted.has(ServiceID));
    },
    nodes: () => client.get<NodeJson[]>('/nodes'),
    networks: () => client.get('/networks'),
    update: async ({ ID, Version }, specJson) => {
      await client.post(path`/services/${ID}/update`, {
        // The API does not show the registry login of a service; this keeps it.
        query: { version: String(Version.Index), registryAuthFrom: 'spec' },
        headers: { 'content-type': 'application/json' },
        stream: [Buffer.from(specJson)],
      });
    },
    setAvailability: async ({ ID, Version, Spec }, availability) => {
      const query = { version: String(Version.Index) };
      const body = { ...Spec, Availability: availability };
      await client.post(path`/nodes/${ID}/update`, { query, body });
    },
  };
}
