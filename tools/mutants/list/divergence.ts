/** Mutants of the running checksums that detect divergence, and of the handling of bad commands. */
import { inFile, type Mutant } from '../mutant.ts';

const detector = inFile(
  'packages/core/src/engine/members/divergence-detector.ts',
  [
    'packages/core/src/engine/members/divergence-detector.test.ts',
    'packages/core/test/divergence/restarts.test.ts',
  ],
  [
    {
      name: 'stops when any one member differs in its checksums',
      rule: 'P7',
      find: 'if (quorum.isMetBy(new Set(agreeing.map(({ id }) => id)))) {',
      replace: 'if (agreeing.length > 0) {',
    },
    {
      name: 'counts members with different checksums as one quorum',
      rule: 'P7',
      find: 'if (a === b) return true;',
      replace: 'if (a === b || slot > 0) return true;',
    },
    {
      name: 'accepts a confirmation that starts after the cause of a difference',
      rule: 'P7',
      find: 'equalAfter <= difference.suspectAfter &&',
      replace: 'equalAfter < difference.slot &&',
    },
    {
      name: 'accepts a confirmation from a member that is behind the difference',
      rule: 'P7',
      find: 'difference.slot <= equalThrough)',
      replace: 'equalThrough >= 0)',
    },
    {
      name: 'forgets a verdict when the confirming member restarts',
      rule: 'P7',
      find: 'difference.isPeerOutvoted ||= this',
      replace: 'difference.isPeerOutvoted = this',
    },
    {
      name: 'ends the alarm when the differing member restarts',
      rule: 'P7',
      find: '    const unresolved = this.#unresolved;\n',
      replace: '    const unresolved = notOutvoted.length > 0 ? this.#unresolved : undefined;\n',
    },
    {
      name: 'keeps an unresolved difference after installing a snapshot',
      rule: 'P7',
      find: '      this.#unresolved = undefined;\n',
      replace: '',
    },
    {
      name: 'keeps the findings about a member that has restarted',
      rule: 'P7',
      find: 'peer?.runId === runId &&',
      replace: 'peer !== undefined &&',
    },
    {
      name: 'lets a delayed history replace that of a newer snapshot',
      rule: 'P7',
      find: 'history.from <= peer.history.from',
      replace: 'history.from === peer.history.from',
    },
  ],
);

const history = inFile(
  'packages/core/src/codec/checksum-history.ts',
  ['packages/core/test/properties/checksum-history.test.ts'],
  [
    {
      name: 'leaves decided values out of the checksums',
      rule: 'P7',
      find: 'mixHash(seed, valueChecksum)',
      replace: 'mixHash(seed, 0 * valueChecksum)',
    },
    {
      name: 'compares sums that began in different slots',
      rule: 'P7',
      find: 'this.isComplete && other.isComplete ? 0',
      replace: 'this.isComplete || other.isComplete ? 0',
    },
    {
      name: 'compares an overwritten entry of a history',
      rule: 'P7',
      find: '- entriesPerLevel + 1;',
      replace: '- entriesPerLevel;',
    },
    {
      name: 'compares entries from before a restart',
      rule: 'P7',
      find: 'Math.max(this.from, other.from)',
      replace: 'Math.min(this.from, other.from)',
    },
  ],
);

const outcomes = inFile(
  'packages/core/src/application/result-dispatcher.ts',
  ['packages/core/test/divergence/detection.test.ts'],
  [
    {
      name: 'leaves error codes out of the checksums',
      rule: 'P7',
      find: '    this.outcomesHash = hash;\n',
      replace: '',
    },
    {
      name: 'hashes the results of failed commands',
      rule: 'P7',
      find: 'this.#isSampled && i !== this.#lastFailed',
      replace: 'this.#isSampled && this.#lastFailed >= -1',
    },
    {
      name: 'hashes only the length of a result',
      rule: 'P7',
      find: 'crc32(result));',
      replace: '0 * crc32(result));',
    },
    {
      name: 'samples too few slots if batches are large and rare',
      rule: 'P7',
      find: 'startsInterval || isSampled(',
      replace: 'startsInterval && isSampled(',
    },
  ],
);

const runner = inFile(
  'packages/core/src/application/state-machine-runner.ts',
  ['packages/core/test/divergence/restarts.test.ts'],
  [
    {
      name: 'ignores the checksums in a snapshot',
      rule: 'P7',
      find: 'this.checksums.restart(slot, checksums);',
      replace: 'this.checksums.restart(slot, slot === 0 ? checksums : undefined);',
    },
    {
      name: 'sums slots that a persistent state machine did not execute again',
      rule: 'P7',
      find: 'if (slot <= this.#appliedThrough) this.checksums',
      replace: 'if (slot < 0) this.checksums',
    },
  ],
);

const monitor = inFile(
  'packages/core/src/engine/members/member-monitor.ts',
  ['packages/core/test/divergence/detection.test.ts'],
  [
    {
      name: 'keeps running after a quorum has outvoted its checksums',
      rule: 'P7',
      find: "if (divergence?.verdict === 'this-replica') return this.#stop(divergence);",
      replace: '',
    },
    {
      name: 'serves reads although no quorum agrees',
      rule: 'P7',
      find: 'const mustRefuse = unresolvedMs >=',
      replace: 'const mustRefuse = -Math.abs(unresolvedMs) >=',
    },
    {
      name: 'never ends the divergence alarm',
      rule: 'P7',
      find: 'if (mustRefuse === this.#refusesCalls) return;',
      replace: 'if (!mustRefuse || this.#refusesCalls) return;',
    },
    {
      name: 'quiesces while a difference awaits a verdict',
      rule: 'P7',
      find: 'return this.#unresolvedSinceMs === undefined || this.#refusesCalls;',
      replace: 'return true;',
    },
  ],
);

const engine = inFile(
  'packages/core/src/engine/local-engine.ts',
  [
    'packages/core/test/divergence/detection.test.ts',
    'packages/core/test/divergence/restarts.test.ts',
  ],
  [
    {
      name: 'quiesces without comparing the last slots',
      rule: 'P7',
      find: 'this.#components.memberMonitor.requestAllStatuses();',
      replace: '',
    },
    {
      name: 'serves linearizable reads before comparing checksums',
      rule: 'P7',
      file: 'packages/core/src/engine/effect-performer.ts',
      find: 'this.#components.memberMonitor.readGate.onReadReady(',
      replace: 'application.onReadReady(',
    },
  ],
);

const readGate = inFile(
  'packages/core/src/engine/members/read-gate.ts',
  ['packages/core/src/engine/members/read-gate.test.ts'],
  [
    {
      name: 'serves the first read before the peers have replied',
      rule: 'P7',
      find: ' || awaitsPeerChecksums())',
      replace: ' || (awaitsPeerChecksums() && this.#hasCompared))',
    },
    {
      name: 'serves the first read before its checksums have arrived',
      rule: 'P7',
      find: 'checksums.through < this.#firstReadSlot',
      replace: 'checksums.through < 0',
    },
    {
      name: 'serves reads while a difference has no verdict',
      rule: 'P7',
      find: 'return !hasUnresolvedDifference();',
      replace: 'return !hasUnresolvedDifference() || this.#hasCompared;',
    },
  ],
);

const application = inFile(
  'packages/core/src/application/local-application.ts',
  [
    'packages/core/test/divergence/detection.test.ts',
    'packages/core/test/divergence/poison-commands.test.ts',
    'packages/core/src/application/local-application.test.ts',
  ],
  [
    {
      name: 'serves a held read from a partly loaded snapshot',
      rule: 'R8',
      find: 'if (!this.isReadable) this.#barriers.deferRead(read);',
      replace: 'if (read < 0) this.#barriers.deferRead(read);',
    },
    {
      name: 'accepts commands although no quorum agrees',
      rule: 'P7',
      find: '    if (session !== controlMarker) this.throwIfDiverged();\n',
      replace: '',
    },
    {
      name: 'rounds the version of a command down',
      rule: 'P7',
      find: 'Math.ceil(commandVersion(',
      replace: 'Math.floor(commandVersion(',
    },
  ],
);

const machine = inFile(
  'packages/core/src/machine/running-machine.ts',
  ['packages/core/test/divergence/poison-commands.test.ts'],
  [
    {
      name: 'stops on an exception by default',
      rule: 'P7',
      find: "onException === 'stop'",
      replace: "onException !== 'reject'",
    },
    {
      name: 'ignores the option to stop on an exception',
      rule: 'P7',
      find: "onException === 'stop'",
      replace: "onException === ('never' as string)",
    },
    {
      name: 'stops on a command that cannot be decoded',
      rule: 'P7',
      file: 'packages/core/src/machine/command-errors.ts',
      find: 'results.push(codec.encodeResult(resultKinds.unreadable, /* unused */ 0), error);',
      replace: 'void codec;',
    },
    {
      name: 'stops on a result that cannot be encoded',
      rule: 'P7',
      file: 'packages/core/src/machine/machine-codec.ts',
      find: 'return this.encodeResult(resultKinds.unsupportedResult, reason);',
      replace: 'throw new Error(reason);',
    },
  ],
);

const values = inFile(
  'packages/core/src/values/tokens.ts',
  ['packages/core/test/divergence/poison-commands.test.ts'],
  [
    {
      name: 'compares the bits of a NaN',
      rule: 'P7',
      file: 'packages/core/src/values/value-writer.ts',
      killers: ['packages/core/test/divergence/detection.test.ts'],
      find: 'if (isSingleToken(value))',
      replace: 'if (isSingleToken(value) || Number.isNaN(value))',
    },
    {
      name: 'decodes a command without checking it',
      rule: 'P7',
      find: '  checkScalarArray(bytes, start, end);',
      replace: '  void checkScalarArray;',
    },
    {
      name: 'accepts any depth of nesting in a command',
      rule: 'P7',
      file: 'packages/core/src/values/value-reader.ts',
      find: 'this.#stack.length >= this.#depthMax',
      replace: 'this.#stack.length === -1',
    },
    {
      name: "accepts msgpackr's own extensions in a command",
      rule: 'P7',
      find: 'throw new Error(`the MessagePack type 0x${type.toString(16)} is not allowed here`);',
      replace: 'return next + 2;',
    },
  ],
);

const commandList = inFile(
  'packages/core/src/proposals/command-list.ts',
  ['packages/core/src/proposals/proposal-queue.test.ts'],
  [
    {
      name: 'queues a command that is not a Uint8Array',
      rule: 'P7',
      find: '  const type = Object',
      replace: '  if (command !== null) return 0;\n  const type = Object',
    },
  ],
);

const stream = inFile(
  'packages/core/src/application/executed-stream.ts',
  ['packages/core/test/divergence/poison-commands.test.ts'],
  [
    {
      name: 'ends a stream at a command that cannot be decoded',
      rule: 'P7',
      find: '} catch {',
      replace: '} catch (error) {\n      if (error !== undefined) throw error;',
    },
  ],
);

const record = inFile(
  'packages/core/src/engine/members/divergence-record.ts',
  [
    'packages/core/src/engine/members/divergence-record.test.ts',
    'packages/core/test/divergence/restarts.test.ts',
  ],
  [
    {
      name: 'forgets a recorded divergence at a restart',
      rule: 'P7',
      file: 'packages/core/src/engine/recovery.ts',
      find: 'this.recordedDivergence = record.difference;',
      replace: '',
    },
    {
      name: 'serves calls between a start with a recorded divergence and the first comparison',
      rule: 'P7',
      file: 'packages/core/src/application/local-application.ts',
      find: 'this.setDivergence(recordedDivergenceError(options.recordedDivergence));',
      replace: 'recordedDivergenceError(options.recordedDivergence);',
    },
    {
      name: 'treats a state that includes the differing slot as rebuilt',
      rule: 'P7',
      find: 'this.#restoredThrough <= suspectAfter;',
      replace: 'this.#restoredThrough >= 0;',
    },
    {
      name: 'serves a rebuilt state before it is compared',
      rule: 'P7',
      find: 'if (isConfirmed(latestStart, slot))',
      replace: 'if (isRebuilt || isConfirmed(suspectAfter, slot))',
      killers: ['packages/core/src/engine/members/divergence-record.test.ts'],
    },
    {
      name: 'lets checksums clear a difference of whole states',
      rule: 'P7',
      find: "if (!isRebuilt && subject === 'state') return;",
      replace: "if (!isRebuilt && subject === 'state' && slot < 0) return;",
    },
    {
      name: 'treats a snapshot that the state machine did not load as a rebuild',
      rule: 'P7',
      find: 'if (slot > this.#restoredThrough)',
      replace: 'if (slot > 0)',
    },
    {
      name: 'stops before the divergence record is durable',
      rule: 'P7',
      find: 'combined }, then);',
      replace: 'combined }, () => {});\n    then();',
      killers: ['packages/core/src/engine/members/divergence-record.test.ts'],
    },
    {
      name: 'does not record the divergence alarm',
      rule: 'P7',
      file: 'packages/core/src/engine/members/member-monitor.ts',
      find: "this.divergenceRecord.set('checksums', mustRefuse ? divergence : undefined);",
      replace: '',
    },
    {
      name: 'keeps the divergence record after a quorum has agreed',
      rule: 'P7',
      find: 'else if (!this.#differences.delete(source)) return;',
      replace: 'else return void this.#differences.delete(source);',
    },
    {
      name: "does not record a layer's divergence alarm",
      rule: 'P7',
      file: 'packages/core/src/engine/members/member-monitor.ts',
      find: 'else this.divergenceRecord.set(channel, difference);',
      replace: 'else if (difference === undefined) this.divergenceRecord.set(channel, difference);',
    },
  ],
);

export const divergenceMutants: readonly Mutant[] = [
  ...detector,
  ...history,
  ...outcomes,
  ...runner,
  ...monitor,
  ...record,
  ...engine,
  ...readGate,
  ...application,
  ...machine,
  ...values,
  ...commandList,
  ...stream,
];
