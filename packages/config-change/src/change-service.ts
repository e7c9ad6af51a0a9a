/**
 * Tracks requests to change the membership, and caches the group status. This service runs on the
 * application's thread and exchanges messages with the engine, which runs Paxos and may be on a
 * worker thread.
 */
import {
  IllegalChangeError,
  type Membership,
  type ReplicaId,
  RetiredError,
  RslError,
} from '@rsl/core';
import {
  checkInteger,
  type ConfigChangeService,
  type ConfigChangeServiceContext,
  type OpenContext,
} from '@rsl/core/protocol';
import type {
  ChangeCallOptions,
  ChangeResult,
  GroupStatus,
  LaggingMember,
  MembersEdit,
} from './api.ts';
import { buildGroupStatus } from './group-status.ts';
import type {
  ChangeSubmission,
  GroupView,
  ChangeNotification,
  ChangeRequestId,
} from './messages.ts';

export interface RetireOptions {
  readonly onRetired: () => void;
}

interface PendingCall {
  readonly resolve: (result: ChangeResult) => void;
  readonly reject: (error: Error) => void;
  readonly onProgress: (lagging: readonly LaggingMember[]) => void;
}

/** A `change` call that cannot be submitted yet, because the engine has not started. */
interface DeferredCall {
  readonly submit: () => void;
  readonly stopTimer: () => void;
}

const defaultTimeoutMs = 60_000;
/** How long a `change` call waits for the replica to join a group, if it has none yet. */
const creationWaitMs = 2_000;
const pollIntervalMs = 50;

export class ChangeService implements ConfigChangeService {
  readonly #context: OpenContext;
  readonly #retireOptions: RetireOptions;
  readonly #calls = new Map<ChangeRequestId, PendingCall>();
  readonly #deferred = new Map<ChangeRequestId, DeferredCall>();
  #replica: ConfigChangeServiceContext | undefined;
  #latestView: { readonly view: GroupView; readonly atMs: number } | undefined;
  /**
   * The last request ID used. It starts at a random value, so that a request made after a restart
   * does not match a refusal that the leader cached for an earlier request.
   */
  #lastRequestId: ChangeRequestId;
  #stopLingerTimer: (() => void) | undefined;

  constructor(context: OpenContext, retireOptions: RetireOptions) {
    this.#context = context;
    this.#lastRequestId = context.random.nextInt(2 ** 47);
    this.#retireOptions = retireOptions;
  }

  static notRunningError(): RslError {
    return new RslError('RSL_CLOSED', 'the replica that uses this configChange() is not running');
  }

  get isRunning(): boolean {
    return this.#replica !== undefined;
  }

  get group(): GroupStatus | undefined {
    if (this.#latestView === undefined || this.#replica === undefined) return undefined;
    const { atMs, view } = this.#latestView;
    const { clock, self } = this.#context;
    const { executedThrough } = this.#replica.state;
    return buildGroupStatus(view, { self, executedThrough, viewAgeMs: clock.nowMs() - atMs });
  }

  change(
    edit: MembersEdit,
    { force = false, onProgress = () => {}, timeoutMs = defaultTimeoutMs }: ChangeCallOptions,
  ): Promise<ChangeResult> {
    const replica = this.#replica;
    if (replica === undefined) return Promise.reject(ChangeService.notRunningError());
    this.#lastRequestId += 1;
    const requestId = this.#lastRequestId;
    return new Promise((resolve, reject) => {
      checkInteger('timeoutMs', timeoutMs, 1, 2 ** 31 - 1);
      this.#calls.set(requestId, { resolve, reject, onProgress });
      const change = { kind: 'change', requestId, edit, isForced: force } as const;
      const submit = (timeoutMs: number): void =>
        replica.submit({ ...change, timeoutMs } satisfies ChangeSubmission);
      if (this.#latestView === undefined) this.#defer(requestId, timeoutMs, submit);
      else submit(timeoutMs);
    });
  }

  /** Holds a call until the engine sends its first `GroupView`, or until the call times out. */
  #defer(requestId: ChangeRequestId, timeoutMs: number, submit: (timeoutMs: number) => void): void {
    const { clock } = this.#context;
    const hasGroup = this.#replica?.group !== undefined;
    const waitMs = hasGroup ? timeoutMs : Math.min(timeoutMs, creationWaitMs);
    const startMs = clock.nowMs();
    const elapsedMs = (): number => Math.floor(clock.nowMs() - startMs);
    const stopTimer = clock.everyMs(pollIntervalMs, () => {
      if (elapsedMs() < waitMs) return;
      stopTimer();
      this.#deferred.delete(requestId);
      this.#reject(requestId, hasGroup ? unfinishedError([]) : noGroupError());
    });
    const remainingMs = (): number => Math.max(1, timeoutMs - elapsedMs());
    this.#deferred.set(requestId, { stopTimer, submit: () => submit(remainingMs()) });
  }

  #takeDeferred(): readonly DeferredCall[] {
    const calls = [...this.#deferred.values()];
    this.#deferred.clear();
    for (const { stopTimer } of calls) stopTimer();
    return calls;
  }

  start(replica: ConfigChangeServiceContext): void {
    this.#replica = replica;
  }

  onNotification(event: ChangeNotification): void {
    switch (event.kind) {
      case 'group-view':
        this.#latestView = { view: event.view, atMs: this.#context.clock.nowMs() };
        for (const { submit } of this.#takeDeferred()) submit();
        return;
      case 'progress':
        return this.#calls.get(event.requestId)?.onProgress(event.lagging);
      case 'refused':
        return this.#reject(event.requestId, new IllegalChangeError(event.rule, event.reason));
      case 'unfinished':
        return this.#reject(event.requestId, unfinishedError(event.lagging));
      case 'changed': {
        const { waitingFor, membership, requestId } = event;
        if (dependsOnRemovedMembers(membership, waitingFor))
          return this.#reject(requestId, handOverUnfinishedError(waitingFor));
        this.#calls.get(requestId)?.resolve({ membership, waitingFor });
        this.#calls.delete(requestId);
        return;
      }
      case 'retired':
        return this.#retire(event);
      case 'rejoined':
        this.#stopLingerTimer?.();
        this.#stopLingerTimer = undefined;
        return;
    }
  }

  close(): void {
    this.#stopLingerTimer?.();
    this.#takeDeferred();
    this.#replica = undefined;
    const error = new RslError(
      'RSL_CHANGE_UNFINISHED',
      'the replica was closed before the change completed',
    );
    for (const { reject } of this.#calls.values()) reject(error);
    this.#calls.clear();
  }

  #reject(requestId: ChangeRequestId, error: Error): void {
    this.#calls.get(requestId)?.reject(error);
    this.#calls.delete(requestId);
  }

  /** Gives a removed replica `lingerMs` to complete its pending commands, and then stops it. */
  #retire({ lingerMs, membership }: ChangeNotification & { kind: 'retired' }): void {
    const { clock, logger } = this.#context;
    const ids = membership.members.map(({ id }) => id);
    const error = new RetiredError(membership.number, ids);
    logger.info({ members: ids }, 'replica was removed from its group; shutting down soon');
    this.#retireOptions.onRetired();
    const deadlineMs = clock.nowMs() + lingerMs;
    this.#stopLingerTimer ??= clock.everyMs(pollIntervalMs, () => {
      if (clock.nowMs() < deadlineMs) return;
      this.#stopLingerTimer?.();
      this.#replica?.fail(error);
    });
  }
}

function noGroupError(): IllegalChangeError {
  const reason = 'this replica is not in a group yet; create the group, or have a member add it';
  // The rule is that a change must be based on the newest configuration. This replica has none.
  return new IllegalChangeError('follows-the-newest', reason);
}

/**
 * True if a change removed a member, and no quorum of the new voters has the earlier slots yet. The
 * call must not succeed then, because its caller may go on to delete the removed member's data.
 */
function dependsOnRemovedMembers(
  { members, previous }: Membership,
  waitingFor: readonly ReplicaId[],
): boolean {
  const voters = members.filter(({ role }) => role === 'voter');
  const caughtUp = voters.filter(({ id }) => !waitingFor.includes(id));
  const hasRemoved = previous.some((old) => !members.some(({ id }) => id === old.id));
  return hasRemoved && 2 * caughtUp.length <= voters.length;
}

const handOverUnfinishedError = (waitingFor: readonly ReplicaId[]): RslError =>
  new RslError(
    'RSL_CHANGE_UNFINISHED',
    `the change took effect, but members ${waitingFor.join(', ')} are still catching up, so the ` +
      'removed members may hold the only copies of some commands; keep them running until they ' +
      'stop by themselves',
  );

function unfinishedError(lagging: readonly LaggingMember[]): RslError {
  const describe = ({ behindSlots, id, problem }: LaggingMember): string => {
    if (problem !== undefined) return `${id} ${problem}`;
    return behindSlots === undefined
      ? `no contact with ${id}`
      : `${id} is ${behindSlots} slots behind`;
  };
  return new RslError(
    'RSL_CHANGE_UNFINISHED',
    lagging.length === 0
      ? 'no leader completed the change in time; check that a majority is up'
      : `members of the next configuration are not ready: ${lagging.map(describe).join('; ')}`,
  );
}
