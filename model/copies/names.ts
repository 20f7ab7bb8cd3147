/** Names the objects, volumes and images of a copy of a stack. */

import { sha256Hex } from '#lib/sha256';

/** On a service, a volume or a built image: the id of the copy that it belongs to. */
export const copyLabel = 'shoal-stack.copy';

/** On a service of a copy: a user has agreed to its routes. */
export const routeConsentLabel = 'shoal-stack.copy-routes';

export interface Copying {
  readonly id: string;
  readonly source: string;
  readonly stack: string;
}

const tagIdChars = 12;
const tagPattern = new RegExp(`:copy-[a-z\\d]{${tagIdChars}}$`);

/** Anybody can write the label. */
export function isCopyId(text: string): boolean {
  return /^[a-z\d]{25}$/.test(text);
}

/** Whether no other stack would choose the name, which may be a template. */
export function isNameOf(stack: string, name: string): boolean {
  return name.startsWith(`${stack}_`) || /^\{\{ *\.Service\.Name *\}\}/.test(name);
}

/** `shop_db` and `db` become `pr-41_db`, as a deployment of the same files would name them. */
export function nameInCopy({ source, stack }: Copying, name: string): string {
  if (isNameOf(stack, name)) return name;
  return name.startsWith(`${source}_`) ? stack + name.slice(source.length) : `${stack}_${name}`;
}

/** The name that the service has in the source. Its settings may still dial that. */
export function sourceAlias({ source, stack }: Copying, service: string): string {
  return source + service.slice(stack.length);
}

/**
 * A build for a copy must not move a tag that the source's next deployment would take. Each `image` of
 * the files has its own substitute.
 */
export function imageInCopy({ stack, id }: Copying, service: string, image = ''): string {
  return `${stack}-${service}:copy-${sha256Hex(id + image).slice(0, tagIdChars)}`.toLowerCase();
}

export function isImageOfCopy(name: string): boolean {
  return tagPattern.test(name);
}
