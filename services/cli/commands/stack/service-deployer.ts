/** Creates or updates one service of a stack. */
import { imageLabel } from '#services/compose/specs/scope';
import { isSameService } from '#services/parse/history/compare';
import type { ServiceJson, ServiceSpecJson } from '../../../parse/json.ts';
import { path } from '../../client.ts';
import type { Context } from '../../context.ts';
import { showWarnings, withAllAddresses } from '../service/change.ts';
import { pinImage } from '../service/pin-image.ts';
import { withReferenceIds } from '../service/reference-ids.ts';
import { keepLiveReplicas } from '../service/scaling/replicas.ts';
import type { DeployFlags } from './deploy.ts';
import { withNetworkIds } from './networks.ts';
import { registryHeaders } from './registry-auth.ts';

type Answer = { readonly ID?: string; readonly Warnings?: readonly string[] | null };

/** Keeps the digest and the platforms that an earlier deployment found for the same tag. */
function withImageOf(spec: ServiceSpecJson, before: ServiceSpecJson): ServiceSpecJson {
  const copy = structuredClone(spec);
  copy.TaskTemplate.ContainerSpec.Image = before.TaskTemplate.ContainerSpec.Image;
  const Platforms = before.TaskTemplate.Placement?.Platforms;
  if (Platforms) copy.TaskTemplate.Placement = { ...copy.TaskTemplate.Placement, Platforms };
  return copy;
}

export class ServiceDeployer {
  readonly #context: Context;
  readonly #flags: DeployFlags;
  readonly #networkIds: ReadonlyMap<string, string>;

  constructor(context: Context, flags: DeployFlags, networkIds: ReadonlyMap<string, string>) {
    this.#context = context;
    this.#flags = flags;
    this.#networkIds = networkIds;
  }

  /** Returns the id of the service if it was created or updated. */
  async deploy(
    spec: ServiceSpecJson,
    before: ServiceJson | undefined,
  ): Promise<string | undefined> {
    const client = this.#context.client();
    const headers = await this.#headersFor(spec);
    const complete = await withReferenceIds(client, withNetworkIds(spec, this.#networkIds));
    const body = await this.#withImage(complete, before?.Spec, headers);
    if (before === undefined) {
      this.#context.print(`Creating service ${spec.Name}\n`);
      const answer = await client.post<Answer>('/services/create', { body, headers });
      showWarnings(this.#context, answer);
      return answer.ID;
    }
    const { ForceUpdate } = before.Spec.TaskTemplate;
    if (ForceUpdate) body.TaskTemplate.ForceUpdate = ForceUpdate;
    keepLiveReplicas(before, body);
    if (isSameService(body, before.Spec)) return undefined;
    this.#context.print(`Updating service ${spec.Name} (id: ${before.ID})\n`);
    const query = { version: String(before.Version.Index), registryAuthFrom: 'spec' };
    const options = { query, body: withAllAddresses(before.Spec, body), headers };
    showWarnings(
      this.#context,
      await client.post<Answer>(path`/services/${before.ID}/update`, options),
    );
    return before.ID;
  }

  async #headersFor(spec: ServiceSpecJson): Promise<Record<string, string>> {
    if (this.#flags.withRegistryAuth !== true) return {};
    return registryHeaders(this.#context, spec.TaskTemplate.ContainerSpec.Image);
  }

  async #withImage(
    spec: ServiceSpecJson,
    before: ServiceSpecJson | undefined,
    headers: Record<string, string>,
  ): Promise<ServiceSpecJson> {
    const isKnown = before?.Labels?.[imageLabel] === spec.Labels?.[imageLabel];
    const { resolveImage } = this.#flags;
    const mayAsk = resolveImage === 'always' || (resolveImage === 'changed' && !isKnown);
    const pinned = mayAsk ? await pinImage(this.#context, spec, headers) : spec;
    const isPinned = pinned.TaskTemplate.ContainerSpec.Image.includes('@');
    return before !== undefined && isKnown && !isPinned ? withImageOf(pinned, before) : pinned;
  }
}
