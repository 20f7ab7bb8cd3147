/** A process of simulated workers. It runs in the network namespace of the lab's switch. */

import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { systemTransport } from '#lib/rpc/transport';
import { TablesMessage } from '#proto/gen/shoal';
import { NodeSpecAvailability } from '#proto/gen/swarm';
import { joinCluster } from '#services/daemon/node/identity/join';
import { serveMethods } from '../processes/methods.ts';
import { pause } from '../until.ts';
import { dialedBy } from './addresses.ts';
import { SimulatedAgent } from './simulated-agent.ts';
import { decodeVersions } from './table-versions.ts';

export interface AgentCounts {
  readonly connected: number;
  readonly assigned: number;
}

export interface AgentMethods {
  /** Gets the certificate of the worker with this number from the manager at `address`. */
  join(worker: number, address: string, token: string): void;
  /** Starts the workers that have joined, one after the other. */
  start(): void;
  /** Workers whose session is with the manager at `except` do not count as connected. */
  count(except: string): AgentCounts;
}

const startPauseMs = 20;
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
  join: async (worker, address, token) => {
    const { signal } = new AbortController();
    const options = {
      addresses: [dialedBy(worker, address)],
      token,
      availability: NodeSpecAvailability.ACTIVE,
      signal,
    };
    const material = await joinCluster(options, deps);
    joined.push(() => new SimulatedAgent(worker, address, material));
  },
  start: async () => {
    for (const start of joined.splice(0)) {
      agents.push(start());
      await pause(startPauseMs);
    }
  },
  count: async (except) => ({
    connected: agents.filter(({ leader }) => leader !== undefined && leader !== except).length,
    assigned: agents.reduce((sum, { assigned }) => sum + assigned, 0),
  }),
});
