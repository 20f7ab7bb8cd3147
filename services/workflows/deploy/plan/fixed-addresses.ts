/** Finds the settings that name a fixed address of the files, which no task gets. Pure. */
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { entryOf, objectsOf } from '#services/shared/compose/document/node';
import { carriedTextsOf, placeText, type SettingText, textsOf } from './settings-texts.ts';
import { type Comparison, type Finding, named, type StackFiles } from './types.ts';

const ipv4 = /(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?!\w|\.\w)/g;
const ipv6 = /(?<![\w:])[\da-f]{1,4}(?::[\da-f]{0,4}){2,7}(?![\w:])/gi;

/** The keys of the services, by their addresses. */
function ownersIn({ loaded: { document, project } }: StackFiles): Map<string, string> {
  const owners = new Map<string, string>();
  for (const [key, service] of objectsOf(document, 'services')) {
    if (!Object.hasOwn(project.services, key)) continue;
    for (const attachment of objectsOf(service, 'networks').values()) {
      for (const option of ['ipv4_address', 'ipv6_address']) {
        const address = entryOf(attachment, option)?.value;
        if (typeof address === 'string') owners.set(address.toLowerCase(), key);
      }
    }
  }
  return owners;
}

/** The first position of each address in the text. */
function addressesIn({ text }: SettingText): Map<string, number> {
  const matches = [...text.matchAll(ipv4), ...text.matchAll(ipv6)].reverse();
  return new Map(matches.map(({ 0: address, index }) => [address.toLowerCase(), index]));
}

function remedyFor({ kind }: SettingText, owner: string): string {
  if (kind === 'hosts') return `Replace the entry with links: ["${owner}:NAME"]`;
  if (kind === 'dns') return `Publish port 53/udp of ${owner}, and write the address of a node`;
  return `Write the name ${owner} instead; to listen write 0.0.0.0, and to admit clients their subnet`;
}

function findingsOf(
  files: StackFiles,
  owners: ReadonlyMap<string, string>,
  spec: ServiceSpecJson,
  before: ServiceSpecJson | undefined,
): Finding[] {
  const known = new Set(
    before && textsOf(before, []).flatMap((one) => [...addressesIn(one).keys()]),
  );
  // The configs and files of a running service are not compared, so they may have had the address before.
  const texts = before
    ? textsOf(spec, [])
    : [...textsOf(spec, files.configs), ...carriedTextsOf(files, spec)];
  return texts.flatMap((setting) =>
    [...addressesIn(setting)].flatMap(([address, offset]): Finding[] => {
      const owner = owners.get(address);
      if (owner === undefined || known.has(address)) return [];
      const place = placeText(files, spec, setting, offset);
      const Text = `${place} names ${address}, but service ${owner} does not get that fixed address`;
      return [
        {
          Kind: 'address-ignored',
          Harm: 'none',
          Name: spec.Name,
          Text,
          Remedy: remedyFor(setting, owner),
        },
      ];
    }),
  );
}

/** Only the deployment that gives a service such a setting names it. */
export function ignoredAddresses({ files, wanted, before }: Comparison): Finding[] {
  const owners = files && ownersIn(files);
  if (files === undefined || !owners?.size) return [];
  return wanted.flatMap((spec) => findingsOf(files, owners, spec, named(before, spec.Name)));
}
