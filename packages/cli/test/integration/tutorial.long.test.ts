/** Takes the unchanged server of docs/tutorial.md through its life with `rsl` alone, over TLS. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rsl, rslJson } from '@rsl/fixtures/cli/run.ts';
import { documentPath } from '@rsl/fixtures/paths.ts';
import getPort from 'get-port';
import { expect, onTestFinished, test } from 'vitest';

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url));
const tutorial = fs.readFileSync(documentPath('tutorial.md'), 'utf8');

function codeOf(file: string): string {
  const start = tutorial.indexOf(`// ${file}: `);
  return tutorial.slice(start, tutorial.indexOf('```', start));
}

test('create, call, back up, replace a member, lose the majority, and restore', async () => {
  const folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'rsl-tutorial-')));
  const at = (...names: string[]): string => join(folder, ...names);
  const running = new Map<number, ChildProcess>();
  const kill = async (id: number): Promise<void> => {
    const child = running.get(id) as ChildProcess;
    running.delete(id);
    if (child.kill('SIGKILL')) await once(child, 'exit');
  };
  onTestFinished(async () => {
    await Promise.all([...running.keys()].map(kill));
    fs.rmSync(folder, { recursive: true });
  });
  const addresses: string[] = [];
  while (addresses.length < 3) addresses.push(`127.0.0.1:${await getPort()}`);
  // Only the deployment differs from the tutorial: free ports, and the option `tls`.
  const own = (kind: string): string => `read('member-' + id + '.${kind}')`;
  const tls = `tls: { ca: read('ca.crt'), cert: ${own('crt')}, key: ${own('key')} },`;
  const server = codeOf('server.ts')
    .replaceAll(/127\.0\.0\.1:700(\d)/g, (_, id: string) => `${addresses[Number(id) - 1]}`)
    .replace('  id,\n', `  id,\n${tls}\n`);
  const read =
    "const read = (file) => process.getBuiltinModule('fs').readFileSync('certs/' + file);";
  fs.writeFileSync(at('server.ts'), `${read}\n${server}`);
  fs.writeFileSync(at('stock.ts'), codeOf('stock.ts'));
  fs.writeFileSync(at('package.json'), '{ "type": "module" }');
  fs.symlinkSync(pathOf('../../node_modules'), at('node_modules'), 'junction');
  const start = async (id: number): Promise<void> => {
    const args = [...process.execArgv, 'server.ts', `${id}`];
    const child = spawn(process.execPath, args, { cwd: folder, stdio: 'pipe' });
    running.set(id, child);
    let stderr = '';
    child.stderr.on('data', (bytes) => (stderr += String(bytes)));
    await new Promise((resolve, reject) => {
      child.stdout.once('data', resolve);
      child.once('close', () => reject(new Error(stderr)));
    });
  };
  const as = (name: string): string[] => [
    `--address=${addresses.join()}`,
    `--tls-ca=${at('certs', 'ca.crt')}`,
    `--tls-cert=${at('certs', `${name}.crt`)}`,
    `--tls-key=${at('certs', `${name}.key`)}`,
  ];
  const admin = (...args: string[]) => rslJson(...args, ...as('client-admin'));
  const patiently = (...args: string[]) => admin(...args, '--timeout=60');

  await rsl('certs', '--dir', at('certs'));
  await Promise.all([1, 2, 3].map(start));
  expect(await patiently('create-group')).toEqual({ outcome: 'created', members: [1, 2, 3] });
  await patiently('call', 'add', '{"item":"apple","count":3}');
  expect(await patiently('call', 'take', '"apple"')).toBe(2);
  await expect(patiently('call', 'take', '"pear"')).rejects.toMatchObject({ code: 'sold-out' });
  for (const name of ['client-app', 'member-1']) {
    const denied = rsl('backup', '--to', at('backup'), ...as(name));
    await expect(denied).rejects.toMatchObject({ code: 'RSL_PERMISSION_DENIED' });
  }
  await patiently('backup', '--to', at('backup'));

  await kill(1);
  fs.rmSync(at('data', '1'), { recursive: true });
  expect(await patiently('members', 'remove', '1')).toMatchObject({ members: [2, 3] });
  await start(1);
  const added = await patiently('members', 'add', `1=${addresses[0]}`);
  expect(added).toMatchObject({ members: [1, 2, 3], waitingFor: [] });
  await kill(2);
  expect(await patiently('call', 'take', '"apple"')).toBe(1);

  await kill(3);
  await expect(admin('backup', '--to', at('stale'), '--timeout=1')).rejects.toThrow(/no backup/);
  expect(await admin('members', 'list')).toMatchObject({ members: { length: 3 } });
  await kill(1);
  // This needs no module, because the data directory has a copy of the machine's code.
  await rsl('recover', '--data', at('data', '1'), '--to', at('recovered'), '--yes');

  fs.rmSync(at('data'), { recursive: true });
  for (const id of ['1', '2', '3']) await rsl('restore', at('backup'), '--data', at('data', id));
  await Promise.all([1, 2, 3].map(start));
  await patiently('create-group');
  expect(await patiently('query', 'count', '"apple"')).toBe(2);
});
