/**
 * Says what the simulator's typed machine must do with each slot: which timers run, which commands
 * fail, and what work is pending afterwards. It shares no logic with the library.
 */
import type { Batch, Slot } from '@rsl/core';
import { FollowUp, MachineCodec, Report, updateKinds } from '@rsl/machine/internal';
import type { Invocation } from '@rsl/machine';
import { check } from '../checkers/check.ts';
import type { EffectChecker } from '../checkers/effects.ts';
import {
  effectLimits,
  initialState,
  type Publication,
  publicationOfId,
  type TopicState,
  updateTopic,
} from './publication.ts';

/** A timer has a `publication`, and an effect has a `label`. */
interface Item {
  readonly id: number;
  readonly publication?: Publication;
  readonly label?: number;
  readonly isRelative?: boolean;
  readonly isFromTimer?: boolean;
  dueAtMs: number;
  isSetAside?: boolean;
  /** The last attempts at an effect that were reported to have started, and to have ended. */
  started?: number;
  ended?: number;
  /** How many of the attempts after `ended` ran alone. */
  soloAttempts?: number;
}

export interface ModelData {
  /** The last slot that the model has executed. */
  slot: Slot;
  state: TopicState;
  /** In the order of their IDs. */
  items: Item[];
  nextId: number;
}

/** Every replica reports these events, and reports them again when it replays or loads a state. */
export type EffectObserver = Pick<
  EffectChecker,
  'onRecorded' | 'onLoaded' | 'onSetAside' | 'onRemoved'
>;

type Origin = 'call' | 'follow-up' | 'timer';

const codec = new MachineCodec();

export class TopicModel {
  readonly #observer: EffectObserver | undefined;
  data: ModelData = { slot: 0, state: initialState(), items: [], nextId: 1 };

  constructor(observer: EffectObserver | undefined) {
    this.#observer = observer;
  }

  load(data: ModelData): void {
    this.data = data;
    for (const { label } of data.items) if (label !== undefined) this.#observer?.onLoaded(label);
  }

  get nextTimer(): Item | undefined {
    const timers = this.data.items.filter((item) => item.publication && !item.isSetAside);
    return timers.sort((a, b) => a.dueAtMs - b.dueAtMs || a.id - b.id)[0];
  }

  /** Calls and timers have a limit each. The calls of effects are never refused. */
  hasRoomFor({ labels }: Publication, origin: Origin): boolean {
    const effects = this.data.items.filter(
      ({ isFromTimer }) => isFromTimer === (origin === 'timer'),
    );
    return (
      labels.length === 0 || origin === 'follow-up' || effects.length < effectLimits.backlogMax
    );
  }

  shiftTimers(ms: number): void {
    for (const item of this.data.items) if (item.isRelative) item.dueAtMs += ms;
  }

  /** Returns for each command the codes of its errors. A multicall has one per failed call. */
  execute(batch: Batch): string[][] {
    this.data.slot = batch.slot;
    this.#runDueTimers(batch);
    return Array.from({ length: batch.count }, (_, i) => {
      const bytes = batch.bytes.subarray(batch.start(i), batch.end(i));
      const command = codec.decodeAny(bytes, 0, bytes.length);
      if (command instanceof Report) {
        for (const [kind, id, value] of command.updates) this.#update(kind, id, value as number);
        return [];
      }
      const origin = command instanceof FollowUp ? 'follow-up' : 'call';
      const calls = Array.isArray(command) ? codec.decodeCommands(bytes) : [command];
      return calls.flatMap((call) => this.#executeCall(call, origin, batch) ?? []);
    });
  }

  /** Returns the code of the call's error, or undefined if it succeeds. */
  #executeCall({ args, name }: Invocation, origin: Origin, batch: Batch): string | undefined {
    check(name !== 'invalid', () => `slot ${batch.slot} has a call that its schema refuses`);
    if (name === 'reject') return 'failed';
    if (name === 'crash') return 'TypeError';
    const publication = name === 'add' ? publicationOfId(args as number) : (args as Publication);
    if (!this.hasRoomFor(publication, origin)) return 'RSL_EFFECT_BACKLOG_FULL';
    if (publication.fails) return 'failed';
    this.#publish(publication, origin, batch);
    return undefined;
  }

  /** A timer that another one schedules waits for the next slot. */
  #runDueTimers(batch: Batch): void {
    const { nextId } = this.data;
    const meter = batch.quotas?.createMeter();
    for (let timer = this.nextTimer; timer?.publication; timer = this.nextTimer) {
      const { dueAtMs, id, publication } = timer;
      if (dueAtMs > batch.timeMs || id >= nextId || !this.hasRoomFor(publication, 'timer')) return;
      if (meter?.tryStart('publish') === false) return;
      timer.isSetAside = publication.fails;
      if (publication.fails) continue;
      this.#remove(id);
      this.#publish(publication, 'timer', batch);
    }
  }

  #publish(publication: Publication, origin: Origin, { slot, timeMs }: Batch): void {
    const { data } = this;
    updateTopic(data.state, publication, slot);
    for (const label of publication.labels) {
      const isFromTimer = origin === 'timer';
      data.items.push({ id: data.nextId++, label, isFromTimer, dueAtMs: timeMs });
      this.#observer?.onRecorded(label);
    }
    if (publication.timer === undefined) return;
    const { delayMs, key, ...fields } = publication.timer;
    this.#remove(data.state.timerIds[key] as number);
    data.state.timerIds[key] = data.nextId;
    data.items.push({ id: data.nextId++, ...fields, dueAtMs: Math.ceil(timeMs + delayMs) });
  }

  #update(kind: number, id: number, attempt: number): void {
    const item = this.data.items.find((other) => other.id === id);
    if (item === undefined) return;
    const { isSetAside, label } = item;
    const isDropped = kind === updateKinds.dropped && isSetAside === true;
    if (isDropped || kind === updateKinds.succeeded) {
      this.#remove(id);
      if (label !== undefined) this.#observer?.onRemoved(label, { isDropped });
    } else if (kind === updateKinds.retried && isSetAside) {
      item.isSetAside = false;
      delete item.soloAttempts;
    } else if (label !== undefined) {
      updateAttempts(item, kind, attempt);
      if (item.isSetAside && !isSetAside) this.#observer?.onSetAside(label);
    }
  }

  #remove(id: number): void {
    this.data.items = this.data.items.filter((item) => item.id !== id);
  }
}

/** The end of an attempt clears an effect, even if a new leader has already judged it guilty. */
function updateAttempts(effect: Item, kind: number, attempt: number): void {
  const { ended = 0, isSetAside, soloAttempts = 0, started = 0 } = effect;
  if (kind === updateKinds.failed && (isSetAside ? attempt === started : attempt > ended)) {
    effect.started = Math.max(started, attempt);
    effect.ended = attempt;
    effect.isSetAside = false;
    delete effect.soloAttempts;
  }
  if (isSetAside) return;
  if (kind === updateKinds.withdrawn && attempt > ended) {
    effect.started = Math.max(started, attempt);
    effect.ended = attempt;
  }
  if (kind === updateKinds.setAside) effect.isSetAside = soloAttempts >= 2;
  const isSolo = kind === updateKinds.startedSolo;
  if ((isSolo || kind === updateKinds.started) && attempt > started) {
    effect.started = attempt;
    if (isSolo) effect.soloAttempts = soloAttempts + 1;
  }
}
