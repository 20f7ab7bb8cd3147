/** Finds the manual changes that a deployment would undo. Pure. */
import { isProtectionLabel } from '#model/edge/lost-protections';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { ReferenceKind } from '#services/shared/parse/reference';
import {
  changeText,
  type FieldChangeJson,
  isDataVersion,
  serviceChanges,
} from '#services/shared/service-spec/changes';
import type { Past, PastService } from '../history/past.ts';
import { rollbackOf } from './rolled-back.ts';
import { type Finding, named } from './types.ts';

function undoes(next: FieldChangeJson, { Field, Kind, Old }: FieldChangeJson): boolean {
  return (
    next.Field === Field && next.New === Old && (Kind === 'added') === (next.Kind === 'removed')
  );
}

/** A protection that returns takes nothing away. */
function isRepair({ Field, Kind }: FieldChangeJson): boolean {
  const isOpening = Kind === 'removed' && isProtectionLabel(Field.replace(/^Labels\./, ''));
  return !isDataVersion(Field) && !isOpening;
}

function undoneUpdates({ service, revisions }: PastService, spec: ServiceSpecJson): Finding[] {
  const deployed = revisions.findLastIndex(({ Deployment }) => Deployment !== undefined);
  const updates = revisions
    .slice(deployed + 1)
    .filter((one) => one.Cause === 'update' && rollbackOf(revisions, one) === undefined);
  if (deployed < 0 || updates.length === 0) return [];
  const coming = serviceChanges(service.Spec, spec, new Map());
  return updates.flatMap(({ Actor = 'somebody', Changes, Revision }): Finding[] => {
    const undone = (Changes ?? []).filter(
      (change) => isRepair(change) && coming.some((next) => undoes(next, change)),
    );
    if (undone.length === 0) return [];
    return [
      {
        Kind: 'repair-undone',
        Harm: 'value',
        Name: spec.Name,
        Detail: String(Revision),
        Text: `service ${spec.Name} loses a change by ${Actor} (${undone.map(changeText).join('; ')})`,
        Remedy: 'To keep it, make the same change in the file',
      },
    ];
  });
}

/** `sent` are the specs as the daemon gets them, with digests and ids. */
export function undoneRepairs(past: Past, sent: readonly ServiceSpecJson[]): Finding[] {
  return past.services.flatMap((history) => {
    const spec = named(sent, history.name);
    return spec ? undoneUpdates(history, spec) : [];
  });
}

export function undoneData(kind: ReferenceKind, Name: string): Finding {
  return {
    Kind: 'repair-undone',
    Harm: 'value',
    Name,
    Text: `the data that "shoal ${kind} update" gave to ${kind} ${Name} is replaced`,
    Remedy: 'To keep it, write it into the file, or declare it as "external: true"',
  };
}

export function undoneRotation(Name: string): Finding {
  return {
    Kind: 'repair-undone',
    Harm: 'value',
    Name,
    Text:
      `services get the earlier data of secret ${Name}. If that is a password which you have ` +
      'changed in a database, their logins will fail',
    Remedy: 'Deploy the earlier files instead',
  };
}
