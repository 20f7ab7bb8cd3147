// Asks PostgreSQL all the time, and logs the milliseconds between two answers on different connections.
import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';

const periodMs = 25;

// Attempts overlap, so that one whose packets were dropped does not hide the return of the server.
async function connect() {
  let connected;
  while (connected === undefined) {
    const client = new pg.Client({ connectionTimeoutMillis: 2_000 });
    // The next query reports a lost connection.
    client.on('error', () => {});
    const keep = () => {
      if (connected === undefined) connected = client;
      else client.end();
    };
    client.connect().then(keep, () => {});
    await pause(periodMs);
  }
  return connected;
}

const answers = (client) =>
  client.query('select 1').then(
    () => true,
    () => false,
  );

process.on('SIGTERM', () => process.exit(0));
let answeredAt;
for (;;) {
  const client = await connect();
  for (let isFirst = true; await answers(client); isFirst = false) {
    if (isFirst) console.log(answeredAt ? `away ${Date.now() - answeredAt}` : 'connected');
    answeredAt = Date.now();
    await pause(periodMs);
  }
}
