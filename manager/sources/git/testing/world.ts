/** A leader with a followed stack, whose repository and deployments a test controls. */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { abortable } from '#lib/signal';
import { context, createFixture } from '#manager/control/testing/fixture';
import { judgeFollowedStacks } from '#manager/health/problems/git';
import { allDeployments } from '#manager/state/history/records';
import { stackLabel } from '#model/access/roles';
import { users } from '#model/access/users';
import { followedStacks } from '#model/git/followed';
import { gitLimits } from '#model/git/limits';
import type { GitOutcome } from '#model/git/order';
import {
  Annotations,
  BeginDeploymentRequest,
  type Deployment,
  type DeploymentState,
  type FollowedStack,
  GitSpec,
  Principal,
  SecretSpec,
  User,
  UserSpec,
} from '#proto/gen/swarm';
import { GitFollower, type GitRun } from '../follower.ts';

export const url = 'https://git.test/shop.git';
export const [first, second] = ['a'.repeat(40), 'b'.repeat(40)];

export interface OpenRun extends GitRun {
  readonly signal: AbortSignal;
  end(outcome: GitOutcome): void;
}

export class World {
  readonly fixture = createFixture();
  readonly control = this.fixture.control;
  readonly runs: OpenRun[] = [];
  /** Empty while the server is down. */
  head = first;
  #follower = this.#lead();

  #lead(): GitFollower {
    const follower = new GitFollower({
      ...this.fixture.deps,
      log: nullLogger,
      gitRunner: {
        look: async (_remote, ref, signal) => {
          if (ref === 'silent') return abortable(Promise.withResolvers<string>().promise, signal);
          if (this.head === '') throw new ShoalError('unavailable', 'down');
          return this.head;
        },
        deploy: (run, signal) => {
          const { promise, resolve } = Promise.withResolvers<GitOutcome>();
          this.runs.push({ ...run, signal, end: resolve });
          return abortable(promise, signal);
        },
      },
    });
    follower.start();
    return follower;
  }

  get shop(): FollowedStack {
    return must(followedStacks.get(this.fixture.store.view, 'shop'), 'it follows');
  }

  /** As users see it. */
  async shown(): Promise<FollowedStack> {
    const query = { stack: 'shop', checkManagers: false, withoutOutput: true };
    return must((await this.control.listFollowedStacks(query, context)).stacks?.[0], 'it follows');
  }

  get records(): Deployment[] {
    return allDeployments(this.fixture.store.view, 'shop');
  }

  get problems(): string[] {
    return judgeFollowedStacks(this.fixture.store.view).flatMap(
      ({ problem }) => problem?.kind ?? [],
    );
  }

  async pass(ms: number = gitLimits.periodMs): Promise<void> {
    await this.fixture.clock.advanceAsync(ms);
    for (let turn = 0; turn < 8; turn++) await this.fixture.clock.advanceAsync(1);
  }

  async elect(): Promise<void> {
    await this.#follower.stop();
    this.#follower = this.#lead();
    await this.pass(0);
  }

  async follow(more: Partial<GitSpec> = {}, userId = '', stack = 'shop'): Promise<void> {
    const principal = userId === '' ? undefined : Principal.create({ userId });
    await this.control.followStack(
      { stack, spec: GitSpec.create({ url, ...more }), principal },
      context,
    );
    await this.pass(0);
  }

  async sync(accept = ''): Promise<void> {
    await this.control.syncStack({ stack: 'shop', accept }, context);
    await this.pass(0);
  }

  async end(result: GitOutcome['result'], ...warnings: string[]): Promise<void> {
    this.runs.at(-1)?.end({
      result,
      warnings: warnings.map((key) => ({ key, text: `it ${key}` })),
      error: 'why',
    });
    await this.pass(0);
  }

  async setUser(id: string, role?: string): Promise<void> {
    const user =
      role === undefined
        ? undefined
        : User.create({ spec: UserSpec.create({ name: 'olga', role, stacks: ['shop'] }) });
    await this.fixture.store.update((tx) => users.put(tx, id, user));
    await this.pass(0);
  }

  async setSecret(name: string, text: string): Promise<string> {
    const annotations = Annotations.create({ name, labels: { [stackLabel]: name.slice(0, 4) } });
    const spec = SecretSpec.create({ annotations, data: Buffer.from(text) });
    return (await this.control.createSecret({ spec, replace: true }, context)).secret?.id ?? '';
  }

  async record(
    actor: string,
    init: Partial<BeginDeploymentRequest>,
    state: DeploymentState,
  ): Promise<void> {
    const request = BeginDeploymentRequest.create({ stack: 'shop', ...init });
    await this.control.beginDeployment(request, { ...context, actor });
    await this.control.reportDeployment({ ...request, state, error: '' }, context);
  }
}
