/** What `swarm update --default-userns` says before and after the change. */
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { ClusterSpecJson } from '#services/shared/api-types/specs';
import type { UsernsJson } from '#services/shared/api-types/userns';
import type { Context } from '../context.ts';

export function isPrivateIn({ Labels }: ClusterSpecJson): boolean {
  return readStored(Labels, settings.defaultUserns) === 'private';
}

/** Says nothing if the leader is about to refuse the change, and to say why. */
export async function printKeptServices(context: Context, before: ClusterSpecJson): Promise<void> {
  const { Services, NodeProblems } = await context.client().get<UsernsJson>('/shoal/v1/userns');
  const lines = Services.flatMap(({ Name, Label, Obstacle, IsPrivate }) => {
    const isKept = isPrivateIn(before)
      ? !IsPrivate
      : Label === 'host' || (Label === '' && Obstacle !== '');
    const reason = Label === 'host' ? `it has the label ${settings.userns.name}=host` : Obstacle;
    return isKept
      ? [`  ${Name}: ${reason || 'it no longer needs to: update it with --userns private'}\n`]
      : [];
  });
  if (lines.length === 0 || (NodeProblems.length > 0 && !isPrivateIn(before))) return;
  context.print(`These services keep the user namespace of their nodes:\n${lines.sort().join('')}`);
}

export const privateByDefaultText =
  'New containers get their own user namespace. Those that run stay as they are, until an update\n' +
  'or "shoal service update --force SERVICE" replaces them.\n';
