/** Writes a stream or a text to a file that has its name only once it is complete. */
import { rename, rm, writeFile } from 'node:fs/promises';

/** The files that commands write have secrets or users' data. */
const fileMode = 0o600;

export async function saveFile(
  file: string,
  content: AsyncIterable<Uint8Array> | string,
): Promise<void> {
  // Two commands may write the same file at once.
  const unfinished = `${file}.${process.pid}.part`;
  try {
    await writeFile(unfinished, content, { mode: fileMode, flush: true });
    await rename(unfinished, file);
  } catch (error) {
    await rm(unfinished, { force: true });
    throw error;
  }
}
