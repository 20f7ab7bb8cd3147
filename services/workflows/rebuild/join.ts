/** Joins the new machines of a rebuild, and finds out their ids. */

import { sh } from '#lib/process/script';
import { ownMachine } from '#model/rebuild/record';
import type { NodeJson, SwarmJson } from '#services/shared/api-types/cluster';
import type { RebuildJson } from '#services/shared/api-types/target-restore';
import type { UserContext } from '#services/workflows/context/context';
import {
  readManagers,
  runThroughSsh,
  type SshFlags,
} from '#services/workflows/context/through-ssh';

const idMark = 'shoal-node-id:';

/** A machine that is a member already only says its id, so that the command can be repeated. */
const line = sh`id=$($sudo shoal info --format "{{.Swarm.NodeID}}" </dev/null)
[ -n "$id" ] || $sudo shoal swarm join --token "$token" $managers </dev/null
echo "${idMark}$($sudo shoal info --format "{{.Swarm.NodeID}}" </dev/null)"`;

async function joinThroughSsh(
  context: UserContext,
  url: string,
  isManager: boolean,
  flags: SshFlags,
): Promise<string> {
  const client = context.client();
  const { JoinTokens } = await client.get<SwarmJson>('/swarm');
  const token = isManager ? JoinTokens.Manager : JoinTokens.Worker;
  const values = { token, managers: await readManagers(client) };
  context.note(`Joining ${url} as a ${isManager ? 'manager' : 'worker'}\n`);
  let output = '';
  const hasRun = await runThroughSsh(context, url, { values, line }, flags, (text) => {
    output += text;
  });
  const id = new RegExp(`^${idMark}(\\w+)`, 'm').exec(output)?.[1];
  if (hasRun && id !== undefined) return id;
  context.note(output);
  throw new Error(`${url} has not joined: see above`);
}

async function findJoined(context: UserContext, name: string): Promise<string> {
  const [first, second] = (await context.client().get<readonly NodeJson[]>('/nodes'))
    .filter(({ Status }) => Status.State !== 'down')
    .filter(({ ID, Description }) => ID === name || Description.Hostname === name);
  if (second !== undefined) throw new Error(`several nodes are named ${name}: write an id`);
  if (first !== undefined) return first.ID;
  const advice = `join it with the command of "shoal swarm join-token worker", or write ssh://USER@${name}`;
  throw new Error(`no machine named ${name} has joined: ${advice}`);
}

/**
 * Returns the ids of the nodes by the user's names for them. One machine follows the other, because
 * ssh may ask for passwords.
 */
export async function joinMachines(
  context: UserContext,
  rebuild: RebuildJson,
  ownId: string,
  flags: SshFlags,
): Promise<Record<string, string>> {
  const open = rebuild.Nodes.filter(({ SuccessorID }) => SuccessorID === undefined);
  const ids = new Map([[ownMachine, ownId]]);
  for (const machine of open.flatMap(({ Machine }) => Machine ?? [])) {
    if (ids.has(machine)) continue;
    const isManager = open.some(({ Machine, Role }) => Machine === machine && Role === 'manager');
    const id = machine.startsWith('ssh://')
      ? await joinThroughSsh(context, machine, isManager, flags)
      : await findJoined(context, machine);
    ids.set(machine, id);
  }
  return Object.fromEntries(ids);
}
