/** The JSON of the routes `history`, `rollback` and `explain` below `/shoal/v1/services/{id}`. */
import type { explain, history, rollback } from '#services/daemon/api/routes/cluster/history';
import type { Item, Result } from './derive.ts';

/** Has a `Spec` only when a single revision is requested. */
export type RevisionJson = Exclude<Result<typeof history>, readonly unknown[]>;
export type FieldChangeJson = Item<RevisionJson['Changes']>;
/** `Unchanged` says that the service had that spec already, and was not updated. */
export type RollbackJson = Result<typeof rollback>;
export type ExplanationJson = Result<typeof explain>;
export type ProblemJson = Item<ExplanationJson['Problems']>;
export type RefusalJson = Item<ProblemJson['Refusals']>;
