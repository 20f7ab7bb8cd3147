/**
 * Derives a node's tunnel addresses and connection marks from its number. They are used only within
 * a network.
 */
import { assert } from '#lib/assert';
import { addressOfNumber } from '#model/network/node-addresses';

/** 169.254.255.254 is the next hop for answers on all nodes (see mesh/desired.ts). */
export const nodeNumberMax = 250 * 256 - 1;

const markBase = 0x01_00_00_00;
/** Matches the marks of all nodes in a routing rule. */
export const anyNodeMark = { mark: markBase, mask: 0xff_00_00_00 } as const;

export function tunnelHardware(number: number): string {
  const bytes = [16, 8, 0].map((shift) => ((number >>> shift) & 0xff).toString(16));
  return ['02', '76', '00', ...bytes.map((byte) => byte.padStart(2, '0'))].join(':');
}

export function tunnelAddress(number: number): string {
  assert(number >= 0 && number <= nodeNumberMax, 'a node number has a tunnel address');
  return addressOfNumber(number);
}

export function tunnelAddress6(number: number): string {
  return `fe80:76::${number.toString(16)}`;
}

/** The node's mark, as the kernel prints it in a map. */
export function nodeMark(number: number): string {
  return `0x${(markBase + number).toString(16).padStart(8, '0')}`;
}

/** The node's mark in a routing rule. */
export function ruleMark(number: number): number {
  return markBase + number;
}
