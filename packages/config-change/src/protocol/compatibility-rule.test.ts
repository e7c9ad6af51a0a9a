/** Tests which changes the `members-compatible` rule refuses. */
import type { GroupSettings } from '@rsl/core';
import type { Capabilities } from '@rsl/core/protocol';
import { member, membershipOf } from '@rsl/fixtures/config-change/memberships.ts';
import { expect, test } from 'vitest';
import { checkCompatibility } from './compatibility-rule.ts';

const supported = {
  protocolVersion: 2,
  applicationVersion: 2,
  payloadBytesMax: 1_024,
  memoryBytesMax: 1_024,
};
const compatible = { supported, membersMax: 3, hasSnapshots: true, hasConfigChange: true };
const withRelease = { ...supported, release: { number: 1, slot: 1, id: 'a', failedId: undefined } };
const current = membershipOf([1, 2]);

/** Checks a change from members 1 and 2 to `members`. A replica missing from `up` is down. */
function reasonOf(
  up: Record<number, Partial<Capabilities>>,
  group: GroupSettings = supported,
  members = [member(1), member(2), member(3)],
): string | undefined {
  const capabilitiesOf = (id: number) => up[id] && { ...compatible, ...up[id] };
  const context = { capabilitiesOf, groupSettings: () => group };
  return checkCompatibility(current, { ...current, members }, context)?.reason;
}

test('accepts compatible replicas, and does not check those that are down', () => {
  expect(reasonOf({ 1: {}, 2: {}, 3: {} })).toBeUndefined();
  expect(reasonOf({ 1: {} })).toBeUndefined();
});

test('every member needs configChange and room for the new members', () => {
  expect(reasonOf({ 2: { hasConfigChange: false } })).toMatch('replica 2 lacks the configChange');
  expect(reasonOf({ 3: { membersMax: 2 } })).toMatch('replica 3 has membersMax 2');
});

test('a new member needs snapshots only if all current members that are up have them', () => {
  const lacking = { hasSnapshots: false };
  expect(reasonOf({ 1: {}, 3: lacking })).toMatch('replica 3 lacks the snapshots');
  expect(reasonOf({ 1: {}, 2: lacking, 3: lacking })).toBeUndefined();
  expect(reasonOf({ 3: lacking })).toBeUndefined();
});

test("a new member must support the group's versions", () => {
  const oldProtocol = { supported: { ...supported, protocolVersion: 1 } };
  const oldApplication = { supported: { ...supported, applicationVersion: 1 } };
  expect(reasonOf({ 3: oldProtocol })).toMatch('replica 3 supports only protocol version 1');
  expect(reasonOf({ 3: oldApplication })).toMatch('replica 3 supports only application version 1');
  expect(reasonOf({ 3: oldApplication }, withRelease)).toBeUndefined();
  expect(reasonOf({ 2: oldProtocol })).toBeUndefined();
});

test("some voter must have the group's release, or be down and so perhaps have it", () => {
  const refusal = "no voter would have the group's release a";
  const missing = { release: 'b', missingRelease: 'a' };
  const reasonWith = (up: Parameters<typeof reasonOf>[0], role: 'voter' | 'observer' = 'voter') =>
    reasonOf({ 2: missing, ...up }, withRelease, [member(2), member(3, role)]);
  expect(reasonWith({ 1: { release: 'a' }, 3: { release: 'b' } })).toMatch(refusal);
  expect(reasonWith({ 3: { release: 'a' } }, 'observer')).toMatch(refusal);
  expect(reasonWith({ 3: { release: 'a' } })).toBeUndefined();
  expect(reasonWith({})).toBeUndefined();
  expect(reasonWith({ 2: { release: 'b' }, 3: { release: 'b' } })).toBeUndefined();
  expect(reasonOf({}, withRelease, [member(2)])).toBeUndefined();
});
