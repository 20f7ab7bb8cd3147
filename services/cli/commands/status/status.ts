/** `shoal status`: whether all is well, in one screen and an exit code. */

import { type Command, Option } from 'commander';
import { messageOf } from '#lib/errors';
import { Exit, withInterrupt } from '#lib/process/exit';
import type { ForecastJson, StatusJson } from '#services/shared/api-types/status';
import { ApiError, path } from '#services/shared/client/api';
import { delay } from '#services/shared/client/wait';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type FormatFlags, formatOption } from '../../output/format-option.ts';
import { printStyled } from '../../terminal/streams.ts';
import { clearScreen } from '../container/usage-table.ts';
import { notEmpty } from '../not-empty.ts';
import { renderForecast } from './forecast.ts';
import { renderStatus } from './render.ts';

interface StatusFlags extends FormatFlags {
  readonly all?: boolean;
  readonly watch?: boolean;
  readonly without?: string;
}

const watchMs = 2_000;

function show(context: Context, status: StatusJson, { format, all }: StatusFlags): void {
  const options = { nowMs: context.nowMs(), showsAll: all === true };
  if (format === 'json') context.print(`${JSON.stringify(status)}\n`);
  else printStyled(context, (style) => renderStatus(status, options, style));
}

/** A terminal shows the newest screen. A pipe gets each change. A lost manager does not end it. */
async function watch(
  context: Context,
  read: () => Promise<StatusJson>,
  flags: StatusFlags,
  interrupted: AbortSignal,
): Promise<void> {
  const isLive = context.printStyled !== undefined && flags.format !== 'json';
  let shown = '';
  for (let found: StatusJson | string = await read(); !interrupted.aborted;) {
    const text = JSON.stringify(found);
    if (isLive) context.print(clearScreen);
    else if (text !== shown && shown !== '' && flags.format !== 'json') context.print('\n');
    if (typeof found !== 'string' && (isLive || text !== shown)) show(context, found, flags);
    if (typeof found === 'string' && (isLive || text !== shown)) context.note(`Error: ${found}\n`);
    shown = text;
    await delay(context, watchMs, interrupted);
    if (interrupted.aborted) return;
    found = await read().catch((error: unknown) => {
      if (error instanceof ApiError && error.status < 500) throw error;
      return messageOf(error);
    });
  }
}

async function forecast(
  context: Context,
  stack: string | undefined,
  { without = '', format, all }: StatusFlags,
): Promise<void> {
  const found = await context
    .client()
    .get<ForecastJson>(path`/shoal/v1/status/without/${without}`, { stack });
  const showsAll = all === true || without !== 'any';
  if (format === 'json') context.print(`${JSON.stringify(found)}\n`);
  else printStyled(context, (style) => renderForecast(found, showsAll, style));
  if (!found.Survives) throw new Exit(1);
}

async function status(
  context: Context,
  stack: string | undefined,
  flags: StatusFlags,
): Promise<void> {
  if (flags.without !== undefined) return forecast(context, stack, flags);
  const read = (): Promise<StatusJson> => context.client().get('/shoal/v1/status', { stack });
  if (flags.watch) return withInterrupt(context, (signal) => watch(context, read, flags, signal));
  const found = await read();
  show(context, found, flags);
  if (!found.Healthy) throw new Exit(1);
}

export function statusCommand(context: Context): Command {
  return new ShoalCommand('status')
    .description('Show what is wrong in the swarm or a stack; exit with 1 if anything is')
    .argument('[stack]')
    .option('-a, --all', 'Shorten no list')
    .addOption(formatOption('How to print the status; JSON is one line'))
    .option('-w, --watch', 'Keep showing the status until Ctrl-C')
    .addOption(
      new Option('--without <node>', 'Show what the loss of this node, or of "any", would stop')
        .argParser(notEmpty)
        .conflicts('watch'),
    )
    .examples('shoal status', 'shoal status --watch shop', 'shoal status --without any')
    .action((stack: string | undefined, flags: StatusFlags) => status(context, stack, flags));
}
