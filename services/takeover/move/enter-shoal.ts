/** Waits until a released group runs in Shoal as it ran in Docker. */
import { settleAll } from '#lib/signal';
import type { Comparison } from '#services/daemon/takeover/steps';
import { Failures } from '#services/workflows/deploy/wait/failures';
import { standingOf } from '#services/workflows/deploy/wait/standing';
import { deadEndMs } from '#services/workflows/deploy/wait/watch';
import type { GroupRecord } from '../record.ts';
import type { Claim } from './claim.ts';
import { compareHomes, compareReplicas, examineNodes, problemsIn, shortfallOf } from './compare.ts';
import { displacedReplicas } from './former-nodes.ts';
import { compareKept } from './keep.ts';
import { parkAgain } from './leave-docker.ts';
import { keptAdvice } from './replicas.ts';
import { Steadiness } from './steady.ts';
import { readView, type View } from './view.ts';
import { Halt, unsteadyText } from './waiting.ts';

/** Recognizes a service that will not arrive, however long the move waits. */
class LostCauses {
  readonly #failures = new Map<string, Failures>();
  readonly #deadSinceMs = new Map<string, number>();

  find({ baseline, group }: GroupRecord, shoal: View, nowMs: number): string | undefined {
    const missing = group.services.find(({ id }) => !shoal.members.some((one) => one.id === id));
    if (missing !== undefined) return `service ${missing.name} was removed in Shoal`;
    for (const member of shoal.members) {
      const { id, name, service, tasks } = member;
      const seen = { service, tasks, allTasks: tasks, nodes: shoal.nodes };
      const failures = this.#failures.get(id) ?? new Failures();
      this.#failures.set(id, failures);
      const { cannotStart } = failures.add(seen);
      const isShort = shortfallOf(member, baseline.running[id] ?? 0) !== '';
      const { deadEnd, isBusy } = standingOf(seen);
      const isDead = isShort && deadEnd !== undefined && !isBusy;
      const sinceMs = isDead ? (this.#deadSinceMs.get(id) ?? nowMs) : nowMs;
      this.#deadSinceMs.set(id, sinceMs);
      const problem = nowMs - sinceMs >= deadEndMs ? deadEnd : cannotStart;
      if (isShort && problem !== undefined) {
        return `service ${name}: ${problem.what}: ${problem.reason}`;
      }
    }
    return undefined;
  }
}

/** Whether nothing of the group ran in Docker, so that there is nothing to watch. */
function isIdle({ baseline, containers }: GroupRecord): boolean {
  const saved = Object.values(containers).flat();
  return !Object.values(baseline.running).some(Boolean) && !saved.some((one) => one.isRunning);
}

/** The work of the phase entering-shoal. Returns the monotonic time since which the group runs. */
export async function enterShoal(
  claim: Claim,
  timeoutMs: number,
  interrupted: AbortSignal,
): Promise<number> {
  const { systems } = claim;
  const lost = new LostCauses();
  const steadiness = new Steadiness();
  let notes: readonly string[] = [];
  const look = async (): Promise<string | undefined> => {
    const [shoal, inDocker] = await settleAll<[View, string | undefined]>([
      readView(systems.shoal, claim.record.group),
      parkAgain(claim),
    ]);
    const { record } = claim;
    notes = [
      ...displacedReplicas(record, shoal),
      ...shoal.members.flatMap((one) => keptAdvice(record, one)),
    ];
    const [misplaced] = problemsIn(compareHomes(record.homes, shoal));
    const certain = misplaced ?? lost.find(record, shoal, systems.monotonicMs());
    if (certain !== undefined) throw new Halt('failed', certain);
    let problem = inDocker ?? problemsIn(compareReplicas(record, shoal))[0];
    const isWatching = steadiness.sinceMs !== undefined;
    const isSteady =
      problem === undefined &&
      (isIdle(record) ||
        steadiness.isSteady(shoal.members, record.baseline, systems.monotonicMs()));
    // The nodes are asked at the beginning and at the end of the time for which the group must run.
    if (problem === undefined && (isSteady || !isWatching)) {
      const found = await settleAll<Comparison[][]>([
        examineNodes(systems, record, shoal),
        compareKept(systems, record, shoal),
      ]);
      [problem] = problemsIn(found.flat());
    }
    if (problem !== undefined) steadiness.reset();
    return problem ?? (isSteady ? undefined : unsteadyText);
  };
  await claim.containers('startContainers');
  await claim.until(timeoutMs, look, interrupted);
  await claim.save({ phase: 'shoal' });
  for (const note of notes) claim.say(note);
  return steadiness.sinceMs ?? systems.monotonicMs();
}
