/** `shoal stack output`: the log of a deployment. */

import { withInterrupt } from '#lib/process/exit';
import { visible, visibleLines } from '#lib/text/visible';
import type {
  DeploymentJson,
  DeploymentLogJson,
  DeploymentsJson,
} from '#services/shared/api-types/deployments';
import { hasStatus, path } from '#services/shared/client/api';
import { NotYet, retrying, until } from '#services/shared/client/wait';
import { resultText, shortCommit, versionText } from '#services/shared/service-spec/version-text';
import { hasCommit } from '#services/workflows/deploy/history/deployments';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';

/** A wait outlasts the election of a leader. */
const leaderlessMsMax = 60_000;

/** Reads a log piece by piece. */
export class LogReader {
  readonly id: string;
  readonly #context: Context;
  readonly #stack: string;
  #offset = 0;

  constructor(context: Context, stack: string, id: string) {
    this.id = id;
    this.#context = context;
    this.#stack = stack;
  }

  /** Shows what is new, and returns whether more may come. */
  async show(receiver: (text: string) => void): Promise<boolean> {
    const { Text, Offset, Growing } = await this.#context
      .client()
      .get<DeploymentLogJson>(path`/shoal/v1/stacks/${this.#stack}/records/${this.id}/log`, {
        offset: String(this.#offset),
      });
    if (Text !== '') receiver(visibleLines(Text));
    this.#offset = Offset;
    return Growing;
  }
}

/** Repeats `look` until it has a result, also through a change of leader. Throws at Ctrl-C. */
export function pollLeader<T>(context: Context, look: () => Promise<T | NotYet>): Promise<T> {
  const isTemporary = (error: unknown): boolean => hasStatus(error, 500, 503);
  return withInterrupt(context, (interrupted) => {
    const wait = { limitMs: Infinity, pace: 'quick', interrupted } as const;
    const retry = { ...wait, limitMs: leaderlessMsMax, isTemporary };
    return until(context, wait, () => retrying(context, retry, look));
  });
}

/** An automatic rollback has the log of its failed deployment, and the commit of an earlier one. */
async function findRecord(
  context: Context,
  stack: string,
  name: string | undefined,
): Promise<DeploymentJson> {
  const { Deployments: all } = await context
    .client()
    .get<DeploymentsJson>(path`/shoal/v1/stacks/${stack}/deployments`, { all: true });
  const own = all.filter((one) => !one.ID || all.find(({ ID }) => ID === one.ID) === one);
  const found =
    name === undefined
      ? (own.findLast(({ State }) => State === 'running') ?? own.at(-1))
      : (all.find((one) => one.ID === name || (one.Number > 0 && String(one.Number) === name)) ??
        own.findLast((one) => !one.Restored && hasCommit(one, name)));
  if (found !== undefined) return found;
  const what = name === undefined ? 'deployment' : `deployment ${name}`;
  throw new Error(
    `stack ${stack} has no record of a ${what}: "shoal stack history ${stack}" lists those it keeps`,
  );
}

function summaryOf(record: DeploymentJson): string {
  const { Number: number, Commit, Error: error } = record;
  const unnumbered = Commit ? `Commit ${shortCommit(Commit)}` : 'Deployment';
  const name = number > 0 ? `Deployment ${versionText(number, Commit)}` : unnumbered;
  return visible(
    [name, resultText(record), error, record.Warnings?.join('; ')].filter(Boolean).join(': '),
  );
}

async function output(
  context: Context,
  stack: string,
  name: string | undefined,
  { follow }: { readonly follow?: boolean },
): Promise<void> {
  const record = await findRecord(context, stack, name);
  if (record.ID === undefined) {
    throw new Error(
      `deployment ${record.Number} has no log: its client or its leader was older than 0.6.0`,
    );
  }
  const reader = new LogReader(context, stack, record.ID);
  await pollLeader(context, async () =>
    (await reader.show(context.print)) && follow ? new NotYet('the deployment runs') : undefined,
  );
  context.note(
    `${summaryOf(await findRecord(context, stack, String(record.Number || record.ID)))}\n`,
  );
}

export function addOutputCommand(stack: ShoalCommand, context: Context): void {
  stack
    .command('output')
    .description('Show the log of the newest deployment, or of the one with this number or commit')
    .argument('<stack>')
    .argument('[deployment]')
    .option('-f, --follow', 'Go on until the deployment has ended')
    .examples('shoal stack output --follow shop', 'shoal stack output shop 3f2a9c1')
    .action((name: string, deployment: string | undefined, flags: { follow?: boolean }) =>
      output(context, name, deployment, flags),
    );
}
