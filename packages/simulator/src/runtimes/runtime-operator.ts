/** An operator who does what the errors of a change of runtime advise, and nothing else. */
import { isRslError, RslError } from '@rsl/core';
import { CheckFailedError } from '../checkers/check.ts';
import type { Callers } from './callers.ts';
import { checkBackups, hasIrreconcilableRecords } from './last-resort.ts';
import { type Entry, type Runtime, runtimes } from './ledger-machine.ts';
import type { RuntimeGroup } from './runtime-group.ts';
import type { RuntimeMember } from './runtime-member.ts';

const pollMs = 100;
/** How long a difference must stay, with all members running, before the operator acts on it. */
const stallMsMax = 2_000;
const recoveryMsMax = 40_000;
/** A probation can last for five seconds, after which its member may still complete a quorum. */
const lastResortAfterMs = 8_000;

const isAdvisedToGoBack = ({ node, running }: RuntimeMember): boolean =>
  running
    ?.enter(() => node?.status())
    ?.alarms.some(({ message }) => message.includes('Start it again with')) === true;

export class RuntimeOperator {
  readonly #group: RuntimeGroup;
  readonly #callers: Callers;
  /** If false, the program is correct, and any step of the operator fails the run. */
  readonly #mayAct: boolean;
  /** The changes of runtime that have not been taken back, oldest first. */
  readonly #changes: { readonly member: RuntimeMember; readonly previous: Runtime }[] = [];
  readonly #restartCounts = new Map<RuntimeMember, number>();

  constructor(group: RuntimeGroup, callers: Callers, options: { readonly mayAct: boolean }) {
    this.#group = group;
    this.#callers = callers;
    this.#mayAct = options.mayAct;
  }

  /** Starts a member that is down, and notes the runtime that it could go back to. */
  startOn(member: RuntimeMember, runtime: Runtime, previous: Runtime = member.runtime): void {
    if (runtime !== previous) {
      this.#changes.push({ member, previous });
      this.#group.count('runtime changes');
    }
    member.start(runtime);
  }

  /** From now on, restarts the members that stop by themselves. */
  supervise(): void {
    const { all, world } = this.#group;
    for (const member of all) if (member.failure) this.#onFailure(member, member.failure);
    world.schedule(pollMs, () => this.supervise());
  }

  #onFailure(member: RuntimeMember, error: RslError): void {
    const { all, limits, members, world } = this.#group;
    if (!members.includes(member) && error.code === 'RSL_RETIRED') return;
    if (error.code === 'RSL_DIVERGED') {
      // Like a service manager, wait longer after each failure.
      const count = this.#restartCounts.get(member) ?? 0;
      if (world.nowMs < member.startedAtMs + pollMs * 2 ** Math.min(count, 6)) return;
      this.#restartCounts.set(member, count + 1);
      this.#act('restarts of outvoted members', error);
      return member.start();
    }
    const original = Object.values(runtimes).find(({ name }) =>
      error.message.includes(`originally ran on ${name}`),
    );
    if (error.code !== 'RSL_REPLAY_MISMATCH' || original === undefined)
      throw new CheckFailedError('safety', `node ${member.id} stopped: ${error.message}`);
    if (!limits.mayStartOn(member, original, all)) return;
    this.#act('returns after a replay mismatch', error);
    this.#takeLastChange((changed) => changed === member);
    member.start(original);
  }

  /** Waits until every member serves, and checks all answers against the history of each. */
  async recover(): Promise<void> {
    const group = this.#group;
    const { timeline, world } = group;
    let deadlineMs = world.nowMs + recoveryMsMax;
    let actedAtMs = world.nowMs;
    let hasGoneBack = false;
    for (;;) {
      const errors = await this.#probe();
      // A command that was still under way can make a member diverge after its probe.
      const histories = errors.size === 0 ? await this.#readHistories() : undefined;
      if (histories !== undefined) return this.#checkHistories(histories);
      // Calls to a member on probation only time out, so its advice is in an alarm.
      if (world.nowMs > deadlineMs && (await this.#tryGoBack(errors, isAdvisedToGoBack))) {
        [actedAtMs, hasGoneBack, deadlineMs] = [world.nowMs, true, world.nowMs + recoveryMsMax];
      } else if (world.nowMs > deadlineMs) {
        const lines = [...errors].map(([{ id }, error]) => `node ${id}: ${error?.message}`);
        const text = ['the group did not recover', ...timeline.describeNodes(), ...lines];
        throw new CheckFailedError('liveness', text.join('\n  '));
      }
      const stallMs = world.nowMs - actedAtMs;
      if (hasGoneBack && hasIrreconcilableRecords(group.voters)) {
        if (stallMs >= lastResortAfterMs) return checkBackups(group);
      } else if (stallMs >= stallMsMax && (await this.#tryGoBack(errors)))
        [actedAtMs, hasGoneBack] = [world.nowMs, true];
      await timeline.advance(2 * pollMs);
    }
  }

  /** Returns undefined unless every member answers, and no command executes meanwhile. */
  async #readHistories(): Promise<(readonly Entry[])[] | undefined> {
    const group = this.#group;
    const { newest } = group.answers;
    const histories: (readonly Entry[])[] = [];
    for (const { node, running } of group.members) {
      if (node === undefined || running === undefined) return undefined;
      const reading = running.call(() => node.queries.entries()).catch((error: unknown) => error);
      const entries = await group.finish('the final history', reading);
      if (entries instanceof RslError) return undefined;
      if (entries instanceof Error) throw entries;
      histories.push(entries as readonly Entry[]);
    }
    return group.answers.newest === newest && !this.#callers.hasPendingCommands
      ? histories
      : undefined;
  }

  async #checkHistories(histories: readonly (readonly Entry[])[]): Promise<void> {
    const { all, answers, members, timeline } = this.#group;
    const entries = histories[0] ?? [];
    for (const history of histories) answers.checkAgainst(history);
    for (const other of all) if (!members.includes(other)) other.kill();
    await timeline.runUntil('all effects', () => answers.hasAllEffectsOf(entries));
    await timeline.runUntil('all watches', () => this.#callers.haveWatchesReached(entries.length));
    answers.checkAgainst(entries);
  }

  /** Sends a command through each member. Returns those that are down or fail it. */
  async #probe(): Promise<Map<RuntimeMember, RslError | undefined>> {
    const group = this.#group;
    const errors = new Map<RuntimeMember, RslError | undefined>();
    const waiting = new Set<RuntimeMember>();
    for (const member of group.members) {
      const caller = this.#callers.running.find(({ running }) => running === member.running);
      errors.set(member, undefined);
      if (caller === undefined) continue;
      waiting.add(member);
      void this.#callers.append(caller, 'plain').then((error) => {
        waiting.delete(member);
        if (error === undefined) errors.delete(member);
        else errors.set(member, error);
      });
    }
    const isDone = (): boolean => [...waiting].every(({ node }) => node === undefined);
    await group.timeline.runUntil('the calls to end', isDone);
    for (const member of group.members)
      if (member.node === undefined) errors.set(member, undefined);
    return errors;
  }

  /** Takes back the latest change of runtime on a member that fails calls and has a difference. */
  async #tryGoBack(
    errors: ReadonlyMap<RuntimeMember, RslError | undefined>,
    hasDifference = (member: RuntimeMember): boolean =>
      isRslError(errors.get(member), 'RSL_DIVERGED'),
  ): Promise<boolean> {
    const group = this.#group;
    const change = this.#takeLastChange(
      (member) =>
        member.node !== undefined && errors.get(member) !== undefined && hasDifference(member),
    );
    if (change === undefined) return false;
    const { member, previous } = change;
    this.#act('returns after a difference', errors.get(member) as RslError);
    await group.finish('a member to close', member.close({ transfer: false }));
    member.start(previous);
    return true;
  }

  #takeLastChange(matches: (member: RuntimeMember) => boolean) {
    const index = this.#changes.findLastIndex(({ member }) => matches(member));
    return index < 0 ? undefined : this.#changes.splice(index, 1)[0];
  }

  #act(step: string, error: RslError): void {
    if (!this.#mayAct)
      throw new CheckFailedError('safety', `a correct program needs an operator: ${error.message}`);
    this.#group.count(step);
  }
}
