/** Mutants of detecting a store that was rolled back to an earlier version. */
import { inFile, type Mutant } from '../mutant.ts';

const rollbackDetector: readonly Mutant[] = inFile(
  'packages/core/src/engine/rollback-detector.ts',
  ['packages/core/src/engine/rollback-detector.test.ts'],
  [
    {
      name: 'never detects a store rollback',
      rule: 'S2a',
      find:
        'const isRollback = lastSeen !== undefined && !isSameStart ' +
        '&& isLater(lastSeen, atStartup);',
      replace: 'const isRollback = false;',
    },
    {
      name: 'misses a rollback to an earlier position',
      rule: 'S2a',
      find: 'lastSeen.count > atStartup.count || lastSeen.position > atStartup.position',
      replace: 'lastSeen.count > atStartup.count',
    },
    {
      name: 'misses a rollback with the same start count and another nonce',
      rule: 'S2a',
      find: 'return lastSeen.count === atStartup.count && lastSeen.nonce !== atStartup.nonce;',
      replace: 'return false;',
    },
    {
      name: 'admits a store before a quorum has confirmed its version',
      rule: 'S2a',
      find:
        'if (quorum.isMetBy(new Set([...this.#confirmingVoters, ' +
        'this.#context.self.id])))\n      this.#passCheck();',
      replace: 'this.#passCheck();',
    },
    {
      name: 'accepts a version reply meant for an earlier start',
      rule: 'S2a',
      find:
        'if (nonce !== this.#context.currentVersion().nonce || ' +
        "this.#state === 'rolled-back') return;",
      replace: "if (this.#state === 'rolled-back') return;",
    },
    {
      name: 'accepts a version reply from a non-voter',
      rule: 'S2, S2a',
      find: 'if (!this.#isVoter(from)) return;',
      replace: '',
    },
    {
      name: 'tracks the version of a rolled-back store',
      rule: 'S2a',
      find: 'if (!isRollback && !wantsReply) this.#track(',
      replace: 'if (!wantsReply) this.#track(',
    },
    {
      name: 'tracks the version of a store that is not admitted yet',
      rule: 'S2a',
      find: 'if (!isRollback && !wantsReply) this.#track(',
      replace: 'if (!isRollback) this.#track(',
    },
    {
      name: 'admits a store without waiting for every connected voter',
      rule: 'S2a',
      find: 'if ([...this.#context.connectedAuthorizedPeers()].some(isUnconfirmed)) return;',
      replace: '',
    },
    {
      name: 'does not report a rollback to a store that is already admitted',
      rule: 'S2a',
      find: 'if (!wantsReply && !isRollback) return;',
      replace: 'if (!wantsReply) return;',
    },
    {
      name: 'records store versions while the disk is low on space',
      rule: 'S5',
      find: "if (this.#state !== 'passed' || !this.#context.hasFreeSpace()) return false;",
      replace: "if (this.#state !== 'passed') return false;",
    },
    {
      name: 'does not record store versions on a clean shutdown',
      rule: 'S2a',
      find:
        "if (this.#positionGrowth > 0 && this.#state === 'passed')\n" +
        '      this.#persistVersions(/* nowMs */ Infinity);',
      replace: '',
    },
    {
      name: 'continues after a peer reports a rollback',
      rule: 'S2a',
      find: 'return this.#context.onRollbackDetected(position);',
      replace: '',
    },
  ],
);

const localEngine: readonly Mutant[] = inFile(
  'packages/core/src/engine/local-engine.ts',
  ['packages/core/src/engine/local-engine.test.ts'],
  [
    {
      name: 'does not report low disk space to a newly started protocol',
      rule: 'S5',
      find: "this.#inputs.push({ kind: 'storage', isDiskFull: true });",
      replace: '{}',
    },
    {
      name: 'starts the protocol while a rolled-back store is being renewed',
      rule: 'S2a',
      find: 'if (!this.#isRolledBack) this.#startProtocol();',
      replace: 'this.#startProtocol();',
    },
    {
      name: 'keeps the protocol running while a rolled-back store is being renewed',
      rule: 'S2a',
      find: 'this.#protocol = undefined;',
      replace: '',
    },
  ],
);

export const storeRollbackMutants: readonly Mutant[] = [...rollbackDetector, ...localEngine];
