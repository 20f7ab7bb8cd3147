/** The spec of a service. */
import { ShoalError } from '#lib/errors';
import { networksMax } from '#model/base/limits';
import { validateSize } from '#model/base/validate';
import { defaultReplicas } from '#model/service/defaults';
import {
  EndpointSpec,
  UpdateConfigFailureAction as FailureAction,
  GlobalJob,
  GlobalService,
  ReplicatedJob,
  ReplicatedService,
  EndpointSpecResolutionMode as ResolutionMode,
  ServiceSpec,
  UpdateConfig,
  UpdateConfigUpdateOrder as UpdateOrder,
} from '#proto/gen/swarm';
import { readerOf } from '../reader.ts';
import { fieldsOf, record } from '../record.ts';
import { float32, list, optional, plainDuration, uint64, word } from '../values.ts';
import { annotationFields, port } from './common.ts';
import { withOpenChoices, withoutOpenChoices } from './open-choices.ts';
import { networkAttachment, taskTemplate } from './task-spec.ts';

const ofUpdate = fieldsOf<UpdateConfig>();
const updateFields = record(UpdateConfig, [
  ofUpdate.field('Parallelism', 'parallelism', uint64, 'always'),
  ofUpdate.field('Delay', 'delay', plainDuration),
  ofUpdate.field(
    'FailureAction',
    'failureAction',
    word(
      {
        pause: FailureAction.PAUSE,
        continue: FailureAction.CONTINUE,
        rollback: FailureAction.ROLLBACK,
      },
      { empty: FailureAction.PAUSE },
    ),
  ),
  ofUpdate.field('Monitor', 'monitor', plainDuration),
  ofUpdate.field('MaxFailureRatio', 'maxFailureRatio', float32, 'always'),
  ofUpdate.field(
    'Order',
    'order',
    word(
      { 'stop-first': UpdateOrder.STOP_FIRST, 'start-first': UpdateOrder.START_FIRST },
      { empty: UpdateOrder.STOP_FIRST },
    ),
  ),
]);

const updateConfig: typeof updateFields = {
  ...updateFields,
  encode: (config) => withoutOpenChoices(updateFields.encode(config), config),
};

const ofEndpoint = fieldsOf<EndpointSpec>();
export const endpointSpec = record(EndpointSpec, [
  ofEndpoint.field(
    'Mode',
    'mode',
    word({ vip: ResolutionMode.VIP, dnsrr: ResolutionMode.DNSRR }, { empty: ResolutionMode.VIP }),
  ),
  ofEndpoint.field('Ports', 'ports', list(port)),
]);

const ofReplicated = fieldsOf<ReplicatedService>();
const replicatedFields = record(ReplicatedService, [
  ofReplicated.field('Replicas', 'replicas', uint64, 'always'),
]);

/** If the number of replicas is absent, it is one; zero means zero. */
const replicated: typeof replicatedFields = {
  ...replicatedFields,
  decode: (value, path) =>
    readerOf(value, path).has('replicas')
      ? replicatedFields.decode(value, path)
      : ReplicatedService.create({ replicas: defaultReplicas }),
};

const ofJob = fieldsOf<ReplicatedJob>();
const replicatedJobFields = record(ReplicatedJob, [
  ofJob.field('MaxConcurrent', 'maxConcurrent', uint64, 'always'),
  ofJob.field('TotalCompletions', 'totalCompletions', uint64, 'always'),
]);

/** By default one task runs at a time, and there are as many completions as tasks run at a time. */
const replicatedJob: typeof replicatedJobFields = {
  ...replicatedJobFields,
  decode: (value, path) => {
    const job = replicatedJobFields.decode(value, path);
    const input = readerOf(value, path);
    const maxConcurrent = input.has('maxconcurrent') ? job.maxConcurrent : 1;
    const totalCompletions = input.has('totalcompletions') ? job.totalCompletions : maxConcurrent;
    return { maxConcurrent, totalCompletions };
  },
};

const of = fieldsOf<ServiceSpec>();
const modeFields = [
  of.field('Replicated', 'replicated', optional(replicated)),
  of.field('Global', 'global', optional(record(GlobalService, []))),
  of.field('ReplicatedJob', 'replicatedJob', optional(replicatedJob)),
  of.field('GlobalJob', 'globalJob', optional(record(GlobalJob, []))),
] as const;

const fields = record(ServiceSpec, [
  annotationFields<ServiceSpec>(),
  of.field('TaskTemplate', 'task', optional(taskTemplate)),
  of.group('Mode', modeFields),
  of.field('UpdateConfig', 'update', optional(updateConfig)),
  of.field('RollbackConfig', 'rollback', optional(updateConfig)),
  of.field('Networks', 'networks', list(networkAttachment, networksMax)),
  of.field('EndpointSpec', 'endpoint', optional(endpointSpec)),
]);

/** A spec without a mode is stored as a replicated service with one replica. */
export const serviceSpec: typeof fields = {
  ...fields,
  decode: (value, path) => {
    const spec = withOpenChoices(fields.decode(value, path), readerOf(value, path));
    // The checks of a user's rights read the spec before the leader validates it.
    validateSize(ServiceSpec.encode(spec));
    const modes = [spec.replicated, spec.global, spec.replicatedJob, spec.globalJob];
    const count = modes.filter((mode) => mode !== undefined).length;
    if (count > 1) {
      throw new ShoalError('invalid_argument', 'must specify only one service mode');
    }
    if (count === 1) return spec;
    return { ...spec, replicated: ReplicatedService.create({ replicas: defaultReplicas }) };
  },
};
