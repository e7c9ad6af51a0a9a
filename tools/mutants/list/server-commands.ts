/** Mutants in how the server handles versions, failing commands, divergence and resets of time. */
import { inFile, type Mutant } from '../mutant.ts';

const errorsTest = 'apps/server/test/command-errors.test.ts';
const versionsTest = 'apps/server/test/versions.test.ts';

const execute = inFile(
  'apps/server/src/bundle/execute.ts',
  [errorsTest],
  [
    {
      name: 'keeps the partial reply of a Redis command that throws',
      rule: 'P7',
      find: 'reply.truncate(replyStart);',
      replace: 'void replyStart;',
    },
    {
      name: 'does not record the errors of commands in a transaction',
      rule: 'P7',
      find: 'executeNext(cursor, keyspace, reply, errors, true);',
      replace: 'executeNext(cursor, keyspace, reply, errors && undefined, true);',
    },
    {
      name: 'records the errors of a bundle only if its result is wanted',
      rule: 'P7',
      file: 'apps/server/src/key-value-machine.ts',
      find: 'executeNext(cursor, this.#keyspace, reply, results);',
      replace:
        'executeNext(cursor, this.#keyspace, reply, reply === this.#writer ? results : undefined);',
    },
    {
      name: 'resumes paused reads without checking for divergence',
      rule: 'P7',
      file: 'apps/server/src/connection/pipeline.ts',
      find: "this.#whenReadable('local', performance.now(), () => this.#executeReads(run));",
      replace: 'this.#executeReads(run);',
    },
  ],
);

const versions = inFile(
  'apps/server/src/bundle/bundle-version.ts',
  [versionsTest],
  [
    {
      name: 'ignores the versions of the commands in a transaction',
      rule: 'P7',
      find: 'version = Math.max(version, nextVersion(cursor, true));',
      replace: 'nextVersion(cursor, true);',
    },
    {
      name: 'treats an unknown Redis command as part of version 1',
      rule: 'P7',
      find: '?.version ?? unknownVersion;',
      replace: '?.version ?? 1;',
    },
    {
      name: 'bundles a command that is too new with older commands',
      rule: 'P7',
      file: 'apps/server/src/connection/pipeline.ts',
      find: 'return needed === Math.max(groupVersion, bundle.applicationVersion);',
      replace: 'return needed + bundle.applicationVersion > 0;',
    },
  ],
);

const time = inFile(
  'apps/server/src/state/keyspace.ts',
  ['apps/server/test/expiry.test.ts'],
  [
    {
      name: 'stops the expiry clock after a reset of time',
      rule: 'P10',
      find: 'this.timeOffsetMs = this.timeMs - replicatedTimeMs;',
      replace: 'void replicatedTimeMs;',
    },
    {
      name: 'revives the keys that expired just before a reset of time',
      rule: 'P10',
      find: 'this.timeMs = Math.max(this.timeMs, previousTimeMs + this.timeOffsetMs);',
      replace: 'void previousTimeMs;',
    },
    {
      name: 'omits the offset of the expiry clock from a snapshot',
      rule: 'P10',
      file: 'apps/server/src/state/save.ts',
      find: 'writer.number(view.timeOffsetMs);',
      replace: 'writer.number(0);',
    },
  ],
);

export const serverCommandMutants: readonly Mutant[] = [...execute, ...versions, ...time];
