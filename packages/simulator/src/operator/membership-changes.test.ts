/** Tests of when the simulator accepts a replica's retirement. */
import { expect, test } from 'vitest';
import { type Member, type Membership, RetiredError } from '@rsl/core';
import { SeededRandom } from '@rsl/testing';
import type { SimProcess } from '../nodes/process.ts';
import { MembershipChanges } from './membership-changes.ts';
import { OperatorContext, type OperatorOptions } from './operator-context.ts';

/** Retires replica 2 citing configuration `number`. Returns [is accepted, is still active]. */
function retire(number: number, ...memberSets: number[][]): [boolean, boolean] {
  const member = (id: number): Member => ({ id, addresses: {}, role: 'voter', store: `${id}` });
  const configurations = memberSets.map((ids, i): Membership => {
    return { group: 'g', number: i + 1, firstSlot: i + 1, members: ids.map(member), previous: [] };
  });
  const process = { id: 2, log: { store: '2' } } as SimProcess;
  const activeProcesses = [process];
  const options = {
    faults: { random: new SeededRandom(1) },
    checkers: { decisions: { configurations } },
    processes: activeProcesses,
  };
  const changes = new MembershipChanges(new OperatorContext(options as unknown as OperatorOptions));
  return [
    changes.handleRetirement(process, new RetiredError(number, [])),
    activeProcesses.includes(process),
  ];
}

test('a removed replica may retire, even if it has since been added again', () => {
  expect(retire(2, [1, 2], [1])).toEqual([true, false]);
  expect(retire(2, [1, 2], [1], [1, 2])).toEqual([true, true]);
});

test('rejects a retirement that cites a configuration which did not remove the replica', () => {
  expect(retire(3, [1, 2], [1], [1, 2])).toEqual([false, true]);
  expect(retire(1, [1, 2], [1])).toEqual([false, true]);
  expect(retire(1, [1], [1, 2], [1, 2, 3])).toEqual([false, true]);
  expect(retire(3, [1, 2], [1])).toEqual([false, true]);
});
