/** The pieces that every page is made of. */
import type { ComponentChildren, VNode } from 'preact';
import { useEffect } from 'preact/hooks';
import type { Tone } from '../../model/tone.ts';
import { Icon } from './icon.tsx';

export interface Parent {
  readonly children?: ComponentChildren;
}

interface HeadProps extends Parent {
  readonly title: string;
  readonly badge?: VNode;
  readonly note?: string;
}

/** The children are the page's controls. */
export function PageHead({ title, badge, note, children }: HeadProps): VNode {
  useEffect(() => {
    document.title = `${title} · Shoal`;
  }, [title]);
  return (
    <header class="page-head">
      <div>
        <div class="row">
          <h1>{title}</h1>
          {badge}
        </div>
        {note && <p class="muted">{note}</p>}
      </div>
      <div class="row controls">{children}</div>
    </header>
  );
}

interface TabsProps {
  readonly label: string;
  /** The address without the tab. */
  readonly page: string;
  readonly tabs: readonly string[];
  readonly shown: string;
}

export function Tabs({ label, page, tabs, shown }: TabsProps): VNode {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map((each, at) => (
        <a
          key={each}
          href={`${page}/${each}`}
          data-key={at + 1}
          aria-current={each === shown ? 'page' : undefined}
        >
          {each}
        </a>
      ))}
    </nav>
  );
}

interface FilterProps {
  readonly label: string;
  readonly value: string;
  onChange(value: string): void;
}

export function Filter({ label, value, onChange }: FilterProps): VNode {
  return (
    <label class="filter">
      <Icon name="search" />
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
      <kbd>/</kbd>
    </label>
  );
}

interface CheckboxProps extends Parent {
  readonly checked: boolean;
  onChange(checked: boolean): void;
}

export function Checkbox({ checked, onChange, children }: CheckboxProps): VNode {
  return (
    <label class="checkbox">
      <input
        type="checkbox"
        checked={checked}
        onChange={(event) => onChange(event.currentTarget.checked)}
      />
      {children}
    </label>
  );
}

export function Empty({
  children,
  command,
}: Parent & { readonly command?: string | undefined }): VNode {
  return (
    <div class="empty">
      <p>{children}</p>
      {command && <code class="command">{command}</code>}
    </div>
  );
}

/** Draws nothing without a text. */
export function Notice({
  tone = 'bad',
  children,
}: Parent & { readonly tone?: Tone }): VNode | null {
  return children ? (
    <p class={`notice ${tone}`} role="alert">
      {children}
    </p>
  ) : null;
}

/** Stands in for something that has not loaded. */
export function Pending({ error }: { readonly error: string | undefined }): VNode {
  return error === undefined ? <p class="muted">Loading…</p> : <Notice>{error}</Notice>;
}

/** Leaves out the empty values. */
export function Facts({ of }: { readonly of: Readonly<Record<string, ComponentChildren>> }): VNode {
  return (
    <dl class="card facts">
      {Object.entries(of).map(
        ([name, value]) =>
          value && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

/** The children replace the link to the cluster. */
export function NotFound({ what, children }: Parent & { readonly what: string }): VNode {
  return (
    <>
      <PageHead title="Not found" />
      <Empty>
        There is no {what}. {children ?? <a href="#/cluster">Back to the cluster</a>}
      </Empty>
    </>
  );
}
