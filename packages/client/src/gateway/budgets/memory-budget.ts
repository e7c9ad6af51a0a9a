/**
 * Limits the memory that all clients of a process hold. Each connection has an *account*, which
 * belongs to a user. The budget pays for two kinds of memory:
 *
 * - *Reservations* are what a client keeps until it ends them: the connection itself, watches,
 *   subscriptions and so on. They may use seven eighths of the budget, of which the last eighth is
 *   only for connections. An account or a user may hold only a multiple of what then remains free,
 *   so there is always room for the others.
 * - *Buffers* are input, pending commands and output. They cannot be refused, so they are measured,
 *   and may use all that is not reserved. Once half of that room is in use, a connection that
 *   exceeds an equal share accepts no new work until its pending work is done. Once the room is
 *   exceeded, connections are closed.
 *
 * A feature that keeps memory for a client must charge this budget, and not add a limit of its own.
 */
import { type Clock, type Heap, OverloadedError, processHeap, readProcessLimits } from '@rsl/core';
import { slotResultBytesMaxOf } from '@rsl/core/internal';
import { systemClock } from '@rsl/core/protocol';

/** The buffers of a connection, as a {@link MemoryBudget} sees them. */
export interface BufferHolder {
  /** Returns the bytes that the buffers hold now. */
  measure(): number;
  /** Returns the part of `measure` that is in JavaScript objects and strings. Defaults to 0. */
  measureHeap?(): number;
  /**
   * Returns the part of `measure` that one large message may take. The budget does not count this
   * for one connection at a time, so that the message fits in any budget.
   */
  measureLargeMessage?(): number;
  /**
   * Returns the part of `measure` that is results of executed commands, which an eviction could
   * lose. Over all connections, the budget does not count as much as one slot can produce.
   */
  measureResults?(): number;
  /** Must close the connection and drop its buffers. `reason` is a lower-case phrase. */
  evict(reason: string): void;
}

/**
 * One connection's part of a {@link MemoryBudget}. In each method, `heapBytes` is the part of
 * `bytes` that is on the JavaScript heap, where the contents of a Buffer are not. It defaults to
 * all of `bytes`. After `close`, the methods have no effect.
 */
export interface MemoryAccount {
  /**
   * Moves the account to `user`, which is '' if there is no authentication, and reserves
   * `connectionBytes` for the objects of the connection. Watches and the like cannot use up the
   * room for connections. May be called again. Throws RSL_OVERLOADED, and then has no effect.
   */
  logIn(user: string | symbol, connectionBytes: number): void;
  /** Reserves memory for something new. Throws RSL_OVERLOADED, and then has no effect. */
  reserve(bytes: number, heapBytes?: number): void;
  /**
   * Like `reserve`, with twice the limits. Use it for the growth of what was accepted earlier, and
   * for short-lived requests, so that those continue when new reservations are refused.
   */
  reserveMore(bytes: number, heapBytes?: number): void;
  /** Returns the bytes between what the account holds and its present limit for `reserve`. */
  roomBytes(): number;
  /** Like `reserve`, but never throws. Use it for memory that is already in use. */
  takeOver(bytes: number, heapBytes?: number): void;
  release(bytes: number, heapBytes?: number): void;
  /**
   * Adds to the *abandoned* bytes: the pending commands of a closed connection. Evicting others
   * cannot free them, so they only limit this user's logins and commands. `bytes` may be negative.
   */
  abandon(bytes: number, heapBytes: number): void;
  /** Throws RSL_OVERLOADED if the user has abandoned too much. Call it before proposing. */
  checkAbandoned(): void;
  /**
   * True if buffers are scarce and the connection holds more than its share. It should then accept
   * no more work until its earlier work is done. Never pause a connection without pending work.
   */
  isOverShare(): boolean;
  /** Measures the buffers. This may evict any connection, including this one. */
  update(): void;
  /**
   * Reports completed work, so that eviction does not mistake a busy connection for a stalled one.
   */
  onProgress(): void;
  /** Returns all memory of the account. Call it once that memory is free, even after `evict`. */
  close(): void;
}

/** What an account holds, or all accounts of a user, or all accounts. */
class Usage {
  accountCount = 0;
  connectionBytes = 0;
  reservedBytes = 0;
  bufferBytes = 0;
  /** The part of `bufferBytes` that is results. */
  resultBytes = 0;
  abandonedBytes = 0;

  add(other: Usage, sign: 1 | -1): void {
    this.accountCount += sign * other.accountCount;
    this.connectionBytes += sign * other.connectionBytes;
    this.reservedBytes += sign * other.reservedBytes;
    this.bufferBytes += sign * other.bufferBytes;
    this.resultBytes += sign * other.resultBytes;
    this.abandonedBytes += sign * other.abandonedBytes;
  }
}

class Account extends Usage {
  /** Undefined once the connection is evicted. */
  holder: BufferHolder | undefined;
  /** Undefined until the login. */
  userName: string | symbol | undefined;
  user = new Usage();
  reservedHeapBytes = 0;
  bufferHeapBytes = 0;
  /**
   * The value of `MemoryBudget.#updates` when the connection last made progress: it completed work,
   * or its buffers changed by at least a factor of two.
   */
  progressAt = 0;
  /** The value of `bufferBytes` when it last doubled or halved. */
  baselineBytes = 0;
}

/** The most that reservations may take, without the connections themselves and with them. */
const [reservableShare, keptShare] = [3 / 4, 7 / 8];
/** Eviction spares this much of the buffers of connections that have not logged in. */
const guestShare = 1 / 16;
/** The most that each may hold, as a multiple of the reservable memory that remains free. */
const freeMultiples = {
  userAtLogin: 8,
  user: 1,
  account: 1 / 2,
  /** An account that holds at most this much may take its user up to `userOfSmallAccount`. */
  smallAccount: 1 / 1_024,
  userOfSmallAccount: 3 / 2,
  /** Without authentication, all clients are one user, whose limit no one account may reach. */
  unauthenticated: 2,
};

/** The memory limit that the clients of a process share. See `budgetOf`. */
export class MemoryBudget {
  bytesMax: number;
  readonly #heap: Heap | undefined;
  readonly #accounts = new Set<Account>();
  readonly #users = new Map<Account['userName'], Usage>();
  readonly #total = new Usage();
  /** Counts updates. It is used instead of a clock, so that eviction is deterministic. */
  #updates = 0;
  #isEvicting = false;
  /** The account whose large message is not counted. */
  #exempt: Account | undefined;
  /** All refusals share one error, because a client can cause thousands with one frame. */
  #refusal: { readonly bytesMax: number; readonly error: OverloadedError } | undefined;

  /** Keeps `heap.clientBytes` up to date. */
  constructor(bytesMax: number = defaultClientBytesMax(), heap?: Heap) {
    this.bytesMax = bytesMax;
    this.#heap = heap;
  }

  /** The reservations and abandoned bytes, plus the latest measurements of the buffers. */
  get bytes(): number {
    return this.#reservedBytes + this.#total.abandonedBytes + this.#total.bufferBytes;
  }

  /** True if more than half of the room for buffers is in use. */
  get isOverHalfUsed(): boolean {
    return 2 * this.#countedBytes > this.#bufferBytesMax;
  }

  /** A replica drops a slot's results beyond twice its limit. It offers twice `bytesMax`. */
  get #resultBytesMax(): number {
    return 2 * slotResultBytesMaxOf(2 * this.bytesMax);
  }

  /** The buffers that count towards `#bufferBytesMax`. */
  get #countedBytes(): number {
    return this.#total.bufferBytes - Math.min(this.#total.resultBytes, this.#resultBytesMax);
  }

  /** The buffers for which a connection can be paused or evicted. */
  #blamedBytesOf({ bufferBytes, resultBytes }: Usage): number {
    return bufferBytes - (this.#total.resultBytes > this.#resultBytesMax ? 0 : resultBytes);
  }

  get #reservedBytes(): number {
    return this.#total.connectionBytes + this.#total.reservedBytes;
  }

  get #freeBytes(): number {
    const freeBytes = reservableShare * this.bytesMax - this.#total.reservedBytes;
    return Math.min(freeBytes, this.#freeBytesForLogins);
  }

  get #freeBytesForLogins(): number {
    return keptShare * this.bytesMax - this.#reservedBytes;
  }

  get #bufferBytesMax(): number {
    return this.bytesMax - Math.min(this.#reservedBytes, keptShare * this.bytesMax);
  }

  /** Adds a connection that has not logged in. Without `holder`, the account has no buffers. */
  open(holder?: BufferHolder): MemoryAccount {
    const account = Object.assign(new Account(), { holder, accountCount: 1 });
    account.progressAt = this.#updates;
    this.#accounts.add(account);
    this.#join(account, undefined);
    return {
      logIn: (user, connectionBytes) => this.#logIn(account, user, connectionBytes),
      reserve: (bytes, heapBytes) => this.#reserve(account, /* factor */ 1, bytes, heapBytes),
      reserveMore: (bytes, heapBytes) => this.#reserve(account, /* factor */ 2, bytes, heapBytes),
      roomBytes: () => this.#roomBytesOf(account, this.#freeBytes, /* addedBytes */ 0),
      takeOver: (bytes, heapBytes = bytes) => this.#add(account, bytes, heapBytes),
      release: (bytes, heapBytes = bytes) => this.#add(account, -bytes, -heapBytes),
      abandon: (bytes, heapBytes) => this.#abandon(account, bytes, heapBytes),
      checkAbandoned: () => {
        if (this.#hasAbandonedTooMuch(account.user)) throw this.#refusalError();
      },
      isOverShare: () =>
        this.isOverHalfUsed && this.#blamedBytesOf(account) > this.#shareOf(account),
      update: () => this.#update(account),
      onProgress: () => {
        account.progressAt = ++this.#updates;
      },
      close: () => this.#close(account),
    };
  }

  /** Half of the room is divided among the users, and each user's part among its connections. */
  #shareOf({ user }: Account): number {
    return this.#bufferBytesMax / 2 / this.#users.size / user.accountCount;
  }

  #join(account: Account, userName: Account['userName']): void {
    account.userName = userName;
    account.user = this.#users.get(userName) ?? new Usage();
    this.#users.set(userName, account.user);
    account.user.add(account, 1);
    this.#total.add(account, 1);
  }

  #leave(account: Account): void {
    account.user.add(account, -1);
    this.#total.add(account, -1);
    if (account.user.accountCount === 0) this.#users.delete(account.userName);
  }

  #logIn(account: Account, userName: string | symbol, bytes: number): void {
    if (!this.#accounts.has(account)) return;
    const addedBytes = bytes - account.connectionBytes;
    const user = this.#users.get(userName) ?? new Usage();
    const fits =
      user.connectionBytes + user.reservedBytes + bytes <=
        freeMultiples.userAtLogin * (this.#freeBytesForLogins - addedBytes) &&
      !this.#hasAbandonedTooMuch(user);
    const isNew = bytes > 0 && userName !== account.userName;
    if (isNew && !fits) throw this.#refusalError();
    this.#leave(account);
    account.connectionBytes = bytes;
    this.#join(account, userName);
    this.#addHeapBytes(addedBytes);
  }

  #hasAbandonedTooMuch({ abandonedBytes }: Usage): boolean {
    return abandonedBytes > 0 && abandonedBytes > this.bytesMax - this.#total.abandonedBytes;
  }

  #reserve(account: Account, factor: number, bytes: number, heapBytes = bytes): void {
    const freeBytes = factor * (this.#freeBytes - bytes);
    if (bytes > 0 && this.#roomBytesOf(account, freeBytes, bytes) < 0) throw this.#refusalError();
    this.#add(account, bytes, heapBytes);
  }

  /** Is negative if the account or its user would exceed its limit with `addedBytes` more. */
  #roomBytesOf(account: Account, freeBytes: number, addedBytes: number): number {
    const accountBytes = account.reservedBytes + addedBytes;
    const isSmall = accountBytes <= freeMultiples.smallAccount * freeBytes;
    const namedMultiple = isSmall ? freeMultiples.userOfSmallAccount : freeMultiples.user;
    const userMultiple = account.userName === '' ? freeMultiples.unauthenticated : namedMultiple;
    return Math.min(
      freeMultiples.account * freeBytes - accountBytes,
      userMultiple * freeBytes - account.user.reservedBytes - addedBytes,
    );
  }

  #refusalError(): OverloadedError {
    const { bytesMax } = this;
    if (this.#refusal?.bytesMax === bytesMax) return this.#refusal.error;
    const message =
      'this connection or its user has used up its share of the memory for clients ' +
      `(clientBytesMax = ${bytesMax}); hold less on this node, or give the node a larger heap`;
    this.#refusal = { bytesMax, error: new OverloadedError('clientBytesMax', message) };
    return this.#refusal.error;
  }

  #add(account: Account, bytes: number, heapBytes: number): void {
    if (!this.#accounts.has(account)) return;
    account.reservedBytes += bytes;
    account.user.reservedBytes += bytes;
    this.#total.reservedBytes += bytes;
    account.reservedHeapBytes += heapBytes;
    this.#addHeapBytes(heapBytes);
  }

  #abandon(account: Account, bytes: number, heapBytes: number): void {
    if (!this.#accounts.has(account)) return;
    for (const usage of [account, account.user, this.#total]) usage.abandonedBytes += bytes;
    this.#add(account, /* bytes */ 0, heapBytes);
  }

  #addHeapBytes(bytes: number): void {
    const heap = this.#heap;
    if (heap !== undefined) heap.clientBytes = (heap.clientBytes ?? 0) + bytes;
  }

  #update(account: Account): void {
    if (account.holder === undefined) return;
    this.#updates += 1;
    this.#measure(account);
    if (this.#countedBytes <= this.#bufferBytesMax || this.#isEvicting) return;
    this.#isEvicting = true;
    try {
      for (const other of this.#accounts) this.#measure(other);
      // Strangers go first. No user can displace a few logins, or a user that holds little.
      const guestBytesMax = guestShare * this.bytesMax;
      this.#evict((one) => one.userName === undefined && one.user.bufferBytes > guestBytesMax);
      if (this.#countedBytes <= this.#bufferBytesMax) return;
      const userCount = [...this.#users.values()].filter(
        (user) => this.#blamedBytesOf(user) > 0,
      ).length;
      this.#evict(({ user }) => this.#blamedBytesOf(user) * userCount > this.#evictionTargetBytes);
    } finally {
      this.#isEvicting = false;
    }
  }

  #measure(account: Account): void {
    let bytes = account.holder?.measure() ?? 0;
    let resultBytes = Math.min(bytes, account.holder?.measureResults?.() ?? 0);
    if (this.#exempt === undefined || this.#exempt === account) {
      const exemptBytes = Math.min(bytes, account.holder?.measureLargeMessage?.() ?? 0);
      this.#exempt = exemptBytes > 0 ? account : undefined;
      bytes -= exemptBytes;
      resultBytes = Math.max(0, resultBytes - exemptBytes);
    }
    const heapBytes = account.holder?.measureHeap?.() ?? 0;
    if (bytes >= 2 * account.baselineBytes || 2 * bytes <= account.baselineBytes) {
      account.progressAt = this.#updates;
      account.baselineBytes = bytes;
    }
    this.#total.bufferBytes += bytes - account.bufferBytes;
    account.user.bufferBytes += bytes - account.bufferBytes;
    account.bufferBytes = bytes;
    this.#total.resultBytes += resultBytes - account.resultBytes;
    account.user.resultBytes += resultBytes - account.resultBytes;
    account.resultBytes = resultBytes;
    this.#addHeapBytes(heapBytes - account.bufferHeapBytes);
    account.bufferHeapBytes = heapBytes;
  }

  /** The headroom keeps eviction, which visits every connection, from running often. */
  get #evictionTargetBytes(): number {
    return (7 / 8) * this.#bufferBytesMax;
  }

  /** Closes connections, starting with the highest product of bytes and time without progress. */
  #evict(isEvictable: (account: Account) => boolean): void {
    const score = (account: Account): number =>
      this.#blamedBytesOf(account) * (1 + this.#updates - account.progressAt);
    const candidates = [...this.#accounts].filter((one) => score(one) > 0 && isEvictable(one));
    for (const account of candidates.sort((a, b) => score(b) - score(a))) {
      if (this.#countedBytes <= this.#evictionTargetBytes) return;
      const { holder } = account;
      if (holder === undefined || !isEvictable(account)) continue;
      const reason =
        `clients hold ${this.bytes} bytes (clientBytesMax = ${this.bytesMax}), ` +
        `and this connection's buffers hold ${account.bufferBytes}`;
      this.#dropBuffers(account);
      holder.evict(reason);
    }
  }

  #dropBuffers(account: Account): void {
    account.holder = undefined;
    this.#measure(account);
  }

  #close(account: Account): void {
    if (!this.#accounts.delete(account)) return;
    this.#dropBuffers(account);
    this.#leave(account);
    this.#addHeapBytes(-account.connectionBytes - account.reservedHeapBytes);
  }
}

/** Returns an eighth of the memory for long-lived objects. */
function defaultClientBytesMax(): number {
  const { heapBytes, systemBytes } = readProcessLimits();
  return Math.floor(Math.min(heapBytes, systemBytes) / 8);
}

const budgets = new WeakMap<Clock, MemoryBudget>();

/** Returns the budget of the process. Each simulated process has its own clock, and so a budget. */
export function budgetOf(clock: Clock = systemClock): MemoryBudget {
  const heap = clock === systemClock ? processHeap() : undefined;
  const budget = budgets.get(clock) ?? new MemoryBudget(defaultClientBytesMax(), heap);
  budgets.set(clock, budget);
  return budget;
}
