/** Loads the code of a takeover on demand. infra/bundle.ts keeps it out of the command line's file. */

import type * as Takeover from '#services/takeover/main';
import type { Context } from '../../context.ts';
import { isTyped, readSecret } from '../../terminal/ask.ts';
import { withQuestions } from '../../terminal/consent.ts';
import { printTable } from '../../terminal/table.ts';

export function loadTakeover(): Promise<typeof Takeover> {
  return import('#services/takeover/main');
}

export function takeoverContext(context: Context): Takeover.TakeoverContext {
  return {
    ...withQuestions(context),
    readSecret: isTyped(context) ? (prompt) => readSecret(context, prompt) : undefined,
    printTable: (heads, rows) => printTable(context, heads, rows),
  };
}
