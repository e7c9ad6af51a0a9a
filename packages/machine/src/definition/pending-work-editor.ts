/** The types of `context.pendingWork`, which a migration gets. */

/** A timer or an effect that is pending, or set aside. For a timer, `id` is its `TimerId`. */
export interface PendingItem {
  readonly id: number;
  readonly name: string;
  /** A copy of the timer's argument, or of the effect's payload. */
  readonly args: unknown;
}

/** Lets a migration adapt the work that earlier releases have left. */
export interface PendingWorkEditor {
  /** Lists the pending timers. */
  timers(): Iterable<PendingItem>;
  /** Lists the pending effects. */
  effects(): Iterable<PendingItem>;
  /** Removes a timer or an effect. Returns false if there is none with that ID. */
  cancel(id: number): boolean;
  /** Changes the argument, and perhaps the name. The ID and the time stay. Throws for a bad ID. */
  rewrite(id: number, item: { readonly name?: string; readonly args: unknown }): void;
}
