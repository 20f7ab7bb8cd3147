// POST /uploads stores a file and answers with its path. GET of that path returns the file.
import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { pool } from './database.js';

const uploadBytesMax = 10_000_000;

async function store(request) {
  if (!(request.headers['content-length'] <= uploadBytesMax)) return [413, 'too large\n'];
  const id = randomUUID();
  await writeFile(`/uploads/${id}`, request, { flush: true });
  await pool.query('insert into uploads (id) values ($1)', [id]);
  return [201, `/uploads/${id}\n`];
}

async function answer(request) {
  const route = `${request.method} ${request.url}`;
  if (route === 'POST /uploads') return store(request);
  if (/^GET \/uploads\/[\da-f-]{36}$/.test(route)) return [200, await readFile(request.url)];
  return route === 'GET /' ? [200, 'album\n'] : [404, 'not found\n'];
}

createServer(async (request, response) => {
  const [status, body] = await answer(request).catch((error) => {
    console.error(error.message);
    return error.code === 'ENOENT' ? [404, 'not found\n'] : [500, 'the request has failed\n'];
  });
  // With this type, a browser does not run an uploaded page.
  response.writeHead(status, { 'content-type': 'application/octet-stream' }).end(body);
}).listen(8080);

// Shoal lets the requests of a route finish before it sends the signal.
process.on('SIGTERM', () => process.exit(0));
