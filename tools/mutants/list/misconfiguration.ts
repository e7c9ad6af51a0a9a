/** Mutants of the guards against a missing layer on a member or a wrong codec on a client. */
import { inFile, type Mutant } from '../mutant.ts';

const stoppedConfigurationTest = 'packages/core/test/paxos/stopped-configuration.test.ts';
const unreadableCommandTest = 'packages/core/test/unreadable-command.test.ts';

export const misconfigurationMutants: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/paxos/learning/decided-through-writer.ts',
    [stoppedConfigurationTest],
    [
      {
        name: 'records a stop as decided without its next configuration',
        rule: 'R9',
        find: 'stoppedAt - 1',
        replace: 'stoppedAt',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/paxos/executor.ts',
    [stoppedConfigurationTest],
    [
      {
        name: 'continues a configuration after installing a snapshot of a later one',
        rule: 'R2, R9',
        find: 'this.#stoppedAt = this.#dispatchedThrough;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/application/session-relay.ts',
    [unreadableCommandTest],
    [
      {
        name: 'proposes a command that cannot be decoded',
        rule: 'P7',
        find: 'else this.#validateAndPropose(call, commands, skipsRoleCheck ? undefined : role);',
        replace: 'else this.#proposeRange(call, 0, commands);',
      },
      {
        name: 'drops the commands before one that cannot be decoded',
        rule: 'P9',
        find: 'this.#proposeRange(call, i - range.length, range);',
        replace: '',
      },
    ],
  ),
];
