/**
 * Remembers what replicas have told a client about the members of its group. The certificate of a
 * removed member stays valid, so only this knowledge keeps a client from sending it a password.
 */
import type { MemberList } from '../../protocol/client-messages.ts';

export class KnownMembers {
  readonly #addressCount: number;
  #latest: MemberList | undefined;
  /** The IDs that an earlier list had, and the latest one lacks. There are at most 65,535 IDs. */
  readonly #removedIds = new Set<number>();
  /** How many configured addresses the client has dialed since it last received a current list. */
  #dialCount = 0;

  constructor(addressCount: number) {
    this.#addressCount = addressCount;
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
    if (!isFinal && this.#dialCount > this.#addressCount) return undefined;
    const text =
      `has the certificate of member ${ids.join(' and ')}, but configuration ` +
      `${latest.configuration} has only the members ${latest.ids.join(', ')}`;
    const advice = '. If it was added again or restored from a backup, create a new client';
    return { text: isFinal ? text + advice : text, isFinal };
  }
}
