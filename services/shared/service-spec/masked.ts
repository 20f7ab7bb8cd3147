/** A viewer gets specs with masks, and cannot tell whether the values behind them would change. */
import type { ServiceSpecJson } from '../api-types/specs.ts';

function couldBe(masked: string, text: unknown): text is string {
  const [first = '', ...others] = masked.split('***');
  const last = others.pop();
  if (typeof text !== 'string' || last === undefined || !text.startsWith(first)) return false;
  let end = first.length;
  for (const part of others) {
    const at = text.indexOf(part, end + 1);
    if (at === -1) return false;
    end = at + part.length;
  }
  return text.endsWith(last) && text.length - last.length > end;
}

function filled(stored: unknown, wanted: unknown): unknown {
  if (typeof stored === 'string') return couldBe(stored, wanted) ? wanted : stored;
  if (typeof stored !== 'object' || stored === null) return stored;
  if (Array.isArray(stored))
    return stored.map((item, at) => filled(item, Array.isArray(wanted) ? wanted[at] : undefined));
  const fields = Object.entries(stored).map(([key, value]) => [
    key,
    filled(value, Reflect.get(Object(wanted), key)),
  ]);
  return Object.fromEntries(fields);
}

/** Takes each masked text of `stored` for unchanged, if the rest of it is as in `wanted`. */
export function withMasksFilled(stored: ServiceSpecJson, wanted: ServiceSpecJson): ServiceSpecJson {
  const { Env } = stored.TaskTemplate.ContainerSpec;
  const spec = filled(stored, wanted) as ServiceSpecJson;
  // A new variable shifts the others.
  const entries = wanted.TaskTemplate.ContainerSpec.Env ?? [];
  if (Env !== undefined)
    spec.TaskTemplate.ContainerSpec.Env = Env.map(
      (entry) => entries.find((other) => couldBe(entry, other)) ?? entry,
    );
  return spec;
}
