/** Networks of a stack: creates them, and finds the ids by which services refer to them. */

import { isRefusedAs } from '#model/reasons/refusals';
import type { NetworkJson } from '#services/shared/api-types/node';
import type { NetworkSpecJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { path } from '#services/shared/client/api';
import { untilClear } from '#services/shared/client/wait';
import { nodeNetworks } from '#services/shared/compose/specs/references';
import type { StackSpecs } from '#services/shared/compose/specs/stack-specs';
import type { DeployContext } from '../context.ts';
import { networkIdOrName } from '../service/reference-ids.ts';
import { writeOnce } from '../wait/elections.ts';
import { announce } from './announce.ts';
import { otherStackOf } from './objects.ts';
import { attemptOn, type Refuse } from './refusals.ts';

/** Far longer than most tasks take to stop. After it, the deployment fails with the reason. */
const removalWaitMs = 120_000;

async function isBeingRemoved(context: DeployContext, name: string): Promise<boolean> {
  try {
    await context.client().get(path`/networks/${name}`);
    return false;
  } catch (error) {
    return isRefusedAs(error, 'being-removed');
  }
}

/** After `stack rm`, a network keeps its name until its last task has stopped. */
export async function awaitRemovals(
  context: DeployContext,
  { networks }: StackSpecs,
): Promise<void> {
  const wait = {
    limitMs: removalWaitMs,
    pace: 'quick',
    pausesFirst: true,
    atLimit: () => {},
  } as const;
  const waits = networks.map(async ({ Name }) => {
    if (!(await isBeingRemoved(context, Name))) return;
    context.note(`Waiting for the removal of network ${Name}: its last tasks are stopping\n`);
    await untilClear(context, wait, async () =>
      (await isBeingRemoved(context, Name)) ? 'its last tasks are stopping' : undefined,
    );
  });
  await Promise.all(waits);
}

/** Networks never change, so other settings in the file have no effect. */
function differences(network: NetworkJson, spec: NetworkSpecJson): string[] {
  const options = Object.entries(spec.Options ?? {});
  // The managers choose a subnet for an address such as 0.0.0.0/26.
  const isMet = ({ Subnet = '' }: { readonly Subnet?: string }): boolean =>
    /^(0\.0\.0\.0\/|::\/|$)/.test(Subnet) ||
    (network.IPAM.Config ?? []).some((one) => one.Subnet === Subnet);
  return [
    ...((spec.IPAM?.Config ?? []).every(isMet) ? [] : ['subnet']),
    ...(network.Driver === spec.Driver ? [] : ['driver']),
    ...((network.Internal ?? false) === (spec.Internal ?? false) ? [] : ['internal']),
    ...((network.Attachable ?? false) === (spec.Attachable ?? false) ? [] : ['attachable']),
    ...(options.every(([key, value]) => network.Options?.[key] === value) ? [] : ['driver_opts']),
  ];
}

export async function findNetworks(context: DeployContext): Promise<Map<string, NetworkJson>> {
  const networks = await context.client().list<NetworkJson>('/networks', ['scope=swarm']);
  return new Map(networks.map((network) => [network.Name, network]));
}

export interface KnownNetworks {
  /** Those that existed before the deployment, by name. */
  readonly found: ReadonlyMap<string, NetworkJson>;
  /** The ids of all networks that services can use, by name. */
  readonly ids: Map<string, string>;
}

export async function knownNetworks(
  context: DeployContext,
  specs: StackSpecs,
): Promise<KnownNetworks> {
  const found = await findNetworks(context);
  const ids = new Map([...found].map(([name, { Id }]) => [name, Id]));
  for (const name of specs.externalNetworks.filter((key) => nodeNetworks.includes(key))) {
    // The list has the node's own `host` network instead of the swarm's.
    ids.set(name, await networkIdOrName(context.client(), name));
  }
  return { found, ids };
}

function noteDifferences(
  context: DeployContext,
  network: NetworkJson,
  spec: NetworkSpecJson,
): void {
  const owner = otherStackOf(network.Labels, spec.Labels);
  if (owner !== undefined) {
    const advice = 'give it another name, or declare it as external';
    context.note(`network ${spec.Name} belongs to stack ${owner} and is shared: ${advice}\n`);
  }
  const other = differences(network, spec);
  if (other.length === 0) return;
  context.note(
    `network ${spec.Name} exists with another value of ${other.join(', ')} and stays as it is: ` +
      'to change it, remove the stack and deploy it again\n',
  );
}

/** Creates the network unless it exists, and adds its id to `ids`. */
export async function deployNetwork(
  context: DeployContext,
  refuse: Refuse,
  body: NetworkSpecJson,
  { found, ids }: KnownNetworks,
): Promise<void> {
  const network = found.get(body.Name);
  if (network !== undefined) noteDifferences(context, network, body);
  if (ids.has(body.Name)) return;
  const { Id, Warning } = await attemptOn(refuse, 'create', { kind: 'network', spec: body }, () =>
    writeOnce<{ Id: string; Warning?: string }>(
      () => context.client().post('/networks/create', { body }),
      async () => (await findNetworks(context)).get(body.Name),
    ),
  );
  announce(context, { Action: 'create', Kind: 'network', Name: body.Name });
  if (Warning) context.note(`${body.Name}: ${Warning}\n`);
  ids.set(body.Name, Id);
}

export function withNetworkIds(
  spec: ServiceSpecJson,
  ids: ReadonlyMap<string, string>,
): ServiceSpecJson {
  const Networks = (spec.TaskTemplate.Networks ?? []).map((network) => ({
    ...network,
    Target: ids.get(network.Target) ?? network.Target,
  }));
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Networks } };
}
