/** Plans the bind mounts of a deployment: carries the relative ones, and looks for the others. */
import type { ServiceJson } from '#services/api-types/cluster';
import type { Project } from '#services/compose/load';
import { bindMountsOf } from '#services/compose/specs/bind-mounts';
import type { StackSpecs } from '#services/compose/specs/stack-specs';
import type { DeployContext } from '../context.ts';
import type { Finding } from '../plan/types.ts';
import { stackFilter } from '../stack/objects.ts';
import { inspectSources } from './bind-sources.ts';
import { type CarryInput, carryPaths } from './carry.ts';

export interface PathPlan {
  /** Whether the stack carries its paths. Undefined if it keeps its earlier choice. */
  readonly isOn: boolean | undefined;
  readonly findings: readonly Finding[];
  /** The sources of mounts that are known to hold no data. */
  readonly withoutData: readonly string[];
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
      paths: { isOn: choice, findings: [], withoutData: [] },
    };
  }
  const client = context.client();
  const services = await client.list<ServiceJson>('/services', [stackFilter(stack)]);
  const running = services.map(({ Spec }) => Spec);
  const { isOn, project, findings, unwritten } = await carryPaths(context, input, running);
  const specs = specsOf(project);
  const wanted = specs.services;
  const binds = await inspectSources(client, { stack, loaded, running, wanted, carries: isOn });
  const paths = {
    isOn,
    findings: [...findings, ...binds.findings],
    withoutData: [...binds.absent, ...unwritten],
  };
  return { specs, paths };
}
