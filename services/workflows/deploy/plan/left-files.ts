/** Tells a new service of the files that tasks of a former one with its name have left. */
import { humanSize } from '#lib/text/human';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import { type Api, unlessRefused } from '#services/shared/client/api';
import type { Finding, ServiceChange } from './types.ts';

function adviceFor(Name: string, volumes: readonly NodeVolumeJson[]): Finding[] {
  const copies = volumes
    .flatMap(({ Name: copy, Hostname, Discarded }) =>
      Discarded?.Service === Name ? { Size: 0, ...Discarded, copy, Hostname } : [],
    )
    .sort((a, b) => b.Size - a.Size);
  return [...Map.groupBy(copies, ({ Path }) => Path).values()].flatMap(([largest, ...others]) => {
    if (largest === undefined) return [];
    const { Path, Size, copy, Hostname } = largest;
    const size = Size > 0 ? ` (${humanSize(Size)})` : '';
    const more = others.length > 0 ? '. "shoal volume ls" shows the other copies' : '';
    return {
      ...{ Kind: 'files-left', Harm: 'none', Name, Detail: Path },
      Text: `service ${Name} starts without the files that a former service of that name has written to ${Path}: they are set aside on ${Hostname}, in volume ${copy}${size}`,
      Remedy: `To save them for "shoal volume restore", run "shoal volume backup --node ${Hostname} -o old.tar ${copy}"${more}`,
    } as const;
  });
}

/** Only advice, because a user has removed that service. So a refused request stops nothing. */
export async function leftFiles(
  client: Api,
  changes: readonly ServiceChange[],
): Promise<Finding[]> {
  const names = changes.flatMap(({ before, after }) => (!before && after?.Name) || []);
  if (names.length === 0) return [];
  const answer = await unlessRefused(
    client.get<{ Volumes: NodeVolumeJson[] }>('/shoal/v1/volumes'),
  );
  return names.flatMap((name) => adviceFor(name, answer?.Volumes ?? []));
}
