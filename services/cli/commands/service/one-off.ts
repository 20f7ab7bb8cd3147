/** `shoal service run` and `debug`: a command in a container of its own, on any node. */

import { Option } from 'commander';
import { messageOf } from '#lib/errors';
import { Exit } from '#lib/process/exit';
import type { OneOffEventJson } from '#services/shared/api-types/tasks';
import { linesOf, path } from '#services/shared/client/api';
import { registryHeaders } from '#services/shared/client/registry-auth';
import { delay } from '#services/shared/client/wait';
import { withTag } from '#services/shared/service-spec/pinned-image';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type ProcessFlags, readEnvironment } from '../../environment.ts';
import { attachExec, consoleSizeOf } from '../container/exec.ts';
import { requireKeyboard } from '../container/session.ts';
import { readCommand, taskHelp } from './inside.ts';

interface Flags extends ProcessFlags {
  readonly entrypoint?: string;
}

interface RunFlags extends Flags {
  readonly volumes?: string;
  readonly end?: boolean;
}

interface DebugFlags extends Flags {
  readonly image?: string;
  readonly capAdd: readonly string[];
  readonly withRegistryAuth?: boolean;
}

interface Call {
  readonly url: string;
  readonly body: object;
  readonly headers?: Readonly<Record<string, string>>;
}

type Events = AsyncIterator<string>;

/** A node that has the image is ready sooner, and then the user reads only the command's output. */
const quietMs = 2_000;
/** The leader hears of the end a moment after the client. */
const endWaitMs = 2_000;
/** From this code on, a signal has ended the command. */
const signalledCode = 128;

async function nextEvent(events: Events): Promise<OneOffEventJson> {
  const next = await events.next();
  return next.done === true
    ? { End: 'the manager has closed the connection' }
    : JSON.parse(next.value);
}

/** Returns the id of the exec that starts the container. Says what takes long until then. */
async function untilPrepared(context: Context, events: Events): Promise<string> {
  const done = new AbortController();
  let [node, status, shown, isLate] = ['', '', '', false];
  const show = (): void => {
    if (!isLate || status === shown || done.signal.aborted) return;
    context.note(`on ${node}: ${status}\n`);
    shown = status;
  };
  void delay(context, quietMs, done.signal).then(() => {
    isLate = true;
    show();
  });
  try {
    for (;;) {
      const { Task, Status = status, ExecID, End } = await nextEvent(events);
      if (ExecID !== undefined) return ExecID;
      if (End !== undefined) throw new Error(`the command cannot run on ${node}: ${End}`);
      node = Task?.Node ?? node;
      status = Status;
      show();
    }
  } finally {
    done.abort();
  }
}

async function endOf(events: Events): Promise<string> {
  for (;;) {
    const { End } = await nextEvent(events);
    if (End !== undefined) return End;
  }
}

function brokenError(how: string, cause?: unknown): Error {
  const problem = `the connection to the manager broke (${how})`;
  return new Error(`${problem}: the node stops the command`, { cause });
}

/** Ends with the exit code of the command. The task ends when this program closes the call. */
async function runOneOff(
  context: Context,
  call: Call,
  command: readonly string[],
  flags: Flags,
): Promise<void> {
  const console = context.console();
  const hasTerminal = flags.tty ?? (console.hasKeyboard && console.size() !== undefined);
  requireKeyboard(console, true, hasTerminal);
  const body = {
    ...call.body,
    Entrypoint: flags.entrypoint === undefined ? [] : [flags.entrypoint],
    Cmd: command,
    Env: await readEnvironment(context, flags.envFile, flags.env),
    User: flags.user ?? '',
    WorkingDir: flags.workdir ?? '',
    Tty: hasTerminal,
    ...{ AttachStdin: true, AttachStdout: true, AttachStderr: true },
    ConsoleSize: consoleSizeOf(console, hasTerminal),
  };
  const answer = await context.client().open('POST', call.url, { ...call, body });
  const done = new AbortController();
  try {
    const events = linesOf(answer);
    const id = await untilPrepared(context, events);
    const end = endOf(events).catch(() => '');
    const streams = { hasTerminal, hasInput: true };
    const code = await attachExec(context, id, streams).catch((cause: unknown) => {
      throw brokenError(messageOf(cause), cause);
    });
    if (code === null) throw brokenError('it was closed before the command ended');
    if (code === 0) return;
    const waiting = (): Promise<string> => delay(context, endWaitMs, done.signal).then(() => '');
    const reason = code > signalledCode ? await Promise.race([end, waiting()]) : '';
    const isPlain = reason === '' || reason === `task: non-zero exit (${code})`;
    throw new Exit(
      code,
      isPlain ? undefined : new Error(`the command did not complete: ${reason}`),
    );
  } finally {
    done.abort();
    answer.destroy();
  }
}

async function endCommands(
  context: Context,
  name: string,
  command: readonly string[],
): Promise<void> {
  if (command.length > 0) throw new Error('--end takes no command');
  const { Ended } = await context
    .client()
    .delete<{ Ended: string[] }>(path`/shoal/v1/services/${name}/run`);
  if (Ended.length === 0) context.note(`no command runs with ${name}\n`);
  for (const task of Ended) context.print(`${task}\n`);
}

function addFlags(command: ShoalCommand): ShoalCommand {
  return command
    .argument('[command...]')
    .passThroughOptions()
    .option('--entrypoint <command>', 'Run this program in place of the entrypoint')
    .listOption('-e, --env <list>', 'Set a variable in the environment (NAME=VALUE)')
    .listOption('--env-file <list>', 'Set the variables in this file, one NAME=VALUE on each line')
    .option('-t, --tty', 'Give the command a terminal; the default if you are at one')
    .option('-T, --no-tty', 'Give the command no terminal')
    .option('-u, --user <string>', 'Run as this user (USER[:GROUP], names or numbers)')
    .option('-w, --workdir <string>', 'Directory in which the command starts');
}

function addRunFlags(command: ShoalCommand): ShoalCommand {
  const help = 'How to mount named volumes and bind mounts (default: read-only)';
  const volumes = new Option('--volumes <mode>', help).choices(['read-only', 'writable', 'none']);
  return addFlags(command)
    .addOption(volumes)
    .option('--end', "End every user's run and debug commands for this service");
}

function addDebugFlags(command: ShoalCommand): ShoalCommand {
  return addFlags(command)
    .listOption('--cap-add <list>', 'Add a Linux capability to those of the task')
    .option('--image <string>', 'The image with your tools (default: busybox)')
    .option('--with-registry-auth', 'Send your registry login for that image to the node');
}

export function addOneOffCommands(service: ShoalCommand, context: Context): void {
  addRunFlags(
    service
      .command('run')
      .description("Run a command in a new container with a service's settings")
      .argument('<service>', 'A service, or the replica whose volumes to mount (db.2)'),
  )
    .examples(
      'shoal service run web -- rake db:seed',
      'shoal service run --volumes writable web sh',
    )
    .action((name: string, words: string[], given: RunFlags, self: ShoalCommand) => {
      const { command, flags } = readCommand(words, given, self, addRunFlags);
      if (flags.end) return endCommands(context, name, command);
      const call = { url: path`/shoal/v1/services/${name}/run`, body: { Volumes: flags.volumes } };
      return runOneOff(context, call, command, flags);
    });
  addDebugFlags(
    service
      .command('debug')
      .description('Look into a task with the tools of another image')
      .argument('<service|task>', taskHelp),
  )
    .examples('shoal service debug --image busybox web.2', 'shoal service debug web -- netstat -tl')
    .action(async (name: string, words: string[], given: DebugFlags, self: ShoalCommand) => {
      const { command, flags } = readCommand(words, given, self, addDebugFlags);
      const Image = withTag(flags.image ?? 'busybox');
      const headers = flags.withRegistryAuth ? await registryHeaders(context, Image) : {};
      const url = path`/shoal/v1/services/${name}/debug`;
      const call = { url, body: { Image, CapAdd: flags.capAdd }, headers };
      return runOneOff(context, call, command, flags);
    });
}
