/** Plans and runs Dockerfiles without buildah. */
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '#lib/assert';
import { parsePlatform } from '../../../images/registry-client/platform.ts';
import { BuildContext } from '../../context/context.ts';
import type { BuildEvent } from '../../types.ts';
import type { BuildahCall, BuildHost } from '../host.ts';
import type { ContainerDefaults, ImageDocument } from '../image-document.ts';
import { hashOf } from '../literal.ts';
import { parseDockerfile } from '../parse.ts';
import { type PlannedStage, planBuild } from '../plan.ts';
import { type RunRequest, runDockerfile } from '../run.ts';

export interface Given extends Partial<Omit<RunRequest, 'args'>> {
  readonly args?: Readonly<Record<string, string>>;
  /** The defaults of every image. */
  readonly base?: ContainerDefaults;
  /** The directory of every context, and of the files of every image. */
  readonly directory?: string;
  /** What earlier builds have stored. The build adds its own. */
  readonly generations?: Map<string, string>;
  readonly secrets?: Readonly<Record<string, string>>;
}

const node = parsePlatform('amd64');

function documentOf(config: ContainerDefaults = {}): ImageDocument {
  return { os: 'linux', architecture: 'amd64', config, rootfs: { type: 'layers', diff_ids: [] } };
}

function requestOf({ secrets = {}, ...given }: Given): RunRequest {
  const secret = async (id: string): Promise<Buffer | undefined> =>
    secrets[id] === undefined ? undefined : Buffer.from(secrets[id]);
  return {
    ...{ target: '', platform: undefined, namedContexts: new Map(), labels: new Map() },
    ...{
      usesCache: true,
      uncachedStages: [],
      client: { secret },
      network: { kind: 'none' },
      ...given,
    },
    args: new Map(Object.entries(given.args ?? {})),
  };
}

/** The id of an image is its name, followed by the architecture if one was asked for. */
export async function planOf(text: string, given: Given = {}): Promise<readonly PlannedStage[]> {
  return planBuild(await parseDockerfile(text), {
    ...{ wanted: requestOf(given), node },
    loadImage: async (name, platform) => ({
      id: [name, platform?.architecture ?? []].flat().join(' '),
      document: documentOf(given.base),
    }),
  });
}

export async function targetOf(text: string, given: Given = {}): Promise<PlannedStage> {
  return must((await planOf(text, given)).at(-1), 'a plan has its target');
}

export interface Recording {
  /** The id that a call returns is a hash of its text. */
  readonly calls: BuildahCall[];
  readonly stored: ImageDocument[];
  /** What the runtime would have given each RUN step; empty if the step cannot start. */
  readonly processes: string[];
  readonly events: BuildEvent[];
}

/** Runs the Dockerfile, and records what buildah would have got. */
export async function record(text: string, given: Given = {}): Promise<Recording> {
  const root = await mkdtemp(join(tmpdir(), 'shoal-dockerfile-'));
  const recording: Recording = { calls: [], stored: [], processes: [], events: [] };
  const files = new BuildContext(given.directory ?? join(root, 'empty'));
  const { generations = new Map<string, string>() } = given;
  const host: BuildHost = {
    scratch: { disk: root, memory: root },
    signal: new AbortController().signal,
    report: async (event) => void recording.events.push(event),
    image: async (name) => name,
    files: async () => files,
    agent: async () => undefined,
    generation: async (step, renews) => {
      if (renews) generations.set(step, root);
      return generations.get(step);
    },
    build: async (call) => {
      recording.calls.push(call);
      for (const [, key = ''] of call.text.matchAll(/^RUN .*\["\/(\w+)"\]$/gm)) {
        recording.processes.push(await readFile(join(root, 'steps', key), 'utf8').catch(() => ''));
      }
      return hashOf(call.text);
    },
    layersOf: async () => [],
    // Each call has made one layer.
    documentOf: async () => ({
      ...documentOf(given.base),
      history: recording.calls.map(() => ({})),
    }),
    store: async (document) => `stored-${recording.stored.push(document)}`,
    withFiles: (_, work) => work(files),
    clone: async (_, path) => mkdir(path).then(() => 'c0ffee'),
    download: async function* (url) {
      yield Buffer.from(url);
    },
  };
  try {
    await mkdir(join(root, 'empty'));
    await runDockerfile(text, requestOf(given), node, host);
    return recording;
  } finally {
    await rm(root, { recursive: true });
  }
}

/** The lines of all calls, with `#` for each hash. */
export function linesIn({ calls }: Recording): string[] {
  return calls.flatMap(({ text }) =>
    text
      .replaceAll(/[0-9a-f]{32}/g, '#')
      .trimEnd()
      .split('\n'),
  );
}
