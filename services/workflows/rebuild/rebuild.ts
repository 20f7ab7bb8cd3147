/**
 * `shoal cluster restore --replace` and `--rehearse`: joins the machines, restores images and volumes,
 * and waits for the services. The leader stores how far that is, so a repeated command goes on.
 */

import { durationText } from '#lib/text/units';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import { nsPerSecond } from '#lib/time-units';
import type { RebuildJson, TargetRestoreJson } from '#services/shared/api-types/target-restore';
import { ApiError } from '#services/shared/client/api';
import { packageKind } from '#services/workflows/context/through-ssh';
import { patient, writeOnce } from '#services/workflows/deploy/wait/elections';
import { following, throwAll } from '#services/workflows/volume-operations/follow';
import { failureText } from '#services/workflows/volume-operations/text';
import { type Begun, begin, endRehearsal, rebuildPath, rehearsalFailures } from './begin.ts';
import type { RebuildFlags } from './flags.ts';
import { joinMachines } from './join.ts';
import { loadDumps, type RebuildContext } from './load.ts';
import { dataAgeText, imageName, volumeLine } from './plan-text.ts';
import { noteSteps } from './restore.ts';
import { awaitSteady } from './services.ts';

class Run {
  readonly #context: RebuildContext;
  readonly #flags: RebuildFlags;
  #rebuild: RebuildJson;

  constructor(context: RebuildContext, flags: RebuildFlags, rebuild: RebuildJson) {
    this.#context = context;
    this.#flags = flags;
    this.#rebuild = rebuild;
  }

  get rebuild(): RebuildJson {
    return this.#rebuild;
  }

  async restore({ ownId, allowsEmpty }: Begun): Promise<void> {
    const Machines = await joinMachines(this.#context, this.#rebuild, ownId, this.#flags);
    await this.#step('replace', { Machines });
    // The nodes download volumes while the leader restores images.
    await this.#step('recover');
    const begun = this.#rebuild.Operations;
    await this.#restoreImages();
    await this.#awaitVolumes(begun);
    await this.#step('start', { AllowEmpty: allowsEmpty });
  }

  loadDumps(): Promise<void> {
    return loadDumps(this.#context, this.#flags, this.#rebuild, {
      read: async () => {
        this.#rebuild = await this.#context.client().get<RebuildJson>(rebuildPath);
        return this.#rebuild;
      },
      step: (step, fields) => this.#step(step, fields),
      skipAdvice: (volume) => `add --skip-volume ${volume} if the data is there`,
    });
  }

  awaitServices(): Promise<void> {
    return awaitSteady(this.#context, this.#flags, this.#rebuild);
  }

  finish(): Promise<void> {
    return this.#step('finish');
  }

  async #step(Step: string, fields: object = {}): Promise<void> {
    const body = { Step, ...fields };
    const client = patient(this.#context, {}).client();
    this.#rebuild = await writeOnce(() => client.post<RebuildJson>(rebuildPath, { body }));
  }

  /** A registry or a new build may still bring an image, so a failure stops only its services. */
  async #restoreImages(): Promise<void> {
    for (const Name of this.#rebuild.Images) {
      this.#context.note(`Restoring image ${visible(imageName(Name))}\n`);
      await this.#step('image', { Name }).catch((error: unknown) => {
        if (!(error instanceof ApiError)) throw error;
        this.#context.note(warningText(error.message));
      });
    }
  }

  async #awaitVolumes(begun: RebuildJson['Operations']): Promise<void> {
    const context = this.#context;
    await following(context, {}, 'The managers go on with the downloads.', async (follower) => {
      for (let open = begun; open.length > 0; open = this.#rebuild.Operations) {
        const ended = await follower.awaitEnds(open);
        const failed = ended.filter(({ Phase }) => Phase === 'failed');
        throwAll(failed.map((operation) => new Error(failureText(operation))));
        await this.#step('recover');
      }
    });
    for (const volume of this.#rebuild.Volumes.filter(({ Outcome }) => Outcome === 'kept'))
      context.print(`${volumeLine(this.#rebuild, volume, context.nowMs())}\n`);
  }
}

function secondsOf({ StartedAt, FinishedAt }: RebuildJson, nowMs: number): string {
  const endMs = FinishedAt === undefined ? nowMs : Date.parse(FinishedAt);
  const seconds = Math.round((endMs - Date.parse(StartedAt)) / 1_000);
  return durationText(Math.max(1, seconds) * nsPerSecond);
}

/** Returns why not all services run. A real swarm is released all the same, for the sake of the others. */
async function carryOut(run: Run, begun: Begun): Promise<readonly unknown[]> {
  if (run.rebuild.Phase === 'restoring') await run.restore(begun);
  await run.loadDumps();
  const failures = await run.awaitServices().then(
    () => [],
    (error: unknown) => {
      if (!(error instanceof AggregateError)) throw error;
      return error.errors;
    },
  );
  // A rehearsal that has failed stays open, so that the user can repair it and repeat the command.
  if (failures.length === 0 || !run.rebuild.Rehearsal) await run.finish();
  return failures;
}

export async function rebuild(
  context: RebuildContext,
  request: TargetRestoreJson,
  flags: RebuildFlags,
): Promise<void> {
  await packageKind(flags.package);
  const begun = await begin(context, request, flags);
  if (begun === undefined) return;
  const run = new Run(context, flags, begun.rebuild);
  const what = begun.rebuild.Rehearsal ? 'rehearsal' : 'rebuild';
  const failures = await carryOut(run, begun).catch((error: unknown) => {
    const { Phase, Operations, Loads } = run.rebuild;
    const skip = Phase === 'restoring' ? Operations.length > 0 : Loads.length > 0;
    const advice = skip ? ' --skip-volume NAME goes on without a volume that cannot return.' : '';
    context.note(`The ${what} has not finished. Repeat the command to go on.${advice}\n`);
    throw error;
  });
  const outcome = failures.length === 0 ? 'All services run.' : 'Not all services run.';
  context.print(
    `${outcome} The ${what} took ${secondsOf(run.rebuild, context.nowMs())}.\n${dataAgeText(run.rebuild)}\n`,
  );
  const { NextSteps, Rehearsal } = run.rebuild;
  noteSteps(context, Rehearsal ? 'Keep in mind:' : 'Left for you:', NextSteps);
  if (Rehearsal) context.note(`To end the rehearsal, run ${endRehearsal}.\n`);
  throwAll([...failures, ...rehearsalFailures(run.rebuild)]);
}
