/** The two proxies in front of one service: the edge, and Traefik with its defaults on m1. */
import { readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Ask, echo } from '../../e2e/edge/client.ts';
import { type EdgeLab, peerPort, publishedPort } from '../../e2e/edge/edge-lab.ts';
import { mustRun } from '../../e2e/support/command.ts';
import { recordedPid } from '../../e2e/support/lab-folder.ts';
import { clientPath } from '../../support/current-clients.ts';
import { stepMs } from '../skeleton/measurement.ts';
import { until } from '../until.ts';

export const host = 'shop.internal';

export interface Frontend {
  /** The name of its processes. */
  readonly program: 'haproxy' | 'traefik';
  readonly port: number;
  /** A request to it on m1. */
  readonly ask: Ask;
}

/** Traefik finds the tasks at their addresses on `ingress`, so both proxies use the same path. */
export function traefikLabels(name: string, site: string): string[] {
  return [
    'traefik.enable=true',
    'traefik.swarm.network=ingress',
    `traefik.http.routers.${name}.rule=Host(\`${site}\`)`,
    `traefik.http.routers.${name}.tls=true`,
    `traefik.http.routers.${name}.observability.accessLogs=false`,
    `traefik.http.services.${name}.loadbalancer.server.port=8080`,
  ];
}

export function answers(ask: Ask, periodMs = 100): Promise<unknown> {
  return until({ what: `${ask.host} answers`, deadlineMs: stepMs, periodMs }, () => echo(ask));
}

/** Creates the service with one task on each node. */
export async function startEdge(lab: EdgeLab): Promise<Frontend> {
  const labels = traefikLabels('shop', host)
    .map((label) => `--label ${label}`)
    .join(' ');
  const ports = `--route ${host}:8080 --publish ${publishedPort}:8080`;
  await lab.createApp('shop', `${ports} --replicas ${lab.hosts.length} ${labels}`);
  const ask = { gate: lab.gate('m1', 443), host, ca: await lab.mustShoal('m1', 'route ca') };
  await answers(ask);
  return { program: 'haproxy', port: 443, ask };
}

/** Its certificate has a P-256 key, like that of the edge. */
export async function startTraefik(lab: EdgeLab): Promise<Frontend> {
  const [certFile, keyFile] = [join(lab.directory, 'peer.crt'), join(lab.directory, 'peer.key')];
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${host}`;
  const files = ['-out', certFile, '-keyout', keyFile];
  await mustRun('openssl', [
    ...request.split(' '),
    '-addext',
    `subjectAltName=DNS:${host}`,
    ...files,
  ]);
  const settings = join(lab.directory, 'traefik.yml');
  writeFileSync(settings, JSON.stringify({ tls: { certificates: [{ certFile, keyFile }] } }));
  const flags = [
    '--global.checkNewVersion=false',
    `--entryPoints.secure.address=:${peerPort}`,
    `--providers.file.filename=${settings}`,
    `--providers.swarm.endpoint=unix://${lab.socket('m1')}`,
    '--providers.swarm.exposedByDefault=false',
    `--accessLog.filePath=${join(lab.directory, 'peer-access.log')}`,
  ];
  await lab.spawn('m1', 'traefik', clientPath('traefik'), ...flags);
  const ask = { gate: lab.gate('m1', peerPort), host, ca: readFileSync(certFile, 'utf8') };
  await answers(ask);
  return { program: 'traefik', port: peerPort, ask };
}

/** The processes of a program on a host of the lab. */
export function pidsOf(lab: EdgeLab, node: string, program: string): number[] {
  const namespace = readlinkSync(`/proc/${recordedPid(lab.path(node, 'init.proc'))}/ns/net`);
  const isWanted = (pid: string): boolean => {
    try {
      const name = readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
      return name === program && readlinkSync(`/proc/${pid}/ns/net`) === namespace;
    } catch {
      // The entry is not a process, or the process has ended.
      return false;
    }
  };
  return readdirSync('/proc').filter(isWanted).map(Number);
}
