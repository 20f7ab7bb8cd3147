/**
 * Decides how each replica keeps the image and the anonymous volumes that it had in Docker: in
 * Shoal, and when it returns. Pure.
 */

import { parseExact, stringifyExact } from '#lib/text/exact-json';
import { shortId } from '#lib/text/human';
import { isSameTarget } from '#machine/containers/mounts';
import { fullName, repositoryOf } from '#machine/images/match';
import { keepsData } from '#model/volumes/folders';
import { keeperOf, keptVolumeName } from '#model/volumes/kept';
import type { Finding } from '#services/daemon/takeover/finding';
import { blocks } from '#services/daemon/takeover/findings';
import type {
  Comparison,
  DockerTasks,
  Inventory,
  ShoalTask,
} from '#services/daemon/takeover/steps';
import type { MountJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { isJob } from '#services/workflows/deploy/wait/convergence';
import type { GroupRecord, PlacedReplica } from '../record.ts';
import { homesOf, renumbered, savedSpec } from './homes.ts';
import { replicasOf } from './parking.ts';
import { isWanted, runs } from './tasks.ts';
import { hostnameIn, type Member, type View } from './view.ts';

/** By node id, for the nodes that have answered. */
export type Engines = ReadonlyMap<string, Pick<Inventory, keyof DockerTasks>>;

const anySlot = '{{.Task.Slot}}';

function isPinned(image: string): boolean {
  return image.includes('@') || image.startsWith('sha256:');
}

function mountsOf(spec: ServiceSpecJson): readonly MountJson[] {
  return spec.TaskTemplate.ContainerSpec.Mounts ?? [];
}

function isAnonymousAt(spec: ServiceSpecJson, target: string): boolean {
  const mount = mountsOf(spec).find(({ Target = '' }) => isSameTarget(Target, target));
  return mount === undefined || (mount.Type === 'volume' && !mount.Source);
}

/** The name of the volume that takes the place of an anonymous one. `slot` may be a template. */
function keptName(spec: ServiceSpecJson, target: string, slot: string): string {
  return keptVolumeName(spec.Name, target, replicasOf(spec) === undefined ? undefined : slot);
}

/** The replicas of a service whose containers run in Docker. */
export function replicasIn(member: Member, engines: Engines): PlacedReplica[] {
  const { Spec: spec } = member.service;
  if (isJob(member.service)) return [];
  // A volume is named by the number that its replica gets in an undo.
  const slots = Object.keys(homesOf(member)).map((slot) => [slot, slot]);
  const numbers = Object.entries(renumbered(Object.fromEntries(slots), spec));
  return member.tasks.filter(isWanted).flatMap(({ ID, Slot: slot = 0, NodeID: nodeId = '' }) => {
    const task = engines.get(nodeId)?.tasks.find(({ id }) => id === ID);
    if (task === undefined) return [];
    const number = numbers.find(([, former]) => former === `${slot}`)?.[0] ?? `${slot}`;
    const volumes = task.volumes
      .filter(({ canKeep, target }) => canKeep && isAnonymousAt(spec, target))
      .map(({ name, target }) => ({ source: name, name: keptName(spec, target, number), target }));
    const { Image: image = '' } = spec.TaskTemplate.ContainerSpec;
    return { serviceId: member.id, slot, nodeId, image, imageId: task.imageId, volumes };
  });
}

/** Whether the replicas write data that outlasts a container. */
export function hasFiles(spec: ServiceSpecJson, replicas: readonly PlacedReplica[]): boolean {
  const writes = ({ Type = 'bind', Source = '', Target, ReadOnly }: MountJson): boolean =>
    !ReadOnly &&
    (Type === 'volume'
      ? Source !== ''
      : Type === 'bind' && keepsData({ source: Source, target: Target }));
  return mountsOf(spec).some(writes) || replicas.some(({ volumes }) => volumes.length > 0);
}

/** Whether Docker could start a newer image on the files of the replicas. */
export function hasTagAtRisk(spec: ServiceSpecJson, replicas: readonly PlacedReplica[]): boolean {
  return !isPinned(spec.TaskTemplate.ContainerSpec.Image ?? '') && hasFiles(spec, replicas);
}

/**
 * The name by which Docker starts the replicas from the images that they ran; undefined if there is
 * none. Docker pulls a tag for each task, so the tag does only for an image that no registry has.
 */
function returnImage(
  spec: ServiceSpecJson,
  all: readonly PlacedReplica[],
  engines: Engines,
): string | undefined {
  const { Image: image = '' } = spec.TaskTemplate.ContainerSpec;
  const replicas = all.filter((replica) => replica.image === image);
  if (!hasTagAtRisk(spec, replicas)) return image;
  const names = replicas.map(({ nodeId, imageId }) => {
    const found = engines.get(nodeId)?.images.find(({ id }) => id === imageId);
    return (found?.references ?? []).filter((one) => repositoryOf(one) === repositoryOf(image));
  });
  const digests = names.map((own) => own.flatMap((name) => name.split('@').slice(1)));
  const hasTag = (own: readonly string[]): boolean =>
    own.some((name) => fullName(name) === fullName(image));
  if (names.every(hasTag) && digests.flat().length === 0) return image;
  const common = digests[0]?.find((digest) => digests.every((own) => own.includes(digest)));
  if (common !== undefined) return `${image}@${common}`;
  const [first, ...others] = new Set(replicas.map(({ imageId }) => imageId));
  return others.length === 0 ? first : undefined;
}

function imagesText(replicas: readonly PlacedReplica[], { nodes }: View): string {
  const each = replicas.map((one) => `${shortId(one.imageId)} on ${hostnameIn(nodes, one.nodeId)}`);
  return [...new Set(each)].join(', ');
}

/** The services whose images a move could not keep. */
export function imageObstacles(docker: View, engines: Engines): Finding[] {
  return docker.members.flatMap((member) => {
    const { name, service } = member;
    const subject = { kind: 'service', name } as const;
    const replicas = replicasIn(member, engines);
    if (returnImage(service.Spec, replicas, engines) !== undefined) return [];
    const problem = `It has data and runs different images (${imagesText(replicas, docker)}), which an undo could not start again`;
    const remedy = `Give all replicas one image with \`docker service update --force --image IMAGE ${name}\``;
    return blocks(subject, problem, remedy);
  });
}

export function replicasOfRecord({ replicas = [] }: GroupRecord, id: string): PlacedReplica[] {
  return replicas.filter(({ serviceId }) => serviceId === id);
}

/** The specs with which Docker starts the replicas on their images and their kept volumes. */
export function returnSpecs(record: GroupRecord, engines: Engines): GroupRecord['specs'] {
  const entries = Object.entries(record.specs).map(([id, json]) => {
    const spec = parseExact<ServiceSpecJson>(json);
    const { ContainerSpec: container } = spec.TaskTemplate;
    const replicas = replicasOfRecord(record, id);
    const image = returnImage(spec, replicas, engines) ?? container.Image ?? '';
    const kept = replicas.flatMap(({ volumes }) => volumes.map(({ target }) => target));
    const targets = [...new Set(kept)].filter((target) => isAnonymousAt(spec, target));
    if (image === container.Image && targets.length === 0) return [id, json];
    container.Image = image;
    for (const Target of targets) {
      const own = mountsOf(spec).find((mount) => isSameTarget(mount.Target ?? '', Target));
      const Source = keptName(spec, Target, anySlot);
      const others = mountsOf(spec).filter((mount) => mount !== own);
      container.Mounts = [...others, { ...own, Type: 'volume', Source, Target }];
    }
    return [id, stringifyExact(spec)];
  });
  return Object.fromEntries(entries);
}

/** What the operator must know about a service that has returned with this spec. */
export function returnNotes(record: GroupRecord, { id, name, service }: Member): string[] {
  const { Spec: spec } = service;
  const replicas = replicasOfRecord(record, id);
  const { Image: image = '' } = spec.TaskTemplate.ContainerSpec;
  const former = replicas[0]?.image ?? image;
  const isKept = image.startsWith(`${former}@`) || image === replicas[0]?.imageId;
  const targets = new Set(replicas.flatMap(({ volumes }) => volumes.map(({ target }) => target)));
  const ofVolumes = [...targets].flatMap((target) => {
    const source = keptName(spec, target, anySlot);
    if (!mountsOf(spec).some(({ Source }) => Source === source)) return [];
    const what = `service ${name} has the data of its anonymous volume at ${target} in volume ${source}`;
    return `${what}: mount that in your stack file, or a deployment starts it with an empty one`;
  });
  const pinned = `service ${name} is now pinned to the image that it ran: ${image}`;
  return [...(isKept && image !== former ? [pinned] : []), ...ofVolumes];
}

/** The replicas with their kept volumes that the service's spec does not mount. */
export function unmountedReplicas(record: GroupRecord, { id, service }: Member): PlacedReplica[] {
  return replicasOfRecord(record, id).flatMap((replica) => {
    const volumes = replica.volumes.filter(({ target }) => isAnonymousAt(service.Spec, target));
    return volumes.length === 0 ? [] : { ...replica, volumes };
  });
}

/** Says what a service in Shoal needs to keep its kept volumes for good. */
export function keptAdvice(record: GroupRecord, member: Member): string[] {
  const {
    name,
    service: { Spec: spec },
  } = member;
  const replicas = unmountedReplicas(record, member);
  const kept = replicas.flatMap(({ slot, volumes }) => volumes.map((one) => ({ slot, ...one })));
  if (kept.length === 0) {
    return mountsOf(spec)
      .filter(({ Source = '' }) => keeperOf(Source) === name)
      .map(
        ({ Source, Target }) =>
          `service ${name} has its data at ${Target} in volume ${Source}: a stack file must mount that`,
      );
  }
  const targets = [...new Set(kept.map(({ target }) => target))];
  const risk = `a later task of service ${name} may start without its data at ${targets.join(', ')}`;
  // After a scale-down, the volumes have the numbers that Docker gives in an undo.
  if (kept.some((one) => one.name !== keptName(spec, one.target, `${one.slot}`))) {
    return [`${risk}: it is in ${kept.map((one) => one.name).join(', ')}, which you must mount`];
  }
  // The tag may mean a newer image, which must not open the old files.
  const [imageId, other] = new Set(replicas.map((one) => one.imageId));
  const needsImage = !isPinned(spec.TaskTemplate.ContainerSpec.Image ?? '') && other === undefined;
  const flags = targets.map((target) => {
    const mount = `source=${keptName(spec, target, anySlot)},target=${target}`;
    return `--mount-add '${mount.replaceAll("'", `'\\''`)}'`;
  });
  const words = [...(needsImage ? [`--image ${imageId}`] : []), ...flags, name];
  return [`${risk}. To keep it, run: shoal service update ${words.join(' ')}`];
}

/** Names the services with data that Docker may start from other images than they ran. */
export function imageLosses(record: GroupRecord, docker: View, engines: Engines): string[] {
  return docker.members.flatMap(({ id, name }) => {
    const replicas = replicasOfRecord(record, id);
    const image = returnImage(savedSpec(record, id), replicas, engines);
    const lacking = replicas.filter(
      ({ nodeId, imageId }) =>
        imageId === image && engines.get(nodeId)?.images.every((one) => one.id !== imageId),
    );
    if (lacking.length > 0) {
      const what = `service ${name} may not start, because Docker no longer lists its image`;
      return `${what} (${imagesText(lacking, docker)}): load it with "shoal image save ${image} | docker load"`;
    }
    if (image !== undefined) return [];
    const ran = imagesText(replicas, docker);
    return `service ${name}: Docker may start another image on its data than it ran (${ran})`;
  });
}

export interface Inherited {
  readonly serviceId: string;
  readonly image: Comparison;
  /** Undefined if the service had no anonymous volume. */
  readonly volumes: Comparison | undefined;
}

/** Compares the running tasks of a service in Shoal, which their nodes have `seen`, with Docker's. */
export function compareInherited(
  record: GroupRecord,
  member: Member,
  seen: readonly ShoalTask[],
): Inherited | undefined {
  const replicas = replicasOfRecord(record, member.id);
  if (replicas.length === 0) return undefined;
  const [images, volumes]: [string[], string[]] = [[], []];
  for (const { ID, Slot = 0, NodeID } of member.tasks.filter(runs)) {
    const now = seen.find(({ id }) => id === ID);
    const was = replicas.find((one) => one.slot === Slot && (Slot > 0 || one.nodeId === NodeID));
    if (now === undefined || was === undefined) continue;
    const replica = Slot > 0 ? `replica ${Slot}` : `task ${ID}`;
    // A digest may stand for another image on a node with another processor.
    const isSame = isPinned(was.image) && was.nodeId !== NodeID;
    if (!isSame && !now.imageIds.includes(was.imageId)) {
      const id = shortId(now.imageIds[0] ?? '');
      images.push(`${replica} runs ${id}, and ran ${shortId(was.imageId)} in Docker`);
    }
    for (const { name, target } of was.volumes.filter((one) => !now.volumes.includes(one.name))) {
      volumes.push(`${replica} runs without the data that it had at ${target}, now in ${name}`);
    }
  }
  const subject = `anonymous volumes of service ${member.name}`;
  return {
    serviceId: member.id,
    image: { subject: `image of service ${member.name}`, problem: images.join(', ') },
    volumes: replicas.some((one) => one.volumes.length > 0)
      ? { subject, problem: volumes.join(', ') }
      : undefined,
  };
}
