/**
 * Decides which nodes may lack a protection. Pure. Each version of the gateway table has a serial
 * number, and a node lags while a service was narrowed after the last one that it has confirmed.
 */

import { deepEqual } from '#model/base/equal';
import { forStored } from '#model/settings/read';
import type { ProtectedService, TableNode, TableService } from '#proto/gen/shoal';
import { narrows, protectionsOf } from './narrowing.ts';

export interface Ledger {
  /** By service id. */
  readonly services: ReadonlyMap<string, ProtectedService>;
  /** By the id of each node whose proxy may run: the serial that it has confirmed. */
  readonly nodes: ReadonlyMap<string, number>;
}

export interface GatewayRows {
  readonly services: ReadonlyMap<string, TableService>;
  readonly nodes: ReadonlyMap<string, TableNode>;
}

const protectionsOfRow = forStored(protectionsOf);

export function newestSerial({ services }: Ledger): number {
  return [...services.values()].reduce((newest, { serial }) => Math.max(newest, serial), 0);
}

/** Must see every version of the table, because a node may stop at any of them. */
export function withTable(ledger: Ledger, table: GatewayRows, serial: number): Ledger {
  const services = new Map<string, ProtectedService>();
  for (const [serviceId, row] of table.services) {
    const protections = protectionsOfRow(row);
    if (protections === undefined) continue;
    const known = ledger.services.get(serviceId);
    const keepsSerial =
      known !== undefined &&
      (deepEqual(known.protections, protections) || !narrows(known.protections, protections));
    services.set(serviceId, {
      serviceId,
      protections,
      serial: keepsSerial ? known.serial : serial,
    });
  }
  // A node that begins to serve has no proxy with earlier protections.
  const initial = newestSerial(ledger);
  const nodes = new Map<string, number>();
  for (const [id, { isEdge }] of table.nodes) {
    if (isEdge || ledger.nodes.has(id)) nodes.set(id, ledger.nodes.get(id) ?? initial);
  }
  return { services, nodes };
}

export interface Confirmation {
  /** 0 if the node has confirmed nothing to this leader. */
  readonly serial: number;
  /** The node knows that it must serve no routes. Until then, its proxy runs on. */
  readonly isDismissed: boolean;
}

/** Serials end at the last narrowing, so that other changes of the table cause no write. */
export function withConfirmations(
  ledger: Ledger,
  confirmationOf: (nodeId: string) => Confirmation,
): Ledger {
  const newest = newestSerial(ledger);
  const nodes = new Map<string, number>();
  for (const [id, known] of ledger.nodes) {
    const { serial, isDismissed } = confirmationOf(id);
    if (!isDismissed) nodes.set(id, Math.max(known, Math.min(serial, newest)));
  }
  return { ...ledger, nodes };
}

/** The ids of the services whose protections a node with this serial may lack. */
export function missedSince({ services }: Ledger, confirmed: number): Set<string> {
  const missed = [...services.values()].filter(({ serial }) => serial > confirmed);
  return new Set(missed.map(({ serviceId }) => serviceId));
}
