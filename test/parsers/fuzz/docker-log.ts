/** Turns words into the log of a Docker manager, valid or not, and reads it. */
import { seededRandom } from '#lib/random';
import { Folder } from '#services/takeover/state/folder';
import { readContent } from '#services/takeover/state/read-state';
import { diskOf, swarmDir } from '#services/takeover/state/testing/memory-folder';
import { type Files, LogWriter, message, seal } from '#services/takeover/state/testing/writer';

type Word = (log: LogWriter, number: number) => unknown;
/** Returns the changed content of a file. */
type Damage = (content: Buffer, at: number) => Uint8Array;

const serviceField = 3;

function action(verb: number, number: number, ...fields: [number, Uint8Array][]): Uint8Array {
  return message([1, verb], [serviceField, message([1, `s${number}`], ...fields)]);
}

/** Their records have valid checksums, so the bytes reach the decoders. */
const words: Readonly<Record<string, Word>> = {
  create: (log, number) => log.entry(action(1, number)),
  update: (log, number) => log.entry(action(2, number)),
  remove: (log, number) => log.entry(action(3, number)),
  commit: (log) => log.commit(),
  back: (log) => Object.assign(log, { index: Math.max(0, log.index - 1), term: log.term + 1 }),
  file: (log) => log.nextFile(),
  snapshot: (log) => log.snapshot(message([2, message([1, 's0'])])),
  many: (log, number) => log.entry(...Array.from({ length: number }, (_, at) => action(1, at))),
  // Each of these bytes opens a group.
  nested: (log, number) => log.entry(action(1, number, [3, Buffer.alloc(number * 20, 0x7b)])),
  noise: (log, number) => log.rawEntry(seal(seededRandom(number).bytes(number), undefined)),
};

const damages: Readonly<Record<string, Damage>> = {
  flip: (content, at) =>
    content.fill((content[at] ?? 0) ^ 0x10, at, Math.min(at + 1, content.length)),
  cut: (content, at) => content.subarray(0, at),
  length: (content, at) => content.fill(0x7f, at - (at % 8), Math.min(at + 1, content.length)),
};

function damage(files: Files, change: Damage, number: number): void {
  const [name, content] = [...files].at(-1) as [string, Uint8Array];
  const at = Math.max(0, content.length - ((number * 37) % (content.length + 1)));
  files.set(name, change(Buffer.from(content), at));
}

export async function readScriptedLog(text: string): Promise<unknown> {
  const steps = [...text.matchAll(/([a-z]+)(\d*)/g)].map(([, word = '', digits]) => {
    return { word, number: Number(digits) };
  });
  const log = new LogWriter();
  // Encryption would be most of the counted work.
  log.key = undefined;
  for (const { word, number } of steps) words[word]?.(log, number);
  const files = log.files();
  for (const { word, number } of steps) {
    const change = damages[word];
    if (change !== undefined) damage(files, change, number);
  }
  return (await readContent(new Folder(swarmDir, diskOf(files)), [])).store;
}
