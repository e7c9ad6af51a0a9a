/** Checks that a step refuses something foreign, changes no byte, and gives advice that works. */
import { type ChildProcess, execSync, fork } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, vi } from 'vitest';
import { perform, type Step } from './steps.ts';

const isRoot = process.getuid?.() === 0;

export function write(
  directory: string,
  name: string,
  text = 'The data of another program.',
): void {
  fs.mkdirSync(dirname(join(directory, name)), { recursive: true });
  fs.writeFileSync(join(directory, name), text);
}

export const copy = (from: string, to: string): void =>
  fs.cpSync(from, to, { recursive: true, filter: (path) => !fs.lstatSync(path).isSocket() });

function contentsOf(directory: string): string[] {
  return fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).flatMap((name) => {
    const path = join(directory, name);
    if (/lock\.[^/\\]+$/.test(name)) return [];
    if (fs.statSync(path).isDirectory()) return name;
    return `${name} ${createHash('sha256').update(fs.readFileSync(path)).digest('hex')}`;
  });
}

export async function run(step: Step): Promise<string> {
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockReturnValue(true),
  );
  try {
    return await perform(step);
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

export async function expectDone(step: Step): Promise<void> {
  expect(await run(step)).toBe('done');
}

/** `directory` holds everything that the step could change. */
export async function expectRefused(directory: string, step: Step, error: RegExp): Promise<void> {
  const before = contentsOf(directory);
  expect(await run(step)).toMatch(error);
  expect(contentsOf(directory)).toEqual(before);
}

export class Workspace {
  readonly #folder = fs.mkdtempSync(join(tmpdir(), 'rsl-foreign-'));
  #child: ChildProcess | undefined;

  constructor() {
    fs.chmodSync(this.#folder, 0o755);
    afterAll(() => {
      this.#child?.kill();
      fs.rmSync(this.#folder, { recursive: true, force: true });
    });
  }

  newDirectory(): string {
    return fs.mkdtempSync(join(this.#folder, 'row-'));
  }

  /**
   * Leaves `left` to root, and the rest of `directory` to an ordinary user, who performs the step.
   * Then runs the command that the error gives. Only root can give files away, so any other user
   * takes their permissions away instead.
   */
  async expectRepairedAfterRoot(directory: string, left: string, step: Step): Promise<void> {
    const path = join(directory, left);
    // The node of a backup runs, and so changes its own files.
    const watched = 'backupTo' in step ? path : directory;
    const before = contentsOf(watched);
    if (isRoot) execSync(`chown -R 65534 "${directory}" && chown -R 0 "${path}"`);
    fs.chmodSync(path, isRoot ? fs.statSync(path).mode & 0o700 : 0);
    const error = await this.#performAsUser(step);
    const advice = /RSL_STORAGE_UNUSABLE: .*permission denied.*`(ch(own|mod) -R [^`]+)`/;
    expect(error).toMatch(advice);
    if (isRoot) expect(error).toContain('belongs to root');
    execSync(advice.exec(error)?.[1] as string);
    expect(contentsOf(watched)).toEqual(before);
    expect(await this.#performAsUser(step)).toBe('done');
  }

  async #performAsUser(step: Step): Promise<string> {
    const file = new URL('steps.ts', import.meta.url);
    this.#child ??= fork(file, ['as-user'], { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    this.#child.send(step);
    return String((await once(this.#child, 'message'))[0]);
  }
}
