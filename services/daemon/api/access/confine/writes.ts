/** What is checked before each change of an operator reaches the leader. */

import { ShoalError } from '#lib/errors';
import type { CallOptions } from '#lib/rpc/types';
import { coversStack } from '#model/access/roles';
import { parseImageReference } from '#model/base/image-reference';
import { swarmUseOf } from '#model/checks/swarm-secrets';
import { driverOf, overlayDriver, vniOption } from '#model/network/network';
import { refusedAs } from '#model/reasons/refusals';
import { provenSpecOf } from '#model/service/one-off';
import {
  type Annotations,
  GetNetworkRequest,
  ListConfigsRequestFilters,
  ListSecretsRequestFilters,
  type NetworkSpec,
  type Service,
  ServiceSpec,
  UpdateServiceRequest,
  UpdateServiceRequestRegistryAuthFrom,
  UpdateServiceRequestRollback,
  type Version,
  type VolumeRights,
} from '#proto/gen/swarm';
import type { Control } from '../../routes/cluster/control.ts';
import { refusal } from '../refusal.ts';
import { checkRunBackup } from './backups.ts';
import { checkCopy } from './copies.ts';
import { fallbackObjections } from './routes.ts';
import type { Labelled, Scope } from './scope.ts';

type WriteChecks = {
  readonly [M in keyof Control]?: (...call: Parameters<Control[M]>) => unknown;
};

/** With a version from the future, the leader would change a service that was not checked. */
function requireRead(service: Service, version: Version | undefined): void {
  if ((version?.index ?? 0) <= (service.meta?.version?.index ?? 0)) return;
  throw new ShoalError('aborted', 'update out of sequence', {
    details: refusedAs('out-of-sequence'),
  });
}

/** An update keeps the stored credentials, and the nodes would send them to any registry. */
function refuseMovedCredentials(
  scope: Scope,
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
): void {
  const [next, before] = [spec.task?.container, stored?.task?.container];
  if (!next || next.pullOptions?.registryAuth || !before?.pullOptions?.registryAuth) return;
  const { domain } = parseImageReference(before.image);
  if (parseImageReference(next.image).domain === domain) return;
  throw refusal(
    scope.user,
    `move service ${spec.annotations?.name} to another registry`,
    `it has credentials for ${domain}; replace them with --with-registry-auth`,
  );
}

async function checkUpdate(
  scope: Scope,
  request: UpdateServiceRequest,
  options?: CallOptions,
): Promise<VolumeRights | undefined> {
  const service = await scope.service(request.serviceId, options);
  requireRead(service, request.serviceVersion);
  const isRollback = request.rollback === UpdateServiceRequestRollback.PREVIOUS;
  const spec = isRollback ? service.previousSpec : request.spec;
  // The leader refuses this itself.
  if (spec === undefined) return undefined;
  const rights = await scope.requireSpec(spec, service.spec, options);
  if (isRollback) return rights;
  const stored = scope.view.service.get(service.id);
  const isOld = request.registryAuthFrom === UpdateServiceRequestRegistryAuthFrom.PREVIOUS_SPEC;
  refuseMovedCredentials(scope, spec, isOld ? stored?.previousSpec : stored?.spec);
  return rights;
}

function requireOverlay({ user }: Scope, verb: string, spec: NetworkSpec | undefined): void {
  if (driverOf(spec) === overlayDriver && spec?.ingress !== true) return;
  const reason = 'operators manage only overlay networks, except the ingress network';
  throw refusal(user, `${verb} network ${spec?.annotations?.name}`, reason);
}

/** New data under an old name reaches the services that use it with their next deployment. */
async function checkData(
  scope: Scope,
  kind: 'secret' | 'config',
  annotations: Annotations | undefined,
  holders: readonly (Labelled & { readonly id: string })[] | undefined,
): Promise<void> {
  // The leader's list matches the name exactly, but a replacement ignores its case.
  const similar = scope.view[kind].where('name', annotations?.name.toLowerCase() ?? '');
  const replaced = holders === undefined ? [] : [...holders, ...similar];
  if (replaced.length === 0) scope.requireCreatable(kind, annotations);
  const use = kind === 'secret' && swarmUseOf(scope.view, annotations);
  if (use) {
    const reason = `${use.user} uses it; ask an admin`;
    throw refusal(scope.user, `replace secret ${annotations?.name}`, reason);
  }
  for (const { id, spec } of replaced) {
    for (const each of [spec?.annotations, annotations]) scope.requireOwn(`replace ${kind}`, each);
    for (const service of scope.view.service.where(kind, id).filter(scope.owns)) {
      const action = `replace a ${kind} of service ${service.spec?.annotations?.name}`;
      scope.refuseUse(action, [
        ...(await scope.objections(service.spec ?? ServiceSpec.create())),
        ...fallbackObjections(service.spec),
      ]);
    }
  }
}

function dataChecks(scope: Scope): WriteChecks {
  const secret = async (secretId: string, options?: CallOptions): Promise<void> => {
    const found = await scope.control.getSecret({ secretId }, options);
    scope.requireOwn('change secret', found.secret?.spec?.annotations);
  };
  const config = async (configId: string, options?: CallOptions): Promise<void> => {
    const found = await scope.control.getConfig({ configId }, options);
    scope.requireOwn('change config', found.config?.spec?.annotations);
  };
  return {
    createSecret: async ({ spec, replace }, options) => {
      const name = spec?.annotations?.name ?? '';
      scope.refuseUse(`create secret ${name}`, spec?.driver?.name ? ['a driver'] : []);
      const query = {
        filters: ListSecretsRequestFilters.create({ names: [name] }),
      };
      const replaced = replace
        ? (await scope.control.listSecrets(query, options)).secrets
        : undefined;
      await checkData(scope, 'secret', spec?.annotations, replaced);
    },
    createConfig: async ({ spec, replace }, options) => {
      const name = spec?.annotations?.name ?? '';
      const query = {
        filters: ListConfigsRequestFilters.create({ names: [name] }),
        withoutData: true,
      };
      const replaced = replace
        ? (await scope.control.listConfigs(query, options)).configs
        : undefined;
      await checkData(scope, 'config', spec?.annotations, replaced);
    },
    updateSecret: async ({ secretId, spec }, options) => {
      await secret(secretId, options);
      scope.requireOwn('change secret', spec?.annotations);
    },
    updateConfig: async ({ configId, spec }, options) => {
      await config(configId, options);
      scope.requireOwn('change config', spec?.annotations);
    },
    removeSecret: ({ secretId }, options) => secret(secretId, options),
    removeConfig: ({ configId }, options) => config(configId, options),
  };
}

/** The checks of the methods that set specs return the `volumeRights` of the request. */
export function writeChecks(scope: Scope): WriteChecks {
  const ofStack = ({ stack }: { readonly stack: string }): void => {
    if (!coversStack(scope.user, stack))
      throw refusal(scope.user, `deploy stack ${stack}`, 'ask an admin');
  };
  return {
    ...dataChecks(scope),
    openDeployment: ofStack,
    updateDeployment: ofStack,
    cancelDeployment: ofStack,
    appendDeploymentLog: ofStack,
    beginDeployment: ofStack,
    reportDeployment: ofStack,
    // The leader checks the secrets, now and before each use.
    followStack: ofStack,
    syncStack: ofStack,
    unfollowStack: ofStack,
    copyStack: (request) => checkCopy(scope.user, request),
    advanceStackCopy: ofStack,
    createService: ({ spec = ServiceSpec.create() }, options) =>
      scope.requireSpec(spec, undefined, options),
    updateService: (request, options) => checkUpdate(scope, request, options),
    moveRoutes: async ({ givers, taker = UpdateServiceRequest.create() }, options) => {
      for (const giver of givers) await checkUpdate(scope, giver, options);
      return checkUpdate(scope, taker, options);
    },
    removeService: ({ serviceId }, options) => scope.service(serviceId, options),
    renewServiceLogin: ({ serviceId }, options) => scope.service(serviceId, options),
    acceptDiscards: ({ serviceId }, options) => scope.service(serviceId, options),
    switchOver: ({ serviceId }, options) => scope.service(serviceId, options),
    rebalanceService: ({ serviceId }, options) => scope.service(serviceId, options),
    // The route checks the task again once it has a node, and before it can start.
    createOneOffTask: async ({ serviceId }, options) => {
      const service = await scope.service(serviceId, options);
      const spec = provenSpecOf(service) ?? ServiceSpec.create();
      const action = `run a command with service ${spec.annotations?.name}`;
      scope.refuseUse(action, [
        ...(await scope.objections(spec, options)),
        ...fallbackObjections(service.spec),
      ]);
    },
    // Without a service this fails, so an operator cannot name a task of another stack.
    endOneOffTasks: ({ serviceId }, options) => scope.service(serviceId, options),
    runBackup: (request, options) => checkRunBackup(scope, request, options),
    createNetwork: ({ spec }) => {
      requireOverlay(scope, 'create', spec);
      scope.requireCreatable('network', spec?.annotations);
      const hasVni = Object.hasOwn(spec?.driverConfig?.options ?? {}, vniOption);
      scope.refuseUse(`create network ${spec?.annotations?.name}`, hasVni ? [vniOption] : []);
    },
    removeNetwork: async ({ networkId }, options) => {
      const query = GetNetworkRequest.create({ networkId });
      const { network } = await scope.control.getNetwork(query, options);
      requireOverlay(scope, 'remove', network?.spec);
      scope.requireOwn('remove network', network?.spec?.annotations);
    },
  };
}
