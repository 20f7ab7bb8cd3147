/**
 * Warnings about valid specs that will not work as their author expects. Clients print them when a
 * service or network is created or changed.
 */

import {
  type Mount,
  type NetworkSpec,
  type Placement,
  type Resources,
  RestartPolicyRestartCondition,
  type ServiceSpec,
  type TaskSpec,
} from '#proto/gen/swarm';
import { constraintMistake, parseConstraint } from '../base/constraint.ts';
import { ignoredLogOptions } from '../logging/log-driver.ts';
import {
  attachmentsOf,
  driverOf,
  encryptedOption,
  macvlanDriver,
  macvlanOptions,
  networkOptions,
} from '../network/network.ts';
import { restartPolicyOf } from '../service/defaults.ts';
import { isJob } from '../service/iteration.ts';
import { lostExitCode, needsWasm } from '../service/runtimes.ts';
import { isSharedForWriting, overlappingKinds } from '../updates/order.ts';
import { ignoredVolumeOption, localVolumeOptions } from './mount.ts';
import { backupWarnings } from './mount-settings.ts';
import { routeWarnings } from './routes.ts';

/** `spec` must have passed `validateServiceSpec`. */
export function serviceWarnings(spec: ServiceSpec): string[] {
  const { task } = spec;
  if (task === undefined) return [];
  return [
    ...attachmentsOf(task, spec)
      .flatMap(({ driverAttachmentOpts }) => Object.keys(driverAttachmentOpts))
      .map((option) => `driver option "${option}" of a service's network does nothing`),
    ...constraintWarnings(task.placement),
    ...restartWarnings(task),
    ...wasmWarnings(spec, task),
    ...resourceWarnings(task.resources?.limits, task.resources?.reservations),
    ...ignoredLogOptions(task.logDriver).map(
      (option) => `log option "${option}" does nothing here`,
    ),
    ...(task.container?.mounts ?? [])
      .filter((mount) => localVolumeOptions(mount).includes(ignoredVolumeOption))
      .map(sizeWarning),
    ...overlapWarnings(spec),
    ...routeWarnings(spec),
    ...backupWarnings(spec),
  ];
}

/** The lock file of a database does not keep a second server out of another container. */
export function overlapWarnings(spec: ServiceSpec): string[] {
  const mount = spec.task?.container?.mounts.find(isSharedForWriting);
  const kinds = overlappingKinds(spec);
  if (mount === undefined || kinds.length === 0) return [];
  return [
    `with the ${kinds.join(' and ')} order start-first, the old and the new task write to ` +
      `${mount.source} at the same time, which destroys a database: use stop-first unless the ` +
      'program can share its files',
  ];
}

/** A service that restarts after every exit does not depend on the code. */
function wasmWarnings(spec: ServiceSpec, task: TaskSpec): string[] {
  const restartsAlways = restartPolicyOf(task).condition === RestartPolicyRestartCondition.ANY;
  if (!needsWasm(task) || (restartsAlways && !isJob(spec))) return [];
  return [`${lostExitCode}: only a trap fails a task, and nothing can wait for its success`];
}

function sizeWarning({ source }: Mount): string {
  return `option size of volume ${source || 'without a name'} does nothing: volumes have no limit`;
}

const negations = ['false', 'no', 'off', '0'];

/** `spec` must have passed `validateNetworkSpec`. */
export function networkWarnings(spec: NetworkSpec): string[] {
  const driver = driverOf(spec);
  const known = driver === macvlanDriver ? macvlanOptions : networkOptions;
  const ofAddresses = Object.keys(spec.ipam?.driver?.options ?? {}).map(
    (name) => `ipam option "${name}" does nothing: managers assign the addresses`,
  );
  const ofDriver = Object.entries(spec.driverConfig?.options ?? {}).flatMap(([name, value]) => {
    if (!known.includes(name)) {
      return `driver option "${name}" does nothing: ${driver} networks know ${known.join(', ')}`;
    }
    const isDoubtful = name === encryptedOption && negations.includes(value.toLowerCase());
    return isDoubtful
      ? [
          `the network is encrypted, although the option says "${value}": leave it out for a plain one`,
        ]
      : [];
  });
  return [...ofDriver, ...ofAddresses];
}

function constraintWarnings(placement: Placement | undefined): string[] {
  return (placement?.constraints ?? []).flatMap((text) => {
    const mistake = constraintMistake(parseConstraint(text));
    return mistake === undefined ? [] : [`placement constraint '${text}': ${mistake}`];
  });
}

/** Restarts are at least one delay apart, which limits how many fit into the window. */
function restartWarnings(task: TaskSpec): string[] {
  const { condition, maxAttempts, windowMs, delayMs } = restartPolicyOf(task);
  if (condition === RestartPolicyRestartCondition.NONE && maxAttempts > 0) {
    return [`restart-max-attempts ${maxAttempts} does nothing with restart-condition none`];
  }
  if (maxAttempts === 0 || windowMs === 0 || delayMs === 0) return [];
  const restartsMax = Math.floor(windowMs / delayMs);
  if (restartsMax >= maxAttempts) return [];
  const [window, delay] = [windowMs, delayMs].map((ms) => `${ms / 1000}s`);
  return [
    `restart-max-attempts ${maxAttempts} is never reached: with a restart-delay of ${delay} ` +
      `a restart-window of ${window} has room for ${restartsMax} restarts; ` +
      `make the window at least ${(maxAttempts * delayMs) / 1000}s`,
  ];
}

function resourceWarnings(limits?: Resources, reservations?: Resources): string[] {
  const isBelow = (limit = 0, reserved = 0): boolean => limit > 0 && limit < reserved;
  const warnings: string[] = [];
  if (isBelow(limits?.memoryBytes, reservations?.memoryBytes)) {
    warnings.push('limit-memory is below reserve-memory: the rest of the reservation is wasted');
  }
  if (isBelow(limits?.nanoCpus, reservations?.nanoCpus)) {
    warnings.push('limit-cpu is below reserve-cpu: the rest of the reservation is wasted');
  }
  return warnings;
}
