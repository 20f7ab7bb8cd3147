/** The part of a drill that a user does for other copies, and then the run of its job. */

import type { Mask } from '#lib/text/mask';
import { OutputTail } from '#lib/text/output-tail';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import { readFrames } from '#services/shared/client/frames';
import type { WorkflowContext } from '#services/workflows/context/context';
import { errorText } from '#services/workflows/deploy/history/run';
import { forceRun } from '#services/workflows/deploy/service/send';
import { readCopies } from '#services/workflows/deploy/stack/copies';
import { waitFor } from '#services/workflows/deploy/wait/wait';
import { finishCopy, unlessRemoved } from './copy.ts';

/** For the services to start, and again for the job. A restore and a load may take longer. */
const waitMsMax = 3_600_000;

/** The copy is removed with its logs, so a failure quotes the end of the output. */
const quotedCharsMax = 800;

interface Order {
  readonly stack: string;
  readonly job: string;
  mask(): Mask;
}

/** `error` says why the drill has failed, and is empty if it has passed. */
export async function drill(
  plain: WorkflowContext,
  { stack, job, mask }: Order,
): Promise<{ readonly error: string; readonly output?: readonly string[] }> {
  let quoted = new OutputTail();
  const ignore = (): void => {};
  const context = {
    ...plain,
    live: {
      ...{ show: ignore, keep: ignore, clear: ignore, alert: ignore },
      quote: (head: string, line: string) => quoted.add('tasks', Buffer.from(`${head} ${line}\n`)),
    },
    runExec: async (id: string): Promise<null> => {
      const output = await plain.client().open('POST', path`/exec/${id}/start`, { body: {} });
      for await (const { isError, bytes } of readFrames(output))
        quoted.add(isError ? 'stderr' : 'stdout', bytes);
      return null;
    },
  };
  try {
    const [copy] = await readCopies(plain.client(), stack);
    if (copy === undefined) return { error: `the copy ${stack} was removed` };
    await finishCopy(context, copy, { waitMsMax });
    quoted = new OutputTail();
    await unlessRemoved(context, copy, async () => {
      const service = await plain.client().get<ServiceJson>(path`/services/${job}`);
      await forceRun(context, service);
      await waitFor(context, [{ id: service.ID, name: job, startsRun: true }], { waitMsMax });
    });
    return { error: '' };
  } catch (error) {
    return { error: mask().apply(errorText(error)), output: quoted.lines(mask(), quotedCharsMax) };
  }
}
