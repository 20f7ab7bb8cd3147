/** `shoal takeover status` and `verify`. */

import { Exit } from '#lib/process/exit';
import { warningText } from '#lib/text/warning';
import type { TakeoverContext } from '../context.ts';
import type { DockerFlags, FormatFlags } from '../flags.ts';
import {
  type GroupStatus,
  intruderText,
  leftInDocker,
  looseEnds,
  readStatus,
  type Status,
} from '../move/status.ts';
import { verifyGroups } from '../move/verify.ts';
import { renderJson } from './report-text.ts';
import { withSystems } from './systems.ts';

const places: Readonly<Record<GroupStatus['phase'], string>> = {
  docker: 'Docker',
  'leaving-docker': 'stopping in Docker',
  'entering-shoal': 'starting in Shoal',
  shoal: 'Shoal',
  'leaving-shoal': 'stopping in Shoal',
  'entering-docker': 'starting in Docker',
};

function nextStep(status: Status): string {
  if (status.phase === 'finished') return 'The takeover has finished.\n';
  if (status.phase === 'finishing') {
    return 'The takeover is finishing. If that has stopped, run "shoal takeover finish" again.\n';
  }
  const isDone = leftInDocker(status).length === 0;
  return isDone ? 'Everything runs in Shoal. "shoal takeover finish" disables Docker.\n' : '';
}

function printStatus(context: TakeoverContext, status: Status): void {
  context.printTable(
    ['GROUP', 'RUNS IN', 'SERVICES', 'CONTAINERS', 'TASKS IN DOCKER', 'TASKS IN SHOAL'],
    status.groups.map(({ name, phase, services, containers, tasks }) => [
      name,
      status.intruders.some(({ group }) => group === name) ? 'BOTH' : places[phase],
      ...[services.length, containers.length, tasks.docker, tasks.shoal].map(String),
    ]),
  );
  const hasDocker = status.nodes.some(({ docker }) => docker !== 'absent');
  context.print('\n');
  context.printTable(
    ['NODE', 'DOCKER', 'SHOAL'],
    status.nodes.map(({ hostname, docker, shoal }) => [hostname, hasDocker ? docker : '-', shoal]),
  );
  const notes = [
    ...[...status.unknown, ...looseEnds(status)].map((text) => `Note: ${text}\n`),
    ...status.intruders.map((one) => warningText(`two copies run: ${intruderText(one)}`)),
  ];
  const end = notes.join('') + nextStep(status);
  if (end !== '') context.print(`\n${end}`);
}

/** Exits with 1 if something runs in both systems, or if that cannot be ruled out. */
export async function status(
  context: TakeoverContext,
  flags: DockerFlags & FormatFlags,
): Promise<void> {
  const found = await withSystems(context, flags, readStatus);
  if (flags.format === 'json') context.print(renderJson(found));
  else printStatus(context, found);
  if (found.intruders.length + found.unknown.length > 0) throw new Exit(1);
}

export async function verify(
  context: TakeoverContext,
  name: string | undefined,
  flags: DockerFlags & FormatFlags,
): Promise<void> {
  const results = await withSystems(context, flags, (systems) => verifyGroups(systems, name));
  const failed = results.filter(({ problem }) => problem !== '').length;
  if (flags.format === 'json') context.print(renderJson(results));
  else {
    const rows = results.map(({ group, subject, problem }) => [
      group || '-',
      subject,
      problem || 'ok',
    ]);
    context.printTable(['GROUP', 'SUBJECT', 'RESULT'], rows);
  }
  if (failed > 0) throw new Error(`${failed} of ${results.length} comparisons show a difference`);
}
