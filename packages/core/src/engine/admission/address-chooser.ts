/**
 * Chooses where to dial a member whose address in the `peers` option differs from the one in the
 * stored configuration. Either may be outdated, and the stored one cannot be corrected without a
 * quorum, so both are tried in turn. An address grants nothing: a process that answers still needs
 * the member's ID and store ID (the random ID of its log) to count as that member.
 */
import type { Addresses, Member, ReplicaId } from '../../paxos/membership.ts';
import type { Logger } from '../../ports/logger.ts';
import type { PeerAddress } from '../../ports/transport.ts';

/** The time per address doubles, so that even a slow handshake gets to finish. */
const turnMsMin = 1_000;
const turnMsMax = 8_000;

interface Choice {
  /** The stored addresses, as text. A change starts a new choice. */
  readonly storedKey: string;
  readonly listed: Addresses;
  usesListed: boolean;
  turnMs: number;
  /** When to try the other address. Undefined while the member is connected. */
  switchAtMs: number | undefined;
  hasWarned: boolean;
}

export class AddressChooser {
  readonly #listed: ReadonlyMap<ReplicaId, Addresses>;
  readonly #logger: Logger;
  #choices = new Map<ReplicaId, Choice>();

  constructor(listed: readonly PeerAddress[], logger: Logger) {
    this.#listed = new Map(listed.map(({ addresses, id }) => [id, addresses]));
    this.#logger = logger;
  }

  /** Returns `peer` with the addresses to dial now. */
  choose(peer: PeerAddress): PeerAddress {
    const choice = this.#choices.get(peer.id);
    if (choice?.usesListed !== true || choice.storedKey !== JSON.stringify(peer.addresses))
      return peer;
    return { id: peer.id, addresses: choice.listed };
  }

  /** Call periodically with the other members. Returns true if `choose` has a new result. */
  update(
    members: readonly Member[],
    isConnected: (member: Member) => boolean,
    nowMs: number,
  ): boolean {
    if (this.#listed.size === 0) return false;
    const choices = new Map<ReplicaId, Choice>();
    let hasSwitched = false;
    for (const member of members) {
      const choice = this.#choiceFor(member);
      if (choice === undefined) continue;
      choices.set(member.id, choice);
      if (isConnected(member)) {
        choice.switchAtMs = undefined;
        choice.turnMs = turnMsMin;
        continue;
      }
      choice.switchAtMs ??= nowMs + choice.turnMs;
      if (nowMs < choice.switchAtMs) continue;
      this.#switch(member, choice, nowMs);
      hasSwitched = true;
    }
    this.#choices = choices;
    return hasSwitched;
  }

  /** Returns undefined if the list names no other address. Replicas never dial `client`. */
  #choiceFor({ addresses: stored, id }: Member): Choice | undefined {
    const given = this.#listed.get(id) ?? {};
    if (Object.keys(given).every((name) => name === 'client' || given[name] === stored[name]))
      return undefined;
    const storedKey = JSON.stringify(stored);
    const existing = this.#choices.get(id);
    if (existing?.storedKey === storedKey) return existing;
    const state = { usesListed: false, turnMs: turnMsMin, switchAtMs: undefined, hasWarned: false };
    return { storedKey, listed: { ...stored, ...given }, ...state };
  }

  #switch({ addresses: stored, id }: Member, choice: Choice, nowMs: number): void {
    choice.usesListed = !choice.usesListed;
    if (!choice.usesListed) choice.turnMs = Math.min(2 * choice.turnMs, turnMsMax);
    choice.switchAtMs = nowMs + choice.turnMs;
    if (choice.hasWarned) return;
    choice.hasWarned = true;
    this.#logger.warn(
      { event: 'address', peer: id, stored, listed: choice.listed },
      `member ${id} is not at its stored address; also trying the one in \`peers\` or \`members\``,
    );
  }
}
