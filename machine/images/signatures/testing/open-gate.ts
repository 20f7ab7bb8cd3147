/** The gate of a node whose swarm requires no signatures. */
import type { ImageGate } from '../gate.ts';

export const openGate: Pick<ImageGate, 'admit'> = { admit: async () => ({}) };
