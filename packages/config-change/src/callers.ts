import {
  ChangeUnfinishedError,
  ClosedError,
  IllegalChangeError,
  InvalidOptionError,
  RetiredError,
} from '@rsl/core';
import type { BesideHost, BesideLayer, LayerOrder, PortContext } from '@rsl/core/protocol';
import type { ChangeCall, Changed, GroupStatus } from './api.ts';
import { statusOf } from './group-status.ts';
import type { MembersEdit } from './layer/change-rules.ts';
import type { Awaited, Known, Order, Ticket } from './words.ts';

interface Call {
  readonly resolve: (changed: Changed) => void;
  readonly reject: (error: Error) => void;
  readonly onProgress: (waits: readonly Awaited[]) => void;
}

/** A call that the other half has not been told of. */
interface Held {
  readonly ask: () => void;
  /** Ends its timer. */
  readonly stop: () => void;
}

const defaultTimeoutMs = 60_000;
/** How long a call waits at a replica that started in no group: it may just have been formed. */
const formingMsMax = 2_000;
const lookEveryMs = 50;

/** The half beside the state machine: callers who change the members, and whoever watches. */
export class Callers implements BesideLayer {
  readonly #context: PortContext;
  readonly #retiring: { readonly lingerMs: number; readonly onRetired: () => void };
  readonly #calls = new Map<Ticket, Call>();
  readonly #held = new Map<Ticket, Held>();
  #host: BesideHost | undefined;
  #known: { readonly known: Known; readonly atMs: number } | undefined;
  /** Not where an earlier start of this replica began: its calls are others (see `Refusals`). */
  #ticket: Ticket;
  #stopLingering: (() => void) | undefined;

  constructor(context: PortContext, retiring: { lingerMs: number; onRetired: () => void }) {
    this.#context = context;
    this.#ticket = context.random.below(2 ** 47);
    this.#retiring = retiring;
  }

  static notRunning(): ClosedError {
    return new ClosedError('the replica of this configChange() does not run');
  }

  get isRunning(): boolean {
    return this.#host !== undefined;
  }

  get group(): GroupStatus | undefined {
    if (this.#known === undefined || this.#host === undefined) return undefined;
    const { atMs, known } = this.#known;
    const { clock, self } = this.#context;
    const { executedThrough } = this.#host.state;
    return statusOf(known, { self, executedThrough, sinceMs: clock.nowMs() - atMs });
  }

  change(
    edit: MembersEdit,
    { force = false, onProgress = () => {}, timeoutMs = defaultTimeoutMs }: ChangeCall,
  ): Promise<Changed> {
    const host = this.#host;
    if (host === undefined) return Promise.reject(Callers.notRunning());
    if (!Number.isSafeInteger(timeoutMs) || timeoutMs < 1 || timeoutMs > 2 ** 31 - 1) {
      const why = `is an integer from 1 to ${2 ** 31 - 1}, not ${timeoutMs}`;
      return Promise.reject(new InvalidOptionError('timeoutMs', why));
    }
    this.#ticket += 1;
    const ticket = this.#ticket;
    return new Promise((resolve, reject) => {
      this.#calls.set(ticket, { resolve, reject, onProgress });
      const ask = (forMs: number): void =>
        host.answer({ kind: 'change', ticket, edit, isForced: force, forMs });
      if (this.#known === undefined) this.#hold(ticket, timeoutMs, ask);
      else ask(timeoutMs);
    });
  }

  /** The other half begins a little after a start or a bootstrap; until then nobody keeps time. */
  #hold(ticket: Ticket, timeoutMs: number, ask: (forMs: number) => void): void {
    const { clock } = this.#context;
    const hadGroup = this.#host?.group !== undefined;
    const waitMs = hadGroup ? timeoutMs : Math.min(timeoutMs, formingMsMax);
    const sinceMs = clock.nowMs();
    const waitedMs = (): number => Math.floor(clock.nowMs() - sinceMs);
    const stop = clock.everyMs(lookEveryMs, () => {
      if (waitedMs() < waitMs) return;
      stop();
      this.#held.delete(ticket);
      this.#end(ticket, hadGroup ? new ChangeUnfinishedError(lateOf([])) : inNoGroup());
    });
    this.#held.set(ticket, { stop, ask: () => ask(Math.max(1, timeoutMs - waitedMs())) });
  }

  #takeHeld(): readonly Held[] {
    const held = [...this.#held.values()];
    this.#held.clear();
    for (const { stop } of held) stop();
    return held;
  }

  // ---- the replica

  async begin(host: BesideHost): Promise<void> {
    this.#host = host;
  }

  order(order: LayerOrder): void {
    const what = order as Order;
    switch (what.kind) {
      case 'known':
        this.#known = { known: what.known, atMs: this.#context.clock.nowMs() };
        for (const { ask } of this.#takeHeld()) ask();
        return;
      case 'waits':
        return this.#calls.get(what.ticket)?.onProgress(what.of);
      case 'refused':
        return this.#end(what.ticket, new IllegalChangeError(what.rule, what.why));
      case 'late':
        return this.#end(what.ticket, new ChangeUnfinishedError(lateOf(what.waits)));
      case 'changed': {
        const { awaits, membership, ticket } = what;
        this.#calls.get(ticket)?.resolve({ membership, awaits });
        this.#calls.delete(ticket);
        return;
      }
      case 'retired':
        return this.#retire(what);
      case 'returned':
        this.#stopLingering?.();
        this.#stopLingering = undefined;
        return;
    }
  }

  executed(): void {}

  async close(): Promise<void> {
    this.#stopLingering?.();
    this.#takeHeld();
    this.#host = undefined;
    const error = new ChangeUnfinishedError('the replica was closed before the change was made');
    for (const { reject } of this.#calls.values()) reject(error);
    this.#calls.clear();
  }

  #end(ticket: Ticket, error: Error): void {
    this.#calls.get(ticket)?.reject(error);
    this.#calls.delete(ticket);
  }

  /** What its callers wait for still ends here; then nothing needs it any more. */
  #retire({ membership }: Order & { kind: 'retired' }): void {
    const { clock, logger } = this.#context;
    const ids = membership.members.map(({ id }) => id);
    const error = new RetiredError(membership.number, ids);
    logger.info({ members: ids }, 'this replica was removed from its group, and ends soon');
    this.#retiring.onRetired();
    const endsAtMs = clock.nowMs() + this.#retiring.lingerMs;
    this.#stopLingering ??= clock.everyMs(lookEveryMs, () => {
      if (clock.nowMs() < endsAtMs) return;
      this.#stopLingering?.();
      this.#host?.fail(error);
    });
  }
}

function inNoGroup(): IllegalChangeError {
  const why = 'this replica is in no group yet; bootstrap it, or add it from a member';
  return new IllegalChangeError('follows-the-newest', why);
}

function lateOf(waits: readonly Awaited[]): string {
  if (waits.length === 0) return 'no leader made the change in time; see that a majority is up';
  const who = ({ behindSlots, id }: Awaited): string =>
    behindSlots === undefined ? `${id} was not heard of` : `${id} is ${behindSlots} slots behind`;
  return `members that are to come are not ready: ${waits.map(who).join('; ')}`;
}
