/** Keyboard shortcuts. A key clicks the element that names it in `data-key`. */
import type { VNode } from 'preact';
import { useRef } from 'preact/hooks';
import { useEvent } from '../data/hooks.ts';
import { type Closable, CloseFooter, Dialog } from '../parts/dialog.tsx';
import { sections } from './sections.ts';

function moveFocus(step: number): void {
  const links = [...document.querySelectorAll<HTMLElement>('main a.name')];
  links[Math.max(0, links.indexOf(document.activeElement as HTMLElement) + step)]?.focus();
}

/** Returns false if the keys mean nothing on this page. */
function press(keys: string): boolean {
  if (keys === 'j' || keys === 'k') {
    moveFocus(keys === 'j' ? 1 : -1);
    return true;
  }
  const element = document.querySelector<HTMLElement>(
    keys === '/' ? '.filter input' : `[data-key="${CSS.escape(keys)}"]`,
  );
  element?.focus();
  element?.click();
  return element !== null;
}

export function useShortcuts(): void {
  const prefix = useRef('');
  useEvent('keydown', (event: KeyboardEvent) => {
    const target = event.target as HTMLElement;
    if (event.altKey || target.closest('dialog, .xterm') !== null) return;
    const isChord = event.ctrlKey || event.metaKey;
    if (!isChord && target.matches('input:not([type=checkbox]), select')) {
      if (event.key === 'Escape') target.blur();
      if (event.key === 'ArrowDown' && target.matches('.filter input')) moveFocus(1);
      return;
    }
    const keys = (isChord ? 'Ctrl ' : prefix.current) + event.key;
    prefix.current = keys === 'g' ? 'g ' : '';
    if (press(keys)) event.preventDefault();
  });
}

const shortcuts: readonly (readonly [string, string])[] = [
  ...sections.map(({ keys, title }) => [keys, title] as const),
  ['Ctrl K', 'Go to anything'],
  ['/', 'Filter the page'],
  ['j k', 'Next, previous row'],
  ['1–7', 'Tabs of a service or stack'],
  ['s u', 'Scale, update'],
  ['b', 'Roll back'],
  ['Ctrl .', 'Leave the terminal'],
];

export function KeysDialog({ onClose }: Closable): VNode {
  return (
    <Dialog title="Keyboard shortcuts" onClose={onClose}>
      <dl class="keys">
        {shortcuts.map(([keys, what]) => (
          <div key={keys} class="row spread">
            <dt>{what}</dt>
            <dd>
              {keys.split(' ').map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dd>
          </div>
        ))}
      </dl>
      <CloseFooter onClose={onClose} />
    </Dialog>
  );
}
