/** The text of a line of output. A long one is shortened until the user opens it. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { excerptOf, piecesOf } from '../../model/excerpt.ts';
import { counted } from '../../model/text.ts';

/** The layout of hundreds of longer lines would stall the page. */
const lineCharsMax = 1_000;

interface Props {
  readonly text: string;
  /** They stay in sight. */
  readonly words: readonly string[];
  readonly isMarked?: boolean;
  readonly charsMax?: number;
}

export function LongText({ text, words, isMarked = true, charsMax = lineCharsMax }: Props): VNode {
  // Another line may take the place of the one that was opened.
  const [opened, setOpened] = useState('');
  const isOpen = opened === text;
  const shown = isOpen ? text : excerptOf(text, words, charsMax);
  return (
    <>
      {piecesOf(shown, isMarked ? words : []).map((piece, at) =>
        at % 2 ? <mark key={at}>{piece}</mark> : piece,
      )}
      {text.length > charsMax && (
        <button
          type="button"
          class="more"
          aria-expanded={isOpen}
          onClick={() => setOpened(isOpen ? '' : text)}
        >
          {isOpen ? 'Show less' : `Show all ${counted(text.length, 'character')}`}
        </button>
      )}
    </>
  );
}
