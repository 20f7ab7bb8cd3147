/**
 * What managers must understand, because any of them can become the leader. A feature is refused
 * while a manager lacks the ability for it, and such a node cannot become a manager while the swarm
 * uses the feature.
 */

import { ShoalError } from '#lib/errors';
import { type Node, NodeRole, type ServiceSpec } from '#proto/gen/swarm';
import { rulesOf } from './access/trust.ts';
import { type ClusterView, hasAlerts, swarmLabels } from './alerts/records.ts';
import { mountsWithBackups } from './backups/labels.ts';
import { backupTargets } from './backups/targets.ts';
import { dashboardIn } from './dashboard/site.ts';
import { usesCloudflare } from './edge/acme-settings.ts';
import { floatingPolicyOf } from './edge/floating.ts';
import { hasFallback } from './edge/named-routes.ts';
import { optionName, optionNamesIn, optionSettings } from './edge/option-labels.ts';
import { hasRoutes } from './edge/routes.ts';
import { followedStacks } from './git/followed.ts';
import { allowedIn, needsHostAccess, type PolicyView } from './host-access/policy.ts';
import { httpCheckOf } from './http-check.ts';
import { rulesIn } from './images/signatures.ts';
import { defaultGatewayRange, gatewayRangeOf, type NetworkView } from './mesh/gateway-range.ts';
import { hasPrimaryCheck } from './primary.ts';
import { releasePolicyOf } from './release/release.ts';
import { needsWasm, runtimeOf } from './runtimes.ts';
import { hasSecretEnv } from './secret-env.ts';
import { readStored } from './settings/read.ts';
import { settings } from './settings/table.ts';
import type { Ability, KindWith } from './stored/kinds.ts';
import type { ResourceView } from './stored/stored-kind.ts';
import { isTakingOver } from './takeover.ts';
import { recoveryPolicyOf } from './volumes/away.ts';
import { staysTogether } from './volumes/local-data.ts';
import { openOperations } from './volumes/operations.ts';
import { trackedVolumes } from './volumes/tracked.ts';

type View = PolicyView & ResourceView & ClusterView & NetworkView;

/** Completes "node N cannot become a manager" if the swarm needs the ability now. */
type Obstacle = (view: View) => string | false;

interface Row<Name extends Ability> {
  /** Completes "while managers run". */
  readonly olderVersion: string;
  readonly isLackedBy: (node: Node) => boolean;
  /** What a spec can use that needs it. The key completes "service S cannot have". */
  readonly features: Readonly<Record<string, (spec: ServiceSpec) => boolean>>;
  /** One for each stored kind that needs it, and any others. */
  readonly obstacles: Readonly<
    Record<KindWith<{ needs: Name }>, Obstacle> & Record<string, Obstacle>
  >;
}

function ignored(what: string): string {
  return `: ${what}, which its version would ignore`;
}

/** Nodes that serve routes must know these, too. */
const routeFeatures: Row<Ability>['features'] = {
  'the fallback for unknown hosts': hasFallback,
  ...Object.fromEntries(
    [...optionSettings.map(optionName), 'https'].map((name) => [
      `the route option ${name}`,
      (spec: ServiceSpec) =>
        hasRoutes(spec) && optionNamesIn(spec.annotations?.labels).includes(name),
    ]),
  ),
};

const abilities: { readonly [Name in Ability]: Row<Name> } = {
  // Such a leader would assign tasks to nodes that run them without their settings.
  hostAccess: {
    olderVersion: 'a version without this policy',
    isLackedBy: ({ description }) => description !== undefined && !description.hostAccess,
    // A spec can use only what the policy allows, so the change of the policy is refused instead.
    features: {},
    obstacles: {
      policy: (view) =>
        (allowedIn(view).length > 0 ||
          view.service.all().some(({ spec }) => needsHostAccess(spec?.task))) &&
        ": its version does not know the swarm's policy for privileges, devices and host namespaces",
    },
  },
  // Such a leader would start the services that Docker runs, take the routes off all nodes, make no
  // backups, and start tasks with volumes that have gone to another node.
  knowsHolds: {
    olderVersion: 'a version before 0.3.0',
    isLackedBy: ({ description }) => /^0\.[12]\./.test(description?.engine?.engineVersion ?? ''),
    features: {
      routes: hasRoutes,
      'release steps': (spec) => releasePolicyOf(spec) !== undefined,
      'an image to follow': ({ annotations }) =>
        Boolean(readStored(annotations?.labels, settings.imageFollow)),
      backups: ({ task }) => mountsWithBackups(task).length > 0,
      'volumes that move in a drain': ({ annotations }) =>
        readStored(annotations?.labels, settings.volumesDrain) === 'move',
    },
    obstacles: {
      'shoal.takeover': (view) =>
        isTakingOver(view) &&
        ' during a takeover: its version would start a second copy of the services that run in Docker',
      'shoal.backup-target': (view) =>
        backupTargets.all(view).length > 0 && ignored('the swarm has a backup target'),
      'shoal.volume-operation': (view) =>
        openOperations(view).length > 0 &&
        ignored('the swarm has an operation on volumes under way'),
      'shoal.volume': (view) =>
        trackedVolumes
          .all(view)
          .some(({ formerCopies }) => formerCopies.some((one) => !one.asideName)) &&
        ignored('the swarm has an outdated copy of a volume that is not set aside yet'),
    },
  },
  // Such a leader would assign tasks to nodes that start them without their passwords, checks or
  // runtimes, serve routes without their protections, admit unsigned images, and send no alerts.
  knowsSecretEnv: {
    olderVersion: 'a version before 0.4.0',
    isLackedBy: ({ description }) => description !== undefined && !description.secretEnv,
    features: {
      'secrets as variables': ({ task }) => hasSecretEnv(task),
      'an HTTP health check': ({ task }) => httpCheckOf(task?.container) !== undefined,
      'a runtime': ({ task }) => runtimeOf(task) !== '',
      'a WebAssembly image': ({ task }) => needsWasm(task),
      ...routeFeatures,
    },
    obstacles: {
      alerts: (view) => hasAlerts(swarmLabels(view)) && ignored('the swarm has alerts'),
      signatures: (view) => rulesIn(view).size > 0 && ignored('the swarm requires signatures'),
      cloudflare: (view) =>
        usesCloudflare(swarmLabels(view)) &&
        ': its version does not know --acme-dns cloudflare, and would renew no certificate',
    },
  },
  // Such a leader would give new nodes blocks of the default range, which the machines may use,
  // spread the replicas that must stay with one volume, and let nodes skip a check with a host.
  knowsGatewayRange: {
    olderVersion: 'a version before 0.5.0',
    isLackedBy: ({ description }) => description !== undefined && !description.knowsGatewayRange,
    features: {
      'automatic recovery': (spec) => recoveryPolicyOf(spec) !== undefined,
      'replicas that stay together': staysTogether,
      'a primary check': ({ task }) => hasPrimaryCheck(task),
      'a host in its HTTP health check': ({ task }) =>
        httpCheckOf(task?.container)?.host !== undefined,
    },
    obstacles: {
      floating: (view) =>
        floatingPolicyOf(view.cluster.all()[0]) !== undefined &&
        ignored('the swarm has a floating address'),
      'shoal.login-provider': (view) =>
        rulesOf(view).length > 0 && ignored('the swarm has rules of "shoal user trust"'),
      'shoal.followed-stack': (view) =>
        followedStacks.resources(view).length > 0 && ignored('a stack follows a repository'),
      dashboard: (view) =>
        dashboardIn(view) !== undefined && ignored('the swarm has a host for its dashboard'),
      range: (view) =>
        gatewayRangeOf(view) !== defaultGatewayRange &&
        ignored(`the swarm has the gateway range ${gatewayRangeOf(view)}`),
    },
  },
};

const abilityNames = Object.keys(abilities) as Ability[];

/** What this version says about itself when it joins. */
export const ownAbilities: Readonly<Record<Ability, true>> = {
  hostAccess: true,
  knowsHolds: true,
  knowsSecretEnv: true,
  knowsGatewayRange: true,
};

export function lacks(node: Node, ability: Ability): boolean {
  return abilities[ability].isLackedBy(node);
}

export interface Need {
  readonly feature: string;
  readonly ability: Ability;
  readonly olderVersion: string;
}

/** The features that the spec uses, and did not use `before`. */
export function addedNeeds(spec: ServiceSpec | undefined, before?: ServiceSpec): Need[] {
  return abilityNames.flatMap((ability) => {
    const { features, olderVersion } = abilities[ability];
    return Object.entries(features)
      .filter(([, isIn]) => spec !== undefined && isIn(spec) && !(before && isIn(before)))
      .map(([feature]) => ({ feature, ability, olderVersion }));
  });
}

/** Those of `addedNeeds` that concern the proxies of the nodes. */
export function addedRouteFeatures(spec: ServiceSpec, before?: ServiceSpec): string[] {
  return addedNeeds(spec, before).flatMap(({ feature }) =>
    feature in routeFeatures ? feature : [],
  );
}

/** Throws while a manager, or a node that is becoming one, lacks it. `what` begins the message. */
export function requireOfManagers(
  view: { readonly node: { all(): readonly Node[] } },
  ability: Ability,
  what: string,
): void {
  const older = view.node
    .all()
    .filter(({ role, spec }) => role === NodeRole.MANAGER || spec?.desiredRole === NodeRole.MANAGER)
    .filter((node) => lacks(node, ability))
    .map(({ id, description }) => description?.hostname || id);
  if (older.length === 0) return;
  throw new ShoalError(
    'failed_precondition',
    `${what} while managers run ${abilities[ability].olderVersion}: upgrade or demote ${older.join(', ')}`,
  );
}

/** Completes "cannot become a manager" if the node lacks an ability that the swarm needs now. */
export function obstacleFor(
  view: View,
  isLacking: (ability: Ability) => boolean,
): string | undefined {
  for (const ability of abilityNames.filter(isLacking)) {
    for (const obstacle of Object.values(abilities[ability].obstacles)) {
      const why = obstacle(view);
      if (why !== false) return why;
    }
    for (const { spec } of view.service.all()) {
      const need = addedNeeds(spec).find((one) => one.ability === ability);
      if (need) return ignored(`service ${spec?.annotations?.name} has ${need.feature}`);
    }
  }
  return undefined;
}

/** Throws if there is such an obstacle. A node that is joining has no id yet. */
export function refuseUnfitManager(
  view: View,
  nodeId: string | undefined,
  isLacking: (ability: Ability) => boolean,
  advice = 'upgrade it first',
): void {
  const why = obstacleFor(view, isLacking);
  if (why === undefined) return;
  const who = nodeId === undefined ? 'this node' : `node ${nodeId}`;
  throw new ShoalError('failed_precondition', `${who} cannot become a manager${why}; ${advice}`);
}
