/**
 * The kinds of records that Shoal keeps in the store's `resource` table. Managers of every version
 * replicate that table, also the kinds that they do not know.
 */
interface KindRow {
  /** Whether the control API may return the payload. Without this, it is secret. */
  readonly isPublic?: true;
  /** Whether `manager/state/events/derive.ts` reports its changes. */
  readonly hasEvents: boolean;
}

const kinds = {
  'shoal.accepted-discards': { isPublic: true, hasEvents: false },
  'shoal.acme-account': { hasEvents: false },
  'shoal.address-move': { hasEvents: false },
  'shoal.admitted-image': { hasEvents: false },
  'shoal.alert-failure': { hasEvents: false },
  'shoal.alert-ledger': { hasEvents: false },
  'shoal.alert-mute': { hasEvents: false },
  'shoal.anonymous-volumes': { isPublic: true, hasEvents: false },
  'shoal.backup-target': { isPublic: true, hasEvents: true },
  'shoal.certificate': { hasEvents: true },
  'shoal.confirmed-protections': { hasEvents: false },
  'shoal.deployment': { isPublic: true, hasEvents: true },
  'shoal.image-tag': { hasEvents: false },
  'shoal.lineage': { hasEvents: false },
  'shoal.login-provider': { hasEvents: false },
  'shoal.followed-stack': { hasEvents: false },
  'shoal.node-outage': { hasEvents: false },
  'shoal.problem': { hasEvents: false },
  'shoal.protected-service': { hasEvents: false },
  'shoal.rebuild': { hasEvents: false },
  'shoal.replica-folders': { isPublic: true, hasEvents: false },
  'shoal.replica-volumes': { isPublic: true, hasEvents: true },
  'shoal.role-change': { hasEvents: true },
  'shoal.route-authority': { hasEvents: false },
  'shoal.saved-image': { hasEvents: false },
  'shoal.service-revision': { isPublic: true, hasEvents: false },
  'shoal.spent-token': { hasEvents: false },
  'shoal.stack-copy': { hasEvents: true },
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
