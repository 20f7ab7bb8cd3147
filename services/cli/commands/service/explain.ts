/** `service explain`: why tasks are not running, and what would help. */

import { visible } from '#lib/text/visible';
import type { ExplanationJson } from '#services/shared/api-types/history';
import { path } from '#services/shared/client/api';
import { problemLines } from '#services/workflows/deploy/wait/explanation';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { printObject } from '../../output/inspect.ts';
import { forEachName } from '../each.ts';

interface ExplainFlags {
  readonly trunc: boolean;
  readonly format?: string;
}

function render({ Name, Summary, Problems }: ExplanationJson, trunc: boolean): string {
  const problems = Problems.flatMap((one) => ['', ...problemLines(one, trunc)]);
  const lines = [`${Name}: ${Summary}`, ...problems];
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
