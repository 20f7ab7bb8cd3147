/** Derives the status of a followed stack from the records of its deployments. Pure. */
import {
  type Deployment,
  DeploymentPhase,
  DeploymentState,
  DeploymentEnding as Ending,
  GitStatus,
  GitStatusState as State,
} from '#proto/gen/swarm';

/** Whether the commit has no result yet. */
export function isOpen({ state }: GitStatus): boolean {
  return state === State.WAITING || state === State.DEPLOYING;
}

function resultOf({ state, ending }: Deployment): State {
  if (state === DeploymentState.SUCCEEDED) return State.DEPLOYED;
  if (ending === Ending.REFUSED) return State.REFUSED;
  if (ending === Ending.CANCELLED || ending === Ending.OVERRULED) return State.OVERRIDDEN;
  return state === DeploymentState.FAILED ? State.FAILED : State.WAITING;
}

/** A commit is finished only after its automatic rollback, which begins when its record has ended. */
export function statusOf(record: Deployment, isFinished: boolean): GitStatus {
  const { id, commit, message, phase, number, after, error, push } = record;
  const progress = phase === DeploymentPhase.WAITING ? State.WAITING : State.DEPLOYING;
  const status = GitStatus.create({
    state: isFinished ? resultOf(record) : progress,
    commit,
    subject: message,
    updatedAt: isFinished ? record.reportedAt : record.startedAt,
    deployment: (isFinished && number) || after,
    warnings: push?.warnings.map(({ text }) => text) ?? [],
    accepted: push?.accepted ?? [],
    deploymentId: id,
  });
  return isOpen(status) ? status : { ...status, error };
}
