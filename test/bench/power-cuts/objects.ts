/** The kinds of objects that are written while the power fails, and how each is found again. */
import { tarOf } from '../../e2e/runtime/busybox-archive.ts';
import type { Lab } from '../../e2e/support/lab.ts';
import { serviceSpec } from '../cluster/swarm-api.ts';

export interface Kind {
  readonly name: string;
  /** Managers keep objects of the swarm; each host keeps its local ones. */
  readonly scope: 'swarm' | 'local';
  /** Resolves once the host has acknowledged the object. `number` is unique within the kind. */
  write(lab: Lab, host: string, name: string, number: number): Promise<unknown>;
  /** The names of the objects that the host lists with the content that `write` gave them. */
  list(lab: Lab, host: string): Promise<string[]>;
  /** Throws if content that the list does not show is damaged. */
  read?(lab: Lab, host: string, name: string): Promise<void>;
}

interface Named {
  readonly Name: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly Data?: string;
}

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** Returns the body of the answer. Throws unless the request succeeds. */
export async function send(lab: Lab, ...request: Parameters<Lab['http']>): Promise<string> {
  const { status, body } = await lab.http(...request);
  const [host, method, path] = request;
  // An import reports its failure in the stream, after the status.
  if (status >= 300 || body.includes('"errorDetail"')) {
    throw new Error(`${method} ${path} on ${host}: ${status} ${body.trim()}`);
  }
  return body;
}

function marked(Name: string): Named {
  return { Name, Labels: { mark: Name } };
}

function markedNames(objects: readonly Named[]): string[] {
  return objects
    .filter(({ Name, Labels, Data }) => Labels?.mark === Name && (!Data || Data === base64(Name)))
    .map(({ Name }) => Name);
}

function withSpec(name: string, bodyOf: (name: string) => object): Kind {
  return {
    name,
    scope: 'swarm',
    write: (lab, host, each) =>
      send(lab, host, 'POST', `/${name}/create`, { ...bodyOf(each), ...marked(each) }),
    list: async (lab, host) =>
      markedNames((await lab.get<{ Spec: Named }[]>(host, `/${name}`)).map(({ Spec }) => Spec)),
  };
}

function networks(Driver: string, scope: Kind['scope'], prefix: string): Kind {
  return {
    name: `${Driver}-networks`,
    scope,
    write: (lab, host, name, number) => {
      // The default pools have room for about 30 bridge networks.
      const Subnet = `${prefix}.${number >> 4}.${(number & 15) << 4}/28`;
      const body = { ...marked(name), Driver, IPAM: { Config: [{ Subnet }] } };
      return send(lab, host, 'POST', '/networks/create', body);
    },
    list: async (lab, host) => markedNames(await lab.get(host, '/networks')),
  };
}

const volumes: Kind = {
  name: 'volumes',
  scope: 'local',
  write: (lab, host, name) => send(lab, host, 'POST', '/volumes/create', marked(name)),
  list: async (lab, host) =>
    markedNames((await lab.get<{ Volumes: Named[] }>(host, '/volumes')).Volumes),
};

const images: Kind = {
  name: 'images',
  scope: 'local',
  write: async (lab, host, name) => {
    // This archive has only ASCII, so it can be sent as text.
    const layer = String(await tarOf([{ name: 'mark', content: `content of ${name}` }]));
    const path = `/images/create?fromSrc=-&repo=${name}`;
    return send(lab, host, 'POST', path, layer, undefined, { 'content-type': 'application/x-tar' });
  },
  list: async (lab, host) =>
    (await lab.get<{ RepoTags: string[] | null }[]>(host, '/images/json'))
      .flatMap(({ RepoTags }) => RepoTags ?? [])
      .map((tag) => tag.replace(/:latest$/, '')),
  read: async (lab, host, Image) => {
    const body = { Image, Cmd: ['none'], HostConfig: { NetworkMode: 'none' } };
    const { Id } = JSON.parse(await send(lab, host, 'POST', '/containers/create', body));
    const unpacked = await send(lab, host, 'GET', `/containers/${Id}/archive?path=/mark`);
    await send(lab, host, 'DELETE', `/containers/${Id}`);
    if (!unpacked.includes(`content of ${Image}`)) throw new Error('its file is damaged');
  },
};

export const kinds: readonly Kind[] = [
  withSpec('configs', (name) => ({ Data: base64(name) })),
  volumes,
  withSpec('secrets', (name) => ({ Data: base64(name) })),
  images,
  withSpec('services', (name) => serviceSpec({ name, replicas: 0 })),
  networks('bridge', 'local', '10.201'),
  networks('overlay', 'swarm', '10.200'),
];
