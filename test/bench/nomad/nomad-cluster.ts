/** Nomad in infra/lab: a server on each manager, and a client on every host. */
import { join } from 'node:path';
import { checkout } from '../checkout.ts';
import { hostsOf } from '../cluster/cluster.ts';
import { LabHosts } from '../cluster/lab-hosts.ts';
import { settleMs } from '../cluster/swarm-api.ts';
import { HttpClient, removersMax } from '../http.ts';
import { until } from '../until.ts';

const httpPort = 4646;
const waiting = { deadlineMs: settleMs, periodMs: 200 };

interface Health {
  readonly FailureTolerance: number;
  readonly Servers: readonly { readonly Name: string; readonly Leader: boolean }[];
}

export class NomadCluster extends LabHosts {
  constructor(program: string) {
    const daemon = `${join(import.meta.dirname, 'agent.sh')} ${program}`;
    super({ ...checkout, title: 'Nomad' }, { SHOALD: daemon });
  }

  /** The lab's `up` would wait for a Docker API, so the daemons start afterwards. */
  protected override async startDaemons(): Promise<void> {
    await this.lab(['up', '--bare'], { SHOALD: '' });
    for (const host of hostsOf(this)) await this.start(host);
    await this.settle();
  }

  /** Runs `use` with a client for the HTTP API of the host. */
  async withClient<T>(
    host: string,
    connections: number,
    use: (client: HttpClient) => Promise<T>,
  ): Promise<T> {
    const client = new HttpClient(() => this.connect(host, httpPort), connections);
    try {
      return await use(client);
    } finally {
      client.close();
    }
  }

  /** Brings the cluster back to an empty, healthy state. Returns the leader. */
  async settle(): Promise<string> {
    const leader = await until({ what: 'all nodes ready', ...waiting }, () => this.#leader());
    await this.withClient(leader, removersMax, (client) =>
      until({ what: 'no jobs and no allocations', ...waiting }, () => purge(client)),
    );
    return leader;
  }

  /** Undefined unless all servers are healthy and follow one leader, and all clients are ready. */
  async #leader(): Promise<string | undefined> {
    const get = <T>(host: string, path: string): Promise<T> =>
      this.withClient(host, 1, (client) => client.must('GET', path));
    const views = await Promise.all(
      this.managers.map((host) => get<string>(host, '/v1/status/leader?stale')),
    );
    const [address = ''] = new Set(views).size === 1 ? views : [];
    if (address === '') return undefined;
    const health = await get<Health>('m1', '/v1/operator/autopilot/health');
    const nodes = await get<readonly { readonly Status: string }[]>('m1', '/v1/nodes');
    const ready = nodes.filter(({ Status }) => Status === 'ready');
    if (health.FailureTolerance < 1 || ready.length < hostsOf(this).length) return undefined;
    // A server's name is its host's, with the region appended.
    return health.Servers.find(({ Leader }) => Leader)?.Name.split('.')[0];
  }
}

/** Resolves to true if there was nothing left to remove. */
async function purge(client: HttpClient): Promise<true | undefined> {
  const jobs = await client.must<readonly { readonly ID: string }[]>('GET', '/v1/jobs');
  await client.deleteAll(jobs.map(({ ID }) => `/v1/job/${ID}?purge=true`));
  const allocations = await client.must<readonly unknown[]>('GET', '/v1/allocations');
  if (jobs.length + allocations.length === 0) return true;
  await client.must('PUT', '/v1/system/gc');
  return undefined;
}
