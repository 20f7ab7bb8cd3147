/** The former name of `readHomes`. */
export { readHomes as readSlotHistory } from './homes.ts';
