/** Measures proposals, store transactions and reads per second, and their CPU time. */
import type { Load } from '../processes/load.ts';
import { cpuMs } from '../processes/process-usage.ts';
import { connectionsFor, type Measurement, type Values, warmUpMs } from './measurement.ts';
import type { LoadOptions } from './methods.ts';
import type { OwnGroup } from './own-group.ts';

function valuesOf(id: string, load: Load): Values {
  return { [id]: load.perSecond, [`${id}P50`]: load.p50Ms, [`${id}P99`]: load.p99Ms };
}

/** Adds the members' CPU time per thousand requests to the results of `run`. */
async function withCpu(
  id: string,
  pids: readonly number[],
  run: () => Promise<Load>,
): Promise<Values> {
  const before = cpuMs(pids);
  const load = await run();
  const spent = cpuMs(pids) - before;
  return { ...valuesOf(id, load), [`${id}Cpu`]: (spent * 1_000) / load.count };
}

/** Creates load within the leader's process, without a client connection. */
function inProcess(
  name: string,
  id: string,
  method: 'propose' | 'read' | 'transact',
  inFlight: number,
): Measurement {
  return {
    name,
    own: async (group, ms) => {
      const { worker } = await group.settled();
      await worker.call(method, { inFlight, ms: warmUpMs(ms) });
      return withCpu(id, group.pids, () => worker.call(method, { inFlight, ms }));
    },
  };
}

async function ownStream(
  group: OwnGroup,
  kind: 'put' | 'get',
  id: string,
  { inFlight, ms }: LoadOptions,
): Promise<Values> {
  const { config } = await group.settled();
  const client = group.client();
  const options = {
    kind,
    inFlight,
    address: config.address,
    identity: group.identity('client'),
    connections: connectionsFor(inFlight),
  };
  await client.call('stream', { ...options, ms: warmUpMs(ms) });
  return withCpu(id, group.pids, () => client.call('stream', { ...options, ms }));
}

/** Creates load from a separate client process, with one duplex stream per connection. */
function stream(name: string, id: string, kind: 'put' | 'get', inFlight: number): Measurement {
  const connections = connectionsFor(inFlight);
  return {
    name,
    own: (group, ms) => ownStream(group, kind, id, { inFlight, ms }),
    peer: async (group, ms) => {
      await group.load(kind, { connections, inFlight, ms: warmUpMs(ms) });
      return withCpu(id, group.pids, () => group.load(kind, { connections, inFlight, ms }));
    },
  };
}

export const writeMeasurements: readonly Measurement[] = [
  stream('stream puts 1', 'stream1', 'put', 1),
  stream('stream puts 64', 'stream64', 'put', 64),
  stream('stream puts 256', 'stream256', 'put', 256),
  inProcess('in-process 1', 'inProcess1', 'propose', 1),
  inProcess('in-process 64', 'inProcess64', 'propose', 64),
  inProcess('in-process 256', 'inProcess256', 'propose', 256),
  inProcess('store transactions 1', 'store1', 'transact', 1),
  inProcess('store transactions 32', 'store32', 'transact', 32),
  stream('stream reads 64', 'streamReads64', 'get', 64),
  inProcess('in-process reads 64', 'reads64', 'read', 64),
];

/**
 * Requests before the first measurement. Managers run for months, so only compiled code should be
 * measured, and compiling depends on the number of requests, not on time.
 */
const warmUpRequests = 50_000;
const warmUpMsMax = 20_000;
const warmUpStepMs = 1_000;

export async function warmUp(group: OwnGroup): Promise<void> {
  const { config } = await group.settled();
  const client = group.client();
  const identity = group.identity('client');
  const options = {
    address: config.address,
    identity,
    connections: connectionsFor(64),
    inFlight: 64,
  };
  const end = performance.now() + warmUpMsMax;
  for (let done = 0; done < warmUpRequests && performance.now() < end;) {
    for (const kind of ['put', 'get'] as const) {
      done += (await client.call('stream', { ...options, kind, ms: warmUpStepMs })).count;
    }
  }
}

export const coreOnly: Measurement = {
  name: 'core only',
  own: async (group, ms) => {
    const calculator = group.spawn('core');
    try {
      await calculator.call('core', { inFlight: 64, ms: warmUpMs(ms) });
      const single = await calculator.call('core', { inFlight: 1, ms });
      const batched = await calculator.call('core', { inFlight: 64, ms });
      return { core1: single, core64: batched };
    } finally {
      await calculator.kill();
    }
  },
};
