/** Loads the code of a takeover, which lies beside the command line's own bundle or sources. */
import type * as Takeover from '#services/takeover/main';

export function loadTakeover(): Promise<typeof Takeover> {
  const isSource = import.meta.url.endsWith('.ts');
  const main = isSource ? '../../../takeover/main.ts' : '../takeover/main.js';
  return import(new URL(main, import.meta.url).href);
}
