/**
 * The kinds of records that Shoal keeps in the store's `resource` table. Managers of every version
 * replicate that table, also the kinds that they do not know.
 */

interface KindRow {
  /** Whether the control API may return the payload. Without this, it is secret. */
  readonly isPublic?: true;
  /** Whether `manager/events/derive.ts` reports its changes. */
  readonly hasEvents: boolean;
}

const kinds = {
  'shoal.acme-account': { hasEvents: false },
  'shoal.backup-target': { isPublic: true, hasEvents: true },
  'shoal.certificate': { hasEvents: true },
  'shoal.replica-volumes': { isPublic: true, hasEvents: true },
  'shoal.route-authority': { hasEvents: false },
  'shoal.service-revision': { isPublic: true, hasEvents: false },
  'shoal.takeover': { isPublic: true, hasEvents: false },
  'shoal.takeover-details': { isPublic: true, hasEvents: false },
  'shoal.takeover-group': { isPublic: true, hasEvents: false },
  'shoal.takeover-origin': { isPublic: true, hasEvents: false },
  'shoal.unapproved-volumes': { isPublic: true, hasEvents: false },
  'shoal.user': { isPublic: true, hasEvents: false },
  'shoal.user-authority': { hasEvents: false },
  'shoal.volume': { isPublic: true, hasEvents: true },
  'shoal.volume-operation': { isPublic: true, hasEvents: true },
} as const satisfies Record<`shoal.${string}`, KindRow>;

export type KindName = keyof typeof kinds;

/** The kinds whose row says this. As the keys of a record, it makes a missing one a type error. */
export type KindWith<Row extends Partial<KindRow>> = {
  [Name in KindName]: (typeof kinds)[Name] extends Row ? Name : never;
}[KindName];

/** Other resources are those that users have created in a Docker Swarm. */
export function isOwnKind(kind: string): boolean {
  return kind.startsWith('shoal.');
}

/** A kind that only a newer version knows is secret, too. */
export function isSecretKind(kind: string): boolean {
  const rows: Readonly<Record<string, KindRow>> = kinds;
  return isOwnKind(kind) && rows[kind]?.isPublic !== true;
}
