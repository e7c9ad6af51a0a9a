/** Mutants of divergence detection, which compares the snapshot digests of replicas. */
import { inFile, type Mutant } from '../mutant.ts';

const divergenceTest = 'packages/snapshot/test/divergence.test.ts';
const savePolicyTest = 'packages/snapshot/src/service/save-policy.test.ts';
const saveTriggersTest = 'packages/snapshot/test/service/save-triggers.test.ts';

const divergenceDetector = inFile(
  'packages/snapshot/src/protocol/divergence-detector.ts',
  ['packages/snapshot/test/protocol/divergence-detector.test.ts'],
  [
    {
      name: 'declares local divergence when any one peer differs',
      rule: 'P7',
      find: "if (quorum.isMetBy(new Set(ids))) return 'this-replica';",
      replace: "if (ids.length > 0) return 'this-replica';",
    },
    {
      name: 'counts peers with different digests as one quorum',
      rule: 'P7',
      find: 'differing.filter(([, other]) => other === digest)',
      replace: 'differing.filter(([, other]) => other !== digest || other === digest)',
    },
    {
      name: 'declares local divergence although a quorum agrees',
      rule: 'P7',
      find: "if (quorum.isMetBy(agreeing)) return 'other-replica';",
      replace: "if (quorum.isMetBy(agreeing)) return 'this-replica';",
    },
    {
      name: 'compares digests of different layouts',
      rule: 'P7',
      find: 'if (other?.layout !== local.layout) continue;',
      replace: 'if (other === undefined) continue;',
    },
    {
      name: 'reports the same divergence repeatedly',
      rule: 'L6',
      find: 'if (this.#lastVerdicts.get(slot) === verdict) return;',
      replace: '',
    },
    {
      name: 'does not resend digests to a reconnected peer',
      rule: 'P7',
      find: `out.send(peer, { kind: 'digest', ...local });
    }
  }

  #record`,
      replace: `    }
  }

  #record`,
    },
    {
      name: 'retains digests without a limit',
      rule: 'S5',
      find: '[...others, entry].slice(-digestsMax)',
      replace: '[...others, entry]',
    },
  ],
);

const service: readonly Mutant[] = [
  {
    name: 'does not save at comparison slots',
    rule: 'P7',
    file: 'packages/snapshot/src/service/save-policy.ts',
    killers: [savePolicyTest],
    find: 'this.#isAtStateComparisonSlot = this.isStateComparisonSlot(slot);',
    replace: '',
  },
  {
    name: 'saves for comparison at a later slot than the comparison slot',
    rule: 'P7',
    file: 'packages/snapshot/src/service/save-policy.ts',
    killers: [savePolicyTest],
    find: 'this.#isAtStateComparisonSlot = this.isStateComparisonSlot(slot);',
    replace: 'this.#isAtStateComparisonSlot ||= this.isStateComparisonSlot(slot);',
  },
  {
    name: 'reports an existing snapshot as saved by this replica',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-saver.ts',
    killers: [saveTriggersTest],
    find: 'if (existing === undefined) {',
    replace: 'if (meta !== undefined) {',
  },
  {
    name: 'keeps running after diverging',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [divergenceTest],
    find: 'if (!shouldStop) return;',
    replace: 'if (catalog !== undefined) return;',
  },
  {
    name: 'does not quarantine the snapshots of a diverged replica',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [divergenceTest],
    find:
      'for (const meta of catalog.snapshots.toReversed()) ' +
      'await catalog.quarantine(meta, error);',
    replace: '',
  },
  {
    name: 'stops on divergence although configured to warn',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [divergenceTest],
    find: "verdict === 'this-replica' && this.#options.onDiverged === 'stop'",
    replace: "verdict === 'this-replica'",
  },
];

export const divergenceDetectionMutants: readonly Mutant[] = [...divergenceDetector, ...service];
