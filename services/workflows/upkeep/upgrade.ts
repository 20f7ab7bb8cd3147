/** Installs a package on one node after the other. Containers keep running, so it drains none. */
import { messageOf } from '#lib/errors';
import type { NodeJson } from '#services/shared/api-types/cluster';
import { versionOf } from '#services/shared/service-spec/engine-version';
import { daemonVersionOf, majorityWarnings, nameOf, planUpgrade, runningCounts } from './plan.ts';
import { awaitReturn, awaitServices, inTurn, refuse, requireMajority, survey } from './steps.ts';
import type { Package, Upkeep } from './types.ts';

/** One machine reads a file for all. With apt, each machine must be offered the same version. */
async function findPackage(
  upkeep: Upkeep,
  [first, ...others]: readonly [NodeJson, ...NodeJson[]],
): Promise<Package> {
  const inspect = (node: NodeJson): Promise<Package> => {
    upkeep.show(node, 'reading the package');
    return upkeep.machines.inspectPackage(node).catch((cause: unknown) => {
      const message = `node ${nameOf(node)} cannot read the package: ${messageOf(cause)}`;
      throw new Error(message, { cause });
    });
  };
  const wanted = await inspect(first);
  for (const node of wanted.isFromApt === true ? others : []) {
    const { version } = await inspect(node);
    if (version === wanted.version) continue;
    refuse([
      `apt offers ${wanted.version} to node ${nameOf(first)}, but ${version} to node ` +
        `${nameOf(node)}: give both the same repository, or upgrade them with separate commands`,
    ]);
  }
  return wanted;
}

export async function upgradeNodes(
  upkeep: Upkeep,
  selected: readonly [NodeJson, ...NodeJson[]],
): Promise<void> {
  const { swarm, machines } = upkeep;
  const members = await survey(upkeep, selected);
  const wanted = await findPackage(upkeep, selected);
  const nodes = await swarm.nodes();
  const services = await swarm.services();
  const { turns, problems } = planUpgrade(nodes, members, wanted, services);
  refuse(problems);
  if (turns.length === 0) return upkeep.print(`No node needs an upgrade to ${wanted.version}`);
  const steps = turns.map(({ node, facts }) => ({
    node,
    text: `upgrade from ${facts.packageVersion || versionOf(node)} to ${wanted.version}`,
  }));
  const version = daemonVersionOf(wanted);
  if (!(await upkeep.agree({ steps, warnings: majorityWarnings(nodes, turns) }))) return;
  for (const { node } of turns) {
    await inTurn(node, async () => {
      const before = runningCounts(await swarm.services());
      await requireMajority(upkeep, node);
      upkeep.show(node, 'installing the package');
      await machines.install(node, wanted.version);
      await awaitReturn(upkeep, node, { version });
      await awaitServices(upkeep, node, before);
    });
    upkeep.print(`Node ${nameOf(node)} runs ${version}`);
  }
}
