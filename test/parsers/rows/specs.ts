/** Specs of services and networks, and texts such as templates, image names and env files. */
import { decodeText, textFileBytesMax } from '#lib/text/text-file';
import { visibleLines } from '#lib/text/visible';
import { parseImageReference } from '#model/base/image-reference';
import { validateNetworkSpec } from '#model/checks/network';
import { validateServiceSpec } from '#model/checks/service';
import { expandData, expandTemplates, templateContextOf } from '#model/templates/expand';
import {
  Annotations,
  ContainerSpec,
  Driver,
  NetworkSpec,
  Placement,
  ServiceSpec,
  Task,
  TaskSpec,
} from '#proto/gen/swarm';
import { parseDotEnv } from '#services/shared/compose/document/dot-env';
import { loadCompose } from '#services/shared/compose/load';
import { parseEnvFile } from '#services/shared/parse/env-file';
import type { Parse, ParserRow } from '../row.ts';

/**
 * Returns errors as results, because refusing a text must not need more work than accepting one.
 */
const catchErrors = (parse: Parse): Parse => {
  return () => {
    try {
      return parse();
    } catch (error) {
      return error;
    }
  };
};

function service(container: Partial<ContainerSpec>, task: Partial<TaskSpec> = {}): Parse {
  const spec = ServiceSpec.create({
    annotations: Annotations.create({ name: 'web' }),
    task: TaskSpec.create({
      container: ContainerSpec.create({ image: 'web', ...container }),
      ...task,
    }),
  });
  return () => validateServiceSpec(spec);
}

const listOf = <T>(size: number, make: (index: number) => T): T[] =>
  Array.from({ length: size }, (_, index) => make(index));

function expand(size: number): Parse {
  const labels = { long: 'x'.repeat(1_000) };
  const task = Task.create({ serviceAnnotations: Annotations.create({ labels }) });
  const texts = listOf(size, () => '{{.Service.Labels.long}}');
  return () => expandTemplates(texts, templateContextOf(task, undefined));
}

function expandConfig(size: number): Parse {
  const data = Buffer.from('{{secret "password"}} {{env "HOST"}}\n'.repeat(size));
  const password = Buffer.alloc(4_000, 'x');
  const sources = { secret: () => password, config: () => undefined, env: () => 'db' };
  return () => expandData(data, templateContextOf(Task.create(), undefined), sources);
}

export const specRows: readonly ParserRow[] = [
  {
    name: 'service: a name that is wrong at its end',
    usual: 6,
    prepare: (size) => {
      const annotations = Annotations.create({ name: `${'a'.repeat(size)}!` });
      return catchErrors(() => validateServiceSpec(ServiceSpec.create({ annotations })));
    },
  },
  {
    name: 'service: environment',
    usual: 200,
    prepare: (size) => service({ env: listOf(size, (index) => `A${index}={{.Node.ID}}`) }),
    refused: { size: 2_001, message: /2001 entries, 2000 are allowed/ },
  },
  {
    name: 'service: constraints',
    usual: 10,
    prepare: (size) => {
      const constraints = listOf(size, (index) => `node.labels.a${index}==${'b'.repeat(20)}`);
      return service({}, { placement: Placement.create({ constraints }) });
    },
    refused: { size: 101, message: /101 entries, 100 are allowed/ },
  },
  {
    name: 'template: braces that open and never close',
    usual: 1_000,
    prepare: (size) => catchErrors(service({ hostname: `${'{{"'.repeat(size)}` })),
  },
  {
    name: 'template: a long text in quotes',
    usual: 1_000,
    prepare: (size) => catchErrors(service({ hostname: `{{"${'\\"a'.repeat(size)}` })),
  },
  {
    name: 'template: result',
    usual: 100,
    prepare: expand,
    refused: { size: 1_100, message: /the result is longer than 1048576/ },
  },
  {
    name: 'template of a config: result',
    usual: 100,
    prepare: expandConfig,
    refused: { size: 1_100, message: /the result is longer than 4194304/ },
  },
  {
    name: 'image reference: a long path',
    usual: 100,
    prepare: (size) => catchErrors(() => parseImageReference(`${'a/'.repeat(size)}-`)),
  },
  {
    name: 'network: driver options',
    usual: 50,
    prepare: (size) => {
      const options = Object.fromEntries(listOf(size, (index) => [`o${index}`, 'x']));
      const annotations = Annotations.create({ name: 'net' });
      const driverConfig = Driver.create({ options });
      const spec = NetworkSpec.create({ annotations, driverConfig });
      return () => validateNetworkSpec(spec);
    },
    refused: { size: 1_001, message: /1001 entries, 1000 are allowed/ },
  },
  {
    name: 'env file: lines',
    usual: 500,
    prepare: (size) => {
      const bytes = Buffer.from(listOf(size, (index) => `A${index}=x\r\n`).join(''));
      return () => parseEnvFile(decodeText(bytes, 'a.env'), 'a.env', () => undefined);
    },
  },
  {
    name: '.env file: variables',
    usual: 500,
    prepare: (size) => {
      const text = listOf(size, (index) => `# x\n\nA${index}="x \\" $A0" # y\nB=z\n`).join('');
      const outer = { variable: () => undefined, unset: new Set<string>() };
      return () => parseDotEnv(text, 'a.env', outer);
    },
  },
  {
    name: 'Compose files: services in two of them',
    usual: 100,
    prepare: (size) => {
      const options = 'image: a, environment: [A=1], ports: [80], extends: base';
      const services = listOf(size, (index) => `  s${index}: {${options}}\n`).join('');
      const text = `services:\n  base: {volumes: [a:/a]}\n${services}`;
      const files = ['1.yml', '2.yml'].map((name) => ({ name, text }));
      const resolvePath = (path: string): string => path;
      const readFile = (): Uint8Array => new Uint8Array();
      return () => loadCompose(files, { variable: () => undefined, resolvePath, readFile });
    },
  },
  {
    name: 'text file: bytes',
    usual: 1_000,
    prepare: (size) => {
      const bytes = Buffer.alloc(size, 'A=x\n');
      return () => decodeText(bytes, 'a.env');
    },
    refused: { size: textFileBytesMax + 1, message: /^a.env is larger than 4194304 bytes$/ },
  },
  {
    name: 'text for a terminal: control characters',
    usual: 1_000,
    prepare: (size) => {
      const text = '\u001b[2J'.repeat(size);
      return () => visibleLines(text);
    },
  },
];
