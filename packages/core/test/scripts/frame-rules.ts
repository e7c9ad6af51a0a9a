import { channels } from '../../src/codec/frame.ts';
import { messageKinds } from '../../src/codec/message-codec.ts';
import { engineMessageKinds } from '../../src/codec/engine-codec.ts';

/** Which frames: a kind, from whom, to whom; `*` is any. */
export interface FramePattern {
  readonly kind: string;
  readonly from: string;
  readonly to: string;
}

interface Rule extends FramePattern {
  readonly fate: 'hold' | 'lose';
  left: number;
}

interface Held extends FramePattern {
  readonly arrive: () => void;
}

const kindOfCode = new Map(
  Object.entries({ ...messageKinds, ...engineMessageKinds }).map(([kind, [channel, code]]) => [
    `${channel}.${code}`,
    kind,
  ]),
);

/** `2a 1>3`, `* 1>*`: the words of a script. */
export function parseFramePattern(kind: string, way: string): FramePattern {
  const [from, to] = way.split('>');
  const known = kind === '*' || [...kindOfCode.values()].includes(kind);
  if (!known || from === undefined || to === undefined) throw new Error(`${kind} ${way}: what?`);
  return { kind, from, to };
}

export function kindOf(frame: Uint8Array): string {
  const [channel = -1, code] = frame.subarray(2, 4);
  const kind = kindOfCode.get(`${channel}.${code}`);
  if (kind === undefined) throw new Error(`a frame of channel ${channel}, kind ${code}`);
  return channel === channels.bootstrap ? 'bootstrap' : kind;
}

/** What a script does with single frames: holds them back, loses them, lets them go. */
export class FrameRules {
  #rules: Rule[] = [];
  #held: Held[] = [];

  add(fate: Rule['fate'], which: FramePattern, times = Infinity): void {
    this.#rules.push({ ...which, fate, left: times });
  }

  /** No rule for these any more; what was held goes on, or is lost. */
  release(which: FramePattern, how: 'deliver' | 'discard'): void {
    this.#rules = this.#rules.filter((rule) => !isSame(rule, which));
    const held = this.#held.filter((each) => matches(which, each));
    if (held.length === 0) throw new Error(`no ${which.kind} ${which.from}>${which.to} is held`);
    this.#held = this.#held.filter((each) => !matches(which, each));
    if (how === 'deliver') for (const each of held) each.arrive();
  }

  /** Takes rules of exactly these words away, if there are any. */
  remove(which: FramePattern): void {
    this.#rules = this.#rules.filter((rule) => !isSame(rule, which));
  }

  /** True if it goes on at once; else it was lost, or waits for `end`. */
  admit(frame: FramePattern, arrive: () => void): boolean {
    const rule = this.#rules.find((each) => each.left > 0 && matches(each, frame));
    if (rule === undefined) return true;
    rule.left -= 1;
    if (rule.fate === 'hold') this.#held.push({ ...frame, arrive });
    return false;
  }
}

const isSame = (a: FramePattern, b: FramePattern): boolean =>
  a.kind === b.kind && a.from === b.from && a.to === b.to;

const fits = (pattern: string, text: string): boolean => pattern === '*' || pattern === text;

const matches = (pattern: FramePattern, frame: FramePattern): boolean =>
  fits(pattern.kind, frame.kind) && fits(pattern.from, frame.from) && fits(pattern.to, frame.to);
