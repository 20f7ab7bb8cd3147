/**
 * Tries an OCI runtime with a real container. An installed one may refuse the node's kernel or
 * cgroups, or lack the library for WebAssembly, and AppArmor may deny its containers' signals.
 */
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { explain } from '#lib/errors';
import { programAt } from '#lib/process/programs';
import { mustRun, ProgramFailure, runProgram } from '#lib/process/run';
import { inShell, sh } from '#lib/process/script';
import { smallJob } from '#lib/process/start';
import { parseImageConfig } from '../../images/registry-client/image-config.ts';
import type { HostCapabilities } from '../../oci/host-capabilities.ts';
import { renderSpec, specJson } from '../../oci/spec.ts';
import { emptyUserDatabase } from '../../oci/user.ts';
import type { ContainerRequest } from '../../runtime/types.ts';

/** A trial takes some tens of milliseconds, but a node that boots may have no processor to spare. */
const runOptions = { ...smallJob, deadlineMs: 30_000 };
/** The reason is part of the node's description. */
const problemLengthMax = 200;
/** The node's own shell runs in the container, and needs its libraries. */
const systemFolders = ['/usr', '/bin', '/lib', '/lib64'];
/** Neither a runtime nor a shell ends with this code by itself. */
const deniedCode = 77;
/** A child sends its parent a harmless signal. */
const signalCommand = inShell(['sh'], sh`(kill -s CONT $$) || exit ${deniedCode}`);
/** A module whose `_start` does nothing: the header, then its type, function, export and code. */
const emptyModule = Buffer.from(
  '0061736d01000000' + '010401600000' + '03020100' + '070a01065f73746172740000' + '0a040102000b',
  'hex',
);

export interface TrialPlace {
  /** For the bundle and the runtime's state. */
  readonly folder: string;
  readonly id: string;
  readonly cgroupParent: string;
  readonly info: HostCapabilities;
}

export interface TrialResult {
  /** Why no container runs; empty if one does. */
  readonly problem: string;
  readonly runsWasm: boolean;
  /** Only crun's is known. */
  readonly version?: string | undefined;
  /** Whether AppArmor keeps the processes of a container from signalling each other. */
  readonly deniesSignals?: boolean;
  /** Whether another trial could have a better result. */
  readonly hasFailed: boolean;
}

function requestOf(id: string, command: readonly string[]): ContainerRequest {
  return {
    ...{ id, name: id, image: '', labels: {}, command, args: [], env: ['PATH=/usr/bin:/bin'] },
    ...{ workingDirectory: '', user: '65534:65534', groups: [], hostname: '', netnsPath: '' },
    ...{ tty: false, openStdin: false, readOnlyRoot: true, init: false, stopSignal: '' },
    capabilityAdd: [],
    capabilityDrop: ['ALL'],
    // With it, crun would give the container another label of AppArmor than it usually does.
    noNewPrivileges: false,
    ...{ seccompProfile: 'default', ulimits: [], sysctls: {}, oomScoreAdj: 0 },
    resources: { nanoCpus: 0, memoryBytes: 0, memorySwapBytes: 0, pids: 0 },
    mounts: systemFolders
      .filter((path) => existsSync(path))
      .map((path) => ({ type: 'bind', source: path, target: path, options: ['rbind', 'ro'] })),
  };
}

/** Resolves to whether AppArmor has denied the signal. */
async function runContainer(binary: string, place: TrialPlace, os: string): Promise<boolean> {
  const { folder, id } = place;
  const config = { os, architecture: os === 'linux' ? place.info.architecture : 'wasm' };
  const bytes = Buffer.from(
    JSON.stringify({ ...config, rootfs: { type: 'layers', diff_ids: [] } }),
  );
  const image = parseImageConfig(bytes, id);
  const request = requestOf(id, os === 'linux' ? signalCommand : ['/empty.wasm']);
  const spec = renderSpec({ ...place, request, image, users: emptyUserDatabase });
  await mkdir(join(folder, 'rootfs'), { recursive: true });
  await writeFile(join(folder, 'rootfs', 'empty.wasm'), emptyModule, { mode: 0o755 });
  await writeFile(join(folder, 'config.json'), specJson(spec));
  const runtime = [programAt('crun', binary), '--root', join(folder, 'state')] as const;
  try {
    await mustRun([...runtime, 'run', '--bundle', folder, id], runOptions);
    return false;
  } catch (error) {
    await runProgram([...runtime, 'delete', '--force', id], runOptions);
    const isDenied = error instanceof ProgramFailure && error.result.code === deniedCode;
    if (isDenied && place.info.appArmorProfile !== undefined) return true;
    throw error;
  }
}

export function failedTrial(error: unknown): TrialResult {
  const [line = ''] = explain(error).split('\n');
  // Without the time and the container's id, so that the same failure gives the same text.
  const problem = line.replace(/^time="[^"]*" |^\d{4}-\S+ |trial-[0-9a-f]+/g, '');
  return { problem: problem.slice(0, problemLengthMax), runsWasm: false, hasFailed: true };
}

/** Rejects if the runtime runs no container. */
export async function tryRuntime(binary: string, place: TrialPlace): Promise<TrialResult> {
  const deniesSignals = await runContainer(binary, place, 'linux');
  const { stdout } = await runProgram([programAt('crun', binary), '--version'], runOptions);
  const hasEngine = stdout.includes('+WASM:wasmedge');
  const runsWasm =
    hasEngine &&
    (await runContainer(binary, place, 'wasip1').then(
      () => true,
      () => false,
    ));
  const version = /^crun version (\S+)/.exec(stdout)?.[1];
  const hasFailed = deniesSignals || (hasEngine && !runsWasm);
  return { problem: '', runsWasm, version, deniesSignals, hasFailed };
}
