/**
 * Makes a restored swarm open its target as the user has just done. The repository may have moved, and
 * the keys of its storage may have been replaced after the loss. Pure.
 */
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import { passwordOf } from '#lib/restic/credentials';
import type { Snapshot } from '#lib/restic/types';
import { backupTargets, targetName } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import {
  Annotations,
  type BackupTarget,
  BackupTargetSpec,
  Meta,
  Secret,
  SecretSpec,
  type StoreSnapshot,
  Version,
} from '#proto/gen/swarm';
import type { TargetRestoreRequest } from '#services/daemon/api/target-restore';

export type Access = Pick<TargetRestoreRequest, 'url' | 'password' | 'credentials'>;

export interface WithAccess {
  readonly snapshot: StoreSnapshot;
  /** The name of the target that the user has opened; undefined if the state does not tell. */
  readonly name: string | undefined;
  readonly notes: readonly string[];
}

function openedTarget(all: readonly BackupTarget[], url: string, listed: readonly Snapshot[]) {
  return (
    all.find(({ spec }) => spec?.url === url) ??
    all.find(({ lastStateBackup }) => listed.some(({ id }) => id === lastStateBackup?.id)) ??
    (all.length === 1 ? all[0] : undefined)
  );
}

/** New data gets a new secret, because services or other targets may use the former one. */
export function withAccess(
  snapshot: StoreSnapshot,
  access: Access,
  listed: readonly Snapshot[],
  { nowMs, random }: { readonly nowMs: number; readonly random: Random },
): WithAccess {
  const stored = snapshot.resources.filter(({ kind }) => kind === backupTargets.kind);
  const all = stored.map((resource) => backupTargets.of(resource));
  const target = openedTarget(all, access.url, listed);
  if (target === undefined) return { snapshot, name: undefined, notes: [] };
  const [name, before] = [targetName(target), target.spec ?? BackupTargetSpec.create()];
  const dataOf = (secret: string): Uint8Array =>
    snapshot.secrets.find(
      ({ spec }) => spec?.annotations?.name.toLowerCase() === secret.toLowerCase(),
    )?.spec?.data ?? new Uint8Array(0);
  const added: Secret[] = [];
  const add = (what: string, data: Uint8Array): string => {
    const [id, now] = [newId(random), timestampOfMs(nowMs)];
    const annotations = Annotations.create({ name: `backup-${what}-${id.slice(0, 6)}` });
    const version = Version.create({ index: snapshot.version });
    const meta = Meta.create({ version, createdAt: now, updatedAt: now });
    added.push(Secret.create({ id, meta, spec: SecretSpec.create({ annotations, data }) }));
    return annotations.name;
  };
  const { url, password, credentials } = access;
  const opened = { target: name, url, repositoryId: '', password, credentials };
  const hasPassword =
    passwordOf(opened) === passwordOf({ ...opened, password: dataOf(before.passwordSecret) });
  const hasCredentials =
    Buffer.compare(credentials, dataOf(before.secret)) === 0 ||
    (credentials.length === 0 && url === before.url);
  const spec = {
    ...before,
    url,
    ...(!hasPassword && { passwordSecret: add('password', password) }),
    ...(!hasCredentials && { secret: credentials.length === 0 ? '' : add('storage', credentials) }),
  };
  const { payload } = backupTargets.resourceOf(name, { ...target, spec });
  const resources = snapshot.resources.map((one) =>
    one === stored[all.indexOf(target)] ? { ...one, payload } : one,
  );
  const isSame = url === before.url && hasPassword && hasCredentials;
  const note = `Backup target ${name} now has the URL, password and credentials of this command.`;
  const secrets = [...snapshot.secrets, ...added];
  return { snapshot: { ...snapshot, resources, secrets }, name, notes: isSame ? [] : [note] };
}
