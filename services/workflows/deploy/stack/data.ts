/**
 * Secrets and configs of a stack. Other data in the file replaces the object under the same name, as
 * with `shoal config update`, unless it belongs to another stack.
 */

import { ShoalError } from '#lib/errors';
import { humanSize } from '#lib/text/human';
import { stackLabel } from '#model/access/roles';
import { isRefusedAs } from '#model/reasons/refusals';
import type { DataJson } from '#services/shared/api-types/cluster';
import type { DataSpecJson } from '#services/shared/api-types/specs';
import { path } from '#services/shared/client/api';
import type { ReferenceKind } from '#services/shared/parse/reference';
import { valueChanges } from '#services/shared/service-spec/changes';
import { editedLabel } from '#services/shared/service-spec/stack-labels';
import type { Change, DeployContext } from '../context.ts';
import { undoneData } from '../plan/repairs.ts';
import type { Finding } from '../plan/types.ts';
import { showWarnings, type Warnings } from '../service/send.ts';
import { announce } from './announce.ts';
import { otherStackOf } from './objects.ts';
import { attemptOn, type Refuse } from './refusals.ts';

/**
 * Sets the labels if the data is the same, and returns whether it is. For secrets, only the daemon
 * knows that.
 */
async function updateLabels(
  context: DeployContext,
  kind: ReferenceKind,
  { ID, Version, Spec }: DataJson,
  body: DataSpecJson,
): Promise<boolean> {
  if ((Spec.Templating?.Name ?? '') !== (body.Templating?.Name ?? '')) return false;
  if (kind === 'config' && Spec.Data !== body.Data) return false;
  if (kind === 'config' && valueChanges(Spec.Labels ?? {}, body.Labels).length === 0) return true;
  const query = { version: String(Version.Index) };
  try {
    await context.client().post(path`/${`${kind}s`}/${ID}/update`, { query, body });
    return true;
  } catch (error) {
    if (isRefusedAs(error, 'other-data')) return false;
    throw error;
  }
}

function sizeText(base64: string | undefined): string {
  return humanSize(Buffer.from(base64 ?? '', 'base64').length);
}

/** `isSame` says whether the daemon keeps the object. */
function changesOf({ Spec }: DataJson, next: DataSpecJson, isSame: boolean): Change[] {
  const fields = valueChanges(
    { Labels: Spec.Labels ?? {}, Templating: Spec.Templating?.Name },
    { Labels: next.Labels, Templating: next.Templating?.Name },
  );
  if (isSame || Spec.Data === next.Data) return fields;
  const sizes = Spec.Data === undefined ? '' : `${sizeText(Spec.Data)} → ${sizeText(next.Data)}, `;
  return [{ Field: 'Data', Kind: 'changed', Text: `Data: ${sizes}other content` }, ...fields];
}

/** Returns what has changed; undefined if nothing has. */
async function update(
  context: DeployContext,
  kind: ReferenceKind,
  stored: DataJson,
  spec: DataSpecJson,
): Promise<readonly Change[] | undefined> {
  const Labels = stored.Spec.Labels ?? {};
  const owner = otherStackOf(Labels, spec.Labels);
  if (owner !== undefined) {
    const advice = 'give it another name, or declare it as external';
    if (!(await updateLabels(context, kind, stored, { ...spec, Labels }))) {
      const message = `it belongs to stack ${owner} and has other data: ${advice}`;
      throw new ShoalError('already_exists', message);
    }
    context.note(`${kind} ${spec.Name} belongs to stack ${owner} and stays there: ${advice}\n`);
    return undefined;
  }
  const isSame = await updateLabels(context, kind, stored, spec);
  if (!isSame) {
    const options = { query: { replace: 'true' }, body: spec };
    showWarnings(context, await context.client().post<Warnings>(`/${kind}s/create`, options));
  }
  if (Labels[stackLabel] === undefined) {
    const effect = 'it becomes part of this one, and "shoal stack rm" removes it';
    context.note(`${kind} ${spec.Name} was created outside a stack: ${effect}\n`);
  }
  const changes = changesOf(stored, spec, isSame);
  return isSame && changes.length === 0 ? undefined : changes;
}

/** Returns a finding if it has replaced data that a user had set manually. */
export async function deployData(
  context: DeployContext,
  refuse: Refuse,
  subject: { readonly kind: ReferenceKind; readonly spec: DataSpecJson },
  showsChanges: boolean,
): Promise<Finding[]> {
  const { kind, spec } = subject;
  const client = context.client();
  const found = await client.list<DataJson>(`/${kind}s`, [`name=${spec.Name}`]);
  const stored = found.find(({ Spec }) => Spec.Name === spec.Name);
  if (stored === undefined) {
    await attemptOn(refuse, 'create', subject, () =>
      client.post(`/${kind}s/create`, { body: spec }),
    );
    announce(context, { Action: 'create', Kind: kind, Name: spec.Name });
    return [];
  }
  const changes = await attemptOn(refuse, 'update', subject, () =>
    update(context, kind, stored, spec),
  );
  if (changes === undefined) return [];
  const Changes = showsChanges ? changes : [];
  announce(context, { Action: 'update', Kind: kind, Name: spec.Name, Changes });
  const isUndone =
    stored.Spec.Labels?.[editedLabel] && changes.some(({ Field }) => Field === 'Data');
  return isUndone ? [undoneData(kind, spec.Name)] : [];
}

/** Two keys with one name would replace each other's data in every deployment. */
export function refuseAmbiguousNames(
  refuse: Refuse,
  kind: ReferenceKind,
  specs: readonly DataSpecJson[],
): void {
  const byName = new Map<string, DataSpecJson>();
  for (const spec of specs) {
    if (valueChanges({ ...(byName.get(spec.Name) ?? spec) }, { ...spec }).length > 0) {
      throw refuse(
        { kind, spec },
        `the files define ${kind} ${spec.Name} in two ways: rename one of them`,
      );
    }
    byName.set(spec.Name, spec);
  }
}
