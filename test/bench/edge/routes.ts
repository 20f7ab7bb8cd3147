/** How soon a new route answers, and what many routes cost a node. */
import { readFileSync } from 'node:fs';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { EdgeLab } from '../../e2e/edge/edge-lab.ts';
import { recordedPid } from '../../e2e/support/lab-folder.ts';
import { secondsSince } from '../skeleton/measurement.ts';
import { answers, type Frontend, pidsOf } from './proxies.ts';

const routesPerService = 100;
const bytesPerKiB = 1024;
const bytesPerMB = 1e6;

function everywhere(lab: EdgeLab, { ask }: Frontend, host: string): Promise<unknown> {
  const nodes = lab.hosts.map((node) => answers({ ...ask, host, gate: lab.gate(node, 443) }, 20));
  return Promise.all(nodes);
}

/** The seconds from the request until all nodes serve a new host with its certificate. */
export async function timeNewRoute(lab: EdgeLab, edge: Frontend, host: string): Promise<number> {
  const { Spec, Version } = await lab.get<ServiceJson>('m1', '/services/shop');
  const routes = `${Spec.Labels?.['shoal.route']},${host}:8080`;
  const spec = { ...Spec, Labels: { ...Spec.Labels, 'shoal.route': routes } };
  const began = performance.now();
  const path = `/services/shop/update?version=${Version.Index}`;
  const { status, body } = await lab.http('m1', 'POST', path, spec);
  if (status !== 200) throw new Error(body);
  await everywhere(lab, edge, host);
  return secondsSince(began);
}

/** Adds services whose routes each have their own host and certificate. */
export async function addRoutes(lab: EdgeLab, edge: Frontend, count: number): Promise<void> {
  for (let service = 0; service < count / routesPerService; service++) {
    const hosts = Array.from({ length: routesPerService }, (_, at) => `${at}.s${service}.internal`);
    const routes = hosts.map((host) => `--route ${host}:8080`).join(' ');
    await lab.createApp(`many-${service}`, `--detach --constraint node.role==manager ${routes}`);
    await everywhere(lab, edge, hosts.at(-1) ?? '');
  }
}

/** The memory of HAProxy and of shoald on a node, in MB. In `Pss`, shared pages count in part. */
export function memoryOf(
  lab: EdgeLab,
  node: string,
  field: 'Pss' | 'Anonymous' = 'Pss',
): { proxyMB: number; daemonMB: number } {
  const pattern = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm');
  const sizeOf = (pid: number | undefined): number => {
    const line = pattern.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'latin1'));
    return (Number(line?.[1]) * bytesPerKiB) / bytesPerMB;
  };
  return {
    proxyMB: pidsOf(lab, node, 'haproxy').reduce((sum, pid) => sum + sizeOf(pid), 0),
    daemonMB: sizeOf(recordedPid(lab.path(node, 'shoald.proc'))),
  };
}
