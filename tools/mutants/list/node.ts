/** Mutants of the rules by which `startNode` creates a group. */
import { inFile, type Mutant } from '../mutant.ts';

export const nodeMutants: readonly Mutant[] = inFile(
  'packages/node/src/group-finder.ts',
  ['packages/node/src/group-finder.test.ts'],
  [
    {
      name: 'every listed node proposes a group',
      rule: 'S10',
      find: 'members[0]?.id === this.#replica.id',
      replace: 'members.some(({ id }) => id === this.#replica.id)',
    },
    {
      name: 'a node without data creates a group without waiting for an existing one',
      rule: 'S10',
      find: 'if (bootstrap === undefined && this.#needsGroup)',
      replace: 'if (bootstrap === false && this.#needsGroup)',
    },
    {
      name: 'a stall uses up the wait for an existing group',
      rule: 'S10',
      find: 'const contactStepMs = 50;',
      replace: 'const contactStepMs = 500;',
    },
    {
      name: 'the wait for an existing group ignores the reconnect delay',
      rule: 'S10',
      find: 'this.#options.reconnectDelayMsMax + handshakeMs',
      replace: '500 + handshakeMs',
    },
  ],
);
