/** Connects the procedures of a move with the local shoald, the local Engine and the operator. */

import { sleep, systemClock } from '#lib/clock';
import { messageOf } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { withInterrupt } from '#lib/process/exit';
import { visible } from '#lib/text/visible';
import { NodeStatusState, type StoreSnapshot, TaskState } from '#proto/gen/swarm';
import { connectEngine } from '#services/daemon/takeover/engine';
import type { Inventory, NodeSteps } from '#services/daemon/takeover/steps';
import type { Client } from '#services/shared/client/client';
import { Gate } from '#services/workflows/deploy/gate';
import { connectShoal } from '../connect-shoal.ts';
import type { TakeoverContext } from '../context.ts';
import { type DockerFlags, defaultDockerHost, type MoveFlags } from '../flags.ts';
import { convertState } from '../import/convert.ts';
import { inTime } from '../in-time.ts';
import { apiSwarm } from '../move/api-swarm.ts';
import { withHomes } from '../move/places.ts';
import type { DockerSwarm, Survey, Systems } from '../move/systems.ts';
import { blockersOf, withConsent } from '../plan/blockers.ts';
import { groupsOf } from '../plan/groups.ts';
import type { Group } from '../plan/types.ts';
import { remoteSteps } from '../remote-steps.ts';
import { ShoalTakeover } from '../shoal.ts';
import { readSource } from './source.ts';

/** Longer than a manager waits for tasks to end before it saves a record. */
const callMs = 20_000;
/** For calls that read or write a whole state, or measure the containers of a node. */
const longCallMs = 120_000;
const nodesAtOnceMax = 16;

function swarmOf(who: string, connect: () => Promise<Client>): DockerSwarm {
  const call = <T>(work: (swarm: DockerSwarm) => Promise<T>): Promise<T> =>
    inTime(who, callMs, connect().then(apiSwarm).then(work));
  return {
    services: (names) => call((swarm) => swarm.services(names)),
    tasks: (serviceIds) => call((swarm) => swarm.tasks(serviceIds)),
    nodes: () => call((swarm) => swarm.nodes()),
    networks: () => call((swarm) => swarm.networks()),
    update: (service, specJson) => call((swarm) => swarm.update(service, specJson)),
    setAvailability: (node, value) => call((swarm) => swarm.setAvailability(node, value)),
  };
}

/** The other steps take as long as images and containers need, and end if the node goes away. */
export function stepsOf(shoal: Client, nodeId: string): NodeSteps {
  const steps = remoteSteps(shoal, nodeId);
  const who = `node ${nodeId}`;
  return {
    ...steps,
    inventory: () => inTime(who, longCallMs, steps.inventory()),
    running: (request) => inTime(who, callMs, steps.running(request)),
    dockerTasks: () => inTime(who, callMs, steps.dockerTasks()),
    shoalTasks: (request) => inTime(who, callMs, steps.shoalTasks(request)),
    ownVolumes: (request) => inTime(who, callMs, steps.ownVolumes(request)),
    examine: (request) => inTime(who, callMs, steps.examine(request)),
  };
}

export async function readInventories(
  shoal: Client,
  docker: StoreSnapshot,
): Promise<Pick<Survey, 'inventories' | 'silent'>> {
  const inventories = new Map<string, Inventory>();
  const silent = new Map<string, string>();
  const limiter = new Limiter(nodesAtOnceMax);
  const up = docker.nodes.filter(({ status }) => status?.state !== NodeStatusState.DOWN);
  const results = await Promise.allSettled(
    up.map(({ id }) => limiter.run(() => stepsOf(shoal, id).inventory())),
  );
  for (const [index, result] of results.entries()) {
    const id = up[index]?.id ?? '';
    if (result.status === 'fulfilled') inventories.set(id, result.value);
    else silent.set(id, messageOf(result.reason));
  }
  return { inventories, silent };
}

export function attachedNodesOf(docker: StoreSnapshot, group: Group): string[] {
  return docker.tasks
    .filter((task) => task.spec?.attachment !== undefined && task.desiredState <= TaskState.RUNNING)
    .filter(({ networks }) =>
      networks.some(({ network }) =>
        group.networks.includes(network?.spec?.annotations?.name ?? ''),
      ),
    )
    .map(({ nodeId }) => nodeId);
}

type SystemsFlags = DockerFlags & Pick<MoveFlags, 'discardAnonymousVolumes' | 'yes'>;

async function readSurvey(
  context: TakeoverContext,
  flags: SystemsFlags,
  shoal: Client,
  fixed: readonly Group[],
): Promise<Survey> {
  const { state, engine } = await readSource(context, flags, { isStarted: true });
  engine?.close();
  const docker = state.store;
  const nodes = await readInventories(shoal, docker);
  const inventories = [...nodes.inventories.values()];
  const { store, findings } = convertState(docker, inventories);
  const judged = withConsent(findings, flags.discardAnonymousVolumes === true);
  const takeover = new ShoalTakeover(shoal);
  const completed = docker.tasks.filter(({ status }) => status?.state === TaskState.COMPLETE);
  return {
    ...nodes,
    groups: groupsOf(docker, inventories, fixed),
    versions: new Map(docker.services.map(({ id, meta }) => [id, meta?.version?.index ?? 0])),
    completedTaskIds: new Set(completed.map(({ id }) => id)),
    findings: judged,
    blockersOf: (group) => blockersOf(group, judged),
    attachedNodesOf: (group) => attachedNodesOf(docker, group),
    sync: (homes) => inTime('shoald', longCallMs, takeover.sync(withHomes(store, homes))),
    compare: () => inTime('shoald', longCallMs, takeover.compare(store)),
  };
}

/** Services are found by their names, which another swarm may have too. */
async function connectTwin(host: string, shoal: Client): Promise<Client> {
  const engine = await connectEngine(host);
  const [theirs, ours] = await Promise.all(
    [engine, shoal].map((client) => client.get<{ ID: string }>('/swarm')),
  );
  if (theirs?.ID === ours?.ID) return engine;
  engine.close();
  const remedy = "give the socket of this node's Engine with --docker-host";
  throw new Error(`the Docker Engine at ${host} belongs to another swarm: ${remedy}`);
}

/** Runs `work`. The Engine is connected at its first use, because it is gone after `finish`. */
export async function withSystems<T>(
  context: TakeoverContext,
  flags: SystemsFlags,
  work: (systems: Systems) => Promise<T>,
): Promise<T> {
  const shoal = await inTime('shoald', callMs, connectShoal(context));
  const takeover = new ShoalTakeover(shoal);
  let engine: Client | undefined;
  const connectDocker = async (): Promise<Client> => {
    engine ??= await connectTwin(flags.dockerHost ?? defaultDockerHost, shoal);
    return engine;
  };
  const gate = new Gate(context, { yes: flags.yes });
  const systems: Systems = {
    docker: swarmOf('the Docker Engine', connectDocker),
    shoal: swarmOf('shoald', async () => shoal),
    records: {
      read: () => inTime('shoald', callMs, takeover.read()),
      saveGroup: (value, version) => inTime('shoald', callMs, takeover.saveGroup(value, version)),
      removeGroup: (name, version) => inTime('shoald', callMs, takeover.removeGroup(name, version)),
    },
    node: (nodeId) => stepsOf(shoal, nodeId),
    survey: (fixed) => readSurvey(context, flags, shoal, fixed),
    nowMs: () => context.nowMs(),
    monotonicMs: () => systemClock.monotonic(),
    sleep: (ms) => sleep(systemClock, ms),
    say: (line) => context.note(`${visible(line)}\n`),
    consent: (findings) => gate.pass(findings),
    withInterrupt: (task) => withInterrupt(context, task),
  };
  try {
    return await work(systems);
  } finally {
    // A call that was given up would keep the command from ending.
    engine?.close();
    shoal.close();
  }
}
