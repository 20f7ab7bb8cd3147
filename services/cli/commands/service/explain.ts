/** `service explain`: why tasks are not running, and what would help. */

import { visible } from '#lib/text/visible';
import type { ExplanationJson, ProblemJson, RefusalJson } from '#services/api-types/history';
import { path } from '../../client.ts';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { printObject } from '../../output/inspect.ts';
import { forEachName } from '../each.ts';

interface ExplainFlags {
  readonly trunc: boolean;
  readonly format?: string;
}

/** Tasks or nodes that are named without `--no-trunc`. */
const namesMax = 4;

function listText(names: readonly string[], count: number, trunc: boolean): string {
  const shown = trunc ? names.slice(0, namesMax) : names;
  return `${shown.join(', ')}${count > shown.length ? ` and ${count - shown.length} more` : ''}`;
}

function refusalLines({ Reason, NodeCount, Nodes }: RefusalJson, trunc: boolean): string[] {
  const names = Nodes.map(({ Name, Detail }) => (Detail === '' ? Name : `${Name} (${Detail})`));
  return [`  ${Reason}`, `    rules out ${listText(names, NodeCount, trunc)}`];
}

function problemLines(problem: ProblemJson, trunc: boolean): string[] {
  const { Reason, Tasks, TaskCount, Refusals, Hints } = problem;
  // The tasks of global services are named after their nodes.
  const names = Tasks.map(({ Name, Node }) =>
    Node === '' || Name.endsWith(`.${Node}`) ? Name : `${Name} on ${Node}`,
  );
  return [
    '',
    TaskCount === 0 ? Reason : `${listText(names, TaskCount, trunc)}: ${Reason}`,
    ...Refusals.flatMap((refusal) => refusalLines(refusal, trunc)),
    ...(Hints.length === 0 ? [] : ['  What would help:']),
    ...Hints.flatMap(({ Text, Command }) =>
      Command === '' ? [`  - ${Text}.`] : [`  - ${Text}:`, `      ${Command}`],
    ),
  ];
}

function render({ Name, Summary, Problems }: ExplanationJson, trunc: boolean): string {
  const lines = [`${Name}: ${Summary}`, ...Problems.flatMap((one) => problemLines(one, trunc))];
  return lines.map((line) => `${visible(line)}\n`).join('');
}

function explain(context: Context, names: readonly string[], flags: ExplainFlags): Promise<void> {
  let separator = '';
  return forEachName(names, async (name) => {
    const client = context.client();
    const found = await client.get<ExplanationJson>(path`/shoal/v1/services/${name}/explain`);
    if (flags.format === undefined) context.print(separator + render(found, flags.trunc));
    else printObject(context, found, flags.format);
    separator = '\n';
  });
}

export function addExplainCommand(service: ShoalCommand, context: Context): void {
  service
    .command('explain')
    .description('Show why tasks are not running, and what would help')
    .argument('<service...>')
    .option('--no-trunc', 'Name up to 20 tasks and nodes for each reason')
    .option('--format <string>', 'Print as "json" or through a template')
    .examples('shoal service explain web')
    .action((names: string[], flags: ExplainFlags) => explain(context, names, flags));
}
