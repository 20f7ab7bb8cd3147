/**
 * Matches the GPUs that a task asks for with those of a node. A count reserves nothing: the task gets
 * the least used cards, and shares them. Only generic resources keep other tasks that reserve away.
 */
import { isActive } from '#model/node/occupancy';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { type GpuRequest, gpuPrefix, isGpuName, vendorsOf } from '#model/settings/types/gpus';
import { entriesOf } from '#model/settings/values';
import type { GenericResource, GpuCard, NodeGpus, Task } from '#proto/gen/swarm';
import { type NodeInfo, reservationsOf } from './node-info.ts';

/** The usual kinds of generic resources that stand for whole cards, unlike `gpu_memory`. */
const cardKind = /^(?:(nvidia|amd)[-_.]?)?gpus?$/i;

export function gpuRequestsOf({ spec }: Task): readonly GpuRequest[] {
  return readStored(spec?.container?.labels, settings.gpus);
}

/** The GPUs that the task lists among its devices. */
export function gpuDevicesOf({ spec }: Task): string[] {
  return entriesOf(spec?.container?.labels[settings.devices.name]).filter(isGpuName);
}

function namesOf({ name, aliases }: GpuCard): string[] {
  return [name, ...aliases];
}

export function allNamesOf({ cards, otherNames }: NodeGpus): string[] {
  return [...cards.flatMap(namesOf), ...otherNames];
}

interface Supply {
  readonly prefix: string;
  readonly cards: readonly GpuCard[];
}

/** What would serve the request on the node, as `planGpus` there decides it. */
export function supplyFor(
  request: Pick<GpuRequest, 'driver'>,
  gpus: NodeGpus,
): Supply | 'hook' | undefined {
  for (const vendor of vendorsOf(request)) {
    const prefix = gpuPrefix(vendor);
    const cards = gpus.cards.filter(({ name }) => name.startsWith(prefix));
    if (cards.length > 0) return { prefix, cards };
    if (vendor === 'nvidia' && gpus.hasHook) return 'hook';
  }
  return undefined;
}

/** A task that got no cards from the scheduler has the first ones. */
function cardsInUse(task: Task, gpus: NodeGpus): GpuCard[] {
  const requested = gpuRequestsOf(task).flatMap((request) => {
    const supply = supplyFor(request, gpus);
    if (typeof supply !== 'object') return [];
    const { count, ids } = request;
    if (count === 0) return ids.map((id) => supply.prefix + id);
    const taken = count < 0 ? Number.POSITIVE_INFINITY : task.assignedGpus.length > 0 ? 0 : count;
    return supply.cards.slice(0, taken).map(({ name }) => name);
  });
  const names = new Set([...task.assignedGpus, ...gpuDevicesOf(task), ...requested]);
  return gpus.cards.filter(
    (card) =>
      namesOf(card).some((name) => names.has(name)) || names.has(card.name.replace(/=.*/, '=all')),
  );
}

function kindOf({ namedResourceSpec, discreteResourceSpec }: GenericResource): string {
  return (namedResourceSpec ?? discreteResourceSpec)?.kind ?? '';
}

/** Orders cards: unreserved ones first, then those with fewer tasks of the service, and of all. */
function leastUsedFirst(task: Task, info: NodeInfo, gpus: NodeGpus) {
  const uses = [...info.tasks()].flatMap((other) => {
    const reserves = reservationsOf(other)?.generic.some((one) => cardKind.test(kindOf(one)));
    const isMate = other.serviceId === task.serviceId;
    // A task that stops, or that this one replaces, is about to leave its cards.
    const stays = isActive(other) && !(isMate && other.slot === task.slot);
    return cardsInUse(other, gpus).map((card) => ({ card, reserves, isMate, stays }));
  });
  const byCard = Map.groupBy(uses, ({ card }) => card);
  const by = (counts: (use: (typeof uses)[number]) => boolean | undefined) => {
    const countOf = (card: GpuCard): number => byCard.get(card)?.filter(counts).length ?? 0;
    return (a: GpuCard, b: GpuCard): number => countOf(a) - countOf(b);
  };
  const orders = [
    by(({ reserves }) => reserves),
    by(({ stays, isMate }) => stays && isMate),
    by(({ stays }) => stays),
  ];
  return (a: GpuCard, b: GpuCard): number => orders.reduce((sum, order) => sum || order(a, b), 0);
}

/** A node names a card by its index or its UUID, and guides often show only the UUID's start. */
function cardNamed(value: string, { prefix, cards }: Supply): GpuCard | undefined {
  const name = prefix + value;
  const exact = cards.find((card) => namesOf(card).includes(name));
  return exact ?? cards.find((card) => /\D/.test(value) && card.name.startsWith(name));
}

/** The CDI names to record in a task that has passed the filters, and gets these resources. */
export function assignGpus(
  info: NodeInfo,
  task: Task,
  generic: readonly GenericResource[],
): string[] {
  const gpus = info.node.description?.gpus;
  const counted = gpuRequestsOf(task).filter(({ count }) => count > 0);
  const reserved = generic.filter((one) => cardKind.test(kindOf(one)));
  if (gpus === undefined || counted.length + reserved.length === 0) return [];
  const order = leastUsedFirst(task, info, gpus);
  const chosen = new Set<GpuCard>();
  const take = ({ cards }: Supply, count: number): void => {
    const free = cards.filter((card) => !chosen.has(card)).sort(order);
    for (const card of free.slice(0, Math.max(0, count))) chosen.add(card);
  };
  for (const resource of reserved) {
    const driver = cardKind.exec(kindOf(resource))?.[1]?.toLowerCase() ?? counted[0]?.driver ?? '';
    const supply = supplyFor({ driver }, gpus);
    if (typeof supply !== 'object') continue;
    const named = resource.namedResourceSpec && cardNamed(resource.namedResourceSpec.value, supply);
    if (named) chosen.add(named);
    else take(supply, resource.discreteResourceSpec?.value ?? 1);
  }
  for (const request of counted) {
    const supply = supplyFor(request, gpus);
    // The node uses the names in place of all counts, so they must cover each of them.
    if (typeof supply !== 'object') return [];
    take(supply, request.count - supply.cards.filter((card) => chosen.has(card)).length);
  }
  return [...chosen].map(({ name }) => name);
}
