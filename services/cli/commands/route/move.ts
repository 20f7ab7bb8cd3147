/** `shoal route move`: gives a route to another service without a failed request. */
import type { RouteMoveJson } from '#services/shared/api-types/edge';
import { awaitProtections } from '#services/workflows/deploy/routes/protections';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';

interface MoveFlags {
  readonly force?: boolean;
}

async function move(context: Context, route: string, to: string, flags: MoveFlags): Promise<void> {
  const [, service, port = '0'] = /^([^:]+)(?::([1-9]\d{0,4}))?$/.exec(to) ?? [];
  if (service === undefined) {
    throw new Error(`${JSON.stringify(to)} is not a target: write SERVICE[:PORT], as in web:8080`);
  }
  const body = { Route: route, Service: service, Port: Number(port), Force: flags.force === true };
  const { ServiceName, Port, Moved, CopiedLabels, Warnings } = await context
    .client()
    .post<RouteMoveJson>('/shoal/v1/routes/move', { body });
  for (const { Route, From } of Moved) {
    context.print(`${Route} moved from ${From} to ${ServiceName}:${Port}\n`);
  }
  if (CopiedLabels.length > 0) {
    context.note(`${ServiceName} also got the labels ${CopiedLabels.join(', ')}\n`);
  }
  for (const warning of Warnings) context.note(`${ServiceName}: ${warning}\n`);
  await awaitProtections(context, [ServiceName], {});
  context.note('If stack files define these services, change their labels before you deploy.\n');
}

export function addMoveCommand(route: ShoalCommand, context: Context): void {
  route
    .command('move')
    .summary('Move a route to another service without failing a request')
    .description(
      'Move a route to another service without failing a request. A host that moves to ' +
        'another stack takes all its paths along.',
    )
    .argument('<route>', 'HOST or HOST/PATH')
    .argument('<service>', 'The running service that gets it, as SERVICE[:PORT]')
    .option('--force', 'Move it even if it loses a protection or its certificate')
    .examples('shoal route move wiki.example.com wiki_web:8000')
    .action((from: string, to: string, flags: MoveFlags) => move(context, from, to, flags));
}
