/** Promotes a release. The request is a label, because Docker's clients can send nothing else. */
import { ShoalError } from '#lib/errors';
import { currentStep, isServing, passedStep } from '#manager/model/release-transitions';
import type { ReadTx } from '#manager/state/store/types';
import { isUnready } from '#model/probes/ready';
import { canaryCount, isCanary, openRelease, releasePolicyOf } from '#model/release/release';
import { desiredReplicas } from '#model/scaling/replicas';
import { read } from '#model/settings/read';
import { settings } from '#model/settings/table';
import {
  type Meta,
  ReleaseStatusState,
  ReleaseVerdictResult,
  type Service,
  type ServiceSpec,
} from '#proto/gen/swarm';

/** Returns the revision to promote, if any, and the spec without the label. */
export function takePromotion(spec: ServiceSpec): {
  readonly spec: ServiceSpec;
  readonly revision: number | undefined;
} {
  const { annotations } = spec;
  const revision = read(annotations?.labels, settings.releasePromote);
  if (annotations === undefined || revision === undefined) return { spec, revision };
  const { [settings.releasePromote.name]: _, ...labels } = annotations.labels;
  return { spec: { ...spec, annotations: { ...annotations, labels } }, revision };
}

export interface Promotion {
  readonly revision: number;
  /** What the caller has read. */
  readonly seen: Meta;
  readonly nowMs: number;
}

/** Passes the current step. `service` has the other changes of the request already. */
export function promoted(view: ReadTx, service: Service, promotion: Promotion): Service {
  const { revision, seen, nowMs } = promotion;
  const name = service.spec?.annotations?.name;
  const refusal = (reason: string): ShoalError =>
    new ShoalError(
      'failed_precondition',
      `cannot promote revision ${revision} of service ${name}: ${reason}`,
    );
  const release = openRelease(service);
  if (release === undefined) throw refusal(whyNotOpen(service, revision));
  if (release.revision !== revision) {
    throw refusal(`the canary is revision ${release.revision}; promote that one if you mean it`);
  }
  const policy = releasePolicyOf(service.spec);
  if (!release.isSideBySide || policy === undefined) throw refusal('it has no step left to pass');
  if ((seen.version?.index ?? 0) <= (release.stepVersion?.index ?? 0)) {
    throw refusal('it has passed a step since you read the service; look at it again');
  }
  const { verdict, step } = release;
  if (verdict?.result === ReleaseVerdictResult.FAILED && verdict.step === step) {
    throw refusal(`it is being aborted: ${verdict.message}`);
  }
  const needed = canaryCount(currentStep(release, policy), desiredReplicas(service));
  const running = view.task
    .where('service', service.id)
    .filter((task) => isCanary(service, task) && isServing(task) && !isUnready(task)).length;
  if (running < needed) {
    const advice = `wait for them, or see 'shoal service explain ${name}'`;
    throw refusal(`${running} of the ${needed} canary tasks of this step run; ${advice}`);
  }
  return { ...service, release: passedStep(service, release, policy, nowMs) };
}

function whyNotOpen({ release }: Service, revision: number): string {
  if (release?.revision !== revision) return 'no release is under way';
  if (release.state === ReleaseStatusState.COMPLETED) return 'its release has completed';
  return `its release was ${release.message}`;
}
