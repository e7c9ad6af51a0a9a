/** Mutants of the rules that keep an answer from changing when the members' runtimes differ. */
import type { Mutant } from '../mutant.ts';

const agreement = 'packages/core/src/engine/agreement/agreement.ts';
const probation = 'packages/core/src/engine/agreement/probation.ts';
const changeGate = 'packages/core/src/engine/agreement/change-gate.ts';
const outcomeWriter = 'packages/core/src/engine/outcome-writer.ts';
const verdict = 'packages/core/src/engine/health/verdict.ts';

const scripts = 'packages/simulator/test/integration/runtimes';
const holdingScripts = `${scripts}/holding.test.ts`;
const probationScripts = `${scripts}/probation.test.ts`;
const membershipScripts = `${scripts}/membership.test.ts`;

export const agreementMutants: readonly Mutant[] = [
  {
    name: 'V7: returns results before their slot is confirmed',
    file: 'packages/core/src/calls/reads/answer-gate.ts',
    find: 'isHeld && slot > this.#releasedThrough ? slot : 0;',
    replace: '0;',
    killer: holdingScripts,
  },
  {
    name: 'V7: answers a local query before its slot is confirmed',
    file: 'packages/core/src/calls/reads/confirmed-read.ts',
    find: 'return replica.confirm(options)?.then(() => result) ?? result;',
    replace: 'return result;',
    killer: holdingScripts,
  },
  {
    name: "V7: answers a client's query before its slot is confirmed",
    file: 'packages/client/src/gateway/connection/connection-queries.ts',
    find: 'request.isLocal ? undefined : this.#confirm(request, startMs);',
    replace: 'undefined;',
    killer: holdingScripts,
  },
  {
    name: 'V7: yields the value of a watch before its slot is confirmed',
    file: 'packages/client/src/gateway/watches/watch-hub.ts',
    find: 'outcomes[0] === undefined ? undefined : this.#held.holdNow();',
    replace: 'undefined;',
    killer: holdingScripts,
  },
  {
    name: 'V7: runs an effect before its slot is confirmed',
    file: 'packages/machine/src/effects/unconfirmed-effects.ts',
    find: 'const confirmation = this.confirm();',
    replace: 'const confirmation = undefined;',
    killer: holdingScripts,
  },
  {
    name: 'V7: confirms outcomes that are not durable yet',
    file: outcomeWriter,
    find: 'this.#flushedThrough = through;',
    replace: 'this.#flushedThrough = this.recordedThrough = through;',
    killer: holdingScripts,
  },
  {
    name: 'V7: answers at once without contact with a quorum',
    file: agreement,
    find: 'return hasContact && this',
    replace: 'return this',
    killer: holdingScripts,
  },
  {
    name: 'V7: stops holding as soon as the runtimes are equal',
    file: agreement,
    find: 'hasContact && this.#confirmedThrough >= this.mixedThrough;',
    replace: 'hasContact;',
    killer: holdingScripts,
  },
  {
    name: 'V7: ignores the slots that peers report as run on different runtimes',
    file: agreement,
    find: 'this.mixedThrough = Math.max(this.mixedThrough, agreement?.mixedThrough ?? 0);',
    replace: '',
    killer: holdingScripts,
  },
  {
    name: 'V7: forgets in a restart which slots ran on another runtime',
    file: agreement,
    find: '!isSameRuntime(jsRuntime, deps.installed.runtime))',
    replace: 'false)',
    killer: holdingScripts,
  },
  {
    name: 'V7: lets a member stop although no other quorum executes',
    file: verdict,
    find: '(!facts.runtimesDiffer || canConfirm(others, quorumSize))',
    replace: 'true',
    killer: holdingScripts,
  },
  {
    name: 'V8: starts no probation after a change of runtime',
    file: probation,
    find: '(newest === undefined || hasChanged === true)',
    replace: 'newest === undefined',
    killer: probationScripts,
  },
  {
    name: 'V8: starts no probation if no record names the runtime',
    file: probation,
    find: '(newest === undefined || hasChanged === true)',
    replace: 'hasChanged === true',
    killer: probationScripts,
  },
  {
    name: 'V8: answers at once on probation',
    file: agreement,
    find: 'this.runtimesDiffer || this.#deps.probation.isActive) return false;',
    replace: 'this.runtimesDiffer) return false;',
    killer: probationScripts,
  },
  {
    name: 'V8: records outcomes on probation',
    file: outcomeWriter,
    find: 'if (!disk.isLow && !probation.isActive) return records;',
    replace: 'if (!disk.isLow) return records;',
    killer: probationScripts,
  },
  {
    name: 'V8: confirms slots on probation',
    file: outcomeWriter,
    find: 'this.#flushedThrough || probation.isActive) return false;',
    replace: 'this.#flushedThrough) return false;',
    killer: probationScripts,
  },
  {
    name: 'V8: saves a snapshot on probation',
    file: 'packages/core/src/application/outcome-journal.ts',
    find: 'this.hasUnprovenSlots = this.#isOnProbation;',
    replace: '',
    killer: probationScripts,
  },
  {
    name: 'V8: saves a snapshot on probation if no record names the runtime',
    file: 'packages/core/src/application/outcome-journal.ts',
    find: 'options.isRestart === true',
    replace: 'false',
    killer: probationScripts,
  },
  {
    name: 'V8: counts a member on probation toward a verdict',
    file: agreement,
    find: "return agreement?.answerMode === 'probation' && this.mixedThrough > 0;",
    replace: 'return false;',
    killer: probationScripts,
  },
  {
    name: 'V8: ends a probation without comparing the slots that a member has started',
    file: probation,
    find: 'equalThrough >= target ||',
    replace: 'true ||',
    killer: probationScripts,
  },
  {
    name: 'V8: ends a probation without waiting for an absent member',
    file: probation,
    find: 'undefined)\n      return this.#pollGraceEnd(id);',
    replace: 'undefined) return true;',
    killer: probationScripts,
  },
  {
    name: 'V8: ends a probation without comparing with the observers',
    file: probation,
    find: 'tracker.membership.members.flatMap(({ id }) =>',
    replace: 'tracker.quorum.voters.flatMap((id) =>',
    killer: probationScripts,
  },
  {
    name: 'V8: lets a member stop during a probation',
    file: verdict,
    find: 'const keepsAnswers = isSettled &&',
    replace: 'const keepsAnswers =',
    killer: probationScripts,
  },
  {
    name: 'V9: changes the members without the confirmation of the next voters',
    file: changeGate,
    find: '...missingOf(nextVoters, () => true),',
    replace: '',
    killer: membershipScripts,
  },
  {
    name: 'V9: changes the members without the confirmation of the current voters',
    file: changeGate,
    find: '...missingOf(tracker.quorum.voters, agreement.isListed),',
    replace: '',
    killer: membershipScripts,
  },
  {
    name: 'V9: confirms only the slots from before a change was ready',
    file: changeGate,
    find: 'return this.#pollBoth(nextVoters, lifecycle.protocol?.view.proposedThrough ?? 0);',
    replace: 'return [];',
    killer: membershipScripts,
  },
  {
    name: 'V9: does not pause commands before a change',
    file: changeGate,
    find: 'return this.#pausedAtMs !== undefined;',
    replace: 'return false;',
    killer: membershipScripts,
  },
];
