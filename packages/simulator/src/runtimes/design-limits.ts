/**
 * Keeps a schedule out of the one case in which a group may lose an answer to a change of runtime:
 * a quorum changes runtime before recording a slot, while the member that answered it is
 * absent, has crashed too, or has not noticed the restarts.
 */
import type { Slot } from '@rsl/core';
import type { HostProcess } from '../system/host.ts';
import type { SimNetwork } from '../system/network.ts';
import type { Runtime } from './ledger-machine.ts';
import type { RuntimeMember } from './runtime-member.ts';

/** A slot with a runtime-dependent command, whose outcome some answer has shown. */
interface AnsweredSlot {
  readonly slot: Slot;
  readonly dialect: number;
  /** The members that have answered, each with the process that did. */
  readonly answerers: Map<RuntimeMember, HostProcess | undefined>;
}

type RuntimeOf = (member: RuntimeMember) => Runtime;

/** A member that is back this soon is not absent, because a probation waits for five seconds. */
const absenceMsMax = 2_000;

export class DesignLimits {
  readonly #network: SimNetwork;
  readonly #voterSets: () => readonly (readonly RuntimeMember[])[];
  readonly #answered = new Map<Slot, AnsweredSlot>();

  /** `voterSets` returns the voters of the configuration, and those after any pending change. */
  constructor(network: SimNetwork, voterSets: () => readonly (readonly RuntimeMember[])[]) {
    this.#network = network;
    this.#voterSets = voterSets;
  }

  onAnswer(member: RuntimeMember, through: Slot): void {
    const { dialect } = member.runtime;
    for (const slot of member.dependentSlots) {
      if (slot > through) continue;
      const answered = this.#answered.get(slot) ?? { slot, dialect, answerers: new Map() };
      this.#answered.set(slot, answered);
      answered.answerers.set(member, member.running);
    }
  }

  /** `all` also has the observers, and the nodes that are joining or leaving. */
  mayStartOn(starting: RuntimeMember, runtime: Runtime, all: readonly RuntimeMember[]): boolean {
    if (runtime.dialect === starting.runtime.dialect) return true;
    const runtimeOf: RuntimeOf = (member) => (member === starting ? runtime : member.runtime);
    const hasWitness = (answered: AnsweredSlot): boolean =>
      [...answered.answerers.keys()].some((member) => this.#isWitness(member, answered, all));
    const isUnaware = (member: RuntimeMember): boolean =>
      this.#isQuorum((voter) => runtimeOf(voter).dialect !== member.runtime.dialect) &&
      this.#isConnectedToEndedVoter(member);
    return this.#exposedSlots(runtimeOf).every(hasWitness) && !all.some(isUnaware);
  }

  /** False while the member is needed to show a quorum on another runtime what it has answered. */
  mayStop(member: RuntimeMember): boolean {
    return !this.#exposedSlots().some(({ answerers }) => answerers.has(member));
  }

  get mayCutLinks(): boolean {
    return this.#exposedSlots().length === 0;
  }

  /** The answered slots that a quorum could execute differently without a replay mismatch. */
  #exposedSlots(runtimeOf: RuntimeOf = ({ runtime }) => runtime): AnsweredSlot[] {
    return [...this.#answered.values()].filter((answered) =>
      this.#isQuorum(
        (voter) => runtimeOf(voter).dialect !== answered.dialect && !hasRecorded(voter, answered),
      ),
    );
  }

  #isQuorum(includes: (voter: RuntimeMember) => boolean): boolean {
    return this.#voterSets().some((voters) => 2 * voters.filter(includes).length > voters.length);
  }

  #isWitness(member: RuntimeMember, slot: AnsweredSlot, all: readonly RuntimeMember[]): boolean {
    const network = this.#network;
    const isSameProcess =
      member.node !== undefined && slot.answerers.get(member) === member.running;
    const cutsUntilMs = all.map(({ host }) => network.link(member.host, host).cutUntilMs);
    const absentMs = Math.max(member.downUntilMs, ...cutsUntilMs) - network.world.nowMs;
    return (isSameProcess || hasRecorded(member, slot)) && absentMs <= absenceMsMax;
  }

  #isConnectedToEndedVoter({ host }: RuntimeMember): boolean {
    const voters = this.#voterSets().flat();
    return [...this.#network.connections]
      .flatMap(({ dialer, listener }) => [dialer, listener])
      .filter((end) => end.host === host && end.events !== undefined && !end.process.isKilled)
      .some(({ other }) => other.process.isKilled && voters.some((v) => v.host === other.host));
  }
}

/** A member that has recorded later slots, but not this one, has loaded it from a snapshot. */
const hasRecorded = ({ recorded }: RuntimeMember, { dialect, slot }: AnsweredSlot): boolean =>
  recorded.through >= slot && (recorded.dialects.get(slot) ?? dialect) === dialect;
