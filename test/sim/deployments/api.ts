/** A client that calls the real routes of a simulated manager, without HTTP. */
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { EventHub } from '#services/daemon/api/events/hub';
import { bind, Router } from '#services/daemon/api/http/router';
import { buildCallbacks } from '#services/daemon/api/routes/build/callbacks';
import type { RouteDeps } from '#services/daemon/api/routes/deps';
import { OpenDryRuns } from '#services/daemon/api/routes/dry-run/open-runs';
import { PinWarnings } from '#services/daemon/api/routes/node/pin-warnings';
import { LocalClient } from '#services/daemon/api/routes/stack/local-client';
import { routeTable } from '#services/daemon/api/routes/table';
import { FakeBackend } from '#services/daemon/api/testing/fake-backend';
import type { Api } from '#services/shared/client/api';
import type { SimHost } from '../cluster/host.ts';

/** The swarm is the host's. What concerns only one node, such as builds, is a fake. */
export function clientOf(host: SimHost): Api {
  const { swarm, process } = must(host.daemon, 'the host runs');
  const backend = Object.defineProperty(new FakeBackend(process.clock), 'swarm', { value: swarm });
  const shared = { backend, clock: process.clock, random: host.random, log: nullLogger };
  const router = new Router(routeTable);
  const deps: RouteDeps = {
    ...shared,
    events: new EventHub(shared),
    pinWarnings: new PinWarnings(),
    dryRuns: new OpenDryRuns(shared),
    callbacks: buildCallbacks(shared),
    buildKit: () => Promise.reject(new Error('a simulated host builds nothing')),
    findRoute: (method, path) => bind(router.find(method, path), deps),
    stopping: new AbortController().signal,
  };
  return new LocalClient(deps.stopping, undefined, deps);
}
