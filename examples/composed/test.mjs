// Kills the leader, replaces it, and deploys a change. Passes its own flags on to each member.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const folder = fs.mkdtempSync('data-'); // Holds the data, and a copy of the program to edit.
for (const file of ['counter.mjs', 'member.mjs']) fs.copyFileSync(file, `${folder}/${file}`);
const { HOST = '127.0.0.1', PORT = 7200 } = process.env;
const memberOf = (id) => `${id}=${HOST}:${Number(PORT) + id}`;
const flags = process.argv.slice(2);
const running = new Map();
process.on('exit', () => running.forEach(({ child }) => child.kill('SIGKILL')));

function start(id, ids) {
  const args = [...process.execArgv, 'member.mjs', `--id=${id}`, ...flags, ...ids.map(memberOf)];
  const child = spawn(process.execPath, args, { cwd: folder, stdio: ['pipe', 'pipe', 'inherit'] });
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  running.set(id, { child, answers, exit: once(child, 'exit') });
}
async function ask(id, line) {
  running.get(id).child.stdin.write(`${line}\n`);
  const answer = JSON.parse((await running.get(id).answers.next()).value ?? '{"error":"ended"}');
  return answer.error ? assert.fail(`member ${id}, ${line}: ${answer.error}`) : answer;
}
async function poll(id, line, isDone) {
  for (let answer; ; await sleep(50)) if (isDone((answer = await ask(id, line)))) return answer;
}
async function stop(id) {
  running.get(id).child.stdin.end();
  assert.deepEqual(await running.get(id).exit, [0, null]);
}

for (const id of [1, 2, 3]) start(id, [1, 2, 3]);
await Promise.all([1, 2, 3].map((id) => ask(id, 'status')));
await ask(1, 'create');
assert.equal(await ask(2, 'command add 5'), 5);

const { leader, log } = await poll(2, 'status', (status) => status.leader !== undefined);
running.get(leader).child.kill('SIGKILL');
const ids = [1, 2, 3, 4].filter((id) => id !== leader);
assert.equal(await ask(ids[0], 'command add 1'), 6);
console.log(`killed the leader; log mode: ${log.mode}`);

start(4, ids);
await ask(4, 'status');
await ask(ids[0], `replace ${leader} ${memberOf(4)}`);
let total = await ask(4, 'command add 1');
assert.equal(total, 7);
console.log(`replaced member ${leader} with member 4`);

// The change doubles `add`, so a member that replayed its log with it would get a wrong total.
const code = fs.readFileSync('counter.mjs', 'utf8');
const changed = code.replace('+= amount)', '+= 2 * amount), set: (state, n) => (state.total = n)');
fs.writeFileSync(`${folder}/counter.mjs`, changed);
for (const id of ids) {
  assert.equal(await ask(id, 'command add 1'), (total += 1)); // The group still runs the old code.
  await poll(id, 'can-stop', ({ canStop }) => canStop);
  await stop(id);
  start(id, ids);
  assert.equal(await ask(id, 'total'), total);
}
for (const id of ids) await poll(id, 'status', ({ release }) => release.active === release.own);
assert.equal(await ask(ids[0], 'command add 1'), total + 2);
assert.equal(await ask(ids[1], 'command set 100'), 100);
for (const id of ids) assert.equal(await ask(id, 'total'), 100);
console.log('deployed a change');

for (const id of ids) await stop(id);
fs.rmSync(folder, { recursive: true });
