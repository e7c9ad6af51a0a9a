/** Mutants of the rules for log output and for changed addresses. */
import { inFile, type Mutant } from '../mutant.ts';

const sinkTest = 'packages/core/src/ports/log-sink.test.ts';

export const operationsMutants: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/ports/log-sink.ts',
    [sinkTest],
    [
      {
        name: 'queues log lines without limit',
        rule: 'bounds',
        find: 'line.bytes.length > queuedLogBytesMax',
        replace: 'line.bytes.length > Infinity',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/ports/guarded-logger.ts',
    [sinkTest],
    [
      {
        name: 'lets the exception of a logger reach the replica',
        rule: 'bounds',
        find: 'return onFailure(error);',
        replace: 'throw error;',
      },
      {
        name: 'loses the line if the logger cannot serialize an exception',
        rule: 'bounds',
        find: "if ('err' in fields) return log(otherFields, message);",
        replace: '',
        killers: ['packages/core/test/divergence/poison-commands.test.ts'],
      },
    ],
  ),
  ...inFile(
    'packages/core/src/engine/admission/address-chooser.ts',
    ['packages/core/src/engine/admission/address-chooser.test.ts'],
    [
      {
        name: 'never returns from the listed address to the stored one',
        rule: 'R1',
        find: 'choice.usesListed = !choice.usesListed;',
        replace: 'choice.usesListed = Boolean(choice);',
      },
    ],
  ),
  ...inFile(
    'packages/node/src/own-address.ts',
    ['packages/node/src/own-address.test.ts'],
    [
      {
        name: 'an unchanged list of members undoes a move',
        rule: 'R1',
        find: 'history.listen === listen) return false;',
        replace: 'history.listen === listen) return true;',
      },
      {
        name: 'a changed listen address replaces a stored host name',
        rule: 'R1',
        find: '([, address]) => address === previous',
        replace: '([, address]) => address === previous || address !== listen',
      },
    ],
  ),
];
