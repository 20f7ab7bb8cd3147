/** Reads the deployments of a stack, and marks the changes of the next one. */

import { compareNatural } from '#lib/text/natural';
import type { ServiceJson } from '#services/api-types/cluster';
import type { RevisionJson } from '#services/api-types/history';
import type { Answer } from '#services/client/api';
import { Api, type CallOptions, hasStatus, path } from '#services/client/api';
import { type DeploymentMark, markHeader, markText } from '#services/service-spec/deployment-mark';
import type { DeployContext } from '../context.ts';
import { checkStackName, stackFilter } from '../stack/objects.ts';
import type { Deployment } from '../stack/steps.ts';
import {
  deploymentsOf,
  nextNumber,
  type PastDeployment,
  type ServiceHistory,
} from './deployments.ts';

export interface PastService extends ServiceHistory {
  readonly service: ServiceJson;
}

export interface Past {
  readonly services: readonly PastService[];
  readonly deployments: readonly PastDeployment[];
}

/** Reads one service after the other, so that a large stack needs only one connection. */
async function readPast(client: Api, stack: string): Promise<Past> {
  const found = await client.list<ServiceJson>('/services', [stackFilter(stack)]);
  const services: PastService[] = [];
  for (const service of found.sort((a, b) => compareNatural(a.Spec.Name, b.Spec.Name))) {
    const revisions = await client.get<RevisionJson[]>(
      path`/shoal/v1/services/${service.ID}/history`,
    );
    services.push({ name: service.Spec.Name, service, revisions });
  }
  return { services, deployments: deploymentsOf(services) };
}

export async function requirePast(context: DeployContext, stack: string): Promise<Past> {
  checkStackName(stack);
  const past = await readPast(context.client(), stack);
  if (past.services.length === 0) throw new Error(`nothing found in stack: ${stack}`);
  return past;
}

class MarkingClient extends Api {
  readonly #real: Api;
  readonly #mark: string;

  constructor(real: Api, mark: DeploymentMark) {
    super();
    this.#real = real;
    this.#mark = markText(mark);
  }

  override open(method: string, target: string, options?: CallOptions): Promise<Answer> {
    const headers = { ...options?.headers, [markHeader]: this.#mark };
    return this.#real.open(method, target, { ...options, headers });
  }
}

/** The revisions that are made through this context get the mark. */
export function marking(context: DeployContext, mark: DeploymentMark): DeployContext {
  const client = new MarkingClient(context.client(), mark);
  return { ...context, client: () => client };
}

/** Leaves the deployment without a mark if the daemon, its leader or a proxy has no history. */
export async function markingNext(
  context: DeployContext,
  { stack, specs, flags }: Deployment,
): Promise<DeployContext> {
  try {
    const { services, deployments } = await readPast(context.client(), stack);
    const names = flags.prune === true ? services.map(({ name }) => name) : [];
    const removed = names.filter((name) => !specs.services.some(({ Name }) => Name === name));
    return marking(context, { number: nextNumber(deployments), restored: 0, removed });
  } catch (error) {
    if (hasStatus(error, 403, 404, 501)) return context;
    throw error;
  }
}
