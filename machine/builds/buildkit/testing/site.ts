/** An API server with a builder that tests control, and a client of it. */
import type { TestContext } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { Harness } from '#services/daemon/api/testing/harness';
import type { BuildRequest, Report } from '../../types.ts';
import { FakeBuildx } from './fake-buildx.ts';

export type Steps = (
  request: BuildRequest,
  report: Report,
  signal: AbortSignal,
) => Promise<unknown>;

export interface Site {
  readonly clock: FakeClock;
  readonly harness: Harness;
  readonly client: FakeBuildx;
  /** What has happened to the results, such as `keep 0 app` and `release 0`. */
  readonly calls: string[];
  /** Runs as each build. */
  steps: Steps;
  /** The directory with the files of each result. */
  files: string;
}

/** The id of the result of the build with this number, from 0. */
export function idOf(number: number): string {
  return `sha256:${String(number).padStart(64, '0')}`;
}

export const toImage = { exporters: [{ type: 'moby', options: { name: 'app' } }] };

export async function startSite(t: TestContext): Promise<Site> {
  const clock = new FakeClock();
  const harness = await Harness.start(clock, 'worker');
  const client = await FakeBuildx.connect(harness.socketPath);
  t.after(() => {
    client.close();
    return harness.stop();
  });
  const site: Site = { clock, harness, client, calls: [], steps: async () => {}, files: '' };
  let count = 0;
  harness.backend.builds.prepare = async (request, report, signal) => {
    const number = count++;
    await site.steps(request, report, signal);
    return {
      id: idOf(number),
      keep: async (tags) => void site.calls.push(`keep ${number} ${tags}`),
      withFiles: (work) => work(site.files),
      release: async () => void site.calls.push(`release ${number}`),
    };
  };
  return site;
}
