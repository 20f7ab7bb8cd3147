/** Tells the admin of a restored swarm how its users get their access back. */
import type { UserJson } from '#services/shared/api-types/users';
import { unlessRefused } from '#services/shared/client/api';
import type { Context } from '../../context.ts';

export async function noteEndedAccess(context: Context): Promise<void> {
  // After a dry run, the node is in no swarm.
  const all = await unlessRefused(context.client().get<UserJson[]>('/shoal/v1/users'), 404, 503);
  const commands = (all ?? []).flatMap(({ Name, Trust, Certificates }) => {
    if (Trust !== undefined) return Trust.Suspended ? `  shoal user update ${Name}\n` : [];
    return Certificates.length === 0 ? `  shoal user renew ${Name} -o ${Name}.tar\n` : [];
  });
  if (commands.length === 0) return;
  context.note(
    'All certificates of users and all logins have ended. Repeat the changes to users and rules ' +
      `that you made after the backup, and then give access to those who should have it:\n${commands.join('')}`,
  );
}
