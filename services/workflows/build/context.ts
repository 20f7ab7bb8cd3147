/** What a build needs of the program that sends it. */
import type { Readable } from 'node:stream';
import type { LoginsContext } from '#services/client/logins';
import type { DeployContext } from '#services/deploy/context';
import type { WorkflowContext } from '#services/workflows/context/context';

export interface SenderContext
  extends WorkflowContext,
    Pick<LoginsContext, 'dockerConfig'>,
    Pick<DeployContext, 'journal'> {
  /** What the file name `-` stands for. */
  input(): Readable;
}
