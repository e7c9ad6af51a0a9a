/**
 * Connects this server's blocked commands (*waiters*) with their copies in the replicated state.
 * The state machine executes a waiter only in a bundle with this server's header. This class
 * adds that header to the bundles of all local clients. If a key is ready or a waiter has been
 * canceled, it also proposes an *update*: a bundle with only a header.
 */
import { randomInt } from 'node:crypto';
import { type Replica, isRslError } from '@rsl/core';
import type { WorkLane } from '@rsl/core/internal';
import { addWaiterHeader, canceledIdsMax, headerFlags } from '../bundle/waiter-header.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import { nullReplySink, type ReplySink } from '../resp/reply-sink.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { type Registration, type WaiterListener, waiterLimits } from '../state/waiter-registry.ts';
import { type Reader, Readers } from './readers.ts';

/** How long a waiter leaves an item to an older waiter of another server. */
const yieldMsMax = 50;
/** After its waiters have taken this many items in a row, a server pauses in order to yield. */
const servedBeforePause = 2;
/** The pause after an update that has failed. */
const retryDelayMs = 50;
/** A read waits for at most this many updates, because other servers may keep adding items. */
const updatesPerReadMax = 3;
/** While it has waiters, a server sends a header this often, or up to twice as rarely. */
const renewalMs = waiterLimits.lifetimeMs / 6;
const emptyBundle = Uint8Array.of(/* RESP version */ 2);

export interface LocalWaiter {
  /** True while waiting for an item. False while the command is being proposed or is ending. */
  readonly isWaiting: boolean;
  /** Called during execution, just before the waiter executes. Returns where its reply goes. */
  onServing(): ReplySink;
  /** The waiter has been canceled, and it is now certain that it has not executed. */
  onCanceled(): void;
  /** The waiter may have executed, but its reply will never be known. */
  onLost(): void;
  onQuorumLost(error: unknown): void;
}

export class Waiters implements WaiterListener {
  /** The blocked commands that only read. They are not in the replicated state. */
  readonly readers: Readers;
  readonly #replica: Replica;
  readonly #machine: KeyValueMachine;
  readonly #timeoutMs: number;
  readonly #token = randomInt(2 ** 48 - 1);
  /** The sequence number of the last header that has been handed out. */
  #sequence = 0;
  #lastHeaderAtMs = 0;
  readonly #byId = new Map<number, LocalWaiter>();
  /**
   * The canceled waiters that may still be in the replicated state, by ID. Each has the sequence
   * number of the last header that does not cancel it, and so may still let it execute.
   */
  readonly #canceled = new Map<number, number>();
  /** The registration as of the last check. A snapshot replaces this object. */
  #checkedRegistration: Registration | undefined;
  /** The keyspace as of the last check. A snapshot replaces this object too. */
  #checkedKeyspace: Keyspace;
  #isCheckScheduled = false;
  /** The update in flight, or the pause after it. Resolves to false if the update has failed. */
  #update: Promise<boolean> | undefined;
  #yieldTimer: NodeJS.Timeout | undefined;
  #isOverdue = false;
  /** The waiters that have executed since this server last paused for those of another server. */
  #servedCount = 0;
  /** The callbacks of `tryPause`. There is at most one per connection. */
  readonly #paused: (() => void)[] = [];
  #isCheckingQuorum = false;

  /** `lane` provides the time to wake readers. */
  constructor(replica: Replica, machine: KeyValueMachine, timeoutMs: number, lane: WorkLane) {
    this.readers = new Readers(lane);
    this.#replica = replica;
    this.#machine = machine;
    this.#timeoutMs = timeoutMs;
    this.#checkedKeyspace = machine.keyspace;
    machine.keyspace.waiters.listener = this;
  }

  get hasWaiters(): boolean {
    return this.#byId.size > 0;
  }

  get hasBlockedClients(): boolean {
    return this.hasWaiters || this.readers.all.size > 0;
  }

  /** The number of clients that are waiting for an item. */
  get blockedCount(): number {
    let count = this.readers.all.size;
    for (const waiter of this.#byId.values()) count += Number(waiter.isWaiting);
    return count;
  }

  /** True if a key has items that a waiter of this server is about to take. */
  get hasReadyKeys(): boolean {
    return this.hasWaiters && (this.#registration?.readyQueues.size ?? 0) > 0;
  }

  get #registration(): Registration | undefined {
    const registration = this.#machine.keyspace.waiters.registrations.get(this.#replica.id);
    return registration?.token === this.#token ? registration : undefined;
  }

  /** Returns the bytes to propose for a client's bundle. Propose them at once, and only once. */
  addHeader(bundle: Uint8Array): Uint8Array {
    const needsHeader = this.hasWaiters || this.readers.starting.size > 0;
    return needsHeader ? this.#addHeader(bundle, /* flags */ 0) : bundle;
  }

  /** Like `addHeader`, for the bundle of a blocking command. Also returns the waiter's ID. */
  add(waiter: LocalWaiter, bundle: Uint8Array): { id: number; bytes: Uint8Array } {
    const bytes = this.#addHeader(bundle, headerFlags.blocks);
    this.#byId.set(this.#sequence, waiter);
    this.#scheduleQuorumCheck();
    return { id: this.#sequence, bytes };
  }

  startReader(reader: Reader): void {
    this.readers.starting.set(reader, this.#sequence);
  }

  addReader(reader: Reader): void {
    this.readers.add(reader);
    this.#scheduleQuorumCheck();
  }

  isRegistered(id: number): boolean {
    return this.#registration?.waiters.has(id) === true;
  }

  /** Stops calling the waiter. Cancel it first, unless it is certain not to be registered. */
  remove(id: number): void {
    this.#byId.delete(id);
  }

  /**
   * Keeps later bundles from executing the waiter. A bundle in flight may still do so. Otherwise
   * the waiter gets `onCanceled`, which happens during this call if no bundle is in flight.
   */
  cancel(id: number): void {
    if (!this.#canceled.has(id)) this.#canceled.set(id, this.#sequence);
    this.#scheduleCheck();
    if (this.isRegistered(id) && this.#isCancelCertain(id)) this.#byId.get(id)?.onCanceled();
  }

  /**
   * Returns true if a client's next commands must wait for `resume`, for at most `yieldMsMax`. They
   * would make a local waiter take an item that is being left to another server. Without such
   * pauses, a producer that sends one command after another could starve the other servers.
   */
  tryPause(resume: () => void): boolean {
    const shouldStart = this.#servedCount >= servedBeforePause && this.#isYielding;
    if (this.#paused.length === 0 && !shouldStart) return false;
    this.#paused.push(resume);
    this.#scheduleCheck();
    return true;
  }

  /** True if all ready items are being left to older waiters of other servers. */
  get #isYielding(): boolean {
    const registration = this.#registration;
    if (registration === undefined || !this.hasReadyKeys || this.#isOverdue) return false;
    return !this.#machine.keyspace.waiters.hasServable(registration);
  }

  /** Lets the waiters take the items that are there, so that a read does not see those items. */
  async serveReadyKeys(): Promise<void> {
    for (let i = 0; i < updatesPerReadMax && this.hasReadyKeys; i++) {
      if (!(await (this.#update ?? this.#proposeUpdate(headerFlags.isUrgent)))) return;
    }
  }

  onServing({ member, token }: Registration, id: number): ReplySink {
    const isLocal = token === this.#token && member === this.#replica.id;
    if (isLocal) this.#servedCount++;
    return (isLocal ? this.#byId.get(id)?.onServing() : undefined) ?? nullReplySink;
  }

  onHeader({ member, token }: Registration, sequence: number): void {
    if (token === this.#token && member === this.#replica.id) this.readers.beforeBundle(sequence);
  }

  onStreamChanged(key: string): void {
    this.readers.onKeyChanged(key);
  }

  onStateChanged(): void {
    if (this.#checkedKeyspace !== this.#machine.keyspace) this.readers.onLoaded();
    this.#checkedKeyspace = this.#machine.keyspace;
    const registration = this.#registration;
    const previous = this.#checkedRegistration;
    this.#checkedRegistration = registration;
    if (registration !== previous) this.#findLostWaiters(previous);
    if (this.hasWaiters || this.#canceled.size + this.#paused.length > 0) this.#scheduleCheck();
  }

  /**
   * A waiter that is missing from a snapshot may have executed in one of the skipped slots. The
   * registration is also replaced if it expires.
   */
  #findLostWaiters(previous: Registration | undefined): void {
    for (const id of previous?.waiters.keys() ?? [])
      if (!this.isRegistered(id)) this.#byId.get(id)?.onLost();
  }

  #addHeader(bundle: Uint8Array, flags: number): Uint8Array {
    const canceledIds: number[] = [];
    for (const id of this.#canceled.keys()) if (canceledIds.push(id) === canceledIdsMax) break;
    this.#lastHeaderAtMs = performance.now();
    return addWaiterHeader(bundle, {
      member: this.#replica.id,
      token: this.#token,
      sequence: ++this.#sequence,
      flags: this.#canceled.size > canceledIdsMax ? flags | headerFlags.servesNobody : flags,
      canceledIds,
    });
  }

  /** True once all headers that do not cancel the waiter have executed or have been overtaken. */
  #isCancelCertain(id: number): boolean {
    return (this.#registration?.sequence ?? 0) >= (this.#canceled.get(id) ?? Infinity);
  }

  /** Defers the check, because nothing may be proposed while a slot executes. */
  #scheduleCheck(): void {
    if (this.#isCheckScheduled) return;
    this.#isCheckScheduled = true;
    queueMicrotask(() => {
      this.#isCheckScheduled = false;
      this.#check();
    });
  }

  #check(): void {
    for (const id of this.#canceled.keys()) {
      if (!this.#isCancelCertain(id)) continue;
      this.#byId.get(id)?.onCanceled();
      if (!this.isRegistered(id)) this.#canceled.delete(id);
    }
    const registration = this.#registration;
    const isReady = registration !== undefined && registration.readyQueues.size > 0;
    if (isReady) this.#yieldTimer ??= setTimeout(() => this.#onYieldEnded(), yieldMsMax).unref();
    else this.#stopYielding();
    if (this.#paused.length > 0 && !this.#isYielding) {
      this.#servedCount = 0;
      for (const resume of this.#paused.splice(0)) queueMicrotask(resume);
    }
    if (this.#update !== undefined || this.#replica.ended.aborted) return;
    if (this.#isOverdue) {
      this.#stopYielding();
      void this.#proposeUpdate(headerFlags.isUrgent | headerFlags.isOverdue);
      return;
    }
    const { waiters } = this.#machine.keyspace;
    const canServe = isReady && waiters.hasServable(registration);
    const isLate = this.hasWaiters && registration?.isLate === true;
    const needsRenewal = this.hasWaiters && performance.now() - this.#lastHeaderAtMs >= renewalMs;
    if (canServe || isLate || needsRenewal || this.#canceled.size > 0)
      void this.#proposeUpdate(/* flags */ 0);
  }

  #onYieldEnded(): void {
    this.#isOverdue = true;
    this.#scheduleCheck();
  }

  #stopYielding(): void {
    clearTimeout(this.#yieldTimer);
    this.#yieldTimer = undefined;
    this.#isOverdue = false;
  }

  /** An update whose outcome is unknown is safe to repeat: a waiter executes only once. */
  #proposeUpdate(flags: number): Promise<boolean> {
    const end = (): void => {
      this.#update = undefined;
      this.#scheduleCheck();
    };
    const bytes = this.#addHeader(emptyBundle, flags);
    this.#update = this.#replica.propose(bytes, { timeoutMs: this.#timeoutMs }).then(
      () => {
        end();
        return true;
      },
      () => {
        setTimeout(end, retryDelayMs).unref();
        return false;
      },
    );
    return this.#update;
  }

  #scheduleQuorumCheck(): void {
    if (this.#isCheckingQuorum) return;
    this.#isCheckingQuorum = true;
    setTimeout(() => void this.#checkQuorum(), Math.min(renewalMs, this.#timeoutMs / 2)).unref();
  }

  /**
   * Fails the waiting commands if this replica cannot reach a quorum, so that their clients can try
   * another server. An isolated replica sees no new items, so its clients could wait forever.
   */
  async #checkQuorum(): Promise<void> {
    try {
      const timeoutMs = this.#timeoutMs;
      if (this.hasBlockedClients) await this.#replica.barrier('linearizable', { timeoutMs });
    } catch (error) {
      if (!isRslError(error, 'RSL_OVERLOADED'))
        for (const waiter of [...this.#byId.values(), ...this.readers.all])
          waiter.onQuorumLost(error);
    }
    this.#isCheckingQuorum = false;
    if (this.hasWaiters) this.#scheduleCheck(); // The registration may need renewal.
    if (this.hasBlockedClients) this.#scheduleQuorumCheck();
  }
}
