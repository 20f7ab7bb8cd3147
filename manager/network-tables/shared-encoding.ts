/**
 * Encodes each table and each change once, however many nodes get it. In protobuf, the
 * concatenation of messages is their merge, so a message can be put together from such parts.
 */
import { NetworkTablesService, TablesMessage } from '#proto/gen/shoal';

const encoded = new WeakMap<object, Uint8Array>();

function encodeOnce(part: object, message: Partial<TablesMessage>): Uint8Array {
  let bytes = encoded.get(part);
  if (bytes === undefined) {
    // Copy the bytes, because they may be a slice that keeps a large buffer alive.
    bytes = new Uint8Array(TablesMessage.encode(TablesMessage.create(message)));
    encoded.set(part, bytes);
  }
  return bytes;
}

function encode({ tables, changes, ...rest }: TablesMessage): Uint8Array {
  const parts = [
    ...tables.map((table) => encodeOnce(table, { tables: [table] })),
    ...changes.map((change) => encodeOnce(change, { changes: [change] })),
    TablesMessage.encode(TablesMessage.create(rest)),
  ].filter(({ length }) => length > 0);
  const [only, second] = parts;
  return only !== undefined && second === undefined ? only : Buffer.concat(parts);
}

const { methods } = NetworkTablesService;

/** The service as the leader serves it. The bytes are the same as with the generated encoder. */
export const sharedTablesService: typeof NetworkTablesService = {
  ...NetworkTablesService,
  methods: {
    ...methods,
    watch: { ...methods.watch, isFannedOut: true, response: { ...TablesMessage, encode } },
  },
};
