/** The input and the result of the parts of an explanation, and the words that they share. */
import type { ReadTx } from '#manager/state/store/types';
import type {
  Node,
  Service,
  ServiceProblemHint,
  ServiceProblemRefusal,
  Task,
} from '#proto/gen/swarm';

/** Tasks, nodes or problems in one list, so that an answer stays small in a large cluster. */
export const listedMax = 20;

/** The leader's event loop runs after this many tasks or slots. */
export const sliceSize = 500;

export interface Scope {
  /** Must not change while the explanation is made. The store's committed view does not. */
  readonly view: ReadTx;
  readonly service: Service;
  readonly nowMs: number;
  /** Ended tasks of the service that the store no longer has, if the caller remembers any. */
  readonly reaped?: readonly Task[];
}

export type Hint = ServiceProblemHint;

/** Why a task does not run. Tasks with the same kind and reason are reported together. */
export interface Diagnosis {
  readonly kind:
    | 'placement'
    | 'volume'
    | 'policy'
    | 'network'
    | 'dependency'
    | 'image'
    | 'rejected'
    | 'failing'
    | 'ended'
    | 'starting'
    | 'unready'
    | 'port'
    | 'update'
    | 'release'
    | 'takeover'
    | 'nodes';
  readonly needsAction: boolean;
  readonly reason: string;
  readonly refusals?: readonly ServiceProblemRefusal[];
  /** For a wait for data: the first hint gives up nothing. */
  readonly isRemedySafe?: boolean;
  readonly hints?: readonly Hint[];
  /** The service that the task waits for, if that exists. */
  readonly awaited?: Service | undefined;
  /** The replica has crashed several times in a row. */
  readonly isLoop?: boolean;
  /** How the last attempt has ended. */
  readonly isOutOfMemory?: boolean;
  readonly isCleanExit?: boolean;
}

export function serviceName({ service }: Scope): string {
  return service.spec?.annotations?.name ?? service.id;
}

/** The name that commands accept: the host name, or the id if that is not unique. */
export function nodeName({ view }: Pick<Scope, 'view'>, { id, description }: Node): string {
  const name = description?.hostname ?? '';
  const isUnique = view.node.where('name', name.toLowerCase()).length === 1;
  return isUnique && !name.startsWith('-') ? name : id;
}

/** `words` are the arguments of `shoal`. People paste the command, so they are quoted. */
export function hint(text: string, ...words: readonly string[]): Hint {
  const quoted = words.map((word) =>
    /^\w[\w.,:/=@-]*$|^--[\w-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`,
  );
  return { text, command: words.length === 0 ? '' : `shoal ${quoted.join(' ')}` };
}

export function updateHint(scope: Scope, text: string, ...flags: readonly string[]): Hint {
  return hint(text, 'service', 'update', ...flags, serviceName(scope));
}
