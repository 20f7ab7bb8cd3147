/** The node must have no condition that refuses new tasks, such as a full disk. */
import { refusalOf } from '#model/node/conditions';
import { countNodes, type Filter } from './filter.ts';

export const conditionFilter: Filter = {
  lacks: ({ node }) => refusalOf(node)?.summary,
  explain: (nodes) => `no new tasks on ${countNodes(nodes)}`,
  awaited: (lacking) => `which takes no new tasks (${lacking})`,
};
