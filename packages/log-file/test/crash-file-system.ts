/**
 * A FileSystem that records its calls and builds the disk images that a crash could produce.
 * Completed writes survive, as does any subset of the sectors of the write in flight, and any
 * subset of the creations, renames and deletions since the last directory sync.
 */
import fs from 'node:fs';
import path from 'node:path';
import type { FileSystem } from '../src/format/file-system.ts';
import { createFileSystem } from '../src/format/file-system.ts';

const sectorBytes = 512;

type Step =
  | { readonly kind: 'create'; readonly name: string; readonly file: number }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string }
  | { readonly kind: 'remove'; readonly name: string }
  | { readonly kind: 'sync' }
  | {
      readonly kind: 'write';
      readonly file: number;
      readonly position: number;
      readonly bytes: Uint8Array;
    }
  /** Marks the test's progress, such as the number of appends acknowledged so far. */
  | { readonly kind: 'note'; readonly note: number };

/** Decides whether the `i`th of `count` unsynced sectors or directory changes reaches the disk. */
export type SurvivalPredicate = (i: number, count: number) => boolean;

export class CrashFileSystem implements FileSystem {
  readonly steps: Step[] = [];
  readonly #real = createFileSystem('none');
  readonly #fileIdsByName = new Map<string, number>();
  readonly #fileIdsByFd = new Map<number, number>();
  readonly #initialContents = new Map<string, Uint8Array>();
  #nextFileId = 0;

  /** Treats the existing contents of `directory` as durable. */
  constructor(directory: string) {
    for (const name of fs.readdirSync(directory)) {
      const file = path.join(directory, name);
      if (!fs.statSync(file).isFile()) continue;
      this.#fileIdsByName.set(name, this.#nextFileId++);
      this.#initialContents.set(name, new Uint8Array(fs.readFileSync(file)));
    }
  }

  open(file: string, mode: 'create' | 'existing'): number {
    const fd = this.#real.open(file, mode);
    const name = path.basename(file);
    if (mode === 'create') {
      this.#fileIdsByName.set(name, this.#nextFileId);
      this.steps.push({ kind: 'create', name, file: this.#nextFileId++ });
    }
    this.#fileIdsByFd.set(fd, this.#fileIdsByName.get(name) as number);
    return fd;
  }

  write(fd: number, bytes: Uint8Array, position: number): void {
    this.#real.write(fd, bytes, position);
    const file = this.#fileIdsByFd.get(fd) as number;
    this.steps.push({ kind: 'write', file, position, bytes: Uint8Array.from(bytes) });
  }

  close(fd: number): void {
    this.#real.close(fd);
  }

  rename(from: string, to: string): void {
    this.#real.rename(from, to);
    const [oldName, newName] = [path.basename(from), path.basename(to)];
    this.#fileIdsByName.set(newName, this.#fileIdsByName.get(oldName) as number);
    this.#fileIdsByName.delete(oldName);
    this.steps.push({ kind: 'rename', from: oldName, to: newName });
  }

  remove(file: string): void {
    this.#real.remove(file);
    const name = path.basename(file);
    if (this.#fileIdsByName.delete(name)) this.steps.push({ kind: 'remove', name });
  }

  syncDirectory(): void {
    this.steps.push({ kind: 'sync' });
  }

  note(note: number): void {
    this.steps.push({ kind: 'note', note });
  }

  /** Writes the image of a crash during `crashStep`. Returns the last note before the crash. */
  writeCrashImage(
    directory: string,
    crashStep: number,
    sectorSurvives: SurvivalPredicate,
    entrySurvives: SurvivalPredicate,
  ): number | undefined {
    const contents = new Map<number, Uint8Array>();
    let names = new Map<string, number>();
    let nextFileId = 0;
    for (const [name, bytes] of this.#initialContents) {
      names.set(name, nextFileId);
      contents.set(nextFileId++, bytes.slice());
    }
    let pending: Step[] = [];
    let note: number | undefined;
    const applyPending = (survives: SurvivalPredicate) => {
      const { length } = pending;
      names = applyDirectoryChanges(
        names,
        pending.filter((_, i) => survives(i, length)),
      );
      pending = [];
    };
    for (const step of this.steps.slice(0, crashStep)) {
      if (step.kind === 'note') note = step.note;
      else if (step.kind === 'sync') applyPending(() => true);
      else if (step.kind === 'write') overwrite(contents, step, () => true);
      else pending.push(step);
    }
    const interrupted = this.steps[crashStep];
    if (interrupted?.kind === 'write') overwrite(contents, interrupted, sectorSurvives);
    applyPending(entrySurvives);
    for (const [name, file] of names) {
      fs.writeFileSync(path.join(directory, name), contents.get(file) ?? new Uint8Array(0));
    }
    return note;
  }
}

function applyDirectoryChanges(
  before: ReadonlyMap<string, number>,
  steps: readonly Step[],
): Map<string, number> {
  const names = new Map(before);
  for (const step of steps) {
    if (step.kind === 'create') names.set(step.name, step.file);
    else if (step.kind === 'remove') names.delete(step.name);
    else if (step.kind === 'rename') {
      const file = names.get(step.from);
      // The file's creation was lost, so the rename is lost too.
      if (file === undefined) continue;
      names.set(step.to, file);
      names.delete(step.from);
    }
  }
  return names;
}

function overwrite(
  contents: Map<number, Uint8Array>,
  { file, position, bytes }: Extract<Step, { kind: 'write' }>,
  sectorSurvives: SurvivalPredicate,
): void {
  const before = contents.get(file) ?? new Uint8Array(0);
  const end = position + bytes.length;
  const after = end <= before.length ? before : new Uint8Array(end);
  if (after !== before) after.set(before);
  const sectors = Math.ceil(bytes.length / sectorBytes);
  for (let sector = 0; sector < sectors; sector++) {
    if (!sectorSurvives(sector, sectors)) continue;
    const from = sector * sectorBytes;
    after.set(bytes.subarray(from, from + sectorBytes), position + from);
  }
  contents.set(file, after);
}
