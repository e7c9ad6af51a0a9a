/**
 * Charges one Redis connection to the process's memory budget. What the client *keeps*, such as a
 * transaction or subscriptions, is reserved, so that a command that would keep too much can fail.
 * Its buffers are only measured.
 */
import type { BufferHolder, MemoryAccount, MemoryBudget } from '@rsl/client/internal';

/** The objects of an idle connection and its socket, with a client name of the greatest length. */
export const connectionBytes = 8 * 1024;

/** The user of the connections for which the server has no room. They reserve nothing. */
const surplusUser = Symbol('surplus');

export class ClientMemory {
  readonly account: MemoryAccount;
  readonly #measureKept: () => number;
  #reservedBytes = 0;

  constructor(budget: MemoryBudget, buffers: BufferHolder, measureKept: () => number) {
    this.account = budget.open(buffers);
    this.#measureKept = measureKept;
  }

  /** Reserves memory for the connection itself. Throws RSL_OVERLOADED. */
  logIn(user: string): void {
    this.account.logIn(user, connectionBytes);
  }

  logInAsSurplus(): void {
    this.account.logIn(surplusUser, /* connectionBytes */ 0);
  }

  /**
   * Reserves what the client keeps, and `extraBytes` that it must keep before the next `update`.
   * Throws RSL_OVERLOADED. A `request` in progress, such as a transaction, has higher limits than
   * what lasts as long as the `connection`.
   */
  reserve(lifetime: 'request' | 'connection', extraBytes = 0): void {
    const bytes = this.#measureKept() + extraBytes - this.#reservedBytes;
    if (bytes <= 0) return;
    if (lifetime === 'request') this.account.reserveMore(bytes);
    else this.account.reserve(bytes);
    this.#reservedBytes += bytes;
  }

  /** Returns what the client no longer keeps, and measures its buffers. May evict any client. */
  update(): void {
    const bytes = this.#measureKept() - this.#reservedBytes;
    this.#reservedBytes += bytes;
    if (bytes > 0) this.account.takeOver(bytes);
    else if (bytes < 0) this.account.release(-bytes);
    this.account.update();
  }
}
