/** Adds what managers report about requests, such as an exec or a refusal, to the audit log. */

import { write } from './request.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';

export function auditHandlers({ store }: ControlDeps): Pick<ControlHandlers, 'recordAudit'> {
  return {
    recordAudit: ({ records }) =>
      write(store, (tx) => {
        for (const record of records) tx.record(record);
      }),
  };
}
