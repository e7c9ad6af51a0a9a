/** Tests of when the simulator accepts a replica's retirement. */
import { expect, test } from 'vitest';
import { type Member, type Membership, RetiredError } from '@rsl/core';
import { SeededRandom } from '@rsl/testing';
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext } from './fault-context.ts';
import { MembershipFaults } from './membership-faults.ts';

/** Retires replica 2 citing configuration `number`. Returns [is accepted, is still active]. */
function retire(number: number, ...memberSets: number[][]): [boolean, boolean] {
  const member = (id: number): Member => ({ id, addresses: {}, role: 'voter', store: `${id}` });
  const configurations = memberSets.map((ids, i): Membership => {
    return { group: 'g', number: i + 1, firstSlot: i + 1, members: ids.map(member), previous: [] };
  });
  const process = { id: 2, disk: { store: '2' } } as SimProcess;
  const activeProcesses = [process];
  const faults = new MembershipFaults({
    faultContext: { random: new SeededRandom(1) } as FaultContext,
    activeProcesses,
    allProcesses: [process],
    configurations: () => configurations,
    addressOf: member,
    onDiskReplaced: () => {},
  });
  return [
    faults.handleRetirement(process, new RetiredError(number, [])),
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
