/** Judges each group as `move` would, from Docker's stored state, which needs no Engine. Pure. */

import { isTerminal, observedState } from '#model/base/task-state';
import type { StoreSnapshot, Task } from '#proto/gen/swarm';
import { nodeJson } from '#services/daemon/api/convert/node';
import { serviceJson } from '#services/daemon/api/convert/service';
import { taskJson } from '#services/daemon/api/convert/task';
import { type Finding, isBlocking } from '#services/daemon/takeover/finding';
import { differs, nameOf } from '#services/daemon/takeover/findings';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { convertState, distinct } from '../import/convert.ts';
import { downRemedy, type Evidence, isDown, obstacleFindings } from '../move/obstacles.ts';
import { hostnameIn, type Member } from '../move/view.ts';
import { blockersOf, withConsent } from '../plan/blockers.ts';
import { groupsOf } from '../plan/groups.ts';
import type { Group } from '../plan/types.ts';
import type { GroupPhase } from '../record.ts';
import type { Survey } from './survey.ts';
import { attachedNodesOf } from './systems.ts';

export interface JudgedGroup extends Group {
  readonly phase: GroupPhase | 'docker';
  readonly blockers: readonly Finding[];
}

export interface Verdict {
  readonly groups: readonly JudgedGroup[];
  /** Includes the blockers of all groups, each once. */
  readonly findings: readonly Finding[];
  readonly isBlocked: boolean;
}

/** Most tasks have ended, and no obstacle depends on their specs, which are slow to convert. */
function briefJson(task: Task): TaskJson {
  const spec = isTerminal(observedState(task)) ? undefined : task.spec;
  return taskJson({ ...task, spec, networks: [] });
}

/** By id, as Docker's API lists them: without the services of plugins. */
function membersOf({ services, tasks }: StoreSnapshot): ReadonlyMap<string, Member> {
  const byService = Map.groupBy(tasks, ({ serviceId }) => serviceId);
  const listed = services.filter(({ spec }) => spec?.task?.container !== undefined);
  return new Map(
    listed.map((stored) => {
      const { id } = stored;
      const json = serviceJson(stored) as ServiceJson;
      const service = { ...json, specJson: JSON.stringify(json.Spec) };
      const own = (byService.get(id) ?? []).map(briefJson);
      return [id, { id, name: nameOf(stored), service, tasks: own }];
    }),
  );
}

function idleDownNodes(nodes: readonly NodeJson[], blockers: readonly Finding[]): Finding[] {
  const problem = 'It is down. Groups can move without it, but `shoal takeover finish` refuses';
  return nodes.filter(isDown).flatMap((node) => {
    const subject = { kind: 'node', name: hostnameIn([node], node.ID) } as const;
    const isBlocker = blockers.some(({ Kind, Name }) => Kind === 'node' && Name === subject.name);
    return isBlocker ? [] : differs(subject, problem, downRemedy(node));
  });
}

export function verdictOf(survey: Survey): Verdict {
  const { docker, inventories, records = [], shoal, discardsVolumes = false } = survey;
  const ofImport = [
    ...withConsent(convertState(docker, inventories).findings, discardsVolumes),
    ...(shoal?.clashes ?? []),
  ];
  const blocking = ofImport.filter(isBlocking);
  const evidence: Evidence = {
    inventories: new Map(inventories.map((inventory) => [inventory.nodeId, inventory])),
    silent: shoal?.silent ?? new Map(),
    blockersOf: (group) => blockersOf(group, blocking),
    attachedNodesOf: (group) => attachedNodesOf(docker, group),
  };
  const nodes = docker.nodes.map((node) => nodeJson(node));
  const all = membersOf(docker);
  const phases = new Map(records.map(({ group, phase }) => [group.name, phase]));
  const fixed = records.map(({ group }) => group);
  const groups = groupsOf(docker, inventories, fixed).map((group): JudgedGroup => {
    const phase = phases.get(group.name);
    // A move that has begun continues without a new judgement.
    if (phase !== undefined) return { ...group, phase, blockers: [] };
    const members = group.services.flatMap(({ id }) => all.get(id) ?? []);
    const blockers = obstacleFindings(group, evidence, { members, nodes }, shoal?.nodes);
    return { ...group, phase: 'docker', blockers };
  });
  const blockers = groups.flatMap((group) => group.blockers);
  const findings = distinct([...ofImport, ...blockers, ...idleDownNodes(nodes, blockers)]);
  return { groups, findings, isBlocked: blocking.length + blockers.length > 0 };
}
