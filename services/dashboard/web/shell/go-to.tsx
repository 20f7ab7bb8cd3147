/** Finds a service, stack, node or section by a part of its name. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Cluster } from '../../model/cluster.ts';
import { matches } from '../../model/text.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { stackNames } from '../pages/stacks.tsx';
import { type Closable, CloseFooter, Dialog } from '../parts/dialog.tsx';
import { useFollowed } from '../stack/data.ts';
import { sections } from './sections.ts';

const resultsMax = 8;

interface Place {
  readonly name: string;
  readonly kind: string;
  readonly link: string;
}

function findPlaces(cluster: Cluster, followed: Iterable<string>, query: string): readonly Place[] {
  return [
    ...cluster
      .list('service')
      .map(({ Name }) => ({ name: Name, kind: 'service', link: href('services', Name) })),
    ...stackNames(cluster, followed).map((name) => ({
      name,
      kind: 'stack',
      link: href('stacks', name),
    })),
    ...cluster
      .list('node')
      .map(({ ID, Name }) => ({ name: Name, kind: 'node', link: href('nodes', ID) })),
    ...sections.map(({ name, title }) => ({ name: title, kind: 'page', link: href(name) })),
    { name: 'Backups', kind: 'page', link: href('backups') },
  ]
    .filter(({ name }) => matches(query, name))
    .sort((a, b) => Number(b.name === query) - Number(a.name === query))
    .slice(0, resultsMax);
}

export function GoTo({ onClose }: Closable): VNode {
  const [{ query, index }, setState] = useState({ query: '', index: 0 });
  const places = findPlaces(useLive().cluster, useFollowed().value?.keys() ?? [], query);
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: places.length - 1, Enter: 0 }[event.key];
    const place = places[index];
    if (step === undefined || place === undefined) return;
    event.preventDefault();
    setState({ query, index: (index + step) % places.length });
    if (event.key !== 'Enter') return;
    location.hash = place.link;
    onClose();
  };
  return (
    <Dialog title="Go to" onClose={onClose}>
      <input
        role="combobox"
        aria-label="Name"
        aria-expanded
        aria-controls="places"
        aria-activedescendant={`place-${index}`}
        placeholder="Service, stack or node"
        value={query}
        onKeyDown={onKeyDown}
        onInput={(event) => setState({ query: event.currentTarget.value, index: 0 })}
      />
      <div id="places" role="listbox" aria-label="Results">
        {places.map(({ name, kind, link }, at) => (
          <a
            key={link}
            id={`place-${at}`}
            class="row spread"
            role="option"
            aria-selected={at === index}
            href={link}
            onClick={onClose}
          >
            {name}
            <span class="muted">{kind}</span>
          </a>
        ))}
        {places.length === 0 && <p class="muted">Nothing has such a name.</p>}
      </div>
      <CloseFooter onClose={onClose} />
    </Dialog>
  );
}
