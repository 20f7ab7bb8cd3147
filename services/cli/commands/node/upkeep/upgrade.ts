/** Installs a package on one node after the other. Containers keep running, so it drains none. */
import { messageOf } from '#lib/errors';
import type { NodeJson } from '#services/api-types/cluster';
import { versionOf } from '../../../output/engine-version.ts';
import { daemonVersionOf, majorityWarnings, nameOf, planUpgrade, runningCounts } from './plan.ts';
import { awaitReturn, awaitServices, inTurn, refuse, requireMajority, survey } from './steps.ts';
import type { Upkeep } from './types.ts';

export async function upgradeNodes(
  upkeep: Upkeep,
  selected: readonly [NodeJson, ...NodeJson[]],
): Promise<void> {
  const { swarm, machines } = upkeep;
  const members = await survey(upkeep, selected);
  upkeep.show(selected[0], 'reading the package');
  const wanted = await machines.inspectPackage(selected[0]).catch((cause: unknown) => {
    const message = `node ${nameOf(selected[0])} cannot read the package: ${messageOf(cause)}`;
    throw new Error(message, { cause });
  });
  const nodes = await swarm.nodes();
  const { turns, problems } = planUpgrade(nodes, members, wanted);
  refuse(problems);
  if (turns.length === 0) return upkeep.print(`No node needs an upgrade to ${wanted.version}`);
  const steps = turns.map(({ node, facts }) => ({
    node,
    text: `upgrade from ${facts.packageVersion || versionOf(node)} to ${wanted.version}`,
  }));
  if (!(await upkeep.agree({ steps, warnings: majorityWarnings(nodes, turns) }))) return;
  const version = daemonVersionOf(wanted);
  for (const { node } of turns) {
    await inTurn(node, async () => {
      const before = runningCounts(await swarm.services());
      await requireMajority(upkeep, node);
      upkeep.show(node, 'installing the package');
      await machines.install(node);
      await awaitReturn(upkeep, node, { version });
      await awaitServices(upkeep, node, before);
    });
    upkeep.print(`Node ${nameOf(node)} runs ${version}`);
  }
}
