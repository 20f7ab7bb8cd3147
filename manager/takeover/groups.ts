/**
 * Stores the records of groups. The details of a record are written first, in pieces. The record
 * names their digest, so they take effect with it in one transaction.
 */
import type { ReadTx, WriteTx } from '#manager/store/types';
import { TakeoverGroup } from '#proto/gen/swarm';
import { groupKind, groupOf } from '#proto/model/takeover';
import { putResource } from '#proto/model/volumes/resources';

export const pieceKind = 'shoal.takeover-details';

/** A third of a log entry. */
const pieceBytes = 512 * 1024;

function groupId(name: string): string {
  return `${groupKind}/${name}`;
}

/** Without its details. */
export function storedGroup(view: ReadTx, name: string): TakeoverGroup | undefined {
  const resource = view.resource.get(groupId(name));
  return resource && groupOf(resource);
}

/** Without their details. */
export function storedGroups(view: ReadTx): TakeoverGroup[] {
  return view.resource.where('kind', groupKind).map(groupOf);
}

export function groupsByService(view: ReadTx): ReadonlyMap<string, TakeoverGroup> {
  return new Map(
    storedGroups(view).flatMap((group) => group.serviceIds.map((id) => [id, group] as const)),
  );
}

function piecePrefix(name: string): string {
  return `${pieceKind}/${encodeURIComponent(name)}/`;
}

export interface Piece {
  readonly id: string;
  readonly bytes: Uint8Array;
}

export function piecesOf({ name, details, detailsDigest }: TakeoverGroup): Piece[] {
  return Array.from({ length: Math.ceil(details.length / pieceBytes) }, (_, index) => ({
    // The store sorts ids as text.
    id: `${piecePrefix(name)}${detailsDigest}/${String(index).padStart(3, '0')}`,
    bytes: details.subarray(index * pieceBytes, (index + 1) * pieceBytes),
  }));
}

export function storedDetails(view: ReadTx, { name, detailsDigest }: TakeoverGroup): Uint8Array[] {
  return view.resource
    .withIdPrefix(`${piecePrefix(name)}${detailsDigest}/`)
    .flatMap(({ payload }) => payload?.value ?? []);
}

/** Writes the record, whose pieces must be stored, and returns its new version. */
export function putGroup(tx: WriteTx, group: TakeoverGroup): number {
  const id = groupId(group.name);
  removePieces(tx, group.name, new Set(piecesOf(group).map((piece) => piece.id)));
  // A write that changes nothing gets a new version, too: it must stop other commands.
  putResource(tx, { id, kind: groupKind }, undefined);
  const payload = TakeoverGroup.encode({ ...group, details: new Uint8Array(0), version: 0 });
  putResource(tx, { id, kind: groupKind }, payload);
  return tx.resource.get(id)?.meta?.version?.index ?? 0;
}

export function removeGroup(tx: WriteTx, name: string): void {
  removePieces(tx, name, new Set());
  tx.remove('resource', groupId(name));
}

/** Also removes the pieces of writes that were interrupted. */
function removePieces(tx: WriteTx, name: string, kept: ReadonlySet<string>): void {
  for (const { id } of tx.resource.withIdPrefix(piecePrefix(name))) {
    if (!kept.has(id)) tx.remove('resource', id);
  }
}
