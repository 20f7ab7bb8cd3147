/** Finds labels that meant nothing to Docker and are settings of Shoal. */
import { type Carrier, type Labels, settingsOn } from '#model/settings/table';
import type { Finding } from '#services/daemon/takeover/finding';
import { differs, type Subject } from '#services/daemon/takeover/findings';

/** Networks have no settings. */
export function labelFindings(
  subject: Subject,
  carrier: Carrier | 'network',
  labels: Labels = {},
): Finding[] {
  return Object.keys(labels)
    .filter((name) => name.startsWith('shoal.'))
    .map((name) => {
      const known = carrier === 'network' ? [] : settingsOn(carrier);
      const setting = known.find((one) => one.name === name);
      if (setting === undefined) {
        const problem = `Labels that begin with "shoal." are settings of Shoal, and ${name} is not one`;
        return differs(subject, problem, 'Rename the label: it stays, but cannot be added again');
      }
      const problem = `Docker ignores the label ${name}, and Shoal obeys it (${setting.help})`;
      return differs(subject, problem, 'Remove the label unless you want that');
    });
}
