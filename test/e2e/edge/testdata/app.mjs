// An application that makes updates hard: it listens late, and exits at once on SIGTERM.
// Port 8080 speaks HTTP/1.1 and echoes on WebSockets; port 9090 answers like a gRPC server.
// With TLS_PEM, port 8443 speaks HTTPS. With NEXT, it asks that service before each answer.
// With ASKS, it first fetches these URLs as ASKS_HOST, and exits unless they are answered.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { createServer as createHttpsServer, get as getByHttps } from 'node:https';
import { hostname } from 'node:os';

const { VERSION = '1', LISTEN_AFTER_MS = '0', FAIL_EVERY = '0', HANG_EVERY = '0' } = process.env;
const kibibyte = 'x'.repeat(1024);
const task = hostname();
const usedSockets = new WeakSet();
let count = 0;

function askNext(response, then) {
  const fail = () => response.writeHead(502).end();
  get(`http://${process.env.NEXT}:8080/`, { agent: false }, (next) =>
    next.resume().on('end', next.statusCode === 200 ? then : fail),
  ).on('error', fail);
}

const server = createServer((request, response) => {
  const { url, headers } = request;
  if (url === '/1k') return response.end(kibibyte);
  if (url === '/verify') return response.setHeader('remote-user', 'ann').end();
  if (VERSION === 'dropping') return request.socket.destroy();
  const waitMs = Number(/[?&]ms=(\d+)/.exec(url)?.[1] ?? 0);
  response.statusCode = ++count % Number(FAIL_EVERY) === 0 ? 500 : 200;
  if (count % Number(HANG_EVERY) === 0) return;
  const isShared = usedSockets.has(request.socket);
  usedSockets.add(request.socket);
  const answer = () =>
    response.end(JSON.stringify({ version: VERSION, task, url, headers, isShared }));
  const work = () => (waitMs > 0 ? setTimeout(answer, waitMs) : answer());
  request.resume().on('end', () => (process.env.NEXT ? askNext(response, work) : work()));
});
server.keepAliveTimeout = 600_000;
server.on('upgrade', ({ headers }, socket) => {
  const key = `${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  const accept = createHash('sha1').update(key).digest('base64');
  const head = `Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}`;
  socket.write(`HTTP/1.1 101 Switching Protocols\r\n${head}\r\n\r\n`);
  socket.on('error', () => socket.destroy()).pipe(socket);
});

const grpc = createHttp2Server().on('stream', (stream) => {
  stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.on('error', () => stream.destroy()).pipe(stream);
});

process.on('SIGTERM', () => process.exit(0));
for (const url of process.env.ASKS?.split(',') ?? []) {
  const options = { headers: { host: process.env.ASKS_HOST }, rejectUnauthorized: false };
  const [answer] = await once(getByHttps(url, options), 'response');
  if (answer.resume().statusCode !== 200) process.exit(1);
}
setTimeout(() => {
  server.listen(8080);
  // As Next.js does.
  grpc.listen(9090, process.env.BINDS_HOSTNAME && process.env.HOSTNAME);
  if (process.env.TLS_PEM === undefined) return;
  const pem = Buffer.from(process.env.TLS_PEM, 'base64url');
  createHttpsServer({ cert: pem, key: pem }, (_, response) => response.end()).listen(8443);
}, Number(LISTEN_AFTER_MS));
