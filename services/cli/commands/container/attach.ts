/** Attaches the user to a container's main process, and `shoal attach`. */

import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import type { Command } from 'commander';
import { Exit } from '#lib/process/exit';
import type { ContainerJson } from '#services/shared/api-types/node';
import { path } from '#services/shared/client/api';
import type { Talk } from '#services/shared/client/client';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import type { TerminalSize } from '../../terminal/console.ts';
import { connectUser, followSize, requireKeyboard, sizeQuery } from './session.ts';

export interface AttachOptions {
  readonly hasTerminal: boolean;
  readonly hasInput: boolean;
  readonly detachKeys: string | undefined;
  /** Whether Ctrl-C without a terminal is sent to the container. */
  readonly passesSignals: boolean;
  /** Whether the container is removed after its end. */
  readonly isRemoved: boolean;
}

/** Reads the settings of a container that decide how a user is attached to it. */
export async function readContainer(context: Context, name: string): Promise<ContainerJson> {
  return context.client().get<ContainerJson>(path`/containers/${name}/json`);
}

/** Whether the user has left the process with the detach keys. */
async function isStillRunning(context: Context, id: string): Promise<boolean> {
  const container = await context.client().find<ContainerJson>(path`/containers/${id}/json`);
  return container?.State.Status === 'running';
}

/**
 * Attaches and waits before the start, so that nothing of a short-lived container is missed.
 * Returns the exit code, or 0 if the user left.
 */
export async function attachUser(
  context: Context,
  id: string,
  options: AttachOptions,
  start: () => Promise<void> = async () => undefined,
): Promise<number> {
  const client = context.client();
  const { hasInput, detachKeys } = options;
  const streams = { stream: '1', stdout: '1', stderr: '1', ...(hasInput ? { stdin: '1' } : {}) };
  const query = { ...streams, detachKeys };
  const talk = await client.talk(path`/containers/${id}/attach`, { query });
  const condition = options.isRemoved ? 'removed' : 'next-exit';
  let ended: IncomingMessage | undefined;
  try {
    ended = await client.open('POST', path`/containers/${id}/wait`, { query: { condition } });
    await start();
    return await follow(context, id, options, talk, ended);
  } finally {
    // An open connection would keep this program alive.
    talk.output.destroy();
    ended?.destroy();
  }
}

/** `ended` is the answer that tells the exit code. */
async function follow(
  context: Context,
  id: string,
  options: AttachOptions,
  talk: Talk,
  ended: IncomingMessage,
): Promise<number> {
  const client = context.client();
  const console = context.console();
  const { hasTerminal, hasInput } = options;
  const resize = (size: TerminalSize) =>
    client.post(path`/containers/${id}/resize`, { query: sizeQuery(size) });
  const endResize = followSize(console, { hasTerminal, resize });
  const failures: unknown[] = [];
  const interrupt = (): void => {
    const signal = { query: { signal: 'SIGINT' } };
    client.post(path`/containers/${id}/kill`, signal).catch((error) => failures.push(error));
  };
  const endInterrupt = options.passesSignals ? context.onInterrupt(interrupt) : () => undefined;
  try {
    await connectUser(console, talk, { hasTerminal, hasInput, resize });
    if (hasTerminal && (await isStillRunning(context, id))) return 0;
    const { StatusCode } = (await json(ended)) as { StatusCode: number };
    if (failures.length > 0) throw failures[0];
    return StatusCode;
  } finally {
    endResize();
    endInterrupt();
  }
}

interface AttachFlags {
  readonly detachKeys?: string;
  readonly stdin?: boolean;
  readonly sigProxy?: boolean;
}

async function attach(context: Context, name: string, flags: AttachFlags): Promise<void> {
  const { Config, HostConfig, State } = await readContainer(context, name);
  if (State.Status === 'paused') {
    throw new Error('You cannot attach to a paused container, unpause it first');
  }
  if (State.Status !== 'running') {
    throw new Error('You cannot attach to a stopped container, start it first');
  }
  const hasInput = flags.stdin !== false && Config.OpenStdin;
  requireKeyboard(context.console(), hasInput, Config.Tty);
  const code = await attachUser(context, name, {
    hasTerminal: Config.Tty,
    hasInput,
    detachKeys: flags.detachKeys,
    passesSignals: flags.sigProxy !== false,
    isRemoved: HostConfig.AutoRemove,
  });
  if (code !== 0) throw new Exit(code);
}

export function attachCommands(context: Context): Command[] {
  const attaching = new ShoalCommand('attach')
    .description("Connect this terminal to a container's main process")
    .argument('<container>')
    .option('--detach-keys <string>', 'Keys that detach the terminal, in place of ctrl-p,ctrl-q')
    .option('--no-stdin', 'Only show output, and send no input')
    .option('--sig-proxy', 'Send Ctrl-C to the process', true)
    .examples('shoal attach shell')
    .action((name: string, flags: AttachFlags) => attach(context, name, flags));
  return [attaching];
}
