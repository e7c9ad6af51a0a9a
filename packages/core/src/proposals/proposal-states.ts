/** How far a caller's command is: one of these, in a ring of `ProposalRing`. */
export const stateDone = 0;
/** It waits, and was not sent. */
export const stateQueued = 1;
/** It was sent, and may be executed. */
export const stateSent = 2;
/** It waits to be sent again, under a session, and may have been executed. */
export const stateRetry = 3;

export const isQueued = (state: number | undefined): boolean =>
  state === stateQueued || state === stateRetry;
