/** `status`, `doctor` and the progress bars, with real servers and a real terminal. */
import { spawnSync } from 'node:child_process';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { ServerGroup } from '../server-group.ts';

let group: ServerGroup;

beforeAll(async () => {
  group = await ServerGroup.create([1, 2, 3]);
  await group.createGroup(1, 2);
  const client = await group.connect(1);
  await client.call('SET', 'a', 'b');
  client.close();
});

afterAll(() => group.destroy());

/** Returns what the command writes to a pseudo-terminal. */
async function runOnTerminal(...args: readonly string[]): Promise<string> {
  const script = 'SHELL=$BASH TERM=xterm exec script -qec "$(printf "%q " "$@")" /dev/null';
  const command = new ServerProcess(['bash', '-c', script, 'bash'], ...args);
  await command.exitCode;
  return command.output;
}

test('one config file serves `status` and `doctor` beside a running server', async () => {
  const [data, path] = [group.dataDirectory(1), join(group.folder, 'rsl.json')];
  const member = await group.server(2).address();
  writeFileSync(path, JSON.stringify({ id: 1, data, members: group.formatMembers(1, 2), member }));
  const files = readdirSync(data);
  const doctor = new ServerProcess('doctor', '--config', path, '--client', '127.0.0.1:0');
  await doctor.exitCode;
  const { output } = doctor;
  for (const check of ['settings', 'ports', 'reachability']) {
    expect(output).toMatch(new RegExp(`^ok +${check} `, 'm'));
  }
  expect(output).toMatch(/clock +member 2 is /);
  expect(output).toMatch(/fsync +p50 /);
  expect(readdirSync(data)).toEqual(files);
  const status = await group.runCli(1, 'status', '--config', path);
  expect(status).toMatchObject({ stderr: '', output: expect.stringMatching(/^2 +voter /m) });
});

test('`can-stop` exits with 3 for a needed voter or a non-member, or else with 0', async () => {
  expect(await group.runCli(1, 'can-stop')).toMatchObject({
    exitCode: 3,
    output: expect.stringContaining('Member 1 must not be stopped'),
  });
  expect(await group.runCli(1, 'can-stop', '3')).toMatchObject({
    exitCode: 3,
    output: expect.stringContaining('Replica 3 is not one of the members'),
  });
  const trio = await ServerGroup.create([1, 2, 3]);
  onTestFinished(() => trio.destroy());
  await trio.createGroup(1, 2, 3);
  expect(await trio.runCli(1, 'can-stop', '3', '--wait', '600')).toMatchObject({ exitCode: 0 });
});

test('long operations draw a bar on a terminal, and nowhere else', async ({ skip }) => {
  if (spawnSync('script', ['--version']).status !== 0) skip('needs `script` from util-linux');
  const [backup, data] = [join(group.folder, 'backup'), join(group.folder, 'restored')];
  const client = ['--address', await group.server(1).address()];
  expect(await runOnTerminal('backup', '--to', backup, ...client)).toMatch(
    /copying the snapshot +█+ 100%.*\[2K\{"slot"/s,
  );
  const [restored, verified, replayed, piped] = await Promise.all([
    runOnTerminal('restore', backup, '--data', data),
    runOnTerminal('inspect', 'snapshots', backup, '--verify'),
    runOnTerminal('replay', '--data', group.dataDirectory(1)),
    group.runCli(1, 'snapshot', 'copy', '--to', join(group.folder, 'piped')),
  ]);
  expect(restored).toMatch(/verifying the snapshot.*writing the snapshot.*"digest"/s);
  expect(verified).toMatch(/verifying the snapshot +█+ 100%.*damage: none/s);
  expect(replayed).toMatch(/reading the log.*loading the snapshot.*"keys":1/s);
  expect(piped).toMatchObject({ exitCode: 0, stderr: '' });
});

test('the config file may be a pipe', async () => {
  const wrapper = ['sh', '-c', `echo 'address: ${await group.server(1).address()}' | "$@"`, 'sh'];
  const command = new ServerProcess(wrapper, 'members', 'list', '--config', '/dev/stdin');
  expect([await command.exitCode, await command.waitForStderr()]).toEqual([0, '']);
});

test('a command ignores a closed pipe, but fails if its output cannot be written', async () => {
  const args = ['members', 'list', '--address', await group.server(1).address()];
  const [closed, unwritable] = ['> >(:); wait $!', '1</dev/null'].map(
    (redirect) => new ServerProcess(['bash', '-c', `exec ${redirect}; exec "$@"`, 'bash'], ...args),
  );
  expect([await closed?.exitCode, await closed?.waitForStderr()]).toEqual([0, '']);
  expect(await unwritable?.exitCode).toBe(1);
  expect(await unwritable?.waitForStderr()).toMatch(/^rsl-server: .*EBADF.*\n$/);
});

test('a server on a wildcard address advertises the host by which peers know it', async () => {
  const peerPort = await freePort();
  const server = new ServerProcess(
    ...`start --id 1 --members 1=localhost:${peerPort} --allow-plaintext`.split(' '),
    ...'--client 0.0.0.0:0 --admin 0.0.0.0:0 --data'.split(' '),
    join(group.folder, 'wildcard'),
  );
  onTestFinished(async () => {
    server.signal('SIGKILL');
    await server.exitCode;
  });
  const address = { host: '127.0.0.1', port: await server.clientPort() };
  await server.createGroup();
  await server.waitForEvent('leading');
  const client = await RedisClient.connect(address.port);
  onTestFinished(() => client.close());
  expect(await client.call('INFO')).toContain(`rsl_leader_cookie:"localhost:${address.port}"`);
  await server.call('members.change', { move: { 1: `127.0.0.1:${peerPort}` } });
  expect(await client.call('INFO')).toContain(`rsl_leader_cookie:"127.0.0.1:${address.port}"`);
  expect((await server.waitForEvent('ready'))['admin']).toMatch(/^http:\/\/localhost:\d+\/$/);
});

test('`status` reports an endpoint that hangs and one that is dead', async () => {
  group.server(2).signal('SIGSTOP');
  const dead = group.formatMembers(3).replace('3=', '');
  const result = await group.runCli(2, 'status', '--json', '--timeout', '1', '--address', dead);
  expect(result.exitCode).toBe(1);
  expect(JSON.parse(result.output).endpoints).toMatchObject([
    { endpoint: dead, error: expect.stringContaining('ECONNREFUSED') },
    { error: expect.stringContaining('no reply within 1000 ms') },
  ]);
});
