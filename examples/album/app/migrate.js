// Brings the schema up to date. Each statement can be repeated, because a job may run twice.
import { pool } from './database.js';

await pool.query('create table if not exists uploads (id uuid primary key, checksum text)');
await pool.end();
console.log('the schema is up to date');
