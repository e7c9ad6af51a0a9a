/** The live boards of `bench tracker`: watches of boards, while issues change at a fixed rate. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@rsl/node';
import { startFixedRate } from '../../load/fixed-rate.ts';
import { roundTo, sum } from '../../math.ts';
import { Deliveries } from './deliveries.ts';
import { projectOf, type tracker } from './issues.ts';
import { nextMove, randomSmallProjectIssue, type Setup } from './setup.ts';

export type BoardLoad = 'moves' | 'comments' | 'moves-and-aggregate';

export interface BoardSetup extends Setup {
  readonly boards: number;
  readonly perSecond: number;
}

const connectionCount = 10;
/** Long enough that an overloaded node shows in the latencies, and not as failed calls. */
const patient = { timeoutMs: 120_000 };
/** How long after the last write a missing result counts as undelivered. */
const drainMs = 30_000;

/** Resolves once every watch has its first result, or has failed. */
async function startWatches(load: BoardLoad, setup: BoardSetup, deliveries: Deliveries) {
  const addresses = Object.values(setup.nodes.members);
  const clients = Array.from({ length: connectionCount }, () =>
    connect<typeof tracker>({ addresses }),
  );
  const errors: { readonly code?: string }[] = [];
  const follow = <T>(watch: AsyncIterable<T>, onResult?: (result: T) => void, onEnd?: () => void) =>
    new Promise<void>((resolve) => {
      const loop = async (): Promise<void> => {
        for await (const result of watch) resolve(onResult?.(result));
      };
      void loop()
        .catch((error: object) => errors.push(error))
        .then(() => resolve(onEnd?.()));
    });
  const starts = Array.from({ length: setup.boards }, (_, viewer) => {
    const { watch } = clients[viewer % connectionCount] as Setup['client'];
    const project = projectOf((100 * viewer + 1) % setup.issueCount);
    deliveries.addBoard(project, viewer);
    return follow(
      watch.board({ project, viewer }, patient),
      (columns) => {
        const newest = Math.max(...columns.map(({ cards }) => cards[0]?.updatedAt ?? 0));
        deliveries.onResult(project, viewer, newest, performance.now());
      },
      () => deliveries.removeBoard(project, viewer),
    );
  });
  if (load === 'moves-and-aggregate')
    starts.push(follow((clients[0] as Setup['client']).watch.aggregate(undefined, patient)));
  await Promise.all(starts);
  return { errors, close: () => Promise.all(clients.map((client) => client.close())) };
}

/** Writes at a fixed rate (open loop). Returns the number of writes, once all have executed. */
async function write(load: BoardLoad, setup: BoardSetup, deliveries?: Deliveries) {
  const { client, issueCount, perSecond, seconds } = setup;
  const send = (dueMs: number): Promise<unknown> => {
    const id = randomSmallProjectIssue(issueCount);
    if (load === 'comments') return client.commands.comment(id, patient);
    const move = nextMove(id);
    deliveries?.onMove(projectOf(id), { updatedAt: move.updatedAt, dueMs });
    return client.commands.move(move, patient);
  };
  const total = Math.ceil(seconds * perSecond);
  await new Promise<void>((resolve, reject) => {
    let [sent, executed] = [0, 0];
    const onExecuted = (): void => {
      executed += 1;
      if (executed === total) resolve();
    };
    const schedule = startFixedRate(perSecond, (count, dueMs) => {
      for (const end = Math.min(total, sent + count); sent < end; sent += 1)
        send(dueMs).then(onExecuted, reject);
      if (sent === total) schedule.stop();
    });
  });
  return total;
}

/** Throws if a write fails, or if a watch fails for another reason than a refusal. */
export async function measureBoards(load: BoardLoad, setup: BoardSetup) {
  const deliveries = new Deliveries();
  const watches = await startWatches(load, setup, deliveries);
  try {
    await write(load, setup); // The warm-up.
    const { probe } = await setup.nodes.findLeader();
    const countEvaluations = async () =>
      sum(await setup.nodes.callAll(({ rpc }) => rpc.boardEvaluations()));
    const evaluationsBefore = await countEvaluations();
    await probe.resetCpu();
    const writes = await write(load, setup, deliveries);
    const leaderCores = roundTo(await probe.coresUsed(), 2);
    const deadlineMs = performance.now() + drainMs;
    while (deliveries.undeliveredCount > 0 && performance.now() < deadlineMs) await sleep(100);
    const evaluations = (await countEvaluations()) - evaluationsBefore;

    const failure = watches.errors.find(({ code }) => code !== 'RSL_OVERLOADED');
    if (failure !== undefined) throw failure;
    const { latencies, undeliveredCount } = deliveries;
    const percentileMs = (percent: number) => roundTo(latencies.percentileUs(percent) / 1_000, 1);
    return {
      ...(latencies.count > 0 && { p50Ms: percentileMs(50), p99Ms: percentileMs(99) }),
      leaderCores,
      evaluationsPerWrite: roundTo(evaluations / writes, 4),
      refusals: watches.errors.length,
      deliveries: latencies.count,
      undelivered: undeliveredCount,
    };
  } finally {
    await watches.close();
  }
}
