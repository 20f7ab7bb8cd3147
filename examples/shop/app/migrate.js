// Brings the schema up to date. Each statement can be repeated, because a job may run twice.
import { pool } from './database.js';

await pool.query('create table if not exists orders (id bigserial primary key, item text)');
await pool.end();
console.log('the schema is up to date');
