/** `shoal route fallback`. */
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import { makeFallback } from '#services/workflows/traefik/fallback/fallback';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { withQuestions } from '../../terminal/consent.ts';

export function addFallbackCommand(route: ShoalCommand, context: Context): void {
  route
    .command('fallback')
    .summary('Put a running Traefik behind the edge')
    .description(
      'Put a running Traefik, or another proxy, behind the edge. Routes take its ports 80 and ' +
        '443, and it gets all hosts that have no route, with the PROXY protocol. Its tasks restart ' +
        'at most once. If its sites do not come back, the service is restored.',
    )
    .argument('<service>')
    .option('-y, --yes', 'Go on without asking if HTTP/3 would bypass the edge')
    .examples('shoal route fallback proxy_traefik')
    .action((name: string, flags: ConsentFlags) =>
      makeFallback(withQuestions(context), name, flags),
    );
}
