/** Prints what the daemon reports while it moves an image. */

import type { IncomingMessage } from 'node:http';
import type { ProgressJson } from '#services/shared/api-types/node';
import { linesOf } from '#services/shared/client/api';
import type { Context } from '../../context.ts';

/** Prints the messages of a progress stream. Throws the first error in it. */
export async function showMessages(
  context: Context,
  answer: IncomingMessage,
  quiet: boolean,
): Promise<void> {
  for await (const line of linesOf(answer)) {
    if (line.trim() === '') continue;
    const message: ProgressJson = JSON.parse(line);
    if (message.error !== undefined) throw new Error(message.error);
    const isCounter = message.progressDetail?.current !== undefined;
    if (quiet || isCounter || (message.stream ?? message.status) === undefined) continue;
    const text =
      message.stream ?? `${message.id ? `${message.id}: ` : ''}${message.status ?? ''}\n`;
    context.print(text);
  }
}
