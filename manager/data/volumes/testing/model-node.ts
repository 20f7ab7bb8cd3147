/** A node's side of the calls about volumes, on the `Host` of a `DataCluster`. Data is a list of writes. */
import { ShoalError } from '#lib/errors';
import type { Host } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { timestampOfMs } from '#model/base/time';
import type { VolumeRef, VolumeWork } from '#proto/gen/shoal';
import { NodeVolume } from '#proto/gen/swarm';

export interface Content {
  writes: readonly number[];
  tracking?: Pick<VolumeRef, 'id' | 'generation'>;
  aside?: string;
}

interface Copy {
  writes: readonly number[];
  isSealed: boolean;
}

interface Note {
  readonly fenced: Set<string>;
  readonly staged: Map<string, Copy>;
  readonly captured: Map<string, readonly number[]>;
}

/** Far above the numbers that a `DataCluster` gives to volumes. */
const firstNumber = 1_000_000;

export class ModelNode {
  readonly notes = new Map<string, Note>();
  readonly #host: Host;
  /** By the numbers of the host's volumes. */
  readonly #contents = new Map<number, Content>();
  readonly #released = new Set<string>();
  #count = firstNumber;

  constructor(host: Host) {
    this.#host = host;
  }

  get names(): string[] {
    return [...this.#host.volumes.keys()].sort();
  }

  find(name: string): Content | undefined {
    const number = this.#host.volumes.get(name);
    if (number === undefined) return undefined;
    const content = this.#contents.get(number) ?? { writes: [] };
    this.#contents.set(number, content);
    return content;
  }

  isFenced(name: string): boolean {
    return [...this.notes.values()].some(({ fenced }) => fenced.has(name));
  }

  report(): { volumes: NodeVolume[]; removedVolumes: NodeVolume[] } {
    const listed = (name: string): NodeVolume =>
      NodeVolume.create({ name, nodeBound: true, createdAt: timestampOfMs(1_000) });
    const volumes = this.names.map((name) => {
      const { tracking, aside = '' } = this.find(name) ?? {};
      const { id: trackedId = '', generation = 0 } = tracking ?? {};
      return { ...listed(name), trackedId, generation, setAside: aside };
    });
    return { volumes, removedVolumes: [...this.#host.removals.keys()].map(listed) };
  }

  /** The daemon restarts, and loses what is not sealed. */
  restart(): void {
    for (const { staged, captured } of this.notes.values()) {
      captured.clear();
      for (const [name, { isSealed }] of staged) if (!isSealed) staged.delete(name);
    }
  }

  #note({ operationId }: VolumeWork): Note {
    if (this.#released.has(operationId)) {
      throw new ShoalError('failed_precondition', 'the operation has ended on this node');
    }
    const empty: Note = { fenced: new Set(), staged: new Map(), captured: new Map() };
    const note = this.notes.get(operationId) ?? empty;
    this.notes.set(operationId, note);
    return note;
  }

  owned({ name, id, generation }: VolumeRef): Content {
    const content = this.find(name);
    if (content === undefined) throw new ShoalError('not_found', `no volume ${name}`);
    if (content.tracking?.id === id && content.tracking.generation === generation) return content;
    throw new ShoalError('failed_precondition', `volume ${name} is another one`);
  }

  adopt({ volumes }: VolumeWork, newIds: readonly string[]): void {
    for (const volume of volumes) {
      const content = this.find(volume.name);
      if (content !== undefined && newIds.includes(volume.id)) content.tracking = volume;
      this.owned(volume);
    }
  }

  stage(work: VolumeWork, mayReplace: boolean): void {
    if (!mayReplace && work.volumes.some(({ name }) => this.find(name) !== undefined)) {
      throw new ShoalError('already_exists', 'the name is taken');
    }
    const { staged } = this.#note(work);
    for (const { name } of work.volumes) staged.set(name, { writes: [], isSealed: false });
  }

  #copy(work: VolumeWork, name: string): Copy {
    const copy = this.#note(work).staged.get(name);
    if (copy === undefined) throw new ShoalError('aborted', `the copy of ${name} is lost`);
    return copy;
  }

  receive(work: VolumeWork, name: string, writes: readonly number[]): void {
    Object.assign(this.#copy(work, name), { writes, isSealed: false });
  }

  seal(work: VolumeWork): void {
    for (const { name } of work.volumes) this.#copy(work, name).isSealed = true;
  }

  fence(work: VolumeWork): void {
    for (const volume of work.volumes) this.owned(volume);
    for (const { name } of work.volumes) this.#note(work).fenced.add(name);
  }

  publish(work: VolumeWork): void {
    for (const { name, id, generation } of work.volumes) {
      const { tracking } = this.find(name) ?? {};
      if (tracking?.id === id && tracking.generation === generation) continue;
      const { writes, isSealed } = this.#copy(work, name);
      if (!isSealed) throw new ShoalError('failed_precondition', 'the copy is not sealed');
      this.#rename(name, 'replaced');
      this.#host.volumes.set(name, ++this.#count);
      this.#host.removals.delete(name);
      this.#contents.set(this.#count, { writes, tracking: { id, generation } });
    }
    this.release(work.operationId);
  }

  release(operationId: string): void {
    this.notes.delete(operationId);
    this.#released.add(operationId);
  }

  setAside({ name, id, generation }: VolumeRef, isMoved: boolean): string {
    const { tracking } = this.find(name) ?? {};
    if (tracking?.id === id && tracking.generation <= generation) {
      this.#asideNames.set(
        `${id}/${generation}`,
        this.#rename(name, isMoved ? 'moved' : 'outdated'),
      );
    }
    return this.#asideNames.get(`${id}/${generation}`) ?? '';
  }

  readonly #asideNames = new Map<string, string>();

  #rename(name: string, kind: string): string {
    const { writes } = this.find(name) ?? {};
    if (writes === undefined) return '';
    const asideName = `${name}.${kind}-${++this.#count - firstNumber}`;
    this.#host.volumes.delete(name);
    this.#host.volumes.set(asideName, this.#count);
    this.#contents.set(this.#count, { writes, aside: kind });
    return asideName;
  }

  removeMoved(asideName: string): void {
    if (this.find(asideName)?.aside === 'moved') this.#host.volumes.delete(asideName);
  }

  capture(work: VolumeWork): void {
    const { captured } = this.#note(work);
    for (const volume of work.volumes) captured.set(volume.name, this.owned(volume).writes);
  }

  captured(work: VolumeWork, name: string): readonly number[] {
    const writes = this.#note(work).captured.get(name);
    if (writes === undefined) throw new ShoalError('aborted', `the copy of ${name} is lost`);
    return writes;
  }
}
