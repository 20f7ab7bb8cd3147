/** Asks the nodes which bind sources they lack, and what their carried volumes hold. */
import { inspectedMountsMax } from '#proto/model/limits';
import type { NodeMountsJson, NodeVolumeJson } from '#services/api-types/node';
import { type Api, unlessUnsupported } from '#services/client/api';

export const inspectPath = '/shoal/v1/mounts/inspect';

/** A volume on one node. `state` is undefined if the node has not answered. */
export interface Copy {
  readonly name: string;
  readonly hostname: string;
  readonly state: NodeMountsJson['Volumes'][number] | undefined;
}

/** Has no answers if the daemon lacks the route, or if the user is a viewer. */
export async function inspectMounts(
  client: Api,
  NodeIDs: readonly string[],
  field: 'BindSources' | 'Volumes',
  values: readonly string[],
): Promise<NodeMountsJson[]> {
  const answers: NodeMountsJson[] = [];
  for (let at = 0; at < values.length; at += inspectedMountsMax) {
    const body = { NodeIDs, [field]: values.slice(at, at + inspectedMountsMax) };
    const answer = await unlessUnsupported(
      client.post<{ Nodes: NodeMountsJson[] }>(inspectPath, { body }),
    );
    answers.push(...(answer?.Nodes ?? []));
  }
  return answers;
}

/** The volumes of all nodes that count, also of nodes that are down or were removed. */
export async function listVolumes(client: Api): Promise<NodeVolumeJson[]> {
  const answer = await unlessUnsupported(
    client.get<{ Volumes: NodeVolumeJson[] }>('/shoal/v1/volumes'),
  );
  return (answer?.Volumes ?? []).filter(({ SetAside, Outdated }) => !SetAside && !Outdated);
}

export async function inspectCopies(
  client: Api,
  volumes: readonly NodeVolumeJson[],
  names: readonly string[],
): Promise<Copy[]> {
  const copies = volumes.filter(({ Name }) => names.includes(Name));
  const distinct = (field: 'NodeID' | 'Name'): string[] => [
    ...new Set(copies.map((copy) => copy[field])),
  ];
  const answers = await inspectMounts(client, distinct('NodeID'), 'Volumes', distinct('Name'));
  return copies.map(({ Name, NodeID, Hostname }) => ({
    name: Name,
    hostname: Hostname,
    state: answers
      .filter((answer) => answer.NodeID === NodeID)
      .flatMap(({ Volumes }) => Volumes)
      .find((volume) => volume.Name === Name),
  }));
}
