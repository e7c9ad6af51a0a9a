/**
 * `npm run e2e -- power-loss`: three servers in a virtual machine lose power at the same moment,
 * under load, and must retain every acknowledged write. A control run with fsync disabled must then
 * lose a write, which shows that the first run could have detected a loss.
 * Exit codes: 127 crash or contract, 128 liveness, 129 safety.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { parseIntegerOption, describeMissingPrograms, printCounts, skipSuite } from '../suite.ts';
import { VirtualMachine, requiredVmPrograms } from '../vm/virtual-machine.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
  },
});
const rounds = parseIntegerOption('rounds', values.rounds, 1);
const seed = parseIntegerOption('seed', values.seed, 0);
const controlRoundsMax = 3;
const safetyExitCode = 129;
/** A generous limit that only serves to detect a hang. */
const secondsPerRoundMax = 1_800;

const here = fileURLToPath(new URL('.', import.meta.url));

const skipReason = describeMissingPrograms({
  ...requiredVmPrograms,
  dmsetup: 'dmsetup',
  'mkfs.ext4': 'e2fsprogs',
  losetup: 'mount',
  gcc: 'gcc libc6-dev',
});
if (skipReason !== undefined) skipSuite('power-loss', skipReason);

const folder = mkdtempSync(join(tmpdir(), 'rsl-power-loss-'));
try {
  const noSyncLibrary = join(folder, 'no-sync.so');
  execFileSync('gcc', [
    '-shared',
    '-fPIC',
    '-O2',
    '-o',
    noSyncLibrary,
    join(here, 'no-sync.c'),
    '-ldl',
  ]);
  process.exitCode = await runTestAndControl(noSyncLibrary);
} finally {
  rmSync(folder, { recursive: true, force: true });
}

async function runTestAndControl(noSyncLibrary: string): Promise<number> {
  const code = await runGuest(rounds, []);
  if (code !== 0) {
    console.error(`FAILED power loss: the guest exited with code ${code}.`);
    printCounts({ failed: 1, skipped: 1 });
    return code;
  }
  console.log('Control run: the servers do not sync, so a safety violation is expected.');
  const controlCode = await runGuest(controlRoundsMax, ['--no-sync', noSyncLibrary]);
  if (controlCode !== safetyExitCode) {
    console.error(
      `FAILED control run: expected exit code ${safetyExitCode} (data loss), got ${controlCode}.`,
    );
    printCounts({ passed: 1, failed: 1 });
    return 127;
  }
  printCounts({ passed: 2 });
  return 0;
}

/** Runs guest.ts in a new virtual machine and returns its exit code. */
function runGuest(roundCount: number, extraArgs: readonly string[]): Promise<number> {
  return new VirtualMachine({
    guestArgs: [
      join(here, 'guest.ts'),
      '--rounds',
      `${roundCount}`,
      '--seed',
      `${seed}`,
      ...extraArgs,
    ],
    environment: {
      VM_MODULES: 'loop dm-flakey ext4',
      VM_MEM: '5G',
      VM_TIMEOUT: String((roundCount + 1) * secondsPerRoundMax),
    },
    onLine: (line) => console.log(line),
  }).exitCode;
}
