/** `/shoal/v1/cluster/rebuild`: the steps between the restore of the state and a working swarm. */
import { AdvanceRebuildRequest, AdvanceRebuildRequestStep as Step } from '#proto/gen/swarm';
import { invalidJson } from '../../convert/codec.ts';
import type { Reader } from '../../convert/reader.ts';
import { rebuildJson } from '../../convert/rebuild.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields, repositoryCallOptions } from '../volume-operations/calls.ts';
import { callOptions } from './control.ts';

const steps: ReadonlyMap<string, Step> = new Map([
  ['plan', Step.PLAN],
  ['replace', Step.REPLACE],
  ['image', Step.IMAGE],
  ['recover', Step.RECOVER],
  ['start', Step.START],
  ['load', Step.LOAD],
  ['loaded', Step.LOADED],
  ['finish', Step.FINISH],
]);

/** An image may have gigabytes. The download fails by itself if the storage stalls. */
const imageDeadlineMs = 6 * 3_600_000;

export function machinesIn(body: Reader): Record<string, string> {
  const machines = body.object('Machines');
  const entries = machines.names.map((name) => [name, machines.rawByKey(name)] as const);
  return Object.fromEntries(
    entries.map(([name, text]) => {
      if (typeof text === 'string' && text !== '') return [name, text];
      throw invalidJson('Machines', 'want a string that is not empty for each name');
    }),
  );
}

async function show({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  return json(rebuildJson(await backend.swarm.control().getRebuild({}, callOptions(request))));
}

async function advance({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readFields(request, [
    'Step',
    'Machines',
    'Name',
    'SkipVolumes',
    'AllowEmpty',
    'ExecID',
    'FormerExecID',
  ]);
  const step = steps.get(body.text('Step'));
  if (step === undefined) throw invalidJson('Step', `want ${[...steps.keys()].join(', ')}`);
  const query = AdvanceRebuildRequest.create({
    step,
    machines: machinesIn(body),
    name: body.text('Name'),
    skippedVolumes: body.texts('SkipVolumes'),
    allowsEmpty: body.flag('AllowEmpty'),
    execId: body.text('ExecID'),
    formerExecId: body.text('FormerExecID'),
  });
  const options = step === Step.PLAN ? repositoryCallOptions(request) : callOptions(request);
  const deadline = step === Step.IMAGE ? { deadlineMs: imageDeadlineMs } : {};
  const status = await control.advanceRebuild(query, { ...options, ...deadline });
  return json(rebuildJson(status));
}

export const rebuildRoutes: Routes = [
  route('GET', '/shoal/v1/cluster/rebuild', show, {
    role: 'admin',
    description: 'Returns the plan and the progress of the rebuild that has made this swarm.',
  }),
  route('POST', '/shoal/v1/cluster/rebuild', advance, {
    role: 'admin',
    description: 'Makes one step of that rebuild, as `shoal cluster restore` does.',
  }),
];
