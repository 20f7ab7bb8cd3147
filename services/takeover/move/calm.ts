/** Waits until it is clear what runs in Docker, because a move expects just that of Shoal. */
import type { Group } from '../plan/types.ts';
import { workInProgress } from './obstacles.ts';
import { doubtsOf } from './steady.ts';
import type { Systems } from './systems.ts';
import { isStarting } from './tasks.ts';
import { type Member, readMembers } from './view.ts';
import { awaitGroup } from './waiting.ts';

export class Calm {
  readonly #systems: Systems;
  readonly #limitMs: number;
  #isConfirmed = false;

  constructor(systems: Systems, limitMs: number) {
    this.#systems = systems;
    this.#limitMs = limitMs;
  }

  /** Replicas get half of the time. One that is still starting then counts as broken. */
  async wait(group: Group): Promise<void> {
    const [systems, limitMs] = [this.#systems, this.#limitMs];
    const endMs = systems.monotonicMs() + limitMs / 2;
    await awaitGroup(systems, { limitMs, subject: group.name }, async () => {
      const members = await readMembers(systems.docker, group.services);
      const work = workInProgress(members);
      if (work !== undefined || systems.monotonicMs() >= endMs) return work;
      const starting = members.find(isStarting);
      return starting ? `service ${starting.name} is starting in Docker` : this.#doubts(members)[0];
    });
  }

  /** Asks once about the replicas that are still in doubt. Throws if the operator declines. */
  async confirm({ name }: Group, members: readonly Member[]): Promise<void> {
    const doubts = this.#doubts(members);
    if (doubts.length === 0) return;
    const Text = `group ${name} stops again and returns to Docker unless these keep running in Shoal: ${doubts.join('; ')}`;
    const Remedy = 'Repair these services or scale them to 0, and try again';
    await this.#systems.consent([
      { Kind: 'crash-loop', Name: name, Text, Remedy, Harm: 'unknown' },
    ]);
    this.#isConfirmed = true;
  }

  #doubts(members: readonly Member[]): string[] {
    return this.#isConfirmed ? [] : doubtsOf(members, this.#systems.nowMs());
  }
}
