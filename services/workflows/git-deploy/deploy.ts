/** Fetches a commit and runs `stack deploy` on it, under the record that the leader has opened. */

import { Readable } from 'node:stream';
import { systemClock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { passwordsIn } from '#lib/git/registry-logins';
import { own } from '#lib/objects';
import { printable, shortened } from '#lib/text/printable';
import { durationText } from '#lib/text/units';
import { gitLimits } from '#model/git/limits';
import type { GitOrder, GitOutcome } from '#model/git/order';
import { imageWaitMsOf, secretNamesOf } from '#model/git/spec';
import { hasStatus } from '#services/shared/client/api';
import { registryHeaders } from '#services/shared/client/registry-auth';
import { shortCommit } from '#services/shared/service-spec/version-text';
import type { WorkflowContext } from '#services/workflows/context/context';
import type { DeployContext } from '#services/workflows/deploy/context';
import { Refusal } from '#services/workflows/deploy/gate';
import { Journal } from '#services/workflows/deploy/history/journal';
import { errorText } from '#services/workflows/deploy/history/run';
import { deployStack } from '#services/workflows/deploy/stack/deploy';
import { checkStackName } from '#services/workflows/deploy/stack/objects';
import type { DeployFlags } from '#services/workflows/deploy/stack/service-deployer';
import { undoCancelledPush } from '#services/workflows/deploy/stack/undo';
import { isConnectionLoss } from '#services/workflows/deploy/wait/lost-daemon';
import type { ComposeFlags } from '#services/workflows/stack-files/compose-files';
import type { FilesContext } from '#services/workflows/stack-files/context';
import { sourceOf } from '#services/workflows/stack-files/source';
import type { Checkout } from './checkout.ts';

function flagsOf(order: GitOrder, message: string): DeployFlags & ComposeFlags {
  const { spec, commit, accepted, ageKey, dockerConfig } = order;
  return {
    ...{ commit, message, accepted },
    composeFile: spec.composeFiles,
    envFile: spec.envFiles,
    profile: spec.profiles,
    build: spec.build,
    prune: spec.prune,
    keptSecrets: secretNamesOf(spec),
    decrypt: ageKey !== '',
    withRegistryAuth: dockerConfig !== '',
    // A commit that leaves an image line alone must not move its service to another digest.
    resolveImage: 'changed',
    isFromGit: true,
    waitMsMax: gitLimits.waitMs,
    rollbackOnFailure: true,
  };
}

function isUnavailable(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(isUnavailable);
  return hasStatus(error, 503) || (error instanceof Error && isUnavailable(error.cause));
}

/** The errors about missing images. Empty unless those are all that is wrong. */
function missingImages(error: unknown): string[] {
  if (error instanceof AggregateError) {
    const all = error.errors.map(missingImages);
    return all.some(({ length }) => length === 0) ? [] : [...new Set(all.flat())];
  }
  if (isShoalError(error)) return error.details.refusal === 'no-image' ? [error.message] : [];
  return error instanceof Error ? missingImages(error.cause) : [];
}

async function deployCheckout(
  plain: WorkflowContext,
  journal: Journal,
  order: GitOrder,
  found: Checkout,
): Promise<GitOutcome> {
  const { stack, commit, ageKey, dockerConfig } = order;
  const relative = (text: string): string => text.replaceAll(`${found.directory}/`, '');
  const shown = (text: string): string => journal.masked(relative(text));
  const print = (text: string): void => journal.write(relative(text));
  const variables = { SHOAL_COMMIT: commit, SHOAL_COMMIT_SHORT: shortCommit(commit) };
  // The alert must say this, because few read the log.
  const leftOvers: string[] = [];
  const context: FilesContext & DeployContext = {
    ...plain,
    journal,
    print,
    note: print,
    onLeftOver: (text) => void leftOvers.push(text),
    checkout: { ...found, ...(ageKey && { ageKey }) },
    variable: (name) => own(variables, name),
    input: () => Readable.from([]),
    dockerConfig,
  };
  const flags = flagsOf(order, found.subject);
  try {
    checkStackName(stack);
    const source = await sourceOf(context, stack, flags);
    return { result: 'deployed', ...(await deployStack(context, stack, source, flags)) };
  } catch (cause) {
    if (cause instanceof Refusal) {
      const some = cause.findings.slice(0, gitLimits.warnings);
      return {
        result: 'refused',
        warnings: some.map(({ key, Text }) => ({ key, text: printable(shown(Text)) })),
      };
    }
    const missing = shortened(shown(missingImages(cause).join('; ')));
    if (missing !== '') {
      print(
        `The commit waits up to ${durationText(imageWaitMsOf(order.spec) * 1e6)}: ${missing}\n`,
      );
      return { result: 'no-image', error: missing };
    }
    const result = isConnectionLoss(cause) || isUnavailable(cause) ? 'postponed' : 'failed';
    return { result, error: shortened(shown([...leftOvers, errorText(cause)].join('; '))) };
  }
}

async function undo(
  plain: WorkflowContext,
  journal: Journal,
  order: GitOrder,
): Promise<GitOutcome> {
  const print = (text: string): void => journal.write(text);
  const context = { ...plain, journal, print, note: print, dockerConfig: order.dockerConfig };
  const flags = flagsOf(order, '');
  try {
    await undoCancelledPush(context, order.stack, flags, (image) =>
      registryHeaders(context, image),
    );
    return { result: 'failed' };
  } catch (cause) {
    const result = isConnectionLoss(cause) || isUnavailable(cause) ? 'postponed' : 'failed';
    return { result, error: shortened(journal.masked(errorText(cause))) };
  }
}

export function deployCommit(
  plain: WorkflowContext,
  order: GitOrder,
  checkOut: (order: GitOrder) => Promise<Checkout | GitOutcome>,
): Promise<GitOutcome> {
  const journal = new Journal(order, { client: () => plain.client(), clock: systemClock });
  journal.hide(() => [order.ageKey, ...passwordsIn(order.dockerConfig)]);
  return journal.keep(async () => {
    if (order.isUndo) return undo(plain, journal, order);
    journal.write(`Fetching commit ${shortCommit(order.commit)}\n`);
    const [found] = await Promise.all([checkOut(order), journal.report({ Phase: 'fetching' })]);
    if ('result' in found) return found;
    await journal.report({ Phase: 'planning', Message: found.subject, Author: found.author });
    return deployCheckout(plain, journal, order, found);
  });
}
