// `npm run e2e -- rdma`: runs the parts in packages/transport-rdma/test/guest in virtual machines
// with Soft-RoCE, a software RDMA device. Timings there say nothing about real hardware.
//   (no option)  every part except the slow ones: servers, partition and bench
//   --smoke      only `replicas`: three replicas replicate over the device
//   --all        every part except bench
//   <part>...    the named parts
import { execFileSync } from 'node:child_process';
import { rmSync, symlinkSync } from 'node:fs';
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
  options: { smoke: flag, all: flag, ...checkSpeedOption },
  allowPositionals: true,
});
if ([values.smoke, values.all, positionals.length > 0].filter(Boolean).length > 1) {
  exitWithUsageError('Use only one of --smoke, --all and a list of parts.');
}

const programs = {
  ...requiredVmPrograms,
  rping: 'rdmacm-utils',
  ibv_rc_pingpong: 'ibverbs-utils',
};
const folder = fileURLToPath(new URL('../../../packages/transport-rdma', import.meta.url));
const parts = join(folder, 'prebuilds/guest.js');
const servers = join(folder, 'prebuilds/servers.js');

const whyNot = describeMissingPrograms(programs) ?? ensureAddonBuilt(folder);
if (whyNot !== undefined) skipSuite('rdma', whyNot);

const counts = { passed: 0, failed: 0 };
const missedTargets: string[] = [];
// Everything is built on the host, because compiling under emulation takes minutes.
execFileSync('tsup', ['--config', 'test/guest/tsup.config.ts'], { cwd: folder });
if (values.smoke) await play(['replicas']);
else {
  compileTestPrograms();
  await play(positionals);
  if (values.all) await play(['servers', 'partition']);
}
if (counts.failed > 0) process.exitCode = 1;
if (values['check-speed']) for (const target of missedTargets) reportMissedSpeedTarget(target);
printCounts(counts);

function compileTestPrograms(): void {
  const sources = ['test/fuzz.cc', 'endpoint.cc', 'endpoint-open.cc'];
  compile({
    sources: sources.map((source) => join(folder, 'native', source)),
    output: join(folder, 'prebuilds/fuzz'),
    flags: ['-ldl', '-pthread'],
  });
  const breakable = join(folder, 'prebuilds/breakable');
  compile({
    sources: [join(folder, 'test/guest/breakable-verbs.cc')],
    output: join(breakable, 'libibverbs.so.1'),
    flags: [...addonFlags({ folder }), '-Wl,--no-as-needed', '-lrdmacm', '-libverbs'],
  });
  rmSync(join(breakable, 'librdmacm.so.1'), { force: true });
  symlinkSync('libibverbs.so.1', join(breakable, 'librdmacm.so.1'));
}

async function play(named: readonly string[]): Promise<void> {
  const others = named.filter((part) => part !== 'servers' && part !== 'partition');
  // Without names it plays all that do not take long.
  if (named.length === 0 || others.length > 0) await playOn('', [parts, ...others]);
  if (named.includes('servers')) await playOn('', [servers]);
  if (!named.includes('partition')) return;
  // Machines that are started with the same port share a network; other runs have another one.
  const port = 40_000 + (process.pid % 20_000);
  const machines = [1, 2].map((host) =>
    playOn(`machine ${host}: `, [parts, 'partition'], { VM_NET: `10.9.0.${host}/24@${port}` }),
  );
  await Promise.all(machines);
}

/** Runs a program on a machine of its own, and counts what has passed and failed. */
async function playOn(
  name: string,
  guestArgs: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<void> {
  let failures = 0;
  const machine = new VirtualMachine({
    script: 'soft-roce.sh',
    guestArgs,
    environment,
    onLine(line) {
      console.log(`${name}${line}`);
      if (line.startsWith('passed ')) counts.passed += 1;
      if (line.startsWith('FAILED ')) failures += 1;
      if (line.startsWith('slow ')) missedTargets.push(line.slice('slow '.length));
    },
  });
  const code = await machine.exitCode;
  if (code !== 0 && failures === 0) {
    console.log(`${name}FAILED: it ended with ${code}`);
    failures = 1;
  }
  counts.failed += failures;
}
