/** Plans the bind mounts of a deployment: carries the relative ones, and looks for the others. */

import type { NodeJson, ServiceJson } from '#services/shared/api-types/cluster';
import { unlessUnsupported } from '#services/shared/client/api';
import type { Project } from '#services/shared/compose/load';
import { bindMountsOf } from '#services/shared/compose/specs/bind-mounts';
import type { StackSpecs } from '#services/shared/compose/specs/stack-specs';
import type { DeployContext } from '../context.ts';
import type { Finding, StackFiles } from '../plan/types.ts';
import { stackFilter } from '../stack/objects.ts';
import { inspectSources } from './bind-sources.ts';
import { type CarryInput, carryPaths } from './carry.ts';
import { unstagedEdits } from './edits.ts';
import type { Copy } from './inspect.ts';
import { apartVolumes, leftBinds } from './stray-data.ts';

export interface PathPlan {
  /** Whether the stack carries its paths. Undefined if it keeps its earlier choice. */
  readonly isOn: boolean | undefined;
  readonly findings: readonly Finding[];
  /** The sources of mounts that hold no data, or whose data these findings name. */
  readonly withoutData: readonly string[];
  /** The carried volumes on the nodes, before the deployment. */
  readonly copies: readonly Copy[];
  readonly filesOf?: StackFiles['carried'];
}

export async function planPaths(
  context: DeployContext,
  input: CarryInput,
  specsOf: (project: Project) => StackSpecs,
): Promise<{ readonly specs: StackSpecs; readonly paths: PathPlan }> {
  const { stack, loaded, choice } = input;
  if (bindMountsOf(loaded).length === 0) {
    return {
      specs: specsOf(loaded.project),
      paths: { isOn: choice, findings: [], withoutData: [], copies: [] },
    };
  }
  const client = context.client();
  const services = await client.list<ServiceJson>('/services', [stackFilter(stack)]);
  const running = services.map(({ Spec }) => Spec);
  const carrying = await carryPaths(context, input, running);
  const { isOn, project, findings, unwritten, copies, volumes, changing = [] } = carrying;
  const carries = isOn === true;
  const specs = specsOf(project);
  const wanted = specs.services;
  const binds = await inspectSources(client, { stack, loaded, running, wanted, carries });
  const nodes = volumes && (await unlessUnsupported(client.get<NodeJson[]>('/nodes')));
  const now = { running, wanted, volumes: volumes ?? [], nodes: nodes ?? [], absent: binds.absent };
  const left = leftBinds({ ...now, mayBeStale: carrying.isInferred === true });
  const paths = {
    isOn,
    copies,
    filesOf: carrying.filesOf,
    findings: [
      ...[...findings, ...binds.findings, ...unstagedEdits(running, wanted, changing)],
      ...[...apartVolumes(now), ...left.flatMap((bind) => bind.findings)],
    ],
    withoutData: [...binds.absent, ...unwritten, ...left.map(({ source }) => source)],
  };
  return { specs, paths };
}
