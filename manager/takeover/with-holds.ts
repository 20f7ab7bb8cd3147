/** Makes the first state of a takeover from Docker's converted state. Pure. */
import { Meta, Resource, type StoreSnapshot, Takeover, TakeoverOrigin } from '#proto/gen/swarm';
import { takeoverKind, withDockerFacts } from '#proto/model/takeover';
import { asHeld } from './holds.ts';
import {
  clusterOrigin,
  dataOrigin,
  networkOrigin,
  nodeOrigin,
  originId,
  originKind,
} from './origins.ts';

/** Holds all services, and adds the record of the takeover and the origins of the objects. */
export function withHolds(
  store: StoreSnapshot,
  record: { readonly phase: string; readonly nodeId: string },
): StoreSnapshot {
  // Version 0 stands for a record that does not exist.
  const version = Math.max(1, store.version);
  const resource = (id: string, kind: string, value: Uint8Array): Resource =>
    Resource.create({
      id,
      kind,
      meta: Meta.create({ version: { index: version } }),
      payload: { type_url: '', value },
    });
  const origin = (id: string, value: TakeoverOrigin): Resource =>
    resource(originId(id), originKind, TakeoverOrigin.encode(value));
  const takeover = Takeover.create({ phase: record.phase, details: JSON.stringify(record) });
  return {
    ...store,
    version,
    services: withDockerFacts(store).map(asHeld),
    resources: [
      ...store.resources,
      resource(takeoverKind, takeoverKind, Takeover.encode(takeover)),
      ...store.clusters.map((one) => origin(one.id, clusterOrigin(one, store.version))),
      ...store.nodes.map((one) => origin(one.id, nodeOrigin(one))),
      ...store.networks.map((one) => origin(one.id, networkOrigin(one))),
      ...[...store.secrets, ...store.configs].map((one) => origin(one.id, dataOrigin(one))),
    ],
  };
}
