/** Mutants of recovering a replica’s state from its log at startup. */
import { inFile, type Mutant } from '../mutant.ts';

const recoveryTest = 'packages/core/src/engine/recovery.test.ts';
const logRecoveryTest = 'packages/core/test/engine/log-recovery.test.ts';

export const recoveryMutants: readonly Mutant[] = inFile(
  'packages/core/src/engine/recovery.ts',
  [recoveryTest, logRecoveryTest],
  [
    {
      name: 'does not recover the promise implied by a corrupt vote',
      rule: 'P1, S3',
      find: '[...info.damaged.values()].reduce(higherBallot, scan.promised);',
      replace: 'scan.promised;',
    },
    {
      name: 'does not recover the promise implied by a vote',
      rule: 'P1',
      find: 'this.promised = higherBallot(this.promised, ballot);',
      replace: '',
    },
    {
      name: 'recovers the last promise instead of the highest',
      rule: 'P1',
      find: 'this.promised = higherBallot(this.promised, record.ballot);',
      replace: 'this.promised = record.ballot;',
    },
    {
      name: 'does not copy a recovered value out of the log’s buffer',
      rule: 'P12',
      find: 'this.votes.set(slot, { ballot, value: copyValue(value) });',
      replace: 'this.votes.set(slot, { ballot, value });',
    },
    {
      name: 'lets decidedThrough decrease during recovery',
      rule: 'P11',
      find: 'this.decidedThrough = Math.max(this.decidedThrough, slot);',
      replace: 'this.decidedThrough = slot;',
    },
    {
      name: 'does not treat truncated slots as decided during recovery',
      rule: 'P11',
      find: 'scan.decideThrough(firstSlot - 1);',
      replace: '',
    },
    {
      name: 'skips a lost decided value during recovery',
      rule: 'S3',
      find: 'for (const slot of lostVotes.keys()) firstMissing = Math.min(firstMissing, slot);',
      replace: '',
    },
    {
      name: 'lets an older configuration replace a newer one during recovery',
      rule: 'R2',
      find: 'return a === undefined || b.number > a.number ? b : a;',
      replace: 'return b;',
    },
  ],
);
