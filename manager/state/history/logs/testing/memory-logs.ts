/** The logs of deployments without other managers, for tests of the API. */
import type { DeploymentLogs } from '../keeper.ts';
import { appended, emptyLog, type LogText } from '../text.ts';

export function memoryLogs(): Pick<DeploymentLogs, 'read' | 'append'> {
  const logs = new Map<string, LogText>();
  return {
    read: async (id) => ({ ...(logs.get(id) ?? emptyLog), id, term: 1 }),
    append: async (id, text, repeatsAfter) => {
      const log = appended(logs.get(id) ?? emptyLog, text, repeatsAfter);
      logs.set(id, log);
      return log.bytes;
    },
  };
}
