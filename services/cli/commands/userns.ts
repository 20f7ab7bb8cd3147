/** What `swarm update --default-userns` says before and after the change. */
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { ClusterSpecJson } from '#services/shared/api-types/specs';
import type { UsernsJson } from '#services/shared/api-types/userns';
import type { Context } from '../context.ts';

export function becomesPrivate(before: ClusterSpecJson, after: ClusterSpecJson): boolean {
  const [was, is] = [before, after].map(({ Labels }) => readStored(Labels, settings.defaultUserns));
  return was !== 'private' && is === 'private';
}

/** Says nothing if the leader is about to refuse the change, and to say why. */
export async function printKeptServices(context: Context): Promise<void> {
  const { Services, NodeProblems } = await context.client().get<UsernsJson>('/shoal/v1/userns');
  const lines = Services.flatMap(({ Name, Label, Obstacle }) => {
    const reason = Label === 'host' ? `it has the label ${settings.userns.name}=host` : Obstacle;
    return Label === 'private' || reason === '' ? [] : [`  ${Name}: ${reason}\n`];
  });
  if (lines.length === 0 || NodeProblems.length > 0) return;
  context.print(`These services keep the user namespace of their nodes:\n${lines.sort().join('')}`);
}

export const privateByDefaultText =
  'New containers get their own user namespace. Those that run stay as they are, until an update\n' +
  'or "shoal service update --force SERVICE" replaces them.\n';
