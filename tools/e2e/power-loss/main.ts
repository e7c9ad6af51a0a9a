// `npm run e2e -- power-loss`: three servers in a virtual machine lose power at the same moment,
// under load, and must keep every acknowledged write. A control run then disables syncing. It must
// lose a write, which shows that the first run could have detected a loss.
// Exit codes: 127 crash or contract, 128 liveness, 129 safety.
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
const safety = 129;
/** Only detects a hang. */
const secondsPerRoundMax = 1_800;

const here = fileURLToPath(new URL('.', import.meta.url));

const whyNot = describeMissingPrograms({
  ...requiredVmPrograms,
  dmsetup: 'dmsetup',
  'mkfs.ext4': 'e2fsprogs',
  losetup: 'mount',
  gcc: 'gcc libc6-dev',
});
if (whyNot !== undefined) skipSuite('power-loss', whyNot);

const folder = mkdtempSync(join(tmpdir(), 'rsl-power-loss-'));
try {
  const library = join(folder, 'no-sync.so');
  execFileSync('gcc', ['-shared', '-fPIC', '-O2', '-o', library, join(here, 'no-sync.c'), '-ldl']);
  process.exitCode = await judge(library);
} finally {
  rmSync(folder, { recursive: true, force: true });
}

async function judge(library: string): Promise<number> {
  const code = await inGuest(rounds, []);
  if (code !== 0) {
    console.error(`FAILED power loss: the guest exited with code ${code}.`);
    printCounts({ failed: 1, skipped: 1 });
    return code;
  }
  console.log('Control run: the servers do not sync, so a safety violation is expected.');
  const control = await inGuest(controlRoundsMax, ['--no-sync', library]);
  if (control !== safety) {
    console.error(`FAILED control run: expected exit code ${safety} (data loss), got ${control}.`);
    printCounts({ passed: 1, failed: 1 });
    return 127;
  }
  printCounts({ passed: 2 });
  return 0;
}

/** Runs guest.ts in a new virtual machine and returns its exit code. */
function inGuest(count: number, more: readonly string[]): Promise<number> {
  return new VirtualMachine({
    guestArgs: [join(here, 'guest.ts'), '--rounds', `${count}`, '--seed', `${seed}`, ...more],
    environment: {
      VM_MODULES: 'loop dm-flakey ext4',
      VM_MEM: '5G',
      VM_TIMEOUT: String((count + 1) * secondsPerRoundMax),
    },
    onLine: (line) => console.log(line),
  }).exitCode;
}
