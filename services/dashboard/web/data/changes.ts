/** The changes that the page makes to the cluster. Each resolves with the daemon's warnings. */

import { type Finding, isHarmful } from '#model/base/finding';
import { isRefusedAs } from '#model/reasons/refusals';
import type { BackupRunJson } from '#services/shared/api-types/backups';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { DistributionJson } from '#services/shared/api-types/node';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { DrainJson } from '#services/shared/api-types/volume-operations';
import { distributionPath, withPinnedImage } from '#services/shared/service-spec/pinned-image';
import { type Agreed, requireAgreed } from '../../model/consent.ts';
import { get, post } from './api.ts';

/** The leader writes objects too, for example during a rollout. */
const attemptsMax = 3;

export type Warnings = readonly string[];

/** Edits the current spec, so that changes made since the dialog opened are kept. */
async function update<S>(path: string, edit: (spec: S) => S | Promise<S>): Promise<Warnings> {
  for (let attempt = 1; ; attempt++) {
    const { Spec, Version } = await get<{ Spec: S; Version: { Index: number } }>(path);
    try {
      const answer = await post<{ Warnings?: Warnings | null }>(
        `${path}/update?version=${Version.Index}`,
        await edit(Spec),
      );
      return answer.Warnings ?? [];
    } catch (error) {
      if (attempt === attemptsMax || !isRefusedAs(error, 'out-of-sequence')) throw error;
    }
  }
}

/** Throws `NeedsConsent` if the spec does harm to which the user has not agreed. */
type Check = (spec: ServiceSpecJson) => Promise<ServiceSpecJson>;

/** Makes the change, and then stores the consent to the loss of files that it has needed. */
async function withCheck(
  id: string,
  agreed: Agreed,
  change: (checked: Check) => Promise<Warnings>,
): Promise<Warnings> {
  let discards: readonly Finding[] = [];
  const warnings = await change(async (spec) => {
    const { Findings } = await post<{ Findings: Finding[] }>(`/shoal/v1/services/${id}/plan`, spec);
    requireAgreed(Findings, agreed);
    discards = Findings.filter((one) => one.Kind === 'files-discarded' && isHarmful(one));
    return spec;
  });
  if (discards.length === 0) return warnings;
  const Paths = discards.map(({ Detail }) => Detail);
  const body = { Paths, Tasks: discards[0]?.Tasks };
  await post(`/shoal/v1/anonymous-volumes/accept?service=${id}`, body);
  return warnings;
}

export async function setAvailability(
  nodeId: string,
  Availability: string,
  agreed: Agreed,
): Promise<Warnings> {
  if (Availability === 'drain') {
    const preview = `/shoal/v1/nodes/${nodeId}/drain?preview=1&volumes=plain`;
    requireAgreed((await get<DrainJson>(preview)).Findings ?? [], agreed);
  }
  return update<object>(`/nodes/${nodeId}`, (spec) => ({ ...spec, Availability }));
}

export function scale(serviceId: string, Replicas: number, agreed: Agreed): Promise<Warnings> {
  return withCheck(serviceId, agreed, (checked) =>
    update<ServiceSpecJson>(`/services/${serviceId}`, (spec) =>
      checked({ ...spec, Mode: { Replicated: { Replicas } } }),
    ),
  );
}

export function restart(serviceId: string, agreed: Agreed): Promise<Warnings> {
  return withCheck(serviceId, agreed, (checked) =>
    update<ServiceSpecJson>(`/services/${serviceId}`, (spec) => {
      spec.TaskTemplate.ForceUpdate = (spec.TaskTemplate.ForceUpdate ?? 0) + 1;
      return checked(spec);
    }),
  );
}

/** Without `to`, the managers choose the revision, as for `service rollback`. */
export function rollbackPath(
  serviceId: string,
  to: number | undefined,
  keepsReplicas: boolean,
): string {
  const named = to === undefined ? '' : `to=${to}&`;
  return `/shoal/v1/services/${serviceId}/rollback?${named}keepReplicas=${keepsReplicas}`;
}

/** `path` is the `rollbackPath` that the user has previewed, and `revision` the one that it restores. */
export async function rollBack(
  serviceId: string,
  path: string,
  revision: number | undefined,
  agreed: Agreed,
): Promise<Warnings> {
  const history = `/shoal/v1/services/${serviceId}/history/${revision}`;
  const { Spec } = revision ? await get<{ Spec?: ServiceSpecJson }>(history) : {};
  return withCheck(serviceId, agreed, async (checked) => {
    // The rollback itself says why a spec is missing.
    if (Spec !== undefined) await checked(Spec);
    await post(path);
    return [];
  });
}

export async function abort(
  serviceId: string,
  revision: number,
  agreed: Agreed,
): Promise<Warnings> {
  const { PreviousSpec } = await get<ServiceJson>(`/services/${serviceId}`);
  return withCheck(serviceId, agreed, async (checked) => {
    if (PreviousSpec !== undefined) await checked(PreviousSpec);
    await post(`/shoal/v1/services/${serviceId}/abort?revision=${revision}`);
    return [];
  });
}

/** Resolves when the backup has begun. */
export async function backUp(Volume: string, Node: string): Promise<Warnings> {
  const { Operations, Errors } = await post<BackupRunJson>('/shoal/v1/backups/run', {
    Volume,
    Node,
  });
  if (Operations.length === 0) throw new Error(Errors.join('\n') || 'No backup has begun.');
  return Errors;
}

/** Undefined if the image names its digest. */
export async function findImage(image: string): Promise<DistributionJson | undefined> {
  return image.includes('@') ? undefined : get(distributionPath(image));
}

export function setImage(
  serviceId: string,
  image: string,
  found: DistributionJson | undefined,
  agreed: Agreed,
): Promise<Warnings> {
  return withCheck(serviceId, agreed, (checked) =>
    update<ServiceSpecJson>(`/services/${serviceId}`, (spec) => {
      spec.TaskTemplate.ContainerSpec.Image = image;
      return checked(found === undefined ? spec : withPinnedImage(spec, found));
    }),
  );
}
