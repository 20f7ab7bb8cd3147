/** Requests of clients: nested JSON, filtered lists and `docker run`. */
import { parseNestedJson } from '#lib/text/nested-json';
import { context, createFixture } from '#manager/control/testing/fixture';
import { ListTasksRequest, ListTasksRequestFilters, Task } from '#proto/gen/swarm';
import { Reader } from '#services/daemon/api/convert/reader';
import { networkSettingsOf } from '#services/daemon/api/convert/run/network-settings';
import { bodyJsonLimits } from '#services/daemon/api/limits';
import type { Parse, ParserRow } from '../row.ts';

/** Lists one task of each service, filtered by service IDs like `docker service ps`. */
async function listTasks(size: number): Promise<Parse> {
  const { store, control } = createFixture();
  const ids = Array.from({ length: size }, (_, index) => `id${index}`);
  await store.update((tx) => {
    for (const id of ids) tx.create('task', Task.create({ id, serviceId: id }));
  });
  const filters = ListTasksRequestFilters.create({ serviceIds: ids, idPrefixes: ids });
  return () => control.listTasks(ListTasksRequest.create({ filters }), context);
}

/** Publishes every exposed port, as with `-P` and a range in `-p`. */
function publishPorts(size: number): Parse {
  const ports = Array.from({ length: size }, (_, index) => `${index + 1}/tcp`);
  const host = {
    PublishAllPorts: true,
    PortBindings: Object.fromEntries(ports.map((p) => [p, []])),
  };
  return () => networkSettingsOf(new Reader({}, ''), new Reader(host, 'HostConfig'), ports);
}

export const requestRows: readonly ParserRow[] = [
  {
    name: 'request: lists inside one another',
    usual: 10,
    prepare: (size) => {
      const text = '['.repeat(size) + ']'.repeat(size);
      return () => parseNestedJson(text, bodyJsonLimits);
    },
    refused: { size: 101, message: /more than 100 nested lists and objects/ },
  },
  { name: 'request: tasks by id', usual: 100, prepare: listTasks },
  { name: 'container: published ports', usual: 100, prepare: publishPorts },
];
