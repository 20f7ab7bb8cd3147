/** What the caller of the library provides: the daemon, the time, and a receiver of progress. */

import type { VersionName } from '#model/updates/deployment';
import type { DeploymentJson } from '#services/shared/api-types/deployments';
import type { Api } from '#services/shared/client/api';
import type { Time } from '#services/shared/client/wait';
import type { FieldChangeJson } from '#services/shared/service-spec/changes';
import type { GateContext } from './gate.ts';

export interface LiveLine {
  /** Stays the same while the text changes. */
  readonly key: string;
  readonly name?: string;
  /** `troubled` still works, but has met a problem. */
  readonly state: 'working' | 'troubled' | 'done' | 'failed';
  readonly text: string;
}

/** Lines of progress that replace each other. */
export interface LiveProgress {
  show(lines: readonly LiveLine[]): void;
  /** Leaves the lines as they are. Later output follows below them. */
  keep(): void;
  alert(head: string, text: string): void;
  /** Shows a line of a program's output. */
  quote(head: string, line: string): void;
}

export type Progress = Partial<
  Pick<DeploymentJson, 'Phase' | 'State' | 'Error' | 'Message' | 'Author' | 'Builds'> & {
    /** The digests of the images that the nodes must keep for it. */
    readonly Images: readonly string[];
  }
>;

/** Keeps the log of a deployment, and its record until that has a number. */
export interface DeployJournal {
  /** Aborts if a user ends the deployment before its first change. */
  readonly cancelled: AbortSignal;
  /** Opens the record unless there is one. Returns its id; undefined if the daemon keeps none. */
  open(client: Api, name: VersionName): Promise<string | undefined>;
  /** Throws only if the deployment has been ended. */
  report(progress: Progress): Promise<void>;
  /** From now on, the `Run` with the deployment's number keeps the record. */
  handOver(): void;
  /** Keeps these texts out of the output and the log, and out of what `masked` returns. */
  hide(secrets: () => readonly string[]): void;
  /** Keeps these public names readable, even if a hidden text is a part of one. */
  spare(names: readonly string[]): void;
  masked(text: string): string;
  write(text: string): void;
  /** Sends all whole lines. Call it before a result, at which readers stop following the log. */
  flush(): Promise<void>;
}

export interface DeployContext extends GateContext, Time {
  client(): Api;
  /** Receives results. */
  print(text: string): void;
  /** Receives warnings and advice. */
  note(text: string): void;
  /** Prints a line of JSON whose texts are masked. Masks in the whole line could break it. */
  readonly printJson?: ((value: object) => void) | undefined;
  /** Without it, `note` gets a line for each change of the progress. */
  readonly live?: LiveProgress | undefined;
  /** Receives the steps of a deployment in place of `print`, which would get `text`. */
  readonly onStep?: ((step: Step, text: string) => void) | undefined;
  /** Receives the daemon's warnings about services in place of `note`. */
  readonly onWarning?: ((text: string) => void) | undefined;
  /** Receives what a rollback leaves undone, as a clause. */
  readonly onLeftOver?: ((text: string) => void) | undefined;
  /** Without it, a deployment has no log, and its record begins with its first change. */
  readonly journal?: DeployJournal | undefined;
  /** Receives the number of a deployment before its first change. */
  readonly onBegin?: ((number: number) => void) | undefined;
  /** Calls back when the user stops waiting. Returns a function that removes the callback. */
  onInterrupt(callback: () => void): () => void;
}

export interface Change extends FieldChangeJson {
  /** The line for people, if it says more than the fields. */
  readonly Text?: string;
}

export interface Step {
  readonly Action: 'create' | 'update' | 'remove' | 'build';
  readonly Kind: 'service' | 'network' | 'secret' | 'config' | 'volume' | 'image';
  readonly Name: string;
  readonly Changes?: readonly Change[];
}
