/** `extends`: a service takes over the options of another one, from its own file or another. */
import { chargeCopy, charging } from '../document/budget.ts';
import { entryOf, errorAt, isMap, type Node, objectsOf, type Source } from '../document/node.ts';
import { shape, text } from '../document/readers.ts';
import { mergeFiles, mergeServices } from './merge.ts';
import { type FileCount, readNamedFile, sourceIn } from './reading.ts';
import { documentsOf, sectionsOf } from './sections.ts';

type Services = ReadonlyMap<string, Node>;

/** Each step merges all options again, so long chains would take long. */
const chainMax = 100;

const readExtends = shape({ service: text, file: text });

class Extension {
  readonly #count: FileCount;
  /** By the file that names them and their path, because many services may extend one file. */
  readonly #files = new Map<Source, Map<string, Services>>();

  constructor(count: FileCount) {
    this.#count = count;
  }

  /** `chain` has the services that lead here, as `NAME (FILE)`. */
  complete(service: Node, services: Services, chain: readonly string[]): Node {
    const node = entryOf(service, 'extends');
    if (node === undefined || node.value === null || !isMap(service.value)) return service;
    const given = isMap(node.value) ? readExtends(node) : { service: text(node) };
    const { service: name = '', file } = given as { service?: string; file?: string };
    if (name === '') throw errorAt(node, 'has no service');
    const others = file === undefined ? services : this.#read(node, file);
    const base = others.get(name);
    const where = file ?? node.source.file;
    if (base === undefined) throw errorAt(node, `names the service ${name}, which ${where} lacks`);
    const step = `${name} (${base.source.file})`;
    const steps = [...chain, step];
    if (chain.includes(step)) throw errorAt(node, `leads in a circle: ${steps.join(' → ')}`);
    if (chain.length > chainMax) throw errorAt(node, `is a chain of over ${chainMax} services`);
    const own = new Map(service.value);
    own.delete('extends');
    const whole = this.complete(base, others, steps);
    charging(node, (budget) => chargeCopy(whole, budget));
    return mergeServices(whole, { ...service, value: own });
  }

  #read(node: Node, file: string): Services {
    const known = this.#files.get(node.source) ?? new Map<string, Services>();
    const services = known.get(file) ?? this.#parse(node, file);
    this.#files.set(node.source, known.set(file, services));
    return services;
  }

  #parse(node: Node, file: string): Services {
    const text = readNamedFile(node, file, this.#count);
    const source = sourceIn(node.source, node.source.resolvePath(file));
    const contents = documentsOf(text, source).map((document) => sectionsOf(document).content);
    return objectsOf(contents.reduce(mergeFiles), 'services');
  }
}

/** Returns the sections with complete services. */
export function withExtensions(content: Node, count: FileCount): Node {
  const services = entryOf(content, 'services');
  if (services === undefined || !isMap(services.value) || !isMap(content.value)) return content;
  const extension = new Extension(count);
  const all = services.value;
  const complete = [...all].map(([name, service]): [string, Node] => {
    const start = `${name} (${service.source.file})`;
    return [name, extension.complete(service, all, [start])];
  });
  const section = { ...services, value: new Map(complete) };
  return { ...content, value: new Map([...content.value, ['services', section]]) };
}
