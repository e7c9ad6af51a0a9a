// `npm run rdma-guest`: a virtual machine with an RDMA device in software, on which each part of
// packages/transport-rdma/test/guest shows one thing; `-- flood probe` plays some parts. Only those
// who name them get what takes minutes: `-- partition`, two machines that are cut off from each
// other, `-- servers`, three of them, of which the leader is killed, and `-- bench`.
// How fast it is there says nothing about a device. Where no machine can run, the reason is printed
// and nothing fails, unless RSL_VM=required. Last line: `N passed, N failed, N skipped`.
import { execFileSync } from 'node:child_process';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { addonFlags, compile } from '@rsl/addon/build';
import { buildHere } from '../../repo/native/build-here.ts';
import { Machine, machinePrograms, whyNoMachine } from '../vm/machine.ts';

const secondsMax = 600;
const programs = {
  ...machinePrograms,
  rping: 'rdmacm-utils',
  ibv_rc_pingpong: 'ibverbs-utils',
};
const folder = fileURLToPath(new URL('../../../packages/transport-rdma', import.meta.url));
const parts = join(folder, 'prebuilds/guest.js');
const servers = join(folder, 'prebuilds/servers.js');

const counts = { passed: 0, failed: 0, skipped: 0 };
const whyNot = whyNoMachine(programs) ?? buildHere(folder);
if (whyNot === undefined) {
  build();
  await play(process.argv.slice(2));
} else {
  console.error(`skipped: ${whyNot}`);
  counts[process.env['RSL_VM'] === 'required' ? 'failed' : 'skipped'] += 1;
}
console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
process.exitCode = counts.failed === 0 ? 0 : 1;

/** What the guest runs: an emulated processor would take minutes to compile it. */
function build(): void {
  execFileSync('tsup', ['--config', 'test/guest/tsup.config.ts'], { cwd: folder });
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
  guest: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<void> {
  let failures = 0;
  const machine = new Machine({
    script: 'soft-roce.sh',
    guest,
    environment: { VM_TIMEOUT: `${secondsMax}`, ...environment },
    onLine(line) {
      console.log(`${name}${line}`);
      if (line.startsWith('passed ')) counts.passed += 1;
      if (line.startsWith('FAILED ')) failures += 1;
    },
  });
  const code = await machine.ended;
  if (code !== 0 && failures === 0) {
    console.log(`${name}FAILED: it ended with ${code}`);
    failures = 1;
  }
  counts.failed += failures;
}
