/** Containers that Docker Engine 20.10 and Compose have made, and a daemon that keeps them in memory. */
import { readFileSync } from 'node:fs';
import { must } from '#lib/assert';
import { ApiError, type CallOptions } from '#services/shared/client/api';
import {
  type Container,
  type ContainerSummary,
  type HostConfig,
  type Network,
  nameOf,
} from '../docker-json.ts';
import type { Api } from '../source.ts';
import type { Source } from '../translate.ts';

const recorded = JSON.parse(
  readFileSync(new URL('../testdata/engine-20.10.json', import.meta.url), 'utf8'),
);

export const sample: Source = { ...recorded, images: new Map(Object.entries(recorded.images)) };

/** A container of the sample, with changes to its `HostConfig`. */
export function named(name: string, host: Partial<HostConfig> = {}): Container {
  const container = must(
    sample.containers.find((each) => nameOf(each) === name),
    name,
  );
  return { ...container, HostConfig: { ...container.HostConfig, ...host } };
}

type Creation = Container['Config'] & {
  readonly HostConfig: HostConfig;
  readonly NetworkingConfig: { readonly EndpointsConfig: Container['NetworkSettings']['Networks'] };
};

function summaryOf({ Id, Name, State, Config, NetworkSettings }: Container): ContainerSummary {
  const state = State.Running ? 'running' : 'exited';
  return { Id, Names: [Name], State: state, Labels: Config.Labels, NetworkSettings };
}

export class FakeDaemon implements Api {
  readonly containers: Map<string, Container>;
  networks: readonly Network[];
  hasVolumes = true;
  runtimes: object = { runc: {} };
  /** Such as `stop app`, in order. */
  readonly changes: string[] = [];
  /** Called before and after each change. It may throw, as if the connection had broken. */
  onChange: () => void = () => undefined;

  constructor(containers: readonly Container[] = [], networks: readonly Network[] = []) {
    this.containers = new Map(containers.map((each) => [each.Id, each]));
    this.networks = networks;
  }

  async find<T>(path: string): Promise<T | undefined> {
    const [, kind, id = ''] = path.split('/').map(decodeURIComponent);
    if (kind === 'info') {
      return { Name: 'w1', DockerRootDir: '/var/lib/docker', Runtimes: this.runtimes } as T;
    }
    if (kind === 'networks') return this.networks as T;
    if (kind === 'images') return sample.images.get(id) as T;
    if (kind === 'volumes') return (this.hasVolumes ? {} : undefined) as T;
    return (
      id === 'json' ? [...this.containers.values()].map(summaryOf) : this.containers.get(id)
    ) as T;
  }

  async get<T>(path: string): Promise<T> {
    const found = await this.find<T>(path);
    if (found === undefined) throw new ApiError(404, 'not found');
    return found;
  }

  async post<T>(path: string, { body, query = {} }: CallOptions = {}): Promise<T> {
    const [, , id = '', action = ''] = path.split('/');
    if (path.endsWith('/takeover/containers')) return this.#create(body as Creation, query);
    if (path.endsWith('/takeover/networks')) {
      const network = { ...(body as Network), Id: (body as Network).Name, Scope: 'local' };
      if (query.dryRun === true) return undefined as T;
      return this.#change(`create ${network.Name}`, () => {
        this.networks = [...this.networks, network];
      });
    }
    const container = await this.get<Container>(`/containers/${id}/json`);
    const Running = action === 'update' ? container.State.Running : action === 'start';
    if (action !== 'update' && Running === container.State.Running) throw new ApiError(304, '');
    const HostConfig = { ...container.HostConfig, ...(body as object) };
    return this.#change(`${action} ${nameOf(container)}`, () =>
      this.containers.set(id, { ...container, HostConfig, State: { ...container.State, Running } }),
    );
  }

  async delete<T>(path: string, query: CallOptions['query'] = {}): Promise<T> {
    const id = path.split('/')[2] ?? '';
    if (query.v === true) throw new Error('this would remove volumes');
    return this.#change(`remove ${id}`, () => {
      this.containers.delete(id);
      this.networks = this.networks.filter(({ Id }) => Id !== id);
    });
  }

  #create<T>(body: Creation, query: NonNullable<CallOptions['query']>): T {
    const { HostConfig, NetworkingConfig, ...Config } = body;
    const [Id, Name, Image] = [String(query.id), `/${query.name}`, String(query.image)];
    if (this.containers.has(Id)) throw new ApiError(409, 'the id is taken');
    const NetworkSettings = { Networks: NetworkingConfig.EndpointsConfig };
    const rest = { Config, HostConfig, NetworkSettings, Mounts: [], State: { Running: false } };
    return this.#change(`create ${query.name}`, () =>
      this.containers.set(Id, { Id, Name, Image, ...rest }),
    );
  }

  #change<T>(text: string, apply: () => unknown): T {
    this.onChange();
    apply();
    this.changes.push(text);
    this.onChange();
    return undefined as T;
  }
}
