/**
 * `bench instructions`: counts the CPU instructions that three replicas execute for a slot with
 * one command. Unlike a time, this count does not depend on the machine's speed or load.
 */
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { RslError } from '@rsl/core';
import { childCommand, largeOldSpaceFlag, programPath } from '../../child.ts';
import { withTestbed } from '../../testbed.ts';
import type { Verdict } from '../../verdict.ts';
import type { Api, CountedSlots } from './slots.ts';
import type { CountedTimers } from './timers.ts';

/** About 5% above the counts that were measured on `limitsPlatform`. */
const limits: Record<Api, number> = { bytes: 192_000, typed: 328_000 };
/** Another version of V8 or another instruction set gives other counts. */
const limitsPlatform = 'Node 26 on x64';
const warmUpSlots = 12_000;
/** Enough for several collections of the young generation, so that one more matters little. */
const countedSlots = 3_000;
const timersRatioMax = 3;
/** Three replicas cannot decide a slot with fewer instructions. */
const plausibleInstructionsMin = 10_000;

export async function run({ api }: { readonly api: Api | 'timers' }): Promise<Verdict> {
  if (api === 'timers') return runTimers();
  const profile = await profileChild('counted-slots', { api, warmUpSlots, countedSlots });
  const instructionsPerSlot = parseInstructionsPerSlot(profile, countedSlots);
  const platform = `Node ${Number.parseInt(process.versions.node, 10)} on ${process.arch}`;
  const limit = platform === limitsPlatform ? limits[api] : undefined;
  const isOverLimit = instructionsPerSlot > (limit ?? Infinity);
  if (limit === undefined)
    console.error(`the count is not checked: the limit is for ${limitsPlatform}, not ${platform}`);
  if (isOverLimit)
    console.error(`${instructionsPerSlot} instructions per slot, but at most ${limit} are allowed`);
  console.log(JSON.stringify({ api, platform, instructionsPerSlot, limit }));
  return { isCorrect: !isOverLimit, isFast: true };
}

/** Compares the cost of scheduling and canceling a timer among few and among many. */
async function runTimers(): Promise<Verdict> {
  const count = async (pending: number): Promise<number> => {
    const profile = await profileChild('counted-timers', { pending, replaced: 10 * countedSlots });
    return Math.round(parseInstructionsPerSlot(profile, countedSlots) / 10);
  };
  const [among1k, among1m] = [await count(1_000), await count(1_000_000)];
  console.log(JSON.stringify({ api: 'timers', among1k, among1m, ratioMax: timersRatioMax }));
  return { isCorrect: among1m <= timersRatioMax * among1k, isFast: true };
}

/** Runs a child process under Callgrind, and returns Callgrind's output. */
function profileChild(role: string, setup: CountedSlots | CountedTimers): Promise<string> {
  return withTestbed(({ directory }) =>
    runCallgrind(join(directory, 'callgrind.out'), role, setup),
  );
}

async function runCallgrind(file: string, role: string, setup: object): Promise<string> {
  const callgrind = ['--quiet', '--tool=callgrind', `--callgrind-out-file=${file}`];
  // V8 rewrites its own code, and the child starts the count after its warm-up.
  callgrind.push('--smc-check=all-non-file', '--instr-atstart=no');
  // With `--predictable`, V8 compiles and collects garbage on the main thread, at repeatable times.
  const node = [process.execPath, '--predictable', largeOldSpaceFlag];
  const child = [programPath(), childCommand, role, JSON.stringify(setup)];
  try {
    await promisify(execFile)('valgrind', [...callgrind, ...node, ...child]);
    return await readFile(file, 'utf8');
  } catch (cause) {
    const { code, path } = cause as NodeJS.ErrnoException;
    if (code !== 'ENOENT' || path !== 'valgrind') throw cause;
    const message = 'cannot count instructions, because valgrind is missing; install it';
    throw new RslError('RSL_DEVICE_UNAVAILABLE', message, { cause });
  }
}

/** Throws if the count is implausibly low, because a count that never started would pass. */
export function parseInstructionsPerSlot(profile: string, slots: number): number {
  const total = /^totals: (\d+)$/m.exec(profile)?.[1];
  const perSlot = Math.round(Number(total) / slots);
  if (perSlot >= plausibleInstructionsMin) return perSlot;
  throw new Error(`Callgrind reported no plausible total for ${slots} slots: ${total}`);
}
