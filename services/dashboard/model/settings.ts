/** The spec of a service as lines for its page. Of variables, secrets and configs only names. */
import { durationText } from '#lib/text/units';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type {
  ContainerSpecJson,
  MountJson,
  ResourcesJson,
  UpdateConfigJson,
} from '#services/shared/api-types/specs';
import { bytesText, counted, shellText } from './text.ts';

/** The lines of each setting, by its title. */
export type SettingsGroup = Readonly<Record<string, readonly string[]>>;

type Labels = Readonly<Record<string, string>> | undefined;
type Unset = undefined | null | false | 0;

function lines(...values: readonly (string | Unset)[]): string[] {
  return values.filter((value): value is string => Boolean(value));
}

function duration(ns: unknown): string[] {
  return typeof ns === 'number' && ns > 0 ? [durationText(ns)] : [];
}

function entries(label: string | undefined): string[] {
  return lines(...(label ?? '').split(',').map((entry) => entry.trim()));
}

function pairs(labels: Labels): string[] {
  return Object.entries(labels ?? {}).map((pair) => pair.join('='));
}

function nameOf(variable: string): string {
  return variable.split('=', 1)[0] ?? '';
}

function mountText({ Type, Source, Target, ReadOnly }: MountJson): string {
  return `${lines(Type, Source).join(' ')} → ${Target}${ReadOnly ? ', read-only' : ''}`;
}

function resourceLines({ NanoCPUs, MemoryBytes, Pids }: ResourcesJson = {}): string[] {
  const found = lines(
    NanoCPUs && counted(NanoCPUs / 1e9, 'CPU'),
    MemoryBytes && `${bytesText(MemoryBytes)} of memory`,
    Pids && `processes: ${Pids}`,
  );
  return found.length > 0 ? found : ['none'];
}

function healthGroup({ Healthcheck, Labels }: ContainerSpecJson): SettingsGroup {
  const [kind, ...words] = Array.isArray(Healthcheck?.Test) ? Healthcheck.Test.map(String) : [];
  const http = Labels?.['shoal.health-http'];
  if (kind === 'NONE' && http === undefined) return { Check: ['turned off'] };
  const command = kind === 'CMD' ? shellText(words) : words.join(' ');
  return {
    Check: [http ? `HTTP GET ${http}` : command || 'that of the image, if it has one'],
    Interval: duration(Healthcheck?.Interval),
    Timeout: duration(Healthcheck?.Timeout),
    'Start period': duration(Healthcheck?.StartPeriod),
    Retries: lines(Number(Healthcheck?.Retries ?? 0) > 0 && String(Healthcheck?.Retries)),
  };
}

function rolloutLines(config: UpdateConfigJson | null | undefined): string[] {
  const { Parallelism = 0, Order, Delay, Monitor, FailureAction, MaxFailureRatio } = config ?? {};
  if (!config) return ['the default'];
  return lines(
    lines(Parallelism === 0 ? 'all at once' : `${Parallelism} at a time`, Order).join(', '),
    Delay && `waits ${durationText(Delay)} between them`,
    Monitor && `watches each for ${durationText(Monitor)}`,
    MaxFailureRatio && `tolerates ${Math.round(100 * MaxFailureRatio)}% failures`,
    FailureAction && `on failure: ${FailureAction}`,
  );
}

/** By title. Settings without a value have no lines. */
export function settingsOf(
  { Spec, Endpoint }: Pick<ServiceJson, 'Spec' | 'Endpoint'>,
  networkName: (id: string) => string,
): Readonly<Record<string, SettingsGroup>> {
  const { ContainerSpec: container, Resources, Placement, RestartPolicy } = Spec.TaskTemplate;
  const { Command, Args, Env, Secrets, Configs, Mounts } = container;
  const constraints = Placement?.Constraints ?? [];
  return {
    Container: {
      Image: [container.Image],
      Entrypoint: lines(shellText(Command ?? [])),
      Command: lines(shellText(Args ?? []) || (!Command?.length && 'that of the image')),
      User: lines(container.User),
      Directory: lines(container.Dir),
      'Time to stop': duration(container.StopGracePeriod),
    },
    Data: {
      Variables: (Env ?? []).map(nameOf),
      'From secrets': entries(container.Labels?.['shoal.secret-env']).map(nameOf),
      Secrets: (Secrets ?? []).map(({ SecretName, File }) =>
        lines(SecretName, File?.Name).join(' → '),
      ),
      Configs: (Configs ?? []).map(({ ConfigName, File }) =>
        lines(ConfigName, File?.Name).join(' → '),
      ),
      Mounts: (Mounts ?? []).map(mountText),
    },
    'Resources and placement': {
      Limits: resourceLines(Resources?.Limits),
      Reservations: resourceLines(Resources?.Reservations),
      Constraints: constraints.length > 0 ? constraints : ['none'],
      'Spread over': (Placement?.Preferences ?? []).map(({ Spread }) => Spread.SpreadDescriptor),
      'Per node': lines(Placement?.MaxReplicas && `at most ${Placement.MaxReplicas}`),
    },
    'Health check': healthGroup(container),
    Network: {
      Ports: (Endpoint?.Ports ?? []).map(
        (port) =>
          `${port.PublishedPort || '*'} → ${port.TargetPort}/${port.Protocol}, ${port.PublishMode}`,
      ),
      Routes: entries(Spec.Labels?.['shoal.route']),
      Networks: (Spec.TaskTemplate.Networks ?? []).map(({ Target }) => networkName(Target)),
      'Endpoint mode': lines(Spec.EndpointSpec?.Mode),
    },
    'Updates and restarts': {
      Update:
        Spec.Mode?.ReplicatedJob || Spec.Mode?.GlobalJob ? [] : rolloutLines(Spec.UpdateConfig),
      Rollback: Spec.RollbackConfig ? rolloutLines(Spec.RollbackConfig) : [],
      Restart: lines(
        RestartPolicy?.Condition && `condition: ${RestartPolicy.Condition}`,
        RestartPolicy?.Delay && `after ${durationText(RestartPolicy.Delay)}`,
        RestartPolicy?.MaxAttempts && `at most ${counted(RestartPolicy.MaxAttempts, 'attempt')}`,
      ),
    },
    Labels: { Service: pairs(Spec.Labels), Container: pairs(container.Labels) },
  };
}
