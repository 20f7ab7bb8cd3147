/** Compares everything that has moved with how it was in Docker. Only reads. */
import type { Comparison } from '#services/daemon/takeover/steps';
import type { GroupRecord } from '../record.ts';
import {
  compareHomes,
  comparePorts,
  compareReplicas,
  compareSpecs,
  compareSubnets,
  examineNodes,
} from './compare.ts';
import { compareKept } from './keep.ts';
import { groupsNamed, unknownName } from './names.ts';
import { type Intruder, intrudersOf } from './status.ts';
import { requireStarted } from './stored.ts';
import type { Systems } from './systems.ts';
import { readView } from './view.ts';

export interface Verified extends Comparison {
  /** Empty for the secrets, configs, networks and nodes of the swarm. */
  readonly group: string;
}

function compareDocker(intruders: readonly Intruder[]): Comparison {
  const names = intruders.map(({ kind, name }) => `${kind} ${name}`).join(', ');
  return { subject: 'stopped in Docker', problem: names && `Docker has started ${names} again` };
}

async function verifyGroup(
  systems: Systems,
  record: GroupRecord,
  hasDocker: boolean,
): Promise<Comparison[]> {
  if (record.phase !== 'shoal') {
    return [{ subject: 'move', problem: 'it has not ended: see "shoal takeover status"' }];
  }
  const shoal = await readView(systems.shoal, record.group);
  return [
    ...compareSpecs(record, shoal.members),
    ...compareReplicas(record, shoal),
    ...compareHomes(record.homes, shoal),
    ...(await compareKept(systems, record, shoal)),
    ...comparePorts(record.group, shoal.members),
    ...(await examineNodes(systems, record, shoal)),
    ...(hasDocker ? [compareDocker(await intrudersOf(systems, [record]))] : []),
  ];
}

/** Verifies the moved groups with this name, or all. Once `finish` has begun, Docker is not asked. */
export async function verifyGroups(
  systems: Systems,
  name: string | undefined,
): Promise<Verified[]> {
  const stored = await systems.records.read();
  const hasDocker = requireStarted(stored).value.phase === 'moving';
  let records = stored.groups.map(({ value }) => value);
  const moved = records.map(({ group }) => group);
  const survey = hasDocker ? await systems.survey(moved) : undefined;
  if (name !== undefined) {
    const services = await systems.shoal.services();
    const names = groupsNamed(name, survey?.groups ?? moved, services).map((group) => group.name);
    if (names.length === 0) throw unknownName(name);
    records = records.filter(({ group }) => names.includes(group.name));
    if (records.length === 0) throw new Error(`${name} runs in Docker: there is nothing to verify`);
  }
  const subnets = hasDocker
    ? compareSubnets(await systems.docker.networks(), await systems.shoal.networks())
    : [];
  const results = [...((await survey?.compare()) ?? []), ...subnets].map((one) => ({
    group: '',
    ...one,
  }));
  for (const record of records) {
    const own = await verifyGroup(systems, record, hasDocker);
    results.push(...own.map((one) => ({ group: record.group.name, ...one })));
  }
  return results;
}
