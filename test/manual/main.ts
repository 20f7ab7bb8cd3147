/** `npm run docs`: writes the generated parts of the reference. */
import { writeFileSync } from 'node:fs';
import { referencePages } from './pages.ts';

for (const { path, stored, current } of referencePages()) {
  if (current === stored) continue;
  writeFileSync(path, current);
  process.stdout.write(`wrote ${path}\n`);
}
