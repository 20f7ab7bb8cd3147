/** `/shoal/v1/routes/logs`: the access logs of routes, from all nodes. */
import { messageOf, ShoalError } from '#lib/errors';
import { visible } from '#lib/text/visible';
import type { ReadTx } from '#manager/state/store/types';
import { coversStack, stackOf } from '#model/access/roles';
import { taskName } from '#model/base/task-name';
import { coversHost, parseAccessLine } from '#model/edge/access-line';
import { parseOutcomeFilter } from '#model/edge/outcome-filter';
import { routesOf } from '#model/edge/routes';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { parseRoute } from '#model/settings/types/route';
import { createLogSelection } from '#proto/gen/shoal';
import type { Service } from '#proto/gen/swarm';
import type { RouteLogJson } from '#services/shared/api-types/edge';
import { type Answer, jsonLine, jsonType } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { timeParam } from '../../http/times.ts';
import { routeLogTailMax } from '../../logs/limits.ts';
import { type RouteLogLine, RouteLogs } from '../../logs/route-logs.ts';
import { tailOf } from '../container/logs.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions, listNodes } from './control.ts';
import { endOfLogs, selectionOf, watchCommits } from './logs.ts';

function hasLog({ spec }: Service): boolean {
  const isOn = readStored(spec?.annotations?.labels, settings.routeLog) === 'true';
  return isOn && routesOf(spec).length > 0;
}

/** Empty for all hosts. */
function hostOf(request: ApiRequest): string {
  const text = request.text('host');
  if (text === '') return '';
  try {
    const { host, path, port } = parseRoute(text);
    if (path === '' && port === undefined) return host;
    throw new Error(`logs are selected by host, without a path or port: ask for ${host}`);
  } catch (cause) {
    throw new ShoalError('invalid_argument', messageOf(cause));
  }
}

/** `services` are those that the user sees, so the host of another stack has no route. */
function requireLog(services: readonly Service[], host: string): void {
  const serves = (routed: { readonly host: string }): boolean =>
    host === '' || coversHost(host, routed.host) || coversHost(routed.host, host);
  const routed = services.filter(({ spec }) => routesOf(spec).some(serves));
  if (routed.some(hasLog)) return;
  if (host !== '' && routed.length === 0) {
    throw new ShoalError('not_found', `${host} has no route: "shoal route ls" lists the hosts`);
  }
  const name = host === '' ? 'SERVICE' : routed[0]?.spec?.annotations?.name;
  const message =
    `${host === '' ? 'no route has an' : `${host} has no`} access log: run "shoal service update ` +
    `--route-log ${name}", or set the label ${settings.routeLog.name}=true in the stack file`;
  throw new ShoalError('failed_precondition', message);
}

function jsonOf({ source, text, isWarning }: RouteLogLine, view: ReadTx): RouteLogJson | undefined {
  if (isWarning) return { Warning: text };
  const line = parseAccessLine(text);
  if (line === undefined) return undefined;
  const task = view.task.get(line.taskId);
  return {
    Time: new Date(line.timeMs).toISOString(),
    Node: view.node.get(source.nodeId)?.description?.hostname || source.nodeId,
    NodeID: source.nodeId,
    Client: line.client,
    User: line.user,
    Method: line.method,
    Host: line.host,
    Path: line.path,
    Protocol: line.protocol,
    Status: line.status,
    Bytes: line.bytes,
    DurationMs: line.durationMs,
    Service: view.service.get(source.serviceId)?.spec?.annotations?.name ?? source.serviceId,
    ServiceID: source.serviceId,
    Task: task?.serviceId === source.serviceId ? taskName(task) : line.taskId,
    TaskID: line.taskId,
  };
}

/** JSON leaves some control characters as they are, and people read it on terminals. */
async function* render(
  batches: AsyncIterable<readonly RouteLogLine[]>,
  view: () => ReadTx,
): AsyncGenerator<string> {
  for await (const lines of batches) {
    const now = view();
    const values = lines.flatMap((line) => jsonOf(line, now) ?? []);
    if (values.length > 0)
      yield values.map((each) => `${visible(JSON.stringify(each))}\n`).join('');
  }
}

async function routeLogs(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend, clock, random, user, confinement } = deps;
  const control = backend.swarm.control();
  const host = hostOf(request);
  const outcome = parseOutcomeFilter(
    request.text('status') || undefined,
    request.text('slowerThan') || undefined,
  );
  const tail = tailOf(request);
  if (tail !== undefined && tail > routeLogTailMax) {
    const message = `the tail has at most ${routeLogTailMax} lines, not ${tail}: use --since`;
    throw new ShoalError('invalid_argument', message);
  }
  const untilMs = timeParam(request, 'until');
  const follow = request.flag('follow') && (untilMs === undefined || untilMs > clock.now());
  const lines = { stdout: true, stderr: false, follow, tail, untilMs };
  const selected = selectionOf({ ...lines, sinceMs: timeParam(request, 'since') });
  const isOwn = ({ spec }: Service): boolean =>
    user === undefined ||
    confinement === undefined ||
    coversStack(user, stackOf(spec?.annotations));
  const logs = new RouteLogs(
    {
      selection: createLogSelection({ ...selected, ...outcome, host }),
      tail,
      // A service that has had the host earlier may still have lines of it.
      shows: (service) => hasLog(service) && isOwn(service),
    },
    { clock, random, agentOf: (id) => backend.agentOf(id) },
  );
  // A confined backend would not report that a service has left the user's stacks.
  if (follow) watchCommits(confinement?.whole ?? backend, request, logs);
  const { services } = await control.listServices({ filters: undefined }, callOptions(request));
  requireLog(services, host);
  logs.start(services, await listNodes(control, request));
  const store = backend.swarm.localStore();
  const chunks = render(logs.lines(endOfLogs(deps, request, lines)), () => store.view);
  const ifStopped = jsonLine({ Stopped: true } satisfies RouteLogJson);
  return { kind: 'stream', contentType: jsonType, chunks, ifStopped };
}

export const routeLogRoutes: Routes = [
  route('GET', '/shoal/v1/routes/logs', routeLogs, {
    role: 'viewer',
    description:
      'Streams the access logs of routes, a JSON line for each request or `Warning`. Takes `host`, ' +
      '`status`, `slowerThan`, `follow`, `tail`, `since` and `until`.',
  }),
];
