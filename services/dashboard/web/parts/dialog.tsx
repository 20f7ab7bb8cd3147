/** Modal dialogs. The browser keeps the focus inside and closes them with Escape. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { messageOf } from '#lib/errors';
import type { Finding } from '#model/base/finding';
import { type Agreed, NeedsConsent } from '../../model/consent.ts';
import { capitalized } from '../../model/text.ts';
import type { Warnings } from '../data/changes.ts';
import { Notice, type Parent } from './layout.tsx';

export interface Closable {
  onClose(): void;
}

interface DialogProps extends Parent, Closable {
  readonly title: string;
}

export function Dialog({ title, onClose, children }: DialogProps): VNode {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    dialog?.querySelector('input')?.select();
    // Closing returns the focus to where it was.
    return () => dialog?.close();
  }, []);
  return (
    <dialog ref={element} aria-label={title} onCancel={onClose}>
      <h2>{title}</h2>
      {children}
    </dialog>
  );
}

/** The end of a dialog that asks nothing. */
export function CloseFooter({ onClose }: Closable): VNode {
  return (
    <footer>
      <button type="button" onClick={onClose}>
        Close
      </button>
    </footer>
  );
}

interface ConfirmProps extends DialogProps {
  readonly verb: string;
  /** The label of the button that changes nothing. */
  readonly dismissal?: string;
  readonly isDanger?: boolean;
  readonly isDisabled?: boolean;
  /** The command line that does the same. */
  readonly command: string;
  /** If it throws `NeedsConsent`, the dialog shows the findings and asks again. */
  run(agreed: Agreed): Promise<Warnings>;
}

function sentencesOf({ Text, Remedy }: Finding): string {
  return `${capitalized(Text)}.${Remedy && ` ${Remedy}.`}`;
}

/** Its second half would hit the button that has appeared after the first. */
function ignoreDoubleClick(event: MouseEvent): void {
  if (event.detail > 1) event.preventDefault();
}

/** Asks before a change. Stays open to show a refusal or warnings. */
export function Confirm({
  title,
  verb,
  dismissal = 'Cancel',
  isDanger,
  isDisabled,
  command,
  run,
  onClose,
  children,
}: ConfirmProps): VNode {
  const [state, setState] = useState<{ isBusy?: true; error?: string; warnings?: Warnings }>({});
  const [harms, setHarms] = useState<readonly Finding[]>([]);
  const dismiss = useRef<HTMLButtonElement>(null);
  const submit = (event: Event): void => {
    event.preventDefault();
    if (state.isBusy) return;
    setState({ isBusy: true });
    run(harms.map(({ Text }) => Text)).then(
      (warnings) => (warnings.length === 0 ? onClose() : setState({ warnings })),
      (error: unknown) => {
        // A second press of Enter must not agree to what the user has not read.
        dismiss.current?.focus();
        if (error instanceof NeedsConsent) setHarms(error.findings);
        setState(error instanceof NeedsConsent ? {} : { error: messageOf(error) });
      },
    );
  };
  if (state.warnings !== undefined) {
    return (
      <Dialog key="done" title="Done, with a warning" onClose={onClose}>
        <Notice tone="warn">{state.warnings.join('\n')}</Notice>
        <CloseFooter onClose={onClose} />
      </Dialog>
    );
  }
  return (
    <Dialog title={title} onClose={onClose}>
      <form class="column" onSubmit={submit}>
        {children}
        <Notice tone="warn">{harms.map(sentencesOf).join('\n')}</Notice>
        <code class="command">{command}</code>
        <Notice>{state.error}</Notice>
        <footer>
          <button ref={dismiss} type="button" onClick={onClose}>
            {state.isBusy ? 'Close' : dismissal}
          </button>
          <button
            type="submit"
            class={isDanger || harms.length > 0 ? 'danger' : 'primary'}
            disabled={isDisabled === true}
            aria-busy={state.isBusy === true}
            onClick={ignoreDoubleClick}
          >
            {harms.length > 0 ? 'Go on anyway' : verb}
          </button>
        </footer>
      </form>
    </Dialog>
  );
}

interface ActionProps {
  readonly label: string;
  readonly shortcut?: string;
  dialog(onClose: () => void): VNode;
}

/** A button that opens a dialog. */
export function Action({ label, shortcut, dialog }: ActionProps): VNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" data-key={shortcut} onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && dialog(() => setOpen(false))}
    </>
  );
}
