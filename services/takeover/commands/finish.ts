/** `shoal takeover finish`: connects the procedure with the operator, shoald and the Engine. */

import { connectShoal } from '../connect-shoal.ts';
import type { TakeoverContext } from '../context.ts';
import { type FinishNode, finishTakeover, requireNothing } from '../finish.ts';
import type { DockerFlags } from '../flags.ts';
import { agreeToFinish, answeringNodes } from '../move/finish-harms.ts';
import { leftInDocker, readStatus } from '../move/status.ts';
import type { Systems } from '../move/systems.ts';
import { remoteSteps } from '../remote-steps.ts';
import { ShoalTakeover } from '../shoal.ts';
import { withSystems } from './systems.ts';

/** A worker of Docker would listen there after its promotion. */
const defaultPort = 2377;

export async function finish(
  context: TakeoverContext,
  flags: DockerFlags & { readonly yes?: boolean },
): Promise<void> {
  const client = await connectShoal(context);
  /** The hostnames by the text of a note, because most notes are the same on all nodes. */
  const notes = new Map<string, string[]>();
  const outcome = await finishTakeover({
    records: new ShoalTakeover(client),
    nodes: () => withSystems(context, flags, nodesOf),
    stepsOf: (nodeId) => remoteSteps(client, nodeId),
    whatIsLeft: () => withSystems(context, flags, readStatus).then(leftInDocker),
    sync: () => withSystems(context, flags, sync),
    consent: () => withSystems(context, flags, agreeToFinish),
    progress: (text) => context.note(`${text}\n`),
    note: (hostname, text) => notes.set(text, [...(notes.get(text) ?? []), hostname]),
  }).finally(() => {
    for (const [text, hostnames] of notes) context.print(`\nOn ${hostnames.join(', ')}: ${text}\n`);
  });
  context.print(
    outcome === 'finished'
      ? '\nThe takeover is finished. Shoal runs the swarm, and the docker command talks to Shoal.\n'
      : "The takeover was finished before. Do not delete Docker's directory: the volumes are in it.\n",
  );
}

async function nodesOf({ shoal }: Systems): Promise<FinishNode[]> {
  return (await shoal.nodes()).map((node) => ({
    id: node.ID,
    hostname: node.Description?.Hostname ?? node.ID,
    isManager: node.ManagerStatus !== undefined,
    isReady: node.Status?.State === 'ready',
  }));
}

async function sync(systems: Systems): Promise<Record<string, number>> {
  const survey = await systems.survey([]);
  const nodes = await answeringNodes(systems, survey);
  requireNothing((await survey.sync({})).map(({ subject, problem }) => `${subject}: ${problem}`));
  return Object.fromEntries(
    nodes.map(({ ID, ManagerStatus }) => [
      ID,
      Number(/:(\d+)$/.exec(ManagerStatus?.Addr ?? '')?.[1] ?? defaultPort),
    ]),
  );
}
