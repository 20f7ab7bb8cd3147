/** The part of a drill that a user does for other copies, and then the run of its job. */

import { shortened } from '#lib/text/printable';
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

/** The copy is removed with its logs, so the reason quotes the end of the output. */
const quotedCharsMax = 400;

/** Resolves with why the drill has failed, or with ''. */
export async function drill(plain: WorkflowContext, stack: string, job: string): Promise<string> {
  let quoted = '';
  const quote = (text: string): void => {
    quoted = (quoted + text).slice(-quotedCharsMax);
  };
  const ignore = (): void => {};
  const context = {
    ...plain,
    live: {
      ...{ show: ignore, keep: ignore, clear: ignore, alert: ignore },
      quote: (_head: string, line: string) => quote(`${line}\n`),
    },
    runExec: async (id: string): Promise<null> => {
      const output = await plain.client().open('POST', path`/exec/${id}/start`, { body: {} });
      for await (const { bytes } of readFrames(output)) quote(Buffer.from(bytes).toString());
      return null;
    },
  };
  try {
    const [copy] = await readCopies(plain.client(), stack);
    if (copy === undefined) return `the copy ${stack} was removed`;
    await finishCopy(context, copy, { waitMsMax });
    quoted = '';
    await unlessRemoved(context, copy, async () => {
      const service = await plain.client().get<ServiceJson>(path`/services/${job}`);
      await forceRun(context, service);
      await waitFor(context, [{ id: service.ID, name: job, startsRun: true }], { waitMsMax });
    });
    return '';
  } catch (error) {
    const output = quoted.trim().replaceAll(/\s*\n\s*/g, ' | ');
    return shortened(errorText(error), quotedCharsMax) + (output && `. Last output: ${output}`);
  }
}
