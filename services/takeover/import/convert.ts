/**
 * Turns the objects of a Docker Swarm into those of Shoal, and tells what differs or blocks. Pure:
 * the same objects get the same ids, VXLAN ids and addresses in each call.
 */

import type { NodeLookup } from '#manager/state/places/places';
import type { ReadTx } from '#manager/state/store/types';
import { isRunning } from '#model/base/task-state';
import { isOwnKind } from '#model/stored/kinds';
import { type Resource, type Service, StoreSnapshot, type Task } from '#proto/gen/swarm';
import { type Finding, isBlocking } from '#services/daemon/takeover/finding';
import { blocks, type Converted, subjectOf } from '#services/daemon/takeover/findings';
import type { Inventory } from '#services/daemon/takeover/steps';
import { convertCluster } from './cluster.ts';
import { clusterVolumeFinding, configFindings, secretFindings } from './data.ts';
import { mountFindings } from './mounts.ts';
import { convertNetworks } from './networks.ts';
import { convertNode } from './nodes.ts';
import { type JoinedNodes, joinedNodes, placementFindings, pluginFindings } from './placement.ts';
import { nodesWithShares, placeResources, replicasOfService, slotNumbers } from './replicas.ts';
import { convertService, progressFindings, pruneFindings, specFindings } from './services.ts';
import { tagFindings } from './tags.ts';
import { viewOf } from './view.ts';

export interface Conversion {
  /** Includes the objects that block. No service is held. */
  readonly store: StoreSnapshot;
  /** Includes those of the inventories. */
  readonly findings: Finding[];
}

interface Surroundings {
  /** The converted objects, except services and tasks. */
  readonly view: ReadTx;
  readonly nodes: JoinedNodes;
  readonly dockerNodeOf: NodeLookup;
  /** The ids of the nodes with an inventory. */
  readonly examined: ReadonlySet<string>;
  readonly dataRoots: readonly string[];
  /** `KIND NAME` of the secrets, configs and networks that block. */
  readonly blocked: ReadonlySet<string>;
}

interface ConvertedService extends Converted<Service> {
  readonly tasks: readonly Task[];
  readonly resources: readonly Resource[];
}

/** A group does not list secrets and configs, so their services block in their place. */
function dataFindings(service: Service, { blocked }: Surroundings): Finding[] {
  const { secrets = [], configs = [] } = service.spec?.task?.container ?? {};
  const used = [
    ...secrets.map(({ secretName }) => `secret ${secretName}`),
    ...configs.map(({ configName }) => `config ${configName}`),
  ];
  return used
    .filter((name) => blocked.has(name))
    .map((name) =>
      blocks(subjectOf('service', service), `It uses the ${name}`, `Replace the ${name}`),
    );
}

function importService(
  docker: Service,
  tasks: readonly Task[],
  around: Surroundings,
): ConvertedService {
  const { view, nodes, blocked } = around;
  const object = convertService(docker, view);
  const replicas = replicasOfService(object, tasks, around.dockerNodeOf);
  const own = [
    ...specFindings(object, view),
    ...pluginFindings(object, view),
    ...pruneFindings(object),
    ...dataFindings(object, around),
  ];
  const isCutOff = (object.spec?.task?.networks ?? []).some(({ target }) =>
    blocked.has(`network ${view.network.get(target)?.spec?.annotations?.name}`),
  );
  const isExamined = (task: Task): boolean => isRunning(task) && around.examined.has(task.nodeId);
  // The other findings would follow from these, or matter only once they are remedied.
  const findings = own.some(isBlocking)
    ? own.filter(isBlocking)
    : [
        ...own,
        ...progressFindings(docker, tasks),
        ...(isCutOff ? [] : placementFindings(object, replicas, view, nodes)),
        ...mountFindings(object, tasks.some(isExamined), around.dataRoots),
      ];
  return {
    object: { ...object, dockerSlots: slotNumbers(object, replicas) },
    findings,
    tasks: replicas.flatMap(({ ended }) => ended),
    resources: placeResources(object, replicas),
  };
}

function objectsOf<T>(converted: readonly Converted<T>[]): T[] {
  return converted.map(({ object }) => object);
}

export function distinct(findings: readonly Finding[]): Finding[] {
  return [...new Map(findings.map((finding) => [JSON.stringify(finding), finding])).values()];
}

export function convertState(docker: StoreSnapshot, inventories: readonly Inventory[]): Conversion {
  const { version, secrets, configs, volumes, extensions } = docker;
  const clusters = docker.clusters.map(convertCluster);
  const nodes = docker.nodes.map(convertNode);
  const networks = convertNetworks(docker, inventories);
  const shared = [
    ...[...clusters, ...nodes, ...networks].flatMap(({ findings }) => findings),
    ...secrets.flatMap(secretFindings),
    ...configs.flatMap(configFindings),
    ...volumes.map(clusterVolumeFinding),
  ];
  const around: Surroundings = {
    view: viewOf({
      cluster: objectsOf(clusters),
      node: objectsOf(nodes),
      network: objectsOf(networks),
      secret: secrets,
      config: configs,
    }),
    nodes: joinedNodes(docker.nodes),
    examined: new Set(inventories.map(({ nodeId }) => nodeId)),
    dataRoots: [...new Set(inventories.map(({ dataRoot }) => dataRoot))],
    dockerNodeOf: nodesWithShares(docker.nodes, inventories),
    blocked: new Set(shared.filter(isBlocking).map(({ Kind, Name }) => `${Kind} ${Name}`)),
  };
  const tasks = Map.groupBy(docker.tasks, ({ serviceId }) => serviceId);
  const services = docker.services
    .filter(({ pendingDelete }) => !pendingDelete)
    .map((service) => importService(service, tasks.get(service.id) ?? [], around));
  const store = StoreSnapshot.create({
    ...{ version, secrets, configs, volumes, extensions },
    clusters: objectsOf(clusters),
    nodes: objectsOf(nodes),
    networks: objectsOf(networks),
    services: objectsOf(services),
    tasks: services.flatMap((service) => service.tasks),
    resources: [
      // Shoal's managers trust resources of their own kinds.
      ...docker.resources.filter(({ kind }) => !isOwnKind(kind)),
      ...services.flatMap((service) => service.resources),
    ],
  });
  const findings = distinct([
    ...shared,
    ...services.flatMap((service) => service.findings),
    ...tagFindings(objectsOf(services), inventories),
    ...inventories.flatMap(({ nodeId, findings }) =>
      findings.map((one) => ({ ...one, NodeId: nodeId })),
    ),
  ]);
  return { store, findings };
}
