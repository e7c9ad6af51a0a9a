import {
  ChangeUnfinishedError,
  ClosedError,
  IllegalChangeError,
  InvalidOptionError,
  RetiredError,
} from '@rsl/core';
import type {
  ApplicationLayerContext,
  ApplicationLayer,
  LayerRequest,
  PortContext,
} from '@rsl/core/protocol';
import type { ChangeCallOptions, ChangeResult, GroupStatus } from './api.ts';
import { buildGroupStatus } from './group-status.ts';
import type { MembersEdit } from './protocol/change-rules.ts';
import type {
  ChangeSubmission,
  LaggingMember,
  GroupView,
  ChangeNotification,
  ChangeRequestId,
} from './messages.ts';

interface Call {
  readonly resolve: (changed: ChangeResult) => void;
  readonly reject: (error: Error) => void;
  readonly onProgress: (waits: readonly LaggingMember[]) => void;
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
export class ChangeService implements ApplicationLayer {
  readonly #context: PortContext;
  readonly #retiring: { readonly lingerMs: number; readonly onRetired: () => void };
  readonly #calls = new Map<ChangeRequestId, Call>();
  readonly #held = new Map<ChangeRequestId, Held>();
  #host: ApplicationLayerContext | undefined;
  #known: { readonly known: GroupView; readonly atMs: number } | undefined;
  /** Not where an earlier start of this replica began: its calls are others (see `Refusals`). */
  #requestId: ChangeRequestId;
  #stopLingering: (() => void) | undefined;

  constructor(context: PortContext, retiring: { lingerMs: number; onRetired: () => void }) {
    this.#context = context;
    this.#requestId = context.random.nextInt(2 ** 47);
    this.#retiring = retiring;
  }

  static notRunningError(): ClosedError {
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
    return buildGroupStatus(known, { self, executedThrough, sinceMs: clock.nowMs() - atMs });
  }

  change(
    edit: MembersEdit,
    { force = false, onProgress = () => {}, timeoutMs = defaultTimeoutMs }: ChangeCallOptions,
  ): Promise<ChangeResult> {
    const host = this.#host;
    if (host === undefined) return Promise.reject(ChangeService.notRunningError());
    if (!Number.isSafeInteger(timeoutMs) || timeoutMs < 1 || timeoutMs > 2 ** 31 - 1) {
      const why = `is an integer from 1 to ${2 ** 31 - 1}, not ${timeoutMs}`;
      return Promise.reject(new InvalidOptionError('timeoutMs', why));
    }
    this.#requestId += 1;
    const requestId = this.#requestId;
    return new Promise((resolve, reject) => {
      this.#calls.set(requestId, { resolve, reject, onProgress });
      const ask = (timeoutMs: number): void =>
        host.respond({
          kind: 'change',
          requestId,
          edit,
          isForced: force,
          timeoutMs,
        } satisfies ChangeSubmission);
      if (this.#known === undefined) this.#hold(requestId, timeoutMs, ask);
      else ask(timeoutMs);
    });
  }

  /** The other half begins a little after a start or a bootstrap; until then nobody keeps time. */
  #hold(requestId: ChangeRequestId, timeoutMs: number, ask: (timeoutMs: number) => void): void {
    const { clock } = this.#context;
    const hadGroup = this.#host?.group !== undefined;
    const waitMs = hadGroup ? timeoutMs : Math.min(timeoutMs, formingMsMax);
    const sinceMs = clock.nowMs();
    const waitedMs = (): number => Math.floor(clock.nowMs() - sinceMs);
    const stop = clock.everyMs(lookEveryMs, () => {
      if (waitedMs() < waitMs) return;
      stop();
      this.#held.delete(requestId);
      this.#end(requestId, hadGroup ? new ChangeUnfinishedError(lateOf([])) : inNoGroup());
    });
    this.#held.set(requestId, { stop, ask: () => ask(Math.max(1, timeoutMs - waitedMs())) });
  }

  #takeHeld(): readonly Held[] {
    const held = [...this.#held.values()];
    this.#held.clear();
    for (const { stop } of held) stop();
    return held;
  }

  // ---- the replica

  async start(host: ApplicationLayerContext): Promise<void> {
    this.#host = host;
  }

  onRequest(order: LayerRequest): void {
    const what = order as ChangeNotification;
    switch (what.kind) {
      case 'group-view':
        this.#known = { known: what.view, atMs: this.#context.clock.nowMs() };
        for (const { ask } of this.#takeHeld()) ask();
        return;
      case 'progress':
        return this.#calls.get(what.requestId)?.onProgress(what.lagging);
      case 'refused':
        return this.#end(what.requestId, new IllegalChangeError(what.rule, what.reason));
      case 'unfinished':
        return this.#end(what.requestId, new ChangeUnfinishedError(lateOf(what.lagging)));
      case 'changed': {
        const { waitingFor, membership, requestId } = what;
        this.#calls.get(requestId)?.resolve({ membership, waitingFor });
        this.#calls.delete(requestId);
        return;
      }
      case 'retired':
        return this.#retire(what);
      case 'rejoined':
        this.#stopLingering?.();
        this.#stopLingering = undefined;
        return;
    }
  }

  onExecuted(): void {}

  async close(): Promise<void> {
    this.#stopLingering?.();
    this.#takeHeld();
    this.#host = undefined;
    const error = new ChangeUnfinishedError('the replica was closed before the change was made');
    for (const { reject } of this.#calls.values()) reject(error);
    this.#calls.clear();
  }

  #end(requestId: ChangeRequestId, error: Error): void {
    this.#calls.get(requestId)?.reject(error);
    this.#calls.delete(requestId);
  }

  /** What its callers wait for still ends here; then nothing needs it any more. */
  #retire({ membership }: ChangeNotification & { kind: 'retired' }): void {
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

function lateOf(waits: readonly LaggingMember[]): string {
  if (waits.length === 0) return 'no leader made the change in time; see that a majority is up';
  const who = ({ behindSlots, id }: LaggingMember): string =>
    behindSlots === undefined ? `${id} was not heard of` : `${id} is ${behindSlots} slots behind`;
  return `members that are to come are not ready: ${waits.map(who).join('; ')}`;
}
