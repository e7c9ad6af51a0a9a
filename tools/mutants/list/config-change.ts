import { inFile, type Mutant } from '../mutant.ts';

const goingOn = 'packages/config-change/test/protocol/transition.test.ts';
const leaving = 'packages/config-change/test/protocol/announcements.test.ts';
const wishes = 'packages/config-change/test/protocol/pending-changes.test.ts';
const refusals = 'packages/config-change/test/protocol/refusals.test.ts';
const rules = 'packages/config-change/src/protocol/change-rules.test.ts';

/** One configuration after the other. */
const chain = inFile(
  'packages/config-change/src/protocol/configuration-chain.ts',
  [goingOn],
  [
    {
      name: 'the next configuration begins at its stop',
      rule: 'R9',
      find: 'firstSlot: slot + 1,',
      replace: 'firstSlot: slot,',
    },
    {
      name: 'the next configuration begins one slot late',
      rule: 'R9',
      find: 'firstSlot: slot + 1,',
      replace: 'firstSlot: slot + 2,',
    },
    {
      name: 'nobody knows who has what came before',
      rule: 'R5',
      find: '      members,\n      previous,',
      replace: '      members,\n      previous: members,',
    },
    {
      name: 'void vote under decided-through',
      rule: 'R9',
      find: "{ kind: 'decided-through', slot: released }",
      replace: "{ kind: 'decided-through', slot: released + 1 }",
      killers: ['packages/config-change/test/protocol/restarts.test.ts'],
    },
    {
      name: 'phase 1 skipped after a stop',
      rule: 'R10',
      find: "if (nextLeader === self && (wasLed || isFresh)) this.#give({ kind: 'campaign' }, nowMs);",
      replace: 'if (nextLeader === self && (wasLed || isFresh)) this.#leads = true;',
    },
    {
      name: 'an heir that did not lead does not stand',
      rule: 'R10',
      find: '(wasLed || isFresh)',
      replace: 'wasLed',
    },
    {
      name: 'an heir stands whenever it comes',
      rule: 'L1',
      find: 'nextLeader === self && (wasLed || isFresh)',
      replace: 'nextLeader === self',
    },
    {
      name: 'the log does not know the next configuration',
      rule: 'R4',
      killers: [leaving],
      find: "const records = [...known, { kind: 'configuration', membership: next } as const];",
      replace: 'const records = known;',
    },
    {
      name: 'open reads are forgotten at a stop',
      rule: 'R9',
      find: 'for (const input of this.#carried.replay()) this.#give(input, nowMs);',
      replace: '',
    },
    {
      name: 'what a leader says early is forgotten',
      rule: 'R10',
      find: 'for (const input of this.#early.drain(next)) this.#give(input, nowMs);',
      replace: '',
    },
    {
      name: 'early words of others than members are taken in',
      rule: 'S2',
      file: 'packages/config-change/src/protocol/early-message-buffer.ts',
      find: 'return isOfIt && isNamed && input.fingerprint === fingerprint;',
      replace: 'return isOfIt && input.fingerprint === fingerprint;',
    },
    {
      name: 'a snapshot takes nobody on to a later configuration',
      rule: 'R8',
      killers: [leaving],
      find: 'if (input.membership.number > this.#membership.number) {',
      replace: 'if (input.membership.number < this.#membership.number) {',
    },
  ],
);

/** What is said, and when. */
const saying = inFile(
  'packages/config-change/src/protocol/config-exchange.ts',
  [leaving],
  [
    {
      name: 'leave a configuration before its stop',
      rule: 'R2',
      find: 'if (!isVoter(this.#membership, parts.layerContext)) parts.adoptConfiguration(next, nowMs);',
      replace: 'parts.adoptConfiguration(next, nowMs);',
    },
    {
      name: 'who has no vote waits for the stop',
      rule: 'R2',
      find: 'if (!isVoter(this.#membership, parts.layerContext)) parts.adoptConfiguration(next, nowMs);',
      replace: 'if (parts.layerContext.self < 0) parts.adoptConfiguration(next, nowMs);',
    },
    {
      name: 'announce a configuration before it is durable',
      rule: 'R4',
      find: "this.#parts.outbox.sendWhenDurable(to, { kind: 'announce'",
      replace: "this.#parts.outbox.send(to, { kind: 'announce'",
    },
    {
      name: 'status before durable',
      rule: 'R5',
      find: "this.#parts.outbox.sendWhenDurable(to, { kind: 'status'",
      replace: "this.#parts.outbox.send(to, { kind: 'status'",
    },
    {
      name: 'status and announcement go to and fro',
      rule: 'L6',
      find: 'if (next.number <= this.#membership.number) this.#sayStatus(from);',
      replace: 'this.#sayStatus(from);',
    },
    {
      name: 'a stray is not told where the group is',
      rule: 'L7',
      find: 'if (this.#peers.shouldInform(from, nowMs)) this.#compare(from, configuration);',
      replace: '',
    },
    {
      name: 'a member is told as one who follows',
      rule: 'L6',
      find: `if (memberOf(this.#membership, from, word.store) === undefined)
          this`,
      replace: 'this',
    },
    {
      name: 'whoever follows does not ask less often while nobody leads',
      rule: 'L6',
      file: 'packages/config-change/src/protocol/follow-timer.ts',
      find: 'Math.min(followMs, 2 * this.#searchMs)',
      replace: 'movingMs',
    },
    {
      name: 'whoever was silent for long is taken for gone',
      rule: 'R5',
      file: 'packages/config-change/src/protocol/peer-tracker.ts',
      find: 'this.#connected.has(id) || ',
      replace: '',
    },
    {
      name: 'who was removed takes any answer for a leader',
      rule: 'R5',
      find: 'if (isKnown) this.#following.onLeaderKnown();',
      replace: 'this.#following.onLeaderKnown();',
    },
    {
      name: 'who was removed retires at once',
      rule: 'R5',
      find: 'if (this.#retires && waitingFor.length === 0) {',
      replace: 'if (this.#retires) {',
    },
  ],
);

/** Until when old members are needed. */
const handingOver = inFile(
  'packages/config-change/src/protocol/config-announcer.ts',
  [leaving],
  [
    {
      name: 'old members are released before the new ones have everything',
      rule: 'R5',
      find: 'isMember && number >= current && through >= firstSlot - 1;',
      replace: 'isMember && number >= current;',
    },
    {
      name: 'a new member may forget what it says to have itself',
      rule: 'R5',
      find: 'membership.members.map(({ id }) => id));',
      replace: 'membership.members.map(({ id }) => id).filter((id) => id !== self));',
    },
    {
      name: 'another store has what a lost one is to have',
      rule: 'S2',
      find: 'const isHolding = isMember && number',
      replace: 'const isHolding = (isMember || number > 0) && number',
    },
    {
      name: 'who starts again does not know that there was a stop',
      rule: 'R4',
      file: 'packages/core/src/paxos/roles.ts',
      find: 'learner.noteDecidedThrough(membership.firstSlot - 1);',
      replace: '',
    },
  ],
);

/** Which change is made, and what its callers are told. */
const changing: readonly Mutant[] = [
  ...inFile(
    'packages/config-change/src/protocol/membership-change.ts',
    [refusals, wishes],
    [
      {
        name: 'a newcomer counts before it has caught up',
        rule: 'R3',
        find: "if (role === 'observer' || this.isForced) return true;",
        replace: "if (role === 'observer' || role === 'voter') return true;",
      },
      {
        name: 'a change may leave no quorum',
        rule: 'R3',
        find: 'if (voters.length - down.length >= size) return undefined;',
        replace: 'if (voters.length >= size) return undefined;',
      },
      {
        name: 'a store is named that is gone',
        rule: 'S2',
        find: 'const store = peers.storeOf(id, nowMs);',
        replace: 'const store = peers.get(id)?.store ?? (nowMs < 0 ? id.toString() : undefined);',
      },
      {
        name: 'a leader that stays gives its place away',
        rule: 'R10',
        killers: [goingOn],
        find: 'if (voters.some(({ id }) => id === scene.self)) return scene.self;',
        replace: '',
      },
      {
        name: 'a newcomer is the heir, and does not know it yet',
        rule: 'R10',
        killers: [goingOn],
        find: 'best(hearing) ?? best(up)',
        replace: 'best(up)',
      },
    ],
  ),
  ...inFile(
    'packages/config-change/src/protocol/change-coordinator.ts',
    [refusals, wishes],
    [
      {
        name: 'a leader that begins again is silent to those without a vote',
        rule: 'L1',
        killers: [leaving],
        find: '      this.#pushed = 0;\n',
        replace: '',
      },
      {
        name: 'connections with those who were removed end at the next change',
        rule: 'R5',
        killers: [leaving],
        find: 'const before = [...this.#old, ...previous];',
        replace: 'const before = previous;',
      },
      {
        name: 'connections with those who were removed end before they do',
        rule: 'R5',
        killers: [leaving],
        find: 'this.#parts.peers.isConnectedOrUp(id, nowMs)',
        replace: 'this.#parts.peers.isConnectedOrUp(-id, nowMs)',
      },
      {
        name: 'a refused change goes on',
        rule: 'R3',
        find: 'why: Refusal, nowMs: number): void {\n    this.#forget();',
        replace: 'why: Refusal, nowMs: number): void {',
      },
      {
        name: 'a refused change begins again because it was asked for twice',
        rule: 'R3',
        find: 'this.#refusals.get(from, word, nowMs) ?? this.#refusal(word, view)',
        replace: 'this.#refusal(word, view)',
      },
      {
        name: 'a change is refused while its stop is under way',
        rule: 'R9',
        find: `scene.freeSlots > 0 &&
      nowMs - Math.max(`,
        replace: 'nowMs - Math.max(',
      },
      {
        name: 'who slept is taken for dead',
        rule: 'L1',
        find: 'Math.max(this.#ledSinceMs, change.firstRequestedMs)',
        replace: 'this.#ledSinceMs',
      },
      {
        name: 'the next change does not wait for the last one',
        rule: 'R5',
        find: 'why === undefined && isHeld && scene.freeSlots > 0',
        replace: 'why === undefined && scene.freeSlots > 0',
      },
    ],
  ),
  ...inFile(
    'packages/config-change/src/protocol/pending-changes.ts',
    [refusals, wishes],
    [
      {
        name: 'a later leader refuses what an earlier one has proposed',
        rule: 'R9',
        find: 'if (wish.mayCome) this.#tell(',
        replace: 'if (wish.mayCome && requestId < 0) this.#tell(',
      },
      {
        name: 'a change that was missed is refused',
        rule: 'R2',
        find: 'if (came === undefined) {',
        replace: 'if (came === undefined && requestId < 0) {',
      },
    ],
  ),
  ...inFile(
    'packages/config-change/src/protocol/change-rules.ts',
    [rules],
    [
      {
        name: 'a configuration without a vote',
        rule: 'P5',
        find: 'if (votersOf(wanted).length === 0)',
        replace: 'if (wanted.members.length === 0)',
      },
      {
        name: 'who comes again keeps its former store',
        rule: 'S2',
        find: 'changed(members, edit.renew ?? [], () => ({ store: anyStore }))',
        replace: 'changed(members, edit.renew ?? [], () => ({}))',
      },
      {
        name: 'any store is the member that was wanted',
        rule: 'S2',
        find: 'return one.store === store && places',
        replace: 'return store.length > 0 && places',
      },
      {
        name: 'who was to be renewed is renewed when anybody is',
        rule: 'S2',
        find: 'store === anyStore && memberOf(current, id, own) === undefined;',
        replace: 'store === anyStore;',
      },
    ],
  ),
];

/** Of core, for the sake of configurations. */
const around: readonly Mutant[] = [
  {
    name: 'who refuses a read is asked in a circle',
    rule: 'L6',
    file: 'packages/core/src/paxos/reads/pending-reads.ts',
    find: ' || nowMs < this.#againMs',
    replace: '',
    killers: ['packages/core/src/paxos/reads/pending-reads.test.ts'],
  },
  {
    name: 'a layer does not hear what it reveals to itself',
    rule: 'P2',
    file: 'packages/core/src/engine/effect-runner.ts',
    find: 'if (to === this.#parts.self) return this.#parts.deliverLayerMessage(channel, message);',
    replace: '',
    killers: ['packages/core/test/engine/effect-runner.test.ts'],
  },
];

export const configChangeMutants: readonly Mutant[] = [
  ...chain,
  ...saying,
  ...handingOver,
  ...changing,
  ...around,
];
