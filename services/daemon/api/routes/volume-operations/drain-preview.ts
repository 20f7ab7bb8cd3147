/** Finds the files that a drain would leave behind. It asks the node, whose last report may be old. */
import { isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Finding } from '#model/base/finding';
import { anonymousPathsIn, firstTaskIdOf, writtenPathsIn } from '#model/volumes/anonymous';
import { asDrained, endingTasks, leftFiles } from '#model/volumes/left-files';
import type { Node, Service, Task } from '#proto/gen/swarm';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';

/** After one call has taken this long, the node gets no further ones. */
const answerMsMax = 10_000;
const callsMax = 8;

export async function previewFindings(
  { backend }: RouteDeps,
  request: ApiRequest,
  node: Node,
): Promise<Finding[]> {
  const volumes = request.text('volumes') || 'move';
  if (!['move', 'keep', 'plain'].includes(volumes))
    throw new ShoalError('invalid_argument', 'volumes must be "move", "keep" or "plain"');
  const { view } = backend.swarm.localStore();
  const drained = asDrained(node, volumes);
  const calls = new Limiter(callsMax);
  let isSilent = false;
  const look = async (task: Task, { spec }: Service): Promise<readonly string[] | undefined> => {
    const known = writtenPathsIn(task, spec);
    const paths = anonymousPathsIn(task, spec).filter((path) => !known.includes(path));
    if (paths.length === 0) return known;
    if (isSilent) return undefined;
    try {
      const options = { signal: request.signal, deadlineMs: answerMsMax };
      const answer = await backend
        .agentOf(node.id)
        .findWrittenPaths({ taskId: firstTaskIdOf(task), paths }, options);
      return [...known, ...answer.paths];
    } catch (error) {
      if (!isShoalError(error)) throw error;
      isSilent ||= isShoalError(error, 'deadline_exceeded');
      return undefined;
    }
  };
  const answers = endingTasks(view, drained).map(
    async ([task, service]) =>
      [task.id, await calls.run(() => look(task, service), request.signal)] as const,
  );
  const written = new Map(await Promise.all(answers));
  return leftFiles(backend.swarm.localStore().view, drained, ({ id }) => written.get(id));
}
