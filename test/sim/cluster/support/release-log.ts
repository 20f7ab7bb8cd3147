/**
 * The simulator's own history of the releases of one service. It tells the sides apart by their
 * images, and judges each commit by what users have asked and what the containers have done.
 */
import { ReleaseStatusState, type Service, type ServiceSpec } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import {
  describe,
  endedByItself,
  isRunning,
  isWanted,
  secondsOf,
  type TaskChange,
  type TaskLog,
  type TaskRecord,
  taskLog,
} from './task-log.ts';

const { HOLDING, COMPLETED, ABORTED } = ReleaseStatusState;
/** Stored times have whole milliseconds. */
const roundingMs = 5;

export const stepsLabel = 'shoal.release';

interface Step {
  readonly percent: number;
  /** Undefined for a manual step. */
  readonly durationMs?: number;
}

/** The values of the label that users choose from, and what the manual says they mean. */
export const stepsByLabel: Readonly<Record<string, readonly Step[]>> = {
  '30%:manual': [{ percent: 30 }],
  '10%:2s,50%:manual': [{ percent: 10, durationMs: 2_000 }, { percent: 50 }],
  '50%:3s,100%:2s': [
    { percent: 50, durationMs: 3_000 },
    { percent: 100, durationMs: 2_000 },
  ],
  'blue-green': [{ percent: 0 }],
};

/** One release of one image. */
export interface Trial {
  readonly revision: number;
  readonly image: string;
  readonly stableImage: string;
  /** The tasks that were created with its image while it held. */
  readonly canaries: TaskRecord[];
  /** The highest share of the steps that it has reached; 100 after the last one. */
  percentMax: number;
  isPromoted: boolean;
  replicasMin: number;
  /** The present step cannot have begun before this time. */
  earliestMs: number;
  /** The canaries that were reported to have ended by themselves while it held. */
  readonly crashes: { readonly record: TaskRecord; readonly atMs: number }[];
}

interface Promotion {
  readonly revision: number | undefined;
  readonly step: number | undefined;
  readonly sentMs: number;
}

export function imageOf(spec: ServiceSpec['task']): string {
  return spec?.container?.image ?? '';
}

function labelOfSteps({ spec }: Service): string {
  return spec?.annotations?.labels[stepsLabel] ?? '';
}

function stepOf(service: Service): Step | undefined {
  return stepsByLabel[labelOfSteps(service)]?.[service.release?.step ?? 0];
}

function replicasOf({ spec }: Service): number {
  return spec?.replicated?.replicas ?? 0;
}

export class ReleaseLog {
  /** The newest release. */
  trial: Trial | undefined;
  /** The image that an abort has restored, until a user asks for another. */
  restoredImage: string | undefined;
  /** Called when a step passes without a promotion. */
  onTimedPass: (trial: Trial) => void = () => undefined;
  /** Called when the check of a step aborts a release. */
  onFailedCheck: (trial: Trial, message: string) => void = () => undefined;
  readonly #cluster: SimCluster;
  readonly #tasks: TaskLog;
  readonly #trialsByTask = new Map<string, Trial>();
  /** Those that were sent, and have neither been refused nor passed a step. */
  readonly #promotions = new Set<Promotion>();
  #service: Service | undefined;

  constructor(cluster: SimCluster, name: string) {
    this.#cluster = cluster;
    this.#tasks = taskLog(cluster);
    this.#tasks.onCommit((changes, view) => {
      const [service] = view.service.where('name', name);
      const before = this.#service;
      this.#service = service;
      if (service === undefined || before === undefined) return;
      if (service !== before) this.#follow(before, service);
      if (this.trial === undefined || !this.isHolding) return;
      for (const change of changes) {
        if (change.record.task.serviceId === service.id) this.#judge(this.trial, service, change);
      }
    });
  }

  get isHolding(): boolean {
    return this.#service?.release?.state === HOLDING;
  }

  /** The release whose canary the task is or was. */
  trialOf(taskId: string): Trial | undefined {
    return this.#trialsByTask.get(taskId);
  }

  /** Notes a promotion of the step that the user has read. Returns a function that takes it back. */
  notePromotion({ release }: Service): () => void {
    const sentMs = this.#cluster.nowMs;
    const promotion = { revision: release?.revision, step: release?.step, sentMs };
    this.#promotions.add(promotion);
    return () => this.#promotions.delete(promotion);
  }

  #follow(before: Service, service: Service): void {
    const [old, release] = [before.release, service.release];
    if (imageOf(service.spec?.task) !== imageOf(before.spec?.task)) this.restoredImage = undefined;
    if (release === undefined) return;
    const isNew = release.revision !== old?.revision;
    const trial = isNew || this.trial === undefined ? this.#begin(before, service) : this.trial;
    this.trial = trial;
    trial.replicasMin = Math.min(trial.replicasMin, replicasOf(service));
    if (!isNew && old?.state === HOLDING && release.state !== ABORTED) {
      const isOtherStep = release.step !== old.step;
      const hasSameSteps = labelOfSteps(before) === labelOfSteps(service);
      if (release.state !== HOLDING || (isOtherStep && hasSameSteps)) this.#pass(trial, before);
      if (release.state !== HOLDING) this.#finishSteps(trial, before);
    }
    if (release.state === HOLDING) this.#judgeHold(trial, service);
    if (release.state === old?.state) return;
    if (release.state === COMPLETED) this.#complete(trial, service);
    if (release.state === ABORTED) this.#abort(trial, service);
  }

  #begin(before: Service, service: Service): Trial {
    const replaced = before.release?.state === HOLDING ? this.trial : undefined;
    return {
      revision: service.release?.revision ?? 0,
      image: imageOf(service.spec?.task),
      stableImage: replaced?.stableImage ?? imageOf(service.previousSpec?.task),
      canaries: [],
      percentMax: 0,
      isPromoted: false,
      replicasMin: replicasOf(service),
      earliestMs: 0,
      crashes: [],
    };
  }

  #judgeHold(trial: Trial, service: Service): void {
    const previous = imageOf(service.previousSpec?.task);
    if (previous !== trial.stableImage) {
      const facts = `${trial.stableImage} became ${previous}`;
      this.#cluster.fail('an abort restores the stable spec', facts);
    }
    const { percent = 0, stepStartedAt } = service.release ?? {};
    const asked = stepOf(service)?.percent ?? 0;
    // The previous share applies until the step begins. It is higher if a user has changed the steps.
    const limit = stepStartedAt === undefined ? trial.percentMax : asked;
    if (percent > limit) {
      const facts = `${trial.image} has ${percent}% instead of ${limit}%`;
      this.#cluster.fail('a canary gets no more than the share of its step', facts);
    }
    if (stepStartedAt !== undefined) trial.percentMax = Math.max(trial.percentMax, asked);
  }

  /** `before` is the service in the step that has passed. */
  #pass(trial: Trial, before: Service): void {
    const cluster = this.#cluster;
    const index = before.release?.step ?? 0;
    const what = `step ${index + 1} of ${labelOfSteps(before)} for ${trial.image}`;
    const { percent = 0, durationMs } = stepOf(before) ?? {};
    const promotion = [...this.#promotions].find(
      ({ revision, step }) => revision === trial.revision && step === index,
    );
    if (promotion !== undefined) {
      this.#promotions.delete(promotion);
      cluster.count('steps passed by a promotion');
      // The time of the step may have ended before the promotion was sent.
      if (durationMs === undefined) trial.earliestMs = promotion.sentMs;
      return;
    }
    if (durationMs === undefined) {
      cluster.fail('a manual step passes only by a promotion', what);
      return;
    }
    cluster.count('steps passed by their time');
    this.onTimedPass(trial);
    const starts = trial.canaries.map(({ startedMs }) => startedMs ?? Number.POSITIVE_INFINITY);
    const needed = Math.ceil((trial.replicasMin * percent) / 100);
    const readyMs = starts.sort((a, b) => a - b)[needed - 1] ?? Number.POSITIVE_INFINITY;
    if (readyMs > cluster.nowMs) cluster.fail('a step passes only if its canaries have run', what);
    const beganMs = Math.max(trial.earliestMs, readyMs);
    if (!this.#tasks.hasOneLeaderSince(beganMs)) return;
    trial.earliestMs = beganMs + durationMs - roundingMs;
    if (cluster.nowMs >= trial.earliestMs) return;
    const facts = `${what} took at most ${secondsOf(cluster.nowMs - beganMs)}`;
    cluster.fail('a timed step passes only after its time', facts);
  }

  #finishSteps(trial: Trial, before: Service): void {
    const label = labelOfSteps(before);
    const passed = (before.release?.step ?? 0) + 1;
    if (passed !== stepsByLabel[label]?.length)
      this.#cluster.fail('a release takes all its steps', `${label} ended after step ${passed}`);
    trial.isPromoted = true;
    trial.percentMax = 100;
  }

  #complete(trial: Trial, service: Service): void {
    this.#cluster.count('completed releases');
    // An update without steps has overtaken the release.
    if (imageOf(service.spec?.task) === trial.image) this.#refuseCrashes(trial, 'it completes');
  }

  /** The leader may have seen the end only when the node was gone, and then it does not count. */
  #refuseCrashes(trial: Trial, instead: string): void {
    const crash = trial.crashes.find(
      ({ record, atMs }) => !this.#tasks.wasClosed(record.task, atMs),
    );
    if (crash === undefined) return;
    const facts = `${describe(crash.record.task)} has ended, but ${instead}`;
    this.#cluster.fail('a canary that crashes aborts its release', facts);
  }

  #abort(trial: Trial, service: Service): void {
    this.#cluster.count('aborted releases');
    const message = service.release?.message ?? '';
    if (message.includes('the check of step')) this.onFailedCheck(trial, message);
    // An update without steps has overtaken the release.
    if (labelOfSteps(service) === '' && imageOf(service.spec?.task) !== trial.image) return;
    this.restoredImage = trial.stableImage;
    const image = imageOf(service.spec?.task);
    if (image === trial.stableImage) return;
    this.#cluster.fail('an abort restores the stable spec', `${image}, not ${trial.stableImage}`);
  }

  /** Whether the task is wanted, and no canary of a release that still has steps to pass. */
  #isStable({ task }: TaskRecord): boolean {
    return isWanted(task) && (this.trialOf(task.id)?.isPromoted ?? true);
  }

  #judge(trial: Trial, service: Service, { record, before }: TaskChange): void {
    const { task } = record;
    if (before === undefined) {
      this.#judgeNewTask(trial, record);
      return;
    }
    const own = this.trialOf(task.id);
    if (own === trial && isWanted(before) && endedByItself(task) && !endedByItself(before)) {
      this.#cluster.count('canaries that crashed during a step');
      trial.crashes.push({ record, atMs: this.#cluster.nowMs });
    }
    const isRetired = isWanted(before) && !isWanted(task) && isRunning(task);
    if (isRetired && (own?.isPromoted ?? true)) this.#judgeRetirement(trial, service, record);
  }

  #judgeNewTask(trial: Trial, record: TaskRecord): void {
    const { task, slot } = record;
    if (imageOf(task.spec) === trial.stableImage) {
      this.#cluster.count('stable tasks created during a release');
      return;
    }
    this.#refuseCrashes(trial, 'another canary is created');
    trial.canaries.push(record);
    this.#trialsByTask.set(task.id, trial);
    if (!slot.some((it) => this.#isStable(it)))
      this.#cluster.fail('a canary starts beside a stable task', describe(task));
  }

  #judgeRetirement(trial: Trial, service: Service, { task, slot, createdMs }: TaskRecord): void {
    const slots = this.#tasks.slotsOf(service.id);
    const successors = slot.filter((it) => this.#isStable(it));
    const filled = slots.filter((each) => each.some((it) => this.#isStable(it))).length;
    const isScaledDown = successors.length === 0 && filled >= replicasOf(service);
    // The update before the release may have left tasks with a third image.
    const mustGo =
      imageOf(task.spec) !== trial.stableImage || this.#tasks.wasClosed(task, createdMs);
    if (isScaledDown || successors.some((it) => mustGo || isRunning(it.task))) return;
    this.#cluster.fail('the stable tasks stay while a release holds', describe(task));
  }
}
