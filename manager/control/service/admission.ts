/**
 * The rules that a valid spec (`validateServiceSpec`) must meet before a service gets it. Each rule
 * says for each cause of a change whether it applies, or else why not.
 */

import { must } from '#lib/assert';
import { isShoalError, type ShoalError } from '#lib/errors';
import { refuseSplitData } from '#manager/data/volumes/split';
import { closedServiceSpec } from '#manager/model/rehearsal/tasks';
import type { ReadTx } from '#manager/state/store/types';
import { withField } from '#model/base/validate';
import { isRehearsal } from '#model/rebuild/record';
import { openRelease } from '#model/release/release';
import { checkSecretEnv } from '#model/secrets/check';
import { settings } from '#model/settings/table';
import type { Service, ServiceSpec } from '#proto/gen/swarm';
import { refuseDashboardAddress } from '../dashboard.ts';
import { refuseBadRouteCertificate } from '../data/certificate-checks.ts';
import { refuseBadUsers } from '../data/users-checks.ts';
import { refuseAgainstPolicy } from '../policy.ts';
import type { ControlDeps } from '../types.ts';
import { refuseUnfitForUserns } from '../userns.ts';
import { refuseMissingTarget } from './backup-target.ts';
import { refuseOverCapacity } from './capacity.ts';
import { refuseOpenCopy } from './copies.ts';
import { refuseMissingLogDriver } from './log-driver.ts';
import { withNetworkIds } from './networks.ts';
import { refusePortConflicts, refuseTunnelPorts } from './ports.ts';
import { refuseMissingData } from './references.ts';
import { refuseForeignLogins } from './route-options.ts';
import { type RouteChange, refuseBadRoutes, refuseWithoutProxy } from './routes.ts';
import { refuseUnsigned } from './signatures.ts';
import { refuseUnsupported } from './supported.ts';
import { refuseChangedVolumeOptions } from './volume-options.ts';

/**
 * A `rollback` returns to the previous spec, and a `restore` to an older revision. In a takeover, the
 * command checks Docker's services on their own (`importing`), and the leader then compares those that
 * are new or changed with Shoal's (`sync`).
 */
export type Cause = 'create' | 'update' | 'restore' | 'rollback' | 'importing' | 'sync';

export interface Change extends RouteChange {
  readonly cause: Cause;
  readonly view: ReadTx;
  /** An import has neither. */
  readonly deps: Partial<Pick<ControlDeps, 'clock' | 'taskMemoryBytes'>>;
}

type Rule = {
  /** The field of the spec that its refusals are about, unless they name one themselves. */
  readonly field: string;
  /** True, a condition, or the reason why the rule does not apply. */
  readonly on: Readonly<Record<Cause, true | ((change: Change) => boolean) | string>>;
} & (
  | { readonly check: (change: Change) => void }
  | { readonly rewrite: (change: Change) => ServiceSpec }
);

/** Nothing about routes may keep a release from being aborted. */
export function isAbort(cause: Cause, stored: Service | undefined): boolean {
  return cause === 'rollback' && stored !== undefined && openRelease(stored) !== undefined;
}

const unlessAbort = ({ cause, stored }: Change): boolean => !isAbort(cause, stored);
const [create, update, restore, rollback] = [true, true, true, true] as const;
const wayBack = 'the way back from a bad update stays open, as it is for an automatic rollback';
const repairable = 'the service runs without it, and it can be repaired afterwards';
const imported = 'the import has checked it';
const alone = 'the import sees no other service';
const inDocker = 'a service in Docker does not use it, and it can be set up before the move';
const unreported = 'the nodes that still run Docker have not reported this to Shoal';
const byAdmin = 'only admins take a swarm over';
const noTakeover = 'a rehearsal refuses takeovers';
const container = 'TaskTemplate.ContainerSpec';
const route = `Labels.${settings.route.name}`;

/** In the order in which they run. The rules after `networks` get a spec with the ids of networks. */
const rules = {
  rehearsal: {
    field: 'TaskTemplate',
    rewrite: ({ view, spec }) => (isRehearsal(view) ? closedServiceSpec(spec) : spec),
    on: { create, update, restore, rollback, importing: noTakeover, sync: noTakeover },
  },
  supported: {
    field: 'TaskTemplate',
    check: ({ spec, stored }) => refuseUnsupported(spec, stored?.spec),
    on: { create, update, restore, rollback: wayBack, importing: true, sync: imported },
  },
  data: {
    field: `${container}.Secrets or Configs`,
    check: ({ view, spec }) => refuseMissingData(view, spec),
    on: {
      create,
      update,
      restore,
      rollback,
      importing: true,
      sync: 'it checks all references itself',
    },
  },
  secretEnv: {
    field: `${container}.Secrets`,
    check: ({ view, spec, stored }) => void checkSecretEnv(view, spec, stored?.spec),
    on: {
      create,
      update,
      restore: wayBack,
      rollback: wayBack,
      importing: inDocker,
      sync: inDocker,
    },
  },
  logDriver: {
    field: 'TaskTemplate.LogDriver.Name',
    check: ({ view, spec, stored }) => refuseMissingLogDriver(view, spec, stored?.spec),
    on: { create, update, restore, rollback: wayBack, importing: unreported, sync: unreported },
  },
  tunnelPorts: {
    field: 'EndpointSpec.Ports',
    check: ({ view, spec }) => refuseTunnelPorts(view, spec),
    on: { create, update, restore, rollback: wayBack, importing: true, sync: true },
  },
  ports: {
    field: 'EndpointSpec.Ports',
    check: ({ view, spec, stored }) => refusePortConflicts(view, stored?.id, spec),
    on: { create, update, restore, rollback, importing: alone, sync: 'it checks ports itself' },
  },
  volumeOptions: {
    field: `${container}.Mounts`,
    check: ({ view, spec, stored }) => refuseChangedVolumeOptions(view, spec, stored?.spec),
    on: { create, update, restore, rollback, importing: unreported, sync: unreported },
  },
  splitData: {
    field: `Labels.${settings.volumesTogether.name}`,
    check: ({ view, spec, stored }) => refuseSplitData(view, spec, stored),
    on: { create, update, restore, rollback: unlessAbort, importing: unreported, sync: unreported },
  },
  backupTarget: {
    field: `${container}.Mounts`,
    check: ({ view, spec, stored }) => refuseMissingTarget(view, spec, stored?.spec),
    on: {
      create,
      update,
      restore: repairable,
      rollback: repairable,
      importing: inDocker,
      sync: inDocker,
    },
  },
  signatures: {
    field: `${container}.Image`,
    check: ({ view, spec, stored }) => refuseUnsigned(view, spec, stored),
    on: { create, update, restore, rollback: unlessAbort, importing: true, sync: imported },
  },
  networks: {
    field: 'TaskTemplate.Networks',
    rewrite: ({ view, spec }) => withNetworkIds(view, spec),
    on: { create, update, restore, rollback, importing: true, sync: imported },
  },
  copies: {
    field: 'Spec',
    check: ({ view, spec, stored }) => refuseOpenCopy(view, spec, stored),
    on: { create, update, restore, rollback, importing: true, sync: true },
  },
  policy: {
    field: `${container}.Labels`,
    check: ({ view, spec, stored }) => refuseAgainstPolicy(view, spec, stored?.spec),
    on: { create, update, restore, rollback, importing: true, sync: imported },
  },
  userns: {
    field: `${container}.Labels`,
    check: ({ view, spec, stored }) => refuseUnfitForUserns(view, spec, stored),
    on: { create, update, restore, rollback: unlessAbort, importing: true, sync: imported },
  },
  routes: {
    field: route,
    check: (change) => refuseBadRoutes(change.view, change),
    on: { create, update, restore, rollback: unlessAbort, importing: alone, sync: true },
  },
  dashboard: {
    field: 'Spec',
    check: ({ view, spec }) => refuseDashboardAddress(view, spec),
    on: { create, update, restore, rollback: unlessAbort, importing: true, sync: true },
  },
  proxy: {
    field: route,
    check: ({ view, spec, stored }) => refuseWithoutProxy(view, spec, stored?.spec),
    on: { create, update, restore, rollback: unlessAbort, importing: inDocker, sync: inDocker },
  },
  logins: {
    field: route,
    check: (change) => refuseForeignLogins(change.view, change),
    on: { create, update, restore, rollback: unlessAbort, importing: byAdmin, sync: byAdmin },
  },
  routeUsers: {
    field: route,
    check: ({ view, spec, stored }) => refuseBadUsers(view, spec, stored?.spec),
    on: { create, update, restore, rollback: unlessAbort, importing: inDocker, sync: inDocker },
  },
  routeCertificate: {
    field: route,
    check: ({ view, spec, stored, deps }) =>
      refuseBadRouteCertificate(
        view,
        spec,
        stored?.spec,
        must(deps.clock, 'a leader has one').now(),
      ),
    on: {
      create,
      update,
      restore: repairable,
      rollback: repairable,
      importing: inDocker,
      sync: inDocker,
    },
  },
  capacity: {
    field: 'Mode.Replicated',
    check: ({ view, spec, stored, deps }) => refuseOverCapacity(view, deps, spec, stored),
    on: { create, update, restore, rollback, importing: true, sync: imported },
  },
} satisfies Record<string, Rule>;

type RuleName = keyof typeof rules;

/**
 * Returns the spec to store. Call it in the transaction that does so. It throws the first refusal,
 * unless `collect` takes them all.
 */
export function admit(
  sent: Change,
  collect?: (refusal: ShoalError, rule: RuleName) => void,
): ServiceSpec {
  let change = sent;
  for (const [name, rule] of Object.entries<Rule>(rules)) {
    const applies = rule.on[change.cause];
    if (typeof applies === 'string' || (applies !== true && !applies(change))) continue;
    try {
      if ('check' in rule) rule.check(change);
      else change = { ...change, spec: rule.rewrite(change) };
    } catch (error) {
      if (!isShoalError(error)) throw error;
      if (collect === undefined) throw withField(rule.field, error);
      collect(error, name as RuleName);
    }
  }
  return change.spec;
}
