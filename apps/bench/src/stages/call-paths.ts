/**
 * Joins the spans of all processes into the *path* of each sampled call: consecutive stages that
 * lead from the call to its result, so that their durations add up to the call's latency.
 */
import type { CommandRun, SpanMessage } from '@rsl/core';
import type { SampledCall } from './recorder.ts';

export interface Stage {
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
}

export interface CallPath extends Pick<SampledCall, 'startMs' | 'endMs' | 'rank'> {
  readonly stages: readonly Stage[];
  /** The slot that held the command. Undefined for a query, or if no replica was traced. */
  readonly slot: number | undefined;
}

/** The name of each stage, and when it ended. The time is undefined if a span is missing. */
type StageEnds = (readonly [name: string, endMs: number | undefined])[];

type Step = SpanMessage['step'];

/** Runs of commands are indexed by blocks of this many sequence numbers. */
const blockLength = 256;

const runsOf = (span: SpanMessage): readonly CommandRun[] =>
  'runs' in span ? span.runs : 'commands' in span ? [span.commands] : [];

const blockKeyOf = (session: string, sequence: number): string =>
  `${session} block ${Math.floor(sequence / blockLength)}`;

function* keysOf(span: SpanMessage): Iterable<string> {
  if ('request' in span) yield span.request;
  if ('slot' in span) yield `slot ${span.slot}`;
  if ('slots' in span) for (const slot of span.slots) yield `slot ${slot}`;
  for (const { count, firstSequence, session } of runsOf(span)) {
    const blockStart = firstSequence - (firstSequence % blockLength);
    for (let sequence = blockStart; sequence < firstSequence + count; sequence += blockLength)
      yield blockKeyOf(session, sequence);
  }
}

export class SpanIndex {
  readonly #spans = new Map<string, SpanMessage[]>();
  readonly hasReplicas: boolean;

  constructor(spans: readonly SpanMessage[]) {
    this.hasReplicas = spans.some(({ replica }) => replica !== undefined);
    for (const span of spans.toSorted((a, b) => a.startMs - b.startMs))
      for (const key of keysOf(span)) {
        const list = this.#spans.get(`${span.step} ${key}`);
        if (list === undefined) this.#spans.set(`${span.step} ${key}`, [span]);
        else list.push(span);
      }
  }

  /** Returns the spans of `step` that have `key`, in order of their start. */
  get(step: Step, key: string): readonly SpanMessage[] {
    return this.#spans.get(`${step} ${key}`) ?? [];
  }

  ofSlot(step: Step, slot: number): readonly SpanMessage[] {
    return this.get(step, `slot ${slot}`);
  }

  ofCommand(step: Step, session: string, sequence: number): readonly SpanMessage[] {
    const hasCommand = ({ count, firstSequence, ...run }: CommandRun): boolean =>
      run.session === session && sequence >= firstSequence && sequence < firstSequence + count;
    return this.get(step, blockKeyOf(session, sequence)).filter((s) => runsOf(s).some(hasCommand));
  }
}

/** Returns undefined if a span of the call is missing. */
export function pathOf(call: SampledCall, index: SpanIndex): CallPath | undefined {
  const { cause, endMs, rank, startMs } = call;
  if (cause === undefined) return undefined;
  const { ends, execution } =
    cause.step === 'execute'
      ? { ends: replicationEnds(cause, index), execution: cause }
      : remoteEnds(call, cause, index);
  // A path whose first stage ends before the call has begun belongs to another call.
  if ((ends[0]?.[1] ?? startMs) < startMs) return undefined;
  const stages: Stage[] = [];
  let fromMs = startMs;
  for (const [name, atMs] of [...ends, ['result handling', endMs] as const]) {
    if (atMs === undefined) return undefined;
    // The start of a span is derived from two clock readings, so it can be slightly late.
    const toMs = Math.min(endMs, Math.max(fromMs, atMs));
    stages.push({ name, startMs: fromMs, endMs: toMs });
    fromMs = toMs;
  }
  return { startMs, endMs, rank, stages, slot: slotOf(execution) };
}

const slotOf = (span: SpanMessage | undefined): number | undefined =>
  span?.step === 'execute' ? span.slot : undefined;

/** The stages of a client's call. If the call was resent, the first stage ends at its last try. */
function remoteEnds(call: SampledCall, answer: SpanMessage, index: SpanIndex) {
  const find = (step: Step, replica?: number): SpanMessage | undefined =>
    spansOf(step, call, answer, index).findLast(
      (span) => span.startMs <= answer.endMs && (replica ?? span.replica) === span.replica,
    );
  const ends: StageEnds = [["client's queue", find('send')?.endMs]];
  if (!index.hasReplicas) {
    ends.push(['network and group', answer.endMs]);
    return { ends, execution: undefined };
  }
  const isQuery = 'request' in answer;
  const arrival = find(isQuery ? 'barrier' : 'receive');
  const execution = find(isQuery ? 'query' : 'execute', arrival?.replica);
  if (isQuery)
    ends.push(
      ['way to the replica', arrival?.startMs],
      ['read barrier', arrival?.endMs],
      ['wait for execution', execution?.startMs],
      ['execution', execution?.endMs],
    );
  else ends.push(['way to the leader', arrival?.startMs], ...replicationEnds(execution, index));
  ends.push(['reply', answer.endMs]);
  return { ends, execution };
}

/** Returns the spans of `step` that concern the call, which `answer` has ended. */
function spansOf(step: Step, call: SampledCall, answer: SpanMessage, index: SpanIndex) {
  if ('request' in answer) return index.get(step, answer.request);
  // An answer is either for one multicall, or for commands that have one result each.
  return runsOf(answer).flatMap(({ count, firstSequence, session }) =>
    index.ofCommand(step, session, firstSequence + Math.min(call.index, count - 1)),
  );
}

/** The stages of a command on the leader, from its arrival to the end of `execution`. */
function replicationEnds(execution: SpanMessage | undefined, index: SpanIndex): StageEnds {
  const find = (step: Step): SpanMessage | undefined =>
    index.ofSlot(step, slotOf(execution) ?? 0).find((span) => span.replica === execution?.replica);
  const decision = find('decide');
  // The followers work during the leader's append, and may even decide the slot before it ends.
  const appendedMs = decision && Math.min(decision.endMs, find('append')?.endMs ?? Infinity);
  return [
    ['admission and batching', decision?.startMs],
    ["leader's append", appendedMs],
    ["followers' round trip", decision?.endMs],
    ['wait for execution', execution?.startMs],
    ['execution', execution?.endMs],
  ];
}
