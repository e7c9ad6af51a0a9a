/** Tests the rules for senders that depend on what a message says. */
import type { Membership } from '@rsl/core';
import { emptyMembership } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import type { MembersEdit } from '../api.ts';
import { sendersOf } from './change-access.ts';
import { applyEdit } from './change-rules.ts';

const members = [1, 2].map((id) => {
  return { id, store: `${id}`.repeat(16), role: 'voter', addresses: { tcp: `db${id}:1` } } as const;
});
const current: Membership = { ...emptyMembership, number: 1, members };
const wiped = { id: 2, store: 'f'.repeat(16) };

test('a wiped member may request its own renewal and no other change', () => {
  const sendersFor = (edit: MembersEdit, isForced = false) => {
    const target = applyEdit(current, edit, 9) as Membership;
    return sendersOf({ kind: 'change', requestId: 1, target, isForced }, wiped, current);
  };
  expect(sendersFor({ renew: [2] })).toContain('new-store');
  expect(sendersFor({ renew: [2] }, true)).toEqual(['member']);
  expect(sendersFor({ renew: [1] })).toEqual(['member']);
  expect(sendersFor({ renew: [2], remove: [1] })).toEqual(['member']);
});

test('a peer cannot report for another store', () => {
  const status = { kind: 'status', number: 1, store: '2'.repeat(16), availableThrough: 9 } as const;
  expect(sendersOf(status, wiped, current)).toEqual([]);
});

test('only a source can report a later configuration', () => {
  const sources = ['member', 'successor', 'predecessor'];
  const membership = { ...current, number: 2 };
  expect(sendersOf({ kind: 'announce', membership }, wiped, current)).toEqual(sources);
  const status = { kind: 'status', number: 2, store: wiped.store, availableThrough: 9 } as const;
  expect(sendersOf(status, wiped, current)).toEqual(sources);
});
