/**
 * Stores a node's new address in the group's configuration after the operator has corrected the
 * `members` option. A list that is merely outdated must not undo a deliberate `members.move`, so
 * the node remembers its earlier starts in `dataDir`, and acts only on an entry that has changed.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Addresses, type Logger, type PeerAddress, type Replica, RslError } from '@rsl/core';
import { isLoopback, parseAddress } from '@rsl/transport-tcp';
import { haveSameAddresses, isRecord, peerAddressOf } from './addresses.ts';
import type { Members } from './members.ts';

const retryDelayMs = 200;
const formerAddressesMax = 16;

/** What the operator has told one start of a node about its own address. */
export interface OwnAddress {
  /** The node's entry in `members`. Empty if it has none. */
  readonly listed: Addresses;
  /** The address at which it accepts peers. */
  readonly listen: string;
}

/** The content of the file `address.json`. */
export interface AddressHistory extends OwnAddress {
  /** The peer addresses that earlier starts have listed. */
  readonly former: readonly string[];
}

/** Whether the node's entry is a correction of `stored`, as opposed to an outdated address. */
export function isCorrection(
  { listed, listen }: OwnAddress,
  stored: Addresses,
  history: AddressHistory | undefined,
): boolean {
  const address = peerAddressOf(listed);
  const wasListed = history !== undefined && Object.keys(history.listed).length > 0;
  const isSameEntry = !wasListed || haveSameAddresses(history.listed, listed);
  if (history !== undefined && isSameEntry && history.listen === listen) return false;
  if (listen === address || address === peerAddressOf(stored)) return true;
  // The node binds another address, so nothing shows that it can be reached at the listed one.
  return listen !== peerAddressOf(stored) && history?.former.includes(address) !== true;
}

export interface OwnAddressOptions {
  readonly members: readonly PeerAddress[];
  readonly listen: string | undefined;
  readonly dataDir: string | undefined;
  readonly logger: Logger;
}

type OwnReplica = Pick<Replica, 'barrier' | 'ended' | 'id' | 'status'>;

export class OwnAddressUpdater {
  readonly #replica: OwnReplica;
  readonly #members: Pick<Members, 'move'>;
  readonly #options: OwnAddressOptions;
  readonly #own: OwnAddress;
  readonly #file: string | undefined;
  #history: AddressHistory | undefined;
  /** The content of the file, once `#record` has run. */
  #recorded: string | undefined;

  constructor(replica: OwnReplica, members: Pick<Members, 'move'>, options: OwnAddressOptions) {
    this.#replica = replica;
    this.#members = members;
    this.#options = options;
    const listed = options.members.find(({ id }) => id === replica.id)?.addresses ?? {};
    this.#own = { listed, listen: options.listen ?? peerAddressOf(listed) };
    this.#file = options.dataDir && resolve(options.dataDir, 'address.json');
  }

  /** Any change is made in the background. */
  start(): void {
    this.#history = readHistory(this.#file);
    const isFirstStart = this.#history === undefined;
    if (isFirstStart) this.#record();
    this.#run(isFirstStart).catch((err: unknown) => {
      if (this.#replica.ended.aborted) return;
      this.#options.logger.warn({ event: 'address', err }, 'failed to store the new address');
    });
  }

  async #run(isFirstStart: boolean): Promise<void> {
    const { logger } = this.#options;
    while (this.#member === undefined) await this.#sleep();
    const { addresses: stored, store } = this.#member;
    // A new member gets its address from `add`. One that has lost its data may be a new machine.
    const isCandidate = !isFirstStart || store !== this.#replica.status().store;
    if (this.#differsFrom(stored) && isCandidate && this.#isPlausible(stored)) {
      await this.#move(stored);
    }
    this.#record();
    const current = this.#member?.addresses;
    if (current === undefined || !this.#differsFrom(current)) return;
    const given = this.#own.listed;
    logger.warn(
      { event: 'address', given, stored: current },
      `the group knows this node as ${peerAddressOf(current)}, so its entry in the list of ` +
        `members (${peerAddressOf(given)}) is not stored; correct the list, or use ` +
        'node.members.move() or `rsl-server members address`',
    );
  }

  get #member() {
    return this.#replica.status().members.find(({ id }) => id === this.#replica.id);
  }

  #differsFrom(stored: Addresses): boolean {
    return !haveSameAddresses(stored, { ...stored, ...this.#own.listed });
  }

  #isPlausible(stored: Addresses): boolean {
    const hostOf = (addresses: Addresses): string =>
      parseAddress(peerAddressOf(addresses))?.host ?? '';
    const host = hostOf(this.#own.listed);
    if (this.#file === undefined || host === '0.0.0.0' || host === '::') return false;
    const others = this.#options.members.filter(({ id }) => id !== this.#replica.id);
    if (isLoopback(host) && others.some(({ addresses }) => !isLoopback(hostOf(addresses))))
      return false;
    return isCorrection(this.#own, stored, this.#history);
  }

  /** Retries until there is a quorum. Gives way if someone else changes the address meanwhile. */
  async #move(stored: Addresses): Promise<void> {
    const { id } = this.#replica;
    const addresses = { ...stored, ...this.#own.listed };
    for (; ; await this.#sleep()) {
      try {
        await this.#replica.barrier('linearizable');
        const member = this.#member;
        if (member === undefined || !haveSameAddresses(member.addresses, stored)) return;
        // A member that has lost its data may request no change until it has been renewed.
        if (member.store !== this.#replica.status().store) continue;
        await this.#members.move({ [id]: addresses });
        const fields = { event: 'address', from: stored, to: addresses };
        return this.#options.logger.info(fields, 'stored the new address of this member');
      } catch (error) {
        if (!(error instanceof RslError) || error.code === 'RSL_INVALID_OPTION') throw error;
      }
    }
  }

  /** Rejects if the replica stops. */
  #sleep(): Promise<void> {
    return sleep(retryDelayMs, undefined, { signal: this.#replica.ended });
  }

  /** Synchronous, so that it cannot outlast `close`. It writes only after a change. */
  #record(): void {
    const addresses = new Set(this.#history?.former).add(peerAddressOf(this.#own.listed));
    const text = JSON.stringify({
      ...this.#own,
      former: [...addresses].slice(-formerAddressesMax),
    });
    this.#recorded ??= JSON.stringify(this.#history);
    if (this.#file === undefined || text === this.#recorded || this.#replica.ended.aborted) return;
    this.#recorded = text;
    try {
      writeFileSync(`${this.#file}.new`, `${text}\n`, { flush: true, mode: 0o600 });
      renameSync(`${this.#file}.new`, this.#file);
    } catch (err) {
      // If the node keeps its log and snapshots elsewhere, `dataDir` may not exist.
      if ((err as NodeJS.ErrnoException).code === 'ENOENT') return;
      const message = 'failed to record the address, so a later change of it may not be stored';
      this.#options.logger.warn({ event: 'address', err }, message);
    }
  }
}

/** A missing or damaged file counts as a first start, which changes no address of a member. */
function readHistory(file: string | undefined): AddressHistory | undefined {
  if (file === undefined) return undefined;
  try {
    const { former, listed, listen } = JSON.parse(readFileSync(file, 'utf8')) as AddressHistory;
    const isValid = isRecord(listed) && typeof listen === 'string' && Array.isArray(former);
    return isValid ? { listed, listen, former } : undefined;
  } catch {
    return undefined;
  }
}
