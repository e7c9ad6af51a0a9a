/** Tests what a peer that is not a member achieves by sending well-formed frames. */
import { clock, Cluster, peerAddressOf, until } from '@rsl/fixtures/core/cluster.ts';
import { batch, engineMessages, messages } from '@rsl/fixtures/core/frame-samples.ts';
import { expect, onTestFinished, test } from 'vitest';
import { MemoryTransport } from '@rsl/testing/internal';
import {
  type EngineMessage,
  engineMessageKinds,
  readEngineMessage,
  writeEngineMessage,
} from '../../src/codec/engine-codec.ts';
import { FrameWriter, readFrame } from '../../src/codec/frame.ts';
import { messageKinds, writeMessage } from '../../src/codec/message-codec.ts';
import { fingerprintOf } from '../../src/codec/membership-codec.ts';
import { defaultLimits } from '../../src/limits.ts';
import { type Membership, noGroup } from '../../src/paxos/membership.ts';
import type { Message } from '../../src/paxos/messages.ts';

const pass = (ms: number): Promise<void> => {
  const endMs = clock.nowMs() + ms;
  return until(`${ms} ms`, () => clock.nowMs() >= endMs);
};

/** Starts members 1 and 2 of three, and connects an attacker who knows the configuration to 2. */
async function attack(id: number) {
  const cluster = new Cluster();
  onTestFinished(() => cluster.close());
  await Promise.all([1, 2, 3].map((member) => cluster.start(member)));
  const victim = cluster.replica(2);
  const configured = new Promise<Membership>((resolve) => {
    victim.once('configuration', ({ membership }) => resolve(membership));
  });
  await cluster.replica(1).createGroup(cluster.members);
  const membership = await configured;
  await cluster.leader();
  await cluster.stop(3);
  await cluster.leader();
  await victim.propose(Uint8Array.of(1));

  const heard: Uint8Array[] = [];
  const envelope = {
    group: membership.group,
    configuration: 1,
    fingerprint: fingerprintOf(membership),
  };
  const writer = new FrameWriter();
  const transport = new MemoryTransport(cluster.network, 'attacker', clock, defaultLimits);
  cluster.network.transports.set('attacker', transport);
  onTestFinished(() => transport.close());
  const local = { group: 'tested', id, store: 'f'.repeat(16), instance: 1 };
  const frame = (_: unknown, bytes: Uint8Array): void => void heard.push(bytes.slice());
  const endpoint = transport.open(local, { frame, peer() {}, drain() {} });
  endpoint.setPeers([peerAddressOf(2)]);
  const send = (message: Message | EngineMessage): void => {
    if (message.kind in messageKinds) {
      writer.begin(...messageKinds[(message as Message).kind], envelope);
      writeMessage(message as Message, writer);
    } else {
      writer.begin(...engineMessageKinds[(message as EngineMessage).kind], envelope);
      writeEngineMessage(message as EngineMessage, writer);
    }
    cluster.network.deliver(id, 2, new Uint8Array(Buffer.concat(writer.end())));
  };
  const deniedSoFar = (): number => victim.status().counters['framesDroppedNonMember'] ?? 0;
  const deniedBefore = deniedSoFar();
  return { denied: () => deniedSoFar() - deniedBefore, heard, send, victim };
}

test.each([
  ['a stranger', 99],
  ["a peer with a member's ID and another store", 3],
])('a replica ignores decided values sent by %s', async (_, id) => {
  const { denied, send, victim } = await attack(id);
  const before = victim.executedThrough;
  const fromSlot = before + 1;
  send({ kind: 'learn-reply', fromSlot, values: [batch], firstSlot: 1, decidedThrough: fromSlot });
  await pass(100);
  expect(victim.status()).toMatchObject({ dispatchedThrough: before, reason: undefined });
  expect(denied()).toBe(1);
});

test('a stranger is told only that it is not admitted, whatever it sends', async () => {
  const { denied, heard, send, victim } = await attack(99);
  const all = [...messages, ...engineMessages];
  for (const message of all) send(message);
  await pass(1_500);
  expect(denied()).toBe(all.length);
  const frames = heard.map((bytes) => readFrame(bytes));
  expect(frames.map(({ group }) => group)).toEqual([noGroup]);
  expect(frames.map(readEngineMessage)).toEqual([
    { kind: 'not-admitted', reason: 'not-initial-member' },
  ]);
  expect(victim.status().alarms).toEqual([]);
});

test("the status of a peer with a member's ID and another store raises no alarm", async () => {
  const { heard, send, victim } = await attack(3);
  const reply = engineMessages.find((message) => message.kind === 'status-reply');
  const { payloadBytesMax } = victim.status().settings;
  for (let round = 0; round < 30; round += 1) {
    await pass(100);
    for (const request of heard.splice(0).map((bytes) => readEngineMessage(readFrame(bytes)))) {
      if (request?.kind !== 'status-request' || reply === undefined) continue;
      // The sample has a wrong clock, and claims that the group runs an unsupported version.
      const supported = { ...reply.supported, payloadBytesMax };
      const settings = { ...reply.settings, applicationVersion: 99 };
      send({ ...reply, requestId: request.id, supported, settings });
    }
  }
  const { alarms, members, reason } = victim.status();
  expect(members[2]?.applicationVersion).toBe(reply?.supported.applicationVersion);
  expect(reason).toBeUndefined();
  expect(alarms.filter(({ kind }) => kind !== 'options-differ')).toEqual([]);
});
