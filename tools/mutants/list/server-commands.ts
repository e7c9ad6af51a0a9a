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
      find: 'this.#reply.truncate(replyStart);',
      replace: 'void replyStart;',
    },
    {
      name: 'does not record the errors of commands in a transaction',
      rule: 'P7',
      find: 'this.#replyWithError(error, start);',
      replace: 'this.#isSkippableRead ||= isInTransaction; this.#replyWithError(error, start);',
    },
    {
      name: 'records the errors of a bundle only if its result is wanted',
      rule: 'P7',
      find: 'const errors = this.#isSkippableRead ? undefined',
      replace: 'const errors = this.#isSkippableRead || reply === nullReplySink ? undefined',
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
      find: 'Math.max(version, versionOfNextCommand(cursor, /* isInTransaction */ true));',
      replace: '(versionOfNextCommand(cursor, true), version);',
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

const resources = inFile(
  'apps/server/src/bundle/execute.ts',
  ['apps/server/test/resources/work-budget.test.ts'],
  [
    {
      name: 'starts a transaction without estimating its work',
      rule: 'P7',
      find: 'estimateNextCommands(cursor, count, keyspace,',
      replace: 'estimateNextCommands(cursor, 0, keyspace,',
    },
    {
      name: 'skips the costly writes whose replies are not wanted',
      rule: 'P7',
      find: "this.#isSummarized && command.kind !== 'write';",
      replace: 'this.#isSummarized;',
    },
    {
      name: 'records the errors of reads that other replicas skip',
      rule: 'P7',
      find: 'this.#isSkippableRead ? undefined : this.#results;',
      replace: 'this.#results;',
    },
    {
      name: 'omits the work meter from a snapshot',
      rule: 'P7',
      file: 'apps/server/src/state/save.ts',
      find: 'writer.number(view.meteredSteps);',
      replace: 'writer.number(0);',
    },
    {
      name: 'omits the budget of cheap commands from a snapshot',
      rule: 'P7',
      file: 'apps/server/src/state/save.ts',
      find: 'writer.number(view.meteredCheapSteps);',
      replace: 'writer.number(0);',
    },
    {
      name: 'forgets the memory limits when it loads a snapshot',
      rule: 'P7',
      file: 'apps/server/src/state/load.ts',
      find: 'new MemoryLimits(limits);',
      replace: 'new MemoryLimits();',
      killers: ['apps/server/test/resources/memory-limit.test.ts'],
    },
    {
      name: 'counts memory differently for an entry that a save shares',
      rule: 'P7',
      file: 'apps/server/src/state/entry.ts',
      find: 'copy.countedBytes = this.countedBytes;',
      replace: '',
      killers: ['apps/server/test/resources/every-command.test.ts'],
    },
    {
      name: 'compares a result that has a summary',
      rule: 'P7',
      file: 'packages/core/src/application/result-dispatcher.ts',
      find: 'i !== this.#lastFailed && i !== this.#lastSummarized',
      replace: 'i !== this.#lastFailed',
      killers: ['packages/core/src/application/state-machine-runner.test.ts'],
    },
  ],
);

export const serverCommandMutants: readonly Mutant[] = [
  ...execute,
  ...versions,
  ...time,
  ...resources,
];
