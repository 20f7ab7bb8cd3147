/** Passes the verdicts on services on to the services that need them. Pure. */

import { stackOf } from '#model/access/roles';
import { isWanted } from '#model/base/task-state';
import { loginRouteOf } from '#model/edge/login-route';
import { isRoutedService } from '#model/edge/routes';
import { isScheduled } from '#model/schedule/status';
import { dependenciesOf } from '#model/service/depends-on';
import { isJob } from '#model/service/iteration';
import { LossEffectOutcome, type Service } from '#proto/gen/swarm';
import { isWorse, type Loss, unknown, type Verdict } from './loss.ts';
import type { ServiceVerdict } from './services.ts';

const { CONTINUES, PAUSES, STOPS, UNKNOWN } = LossEffectOutcome;

const verbs = { [PAUSES]: 'pauses', [UNKNOWN]: 'may stop', [STOPS]: 'stops' } as const;

export type Verdicts = Map<Service, ServiceVerdict>;

function worsen({ view }: Loss, verdicts: Verdicts, service: Service, verdict: Verdict): void {
  const own = verdicts.get(service);
  if (own !== undefined && !isWorse(verdict, own)) return;
  const replicas = own?.replicas ?? view.task.where('service', service.id).filter(isWanted).length;
  verdicts.set(service, { ...verdict, replicas });
}

function dependentsByService({ view }: Loss): ReadonlyMap<Service, readonly Service[]> {
  const dependents = new Map<Service, Service[]>();
  for (const service of view.service.all()) {
    for (const { service: name, isOptional } of dependenciesOf(service.spec)) {
      const [needed] = view.service.where('name', name.toLowerCase());
      if (needed && !isOptional) dependents.getOrInsertComputed(needed, () => []).push(service);
    }
  }
  return dependents;
}

/**
 * `depends_on` only orders starts, so it is unknown whether a program works without the other one.
 * The search passes through jobs, because an application often names only its migration.
 */
export function followDependencies(loss: Loss, verdicts: Verdicts): void {
  const dependents = dependentsByService(loss);
  for (const [root, { outcome }] of [...verdicts]) {
    if (isJob(root.spec) || (outcome !== STOPS && outcome !== UNKNOWN)) continue;
    const reached = new Set(dependents.get(root));
    for (const service of reached) {
      for (const next of dependents.get(service) ?? []) reached.add(next);
      const tasks = loss.view.task.where('service', service.id);
      if (!isScheduled(service) && !tasks.some(isWanted)) continue;
      // The user may be limited to the dependent's stack.
      const isNear = stackOf(root.spec?.annotations) === stackOf(service.spec?.annotations);
      const name = isNear ? root.spec?.annotations?.name : 'a service outside its stack';
      worsen(loss, verdicts, service, unknown(`depends on ${name}, which ${verbs[outcome]}`));
    }
  }
}

/** The login service may be of a stack that the user must not see, so only its address is named. */
export function followLogins(loss: Loss, verdicts: Verdicts): void {
  for (const service of loss.view.service.all().filter(isRoutedService)) {
    const { address, route } = loginRouteOf(loss.view, service.spec) ?? {};
    const outcome = (route && verdicts.get(route.service)?.outcome) ?? CONTINUES;
    if (outcome === CONTINUES) continue;
    const detail = `its routes need the login service ${address}, which ${verbs[outcome]}`;
    worsen(loss, verdicts, service, { outcome, detail });
  }
}
