/**
 * Lists the settings of a service that an older leader would ignore. Such a leader would, for
 * example, serve a route without its protections, or start a task without its passwords.
 */
import type { ServiceSpec } from '#proto/gen/swarm';
import { mountsWithBackups } from '../backups/labels.ts';
import { hasFallback } from '../edge/named-routes.ts';
import { optionName, optionNamesIn, optionSettings } from '../edge/option-labels.ts';
import { hasRoutes } from '../edge/routes.ts';
import { carriesFiles } from '../files/carried.ts';
import { httpCheckOf } from '../http-check.ts';
import { hasPrimaryCheck } from '../primary.ts';
import { hasReadyCheck } from '../ready.ts';
import { releasePolicyOf } from '../release/release.ts';
import { needsWasm, runtimeOf } from '../runtimes.ts';
import { hasSecretEnv } from '../secret-env.ts';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { recoveryPolicyOf } from '../volumes/away.ts';
import { staysTogether } from '../volumes/local-data.ts';
import type { Feature } from './table.ts';

export interface Need {
  readonly feature: Feature;
  /** Completes "service S cannot have". */
  readonly setting: string;
  readonly isIn: (spec: ServiceSpec) => boolean;
}

function need(feature: Feature, setting: string, isIn: Need['isIn']): Need {
  return { feature, setting, isIn };
}

/** Host access has no row: a spec can use only what the policy allows, and that is guarded. */
const needs: readonly Need[] = [
  need('routes', 'routes', hasRoutes),
  need('releases', 'release steps', (spec) => releasePolicyOf(spec) !== undefined),
  need('followedImages', 'an image to follow', ({ annotations }) =>
    Boolean(readStored(annotations?.labels, settings.imageFollow)),
  ),
  need('backups', 'backups', ({ task }) => mountsWithBackups(task).length > 0),
  need(
    'volumeOperations',
    'volumes that move in a drain',
    ({ annotations }) => readStored(annotations?.labels, settings.volumesDrain) === 'move',
  ),
  need('secretVariables', 'secrets as variables', ({ task }) => hasSecretEnv(task)),
  need(
    'httpChecks',
    'an HTTP health check',
    ({ task }) => httpCheckOf(task?.container) !== undefined,
  ),
  need('runtimes', 'a runtime', ({ task }) => runtimeOf(task) !== ''),
  need('runtimes', 'a WebAssembly image', ({ task }) => needsWasm(task)),
  need('routeOptions', 'the fallback for unknown hosts', hasFallback),
  ...[...optionSettings.map(optionName), 'https'].map((name) =>
    need(
      'routeOptions',
      `the route option ${name}`,
      (spec) => hasRoutes(spec) && optionNamesIn(spec.annotations?.labels).includes(name),
    ),
  ),
  need('automaticRecovery', 'automatic recovery', (spec) => recoveryPolicyOf(spec) !== undefined),
  need('sharedVolumes', 'replicas that stay together', staysTogether),
  need('primaryChecks', 'a primary check', ({ task }) => hasPrimaryCheck(task)),
  need('carriedFiles', 'carried paths', ({ task }) => carriesFiles(task)),
  need('readyChecks', 'a ready check', ({ task }) => hasReadyCheck(task)),
  // An older leader closes a route that has an unknown label.
  need(
    'routeWaits',
    `the label ${settings.routeWait.name}`,
    ({ annotations }) => annotations?.labels[settings.routeWait.name] !== undefined,
  ),
  need(
    'httpCheckHosts',
    'a host in its HTTP health check',
    ({ task }) => httpCheckOf(task?.container)?.host !== undefined,
  ),
];

/** What the spec needs, and did not need `before`. */
export function addedNeeds(spec: ServiceSpec | undefined, before?: ServiceSpec): Need[] {
  return needs.filter(({ isIn }) => spec !== undefined && isIn(spec) && !(before && isIn(before)));
}
