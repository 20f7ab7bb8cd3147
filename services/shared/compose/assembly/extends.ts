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

interface Files {
  readonly count: FileCount;
  /** By the file that names them and their path, because many services may extend one file. */
  readonly read: Map<Source, Map<string, Services>>;
}

function servicesIn(link: Node, file: string, { count, read }: Files): Services {
  const known = read.getOrInsertComputed(link.source, () => new Map());
  return known.getOrInsertComputed(file, () => {
    const text = readNamedFile(link, file, count);
    const source = sourceIn(link.source, link.source.resolvePath(file));
    const contents = documentsOf(text, source).map((document) => sectionsOf(document).content);
    return objectsOf(contents.reduce(mergeFiles), 'services');
  });
}

/** Collects the options that each service of the chain adds, then lays them over the last base. */
function flattened(first: string, service: Node, siblings: Services, files: Files): Node {
  const chain = [`${first} (${service.source.file})`];
  const layers: (readonly [link: Node, options: Node])[] = [];
  let [last, services] = [service, siblings];
  while (isMap(last.value)) {
    const options = new Map(last.value);
    const link = options.get('extends');
    if (link === undefined || link.value === null) break;
    options.delete('extends');
    layers.push([link, { ...last, value: options }]);
    const given = isMap(link.value) ? readExtends(link) : { service: text(link) };
    const { service: name = '', file } = given as { service?: string; file?: string };
    if (name === '') throw errorAt(link, 'has no service');
    if (file !== undefined) services = servicesIn(link, file, files);
    const base = services.get(name);
    const where = file ?? link.source.file;
    if (base === undefined) throw errorAt(link, `names the service ${name}, which ${where} lacks`);
    const step = `${name} (${base.source.file})`;
    const isCircle = chain.includes(step);
    chain.push(step);
    if (isCircle) throw errorAt(link, `leads in a circle: ${chain.join(' → ')}`);
    if (layers.length > chainMax) throw errorAt(link, `is a chain of over ${chainMax} services`);
    last = base;
  }
  return layers.reduceRight((below, [link, options]) => {
    charging(link, (budget) => chargeCopy(below, budget));
    return mergeServices(below, options);
  }, last);
}

/** Returns the sections with complete services. */
export function withExtensions(content: Node, count: FileCount): Node {
  const services = entryOf(content, 'services');
  if (services === undefined || !isMap(services.value) || !isMap(content.value)) return content;
  const [all, files] = [services.value, { count, read: new Map() }];
  const complete = new Map([...all].map(([name, one]) => [name, flattened(name, one, all, files)]));
  const section = { ...services, value: complete };
  return { ...content, value: new Map([...content.value, ['services', section]]) };
}
