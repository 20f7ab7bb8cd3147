/** `TreeCopier` on the distribution's rsync. It remembers the last good pass of each copy. */
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ownerOnly } from '#lib/disk/disk';
import { hasCode, isShoalError, messageOf, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { settleMsDefault } from './changes.ts';
import { TlsLinks, type TlsLinksDeps } from './direct-links.ts';
import { Jail } from './jail.ts';
import { copyLocally, type RsyncContext, receive, send } from './passes.ts';
import { noToken, tokenBytes } from './preamble.ts';
import { RsyncFinder } from './rsync.ts';
import type { ByteLink, DirectLinks, Pass, PassControl, PassResult, TreeCopier } from './types.ts';

export interface RsyncCopierOptions {
  /** For lists of files, about 100 bytes for each. The first pass of a daemon empties it. */
  readonly directory: string;
  /** Where other nodes connect during a pass; 0 for any free port. */
  readonly port?: number;
  /** Where to look for the program. */
  readonly programPaths?: readonly string[];
  /** See `settleMsDefault`. */
  readonly settleMs?: number;
}

/** One end of a copy. It lives in memory: after a power cut, files may lack their content. */
interface Copy {
  readonly operationId: string;
  readonly work: string;
  readonly turns: Limiter;
  basis: string;
}

interface Outcome<T> {
  readonly token: string;
  readonly result: T;
}

export class RsyncCopier implements TreeCopier {
  readonly #options: RsyncCopierOptions;
  readonly #deps: TlsLinksDeps;
  readonly #finder: RsyncFinder;
  readonly #copies = new Map<string, Copy>();
  #jail: Promise<Jail> | undefined;
  readonly direct: DirectLinks;

  constructor(options: RsyncCopierOptions, deps: TlsLinksDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#finder = new RsyncFinder(options.programPaths);
    this.direct = new TlsLinks(options, deps);
  }

  async version(): Promise<string | undefined> {
    return (await this.#finder.find())?.version;
  }

  copy(pass: Pass, from: string, to: string, control: PassControl): Promise<PassResult> {
    return this.#inTurn(pass, { from, to }, control, async (context) => ({
      token: context.token,
      result: await copyLocally(context, from, to),
    }));
  }

  send(pass: Pass, from: string, link: ByteLink, control: PassControl): Promise<PassResult> {
    return this.#inTurn(pass, { from }, control, async (context) => ({
      token: context.token,
      result: await send(context, from, link),
    }));
  }

  receive(pass: Pass, to: string, link: ByteLink, control: PassControl): Promise<void> {
    return this.#inTurn(pass, { to }, control, async (context) => ({
      token: await receive(context, to, link),
      result: undefined,
    }));
  }

  async forget(operationId: string): Promise<void> {
    for (const [key, copy] of [...this.#copies]) {
      if (copy.operationId !== operationId) continue;
      this.#copies.delete(key);
      await copy.turns.run(() => rm(copy.work, { recursive: true, force: true }));
    }
  }

  async #inTurn<T>(
    pass: Pass,
    directories: { readonly from?: string; readonly to?: string },
    { signal, onProgress = () => undefined }: PassControl,
    work: (context: RsyncContext) => Promise<Outcome<T>>,
  ): Promise<T> {
    const copy = this.#copyOf(pass, directories);
    const { settleMs = settleMsDefault } = this.#options;
    const runPass = async (): Promise<T> => {
      const { basis } = copy;
      copy.basis = noToken;
      const rsync = await this.#finder.require();
      const jail = await this.#openJail();
      await mkdir(copy.work, { recursive: true, mode: ownerOnly.directory });
      const fixed = { rsync, jail, settleMs, clock: this.#deps.clock, work: copy.work };
      const outcome = await work({
        ...fixed,
        pass,
        signal,
        onProgress,
        basis,
        token: this.#token(),
      });
      copy.basis = outcome.token;
      return outcome.result;
    };
    try {
      return await copy.turns.run(runPass, signal);
    } catch (cause) {
      signal.throwIfAborted();
      if (isShoalError(cause) || !(cause instanceof Error && 'syscall' in cause)) throw cause;
      const code = hasCode(cause, 'ENOSPC', 'EDQUOT') ? 'resource_exhausted' : 'unavailable';
      const message = `volume ${pass.name} cannot be copied: ${messageOf(cause)}`;
      throw new ShoalError(code, message, { cause });
    }
  }

  #copyOf({ operationId, name }: Pass, directories: object): Copy {
    const key = JSON.stringify([operationId, name, directories]);
    const copy = this.#copies.get(key) ?? {
      operationId,
      work: join(this.#options.directory, this.#token()),
      turns: new Limiter(1),
      basis: noToken,
    };
    this.#copies.set(key, copy);
    return copy;
  }

  #token(): string {
    return Buffer.from(this.#deps.random.bytes(tokenBytes)).toString('hex');
  }

  #openJail(): Promise<Jail> {
    const { directory } = this.#options;
    this.#jail ??= rm(directory, { recursive: true, force: true })
      .then(() => Jail.create(join(directory, 'root')))
      .catch((error: unknown) => {
        this.#jail = undefined;
        throw error;
      });
    return this.#jail;
  }
}
