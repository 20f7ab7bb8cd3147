/**
 * Keeps the mark of a volume in an extended attribute of its directory. A move takes it along, and
 * no program finds an unknown file among its own. A volume that has lost its mark counts as written.
 */
import { getAttribute, setAttribute } from '#lib/linux/attributes';
import { type Mark, noMark } from './decide.ts';

const attribute = 'user.shoal.files';
const form = /^([\da-f]*) ([\da-f]+) (\d{1,10}):(\d{1,10}) ([\da-f]*) ([01]) ([01])$/;

export async function readMark(directory: string): Promise<Mark> {
  const found = form.exec((await getAttribute(directory, attribute)) ?? '');
  if (found === null) return noMark;
  const [, taken = '', content = '', uid, gid, declined = '', updating, job] = found;
  return {
    taken,
    content,
    owner: [Number(uid), Number(gid)],
    declined,
    isUpdating: updating === '1',
    isFromJob: job === '1',
  };
}

export function writeMark(directory: string, mark: Mark): Promise<void> {
  const { taken, content, owner, declined, isUpdating, isFromJob } = mark;
  const words = [taken, content, owner.join(':'), declined, Number(isUpdating), Number(isFromJob)];
  return setAttribute(directory, attribute, words.join(' '));
}
