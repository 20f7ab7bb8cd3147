/**
 * The kinds of records that Shoal keeps in the store's `resource` table. Managers of every version
 * replicate that table, also the kinds that they do not know.
 */
import type { Feature } from '../levels/table.ts';

interface KindRow {
  /** Whether the control API may return the payload. Without this, it is secret. */
  readonly isPublic?: true;
  /** Whether `manager/state/events/derive.ts` reports its changes. */
  readonly hasEvents: boolean;
  /**
   * The feature without which a leader would do harm. A kind that only serves another kind or a
   * setting of services needs nothing, because those are guarded.
   */
  readonly needs: Feature | 'nothing';
}

const kinds = {
  'shoal.accepted-discards': { isPublic: true, hasEvents: false, needs: 'nothing' },
  'shoal.acme-account': { hasEvents: false, needs: 'nothing' },
  'shoal.address-move': { hasEvents: false, needs: 'nothing' },
  'shoal.admitted-image': { hasEvents: false, needs: 'nothing' },
  'shoal.alert-failure': { hasEvents: false, needs: 'nothing' },
  'shoal.alert-ledger': { hasEvents: false, needs: 'nothing' },
  'shoal.alert-mute': { hasEvents: false, needs: 'nothing' },
  'shoal.backup-target': { isPublic: true, hasEvents: true, needs: 'backups' },
  'shoal.certificate': { hasEvents: true, needs: 'nothing' },
  'shoal.confirmed-protections': { hasEvents: false, needs: 'nothing' },
  'shoal.deployment': { isPublic: true, hasEvents: true, needs: 'nothing' },
  'shoal.image-tag': { hasEvents: false, needs: 'nothing' },
  'shoal.login-provider': { hasEvents: false, needs: 'logins' },
  'shoal.followed-stack': { hasEvents: false, needs: 'followedStacks' },
  'shoal.node-outage': { hasEvents: false, needs: 'nothing' },
  'shoal.problem': { hasEvents: false, needs: 'nothing' },
  'shoal.protected-service': { hasEvents: false, needs: 'nothing' },
  'shoal.rebuild': { hasEvents: false, needs: 'rebuilds' },
  'shoal.replica-folders': { isPublic: true, hasEvents: false, needs: 'nothing' },
  'shoal.replica-volumes': { isPublic: true, hasEvents: true, needs: 'nothing' },
  'shoal.role-change': { hasEvents: true, needs: 'nothing' },
  'shoal.route-authority': { hasEvents: false, needs: 'nothing' },
  'shoal.saved-image': { hasEvents: false, needs: 'nothing' },
  'shoal.service-revision': { isPublic: true, hasEvents: false, needs: 'nothing' },
  'shoal.spent-token': { hasEvents: false, needs: 'nothing' },
  'shoal.takeover': { isPublic: true, hasEvents: false, needs: 'takeover' },
  'shoal.takeover-details': { isPublic: true, hasEvents: false, needs: 'nothing' },
  'shoal.takeover-group': { isPublic: true, hasEvents: false, needs: 'nothing' },
  'shoal.takeover-origin': { isPublic: true, hasEvents: false, needs: 'nothing' },
  'shoal.unapproved-volumes': { isPublic: true, hasEvents: false, needs: 'nothing' },
  'shoal.user': { isPublic: true, hasEvents: false, needs: 'nothing' },
  'shoal.user-authority': { hasEvents: false, needs: 'nothing' },
  'shoal.volume': { isPublic: true, hasEvents: true, needs: 'volumeOperations' },
  'shoal.volume-operation': { isPublic: true, hasEvents: true, needs: 'volumeOperations' },
} as const satisfies Record<`shoal.${string}`, KindRow>;

export type KindName = keyof typeof kinds;

export type NeededFeature = Exclude<(typeof kinds)[KindName]['needs'], 'nothing'>;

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
