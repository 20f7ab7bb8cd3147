/** Reads the deployments of a stack. */
import { compareNatural } from '#lib/text/natural';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type {
  DeploymentJson,
  DeploymentsJson,
  KeptRevisionJson,
} from '#services/shared/api-types/deployments';
import type { RevisionJson } from '#services/shared/api-types/history';
import { type Api, path, unlessDenied } from '#services/shared/client/api';
import type { DeployContext } from '../context.ts';
import { checkStackName, stackFilter } from '../stack/objects.ts';
import { deploymentsOf, type PastDeployment, type ServiceHistory } from './deployments.ts';

export interface PastService extends ServiceHistory {
  readonly service: ServiceJson;
}

export interface RemovedService extends ServiceHistory {
  readonly revisions: readonly KeptRevisionJson[];
  /** The number of the deployment that removed it. */
  readonly removedIn: number;
}

export interface Past {
  readonly services: readonly PastService[];
  /** In the order of their removal. */
  readonly removed: readonly RemovedService[];
  /** Undefined if the daemon or its leader keeps none. */
  readonly records: readonly DeploymentJson[] | undefined;
  /** The records of those that have changed nothing, or nothing yet. */
  readonly unnumbered: readonly DeploymentJson[];
  readonly deployments: readonly PastDeployment[];
}

export function readRecords(
  client: Api,
  stack: string,
  query: { readonly tasks?: boolean; readonly all?: boolean } = {},
): Promise<DeploymentsJson | undefined> {
  return unlessDenied(
    client.get<DeploymentsJson>(path`/shoal/v1/stacks/${stack}/deployments`, query),
  );
}

/**
 * Reads one service after the other, so that a large stack needs only one connection. If the
 * daemon has no history, the services have no revisions.
 */
export async function readPast(client: Api, stack: string): Promise<Past> {
  const all = (await readRecords(client, stack, { all: true }))?.Deployments;
  const records = all?.filter((one) => one.Number > 0);
  const found = await client.list<ServiceJson>('/services', [stackFilter(stack)]);
  const services: PastService[] = [];
  for (const service of found.sort((a, b) => compareNatural(a.Spec.Name, b.Spec.Name))) {
    const history = client.get<RevisionJson[]>(path`/shoal/v1/services/${service.ID}/history`);
    services.push({
      name: service.Spec.Name,
      service,
      revisions: (await unlessDenied(history)) ?? [],
    });
  }
  const removed: RemovedService[] = [];
  for (const { Number: removedIn, Removed } of records ?? []) {
    for (const { ID, Name: name } of Removed) {
      const revisions = await client.get<KeptRevisionJson[]>(
        path`/shoal/v1/stacks/${stack}/removed/${ID}`,
      );
      removed.push({ name, revisions, removedIn });
    }
  }
  return {
    services,
    removed,
    records,
    unnumbered: all?.filter((one) => one.Number === 0) ?? [],
    deployments: deploymentsOf([...services, ...removed], records),
  };
}

export async function requirePast(context: DeployContext, stack: string): Promise<Past> {
  checkStackName(stack);
  const past = await readPast(context.client(), stack);
  if (past.deployments.length + past.unnumbered.length > 0) return past;
  if (past.services.length === 0) throw new Error(`nothing found in stack: ${stack}`);
  throw new Error('this daemon keeps no history: it is not Shoal');
}

/** The history with the deployments that have no number, oldest first. */
export function wholeHistory({ deployments, unnumbered }: Past): PastDeployment[] {
  const all = [...deployments];
  for (const record of unnumbered) {
    const next = all.findIndex(({ mark }) => (mark?.Number ?? 0) > (record.After ?? 0));
    const entry = { number: undefined, mark: undefined, record, changes: [] };
    all.splice(next === -1 ? all.length : next, 0, entry);
  }
  return all;
}

/** Each pair has the digest of a push's sources, and that of the image built from them. Oldest first. */
export function buildsOf(past: Past): (readonly [string, string])[] {
  return wholeHistory(past).flatMap(({ record }) => Object.entries(record?.Builds ?? {}));
}
