/** Checks run many times a second, and most objects of the store stay the same between them. */

/** Caches what follows from one stored object alone. The store freezes its objects. */
export function perObject<T extends object, R>(derive: (object: T) => R): (object: T) => R {
  const results = new WeakMap<T, R>();
  return (object) => {
    const known = results.get(object);
    if (known !== undefined) return known;
    const result = derive(object);
    results.set(object, result);
    return result;
  };
}
