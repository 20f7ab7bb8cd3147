/** Applies flags to a service spec. Pure, so tests need no daemon. */

import { definedFields } from '#lib/objects';
import { parseDuration } from '#lib/text/duration';
import { parseBytes, parseCpus, parseInteger, parsePairs, parseRatio } from '#lib/text/units';
import { settings, settingsOn, topicOf } from '#model/settings/table';
import { keepsOrderOpen, type RolloutKind } from '#model/updates/order';
import type {
  ContainerSpecJson,
  ServiceSpecJson,
  UpdateConfigJson,
} from '#services/shared/api-types/specs';
import { mergeCapabilities } from '#services/shared/parse/capabilities';
import { splitCommand } from '#services/shared/parse/command-line';
import { isJob } from '#services/workflows/deploy/wait/convergence';
import { changedLabels, flaggedLabels } from '../setting-flags.ts';
import type { ServiceFlags } from './flags.ts';
import { applyHostAccess } from './host-access.ts';
import { applyLists } from './lists.ts';
import { modeAfter } from './mode.ts';

/** Parses the value of a flag, if the flag is given. */
function parsed<T>(text: string | undefined, parse: (text: string) => T): T | undefined {
  return text === undefined ? undefined : parse(text);
}

function integer(text: string | undefined, name: string, min = 0): number | undefined {
  return parsed(text, (given) => parseInteger(given, name, min));
}

function applyContainer(container: ContainerSpecJson, flags: ServiceFlags): void {
  const changes: Partial<ContainerSpecJson> = definedFields({
    Image: flags.image,
    Args: parsed(flags.args, splitCommand),
    Command: parsed(flags.entrypoint, splitCommand),
    Dir: flags.workdir,
    User: flags.user,
    Hostname: flags.hostname,
    TTY: flags.tty,
    ReadOnly: flags.readOnly,
    Init: flags.init,
    StopSignal: flags.stopSignal,
    StopGracePeriod: parsed(flags.stopGracePeriod, parseDuration),
    OomScoreAdj: integer(flags.oomScoreAdj, 'oom score', -1000),
  });
  Object.assign(container, changes);
  applyHealth(container, flags);
  dropOtherCheckForms(container, flags);
  applyCapabilities(container, flags);
}

function applyHealth(container: ContainerSpecJson, flags: ServiceFlags): void {
  const health = definedFields({
    Test: parsed(flags.healthCmd, (command) => (command === '' ? [] : ['CMD-SHELL', command])),
    Interval: parsed(flags.healthInterval, parseDuration),
    Timeout: parsed(flags.healthTimeout, parseDuration),
    StartPeriod: parsed(flags.healthStartPeriod, parseDuration),
    StartInterval: parsed(flags.healthStartInterval, parseDuration),
    Retries: integer(flags.healthRetries, 'number of retries'),
  });
  const { healthHttp, healthCmd } = flags;
  if (healthHttp && healthCmd) throw new Error('--health-http conflicts with --health-cmd');
  const isGiven = Object.keys(health).length > 0 || Boolean(healthHttp);
  if (flags.healthcheck === false) {
    if (isGiven) throw new Error('--no-healthcheck conflicts with --health-* options');
    container.Healthcheck = { Test: ['NONE'] };
  } else if (isGiven) {
    const { Test, ...before } = container.Healthcheck ?? {};
    // Health check options turn a disabled check on again.
    const kept = Array.isArray(Test) && Test[0] !== 'NONE' && !healthHttp ? { Test } : {};
    container.Healthcheck = { ...before, ...kept, ...health };
  }
  // `applyHostAccess` sets the labels of the container's flags, also this one.
  if (healthCmd || flags.healthcheck === false) delete container.Labels?.[settings.healthHttp.name];
}

function dropOtherCheckForms({ Labels }: ContainerSpecJson, flags: ServiceFlags): void {
  for (const kind of ['primary', 'ready'] as const) {
    const [http, cmd] = [`${kind}Http`, `${kind}Cmd`] as const;
    if (flags[http] && flags[cmd]) throw new Error(`--${kind}-http conflicts with --${kind}-cmd`);
    if (flags[http]) delete Labels?.[settings[cmd].name];
    if (flags[cmd]) delete Labels?.[settings[http].name];
  }
}

function applyResources(spec: ServiceSpecJson, flags: ServiceFlags): void {
  const limits = definedFields({
    NanoCPUs: parsed(flags.limitCpu, parseCpus),
    MemoryBytes: parsed(flags.limitMemory, parseBytes),
    Pids: integer(flags.limitPids, 'number of processes'),
  });
  const reservations = definedFields({
    NanoCPUs: parsed(flags.reserveCpu, parseCpus),
    MemoryBytes: parsed(flags.reserveMemory, parseBytes),
  });
  const template = spec.TaskTemplate;
  if (Object.keys(limits).length > 0) {
    const Limits = { ...template.Resources?.Limits, ...limits };
    template.Resources = { ...template.Resources, Limits };
  }
  if (Object.keys(reservations).length > 0) {
    const Reservations = { ...template.Resources?.Reservations, ...reservations };
    template.Resources = { ...template.Resources, Reservations };
  }
  applySwap(template, flags);
}

/** The swap limit goes with the memory limit, because it counts on top of that. */
function applySwap(template: ServiceSpecJson['TaskTemplate'], flags: ServiceFlags): void {
  const hasLimit = (template.Resources?.Limits?.MemoryBytes ?? 0) > 0;
  if (flags.limitMemory !== undefined && !hasLimit) delete template.Resources?.SwapBytes;
  if (flags.memorySwap !== undefined) {
    if (!hasLimit) throw new Error('--memory-swap needs a memory limit: add --limit-memory');
    const SwapBytes = flags.memorySwap === '-1' ? -1 : parseBytes(flags.memorySwap);
    template.Resources = { ...template.Resources, SwapBytes };
  }
  const MemorySwappiness = integer(flags.memorySwappiness, 'swappiness', -1);
  if (MemorySwappiness === undefined) return;
  if (MemorySwappiness === -1) delete template.Resources?.MemorySwappiness;
  else template.Resources = { ...template.Resources, MemorySwappiness };
}

function applyRestart(spec: ServiceSpecJson, flags: ServiceFlags): void {
  const policy = definedFields({
    Condition: flags.restartCondition,
    Delay: parsed(flags.restartDelay, parseDuration),
    MaxAttempts: integer(flags.restartMaxAttempts, 'number of attempts'),
    Window: parsed(flags.restartWindow, parseDuration),
  });
  if (Object.keys(policy).length === 0) return;
  spec.TaskTemplate.RestartPolicy = { ...spec.TaskTemplate.RestartPolicy, ...policy };
}

/** The docker client sends these values as soon as one of the flags is given, and also `pause`. */
const rolloutDefaults: UpdateConfigJson = {
  Parallelism: 1,
  Monitor: 5e9,
  MaxFailureRatio: 0,
};

function rolloutOf(
  kind: 'update' | 'rollback',
  flags: ServiceFlags,
  before: UpdateConfigJson | undefined,
  defaults: UpdateConfigJson,
): UpdateConfigJson | undefined {
  const config = definedFields({
    Parallelism: integer(flags[`${kind}Parallelism`], 'parallelism'),
    Delay: parsed(flags[`${kind}Delay`], parseDuration),
    Monitor: parsed(flags[`${kind}Monitor`], parseDuration),
    FailureAction: flags[`${kind}FailureAction`],
    MaxFailureRatio: parsed(flags[`${kind}MaxFailureRatio`], parseRatio),
    Order: flags[`${kind}Order`],
  });
  if (Object.keys(config).length === 0) return before;
  return { ...(before ?? defaults), ...config };
}

function applyRollouts(spec: ServiceSpecJson, flags: ServiceFlags): void {
  const defaults = (kind: RolloutKind, updateOrder?: string): UpdateConfigJson =>
    keepsOrderOpen(kind, spec.Labels, updateOrder)
      ? rolloutDefaults
      : { ...rolloutDefaults, Order: 'stop-first' };
  const update = rolloutOf('update', flags, spec.UpdateConfig, defaults('update'));
  const ofRollbacks = defaults('rollback', update?.Order);
  const rollback = rolloutOf('rollback', flags, spec.RollbackConfig, ofRollbacks);
  if (isJob({ Spec: spec }) && (update ?? rollback) !== undefined) {
    throw new Error('update and rollback configuration is not supported for jobs');
  }
  if (update !== undefined) spec.UpdateConfig = update;
  if (rollback !== undefined) spec.RollbackConfig = rollback;
}

function applyMode(spec: ServiceSpecJson, flags: ServiceFlags): void {
  const mode = modeAfter(spec.Mode, flags);
  if (mode !== undefined) spec.Mode = mode;
  const MaxReplicas = integer(flags.replicasMaxPerNode, 'number of replicas per node');
  if (MaxReplicas === undefined) return;
  spec.TaskTemplate.Placement = { ...spec.TaskTemplate.Placement, MaxReplicas };
}

function applyLogging(spec: ServiceSpecJson, flags: ServiceFlags): void {
  if (flags.logDriver === undefined && flags.logOpt === undefined) return;
  const options = parsePairs(flags.logOpt ?? []);
  const before = spec.TaskTemplate.LogDriver;
  if (flags.logDriver === undefined && before === undefined) {
    throw new Error('--log-opt needs --log-driver: options belong to a driver');
  }
  spec.TaskTemplate.LogDriver = {
    Name: flags.logDriver ?? before?.Name ?? '',
    // Options belong to their driver: a new driver starts without any.
    Options: { ...(flags.logDriver === undefined ? before?.Options : {}), ...options },
  };
}

/**
 * Applies both lists together, because adding a capability cancels an earlier drop, and vice versa.
 */
function applyCapabilities(container: ContainerSpecJson, flags: ServiceFlags): void {
  const { capAdd = [], capDrop = [] } = flags;
  if (capAdd.length + capDrop.length === 0) return;
  const before = { add: container.CapabilityAdd ?? [], drop: container.CapabilityDrop ?? [] };
  const after = mergeCapabilities(before, { add: capAdd, drop: capDrop });
  container.CapabilityAdd = [...after.add];
  container.CapabilityDrop = [...after.drop];
}

function applySettings(spec: ServiceSpecJson, flags: ServiceFlags): void {
  const changes = flaggedLabels(settingsOn('service'), flags);
  for (const { name } of [settings.release, settings.imageFollow]) {
    if (changes[name]?.toLowerCase() === 'none') changes[name] = '';
  }
  for (const { name } of flags.autoscale === false ? topicOf(settings.scaleMax) : []) {
    if (changes[name]) throw new Error('--no-autoscale conflicts with other autoscaling flags');
    changes[name] = '';
  }
  if (Object.keys(changes).length > 0) spec.Labels = changedLabels(spec.Labels, changes);
}

/** Returns a copy of `before` with the flags applied. Throws for invalid values. */
export function applyServiceFlags(before: ServiceSpecJson, flags: ServiceFlags): ServiceSpecJson {
  const spec = structuredClone(before);
  if (flags.name !== undefined) spec.Name = flags.name;
  applyMode(spec, flags);
  applyContainer(spec.TaskTemplate.ContainerSpec, flags);
  applyResources(spec, flags);
  applyRestart(spec, flags);
  applyLogging(spec, flags);
  if (flags.endpointMode !== undefined) {
    spec.EndpointSpec = { ...spec.EndpointSpec, Mode: flags.endpointMode };
  }
  applyLists(spec, flags);
  applyRollouts(spec, flags);
  applyHostAccess(spec.TaskTemplate.ContainerSpec, flags);
  applySettings(spec, flags);
  if (flags.force === true) {
    spec.TaskTemplate.ForceUpdate = (spec.TaskTemplate.ForceUpdate ?? 0) + 1;
  }
  return spec;
}

export function emptyServiceSpec(image: string, args: readonly string[]): ServiceSpecJson {
  const container: ContainerSpecJson = { Image: image };
  if (args.length > 0) container.Args = [...args];
  return {
    Name: '',
    TaskTemplate: { ContainerSpec: container },
    Mode: { Replicated: { Replicas: 1 } },
  };
}
