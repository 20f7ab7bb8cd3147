/** Lets any number of sharing users run together, or one exclusive user, in order of arrival. */
import { abortable } from '../signal.ts';

interface User {
  readonly key: string;
  readonly isExclusive: boolean;
  readonly ended: Promise<void>;
}

export class Turns {
  readonly #users = new Set<User>();

  /** Users of different keys do not wait for each other. */
  async run<T>(
    key: string,
    isExclusive: boolean,
    signal: AbortSignal,
    work: () => Promise<T>,
  ): Promise<T> {
    const earlier = [...this.#users].filter(
      (other) => other.key === key && (isExclusive || other.isExclusive),
    );
    const end = Promise.withResolvers<void>();
    const user: User = { key, isExclusive, ended: end.promise };
    this.#users.add(user);
    try {
      await abortable(Promise.all(earlier.map(({ ended }) => ended)), signal);
      return await work();
    } finally {
      this.#users.delete(user);
      end.resolve();
    }
  }
}
