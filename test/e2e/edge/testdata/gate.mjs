// gate.mjs DIRECTORY ADDRESS:PORT …: runs on the lab's switch, and passes the connections of the
// unix socket DIRECTORY/ADDRESS:PORT on to that port.
import { connect, createServer } from 'node:net';

const [directory, ...targets] = process.argv.slice(2);
for (const target of targets) {
  const [host, port] = target.split(':');
  createServer((client) => {
    const server = connect({ host, port: Number(port), noDelay: true });
    client.on('error', () => server.destroy()).pipe(server);
    server.on('error', () => client.destroy()).pipe(client);
  }).listen(`${directory}/${target}`);
}
