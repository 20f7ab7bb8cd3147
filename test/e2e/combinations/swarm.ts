/** A lab as the story of a combination uses it. */
import assert from 'node:assert/strict';
import { PortConfigPublishMode, type ServiceSpec } from '#proto/gen/swarm';
import { serviceSpec } from '#services/daemon/api/convert/spec/service-spec';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import {
  broken,
  type Seen,
  type SeenTask,
  type Swarm,
  versionOf,
  versionVariable,
} from '../../combinations/swarm.ts';
import type { EdgeLab } from '../edge/edge-lab.ts';
import type { TaskJson } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 180_000;
const prelude = `[ $${versionVariable} != ${broken} ] || exit 1; echo $${versionVariable} >/index.html`;
const scripts = {
  server: `${prelude}; trap exit TERM; httpd -f -h / & wait`,
  job: `${prelude}; trap exit TERM; httpd -h /; sleep 0.5`,
};

export class LabSwarm implements Swarm {
  readonly nodes: Swarm['nodes'];
  readonly #lab: EdgeLab;
  /** By the id of the node. */
  readonly #hosts: ReadonlyMap<string, string>;
  /** By name. Tasks are found by the id after their service is removed. */
  readonly #ids = new Map<string, string>();

  constructor(lab: EdgeLab, hosts: ReadonlyMap<string, string>) {
    this.#lab = lab;
    this.#hosts = hosts;
    this.nodes = lab.hosts.map((name) => ({ name, isManager: name.startsWith('m') }));
  }

  program(kind: 'server' | 'job', version: string): ReturnType<Swarm['program']> {
    const env = [`${versionVariable}=${version}`];
    return { image: 'busybox:latest', command: ['sh', '-c', scripts[kind]], env };
  }

  async deploy(spec: ServiceSpec): Promise<string | undefined> {
    const name = spec.annotations?.name ?? '';
    const json = serviceSpec.encode(spec);
    const { status, body } = this.#ids.has(name)
      ? await this.#update(name, '', json)
      : await this.#lab.http('m1', 'POST', '/services/create', json);
    if (status >= 400) return body;
    this.#ids.set(name, this.#ids.get(name) ?? JSON.parse(body).ID);
    return undefined;
  }

  async rollBack(name: string): Promise<void> {
    const { status, body } = await this.#update(name, '&rollback=previous');
    assert.equal(status, 200, body);
  }

  /** The release may have moved on, and the story asks again if it has not. */
  async promote(name: string): Promise<void> {
    await this.#lab.http('m1', 'POST', `/shoal/v1/services/${name}/promote`);
  }

  async remove(name: string): Promise<void> {
    await this.#lab.mustDocker('m1', 'service', 'rm', name);
  }

  async setAvailability(
    node: string,
    wanted: Parameters<Swarm['setAvailability']>[1],
  ): Promise<void> {
    const label = `shoal.volumes.drain=${wanted === 'careful drain' ? 'move' : 'wait'}`;
    const flags = ['--label-add', label, '--availability', wanted === 'active' ? wanted : 'drain'];
    await this.#lab.mustDocker('m1', 'node', 'update', ...flags, node);
  }

  async see(name: string): Promise<Seen> {
    const { status, body } = await this.#lab.http('m1', 'GET', `/services/${name}`);
    const service: ServiceJson | undefined = status === 200 ? JSON.parse(body) : undefined;
    const { State, Step = 1, Steps = [], StepStartedAt } = service?.ReleaseStatus ?? {};
    const tasks = service ? await this.#lab.tasks('m1', name) : await this.#leftTasks(name);
    return {
      version: service && versionOf(service.Spec.TaskTemplate?.ContainerSpec?.Env),
      update: service?.UpdateStatus?.State ?? '',
      holds:
        State === 'holding' && StepStartedAt !== undefined && Steps[Step - 1]?.Hold === undefined,
      // A problem is listed after a time. The simulator checks that.
      isListed: undefined,
      tasks: tasks.map((task) => this.#seenTask(task)),
    };
  }

  async ask(spec: ServiceSpec, version: string): Promise<void> {
    const { name = '', labels = {} } = spec.annotations ?? {};
    const requests: string[][] = [];
    const [host] = labels['shoal.route']?.split(':') ?? [];
    const [port] = spec.endpoint?.ports ?? [];
    for (const address of this.#lab.hosts.map((each) => this.#lab.address(each))) {
      if (host) requests.push(['--resolve', `${host}:443:${address}`, `https://${host}/`]);
      if (port?.publishMode === PortConfigPublishMode.INGRESS) {
        requests.push([`http://${address}:${port.publishedPort}/`]);
      }
    }
    for (const { NodeID = '', Status } of await this.#lab.tasks('m1', name)) {
      const published = Status.State === 'running' && Status.PortStatus?.Ports?.[0]?.PublishedPort;
      const address = this.#lab.address(this.#hosts.get(NodeID) ?? '');
      if (published) requests.push([`http://${address}:${published}/`]);
    }
    for (const request of requests) {
      await this.until(`${name} answers ${request.join(' ')}`, async () => {
        const answer = await this.#lab.mustExec(
          'switch',
          'curl',
          '-fsSkm5',
          '--noproxy',
          '*',
          ...request,
        );
        return answer.trim() === version ? undefined : `it has version ${answer}`;
      });
    }
  }

  async until(what: string, problem: () => Promise<string | undefined>): Promise<void> {
    await waitFor(what, deadlineMs, async () => {
      const found = await problem();
      if (found !== undefined) throw new Error(found);
      return true;
    });
  }

  /** Sends the stored spec if `json` is left out. The leader may change the service meanwhile. */
  #update(name: string, query: string, json?: unknown): ReturnType<EdgeLab['http']> {
    return waitFor(`an update of ${name}`, deadlineMs, async () => {
      const { Version, Spec } = await this.#lab.get<ServiceJson>('m1', `/services/${name}`);
      const path = `/services/${name}/update?version=${Version.Index}${query}`;
      const answer = await this.#lab.http('m1', 'POST', path, json ?? Spec);
      return !answer.body.includes('update out of sequence') && answer;
    });
  }

  async #leftTasks(name: string): Promise<TaskJson[]> {
    const tasks = await this.#lab.get<TaskJson[]>('m1', '/tasks');
    return tasks.filter(({ ServiceID }) => ServiceID === this.#ids.get(name));
  }

  #seenTask({ ID, Slot = 0, NodeID = '', Spec, Status, DesiredState }: TaskJson): SeenTask {
    return {
      id: ID,
      slot: Slot,
      node: this.#hosts.get(NodeID) ?? '',
      version: versionOf(Spec.ContainerSpec.Env),
      state: Status.State ?? '',
      isWanted: ['ready', 'running', 'complete'].includes(DesiredState ?? ''),
      hasMounts: (Spec.ContainerSpec.Mounts ?? []).length > 0,
      error: Status.Err ?? '',
    };
  }
}
