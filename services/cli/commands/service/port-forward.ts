/** `shoal service port-forward`: local TCP ports that lead into a task, on any node. */
import { once } from 'node:events';
import { type AddressInfo, createServer, isIP, type Server, type Socket } from 'node:net';
import { hasCode, messageOf } from '#lib/errors';
import { withInterrupt } from '#lib/process/exit';
import { portMax } from '#model/base/limits';
import type { ChosenJson } from '#services/shared/api-types/tasks';
import { path } from '#services/shared/client/api';
import type { Talk } from '#services/shared/client/client';
import { readFrames } from '#services/shared/client/frames';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { taskHelp } from './inside.ts';

interface Forward {
  /** Zero for any free port. */
  readonly local: number;
  readonly remote: number;
}

/** Reads `PORT`, `LOCAL:PORT` or `:PORT`. */
export function parseForward(text: string): Forward {
  const [, given, port] = /^(?:(\d{0,5}):)?(\d{1,5})(?:\/tcp)?$/i.exec(text) ?? [];
  const [local, remote] = [Number(given ?? port), Number(port)];
  if (remote >= 1 && remote <= portMax && local <= portMax) return { local, remote };
  const forms = `want PORT, LOCAL:PORT or :PORT, with TCP ports from 1 to ${portMax}`;
  throw new Error(`invalid port "${text}": ${forms}`);
}

/** Resolves when both directions have ended. `routes/cluster/port-forward.ts` has the protocol. */
async function copy(local: Socket, { input, output }: Talk): Promise<void> {
  if (input !== undefined) local.pipe(input);
  let hasEnded = false;
  for await (const { isError, bytes } of readFrames(output)) {
    if (isError && bytes.length > 0) throw new Error(Buffer.from(bytes).toString());
    if (isError) continue;
    hasEnded = bytes.length === 0;
    if (hasEnded) local.end();
    else if (!local.write(bytes)) await new Promise((done) => local.write('', done));
  }
  if (!hasEnded) throw new Error('the manager has closed the connection');
}

/** Each connection chooses its task, so the next one finds the replacement of a task. */
async function forward(context: Context, url: string, port: number, local: Socket): Promise<void> {
  const broken = new AbortController();
  local.on('error', () => broken.abort());
  try {
    const query = { port: String(port) };
    const talk = await context.client().talk(url, { query, signal: broken.signal });
    // After a regular end, the last input may still be on its way.
    const abandon = (): void => {
      if (broken.signal.aborted || !local.writableFinished) talk.output.destroy();
    };
    if (local.destroyed) abandon();
    else local.on('close', abandon);
    await copy(local, talk);
  } catch (error) {
    if (local.destroyed) return;
    context.note(`port ${port}: ${messageOf(error)}\n`);
    // A plain end would make a part of the data look complete.
    local.resetAndDestroy();
  }
}

async function listen(server: Server, host: string, port: number): Promise<string> {
  try {
    await once(server.listen({ host, port }), 'listening');
  } catch (cause) {
    const isTaken = hasCode(cause, 'EADDRINUSE') || hasCode(cause, 'EACCES');
    const advice = isTaken ? '; choose another local port, or let :PORT find a free one' : '';
    throw new Error(`cannot listen on port ${port}: ${messageOf(cause)}${advice}`, { cause });
  }
  const name = isIP(host) === 6 ? `[${host}]` : host;
  return `${name}:${(server.address() as AddressInfo).port}`;
}

async function portForward(
  context: Context,
  service: string,
  texts: readonly string[],
  address: string,
): Promise<void> {
  const forwards = texts.map(parseForward);
  if (isIP(address) === 0) throw new Error(`invalid --address "${address}": want an IP address`);
  const url = path`/shoal/v1/services/${service}/connect`;
  const { Name, Node } = await context.client().get<ChosenJson>(url);
  const servers: Server[] = [];
  const sockets = new Set<Socket>();
  try {
    await withInterrupt(context, async (interrupted) => {
      for (const { local, remote } of forwards) {
        const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
          sockets.add(socket.on('close', () => sockets.delete(socket)));
          void forward(context, url, remote, socket);
        });
        servers.push(server);
        const where = await listen(server, address, local);
        context.print(`Forwarding ${where} to port ${remote} of ${Name} on ${Node}\n`);
      }
      if (!interrupted.aborted) await once(interrupted, 'abort');
    });
  } finally {
    for (const server of servers) server.close();
    for (const socket of sockets) socket.destroy();
  }
}

export function addPortForwardCommand(service: ShoalCommand, context: Context): void {
  service
    .command('port-forward')
    .description('Forward local TCP ports into a task, until Ctrl-C')
    .argument('<service|task>', taskHelp)
    .argument('<port...>', 'PORT, LOCAL:PORT, or :PORT for any free local port')
    .option('--address <ip>', 'Listen on this local address', '127.0.0.1')
    .examples('shoal service port-forward db 15432:5432', 'shoal service port-forward web.2 :8080')
    .action((name: string, ports: string[], { address }: { readonly address: string }) =>
      portForward(context, name, ports, address),
    );
}
