/** Makes the first state of a takeover from Docker's converted state. Pure. */

import { takeovers, withDockerFacts } from '#model/takeover/records';
import {
  Meta,
  type Resource,
  type StoreSnapshot,
  Takeover,
  type TakeoverOrigin,
} from '#proto/gen/swarm';
import { asInDocker } from './keeper.ts';
import { clusterOrigin, dataOrigin, networkOrigin, nodeOrigin, origins } from './origins.ts';

/** Leaves all services in Docker, and adds the record of the takeover and the origins of the objects. */
export function firstState(
  store: StoreSnapshot,
  record: { readonly phase: string; readonly nodeId: string },
): StoreSnapshot {
  // Version 0 stands for a record that does not exist.
  const version = Math.max(1, store.version);
  const details = { meta: Meta.create({ version: { index: version } }) };
  const origin = (id: string, value: TakeoverOrigin): Resource =>
    origins.resourceOf(id, value, details);
  const takeover = Takeover.create({ phase: record.phase, details: JSON.stringify(record) });
  return {
    ...store,
    version,
    services: withDockerFacts(store).map(asInDocker),
    resources: [
      ...store.resources,
      takeovers.resourceOf(takeovers.kind, takeover, details),
      ...store.clusters.map((one) => origin(one.id, clusterOrigin(one, store.version))),
      ...store.nodes.map((one) => origin(one.id, nodeOrigin(one))),
      ...store.networks.map((one) => origin(one.id, networkOrigin(one))),
      ...[...store.secrets, ...store.configs].map((one) => origin(one.id, dataOrigin(one))),
    ],
  };
}
