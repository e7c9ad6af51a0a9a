/** Compares the verdict on a group's health with a search through all sets of failures (H1). */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { test } from 'vitest';
import {
  type GroupFacts,
  judgeHealth,
  type MemberFacts,
} from '../../../src/engine/health/verdict.ts';
import { propertyRuns, propertyTimeoutMs } from '../../properties/runs.ts';

const faultKinds = ['observer', 'obstacle', 'vetoed', 'late', 'cut', 'withholds'] as const;
type FaultKind = (typeof faultKinds)[number];

/** Groups of 1 to 7 members with a few faults of the given kinds. Leader 0 stands for none. */
const groups = (kinds: readonly FaultKind[]) =>
  fc.integer({ min: 1, max: 7 }).chain((size) => {
    const anyId = fc.integer({ min: 1, max: size });
    const fault = fc.tuple(fc.constantFrom(...kinds), anyId, anyId);
    const ids = Array.from({ length: size }, (_, i) => i + 1);
    return fc
      .tuple(fc.array(fault, { maxLength: 6 }), fc.nat({ max: size }))
      .map(([faults, leader]): GroupFacts => {
        const has = (kind: FaultKind, id: number, other?: number): boolean =>
          faults.some(([k, a, b]) => k === kind && a === id && (other ?? b) === b);
        const members = ids.map((id) => ({
          id,
          isVoter: id === leader || !has('observer', id),
          obstacle: has('obstacle', id) ? 'does not reply' : undefined,
          canLead: !has('vetoed', id),
          reaches: ids.filter((to) => to !== id && !has('cut', id, to)),
          withholdsVotesFrom: ids.filter((to) => to !== id && has('withholds', id, to)),
        }));
        const lateMembers = ids.filter((id) => id !== leader && has('late', id));
        return { members, leader: leader === 0 ? undefined : { id: leader, lateMembers } };
      });
  });

/** True if, without the members in `stopped`, some voter can get the votes of a majority. */
function canWork({ leader, members }: GroupFacts, stopped: readonly number[]): boolean {
  const voters = members.filter(({ isVoter }) => isVoter);
  const able = voters.filter(
    ({ id, obstacle }) => !stopped.includes(id) && !obstacle && !leader?.lateMembers.includes(id),
  );
  const votesFor = (a: MemberFacts, b: MemberFacts): boolean =>
    a === b ||
    (a.reaches.includes(b.id) && b.reaches.includes(a.id) && !a.withholdsVotesFrom.includes(b.id));
  return able.some(
    (b) => b.canLead && 2 * able.filter((a) => votesFor(a, b)).length > voters.length,
  );
}

/** The size of the smallest set of failures that stops the group, minus one. */
function trueMarginOf(facts: GroupFacts): number {
  const sets = facts.members.reduce<number[][]>(
    (smaller, { id }) => smaller.flatMap((set) => [set, [...set, id]]),
    [[]],
  );
  return Math.min(...sets.filter((set) => !canWork(facts, set)).map((set) => set.length)) - 1;
}

test(
  'canStop and failuresTolerated never overstate what the group survives',
  async () => {
    await fc.assert(
      fc.property(groups(faultKinds), (facts) => {
        const { failuresTolerated, kind, members, message } = judgeHealth(facts);
        assert.ok(failuresTolerated <= Math.max(0, trueMarginOf(facts)));
        for (const { canStop, id, problem } of members) {
          if (canStop) assert.ok(kind !== 'unavailable' && canWork(facts, [id]));
          if (problem) assert.ok(kind !== 'healthy' && message.includes(`${id} ${problem}.`));
        }
        if (facts.leader === undefined) assert.equal(kind, 'unavailable');
        if (kind === 'unavailable') assert.equal(failuresTolerated, 0);
      }),
      propertyRuns(491, 2_000),
    );
  },
  propertyTimeoutMs,
);

test(
  'the verdict is exact if there is a leader and all links work',
  async () => {
    await fc.assert(
      fc.property(groups(['observer', 'obstacle', 'vetoed', 'late']), (facts) => {
        fc.pre(facts.leader !== undefined);
        const { failuresTolerated, members } = judgeHealth(facts);
        assert.equal(failuresTolerated, Math.max(0, trueMarginOf(facts)));
        for (const { canStop, id } of members) assert.equal(canStop, canWork(facts, [id]));
      }),
      propertyRuns(492, 1_000),
    );
  },
  propertyTimeoutMs,
);

test.for([
  [{ isBlocked: true }, 2, 'degraded', [true, true, false]],
  [{ refusesCalls: true }, 1, 'degraded', [true, true, true]],
  [{ refusesCalls: true }, 3, 'unavailable', [false, false, false]],
  [{ alarms: ['clock-skew'] }, 3, 'degraded', [true, true, true]],
] as const)('%j on %i of 3 members makes the group %s', ([fault, count, kind, stoppable]) => {
  const ids = [1, 2, 3];
  const members = ids.map((id) => ({
    id,
    isVoter: true,
    obstacle: undefined,
    canLead: true,
    reaches: ids,
    withholdsVotesFrom: [],
    condition: { alarms: [], isBlocked: false, refusesCalls: false, ...(id <= count && fault) },
  }));
  const health = judgeHealth({ members, leader: { id: 3, lateMembers: [] } });
  assert.deepEqual([health.kind, health.members.map(({ canStop }) => canStop)], [kind, stoppable]);
});
