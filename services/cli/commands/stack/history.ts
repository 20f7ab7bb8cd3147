/** `shoal stack history`: the deployments of a stack, with what each has changed. */

import { ago } from '#lib/text/human';
import { visible } from '#lib/text/visible';
import type { DeploymentJson } from '#services/shared/api-types/deployments';
import { resultText, shortCommit } from '#services/shared/service-spec/version-text';
import {
  originOf,
  type PastDeployment,
  removedBy,
} from '#services/workflows/deploy/history/deployments';
import { causeOf, pastJson } from '#services/workflows/deploy/history/json';
import { requirePast, wholeHistory } from '#services/workflows/deploy/history/past';
import { findReach } from '#services/workflows/deploy/history/reach';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type FormatFlags, formatOption } from '../../output/format-option.ts';
import { printTable } from '../../terminal/table.ts';
import { detailLines } from '../service/history.ts';

interface HistoryFlags extends FormatFlags {
  readonly trunc: boolean;
  readonly all?: boolean;
}

const heads = ['DEPLOYMENT', 'CREATED', 'BY', 'CAUSE', 'SERVICE', 'ROLLOUT', 'CHANGES'];

/** Has `cells` in front of the first row, and empty ones in front of the others. */
function headed(cells: readonly string[], rows: readonly (readonly string[])[]): string[][] {
  return rows.map((row, index) => [...cells.map((cell) => (index === 0 ? cell : '')), ...row]);
}

/** The rows about the deployment as a whole: its result, its version, and other objects. */
function recordRows(record: DeploymentJson, trunc: boolean): string[][] {
  const { State, Commit = '', Author, Message = '', Error: error, Changes, Warnings = [] } = record;
  const [subject = ''] = Message.split(/\r?\n/);
  const version = trunc ? `${shortCommit(Commit)} ${subject}` : `${Commit} ${Message}`;
  const lines = [
    version.trim() + (Author ? ` (${Author})` : ''),
    ...Changes,
    ...(trunc ? [] : [error ?? '', ...Warnings]),
  ].filter(Boolean);
  return headed(
    ['(stack)', record.Number > 0 ? State : resultText(record)],
    (lines.length > 0 ? lines : ['']).map((line) => [visible(line)]),
  );
}

function rowsOf(deployment: PastDeployment, trunc: boolean, context: Context): string[][] {
  const { number, mark, record, changes } = deployment;
  const { CreatedAt = '', Actor = '' } = originOf(deployment);
  const created = trunc && CreatedAt !== '' ? ago(context.nowMs(), CreatedAt) : CreatedAt;
  const cause = causeOf(deployment) + (mark?.Restored ? ` to ${mark.Restored}` : '');
  const changed = changes.flatMap(({ name, revision }) => {
    const state = revision.Cause === 'create' ? 'created' : (revision.State ?? '');
    return headed(
      [name, state],
      detailLines(revision, trunc).map((line) => [line]),
    );
  });
  const removed = removedBy(deployment).map((name) => [name, 'removed', '']);
  const whole = record === undefined ? [] : recordRows(record, trunc);
  // Scripts may expect a service beside the number.
  const rows = context.printFitted ? [whole, changed, removed] : [changed, removed, whole];
  return headed([String(number ?? '-'), created, Actor, cause], rows.flat());
}

async function history(context: Context, stack: string, flags: HistoryFlags): Promise<void> {
  const past = await requirePast(context, stack);
  // Programs may take the last line for the deployment that runs.
  const deployments = flags.format === 'json' && !flags.all ? past.deployments : wholeHistory(past);
  if (flags.format === 'json') {
    context.print(deployments.map((each) => `${JSON.stringify(pastJson(each))}\n`).join(''));
    return;
  }
  const rows = deployments.flatMap((each) => rowsOf(each, flags.trunc, context));
  printTable(context, heads, rows, flags);
  const reach = await findReach(context.client(), past);
  if (reach === 'none') context.note('No rollback is possible: the earlier images are gone.\n');
  else if (reach !== 'all')
    context.note(`A rollback reaches back to deployment ${reach}: earlier images are gone.\n`);
}

export function addHistoryCommand(stack: ShoalCommand, context: Context): void {
  stack
    .command('history')
    .description('Show who deployed a stack, and what changed in its services')
    .argument('<stack>')
    .option('-a, --all', 'With --format json: also list those that have changed nothing')
    .option('--no-trunc', 'Show long values in full')
    .addOption(formatOption('How to print the deployments'))
    .examples('shoal stack history shop')
    .action((name: string, flags: HistoryFlags) => history(context, name, flags));
}
