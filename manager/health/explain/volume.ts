/** Explains a task that waits for its data, with the ways to the data and those without it. */
import { readHomes } from '#manager/state/places/homes';
import { recoveryOf } from '#manager/tasks/scheduler/volumes/recovery';
import { type AwaitedVolume, isFolder } from '#manager/tasks/scheduler/volumes/volume-plan';
import { hostnameOf, isDown } from '#model/node/basics';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { normalSource } from '#model/volumes/normal-path';
import { reportedVolume } from '#model/volumes/report';
import { nodeOutages, trackedOn } from '#model/volumes/tracked';
import { type Node, NodeRole, type Task, type VolumePlace } from '#proto/gen/swarm';
import { type Diagnosis, type Hint, hint, nodeName, type Scope, updateHint } from './finding.ts';
import type { Verdict } from './refusals.ts';

export function explainVolume(
  scope: Scope,
  task: Task,
  { reason, name, nodeId, hostname, isBrief }: AwaitedVolume,
  judge: (nodeIds: readonly string[]) => Verdict,
): Diagnosis {
  if (isBrief) return { kind: 'volume', needsAction: false, reason };
  const { view } = scope;
  const homes = readHomes(view);
  const isAwaited = (id: string, host: string): boolean =>
    nodeId === '' ? host === hostname : id === nodeId;
  const place = homes
    .recordOf(task)
    .places.find((one) => one.name === name && isAwaited(one.nodeId, one.hostname));
  const nodes = view.node
    .all()
    .filter((node) => (place ? node.id === place.nodeId : isAwaited(node.id, hostnameOf(node))));
  const isLost = nodes.every(isDown);
  const heir = place && isLost ? homes.heirOf(place) : undefined;
  const { refusals, hints } = judge((heir ? [heir] : nodes).map(({ id }) => id));
  const note = nodeOutages.get(view, nodeId)?.notes[name];
  const whole = note === undefined ? reason : `${reason}; ${note}`;
  const diagnosis = { kind: 'volume', needsAction: true, reason: whole, refusals } as const;
  const moved = place && homes.movedTo(place);
  if (place && moved) {
    const text = `Continue with the newest data, on ${hostnameOf(moved)}`;
    return { ...diagnosis, hints: [useHint(scope, text, place, moved)], isRemedySafe: true };
  }
  if (place && heir) return { ...diagnosis, hints: [...hints, ...heirHints(scope, place, heir)] };
  const move = hint(
    'Move the volume to a node that can run the task',
    'volume',
    'move',
    name,
    '--from',
    nodes[0] ? nodeName(scope, nodes[0]) : hostname,
  );
  const withData = isLost ? (place ? lossHints(scope, place) : []) : [move];
  // The label of the container wins over that of the service.
  const label = settings.volumesAway.name;
  const isOwn = task.spec?.container?.labels[label] !== undefined;
  const flags = [isOwn ? '--container-label-add' : '--label-add', `${label}=move`];
  if (isFolder(name))
    return {
      ...diagnosis,
      hints: [...hints, ...folderHints(scope, task, { name, hostname }, flags)],
    };
  const without = [
    hint('Start without the data of the volume', 'volume', 'abandon', name, '--from', hostname),
    updateHint(scope, 'Only for a cache: do so whenever its node cannot run the task', ...flags),
  ];
  return { ...diagnosis, hints: [...hints, ...withData, ...without] };
}

/** `awayFlags` give the service the label with which it always leaves. */
function folderHints(
  scope: Scope,
  { spec }: Task,
  { name, hostname }: Pick<VolumePlace, 'name' | 'hostname'>,
  awayFlags: readonly string[],
): Hint[] {
  const from = ['--from', hostname];
  const { volumesShared } = settings;
  const targets = [
    ...readStored(scope.service.spec?.annotations?.labels, volumesShared),
    ...(spec?.container?.mounts ?? [])
      .filter(({ source }) => normalSource(source) === name)
      .map(({ target }) => target),
  ];
  const shared = ['--label-add', `${volumesShared.name}=${targets.join(',')}`];
  const copy = 'Put a copy of the folder on another node, and continue there';
  const noData = 'Only if the folder is a cache, or the same on all nodes: never wait for it';
  return [
    hint(copy, 'volume', 'use', name, '--node', 'NODE', ...from),
    hint('Start without the data of the folder', 'volume', 'abandon', name, ...from),
    updateHint(scope, noData, ...(targets.length === 0 ? awayFlags : shared)),
  ];
}

function useHint(scope: Scope, text: string, { name, nodeId }: VolumePlace, node: Node): Hint {
  return hint(text, 'volume', 'use', name, '--node', nodeName(scope, node), '--from', nodeId);
}

function heirHints(scope: Scope, place: VolumePlace, heir: Node): Hint[] {
  const former = scope.view.node.get(place.nodeId);
  const text = `Continue with the data on ${hostnameOf(heir)}`;
  if (former === undefined) return [useHint(scope, text, place, heir)];
  const removal = hint(`${text}: remove its former entry`, 'node', 'rm', former.id);
  if (former.role !== NodeRole.MANAGER) return [removal];
  return [hint('Demote its former entry', 'node', 'demote', former.id), removal];
}

function backupHint({ view }: Scope, { name, nodeId }: VolumePlace): Hint {
  const { words, isCopy, condition } = recoveryOf(view, nodeId, [name]);
  if (isCopy) return hint('Restore its backup into a new volume, and mount that', ...words);
  return hint(`Continue with its backup${condition}, and lose the later writes`, ...words);
}

/** Names the newest copy that a move has left on one of the nodes. Its name ends with its time. */
function movedCopyHints(scope: Scope, name: string, nodes: readonly Node[]): Hint[] {
  const [newest] = nodes
    .flatMap((node) => (node.description?.volumes ?? []).map((copy) => ({ node, copy })))
    .filter(({ copy }) => copy.setAside !== '' && copy.name.startsWith(`${name}.moved-`))
    .sort((a, b) => b.copy.name.localeCompare(a.copy.name));
  if (newest === undefined) return [];
  const text = `A move has left an older copy. Save it, run "shoal volume restore -i ${name}.tar ${name}", and ask again`;
  const flags = ['--node', nodeName(scope, newest.node), '--output', `${name}.tar`];
  return [hint(text, 'volume', 'backup', ...flags, newest.copy.name)];
}

/** For data on a node that is down or removed. */
function lossHints(scope: Scope, place: VolumePlace): Hint[] {
  const { view } = scope;
  const { name, nodeId, hostname } = place;
  const hasBackup = trackedOn(view, nodeId, name)?.lastBackup !== undefined;
  const holders = readHomes(view).holdersOf(name);
  const present = view.node.all().filter((node) => !isDown(node));
  const isMember = view.node.get(nodeId) || present.some((node) => hostnameOf(node) === hostname);
  const other = present
    .filter(({ id }) => holders.every((one) => one.nodeId !== id))
    .find((node) => reportedVolume(node, name) !== undefined);
  return [
    ...(isMember ? [] : [hint(`Let the machine ${hostname} join the swarm again`)]),
    ...(hasBackup ? [backupHint(scope, place)] : []),
    ...(other
      ? [useHint(scope, `Use the other volume of that name on ${hostnameOf(other)}`, place, other)]
      : []),
    ...movedCopyHints(scope, name, present),
  ];
}
