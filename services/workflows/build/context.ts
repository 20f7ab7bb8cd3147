/** What a build needs of the program that sends it. */
import type { Readable } from 'node:stream';
import type { LoginsContext } from '#services/shared/client/logins';
import type { WorkflowContext } from '#services/workflows/context/context';
import type { DeployContext } from '#services/workflows/deploy/context';

export interface SenderContext
  extends WorkflowContext,
    Pick<LoginsContext, 'dockerConfig'>,
    Pick<DeployContext, 'journal'> {
  /** What the file name `-` stands for. */
  input(): Readable;
}
