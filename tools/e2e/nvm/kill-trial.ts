// Boots the NVM guest, kills it under load, and passes its acknowledged keys to the next boot.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { serverProgramPath } from '../../cluster/servers.ts';
import { VirtualMachine } from '../vm/virtual-machine.ts';
import type { FileSystem } from './mount.ts';

export interface KillTrialOptions {
  readonly fileSystem: FileSystem;
  readonly folder: string;
  /** The bundle of guest.ts. */
  readonly guest: string;
  readonly replicas: number;
  /** The program that asks the system about the memory behind a file. */
  readonly granularity: string;
  /** How often the machine is killed. */
  readonly kills: number;
}

export interface KillTrialResult {
  readonly fileSystem: FileSystem;
  readonly code: number;
  readonly kills: number;
  /** Keys that were acknowledged, and were there after every kill. */
  readonly acknowledged: number;
}

/** What the system and libpmem2 say of it, and what the logs do there. */
const expected = [
  'memory {"mapSync":true,"granularity":"cache line"}',
  'logs ["nvm, pmem, clwb"]',
] as const;
const killed = 137;
const contract = 127;
/** A kill comes after so many acknowledgements, and a bit: another moment each time. */
const acknowledgedMin = 100;
const moreMsMax = 500;

/** Kills the machine under load, starts it again and has it check; a last time without load. */
export async function runKillTrial(trial: KillTrialOptions): Promise<KillTrialResult> {
  const acknowledged: string[] = [];
  for (let start = 1; start <= trial.kills + 1; start += 1) {
    const isLast = start > trial.kills;
    const code = await run(trial, start, acknowledged);
    const isExpected = code === (isLast ? 0 : killed);
    if (isExpected) continue;
    console.error(`${trial.fileSystem}, start ${start}: the guest ended with ${code}`);
    return outcome(trial, code === 0 || code === killed ? contract : code, start - 1, acknowledged);
  }
  return outcome(trial, 0, trial.kills, acknowledged);
}

function outcome(
  { fileSystem }: KillTrialOptions,
  code: number,
  kills: number,
  { length }: readonly string[],
): KillTrialResult {
  return { fileSystem, code, kills, acknowledged: length };
}

async function run(
  trial: KillTrialOptions,
  start: number,
  acknowledged: string[],
): Promise<number> {
  const { fileSystem, folder, guest, granularity, kills, replicas } = trial;
  const before = acknowledged.length;
  const file = join(folder, `${fileSystem}.acknowledged`);
  writeFileSync(file, acknowledged.map((key) => `${key}\n`).join(''));
  const given = ['--file-system', fileSystem, '--granularity', granularity, '--start', `${start}`];
  given.push('--replicas', `${replicas}`, '--server', serverProgramPath('production'));
  if (start > 1) given.push('--acknowledged', file);
  const missing = new Set<string>(expected);
  const machine = new VirtualMachine({
    guestArgs: [guest, ...given, ...(start > kills ? ['--last'] : [])],
    environment: {
      VM_PMEM: `${join(folder, fileSystem)}.img:1G`,
      VM_MODULES: fileSystem,
    },
    onLine(line) {
      if (!line.startsWith('+')) console.log(`${fileSystem}, start ${start}: ${line}`);
      else if (acknowledged.push(line.slice(1)) === before + acknowledgedMin) void cut();
      missing.delete(line);
    },
  });
  const cut = async (): Promise<void> => {
    await delay(Math.random() * moreMsMax);
    machine.kill();
  };
  const code = await machine.exitCode;
  console.log(`${fileSystem}, start ${start}: ${acknowledged.length - before} acknowledged`);
  // Whoever ended for a reason of its own may have said nothing yet.
  if (missing.size === 0 || (code !== 0 && code !== killed)) return code;
  console.error(`${fileSystem}: it did not say: ${[...missing].join('; ')}`);
  return contract;
}
