/**
 * The blocked commands (*waiters*) of all servers, as replicated state. Each server has one queue
 * per key. A queue is *ready* while its key has something for one of its waiters. This file only
 * tracks readiness; `bundle/waiter-executor.ts` executes the waiters.
 *
 * Every replica checks a queue after each change to its key. A check that takes more than a few
 * *steps* (units of work) draws on the slot's budget. Once that is spent, the check is *postponed*,
 * and the queue is not ready until a later slot has made the check.
 */
import { type IndexKey, indexKeyOf } from '@rsl/bytes';
import { type Cursor, MalformedError } from '../encoding.ts';
import type { ReplySink } from '../resp/reply-sink.ts';

/** The part of the keyspace that reads values. */
export interface ValueFinder {
  find(key: string): { readonly value: unknown } | undefined;
}

/** What a blocking command waits for. */
export interface BlockingRequest {
  readonly keys: readonly string[];
  /**
   * Commands with the same source, such as a consumer group, see the same items in a key and
   * compete for them. It is undefined if no other command is sure to see the same items.
   */
  readonly source: IndexKey | undefined;
  /** The most items that the command takes from other waiters: 0 if it only reads them. */
  readonly count: number;
  /** The cost of `countItems`, apart from a constant. Commands with one source have one cost. */
  readonly countSteps?: number;
  /** 0 means no timeout. */
  readonly timeoutMs: number;
  /** If false or absent, `countItems` must be 0 for a missing key, and is not always called. */
  readonly isWokenByRemoval?: boolean;
  /**
   * The number of items that the value of `key` has for the command. The command waits while this
   * is 0 for all of its keys. `value` is undefined if the key is missing. Must not throw.
   */
  countItems(value: unknown, key: string): number;
  /** Returns the error that ends the wait, if `countItems` is above 0 only to report that error. */
  errorFor?(value: unknown): string | undefined;
  /** The arguments with which the command executes once `key` has items. They name no other key. */
  argumentsFor(key: string): readonly string[];
  /** For XREAD: returns the request with each `$` resolved. May throw CommandError. */
  resolve?(keyspace: ValueFinder): BlockingRequest;
}

export interface WaitingCommand {
  readonly commandId: number;
  readonly args: readonly string[];
  readonly request: BlockingRequest;
}

export interface Waiter extends WaitingCommand {
  /** Unique within a registration. */
  readonly id: number;
  /** Orders the waiters of all servers. Replicas agree on the order, but not on the values. */
  readonly arrival: number;
}

export interface Queue {
  readonly registration: Registration;
  readonly key: string;
  readonly indexKey: IndexKey;
  /** The cost of looking up the key, and of counting the items of each source. */
  steps: number;
  /** In order of arrival. */
  readonly waiters: Set<Waiter>;
  /** The number of waiters with `isWokenByRemoval`. */
  removalWaiterCount: number;
  /** The number of waiters for each `source`. */
  readonly countsBySource: Map<BlockingRequest['source'], number>;
}

/** The waiters of one server. */
export interface Registration {
  readonly member: number;
  /** A random number that the server replaces when it restarts. */
  readonly token: number;
  /** The number of the server's newest executed header; see `bundle/waiter-header.ts`. */
  sequence: number;
  /** True if the server has left items untaken for too long. Nobody yields to its waiters then. */
  isLate: boolean;
  /** The waiters are dropped at this time, unless another header comes first. */
  expireAtMs: number;
  bytes: number;
  readonly waiters: Map<number, Waiter>;
  /** The waiters with `isWokenByRemoval`, in order of arrival. */
  readonly removalWaiters: Set<Waiter>;
  /** A snapshot does not preserve this map's order, so that order must not affect anything. */
  readonly queues: Map<IndexKey, Queue>;
  /** In the order in which they became ready. */
  readonly readyQueues: Set<Queue>;
}

/** This replica's server. It is called during execution, and must neither throw nor propose. */
export interface WaiterListener {
  /** Whether the server has blocked clients, including those that wait without being waiters. */
  readonly hasBlockedClients: boolean;
  /** Called when a stream may have new entries, even if the change is later undone. */
  onStreamChanged(key: string): void;
  /** Called before a bundle with a header of any server executes. */
  onHeader(registration: Registration, sequence: number): void;
  /** Called before a waiter of any server executes. Returns the destination of its reply. */
  onServing(registration: Registration, id: number): ReplySink;
  /** Called after each slot, and after a snapshot has replaced the state. */
  onStateChanged(): void;
}

export const waiterLimits = {
  /** At this limit, a new registration replaces that of the server that has been idle longest. */
  registrationsMax: 256,
  /** The waiters of a server that has sent no header for this long are dropped. */
  lifetimeMs: 60_000,
};

/** Estimates the heap that a waiter takes, assuming that each of its keys needs a new queue. */
export const bytesOfWaiter = ({ args, request }: WaitingCommand): number =>
  args.reduce((sum, text) => sum + 2 * (32 + text.length), 1_024 + 704 * request.keys.length);

/** To decide whether a waiter yields, at most this many waiters per server are inspected. */
const inspectedWaitersMax = 64;
/** The waiters of further ready queues do not yield, so that no bundle has to pass over more. */
const yieldingQueuesMax = 64;
/** A check of at most this many steps is part of the cost of the change that causes it. */
const freeCheckStepsMax = 32;
const stepsPerSource = 4;
/** How soon a slot is needed for postponed checks. */
const postponeMs = 10;
/** The type codes of this file's records in a snapshot. */
export const recordKinds = {
  registration: 30,
  waiter: 31,
  readyKey: 32,
  postponedKey: 33,
  debt: 34,
} as const;

export type ParseWaitingCommand = (commandId: number, args: readonly string[]) => WaitingCommand;

export class WaiterRegistry {
  /** It has no effect on the replicated state. */
  listener: WaiterListener | undefined;
  /** By member ID, from the least to the most recently active. */
  readonly registrations = new Map<number, Registration>();
  /** The estimated memory of all waiters. */
  bytes = 0;
  readonly #valueOf: (key: string) => unknown;
  /** The queues whose readiness is out of date. Empty between slots. */
  readonly #changedQueues = new Set<Queue>();
  /** The queues whose check is postponed, oldest first. */
  readonly #postponedQueues = new Set<Queue>();
  /** The slot's budget for checks. One check may overdraw it, and later slots pay the debt. */
  #stepsLeft = 0;
  #timeMs = 0;
  #arrivals = 0;

  constructor(valueOf: (key: string) => unknown) {
    this.#valueOf = valueOf;
  }

  /** When a slot is next needed, even if no command arrives. */
  wakeAtMs(timeMs: number): number {
    if (this.bytes === 0) return Infinity;
    let firstMs = this.#postponedQueues.size > 0 ? timeMs + postponeMs : Infinity;
    for (const { expireAtMs, waiters } of this.registrations.values())
      if (waiters.size > 0) firstMs = Math.min(firstMs, expireAtMs);
    return firstMs;
  }

  /** Renews the budget for checks, and drops the waiters of the servers that have gone silent. */
  beginSlot(timeMs: number, checkSteps: number): void {
    this.#timeMs = timeMs;
    this.#stepsLeft = Math.min(0, this.#stepsLeft) + checkSteps;
    if (this.bytes === 0) return;
    for (const registration of this.registrations.values()) {
      const { expireAtMs, member, sequence, token, waiters } = registration;
      if (expireAtMs > timeMs || waiters.size === 0) continue;
      this.#release(registration);
      // Keep the sequence number, so that headers that were overtaken are still ignored.
      this.registrations.set(member, { ...createRegistration(member, token), sequence });
    }
  }

  /** Renews the member's registration. A new `token` drops the waiters of the previous one. */
  open(member: number, token: number): Registration {
    const { registrations } = this;
    if (registrations.get(member)?.token !== token) this.#drop(member);
    const registration = registrations.get(member) ?? createRegistration(member, token);
    registration.expireAtMs = this.#timeMs + waiterLimits.lifetimeMs;
    registrations.delete(member);
    registrations.set(member, registration);
    if (registrations.size > waiterLimits.registrationsMax)
      this.#drop(registrations.keys().next().value ?? member);
    return registration;
  }

  /** Requires that none of the command's keys has items for it, except during a load. */
  add(registration: Registration, id: number, command: WaitingCommand): void {
    const waiter = { ...command, id, arrival: this.#arrivals++ };
    registration.waiters.set(id, waiter);
    if (waiter.request.isWokenByRemoval === true) registration.removalWaiters.add(waiter);
    this.#countBytes(registration, bytesOfWaiter(waiter));
    for (const key of waiter.request.keys) {
      const indexKey = indexKeyOf(key);
      const queue = registration.queues.get(indexKey) ?? {
        registration,
        key,
        indexKey,
        steps: Math.floor(key.length / 16),
        waiters: new Set(),
        removalWaiterCount: 0,
        countsBySource: new Map(),
      };
      registration.queues.set(indexKey, queue);
      if (queue.waiters.has(waiter)) continue;
      queue.waiters.add(waiter);
      countSource(queue, waiter, 1);
      if (waiter.request.isWokenByRemoval === true) queue.removalWaiterCount++;
    }
  }

  /** Does nothing if there is no such waiter. */
  remove(registration: Registration, id: number): void {
    const waiter = registration.waiters.get(id);
    if (waiter === undefined) return;
    registration.waiters.delete(id);
    registration.removalWaiters.delete(waiter);
    this.#countBytes(registration, -bytesOfWaiter(waiter));
    for (const key of waiter.request.keys) {
      const queue = registration.queues.get(indexKeyOf(key));
      if (queue?.waiters.delete(waiter) !== true) continue;
      countSource(queue, waiter, -1);
      if (waiter.request.isWokenByRemoval === true) queue.removalWaiterCount--;
      if (registration.readyQueues.has(queue)) this.#changedQueues.add(queue);
      if (queue.waiters.size > 0) continue;
      registration.queues.delete(queue.indexKey);
      this.#postponedQueues.delete(queue);
    }
  }

  /**
   * Called when a key is created, changed or removed, even if the change is later undone. `mayWake`
   * is false if the change gives no waiter anything new. Only ready queues are then checked again,
   * so that XACK, for example, does not visit a blocked consumer of each group.
   */
  onKeyChanged(key: string, mayWake = true): void {
    if (this.bytes === 0) return;
    const indexKey = indexKeyOf(key);
    for (const { queues, readyQueues } of this.registrations.values()) {
      const queue = queues.get(indexKey);
      if (queue !== undefined && (mayWake || readyQueues.has(queue)))
        this.#changedQueues.add(queue);
    }
  }

  /** Called when all keys have been removed. */
  onCleared(): void {
    for (const { readyQueues, removalWaiters } of this.registrations.values()) {
      for (const queue of readyQueues) this.#changedQueues.add(queue);
      for (const { request } of removalWaiters)
        for (const key of request.keys) this.onKeyChanged(key);
    }
  }

  /** Brings `readyQueues` up to date. Must not be called inside a script or transaction. */
  updateReadiness(): void {
    const [changed, postponed] = [this.#changedQueues, this.#postponedQueues];
    if (changed.size + postponed.size === 0) return;
    for (const queue of changed) {
      if (isCostly(queue)) postponed.add(queue);
      else this.#check(queue);
    }
    for (const queue of postponed) {
      if (this.#stepsLeft <= 0) break;
      this.#stepsLeft -= checkStepsOf(queue);
      this.#check(queue);
    }
    for (const queue of changed)
      if (postponed.has(queue)) queue.registration.readyQueues.delete(queue);
    changed.clear();
  }

  /** Whether a bundle of the server would now execute a waiter. Changes nothing. */
  hasServable(registration: Registration): boolean {
    return !this.findServable(registration, /* mayYield */ true, /* isProbe */ true).next().done;
  }

  /**
   * Yields the waiters that can execute, each with its key, in the order in which Redis serves
   * them. The caller may execute and remove each waiter before it asks for the next one. With
   * `mayYield`, a waiter is left out if older waiters of other servers need all of the key's items.
   */
  *findServable(
    { readyQueues }: Registration,
    mayYield: boolean,
    isProbe = false,
  ): Generator<[Waiter, string], void> {
    let yieldsLeft = mayYield ? yieldingQueuesMax : 0;
    for (const queue of readyQueues) {
      // A costly queue is checked again after each visit, which pays for the next visit.
      if (!isProbe && isCostly(queue)) this.#changedQueues.add(queue);
      for (const waiter of this.#readyWaitersOf(queue)) {
        if (yieldsLeft > 0 && this.#mustYield(queue, waiter)) {
          yieldsLeft--;
          break;
        }
        yield [waiter, queue.key];
      }
    }
  }

  /** Marks as late the other servers that have not taken the items for which this server waits. */
  markOthersLate(registration: Registration): void {
    for (const queue of registration.readyQueues)
      for (const rival of this.#rivalsOf(queue)) rival.registration.isLate = true;
  }

  /** Copies the state as snapshot records, each of which is a list of fields. */
  toRecords(): (number | string)[][] {
    const all = [...this.registrations.values()];
    const waiters = all
      .flatMap(({ member, waiters }) => [...waiters.values()].map((one) => ({ member, ...one })))
      .sort((a, b) => a.arrival - b.arrival);
    return [
      ...all.map(({ expireAtMs, isLate, member, sequence, token }) => {
        return [recordKinds.registration, member, token, sequence, Number(isLate), expireAtMs];
      }),
      ...waiters.map(({ args, commandId, id, member }) => {
        return [recordKinds.waiter, member, id, commandId, args.length, ...args];
      }),
      ...all.flatMap(({ member, readyQueues }) =>
        [...readyQueues].map(({ key }) => [recordKinds.readyKey, member, key]),
      ),
      ...[...this.#postponedQueues].map(({ key, registration }) => {
        return [recordKinds.postponedKey, registration.member, key];
      }),
      ...(this.#stepsLeft < 0 ? [[recordKinds.debt, -this.#stepsLeft]] : []),
    ];
  }

  /** Reads the rest of a snapshot record. Returns false if `kind` does not belong to this class. */
  tryReadRecord(kind: number, cursor: Cursor, parse: ParseWaitingCommand): boolean {
    if (kind === recordKinds.registration) {
      const registration = this.open(cursor.readVarint(), cursor.readVarint());
      registration.sequence = cursor.readVarint();
      registration.isLate = cursor.readVarint() !== 0;
      registration.expireAtMs = cursor.readVarint();
      return true;
    }
    if (kind === recordKinds.debt) {
      this.#stepsLeft = -cursor.readVarint();
      return true;
    }
    const isQueue = kind === recordKinds.readyKey || kind === recordKinds.postponedKey;
    if (kind !== recordKinds.waiter && !isQueue) return false;
    const registration = this.registrations.get(cursor.readVarint());
    if (registration === undefined) throw new MalformedError('waiter without a server in snapshot');
    if (isQueue) {
      const queue = registration.queues.get(indexKeyOf(cursor.readString()));
      if (queue === undefined) throw new MalformedError('queue without a waiter in snapshot');
      (kind === recordKinds.readyKey ? registration.readyQueues : this.#postponedQueues).add(queue);
    } else {
      const [id, commandId] = [cursor.readVarint(), cursor.readVarint()];
      const args: string[] = [];
      for (let count = cursor.readVarint(); count > 0; count--) args.push(cursor.readString());
      this.add(registration, id, parse(commandId, args));
    }
    return true;
  }

  #check(queue: Queue): void {
    const { readyQueues } = queue.registration;
    this.#postponedQueues.delete(queue);
    if (this.#readyWaitersOf(queue).next().done === true) readyQueues.delete(queue);
    else readyQueues.add(queue);
  }

  *#readyWaitersOf(queue: Queue): Generator<Waiter, void> {
    const { countsBySource, key, removalWaiterCount, waiters } = queue;
    // A stream exists even while it has nothing new. Stop early, or each change would visit all of
    // its waiters.
    let emptySources: Set<IndexKey> | undefined;
    let value = this.#valueOf(key);
    for (const waiter of waiters) {
      if (typeof value !== 'object' && removalWaiterCount === 0) return;
      const { request } = waiter;
      if (request.source !== undefined && emptySources?.has(request.source) === true) continue;
      if (request.countItems(value, key) > 0) {
        yield waiter;
        value = this.#valueOf(key);
      } else if (request.source !== undefined) {
        if ((emptySources ??= new Set()).add(request.source).size === countsBySource.size) return;
      }
    }
  }

  /** The ready queues that other servers have for the same key, except those of late servers. */
  *#rivalsOf(queue: Queue): Generator<Queue, void> {
    for (const { isLate, queues, readyQueues } of this.registrations.values()) {
      const rival = queues.get(queue.indexKey);
      if (rival !== undefined && rival !== queue && !isLate && readyQueues.has(rival)) yield rival;
    }
  }

  #mustYield(queue: Queue, { arrival, request }: Waiter): boolean {
    if (request.count === 0) return false;
    const value = this.#valueOf(queue.key);
    let spareItems = request.countItems(value, queue.key);
    for (const rival of this.#rivalsOf(queue)) {
      let inspected = 0;
      for (const other of rival.waiters) {
        if (other.arrival > arrival || inspected++ === inspectedWaitersMax) break;
        if (other.request.source === request.source) spareItems -= other.request.count;
        if (spareItems <= 0) return true;
      }
    }
    return false;
  }

  #countBytes(registration: Registration, bytes: number): void {
    registration.bytes += bytes;
    this.bytes += bytes;
  }

  #drop(member: number): void {
    const registration = this.registrations.get(member);
    if (registration !== undefined) this.#release(registration);
    this.registrations.delete(member);
  }

  #release(registration: Registration): void {
    this.bytes -= registration.bytes;
    for (const queues of [this.#changedQueues, this.#postponedQueues])
      for (const queue of queues) if (queue.registration === registration) queues.delete(queue);
  }
}

const createRegistration = (member: number, token: number): Registration => ({
  member,
  token,
  sequence: 0,
  isLate: false,
  expireAtMs: 0,
  bytes: 0,
  waiters: new Map(),
  removalWaiters: new Set(),
  queues: new Map(),
  readyQueues: new Set(),
});

/** A check visits one waiter of each source, and passes over the waiters between those. */
const checkStepsOf = ({ countsBySource, steps, waiters }: Queue): number =>
  steps + (countsBySource.size > 1 ? Math.floor(waiters.size / 4) : 0);

const isCostly = (queue: Queue): boolean =>
  queue.waiters.size > 0 && checkStepsOf(queue) > freeCheckStepsMax;

function countSource(queue: Queue, { request }: Waiter, change: 1 | -1): void {
  const { countsBySource } = queue;
  const { size } = countsBySource;
  const count = (countsBySource.get(request.source) ?? 0) + change;
  if (count === 0) countsBySource.delete(request.source);
  else countsBySource.set(request.source, count);
  queue.steps += (countsBySource.size - size) * (stepsPerSource + (request.countSteps ?? 0));
}
