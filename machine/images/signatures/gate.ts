/**
 * Admits the images of all new containers on this node. It keeps the swarm's rules and the admitted
 * digests on disk, so that both hold after a reboot without a manager or a registry.
 */
import { dirname, join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { removeDurable, writeDurable } from '#lib/disk/durable';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import { abortable } from '#lib/signal';
import {
  type Covered,
  counts,
  coverOf,
  isImageOf,
  noRules,
  type Verifier,
} from '#model/images/signatures';
import { readRules, rulesText, type SignatureRules } from '#model/settings/types/signatures';
import type { FindAdmittedRequest } from '#proto/gen/shoal';
import type { AdmittedImage } from '#proto/gen/swarm';
import { isIdOf } from '../match.ts';
import { asList, asObject, asText, asTexts, parseJson } from '../registry-client/manifest.ts';
import type { ImageInfo, Images } from '../types.ts';
import { type Login, refusal } from './verifier.ts';

/** Beyond this, the node forgets the digests that it has used least recently. */
const admittedMax = 500;

export interface ImageGateDeps {
  readonly disk: Disk;
  readonly log: Logger;
  readonly images: Pick<Images, 'list'>;
  /** Without it, only the leader admits images. */
  readonly verifier?: Verifier<Login> | undefined;
}

export interface Access {
  readonly login?: Login;
  /** For a service: its stack, or ''. */
  readonly stack?: string;
  readonly signal?: AbortSignal;
}

/** The digests that the leader has admitted for an image. */
export type AskLeader = (
  request: FindAdmittedRequest,
  signal: AbortSignal,
) => Promise<readonly AdmittedImage[]>;

function admittedOf(value: unknown): AdmittedImage {
  const { repository, digest, key, tag, imageIds } = asObject(value);
  return {
    ...{ repository: asText(repository), digest: asText(digest), key: asText(key) },
    ...{ tag: asText(tag), imageIds: asTexts(imageIds) },
  };
}

export class ImageGate {
  readonly #path: string;
  readonly #deps: ImageGateDeps;
  /** The tasks of a service come at once, and need only one verification. */
  readonly #turns = new KeyedMutex();
  /** Undefined while the file is damaged. */
  #rules: SignatureRules | undefined = noRules;
  #admitted: readonly AdmittedImage[] = [];
  #isSaved = true;
  /** The text of the rules in the file. Undefined if that is not known. */
  #savedRules: string | undefined = '';
  readonly #saves = new Limiter(1);
  /** Set while the node is in a swarm. */
  askLeader: AskLeader | undefined;

  private constructor(path: string, deps: ImageGateDeps) {
    this.#path = path;
    this.#deps = deps;
  }

  static async open(dataRoot: string, deps: ImageGateDeps): Promise<ImageGate> {
    const gate = new ImageGate(join(dataRoot, 'signatures.json'), deps);
    try {
      const bytes = await deps.disk.read(gate.#path);
      if (bytes === undefined) return gate;
      const { rules, admitted } = parseJson(bytes, gate.#path);
      gate.#rules = typeof rules === 'string' ? readRules(rules) : undefined;
      gate.#admitted = asList(admitted).map(admittedOf);
    } catch (error) {
      deps.log.error('the rules for signed images cannot be read', { err: explain(error) });
      gate.#rules = undefined;
    }
    gate.#savedRules = gate.#rules && rulesText(gate.#rules);
    return gate;
  }

  /** Takes the value of the cluster's label. It holds at once; the promise never rejects. */
  async setRules(text: string): Promise<void> {
    const rules = readRules(text);
    if (this.#isSaved && this.#rules && rulesText(this.#rules) === rulesText(rules)) return;
    this.#rules = rules;
    if (rules.size === 0) this.#admitted = [];
    await this.#save();
  }

  /** Whether a rule may apply to the image. */
  covers(name: string): boolean {
    return this.#rules === undefined || coverOf(this.#rules, name) !== undefined;
  }

  /** Forgets all about the swarm that the node has left. */
  leave(): Promise<void> {
    this.askLeader = undefined;
    return this.setRules('');
  }

  /**
   * Throws unless the `image` that `reference` has found may run. An id counts as any of the image's
   * names. Returns what the container's request needs if a rule applies. Errors: see `Verifier`.
   */
  async admit(
    reference: string,
    image: ImageInfo,
    access: Access = {},
  ): Promise<{ readonly admittedId?: string }> {
    const rules = this.#rules;
    if (rules === undefined) {
      const why = `the swarm's rules for signed images in ${this.#path} are damaged`;
      const message = `image ${reference} is refused: ${why}; a manager sends them again`;
      throw new ShoalError('failed_precondition', message);
    }
    if (rules.size === 0) return {};
    const id = image.configDigest;
    const records = isIdOf(image, reference) ? await this.#deps.images.list() : undefined;
    const names = records?.flatMap(({ name, configDigest }) => (configDigest === id ? name : []));
    const { signal = new AbortController().signal } = access;
    const errors: unknown[] = [];
    for (const covered of (names ?? [reference]).flatMap((name) => coverOf(rules, name) ?? [])) {
      const work = (): Promise<void> => this.#admit(covered, image, { ...access, signal });
      try {
        await abortable(this.#turns.run(`${covered.repository} ${id}`, work), signal);
        return { admittedId: id };
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
    return {};
  }

  async #admit(
    covered: Covered,
    image: ImageInfo,
    access: Access & { readonly signal: AbortSignal },
  ): Promise<void> {
    access.signal.throwIfAborted();
    const { repository } = covered;
    const local = {
      repository,
      digest: image.targetDigest ?? image.digest,
      id: image.configDigest,
    };
    const fits = (one: AdmittedImage): boolean => counts(one, covered) && isImageOf(one, local);
    const known = this.#admitted.find(fits);
    // A node that cannot reach the leader verifies the image itself.
    const ofLeader = known ? [] : await this.askLeader?.(local, access.signal).catch(() => []);
    const found = known ?? ofLeader?.find(fits) ?? (await this.#verify(covered, local, access));
    if (!fits(found)) {
      const reason =
        `the image on this node is not the signed ${found.digest}, but was built, loaded or ` +
        'tagged here, or is out of date; pull it again';
      throw new ShoalError('permission_denied', refusal(covered, reason));
    }
    const others = this.#admitted.filter((one) => one !== found);
    this.#admitted = [...others, found].slice(-admittedMax);
    if (known === undefined || !this.#isSaved) await this.#save();
  }

  /** The signature of a loaded image, or of one platform, is on the digest that its tag has. */
  async #verify(
    covered: Covered,
    local: FindAdmittedRequest,
    { login, stack, signal }: Access & { readonly signal: AbortSignal },
  ): Promise<AdmittedImage> {
    const { verifier } = this.#deps;
    if (verifier === undefined) {
      throw new ShoalError('failed_precondition', refusal(covered, 'this node cannot verify it'));
    }
    const options = { login, stack, signal, earlier: this.#admitted };
    if (covered.digest !== undefined) return verifier.verify(covered, options);
    try {
      return await verifier.verify({ ...covered, digest: local.digest }, options);
    } catch (error) {
      if (!isShoalError(error, 'permission_denied')) throw error;
      return verifier.verify(covered, options);
    }
  }

  /** A full disk must not stop what is admitted, so a failure is only logged and tried again. */
  #save(): Promise<void> {
    return this.#saves.run(async () => {
      const { disk, log } = this.#deps;
      const rules = rulesText(this.#rules ?? noRules);
      const content = JSON.stringify({ rules, admitted: this.#admitted });
      try {
        await (rules ? writeDurable(disk, this.#path, content) : removeDurable(disk, this.#path));
        [this.#isSaved, this.#savedRules] = [true, rules];
      } catch (error) {
        this.#isSaved = false;
        log.error('the rules for signed images were not saved', { err: explain(error) });
        if (rules !== this.#savedRules) await this.#replaceInPlace(rules);
      }
    });
  }

  /**
   * The former rules must not return with a restart. Their own blocks may take the new ones. If
   * not, the file is left damaged, and a restarted node admits nothing until it has the rules again.
   */
  async #replaceInPlace(rules: string): Promise<void> {
    const { disk, log } = this.#deps;
    try {
      const file = await disk.open(this.#path, 'durable');
      try {
        await file.truncate(0);
        await file.sync();
        await file.write(0, Buffer.from(JSON.stringify({ rules, admitted: [] })));
      } finally {
        await file.close();
      }
      await disk.syncDirectory(dirname(this.#path));
      this.#savedRules = rules;
    } catch (error) {
      this.#savedRules = undefined;
      log.error('the rules for signed images were not replaced', { err: explain(error) });
    }
  }
}
