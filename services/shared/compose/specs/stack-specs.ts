/** Makes the API's specs of all objects of a stack, as `docker stack deploy` sends them. */

import { definedFields, own } from '#lib/objects';
import type { Permission } from '#model/settings/table';
import type {
  DataSpecJson,
  NetworkSpecJson,
  ServiceSpecJson,
} from '#services/shared/api-types/specs';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import type { Loaded, Project } from '../load.ts';
import { networkKeysOf } from '../model/name-checks.ts';
import type { Network } from '../model/objects.ts';
import { fullName, type Scope } from './scope.ts';
import { withSecretVariables } from './secret-variables.ts';
import { serviceSpec } from './service-spec.ts';
import { startOrder } from './start-order.ts';

export interface StackSpecs {
  /** Only those that services use. */
  readonly networks: readonly NetworkSpecJson[];
  /** Names of networks that must exist already. */
  readonly externalNetworks: readonly string[];
  readonly secrets: readonly DataSpecJson[];
  readonly configs: readonly DataSpecJson[];
  /** Each after those that it depends on. */
  readonly services: readonly ServiceSpecJson[];
}

type Names = Omit<Scope, 'errorIn'>;

function networkSpec(key: string, network: Network, { stack, labels }: Names): NetworkSpecJson {
  const { ipam } = network;
  const pools = ipam?.config?.map(({ subnet, gateway, ip_range }) =>
    definedFields({ Subnet: subnet, Gateway: gateway, IPRange: ip_range }),
  );
  return {
    Name: network.name ?? fullName(stack, 'networks', key),
    Driver: network.driver ?? 'overlay',
    Labels: labels(network.labels),
    ...definedFields({
      Options: network.driver_opts,
      Internal: network.internal,
      Attachable: network.attachable,
      EnableIPv6: network.enable_ipv6,
      IPAM: ipam && definedFields({ Driver: ipam.driver, Config: pools, Options: ipam.options }),
    }),
  };
}

function dataSpecs(section: 'secrets' | 'configs', names: Names): DataSpecJson[] {
  return Object.entries(names.project[section])
    .filter(([, { external }]) => external !== true)
    .map(([key, { name, labels, data, driver, driver_opts, template_driver }]) => ({
      Name: name ?? fullName(names.stack, section, key),
      Labels: names.labels(labels),
      ...definedFields({
        Data: data?.(),
        Driver:
          driver === undefined
            ? undefined
            : { Name: driver, ...definedFields({ Options: driver_opts }) },
        Templating: template_driver === undefined ? undefined : { Name: template_driver },
      }),
    }))
    .sort(byName);
}

function byName(a: { readonly Name: string }, b: { readonly Name: string }): number {
  return a.Name < b.Name ? -1 : 1;
}

function usedNetworks({ services, networks }: Project): [string, Network][] {
  const keys = new Set(Object.values(services).flatMap(networkKeysOf));
  return [...keys].map((key) => [key, own(networks, key) ?? {}]);
}

/** Throws `invalid_argument`, with file and line, for references to undefined objects. */
export function stackSpecs(
  stack: string,
  loaded: Loaded,
  allowed: readonly Permission[] = [],
): StackSpecs {
  const { project, errorIn } = loaded;
  const names: Names = {
    stack,
    project,
    allowed,
    labels: (own = {}) => ({ ...own, [stackLabel]: stack }),
  };
  const services = startOrder(loaded).map(([name, service]) => {
    const scope: Scope = { ...names, errorIn: (key, problem) => errorIn(name, key, problem) };
    return withSecretVariables(serviceSpec(name, service, scope), loaded, name, names.labels);
  });
  const used = usedNetworks(project);
  const isOutside = ([, { external }]: [string, Network]): boolean => external === true;
  const external = used.filter(isOutside).map(([key, { name }]) => name ?? key);
  const modes = Object.values(project.services).flatMap(({ network_mode }) => network_mode ?? []);
  return {
    networks: used
      .filter((entry) => !isOutside(entry))
      .map(([key, network]) => networkSpec(key, network, names))
      .sort(byName),
    externalNetworks: [...new Set([...external, ...modes])],
    secrets: [...dataSpecs('secrets', names), ...services.flatMap(({ secrets }) => secrets)],
    configs: dataSpecs('configs', names),
    services: services.map(({ spec }) => spec),
  };
}
