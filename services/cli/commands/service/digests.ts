/** `service digests`: the images that the tasks of the swarm run, for a scanner. */

import { unlessInvalid } from '#lib/errors';
import { imageReferenceText, parseImageReference } from '#model/base/image-reference';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type ListOptions, printList } from '../../output/list.ts';

interface Row {
  /** `REPOSITORY@DIGEST` in full form, or the name in the spec if the digest is unknown. */
  readonly image: string;
  readonly services: readonly string[];
  readonly tasks: number;
}

interface WithImages {
  readonly Image?: string;
  readonly Mounts?: readonly { readonly Type?: string; readonly Source?: string }[];
}

const columns: readonly Column<Row>[] = [
  { name: 'Image', cell: ({ image }) => image },
  { name: 'Tasks', cell: ({ tasks }) => String(tasks) },
  { name: 'Services', cell: ({ services }) => services.join(',') },
];

function pinnedName(name: string, reported?: string): string {
  const reference = unlessInvalid(() => parseImageReference(name));
  const digest = reference?.digest ?? reported;
  if (reference === undefined || !digest || name.startsWith('sha256:')) return name;
  return imageReferenceText({ ...reference, tag: undefined, digest });
}

function imagesOf(spec: WithImages | undefined, reported?: string): string[] {
  if (spec?.Image === undefined) return [];
  const mounted = (spec.Mounts ?? []).filter(({ Type }) => Type === 'image');
  const own = pinnedName(spec.Image, reported);
  return [...new Set([own, ...mounted.map(({ Source = '' }) => pinnedName(Source))])];
}

/**
 * Looks at tasks, because specs lack the old image during an update or a release. A scheduled job
 * counts between its runs, too.
 */
export function runningImages(tasks: readonly TaskJson[], services: readonly ServiceJson[]): Row[] {
  const names = new Map(services.map(({ ID, Spec }) => [ID, Spec.Name]));
  const uses = tasks
    .filter(({ Status }) => Status.State === 'starting' || Status.State === 'running')
    .flatMap((task) => {
      const service = names.get(task.ServiceID ?? '') ?? task.Name ?? task.ID;
      const images = imagesOf(task.Spec.ContainerSpec, task.Status.ContainerStatus?.ImageDigest);
      return images.map((image) => ({ image, service, tasks: 1 }));
    });
  const idle = services
    .filter(
      ({ JobStatus, Spec }) =>
        JobStatus?.Schedule && !uses.some(({ service }) => service === Spec.Name),
    )
    .flatMap(({ Spec }) =>
      imagesOf(Spec.TaskTemplate.ContainerSpec).map((image) => ({
        image,
        service: Spec.Name,
        tasks: 0,
      })),
    );
  return [...Map.groupBy([...uses, ...idle], ({ image }) => image)]
    .map(([image, own]) => {
      const users = [...new Set(own.map(({ service }) => service))].sort();
      return { image, services: users, tasks: own.reduce((sum, one) => sum + one.tasks, 0) };
    })
    .sort((a, b) => (a.image < b.image ? -1 : 1));
}

async function digests(context: Context, flags: ListOptions): Promise<void> {
  const client = context.client();
  const [tasks, services] = await Promise.all([
    client.get<TaskJson[]>('/tasks'),
    client.get<ServiceJson[]>('/services'),
  ]);
  const rows = runningImages(tasks, services);
  printList(context, rows, columns, ({ image }) => image, flags);
  for (const { image } of rows.filter((row) => !row.image.includes('@'))) {
    context.note(`the digest of ${image} is unknown: its tag may stand for another image by now\n`);
  }
}

export function addDigestsCommand(service: ShoalCommand, context: Context): void {
  service
    .command('digests')
    .description('List the digests of the images that run, with their services')
    .option('-q, --quiet', 'Print only the images')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal service digests', 'shoal service digests -q | xargs -n 1 grype')
    .action((flags: ListOptions) => digests(context, flags));
}
