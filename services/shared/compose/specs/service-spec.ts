/**
 * Makes the API's service spec, the same as `docker stack deploy` makes. It leaves out what the file
 * does not set, so that the daemon's defaults hold.
 */

import { definedFields } from '#lib/objects';
import { containerNameLabel, linksLabel } from '#model/network/compose-names';
import { settings } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';
import type {
  ResourcesJson,
  ServiceSpecJson,
  UpdateConfigJson,
} from '#services/shared/api-types/specs';
import { imageLabel } from '#services/shared/service-spec/stack-labels';
import { mergeCapabilities } from '../../parse/capabilities.ts';
import type { ProjectService } from '../load.ts';
import { imageNameOf } from '../model/build.ts';
import { memoryOf } from '../model/conflicts.ts';
import type { Deploy, Rollout } from '../model/deploy.ts';
import { linkOf } from '../model/names.ts';
import { noNewPrivileges } from '../model/security-options.ts';
import { hostAccessLabels } from './host-access.ts';
import { mountsOf } from './mounts.ts';
import { attachmentsOf, referencesOf } from './references.ts';
import { fullName, type Scope } from './scope.ts';
import { dependencyLabels, restartOfAwaited } from './start-order.ts';

/** The short name with a tag, as `docker service ls` shows it. */
function familiarImage(image: string): string {
  const name = image.replace(/^docker\.io\//, '').replace(/^library\//, '');
  const hasTag = name.includes('@') || name.slice(name.lastIndexOf('/') + 1).includes(':');
  return hasTag ? name : `${name}:latest`;
}

function healthOf({ healthcheck }: ProjectService) {
  if (healthcheck === undefined) return undefined;
  if (healthcheck.disable === true) return { Test: ['NONE'] };
  return definedFields({
    Test: healthcheck.test,
    Interval: healthcheck.interval,
    Timeout: healthcheck.timeout,
    StartPeriod: healthcheck.start_period,
    StartInterval: healthcheck.start_interval,
    Retries: healthcheck.retries,
  });
}

/** The labels for `runtime`, `healthcheck.http`, and `env` of secrets beside the file's own entries. */
function settingLabels(
  { labels, runtime, userns_mode, healthcheck, secrets = [] }: ProjectService,
  scope: Scope,
) {
  const { secretEnv, healthHttp } = settings;
  if (healthcheck?.http && healthcheck.test?.length && healthcheck.test[0] !== 'NONE') {
    const advice = 'remove one, in a later file with !reset';
    throw scope.errorIn('healthcheck', `has both test and http in its health check: ${advice}`);
  }
  const label = labels?.[settings.userns.name];
  if (userns_mode && label && label !== userns_mode) {
    throw scope.errorIn('userns_mode', `contradicts its label ${settings.userns.name}: remove one`);
  }
  const variables = secrets.flatMap(({ env, source, target = source }) =>
    env === undefined ? [] : [`${env}=${target}`],
  );
  const entries = [...entriesOf(labels?.[secretEnv.name]), ...variables.sort()];
  return {
    ...(variables.length > 0 && { [secretEnv.name]: entries.join(',') }),
    ...(runtime && { [settings.runtime.name]: runtime }),
    ...(userns_mode && { [settings.userns.name]: userns_mode }),
    ...(healthcheck?.http && { [healthHttp.name]: healthcheck.http }),
  };
}

function nameLabels(service: ProjectService, { stack }: Scope): Record<string, string> {
  const { container_name, links = [], external_links = [] } = service;
  const entries = [
    // The full name is that of this stack, also on a network that other stacks share.
    ...links.map(linkOf).map(({ alias, name }) => `${alias}=${fullName(stack, 'services', name)}`),
    ...external_links.map(linkOf).map(({ alias, name }) => `${alias}=${name}`),
  ];
  return {
    ...(container_name !== undefined && { [containerNameLabel]: container_name }),
    ...(entries.length > 0 && { [linksLabel]: entries.join(',') }),
  };
}

function dnsOf({ dns, dns_search, dns_opt }: ProjectService) {
  if (dns === undefined && dns_search === undefined && dns_opt === undefined) return undefined;
  return definedFields({ Nameservers: dns, Search: dns_search, Options: dns_opt });
}

function ulimitsOf({ ulimits }: ProjectService) {
  return Object.entries(ulimits ?? {})
    .map(([Name, { soft, hard }]) => ({ Name, Soft: soft, Hard: hard }))
    .sort((a, b) => (a.Name < b.Name ? -1 : 1));
}

function containerOf(service: ProjectService, scope: Scope): ServiceSpecJson['TaskTemplate'] {
  const { cap_add = [], cap_drop = [] } = service;
  const capabilities = mergeCapabilities({ add: [], drop: [] }, { add: cap_add, drop: cap_drop });
  const env = Object.entries(service.environment).map(([name, value]) =>
    value === null ? name : `${name}=${value}`,
  );
  const ContainerSpec = definedFields({
    Labels: scope.labels({
      ...service.labels,
      ...settingLabels(service, scope),
      ...hostAccessLabels(service, scope),
    }),
    Command: service.entrypoint,
    Args: service.command,
    Hostname: service.hostname,
    Env: env.length === 0 ? undefined : env.sort(),
    Dir: service.working_dir,
    User: service.user,
    Groups: service.group_add,
    TTY: service.tty,
    OpenStdin: service.stdin_open,
    ReadOnly: service.read_only,
    Init: service.init,
    StopSignal: service.stop_signal,
    StopGracePeriod: service.stop_grace_period,
    OomScoreAdj: service.oom_score_adj,
    CapabilityAdd: [...capabilities.add],
    CapabilityDrop: [...capabilities.drop],
    Privileges: service.security_opt?.includes(noNewPrivileges)
      ? { NoNewPrivileges: true }
      : undefined,
    Sysctls: service.sysctls,
    Ulimits: ulimitsOf(service),
    Hosts: service.extra_hosts,
    DNSConfig: dnsOf(service),
    Healthcheck: healthOf(service),
    Mounts: mountsOf(service, scope),
    Secrets: referencesOf(service.secrets, 'secrets', scope).map(({ source, file }) => ({
      File: file,
      SecretID: '',
      SecretName: source,
    })),
    Configs: referencesOf(service.configs, 'configs', scope).map(({ source, file }) => ({
      File: file,
      ConfigID: '',
      ConfigName: source,
    })),
  });
  return { ContainerSpec: { ...ContainerSpec, Image: familiarImage(service.image ?? '') } };
}

function resourcesOf(service: ProjectService) {
  const { limits, reservations } = service.deploy?.resources ?? {};
  const Limits: ResourcesJson = definedFields({
    NanoCPUs: limits?.cpus ?? service.cpus,
    MemoryBytes: limits?.memory ?? service.mem_limit,
    Pids: limits?.pids ?? service.pids_limit,
  });
  const generic = reservations?.generic_resources?.map(({ discrete_resource_spec: spec }) => ({
    DiscreteResourceSpec: { Kind: spec?.kind ?? '', Value: spec?.value ?? 0 },
  }));
  const Reservations: ResourcesJson = definedFields({
    NanoCPUs: reservations?.cpus,
    MemoryBytes: reservations?.memory ?? service.mem_reservation,
    GenericResources: generic,
  });
  const { memswap_limit: total = 0, mem_swappiness: MemorySwappiness } = service;
  // The file's limit includes the memory; the API's is that of swap alone.
  const SwapBytes = total > 0 ? total - memoryOf(service) : total || undefined;
  return { Limits, Reservations, ...definedFields({ SwapBytes, MemorySwappiness }) };
}

function restartOf(service: ProjectService, scope: Scope) {
  const policy = service.deploy?.restart_policy;
  if (policy !== undefined) {
    return definedFields({
      Condition: policy.condition,
      Delay: policy.delay,
      MaxAttempts: policy.max_attempts,
      Window: policy.window,
    });
  }
  const [word = '', attempts, ...more] = (service.restart ?? '').split(':');
  if (word === 'on-failure' && more.length === 0 && /^\d*$/.test(attempts ?? '')) {
    return { Condition: 'on-failure', MaxAttempts: Number(attempts ?? 0) };
  }
  if (attempts !== undefined || !['', 'no', 'always', 'unless-stopped'].includes(word)) {
    throw scope.errorIn('restart', `must be no, always, unless-stopped or on-failure:NUMBER`);
  }
  return word === '' ? undefined : { Condition: word === 'no' ? 'none' : 'any' };
}

function modeOf({ deploy, scale }: ProjectService, scope: Scope): ServiceSpecJson['Mode'] {
  const replicas = deploy?.replicas ?? scale;
  const mode = deploy?.mode ?? 'replicated';
  if (mode === 'replicated') return { Replicated: definedFields({ Replicas: replicas }) };
  if (mode === 'replicated-job') {
    return {
      ReplicatedJob: definedFields({ TotalCompletions: replicas, MaxConcurrent: replicas }),
    };
  }
  if (replicas !== undefined) {
    throw scope.errorIn('deploy', 'has replicas, which can only be used with replicated mode');
  }
  return mode === 'global' ? { Global: {} } : { GlobalJob: {} };
}

function rolloutOf(rollout: Rollout | undefined): UpdateConfigJson | undefined {
  if (rollout === undefined) return undefined;
  return definedFields({
    Parallelism: rollout.parallelism ?? 1,
    Delay: rollout.delay,
    FailureAction: rollout.failure_action,
    Monitor: rollout.monitor,
    MaxFailureRatio: rollout.max_failure_ratio,
    Order: rollout.order,
  });
}

function placementOf({ placement }: Deploy) {
  return definedFields({
    Constraints: placement?.constraints,
    Preferences: placement?.preferences?.map(({ spread = '' }) => ({
      Spread: { SpreadDescriptor: spread },
    })),
    MaxReplicas: placement?.max_replicas_per_node,
  });
}

function portsOf({ ports = [] }: ProjectService) {
  return ports
    .map(({ target = 0, published = 0, protocol = 'tcp', mode = 'ingress', host_ip }) => ({
      Protocol: protocol,
      TargetPort: target,
      PublishedPort: published,
      PublishMode: mode,
      ...definedFields({ HostIP: host_ip }),
    }))
    .sort((a, b) => a.PublishedPort - b.PublishedPort);
}

export function serviceSpec(name: string, service: ProjectService, scope: Scope): ServiceSpecJson {
  const { deploy = {}, logging } = service;
  const image = imageNameOf(scope.stack, name, service);
  if (image === undefined) throw scope.errorIn('image', 'has no image: give it image or build');
  const driver = logging && { Name: logging.driver ?? '', Options: logging.options ?? {} };
  return {
    Name: fullName(scope.stack, 'services', name),
    Labels: {
      ...scope.labels(deploy.labels),
      [imageLabel]: image,
      ...dependencyLabels(service, scope),
      ...nameLabels(service, scope),
    },
    TaskTemplate: {
      ...containerOf({ ...service, image }, scope),
      ...definedFields({
        Resources: resourcesOf(service),
        RestartPolicy: restartOf(service, scope) ?? restartOfAwaited(name, scope.project),
        Placement: placementOf(deploy),
        LogDriver: driver,
        Networks: attachmentsOf(name, service, scope),
      }),
    },
    ...definedFields({
      Mode: modeOf(service, scope),
      UpdateConfig: rolloutOf(deploy.update_config),
      RollbackConfig: rolloutOf(deploy.rollback_config),
      EndpointSpec: { ...definedFields({ Mode: deploy.endpoint_mode }), Ports: portsOf(service) },
    }),
  };
}
