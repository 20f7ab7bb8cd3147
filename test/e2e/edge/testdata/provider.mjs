// Stands in for a provider's API in the lab's switch: `GET /TOKEN/ADDRESS/NODE_ADDRESS` routes the
// address to that node. It prints each call, and answers once the file HOLD does not exist.
// Arguments: LISTEN_ADDRESS HOLD
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';

const [listenAddress, hold] = process.argv.slice(2);

createServer(async (request, response) => {
  const [, token, address, node] = request.url.split('/');
  if (token !== 'right') return response.writeHead(403).end();
  process.stdout.write(`${node}\n`);
  while (existsSync(hold)) await setTimeout(50);
  execFileSync('ip', ['route', 'replace', address, 'via', node]);
  response.end();
}).listen(8099, listenAddress);
