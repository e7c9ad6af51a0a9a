/** Boots the NVM guest, kills it under load, and passes its acknowledged keys to the next boot. */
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
  /** The path of the compiled granularity.cc. */
  readonly granularity: string;
  /** How many times the machine is killed. */
  readonly kills: number;
}

export interface KillTrialResult {
  readonly fileSystem: FileSystem;
  readonly code: number;
  readonly kills: number;
  /** The number of acknowledged keys. If `code` is 0, all of them survived every kill. */
  readonly acknowledged: number;
}

/** The guest must print these lines, which show that the logs really use persistent memory. */
const expectedLines = [
  'memory {"mapSync":true,"granularity":"cache line"}',
  'logs ["nvm, pmem, clwb"]',
  'format 2',
] as const;
const killedExitCode = 137;
const contractExitCode = 127;
/** The machine is killed after this many acknowledgements, plus a random delay. */
const acknowledgedMin = 100;
const killDelayMsMax = 500;

/** Repeatedly kills the machine under load and reboots it. The final boot only checks the data. */
export async function runKillTrial(options: KillTrialOptions): Promise<KillTrialResult> {
  const acknowledged: string[] = [];
  for (let boot = 1; boot <= options.kills + 1; boot += 1) {
    const isLast = boot > options.kills;
    const code = await runBoot(options, boot, acknowledged);
    const isExpected = code === (isLast ? 0 : killedExitCode);
    if (isExpected) continue;
    console.error(`${options.fileSystem}, boot ${boot}: the guest exited with code ${code}`);
    return createResult(
      options,
      code === 0 || code === killedExitCode ? contractExitCode : code,
      boot - 1,
      acknowledged,
    );
  }
  return createResult(options, 0, options.kills, acknowledged);
}

function createResult(
  { fileSystem }: KillTrialOptions,
  code: number,
  kills: number,
  { length }: readonly string[],
): KillTrialResult {
  return { fileSystem, code, kills, acknowledged: length };
}

async function runBoot(
  options: KillTrialOptions,
  boot: number,
  acknowledged: string[],
): Promise<number> {
  const { fileSystem, folder, guest, granularity, kills, replicas } = options;
  const acknowledgedBefore = acknowledged.length;
  const file = join(folder, `${fileSystem}.acknowledged`);
  writeFileSync(file, acknowledged.map((key) => `${key}\n`).join(''));
  const args = ['--file-system', fileSystem, '--granularity', granularity, '--boot', `${boot}`];
  args.push('--replicas', `${replicas}`, '--server', serverProgramPath('production'));
  if (boot > 1) args.push('--acknowledged', file);
  const missingLines = new Set<string>(expectedLines);
  const machine = new VirtualMachine({
    guestArgs: [guest, ...args, ...(boot > kills ? ['--last'] : [])],
    environment: {
      VM_PMEM: `${join(folder, fileSystem)}.img:1G`,
      VM_MODULES: fileSystem,
    },
    onLine(line) {
      if (!line.startsWith('+')) console.log(`${fileSystem}, boot ${boot}: ${line}`);
      else if (acknowledged.push(line.slice(1)) === acknowledgedBefore + acknowledgedMin) {
        void killAfterDelay();
      }
      missingLines.delete(line);
    },
  });
  const killAfterDelay = async (): Promise<void> => {
    await delay(Math.random() * killDelayMsMax);
    machine.kill();
  };
  const code = await machine.exitCode;
  console.log(
    `${fileSystem}, boot ${boot}: ${acknowledged.length - acknowledgedBefore} acknowledged`,
  );
  // A guest that failed may have exited before printing the expected lines.
  if (missingLines.size === 0 || (code !== 0 && code !== killedExitCode)) return code;
  console.error(`${fileSystem}: the guest did not print: ${[...missingLines].join('; ')}`);
  return contractExitCode;
}
