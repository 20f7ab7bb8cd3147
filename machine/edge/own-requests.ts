/**
 * Recognizes the requests of the tasks for which a hold waits. A connection is named by the client's port
 * and the address that it has dialled, and `node.map` lists the names that pass each hold. If a
 * provider translates a public address into the node's private one, only the port is left to compare.
 */
import { bitsOf, parseIp } from '#lib/ip/ip-block';
import { isPublicAddress, privateSubnets } from '#lib/ip/public-address';
import type { OwnConnection } from '#proto/gen/shoal';
import { isHeld } from './holds.ts';
import type { EdgeDesired } from './types.ts';

const translated = 'translated';

/** Brings the names to a held login service. No client can send it, and no task gets it. */
export const namesHeader = 'x-forwarded-connection';

/** For `http-request`. They put the names of the connection into `txn.connection`. */
export const namingRules: readonly string[] = [
  `set-var-fmt(txn.connection) %[src_port]@%[dst,hex] if ${isHeld}`,
  `set-var-fmt(txn.connection) %[var(txn.connection)],%[src_port]@${translated} ` +
    `if ${isHeld} { dst ${privateSubnets.join(' ')} }`,
];

export const questionNamingRules: readonly string[] = [
  `set-var(txn.connection) req.fhdr(${namesHeader})`,
  `del-header ${namesHeader}`,
];

function namesOf({ port, address }: OwnConnection): string[] {
  const ip = parseIp(address);
  if (ip === undefined) return [];
  const hex = ip.value
    .toString(16)
    .toUpperCase()
    .padStart(bitsOf(ip.family) / 4, '0');
  return [hex, ...(isPublicAddress(address) ? [translated] : [])].map((end) => `${port}@${end}`);
}

/** The keys for `node.map`, each `SERVICE:TASK:NAME`. */
export function passesOf({
  routes,
  ownConnections,
}: Pick<EdgeDesired, 'routes' | 'ownConnections'>): string[] {
  return routes.flatMap(({ owner, hold }) =>
    hold === undefined
      ? []
      : ownConnections
          .filter(({ serviceId }) => hold.awaitedIds.includes(serviceId))
          .flatMap(namesOf)
          .map((name) => `${owner}:${hold.taskId}:${name}`),
  );
}
