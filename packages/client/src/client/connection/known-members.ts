/**
 * Remembers what replicas have told a client about the members of its group. Their addresses let
 * the client outlive the members that it was configured with. Their IDs keep it from sending a
 * password to a removed member, whose certificate stays valid.
 */
import type { ReplicaStatus } from '@rsl/core';
import { highestLimits } from '@rsl/core/internal';
import type { MemberList } from '../../protocol/client-messages.ts';

export class KnownMembers {
  readonly #configuredAddresses: readonly string[];
  /** The members' addresses that are not among the configured ones, as of `#learnedFrom`. */
  #learnedAddresses: readonly string[] = [];
  /** The sequence number of a configuration. */
  #learnedFrom = -1;
  #latest: MemberList | undefined;
  /** The IDs that an earlier list had, and the latest one lacks. There are at most 65,535 IDs. */
  readonly #removedIds = new Set<number>();
  /** How many configured addresses the client has dialed since it last received a current list. */
  #dialCount = 0;

  constructor(configuredAddresses: readonly string[]) {
    this.#configuredAddresses = configuredAddresses;
  }

  /** The latest configuration's number, if the addresses of its members are not known yet. */
  get unlearnedConfiguration(): number | undefined {
    const latest = this.#latest?.configuration;
    return latest !== undefined && latest > this.#learnedFrom ? latest : undefined;
  }

  /**
   * The learned addresses to dial besides the configured ones. There are none until two configured
   * addresses, or the only one, have failed, because a learned address may be unreachable from the
   * client's network, or bypass its load balancer.
   */
  get fallbackAddresses(): readonly string[] {
    const hasFailed = this.#dialCount > Math.min(2, this.#configuredAddresses.length);
    return hasFailed ? this.#learnedAddresses : [];
  }

  /** Learns the addresses from the status of a replica of the client's group. */
  onStatus({ configuration, members }: ReplicaStatus): void {
    if (configuration <= this.#learnedFrom) return;
    this.#learnedAddresses = members
      .slice(0, highestLimits.membersMax)
      .flatMap(({ addresses }) => addresses.client || [])
      .filter((address) => !this.#configuredAddresses.includes(address));
    this.#learnedFrom = configuration;
  }

  wasRemoved(id: number): boolean {
    return this.#removedIds.has(id);
  }

  onReported(list: MemberList): void {
    if (list.configuration < (this.#latest?.configuration ?? 0)) return;
    for (const id of this.#latest?.ids ?? []) this.#removedIds.add(id);
    for (const id of list.ids) this.#removedIds.delete(id);
    this.#latest = list;
    this.#dialCount = 0;
  }

  /** Called when the client dials the next of its configured addresses. */
  onDial(): void {
    this.#dialCount += 1;
  }

  /**
   * Returns why the client must not use a server whose certificate has these IDs, if anything
   * speaks against it. An ID that the client has never seen may have been added while the client
   * was disconnected. It is accepted, but only after every address has failed to lead to the group.
   */
  findObjection(ids: readonly number[]): { text: string; isFinal: boolean } | undefined {
    const latest = this.#latest;
    if (latest === undefined || ids.length === 0) return undefined;
    if (ids.some((id) => latest.ids.includes(id))) return undefined;
    const isFinal = ids.every((id) => this.#removedIds.has(id));
    if (!isFinal && this.#dialCount > this.#configuredAddresses.length) return undefined;
    const text =
      `has the certificate of member ${ids.join(' and ')}, but configuration ` +
      `${latest.configuration} has only the members ${latest.ids.join(', ')}`;
    const advice = '. If it was added again or restored from a backup, create a new client';
    return { text: isFinal ? text + advice : text, isFinal };
  }
}
