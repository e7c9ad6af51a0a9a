/** Mutants of `defineMachine`: determinism, isolation, versions and the development checks. */
import { inFile, type Mutant } from '../mutant.ts';

const source = (name: string): string => `packages/core/src/machine/${name}.ts`;
const tests = (name: string): string[] => [`packages/core/test/machine/${name}.test.ts`];

const commands = inFile(source('running-machine'), tests('commands'), [
  {
    name: 'ignores a command in the log that the machine does not define',
    rule: 'P7',
    find: 'if (Array.isArray(decoded)) return this.#executeBundle(decoded, batch, i, results);',
    replace: `if (Array.isArray(decoded)) return this.#executeBundle(decoded, batch, i, results);
    if (!this.#commands.find(decoded.name)) return results.push(emptyBytes);`,
  },
  {
    name: 'fails a command in the log whose class is not listed',
    rule: 'P7',
    find: 'if (exception instanceof UnknownClassError)',
    replace: 'if (exception instanceof UnknownClassError && i < 0)',
  },
  {
    name: 'accepts a thenable from a handler',
    rule: 'P7',
    file: source('synchronous'),
    find: 'if (!discardIfPromise(result)) return result;',
    replace: 'if (!discardIfPromise(result) || !types.isPromise(result)) return result;',
  },
  {
    name: 'does not validate the command of a remote client',
    rule: 'P7',
    file: source('machine-codec'),
    find: 'schema === undefined ? bytes : this.encodeCommand(command)',
    replace: 'schema === undefined ? bytes : bytes',
  },
  {
    name: 'lets replicas share a part of the initial state',
    rule: 'P7',
    file: source('initial-state'),
    killers: tests('definition'),
    find: 'if (shared !== undefined) throw sharedObjectError(pathOf(shared));',
    replace: 'if (shared !== undefined) pathOf(shared);',
  },
  {
    name: 'accepts an initial state that varies',
    rule: 'P7',
    file: source('initial-state'),
    killers: tests('definition'),
    find: 'if (diffPath === undefined) return sharesFrozenObjects',
    replace: "if (diffPath !== '') return sharesFrozenObjects",
  },
  {
    name: 'keeps the frozen constants of the initial state, which a restore would copy',
    rule: 'P7',
    file: source('initial-state'),
    killers: tests('traps'),
    find: 'sharesFrozenObjects ? restoredCopyOf',
    replace: 'sharesFrozenObjects && pairs.length < 0 ? restoredCopyOf',
  },
  {
    name: 'executes the log again on an instance that is reused',
    rule: 'P7',
    killers: tests('traps'),
    find: 'if (batch.slot <= this.#lastBatchSlot) throw',
    replace: 'if (batch.slot < -this.#lastBatchSlot) throw',
  },
  {
    name: 'loads the output of save as a plain state',
    rule: 'P7',
    killers: tests('traps'),
    find: 'if (usedCustomSave !== (load !== undefined)) throw',
    replace: 'if (!usedCustomSave && load !== undefined) throw',
  },
  {
    name: 'reports a refused command as a lost result if its error has unsupported data',
    rule: 'P9',
    file: source('machine-codec'),
    killers: tests('traps'),
    find: 'return this.encodeResult(kind, withoutErrorData(value as ErrorFields, reason));',
    replace: 'withoutErrorData(value as ErrorFields, reason);',
  },
]);

const queries = inFile(source('running-machine'), tests('queries'), [
  {
    name: 'answers a query locally by default',
    rule: 'P7',
    file: source('calls'),
    find: "{ consistency = 'linearizable' }",
    replace: "{ consistency = 'local' }",
  },
  {
    name: 'gives the caller of a query a part of the state',
    rule: 'P7',
    find: "copyValue(this.#runQuery(call), 'result', this.#classes)",
    replace: 'this.#runQuery(call)',
  },
  {
    name: 'answers a query from half of a slot',
    rule: 'P7',
    find: 'if (this.#isMutatingState)',
    replace: 'if (this.#isMutatingState && version < 0)',
  },
]);

const context = inFile(source('context'), tests('context'), [
  {
    name: 'gives all commands of a slot the same random numbers',
    rule: 'P7',
    find: 'lazyRandom(slot, offset, timeMs)',
    replace: 'lazyRandom(slot, 0, timeMs)',
  },
  {
    name: 'calls endSlot before the last sessions of the slot have ended',
    rule: 'P7, P9',
    file: 'packages/core/src/application/state-machine-runner.ts',
    find: 'this.#notifySessionsEnded(plan.closedSessions);',
    replace: `this.#machine.endSlot?.(this.#context);
    this.#notifySessionsEnded(plan.closedSessions);
    if (plan.closedSessions.length > 0) return;`,
  },
  {
    name: 'migrates a state on disk again after a restart',
    rule: 'P7',
    file: source('running-machine'),
    find: 'this.#stateVersion = version;\n    this.#slot = slot;',
    replace: 'this.#slot = slot;',
  },
]);

const versions = inFile(source('running-machine'), tests('versions'), [
  {
    name: "migrates to the code's version before the group does",
    rule: 'P7',
    find: 'while (this.#stateVersion < slot.version)',
    replace: 'while (this.#stateVersion < this.version)',
  },
  {
    name: 'runs only one migration in a slot',
    rule: 'P7',
    find: 'while (this.#stateVersion < slot.version)',
    replace: 'if (this.#stateVersion < slot.version)',
  },
  {
    name: 'migrates a restored state again',
    rule: 'P7',
    find: 'this.#stateVersion = version;\n    this.#checks?.onLoaded();',
    replace: 'this.#checks?.onLoaded();',
  },
  {
    name: 'ignores introducedIn',
    rule: 'P7',
    file: source('handler-table'),
    find: 'version: versions.get(name) ?? 1,',
    replace: 'version: Math.min(versions.get(name) ?? 1, 1),',
  },
]);

const checks = inFile(source('checks/verified-save'), tests('checks'), [
  {
    name: 'does not compare the getters of a restored state',
    rule: 'P7',
    find: 'if (difference === undefined) return',
    replace: 'if (path === undefined) return',
  },
  {
    name: 'leaves a global replaced after a handler',
    rule: 'P7',
    file: source('checks/patch'),
    find: 'Reflect.set(owner, key, originals[i])',
    replace: 'i > 0 && Reflect.set(owner, key, originals[i])',
  },
]);

const bundles = inFile(source('bundles/call-bundler'), tests('bundles'), [
  {
    name: 'lets a single call overtake an open bundle',
    rule: 'P7',
    find: '    target.beforeNextProposal(this.#flush);\n',
    replace: '',
  },
  {
    name: 'proposes a bundle that exceeds a size limit',
    rule: 'P7',
    find: 'return bytes >= bundleBytesMax;',
    replace: 'return bytes >= 0;',
  },
  {
    name: 'bundles a call whose version is not active',
    rule: 'V2',
    find: '.version > version) return undefined;',
    replace: '.version < 0 * version) return undefined;',
  },
  {
    name: 'gives all calls of a bundle the same random numbers',
    rule: 'P7',
    file: source('running-machine'),
    find: 'createCommandContext(batch, offset,',
    replace: 'createCommandContext(batch, Math.min(i, offset),',
  },
  {
    name: 'does not compare the results of a bundle in which a call failed',
    rule: 'P7',
    file: source('bundles/bundle-results'),
    find: 'recordError(code, exception, this.#offset);',
    replace: 'recordError(code, exception);',
  },
  {
    name: 'does not compare the errors of bundled calls',
    rule: 'P7',
    file: source('bundles/bundle-results'),
    find: 'recordError(code, exception, this.#offset);',
    replace: 'recordError(code.slice(0, 0), exception, this.#offset);',
  },
]);

const valueLists = inFile(source('bundles/value-lists'), tests('value-lists'), [
  {
    name: 'adds a call of another command to a run of values',
    rule: 'P7',
    find: '    if (label !== entry[0]) return false;\n',
    replace: '',
  },
  {
    name: 'adds an object with other keys to a run of values',
    rule: 'P7',
    file: 'packages/core/src/values/flat-object.ts',
    find: '      if (key !== keys[i]) return undefined;\n',
    replace: '',
  },
  {
    name: 'lets a run of values exceed the size limit',
    rule: 'P7',
    find: '    if (bytes > this.freeBytes) return false;\n',
    replace: '',
  },
]);

export const machineMutants: readonly Mutant[] = [
  ...commands,
  ...queries,
  ...context,
  ...versions,
  ...checks,
  ...bundles,
  ...valueLists,
];
