/**
 * The soak test preloads this into shoald. On SIGUSR2 it collects the garbage, and writes the KiB that
 * stay in the heap to a file. Compiled code is left out, because it grows for hours without a leak.
 */
import { renameSync, writeFileSync } from 'node:fs';
import { getHeapCodeStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Each host has its own /run. */
const file = '/run/shoald-heap';

function report() {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  // The second collection frees what the callbacks of weak references have let go.
  collect();
  collect();
  const code = getHeapCodeStatistics();
  const codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size;
  const bytes = getHeapStatistics().used_heap_size - codeBytes;
  writeFileSync(`${file}.new`, `${Math.round(bytes / 1024)}\n`);
  renameSync(`${file}.new`, file);
}

// The lab's other programs get the same NODE_OPTIONS.
if (process.argv.includes('--data-root')) {
  delete process.env.NODE_OPTIONS;
  process.on('SIGUSR2', report);
}
