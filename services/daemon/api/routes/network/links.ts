/** Links between containers on the predefined network `bridge`: `run --link` and `rm --link`. */

import { isShoalError, ShoalError } from '#lib/errors';
import type { Link, StandaloneRequest } from '#machine/containers/standalone/types';
import type { Backend } from '../../backend.ts';
import { exposedPortsOf } from '../../convert/container.ts';
import { type Answer, empty } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { requireContainer } from '../container/find.ts';
import type { RouteDeps } from '../deps.ts';

interface Linked extends Link {
  readonly env: readonly string[];
  /** Such as `80/tcp`. */
  readonly exposed: readonly string[];
}

/** Docker's variables for a link. They hold the alias instead of an address, which may change. */
export function linkVariables(owner: string, { alias, env, exposed }: Linked): string[] {
  const ports = exposed.map((port) => port.split('/')).sort(([a], [b]) => Number(a) - Number(b));
  const variables = [
    `NAME=/${owner}/${alias}`,
    ...ports.flatMap(([port, protocol = 'tcp'], index) => {
      const url = `${protocol}://${alias}:${port}`;
      const values = [`=${url}`, `_ADDR=${alias}`, `_PORT=${port}`, `_PROTO=${protocol}`];
      const own = values.map((value) => `PORT_${port}_${protocol.toUpperCase()}${value}`);
      return index === 0 ? [`PORT=${url}`, ...own] : own;
    }),
    ...env.filter((entry) => /^(?!HOME=|PATH=).+=/.test(entry)).map((entry) => `ENV_${entry}`),
  ];
  return variables.map((entry) => `${alias.toUpperCase().replaceAll('-', '_')}_${entry}`);
}

async function findLinked(backend: Backend, { name, alias }: Link): Promise<Linked> {
  const container = await requireContainer(backend, name).catch((error: unknown) => {
    // With `not_found`, Docker's client would pull the image and try again.
    if (!isShoalError(error, 'not_found')) throw error;
    throw new ShoalError('invalid_argument', `cannot link to ${name}: ${error.message}`);
  });
  const record = backend.containers.standalone.find(container.id);
  if (record === undefined || !record.place.isOnBridge) {
    const reason = 'it is not on the network bridge: join its network with --network';
    throw new ShoalError('invalid_argument', `cannot link to ${name}: ${reason}`);
  }
  const image = await backend.runtime.images.find(container.imageId ?? container.image);
  return {
    name: container.name,
    alias,
    env: [...(image?.config.env ?? []), ...container.request.env],
    exposed: exposedPortsOf(backend.agentStatus(container.id), image),
  };
}

/** Looks up the containers that a new one links to, and adds their variables. */
export async function withLinks(
  backend: Backend,
  request: StandaloneRequest,
): Promise<StandaloneRequest> {
  const { defaultEndpoint } = request.place;
  if (defaultEndpoint?.links === undefined) return request;
  const linked = await Promise.all(defaultEndpoint.links.map((link) => findLinked(backend, link)));
  const links = linked.map(({ name, alias }) => ({ name, alias }));
  return {
    ...request,
    env: [...linked.flatMap((each) => linkVariables(request.name, each)), ...request.env],
    place: { ...request.place, defaultEndpoint: { ...defaultEndpoint, links } },
  };
}

export async function removeLink({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const link = request.param('id');
  const [, owner, alias] = /^\/?([^/]+)\/([^/]+)$/.exec(link) ?? [];
  if (owner === undefined || alias === undefined) {
    throw new ShoalError('invalid_argument', `${link} is not a link: want CONTAINER/ALIAS`);
  }
  await backend.containers.standalone.unlink((await requireContainer(backend, owner)).id, alias);
  return empty(204);
}
