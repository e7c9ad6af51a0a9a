/** Tests which incoming frames routeFrame accepts, and why it drops the others. */
import { batch } from '@rsl/fixtures/core/frame-samples.ts';
import { describe, expect, test } from 'vitest';
import { FrameWriter, type Envelope, readFrame } from '../../src/codec/frame.ts';
import { fingerprintOf } from '../../src/codec/membership-codec.ts';
import { messageKinds, writeMessage } from '../../src/codec/message-codec.ts';
import { routeFrame } from '../../src/engine/inbound.ts';
import { MembershipTracker } from '../../src/engine/membership-tracker.ts';
import type { Message } from '../../src/paxos/messages.ts';
import { ballot, group, heartbeat, member, phase1a, phase2a, storeOf } from '../paxos/fixture.ts';

const membership = group(3, { group: 'aaaaaaaaaaaaaaaa', previous: [member(4)] });
const envelope: Envelope = {
  group: membership.group,
  configuration: membership.number,
  fingerprint: fingerprintOf(membership),
};
const sender = { id: 2, store: storeOf(2) };

/** Routes `message` with a modified envelope. Returns its destination, or the drop reason. */
function route(
  message: Message,
  overrides: Partial<Envelope> = {},
  from = sender,
  current = membership,
): string {
  const writer = new FrameWriter();
  const [channel, kind] = messageKinds[message.kind];
  writer.begin(channel, kind, { ...envelope, ...overrides });
  writeMessage(message, writer);
  const bytes = new Uint8Array(Buffer.concat(writer.end()));
  const tracker = new MembershipTracker(1);
  tracker.setMembership(current);
  const context = {
    classes: tracker.classify(from),
    envelope,
    membership: current,
    codecs: {},
  };
  const routed = routeFrame(from, readFrame(bytes), context);
  return routed.to === 'none' ? routed.reason : routed.to;
}

describe('routeFrame', () => {
  const paxosMessage = heartbeat(ballot(1, 2));
  const learnRequest: Message = { kind: 'learn-request', fromSlot: 1, bytesMax: 100 };

  test('accepts Paxos messages only from stores in the configuration (P5, S2)', () => {
    expect(route(paxosMessage)).toBe('protocol');
    expect(route(paxosMessage, {}, { id: 2, store: storeOf(7) })).toBe('framesDroppedNonMember');
    expect(route(paxosMessage, {}, { id: 7, store: storeOf(7) })).toBe('framesDroppedNonMember');
  });

  test('drops Paxos messages with another fingerprint or configuration number (R1, S10)', () => {
    expect(route(paxosMessage, { fingerprint: envelope.fingerprint ^ 1 })).toBe(
      'framesDroppedWrongConfiguration',
    );
    expect(route(paxosMessage, { configuration: 2 })).toBe('framesDroppedWrongConfiguration');
  });

  test('drops frames from another group, including learn requests (S10)', () => {
    expect(route(paxosMessage, { group: 'bbbbbbbbbbbbbbbb' })).toBe('framesDroppedWrongGroup');
    expect(route(learnRequest, { group: 'bbbbbbbbbbbbbbbb' })).toBe('framesDroppedWrongGroup');
  });

  test('a removed member cannot raise the alarm about another group', () => {
    const otherGroup = { group: 'bbbbbbbbbbbbbbbb' };
    expect(route(learnRequest, {}, member(4))).toBe('protocol');
    expect(route(learnRequest, otherGroup, member(4))).toBe('framesDroppedNonMember');
  });

  test('accepts learn requests from any store of a member, in any configuration (R1)', () => {
    const routeFrom = (id: number) =>
      route(learnRequest, { configuration: 2 }, { id, store: storeOf(7) });
    expect(routeFrom(2)).toBe('protocol');
    expect(routeFrom(7)).toBe('framesDroppedNonMember');
  });

  test('accepts the values of earlier configurations only from a known store (R1)', () => {
    const values = [batch];
    const reply: Message = {
      kind: 'learn-reply',
      fromSlot: 1,
      values,
      firstSlot: 1,
      decidedThrough: 1,
    };
    const current = { ...membership, firstSlot: 10 };
    expect(route(reply, {}, sender, current)).toBe('protocol');
    expect(route(reply, {}, { id: 2, store: storeOf(7) }, current)).toBe('framesDroppedNonMember');
  });

  test('drops messages in a ballot that belongs to another proposer (P1)', () => {
    // Otherwise two members could propose different values for a slot in the same ballot.
    const forged = [phase1a(ballot(1, 3)), phase2a(ballot(1, 3), 1, 'a'), heartbeat(ballot(1, 3))];
    expect(forged.map((message) => route(message))).toEqual(
      forged.map(() => 'framesDroppedWrongProposer'),
    );
  });
});
