/** Mutants of group bootstrap and of the disk space thresholds. */
import { inFile, type Mutant } from '../mutant.ts';

const bootstrapperTest = 'packages/core/test/engine/bootstrapper.test.ts';

const bootstrapper = inFile(
  'packages/core/src/engine/bootstrapper.ts',
  [bootstrapperTest],
  [
    {
      name: 'reports bootstrap as complete before a quorum has persisted it',
      rule: 'S10',
      find: '|| !new Quorum(membership).isMetBy(confirmed)',
      replace: '',
    },
    {
      name: 'lets a program call bootstrap at every start',
      rule: 'S10',
      find: 'if (this.#hasRestarted) {',
      replace: 'if (false) {',
    },
    {
      name: 'proposes a bootstrap membership that omits this replica',
      rule: 'S10',
      find: '!isListed || ',
      replace: '',
    },
    {
      name: 'bootstraps with a quorum instead of all members',
      rule: 'S10',
      find: 'if (missing.length === 0) this.#enterConfiguration(membership);',
      replace:
        'if (2 * missing.length < membership.members.length) this.#enterConfiguration(membership);',
    },
    {
      name: 'accepts a bootstrap membership before persisting it',
      rule: 'S10',
      find: `this.#accept(membership, () =>
        this.#context.send(from.id, { kind: 'bootstrap-accepted', group }),
      );`,
      replace: `this.#context.send(from.id, { kind: 'bootstrap-accepted', group });
      this.#accept(membership, () => {});`,
    },
    {
      name: 'accepts two different bootstrap memberships',
      rule: 'S10',
      find: 'if (current !== undefined && current.group !== membership.group) {',
      replace: 'if (current === undefined && membership.members.length === 0) {',
    },
    {
      name: 'accepts a bootstrap membership with another group name',
      rule: 'S10',
      find: 'if (!isInitialMembership(this.#context.groupName, membership)) {',
      replace: 'if (membership.members.length === 0) {',
    },
    {
      name: 'accepts a bootstrap membership with another initial state',
      rule: 'S10',
      find:
        'if (current === undefined && ' +
        '!sameInitialState(membership.initialState, this.#initialState)) {',
      replace: 'if (membership.members.length === 0) {',
    },
    {
      name: 'joins a group whose initial state differs from the restored backup',
      rule: 'S10',
      find:
        'if (restored !== undefined && ' +
        '!sameInitialState(membership.initialState, restored)) return;',
      replace: '',
    },
    {
      name: 'accepts a bootstrap membership that names another store for this replica',
      rule: 'S2, S10',
      find: 'if (memberOf(membership, id, store) === undefined) {',
      replace: 'if (membership.members.length === 0) {',
    },
    {
      name: 'adopts an initial membership that this store never accepted',
      rule: 'S10',
      find: 'if (isInitial && isMember && this.#accepted?.group !== membership.group) {',
      replace: 'if (isInitial && membership.members.length === 0) {',
    },
    {
      name: 'counts a bootstrap acceptance from a non-member store',
      rule: 'S2, S10',
      find: 'if (memberOf(membership, from.id, from.store) === undefined) return;',
      replace: '',
    },
    {
      name: 'announces the initial configuration before it is durable',
      rule: 'P2, R4',
      find: "this.#context.persist({ kind: 'configuration', membership }, () => {",
      replace: `for (const { id } of this.#context.connectedAuthorizedPeers())
      this.#context.send(id, { kind: 'bootstrapped', membership });
    this.#context.persist({ kind: 'configuration', membership }, () => {`,
    },
    {
      name: 'bootstraps a group after accepting another membership',
      rule: 'S10',
      find: 'if (this.#accepted !== undefined && this.#accepted.group !== membership.group) {',
      replace: 'if (this.#accepted !== undefined && membership.members.length === 0) {',
    },
  ],
);

const diskSpace = inFile(
  'packages/core/src/engine/space/disk-space-monitor.ts',
  ['packages/core/src/engine/space/disk-space-monitor.test.ts'],
  [
    {
      name: 'reports the disk as exhausted before it is low',
      rule: 'S5',
      find: '(this.isExhausted ? 1.25 * halfReserve : halfReserve)',
      replace: '2 * reserve',
    },
    {
      name: 'reports low disk space without hysteresis',
      rule: 'S5',
      find: '(wasLow ? 1.25 * reserve : reserve)',
      replace: 'reserve',
    },
  ],
);

const otherGroup = inFile(
  'packages/core/src/engine/members/member-monitor.ts',
  ['packages/core/test/diagnostics.test.ts'],
  [
    {
      name: 'stays silent about a second group of the same name',
      rule: 'S10',
      find: 'this.#otherGroups.set(from, group);',
      replace: '',
    },
  ],
);

export const bootstrapMutants: readonly Mutant[] = [...bootstrapper, ...otherGroup, ...diskSpace];
