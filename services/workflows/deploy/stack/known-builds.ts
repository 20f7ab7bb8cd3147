/** Finds the images that earlier pushes have built from the same sources, on whichever manager. */
import { sha256Hex } from '#lib/sha256';
import { deploymentLimits } from '#model/updates/deployment';
import { normalImageName } from '#model/updates/lists';
import type { DistributionJson } from '#services/shared/api-types/node';
import { type Api, unlessRefused } from '#services/shared/client/api';
import { type PlannedBuild, serviceOfContext } from '#services/shared/compose/build/plan';
import { distributionPath } from '#services/shared/service-spec/pinned-image';
import { buildsOf, type Past } from '../history/past.ts';
import { digestOf } from '../plan/rolled-back.ts';
import { triggersOf } from './base-triggers.ts';
import type { BuildSources, StackSource } from './source.ts';

interface Entry extends BuildSources {
  /** The earlier builds of the stack that it uses. */
  readonly needs: readonly PlannedBuild[];
  /** The image, and the digest of the sources under which it is recorded. */
  made?: { readonly image: DistributionJson; readonly source: string };
  /** Its base may have ONBUILD steps, which only a build shows, and its image does not run yet. */
  isUnchecked?: boolean;
}

function uses({ settings }: PlannedBuild, { bases }: BuildSources, other: PlannedBuild): boolean {
  const names = other.tags.map((tag) => normalImageName(tag).toLowerCase());
  return (
    bases.some(
      (base) => base.includes('*') || names.includes(normalImageName(base).toLowerCase()),
    ) ||
    Object.values(settings.contexts).some((one) =>
      other.services.includes(serviceOfContext(one) ?? ''),
    )
  );
}

export class KnownBuilds {
  readonly #client: Api;
  readonly #source: Pick<StackSource, 'sourcesOf'>;
  readonly #past: Past;
  readonly #entries = new Map<PlannedBuild, Entry>();

  constructor(client: Api, source: Pick<StackSource, 'sourcesOf'>, past: Past) {
    this.#client = client;
    this.#source = source;
    this.#past = past;
  }

  /** Call it for all builds in their order, before any runs. */
  async look(build: PlannedBuild): Promise<void> {
    const own = await this.#source.sourcesOf?.(build.settings);
    if (own === undefined) return;
    const needs = [...this.#entries.keys()].filter((other) => uses(build, own, other));
    const entry: Entry = { ...own, needs };
    this.#entries.set(build, entry);
    if (own.isVolatile || needs.some((other) => this.imageOf(other) === undefined)) return;
    const keys = [this.#keyOf(entry, 'whole'), this.#keyOf(entry, 'copied')];
    const running = this.#past.services.map(({ service }) =>
      digestOf(service.Spec.TaskTemplate.ContainerSpec.Image),
    );
    const same = buildsOf(this.#past).filter(([one]) => keys.includes(one));
    const [source, digest] =
      same.findLast(([, built]) => running.includes(built)) ?? same.at(-1) ?? [];
    if (source === undefined) return;
    const target = distributionPath(`${build.tags[0]}@${digest}`);
    const image = await unlessRefused(
      this.#client.get<DistributionJson>(target, { from: 'nodes' }),
      404,
    );
    if (image !== undefined) entry.made = { image, source };
    entry.isUnchecked = source === keys[0] && !running.includes(digest);
  }

  #keyOf(entry: Entry, extent: 'whole' | 'copied'): string {
    const bases = entry.needs.map((other) => this.#entries.get(other)?.made?.source);
    return sha256Hex([extent, entry[extent], ...bases].join());
  }

  imageOf(build: PlannedBuild): DistributionJson | undefined {
    return this.#entries.get(build)?.made?.image;
  }

  /** A build whose image is kept runs all the same if a later one needs its result on this node. */
  mustRun(build: PlannedBuild): boolean {
    if (this.imageOf(build) === undefined || this.#entries.get(build)?.isUnchecked) return true;
    return [...this.#entries].some(
      ([other, { needs }]) => needs.includes(build) && this.mustRun(other),
    );
  }

  /** Call it after the build, which has pulled its bases. Their ONBUILD steps may copy any file. */
  async add(build: PlannedBuild, image: DistributionJson): Promise<void> {
    const entry = this.#entries.get(build);
    // With a remote context, nothing is known of the sources.
    if (entry?.needs.some((other) => this.imageOf(other) === undefined)) return;
    if (entry === undefined || entry.made !== undefined || entry.whole === '') return;
    let source = this.#keyOf(entry, 'copied');
    for (const name of [...entry.bases, ...entry.needs.flatMap(({ tags }) => tags)]) {
      if ((await triggersOf(this.#client, name))?.length !== 0)
        source = this.#keyOf(entry, 'whole');
    }
    entry.made = { image, source };
  }

  /** For the record of this deployment. */
  digests(): Record<string, string> {
    const made = [...this.#entries.values()].flatMap((entry) => entry.made ?? []);
    const pairs = made.map(({ image, source }) => [source, image.Descriptor.digest]);
    return Object.fromEntries(pairs.slice(0, deploymentLimits.builds));
  }
}
