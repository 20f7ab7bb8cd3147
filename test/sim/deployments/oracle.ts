/**
 * Derives from two scenes what a plan had to say, and what else it was allowed to say. It uses no
 * code of the plan. Data is a volume or folder on one node.
 */
import type { Finding } from '#services/workflows/deploy/plan/types';
import { nodes } from './files.ts';
import { type Replica, replicasOf, type Scene, type Sites, sourcesOf, usersOf } from './scene.ts';

/** The kind of a finding, and the names that it must contain. */
export type Fact = readonly [Finding['Kind'], ...string[]];

export function tells({ Kind, Text }: Finding, [kind, ...names]: Fact): boolean {
  return Kind === kind && names.every((name) => Text.includes(name));
}

function nodeCount(replicas: readonly Replica[]): number {
  return new Set(replicas.map(({ node }) => node)).size;
}

function mayMeet(...replicas: readonly Replica[]): boolean {
  return nodes.some((node) =>
    replicas.every(({ constraint }) => constraint.includes('==') === constraint.endsWith(node)),
  );
}

/** The replicas of the same service in the other scene, where it may have another name. */
function counterparts({ service, program }: Replica, own: Scene, other: Scene): Replica[] {
  const same = replicasOf(other, service);
  if (same.length > 0) return same;
  return other.replicas.filter(
    (one) => one.program === program && replicasOf(own, one.service).length === 0,
  );
}

export function leftData(before: Scene, after: Scene): Fact[] {
  return before.replicas.flatMap((old) => {
    const next = counterparts(old, before, after);
    const inSlot = next.filter(({ slot }) => slot === old.slot);
    // A replica that leaves the others of its service is a split, which has its own finding.
    const isSplit = nodeCount(next) > nodeCount(replicasOf(before, old.service));
    const isKept = (path: string, source: string): boolean => {
      const heirs = (inSlot.length > 0 && !isSplit ? inSlot : next).filter(
        ({ mounts }) => mounts[path] === source,
      );
      return (next.length > 0 ? heirs : usersOf(after, source)).some(
        ({ node }) => node === old.node,
      );
    };
    return Object.entries(old.mounts)
      .filter(([path, source]) => !isKept(path, source))
      .map(([, source]): Fact => ['data-left', source]);
  });
}

/** The volumes and folders whose users are on more nodes than before, and not by constraints. */
export function splitData(before: Scene, after: Scene): Fact[] {
  // A replica that leaves its data also leaves those that share it. One finding is enough.
  const left = leftData(before, after).map(([, source]) => source);
  return [...new Set(after.replicas.flatMap(sourcesOf))]
    .filter((source) => !left.includes(source))
    .filter(
      (source) =>
        nodeCount(usersOf(after, source)) > Math.max(1, nodeCount(usersOf(before, source))),
    )
    .filter((source) =>
      usersOf(after, source).some((a, _at, all) =>
        all.some((b) => a.node !== b.node && mayMeet(a, b)),
      ),
    )
    .map((source) => ['data-split', source]);
}

export function lostSites(before: Sites, after: Sites): Fact[] {
  return [...before].flatMap(([host, labels]): Fact[] => {
    const kept = after.get(host);
    if (kept === undefined) return [['route-lost', host]];
    return labels
      .filter((label) => !kept.includes(label))
      .map((label) => ['protection-lost', host, label]);
  });
}

/** All that decides where the users of a volume or folder run. */
function placementOf(scene: Scene, source: string): string {
  return usersOf(scene, source)
    .map((one) => [one.service, one.constraint, one.isTogether, sourcesOf(one)].join())
    .sort()
    .join();
}

/**
 * What another choice of the scheduler could have cost, if the edit has given it a choice. `past`
 * has all earlier scenes, whose data is still on the nodes.
 */
export function risks(before: Scene, after: Scene, past: readonly Scene[]): Fact[] {
  return after.replicas.flatMap((replica) =>
    sourcesOf(replica).flatMap((source): Fact[] => {
      if (placementOf(before, source) === placementOf(after, source)) return [];
      const { service, constraint, isTogether } = replica;
      const users = usersOf(after, source);
      const roams = !constraint.includes('==');
      const mayPart = users.some(
        (one) => one !== replica && !(isTogether && one.service === service),
      );
      const facts: Fact[] = [];
      if ((roams && mayPart) || nodeCount(users) > 1) facts.push(['data-split', source, service]);
      const isRenamed = replicasOf(before, service).length === 0;
      const holders = (isRenamed ? past : [before]).flatMap((scene) => usersOf(scene, source));
      const had = counterparts(replica, after, before).flatMap(sourcesOf);
      const isDrawn = sourcesOf(replica).some(
        (one) =>
          !had.includes(one) &&
          [...past, after].some((scene) =>
            usersOf(scene, one).some((user) => !replicasOf(after, service).includes(user)),
          ),
      );
      if (roams && isDrawn && had.includes(source)) facts.push(['data-left', source, service]);
      // Another program that takes the files over may have no use for them.
      const isOrphaned = usersOf(before, source).some(
        (one) => counterparts(one, before, after).length === 0,
      );
      if (nodeCount(holders) > 1 || (isOrphaned && !had.includes(source)))
        facts.push(['data-left', source]);
      if (users.some((one) => one.service !== service))
        facts.push(['data-shared', source, service]);
      return facts;
    }),
  );
}

/** The files that one program has open under two names, although neither can share them. */
export function doubleWriters(before: Scene, now: Scene): Fact[] {
  const isExclusive = ({ service }: Replica): boolean =>
    [before, now].flatMap((scene) => replicasOf(scene, service)).every((one) => !one.isTogether);
  const had = ({ service }: Replica, source: string): boolean =>
    usersOf(before, source).some((one) => one.service === service);
  return now.replicas.filter(isExclusive).flatMap((replica) =>
    sourcesOf(replica)
      .filter((source) => !had(replica, source))
      .flatMap((source) =>
        usersOf(now, source)
          .filter(({ node, program }) => node === replica.node && program === replica.program)
          .filter((other) => other.service !== replica.service && isExclusive(other))
          .map((): Fact => ['data-shared', source]),
      ),
  );
}
