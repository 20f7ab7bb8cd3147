/** Creates the containers and bridge networks that replace those of a Docker Engine on this node. */
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { networkSpec } from '../../convert/spec/network-spec.ts';
import { type Answer, empty } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { requiredJson } from '../body.ts';
import { createContainer } from '../container/standalone.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { isPredefinedName } from '../network/local.ts';

function idParam(request: ApiRequest, name: string, prefix: string): string {
  const id = request.text(name);
  if (id.startsWith(prefix) && /^[0-9a-f]{64}$/.test(id.slice(prefix.length))) return id;
  const want = `want ${prefix && `${prefix} and `}64 hexadecimal digits`;
  throw new ShoalError('invalid_argument', `${name}: "${printable(id, 100)}": ${want}`);
}

function takeContainer(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const original = {
    id: idParam(request, 'id', ''),
    imageId: idParam(request, 'image', 'sha256:'),
  };
  return createContainer(deps, request, { original });
}

async function takeNetwork({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const spec = networkSpec.decode(await requiredJson(request), '');
  const name = spec.annotations?.name ?? '';
  if (spec.driverConfig?.name !== 'bridge' || isPredefinedName(name)) {
    throw new ShoalError('invalid_argument', `network ${name}: want a user-defined bridge network`);
  }
  const origin = { isTakenOver: true } as const;
  if (request.flag('dryRun')) await backend.bridges.plan(spec, origin);
  else await backend.bridges.create(spec, origin);
  return empty(204);
}

export const takeoverContainerRoutes: Routes = [
  route('POST', '/shoal/v1/takeover/containers', takeContainer, {
    role: 'admin',
    description:
      'Like `/containers/create`, with the `id` of a container of Docker and the id of its `image`.',
  }),
  route('POST', '/shoal/v1/takeover/networks', takeNetwork, {
    role: 'admin',
    description:
      "Creates a bridge network that takes the subnets of Docker's. With `dryRun`, only checks it.",
  }),
];
