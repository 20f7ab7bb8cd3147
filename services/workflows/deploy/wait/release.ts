/** Judges a service while its release holds at a step. Pure. */
import { nsPerMs } from '#lib/time-units';
import { settings } from '#model/settings/table';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ReleaseJson } from '#services/shared/api-types/edge';
import {
  abortCause,
  isBlueGreen,
  isUnderWay,
  stepOf,
  stepText,
} from '#services/shared/service-spec/release-text';
import { hasEnded } from './convergence.ts';
import type { Observation } from './observe.ts';
import { type Problem, problemIn, standingOf } from './standing.ts';
import type { Goal, Verdict } from './verdict.ts';

function stepKey({ Revision, Step }: Pick<ReleaseJson, 'Revision' | 'Step'>): string {
  return `${Revision}/${Step}`;
}

function lineOf(release: ReleaseJson): string {
  const { Revision, Message = '', Verdict } = release;
  // The head names the step already.
  const awaited = Message.replace(/ of step \d+ of \d+ \([^)]*\)/, ' of the step');
  const figures = Verdict?.Message ?? '';
  const details = [awaited, Message.includes(figures) ? '' : figures].filter((text) => text !== '');
  const head = `release of revision ${Revision}, ${stepText(release)}`;
  return details.length === 0 ? head : `${head}: ${details.join('; ')}`;
}

function choicesOf({ Spec: { Name } }: ServiceJson): string {
  return `"shoal service promote ${Name}" goes on, and "shoal service abort ${Name}" goes back`;
}

function manualAdvice(service: ServiceJson, release: ReleaseJson): string[] {
  const { Percent, PreviewToken } = release;
  const share = isBlueGreen(release)
    ? 'The new tasks run and get no traffic yet'
    : `The release holds at ${Percent}%`;
  // The token itself is not printed, because it would stay in the logs of pipelines.
  const preview =
    `"shoal service inspect --pretty ${service.Spec.Name}" shows the header ` +
    'with which requests reach the new tasks.';
  const hasRoutes = service.Spec.Labels?.[settings.route.name] !== undefined;
  return [`${share}: ${choicesOf(service)}.`, ...(PreviewToken && hasRoutes ? [preview] : [])];
}

function swapped({ Spec: { Name } }: ServiceJson, { Revision, Message }: ReleaseJson): Verdict {
  const line = `release of revision ${Revision}: ${Message ?? 'the new tasks get all traffic'}`;
  const advice =
    `While the old tasks stay, "shoal service abort ${Name}" swaps back, ` +
    `and "shoal service promote ${Name}" stops them.`;
  return { kind: 'done', line, advice: [advice] };
}

export class ReleaseWatch {
  readonly #goal: Goal;
  /** The release that the command has started or promoted. */
  #revision: number | undefined;
  /** Times are the client's own, because its clock may differ from the managers'. */
  #started: { readonly key: string; readonly sinceMs: number } | undefined;
  #progress = '';

  constructor(goal: Goal) {
    this.#goal = goal;
    this.#revision = goal.promoted?.Revision;
  }

  /** Says why the awaited release was aborted, with the figures. */
  abortOf(service: ServiceJson): Problem | undefined {
    const { ReleaseStatus: release, Spec } = service;
    if (release?.State !== 'aborted' || release.Revision !== this.#revision) return undefined;
    const restored = `The stable spec is restored; see "shoal service history ${Spec.Name}"`;
    const hasSteps = Spec.Labels?.[settings.release.name] !== undefined;
    const warning =
      'That spec has no steps: the next update is a release only if it sets them again';
    const cause = abortCause(release.Message);
    return {
      ...problemIn(service, `the release of revision ${release.Revision} was aborted${cause}`),
      advice: hasSteps ? restored : `${restored}. ${warning}`,
    };
  }

  /**
   * Returns undefined unless old and new tasks run side by side. A manual step is a success once it
   * has lasted for `monitorMs`, in which tasks that fail at their start abort it.
   */
  judge(seen: Observation, nowMs: number, monitorMs: number): Verdict | undefined {
    const { service } = seen;
    const release = service.ReleaseStatus;
    if (!isUnderWay(release)) return undefined;
    this.#revision = release.Revision;
    if (release.KeepsOldTasks) return swapped(service, release);
    if (release.State !== 'holding') return undefined;
    const line = lineOf(release);
    const key = stepKey(release);
    const hasPassed = this.#goal.promoted !== undefined && stepKey(this.#goal.promoted) === key;
    const { isBusy, obstacle, held } = standingOf({ ...seen, tasks: canariesOf(seen) });
    // A step that has started waits for a job again if it needs further canaries.
    if (release.StepStartedAt === undefined || hasPassed || held !== undefined) {
      const reason = obstacle && !line.includes(obstacle.reason) ? ` (${obstacle.reason})` : '';
      return { kind: 'waiting', line: line + reason, problem: obstacle, moves: isBusy, held };
    }
    if (this.#started?.key !== key) this.#started = { key, sinceMs: nowMs };
    const heldMs = nowMs - this.#started.sinceMs;
    const holdNs = stepOf(release)?.Hold;
    if (holdNs === undefined && heldMs >= monitorMs) {
      return { kind: 'done', line, advice: manualAdvice(service, release) };
    }
    if (holdNs === undefined || heldMs < holdNs / nsPerMs) {
      return { kind: 'waiting', line, moves: true };
    }
    return this.#overdue(service, release, line);
  }

  /** The step's time is over. The command waits as long as further requests may pass it. */
  #overdue(service: ServiceJson, release: ReleaseJson, line: string): Verdict {
    const progress = `${stepKey(release)}/${release.Verdict?.Canary?.Requests ?? 0}`;
    const moves = progress !== this.#progress && !release.Verdict?.Suspect;
    this.#progress = progress;
    const problem = {
      what: `the release holds at ${stepText(release)}`,
      reason: release.Message ?? release.Verdict?.Message ?? '',
      advice:
        `The managers keep holding it: ${choicesOf(service)}. ` +
        'The labels shoal.release.requests and shoal.release.check set what a step needs',
    };
    return { kind: 'waiting', line, problem, moves };
  }
}

function canariesOf({ tasks }: Observation): Observation['tasks'] {
  return tasks.filter((task) => task.ReleaseRole === 'canary' && !hasEnded(task));
}
