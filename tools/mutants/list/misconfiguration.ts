import { inFile, type Mutant } from '../mutant.ts';

const ended = 'packages/core/test/paxos/stopped-configuration.test.ts';
const clients = 'packages/core/test/unreadable-command.test.ts';

/** A member without the layer that others have, a client with another codec. */
export const misconfigurationMutants: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/paxos/learning/decided-through-writer.ts',
    [ended],
    [
      {
        name: 'a restart forgets the stop',
        rule: 'R9',
        find: 'stoppedAt - 1',
        replace: 'stoppedAt',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/paxos/executor.ts',
    [ended],
    [
      {
        name: 'a configuration goes on behind a snapshot of a later one',
        rule: 'R2, R9',
        find: 'this.#stoppedAt = this.#dispatchedThrough;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/application/session-relay.ts',
    [clients],
    [
      {
        name: 'what nobody can decode is proposed',
        rule: 'P7',
        find: 'checkReadable(commands, this.#codec);',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/client/gateway-connection.ts',
    [clients],
    [
      {
        name: 'commands are refused for what another one lacks',
        rule: 'P9',
        find: 'const isOfOne = count > 1 &&',
        replace: 'const isOfOne = false &&',
      },
    ],
  ),
];
