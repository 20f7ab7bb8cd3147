// A small shop. POST /orders stores an order, GET /clock is an event stream, and a WebSocket
// returns each message.
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { text } from 'node:stream/consumers';
import { WebSocketServer } from 'ws';
import { pool } from './database.js';

const itemBytesMax = 1024;

async function storeOrder(request, response) {
  if (!(request.headers['content-length'] <= itemBytesMax)) return response.writeHead(413).end();
  try {
    const item = await text(request);
    console.log(`order ${JSON.stringify(item)}`);
    const { rows } = await pool.query('insert into orders (item) values ($1) returning id', [item]);
    response.writeHead(201).end(`order ${rows[0].id}\n`);
  } catch (error) {
    console.error(error.message);
    response.writeHead(500).end('the order has failed\n');
  }
}

function streamClock(response) {
  response.writeHead(200, { 'content-type': 'text/event-stream' });
  const timer = setInterval(() => response.write(`data: ${hostname()} ${Date.now()}\n\n`), 500);
  response.on('close', () => clearInterval(timer));
}

const server = createServer((request, response) => {
  const route = `${request.method} ${request.url}`;
  if (route === 'POST /orders') return storeOrder(request, response);
  if (route === 'GET /clock') return streamClock(response);
  response.writeHead(route === 'GET /' ? 200 : 404).end(`${hostname()}\n`);
}).listen(8080);

new WebSocketServer({ server, maxPayload: itemBytesMax }).on('connection', (socket) => {
  socket.on('message', (message) => socket.send(`${hostname()} ${message}`));
  socket.on('error', (error) => console.error(error.message));
});

// Shoal lets the requests of a route finish before it sends the signal.
process.on('SIGTERM', () => process.exit(0));
