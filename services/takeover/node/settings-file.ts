/** The file in which a node remembers its Docker Engine. The node writes it when it enters. */
export { readTakeoverFile, type TakeoverFile } from '#services/node/takeover/settings-file';
