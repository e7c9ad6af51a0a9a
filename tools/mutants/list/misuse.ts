import { inFile, type Mutant } from '../mutant.ts';

const core = 'packages/core/src';
const ended = 'packages/core/test/paxos/ended.test.ts';
const clients = 'packages/core/test/unreadable-command.test.ts';

/** A member without the layer that others have, a client with another codec. */
export const misuseMutants: readonly Mutant[] = [
  ...inFile(
    `${core}/paxos/decided-record.ts`,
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
    `${core}/paxos/executor.ts`,
    [ended],
    [
      {
        name: 'a configuration goes on behind a snapshot of a later one',
        rule: 'R2, R9',
        find: 'this.#stoppedAt = this.#releasedThrough;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    `${core}/host/relay.ts`,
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
    `${core}/client/gateway-connection.ts`,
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
