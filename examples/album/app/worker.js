// Computes the checksum of each new upload. Work that is cut off is done again by the next task.
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { pool } from './database.js';

async function work() {
  const { rows } = await pool.query('select id from uploads where checksum is null limit 100');
  for (const { id } of rows) {
    const content = await readFile(`/uploads/${id}`);
    const checksum = createHash('sha256').update(content).digest('hex');
    await pool.query('update uploads set checksum = $2 where id = $1', [id, checksum]);
  }
}

process.on('SIGTERM', () => process.exit(0));
for (;;) {
  await work().catch((error) => console.error(error.message));
  await sleep(1_000);
}
