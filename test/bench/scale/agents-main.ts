/** A process of simulated workers. It runs in the network namespace of the leader. */

import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { systemTransport } from '#lib/rpc/transport';
import { TablesMessage } from '#proto/gen/shoal';
import { NodeSpecAvailability } from '#proto/gen/swarm';
import { joinCluster } from '#services/node/identity/join';
import { serveMethods } from '../processes/methods.ts';
import { pause } from '../until.ts';
import { SimulatedAgent } from './simulated-agent.ts';
import { decodeVersions } from './table-versions.ts';

export interface AgentCounts {
  readonly connected: number;
  readonly assigned: number;
}

export interface AgentMethods {
  /** Gets the certificate of a worker that reaches the manager at `address`. */
  join(hostname: string, address: string, token: string): void;
  /** Starts the workers that have joined, one after the other. */
  start(): void;
  count(): AgentCounts;
}

const startPauseMs = 60;
const joined: (() => SimulatedAgent)[] = [];
const agents: SimulatedAgent[] = [];
const deps = {
  transport: systemTransport,
  clock: systemClock,
  random: systemRandom,
  log: nullLogger,
};

TablesMessage.decode = decodeVersions;

serveMethods<AgentMethods>({
  join: async (hostname, address, token) => {
    const { signal } = new AbortController();
    const options = {
      addresses: [address],
      token,
      availability: NodeSpecAvailability.ACTIVE,
      signal,
    };
    const material = await joinCluster(options, deps);
    joined.push(() => new SimulatedAgent(hostname, address, material));
  },
  start: async () => {
    for (const start of joined.splice(0)) {
      agents.push(start());
      await pause(startPauseMs);
    }
  },
  count: async () => ({
    connected: agents.filter(({ isConnected }) => isConnected).length,
    assigned: agents.reduce((sum, { assigned }) => sum + assigned, 0),
  }),
});
