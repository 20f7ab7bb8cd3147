/**
 * Finds the data of secrets and configs that a change swaps unnoticed. A rollback returns services to
 * earlier data, while the name keeps the newer data for the next deployment.
 */
import { carriedPathLabel } from '#model/files/carried';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { Api } from '#services/shared/client/api';
import { editedLabel, stackLabel } from '#services/shared/service-spec/stack-labels';
import type { Past, PastService } from '../history/past.ts';
import { findReplacement } from '../service/newer-data.ts';
import { dataReferences } from '../service/references.ts';
import { undoneData, undoneRotation } from './repairs.ts';
import { isUnwanted } from './rolled-back.ts';
import { type Finding, named } from './types.ts';

/** Finds those that were updated by hand, and whose earlier data a rollback to `wanted` brings back. */
export async function earlierData(
  client: Api,
  stack: string | undefined,
  wanted: readonly ServiceSpecJson[],
): Promise<Finding[]> {
  const references = new Map(wanted.flatMap(dataReferences).map((one) => [one.id, one]));
  const findings: Finding[] = [];
  for (const reference of references.values()) {
    const { kind, name } = reference;
    const replaced = await findReplacement(client, reference);
    if (replaced === undefined) continue;
    const labels = replaced.newer.Spec.Labels ?? {};
    const isOwn = stack !== undefined && labels[stackLabel] === stack;
    if (isOwn && editedLabel in labels) findings.push(undoneData(kind, name));
    if (!isOwn && kind === 'secret') findings.push(undoneRotation(name));
  }
  return findings;
}

async function rejectedBy(
  client: Api,
  past: Past,
  { name: service, service: { Spec }, revisions }: PastService,
  sent: ServiceSpecJson,
): Promise<Finding[]> {
  const at = revisions.findLastIndex(({ Cause }) => Cause.endsWith('rollback'));
  const [undone, rollback] = [revisions[at - 1], revisions[at]];
  if (undone === undefined || rollback === undefined) return [];
  const ids = dataReferences(sent).map(({ id }) => id);
  const findings: Finding[] = [];
  for (const reference of dataReferences(Spec).filter(({ id }) => !ids.includes(id))) {
    const { kind, name } = reference;
    const { newer } = (await findReplacement(client, reference)) ?? {};
    const labels = newer?.Spec.Labels ?? {};
    if (newer === undefined || !ids.includes(newer.ID) || labels[carriedPathLabel]) continue;
    if (Date.parse(newer.CreatedAt) > Date.parse(rollback.CreatedAt ?? '')) continue;
    const isOwn = labels[stackLabel] === Spec.Labels?.[stackLabel];
    // Files that are deployed again after their failure are meant as they are.
    if (isOwn && !isUnwanted(past, service, undone)) continue;
    findings.push({
      Kind: 'repair-undone',
      Harm: 'value',
      Name: service,
      Detail: `${kind} ${newer.ID}`,
      Text: `service ${service} gets the data of ${kind} ${name} that was rolled back`,
      Remedy: isOwn
        ? 'To keep the earlier data, put it back into its file'
        : `To keep the earlier data, run "shoal ${kind} update ${name} FILE" with it`,
    });
  }
  return findings;
}

/** Finds the data that a rollback has taken away, and the `sent` specs would bring back. */
export async function rejectedData(
  client: Api,
  past: Past,
  sent: readonly ServiceSpecJson[],
): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const history of past.services) {
    const spec = named(sent, history.name);
    if (spec !== undefined) findings.push(...(await rejectedBy(client, past, history, spec)));
  }
  return findings;
}
