/** Deep equality of plain data, such as decoded messages. */

/** Undefined properties count as absent. Byte arrays are compared by content. */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (a instanceof Uint8Array || b instanceof Uint8Array) {
    return a instanceof Uint8Array && b instanceof Uint8Array && Buffer.compare(a, b) === 0;
  }
  if (Array.isArray(a) || Array.isArray(b)) {
    return Array.isArray(a) && Array.isArray(b) && equalLists(a, b);
  }
  return equalRecords(a as Fields, b as Fields);
}

function equalLists(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, index) => deepEqual(item, b[index]));
}

type Fields = Readonly<Record<string, unknown>>;

/** Avoids `for ... in`: on Node.js 24, V8 deoptimizes such a loop here again and again. */
function equalRecords(a: Fields, b: Fields): boolean {
  let unmatched = 0;
  for (const key of Object.keys(a)) {
    const own = a[key];
    if (own === undefined) continue;
    const other = b[key];
    if (own !== other && !(Object.hasOwn(b, key) && deepEqual(own, other))) return false;
    unmatched++;
  }
  for (const other of Object.values(b)) if (other !== undefined) unmatched--;
  return unmatched === 0;
}
