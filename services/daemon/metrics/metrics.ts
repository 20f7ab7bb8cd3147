/** Serves the metrics of this node to Prometheus. The daemon loads it only for `--metrics-addr`. */
import { hostname } from 'node:os';
import { readKernelFile } from '#lib/linux/kernel-files';
import type { SwarmNode } from '#services/daemon/node/swarm-node';
import { formatHostPort, type HostPort } from '#services/shared/host/address';
import { Exporter, type ExporterDeps } from './exporter.ts';
import type { AgentState } from './families/agent.ts';
import type { ManagerState } from './families/manager.ts';
import { listenForScrapes } from './listener.ts';

export interface MetricsOptions {
  readonly address: HostPort;
  readonly version: string;
}

export interface MetricsDeps extends Pick<ExporterDeps, 'clock' | 'log' | 'runtime'> {
  /** The node changes when the daemon joins or leaves a swarm. */
  readonly swarm: { readonly node: SwarmNode | undefined };
}

function agentState({ agent, material, isManager, warnings }: SwarmNode): AgentState {
  return {
    nodeId: material.nodeId,
    clusterId: material.clusterId,
    hostname: hostname(),
    isManager,
    hasSession: agent.session.manager !== undefined,
    certificateEndMs: material.notAfterMs,
    warnings,
    tasks: agent.tasks(),
    tables: agent.tables.tables(),
    networks: agent.networks?.report(),
    dns: agent.resolver?.counters,
  };
}

function managerState({ localManager }: SwarmNode): ManagerState | undefined {
  const manager = localManager?.manager;
  return manager && { raft: manager.raft.status(), store: manager.store };
}

/** Returns a function that stops serving. Throws `unavailable` if the address cannot be bound. */
export async function serveMetrics(
  options: MetricsOptions,
  deps: MetricsDeps,
): Promise<() => Promise<void>> {
  const { swarm, log } = deps;
  const exporter = new Exporter(options, {
    ...deps,
    readKernelFile,
    agent: () => swarm.node && agentState(swarm.node),
    edge: () => swarm.node?.agent.edge,
    manager: () => swarm.node && managerState(swarm.node),
  });
  try {
    const listener = await listenForScrapes(options.address, {
      log,
      scrape: () => exporter.scrape(),
    });
    log.info('serving metrics', { address: formatHostPort(options.address) });
    return async () => {
      await listener.close();
      exporter.stop();
    };
  } catch (error) {
    exporter.stop();
    throw error;
  }
}
