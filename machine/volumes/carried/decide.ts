/**
 * Decides whether a volume takes the files that a task brings. Pure. A volume follows the project
 * until a program writes to it. From then on it holds data, and no file in it is replaced: even an
 * unchanged one may belong to a database whose other files have changed.
 */
import type { Owner } from '#model/files/archive';
import { noContent } from './content.ts';

/** What a volume remembers of the archives that tasks have brought. */
export interface Mark {
  /** The digest of the archive that it has taken last; empty if there was none. */
  readonly taken: string;
  /** The digest of the files in that archive. */
  readonly content: string;
  /** The user that got those files. */
  readonly owner: Owner;
  /** The owner of the project, who gets the files while `owner` is root. */
  readonly projectOwner: Owner;
  /** The keys of the empty files that are only there for mounts. */
  readonly points: readonly string[];
  /** The digest of the archive that it has not taken, if the last task brought such a one. */
  readonly declined: string;
  /** Set during an update while no writer runs, so that a crash does not turn the files into data. */
  readonly isUpdating: boolean;
  /** The last task was meant to end, so its files stay when it is gone. */
  readonly isFromJob: boolean;
}

export const root: Owner = [0, 0];
export const noMark: Mark = {
  taken: '',
  content: noContent,
  owner: root,
  projectOwner: root,
  points: [],
  declined: '',
  isUpdating: false,
  isFromJob: false,
};

export interface Offer {
  /** The digest of the archive. */
  readonly digest: string;
  /** The digest of its files. */
  readonly content: string;
  /** The user of the container; root if it only reads the volume. */
  readonly writer: Owner;
  /** Undefined if the task names none, or only reads the volume. */
  readonly projectOwner: Owner | undefined;
  readonly isFromJob: boolean;
  /** Whether the task mounts a file of the archive by itself, to write to it. */
  readonly writesFile: boolean;
}

export interface Decision {
  /** `finish` writes the files of the archive and removes none, because others may be data. */
  readonly action: 'update' | 'finish' | 'keep';
  readonly mark: Mark;
}

/** The first writer that is not root keeps the files, whichever service starts later. */
function ownersAfter(mark: Mark, offer: Offer): Pick<Mark, 'owner' | 'projectOwner'> {
  const { writer, projectOwner = mark.projectOwner } = offer;
  return { owner: mark.owner[0] === 0 && writer[0] !== 0 ? writer : mark.owner, projectOwner };
}

/** Who gets the files that have no owner in the archive. */
export function filesOwnerIn({ owner, projectOwner }: Mark): Owner {
  return owner[0] === 0 ? projectOwner : owner;
}

/** Whether the decision is known without reading the volume. */
export function isSettled(mark: Mark, offer: Offer): boolean {
  const isCurrent = mark.taken === offer.digest && !mark.declined && !mark.isUpdating;
  const after = filesOwnerIn({ ...mark, ...ownersAfter(mark, offer) });
  const keepsOwner = after.join() === filesOwnerIn(mark).join();
  const keepsWriter = ownersAfter(mark, offer).owner === mark.owner;
  return isCurrent && mark.isFromJob === offer.isFromJob && keepsOwner && keepsWriter;
}

/** `present` is the digest of the volume's files, if they have one. */
export function decide(mark: Mark, offer: Offer, present: string | undefined): Decision {
  const { digest, content, isFromJob } = offer;
  const kept = { ...ownersAfter(mark, offer), points: mark.points };
  const taken = { ...noMark, ...kept, taken: digest, content, isFromJob };
  // The files are those of the offer if a user has copied them in.
  if (present === mark.content || present === content) return { action: 'update', mark: taken };
  // Such a file that is neither the old nor the new one may have got data since the crash.
  const mayBeData = offer.writesFile && mark.content !== noContent;
  if (mark.isUpdating && !mayBeData) return { action: 'finish', mark: taken };
  if (mark.taken === digest) return { action: 'keep', mark: taken };
  // An archive with only folders has no edit that the user could miss.
  return {
    action: 'keep',
    mark: { ...mark, isFromJob, declined: content === noContent ? '' : digest },
  };
}
