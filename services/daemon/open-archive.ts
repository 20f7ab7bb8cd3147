/** Connects the archive of `--nats-url` to the parts of the daemon. */
import { hostname } from 'node:os';
import { readKernelFile } from '#lib/linux/kernel-files';
import { watchUsage } from '#machine/containers/stats/watch-usage';
import type { Runtime } from '#machine/runtime/types';
import { type ArchiveDeps, NatsArchive } from './nats/archive.ts';
import type { NatsOptions } from './nats/options.ts';
import type { NodeState } from './nats/senders.ts';
import type { SwarmBackend } from './node/swarm-backend.ts';

interface ArchiveParts extends Pick<ArchiveDeps, 'clock' | 'random' | 'log'> {
  readonly runtime: Runtime;
}

function stateOf({ node }: SwarmBackend): NodeState | undefined {
  // A rehearsal has the id of production's swarm, and would write to its streams.
  if (node === undefined || node.state.isRehearsal) return undefined;
  const { clusterId, nodeId } = node.material;
  const manager = node.localManager?.manager;
  const leaderEvents = manager?.raft.status().isLeader === true ? manager.events : undefined;
  return { clusterId, nodeId, leaderEvents, tasks: node.agent.tasks() };
}

/** Throws `invalid_argument` if a file of the settings cannot be used. Does not contact NATS. */
export async function openArchive(
  settings: NatsOptions | undefined,
  swarm: SwarmBackend,
  { clock, random, log, runtime }: ArchiveParts,
): Promise<NatsArchive | undefined> {
  if (settings === undefined) return undefined;
  const { checkFiles, connector } = await import('./nats/client/connect.ts');
  await checkFiles(settings);
  return new NatsArchive(
    { settings, hostname: hostname() },
    {
      ...{ clock, random, log, runtime },
      containers: runtime.containers,
      node: () => stateOf(swarm),
      connect: connector(settings, clock),
      watchUsage: (id, periodMs, signal) =>
        watchUsage(id, { clock, runtime, readKernelFile }, signal, periodMs),
    },
  );
}
