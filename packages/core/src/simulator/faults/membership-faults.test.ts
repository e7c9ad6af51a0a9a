import { expect, test } from 'vitest';
import { RetiredError } from '../../errors/errors.ts';
import type { Member, Membership } from '../../paxos/membership.ts';
import { SeededRandom } from '../../testing/seeded-random.ts';
import type { SimProcess } from '../process.ts';
import type { FaultContext } from './fault-context.ts';
import { MembershipFaults } from './membership-faults.ts';

/** Whether replica 2 may end for the `named` one of these sets, and if it stays in play. */
function afterRetiring(named: number, ...sets: number[][]): [boolean, boolean] {
  const member = (id: number): Member => ({ id, addresses: {}, role: 'voter', store: `${id}` });
  const configurations = sets.map((ids, i): Membership => {
    return { group: 'g', number: i + 1, firstSlot: i + 1, members: ids.map(member), previous: [] };
  });
  const process = { id: 2, disk: { store: '2' } } as SimProcess;
  const activeProcesses = [process];
  const changes = new MembershipFaults({
    faultContext: { random: new SeededRandom(1) } as FaultContext,
    activeProcesses,
    allProcesses: [process],
    configurations: () => configurations,
    addressOf: member,
    onDiskReplaced: () => {},
  });
  return [
    changes.handleRetirement(process, new RetiredError(named, [])),
    activeProcesses.includes(process),
  ];
}

test('who was removed may end, also if it was named again and has not heard of that', () => {
  expect(afterRetiring(2, [1, 2], [1])).toEqual([true, false]);
  expect(afterRetiring(2, [1, 2], [1], [1, 2])).toEqual([true, true]);
});

test('nobody may end for a configuration that has it, came before it, or never was', () => {
  expect(afterRetiring(3, [1, 2], [1], [1, 2])).toEqual([false, true]);
  expect(afterRetiring(1, [1, 2], [1])).toEqual([false, true]);
  expect(afterRetiring(1, [1], [1, 2], [1, 2, 3])).toEqual([false, true]);
  expect(afterRetiring(3, [1, 2], [1])).toEqual([false, true]);
});
