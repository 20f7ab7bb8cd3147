/** What a badge shows: a word and a colour. */

export type Tone = 'good' | 'busy' | 'warn' | 'bad' | 'idle';

export interface Health {
  readonly label: string;
  readonly tone: Tone;
}
