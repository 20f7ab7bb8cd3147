/** Fills in the fields that an earlier version did not write into its saved tables, at any depth. */
import * as messages from '#proto/gen/shoal';

type Complete<T> = (saved: Partial<T>) => T;
type ElementOf<V> = V extends readonly (infer E)[] ? E : NonNullable<V>;
/** Maps are objects too, but have no fixed fields. */
type IfMessage<V, K> = V extends object ? (string extends keyof V ? never : K) : never;
/** Has each field of `T` that holds messages, so that the compiler reports a new one. */
type Parts<T> = {
  readonly [K in keyof T as IfMessage<ElementOf<T[K]>, K>]-?: Complete<ElementOf<T[K]>>;
};

function completing<T extends object>(
  create: (init?: Partial<T>) => T,
  parts: NoInfer<Parts<T>>,
): Complete<T> {
  return (saved) => {
    const fields: Record<string, unknown> = { ...saved };
    for (const [name, complete] of Object.entries(parts) as [string, Complete<unknown>][]) {
      const value = fields[name];
      if (value) fields[name] = Array.isArray(value) ? value.map(complete) : complete(value);
    }
    return create(fields as Partial<T>);
  };
}

const ports = completing(messages.createTablePort, {});

export const completeTable: Complete<messages.NetworkTable> = completing(
  messages.createNetworkTable,
  {
    nodes: completing(messages.createTableNode, {
      floating: completing(messages.createTableFloating, {}),
    }),
    endpoints: completing(messages.createTableEndpoint, { ports }),
    services: completing(messages.createTableService, {
      ports,
      routes: completing(messages.createTableRoute, {}),
      release: completing(messages.createTableRelease, {}),
      routeOptions: completing(messages.createRouteOptions, {
        users: completing(messages.createPasswordDigest, {}),
      }),
      compose: completing(messages.createTableComposeNames, {
        links: completing(messages.createTableLink, {}),
      }),
      hold: completing(messages.createTableHold, {}),
    }),
  },
);
