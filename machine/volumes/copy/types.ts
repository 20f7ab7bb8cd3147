/**
 * Copies of directory trees that are made in passes: some while containers write, and a last one
 * after they have stopped. rsync-copier.ts implements this with rsync, testing/model-copier.ts on a
 * `Disk`.
 */

export interface Pass {
  /** With `name`, it identifies the copy. Passes of one copy take turns. */
  readonly operationId: string;
  /** The volume, also for messages. */
  readonly name: string;
  /**
   * Nothing writes to the source, and tasks wait. The pass runs with normal priority, and the trees
   * are equal when it has succeeded. Earlier passes tolerate files that change or vanish.
   */
  readonly isLast: boolean;
}

export interface PassProgress {
  readonly doneBytes: number;
  /** The size of the files that have changed since the pass before. */
  readonly totalBytes: number;
}

export interface PassResult {
  /** What went to the other node; in a local pass, the size of the copied files. */
  readonly sentBytes: number;
  /** The size of the files that the pass had to read. The time of a pass depends on it. */
  readonly changedBytes: number;
  /** What to tell the user. */
  readonly notes: readonly string[];
}

export interface PassControl {
  /** Ends the pass. It rejects with the reason once nothing writes to the copy any more. */
  readonly signal: AbortSignal;
  readonly onProgress?: (progress: PassProgress) => void;
}

/** One end of a stream of bytes in both directions. */
export interface ByteLink {
  /** Ends when the other end has called `end`. A chunk is valid until the next one is asked for. */
  readonly input: AsyncIterable<Uint8Array>;
  /** Resolves when the link takes more, and the caller may overwrite the bytes. */
  write(bytes: Uint8Array): Promise<void>;
  end(): void;
}

/** What a node must know to connect to another one, for one pass. */
export interface LinkOffer {
  readonly port: number;
  readonly id: string;
  readonly key: Uint8Array;
}

export interface DirectLink extends ByteLink {
  close(): void;
}

export interface AwaitedLink {
  readonly offer: LinkOffer;
  /** Resolves when a node has connected with the offer's key. */
  readonly link: Promise<ByteLink>;
  /** Withdraws the offer and closes the link. */
  close(): void;
}

/** Encrypted connections between two nodes, which spare the leader the data. */
export interface DirectLinks {
  /** Resolves to undefined if this node cannot listen on the address. */
  expect(host: string): Promise<AwaitedLink | undefined>;
  /** Resolves to undefined if the other node cannot be reached. */
  connect(host: string, offer: LinkOffer, signal: AbortSignal): Promise<DirectLink | undefined>;
}

/**
 * Both directories of a pass must exist. A pass gives the copy the owner, mode and attributes of the
 * source's root as well. It does not make the copy durable. After a failure, or a restart of either
 * node, the next pass continues with what is there.
 *
 * Errors: failed_precondition without rsync, resource_exhausted for a full disk, else unavailable.
 */
export interface TreeCopier {
  /** The version of rsync; undefined if it is missing or too old. Each call looks again. */
  version(): Promise<string | undefined>;
  /** Makes a pass between two directories of this node. */
  copy(pass: Pass, from: string, to: string, control: PassControl): Promise<PassResult>;
  /** Makes a pass to the `receive` at the other end of the link. */
  send(pass: Pass, from: string, link: ByteLink, control: PassControl): Promise<PassResult>;
  receive(pass: Pass, to: string, link: ByteLink, control: PassControl): Promise<void>;
  /** Frees what the passes of an operation remember. */
  forget(operationId: string): Promise<void>;
  /** Absent if all data must go through the leader. */
  readonly direct?: DirectLinks;
}
