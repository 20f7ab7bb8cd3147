/**
 * Keeps our containers reachable beside the firewall rules of a Docker Engine, which may start,
 * restart or change at any time, and beside those of Oracle Cloud's images. A machine without such
 * rules has no timer and runs no program.
 */
import type { Clock, Timer } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { KernelEvent } from '../kernel/watch.ts';
import { UdpFlows, type UdpFlowsDeps } from '../udp-flows.ts';
import { dockerMesh, ingressChain, planPassage, userChain } from './docker-rules.ts';
import {
  allIptables,
  changeTable,
  type Iptables,
  type IptablesDeps,
  type IptablesTable,
  mayHaveChain,
  readTable,
} from './iptables.ts';
import { oracleChains, planExemptions } from './oracle-rules.ts';

/** An Engine changes many rules in a row: wait for the rest of them. */
export const groupMs = 200;
/** The legacy tables report no changes, so they are read this often while they have such rules. */
export const pollMs = 10_000;

export interface DockerFirewallDeps extends IptablesDeps, UdpFlowsDeps {
  readonly clock: Clock;
}

export class DockerFirewall {
  readonly #deps: DockerFirewallDeps;
  readonly #turns = new Limiter(1);
  readonly #flows: UdpFlows;
  /** The sets of tables that had Docker's chain when they were last read. */
  readonly #found = new Set<Iptables>();
  /** The same for Oracle's chain. */
  readonly #foundOracle = new Set<Iptables>();
  #hasNftBackend = false;
  #onChange: (() => void) | undefined;
  #timer: { readonly timer: Timer; readonly delayMs: number } | undefined;
  /** An Engine creates its bridge before its rules, so a change of links causes a second look. */
  #looksAgain = false;
  #problem = '';

  constructor(deps: DockerFirewallDeps) {
    this.#deps = deps;
    this.#flows = new UdpFlows(deps);
  }

  /** Whether an Engine has written its rules since the machine has booted. */
  get isPresent(): boolean {
    return this.#found.size > 0 || this.#hasNftBackend;
  }

  /** Follows the events that `notice` gets. Calls `onChange` when `isPresent` has changed. */
  start(onChange: () => void): void {
    this.#onChange = onChange;
    void this.update();
  }

  async stop(): Promise<void> {
    this.#onChange = undefined;
    this.#timer?.timer.cancel();
    this.#timer = undefined;
    await this.#turns.run(async () => undefined);
  }

  /** Takes an event of the node's own namespace. */
  readonly notice = (event: KernelEvent): void => {
    if ('table' in event) {
      if (!['filter', 'nat', 'docker-bridges'].includes(event.table)) return;
    } else if (['changed', 'linkUp', 'overflow'].includes(event.kind)) this.#looksAgain = true;
    else return;
    this.#updateIn(groupMs);
  };

  /** Compares and repairs the rules once. A failure is logged and tried again. */
  update(): Promise<void> {
    return this.#turns.run(async () => {
      const wasPresent = this.isPresent;
      const looksAgain = this.#looksAgain;
      this.#looksAgain = false;
      const problems: string[] = [];
      let hasLegacy = false;
      for (const iptables of allIptables) {
        try {
          const isRead = await this.#updateOne(iptables);
          hasLegacy ||= isRead && iptables.variant === 'legacy';
        } catch (error) {
          if (!isShoalError(error)) throw error;
          problems.push(explain(error));
        }
      }
      this.#report(problems.join('; '));
      const isPolled = [...this.#found, ...this.#foundOracle].some(
        ({ variant }) => variant === 'legacy',
      );
      if (isPolled || problems.length > 0 || (hasLegacy && looksAgain)) this.#updateIn(pollMs);
      if (this.isPresent !== wasPresent) this.#onChange?.();
    });
  }

  /** Resolves to whether it had to read the table. */
  async #updateOne(iptables: Iptables): Promise<boolean> {
    const { runCommand, log, hasChain } = this.#deps;
    if (iptables === allIptables[0]) {
      // With this backend, an Engine has tables of its own and sets no policy.
      this.#hasNftBackend = await hasChain('ip', 'docker-bridges', 'filter-FORWARD');
    }
    const mayHave = await mayHaveChain(iptables, 'filter', userChain, this.#deps);
    // The Engine's tunnels need `isPresent` even if its rules cannot be read.
    if (mayHave && iptables.variant === 'nft') this.#found.add(iptables);
    const isRead = mayHave || (await this.#mayHaveOracle(iptables));
    const filter = isRead ? await readTable(iptables, 'filter', runCommand) : undefined;
    await this.#passOracle(iptables, filter);
    if (filter?.chains.includes(userChain) !== true) {
      this.#found.delete(iptables);
      return isRead;
    }
    this.#found.add(iptables);
    const lines = planPassage(filter);
    await changeTable(iptables, 'filter', lines, runCommand);
    if (lines.length > 0) log.info("containers pass Docker's firewall", { ...iptables });
    if (iptables.family === 'ip' && filter.chains.includes(ingressChain)) {
      // Such an Engine does not delete the flows of a port that returns to its mesh. From 29.10 on,
      // an Engine lacks the chain and deletes them itself, as for any port that it publishes.
      const { ports, targets } = dockerMesh(await readTable(iptables, 'nat', runCommand));
      await this.#flows.follow(ports, targets);
    }
    return true;
  }

  async #mayHaveOracle(iptables: Iptables): Promise<boolean> {
    if (iptables.family !== 'ip') return false;
    const found = oracleChains.map((chain) => mayHaveChain(iptables, 'filter', chain, this.#deps));
    return (await Promise.all(found)).includes(true);
  }

  async #passOracle(iptables: Iptables, filter: IptablesTable | undefined): Promise<void> {
    this.#foundOracle.delete(iptables);
    if (iptables.family !== 'ip' || !filter?.chains.some((one) => oracleChains.includes(one)))
      return;
    this.#foundOracle.add(iptables);
    const lines = planExemptions(filter);
    await changeTable(iptables, 'filter', lines, this.#deps.runCommand);
    if (lines.length > 0) this.#deps.log.info("Shoal's addresses pass Oracle's chain", { lines });
  }

  #report(reason: string): void {
    if (reason !== '' && reason !== this.#problem) {
      this.#deps.log.warn("rules of iptables may drop containers' packets", { reason });
    }
    this.#problem = reason;
  }

  #updateIn(delayMs: number): void {
    if (this.#onChange === undefined) return;
    if (this.#timer !== undefined && this.#timer.delayMs <= delayMs) return;
    this.#timer?.timer.cancel();
    const timer = this.#deps.clock.schedule(delayMs, () => {
      this.#timer = undefined;
      void this.update();
    });
    this.#timer = { timer, delayMs };
  }
}
