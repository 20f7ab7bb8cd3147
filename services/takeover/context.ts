/** What a takeover needs of the command line. */
import type { UserContext } from '#services/workflows/context/context';

export interface TakeoverContext extends UserContext {
  /** Reads a line without echo. Undefined unless the input comes from a terminal. */
  readonly readSecret: ((prompt: string) => Promise<string>) | undefined;
  printTable(heads: readonly string[], rows: readonly (readonly string[])[]): void;
}
