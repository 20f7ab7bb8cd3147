/**
 * Validates a service spec without looking at the state of the cluster. The control API checks
 * later whether the cluster can carry it out.
 */

import type { ShoalError } from '#lib/errors';
import { formatIp, parseIp } from '#lib/ip/ip-block';
import {
  EndpointSpecResolutionMode,
  type PortConfig,
  PortConfigProtocol,
  ServiceSpec,
  type UpdateConfig,
  UpdateConfigFailureAction,
} from '#proto/gen/swarm';
import { completionsMax, portMax, portsMax, replicasMax } from '../base/limits.ts';
import {
  invalid,
  refusalOf,
  refuseNew,
  validateAnnotations,
  validateCount,
  validateDistinct,
  validateDuration,
  validateSize,
  validateWhole,
} from '../base/validate.ts';
import { validateCarried } from '../files/carried.ts';
import { parseFollowPolicy } from '../images/follow.ts';
import { isMesh } from '../network/network.ts';
import { validateHttpCheck } from '../probes/http-check.ts';
import { validatePrimaryCheck } from '../probes/primary.ts';
import { validateReadyCheck } from '../probes/ready.ts';
import { parseRebalancePolicy } from '../scaling/rebalance.ts';
import { parseScalePolicy } from '../scaling/scale-policy.ts';
import { parseSchedule } from '../schedule/schedule.ts';
import { validateSecretEnv } from '../secrets/env.ts';
import { validateDependsOn } from '../service/depends-on.ts';
import { isJob } from '../service/iteration.ts';
import { type Labels, settings } from '../settings/table.ts';
import { hasSameTopic, hasSettings, validateSettings } from '../settings/validate.ts';
import { validateTogether } from '../volumes/local-data.ts';
import { validateMountSettings } from './mount-settings.ts';
import { validateRecovery } from './recovery.ts';
import { validateRoutes } from './routes.ts';
import { validateAttachments, validateTask } from './task.ts';
import { checkServiceTemplates } from './templates.ts';
import { unsupportedSettings } from './unsupported.ts';

/**
 * Throws `invalid_argument` with the name of the field. `before` is the spec to be replaced:
 * settings that no node supports are refused only if they are new. `restored` is the revision that
 * a rollback returns to.
 */
export function validateServiceSpec(
  spec: ServiceSpec | undefined,
  before?: ServiceSpec,
  restored?: ServiceSpec,
): asserts spec is ServiceSpec {
  if (spec === undefined) throw invalid('Spec', 'a service needs a spec');
  validateSize(ServiceSpec.encode(spec));
  validateAnnotations('', spec.annotations);
  validateTask('TaskTemplate', spec.task);
  refuseNew(unsupportedIn(spec), before && unsupportedIn(before));
  validateAttachments('Networks', spec.networks);
  validateMode(spec);
  if (spec.update !== undefined) validateUpdate('UpdateConfig', 'update', spec.update);
  if (spec.rollback !== undefined) validateRollback(spec.rollback);
  validateEndpoint(spec);
  validateServiceSettings(spec, restored ? [before, restored] : [before]);
  checkServiceTemplates(spec);
}

/** For the topic of a setting, the check that it fits the other settings and the rest of the spec. */
const topicChecks = [
  [settings.schedule, parseSchedule],
  [settings.scaleMax, parseScalePolicy],
  [settings.rebalance, parseRebalancePolicy],
  [settings.dependsOn, validateDependsOn],
  [settings.volumesTogether, validateTogether],
  [settings.volumesAway, validateRecovery],
  [settings.route, validateRoutes],
  [settings.imageFollow, parseFollowPolicy],
  [settings.secretEnv, validateSecretEnv],
  [settings.files, validateCarried],
  [settings.healthHttp, validateHttpCheck],
  [settings.primaryHttp, validatePrimaryCheck],
  [settings.readyHttp, validateReadyCheck],
] as const;

function validateServiceSettings(spec: ServiceSpec, earlier: (ServiceSpec | undefined)[]): void {
  const own = (one?: ServiceSpec): Labels | undefined => one?.annotations?.labels;
  const inner = (one?: ServiceSpec): Labels | undefined => one?.task?.container?.labels;
  validateSettings('service', own(spec), earlier.map(own));
  validateSettings('container', inner(spec), earlier.map(inner));
  validateMountSettings(spec, earlier);
  for (const [setting, check] of topicChecks) {
    const isOnContainer =
      setting.on.includes('container') && inner(spec)?.[setting.name] !== undefined;
    const labelsOf = setting.on[0] === 'container' || isOnContainer ? inner : own;
    if (!hasSettings(labelsOf(spec))) continue;
    for (const refusal of refusalOf(() => check(spec))) {
      const alike = earlier.filter((one) => hasSameTopic(setting, labelsOf(spec), labelsOf(one)));
      refuseNew(
        [refusal],
        alike.flatMap((one) => [...refusalOf(() => one && check(one))]),
      );
    }
  }
}

function unsupportedIn({ task }: ServiceSpec): Iterable<ShoalError> {
  return task?.container === undefined
    ? []
    : unsupportedSettings('TaskTemplate.ContainerSpec', task.container);
}

function validateMode(spec: ServiceSpec): void {
  const { replicated, global, replicatedJob, globalJob } = spec;
  const modes = [replicated, global, replicatedJob, globalJob].filter((mode) => mode !== undefined);
  if (modes.length > 1) throw invalid('Mode', 'must specify only one service mode');
  if (replicated !== undefined) validateReplicas('Mode.Replicated.Replicas', replicated.replicas);
  if (replicatedJob !== undefined) {
    const path = 'Mode.ReplicatedJob';
    validateReplicas(`${path}.MaxConcurrent`, replicatedJob.maxConcurrent);
    validateReplicas(`${path}.TotalCompletions`, replicatedJob.totalCompletions, completionsMax);
  }
  if (isJob(spec) && (spec.update !== undefined || spec.rollback !== undefined)) {
    throw invalid('UpdateConfig', 'Jobs may not have an update config');
  }
  const perNode = spec.task?.placement?.maxReplicas ?? 0;
  if (perNode > 0 && (global !== undefined || globalJob !== undefined)) {
    const reason = 'maximum replicas per node can only be used with replicated services';
    throw invalid('TaskTemplate.Placement.MaxReplicas', reason);
  }
}

function validateReplicas(path: string, count: number, max: number = replicasMax): void {
  validateWhole(path, count, 'the number of tasks');
  if (count > max) throw invalid(path, `${count} tasks, ${max} are allowed`);
}

function validateUpdate(path: string, name: string, config: UpdateConfig): void {
  validateWhole(`${path}.Parallelism`, config.parallelism, `${name}-parallelism`);
  validateDuration(`${path}.Delay`, config.delay, `${name}-delay`);
  validateDuration(`${path}.Monitor`, config.monitor, `${name}-monitor`);
  const ratio = config.maxFailureRatio;
  if (!(ratio >= 0 && ratio <= 1)) {
    const reason = `${name}-maxfailureratio cannot be less than 0 or bigger than 1`;
    throw invalid(`${path}.MaxFailureRatio`, reason);
  }
}

/** A failed rollback has nothing to roll back to. */
function validateRollback(config: UpdateConfig): void {
  validateUpdate('RollbackConfig', 'rollback', config);
  if (config.failureAction !== UpdateConfigFailureAction.ROLLBACK) return;
  const reason = 'the failure action of a rollback is pause or continue';
  throw invalid('RollbackConfig.FailureAction', reason);
}

function validateEndpoint({ endpoint }: ServiceSpec): void {
  if (endpoint === undefined) return;
  const path = 'EndpointSpec.Ports';
  validateCount(path, endpoint.ports, portsMax);
  endpoint.ports.forEach((port, index) => {
    validatePort(`${path}[${index}]`, port);
  });
  if (endpoint.mode === EndpointSpecResolutionMode.DNSRR && endpoint.ports.some(isMesh)) {
    throw invalid(path, "port published with ingress mode can't be used with dnsrr mode");
  }
  const published = endpoint.ports.filter(({ publishedPort }) => publishedPort !== 0);
  const duplicate = (key: string): string => `duplicate published ports provided: ${key}`;
  validateDistinct(path, published.map(portKey), duplicate);
}

function validateHostIp(path: string, hostIp: string): void {
  if (hostIp === '') return;
  const ip = parseIp(hostIp);
  if (ip === undefined) throw invalid(path, `"${hostIp}" is not an IP address`);
  if (ip.value === 0n) throw invalid(path, `${hostIp} means every address: leave it out`);
  const plain = formatIp(ip);
  // Accept one spelling only, because the address is compared with the kernel's.
  if (hostIp !== plain) throw invalid(path, `write ${hostIp} as ${plain}`);
}

function portKey({ publishedPort, protocol }: PortConfig): string {
  const names = { [PortConfigProtocol.TCP]: 'tcp', [PortConfigProtocol.UDP]: 'udp' };
  return `${publishedPort}/${protocol === PortConfigProtocol.SCTP ? 'sctp' : names[protocol]}`;
}

function validatePort(path: string, port: PortConfig): void {
  if (!Object.values(PortConfigProtocol).includes(port.protocol)) {
    throw invalid(`${path}.Protocol`, 'the protocol is tcp, udp or sctp');
  }
  if (port.targetPort < 1 || port.targetPort > portMax) {
    throw invalid(`${path}.TargetPort`, `invalid target port ${port.targetPort}`);
  }
  if (port.publishedPort > portMax) {
    throw invalid(`${path}.PublishedPort`, `invalid published port ${port.publishedPort}`);
  }
  validateHostIp(`${path}.HostIP`, port.hostIp);
}
