/** Two sites with a login, headers and an access log, on the edge and on Traefik. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type EdgeLab, publishedPort } from '../../e2e/edge/edge-lab.ts';
import { mustRun } from '../../e2e/support/command.ts';
import { host as loginHost } from './proxies.ts';

export const guardedSites = [
  { id: 'a login service', name: 'asking', host: 'asking.internal' },
  { id: 'a password', name: 'basic', host: 'basic.internal' },
] as const;

const [user, password] = ['ann', 'correct-horse-battery'];
/** For h2load. */
export const passwordFlag = `--header=authorization: Basic ${btoa(`${user}:${password}`)}`;

const headers = {
  'Strict-Transport-Security': 'max-age=31536000',
  'X-Frame-Options': 'DENY',
  'X-Content-Type-Options': 'nosniff',
};

/** The service `shop` is the login. Traefik gets the hash that htpasswd writes by default. */
export async function startGuardedSites(lab: EdgeLab): Promise<void> {
  const file = join(lab.directory, 'users');
  writeFileSync(file, `${user}:${password}\n`);
  await lab.mustShoal('m1', `secret create users ${file}`);
  const hash = (await mustRun('openssl', ['passwd', '-apr1', password])).trim();
  const logins = {
    asking: {
      own: `--route-auth ${loginHost}/verify --route-auth-headers Remote-User`,
      peer: [
        `forwardauth.address=http://${lab.address('m1')}:${publishedPort}/verify`,
        'forwardauth.authResponseHeaders=Remote-User',
      ],
    },
    basic: { own: '--route-users users', peer: [`basicauth.users=${user}:${hash}`] },
  };
  const pairs = Object.entries(headers);
  for (const [at, { name, host }] of guardedSites.entries()) {
    const labels = [
      ...['enable=true', 'swarm.network=ingress'],
      ...[`rule=Host(\`${host}\`)`, 'tls=true', `middlewares=${name},${name}-headers`].map(
        (one) => `http.routers.${name}.${one}`,
      ),
      `http.services.${name}.loadbalancer.server.port=8080`,
      ...logins[name].peer.map((one) => `http.middlewares.${name}.${one}`),
      ...pairs.map(
        (pair) =>
          `http.middlewares.${name}-headers.headers.customResponseHeaders.${pair.join('=')}`,
      ),
    ];
    const flags = [
      `--route ${host}:8080 --publish ${publishedPort + 1 + at}:8080 --replicas ${lab.hosts.length}`,
      `${logins[name].own} --route-log`,
      ...pairs.map((pair) => `--route-headers ${pair.join(':')}`),
      ...labels.map((label) => `--label traefik.${label}`),
    ];
    await lab.createApp(name, flags.join(' '));
  }
}
