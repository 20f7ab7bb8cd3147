/** Adds what managers report about requests, such as an exec or a refusal, to the audit log. */
import type { ControlDeps, ControlHandlers } from './types.ts';

export function auditHandlers({ store }: ControlDeps): Pick<ControlHandlers, 'recordAudit'> {
  return {
    recordAudit: async ({ records }) => {
      await store.update((tx) => {
        for (const record of records) tx.record(record);
      });
      return {};
    },
  };
}
