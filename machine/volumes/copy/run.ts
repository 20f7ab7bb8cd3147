/** Runs one program of a pass to its end. */
import { abortable, withEither } from '#lib/signal';
import { Complaints } from './complaints.ts';
import type { Jail, Jailed, JailMounts } from './jail.ts';
import type { Pass } from './types.ts';

export interface PassContext {
  readonly jail: Jail;
  readonly pass: Pass;
  /** A directory for the lists of this copy. */
  readonly work: string;
  readonly signal: AbortSignal;
}

export interface Run {
  readonly command: readonly string[];
  readonly mounts: JailMounts;
  /** It talks to a program on another node. */
  readonly hasPeer?: boolean;
  /** Feeds and reads the program. An output is dropped unless this begins to read it at once. */
  readonly attend: (program: Jailed) => Promise<unknown>;
}

/** Settles only when no process of the program is left. A failure of `attend` kills it. */
export function run(context: PassContext, request: Run): Promise<void> {
  const { jail, pass } = context;
  const { command, mounts, hasPeer = false, attend } = request;
  const failed = new AbortController();
  return withEither([context.signal, failed.signal], async (signal) => {
    const program = jail.start({ command, mounts, isUrgent: pass.isLast }, signal);
    const complaints = new Complaints(pass);
    program.stderr.setEncoding('utf8').on('data', (text: string) => complaints.add(text));
    const attended = attend(program).catch((error: unknown) => failed.abort(error));
    for (const output of [program.stdout, program.socket]) {
      if (output.readableFlowing === null) output.resume();
    }
    complaints.check(await program.ended, hasPeer);
    await abortable(attended, signal);
  });
}
