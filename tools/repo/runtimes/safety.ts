/**
 * Checks the behavior of a runtime that the quick start cannot show: that it syncs files, that the
 * directory lock works, that TLS authenticates, that copies of releases run, and that a replica
 * does not start where it could not sync. The other side of each check runs on Node.
 */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { freePortRange } from '../../cluster/ports.ts';
import type { Launcher } from '../packages/quick-start-programs.ts';
import { run } from '../packages/tarballs.ts';
import { createCredentials } from './credentials.ts';
import { checkSyncTrace } from './sync-trace.ts';

async function createNodeOptions({ cwd }: Launcher) {
  const members = { 1: `127.0.0.1:${await freePortRange(1)}` };
  return {
    id: 1,
    members,
    dataDir: mkdtempSync(join(cwd, 'data-')),
    log: { segmentBytes: 262_144 },
  };
}

const nodeBeside = ({ cwd }: Launcher): Launcher => ({
  executable: process.execPath,
  args: [],
  cwd,
});

export async function checkSync(launcher: Launcher): Promise<void> {
  const { args, cwd, executable } = launcher;
  const options = await createNodeOptions(launcher);
  const traces = mkdtempSync(join(cwd, 'trace-'));
  const filter = '--trace=/^(open|rename|f(data)?sync|pwrite)';
  const strace = [
    '-ff',
    '-ttt',
    '-y',
    '-z',
    '-s0',
    '--seccomp-bpf',
    filter,
    '-o',
    join(traces, 'thread'),
  ];
  run('strace', [...strace, executable, ...args, 'write.mjs', JSON.stringify(options)], cwd);
  // Each thread has its own file, and each line starts with the time.
  const calls = readdirSync(traces)
    .flatMap((name) => readFileSync(join(traces, name), 'utf8').split('\n'))
    .filter((call) => call.includes(options.dataDir))
    .sort();
  const seen = checkSyncTrace(calls, options.dataDir);
  const isComplete = seen.logWrites >= 20 && seen.logRenames >= 4 && seen.snapshotRenames >= 1;
  assert.ok(isComplete, `the trace lacks expected calls: ${JSON.stringify(seen)}`);
}

/** Each start replays the slots of the one before, with a copy that the other runtime has made. */
export function checkDeploys(launcher: Launcher): void {
  const folder = mkdtempSync(join(launcher.cwd, 'deploys-'));
  assert.match(runProgram(launcher, 'deploy.mjs', { folder, fee: 1 }), /^2 /);
  assert.match(runProgram(nodeBeside(launcher), 'deploy.mjs', { folder, fee: 2 }), /^2,4 /);
  assert.match(runProgram(launcher, 'deploy.mjs', { folder, fee: 3 }), /^2,4,6 /);
}

/** Each round after the first also shows that the lock of a killed process can be taken over. */
export async function checkLock(launcher: Launcher): Promise<void> {
  const node = nodeBeside(launcher);
  const options = await createNodeOptions(launcher);
  for (const [holder, contender] of [
    [launcher, node],
    [node, launcher],
    [launcher, launcher],
  ] as const) {
    await whileServing(holder, options, () => {
      assert.equal(runProgram(contender, 'serve.mjs', options), 'RSL_STORAGE_LOCKED');
    });
  }
}

export async function checkTls(launcher: Launcher): Promise<void> {
  const node = nodeBeside(launcher);
  const { client, member } = await createCredentials();
  const options = await createNodeOptions(launcher);
  const addresses = [options.members[1]];
  const call = (caller: Launcher, credentials: readonly object[]): string[] =>
    runProgram(
      caller,
      'call.mjs',
      credentials.map((tls) => ({ addresses, tls })),
    ).split(' ');
  const refused = 'RSL_CLIENT_REFUSED';

  const clients = { test: { fingerprint: client.fingerprints, role: 'admin' } };
  for (const [pins, bad] of [
    [{}, [...client.bad, { ca: client.good.ca }]],
    [{ clients }, [client.stolenLegacy]],
  ] as const) {
    await whileServing(launcher, { ...options, tls: { ...member.good, ...pins } }, () => {
      assert.deepEqual(call(node, [client.good, ...bad]), ['served', ...bad.map(() => refused)]);
    });
  }
  const members = { 1: { fingerprint: member.fingerprints } };
  for (const tls of [member.good, ...member.bad, { ...member.stolenLegacy, members }]) {
    await whileServing(node, { ...options, tls, isImpostor: tls !== member.good }, () => {
      const outcome = tls === member.good ? 'served' : refused;
      assert.deepEqual(call(launcher, [client.good, { ...client.good, members }]), [
        outcome,
        outcome,
      ]);
    });
  }
}

/** Tries the library with all of Node's --allow flags, and with only the right to load the code. */
export async function checkPermissionModel(launcher: Launcher): Promise<void> {
  const { cwd, executable } = launcher;
  const known = run(executable, ['--help'], cwd);
  const hasNetFlag = known.includes('--allow-net');
  const flag = known.includes(' --permission') ? '--permission' : '--experimental-permission';
  const few = ['--no-warnings', flag, `--allow-fs-read=${cwd}`];
  const all = [...few, '--allow-fs-read=*', '--allow-fs-write=*', '--allow-worker'];
  all.push('--allow-child-process', '--allow-addons', ...(hasNetFlag ? ['--allow-net'] : []));
  const refusal = /RSL_UNSUPPORTED_ENVIRONMENT: .*forbids fsync.*without --permission/;
  const options = await createNodeOptions(launcher);
  const address = `127.0.0.1:${await freePortRange(1)}`;

  await whileServing(nodeBeside(launcher), options, () => {
    for (const args of [few, all]) {
      const hasNetwork = args === all || !hasNetFlag;
      const input = { address, ...(hasNetwork && { server: options.members[1] }) };
      const output = runProgram({ ...launcher, args }, 'restricted.mjs', input);
      const outcomes = JSON.parse(output) as Record<string, string>;
      const { client, copy = '', hashPassword = '', inMemory = '', ...withFiles } = outcomes;
      for (const outcome of Object.values(withFiles)) assert.match(outcome, refusal);
      assert.equal(client, hasNetwork ? 'works' : undefined);
      assert.match(inMemory, hasNetwork ? /^works$/ : /^RSL_LISTEN_FAILED.*--allow-net/);
      assert.match(copy, args === all ? /^works$/ : /^RSL_UNSUPPORTED.*--allow-child-process/);
      assert.match(hashPassword, args === all ? /^works$/ : /^RSL_UNSUPPORTED.*--allow-worker/);

      const server = ['node_modules/@rsl/server/dist/production/main.js', 'start', '--id=1'];
      server.push(`--members=1=${address}`, '--client=127.0.0.1:0', '--data=restricted');
      const spawnOptions = { cwd, encoding: 'utf8', timeout: hangTimeoutMs } as const;
      assert.match(spawnSync(executable, [...args, ...server], spawnOptions).stderr, refusal);
    }
  });
  assert.ok(!existsSync(join(cwd, 'restricted')), 'a refused start has created its directory');
}

const runProgram = ({ args, cwd, executable }: Launcher, program: string, input: unknown): string =>
  run(executable, [...args, program, JSON.stringify(input)], cwd).trim();

/** Starts a node, runs `work`, and kills the node. */
async function whileServing(
  { args, cwd, executable }: Launcher,
  options: object,
  work: () => void,
): Promise<void> {
  const server = spawn(executable, [...args, 'serve.mjs', JSON.stringify(options)], {
    cwd,
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: hangTimeoutMs,
  });
  const exit = once(server, 'exit');
  try {
    assert.deepEqual(await Promise.race([once(createInterface(server.stdout), 'line'), exit]), [
      'started',
    ]);
    work();
  } finally {
    server.kill('SIGKILL');
    await exit;
  }
}
