/** The automatic rollback of a deployment that has failed or was cancelled. */
import { definedFields } from '#lib/objects';
import { Exit } from '#lib/process/exit';
import { visible } from '#lib/text/visible';
import type { DeployContext } from '../context.ts';
import { isUnfinished } from '../history/deployments.ts';
import { type Past, requirePast } from '../history/past.ts';
import { rollback } from '../history/rollback.ts';
import { errorText } from '../history/run.ts';
import { noteWayBack, soundTarget } from '../history/way-back.ts';
import type { DeployFlags } from './service-deployer.ts';
import type { StackSource } from './source.ts';

interface Failure extends Pick<StackSource, 'loginHeaders'> {
  readonly stack: string;
  /** As it was before the deployment, unless that is a push. */
  readonly past: Past;
  readonly flags: DeployFlags;
  readonly message: string;
  /** The services that failed before. */
  readonly sick: readonly string[];
}

/** A failure of the rollback is only noted, because the caller has the first error to report. */
export async function undo(context: DeployContext, failure: Failure): Promise<void> {
  const { stack, past, flags, message, sick, loginHeaders } = failure;
  const previous = past.deployments.findLast((one) => !(flags.isFromGit && isUnfinished(one)));
  const sound = previous?.record?.State === 'failed' ? soundTarget(past, false) : undefined;
  const to = sound ?? previous?.number;
  if (to === undefined)
    return context.note(`Stack ${stack} has no earlier deployment to return to.\n`);
  const { quiet, detach, waitTimeout } = flags;
  const back = {
    ...definedFields({ quiet, detach, waitTimeout }),
    to: String(to),
    prune: true,
    keepProtections: true,
    yes: true,
    sick,
    message,
    loginHeaders: flags.withRegistryAuth === true ? loginHeaders : undefined,
  };
  await rollback(context, stack, back).catch(async (cause: unknown) => {
    if (cause instanceof Exit) throw cause;
    context.note(`The rollback has failed, too: ${visible(errorText(cause))}\n`);
    context.onLeftOver?.('its rollback has failed, too');
    await noteWayBack(context, stack, true);
  });
}

/** For a push whose own process has ended before it could roll back. */
export async function undoCancelledPush(
  context: DeployContext,
  stack: string,
  flags: DeployFlags,
  loginHeaders: StackSource['loginHeaders'],
): Promise<void> {
  const past = await requirePast(context, stack);
  const number = past.records?.findLast(({ Restored }) => !Restored)?.Number;
  const message = `deployment ${number} was cancelled`;
  await undo(context, { stack, past, flags, message, loginHeaders, sick: [] });
}
