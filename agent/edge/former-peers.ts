/**
 * Keeps machines that no longer take part in VRRP from claiming the floating address. The keepalived
 * of one whose daemon is stopped does not learn that, and would take its peers' silence for their loss.
 */
import { isIP } from 'node:net';
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { FloatingHost, Vrrp } from '#machine/floating/types';
import { vrrpNodesMax } from '#model/edge/floating';

/** The present peers, and at least as many former ones. */
const knownMax = 2 * vrrpNodesMax;
/**
 * A packet lasts two minutes, so one in this many rounds suffices. But each packet of the holder
 * voids it, so every round sends one until the holder has had the time to drop the peer, too.
 */
const roundsPerPacket = 10;

export interface FormerPeersDeps {
  readonly disk: Disk;
  readonly log: Logger;
  readonly floating: Pick<FloatingHost, 'outbid'>;
}

export class FormerPeers {
  readonly #path: string;
  readonly #deps: FormerPeersDeps;
  /** The address and the router id to which `#known` applies. */
  #scope = '';
  /** All peers that this node has had, the latest first. */
  #known: readonly string[] = [];
  #formerText = '';
  /** Since the former peers have changed. */
  #rounds = 0;
  #savedText = '';
  #failedText = '';
  #saving: Promise<void> | undefined;

  /** The file lies beside the task file, so a leave removes it. */
  constructor(dataRoot: string, deps: FormerPeersDeps) {
    this.#path = join(dataRoot, 'worker', 'vrrp-peers');
    this.#deps = deps;
  }

  async load(): Promise<void> {
    const { disk, log } = this.#deps;
    try {
      this.#savedText = (await disk.read(this.#path))?.toString() ?? '';
    } catch (error) {
      log.warn('cannot read the former peers of keepalived', { err: explain(error) });
    }
    const [scope = '', ...peers] = this.#savedText.split('\n');
    this.#scope = scope;
    this.#known = peers.filter((peer) => isIP(peer) !== 0);
  }

  /** Call each second while keepalived runs. `address` is the first floating address. */
  async follow(address: string, { routerId, source, peers }: Vrrp): Promise<void> {
    const scope = `${address} ${routerId}`;
    const earlier = scope === this.#scope ? this.#known : [];
    this.#scope = scope;
    this.#known = [...new Set([...peers, ...earlier])].slice(0, knownMax);
    this.#save([scope, ...this.#known, ''].join('\n'));
    const former = this.#known.filter((peer) => peer !== source && !peers.includes(peer));
    this.#rounds = former.join() === this.#formerText ? this.#rounds + 1 : 0;
    this.#formerText = former.join();
    const isDue = this.#rounds < roundsPerPacket || this.#rounds % roundsPerPacket === 0;
    if (isDue && former.length > 0)
      await this.#deps.floating.outbid({ address, routerId, source, peers: former });
  }

  async stop(): Promise<void> {
    await this.#saving;
  }

  /** Does not wait, because the address must also move while the disk hangs. */
  #save(text: string): void {
    const { disk, log } = this.#deps;
    const isRepeated = this.#failedText === text;
    if (text === this.#savedText || this.#saving !== undefined) return;
    const write = async (): Promise<void> => {
      try {
        await writeDurable(disk, this.#path, text);
        this.#savedText = text;
      } catch (error) {
        this.#failedText = text;
        if (!isRepeated) log.warn('cannot save the peers of keepalived', { err: explain(error) });
      }
      this.#saving = undefined;
    };
    this.#saving = write();
  }
}
