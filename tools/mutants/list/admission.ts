/** Mutants of the rules on which peers may send and receive each message. */
import { inFile, type Mutant } from '../mutant.ts';

const strangersTest = 'packages/core/test/strangers.test.ts';
const admissionTest = 'packages/config-change/test/admission.test.ts';
const trackerTest = 'packages/core/src/engine/membership-tracker.test.ts';
const announcementsTest = 'packages/config-change/test/protocol/announcements.test.ts';
const rule = 'R1';

export const admissionMutants: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/engine/admission/message-access.ts',
    ['packages/core/test/engine/inbound.test.ts', strangersTest, admissionTest],
    [
      {
        name: 'learns decided values from a wiped member',
        rule,
        find: "'learn-reply': { from: sources,",
        replace: "'learn-reply': { from: readers,",
      },
      {
        name: 'lets a joiner forward commands',
        rule,
        find: "['member', 'new-store', 'leaving'];",
        replace: 'readers;',
      },
      {
        name: 'tells a stranger the group ID',
        rule,
        find: "kind === 'discover' || kind === 'not-admitted';",
        replace: "kind === 'discover';",
      },
    ],
  ),
  ...inFile(
    'packages/core/src/engine/membership-tracker.ts',
    [trackerTest, admissionTest],
    [
      {
        name: 'lets a peer claim another member’s store',
        rule,
        find: 'if (members.some((member) => member.store === store)) return guestClasses;',
        replace: '',
      },
      {
        name: 'trusts removed members after the hand-over',
        rule,
        find: 'number > this.#latestCaughtUpNumber ? previous',
        replace: 'number >= this.#latestCaughtUpNumber ? previous',
      },
      {
        name: 'trusts a removed member that the operator still lists',
        rule,
        find: 'for (const { id } of removed) this.#excludedSeedIds.add(id);',
        replace: 'void removed;',
      },
      {
        name: 'forgets the joiners of a change whose outcome it missed',
        rule: 'R5',
        find: 'return [...listed, ...this.#possibleMembers];',
        replace: 'return [...listed, ...this.#possibleMembers.slice(0, 0)];',
      },
      {
        name: 'trusts the joiners of a failed change',
        rule,
        find: 'add(id);\n    this.#possibleMembers = this.#joiners;',
        replace: 'add(id);',
      },
      {
        name: 'joins a group that the operator did not list',
        rule,
        find: 'this.#membership.number === 0 && this.#seeds.length === 0;',
        replace: 'this.#membership.number === 0;',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/engine/rollback-detector.ts',
    ['packages/core/src/engine/rollback-detector.test.ts'],
    [
      {
        name: 'lets invented stores evict the version of a member',
        rule: 'S2',
        find: 'stores.find((store) => !members.some((member) => member.store === store))',
        replace: 'stores.find((store) => !members.some((member) => member.store === `-${store}`))',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/engine/members/member-monitor.ts',
    [strangersTest],
    [
      {
        name: 'believes the status of a wiped member',
        rule,
        find: 'if (!this.#context.isMember(from)) return this.readGate.release();',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/engine/admission/former-member-slots.ts',
    ['packages/core/src/engine/admission/former-member-slots.test.ts'],
    [
      {
        name: 'exchanges later slots with a removed member',
        rule,
        find: 'reply.values.slice(0, firstSlot - reply.fromSlot)',
        replace: 'reply.values',
      },
    ],
  ),
  ...inFile(
    'packages/config-change/src/protocol/extra-peers.ts',
    [admissionTest],
    [
      {
        name: 'disconnects removed members at the next change',
        rule: 'R5',
        killers: [announcementsTest],
        find: '[...this.#leaving, ...previous]',
        replace: 'previous',
      },
      {
        name: 'disconnects removed members while they are still running',
        rule: 'R5',
        killers: [announcementsTest],
        find: 'peers.isConnected(id)',
        replace: 'peers.isConnected(-id)',
      },
      {
        name: 'keeps admitting the joiners of a failed change',
        rule,
        find: 'if (target === undefined && this.#joiners.length === 0) return;',
        replace: 'if (target === undefined && this.#joiners.length >= 0) return;',
      },
      {
        name: 'admits a removed member for as long as it runs',
        rule,
        find: '>= lingerMs + peers.peerTimeoutMs',
        replace: '>= lingerMs + Infinity',
      },
    ],
  ),
  ...inFile(
    'packages/config-change/src/protocol/change-access.ts',
    ['packages/config-change/src/protocol/change-access.test.ts'],
    [
      {
        name: 'lets a wiped member request any change',
        rule,
        find: 'if (changesOnlyStoreIdOf(sender.id, message.target, current))',
        replace: 'if (changesOnlyStoreIdOf(sender.id, message.target, current) || sender.id > 0)',
      },
      {
        name: 'accepts a later configuration from any known peer',
        rule,
        find: 'message.membership.number > current.number) return sources;',
        replace: 'message.membership.number > current.number) return readers;',
      },
    ],
  ),
];
