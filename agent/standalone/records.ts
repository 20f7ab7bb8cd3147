/** The records of standalone containers, a small file for each. */
import type { Logger } from '#lib/log';
import { RecordFiles } from '#lib/records/record-files';
import type { StandaloneRecord } from './types.ts';

export type Records = RecordFiles<StandaloneRecord>;

/** Containers whose files cannot be read are not managed. */
export function openRecords(folder: string, log: Logger): Promise<Records> {
  return RecordFiles.open(folder, { kind: 'container', version: 1 }, log);
}
