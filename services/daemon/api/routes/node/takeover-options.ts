/** Passes the options of a Docker Engine to the daemon, which adds them to its own. */
import { ShoalError } from '#lib/errors';
import { isObject } from '#lib/objects';
import { mismatch } from '../../convert/codec.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { readBody } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';

/** Each item of a list is validated on its own. A real daemon.json has about a kilobyte. */
const settingsCharactersMax = 64 * 1024;

async function adoptOptions({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readBody(request);
  const settings = body.raw('settings');
  if (!isObject(settings)) throw mismatch('settings', 'an object', settings);
  if (JSON.stringify(settings).length > settingsCharactersMax) {
    const message = `settings: more than ${settingsCharactersMax} characters: edit the config file`;
    throw new ShoalError('invalid_argument', message);
  }
  if (backend.adoptOptions === undefined) {
    throw new ShoalError('unimplemented', 'this daemon has no config file');
  }
  return json(await backend.adoptOptions({ settings, dockerFile: body.text('dockerFile') }));
}

export const takeoverOptionRoutes: Routes = [
  route('POST', '/shoal/v1/takeover/settings', adoptOptions, {
    role: 'admin',
    description:
      "Adds settings of a Docker Engine to the daemon's config file, and restarts the daemon if " +
      'they are not in effect.',
  }),
];
