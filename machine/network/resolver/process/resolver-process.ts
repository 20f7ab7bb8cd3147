/**
 * The inside of the resolver's process, which answers while the daemon is away. It gets its sockets
 * from its parent (see successor.ts) and updates from any daemon that connects.
 */
import { Socket as UdpSocket } from 'node:dgram';
import { renameSync, rmSync, statSync } from 'node:fs';
import { createServer, Server, type Socket } from 'node:net';
import { must } from '#lib/assert';
import type { Timer } from '#lib/clock';
import { explain } from '#lib/errors';
import type { LogFields, Logger, LogLevel } from '#lib/log';
import { identify, writeIdentity } from '#lib/process-identity';
import { NameServer, type NameServerDeps } from '../directory/name-server.ts';
import { makeFolder, type ResolverFiles } from './files.ts';
import {
  type FromDaemon,
  type FromSuccessor,
  type ResolverProgram,
  readMessages,
  type ServerState,
  type ToSuccessor,
  writeMessage,
} from './messages.ts';
import { Successor } from './successor.ts';

/** How often a process without a daemon checks that it is still needed. */
const orphanCheckMs = 1_000;

export interface ResolverProcessDeps extends Omit<NameServerDeps, 'log'> {
  readonly pid: number;
  tellParent(message: FromSuccessor): void;
  exit(): void;
}

export class ResolverProcess {
  /** Sends warnings and errors to the daemon's log. They are dropped while no daemon is connected. */
  readonly log: Logger;
  readonly #files: ResolverFiles;
  readonly #deps: ResolverProcessDeps;
  readonly #server: NameServer;
  #state: Pick<ServerState, 'build' | 'namespaceId'> | undefined;
  #phase: 'starting' | 'serving' | 'handing over' = 'starting';
  #isReplacing = false;
  #daemon: Socket | undefined;
  /** The inode of the control socket. */
  #socketId: number | undefined;
  #orphanCheck: Timer | undefined;

  constructor(files: ResolverFiles, deps: ResolverProcessDeps) {
    this.#files = files;
    this.#deps = deps;
    const writer =
      (level: LogLevel) =>
      (message: string, fields: LogFields = {}): void => {
        if (this.#daemon !== undefined) {
          writeMessage(this.#daemon, { kind: 'log', level, message, fields });
        }
      };
    const nothing = (): void => undefined;
    const levels = { error: writer('error'), warn: writer('warn'), info: nothing, debug: nothing };
    this.log = { ...levels, child: () => this.log };
    this.#server = new NameServer({ ...deps, log: this.log });
  }

  async start(): Promise<void> {
    await makeFolder(this.#files);
    this.#deps.tellParent({ kind: 'loaded' });
  }

  /** Call for each message of the parent, at once: a socket that comes with it is reading already. */
  async receive(message: ToSuccessor, handle: unknown): Promise<void> {
    const { directory, resolver } = this.#server;
    if (message.kind === 'state') {
      this.#state = { build: message.build, namespaceId: message.namespaceId };
      directory.apply(message.directory);
      resolver.continueFrom(message.counters);
    } else if (message.kind === 'late answer') {
      resolver.sendLate(message.answer);
    } else if (handle instanceof UdpSocket) {
      resolver.serveUdp(handle);
    } else if (handle instanceof Server) {
      resolver.serveTcp(handle);
      await this.#listenForDaemons();
      this.#deps.tellParent({ kind: 'serving' });
    }
  }

  /** Call when the parent has disconnected. Without the sockets there is nothing to do. */
  parentLeft(): void {
    if (this.#server.resolver.sockets === undefined) this.#deps.exit();
  }

  /** Renames the socket into place, so that a daemon reaches either the predecessor or this one. */
  async #listenForDaemons(): Promise<void> {
    const { socket, process: identityFile } = this.#files;
    const path = `${socket}.new`;
    rmSync(path, { force: true });
    const control = createServer((daemon) => this.#serve(daemon));
    await new Promise<void>((resolve, reject) => control.on('error', reject).listen(path, resolve));
    this.#socketId = statSync(path).ino;
    await writeIdentity(identityFile, must(await identify(this.#deps.pid), 'this process runs'));
    renameSync(path, socket);
    this.#phase = 'serving';
    this.#scheduleOrphanCheck();
  }

  /** A new daemon replaces the one before it. */
  #serve(daemon: Socket): void {
    this.#daemon?.destroy();
    this.#daemon = daemon;
    daemon.on('close', () => {
      if (this.#daemon !== daemon) return;
      this.#daemon = undefined;
      this.#scheduleOrphanCheck();
    });
    readMessages<FromDaemon>(daemon, (message) => {
      // The daemon sends everything again when it has connected to the successor.
      if (this.#daemon === daemon && this.#phase === 'serving') this.#obey(message, daemon);
    });
    const state = must(this.#state, 'the state comes before the sockets');
    writeMessage(daemon, { kind: 'hello', pid: this.#deps.pid, ...state });
  }

  #obey(message: FromDaemon, daemon: Socket): void {
    if (message.kind === 'update') {
      this.#server.directory.apply(message.update);
      writeMessage(daemon, { kind: 'updated', counters: this.#server.resolver.counters });
    } else if (message.kind === 'replace' && !this.#isReplacing) {
      void this.#replace(message.program);
    }
  }

  async #replace(program: ResolverProgram): Promise<void> {
    const { namespaceId } = must(this.#state, 'a process that serves has its state');
    this.#isReplacing = true;
    try {
      const successor = await Successor.start(program, this.#deps.clock);
      this.#phase = 'handing over';
      const { drained } = await successor.takeOver(this.#server, namespaceId);
      this.#daemon?.destroy();
      await drained;
      this.#deps.exit();
    } catch (error) {
      const message = "the resolver's process was not upgraded: the old one goes on answering";
      this.log.warn(message, { reason: explain(error) });
      if (this.#phase === 'handing over') this.#daemon?.end();
      this.#phase = 'serving';
      this.#isReplacing = false;
      this.#scheduleOrphanCheck();
    }
  }

  #scheduleOrphanCheck(): void {
    this.#orphanCheck?.cancel();
    this.#orphanCheck = this.#deps.clock.schedule(orphanCheckMs, () => this.#checkOrphan());
  }

  /** Exits if no daemon can ever connect: the process would only block the port. */
  #checkOrphan(): void {
    if (this.#daemon !== undefined || this.#phase !== 'serving') return;
    const socketId = statSync(this.#files.socket, { throwIfNoEntry: false })?.ino;
    if (socketId !== this.#socketId) this.#deps.exit();
    else this.#scheduleOrphanCheck();
  }
}
