/** Tests that the check of system calls can fail. */
import { expect, test } from 'vitest';
import { findExceededLimits, parseCounts } from './main.ts';

const outputWith = (writes: number | string): string =>
  `94000,,raw_syscalls:sys_enter,1,100.00
${writes},,syscalls:sys_enter_write,1,100.00
6100,,syscalls:sys_enter_pwrite64,1,100.00
17000,,syscalls:sys_enter_read,1,100.00
22000,,syscalls:sys_enter_futex,1,100.00`;

test('accepts the usual counts, and rejects one more message per follower', () => {
  expect(findExceededLimits([parseCounts(outputWith(17_000), 4_000)])).toEqual([]);
  expect(findExceededLimits([parseCounts(outputWith(21_000), 4_000)])).toEqual([
    'write: 10.5 calls per command, but at most 9.4 are allowed',
  ]);
});

test.each(['<not counted>', 40])('rejects the count %s', (writes) => {
  expect(() => parseCounts(outputWith(writes), 4_000)).toThrow('no plausible count');
});
