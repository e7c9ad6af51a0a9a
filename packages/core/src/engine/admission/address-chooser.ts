/**
 * Chooses where to dial a member that has two different addresses: one *listed* in the `peers`
 * option, and one *stored* in the configuration. Either may be outdated, and the stored address
 * cannot be corrected without a quorum, so they are tried alternately. Dialing a wrong address is
 * safe: a peer is treated as the member only if it has the member's ID and store ID (the random ID
 * of its log). The exception is a cloned disk, which has the store ID of its original. A replica
 * therefore never dials its stored group if the operator expects all members elsewhere.
 */
import type { Addresses, Member, Membership, ReplicaId } from '../../paxos/membership.ts';
import type { Logger } from '../../ports/logger.ts';
import type { PeerAddress } from '../../ports/transport.ts';

/** How long to try each address. After both fail, the time doubles to allow a slow handshake. */
const attemptMsMin = 1_000;
const attemptMsMax = 8_000;

interface Choice {
  /** The stored addresses, as JSON. If they change, this `Choice` is replaced. */
  readonly storedKey: string;
  readonly listed: Addresses;
  usesListed: boolean;
  attemptMs: number;
  /** When to try the other address. Undefined while the member is connected. */
  switchAtMs: number | undefined;
  hasWarned: boolean;
}

export class AddressChooser {
  readonly #listed: ReadonlyMap<ReplicaId, Addresses>;
  readonly #logger: Logger;
  readonly #expected: readonly string[];
  #choices = new Map<ReplicaId, Choice>();
  /** The members whose stored addresses must not be dialed. */
  #avoided: readonly Member[] = [];

  constructor(listed: readonly PeerAddress[], logger: Logger, expected: readonly string[] = []) {
    this.#listed = new Map(listed.map(({ addresses, id }) => [id, addresses]));
    this.#logger = logger;
    this.#expected = expected;
  }

  /** Avoids the addresses of `stored` for the rest of this run, unless one of them is expected. */
  avoidUnlessExpected(stored: Membership | undefined): void {
    const expected = this.#expected;
    if (stored === undefined || expected.length === 0) return;
    const addresses = [...new Set(stored.members.flatMap((one) => Object.values(one.addresses)))];
    if (addresses.some((address) => address !== undefined && expected.includes(address))) return;
    this.#avoided = [...stored.members, ...stored.previous];
    this.#logger.warn(
      { event: 'address', stored: addresses, listed: expected },
      'the list of members shares no address with the group in the log, so only the listed ' +
        'addresses are dialed. If the whole group has moved, start its other members there. ' +
        'Otherwise list the current members, or check that this is the right data directory',
    );
  }

  /** True if `addresses` are stored ones that this replica must neither dial nor hand out. */
  isAvoided({ addresses, id }: PeerAddress): boolean {
    if (this.#avoided.length === 0) return false;
    const isSame = (other: Addresses): boolean =>
      Object.keys(addresses).some((name) => name !== 'client' && addresses[name] === other[name]);
    return this.#avoided.some((member) => member.id === id && isSame(member.addresses));
  }

  /** Returns `peer` with the addresses to dial now. */
  choose(peer: PeerAddress): PeerAddress {
    if (this.isAvoided(peer)) return { id: peer.id, addresses: this.#listed.get(peer.id) ?? {} };
    const choice = this.#choices.get(peer.id);
    if (choice?.usesListed !== true || choice.storedKey !== JSON.stringify(peer.addresses))
      return peer;
    return { id: peer.id, addresses: choice.listed };
  }

  /**
   * Switches the address of each member whose connection attempt has timed out. Returns true if any
   * address was switched. Call periodically with all members except this replica.
   */
  update(
    members: readonly Member[],
    isConnected: (member: Member) => boolean,
    nowMs: number,
  ): boolean {
    if (this.#listed.size === 0) return false;
    const choices = new Map<ReplicaId, Choice>();
    let hasSwitched = false;
    for (const member of members) {
      const choice = this.isAvoided(member) ? undefined : this.#choiceFor(member);
      if (choice === undefined) continue;
      choices.set(member.id, choice);
      if (isConnected(member)) {
        choice.switchAtMs = undefined;
        choice.attemptMs = attemptMsMin;
        continue;
      }
      choice.switchAtMs ??= nowMs + choice.attemptMs;
      if (nowMs < choice.switchAtMs) continue;
      this.#switch(member, choice, nowMs);
      hasSwitched = true;
    }
    this.#choices = choices;
    return hasSwitched;
  }

  /**
   * Returns the member's `Choice`, or undefined if its listed and stored addresses do not differ.
   * Ignores the `client` address, which replicas never dial.
   */
  #choiceFor({ addresses: stored, id }: Member): Choice | undefined {
    const listed = this.#listed.get(id) ?? {};
    if (Object.keys(listed).every((name) => name === 'client' || listed[name] === stored[name]))
      return undefined;
    const storedKey = JSON.stringify(stored);
    const existing = this.#choices.get(id);
    if (existing?.storedKey === storedKey) return existing;
    const state = {
      usesListed: false,
      attemptMs: attemptMsMin,
      switchAtMs: undefined,
      hasWarned: false,
    };
    return { storedKey, listed: { ...stored, ...listed }, ...state };
  }

  #switch({ addresses: stored, id }: Member, choice: Choice, nowMs: number): void {
    choice.usesListed = !choice.usesListed;
    if (!choice.usesListed) choice.attemptMs = Math.min(2 * choice.attemptMs, attemptMsMax);
    choice.switchAtMs = nowMs + choice.attemptMs;
    if (choice.hasWarned) return;
    choice.hasWarned = true;
    // The message also mentions `members`, the option of @rsl/node that sets `peers`.
    this.#logger.warn(
      { event: 'address', peer: id, stored, listed: choice.listed },
      `member ${id} is not at its stored address; also trying the one in \`peers\` or \`members\``,
    );
  }
}
