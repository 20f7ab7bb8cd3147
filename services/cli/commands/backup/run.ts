/** `shoal backup run`: backs up volumes and the cluster's state now. */
import { Option } from 'commander';
import type { BackupRunJson, BackupStatusJson } from '#services/shared/api-types/backups';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import { hasStatus } from '#services/shared/client/api';
import {
  type FollowFlags,
  followOperations,
  throwAll,
} from '#services/workflows/volume-operations/follow';
import { backupId } from '#services/workflows/volume-operations/text';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { notEmpty } from '../not-empty.ts';

interface RunFlags extends FollowFlags {
  readonly node?: string;
  readonly target?: string;
  readonly state?: boolean;
}

type Place = Pick<NodeVolumeJson, 'Name' | 'NodeID' | 'Hostname'>;

/** The backups of one command. A backup may take several volumes, but each may begin only once. */
class Run {
  readonly begun: OperationJson[] = [];
  readonly failures: unknown[] = [];
  /** The copies that the leader has left out. */
  readonly #unused: Place[] = [];
  readonly #context: Context;
  readonly #flags: RunFlags;

  constructor(context: Context, flags: RunFlags) {
    this.#context = context;
    this.#flags = flags;
  }

  async beginNamed(name: string): Promise<void> {
    if (this.#hasBegun(name)) await this.#beginOthers(name);
    else await this.#begin(name, this.#flags.node);
    for (const { Hostname } of this.#unused.filter(({ Name }) => Name === name)) {
      this.#context.note(
        `Note: no replica uses volume ${name} on node ${Hostname}; "--node ${Hostname}" backs it up\n`,
      );
    }
  }

  async #beginOthers(name: string): Promise<void> {
    const client = this.#context.client();
    const { Volumes } = await client.get<{ Volumes: NodeVolumeJson[] }>('/shoal/v1/volumes');
    const others = Volumes.filter(({ Name, Outdated }) => Name === name && !Outdated);
    await this.#beginEach(others.filter((place) => !this.#isUnused(place)));
  }

  async beginConfigured(): Promise<void> {
    const client = this.#context.client();
    const { Volumes } = await client.get<BackupStatusJson>('/shoal/v1/backups/status');
    const configured = Volumes.filter(({ ServiceName, Retired }) => ServiceName && !Retired);
    await this.#beginEach(configured);
    if (this.begun.length + this.failures.length > 0) return;
    const { node } = this.#flags;
    if (node !== undefined) throw new Error(`no volume on node ${node} has backup settings`);
    this.#context.note('No volume has backup settings.\n');
  }

  async backUpState(): Promise<void> {
    const { target, state, detach } = this.#flags;
    try {
      for (const backup of (await this.#post({ Target: target })).StateBackups) {
        const line = `Backed up the cluster's state to ${backup.Target} (backup ${backupId(backup)})\n`;
        // With --detach, standard output has only the ids of operations.
        this.#context[detach === true ? 'note' : 'print'](line);
      }
    } catch (error) {
      if (state === true || !hasStatus(error, 403)) this.failures.push(error);
      else this.#context.note("Only admins back up the cluster's state.\n");
    }
  }

  #hasBegun(name: string, nodeId?: string): boolean {
    return this.begun.some(
      ({ From, Volumes }) =>
        (nodeId ?? From.NodeID) === From.NodeID && Volumes.some(({ Name }) => Name === name),
    );
  }

  #isUnused({ Name, NodeID }: Place): boolean {
    return this.#unused.some((one) => one.Name === Name && one.NodeID === NodeID);
  }

  async #beginEach(places: readonly Place[]): Promise<void> {
    const { node } = this.#flags;
    for (const { Name, NodeID, Hostname } of places) {
      const isWanted = node === undefined || Hostname === node || NodeID.startsWith(node);
      if (isWanted && !this.#hasBegun(Name, NodeID)) await this.#begin(Name, NodeID);
    }
  }

  async #begin(Volume: string, Node: string | undefined): Promise<void> {
    await this.#post({ Volume, Node, Target: this.#flags.target }).then(
      ({ Operations }) => this.begun.push(...Operations),
      (error: unknown) => this.failures.push(error),
    );
  }

  async #post(body: object): Promise<BackupRunJson> {
    const run = await this.#context.client().post<BackupRunJson>('/shoal/v1/backups/run', { body });
    this.failures.push(...run.Errors.map((message) => new Error(message)));
    this.#unused.push(...(run.Unused ?? []).filter((place) => !this.#isUnused(place)));
    return run;
  }
}

async function runBackups(
  context: Context,
  names: readonly string[],
  flags: RunFlags,
): Promise<void> {
  if (flags.state === true && names.length > 0) throw new Error('--state takes no volumes');
  // To the daemon, no name means the cluster's state.
  if (names.includes('')) throw new Error('the name of a volume must not be empty');
  const run = new Run(context, flags);
  for (const name of names) await run.beginNamed(name);
  if (names.length === 0 && flags.state !== true) await run.beginConfigured();
  run.failures.push(...(await followOperations(context, run.begun, flags)));
  // The state comes last, so that it knows of the new backups.
  if (names.length === 0 && flags.node === undefined) await run.backUpState();
  throwAll(run.failures);
}

export function addRun(backup: ShoalCommand, context: Context): void {
  backup
    .command('run')
    .summary("Back up volumes or the cluster's state now")
    .description(
      'Back up volumes now, with those volumes of their tasks that have the same schedule and ' +
        'target. Without a volume, back up all that have backup settings, and then the ' +
        "cluster's state.",
    )
    .argument('[volume...]')
    .option('--node <node>', 'Only back up volumes of this node', notEmpty)
    .option('--target <string>', "Backup target (default: the volume's, or the only one)", notEmpty)
    .addOption(new Option('--state', "Only back up the cluster's state").conflicts('node'))
    .option('-d, --detach', 'Do not wait for volumes; print the IDs of the operations')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal backup run', 'shoal backup run db --node worker1')
    .action((names: string[], flags: RunFlags) => runBackups(context, names, flags));
}
