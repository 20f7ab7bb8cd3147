/** The text of a deployment's log, which keeps its beginning and its end. Pure. */
import { logLimits } from '#model/updates/deployment';

export interface LogText {
  /** All that were written. */
  readonly bytes: number;
  readonly data: Buffer;
}

const { headBytes, tailBytes } = logLimits;
export const keptBytesMax = headBytes + tailBytes;
export const emptyLog: LogText = { bytes: 0, data: Buffer.alloc(0) };

/** With `repeatsAfter`, adds the text only if the log lacks it after that offset. */
export function appended(log: LogText, text: string, repeatsAfter?: number): LogText {
  if (repeatsAfter !== undefined && textFrom(log, repeatsAfter).includes(text)) return log;
  const more = Buffer.from(text);
  const whole = Buffer.concat([log.data, more]);
  const parts = [whole.subarray(0, headBytes), whole.subarray(-tailBytes)];
  const data = whole.length > keptBytesMax ? Buffer.concat(parts) : whole;
  return { bytes: log.bytes + more.length, data };
}

/** What was written after the first `offset` bytes. A line names the part that is no longer kept. */
export function textFrom({ bytes, data }: LogText, offset: number): string {
  const dropped = bytes - data.length;
  if (dropped === 0 || offset >= headBytes + dropped)
    return data.toString('utf8', offset - dropped);
  const cut = data.subarray(offset, headBytes);
  const head = cut.subarray(0, cut.lastIndexOf('\n') + 1);
  const tail = data.subarray(Math.max(data.indexOf('\n', headBytes) + 1, headBytes));
  return `${head}[at least ${bytes - offset - head.length - tail.length} bytes are left out]\n${tail}`;
}
