/** Copies of stacks in the API. Docker's API does not have them. */
import type { copyJson } from '#services/daemon/api/convert/copies';

export type CopyJson = ReturnType<typeof copyJson>;
