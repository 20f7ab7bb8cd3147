/** Random Compose files, and the edits that users make to them. */
import type { Random } from '#lib/random';
import { pick } from '../world/world.ts';

export const stack = 's';
export const nodes = ['n1', 'n2', 'n3'] as const;
export const togetherLabel = 'shoal.volumes.together';
export const programLabel = 'program';
const servicesMax = 4;
const protections = [
  ['shoal.route.allow', '192.0.2.0/24'],
  ['shoal.route.limit', '9/s'],
  ['shoal.route.deny-paths', '/admin'],
] as const;

interface Entry {
  name: string;
  /** Stays when the service is renamed. */
  readonly program: string;
  tag: number;
  replicas: number;
  constraints: string[];
  isTogether: boolean;
  mounts: { source: string; target: string }[];
  host: string | undefined;
  protections: (typeof protections)[number][];
}

export type File = Entry[];

interface Draw {
  readonly file: File;
  readonly random: Random;
  /** Returns a name that is no part of any other. */
  fresh(prefix: string): string;
}

function drawMount({ mounts }: Entry, { file, random, fresh }: Draw): void {
  const used = file.flatMap((entry) => entry.mounts.map(({ source }) => source));
  const shares = used.length > 0 && random.integer(3) === 0;
  const source = shares ? pick(random, used) : fresh(pick(random, ['vol', 'vol', '/srv/dir']));
  if (mounts.every((one) => one.source !== source)) mounts.push({ source, target: fresh('/at') });
}

function drawConstraint(random: Random): string {
  return `node.hostname${pick(random, ['==', '==', '!='])}${pick(random, nodes)}`;
}

export function addService(draw: Draw): void {
  const { file, random, fresh } = draw;
  if (file.length >= servicesMax) return;
  const entry: Entry = {
    name: fresh('app'),
    program: fresh('run'),
    tag: 1,
    replicas: pick(random, [1, 1, 1, 2]),
    constraints: random.integer(4) === 0 ? [drawConstraint(random)] : [],
    isTogether: random.integer(3) === 0,
    mounts: [],
    host: random.integer(2) === 0 ? `${fresh('site')}.test` : undefined,
    protections: protections.filter(() => random.integer(3) > 0),
  };
  for (let left = pick(random, [0, 1, 1, 1, 2]); left > 0; left--) drawMount(entry, draw);
  file.push(entry);
}

const edits: Readonly<Record<string, (entry: Entry, draw: Draw) => void>> = {
  'add a service beside': (_entry, draw) => addService(draw),
  remove: (entry, { file }) => {
    if (file.length > 1) file.splice(file.indexOf(entry), 1);
  },
  rename: (entry, { fresh }) => {
    entry.name = fresh('app');
  },
  upgrade: (entry) => {
    entry.tag = (entry.tag % 3) + 1;
  },
  scale: (entry, { random }) => {
    entry.replicas = entry.replicas === 1 ? 2 : pick(random, [1, 1, 2, 3]);
  },
  'toggle the constraint of': (entry, { random }) => {
    entry.constraints = entry.constraints.length > 0 ? [] : [drawConstraint(random)];
  },
  'toggle together of': (entry) => {
    entry.isTogether = !entry.isTogether;
  },
  'add or drop a mount of': (entry, draw) => {
    if (draw.random.integer(2) < entry.mounts.length) entry.mounts.shift();
    else drawMount(entry, draw);
  },
  'move a mount of': ({ mounts: [mount] }, { fresh }) => {
    if (mount !== undefined) mount.target = fresh('/at');
  },
  'rename a volume or folder of': ({ mounts }, { file, fresh }) => {
    const old = mounts.at(-1)?.source;
    const source = fresh(old?.startsWith('/') ? '/srv/dir' : 'vol');
    for (const mount of file.flatMap((entry) => entry.mounts)) {
      if (mount.source === old) mount.source = source;
    }
  },
  'change the host of': (entry, { random, fresh }) => {
    entry.host = random.integer(4) === 0 ? undefined : `${fresh('site')}.test`;
  },
  'toggle a protection of': (entry, { random }) => {
    const [toggled] = pick(random, protections);
    const had = entry.protections.map(([label]) => label);
    entry.protections = protections.filter(
      ([label]) => had.includes(label) !== (label === toggled),
    );
  },
};

/** Changes the file, and says how. Renaming has the most ways to go wrong. */
export function edit(draw: Draw): string {
  const entry = pick(draw.random, draw.file);
  const kind = pick(draw.random, [...Object.keys(edits), 'rename', 'rename']);
  const text = `${kind} ${entry.name}`;
  edits[kind]?.(entry, draw);
  return text;
}

function serviceOf(entry: Entry): object {
  const { program, tag, replicas, constraints, isTogether, mounts, host } = entry;
  const route = {
    'shoal.route': `${host}:80`,
    'shoal.route.drain': '1s',
    ...Object.fromEntries(entry.protections),
  };
  const pace = { monitor: '1s', parallelism: 0 };
  return {
    image: `app:${tag}`,
    command: program,
    labels: { [programLabel]: program },
    stop_grace_period: '2s',
    volumes: mounts.map(({ source, target }) =>
      source.startsWith('/')
        ? { type: 'bind', source, target, bind: { create_host_path: true } }
        : `${source}:${target}`,
    ),
    deploy: {
      replicas,
      placement: { constraints },
      update_config: pace,
      rollback_config: pace,
      labels: { ...(host && route), ...(isTogether && { [togetherLabel]: 'true' }) },
    },
  };
}

export function textOf(file: File): string {
  const volumes = file
    .flatMap(({ mounts }) => mounts)
    .filter(({ source }) => !source.startsWith('/'));
  return JSON.stringify({
    services: Object.fromEntries(file.map((entry) => [entry.name, serviceOf(entry)])),
    volumes: Object.fromEntries(volumes.map(({ source }) => [source, {}])),
  });
}
