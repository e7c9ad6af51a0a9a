/** What the dashboard may request. Its browser code shares these types, so nothing is imported. */

/** Maps each action NAME to the JSON body of `POST /api/NAME`. All respond with `{ message }`. */
export interface ActionBodies {
  /** Without `to`, the leader picks another voter. */
  readonly 'transfer-leadership': { readonly to?: number | undefined };
  /** Saves a snapshot on the member that receives the request. */
  readonly 'save-snapshot': Record<never, never>;
  /** Responds once the new member has caught up. Times out after a minute. */
  readonly 'add-member': {
    readonly id: number;
    readonly address: string;
    readonly role?: 'voter' | 'observer' | undefined;
  };
  readonly 'remove-member': { readonly id: number };
}

/** The name of an action that only an admin may request. */
export type ActionName = keyof ActionBodies;
