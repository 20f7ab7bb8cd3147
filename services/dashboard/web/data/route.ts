/**
 * The place in the dashboard is the fragment of its address: `#/services/web/logs/TASK`, or with a
 * query, `#/stacks/shop/logs?q=error`.
 */
import { useState } from 'preact/hooks';
import { useEvent } from './hooks.ts';

export function href(...parts: readonly string[]): string {
  return `#/${parts.map(encodeURIComponent).join('/')}`;
}

/** All pages are drawn again when the address changes. */
export function routeQuery(): URLSearchParams {
  return new URLSearchParams(/\?.*/.exec(location.hash)?.[0]);
}

export function useRoute(): readonly string[] {
  const [, setHash] = useState(location.hash);
  useEvent('hashchange', () => setHash(location.hash));
  const parts = location.hash.replace(/\?.*/, '').split('/').slice(1);
  try {
    return parts.map(decodeURIComponent);
  } catch {
    // A malformed address leads to the page for unknown names.
    return parts;
  }
}
