/** Finds the built images that no node has any more, and so how far back a rollback can go. */
import { isBuilt } from '#model/images/built';
import { isRefusedAs } from '#model/reasons/refusals';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, ApiError } from '#services/shared/client/api';
import { distributionPath } from '#services/shared/service-spec/pinned-image';
import { isJob } from '../wait/convergence.ts';
import { returnOf } from './deployments.ts';
import type { Past } from './past.ts';

/** An image counts as gone only if each node that is up has said so. */
async function goneAmong(client: Api, images: readonly string[]): Promise<string[]> {
  const gone: string[] = [];
  for (const image of new Set(images)) {
    await client.get(distributionPath(image), { from: 'nodes' }).catch((error: unknown) => {
      if (!(error instanceof ApiError)) throw error;
      if (isRefusedAs(error, 'no-image')) gone.push(image);
    });
  }
  return gone;
}

/** Those of the specs whose built image is gone. */
export async function withoutImage(
  client: Api,
  specs: readonly ServiceSpecJson[],
): Promise<ServiceSpecJson[]> {
  const imageOf = (spec: ServiceSpecJson): string => spec.TaskTemplate.ContainerSpec.Image;
  const built = specs.filter((spec) => isBuilt({ labels: spec.Labels ?? {} }, imageOf(spec)));
  const gone = await goneAmong(client, built.map(imageOf));
  return built.filter((spec) => gone.includes(imageOf(spec)));
}

/** The number of the oldest deployment that a rollback can reach, unless it reaches all or none. */
export type Reach = number | 'all' | 'none';

export async function findReach(client: Api, { services, deployments }: Past): Promise<Reach> {
  const others = services.filter(({ service }) => !isJob(service));
  const needs = deployments.map((_, at) =>
    others.flatMap((history) => {
      const to = returnOf(history, deployments.slice(0, at + 1), deployments.slice(at + 1));
      const wanted = to.kind === 'changed' ? to.revision : undefined;
      const revision = history.revisions.find(({ Revision }) => Revision === wanted);
      return revision?.Built ? revision.Image : [];
    }),
  );
  const gone = await goneAmong(client, needs.flat());
  // Failed deployments do not count, because the nodes do not keep their images.
  const last = deployments.findLastIndex(
    ({ record }, at) => record?.State !== 'failed' && needs[at]?.some((one) => gone.includes(one)),
  );
  if (last === -1) return 'all';
  const later = deployments.slice(last + 1);
  return later.find(({ number, record }) => number && record?.State !== 'failed')?.number ?? 'none';
}

/** Throws if a rollback would give a service an image that is gone. */
export async function requireImages(
  client: Api,
  past: Past,
  specs: readonly ServiceSpecJson[],
): Promise<void> {
  const names = (await withoutImage(client, specs)).map(({ Name }) => Name);
  if (names.length === 0) return;
  const reach = await findReach(client, past);
  const other = typeof reach !== 'number' ? '' : `, or choose deployment ${reach} or a later one`;
  const message = `no node that is up has the earlier image of ${names.join(', ')}`;
  throw new Error(`${message}: deploy the earlier sources with --build${other}`);
}
