/** Describes a rebuild, and derives from the state what only a person can do after a restore. Pure. */
import { configuredVolumes, serviceName } from '#manager/data/backups/configured';
import { neededImages } from '#manager/data/backups/images/plan';
import { omissionsOf } from '#manager/data/backups/omissions';
import type { ReadTx } from '#manager/state/store/types';
import { users } from '#model/access/users';
import { digestIn, savedImages } from '#model/backups/saved-images';
import { certifiedHosts } from '#model/dashboard/site';
import { routedHosts } from '#model/edge/routes';
import { followedStacks } from '#model/git/followed';
import { hostnameOf } from '#model/node/basics';
import { settings } from '#model/settings/table';
import { asSet } from '#model/updates/lists';
import { trackedVolumes } from '#model/volumes/tracked';
import {
  BackupOmissionKind,
  RebuildVolumeOutcome as Outcome,
  type Rebuild,
  RebuildStatus,
} from '#proto/gen/swarm';
import { awaitedClaims, dueLoads } from './phases.ts';
import { addressLabelsOf } from './prepare.ts';
import { loadCommandText } from './recover.ts';

/** How many names a sentence lists. */
const namesMax = 8;

function listOf(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
  return `${names.slice(0, namesMax).join(', ')}${more}`;
}

function aboutOmissions(view: ReadTx, canBuild: boolean): string[] {
  const Kind = BackupOmissionKind;
  const build = canBuild ? ', or build it again with "shoal stack deploy --build"' : '';
  return omissionsOf(view).flatMap(({ kind, name, place }) => {
    const texts = {
      [Kind.VOLUME]: [],
      [Kind.IMAGE]: `Load image ${name.split('@')[0]}${build}: the target lacks it.`,
      [Kind.UNPINNED_IMAGE]: `Load image ${name} again, unless a registry has it.`,
      [Kind.PRIVATE_IMAGE]: `The target lacks image ${name.split('@')[0]}. If its login has expired, run "shoal login", and deploy again with --with-registry-auth.`,
      [Kind.BIND]: `Put ${name} on the machines that run service ${place}: bind mounts get no backup.`,
      [Kind.PLUGIN_VOLUME]: `Install the plugin of volume ${name} for service ${place}.`,
      [Kind.ANONYMOUS_VOLUME]: `Service ${place} starts without its files in ${name}: anonymous volumes get no backup.`,
    };
    return texts[kind];
  });
}

function aboutAddresses(view: ReadTx, addressLabels: Readonly<Record<string, string>>): string[] {
  const hosts = asSet([...routedHosts(view).keys(), ...certifiedHosts(view)]);
  const floating = addressLabels[settings.edgeAddress.name];
  if (floating !== undefined) {
    return [
      `The floating address is still ${floating}. If the new machines cannot hold it, change it with "shoal swarm update --edge-address", and then your DNS records.`,
    ];
  }
  return hosts.length === 0
    ? []
    : [`Point the DNS records of ${listOf(hosts)} to the new machines.`];
}

/** The sentences that hold after any restore. `addressLabels` are those of the former swarm. */
function personalSteps(view: ReadTx, addressLabels: Readonly<Record<string, string>>): string[] {
  const hasUsers = users.resources(view).length > 0;
  return [
    ...aboutAddresses(view, addressLabels),
    ...aboutOmissions(view, true),
    ...followedStacks
      .all(view)
      .map(
        ({ stack }) => `Run "shoal stack sync ${stack}", so that it follows its repository again.`,
      ),
    ...(hasUsers ? ['Give the contexts of your users the address of a new manager.'] : []),
    'Set the options of shoald that the former machines had: no backup has them.',
  ];
}

/** For a restore that is no rebuild. The view has the state as it was saved. */
export function stepsAfterRestore(view: ReadTx): string[] {
  const nodes = view.node.all();
  const labelled = nodes.flatMap((node) => {
    const labels = Object.entries(node.spec?.annotations?.labels ?? {});
    const text = listOf(labels.map((label) => label.join('=')));
    return text === '' ? [] : `Give the successor of ${hostnameOf(node)} its labels: ${text}.`;
  });
  const dumps = configuredVolumes(view).flatMap(({ name, service, policy }) => {
    const load = { loadTask: serviceName(service), loadCommand: policy?.load ?? '' };
    return load.loadCommand && `Load the dump in volume ${name}: ${loadCommandText(load)}`;
  });
  const hasBackups = trackedVolumes.all(view).some(({ lastBackup }) => lastBackup !== undefined);
  return [
    ...(nodes.length > 1 ? ['Let the other machines join: shoal swarm join-token worker'] : []),
    ...labelled,
    ...(hasBackups ? ['Bring the volumes back: shoal volume recover --all'] : []),
    ...dumps.filter((text) => text !== ''),
    'Remove the lost nodes: shoal node ls, shoal node rm NODE',
    ...(nodes.length > 1 ? ['Spread the replicas: shoal service rebalance SERVICE'] : []),
    ...personalSteps(view, addressLabelsOf(view.cluster.all()[0])),
  ];
}

function aboutVolumes(view: ReadTx, { volumes, nodes, isRehearsal }: Rebuild): string[] {
  const left = volumes
    .filter(({ outcome }) => outcome === Outcome.LEFT)
    .map(({ name, nodeId, reason }) => {
      const hostname = nodes.find(({ id }) => id === nodeId)?.hostname ?? nodeId;
      return `The backup of volume ${name} of ${hostname} is not restored: ${reason}.`;
    });
  const unused = trackedVolumes
    .all(view)
    .filter(({ isRetired, lastBackup }) => lastBackup !== undefined && !isRetired)
    .filter(({ name }) => !volumes.some((one) => one.name === name || one.toName === name))
    .filter(({ nodeId }) => nodes.some(({ id }) => id === nodeId));
  if (unused.length === 0 || isRehearsal) return left;
  const names = listOf(asSet(unused.map(({ name }) => name)));
  return [...left, `No service uses ${names}. "shoal volume recover NAME" restores such a volume.`];
}

/** The images that the services need, and that a target has. */
function imagesOf(view: ReadTx): string[] {
  const saved = new Set(savedImages.all(view).map(({ reference }) => digestIn(reference)));
  return neededImages(view)
    .filter(({ isBase }) => !isBase)
    .map(({ reference }) => reference)
    .filter((reference) => saved.has(digestIn(reference)));
}

/** Has no operations, because only the leader knows their progress. */
export function statusOfRebuild(view: ReadTx, rebuild: Rebuild): RebuildStatus {
  const steps = rebuild.isRehearsal
    ? aboutOmissions(view, false)
    : personalSteps(view, rebuild.addressLabels);
  return RebuildStatus.create({
    rebuild,
    images: imagesOf(view),
    loads: dueLoads(rebuild),
    awaited: asSet(awaitedClaims(view, rebuild).map(({ name }) => name)),
    nextSteps: [...aboutVolumes(view, rebuild), ...rebuild.notes, ...steps],
  });
}
