/** Runs `stack deploy` on a checkout, and says how it has ended. */
import { shortened } from '#lib/text/printable';
import { gitLimits } from '#proto/model/git/limits';
import type { GitOrder, GitOutcome } from '#proto/model/git/order';
import { hasStatus } from '#services/client/api';
import { errorText } from '#services/deploy/history/run';
import { StrictRefusal } from '#services/deploy/plan/review';
import { isConnectionLoss } from '#services/deploy/wait/lost-daemon';
import { type DeployCommandFlags, deploy } from '../commands/stack/deploy.ts';
import type { Context } from '../context.ts';
import type { Checkout } from './checkout.ts';

function flagsOf(
  { spec, commit, accepted, ageKey }: GitOrder,
  message: string,
): DeployCommandFlags {
  return {
    ...{ commit, message, accepted },
    composeFile: spec.composeFiles,
    envFile: spec.envFiles,
    profile: spec.profiles,
    build: spec.build,
    prune: spec.prune,
    keptSecrets: [spec.gitSecret, spec.decryptSecret],
    decrypt: ageKey !== '',
    // A commit that leaves an image line alone must not move its service to another digest.
    resolveImage: 'changed',
    isFromGit: true,
    strict: true,
    waitMsMax: gitLimits.waitMs,
    resumes: true,
    rollbackOnFailure: true,
  };
}

function isUnavailable(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(isUnavailable);
  return hasStatus(error, 503) || (error instanceof Error && isUnavailable(error.cause));
}

export async function deployCommit(
  plain: Context,
  order: GitOrder,
  { directory, subject }: Checkout,
): Promise<GitOutcome> {
  const { stack, ageKey } = order;
  const relative = (text: string): string => text.replaceAll(`${directory}/`, '');
  let output = '';
  const print = (text: string): void => {
    output = (output + relative(text)).slice(-gitLimits.outputChars);
  };
  const checkout = { directory, ...(ageKey && { ageKey }) };
  // A push shows no output to its author, so the alert must say this.
  let kept = '';
  const onKeptSecret = (name: string): void => {
    kept += `routes keep using the new data of secret ${name}; `;
  };
  const context = {
    ...plain,
    onKeptSecret,
    print,
    note: print,
    checkout,
    variable: () => undefined,
  };
  try {
    await deploy(context, stack, flagsOf(order, subject));
    return { result: 'deployed', subject, output };
  } catch (cause) {
    if (cause instanceof StrictRefusal) {
      return {
        result: 'refused',
        subject,
        output,
        warnings: cause.warnings.slice(0, gitLimits.warnings),
      };
    }
    const result = isConnectionLoss(cause) || isUnavailable(cause) ? 'postponed' : 'failed';
    return { result, subject, output, error: shortened(kept + relative(errorText(cause))) };
  }
}
