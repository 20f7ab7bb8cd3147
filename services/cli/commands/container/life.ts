/** `shoal start`, `stop`, `kill`, `rm` and the other commands for the state of containers. */
import type { Command } from 'commander';
import { Exit } from '#lib/process/exit';
import { path } from '#services/shared/client/api';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { changeEach, forEachName } from '../each.ts';
import { attachUser, readContainer } from './attach.ts';
import { hintAtService } from './service-hint.ts';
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

/** A command that posts its name to each container, with the query that its flags make. */
function verbCommand(context: Context, verb: string, description: string): ShoalCommand {
  return new ShoalCommand(verb)
    .description(description)
    .argument('<container...>')
    .examples(`shoal ${verb} web`)
    .action((names: string[], { time, signal }: { time?: string; signal?: string }) =>
      changeEach(context, names, (name) => {
        const query = { t: time, signal };
        const call = context.client().post(path`/containers/${name}/${verb}`, { query });
        return verb === 'restart' ? call.catch(hintAtService(context, verb, name)) : call;
      }),
    );
}

function stopCommand(context: Context, verb: 'stop' | 'restart', description: string): Command {
  return verbCommand(context, verb, description)
    .option('-t, --time <int>', 'How many seconds a container may take to stop')
    .examples(`shoal ${verb} --time 30 web`);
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
    .action((names: string[], { force, volumes }: RemoveFlags) =>
      changeEach(context, names, (name) =>
        context.client().delete(path`/containers/${name}`, { force, v: volumes }),
      ),
    );
  return [
    starting,
    stopCommand(context, 'stop', 'Ask containers to stop, and kill those that take too long'),
    stopCommand(context, 'restart', 'Stop containers and start them again'),
    verbCommand(context, 'kill', 'Send a signal to containers')
      .option('-s, --signal <string>', 'The signal, in place of KILL')
      .examples('shoal kill --signal HUP web'),
    waitCommand(context),
    removing,
    verbCommand(context, 'pause', 'Freeze the processes of containers'),
    verbCommand(context, 'unpause', 'Let paused containers continue'),
    renameCommand(context),
  ];
}
