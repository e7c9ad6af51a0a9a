/** Mutants in the bounds on the descriptors, memory and pending work of client connections. */
import { inFile, type Mutant } from '../mutant.ts';

const log = inFile(
  'packages/log-file/src/format/file-system.ts',
  ['packages/log-file/test/descriptors.test.ts'],
  [
    {
      name: 'stops the log when no file descriptor is free',
      rule: 'bounds',
      find: "return code === 'EMFILE' || code === 'ENFILE';",
      replace: "return code === 'ENFILE';",
    },
    {
      name: 'skips the directory sync of a new segment that lacked a descriptor',
      rule: 'bounds',
      find: 'task.file))\n        return files.syncDirectory(path.dirname(task.file));',
      replace: 'task.file)) return;',
    },
  ],
);

const descriptors = inFile(
  'packages/transport-tcp/src/descriptor-budget.ts',
  ['packages/transport-tcp/test/descriptor-budget.test.ts'],
  [
    {
      name: 'lets clients use the reserved descriptors',
      rule: 'bounds',
      find: '>= this.limit - this.reserve;',
      replace: '>= this.limit;',
    },
    {
      name: 'evicts a member when descriptors are scarce',
      rule: 'bounds',
      find: 'if (isAdmitted?.() === true) trackedSockets',
      replace: 'if (isAdmitted?.() === false) trackedSockets',
    },
  ],
);

const gateway = inFile(
  'packages/core/src/client/gateway-connection.ts',
  ['packages/core/src/client/gateway-connection.test.ts'],
  [
    {
      name: 'runs queries for a client that does not read',
      rule: 'bounds',
      find: 'while (this.#unsent.length > 0) {\n      await',
      replace: 'while (this.#unsent.length < 0) {\n      await',
    },
    {
      name: 'closes the largest client connection instead of a stalled one',
      rule: 'bounds',
      file: 'packages/core/src/client/buffer-budget.ts',
      killers: ['packages/core/src/client/buffer-budget.test.ts'],
      find: 'bytes * (1 + this.#updates - progressAt)',
      replace: 'bytes + 0 * progressAt',
    },
  ],
);

const server = inFile(
  'apps/server/src/connection/pipeline.ts',
  ['apps/server/test/overload.test.ts'],
  [
    {
      name: 'proposes a Redis write that has expired',
      rule: 'bounds',
      find: 'if (this.#hasExpired(run)) return this.#failRun(this.#createExpiryError());',
      replace: 'if (this.#hasExpired(run)) this.#createExpiryError();',
    },
    {
      name: 'ignores the slabs that unsent Redis replies keep alive',
      rule: 'bounds',
      file: 'apps/server/src/connection/output-buffer.ts',
      find: '(isNew ? buffer.byteLength : 0)',
      replace: '(isNew ? 1 : 0)',
    },
    {
      name: 'sends one Redis command per round trip when buffers are scarce',
      rule: 'bounds',
      file: 'apps/server/src/connection/connection.ts',
      find: 'this.#pipeline.isRunning ||',
      replace: '!this.#pipeline.isIdle ||',
    },
    {
      name: 'runs commands on the data for a surplus Redis client',
      rule: 'bounds',
      file: 'apps/server/src/connection/connection.ts',
      find: "if (command === undefined || 'execute' in command) return false;",
      replace: "if (command === undefined || 'execute' in command) return true;",
    },
  ],
);

export const connectionBudgetMutants: readonly Mutant[] = [
  ...log,
  ...descriptors,
  ...gateway,
  ...server,
];
