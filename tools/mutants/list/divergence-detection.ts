import { inFile, type Mutant } from '../mutant.ts';

const whole = 'packages/snapshot/test/divergence.test.ts';
const policy = 'packages/snapshot/src/service/save-policy.test.ts';
const wishes = 'packages/snapshot/test/service/save-triggers.test.ts';

const judging = inFile(
  'packages/snapshot/src/protocol/divergence-detector.ts',
  ['packages/snapshot/test/protocol/divergence-detector.test.ts'],
  [
    {
      name: 'whoever differs from anybody has diverged',
      rule: 'P7',
      find: "if (quorum.isMetBy(new Set(ids))) return 'here';",
      replace: "if (ids.length > 0) return 'here';",
    },
    {
      name: 'a quorum that differs in itself is one',
      rule: 'P7',
      find: 'differing.filter(([, one]) => one === digest)',
      replace: 'differing.filter(([, one]) => one !== digest || one === digest)',
    },
    {
      name: 'whoever is of the quorum has diverged',
      rule: 'P7',
      find: "if (quorum.isMetBy(agreeing)) return 'elsewhere';",
      replace: "if (quorum.isMetBy(agreeing)) return 'here';",
    },
    {
      name: 'states of other layouts are compared',
      rule: 'P7',
      find: 'if (other?.layout !== own.layout) continue;',
      replace: 'if (other === undefined) continue;',
    },
    {
      name: 'the same difference is told again and again',
      rule: 'L6',
      find: 'if (this.#told.get(slot) === verdict) return;',
      replace: '',
    },
    {
      name: 'whoever was away never hears of a digest',
      rule: 'P7',
      find: `out.send(peer, { kind: 'digest', ...own });
    }
  }

  #remember`,
      replace: '    }\n  }\n\n  #remember',
    },
    {
      name: 'digests of any number of slots are remembered',
      rule: 'S5',
      find: '[...others, said].slice(-digestsMax)',
      replace: '[...others, said]',
    },
  ],
);

const keeping: readonly Mutant[] = [
  {
    name: 'members save at different slots only',
    rule: 'P7',
    file: 'packages/snapshot/src/service/save-policy.ts',
    killers: [policy],
    find: 'this.#isAtCommon = this.isComparisonSlot(slot);',
    replace: '',
  },
  {
    name: 'what should be compared is saved a slot too late',
    rule: 'P7',
    file: 'packages/snapshot/src/service/save-policy.ts',
    killers: [policy],
    find: 'this.#isAtCommon = this.isComparisonSlot(slot);',
    replace: 'this.#isAtCommon ||= this.isComparisonSlot(slot);',
  },
  {
    name: 'a copy is said to be what was executed here',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-saver.ts',
    killers: [wishes],
    find: 'if (existing === undefined) {',
    replace: 'if (meta !== undefined) {',
  },
  {
    name: 'a diverged replica goes on',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [whole],
    find: 'if (!stops) return;',
    replace: 'if (kept !== undefined) return;',
  },
  {
    name: 'a diverged replica keeps its snapshots',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [whole],
    find: 'for (const meta of kept.snapshots.toReversed()) await kept.quarantine(meta, error);',
    replace: '',
  },
  {
    name: 'a replica that is to warn stops',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [whole],
    find: "verdict === 'here' && this.#options.onDiverged === 'stop'",
    replace: "verdict === 'here'",
  },
];

/** Members compare what they have made of the same slots. */
export const divergenceDetectionMutants: readonly Mutant[] = [...judging, ...keeping];
