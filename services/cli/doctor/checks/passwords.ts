/** Finds variables of services that look like passwords. Pure. It reports names, never values. */
import { isPassword } from '#lib/text/password';
import { adviceOn } from '../finding.ts';
import type { Facts, Finding } from '../types.ts';

export function checkPasswords({ environments = [] }: Pick<Facts, 'environments'>): Finding[] {
  return environments.flatMap(({ service, env }): Finding[] => {
    const names = env.flatMap((entry) => {
      const [name = ''] = entry.split('=', 1);
      return isPassword(name, entry.slice(name.length + 1)) ? [name] : [];
    });
    const [first] = names;
    if (first === undefined) return [];
    const message =
      `service ${service} seems to have passwords in plain variables, which viewers can read, ` +
      `also in its history: ${names.join(', ')}. Put new passwords into secrets`;
    const fix = `shoal service update --env-rm ${first} --secret-env-add ${first}=SECRET ${service}`;
    return [adviceOn('Swarm', message, fix)];
  });
}
