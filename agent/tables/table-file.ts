/**
 * Saves the newest network tables, so that an agent that starts without managers keeps its
 * forwarding rules and names. Managers can send the tables again, so an unreadable file is set
 * aside.
 */
import { crc32 } from 'node:zlib';
import type { Disk } from '#lib/disk/disk';
import { setAside, writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { NetworkTable } from '#proto/gen/shoal';
import type { Tables } from './apply.ts';

/** A format that earlier versions cannot read gets a new number. */
const formatVersion = 1;

export function renderTables(tables: Tables): string {
  const list = JSON.stringify([...tables.values()]);
  return `{"version":${formatVersion},"checksum":${crc32(list)},"tables":${list}}\n`;
}

/** Throws if the text is not the output of `renderTables`. */
export function parseTables(text: string): Tables {
  const json = JSON.parse(text) as { version?: unknown; checksum?: unknown; tables?: unknown };
  if (json.version !== formatVersion || !Array.isArray(json.tables)) {
    throw new TypeError(`not network tables of format ${formatVersion}`);
  }
  // A flipped bit often leaves valid JSON with a wrong address.
  if (json.checksum !== crc32(JSON.stringify(json.tables))) {
    throw new TypeError('the checksum does not match');
  }
  return new Map((json.tables as NetworkTable[]).map((table) => [table.networkId, table]));
}

export async function loadTables(disk: Disk, path: string, log: Logger): Promise<Tables> {
  try {
    const content = await disk.read(path);
    return content === undefined ? new Map() : parseTables(content.toString());
  } catch (error) {
    await setAside(disk, path, log);
    log.error('the saved network tables are damaged and set aside; managers send new ones', {
      path,
      err: explain(error),
    });
    return new Map();
  }
}

export async function saveTables(disk: Disk, path: string, tables: Tables): Promise<void> {
  await writeDurable(disk, path, renderTables(tables));
}
