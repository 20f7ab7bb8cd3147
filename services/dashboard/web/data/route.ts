/** The place in the dashboard is the fragment of its address: `#/services/web/logs/TASK`. */
import { useState } from 'preact/hooks';
import { useEvent } from './hooks.ts';

export function href(...parts: readonly string[]): string {
  return `#/${parts.map(encodeURIComponent).join('/')}`;
}

export function useRoute(): readonly string[] {
  const [, setHash] = useState(location.hash);
  useEvent('hashchange', () => setHash(location.hash));
  const parts = location.hash.split('/').slice(1);
  try {
    return parts.map(decodeURIComponent);
  } catch {
    // A malformed address leads to the page for unknown names.
    return parts;
  }
}
