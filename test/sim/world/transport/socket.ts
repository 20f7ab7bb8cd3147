/**
 * One end of a simulated TCP connection. Its kernel takes packets while its process is frozen, and
 * resets the connection when the process is gone.
 */
import { Direction, retransmitMs } from '../direction.ts';
import type { Links } from '../links.ts';
import type { SimProcess } from '../process.ts';
import type { Scheduler } from '../scheduler.ts';

/** Linux doubles the time between retransmissions up to this. */
const retransmitMsMax = 120_000;
/** Linux gives up after about this time. */
const giveUpMs = 925_000;

export interface SocketDeps {
  readonly scheduler: Scheduler;
  readonly links: Links;
}

export interface Keepalive {
  readonly periodMs: number;
  readonly timeoutMs: number;
  isWanted(): boolean;
}

export class Socket {
  readonly address: string;
  readonly remoteAddress: string;
  readonly process: SimProcess;
  readonly #deps: SocketDeps;
  readonly #out: Direction;
  readonly #unread: (() => void)[] = [];
  readonly #onClose: ((reason: string) => void)[] = [];
  /** Undefined until the other machine has accepted the connection. */
  peer: Socket | undefined;
  #isOpen = true;
  /** When the oldest packet was sent that the other kernel has not acknowledged. */
  #unacknowledgedSinceMs: number | undefined;

  constructor(address: string, remoteAddress: string, process: SimProcess, deps: SocketDeps) {
    this.address = address;
    this.remoteAddress = remoteAddress;
    this.process = process;
    this.#deps = deps;
    this.#out = new Direction(address, remoteAddress, deps.scheduler, deps.links, retransmitMsMax);
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Whether the kernel sends packets again because they are not acknowledged. */
  get isRetransmitting(): boolean {
    if (this.#out.isWaitingToRetry) return true;
    if (this.#isPathOpen()) return false;
    const { nowMs } = this.#deps.scheduler;
    return nowMs - (this.#unacknowledgedSinceMs ?? nowMs) > retransmitMs;
  }

  /** `listener` runs in this end's process. */
  onClose(listener: (reason: string) => void): void {
    this.#onClose.push(listener);
  }

  /** Runs `arrive` in the kernel of the other machine. */
  sendPacket(bytes: number, arrive: () => void): void {
    const { nowMs } = this.#deps.scheduler;
    if (this.#isPathOpen()) this.#unacknowledgedSinceMs = undefined;
    else this.#unacknowledgedSinceMs ??= nowMs;
    if (nowMs - (this.#unacknowledgedSinceMs ?? nowMs) > giveUpMs) this.close('read ETIMEDOUT');
    else this.#out.send(bytes, arrive);
  }

  /** Runs `deliver` in the other process, in the order of sending. */
  send(bytes: number, deliver: () => void): void {
    if (!this.#isOpen) return;
    this.sendPacket(bytes, () => {
      const { peer } = this;
      if (peer?.isOpen === true) peer.receive(deliver);
      else this.#resetByPeer();
    });
  }

  /** Runs `then` in this end's process once the kernel takes more data. */
  whenWritable(then: () => void): void {
    const room = this.#out.isWritable ? Promise.resolve() : this.#out.whenWritable();
    void room.then(() => this.process.whenAwake(then));
  }

  /** Runs `deliver` in this end's process once it is awake and has read all earlier data. */
  receive(deliver: () => void): void {
    if (this.#unread.push(deliver) === 1) this.process.whenAwake(this.#read);
  }

  readonly #read = (): void => {
    for (const each of this.#unread.splice(0)) if (this.#isOpen) each();
  };

  /** Closes this end. The other end learns of it after the data that is on its way. */
  close(reason: string): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#out.send(0, () => this.peer?.reset('the connection was closed'));
    for (const listener of this.#onClose) listener(reason);
  }

  /** Ends the connection from outside the process. */
  reset(reason: string): void {
    this.receive(() => this.close(reason));
  }

  /** The process has died. With `isSilent` the machine has too, and tells the other end nothing. */
  drop(isSilent: boolean): void {
    this.#onClose.length = 0;
    if (isSilent) this.#out.break();
    this.close('');
  }

  /** Closes the connection if the other process does not answer a ping in time. */
  keepAlive({ periodMs, timeoutMs, isWanted }: Keepalive): void {
    const { clock } = this.process;
    const check = (): void => {
      if (!this.#isOpen) return;
      const { peer } = this;
      // A ping that would be answered at once changes nothing, and costs two events.
      const isAnswered =
        peer?.isOpen === true && !peer.process.isFrozen && this.#out.isFast && peer.#out.isFast;
      if (isAnswered || !isWanted()) {
        clock.schedule(periodMs, check);
        return;
      }
      const timer = clock.schedule(timeoutMs, () => this.close('keepalive timeout'));
      const pong = (): void => {
        timer.cancel();
        clock.schedule(periodMs, check);
      };
      this.send(0, () => peer?.send(0, pong));
    };
    clock.schedule(periodMs, check);
  }

  #isPathOpen(): boolean {
    const { links } = this.#deps;
    const { address, remoteAddress } = this;
    return !links.isCut(address, remoteAddress) && !links.isCut(remoteAddress, address);
  }

  /** The other kernel does not know the connection. */
  #resetByPeer(): void {
    const { scheduler, links } = this.#deps;
    scheduler.after(links.delayMs(this.remoteAddress, this.address), () => {
      if (this.#isPathOpen()) this.reset('read ECONNRESET');
    });
  }
}
