/** The routes by which a node of a Docker Swarm enters Shoal, and later takes Docker's port. */
import { ShoalError } from '#lib/errors';
import { tryParseJson } from '#lib/objects';
import { readAtMost } from '#lib/read-at-most';
import { portMax } from '#model/base/limits';
import type { TakeoverRequest } from '../../backend.ts';
import { invalidJson } from '../../convert/codec.ts';
import { type Reader, readerOf } from '../../convert/reader.ts';
import { type Answer, empty } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { takenOverBytesMax } from '../../limits.ts';
import { readBody } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';

/** Carries the JSON of `start` in base64, because its body is the swarm's state. */
const memberHeader = 'shoal-member';
/** Each gets a connection. No swarm works with more managers. */
const managersMax = 32;

function requestOf(body: Reader): TakeoverRequest {
  const managers = body.texts('Managers');
  if (managers.length > managersMax) {
    throw invalidJson('Managers', `${managers.length} addresses: at most ${managersMax}`);
  }
  const dockerHost = body.text('DockerHost');
  if (!dockerHost.startsWith('unix:///')) {
    throw invalidJson('DockerHost', `"${dockerHost}": want the Engine's socket, unix:///PATH`);
  }
  return {
    identity: {
      rootCaPem: body.text('RootCA'),
      certPem: body.text('Cert'),
      keyPem: body.text('Key'),
    },
    listenAddr: body.text('ListenAddr'),
    advertiseAddr: body.text('AdvertiseAddr'),
    dataPathAddr: body.text('DataPathAddr'),
    dockerHost,
    dockerRoot: body.absolutePath('DockerRoot'),
    managers,
  };
}

function headerOf(request: ApiRequest): Reader {
  const sent = tryParseJson(Buffer.from(request.header(memberHeader), 'base64').toString());
  if (sent !== undefined) return readerOf(sent, '');
  // The parser's message would quote a private key.
  const message = 'send the node as JSON, base64, in the Shoal-Member header';
  throw new ShoalError('invalid_argument', message);
}

async function start({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const member = requestOf(headerOf(request));
  const state = await readAtMost(request.body, takenOverBytesMax);
  if (state === undefined) {
    throw new ShoalError('invalid_argument', `the state is larger than ${takenOverBytesMax} bytes`);
  }
  await backend.swarm.enterTakeover({ ...member, state });
  return empty();
}

async function join({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  await backend.swarm.enterTakeover(requestOf(await readBody(request)));
  return empty();
}

async function takePort({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const port = (await readBody(request)).number('Port');
  if (port < 1 || port > portMax) throw invalidJson('Port', `${port}: want 1 to ${portMax}`);
  await backend.swarm.takePort(port);
  return empty();
}

export const takeoverMemberRoutes: Routes = [
  route('POST', '/shoal/v1/takeover/start', start, {
    role: 'admin',
    changesAccess: true,
    description: "Makes this node the first manager of a Docker Swarm's state, with its node id.",
  }),
  route('POST', '/shoal/v1/takeover/join', join, {
    role: 'admin',
    description: "Joins this node to a takeover, with its Docker Engine's node id.",
  }),
  route('POST', '/shoal/v1/takeover/port', takePort, {
    role: 'admin',
    description: 'Moves this node to another manager port.',
  }),
];
