/** Divides services and stand-alone containers into the groups that move together. Pure. */
import { addCount } from '#lib/collections';
import { compareNatural } from '#lib/text/natural';
import type { StoreSnapshot } from '#proto/gen/swarm';
import type { Inventory } from '#services/daemon/takeover/steps';
import { type Member, membersOf } from './members.ts';
import type { Group } from './types.ts';

const nameLengthMax = 63;

/** The sets of members that links connect. */
function connected(members: readonly Member[]): Member[][] {
  const linked = members.flatMap((member) => member.links.map((link) => ({ link, member })));
  const unvisited = Map.groupBy(linked, ({ link }) => link);
  const placed = new Set<Member>();
  const sets: Member[][] = [];
  for (const first of members) {
    if (placed.has(first)) continue;
    const set = new Set([first]);
    // The loop also visits the members that it adds.
    for (const member of set) {
      placed.add(member);
      for (const link of member.links) {
        for (const other of unvisited.get(link) ?? []) set.add(other.member);
        unvisited.delete(link);
      }
    }
    sets.push([...set].sort(compareMembers));
  }
  return sets;
}

function keysOf({ services, containers }: Group): string[] {
  return [
    ...services.map(({ id }) => id),
    ...containers.map(({ nodeId, id }) => `${nodeId} ${id}`),
  ];
}

/** Services first. The ids decide between containers of the same name on different nodes. */
function compareMembers(a: Member, b: Member): number {
  return (
    b.services.length - a.services.length ||
    compareNatural(a.name, b.name) ||
    compareNatural(keysOf(a).join(), keysOf(b).join())
  );
}

/** The stack or project with the most members; empty if there is none. */
function ownerOf(members: readonly Member[]): string {
  const counts = new Map<string, number>();
  for (const { owner } of members) if (owner !== '') addCount(counts, owner, 1);
  const [most] = [...counts].sort((a, b) => b[1] - a[1] || compareNatural(a[0], b[0]));
  return most?.[0] ?? '';
}

/** A stack's name is any text, and the operator must be able to type that of a group. */
function typable(text: string): string {
  return text
    .replace(/[^\w.-]+/g, '-')
    .replace(/^[_.-]+/, '')
    .slice(0, nameLengthMax);
}

/** Returns a function that gives out each name once. */
function namer(fixed: readonly Group[]): (wanted: string) => string {
  const taken = new Set(fixed.map(({ name }) => name.toLowerCase()));
  const counts = new Map<string, number>();
  return (wanted) => {
    const base = typable(wanted) || 'group';
    let [name, count] = [base, counts.get(base) ?? 1];
    while (taken.has(name.toLowerCase())) name = `${base}-${++count}`;
    counts.set(base, count);
    taken.add(name.toLowerCase());
    return name;
  };
}

function distinct<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  const byKey = new Map(items.map((item) => [keyOf(item), item]));
  return [...byKey].sort(([a], [b]) => compareNatural(a, b)).map(([, item]) => item);
}

function joined(name: string, members: readonly Member[]): Group {
  const all = <Part extends Exclude<keyof Group, 'name'>>(part: Part): Group[Part][number][] =>
    members.flatMap<Group[Part][number]>((member) => member[part]);
  return {
    name,
    services: all('services'),
    containers: all('containers'),
    networks: distinct(all('networks'), String),
    volumes: distinct(all('volumes'), (volume) => `${volume.name} ${volume.nodeId}`),
    ports: distinct(all('ports'), ({ port, protocol, mode }) => `${port}/${protocol} ${mode}`),
    images: distinct(all('images'), String),
  };
}

/**
 * Small groups without data come first, so that the operator learns on those. Services that watch
 * the Engine come last, because they see only the system that they run in.
 */
function riskOf(members: readonly Member[]): number {
  if (members.some(({ watchesEngine }) => watchesEngine)) return 2;
  return members.some(({ volumes }) => volumes.length > 0) ? 1 : 0;
}

/**
 * Returns all groups in the order to move them. `fixed` are those whose move has begun: they come
 * first and unchanged. A group has the name of its stack or project if no other group has a part
 * of that, and else the name of its first member.
 */
export function groupsOf(
  docker: StoreSnapshot,
  inventories: readonly Inventory[],
  fixed: readonly Group[],
): Group[] {
  const settled = new Set(fixed.flatMap(keysOf));
  const members = membersOf(docker, inventories).sort(compareMembers);
  const isFree = (member: Member): boolean => !keysOf(member).some((key) => settled.has(key));
  const sets = connected(members.filter(isFree));
  // Names must not change when another group moves, so fixed members count here.
  const sizes = new Map<string, number>();
  for (const { owner } of members) addCount(sizes, owner, 1);
  const nameFor = namer(fixed);
  const groups = sets.map((set) => {
    const owner = ownerOf(set);
    const isWhole = set.filter((one) => one.owner === owner).length === sizes.get(owner);
    const isLocal = set.every(({ services }) => services.length === 0);
    const wanted = owner !== '' && (isWhole || isLocal) ? owner : (set[0]?.name ?? '');
    return { group: joined(nameFor(wanted), set), risk: riskOf(set), size: set.length };
  });
  groups.sort(
    (a, b) => a.risk - b.risk || a.size - b.size || compareNatural(a.group.name, b.group.name),
  );
  return [...fixed, ...groups.map(({ group }) => group)];
}
