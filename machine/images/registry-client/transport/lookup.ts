/**
 * Resolves names with the system's resolver, which also reads /etc/hosts. It limits the concurrent
 * lookups, because each one blocks a thread of Node.js's pool until the name server answers.
 */
import { type LookupAddress, lookup } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { explain } from '#lib/errors';
import { Limiter } from '#lib/limiter';

export class LookupLimiter {
  readonly #limiter: Limiter;
  readonly #system: LookupFunction;

  constructor(lookupsMax: number, system: LookupFunction = lookup) {
    this.#limiter = new Limiter(lookupsMax);
    this.#system = system;
  }

  /** `createSignal` returns a signal for each lookup, which aborts it while it is queued. */
  lookup(createSignal: () => AbortSignal): LookupFunction {
    return (hostname, options, callback) => {
      const work = (): Promise<Found> => this.#resolve(hostname, options);
      this.#limiter.run(work, createSignal()).then(
        ({ address, family }) => callback(null, address, family),
        (error: unknown) => {
          const failure = error instanceof Error ? error : new Error(explain(error));
          callback(failure, '', 0);
        },
      );
    };
  }

  #resolve(hostname: string, options: Parameters<LookupFunction>[1]): Promise<Found> {
    return new Promise((resolve, reject) => {
      this.#system(hostname, options, (error, address, family) => {
        if (error === null) resolve({ address, family });
        else reject(error);
      });
    });
  }
}

interface Found {
  readonly address: string | LookupAddress[];
  readonly family: number | undefined;
}
