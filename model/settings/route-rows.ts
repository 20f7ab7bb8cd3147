/** The rows of the table of settings for routes. */

import { rowsOf } from './row.ts';
import { addressBlock } from './types/edge.ts';
import { parseRoute, routeLabel, routeSyntax } from './types/route.ts';
import * as routeValues from './types/route-options.ts';
import { duration, durationOrOff, list, text, word } from './values.ts';

const routes = rowsOf('routes', 'operator', 'service');
const fallback = rowsOf('routes', 'admin', 'service');
const route = { syntax: routeSyntax, parse: parseRoute };

export const routeSettings = {
  route: routes(routeLabel, list(route), {
    initial: '',
    listFlag: { name: 'route', add: 'Add a route, or replace it', remove: 'Remove a route' },
    help: `Serve the service by HTTPS under a name (${routeSyntax})`,
  }),
  routeProtocol: routes('shoal.route.protocol', word('http', 'h2c', 'https'), {
    initial: 'http',
    needs: 'shoal.route',
    flag: '--route-protocol <string>',
    help: 'Protocol of the tasks; h2c for gRPC',
  }),
  routeHttp: routes('shoal.route.http', word('redirect', 'serve'), {
    initial: 'redirect',
    needs: 'shoal.route',
    flag: '--route-http <string>',
    help: 'What happens to requests without TLS',
  }),
  routeCertificate: routes('shoal.route.certificate', text('the name of a secret'), {
    needs: 'shoal.route',
    flag: '--route-certificate <secret>',
    help: 'Secret with the certificate and its key, in PEM',
  }),
  routeDrain: routes('shoal.route.drain', duration('1s', '1h'), {
    initial: '10s',
    needs: 'shoal.route',
    flag: '--route-drain <duration>',
    help: 'How long a stopping task has to finish its requests',
  }),
  routeWait: routes('shoal.route.wait', durationOrOff('5m'), {
    initial: '30s',
    needs: 'shoal.route',
    flag: '--route-wait <duration>',
    help: 'How long requests wait while planned work has stopped the last task; 0s for not at all',
  }),
  routeRepeat: routes('shoal.route.repeat', word('safe', 'never'), {
    initial: 'safe',
    needs: 'shoal.route',
    flag: '--route-repeat <string>',
    help: 'Whether a dropped GET, HEAD or OPTIONS is sent again',
  }),
  routeAllow: routes('shoal.route.allow', routeValues.filled(list(addressBlock)), {
    needs: 'shoal.route',
    flag: '--route-allow <list>',
    help: 'Serve only clients with these addresses (192.0.2.0/24)',
  }),
  routeDenyPaths: routes(
    'shoal.route.deny-paths',
    routeValues.filled(list(routeValues.deniedPath)),
    {
      needs: 'shoal.route',
      flag: '--route-deny-paths <list>',
      help: 'Respond with 404 to these paths and all below them',
    },
  ),
  routeUsers: routes('shoal.route.users', routeValues.secretName, {
    needs: 'shoal.route',
    flag: '--route-users <secret>',
    help: 'Ask for a password; the secret has lines NAME:PASSWORD',
  }),
  routeAuth: routes('shoal.route.auth', routeValues.login, {
    needs: 'shoal.route',
    flag: '--route-auth <address>',
    help: 'Check each request with the login service at this route (HOST/PATH)',
  }),
  routeAuthHeaders: routes('shoal.route.auth-headers', list(routeValues.authHeader), {
    needs: 'shoal.route.auth',
    flag: '--route-auth-headers <list>',
    help: "Headers of the login service's response to pass on to the tasks",
  }),
  routeLimit: routes('shoal.route.limit', routeValues.requestLimit, {
    needs: 'shoal.route',
    flag: '--route-limit <rate>',
    help: 'Most requests of one client on a node (100/s, 600/m)',
  }),
  routeHeaders: routes('shoal.route.headers', routeValues.headers, {
    needs: 'shoal.route',
    flag: '--route-headers <list>',
    help: 'Set response headers ("X-Frame-Options: DENY")',
  }),
  routeCompress: routes('shoal.route.compress', word('true', 'false'), {
    initial: 'false',
    needs: 'shoal.route',
    flag: '--route-compress',
    help: 'Compress text with gzip',
  }),
  routeStrip: routes('shoal.route.strip', word('true', 'false'), {
    initial: 'false',
    needs: 'shoal.route',
    flag: '--route-strip',
    help: "Remove the route's path from requests",
  }),
  routeCanonical: routes('shoal.route.canonical', routeValues.canonicalHost, {
    needs: 'shoal.route',
    flag: '--route-canonical <host>',
    help: "Redirect the service's other hosts to this one",
  }),
  routeLog: routes('shoal.route.log', word('true', 'false'), {
    initial: 'false',
    needs: 'shoal.route',
    flag: '--route-log',
    help: 'Keep an access log for "shoal route logs"',
  }),
  routeFallback: fallback('shoal.route.fallback', routeValues.fallbackPorts, {
    flag: '--route-fallback <ports>',
    help: 'Send requests for hosts without a route to these ports of the tasks (80,443)',
  }),
} as const;
