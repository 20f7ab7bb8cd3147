/** Converts nodes. Each is down until its shoald joins, so that no task is sent to it before. */

import { compareNatural } from '#lib/text/natural';
import { validateNodeSpec } from '#model/checks/node';
import { hostnameOf } from '#model/node/basics';
import { type Node, NodeStatus, NodeStatusState } from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import { blocks, type Converted, differs, refusals } from '#services/daemon/takeover/findings';
import { labelFindings } from './labels.ts';

/** The newest series of Docker Engines with which a takeover has been run. */
const newestTestedEngine = '28.5';

export function isLinux({ description }: Node): boolean {
  return (description?.platform?.os || 'linux') === 'linux';
}

function* findingsOf(node: Node): Generator<Finding> {
  const subject = { kind: 'node', name: hostnameOf(node) } as const;
  const { spec, description } = node;
  if (!isLinux(node)) {
    const problem = `It runs ${description?.platform?.os}, and Shoal runs on Linux only`;
    yield blocks(subject, problem, 'Drain the node and remove it from the swarm');
  }
  const series = /^\d+\.\d+/.exec(description?.engine?.engineVersion ?? '')?.[0];
  if (series !== undefined && compareNatural(series, newestTestedEngine) > 0) {
    yield differs(
      subject,
      `It runs Docker Engine ${series}, and takeovers are tested only up to ${newestTestedEngine}`,
      'Use the newest Shoal. Move an unimportant group first, and try `shoal takeover undo` on it',
    );
  }
  yield* refusals(subject, 'Change it with `docker node update`', [
    () => validateNodeSpec(spec, spec),
  ]);
  yield* labelFindings(subject, 'node', spec?.annotations?.labels);
}

/** The description stays until shoald sends its own: managers remove nodes that have none. */
export function convertNode(node: Node): Converted<Node> {
  const status = NodeStatus.create({
    state: NodeStatusState.DOWN,
    message: 'the node has not joined Shoal yet',
    addr: node.status?.addr ?? '',
  });
  const object = {
    ...node,
    status,
    // It has the address of Docker's manager, which trusts Shoal's certificates.
    managerStatus: undefined,
    attachment: undefined,
    attachments: [],
  };
  return { object, findings: [...findingsOf(node)] };
}
