/**
 * Stores the records of groups. The details of a record are written first, in pieces. The record
 * names their digest, so they take effect with it in one transaction.
 */
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { StoredKind } from '#model/stored/stored-kind';
import { takeoverGroups, versioned } from '#model/takeover/records';
import type { TakeoverGroup } from '#proto/gen/swarm';

const asIs = (bytes: Uint8Array): Uint8Array => bytes;
export const groupPieces = new StoredKind('shoal.takeover-details', { encode: asIs, decode: asIs });

/** A third of a log entry. */
const pieceBytes = 512 * 1024;

/** Without its details. */
export function storedGroup(view: ReadTx, name: string): TakeoverGroup | undefined {
  const resource = view.resource.get(takeoverGroups.idOf(name));
  return resource && versioned(takeoverGroups, resource);
}

/** Without their details. */
export function storedGroups(view: ReadTx): TakeoverGroup[] {
  return takeoverGroups.resources(view).map((one) => versioned(takeoverGroups, one));
}

export function groupsByService(view: ReadTx): ReadonlyMap<string, TakeoverGroup> {
  return new Map(
    storedGroups(view).flatMap((group) => group.serviceIds.map((id) => [id, group] as const)),
  );
}

function piecePrefix(name: string): string {
  return `${encodeURIComponent(name)}/`;
}

export interface Piece {
  readonly key: string;
  readonly bytes: Uint8Array;
}

export function piecesOf({ name, details, detailsDigest }: TakeoverGroup): Piece[] {
  return Array.from({ length: Math.ceil(details.length / pieceBytes) }, (_, index) => ({
    // The store sorts ids as text.
    key: `${piecePrefix(name)}${detailsDigest}/${String(index).padStart(3, '0')}`,
    bytes: details.subarray(index * pieceBytes, (index + 1) * pieceBytes),
  }));
}

export function storedDetails(view: ReadTx, { name, detailsDigest }: TakeoverGroup): Uint8Array[] {
  return view.resource
    .withIdPrefix(groupPieces.idOf(`${piecePrefix(name)}${detailsDigest}/`))
    .map((piece) => groupPieces.of(piece));
}

/** Writes the record, whose pieces must be stored, and returns its new version. */
export function putGroup(tx: WriteTx, group: TakeoverGroup): number {
  const { name } = group;
  removePieces(tx, name, new Set(piecesOf(group).map(({ key }) => groupPieces.idOf(key))));
  // A write that changes nothing gets a new version, too: it must stop other commands.
  takeoverGroups.put(tx, name, undefined);
  const record = { ...group, details: new Uint8Array(0), version: 0 };
  return takeoverGroups.write(tx, name, record).meta?.version?.index ?? 0;
}

export function removeGroup(tx: WriteTx, name: string): void {
  removePieces(tx, name, new Set());
  takeoverGroups.put(tx, name, undefined);
}

/** Also removes the pieces of writes that were interrupted. */
function removePieces(tx: WriteTx, name: string, kept: ReadonlySet<string>): void {
  for (const { id } of tx.resource.withIdPrefix(groupPieces.idOf(piecePrefix(name)))) {
    if (!kept.has(id)) tx.remove('resource', id);
  }
}
