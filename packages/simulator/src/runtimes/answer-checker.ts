/** Checks that whatever has left a member is part of the history that the group ends up with. */
import { check } from '../checkers/check.ts';
import { emptyHead, type Entry, type Head } from './ledger-machine.ts';

export type AnswerKind = 'result' | 'error' | 'linearizable' | 'atLeast' | 'watch' | 'effect';

export interface Answer {
  readonly kind: AnswerKind;
  readonly head: Head;
  /** The ID of the command, for a result or an error. */
  readonly id?: number;
  /** Names who got the answer, and when. */
  readonly origin: string;
}

const describe = ({ head, kind, origin }: Answer): string =>
  `${kind} (${origin}) with digest ${head.digest} after ${head.length} entries, slot ${head.slot}`;

export class AnswerChecker {
  readonly #answers: Answer[] = [];
  readonly #firstByLength = new Map<number, Answer>();
  readonly #notExecutedIds = new Set<number>();
  readonly #announcedLengths = new Set<number>();
  /** The longest ledger that any answer has shown. */
  newest: Head = emptyHead;

  /** Fails at once if the answer contradicts an earlier one. */
  onAnswer(answer: Answer): void {
    const { head, kind } = answer;
    const first = this.#firstByLength.get(head.length) ?? answer;
    check(first.head.digest === head.digest, () => {
      return `an answer changed: the ${describe(first)} contradicts the ${describe(answer)}`;
    });
    this.#firstByLength.set(head.length, first);
    this.#answers.push(answer);
    if (kind === 'effect') this.#announcedLengths.add(head.length);
    if (head.length > this.newest.length) this.newest = head;
  }

  onNotExecuted(id: number): void {
    this.#notExecutedIds.add(id);
  }

  hasAllEffectsOf(entries: readonly Entry[]): boolean {
    return entries.every(
      ({ hasEffect, length }) => !hasEffect || this.#announcedLengths.has(length),
    );
  }

  checkAgainst(entries: readonly Entry[]): void {
    const ids = new Set<number>();
    for (const { id } of entries) {
      check(!ids.has(id), () => `command ${id} executed twice`);
      check(!this.#notExecutedIds.has(id), () => `command ${id} executed, despite its error`);
      ids.add(id);
    }
    const lost = this.findMissingFrom(entries);
    check(lost === undefined, () => `an answer changed: the final history lacks the ${lost}`);
  }

  /** Describes the first answer that does not fit `entries`, if there is one. */
  findMissingFrom(entries: readonly Entry[]): string | undefined {
    const ids = new Set(entries.map(({ id }) => id));
    const missing = this.#answers.find(({ head, id = 0, kind }) => {
      const entry = head.length === 0 ? emptyHead : entries[head.length - 1];
      return entry?.digest !== head.digest || (kind === 'error' && ids.has(id));
    });
    return missing && describe(missing);
  }
}
