/** `npm run bench -- apps`: the images of the examples, on Shoal and on Docker Swarm. */
import { ratioAtMost, valueAtLeast, valueAtMost } from '../../measure/goal.ts';
import type { BenchOptions } from '../../measure/options.ts';
import type { Metric } from '../../measure/report.ts';
import { runRounds } from '../skeleton/rounds.ts';
import { deployments } from './deployments.ts';
import { healthChecks } from './health.ts';
import { lostRequests } from './lost-requests.ts';
import { pgbench, postgresAway } from './postgres.ts';
import { registry } from './registry.ts';

function deploymentMetrics(name: string): Metric[] {
  return [
    {
      id: `deploy ${name}`,
      what: `${name}: first deployment → answers`,
      unit: 's',
      goal: ratioAtMost(0.9),
    },
    { id: `deploy ${name} cpu`, what: '  CPU, all nodes and the registry', unit: 's' },
    { id: `update ${name}`, what: `${name}: update → answers`, unit: 's', goal: ratioAtMost(0.4) },
    { id: `update ${name} cpu`, what: '  CPU, all nodes and the registry', unit: 's' },
  ];
}

function requestMetrics(layout: string, subject: string): Metric[] {
  const what = `failed requests in 20 updates of ${subject}`;
  return [
    { id: `${layout}Failed`, what, unit: '', goal: valueAtMost(0) },
    { id: `${layout}Sent`, what: '  of', unit: '' },
    { id: `${layout}Wait`, what: '  the slowest answer', unit: 's' },
  ];
}

const metrics: readonly Metric[] = [
  ...deploymentMetrics('shop'),
  ...deploymentMetrics('wordpress'),
  ...requestMetrics('volume', 'one replica with a volume'),
  ...requestMetrics('django', 'Django behind nginx'),
  { id: 'away', what: 'PostgreSQL away in an update', unit: 's' },
  { id: 'awayOwn', what: '  its own stop and start', unit: 's', isControl: true },
  { id: 'awayMore', what: '  the rest', unit: 's', goal: valueAtMost(0.4) },
  { id: 'pgbenchRate', what: 'pgbench by a service on another node', unit: '/s' },
  { id: 'pgbench', what: '  against node to node', unit: '×', goal: valueAtLeast(0.9) },
  { id: 'pgbenchSelectRate', what: 'the same with --select-only', unit: '/s' },
  { id: 'pgbenchSelect', what: '  against node to node', unit: '×', goal: valueAtLeast(0.9) },
  {
    id: 'health',
    what: 'CPU of all nodes, 100 checks every 10 s',
    unit: 'ms/s',
    goal: ratioAtMost(0.1),
  },
  { id: 'healthEmpty', what: '  without tasks', unit: 'ms/s' },
];

const differences = `Both sides pull from the same registry into empty image stores, and get the same stack files.
These use host ports and dnsrr, because Docker's mesh and service addresses need IPVS. The sides differ here:
- The clients of PostgreSQL use a service address on Shoal, and the task's address on Docker.
- The replica with a volume, and Django's nginx, have a route on Shoal, and Traefik in front on Docker.
- That nginx uses Django's service address on Shoal, and looks the task up each second on Docker.
- The health check is --health-http on Shoal, and busybox's wget on Docker.`;

export function runApps(options: BenchOptions): Promise<boolean> {
  const measurements = [...deployments, ...lostRequests, postgresAway, pgbench, healthChecks];
  const labSettings = {
    SHOAL_LAB_ROOT: process.env.SHOAL_LAB_ROOT || 'debian13',
    SHOALD_ARGS: `--insecure-registry ${registry}`,
  };
  return runRounds({ measurements, metrics, labSettings, footnote: differences }, options);
}
