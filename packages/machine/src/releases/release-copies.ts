/**
 * The code that an instance of a machine can run. A *release* is one version of that code, and a
 * *copy* holds a release's module with the files and packages that it imports.
 */
import { createHash } from 'node:crypto';
import type { ReleaseId, SlotWatchdog } from '@rsl/core';
import type { AnyDefinition } from '../definition/definition.ts';
import type { CodeKind } from '../patches/global-patches.ts';
import type { CallWatchdog } from '../patches/time-limit.ts';

export interface LoadedRelease {
  readonly definition: AnyDefinition;
  readonly kind: CodeKind;
  /** True if commit 0fd7b2993 of RSL has stored the copy. Its slots keep the rules of that time. */
  readonly isEarly?: boolean;
  /** True if the writes of a store enter the checksums of this release's slots. */
  readonly hashesSql?: boolean;
  /** True if every write of the code to a frozen object throws. The first call may be slow. */
  throwsOnFrozenWrites?(): boolean;
  /** Makes the stack of an error point to the source files. Never throws. */
  mapStack?(error: unknown): void;
  /** Evaluates a copy again, as a restart does. */
  reload?(): LoadedRelease;
}

export interface ReleaseCopies {
  /** The release that the node was started with. */
  readonly own: ReleaseId;
  /** The releases that `load` can return, including `own`, but not `uncopied`. */
  readonly ids: readonly ReleaseId[];
  /** The ID that the own code has where it runs without a copy. */
  readonly uncopied?: ReleaseId;
  /** The packages that stay outside the copy of `own`, as in `sharp 0.33.1`. */
  readonly externalVersions?: readonly string[];
  /** Returns undefined without such a copy. Throws RSL_INCOMPATIBLE if the copy cannot load. */
  load(id: ReleaseId): LoadedRelease | undefined;
  /** Is called with the error of a call that has reached its time limit. */
  onTimeLimit?(error: Error): void;
  /** See `Releases.store`. */
  store(retained?: ReleaseId): Promise<void>;
  /** See `Releases.replaceDeleted`. */
  replaceDeleted?(): void;
  /** True if `store` does nothing, so that a later release could not load this one. */
  readonly storesNothing?: boolean;
  readonly watchdog?: MachineWatchdog;
}

/** The replica reports its slots to the watchdog, and the machine what runs in and between them. */
export interface MachineWatchdog extends SlotWatchdog, CallWatchdog {
  /** Is called before each call of a command, hook or migration. Restarts the time limit. */
  onHandler(name: string, isTimed: boolean): void;
}

/** For a machine that runs as it was defined. The source text of its functions stands for it. */
export function withoutCopies(definition: AnyDefinition): ReleaseCopies {
  const { commands, effects = {}, migrate, sessionEnded, state } = definition;
  const limits = Object.entries(effects).map(([name, { backlogMax }]) => [name, backlogMax]);
  const text = JSON.stringify([state, commands, migrate, sessionEnded, limits], (_, value) =>
    typeof value === 'function' ? Function.prototype.toString.call(value) : value,
  );
  const own = createHash('sha256').update(text).digest('hex').slice(0, 16);
  const release: LoadedRelease = { definition, kind: 'imported' };
  const load = (id: ReleaseId) => (id === own ? release : undefined);
  return { own, ids: [own], load, async store() {}, storesNothing: true };
}

/** Also offers `definition` as it runs without a copy, for data that it has written that way. */
export function withUncopied(copies: ReleaseCopies, definition: AnyDefinition): ReleaseCopies {
  const plain = withoutCopies(definition);
  return { ...copies, uncopied: plain.own, load: (id) => copies.load(id) ?? plain.load(id) };
}

/** A release's data has the version of its last migration. */
export const versionOf = ({ migrate = {} }: AnyDefinition): number =>
  Math.max(1, ...Object.keys(migrate).map(Number));
