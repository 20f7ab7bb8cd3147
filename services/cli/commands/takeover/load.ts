/** Loads the code of a takeover on demand. infra/bundle.ts keeps it out of the command line's file. */
import type * as Takeover from '#services/takeover/main';

export function loadTakeover(): Promise<typeof Takeover> {
  return import('#services/takeover/main');
}
