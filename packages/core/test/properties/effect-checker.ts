/** Checks every effect of a replica against the durable state that the oracle has recorded. */
import { type Ballot, compareBallots, formatBallot, sameBallot } from '../../src/paxos/ballot.ts';
import type { Effect } from '../../src/paxos/effect.ts';
import type { ReplicaId } from '../../src/paxos/membership.ts';
import type { Message, Phase1b, Phase2b } from '../../src/paxos/messages.ts';
import { lastSlotOf } from '../../src/paxos/messages.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import { sameValue, type Value } from '../../src/paxos/value.ts';
import { textOf } from '../paxos/fixture.ts';
import { check, PaxosOracle } from './paxos-oracle.ts';

type PersistEffect = Extract<Effect, { kind: 'persist' }>;
type DurableSend = PersistEffect['then'][number];

export class EffectChecker {
  readonly oracle: PaxosOracle;
  /** For each ballot, its first base, and the higher ones that were sent to single followers. */
  readonly #bases = new Map<string, { first: Slot; raised: { to: ReplicaId; base: Slot }[] }>();
  readonly #rejected: Value[] = [];

  constructor(ids: readonly ReplicaId[]) {
    this.oracle = new PaxosOracle(ids);
  }

  /** Checks an effect as it is emitted. The records of a `persist` are not yet durable. */
  onEffect(id: ReplicaId, effect: Effect, dispatchedThrough: Slot): void {
    if (effect.kind === 'send') this.#onSend(id, effect.to, effect.message);
    if (effect.kind === 'persist') this.#onPersist(id, effect, dispatchedThrough);
    if (effect.kind === 'reject') {
      const { value } = effect;
      this.#rejected.push(value);
      const wasProposed = this.oracle.wasProposed(value);
      check(!wasProposed, () => `"${textOf(value)}" was rejected after it had been proposed`);
    }
    if (effect.kind === 'execute') {
      const { slot, value } = effect;
      const description = `replica ${id} dispatched "${textOf(value)}" in slot ${slot}`;
      check(
        slot === dispatchedThrough + 1,
        () => `P7: ${description} after slot ${dispatchedThrough}`,
      );
      check(this.oracle.isDecided(slot, value), () => `P8: ${description}, which is not decided`);
    }
  }

  /** Checks the messages of a `persist` once its records are durable. */
  onSentAfterPersist(id: ReplicaId, sends: readonly DurableSend[]): void {
    for (const { message } of sends) {
      if (message.kind === '1a') this.#on1a(id, message.ballot);
      if (message.kind === '1b') this.#on1b(id, message);
      if (message.kind === '2b') this.#on2b(id, message);
    }
  }

  #onPersist(id: ReplicaId, { records, then }: PersistEffect, dispatchedThrough: Slot): void {
    for (const record of records) {
      if (record.kind !== 'vote') continue;
      const { slot, vote } = record;
      check(slot > dispatchedThrough, () => `P1: replica ${id} voted in dispatched slot ${slot}`);
      if (vote.ballot.proposer === id) this.#onProposed(vote.ballot, slot, vote.value);
    }
    const requests = then.filter(({ message }) => message.kind === '1a');
    const foreign = requests.find(({ message }) => message.ballot.proposer !== id);
    check(foreign === undefined, () => `replica ${id} sent a 1a with another replica's ballot`);
  }

  #onSend(id: ReplicaId, to: ReplicaId, message: Message): void {
    const description = `replica ${id} sent a ${message.kind}`;
    if (message.kind === '2a' || message.kind === 'heartbeat' || message.kind === 'decided') {
      check(message.ballot.proposer === id, () => `${description} with another replica's ballot`);
      this.#onBase(to, message.ballot, message.base);
    }
    if (message.kind === '2a') {
      check(message.slot >= message.base, () => `${description} below its base`);
      this.#onProposed(message.ballot, message.slot, message.value);
    }
    if (message.kind === 'nack') {
      const isHigher = compareBallots(message.promised, message.ballot) > 0;
      check(isHigher, () => `${description} without a higher promise`);
    }
    if (message.kind === 'learn-reply')
      this.#onValues(description, message.fromSlot, message.values);
    if ('decidedThrough' in message) {
      const { decidedThrough } = message;
      const isValid = this.oracle.isDecidedThrough(decidedThrough);
      check(isValid, () => `P8: ${description} whose decidedThrough ${decidedThrough} is too high`);
    }
  }

  #onValues(description: string, fromSlot: Slot, values: readonly Value[]): void {
    for (const [i, value] of values.entries()) {
      const slot = fromSlot + i;
      const isDecided = this.oracle.isDecided(slot, value);
      check(isDecided, () => `R1: ${description} with a value that is not decided in slot ${slot}`);
    }
  }

  #onProposed(ballot: Ballot, slot: Slot, value: Value): void {
    const wasRejected = this.#rejected.some((rejected) => sameValue(rejected, value));
    check(!wasRejected, () => `"${textOf(value)}" was rejected and then proposed in slot ${slot}`);
    this.oracle.onProposed(ballot, slot, value);
  }

  /** A leader may raise the base of a follower that lags, but only past decided slots. */
  #onBase(to: ReplicaId, ballot: Ballot, base: Slot): void {
    const name = formatBallot(ballot);
    const bases = this.#bases.get(name) ?? { first: base, raised: [] };
    this.#bases.set(name, bases);
    if (base === bases.first) return;
    check(
      base > bases.first && this.oracle.isDecidedThrough(base - 1),
      () => `P6: ballot ${name} moved its base from ${bases.first} to ${base}`,
    );
    bases.raised.push({ to, base });
  }

  #on1a(id: ReplicaId, ballot: Ballot): void {
    const isDurable = compareBallots(this.oracle.acceptor(id).promised, ballot) >= 0;
    check(
      isDurable,
      () => `P2: replica ${id} sent a 1a before ${formatBallot(ballot)} was durable`,
    );
  }

  #on2b(id: ReplicaId, { ballot, through }: Phase2b): void {
    const name = `the 2b of replica ${id} for ${formatBallot(ballot)}`;
    const bases = this.#bases.get(formatBallot(ballot));
    if (bases === undefined) throw new Error(`${name} was sent before that ballot had a base`);
    // A 2b does not say where its range starts, so use the highest base that is possible.
    const possible = bases.raised.filter((sent) => sent.to === id && sent.base <= through + 1);
    const base = Math.max(bases.first, ...possible.map((sent) => sent.base));
    for (let slot = base; slot <= through; slot += 1) {
      const stored = this.oracle.stored(id, slot);
      const isStoredDecision = stored !== undefined && this.oracle.isDecided(slot, stored);
      const isValid = isStoredDecision || this.oracle.hasVoted(id, slot, ballot);
      check(isValid, () => `P6: ${name} through ${through} covers slot ${slot} without a vote`);
    }
  }

  /** A 1b must report its sender's highest earlier vote in every undispatched slot of its range. */
  #on1b(id: ReplicaId, message: Phase1b): void {
    const { ballot, decidedThrough, firstSlot, fromSlot, nextSlot = Infinity, reports } = message;
    const name = `the 1b of replica ${id} for ${formatBallot(ballot)}`;
    const { promised, votes } = this.oracle.acceptor(id);
    check(compareBallots(promised, ballot) >= 0, () => `P2: ${name} has no durable promise`);
    check(this.oracle.isDecidedThrough(decidedThrough), () => `${name} overstates decidedThrough`);
    check(firstSlot <= decidedThrough + 1, () => `${name} reports undecided slots as truncated`);
    const reportsBySlot = new Map(reports.map((r) => [r.slot, r]));
    check(reportsBySlot.size === reports.length, () => `${name} reports a slot twice`);
    for (const slot of votes.keys()) {
      const highest = this.oracle.highestVote(id, slot, ballot);
      const isInRange = slot >= fromSlot && slot < nextSlot && slot > decidedThrough;
      if (highest === undefined || !isInRange) continue;
      const report = reports.find((r) => r.slot <= slot && slot <= lastSlotOf(r));
      if (report === undefined) throw new Error(`P4: ${name} omits slot ${slot}`);
      const isStale = 'ballot' in report && compareBallots(report.ballot, highest.ballot) < 0;
      check(!isStale, () => `P4: ${name} reports a stale vote in slot ${slot}`);
    }
    for (const report of reports) {
      const { slot } = report;
      if (report.state === 'decided') {
        const isDecided = this.oracle.isDecided(slot, report.value);
        check(isDecided, () => `${name} reports a false decision in slot ${slot}`);
      } else if (report.state === 'logged') {
        const isDecided = this.oracle.isDecidedThrough(report.through);
        check(isDecided, () => `${name} reports undecided slots from ${slot} on as logged`);
      } else {
        const vote = votes.get(slot)?.find((v) => sameBallot(v.ballot, report.ballot));
        const wasCast =
          vote !== undefined && (report.state === 'lost' || sameValue(vote.value, report.value));
        check(wasCast, () => `${name} reports a vote in slot ${slot} that was never cast`);
      }
    }
  }
}
