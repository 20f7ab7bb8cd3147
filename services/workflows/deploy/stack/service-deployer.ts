/** Creates or updates one service of a stack. */

import { builtLabel } from '#model/images/built';
import { containerNameLabel, linksLabel } from '#model/network/compose-names';
import { timesIn } from '#model/schedule/times';
import type { VersionName } from '#model/updates/deployment';
import { normalImageName } from '#model/updates/lists';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { fullName } from '#services/shared/compose/specs/scope';
import { isDataVersion, serviceChanges } from '#services/shared/service-spec/changes';
import { choosesPause, isSameService } from '#services/shared/service-spec/compare';
import { withMasksFilled } from '#services/shared/service-spec/masked';
import { withPinnedImage } from '#services/shared/service-spec/pinned-image';
import { chooseRoutePorts } from '#services/shared/service-spec/route-ports';
import { imageLabel } from '#services/shared/service-spec/stack-labels';
import type { DeployContext } from '../context.ts';
import type { GateFlags } from '../gate.ts';
import type { Past } from '../history/past.ts';
import { digestOf, rejectionOf } from '../plan/rolled-back.ts';
import { refuseFileWithoutFallback } from '../routes/fallback-file.ts';
import { type KnownImages, needsNoImageYet, pinImage } from '../service/pin-image.ts';
import { withReferenceIds } from '../service/reference-ids.ts';
import { renewLogin } from '../service/renew-login.ts';
import { keepLiveReplicas } from '../service/replicas.ts';
import { createService, showWarnings, updateService } from '../service/send.ts';
import type { WaitFlags } from '../wait/wait.ts';
import { announce } from './announce.ts';
import { DryRunClient } from './dry-run.ts';
import { withNetworkIds } from './networks.ts';
import type { OwnImages } from './own-images.ts';
import { settledServices } from './parts.ts';
import { inFileTerms } from './refusals.ts';
import type { StackSource } from './source.ts';

export interface DeployFlags extends WaitFlags, GateFlags, VersionName {
  readonly build?: boolean;
  /** Overrides the key of the files, and the stack's earlier choice. */
  readonly carryPaths?: boolean;
  /**
   * A push. It carries paths, has more findings, builds only changed sources, gives unfinished pushes a
   * result, and never rolls back to one of them.
   */
  readonly isFromGit?: boolean;
  readonly rebuildParts?: boolean;
  readonly prune?: boolean;
  /** The names of secrets that `prune` leaves, although the files lack them. */
  readonly keptSecrets?: readonly string[];
  readonly resolveImage: string;
  /** Overrides the key of the files. */
  readonly rollbackOnFailure?: boolean;
  readonly withRegistryAuth?: boolean;
}

export interface Deployed {
  readonly id: string;
  /** As the files have it. */
  readonly spec: ServiceSpecJson;
  /** The update as the daemon got it, with digests and ids. */
  readonly sent?: ServiceSpecJson;
  /** The same for a new service. */
  readonly created?: ServiceSpecJson;
  /** Those of the request, which may hold a login. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The stored service, if it has that spec already. */
  readonly unchanged?: ServiceJson;
}

/** Keeps the digest and the platforms that an earlier deployment found for the same tag. */
function withImageOf(spec: ServiceSpecJson, before: ServiceSpecJson): ServiceSpecJson {
  const copy = structuredClone(spec);
  copy.TaskTemplate.ContainerSpec.Image = before.TaskTemplate.ContainerSpec.Image;
  const Platforms = before.TaskTemplate.Placement?.Platforms;
  if (Platforms) copy.TaskTemplate.Placement = { ...copy.TaskTemplate.Placement, Platforms };
  return copy;
}

/** The label changes only with the image, so it alone updates no service and runs no job. */
function withBuiltLabel(
  spec: ServiceSpecJson,
  before: ServiceSpecJson | undefined,
  { ownImages }: DeployerOptions,
): ServiceSpecJson {
  const digest = digestOf(spec.TaskTemplate.ContainerSpec.Image);
  const isOwn = [...ownImages.values()].some((image) => image?.Descriptor.digest === digest);
  const isSame = digest === digestOf(before?.TaskTemplate.ContainerSpec.Image);
  const built = isSame ? before?.Labels?.[builtLabel] : isOwn && digest;
  return built ? { ...spec, Labels: { ...spec.Labels, [builtLabel]: built } } : spec;
}

/** Each update of a job without a schedule runs it again, which a mere name must not cause. */
function withoutJobNames(spec: ServiceSpecJson): ServiceSpecJson {
  const { [containerNameLabel]: _name, [linksLabel]: _links, ...Labels } = spec.Labels ?? {};
  const isJob = (spec.Mode?.ReplicatedJob ?? spec.Mode?.GlobalJob) !== undefined;
  return isJob && timesIn(Labels) === undefined ? { ...spec, Labels } : spec;
}

/** The names of the services that fail before the deployment. */
export interface Health {
  /** They fail for a reason of their own. A deployment that leaves them alone does not answer for them. */
  readonly sick: readonly string[];
  /** Jobs and migrations whose run has failed, and which run again. */
  readonly reruns: readonly string[];
}

export interface DeployerOptions {
  readonly stack: string;
  readonly past: Past;
  readonly health: Health;
  readonly source: StackSource;
  readonly flags: DeployFlags;
  readonly images: KnownImages;
  readonly ownImages: OwnImages;
}

/** The names of the services whose tag is looked up each time. */
export function pullingServices(stack: string, { loaded }: StackSource): string[] {
  return Object.entries(loaded.project.services)
    .filter(([, { pull_policy }]) => pull_policy === 'always')
    .map(([key]) => fullName(stack, 'services', key));
}

async function withImage(
  context: DeployContext,
  { stack, source, flags, images, ownImages }: DeployerOptions,
  spec: ServiceSpecJson,
  service: ServiceJson | undefined,
  headers: Record<string, string>,
): Promise<ServiceSpecJson> {
  if (service !== undefined && flags.rebuildParts !== true) {
    const isSettled = settledServices(stack, source.loaded.project, [service]).length > 0;
    if (isSettled) return withImageOf(spec, service.Spec);
  }
  const before = service?.Spec;
  const isKnown = before?.Labels?.[imageLabel] === spec.Labels?.[imageLabel];
  const name = normalImageName(spec.TaskTemplate.ContainerSpec.Image);
  const own = ownImages.get(name);
  if (own !== undefined) return withPinnedImage(spec, own);
  const resolveImage = ownImages.has(name) ? 'never' : flags.resolveImage;
  const pulls = pullingServices(stack, source).includes(spec.Name);
  const mayAsk = resolveImage === 'always' || (resolveImage === 'changed' && (pulls || !isKnown));
  const keptDigest = isKnown ? before?.TaskTemplate.ContainerSpec.Image.split('@')[1] : undefined;
  // A service that was created before its image may still wait for it.
  const isFirstImage = before === undefined || (isKnown && keptDigest === undefined);
  const pin = {
    ...{ headers, keptDigest, known: images, serviceId: service?.ID },
    mayBeMissing: isFirstImage && needsNoImageYet(spec, flags.detach),
    skipFlag: '--resolve-image=never',
    push: flags.isFromGit === true ? { pulls } : undefined,
  };
  const pinned = mayAsk ? await pinImage(context, spec, pin) : spec;
  const isPinned = pinned.TaskTemplate.ContainerSpec.Image.includes('@');
  return before !== undefined && isKnown && !isPinned ? withImageOf(pinned, before) : pinned;
}

/** Without `--build`, a service gets its newest build, unless that was rolled back. */
function withoutRejectedBuild(
  context: DeployContext,
  { stack, past, source, flags }: DeployerOptions,
  spec: ServiceSpecJson,
): ServiceSpecJson {
  const isBuilt = Object.entries(source.loaded.project.services).some(
    ([key, { build }]) => build !== undefined && fullName(stack, 'services', key) === spec.Name,
  );
  const history = past.services.find(({ name }) => name === spec.Name);
  if (!isBuilt || flags.build === true || history === undefined) return spec;
  const { Spec } = history.service;
  const isSameName = Spec.Labels?.[imageLabel] === spec.Labels?.[imageLabel];
  if (!isSameName || !rejectionOf(past, spec)) return spec;
  context.note(
    'keeps its image, because the newest build was rolled back: --build makes another\n',
  );
  return withImageOf(spec, Spec);
}

export async function deployService(
  context: DeployContext,
  deployment: DeployerOptions,
  networkIds: ReadonlyMap<string, string>,
  spec: ServiceSpecJson,
  before: ServiceJson | undefined,
): Promise<Deployed> {
  const { withRegistryAuth, dryRun } = deployment.flags;
  const client = context.client();
  const note = (text: string): void =>
    (context.onWarning ?? context.note)(`${spec.Name}: ${inFileTerms(text)}`);
  const named: DeployContext = { ...context, note };
  const { Image } = spec.TaskTemplate.ContainerSpec;
  const headers = withRegistryAuth === true ? await deployment.source.loginHeaders(Image) : {};
  const complete = await withReferenceIds(client, withNetworkIds(spec, networkIds));
  const pinned = await withImage(context, deployment, complete, before, headers);
  const chosen = withoutRejectedBuild(named, deployment, pinned);
  const body = withBuiltLabel(chosen, before?.Spec, deployment);
  if (before === undefined) {
    const answer = await createService(client, body, headers);
    announce(context, { Action: 'create', Kind: 'service', Name: spec.Name });
    showWarnings(named, answer);
    return { id: answer.ID, spec, created: body, headers };
  }
  refuseFileWithoutFallback(before.Spec, body);
  const { ForceUpdate } = before.Spec.TaskTemplate;
  if (ForceUpdate) body.TaskTemplate.ForceUpdate = ForceUpdate;
  if (deployment.health.reruns.includes(spec.Name))
    body.TaskTemplate.ForceUpdate = (ForceUpdate ?? 0) + 1;
  keepLiveReplicas(before, body);
  const ports = chooseRoutePorts(body, before.Spec);
  if (ports !== undefined) {
    body.Labels = ports.labels;
    showWarnings(named, { Warnings: ports.warnings });
  }
  const mayBeViewer = dryRun === true && !(client instanceof DryRunClient);
  const stored = mayBeViewer ? withMasksFilled(before.Spec, body) : before.Spec;
  const isSame = isSameService(withoutJobNames(body), withoutJobNames(stored));
  if (isSame && !choosesPause(stored, body)) {
    const isReal = dryRun !== true && !(client instanceof DryRunClient);
    if (isReal && Object.keys(headers).length > 0 && (await renewLogin(context, before, headers))) {
      context.print(`Renewing the registry login of service ${spec.Name}\n`);
    }
    return { id: before.ID, spec, unchanged: before };
  }
  const answer = await updateService(client, before, body, { registryAuthFrom: 'spec' }, headers);
  const networkNames = new Map([...networkIds].map(([name, id]) => [id, name]));
  const changes = dryRun === true ? serviceChanges(stored, body, networkNames) : [];
  // The id that new data has in a dry run is not the one that it will get.
  const Changes = changes.map((one) =>
    isDataVersion(one.Field) ? { Field: one.Field, Kind: one.Kind } : one,
  );
  const head = `Updating service ${spec.Name} (id: ${before.ID})`;
  announce(context, { Action: 'update', Kind: 'service', Name: spec.Name, Changes }, head);
  showWarnings(named, answer);
  return { id: before.ID, spec, sent: body, headers };
}
