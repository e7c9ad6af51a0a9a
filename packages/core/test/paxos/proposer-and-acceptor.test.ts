/** Tests basic Paxos with only the proposer, acceptor and learner roles. */
import { expect, test } from 'vitest';
import { Acceptor } from '../../src/paxos/acceptor.ts';
import { zeroBallot } from '../../src/paxos/ballot.ts';
import { Executor } from '../../src/paxos/executor.ts';
import { Learner } from '../../src/paxos/learner.ts';
import type { ReplicaId } from '../../src/paxos/membership.ts';
import type { Message } from '../../src/paxos/messages.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import { Proposer } from '../../src/paxos/proposer.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import {
  batch,
  executedOf,
  group,
  durableMessagesOf,
  sentMessagesOf,
  settingsOf,
  textOf,
} from './fixture.ts';

/** Creates the roles of one replica, without elections, reads or catch-up. */
function createRoles(self: ReplicaId) {
  const settings = settingsOf(self);
  const membership = group(3);
  const learner = new Learner(new Executor(membership, 0), new Map(), 1_000);
  const acceptor = new Acceptor({
    self,
    firstSlot: 1,
    promised: zeroBallot,
    votes: new Map(),
    configuration: 1,
    lost: new Map(),
    voteAheadSlotsMax: 16,
    replyValueBytesMax: 1_000,
    learner,
  });
  const quorum = new Quorum(membership);
  const proposer = new Proposer({ settings, membership, quorum, acceptor, learner });
  return { acceptor, learner, proposer, out: new Outbox(), executed: [] as string[] };
}

type Roles = ReturnType<typeof createRoles>;

/** Delivers all messages except those to or from `isolated`. Writes are durable immediately. */
function run(replicas: ReadonlyMap<ReplicaId, Roles>, isolated?: ReplicaId): void {
  for (let busy = true; busy;) {
    busy = false;
    for (const [from, sender] of replicas) {
      const effects = sender.out.drain();
      for (const to of replicas.keys()) {
        for (const message of [...sentMessagesOf(effects, to), ...durableMessagesOf(effects, to)]) {
          busy = true;
          const recipient = replicas.get(to);
          if (recipient !== undefined && to !== isolated && from !== isolated)
            deliver(recipient, from, message);
        }
      }
    }
  }
}

function deliver(
  { acceptor, learner, proposer, out, executed }: Roles,
  from: ReplicaId,
  message: Message,
) {
  if (message.kind === '1a') acceptor.on1a(from, message, out);
  if (message.kind === '1b') proposer.on1b(from, message, 0, out);
  if (message.kind === '2a') acceptor.on2a(from, message, out);
  if (message.kind === '2b' && proposer.on2b(from, message, 0, out)) proposer.countVotes();
  if (message.kind === '2a' || message.kind === 'heartbeat')
    learner.onAnnouncement(message.ballot, message.base, message.decidedThrough);
  const dispatched = new Outbox();
  learner.dispatchDecided(acceptor.votes, dispatched);
  executed.push(...executedOf(dispatched.drain()));
  acceptor.forgetDispatchedVotes();
}

const createReplicas = () => new Map([1, 2, 3].map((id) => [id, createRoles(id)] as const));
const rolesOf = (replicas: ReadonlyMap<ReplicaId, Roles>, id: ReplicaId): Roles =>
  replicas.get(id) ?? createRoles(id);

test('one proposer and three acceptors decide a value', () => {
  // The two phases of "Paxos Made Simple", section 2.2.
  const replicas = createReplicas();
  const { proposer, out, learner } = rolesOf(replicas, 1);
  proposer.startPhase1(1, 0, out);
  run(replicas);
  expect(proposer.isLeading).toBe(true);
  proposer.propose(batch('x'), 0, out);
  run(replicas);
  expect(learner.dispatchedThrough).toBe(1);
  for (const id of [2, 3]) {
    expect([...rolesOf(replicas, id).acceptor.votes.values()].map((v) => textOf(v.value))).toEqual([
      'x',
    ]);
  }
});

test('a second proposer finds what the first one decided', () => {
  // Every other quorum includes an acceptor from the first quorum, which reports the value.
  const replicas = createReplicas();
  const first = rolesOf(replicas, 1);
  first.proposer.startPhase1(1, 0, first.out);
  run(replicas, 3);
  first.proposer.propose(batch('x'), 0, first.out);
  run(replicas, 3);
  expect(first.executed).toEqual(['x']);

  const second = rolesOf(replicas, 3);
  second.proposer.startPhase1(2, 0, second.out);
  run(replicas, 1);
  expect(second.proposer.isLeading).toBe(true);
  expect(second.executed).toEqual(['x']);
  first.proposer.propose(batch('too late'), 0, first.out);
  run(replicas);
  expect(first.executed).toEqual(['x']);
});

test('all learners execute the same values after a heartbeat', () => {
  // A heartbeat carries the last decided slot, which turns votes in its ballot into decisions.
  const replicas = createReplicas();
  const { proposer, out } = rolesOf(replicas, 1);
  proposer.startPhase1(1, 0, out);
  run(replicas);
  for (const text of ['a', 'b', 'c']) proposer.propose(batch(text), 0, out);
  run(replicas);
  expect(rolesOf(replicas, 2).executed).not.toEqual(['a', 'b', 'c']);
  proposer.sendHeartbeat(0, out);
  run(replicas);
  for (const id of [1, 2, 3]) expect(rolesOf(replicas, id).executed).toEqual(['a', 'b', 'c']);
});
