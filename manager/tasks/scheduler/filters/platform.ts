/** The image must support the node's platform, if the spec lists the image's platforms. */

import { isWasm, normalizeArchitecture, platformMatches } from '#model/base/platform';
import type { Task } from '#proto/gen/swarm';
import { countNodes, type Filter } from './filter.ts';

export function platformFilter(task: Task): Filter | undefined {
  const platforms = task.spec?.placement?.platforms ?? [];
  // WebAssembly runs on every platform, if the node has a runtime for it.
  if (platforms.length === 0 || platforms.some(isWasm)) return undefined;
  return {
    lacks: ({ node }) => {
      const { os = '', architecture = '' } = node.description?.platform ?? {};
      const fits = platforms.some((platform) => platformMatches(platform, { os, architecture }));
      return fits ? undefined : `${os}/${normalizeArchitecture(architecture)}`;
    },
    explain: (nodes) => `unsupported platform on ${countNodes(nodes)}`,
  };
}
