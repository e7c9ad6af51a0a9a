/**
 * `npm run e2e -- rdma`: runs the tests in packages/transport-rdma/test/guest in virtual machines
 * with Soft-RoCE, a software RDMA device. Its timings are not representative of real hardware.
 *
 *     (no option)  every test except the slow ones: servers, partition and bench
 *     --smoke      only two of the `combinations` of RDMA with the log stores and optional parts
 *     --all        every test except bench
 *     <test>...    the named tests
 *     --address IP the conformance suite and the benchmark, on this machine's own device
 *
 * Unless `combinations` is named, it runs only enough of them to pair RDMA with every choice.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { rmSync, symlinkSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { addonFlags, compile } from '@rsl/addon/build';
import { ensureAddonBuilt } from '../../repo/native/ensure-addon.ts';
import {
  checkSpeedOption,
  describeMissingPrograms,
  reportMissedSpeedTarget,
  printCounts,
  exitWithUsageError,
  skipSuite,
} from '../suite.ts';
import { VirtualMachine, requiredVmPrograms } from '../vm/virtual-machine.ts';

const flag = { type: 'boolean', default: false } as const;
const { values, positionals } = parseArgs({
  options: { smoke: flag, all: flag, address: { type: 'string' }, ...checkSpeedOption },
  allowPositionals: true,
});
const { address } = values;
if ([values.smoke, values.all, address, positionals.length > 0].filter(Boolean).length > 1) {
  exitWithUsageError('Use only one of --smoke, --all, --address and a list of tests.');
}
if (address !== undefined && isIP(address) === 0) {
  exitWithUsageError(`--address must be the IP address of an RDMA device, got "${address}".`);
}

const programs = {
  ...requiredVmPrograms,
  rping: 'rdmacm-utils',
  ibv_rc_pingpong: 'ibverbs-utils',
};
const packageFolder = fileURLToPath(new URL('../../../packages/transport-rdma', import.meta.url));
const guestProgram = join(packageFolder, 'prebuilds/guest.js');
const serversProgram = join(packageFolder, 'prebuilds/servers.js');
const combinationsProgram = fileURLToPath(new URL('../combinations/launch.mjs', import.meta.url));
const nvmFolder = join(packageFolder, '../log-nvm');

if (address !== undefined) {
  const problem = ensureAddonBuilt(packageFolder);
  if (problem !== undefined) exitWithUsageError(problem);
  bundleGuestPrograms();
  const args = [join(packageFolder, 'prebuilds/own-device.js'), address];
  process.exit(spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1);
}

const skipReason =
  describeMissingPrograms(programs) ??
  ensureAddonBuilt(packageFolder) ??
  ensureAddonBuilt(nvmFolder);
if (skipReason !== undefined) skipSuite('rdma', skipReason);

const counts = { passed: 0, failed: 0 };
const missedTargets: string[] = [];
// Everything is built on the host, because compiling under emulation takes minutes.
bundleGuestPrograms();
if (values.smoke) await runCombinations(['--smoke']);
else {
  compileTestPrograms();
  await runTests(positionals);
  if (values.all) await runTests(['servers', 'partition']);
}
if (counts.failed > 0) process.exitCode = 1;
if (values['check-speed']) for (const target of missedTargets) reportMissedSpeedTarget(target);
printCounts(counts);

function bundleGuestPrograms(): void {
  execFileSync('tsup', ['--config', 'test/guest/tsup.config.ts'], { cwd: packageFolder });
}

function compileTestPrograms(): void {
  const sources = ['test/fuzz.cc', 'endpoint.cc', 'endpoint-open.cc'];
  compile({
    sources: sources.map((source) => join(packageFolder, 'native', source)),
    output: join(packageFolder, 'prebuilds/fuzz'),
    flags: ['-ldl', '-pthread'],
  });
  const breakableFolder = join(packageFolder, 'prebuilds/breakable');
  compile({
    sources: [join(packageFolder, 'test/guest/breakable-verbs.cc')],
    output: join(breakableFolder, 'libibverbs.so.1'),
    flags: [
      ...addonFlags({ folder: packageFolder }),
      '-Wl,--no-as-needed',
      '-lrdmacm',
      '-libverbs',
    ],
  });
  rmSync(join(breakableFolder, 'librdmacm.so.1'), { force: true });
  symlinkSync('libibverbs.so.1', join(breakableFolder, 'librdmacm.so.1'));
}

async function runTests(testNames: readonly string[]): Promise<void> {
  const singleMachineTests = testNames.filter(
    (testName) => !['combinations', 'partition', 'servers'].includes(testName),
  );
  // Without arguments, the guest runs all of its fast tests.
  if (testNames.length === 0 || singleMachineTests.length > 0) {
    await runInVm('', [guestProgram, ...singleMachineTests]);
  }
  if (testNames.length === 0 || testNames.includes('combinations')) {
    await runCombinations(testNames.length === 0 ? ['--pairs'] : []);
  }
  if (testNames.includes('servers')) await runInVm('', [serversProgram]);
  if (!testNames.includes('partition')) return;
  // Machines with the same port share a network. Concurrent runs must use different ports.
  const port = 40_000 + (process.pid % 20_000);
  const machines = [1, 2].map((host) =>
    runInVm(`machine ${host}: `, [guestProgram, 'partition'], {
      VM_NET: `10.9.0.${host}/24@${port}`,
    }),
  );
  await Promise.all(machines);
}

function runCombinations(sample: readonly string[]): Promise<void> {
  // Under emulation, the loader needs --liftoff-only; see virtual-machine.ts.
  return runInVm('', ['--liftoff-only', combinationsProgram, 'guest.ts', ...sample]);
}

/** Runs a program in a new virtual machine and counts its passed and failed tests. */
async function runInVm(
  outputPrefix: string,
  guestArgs: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<void> {
  let failures = 0;
  const machine = new VirtualMachine({
    script: 'soft-roce.sh',
    guestArgs,
    environment,
    onLine(line) {
      console.log(`${outputPrefix}${line}`);
      if (line.startsWith('passed ')) counts.passed += 1;
      if (line.startsWith('FAILED ')) failures += 1;
      if (line.startsWith('slow ')) missedTargets.push(line.slice('slow '.length));
    },
  });
  const code = await machine.exitCode;
  if (code !== 0 && failures === 0) {
    console.log(`${outputPrefix}FAILED: the guest exited with code ${code}`);
    failures = 1;
  }
  counts.failed += failures;
}
