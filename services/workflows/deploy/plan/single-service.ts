/** The plan for the update or rollback of one service, apart from its stack's files. */
import { isDeepStrictEqual } from 'node:util';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { Api } from '#services/shared/client/api';
import { findingsOfChanges } from './changes.ts';
import { dataMounts } from './mounts.ts';
import { observeService } from './observe.ts';
import { plan } from './plan.ts';
import type { Finding, Observed, ServiceChange } from './types.ts';
import { placesOf } from './unchecked.ts';

/** The command names the routes that it removes, and the daemon warns of the rest. */
const lossKinds: readonly Finding['Kind'][] = [
  'data-left',
  'backup-lost',
  'protection-lost',
  'unchecked',
];

function changesData(before: ServiceSpecJson, after: ServiceSpecJson): boolean {
  const [old, next] = [before, after].map((spec) => [dataMounts(spec), placesOf(spec)]);
  return dataMounts(before).length > 0 && !isDeepStrictEqual(old, next);
}

async function lossesOf(client: Api, before: ServiceJson, after: ServiceSpecJson) {
  // A replica that is scaled away finds its data again when it returns.
  const wanted = { ...after, Mode: before.Spec.Mode ?? {} };
  const observed: Observed = changesData(before.Spec, wanted)
    ? await observeService(client, before, wanted)
    : { running: [before], foreign: [], tasks: [], nodes: [], volumes: [], knowsAllVolumes: false };
  return plan({ ...observed, wanted: [wanted], prunes: false, externalVolumes: [], takers: [] })
    .filter(({ Kind, Harm }) => lossKinds.includes(Kind) && Harm !== 'none')
    .map((finding) => ({ ...finding, Remedy: '' }));
}

/** `before` is undefined if the service is created. `after` has digests and ids. */
export async function planService(
  client: Api,
  before: ServiceJson | undefined,
  after: ServiceSpecJson,
  headers?: ServiceChange['headers'],
): Promise<Finding[]> {
  return [
    ...(before ? await lossesOf(client, before, after) : []),
    ...(await findingsOfChanges(client, [{ before, after, headers }])),
  ];
}
