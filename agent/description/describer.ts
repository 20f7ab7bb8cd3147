/**
 * Keeps the node's description current: reads the machine from time to time and the volumes when
 * they change, and passes on a description that differs from the last one.
 */

import { within } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { NodeConditions } from '#machine/conditions/node-conditions';
import type { HostNetworks } from '#machine/network/addresses/host-networks';
import type { OciRuntimes } from '#machine/runtime/oci-runtimes';
import type { Runtime } from '#machine/runtime/types';
import type { VolumeWork } from '#machine/volumes/work/volume-work';
import { createVolumeSupport, type NodeDescription, NodeGpus } from '#proto/gen/swarm';
import { isSameDescription, withVolumePlugins } from './node-description.ts';
import { UnwrittenVolumes, type UnwrittenVolumesDeps } from './unwritten-volumes.ts';
import { VolumeReport, type VolumeReportDeps } from './volume-report.ts';

/** How often the description is checked; a new hostname or CPU is not urgent. */
const describePeriodMs = 20_000;
/** A disk that hangs must not hold up the description that reports it. */
const readMsMax = 2_000;
/** Half of what the leader allows for a description. That is about 70 cards or MIG instances. */
const gpusBytesMax = 6 * 1024;

export interface DescriberDeps extends Omit<VolumeReportDeps, 'onChange'> {
  readonly random: Random;
  readonly volumeWork: Pick<VolumeWork, 'operationIds' | 'watch' | 'versions' | 'lookForPrograms'>;
  readonly carriedVolumes?: UnwrittenVolumesDeps['carriedVolumes'];
  readonly runtime?: Pick<Runtime, 'gpus'>;
  readonly runtimes?: OciRuntimes;
  readonly hostNetworks?: Pick<HostNetworks, 'known' | 'refresh'>;
  readonly conditions?: Pick<NodeConditions, 'all' | 'unchecked' | 'watch'>;
  /** Reads what `describe` cannot read synchronously. Never rejects. */
  prepare?(): Promise<void>;
  /** Describes the node without its volumes and conditions. */
  describe(): NodeDescription;
  /** The description that the leader has stored. */
  stored?(): NodeDescription | undefined;
  onChange(description: NodeDescription): void;
}

export class Describer extends ReconcileLoop {
  readonly #deps: DescriberDeps;
  readonly #volumes: VolumeReport;
  readonly #unwritten: UnwrittenVolumes | undefined;
  #current: NodeDescription;
  /** Undefined while they are not known. */
  #gpus: NodeGpus | undefined;
  /** The read under way, which may outlast its round. */
  #reading: Promise<number> | undefined;

  constructor(deps: DescriberDeps) {
    const subscribe = (wake: () => void): (() => void) =>
      deps.conditions?.watch(wake) ?? (() => {});
    super({ ...deps, subscribe, timing: 'rough', round: () => this.#round() });
    this.#deps = deps;
    const { carriedVolumes } = deps;
    this.#unwritten =
      carriedVolumes &&
      new UnwrittenVolumes({ ...deps, carriedVolumes, onChange: () => this.#volumes.noteChange() });
    const unwritten = (): readonly string[] => this.#unwritten?.names ?? [];
    this.#volumes = new VolumeReport({ ...deps, unwritten, onChange: () => this.wake() });
    this.#current = this.#describe();
  }

  get current(): NodeDescription {
    return this.#current;
  }

  /** Reads the volumes and networks. Call this before the managers get the first description. */
  async readVolumes(): Promise<void> {
    await Promise.all([this.#volumes.start(), this.#readMachine()]);
  }

  async #readMachine(): Promise<void> {
    await Promise.all([
      this.#deps.volumeWork.lookForPrograms(),
      this.#deps.hostNetworks?.refresh(),
      this.#readGpus(),
    ]);
  }

  async #readGpus(): Promise<void> {
    try {
      const gpus = await this.#deps.runtime?.gpus?.();
      this.#gpus = gpus && NodeGpus.encode(gpus).length <= gpusBytesMax ? gpus : undefined;
    } catch (error) {
      this.#deps.log.debug('the GPUs of this node were not read', { err: explain(error) });
    }
  }

  /** Describes the node again, and returns the description without passing it on. */
  refresh(): NodeDescription {
    this.#current = this.#describe();
    return this.#current;
  }

  override start(): void {
    super.start();
    this.#unwritten?.start();
  }

  override async stop(): Promise<void> {
    this.#volumes.stop();
    await this.#unwritten?.stop();
    await super.stop();
  }

  #describe(): NodeDescription {
    const drivers = this.#deps.pluginVolumes?.driverNames() ?? [];
    const description = withVolumePlugins(this.#deps.describe(), drivers);
    const conditions = this.#deps.conditions?.all ?? [];
    // The API shows the conditions in `Lacks` and in the node's message, too.
    const lacks = [...conditions.map(({ message }) => message), ...description.lacks];
    const { operationIds, copyIds } = this.#volumes;
    const { versions } = this.#deps.volumeWork;
    const volumeSupport = createVolumeSupport({ ...versions, operationIds, copyIds });
    const runtimes = (this.#deps.runtimes?.known ?? []).map(
      ({ path: _path, binary: _binary, ...runtime }) => runtime,
    );
    return {
      ...description,
      conditions,
      lacks,
      unchecked: [...description.unchecked, ...(this.#deps.conditions?.unchecked ?? [])],
      volumeSupport,
      runtimes,
      gpus: this.#gpus,
      hostNetworks: this.#deps.hostNetworks?.known ?? [],
      ...this.#volumes.reported,
    };
  }

  /** No round waits for this, because the trial of a runtime may hang. */
  async #lookForRuntimes(): Promise<void> {
    const { runtimes } = this.#deps;
    const before = runtimes?.known;
    await runtimes?.look();
    if (runtimes?.known !== before) this.wake();
  }

  /** Returns when the volumes must be read again. */
  async #read(): Promise<number> {
    await Promise.all([this.#deps.prepare?.(), this.#readMachine()]);
    return this.#volumes.refresh();
  }

  async #round(): Promise<number> {
    void this.#lookForRuntimes();
    const { clock } = this.#deps;
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    const volumesDueAtMs =
      (await within(clock, readMsMax, this.#reading)) ?? clock.now() + readMsMax;
    const before = this.#current;
    const description = this.#describe();
    // Each description costs a write on all managers. A passed check is news only if they wait for it.
    const isAwaited = (this.#deps.stored?.()?.unconfirmed.length ?? 0) > 0;
    const { unchecked } = isAwaited ? description : before;
    if (!isSameDescription({ ...description, unchecked }, before)) {
      this.#current = description;
      this.#deps.onChange(description);
    }
    return Math.min(clock.now() + describePeriodMs, volumesDueAtMs);
  }
}
