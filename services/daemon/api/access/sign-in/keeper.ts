/** Runs the server of "Sign in" while this node is a manager and the swarm names a host for it. */
import { explain } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { dashboardOf } from '#model/dashboard/site';
import { certificateOf } from '#model/edge/certificates';
import { nodeCondition } from '#model/node/conditions';
import { originOf } from '#model/settings/types/dashboard-address';
import type { NodeCondition } from '#proto/gen/swarm';
import { localView } from '../../routes/cluster/control.ts';
import type { NetworkApiDeps } from '../tls/network-api.ts';
import type { SignInServer } from './server.ts';

/** One look covers the settings, the certificate, this node's role and a port that was taken. */
export const lookPeriodMs = 2_000;

export class SignInKeeper extends ReconcileLoop {
  readonly #listenHost: string | undefined;
  readonly #deps: NetworkApiDeps;
  #server: SignInServer | undefined;

  /** Without `listenHost`, it listens on all addresses. */
  constructor(listenHost: string | undefined, deps: NetworkApiDeps) {
    super({ clock: deps.clock, log: deps.log, timing: 'rough', round: () => this.#round() });
    this.#listenHost = listenHost;
    this.#deps = deps;
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.#close();
  }

  async #round(): Promise<number> {
    const condition = await this.#reconcile();
    this.#deps.backend.conditions?.set('dashboard', condition);
    return this.#deps.clock.now() + lookPeriodMs;
  }

  async #close(): Promise<void> {
    await this.#server?.stop();
    this.#server = undefined;
  }

  async #reconcile(): Promise<NodeCondition | undefined> {
    const { swarm } = this.#deps.backend;
    const site = dashboardOf(swarm.cluster()?.spec);
    if (this.#server?.origin !== (site && originOf(site))) await this.#close();
    if (site === undefined) return undefined;
    const view = localView(swarm);
    const certificate = view && certificateOf(view, site.host);
    if (certificate === undefined) return undefined;
    try {
      const { SignInServer } = await import('./server.ts');
      this.#server ??= new SignInServer(originOf(site), this.#deps);
      await this.#server.serve({ host: this.#listenHost, port: site.port }, certificate);
      return undefined;
    } catch (error) {
      const message =
        `This manager cannot serve the dashboard: ${explain(error)}. If port ${site.port} is ` +
        'taken, free it, or choose another with "shoal swarm update --dashboard-host HOST:PORT"';
      return nodeCondition({ type: 'dashboard', summary: 'cannot serve the dashboard', message });
    }
  }
}
