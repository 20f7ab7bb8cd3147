/**
 * The task template of a service. Two fields differ between JSON and message: the limit of
 * processes belongs to the container, and the name of the runtime follows from the part that is
 * set.
 */
import { ShoalError } from '#lib/errors';
import { networksMax } from '#model/base/limits';
import { Int64Value } from '#proto/gen/google';
import {
  RestartPolicyRestartCondition as Condition,
  ContainerSpec,
  NetworkAttachmentConfig,
  NetworkAttachmentSpec,
  Placement,
  PlacementPreference,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  SpreadOver,
  TaskSpec,
} from '#proto/gen/swarm';
import { readerOf } from '../reader.ts';
import { type Field, fieldsOf, record } from '../record.ts';
import {
  duration,
  forceCount,
  int64,
  list,
  optional,
  text,
  textMap,
  uint64,
  word,
  wrapped,
} from '../values.ts';
import { driver, platform, resources } from './common.ts';
import { containerSpec } from './container-spec.ts';

const ofRestart = fieldsOf<RestartPolicy>();
const restartPolicyFields = record(RestartPolicy, [
  ofRestart.field(
    'Condition',
    'condition',
    word(
      { none: Condition.NONE, 'on-failure': Condition.ON_FAILURE, any: Condition.ANY },
      { empty: Condition.ANY },
    ),
  ),
  ofRestart.field('Delay', 'delay', duration),
  ofRestart.field('MaxAttempts', 'maxAttempts', uint64, 'always'),
  ofRestart.field('Window', 'window', duration),
]);

/** A policy without a condition means `any`, but the message's zero value means `none`. */
const restartPolicy: typeof restartPolicyFields = {
  ...restartPolicyFields,
  decode: (value, path) => {
    const policy = restartPolicyFields.decode(value, path);
    const named = readerOf(value, path).has('Condition');
    return named ? policy : { ...policy, condition: Condition.ANY };
  },
};

const ofSpread = fieldsOf<SpreadOver>();
const ofPreference = fieldsOf<PlacementPreference>();
const preference = record(PlacementPreference, [
  ofPreference.field(
    'Spread',
    'spread',
    optional(
      record(SpreadOver, [ofSpread.field('SpreadDescriptor', 'spreadDescriptor', text, 'always')]),
    ),
  ),
]);

const ofPlacement = fieldsOf<Placement>();
const placement = record(Placement, [
  ofPlacement.field('Constraints', 'constraints', list(text)),
  ofPlacement.field('Preferences', 'preferences', list(preference)),
  ofPlacement.field('MaxReplicas', 'maxReplicas', uint64),
  ofPlacement.field('Platforms', 'platforms', list(platform)),
]);

const ofAttachment = fieldsOf<NetworkAttachmentConfig>();
export const networkAttachment = record(NetworkAttachmentConfig, [
  ofAttachment.field('Target', 'target', text),
  ofAttachment.field('Aliases', 'aliases', list(text)),
  ofAttachment.field('DriverOpts', 'driverAttachmentOpts', textMap),
]);

const ofRequirements = fieldsOf<ResourceRequirements>();
const requirements = record(ResourceRequirements, [
  ofRequirements.field('Limits', 'limits', optional(resources)),
  ofRequirements.field('Reservations', 'reservations', optional(resources)),
  ofRequirements.field('SwapBytes', 'swapBytes', wrapped(Int64Value, int64)),
  ofRequirements.field('MemorySwappiness', 'memorySwappiness', wrapped(Int64Value, int64)),
]);

/** `Resources.Limits.Pids` is `pidsLimit` of the container. */
const pidsLimit: Field<TaskSpec, { Resources?: { Limits?: { Pids?: number } } }> = {
  decode: (input, into) => {
    const value = input.object('Resources').object('Limits').get('Pids', int64, 0);
    if (value !== 0) into.container = ContainerSpec.create({ ...into.container, pidsLimit: value });
  },
  encode: (message, into) => {
    const pids = message.container?.pidsLimit ?? 0;
    if (pids === 0) return;
    const limits = resources.encode(message.resources?.limits ?? Resources.create());
    const rest = requirements.encode(message.resources ?? ResourceRequirements.create());
    into.Resources = { ...rest, Limits: { ...limits, Pids: pids } };
  },
};

const runtimeContainer = 'container';
const runtimeAttachment = 'attachment';

/** `Runtime` names the part that is set. Plugins are not supported. */
const runtime: Field<TaskSpec, { Runtime?: string }> = {
  decode: (input) => {
    const name = input.text('Runtime');
    if (name === '' || name === runtimeContainer || name === runtimeAttachment) return;
    throw new ShoalError(
      'unimplemented',
      `runtime ${JSON.stringify(name)} is not available: services run containers; ` +
        'leave TaskTemplate.Runtime out or set it to "container"',
    );
  },
  encode: (message, into) => {
    if (message.container !== undefined) into.Runtime = runtimeContainer;
    else if (message.attachment !== undefined) into.Runtime = runtimeAttachment;
    else if (message.generic !== undefined) into.Runtime = message.generic.kind;
  },
};

const ofAttachmentSpec = fieldsOf<NetworkAttachmentSpec>();
const attachmentSpec = record(NetworkAttachmentSpec, [
  ofAttachmentSpec.field('ContainerID', 'containerId', text, 'always'),
]);

const of = fieldsOf<TaskSpec>();
const commonFields = [
  of.field('ContainerSpec', 'container', optional(containerSpec)),
  of.field('NetworkAttachmentSpec', 'attachment', optional(attachmentSpec)),
  of.field('Resources', 'resources', optional(requirements)),
  pidsLimit,
  of.field('RestartPolicy', 'restart', optional(restartPolicy)),
  of.field('Placement', 'placement', optional(placement)),
  of.field('Networks', 'networks', list(networkAttachment, networksMax)),
  of.field('LogDriver', 'logDriver', optional(driver)),
  of.field('ForceUpdate', 'forceUpdate', forceCount, 'always'),
] as const;

/** The template in a service. */
export const taskTemplate = record(TaskSpec, [...commonFields, runtime]);

/** The spec in a task, where Docker does not repeat the runtime. */
export const taskSpec = record(TaskSpec, commonFields);
