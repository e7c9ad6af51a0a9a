/** Asks the operator to confirm an action, sends the request, and shows its error. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { GroupOverview } from './data.ts';
import { type Action, describeAction, findObstacle } from './actions.tsx';
import { type Outcome, post } from './api.ts';
import { Button, isRepeatedClick, Notice } from './elements.tsx';

interface Props {
  readonly action: Action;
  readonly overview: GroupOverview;
  readonly isStale: boolean;
  /**
   * Called on success. Also called on failure if the dialog is no longer open to show the error.
   */
  readonly onOutcome: (outcome: Outcome) => void;
  readonly onClose: () => void;
}

export function ActionDialog({ action, overview, isStale, onOutcome, onClose }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isPending, setPending] = useState(false);
  const [error, setError] = useState<string>();
  useLayoutEffect(() => dialog.current?.showModal(), [action]);
  const {
    title,
    buttonText,
    content,
    isRefused = false,
    createBody,
  } = describeAction(action, overview);
  // The group may fail while the dialog is open.
  const obstacle = isStale ? 'The page has no current data.' : findObstacle(action, overview);
  const isDisabled = isPending || isRefused || obstacle !== undefined;

  async function submit(event: Event): Promise<void> {
    event.preventDefault();
    if (isDisabled) return;
    setPending(true);
    setError(undefined);
    const body = createBody(new FormData(event.target as HTMLFormElement));
    const outcome = await post(`api/${action.name}`, body);
    setPending(false);
    if (!outcome.isSuccess && dialog.current?.open) return setError(outcome.message);
    dialog.current?.close();
    onOutcome(outcome);
  }

  return (
    <dialog ref={dialog} aria-labelledby="dialog-title" onClose={onClose}>
      <form onSubmit={(event) => void submit(event)}>
        <h2 id="dialog-title">{title}</h2>
        {content}
        {isPending && <small role="status">Closing this dialog does not cancel the action.</small>}
        {!isPending && obstacle !== undefined && <Notice tone="warning">{obstacle}</Notice>}
        {error !== undefined && (
          <div role="alert">
            <Notice tone="bad">{error}</Notice>
          </div>
        )}
        <div class="buttons">
          <Button onClick={() => dialog.current?.close()}>{isPending ? 'Close' : 'Cancel'}</Button>
          <button
            class={action.name === 'remove-member' ? 'danger' : 'primary'}
            aria-disabled={isDisabled}
            onClick={(event) => {
              if (isRepeatedClick(event)) event.preventDefault();
            }}
          >
            {isPending ? 'Working…' : buttonText}
          </button>
        </div>
      </form>
    </dialog>
  );
}
