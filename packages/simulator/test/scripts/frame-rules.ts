/** The rules with which a script holds, drops and releases individual frames. */
import { wireCodes } from '@rsl/core/internal';

/** Matches frames by kind, sender and recipient. `*` matches anything. */
export interface FramePattern {
  readonly kind: string;
  readonly from: string;
  readonly to: string;
}

interface Rule extends FramePattern {
  readonly action: 'hold' | 'lose';
  /** How many more frames the rule applies to. */
  remaining: number;
}

interface HeldFrame extends FramePattern {
  readonly deliver: () => void;
}

const kindOfCode = new Map(
  Object.entries(wireCodes).map(([kind, [channel, code]]) => [`${channel}.${code}`, kind]),
);

/** Parses script arguments such as `2a 1>3` or `* 1>*`. */
export function parseFramePattern(kind: string, route: string): FramePattern {
  const [from, to] = route.split('>');
  const isKnownKind = kind === '*' || [...kindOfCode.values()].includes(kind);
  if (!isKnownKind || from === undefined || to === undefined) {
    throw new Error(`expected a frame pattern such as "2a 1>3", got "${kind} ${route}"`);
  }
  return { kind, from, to };
}

/** The frames of snapshots and membership changes have the kind `wrapper`. */
export function kindOf(frame: Uint8Array): string {
  const [channel = -1, code] = frame.subarray(2, 4);
  if (channel === wireCodes.discover[0]) return 'creation';
  return kindOfCode.get(`${channel}.${code}`) ?? 'wrapper';
}

export class FrameRules {
  #rules: Rule[] = [];
  #held: HeldFrame[] = [];

  add(action: Rule['action'], pattern: FramePattern, times = Infinity): void {
    this.#rules.push({ ...pattern, action, remaining: times });
  }

  /** Removes the rule and delivers or discards the held frames. Throws if none is held. */
  release(pattern: FramePattern, mode: 'deliver' | 'discard'): void {
    this.#rules = this.#rules.filter((rule) => !isSame(rule, pattern));
    const held = this.#held.filter((frame) => matches(pattern, frame));
    if (held.length === 0)
      throw new Error(`no ${pattern.kind} ${pattern.from}>${pattern.to} is held`);
    this.#held = this.#held.filter((frame) => !matches(pattern, frame));
    if (mode === 'deliver') for (const frame of held) frame.deliver();
  }

  /** Removes any rules with exactly this pattern. */
  remove(pattern: FramePattern): void {
    this.#rules = this.#rules.filter((rule) => !isSame(rule, pattern));
  }

  /** Returns true if no rule applies. Otherwise the frame is lost, or held until `release`. */
  admit(frame: FramePattern, deliver: () => void): boolean {
    const rule = this.#rules.find((r) => r.remaining > 0 && matches(r, frame));
    if (rule === undefined) return true;
    rule.remaining -= 1;
    if (rule.action === 'hold') this.#held.push({ ...frame, deliver });
    return false;
  }
}

const isSame = (a: FramePattern, b: FramePattern): boolean =>
  a.kind === b.kind && a.from === b.from && a.to === b.to;

const matchesField = (pattern: string, text: string): boolean =>
  pattern === '*' || pattern === text;

const matches = (pattern: FramePattern, frame: FramePattern): boolean =>
  matchesField(pattern.kind, frame.kind) &&
  matchesField(pattern.from, frame.from) &&
  matchesField(pattern.to, frame.to);
