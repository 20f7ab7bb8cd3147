/** Parses `--network`: a name, or `name=backend,alias=db,driver-opt=key=value`. */

import { own } from '#lib/objects';
import { parsePairs } from '#lib/text/units';
import type { NetworkAttachmentJson } from '#services/shared/api-types/specs';
import { combine, fieldsOf, type Meanings } from './fields.ts';

const meanings: Meanings<NetworkAttachmentJson> = {
  alias: (alias) => ({ Aliases: [alias] }),
  'driver-opt': (pair) => ({ DriverOpts: parsePairs([pair]) }),
  name: (Target) => ({ Target }),
};

export function parseNetwork(text: string): NetworkAttachmentJson {
  if (!text.includes('=')) return { Target: text };
  const parts = fieldsOf(text).map(({ key, value, text: field }) => {
    const meaning = own(meanings, key.trim());
    if (meaning !== undefined && value !== undefined) return meaning(value, key);
    throw new Error(`invalid field "${field}" in --network "${text}"`);
  });
  const network = combine<NetworkAttachmentJson>({ Target: '' }, parts);
  if (network.Target === '') throw new Error(`name is missing in --network "${text}"`);
  return network;
}
