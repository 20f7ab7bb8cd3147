/** Says why a node cannot give a container its own user namespace. */

import { isDockerEngine } from '#model/levels/nodes';
import { chooseRuntime, forUserNamespace, needsWasm, runtimeOf } from '#model/service/runtimes';
import type { Node, TaskSpec } from '#proto/gen/swarm';

/** Undefined if it can. Without a spec, the container has the node's default runtime. */
export function usernsLackOf(node: Node, spec?: TaskSpec): string | undefined {
  if (isDockerEngine(node)) return 'install shoald';
  const { runtimes = [], platform } = node.description ?? {};
  const [name, isModule] = [runtimeOf(spec), needsWasm(spec, platform)];
  const usual = chooseRuntime(runtimes, name, isModule);
  const found =
    typeof usual === 'string' ? usual : forUserNamespace(runtimes, usual, isModule || name !== '');
  return typeof found === 'string' ? found : undefined;
}
