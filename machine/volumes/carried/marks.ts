/**
 * Keeps the mark of a volume in extended attributes of its directory. A move takes it along, and
 * no program finds an unknown file among its own. A volume that has lost its mark counts as written.
 */
import { getAttribute, setAttribute } from '#lib/linux/attributes';
import { type Mark, noMark } from './decide.ts';

const attribute = 'user.shoal.files';
const form = /^([\da-f]*) ([\da-f]+) (\d{1,10}):(\d{1,10}) ([\da-f]*) ([01]) ([01])$/;
/** Marks of version 0.6.0 lack it. The previous release reads the first only in exactly that form. */
const secondAttribute = 'user.shoal.files.more';
const secondForm = /^(\d{1,10}):(\d{1,10})((?: [\da-f]+)*)$/;
/** More do not fit. The others are found again, as long as containers have their mounts. */
const pointsMax = 100;

export async function readMark(directory: string): Promise<Mark> {
  const found = form.exec((await getAttribute(directory, attribute)) ?? '');
  if (found === null) return noMark;
  const [, taken = '', content = '', uid, gid, declined = '', updating, job] = found;
  const [, projectUid = 0, projectGid = 0, points = ''] =
    secondForm.exec((await getAttribute(directory, secondAttribute)) ?? '') ?? [];
  return {
    taken,
    content,
    owner: [Number(uid), Number(gid)],
    projectOwner: [Number(projectUid), Number(projectGid)],
    points: points.split(' ').slice(1),
    declined,
    isUpdating: updating === '1',
    isFromJob: job === '1',
  };
}

export async function writeMark(directory: string, mark: Mark): Promise<void> {
  const { taken, content, owner, declined, isUpdating, isFromJob } = mark;
  const words = [taken, content, owner.join(':'), declined, Number(isUpdating), Number(isFromJob)];
  const more = [mark.projectOwner.join(':'), ...mark.points.slice(0, pointsMax)];
  await setAttribute(directory, secondAttribute, more.join(' '));
  await setAttribute(directory, attribute, words.join(' '));
}
