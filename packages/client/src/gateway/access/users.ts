/** Verifies passwords against a users file, which can be replaced at run time. */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { OverloadedError, type Role, RslError } from '@rsl/core';
import { abortedError } from '@rsl/core/protocol';
import { isValidPassword, isValidUsername } from '../../protocol/credentials.ts';
import { CheckQueue, type QueuedCheck } from './check-queue.ts';
import {
  defaultScryptCost,
  deriveTicket,
  keyBytes,
  matchesKey,
  type PasswordHash,
  saltBytes,
} from './password-hash.ts';
import { parseUsersFile, type UserRecord } from './users-file.ts';

/** A user whose password was verified. */
export interface User {
  readonly name: string;
  readonly role: Role;
  /**
   * Aborted during the `reload` that removes this user or changes its role or hash. That may happen
   * before the caller of `authenticate` resumes, so check `aborted` before adding a listener.
   */
  readonly revoked: AbortSignal;
}

/** Options for `Users.authenticate`. */
export interface AuthenticateOptions {
  /** The client's `host:port`. Hosts that send many wrong passwords wait longer for a check. */
  readonly remote?: string;
  /** Abandons the check, for example when the connection closes. */
  readonly signal?: AbortSignal;
  /** A result of `ticketOf`, from any process. It logs the user in whatever the password is. */
  readonly ticket?: Uint8Array | undefined;
}

/** The users of a users file. One instance can serve several listeners. */
export interface Users {
  /** The number of users. */
  readonly size: number;
  /**
   * Resolves with the user if the ticket or the password is correct. A ticket, or a password that
   * was accepted before, is accepted at once. Any other password waits for scrypt, which runs on a
   * separate thread.
   *
   * Rejects with:
   *
   * - RSL_AUTH_FAILED if the user is unknown or the password is wrong. Both cases take the same
   *   work and give the same error.
   * - RSL_OVERLOADED if 64 checks are waiting.
   * - RSL_ABORTED if the signal aborts.
   */
  authenticate(
    username: string,
    password: string | Uint8Array,
    options?: AuthenticateOptions,
  ): Promise<User>;
  /**
   * Returns the user's *ticket*, if the user's password has been accepted. Any process with the
   * same hash accepts the ticket without running scrypt. Keep it as secret as the password.
   */
  ticketOf(user: User): Uint8Array | undefined;
  /**
   * Replaces the users with those in `contents`, and revokes the removed and changed ones. Throws
   * RSL_INVALID_OPTION, and changes nothing, if the file is invalid.
   */
  reload(contents: string | Uint8Array): void;
}

/**
 * Parses the contents of a users file, which has one `NAME ROLE HASH` per line and comments that
 * start with `#`. `hashPassword` creates the hashes. Throws RSL_INVALID_OPTION with a line number.
 */
export function createUsers(contents: string | Uint8Array): Users {
  return new UserTable(contents);
}

/** Parses the `users` option if it holds file contents, and otherwise returns it unchanged. */
export function resolveUsers(users: string | Uint8Array | Users | undefined): Users | undefined {
  if (users === undefined || users instanceof UserTable) return users;
  return new UserTable(users as string | Uint8Array);
}

interface Entry {
  readonly user: User;
  readonly hash: PasswordHash;
  readonly revocation: AbortController;
  /** The HMAC of the last credentials that passed scrypt, or random bytes until a first login. */
  acceptedDigest: Uint8Array;
  ticket?: Uint8Array;
}

/** One run of scrypt, shared by all concurrent attempts with the same credentials. */
interface Check extends QueuedCheck {
  readonly password: Uint8Array;
  readonly digest: Buffer;
  readonly waiters: Set<(outcome: User | Error) => void>;
}

const passwordChecksMax = 64;
const digestBytes = 32;

class UserTable implements Users {
  readonly #digestKey = randomBytes(digestBytes);
  readonly #queue = new CheckQueue<Check>(passwordChecksMax);
  /** The waiting checks and the running one, by digest. */
  readonly #checks = new Map<string, Check>();
  #entries = new Map<string, Entry>();
  #scryptCosts: readonly number[] = [];
  #isChecking = false;

  constructor(contents: string | Uint8Array) {
    this.reload(contents);
  }

  get size(): number {
    return this.#entries.size;
  }

  reload(contents: string | Uint8Array): void {
    const previous = this.#entries;
    const records = [...parseUsersFile(contents).values()];
    const entries = records.map((record) => {
      const entry = previous.get(record.name);
      return entry !== undefined && isUnchanged(entry, record) ? entry : createEntry(record);
    });
    this.#entries = new Map(entries.map((entry) => [entry.user.name, entry]));
    this.#scryptCosts = entries.map(({ hash }) => hash.cost);
    for (const [name, entry] of previous)
      if (this.#entries.get(name) !== entry) entry.revocation.abort();
  }

  async authenticate(
    username: string,
    password: string | Uint8Array,
    { remote = '', signal, ticket }: AuthenticateOptions = {},
  ): Promise<User> {
    if (signal?.aborted) throw abortedError(signal.reason);
    const bytes = Buffer.from(password);
    if (!isValidUsername(username) || !isValidPassword(bytes)) throw wrongPasswordError();
    const digest = this.#digestOf(username, bytes);
    const entry = this.#entries.get(username);
    // Run the comparisons even for an unknown user, so that the timing is the same.
    const decoy = this.#digestKey; // Any bytes of the right length would do.
    const isAccepted =
      (ticket !== undefined && matchesKey(ticket, entry?.hash.key ?? decoy)) ||
      timingSafeEqual(digest, entry?.acceptedDigest ?? decoy);
    if (isAccepted && entry !== undefined) return entry.user;
    const existing = this.#checks.get(digest.toString('hex'));
    const host = remote.replace(/:\d+$/, '');
    const check = existing ?? { host, username, password: bytes, digest, waiters: new Set() };
    const outcome = this.#waitFor(check, signal);
    if (existing === undefined) this.#enqueue(check);
    return outcome;
  }

  ticketOf(user: User): Uint8Array | undefined {
    const entry = this.#entries.get(user.name);
    return entry?.user === user ? entry.ticket : undefined;
  }

  #digestOf(username: string, password: Uint8Array): Buffer {
    return createHmac('sha256', this.#digestKey).update(`${username}\0`).update(password).digest();
  }

  #waitFor(check: Check, signal: AbortSignal | undefined): Promise<User> {
    return new Promise((resolve, reject) => {
      const settle = (outcome: User | Error): void => {
        check.waiters.delete(settle);
        signal?.removeEventListener('abort', onAbort);
        if (outcome instanceof Error) reject(outcome);
        else resolve(outcome);
      };
      const onAbort = (): void => {
        settle(abortedError(signal?.reason));
        if (check.waiters.size === 0 && this.#queue.remove(check))
          this.#checks.delete(check.digest.toString('hex'));
      };
      check.waiters.add(settle);
      signal?.addEventListener('abort', onAbort);
    });
  }

  #enqueue(check: Check): void {
    this.#checks.set(check.digest.toString('hex'), check);
    const evicted = this.#queue.add(check);
    if (evicted !== undefined) {
      const message = `too many passwords are waiting to be checked (${passwordChecksMax})`;
      this.#finish(evicted, new OverloadedError('passwordChecksMax', `${message}; retry later`));
    }
    if (!this.#isChecking) void this.#runChecks();
  }

  async #runChecks(): Promise<void> {
    this.#isChecking = true;
    for (let check = this.#queue.next(); check !== undefined; check = this.#queue.next()) {
      const outcome = await this.#verify(check).catch((error: Error) => error);
      if (outcome instanceof Error) this.#queue.onFailed(check);
      this.#finish(check, outcome);
    }
    this.#isChecking = false;
  }

  async #verify(check: Check): Promise<User> {
    const entry = this.#entries.get(check.username);
    const decoy = this.#decoyHash(check.username);
    const hash = entry?.hash ?? decoy;
    const ticket = await deriveTicket(check.password, hash);
    // Verify again if a reload changed this user while scrypt was running.
    if (this.#entries.get(check.username) !== entry) return this.#verify(check);
    if (!matchesKey(ticket, hash.key) || entry === undefined) throw wrongPasswordError();
    entry.acceptedDigest = check.digest;
    entry.ticket = ticket;
    return entry.user;
  }

  /**
   * Returns a dummy hash for an unknown user, so that timing does not reveal which users exist. It
   * has the scrypt cost of a real user, and a given name gets the same cost on every attempt.
   */
  #decoyHash(username: string): PasswordHash {
    const index =
      this.#digestOf(username, new Uint8Array(0)).readUInt32LE() % this.#scryptCosts.length;
    const cost = this.#scryptCosts[index] ?? defaultScryptCost;
    return { cost, salt: new Uint8Array(saltBytes), key: new Uint8Array(keyBytes) };
  }

  #finish(check: Check, outcome: User | Error): void {
    this.#checks.delete(check.digest.toString('hex'));
    for (const settle of check.waiters) settle(outcome);
  }
}

function createEntry({ hash, name, role }: UserRecord): Entry {
  const revocation = new AbortController();
  // Remove the listener limit, because each of the user's connections adds a listener.
  setMaxListeners(0, revocation.signal);
  const user = Object.freeze({ name, role, revoked: revocation.signal });
  return { user, hash, revocation, acceptedDigest: randomBytes(digestBytes) };
}

const isUnchanged = ({ hash, user }: Entry, record: UserRecord): boolean =>
  user.role === record.role &&
  hash.cost === record.hash.cost &&
  Buffer.compare(hash.salt, record.hash.salt) === 0 &&
  Buffer.compare(hash.key, record.hash.key) === 0;

const wrongPasswordError = (): RslError =>
  new RslError('RSL_AUTH_FAILED', 'wrong user name or password');
