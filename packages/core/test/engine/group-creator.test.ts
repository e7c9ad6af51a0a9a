/** Tests GroupCreator on replica 1, with the test acting as its peers. */
import { expect, test } from 'vitest';
import type { EngineMessage } from '../../src/codec/engine-codec.ts';
import { groupIdOf } from '../../src/codec/membership-codec.ts';
import {
  type CreationAction,
  type CreationMessage,
  GroupCreator,
} from '../../src/engine/startup/group-creator.ts';
import type { LogRecord } from '../../src/paxos/log-record.ts';
import type { InitialState, Membership } from '../../src/paxos/membership.ts';
import { group, member, storeOf } from '../paxos/fixture.ts';

const groupName = 'tested';
const addresses = [1, 2, 3].map((id) => ({ id, addresses: {} }));
const membershipOf = (...ids: number[]): Membership => {
  const members = ids.map((id) => ({ ...member(id), addresses: {} }));
  return { ...group(3), members, group: groupIdOf(groupName, members) };
};
const initial = membershipOf(1, 2, 3);

const backup = { slot: 41, digest: 'ab'.repeat(32) };
/** The same members, starting from the state in `backup`. */
const fromBackup = {
  ...initial,
  firstSlot: 42,
  initialState: backup,
  group: groupIdOf(groupName, initial.members, backup),
};

/** Creates replica 1, connected to 2 and 3. Its writes stay pending until `completeWrites`. */
function createFixture(membership?: Membership, agreed?: Membership, initialState?: InitialState) {
  const sent: { to: number; message: EngineMessage }[] = [];
  const writes: LogRecord[] = [];
  const joined: Membership[] = [];
  const rollbacks = { count: 0 };
  const groupCreator = new GroupCreator(
    {
      groupName,
      self: { id: 1, store: storeOf(1) },
      configuredPeers: [],
      peers: {
        all: [2, 3].map((id) => ({ id, store: storeOf(id) })),
        statusOf: (peer) => ({ ...peer, connected: true }),
      },
      send: (to, message) => sent.push({ to, message }),
      log: {},
      admission: { setSeeds() {}, onGroupRefused() {}, mayGroupAlreadyExist: false },
      rollbackDetector: { isCheckComplete: true },
    },
    membership,
    agreed,
  );
  if (initialState !== undefined) groupCreator.setInitialState(initialState);
  const perform = (action: CreationAction | undefined): void => {
    if (action?.kind === 'rolled-back') rollbacks.count += 1;
    else if (action?.kind === 'resume') joined.push(action.membership);
    else if (action !== undefined) writes.push(action);
  };
  const receive = (from: number, message: CreationMessage, store = storeOf(from)): void =>
    perform(groupCreator.onMessage({ id: from, store }, message));
  const completeWrites = (): void => {
    for (const record of writes.splice(0)) {
      if (record.kind === 'configuration') joined.push(record.membership);
      perform(groupCreator.onDurable());
    }
  };
  const recipientsOf = (kind: EngineMessage['kind']): number[] =>
    sent.filter(({ message }) => message.kind === kind).map(({ to }) => to);
  const tick = (nowMs: number): void => perform(groupCreator.onTick(nowMs, 100));
  const state = { rollbacks, groupCreator, joined };
  return { ...state, tick, receive, completeWrites, recipientsOf, writes };
}

/** Calls `createGroup` on replica 1, which durably accepts its own proposal. */
function startCreation(initialState?: InitialState) {
  const fixture = createFixture(undefined, undefined, initialState);
  const result = fixture.groupCreator.createGroup(addresses, 10_000);
  fixture.tick(0);
  fixture.completeWrites();
  return { ...fixture, result };
}

test('creates the group only when every member has accepted, not just a quorum (S10)', async () => {
  // The third member might have accepted a different membership, with other stores.
  const { joined, receive, completeWrites, result } = startCreation();
  receive(2, { kind: 'creation-accepted', group: initial.group });
  completeWrites();
  expect(joined).toEqual([]);
  receive(3, { kind: 'creation-accepted', group: initial.group });
  completeWrites();
  expect(joined).toEqual([initial]);
  receive(2, { kind: 'group-created', membership: initial });
  expect(await result).toBe('created');
});

test('resolves only when a quorum has stored the configuration (S10)', async () => {
  // Otherwise, if the only disk that has it is wiped, the other two members wait forever.
  const { tick, receive, completeWrites, result, recipientsOf } = startCreation();
  for (const id of [2, 3]) receive(id, { kind: 'creation-accepted', group: initial.group });
  completeWrites();
  receive(2, { kind: 'group-created', membership: initial }, storeOf(9));
  receive(3, { kind: 'group-created', membership: membershipOf(2, 3) });
  expect(await Promise.race([result, Promise.resolve('pending')])).toBe('pending');
  // Their confirmations may have been lost, so replica 1 requests them again.
  tick(100);
  expect(recipientsOf('discover')).toEqual([2, 3, 2, 3]);
  receive(3, { kind: 'group-created', membership: initial });
  expect(await result).toBe('created');
});

test('a repeated call also waits for a quorum to store the configuration (S10)', async () => {
  const { groupCreator, tick, receive, completeWrites, result } = startCreation();
  for (const id of [2, 3]) receive(id, { kind: 'creation-accepted', group: initial.group });
  completeWrites();
  tick(10_000);
  await expect(result).rejects.toThrow('no majority has confirmed the group');
  const repeated = groupCreator.createGroup(addresses, 20_000);
  expect(await Promise.race([repeated, Promise.resolve('pending')])).toBe('pending');
  receive(3, { kind: 'group-created', membership: initial });
  expect(await repeated).toBe('already-exists');
});

test("a call that finds another replica's group waits for a quorum to store it (S10)", async () => {
  const five = membershipOf(1, 2, 3, 4, 5);
  const { groupCreator, receive, completeWrites } = createFixture(undefined, five);
  const result = groupCreator.createGroup(five.members, 10_000);
  receive(2, { kind: 'group-created', membership: five });
  completeWrites();
  expect(await Promise.race([result, Promise.resolve('pending')])).toBe('pending');
  receive(3, { kind: 'group-created', membership: five });
  expect(await result).toBe('already-exists');
});

test('ignores an acceptance from a member ID with a different store (S2, S10)', () => {
  const { joined, receive, completeWrites } = startCreation();
  receive(2, { kind: 'creation-accepted', group: initial.group });
  receive(3, { kind: 'creation-accepted', group: initial.group }, storeOf(9));
  completeWrites();
  expect(joined).toEqual([]);
});

test('sends creation-accepted only after the membership is durable (P2, S10)', () => {
  const { receive, completeWrites, recipientsOf } = createFixture();
  receive(2, { kind: 'creation-request', membership: initial });
  expect(recipientsOf('creation-accepted')).toEqual([]);
  completeWrites();
  expect(recipientsOf('creation-accepted')).toEqual([2]);
  // A repeated request gets the same reply.
  receive(2, { kind: 'creation-request', membership: initial });
  expect(recipientsOf('creation-accepted')).toEqual([2, 2]);
});

test('refuses a second, different membership (S10)', () => {
  const { receive, recipientsOf } = createFixture(undefined, membershipOf(1, 2, 4));
  receive(2, { kind: 'creation-request', membership: initial });
  expect(recipientsOf('creation-accepted')).toEqual([]);
  expect(recipientsOf('creation-refused')).toEqual([2]);
});

test('refuses a membership with another group name or without this store (S2, S10)', () => {
  const { receive, recipientsOf, writes } = createFixture();
  const foreign = { ...initial, group: groupIdOf('another', initial.members) };
  receive(2, { kind: 'creation-request', membership: foreign });
  receive(2, { kind: 'creation-request', membership: membershipOf(2, 3) });
  const others = [{ ...member(1), store: storeOf(9), addresses: {} }, ...initial.members.slice(1)];
  receive(2, {
    kind: 'creation-request',
    membership: { ...initial, members: others, group: groupIdOf(groupName, others) },
  });
  expect(recipientsOf('creation-refused')).toEqual([2, 2, 2]);
  expect(writes).toEqual([]);
});

test('reports a rollback if this store is an initial member but never accepted (S10)', () => {
  // A store forgets what it has accepted only if it is rolled back (S2a).
  const { rollbacks, receive, completeWrites, joined } = createFixture();
  receive(2, { kind: 'group-created', membership: initial });
  completeWrites();
  expect(joined).toEqual([]);
  expect(rollbacks.count).toBe(1);
});

test('ignores a group that includes this store after accepting a different one', () => {
  const { rollbacks, receive, completeWrites, joined } = createFixture(
    undefined,
    membershipOf(1, 2, 4),
  );
  receive(2, { kind: 'group-created', membership: initial });
  completeWrites();
  expect([joined, rollbacks.count]).toEqual([[], 0]);
});

test('announces the new group only after its configuration is durable (P2, R4)', () => {
  const { receive, completeWrites, recipientsOf } = startCreation();
  for (const from of [2, 3]) receive(from, { kind: 'creation-accepted', group: initial.group });
  expect(recipientsOf('group-created')).toEqual([]);
  completeWrites();
  expect(recipientsOf('group-created')).toEqual([2, 3]);
});

test('rejects a createGroup call after accepting a different membership (S10)', async () => {
  const { groupCreator, tick } = createFixture(undefined, membershipOf(1, 2, 4));
  let outcome: unknown = 'pending';
  const settle = (value: unknown): void => void (outcome = value);
  void groupCreator.createGroup(addresses, 10_000).then(settle, settle);
  for (const nowMs of [0, 100, 2_100]) tick(nowMs);
  await new Promise((resolve) => setImmediate(resolve));
  const message = expect.stringMatching(/members 1, 2, 4.*create the group again/);
  expect(outcome).toMatchObject({ code: 'RSL_GROUP_EXISTS', message });
});

test('a group created from a backup starts after its slot and records it', async () => {
  const { joined, receive, completeWrites, result, writes } = startCreation(backup);
  for (const from of [2, 3]) receive(from, { kind: 'creation-accepted', group: fromBackup.group });
  expect(writes).toEqual([{ kind: 'configuration', membership: fromBackup }]);
  completeWrites();
  expect(joined).toEqual([fromBackup]);
  receive(2, { kind: 'group-created', membership: fromBackup });
  expect(await result).toBe('created');
});

test('accepts a membership only if its initial state matches the local one (S10)', () => {
  const other = { ...backup, digest: 'cd'.repeat(32) };
  for (const [localState, membership] of [
    [undefined, fromBackup],
    [backup, initial],
    [other, fromBackup],
  ] as const) {
    const { receive, recipientsOf, writes } = createFixture(undefined, undefined, localState);
    receive(2, { kind: 'creation-request', membership });
    expect([recipientsOf('creation-refused'), writes]).toEqual([[2], []]);
  }
  const { receive, completeWrites, recipientsOf } = createFixture(undefined, undefined, backup);
  receive(2, { kind: 'creation-request', membership: fromBackup });
  completeWrites();
  expect(recipientsOf('creation-accepted')).toEqual([2]);
});

test('refuses a first slot that does not directly follow the initial state (S10)', () => {
  for (const firstSlot of [1, 41, 43]) {
    const { receive, recipientsOf } = createFixture(undefined, undefined, backup);
    receive(2, { kind: 'creation-request', membership: { ...fromBackup, firstSlot } });
    expect(recipientsOf('creation-refused')).toEqual([2]);
  }
});

test('a replica restored from a backup joins only a group that started from it', () => {
  const peersOnly = { ...initial, members: initial.members.slice(1) };
  const emptyGroup = { ...peersOnly, group: groupIdOf(groupName, peersOnly.members) };
  const restored = { ...peersOnly, firstSlot: 42, initialState: backup };
  const restoredGroup = { ...restored, group: groupIdOf(groupName, restored.members, backup) };
  for (const [localState, membership, shouldJoin] of [
    [backup, emptyGroup, false],
    [backup, { ...emptyGroup, number: 2 }, false],
    [backup, restoredGroup, true],
    [undefined, restoredGroup, true],
  ] as const) {
    const { joined, receive, completeWrites } = createFixture(undefined, undefined, localState);
    receive(2, { kind: 'group-created', membership });
    completeWrites();
    expect(joined).toEqual(shouldJoin ? [membership] : []);
  }
});

test('accepts a repeated request for a group that was created from a backup', () => {
  const { receive, recipientsOf } = createFixture(fromBackup, fromBackup);
  receive(2, { kind: 'creation-request', membership: fromBackup });
  expect([recipientsOf('creation-accepted'), recipientsOf('creation-refused')]).toEqual([[2], []]);
});

test('the ID of a recovered group depends on the lost group and the slot (S9)', () => {
  const state = { ...backup, from: 'aaaabbbbccccdddd' };
  const groupId = groupIdOf(groupName, initial.members, state);
  const recovered = { ...fromBackup, initialState: state, group: groupId };
  const others = [backup, { ...state, from: 'aaaabbbbccccddde' }, { ...state, slot: 40 }];
  const ids = others.map((other) => groupIdOf(groupName, initial.members, other));
  expect(new Set([recovered.group, ...ids]).size).toBe(4);
  for (const [initialState, reply] of [
    [state, 'creation-accepted'],
    [backup, 'creation-refused'],
  ] as const) {
    const { receive, completeWrites, recipientsOf } = createFixture(undefined, undefined, state);
    receive(2, { kind: 'creation-request', membership: { ...recovered, initialState } });
    completeWrites();
    expect(recipientsOf(reply)).toEqual([2]);
  }
});

const second = { ...initial, number: 2, firstSlot: 10, members: initial.members.slice(1) };

test('a refusal does not fail a replica that then learns of the existing group', async () => {
  // The replica has lost its log, and the reply to `discover` arrives while it is writing.
  const existing = { ...second, group: membershipOf(2, 3).group };
  const { tick, receive, completeWrites, result } = startCreation();
  receive(2, { kind: 'creation-refused', group: initial.group, reason: 'it has a group' });
  tick(100);
  receive(2, { kind: 'group-created', membership: existing });
  tick(5_000);
  completeWrites();
  expect(await result).toBe('already-exists');
});

test('rejects a list that contradicts the first configuration', async () => {
  const { groupCreator, receive, completeWrites } = createFixture(undefined, initial);
  const before = groupCreator.createGroup(addresses.slice(1), 10_000);
  receive(2, { kind: 'group-created', membership: initial });
  completeWrites();
  for (const call of [before, groupCreator.createGroup(addresses.slice(1), 10_000)])
    await expect(call).rejects.toThrow('the group exists with members 1, 2, 3, not 2, 3');
  expect(await groupCreator.createGroup(addresses, 10_000)).toBe('already-exists');
});

test('rejects every call on a replica that has restarted with its group (S10)', async () => {
  const { groupCreator, tick } = createFixture(initial, initial);
  const result = groupCreator.createGroup(addresses, 10_000);
  tick(10_000);
  await expect(result).rejects.toThrow('only once');
});

test('a replica that is not listed proposes nothing, and says so on timeout (S10)', async () => {
  const { groupCreator, tick, writes } = createFixture();
  const result = groupCreator.createGroup(addresses.slice(1), 1_000);
  for (let nowMs = 0; nowMs <= 1_000; nowMs += 100) tick(nowMs);
  await expect(result).rejects.toThrow('replica 1 is not among members 2, 3');
  expect(writes).toEqual([]);
});

test('concurrent calls share one attempt, and each keeps its own deadline', async () => {
  const { groupCreator, tick, receive, completeWrites, result } = startCreation();
  const impatient = groupCreator.createGroup(addresses, 50);
  const patient = groupCreator.createGroup(addresses.toReversed(), 10_000);
  await expect(groupCreator.createGroup(addresses.slice(1), 50)).rejects.toThrow('in progress');
  tick(50);
  await expect(impatient).rejects.toMatchObject({ code: 'RSL_CREATION_INCOMPLETE' });
  for (const id of [2, 3]) receive(id, { kind: 'creation-accepted', group: initial.group });
  completeWrites();
  receive(2, { kind: 'group-created', membership: initial });
  expect(await Promise.all([result, patient])).toEqual(['created', 'created']);
});
