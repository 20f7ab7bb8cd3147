/**
 * The users who are connected to the one-off tasks of this node. It is only in memory: after a
 * restart of the daemon no task has a user, and so each of them ends.
 */
import { ShoalError } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';

interface Seat {
  hasJoined: boolean;
  readonly joined: PromiseWithResolvers<void>;
  readonly started: PromiseWithResolvers<number>;
  readonly left: PromiseWithResolvers<void>;
}

export interface OneOffUser {
  /** Resolves to the pid of the container. Rejects if it cannot start. */
  readonly started: Promise<number>;
  /** The task ends, if it has not yet. Can be repeated. */
  leave(): void;
}

export class OneOffUsers {
  readonly #seats = new Map<string, Seat>();

  /** Lets the task start. It has one user in its life. Errors: already_exists. */
  join(taskId: string): OneOffUser {
    const seat = this.#seat(taskId);
    if (seat.hasJoined) throw new ShoalError('already_exists', `task ${taskId} has a user`);
    seat.hasJoined = true;
    seat.joined.resolve();
    return { started: seat.started.promise, leave: seat.left.resolve };
  }

  whenJoined(taskId: string): Promise<void> {
    return this.#seat(taskId).joined.promise;
  }

  /** Resolves at once if no user has joined. */
  whenLeft(taskId: string): Promise<void> {
    const seat = this.#seats.get(taskId);
    return seat?.hasJoined ? seat.left.promise : Promise.resolve();
  }

  /** Tells the user how the start has ended. Only the first result counts. */
  start(taskId: string): Pick<PromiseWithResolvers<number>, 'resolve' | 'reject'> {
    return this.#seat(taskId).started;
  }

  forget(taskId: string): void {
    this.#seats.delete(taskId);
  }

  #seat(taskId: string): Seat {
    const seat = this.#seats.get(taskId) ?? {
      hasJoined: false,
      joined: Promise.withResolvers<void>(),
      started: Promise.withResolvers<number>(),
      left: Promise.withResolvers<void>(),
    };
    ignoreRejection(seat.started.promise);
    this.#seats.set(taskId, seat);
    return seat;
  }
}
