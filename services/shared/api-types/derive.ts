/**
 * Derives the API's JSON types from the server's code, so that clients cannot disagree with it.
 * This folder has only types: an import of a value would put the server into a client's bundle.
 */

/** The JSON that a codec produces. */
export type Encoded<Codec> = Codec extends { encode(value: never): infer Json } ? Json : never;

/** What an asynchronous function returns. */
export type Result<Run extends (...args: never[]) => unknown> = Awaited<ReturnType<Run>>;

/** The item of a list that may be absent. */
export type Item<List> = List extends readonly (infer Each)[] ? Each : never;

type Below<Paths, Key> = Paths extends `${Key & string}.${infer Rest}` ? Rest : never;

/**
 * The JSON of a spec as a client builds and changes it. Everything is writable, and only the fields
 * at `Paths` (`Name`, `Mounts.Target`) must be present.
 */
export type Draft<Json, Paths extends string = never> = Json extends readonly (infer Each)[]
  ? Draft<Each, Paths>[]
  : Json extends object
    ? string extends keyof Json
      ? Record<string, Json[keyof Json]>
      : { -readonly [K in keyof Json as Exclude<K, Paths>]?: Draft<Json[K], Below<Paths, K>> } & {
          -readonly [K in keyof Json as Extract<K, Paths>]-?: Draft<Json[K], Below<Paths, K>>;
        }
    : Json;

/** `Json` with the fields of `Known`, which the server checks before it stores an object. */
export type Checked<Json, Known> = Omit<Json, keyof Known> & Known;
