/** Renders the screen of `shoal status`. Pure. */
import { counted } from '#lib/text/human';
import { humanDuration } from '#lib/text/human-duration';
import { objectWords, problemWords } from '#lib/text/problem-text';
import { visible } from '#lib/text/visible';
import type {
  StackCountsJson,
  StatusJson,
  SwarmProblemJson,
} from '#services/shared/api-types/status';
import type { Style } from '../../terminal/streams.ts';
import { addressLines } from './address.ts';

/** More lines would push the first ones off the screen. */
const followersMax = 5;
const adviceMax = 5;
const stacksMax = 10;

const tones = { critical: 'bad', warning: 'doubtful', advice: 'faint' } as const;
const labelWidth = 'CRITICAL  '.length;
const margin = ' '.repeat(labelWidth);

export function objectText({ Object: { Type, Name } }: SwarmProblemJson): string {
  return objectWords(Type, Name);
}

export function problemText(problem: SwarmProblemJson): string {
  return visible(problemWords(objectText(problem), problem.Cause));
}

/** The command stays on one line, so that it can be copied. */
function problemLines(problem: SwarmProblemJson, nowMs: number, style: Style): string[] {
  const { Severity, Since, Remedy, Command, RootID } = problem;
  const age = Since && ` (for ${humanDuration(nowMs - Date.parse(Since)).toLowerCase()})`;
  const inset = RootID === undefined ? '' : '  ';
  const wrap = (text: string): string[] => style.wrap(text, labelWidth + inset.length);
  const [first, ...rest] = wrap(`${problemText(problem)}${age ?? ''}`);
  const label = Severity === 'advice' ? Severity : Severity.toUpperCase();
  const remedy = Remedy === '' ? [] : wrap(`${visible(Remedy)}${Command === '' ? '.' : ':'}`);
  return [
    `${style.paint(tones[Severity], label.padEnd(labelWidth))}${inset && '↳ '}${first}`,
    ...rest.map((line) => margin + inset + line),
    ...remedy.map((line) => margin + inset + style.paint('faint', line)),
    ...(Command === '' ? [] : [`${margin}${inset}  ${style.paint('accent', visible(Command))}`]),
  ];
}

function limited<T>(items: readonly T[], max: number, lines: (item: T) => string[]): string[] {
  const more = items.length - max;
  const rest = more > 0 ? [`${margin}and ${more} more; --all lists them`] : [];
  return [...items.slice(0, max).flatMap(lines), ...rest];
}

function isShort({ RunningTasks, DesiredTasks, FinishedTasks = 0 }: StackCountsJson): boolean {
  return RunningTasks + FinishedTasks < DesiredTasks;
}

function stackLines(stacks: readonly StackCountsJson[], max: number, { paint }: Style): string[] {
  const nameOf = ({ Name }: StackCountsJson): string => visible(Name) || '(no stack)';
  const sorted = stacks.toSorted((a, b) => Number(isShort(b)) - Number(isShort(a)));
  const width = Math.max(...sorted.slice(0, max).map((stack) => nameOf(stack).length));
  return limited(sorted, max, (stack) => {
    const { Services, RunningTasks, DesiredTasks, FinishedTasks = 0 } = stack;
    const wanted = DesiredTasks - FinishedTasks;
    const tasks = paint(isShort(stack) ? 'doubtful' : 'good', `${RunningTasks}/${wanted}`);
    const completed = FinishedTasks === 0 ? '' : `, ${FinishedTasks} completed`;
    const services = counted(Services, 'service');
    return [`${nameOf(stack).padEnd(width)}   ${tasks} replicas in ${services}${completed}`];
  });
}

function headline({ Problems, Counts }: StatusJson, { paint }: Style): string {
  const isCritical = Problems.some(({ Severity }) => Severity === 'critical');
  const verdict =
    Problems.length === 0
      ? paint('good', 'No problems.')
      : paint(isCritical ? 'bad' : 'doubtful', `${counted(Problems.length, 'problem')}.`);
  if (Counts === undefined) return `${verdict} Without a leader, only the first is current.`;
  const { Nodes, ReadyNodes, Managers, ReachableManagers } = Counts;
  const nodes = `${ReadyNodes}/${Nodes} nodes are ready`;
  return `${verdict} ${nodes}, and ${ReachableManagers}/${Managers} managers are reachable.`;
}

export function renderStatus(
  status: StatusJson,
  { nowMs, showsAll }: { readonly nowMs: number; readonly showsAll: boolean },
  style: Style,
): string {
  const { Problems, Advice, Stacks, Counts } = status;
  const limit = (max: number): number => (showsAll ? Number.POSITIVE_INFINITY : max);
  const lines = (problem: SwarmProblemJson): string[] => problemLines(problem, nowMs, style);
  const groups = Problems.filter(({ RootID }) => RootID === undefined).map((root) => {
    const followers = Problems.filter(({ RootID }) => RootID === root.ID);
    return [...lines(root), ...limited(followers, limit(followersMax), lines)];
  });
  const tooEarly = (fault: string): string =>
    style.paint('doubtful', `${fault}. If that lasts, it is listed as a problem.`);
  const blocks = [
    [headline(status, style), ...addressLines(status.EdgeAddress, limit(followersMax))],
    ...groups,
    Problems.length === 0 && Counts !== undefined && Counts.ReadyNodes < Counts.Nodes
      ? [tooEarly('Not all nodes are ready'), 'To see which: shoal node ls']
      : [],
    Problems.length === 0 && Stacks.some(isShort)
      ? [tooEarly('Not all replicas run'), 'To see the reason now: shoal service explain SERVICE']
      : [],
    stackLines(Stacks, limit(stacksMax), style),
    limited(Advice, limit(adviceMax), lines),
  ];
  return blocks.flatMap((block) => (block.length === 0 ? [] : `${block.join('\n')}\n`)).join('\n');
}
