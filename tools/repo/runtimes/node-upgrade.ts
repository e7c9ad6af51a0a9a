/**
 * Follows "Changing the runtime or the processor" in docs/guide/operations.md, with a group of
 * three whose results differ between two versions of Node.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync } from 'node:fs';
import { basename, join } from 'node:path';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { run } from '../packages/tarballs.ts';

const ids = [1, 2, 3];

interface Deposit {
  readonly index: number;
  readonly balance: number;
}

interface SavedSnapshot {
  readonly meta: { readonly slot: number };
  readonly location: string;
}

/** Three processes of programs/interest.mjs. */
class Group {
  readonly #cwd: string;
  readonly #directory: string;
  readonly #members: Readonly<Record<number, string>>;
  readonly #processes = new Map<number, ChildProcess>();
  readonly #acknowledged: Deposit[] = [];
  #callCount = 0;

  constructor(cwd: string, firstPort: number) {
    this.#cwd = cwd;
    this.#directory = mkdtempSync(join(cwd, 'upgrade-'));
    this.#members = Object.fromEntries(ids.map((id, i) => [id, `127.0.0.1:${firstPort + i}`]));
  }

  dataDirOf(id: number): string {
    return join(this.#directory, String(id));
  }

  async start(id: number, execPath: string): Promise<void> {
    await this.kill(id);
    const options = { cwd: this.#cwd, execPath, execArgv: [], timeout: hangTimeoutMs };
    this.#processes.set(id, fork('interest.mjs', options));
    await this.call(id, 'start', { id, members: this.#members, dataDir: this.dataDirOf(id) });
  }

  async create(execPathOf: (id: number) => string): Promise<void> {
    await Promise.all(ids.map((id) => this.start(id, execPathOf(id))));
    await this.call(1, 'createGroup');
  }

  call<T>(member: number, name: string, argument?: unknown): Promise<T> {
    const child = this.#processes.get(member) ?? assert.fail(`member ${member} is not running`);
    const id = (this.#callCount += 1);
    return new Promise((resolve, reject) => {
      const onExit = (): void => reject(new Error(`member ${member} exited during ${name}`));
      const onMessage = (reply: { id: number; result: T; error?: string }): void => {
        if (reply.id !== id) return;
        child.off('message', onMessage).off('exit', onExit);
        if (reply.error === undefined) resolve(reply.result);
        else reject(new Error(reply.error));
      };
      child.on('message', onMessage).on('exit', onExit).send({ id, name, argument });
    });
  }

  async deposit(id: number, count: number): Promise<void> {
    for (let amount = 1; amount <= count; amount += 1)
      this.#acknowledged.push(await this.call(id, 'deposit', amount));
  }

  async checkBalances(): Promise<void> {
    const [first = [], ...others] = await Promise.all(
      ids.map((id) => this.call<number[]>(id, 'balances')),
    );
    assert.deepEqual(others, [first, first]);
    for (const { balance, index } of this.#acknowledged) assert.equal(first[index], balance);
  }

  async kill(id: number): Promise<void> {
    const child = this.#processes.get(id);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }
}

async function withGroup(cwd: string, work: (group: Group) => Promise<void>): Promise<void> {
  const group = new Group(cwd, await freePortRange(ids.length));
  try {
    await work(group);
  } finally {
    await Promise.all(ids.map((id) => group.kill(id)));
  }
}

/** The steps of the guide, from the point at which all members are closed. */
async function move(group: Group, from: string, to: string): Promise<void> {
  const snapshots = new Map<number, SavedSnapshot>();
  for (const id of ids) {
    await group.start(id, from);
    snapshots.set(id, await group.call(id, 'saveNow'));
    await group.call(id, 'close');
  }
  const newest = [...snapshots.values()].reduce((a, b) => (b.meta.slot > a.meta.slot ? b : a));
  const lagging = [...snapshots].filter(([, { meta }]) => meta.slot < newest.meta.slot);
  assert.ok(lagging.length > 0, 'no member lags, so the copying of the snapshot is not tested');
  for (const [id] of lagging)
    copyFileSync(
      newest.location,
      join(group.dataDirOf(id), 'snapshots', basename(newest.location)),
    );
  await Promise.all(ids.map((id) => group.start(id, to)));
}

/** Closes member 3 early, so that it lags, and the others while they execute commands. */
async function closeUnderLoad(group: Group): Promise<void> {
  await group.deposit(3, 10);
  await group.call(3, 'close');
  await group.deposit(2, 10);
  const load = assert.rejects(group.deposit(1, Infinity), /RSL_(CLOSED|OUTCOME_UNKNOWN)/);
  await group.deposit(2, 10);
  await Promise.all([group.call(1, 'close'), group.call(2, 'close'), load]);
}

/** `oldNode` and `newNode` are the paths of the executables. */
export async function checkNodeUpgrade(cwd: string, oldNode: string, newNode: string) {
  const evaluate = (code: string): string[] =>
    [oldNode, newNode].map((executable) => run(executable, ['-p', code], cwd).trim());
  assert.notEqual(...(evaluate('1.05 ** 10') as [string, string]));
  const [oldName, newName] = evaluate('`Node ${process.versions.node} `');
  const advice = 'Changing the runtime or the processor';

  await withGroup(cwd, async (group) => {
    await group.create((id) => (id === 3 ? newNode : oldNode));
    await group.deposit(1, 1);
    const reason = `^RSL_DIVERGED.* runs on ${newName}.* replica 1 on ${oldName}.*${advice}`;
    assert.match(await group.call(3, 'stopped'), new RegExp(reason));
  });

  await withGroup(cwd, async (group) => {
    await group.create(() => oldNode);
    // The second round is the rollback.
    for (const [from, to, fromName, toName] of [
      [oldNode, newNode, oldName, newName],
      [newNode, oldNode, newName, oldName],
    ] as const) {
      await closeUnderLoad(group);
      const reason = `RSL_REPLAY_MISMATCH.* ran on ${fromName}.* now runs on ${toName}.*${advice}`;
      await assert.rejects(group.start(1, to), new RegExp(reason));
      await move(group, from, to);
      await group.checkBalances();
      for (const id of ids) await group.deposit(id, 10);
      await Promise.all(ids.map((id) => group.kill(id)));
      await Promise.all(ids.map((id) => group.start(id, to)));
      await group.checkBalances();
    }
  });
}
