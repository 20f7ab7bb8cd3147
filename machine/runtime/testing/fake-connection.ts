/** The two ends of a TCP connection, in memory. */
import { Duplex } from 'node:stream';

class End extends Duplex {
  peer: End = this;
  /** Lets the peer's next write through. */
  #resumePeer: (() => void) | undefined;

  override _read(): void {
    const resume = this.#resumePeer;
    this.#resumePeer = undefined;
    resume?.();
  }

  override _write(data: Buffer, _encoding: string, done: () => void): void {
    if (data.length === 0) done();
    else this.peer.#resumePeer = done;
    this.peer.push(data);
  }

  override _final(done: () => void): void {
    this.peer.push(null);
    done();
  }

  /** An end that closes before both directions have ended resets the connection. */
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.writableFinished || !this.readableEnded)
      this.peer.destroy(Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' }));
    done(error);
  }
}

export function connectionPair(): [Duplex, Duplex] {
  const [one, other] = [new End(), new End()];
  [one.peer, other.peer] = [other, one];
  return [one, other];
}
