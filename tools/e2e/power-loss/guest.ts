// Inside the virtual machine: three servers under load lose their power, all at once, again and
// again. Each time every acknowledged write must be there, and all replicas equal. The last line is
// JSON. Exit codes: 127 crash or contract, 128 liveness, 129 safety.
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
    /** A library that makes every sync of the servers a no-op. */
    'no-sync': { type: 'string', default: '' },
  },
});
const rounds = Number(values.rounds);
const seed = Number(values.seed);
const noSync = values['no-sync'];

/** So long at least, until so many commands are acknowledged, is there load before a cut. */
const loadMsMin = 1_000;
const acknowledgedMin = 50;
const acknowledgedMax = 400;
/** Emulation is slow, and its clock may be fast; whoever starts the machine has a bound, too. */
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

const group = new PowerLossCluster(noSync === '' ? {} : { LD_PRELOAD: noSync });
const history = new History();
const random = createRandom(seed, 'power');
const startMs = performance.now();
const servingAfterMs: number[] = [];

try {
  for (let round = 1; round <= rounds; round += 1) await play(round);
  await group.close();
  summarize('ok');
} catch (error) {
  const kind = error instanceof TortureFailure ? error.kind : 'contract';
  console.log(`${kind}: ${error instanceof Error ? (error.stack ?? '') : String(error)}`);
  if (noSync === '') console.log(group.logs());
  await group.close();
  summarize(kind);
  process.exitCode = exitCodes[kind];
}

async function play(round: number): Promise<void> {
  const before = history.acknowledged;
  const enough = acknowledgedMin + random.nextInt(acknowledgedMax - acknowledgedMin);
  let atStake = 0;
  const name = `round ${round}`;
  console.log(`${name}: starting the servers`);
  const report = await runTorture(group, { ...options, name }, history, async () => {
    // Without syncs the group itself would be lost, and with it the question.
    if (noSync !== '') group.sync();
    console.log(`${name}: waiting for ${enough} acknowledged commands`);
    await delay(loadMsMin);
    const waiting = waitOptions(`${enough} acknowledged commands`, 1);
    await pWaitFor(() => history.acknowledged >= before + enough, waiting);
    atStake = history.acknowledged - before;
    await group.cutPower();
    console.log(`${name}: the power was cut; restarting the servers and checking their data`);
  });
  servingAfterMs.push(report.servingAfterMs);
  console.log(
    `round ${round}: power cut after ${atStake} acknowledged commands; ` +
      `serves again after ${report.servingAfterMs} ms, ${report.keys} keys are as they must be`,
  );
}

function summarize(verdict: keyof typeof exitCodes | 'ok'): void {
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  const { acknowledged, operations } = history;
  const cuts = servingAfterMs.length;
  const checkedOperations = operations.length;
  const worst = Math.max(0, ...servingAfterMs);
  console.log(
    JSON.stringify({
      seed,
      verdict,
      rounds: cuts,
      seconds,
      acknowledged,
      checkedOperations,
      worstMs: worst,
    }),
  );
}
