/** Networks of a stack: creates them, and finds the ids by which services refer to them. */
import { nodeNetworks } from '#services/compose/specs/references';
import type { NetworkSpecJson, StackSpecs } from '#services/compose/specs/stack-specs';
import type { ServiceSpecJson } from '../../../parse/json.ts';
import { filtersParameter } from '../../client.ts';
import type { Context } from '../../context.ts';
import { networkIdOrName } from '../network/service-networks.ts';
import { attempt } from './attempt.ts';

interface NetworkJson {
  readonly Id: string;
  readonly Name: string;
  readonly Driver?: string;
  readonly Scope?: string;
  readonly Internal?: boolean;
  readonly Attachable?: boolean;
  readonly Options?: Readonly<Record<string, string>> | null;
}

/** Networks never change, so other settings in the file have no effect. */
function differences(network: NetworkJson, spec: NetworkSpecJson): string[] {
  const options = Object.entries(spec.Options ?? {});
  return [
    ...(network.Driver === spec.Driver ? [] : ['driver']),
    ...((network.Internal ?? false) === (spec.Internal ?? false) ? [] : ['internal']),
    ...((network.Attachable ?? false) === (spec.Attachable ?? false) ? [] : ['attachable']),
    ...(options.every(([key, value]) => network.Options?.[key] === value) ? [] : ['driver_opts']),
  ];
}

export async function findNetworks(context: Context): Promise<Map<string, NetworkJson>> {
  const query = { filters: filtersParameter(['scope=swarm']) };
  const networks = await context.client().get<NetworkJson[]>('/networks', query);
  return new Map(networks.map((network) => [network.Name, network]));
}

/** Returns the ids of all networks of the swarm by name. */
export async function deployNetworks(
  context: Context,
  specs: StackSpecs,
): Promise<Map<string, string>> {
  const found = await findNetworks(context);
  const ids = new Map([...found].map(([name, { Id }]) => [name, Id]));
  for (const name of specs.externalNetworks.filter((key) => nodeNetworks.includes(key))) {
    // The list has the node's own `host` network instead of the swarm's.
    ids.set(name, await networkIdOrName(context.client(), name));
  }
  for (const body of specs.networks) {
    const network = found.get(body.Name);
    if (network === undefined) {
      context.print(`Creating network ${body.Name}\n`);
      // With the scope, the daemon refuses a bridge network, which no service could join.
      const scope = body.Driver === 'bridge' ? { Scope: 'swarm' } : {};
      const { Id } = await attempt(`create network ${body.Name}`, () =>
        context.client().post<{ Id: string }>('/networks/create', { body: { ...body, ...scope } }),
      );
      ids.set(body.Name, Id);
      continue;
    }
    const other = differences(network, body);
    if (other.length === 0) continue;
    context.note(
      `network ${body.Name} exists with another value of ${other.join(', ')} and stays as it is: ` +
        'to change it, remove the stack and deploy it again\n',
    );
  }
  return ids;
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
