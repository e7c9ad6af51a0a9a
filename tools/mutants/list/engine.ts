/** Mutants of the engine: group commit, execution, batching, forwarding and frame routing. */
import { inFile, type Mutant } from '../mutant.ts';

const resultDispatcherSource = 'packages/core/src/application/result-dispatcher.ts';
const stateMachineRunnerTest = 'packages/core/src/application/state-machine-runner.test.ts';
const proposalQueueTest = 'packages/core/src/proposals/proposal-queue.test.ts';
const regressionsTest = 'packages/core/test/regressions.test.ts';
const groupCommitTest = 'packages/core/test/engine/group-commit.test.ts';
const localEngineTest = 'packages/core/src/engine/local-engine.test.ts';
const inboundTest = 'packages/core/test/engine/inbound.test.ts';
const mutantScenariosTest = 'packages/core/test/application/mutant-scenarios.test.ts';
const batcherTest = 'packages/core/test/engine/batcher.test.ts';

const groupCommit = inFile(
  'packages/core/src/engine/group-commit.ts',
  [groupCommitTest],
  [
    {
      name: 'sends messages before their append is durable',
      rule: 'P2',
      find: 'this.#log.append(records, (error) => {',
      replace: `for (const send of sends.splice(0)) this.#deliver(send);
    this.#log.append(records, (error) => {`,
    },
    {
      name: 'writes a whole turn in one append',
      rule: 'bounds',
      find: 'if (!isFull) return last;',
      replace: 'if (!isFull || bytes > 0) return last;',
    },
    {
      name: 'appends more than the log has room for',
      rule: 'bounds',
      find: 'if (!this.#canAppend(write)) break;',
      replace: 'if (!this.#canAppend(write) && this.#isClosed) break;',
    },
    {
      name: 'attaches a message to a write before those that are held back',
      rule: 'P2',
      find: 'const last = this.#waiting.at(-1);',
      replace: 'const last = this.#waiting.at(bytes === 0 ? 0 : -1);',
    },
    {
      name: 'appends held-back records after it was closed',
      rule: 'P2',
      find: 'this.#isClosed = true;',
      replace: 'this.#isClosed = false;',
    },
    {
      name: 'sends messages after their append has failed',
      rule: 'P2, S4',
      find: 'if (error !== undefined) return this.#fail(error);',
      replace: 'if (error !== undefined) this.#fail(error);',
    },
    {
      name: 'does not wait for earlier writes when a persist has no records',
      rule: 'P2',
      find: 'for (const send of sends) queueSend(write.sends, send);',
      replace: `if (records.length === 0) for (const send of sends) this.#deliver(send);
    else for (const send of sends) queueSend(write.sends, send);`,
    },
    {
      name: 'drops the newer of two 2b messages in one turn',
      rule: 'P6',
      find: 'if (earlierIndex >= 0) sends.splice(earlierIndex, 1);',
      replace: 'if (earlierIndex >= 0) return;',
    },
    {
      name: 'runs a whenDurable callback immediately',
      rule: 'P2, R1',
      find: 'this.#callbacks.push(run);',
      replace: 'run();',
    },
  ],
);

const effectPerformer = inFile(
  'packages/core/src/engine/effect-performer.ts',
  [localEngineTest],
  [
    {
      name: 'serves catch-up from the log before the dispatched slots are durable',
      rule: 'R1, P8',
      find: 'return this.#afterDurable(() => this.#components.catchUpServer.serve(effect));',
      replace: 'return this.#components.catchUpServer.serve(effect);',
    },
    {
      name: 'truncates the log only after a later decided-through record',
      rule: 'P11',
      find: 'return log.truncate(effect.before);',
      replace: 'return this.#afterDurable(() => log.truncate(effect.before));',
    },
  ],
);

const stateMachineRunner = inFile(
  'packages/core/src/application/state-machine-runner.ts',
  [stateMachineRunnerTest, mutantScenariosTest],
  [
    {
      name: 'executes a batch of a lower ballot after one of a higher ballot',
      rule: 'P9',
      find: 'if (compareBallots(reader.ballot, this.highestBatchBallot) < 0) {',
      replace: 'if (compareBallots(reader.ballot, this.highestBatchBallot) < -Infinity) {',
    },
    {
      name: 'voids the second batch of a ballot',
      rule: 'P9',
      find: 'if (compareBallots(reader.ballot, this.highestBatchBallot) < 0) {',
      replace: 'if (compareBallots(reader.ballot, this.highestBatchBallot) <= 0) {',
    },
    {
      name: 'lets replicated time decrease',
      rule: 'P10',
      find: 'this.timeMs = Math.max(this.timeMs, reader.timestampMs);',
      replace: 'this.timeMs = reader.timestampMs;',
    },
    {
      name: 'executes slots that the state machine has already applied',
      rule: 'P7, P9',
      find: 'const isApplied = slot <= this.#appliedThrough;',
      replace: 'const isApplied = slot < 0;',
      killers: [regressionsTest],
    },
    {
      name: 'delivers results of commands from an earlier start',
      rule: 'P9',
      file: resultDispatcherSource,
      find: 'header.origin === this.#self && header.runId === this.#proposals.runId;',
      replace: 'header.origin === this.#self;',
    },
    {
      name: 'delivers results of commands from another replica',
      rule: 'P9',
      file: resultDispatcherSource,
      find: 'header.origin === this.#self && header.runId === this.#proposals.runId;',
      replace: 'header.runId === this.#proposals.runId;',
    },
    {
      name: 'accepts too few results from the state machine',
      rule: 'P7',
      find: 'if (resultCount !== plan.count) {',
      replace: 'if (resultCount < 0) {',
      killers: [mutantScenariosTest],
    },
  ],
);

const proposalQueue = inFile(
  'packages/core/src/proposals/proposal-queue.ts',
  [proposalQueueTest, mutantScenariosTest],
  [
    {
      name: 'also requeues commands that were sent in the current ballot',
      rule: 'P9',
      find:
        'const stale = this.#sentRanges.filter((sent) => ' +
        'compareBallots(sent.ballot, ballot) < 0);',
      replace: 'const stale = this.#sentRanges;',
    },
    {
      name: 'requeues commands that already have a result',
      rule: 'P9',
      find: 'if (this.#ring.states[index] !== stateSent) return;',
      replace: 'if (this.#ring.states[index] === stateQueued) return;',
    },
    {
      name: 'reports a sent command as not executed when it times out',
      rule: 'P9',
      find: 'this.#fail(s, (state) => errorFor(state !== stateQueued));\n  }\n\n  cancel',
      replace: 'this.#fail(s, () => errorFor(false));\n  }\n\n  cancel',
    },
    {
      name: 'reports a sent command as not executed when it is aborted',
      rule: 'P9',
      find: `state === stateQueued
        ? new AbortedError(`,
      replace: `state !== stateDone
        ? new AbortedError(`,
      killers: [mutantScenariosTest],
    },
  ],
);

const batcher = inFile(
  'packages/core/src/engine/batcher.ts',
  [batcherTest],
  [
    {
      name: 'resends commands as soon as the leader changes',
      rule: 'P9',
      find: 'proposals.abandonOlderBallots(execution.highestBatchBallot);',
      replace: 'proposals.abandonOlderBallots(leader?.ballot ?? execution.highestBatchBallot);',
    },
    {
      name: 'fills a forwarded frame beyond the room that the leader granted',
      rule: 'L6',
      find: 'Math.min(bytesMax, this.#batchBytesMax)',
      replace: 'Math.max(bytesMax, this.#batchBytesMax)',
    },
    {
      name: 'does not propose an initial batch as a new leader',
      rule: 'P9, L6',
      find: 'const isFirst = !sameBallot(ballot, this.#lastBallot);',
      replace: 'const isFirst = false;',
    },
  ],
);

const forwarding = inFile(
  'packages/core/src/engine/forwarding.ts',
  ['packages/core/src/engine/forwarding.test.ts', mutantScenariosTest],
  [
    {
      name: 'accepts a duplicate forwarded frame',
      rule: 'P9',
      find: 'if (number !== source.received + 1) return;',
      replace: '',
    },
    {
      name: 'accepts a forwarded frame that follows a gap',
      rule: 'P9',
      find: 'if (number !== source.received + 1) return;',
      replace: 'if (number <= source.received) return;',
    },
    {
      name: 'accepts commands forwarded to another ballot',
      rule: 'P9',
      find: 'if (this.#ballot === undefined || !sameBallot(ballot, this.#ballot)) return;',
      replace: 'if (this.#ballot === undefined) return;',
    },
    {
      name: 'accepts forwarded commands that name another origin',
      rule: 'P9',
      find: 'header.origin === from && ',
      replace: '',
    },
    {
      name: 'proposes commands that were forwarded to an earlier ballot',
      rule: 'P9',
      find: `this.#sources.clear();
    this.#segments = [];
    this.#bytes = 0;`,
      replace: 'this.#sources.clear();',
    },
    {
      name: 'accepts a forward-ack for another start',
      rule: 'P9',
      find: '|| runId !== this.#proposals.runId) return;',
      replace: ') return;',
    },
    {
      name: 'applies the segment size limit to a whole forwarded frame',
      rule: 'L6',
      find: 'headers.some(({ bytes }) => bytes > bytesMax);',
      replace: 'segments.length > bytesMax;',
    },
    {
      name: 'accepts a forwarded segment that is too large for a frame',
      rule: 'bounds',
      find: 'if (isOversized) return;',
      replace: '',
    },
    {
      name: 'buffers forwarded commands without a limit',
      rule: 'L6',
      find: 'if (!isOversized && isFull) return;',
      replace: '',
    },
  ],
);

const inbound = inFile(
  'packages/core/src/engine/inbound.ts',
  [inboundTest],
  [
    {
      name: 'accepts Paxos frames from a non-member store',
      rule: 'P5, S2',
      find: 'if (!isAllowed(messageAccess[message.kind].from, classes)) return denied;',
      replace: '',
    },
    {
      name: 'accepts Paxos frames with another membership fingerprint',
      rule: 'R1, S10',
      find: ' && frame.fingerprint === envelope.fingerprint;',
      replace: ';',
    },
    {
      name: 'accepts frames from another group',
      rule: 'S10',
      find: 'if (frame.group !== envelope.group)',
      replace: "if (frame.group === '')",
    },
    {
      name: 'accepts a message in another proposer’s ballot',
      rule: 'P1',
      find: 'return message.ballot.proposer !== from;',
      replace: 'return false;',
    },
  ],
);

export const engineMutants: readonly Mutant[] = [
  ...groupCommit,
  ...effectPerformer,
  ...stateMachineRunner,
  ...proposalQueue,
  ...batcher,
  ...forwarding,
  ...inbound,
];
