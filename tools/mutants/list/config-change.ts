/** Mutants of membership changes and of the transition between configurations. */
import { inFile, type Mutant } from '../mutant.ts';

const transitionTest = 'packages/config-change/test/protocol/transition.test.ts';
const announcementsTest = 'packages/config-change/test/protocol/announcements.test.ts';
const pendingChangesTest = 'packages/config-change/test/protocol/pending-changes.test.ts';
const refusalsTest = 'packages/config-change/test/protocol/refusals.test.ts';
const changeRulesTest = 'packages/config-change/src/protocol/change-rules.test.ts';

const configurationChain = inFile(
  'packages/config-change/src/protocol/configuration-chain.ts',
  [transitionTest],
  [
    {
      name: 'starts the next configuration at the slot of the stop',
      rule: 'R9',
      find: 'firstSlot: slot + 1,',
      replace: 'firstSlot: slot,',
    },
    {
      name: 'confirms the earlier slots while it has no state',
      rule: 'R5',
      find: 'if (this.#isLoading) return;',
      replace: 'void this.#isLoading;',
      killers: ['packages/config-change/test/protocol/restarts.test.ts'],
    },
    {
      name: 'starts the next configuration one slot late',
      rule: 'R9',
      find: 'firstSlot: slot + 1,',
      replace: 'firstSlot: slot + 2,',
    },
    {
      name: 'does not record the previous members in the next configuration',
      rule: 'R5',
      find: '      members,\n      previous,',
      replace: '      members,\n      previous: members,',
    },
    {
      name: 'records the void slot after a stop as decided',
      rule: 'R9',
      find: "{ kind: 'decided-through', slot: decidedThrough }",
      replace: "{ kind: 'decided-through', slot: decidedThrough + 1 }",
      killers: ['packages/config-change/test/protocol/restarts.test.ts'],
    },
    {
      name: 'skips phase 1 after a stop',
      rule: 'R10',
      find: "reachedStopPromptly) this.#stepInner({ kind: 'campaign' }, nowMs);",
      replace: 'reachedStopPromptly) this.#isLeader = true;',
    },
    {
      name: 'campaigns after a stop only if the next leader already led',
      rule: 'R10',
      find: 'const reachedStopPromptly = wasLeader || hasRecentLeader;',
      replace: 'const reachedStopPromptly = wasLeader;',
    },
    {
      name: 'campaigns as the next leader however late the stop is reached',
      rule: 'L1',
      find: 'if (nextLeader === self && reachedStopPromptly)',
      replace: 'if (nextLeader === self)',
    },
    {
      name: 'does not persist the next configuration',
      rule: 'R4',
      killers: [announcementsTest],
      find: "const records = [...decided, { kind: 'configuration', membership: next } as const];",
      replace: 'const records = decided;',
    },
    {
      name: 'drops pending reads at a stop',
      rule: 'R9',
      find: 'for (const input of this.#carriedInputs.replay()) this.#stepInner(input, nowMs);',
      replace: '',
    },
    {
      name: 'drops early messages for the next configuration',
      rule: 'R10',
      find: 'for (const input of this.#earlyMessages.drain(next)) this.#stepInner(input, nowMs);',
      replace: '',
    },
    {
      name: 'delivers early messages from non-members',
      rule: 'S2',
      file: 'packages/config-change/src/protocol/early-message-buffer.ts',
      find: 'return isCurrent && isMember && input.fingerprint === fingerprint;',
      replace: 'return isCurrent && input.fingerprint === fingerprint;',
    },
    {
      name: 'ignores a later configuration in an installed snapshot',
      rule: 'R8',
      killers: [announcementsTest],
      find: 'if (input.membership.number > this.#membership.number) {',
      replace: 'if (input.membership.number < this.#membership.number) {',
    },
  ],
);

const configExchange = inFile(
  'packages/config-change/src/protocol/config-exchange.ts',
  [announcementsTest],
  [
    {
      name: 'leaves a configuration before its stop',
      rule: 'R2',
      find:
        'if (!isVoter(this.#membership, context.layerContext)) ' +
        'context.adoptConfiguration(next, nowMs);',
      replace: 'context.adoptConfiguration(next, nowMs);',
    },
    {
      name: 'makes a non-voter wait for the stop',
      rule: 'R2',
      find:
        'if (!isVoter(this.#membership, context.layerContext)) ' +
        'context.adoptConfiguration(next, nowMs);',
      replace: 'if (context.layerContext.self < 0) context.adoptConfiguration(next, nowMs);',
    },
    {
      name: 'announces a configuration before it is durable',
      rule: 'R4',
      find: "this.#context.outbox.sendWhenDurable(to, { kind: 'announce'",
      replace: "this.#context.outbox.send(to, { kind: 'announce'",
    },
    {
      name: 'sends a status before it is durable',
      rule: 'R5',
      find: "this.#context.outbox.sendWhenDurable(to, { kind: 'status'",
      replace: "this.#context.outbox.send(to, { kind: 'status'",
    },
    {
      name: 'exchanges status and announcement messages endlessly',
      rule: 'L6',
      find: 'if (next.number <= this.#membership.number) this.#sendStatus(from);',
      replace: 'this.#sendStatus(from);',
    },
    {
      name: 'does not inform a peer that is in another configuration',
      rule: 'L7',
      find: `if (this.#peers.shouldReplyToMismatch(from, nowMs))
      this.#reconcileConfiguration(from, configuration);`,
      replace: '',
    },
    {
      name: 'tracks a member as a non-member after a follow request',
      rule: 'L6',
      find: 'if (!memberOf(this.#membership, from, message.store)) this',
      replace: 'this',
    },
    {
      name: 'sends follow requests without backoff while no leader is known',
      rule: 'L6',
      file: 'packages/config-change/src/protocol/poll-timer.ts',
      find: 'Math.min(idleIntervalMs, 2 * this.#backoffMs)',
      replace: 'learningIntervalMs',
    },
    {
      name: 'treats a connected but silent peer as down',
      rule: 'R5',
      file: 'packages/config-change/src/protocol/peer-tracker.ts',
      find: 'this.#connected.has(id) || ',
      replace: '',
      killers: ['packages/config-change/src/protocol/peer-tracker.test.ts'],
    },
    {
      name: 'treats any leader-info reply as naming a leader',
      rule: 'R5',
      find: 'if (isLeaderKnown) this.#pollTimer.onLeaderKnown();',
      replace: 'this.#pollTimer.onLeaderKnown();',
    },
    {
      name: 'retires a removed member immediately',
      rule: 'R5',
      find: 'if (this.#isRetiring && waitingFor.length === 0) {',
      replace: 'if (this.#isRetiring) {',
    },
  ],
);

const configAnnouncer = inFile(
  'packages/config-change/src/protocol/config-announcer.ts',
  [announcementsTest],
  [
    {
      name: 'releases old members before the new ones have caught up',
      rule: 'R5',
      find: 'hasReachedConfiguration && availableThrough >= firstSlot - 1;',
      replace: 'hasReachedConfiguration;',
    },
    {
      name: 'counts a new member as caught up before its own log is durable',
      rule: 'R5',
      find: 'new Set(members.map(({ id }) => id));',
      replace: 'new Set(members.map(({ id }) => id).filter((id) => id !== self));',
    },
    {
      name: 'accepts a status from another store than the member’s',
      rule: 'S2',
      find: 'number === ownNumber && isMember',
      replace: 'number === ownNumber && (isMember || number > 0)',
    },
    {
      name: 'forgets after a restart that the slots before the configuration are decided',
      rule: 'R4',
      file: 'packages/core/src/paxos/roles.ts',
      find: 'learner.noteDecidedThrough(membership.firstSlot - 1);',
      replace: '',
      killers: ['packages/core/src/paxos/roles.test.ts'],
    },
  ],
);

const changes: readonly Mutant[] = [
  ...inFile(
    'packages/config-change/src/protocol/membership-change.ts',
    [refusalsTest, pendingChangesTest],
    [
      {
        name: 'adds a voter before it has caught up',
        rule: 'R3',
        find: "if (role === 'observer' || this.isForced) return true;",
        replace: "if (role === 'observer' || role === 'voter') return true;",
      },
      {
        name: 'allows a change that leaves no live quorum',
        rule: 'R3',
        find: 'if (voters.length - down.length >= size) return undefined;',
        replace: 'if (voters.length >= size) return undefined;',
      },
      {
        name: 'resolves a member’s store from a peer that is down',
        rule: 'S2',
        find: 'const store = peers.storeOf(id, nowMs);',
        replace: 'const store = peers.get(id)?.store ?? (nowMs < 0 ? id.toString() : undefined);',
      },
      {
        name: 'transfers leadership although the leader remains a voter',
        rule: 'R10',
        killers: [transitionTest],
        find: 'if (voters.some(({ id }) => id === context.self)) return context.self;',
        replace: '',
      },
      {
        name: 'does not prefer an existing voter as the next leader',
        rule: 'R10',
        killers: [transitionTest],
        find: 'mostAdvanced(incumbents) ?? mostAdvanced(up)',
        replace: 'mostAdvanced(up)',
      },
    ],
  ),
  ...inFile(
    'packages/config-change/src/protocol/change-coordinator.ts',
    [refusalsTest, pendingChangesTest],
    [
      {
        name: 'does not notify non-voters again after regaining leadership',
        rule: 'L1',
        killers: [announcementsTest],
        find: 'this.#lastSeenDecided = 0;',
        replace: '',
      },
      {
        name: 'continues a refused change',
        rule: 'R3',
        find: `refusal: Refusal, nowMs: number): void {
    this.#abandon();`,
        replace: 'refusal: Refusal, nowMs: number): void {',
      },
      {
        name: 'restarts a refused change on a duplicate request',
        rule: 'R3',
        find: 'this.#refusals.get(from, request, nowMs) ?? this.#validate(request, view)',
        replace: 'this.#validate(request, view)',
      },
      {
        name: 'refuses a change while its stop is in flight',
        rule: 'R9',
        find: `context.freeSlots > 0 &&
      nowMs - Math.max(`,
        replace: 'nowMs - Math.max(',
      },
      {
        name: 'refuses a change based on stale contact times after quiescence',
        rule: 'L1',
        find: 'Math.max(this.#leaderSinceMs, change.firstRequestedMs)',
        replace: 'this.#leaderSinceMs',
      },
      {
        name: 'starts a change before a quorum has caught up with the last one',
        rule: 'R5',
        find: 'refusal === undefined && isQuorumCaughtUp;',
        replace: 'refusal === undefined;',
      },
    ],
  ),
  ...inFile(
    'packages/config-change/src/protocol/pending-changes.ts',
    [refusalsTest, pendingChangesTest],
    [
      {
        name: 'resolves a removal without waiting for a member that is down',
        rule: 'R5',
        find: '!isDown || removesMember ||',
        replace: '!isDown ||',
      },
      {
        name: 'reports a change as refused although an earlier leader may have proposed it',
        rule: 'R9',
        find: 'if (hasLeaderChanged) this.#notify(',
        replace: 'if (hasLeaderChanged && requestId < 0) this.#notify(',
      },
      {
        name: 'reports a change as refused after skipping its configuration',
        rule: 'R2',
        find: 'if (outcome === undefined) {',
        replace: 'if (outcome === undefined && requestId < 0) {',
      },
    ],
  ),
  ...inFile(
    'packages/config-change/src/protocol/change-rules.ts',
    [changeRulesTest],
    [
      {
        name: 'allows a configuration without voters',
        rule: 'P5',
        find: 'if (votersOf(target).length === 0)',
        replace: 'if (target.members.length === 0)',
      },
      {
        name: 'retains the old store of a renewed member',
        rule: 'S2',
        find: 'updateMembers(members, edit.renew ?? [], () => ({ store: placeholderStoreId }))',
        replace: 'updateMembers(members, edit.renew ?? [], () => ({}))',
      },
      {
        name: 'ignores the store when comparing members',
        rule: 'S2',
        find: 'return a.store === b.store && serialize',
        replace: 'return serialize',
      },
      {
        name: 'treats a renewal as applied although the store is unchanged',
        rule: 'S2',
        find: 'store === placeholderStoreId && memberOf(current, id, nextStore) === undefined;',
        replace: 'store === placeholderStoreId;',
      },
    ],
  ),
];

const coreSupport: readonly Mutant[] = [
  {
    name: 'retries a rejected read without a delay',
    rule: 'L6',
    file: 'packages/core/src/paxos/reads/pending-reads.ts',
    find: '|| nowMs < this.#retryAtMs',
    replace: '',
    killers: ['packages/core/src/paxos/reads/pending-reads.test.ts'],
  },
  {
    name: 'does not deliver a layer’s durable message to its own replica',
    rule: 'P2',
    file: 'packages/core/src/engine/effect-performer.ts',
    find: 'if (to !== this.#options.self) return this.#sendLayerMessage(channel, to, message);',
    replace: 'return this.#sendLayerMessage(channel, to, message);',
    killers: ['packages/core/src/engine/local-engine.test.ts'],
  },
];

export const configChangeMutants: readonly Mutant[] = [
  ...configurationChain,
  ...configExchange,
  ...configAnnouncer,
  ...changes,
  ...coreSupport,
];
