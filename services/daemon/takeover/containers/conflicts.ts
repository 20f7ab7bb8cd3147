/** Finds what makes a move of containers unsafe in either direction, before anything stops. Pure. */
import { isDeepStrictEqual } from 'node:util';
import { type BothLists, copiesOf } from './copies.ts';
import { type ContainerSummary, composeLabels, isUp, type Network, nameOf } from './docker-json.ts';
import { localNetworksOf, subnetsOf } from './networks.ts';
import type { Source } from './translate.ts';

/** What both daemons have. `source` has those of the containers `ids` that Docker still has. */
export interface Situation extends BothLists {
  readonly ids: readonly string[];
  readonly source: Source;
  readonly shoalNetworks: readonly Network[];
}

export function namesakeOf({ Name }: Network, { shoalNetworks }: Situation): Network | undefined {
  return shoalNetworks.find((each) => each.Name === Name);
}

/** Only a takeover can give a network of Shoal the subnet of one of Docker. */
export function isTakenOver(original: Network, network: Network): boolean {
  const ipv4 = (each: Network): string[] => subnetsOf(each).filter((text) => !text.includes(':'));
  return network.Scope === 'local' && isDeepStrictEqual(ipv4(original), ipv4(network));
}

/** The networks in Shoal that the takeover has made for the containers, or Compose in their place. */
export function networkCopiesOf(situation: Situation): Network[] {
  const { containers, networks } = situation.source;
  return localNetworksOf(containers, networks).flatMap((original) => {
    const network = namesakeOf(original, situation);
    const project = original.Labels?.[composeLabels.project];
    if (network?.Scope !== 'local') return [];
    const isRecreated =
      project !== undefined && network.Labels?.[composeLabels.project] === project;
    return isRecreated || isTakenOver(original, network) ? network : [];
  });
}

/** The host routes a subnet to only one of the two networks, so all containers on it move together. */
function strangerConflicts(
  networks: readonly Network[],
  others: readonly ContainerSummary[],
  system: string,
): string[] {
  return others.filter(isUp).flatMap((other) =>
    networks
      .filter(({ Name }) => Object.hasOwn(other.NetworkSettings?.Networks ?? {}, Name))
      .map(({ Name }) => {
        const problem = `container ${nameOf(other)} runs on network ${Name} in ${system}`;
        return `${problem}, but is not a part of this group: stop it or disconnect it`;
      }),
  );
}

/** Containers in Shoal that have the name of one of Docker's, but do not stand for it. */
function namesakesOf(situation: Situation): ContainerSummary[] {
  const copies = new Set(copiesOf(situation, situation.ids).map(({ Id }) => Id));
  const names = new Set(situation.source.containers.map(nameOf));
  return situation.shoal.filter((each) => !copies.has(each.Id) && names.has(nameOf(each)));
}

/** Says why the containers cannot enter Shoal. */
export function entryConflicts(situation: Situation): string[] {
  const { ids, source, docker } = situation;
  const networks = localNetworksOf(source.containers, source.networks);
  // An undo would take these for containers that Compose has recreated, and remove them.
  const lookalikes = copiesOf(situation, ids).filter(({ Id, originalId }) => Id !== originalId);
  const taken = networks.filter((original) => {
    const network = namesakeOf(original, situation);
    return network !== undefined && !isTakenOver(original, network);
  });
  return [
    ...[...namesakesOf(situation).map(nameOf), ...lookalikes.map(({ name }) => name)].map(
      (name) => `Shoal has a container ${name} already: remove it`,
    ),
    ...taken.map(({ Name }) => `Shoal has a network ${Name} already: remove it`),
    ...strangerConflicts(
      networks,
      docker.filter(({ Id }) => !ids.includes(Id)),
      'Docker',
    ),
  ];
}

/** Says which containers in Shoal were created by hand in the place of a moved one, and run. */
export function namesakeConflicts(situation: Situation): string[] {
  return namesakesOf(situation)
    .filter(isUp)
    .map((each) => `container ${nameOf(each)} was created again in Shoal: stop it there`);
}

/** Says why the containers cannot go back to Docker. */
export function returnConflicts(situation: Situation): string[] {
  const { ids, docker, shoal } = situation;
  const copies = copiesOf(situation, ids);
  const orphans = copies.filter(({ originalId }) => !docker.some(({ Id }) => Id === originalId));
  const others = shoal.filter(({ Id }) => !copies.some((copy) => copy.Id === Id));
  return [
    ...orphans.map(
      ({ name }) =>
        `container ${name} was removed in Docker, and would be lost: ` +
        'leave the group in Shoal, or remove the container there too',
    ),
    ...namesakeConflicts(situation),
    ...strangerConflicts(networkCopiesOf(situation), others, 'Shoal'),
  ];
}
