/** Asks the nodes which bind sources they lack, and what their carried volumes hold. */

import { inspectedMountsMax } from '#model/base/limits';
import { isDockerVersion } from '#model/node/engine-version';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { NodeMountsJson, NodeVolumeJson } from '#services/shared/api-types/node';
import { type Api, unlessDenied, unlessUnsupported } from '#services/shared/client/api';
import { untilClear } from '#services/shared/client/wait';
import type { DeployContext } from '../context.ts';

export const inspectPath = '/shoal/v1/mounts/inspect';
/** A node reports a new volume within about two seconds, unless its report is cut off. */
const reportMsMax = 5_000;

/** A volume on one node. `state` is undefined if the node has not answered. */
export interface Copy {
  readonly name: string;
  readonly hostname: string;
  /** The node's version cannot carry paths. */
  readonly isOnEngine: boolean;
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
    const answer = await unlessDenied(
      client.post<{ Nodes: NodeMountsJson[] }>(inspectPath, { body }),
    );
    answers.push(...(answer?.Nodes ?? []));
  }
  return answers;
}

/** The sources that each of the nodes has reported as missing. */
export function absentIn(
  answers: readonly NodeMountsJson[],
  nodeIds: readonly string[],
  sources: readonly string[],
): string[] {
  const lacks = (id: string, source: string): boolean =>
    answers.some(({ NodeID, MissingSources }) => NodeID === id && MissingSources.includes(source));
  return sources.filter((source) => nodeIds.length > 0 && nodeIds.every((id) => lacks(id, source)));
}

/** Also those of nodes that are down or were removed. */
export async function listVolumes(client: Api): Promise<NodeVolumeJson[]> {
  const answer = await unlessUnsupported(
    client.get<{ Volumes: NodeVolumeJson[] }>('/shoal/v1/volumes'),
  );
  return (answer?.Volumes ?? []).filter(({ SetAside }) => !SetAside);
}

export type VolumePlace = Pick<NodeVolumeJson, 'Name' | 'NodeID' | 'Hostname'>;

export interface Survey {
  /** The volumes of all nodes that count. */
  readonly volumes: readonly VolumePlace[];
  /** Those that their node has, but has not reported. */
  readonly unlisted: readonly VolumePlace[];
  readonly copies: readonly Copy[];
}

function isAmong(all: readonly VolumePlace[], { Name, NodeID }: VolumePlace): boolean {
  return all.some((one) => one.Name === Name && one.NodeID === NodeID);
}

function isEngine({ Description }: NodeJson): boolean {
  const version = Description.Engine?.EngineVersion ?? '';
  return version !== '' && isDockerVersion(version);
}

/** Asks every node for the `names`, because its report in `listed` may be late or cut off. */
export async function surveyVolumes(
  client: Api,
  listed: readonly NodeVolumeJson[],
  names: readonly string[],
): Promise<Survey> {
  const nodes = await client.get<NodeJson[]>('/nodes');
  const ids = nodes.map(({ ID }) => ID);
  const answers = await inspectMounts(client, ids, 'Volumes', [...new Set(names)]);
  const found = answers.flatMap(({ NodeID, Volumes }) => {
    const Hostname = nodes.find(({ ID }) => ID === NodeID)?.Description.Hostname ?? '';
    return Volumes.map((state) => ({ Name: state.Name, NodeID, Hostname, state }));
  });
  const unlisted = found.filter((one) => !isAmong(listed, one));
  const volumes = [...listed.filter(({ Outdated }) => !Outdated), ...unlisted];
  const copies = volumes
    .filter(({ Name }) => names.includes(Name))
    .map(({ Name, NodeID, Hostname }) => ({
      name: Name,
      hostname: Hostname,
      isOnEngine: nodes.some((node) => node.ID === NodeID && isEngine(node)),
      state: found.find((one) => one.Name === Name && one.NodeID === NodeID)?.state,
    }));
  return { volumes, unlisted, copies };
}

/** The scheduler knows only the reports, and would start a task away from an unlisted volume. */
export async function awaitReports(context: DeployContext, { unlisted }: Survey): Promise<void> {
  if (unlisted.length === 0) return;
  await untilClear(
    context,
    { limitMs: reportMsMax, pace: 'quick', atLimit: () => {} },
    async () => {
      const listed = await listVolumes(context.client());
      return unlisted.every((one) => isAmong(listed, one)) ? undefined : 'a volume is not reported';
    },
  );
}
