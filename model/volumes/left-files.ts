/** Finds the files that a drain leaves on its node: those in folders and in anonymous volumes. Pure. */
import { printable } from '#lib/text/printable';
import { shellWord } from '#lib/text/shell-quote';
import {
  type Node,
  NodeSpec,
  NodeSpecAvailability,
  type Service,
  type Task,
} from '#proto/gen/swarm';
import type { Finding } from '../base/finding.ts';
import { taskName } from '../base/task-name.ts';
import { hostnameOf } from '../node/basics.ts';
import { isActive } from '../node/occupancy.ts';
import { settings } from '../settings/table.ts';
import { anonymousPathsIn, writtenPathsIn } from './anonymous.ts';
import { mayLeaveVolumes } from './away.ts';
import { isKeptInDrain, isReplica } from './drain.ts';
import { dataFoldersOf } from './folders.ts';
import { namesOn } from './names.ts';
import type { TasksView } from './users.ts';

type DrainView = TasksView & { readonly service: { get(id: string): Service | undefined } };

export type LeftKind = 'folder-left' | 'anonymous-left';

/** Where the task has written to its anonymous volumes. Undefined if its node cannot tell. */
export type WrittenPaths = (task: Task, service: Service) => readonly string[] | undefined;

/** A longer list would scroll the first lines away. */
const findingsMax = 50;

const lastReported: WrittenPaths = (task, { spec }) => writtenPathsIn(task, spec);

/** The node as a drain would mark it. A plain drain gives it no label. */
export function asDrained(node: Node, volumes: string): Node {
  const { annotations } = node.spec ?? {};
  const labels = { ...annotations?.labels, [settings.volumesDrain.name]: volumes };
  const spec = NodeSpec.create({ ...node.spec, availability: NodeSpecAvailability.DRAIN });
  const isPlain = volumes !== 'move' && volumes !== 'keep';
  const marked = isPlain ? annotations : { name: '', indices: [], ...annotations, labels };
  return { ...node, spec: { ...spec, annotations: marked } };
}

/** The tasks that the drain of the node ends, with their services. */
export function endingTasks(view: DrainView, node: Node): (readonly [Task, Service])[] {
  return view.task.where('node', node.id).flatMap((task) => {
    const service = view.service.get(task.serviceId);
    const ends = service && isActive(task) && !isKeptInDrain(task, service, node);
    return ends ? [[task, service] as const] : [];
  });
}

function folderFindings(task: Task, { spec }: Service, node: Node): Finding<LeftKind>[] {
  const [Name, host] = [spec?.annotations?.name ?? '', hostnameOf(node)];
  const mayLeave = mayLeaveVolumes(task, spec?.annotations?.labels);
  return (isReplica(task) ? dataFoldersOf(task, spec) : []).map(({ source, target }) => {
    const path = printable(namesOn(task, [source], node)[0] ?? source, 200);
    const subject = `service ${Name} keeps data in folder ${path} of node ${host}, which does not move`;
    const finding = { Kind: 'folder-left', Name, Detail: path } as const;
    if (mayLeave) {
      const Text = `${subject}: its replica starts without it, as ${settings.volumesAway.name}=move allows`;
      return { ...finding, Harm: 'none', Text, Remedy: '' };
    }
    return {
      ...finding,
      Harm: 'data',
      Text: `${subject}: its replica stops, and waits for the node`,
      Remedy:
        `To continue elsewhere, copy the folder after the drain, and run "shoal volume use ${shellWord(path)} ` +
        `--node NODE --from ${host}". If it has no data, add ${printable(target, 200)} to the label ${settings.volumesShared.name}`,
    };
  });
}

function anonymousFindings(
  task: Task,
  service: Service,
  node: Node,
  writtenOf: WrittenPaths,
): Finding<LeftKind>[] {
  const written = writtenOf(task, service);
  const name = taskName(task);
  const fate = isReplica(task) ? 'its replacement starts without them' : 'they stay on the node';
  return (written ?? anonymousPathsIn(task, service.spec)).map((raw) => {
    const path = printable(raw, 200);
    const has = written === undefined ? 'may have written' : 'has written';
    return {
      Kind: 'anonymous-left',
      Name: service.spec?.annotations?.name ?? '',
      Detail: path,
      Harm: written === undefined ? 'unknown' : 'data',
      Text: `task ${name} ${has} files to its anonymous volume at ${path}, and ${fate}`,
      Remedy: `To keep them, run "docker cp ${name}:${path} ." on node ${hostnameOf(node)}, and mount a named volume at that path`,
    };
  });
}

/** `node` is drained, or the result of `asDrained`. The harmful findings come first. */
export function leftFiles(
  view: DrainView,
  node: Node,
  writtenOf: WrittenPaths = lastReported,
): Finding<LeftKind>[] {
  const found = endingTasks(view, node).flatMap((one) => [
    ...folderFindings(...one, node),
    ...anonymousFindings(...one, node, writtenOf),
  ]);
  const all = [...new Map(found.map((finding) => [finding.Text, finding])).values()].sort(
    (a, b) => Number(a.Harm === 'none') - Number(b.Harm === 'none') || a.Text.localeCompare(b.Text),
  );
  const [next] = all.slice(findingsMax);
  if (next === undefined) return all;
  const Text = `the tasks leave files in ${all.length - findingsMax} more places`;
  return [...all.slice(0, findingsMax), { ...next, Name: '', Detail: '', Text, Remedy: '' }];
}
