/** Judges from samples whether the use of resources has levelled off, and whether any is left over. */

/** What each host uses at one time, by the name of the resource. `leads` is 1 on the leader. */
export type Sample = Readonly<Record<string, Readonly<Record<string, number>>>>;

interface Resource {
  readonly unit: string;
  /** How far the use may rise by chance. */
  readonly slack: number;
  /** The use may rise up to this value, at which Shoal cuts it back. */
  readonly ceiling?: number;
  /** The use of one host depends on the tasks that it runs, so the sum of all hosts is judged. */
  readonly isSummed?: boolean;
  /** The use rises for a while after the daemon starts, so a restarted one is compared with its peer. */
  readonly warmsUp?: boolean;
  /** How much more than its peer a restarted daemon uses. */
  readonly ofRestart?: number;
  /** How much more a daemon uses once it has led the swarm. */
  readonly ofLeader?: number;
  /** How much more than a new host an emptied host may use. Without it, this is not judged. */
  readonly leftoverMax?: number;
}

/** The names are those of `measure.sh`. Each slack is less than a leak of one for each task. */
const resources: Readonly<Record<string, Resource>> = {
  // After a collection. Objects that a manager has read from a snapshot share no strings.
  'shoald-heap': { unit: 'MiB', slack: 5, warmsUp: true, ofRestart: 8, ofLeader: 10 },
  // This finds leaks outside the heap. The buffers of the Raft log alone swing by 27 MiB.
  'shoald-memory': { unit: 'MiB', slack: 30, warmsUp: true, ofLeader: 25 },
  'containerd-memory': { unit: 'MiB', slack: 10 },
  'haproxy-memory': { unit: 'MiB', slack: 10 },
  'keepalived-memory': { unit: 'MiB', slack: 2 },
  // A manager that has become the leader has about 20 more connections.
  'shoald-descriptors': { unit: '', slack: 40, isSummed: true, leftoverMax: 30 },
  'containerd-descriptors': { unit: '', slack: 20, isSummed: true, leftoverMax: 3 },
  'haproxy-descriptors': { unit: '', slack: 10, leftoverMax: 0 },
  'keepalived-descriptors': { unit: '', slack: 2, leftoverMax: 0 },
  'keepalived-processes': { unit: '', slack: 0, leftoverMax: 0 },
  // A host can have one file fewer after its keepalived was killed.
  'keepalived-files': { unit: '', slack: 1, leftoverMax: 0 },
  // A few samples meet the leader's look at the repository, but the median does not.
  'git-processes': { unit: '', slack: 0, isSummed: true, leftoverMax: 0 },
  'git-checkouts': { unit: '', slack: 0, isSummed: true, leftoverMax: 0 },
  'git-sockets': { unit: '', slack: 0, isSummed: true, leftoverMax: 0 },
  processes: { unit: '', slack: 20, isSummed: true, leftoverMax: 0 },
  mounts: { unit: '', slack: 10, isSummed: true, leftoverMax: 0 },
  namespaces: { unit: '', slack: 6, isSummed: true, leftoverMax: 0 },
  'network-objects': { unit: '', slack: 400, isSummed: true, leftoverMax: 0 },
  'block-routes': { unit: '', slack: 0, leftoverMax: 0 },
  cgroups: { unit: '', slack: 20, isSummed: true, leftoverMax: 0 },
  'run-disk': { unit: 'KiB', slack: 400, isSummed: true, leftoverMax: 100 },
  // Two full snapshots, the 32 MiB of log since the older one, and a segment of 64 MiB before that.
  'raft-disk': { unit: 'KiB', slack: 0, ceiling: 140 * 1024 },
  'logs-disk': { unit: 'KiB', slack: 4_000, isSummed: true },
  'state-disk': { unit: 'KiB', slack: 2_000 },
  'data-disk': { unit: 'KiB', slack: 0, leftoverMax: 20_000 },
};

export interface Level {
  readonly name: string;
  readonly host: string;
  readonly values: readonly number[];
  readonly isGood: boolean;
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}

function titleOf(name: string, { unit }: Resource): string {
  return unit === '' ? name : `${name} (${unit})`;
}

type Thirds = readonly [readonly Sample[], readonly Sample[], readonly Sample[]];

function thirdsOf(samples: readonly Sample[]): Thirds {
  const [second, last] = [1, 2].map((third) => Math.round((samples.length * third) / 3));
  return [samples.slice(0, second), samples.slice(second, last), samples.slice(last)];
}

/** Returns the median of what the hosts use together. */
function useOf(samples: readonly Sample[], name: string, hosts: readonly string[]): number {
  return median(
    samples.map((sample) =>
      hosts.reduce((sum, host) => sum + (sample[host]?.[name] ?? Number.NaN), 0),
    ),
  );
}

/**
 * Returns the use that is expected of one host in the last third: usually that of the second.
 *
 * A restarted daemon is compared with the last third of its peer, because its own thirds show
 * processes of different ages.
 *
 * A daemon that has led after the first third is compared with its latest samples as the leader,
 * because the second third may mix both roles. If it has led for less than a third, it is still
 * warming up, and may use `ofLeader` more than in the second.
 */
function expectedUse(thirds: Thirds, name: string, host: string, peer?: string): number {
  const [first, second, last] = thirds;
  const { warmsUp, ofRestart = 0, ofLeader = 0 } = resources[name] ?? {};
  const leads = (sample: Sample): boolean => sample[host]?.leads === 1;
  const ofRole = [...second, ...last].some(leads) ? ofLeader : 0;
  if (warmsUp && peer !== undefined) {
    const ofPeer = useOf(last, name, [peer]) + ofRestart;
    return ofPeer + (useOf(last, 'leads', [peer]) === 0 ? ofRole : 0);
  }
  const asLeader = [...first, ...second].filter(leads).slice(-second.length);
  if (ofRole > 0 && asLeader.length === second.length) return useOf(asLeader, name, [host]);
  return useOf(second, name, [host]) + ofRole;
}

/**
 * Returns the median of each third of the run. The last must not exceed the expected use by more
 * than the slack. The first is not judged, because caches and small histories fill then.
 *
 * `peers` maps each host whose daemon is restarted to a host of the same role whose daemon is not.
 */
export function levelsOf(
  samples: readonly Sample[],
  peers: Readonly<Record<string, string>> = {},
): Level[] {
  const hosts = Object.keys(samples[0] ?? {});
  const thirds = thirdsOf(samples);
  return Object.entries(resources)
    .filter(([name]) => hosts.some((host) => samples[0]?.[host]?.[name] !== undefined))
    .flatMap(([name, resource]) =>
      (resource.isSummed ? [hosts] : hosts.map((host) => [host])).map((group): Level => {
        const host = resource.isSummed ? 'all' : group.join();
        const values = thirds.map((third) => useOf(third, name, group));
        const [, second = Number.NaN, last = Number.NaN] = values;
        const expected = resource.isSummed ? second : expectedUse(thirds, name, host, peers[host]);
        const isGood = last <= Math.max(expected + resource.slack, resource.ceiling ?? 0);
        return { name: titleOf(name, resource), host, values, isGood };
      }),
    );
}

/** Compares each host after everything was removed with the same host before the run. */
export function leftoversOf(before: Sample, after: Sample): Level[] {
  return Object.entries(resources).flatMap(([name, resource]) => {
    const { leftoverMax } = resource;
    if (leftoverMax === undefined) return [];
    return Object.keys(before).map((host): Level => {
      const [was, is] = [before[host]?.[name] ?? Number.NaN, after[host]?.[name] ?? Number.NaN];
      return {
        name: titleOf(name, resource),
        host,
        values: [was, is],
        isGood: is - was <= leftoverMax,
      };
    });
  });
}
