// gate.mjs DIRECTORY ADDRESS:PORT …: runs on the lab's switch, and passes the connections of the
// unix socket DIRECTORY/ADDRESS:PORT on to that port.
import { renameSync } from 'node:fs';
import { connect, createServer } from 'node:net';

const [directory, ...targets] = process.argv.slice(2);
for (const target of targets) {
  const [host, port] = target.split(':');
  const path = `${directory}/${target}`;
  createServer((client) => {
    const server = connect({ host, port: Number(port), noDelay: true });
    client.on('error', () => server.destroy()).pipe(server);
    server.on('error', () => client.destroy()).pipe(client);
    // Discard what arrives after the other side has closed, such as the last alert of TLS. A socket
    // with unread data never closes, and a long test would run out of descriptors.
    client.on('close', () => server.resume());
    server.on('close', () => client.resume());
    // A socket's file exists before it listens, and the tests wait for the file.
  }).listen(`${path}~`, () => renameSync(`${path}~`, path));
}
