/** Requests for GPUs in the notation of `docker run --gpus`. */
import { ShoalError } from '#lib/errors';

export interface GpuRequest {
  /** `nvidia`, `amd`, or empty for the GPUs that the node has. */
  readonly driver: string;
  /** -1 for all; 0 if `ids` names them. */
  readonly count: number;
  /** Indexes or UUIDs. */
  readonly ids: readonly string[];
  /** Parts of NVIDIA's driver, such as `compute` or `video`; empty for its default. */
  readonly capabilities: readonly string[];
}

/** The vendors whose GPUs can serve the request, in the order in which a node tries them. */
export function vendorsOf({ driver }: Pick<GpuRequest, 'driver'>): readonly string[] {
  return driver === '' ? ['nvidia', 'amd'] : [driver];
}

/** Begins the CDI names of the vendor's GPUs. */
export function gpuPrefix(vendor: string): string {
  return `${vendor}.com/gpu=`;
}

export function isGpuName(name: string): boolean {
  return name.includes(gpuPrefix(''));
}

const listKeys = ['device', 'capabilities'];
const keys = ['count', 'driver', ...listKeys];

function invalidGpus(text: string, reason: string): ShoalError {
  return new ShoalError('invalid_argument', `invalid GPU request "${text}": ${reason}`);
}

/** A value without a key continues the list before it, or is the count. */
function fieldsOf(text: string): Map<string, string[]> {
  const fields = new Map<string, string[]>();
  let openList: string[] | undefined;
  for (const part of text.split(',')) {
    const [, key, value = '', quote] = /^"?(?:(\w+)=)?([\w.:/-]+)("?)$/.exec(part) ?? [];
    const name = key ?? 'count';
    if (value === '' || !keys.includes(name)) {
      throw invalidGpus(
        text,
        'want all, a number, device=ID,…, driver=NAME or capabilities=NAME,…',
      );
    }
    if (key === undefined && openList !== undefined) openList.push(value);
    else {
      if (fields.has(name)) throw invalidGpus(text, `it has ${name} twice`);
      fields.set(name, [value]);
      openList = listKeys.includes(name) ? fields.get(name) : undefined;
    }
    if (quote !== '') openList = undefined;
  }
  return fields;
}

/** Parses `all`, `2` or `driver=nvidia,device=0,1`. Throws `invalid_argument`. */
export function parseGpus(text: string): GpuRequest {
  const fields = fieldsOf(text);
  const ids = fields.get('device') ?? [];
  if (ids.length > 0 && fields.has('count')) {
    throw invalidGpus(text, 'give either a count or devices');
  }
  const [count = '1'] = fields.get('count') ?? [];
  if (!/^(all|-1|[1-9]\d{0,8})$/.test(count)) {
    throw invalidGpus(text, 'the count must be all or a number from 1');
  }
  const number = count === 'all' ? -1 : Number(count);
  return {
    driver: fields.get('driver')?.[0] ?? '',
    count: ids.length > 0 ? 0 : number,
    ids,
    capabilities: (fields.get('capabilities') ?? []).filter((name) => name !== 'gpu'),
  };
}
