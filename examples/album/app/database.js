// The pool of connections to PostgreSQL. The driver reads PGHOST, PGUSER and PGPASSWORD itself.
import { readFileSync } from 'node:fs';
import pg from 'pg';

const passwordFile = process.env.PGPASSWORD_FILE;

export const pool = new pg.Pool({
  password: passwordFile && readFileSync(passwordFile, 'utf8').trim(),
  connectionTimeoutMillis: 10_000,
  // Keepalives end a connection whose server has lost power.
  keepAlive: true,
  keepAliveInitialDelayMillis: 30_000,
});

// The pool replaces an idle connection that the server has closed.
pool.on('error', (error) => console.error(`idle connection: ${error.message}`));
