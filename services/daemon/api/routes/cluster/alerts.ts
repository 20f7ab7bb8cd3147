/** `/shoal/v1/alerts`: what the receiver was told, tests of it, and mutes. */

import { durationOfMs, rfc3339 } from '#model/base/time';
import type { AlertDestination, AlertMute, TestAlertsResponse } from '#proto/gen/swarm';
import type {
  AlertDestinationJson,
  AlertDestinationsJson,
  AlertMuteJson,
  AlertsJson,
} from '#services/shared/api-types/alerts';
import { problemJson } from '../../convert/problem.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { readBody } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions } from './control.ts';

function destinationJson({ secret, format, failure }: AlertDestination): AlertDestinationJson {
  return {
    Secret: secret,
    ...(format ? { Format: format } : {}),
    ...(failure ? { Error: failure.reason } : {}),
    ...(failure?.since ? { FailingSince: rfc3339(failure.since) } : {}),
  };
}

function destinationsJson({ receiver, heartbeat }: TestAlertsResponse): AlertDestinationsJson {
  return {
    Receiver: receiver ? destinationJson(receiver) : null,
    Heartbeat: heartbeat ? destinationJson(heartbeat) : null,
  };
}

function muteJson({ scope, until }: AlertMute): AlertMuteJson {
  return { Scope: scope, Until: rfc3339(until) };
}

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const found = await backend.swarm.control().listAlerts({}, callOptions(request));
  return json({
    ...destinationsJson(found),
    ...(found.deliveredAt ? { DeliveredAt: rfc3339(found.deliveredAt) } : {}),
    Alerts: found.alerts.flatMap(({ problem, state }) =>
      problem ? { ...problemJson(problem), State: state } : [],
    ),
    Mutes: found.mutes.map(muteJson),
  } satisfies AlertsJson);
}

async function test({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  return json(destinationsJson(await control.testAlerts({}, callOptions(request))));
}

async function mute({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readBody(request);
  const query = {
    scope: body.text('Scope'),
    duration: durationOfMs(body.number('Seconds') * 1000),
  };
  const made = await control.muteAlerts(query, callOptions(request));
  return json(made.mute && muteJson(made.mute));
}

async function unmute({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const query = { scope: (await readBody(request)).text('Scope'), duration: undefined };
  await control.muteAlerts(query, callOptions(request));
  return empty(204);
}

export const alertRoutes: Routes = [
  route('GET', '/shoal/v1/alerts', list, {
    role: 'admin',
    description: 'Lists the problems, the alerts sent for them, and the muted scopes.',
  }),
  route('POST', '/shoal/v1/alerts/test', test, {
    role: 'admin',
    description: 'Sends a test message and a heartbeat. Each has an `Error` if it has failed.',
  }),
  route('POST', '/shoal/v1/alerts/mute', mute, {
    role: 'admin',
    description: 'Mutes the alerts of a `Scope` for some `Seconds`.',
  }),
  route('POST', '/shoal/v1/alerts/unmute', unmute, {
    role: 'admin',
    description: 'Unmutes the alerts of a `Scope`.',
  }),
];
