// Logs how many uploads there are, and how many of them the worker has seen.
import { pool } from './database.js';

const { rows } = await pool.query(
  'select count(*) as stored, count(checksum) as seen from uploads',
);
await pool.end();
console.log(`${rows[0].stored} uploads, ${rows[0].seen} with a checksum`);
