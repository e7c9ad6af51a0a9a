/** Mutants of divergence detection, which compares the state digests of replicas. */
import { inFile, type Mutant } from '../mutant.ts';

const divergenceTest = 'packages/snapshot/test/divergence.test.ts';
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
      name: 'ends a digest alarm when the differing peer restarts',
      rule: 'P7',
      find: '[...message.digests, ...this.#disputedDigestOf(from)]',
      replace: 'message.digests',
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
      find: "? 'other-replica'",
      replace: "? 'this-replica'",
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
      find: 'if (!isSameDifference(difference, this.#difference)) {',
      replace: 'if (difference || !isSameDifference(difference, this.#difference)) {',
    },
    {
      name: 'does not resend digests to a reconnected peer',
      rule: 'P7',
      find: 'this.#sendDigests([peer], { isRequest: true }, out);',
      replace: 'this.#sendDigests([], { isRequest: true }, out);',
    },
    {
      name: 'retains digests without a limit',
      rule: 'S5',
      find: '[...this.#localDigests, local].slice(-recentDigestsMax)',
      replace: '[...this.#localDigests, local].slice(-recentDigestsMax * Infinity)',
    },
    {
      name: 'stops waiting for a member that is still computing its digest',
      rule: 'L6',
      find: 'this.#deadlineMs = nowMs + this.#context.options.digestWaitMs;',
      replace: '',
    },
    {
      name: 'keeps the digests of a state that a snapshot has replaced',
      rule: 'P7',
      find: 'this.#localDigests = [];',
      replace: '',
    },
  ],
);

const stateHasher = inFile(
  'packages/snapshot/src/service/state-hasher.ts',
  [divergenceTest, saveTriggersTest],
  [
    {
      name: 'does not compare states by slot count',
      rule: 'P7',
      find: 'crossesMultiple(slot - 1, slot, options.compareEverySlots)',
      replace: 'crossesMultiple(slot - 1, slot, 0)',
    },
    {
      name: 'does not compare states by time',
      rule: 'P7',
      find: 'this.#leaderTimeMs, options.compareEveryMs)',
      replace: 'this.#leaderTimeMs, 0)',
    },
    {
      name: 'starts a digest during a snapshot install',
      rule: 'R8',
      find: '!isDue || this.#isSuspended ||',
      replace: '!isDue ||',
    },
    {
      name: 'picks another comparison slot after loading a snapshot',
      rule: 'P7',
      find: 'this.#leaderTimeMs = this.#context.state.leaderTimeMs;',
      replace: '',
    },
  ],
);

const divergenceHandler = inFile(
  'packages/snapshot/src/service/divergence-handler.ts',
  [divergenceTest, saveTriggersTest],
  [
    {
      name: 'keeps running after diverging',
      rule: 'P7',
      find: "if (verdict === 'this-replica') replica.fail(error);",
      replace: '',
    },
    {
      name: 'stops on divergence although configured to warn',
      rule: 'P7',
      find: "if (onDiverged === 'warn') return;",
      replace: '',
    },
    {
      name: 'serves reads although no quorum confirms its digest',
      rule: 'P7',
      find: 'this.#context.replica.setDivergence(this.#unconfirmedStateError);',
      replace: '',
    },
    {
      name: 'rejects reads although a quorum has confirmed its digest',
      rule: 'L6',
      find: 'if (isLocalStateCorrect) replica.setDivergence(undefined);',
      replace: '',
    },
  ],
);

const service: readonly Mutant[] = [
  {
    name: 'does not quarantine the snapshots of a diverged replica',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [divergenceTest],
    find: "if (failure?.code === 'RSL_DIVERGED')",
    replace: "if (failure?.code === 'RSL_CLOSED')",
  },
  {
    name: 'serves a snapshot while its state may be wrong',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [saveTriggersTest],
    find: 'if (refusal !== undefined)',
    replace: "if (refusal === 'RSL_CLOSED')",
  },
  {
    name: 'saves a snapshot while its state may be wrong',
    rule: 'P7',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [saveTriggersTest],
    find: 'divergenceError: () => divergence.error,',
    replace: 'divergenceError: () => undefined,',
  },
];

export const divergenceDetectionMutants: readonly Mutant[] = [
  ...divergenceDetector,
  ...stateHasher,
  ...divergenceHandler,
  ...service,
];
