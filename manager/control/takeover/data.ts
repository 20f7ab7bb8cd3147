/** Takes Docker's secrets and configs. Their data never changes, so an id stands for one value. */

import { dataOrigin, originOf, putOrigin } from '#manager/sources/takeover/origins';
import type { Objects, ReadTx, TableView } from '#manager/state/store/types';
import { validateLabels } from '#model/base/validate';
import { validateConfigSpec, validateSecretSpec } from '#model/checks/data';
import { replacedName } from '#model/secrets/data-version';
import { settings } from '#model/settings/table';
import type { DataKind } from '../data/changes.ts';
import { asReplaced, withAnnotations } from '../data/replace.ts';
import { type Named, nameOf } from './refusals.ts';
import type { Scope } from './scope.ts';

function tableOf<K extends DataKind>(view: ReadTx, kind: K): TableView<K> {
  return view[kind];
}

/** An object that a user has removed in Shoal returns only for a service that runs in Docker. */
function isWanted({ tx, needed }: Scope, kind: DataKind, id: string): boolean {
  return tx[kind].get(id) === undefined && (originOf(tx, id).digest === '' || needed.has(id));
}

/** Renames the object whose name Docker has given to a new one. Services keep using it by its id. */
export function freeName<K extends DataKind>(scope: Scope, kind: K, docker: Named): void {
  const { tx } = scope;
  const table = tableOf(tx, kind);
  const [holder] = table.where('name', nameOf(docker).toLowerCase());
  if (holder === undefined || !isWanted(scope, kind, docker.id)) return;
  if (originOf(tx, holder.id).isGone) tx.update(kind, asReplaced(tx, kind, holder));
}

export function syncData<K extends DataKind>(scope: Scope, kind: K, docker: Objects[K]): void {
  const { tx } = scope;
  const table = tableOf(tx, kind);
  const origin = dataOrigin(docker);
  const stored = table.get(docker.id);
  if (isWanted(scope, kind, docker.id)) {
    validate(docker);
    // An object that was made in Shoal keeps its name. Docker's services still get Docker's value.
    const isTaken = table.where('name', nameOf(docker).toLowerCase()).length > 0;
    tx.create(kind, isTaken ? asReplaced(tx, kind, docker) : docker);
  } else if (stored !== undefined && origin.digest !== originOf(tx, docker.id).digest) {
    const labels = { ...docker.spec?.annotations?.labels };
    validateLabels('Labels', labels);
    const first = replacedName(stored);
    if (first !== undefined) labels[settings.versionOf.name] = first;
    tx.update(kind, withAnnotations(stored, nameOf(stored), labels));
  }
  putOrigin(tx, docker.id, origin);
}

function validate(object: Objects[DataKind]): void {
  if ('internal' in object) validateSecretSpec(object.spec);
  else validateConfigSpec(object.spec);
}
