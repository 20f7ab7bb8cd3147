/** `service inspect --pretty`, with docker's fields and headings. */

import { ago } from '#lib/text/human';
import { humanMemory } from '#lib/text/memory';
import { durationText } from '#lib/text/units';
import { nanosPerCpu } from '#lib/time-units';
import { zeroTimeText } from '#model/base/time';
import { timesIn } from '#model/schedule/times';
import { settings } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';
import type { JobScheduleJson, ServiceJson } from '#services/shared/api-types/cluster';
import type {
  ContainerSpecJson,
  ResourcesJson,
  UpdateConfigJson,
} from '#services/shared/api-types/specs';
import { shmPath } from '#services/shared/parse/mount';
import { block, labelLines, lines, section } from './pretty.ts';
import { prettyFollowing, prettyRelease, prettyRoutes } from './pretty-release.ts';

function duration(ns: number | undefined): string | undefined {
  return ns === undefined || ns === 0 ? undefined : durationText(ns);
}

function modeLines({ Spec }: ServiceJson): string {
  if (Spec.Mode?.Global !== undefined) return lines([['Service Mode', 'Global']]);
  if (Spec.Mode?.GlobalJob !== undefined) return lines([['Service Mode', 'Global Job']]);
  if (Spec.Mode?.ReplicatedJob !== undefined) {
    const { MaxConcurrent, TotalCompletions } = Spec.Mode.ReplicatedJob;
    const counts = [
      ['Max Concurrent', MaxConcurrent],
      ['Total Completions', TotalCompletions],
    ] as const;
    return lines([['Service Mode', 'Replicated Job']]) + lines(counts, ' ');
  }
  const replicas = Spec.Mode?.Replicated?.Replicas;
  return lines([['Service Mode', 'Replicated']]) + lines([['Replicas', replicas]], ' ');
}

function updateStatus({ UpdateStatus }: ServiceJson, nowMs: number): string {
  if (UpdateStatus?.State === undefined) return '';
  const { State, Message, StartedAt, CompletedAt } = UpdateStatus;
  return block('UpdateStatus', [
    ['State', State],
    ['Started', ago(nowMs, StartedAt)],
    ['Completed', ago(nowMs, CompletedAt)],
    ['Message', Message],
  ]);
}

function autoscaling({ AutoscaleStatus, Spec }: ServiceJson, nowMs: number): string {
  if (AutoscaleStatus === undefined) return '';
  const { Min, Max, ScaledAt, Reason, Problem } = AutoscaleStatus;
  const requests = Spec.Labels?.[settings.scaleRequests.name];
  return block('Autoscaling', [
    ['Range', `${Min} to ${Max} replicas`],
    ['Requests', requests && `${requests} per second for each replica`],
    ['Scaled', ScaledAt && `${ago(nowMs, ScaledAt)}, ${Reason}`],
    ['Problem', Problem],
  ]);
}

function rebalancing({ RebalanceStatus }: ServiceJson, nowMs: number): string {
  if (RebalanceStatus === undefined) return '';
  const { State, Automatic, StartedAt, Moved, Message } = RebalanceStatus;
  return block('Rebalancing', [
    ['State', State],
    ['Started', `${ago(nowMs, StartedAt)}${Automatic ? ', automatically' : ''}`],
    ['Tasks moved', Moved],
    ['Message', Message],
  ]);
}

function schedule({ Spec, JobStatus }: ServiceJson, nowMs: number): string {
  if (JobStatus?.Schedule === undefined) return '';
  const { LastExecution = zeroTimeText, Schedule } = JobStatus;
  const { NextExecution, SkippedAt, SkipReason } = Schedule;
  const hasRun = LastExecution !== zeroTimeText;
  const times = timesIn(Spec.Labels);
  const never = times === undefined ? 'never: the schedule was removed' : 'never: it is invalid';
  const isQueued = NextExecution !== undefined && Date.parse(NextExecution) < nowMs;
  return block('Schedule', [
    ['Times', times],
    ['Timezone', Spec.Labels?.[settings.timezone.name] ?? settings.timezone.initial],
    ['Next run', isQueued ? 'when the present one has ended' : (NextExecution ?? never)],
    ['Last run', hasRun ? ago(nowMs, LastExecution) : 'none'],
    ['Result', hasRun ? runResult(Schedule) : undefined],
    ['Skipped', SkippedAt && `${SkippedAt}: ${SkipReason}`],
  ]);
}

function runResult({ FinishedAt, CompletedTasks = 0, FailedTasks = 0 }: JobScheduleJson): string {
  if (FinishedAt === undefined) return 'under way';
  if (FailedTasks === 0) return 'completed';
  return `${FailedTasks} of ${CompletedTasks + FailedTasks} tasks failed`;
}

function placement({ Spec }: ServiceJson): string {
  const { Constraints, Preferences, MaxReplicas } = Spec.TaskTemplate.Placement ?? {};
  const list = (items: readonly string[] | undefined): string =>
    items === undefined || items.length === 0 ? '' : `[${items.join(' ')}]`;
  const spreads = Preferences?.map(({ Spread }) => `spread=${Spread.SpreadDescriptor}`);
  const body = lines(
    [
      ['Constraints', list(Constraints)],
      ['Preferences', list(spreads)],
      ['Max Replicas Per Node', MaxReplicas === 0 ? undefined : MaxReplicas],
    ],
    ' ',
  );
  return `Placement:\n${body}`;
}

function rollout(kind: 'Update' | 'Rollback', config: UpdateConfigJson | null | undefined): string {
  if (config === undefined || config === null) return '';
  return block(`${kind}Config`, [
    ['Parallelism', config.Parallelism ?? 0],
    ['Delay', duration(config.Delay)],
    ['On failure', config.FailureAction],
    ['Monitoring Period', duration(config.Monitor)],
    ['Max failure ratio', config.MaxFailureRatio ?? 0],
    [`${kind} order`, config.Order],
  ]);
}

/** The entries of the label, with the name of each secret in place of its target. */
function secretVariables({ Labels, Secrets }: ContainerSpecJson): string[] {
  return entriesOf(Labels?.[settings.secretEnv.name]).map((entry) => {
    const at = entry.indexOf('=') + 1;
    const secret = Secrets?.find(({ File }) => File?.Name === entry.slice(at));
    return secret ? entry.slice(0, at) + secret.SecretName : entry;
  });
}

function container(spec: ContainerSpecJson): string {
  const words = (list: readonly string[] | undefined): string => (list ?? []).join(' ');
  const shmBytes = spec.Mounts?.find(({ Target }) => Target === shmPath)?.TmpfsOptions?.SizeBytes;
  return block('ContainerSpec', [
    ['Image', spec.Image],
    ['Command', words(spec.Command)],
    ['Args', words(spec.Args)],
    ['Env', words(spec.Env)],
    ['Env from secrets', words(secretVariables(spec))],
    ['Dir', spec.Dir],
    ['User', spec.User],
    ['Init', spec.Init],
    ['Runtime', spec.Labels?.[settings.runtime.name]],
    ['User namespace', spec.Labels?.[settings.userns.name]],
    ['Privileged', spec.Labels?.[settings.privileged.name]],
    ['Devices', words(entriesOf(spec.Labels?.[settings.devices.name]))],
    ['GPUs', spec.Labels?.[settings.gpus.name]],
    ['Host namespaces', words(entriesOf(spec.Labels?.[settings.namespaces.name]))],
    ['Shm size', shmBytes ? humanMemory(shmBytes) : undefined],
    ['Capabilities added', words(spec.CapabilityAdd)],
    ['Capabilities dropped', words(spec.CapabilityDrop)],
    ['Ulimits', words(spec.Ulimits?.map(({ Name, Soft, Hard }) => `${Name}=${Soft}:${Hard}`))],
  ]);
}

function swap(resources: ServiceJson['Spec']['TaskTemplate']['Resources']): string {
  const { SwapBytes: bytes, MemorySwappiness: swappiness = -1 } = resources ?? {};
  const size = bytes === undefined ? undefined : humanMemory(bytes);
  return lines(
    [
      ['Swap', bytes === -1 ? 'unlimited' : size],
      ['Swappiness', swappiness < 0 ? undefined : String(swappiness)],
    ],
    ' ',
  );
}

function logging({ Spec }: ServiceJson): string {
  const { Name, Options } = Spec.TaskTemplate.LogDriver ?? {};
  const options = section(' LogOpts', labelLines(Options, '  '));
  return section('Log Driver', lines([['Name', Name]], ' ') + options);
}

function mounts({ Mounts }: ContainerSpecJson): string {
  return (Mounts ?? [])
    .map(
      (mount) =>
        lines([['Target', mount.Target]], ' ') +
        lines(
          [
            ['Source', mount.Source],
            ['ReadOnly', mount.ReadOnly === true],
            ['Type', mount.Type],
          ],
          '  ',
        ),
    )
    .join('');
}

/** The files that a container gets from secrets or configs. */
function files(spec: ContainerSpecJson): string {
  const file = (target: string | undefined, source: string): string =>
    lines([['Target', target]], ' ') + lines([['Source', source]], '  ');
  const configs = (spec.Configs ?? []).map(({ File, ConfigName }) => file(File?.Name, ConfigName));
  const secrets = (spec.Secrets ?? []).map(({ File, SecretName }) => file(File?.Name, SecretName));
  return section('Configs', configs.join('')) + section('Secrets', secrets.join(''));
}

function resources(head: string, values: ResourcesJson | undefined): string {
  const body = lines(
    [
      ['CPU', values?.NanoCPUs ? values.NanoCPUs / nanosPerCpu : undefined],
      ['Memory', values?.MemoryBytes ? humanMemory(values.MemoryBytes) : undefined],
      ['PIDs', values?.Pids || undefined],
    ],
    '  ',
  );
  return section(` ${head}`, body);
}

function ports({ Endpoint }: ServiceJson): string {
  return (Endpoint?.Ports ?? [])
    .map(
      (port) =>
        ` PublishedPort = ${port.PublishedPort}\n  Protocol = ${port.Protocol}\n` +
        `  TargetPort = ${port.TargetPort}\n  PublishMode = ${port.PublishMode}\n` +
        (port.HostIP ? `  HostIP = ${port.HostIP}\n` : ''),
    )
    .join('');
}

function health({ Healthcheck, Labels }: ContainerSpecJson): string {
  const http = Labels?.[settings.healthHttp.name];
  if (Healthcheck === undefined && http === undefined) return '';
  const time = (value: unknown): string => durationText(typeof value === 'number' ? value : 0);
  const { Interval, Timeout, StartPeriod, Retries, Test } = Healthcheck ?? {};
  return block('Healthcheck', [
    ['Interval', time(Interval)],
    ['Retries', Number(Retries ?? 0)],
    ['StartPeriod', time(StartPeriod)],
    ['Timeout', time(Timeout)],
    ['Test', Array.isArray(Test) ? Test.join(' ') : ''],
    ['HTTP', http],
  ]);
}

function readyCheck({ Labels }: ContainerSpecJson): string {
  const [http, command] = [Labels?.[settings.readyHttp.name], Labels?.[settings.readyCmd.name]];
  if (http === undefined && command === undefined) return '';
  return block('Ready check', [
    ['HTTP', http],
    ['Command', command],
  ]);
}

function primary({ PrimaryStatus }: ServiceJson, { Labels }: ContainerSpecJson): string {
  if (PrimaryStatus === undefined) return '';
  return block('Primary', [
    ['HTTP', Labels?.[settings.primaryHttp.name]],
    ['Command', Labels?.[settings.primaryCmd.name]],
    ['Task', PrimaryStatus.TaskID ?? 'none'],
  ]);
}

function behindRoutes({ UpstreamStatus }: ServiceJson): string {
  return block('Behind routes', [
    ['Needed by', UpstreamStatus?.NeededBy.join(', ')],
    ['Listens on', UpstreamStatus?.Listeners.join(', ')],
  ]);
}

export function renderService(service: ServiceJson, nowMs: number): string {
  const { Spec } = service;
  const { ContainerSpec, Resources } = Spec.TaskTemplate;
  return [
    lines([
      ['ID', service.ID],
      ['Name', Spec.Name],
    ]),
    section('Labels', labelLines(Spec.Labels, ' ')),
    modeLines(service),
    autoscaling(service, nowMs),
    rebalancing(service, nowMs),
    service.RunsInDocker ? lines([['Takeover', 'still runs in Docker']]) : '',
    schedule(service, nowMs),
    updateStatus(service, nowMs),
    prettyRelease(service, nowMs),
    prettyFollowing(service, nowMs),
    prettyDiscards(service, nowMs),
    placement(service),
    rollout('Update', Spec.UpdateConfig),
    rollout('Rollback', Spec.RollbackConfig),
    container(ContainerSpec),
    section('Mounts', mounts(ContainerSpec)),
    files(ContainerSpec),
    logging(service),
    section(
      'Resources',
      resources('Reservations', Resources?.Reservations) +
        resources('Limits', Resources?.Limits) +
        swap(Resources),
    ),
    lines([
      ['Networks', (Spec.TaskTemplate.Networks ?? []).map(({ Target }) => Target).join(' ')],
      ['Endpoint Mode', Spec.EndpointSpec?.Mode],
      ['Session Affinity', Spec.Labels?.[settings.affinity.name]],
    ]),
    section('Ports', ports(service)),
    prettyRoutes(service),
    behindRoutes(service),
    health(ContainerSpec),
    readyCheck(ContainerSpec),
    primary(service, ContainerSpec),
  ].join('');
}

function prettyDiscards({ AcceptedDiscards = [] }: ServiceJson, nowMs: number): string {
  return block(
    'Files that updates discard',
    AcceptedDiscards.map(({ Path, Actor, At }) => [
      Path,
      `agreed ${ago(nowMs, At).toLowerCase()} by ${Actor}`,
    ]),
  );
}
