/** `shoal start`, `stop`, `kill`, `rm` and the other commands for the state of containers. */
import type { Command } from 'commander';
import { Exit } from '#lib/process/exit';
import { path } from '#services/client/api';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { changeEach, forEachName } from '../each.ts';
import { attachUser, readContainer } from './attach.ts';
import { requireKeyboard } from './session.ts';

interface StartFlags {
  readonly attach?: boolean;
  readonly interactive?: boolean;
  readonly detachKeys?: string;
}

async function start(
  context: Context,
  names: readonly string[],
  { attach, interactive, detachKeys }: StartFlags,
): Promise<void> {
  if (attach === true || interactive === true) {
    const [name = '', ...more] = names;
    if (more.length > 0) throw new Error('you cannot start and attach multiple containers at once');
    const { Config, HostConfig } = await readContainer(context, name);
    const hasInput = interactive === true && Config.OpenStdin;
    requireKeyboard(context.console(), hasInput, Config.Tty);
    const isRemoved = HostConfig.AutoRemove;
    const how = { hasTerminal: Config.Tty, hasInput, detachKeys, passesSignals: true, isRemoved };
    const startNow = () => context.client().post<void>(path`/containers/${name}/start`);
    const code = await attachUser(context, name, how, startNow);
    if (code !== 0) throw new Exit(code);
    return;
  }
  await changeEach(context, names, (name) =>
    context.client().post(path`/containers/${name}/start`),
  );
}

function stopCommand(context: Context, verb: 'stop' | 'restart', description: string): Command {
  return new ShoalCommand(verb)
    .description(description)
    .argument('<container...>')
    .option('-t, --time <int>', 'How many seconds a container may take to stop')
    .examples(`shoal ${verb} --time 30 web`)
    .action((names: string[], { time }: { time?: string }) =>
      changeEach(context, names, (name) =>
        context.client().post(path`/containers/${name}/${verb}`, { query: { t: time } }),
      ),
    );
}

function killCommand(context: Context): Command {
  return new ShoalCommand('kill')
    .description('Send a signal to containers')
    .argument('<container...>')
    .option('-s, --signal <string>', 'The signal, in place of KILL')
    .examples('shoal kill --signal HUP web')
    .action((names: string[], { signal }: { signal?: string }) =>
      changeEach(context, names, (name) =>
        context.client().post(path`/containers/${name}/kill`, { query: { signal } }),
      ),
    );
}

function waitCommand(context: Context): Command {
  return new ShoalCommand('wait')
    .description('Wait until containers have stopped, and print their exit codes')
    .argument('<container...>')
    .examples('shoal wait import')
    .action((names: string[]) =>
      forEachName(names, async (name) => {
        const { StatusCode } = await context.client().post(path`/containers/${name}/wait`);
        context.print(`${StatusCode}\n`);
      }),
    );
}

interface RemoveFlags {
  readonly force?: boolean;
  readonly volumes?: boolean;
}

async function remove(
  context: Context,
  names: readonly string[],
  { force, volumes }: RemoveFlags,
): Promise<void> {
  await changeEach(context, names, (name) =>
    context.client().delete(path`/containers/${name}`, { force, v: volumes }),
  );
}

/** A command that does one thing to each container. */
function simpleCommand(context: Context, name: string, description: string): Command {
  return new ShoalCommand(name)
    .description(description)
    .argument('<container...>')
    .examples(`shoal ${name} web`)
    .action((names: string[]) =>
      changeEach(context, names, (container) =>
        context.client().post(`${path`/containers/${container}`}/${name}`),
      ),
    );
}

function renameCommand(context: Context): Command {
  return new ShoalCommand('rename')
    .description('Rename a container')
    .argument('<container>')
    .argument('<new-name>')
    .examples('shoal rename web old-web')
    .action(async (container: string, name: string) => {
      await context.client().post(path`/containers/${container}/rename`, { query: { name } });
    });
}

export function lifeCommands(context: Context): Command[] {
  const starting = new ShoalCommand('start')
    .description('Start containers that are new or have stopped')
    .argument('<container...>')
    .option('-a, --attach', "Show the container's output, and pass signals on to it")
    .option('--detach-keys <string>', 'Keys that detach the terminal, in place of ctrl-p,ctrl-q')
    .option('-i, --interactive', 'Like --attach, and also send it STDIN')
    .examples('shoal start web', 'shoal start -ai shell')
    .action((names: string[], flags: StartFlags) => start(context, names, flags));
  const removing = new ShoalCommand('rm')
    .description('Remove containers')
    .argument('<container...>')
    .option('-f, --force', 'Kill a container first if it runs')
    .option('-v, --volumes', 'Also remove its anonymous volumes')
    .examples('shoal rm --force web')
    .action((names: string[], flags: RemoveFlags) => remove(context, names, flags));
  return [
    starting,
    stopCommand(context, 'stop', 'Ask containers to stop, and kill those that take too long'),
    stopCommand(context, 'restart', 'Stop containers and start them again'),
    killCommand(context),
    waitCommand(context),
    removing,
    simpleCommand(context, 'pause', 'Freeze the processes of containers'),
    simpleCommand(context, 'unpause', 'Let paused containers continue'),
    renameCommand(context),
  ];
}
