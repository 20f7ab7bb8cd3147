/** The POSTs that a proxy loses because a server closes a connection just as it is reused. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type EdgeLab, libraries, publishedPort } from '../../e2e/edge/edge-lab.ts';
import { stepMs } from '../skeleton/measurement.ts';
import { until } from '../until.ts';
import { type Frontend, traefikLabels } from './proxies.ts';
import { postFlag, successesOf } from './requests.ts';

const testdata = join(import.meta.dirname, 'testdata');
const [nginx, python] = ['/usr/sbin/nginx', '/usr/bin/python3'];
/** Flags of h2load for 500 requests a second. */
const paced = ['--h1', '--clients=20', '--rps=25'];

export interface ClosingServer {
  readonly name: string;
  readonly what: string;
  readonly isInstalled: boolean;
  readonly script: string;
}

export const closingServers: readonly ClosingServer[] = [
  {
    name: 'nginx',
    what: 'nginx reloads each second',
    isInstalled: existsSync(nginx),
    script: `${nginx} -e stderr -c ${testdata}/nginx.conf & while sleep 1; do kill -HUP $!; done`,
  },
  {
    name: 'gunicorn',
    what: 'gunicorn has threads and max_requests 1000',
    isInstalled: existsSync('/usr/lib/python3/dist-packages/gunicorn'),
    // Its workers without threads close each connection after the answer, so nothing is shared.
    // A worker that exits waits for the timeout if a proxy has opened a connection and left it unused.
    script:
      `exec ${python} -m gunicorn --bind :8080 --workers 2 --threads 4 --max-requests 1000 ` +
      `--timeout 3 --chdir ${testdata} orders`,
  },
];

/** Runs the machine's server as a service with one task during `work`. */
export async function withServer(
  lab: EdgeLab,
  { name, script }: ClosingServer,
  work: () => Promise<void>,
): Promise<void> {
  const host = `${name}.internal`;
  const flags = [
    `--route ${host}:8080 --publish ${publishedPort + 100}:8080 --stop-grace-period 1s`,
    ...traefikLabels(name, host).map((label) => `--label ${label}`),
    ...[nginx, python, testdata, ...libraries]
      .filter((path) => existsSync(path))
      .map((path) => `--mount type=bind,src=${path},dst=${path},readonly`),
  ];
  const line = `service create --name ${name} --no-resolve-image ${flags.join(' ')}`;
  await lab.mustShoal('m1', line, 'busybox', 'sh', '-c', script);
  await work();
  await lab.mustShoal('m1', `service rm ${name}`);
}

export async function failedPosts(
  lab: EdgeLab,
  proxy: Frontend,
  { name }: ClosingServer,
  requests: number,
): Promise<number> {
  const site = `${name}.internal`;
  await until(
    { what: `${site} answers`, deadlineMs: stepMs, periodMs: 500 },
    async () => (await successesOf(lab, proxy, site, [1, []])) === 1 || undefined,
  );
  return requests - (await successesOf(lab, proxy, site, [requests, [...paced, postFlag(lab)]]));
}
