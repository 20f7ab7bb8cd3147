/**
 * Both ends of the call with which the leader tries the address of a new manager. A manager that can
 * only dial others would get a vote, and no node could follow it once it leads.
 */
import type { Clock } from '#lib/clock';
import type { Logger } from '#lib/log';
import { createClient } from '#lib/rpc/client';
import type { Transport } from '#lib/rpc/transport';
import { healthHandlers } from '#manager/nodes/membership/membership';
import { HealthService } from '#proto/gen/swarm';
import { parseHostPort } from '#services/shared/host/address';
import type { Connections } from '../connections.ts';
import { type Material, serverTlsOf } from '../identity/material.ts';

/** Half of the time that the new manager waits for the leader's answer. */
const dialDeadlineMs = 10_000;

/** Rejects unless this node answers at the address. A shared channel would remember earlier failures. */
export async function dialBack(
  connections: Connections,
  address: string,
  nodeId: string,
): Promise<void> {
  const channel = connections.open(address, nodeId);
  try {
    await createClient(HealthService, channel).check(
      { service: '' },
      { deadlineMs: dialDeadlineMs },
    );
  } finally {
    channel.close();
  }
}

interface AnsweringDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly transport: Transport;
  readonly material: () => Material;
}

/** Answers on the manager port during `join`, because the manager starts only after it. */
export async function whileAnswering<T>(
  listenAddr: string,
  deps: AnsweringDeps,
  join: () => Promise<T>,
): Promise<T> {
  const material = deps.material();
  const rules = { organization: material.clusterId, standingOf: () => undefined };
  const server = deps.transport.createServer({ rules }, deps);
  server.handle(HealthService, healthHandlers);
  try {
    await server.listenTls(parseHostPort(listenAddr), serverTlsOf(material));
    return await join();
  } finally {
    await server.stop(0);
  }
}
