// Checks the restored database in a drill. Any exit code but 0 fails the drill, and raises an alert.
// Test what a good backup of your application has, such as an order from the last days.
import { pool } from './database.js';

const { rows } = await pool.query('select count(*)::int as orders from orders');
await pool.end();
console.log(`the backup has ${rows[0].orders} orders`);
if (rows[0].orders === 0) process.exitCode = 1;
