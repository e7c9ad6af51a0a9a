/**
 * Updates a node's address in the group's configuration (the *stored* address) after the operator
 * has changed it in the `members` option (the *listed* address).
 *
 * An outdated `members` option must not undo a call to `node.members.move()`. The node therefore
 * records its address options in `dataDir`, and acts only if they have changed since the previous
 * start.
 */
import type { EventEmitter } from 'node:events';
import fs from 'node:fs';
import { resolve } from 'node:path';
import type { ConfigChange } from '@rsl/config-change';
import {
  type Addresses,
  type Logger,
  type MemberStatus,
  type PeerAddress,
  type Replica,
  RslError,
} from '@rsl/core';
import { encodeCheckedJson, parseCheckedJson, realTimers } from '@rsl/core/protocol';
import { isLoopback, parseAddress } from '@rsl/transport-tcp';
import { replaceFile } from '@rsl/platform';
import { withStorageErrors } from '@rsl/storage/data-files';
import { haveSameAddresses, peerAddressOf } from '../addresses.ts';
import { waitForLatestConfiguration } from './membership-warnings.ts';

const retryDelayMsMin = 200;
const retryDelayMsMax = 2_000;
/** Only one membership change runs at a time, so some failures are normal if several nodes move. */
const attemptsBeforeWarning = 30;
const formerAddressesMax = 16;
/** The version of `address.json`, which its key `format` holds. */
const formatVersion = 1;

const addressFileOf = (dataDir: string): string => resolve(dataDir, 'address.json');

/** The address options with which a node was started. */
export interface AddressSettings {
  /** The node's entry in `members`. Empty if it has none. */
  readonly listed: Addresses;
  /** The address on which the node listens for peers. */
  readonly listen: string;
}

/** The content of the file `address.json`. */
export interface AddressHistory extends AddressSettings {
  /** The peer addresses that `members` listed for this node at earlier starts. */
  readonly former: readonly string[];
  /**
   * True if the node stopped before it knew the stored address to be right. The settings then do
   * not count as unchanged at the next start.
   */
  readonly isPending?: boolean;
  /** The `listen` options of the interrupted starts. The group may have stored any of them. */
  readonly attempted?: readonly string[];
}

/** True if the listed address is a deliberate change that should replace the stored address. */
function isDeliberateChange(
  { listed, listen }: AddressSettings,
  stored: Addresses,
  history: AddressHistory | undefined,
): boolean {
  const address = peerAddressOf(listed);
  const wasListed = history !== undefined && Object.keys(history.listed).length > 0;
  const isSameEntry = !wasListed || haveSameAddresses(history.listed, listed);
  if (isSameEntry && history?.listen === listen && history.isPending !== true) return false;
  // Accept a listed address that the node listens on, or that the group already uses.
  if (listen === address || address === peerAddressOf(stored)) return true;
  // The node does not listen on the listed address, so it may be unreachable there. Treat that
  // address as outdated if it was already listed at an earlier start, or if the node listens on the
  // stored address.
  return listen !== peerAddressOf(stored) && history?.former.includes(address) !== true;
}

/**
 * Returns the addresses for a node that has no entry in `members`. Each stored address that equals
 * the previous `listen` option, or an attempted one, is replaced with the current one. Any other
 * stored address, such as a host name or a proxy, was chosen deliberately and is kept.
 */
function replaceListenAddress(
  stored: Addresses,
  listen: string,
  history: AddressHistory | undefined,
): Addresses {
  const previous = [history?.listen, ...(history?.attempted ?? [])];
  const entries = Object.entries(stored).filter(([, address]) => previous.includes(address));
  return { ...stored, ...Object.fromEntries(entries.map(([name]) => [name, listen])) };
}

/**
 * Returns the addresses that should replace `stored`, or undefined for no change. `others` holds
 * the other members' addresses, taken from the `members` option where available.
 */
export function chooseOwnAddresses(
  own: AddressSettings,
  stored: Addresses,
  history: AddressHistory | undefined,
  others: readonly Addresses[],
): Addresses | undefined {
  const isListed = Object.keys(own.listed).length > 0;
  if (isListed && !isDeliberateChange(own, stored, history)) return undefined;
  const chosen = isListed
    ? { ...stored, ...own.listed }
    : replaceListenAddress(stored, own.listen, history);
  if (haveSameAddresses(chosen, stored)) return undefined;
  // Do not store an address that the other members could not connect to.
  const { host = '', port } = parseAddress(peerAddressOf(chosen)) ?? {};
  if (port === 0 || host === '0.0.0.0' || host === '::') return undefined;
  const isRemote = (addresses: Addresses): boolean =>
    !isLoopback(parseAddress(peerAddressOf(addresses))?.host ?? '');
  return isLoopback(host) && others.some(isRemote) ? undefined : chosen;
}

export interface OwnAddressOptions {
  readonly members: readonly PeerAddress[];
  readonly listen: string | undefined;
  readonly dataDir: string | undefined;
  readonly logger: Logger;
}

type OwnReplica = EventEmitter & Pick<Replica, 'barrier' | 'ended' | 'id' | 'status'>;

export class OwnAddressUpdater {
  readonly #replica: OwnReplica;
  readonly #configChange: Pick<ConfigChange, 'change'>;
  readonly #options: OwnAddressOptions;
  readonly #own: AddressSettings;
  /** Undefined if there is no `dataDir`. The node then never changes its stored address. */
  #file: string | undefined;
  #history: AddressHistory | undefined;
  #fileContent: string | undefined;

  constructor(
    replica: OwnReplica,
    configChange: Pick<ConfigChange, 'change'>,
    options: OwnAddressOptions,
  ) {
    this.#replica = replica;
    this.#configChange = configChange;
    this.#options = options;
    const listed = options.members.find(({ id }) => id === replica.id)?.addresses ?? {};
    this.#own = { listed, listen: options.listen ?? peerAddressOf(listed) };
    this.#file = options.dataDir && addressFileOf(options.dataDir);
  }

  /** Checks this node's stored address in the background, and updates it if needed. */
  start(): void {
    this.#run().catch((err: unknown) => {
      if (this.#replica.ended.aborted) return;
      this.#options.logger.warn({ event: 'address', err }, 'failed to store the new address');
    });
  }

  async #run(): Promise<void> {
    const [isNewMember] = await Promise.all([this.#waitForMembership(), this.#loadHistory()]);
    await this.#waitForAvoidedMembers();
    const history = isNewMember
      ? { ...(this.#history ?? { ...this.#own, former: [] }), isPending: false }
      : this.#history;
    // A change that this node requested before its restart may have taken effect since.
    if (history?.isPending === true) await this.#catchUp();
    const stored = this.#member?.addresses;
    if (stored !== undefined && this.#file !== undefined) {
      const chosen = chooseOwnAddresses(this.#own, stored, history, this.#otherAddresses);
      if (chosen !== undefined) await this.#move(stored, chosen);
    }
    const former = new Set(this.#history?.former).add(peerAddressOf(this.#own.listed));
    await this.#writeHistory({ ...this.#own, former: [...former].slice(-formerAddressesMax) });
    // Before warning of a mismatch, catch up on changes that were made while this node was down.
    if (this.#listedDiffersFromStored) await waitForLatestConfiguration(this.#replica);
    const current = this.#member?.addresses;
    if (current === undefined || !this.#listedDiffersFromStored || this.#replica.ended.aborted)
      return;
    const given = this.#own.listed;
    this.#options.logger.warn(
      { event: 'address', given, stored: current },
      `the group knows this node as ${peerAddressOf(current)}, but its entry in the list of ` +
        `members (${peerAddressOf(given)}) differs; correct the list, or use ` +
        'node.members.move() or `rsl members address`',
    );
  }

  /** Waits until this node is a member. Returns true if it has just joined for the first time. */
  async #waitForMembership(): Promise<boolean> {
    const replica = this.#replica;
    let member = this.#member;
    if (member !== undefined) return false;
    // Avoid `once` from node:events. It also listens for `error`, so a failure of the replica would
    // count as handled, and would not end the process.
    for (; member === undefined; member = this.#member)
      await new Promise((wake) => replica.once('configuration', wake));
    // A new member keeps the address that `members.add` gave it. However, if the configuration has
    // a different `store` ID, this is an existing member that has lost its data, and it may now be
    // on another host.
    return member.store === replica.status().store;
  }

  /**
   * Waits for all members whose stored addresses are avoided. This may be a clone, which must find
   * at its next start too that its list shares no address with the group.
   */
  async #waitForAvoidedMembers(): Promise<void> {
    const isAbsent = ({ avoidedAddresses, connected, needsRenewal }: MemberStatus): boolean =>
      avoidedAddresses !== undefined && !connected && !needsRenewal;
    while (this.#replica.status().members.some(isAbsent)) await this.#sleep(retryDelayMsMin);
  }

  /** Waits until this node knows the latest configuration. Rejects if the replica stops. */
  async #catchUp(): Promise<void> {
    for (;;) {
      try {
        await this.#replica.barrier('linearizable');
        return;
      } catch {
        await this.#sleep(retryDelayMsMin);
      }
    }
  }

  get #member() {
    const member = this.#replica.status().members.find(({ id }) => id === this.#replica.id);
    return member && { ...member, addresses: member.avoidedAddresses ?? member.addresses };
  }

  get #otherAddresses(): readonly Addresses[] {
    const all = [...this.#replica.status().members, ...this.#options.members];
    const addressesById = new Map(all.map(({ addresses, id }) => [id, addresses]));
    addressesById.delete(this.#replica.id);
    return [...addressesById.values()];
  }

  get #listedDiffersFromStored(): boolean {
    const stored = this.#member?.addresses;
    return stored !== undefined && !haveSameAddresses(stored, { ...stored, ...this.#own.listed });
  }

  /**
   * Stores `addresses`, retrying until there is a quorum. Gives up if someone else changes this
   * node's address in the meantime. `members.move` is not used, because it would wait for that
   * other change and then overwrite it.
   */
  async #move(stored: Addresses, addresses: Addresses): Promise<void> {
    const { id } = this.#replica;
    const { logger } = this.#options;
    const fields = { event: 'address', from: stored, to: addresses };
    await this.#writePendingHistory();
    for (let attempt = 1; ; attempt += 1) {
      try {
        await this.#replica.barrier('linearizable');
        const member = this.#member;
        if (member === undefined || !haveSameAddresses(member.addresses, stored)) return;
        // A member that has lost its data cannot request a change until the configuration has its
        // new `store` ID.
        if (member.store === this.#replica.status().store) {
          await this.#configChange.change({ move: [{ id, addresses }] });
          return logger.info(fields, 'stored the new address of this member');
        }
      } catch (err) {
        if (!(err instanceof RslError) || err.code === 'RSL_INVALID_OPTION') throw err;
        if (attempt === attemptsBeforeWarning && !this.#replica.ended.aborted)
          logger.warn({ ...fields, err }, 'could not store the new address yet; still trying');
      }
      await this.#sleep(Math.min(attempt * retryDelayMsMin, retryDelayMsMax));
    }
  }

  /** Rejects if the replica stops. */
  #sleep(delayMs: number): Promise<void> {
    return realTimers.sleep(delayMs, this.#replica.ended);
  }

  async #loadHistory(): Promise<void> {
    await this.#accessFile((file) => {
      this.#fileContent = readIfExists(file);
      if (this.#fileContent === undefined) return;
      this.#history = parseHistory(this.#fileContent, file);
      if (this.#history !== undefined) return;
      // Assume that the options are unchanged. The opposite guess could undo a move.
      this.#history = { ...this.#own, former: [] };
      const message = `${file} is corrupt; rewriting it, and keeping this node's stored address`;
      this.#options.logger.warn({ event: 'address' }, message);
    });
    if (this.#history === undefined) await this.#writePendingHistory();
  }

  #writePendingHistory(): Promise<void> {
    const history = this.#history ?? { ...this.#own, former: [] };
    const others = this.#history?.attempted?.filter((listen) => listen !== this.#own.listen) ?? [];
    const attempted = [...others, this.#own.listen].slice(-formerAddressesMax);
    return this.#writeHistory({ ...history, isPending: true, attempted });
  }

  /** Writes `address.json` if its content has changed. */
  async #writeHistory(history: AddressHistory): Promise<void> {
    const text = encodeCheckedJson({ format: formatVersion, ...history });
    if (text === this.#fileContent) return;
    await this.#accessFile((file) => {
      try {
        replaceFile(file, text);
        this.#fileContent = text;
      } catch (err) {
        if (!isMissing(err)) throw err;
        // If the node keeps its log and snapshots elsewhere, `dataDir` may not exist.
        this.#file = undefined;
      }
    });
  }

  /**
   * Repeats `access` until it succeeds, because a guess at the history could undo a move or miss
   * one. The access is synchronous, so that it cannot continue after the node has closed. Rejects
   * if the replica stops.
   */
  async #accessFile(access: (file: string) => void): Promise<void> {
    for (let attempt = 1; this.#file !== undefined; attempt += 1) {
      this.#replica.ended.throwIfAborted();
      try {
        return access(this.#file);
      } catch (err) {
        const message = `cannot access ${this.#file}; address changes wait while it is retried`;
        if (attempt === 1) this.#options.logger.warn({ event: 'address', err }, message);
      }
      await this.#sleep(Math.min(attempt * retryDelayMsMin, retryDelayMsMax));
    }
  }
}

/**
 * Returns the replica option `expectedAddresses`. It is empty if the node has run in its group with
 * the same address before, because the list may then be outdated by calls of `members.move`.
 */
export function readExpectedAddresses(
  { dataDir, listen, members }: Omit<OwnAddressOptions, 'logger'>,
  id: number,
): readonly string[] {
  const file = dataDir && addressFileOf(dataDir);
  const text = file && withStorageErrors(`read ${file}`, () => readIfExists(file));
  const history = file && text ? parseHistory(text, file) : undefined;
  const listed = members.find((member) => member.id === id)?.addresses;
  const hasRunThere =
    history?.former.includes(peerAddressOf(listed ?? {})) === true &&
    (listed !== undefined || history.listen === (listen ?? ''));
  if (hasRunThere || members.length === 0) return [];
  const addresses = members.flatMap((member) => Object.values(member.addresses));
  return [...new Set([...addresses, listen])].filter((address) => address !== undefined);
}

/** Throws RSL_INCOMPATIBLE if `address.json` has a newer format. Ignores all other problems. */
export function checkAddressFormat(dataDir: string): void {
  const file = addressFileOf(dataDir);
  try {
    parseHistory(fs.readFileSync(file, 'utf8'), file);
  } catch (err) {
    if (err instanceof RslError) throw err;
  }
}

const isMissing = (err: unknown): boolean => (err as NodeJS.ErrnoException).code === 'ENOENT';

function readIfExists(file: string): string | undefined {
  try {
    return fs.readFileSync(file, 'utf8');
  } catch (err) {
    if (isMissing(err)) return undefined;
    throw err;
  }
}

/** Returns undefined if `text` is damaged. */
const parseHistory = (text: string, file: string): AddressHistory | undefined =>
  parseCheckedJson(text, { file, version: formatVersion }) as AddressHistory | undefined;
