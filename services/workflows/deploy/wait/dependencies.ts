/** Watches the services outside a request for which its services wait, directly or through others. */

import { dependenciesIn } from '#model/service/depends-on';
import type { Dependency } from '#model/settings/types/dependencies';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { unlessRefused } from '#services/shared/client/api';
import { awaitsPrimary } from './convergence.ts';
import type { Observation, Observer } from './observe.ts';
import type { Verdict } from './verdict.ts';
import { Watch } from './watch.ts';

/** Whether the managers hold the service back for this dependency, unless it is met. */
function mayHoldBack({ isOptional, condition }: Dependency, { held }: Verdict): boolean {
  return !isOptional && (held === 'start' || (held === 'update' && condition === 'completed'));
}

function blame(verdict: Verdict, name: string): Verdict {
  const { problem } = verdict;
  const what = `it waits for service ${name}: ${problem?.what}`;
  return { ...verdict, problem: problem && { ...problem, what } };
}

export class Dependencies {
  readonly #isPatient: boolean;
  readonly #watches = new Map<string, Watch>();

  constructor(isPatient: boolean) {
    this.#isPatient = isPatient;
  }

  /**
   * Returns the verdict about a waiting service together with those about its dependencies. The
   * names in `judged` are skipped, and each dependency is added to them.
   */
  async extend(
    verdict: Verdict,
    service: ServiceJson,
    round: { readonly observer: Observer; readonly nowMs: number; readonly judged: Set<string> },
  ): Promise<Verdict> {
    let result = verdict;
    for (const dependency of dependenciesIn(service.Spec.Labels)) {
      const name = dependency.service.toLowerCase();
      if (!mayHoldBack(dependency, verdict) || round.judged.has(name)) continue;
      round.judged.add(name);
      const seen = await observeUnmet(round.observer, dependency);
      if (seen === undefined) continue;
      const watch = this.#watches.get(name) ?? new Watch({ isDependency: true }, this.#isPatient);
      this.#watches.set(name, watch);
      const own = await this.extend(watch.judge(seen, round.nowMs), seen.service, round);
      const { kind, problem = result.problem, moves } = blame(own, dependency.service);
      if (kind === 'failed') return { ...verdict, kind, problem };
      result = { ...result, problem, moves: result.moves === true || moves === true };
    }
    return result;
  }
}

/** Undefined if the service is known to meet the condition, or the user cannot see it. */
async function observeUnmet(
  observer: Observer,
  { service: name, condition }: Dependency,
): Promise<Observation | undefined> {
  const seen = await unlessRefused(observer.observe(name, condition !== 'completed'), 404);
  if (seen === undefined) return undefined;
  // The daemon also takes a name for the beginning of an id.
  if (seen.service.Spec.Name.toLowerCase() !== name.toLowerCase()) return undefined;
  if (condition === 'healthy' && awaitsPrimary(seen.service, seen.tasks)) return seen;
  const runs = seen.tasks
    .filter(({ Unready }) => !Unready || condition !== 'healthy')
    .some(({ Status }) => ['running', 'complete'].includes(Status.State));
  return runs && condition !== 'completed' ? undefined : seen;
}
