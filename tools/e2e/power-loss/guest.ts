/**
 * Runs inside the virtual machine and repeatedly cuts the power of three servers under load. After
 * each cut, every acknowledged write must be present and all replicas must be identical. Prints a
 * JSON summary as the last line. Exit codes: 127 crash or contract, 128 liveness, 129 safety.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { History } from '../torture/history.ts';
import { TortureFailure } from '../torture/check-history.ts';
import { createRandom, runTorture } from '../torture/torture.ts';
import { PowerLossCluster } from './power-loss-cluster.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '1' },
    seed: { type: 'string', default: '1' },
    /** The path of a library to preload into the servers, which turns every sync into a no-op. */
    'no-sync': { type: 'string', default: '' },
  },
});
const rounds = Number(values.rounds);
const seed = Number(values.seed);
const noSyncLibrary = values['no-sync'];

/** The load runs for at least this long, and until a random number of commands is acknowledged. */
const loadMsMin = 1_000;
const acknowledgedMin = 50;
const acknowledgedMax = 400;
/** The timeouts are long because emulation is slow and the guest's clock may run fast. */
const options = {
  seed,
  clientsPerReplica: 2,
  sessionClients: 0,
  retriesAsNew: false,
  pauseMsMax: 4,
  replyTimeoutMs: hangTimeoutMs,
  reconnectDelayMs: 500,
  startTimeoutMs: 900_000,
  serveTimeoutMs: 900_000,
  convergeTimeoutMs: 900_000,
};
const exitCodes = { contract: 127, liveness: 128, safety: 129 } as const;

const cluster = new PowerLossCluster(noSyncLibrary === '' ? {} : { LD_PRELOAD: noSyncLibrary });
const history = new History();
const random = createRandom(seed, 'power');
const startMs = performance.now();
const servingAfterMs: number[] = [];

try {
  for (let round = 1; round <= rounds; round += 1) await runRound(round);
  await cluster.close();
  summarize('ok');
} catch (error) {
  const kind = error instanceof TortureFailure ? error.kind : 'contract';
  console.log(`${kind}: ${error instanceof Error ? (error.stack ?? '') : String(error)}`);
  if (noSyncLibrary === '') console.log(cluster.logs());
  await cluster.close();
  summarize(kind);
  process.exitCode = exitCodes[kind];
}

async function runRound(round: number): Promise<void> {
  const acknowledgedBefore = history.acknowledged;
  const acknowledgedTarget = acknowledgedMin + random.nextInt(acknowledgedMax - acknowledgedMin);
  let acknowledgedInRound = 0;
  const name = `round ${round}`;
  console.log(`${name}: starting the servers`);
  const report = await runTorture(cluster, { ...options, name }, history, async () => {
    // Make the group's creation durable. If the whole group were lost, no history could be checked.
    if (noSyncLibrary !== '') cluster.sync();
    console.log(`${name}: waiting for ${acknowledgedTarget} acknowledged commands`);
    await delay(loadMsMin);
    const wait = waitOptions(`${acknowledgedTarget} acknowledged commands`, 1);
    await pWaitFor(() => history.acknowledged >= acknowledgedBefore + acknowledgedTarget, wait);
    acknowledgedInRound = history.acknowledged - acknowledgedBefore;
    await cluster.cutPower();
    console.log(`${name}: the power was cut; restarting the servers and checking their data`);
  });
  servingAfterMs.push(report.servingAfterMs);
  console.log(
    `round ${round}: power cut after ${acknowledgedInRound} acknowledged commands; ` +
      `serving again after ${report.servingAfterMs} ms, ${report.keys} keys verified`,
  );
}

function summarize(verdict: keyof typeof exitCodes | 'ok'): void {
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  const { acknowledged, operations } = history;
  const completedRounds = servingAfterMs.length;
  const checkedOperations = operations.length;
  const worstMs = Math.max(0, ...servingAfterMs);
  console.log(
    JSON.stringify({
      seed,
      verdict,
      rounds: completedRounds,
      seconds,
      acknowledged,
      checkedOperations,
      worstMs,
    }),
  );
}
