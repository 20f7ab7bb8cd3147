/** Asks `docker compose config` and `docker stack config` how they read files. Needs no daemon. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { clientPath } from '#test/support/current-clients';

export interface OracleProject {
  /** By their paths in the project directory. */
  readonly files: Readonly<Record<string, string>>;
  readonly variables: Readonly<Record<string, string>>;
  /** The files of the command line. */
  readonly names: readonly string[];
}

const timeoutMs = 60_000;
const outputBytesMax = 64 * 1024 * 1024;

/** Returns the output, with /app for the project directory, or undefined for refused files. */
function ask(project: OracleProject, program: string, args: readonly string[]): string | undefined {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'shoal-oracle-')));
  try {
    for (const [name, text] of Object.entries(project.files)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
    }
    const { error, status, stdout } = spawnSync(program, args, {
      cwd: directory,
      env: { ...project.variables, DOCKER_CONFIG: directory },
      encoding: 'utf8',
      timeout: timeoutMs,
      maxBuffer: outputBytesMax,
    });
    if (error !== undefined) throw error;
    return status === 0 ? stdout.replaceAll(directory, '/app') : undefined;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns JSON, in which each `$` is doubled. The project's name is `s`. */
export function composeConfig(project: OracleProject): string | undefined {
  const files = project.names.flatMap((name) => ['--file', name]);
  const args = ['--project-name', 's', ...files, 'config', '--format', 'json'];
  return ask(project, clientPath('docker-compose'), args);
}

/** Returns YAML. */
export function stackConfig(project: OracleProject): string | undefined {
  const files = project.names.flatMap((name) => ['--compose-file', name]);
  return ask(project, clientPath('docker'), ['stack', 'config', ...files]);
}
