/**
 * The types with which `defineMachine` and `defineSlice` infer a definition, and report a mistake
 * at the entry that has it. `L` is always the type of a machine's `slices`.
 */

/**
 * The type of a handler whose definition has a type error. The compiler then infers the names of
 * the handlers, but not their types. Any type but `any` would repeat the error at every caller.
 */
// oxlint-disable-next-line typescript/no-explicit-any
export type AfterError = any;

/**
 * Infers `X` from a value, and accepts every value. Unlike `X & Check`, `Infer<X> & Check` leaves
 * `X` out of the error message. A constraint on `X` would discard all of `X` after one mistake.
 */
export type Infer<X> = [X] extends [never] ? X : unknown;

/** Like `NoInfer<X>`, but it vanishes from error messages and declarations once `X` is known. */
export type Given<X> = [X][X extends unknown ? 0 : never];

/**
 * A part of a machine, as `defineSlice` returns it. `S` is the state, `C` and `Q` are the command
 * and query functions, and `E` and `T` hold the effects' payloads and the timers' arguments.
 */
export interface Slice<S = unknown, C = unknown, Q = unknown, E = unknown, T = unknown> {
  readonly kind: 'slice';
  /** Never present. It only carries the types. */
  readonly types?: { state: S; commands: C; queries: Q; effects: E; timers: T };
}

type Table = 'commands' | 'queries' | 'effects' | 'timers';

/** The union of one entry of `types` over the slices `X`. */
type TypeOf<X, K extends Table | 'state'> = X extends Slice ? NonNullable<X['types']>[K] : never;

type Intersection<U> = (U extends unknown ? (member: U) => void : never) extends (
  all: infer I,
) => void
  ? I
  : never;

/** A machine's table `Own`, merged with the table `K` of each slice. */
export type WithSlices<Own, L, K extends Table> = [keyof L] extends [never]
  ? Own
  : Own & Intersection<TypeOf<L[keyof L], K>> extends infer All
    ? { [N in keyof All]: All[N] }
    : never;

type HandlerNames<X> = X extends Slice
  ? keyof TypeOf<X, 'commands'> | keyof TypeOf<X, 'queries'>
  : never;

/** The timers that one of the slices `X` lists together with their command. */
export type TimersWithCommand<X> = X extends Slice
  ? keyof TypeOf<X, 'timers'> & keyof TypeOf<X, 'commands'>
  : never;

/** Drops `string`, which stands for names that are known only at run time. */
type Literal<N> = N extends string ? (string extends N ? never : N) : never;

/** `Message` if there are such `Names`, and otherwise `Else`. */
type Refuse<Names, Message extends string, Else> = [Literal<Names>] extends [never]
  ? Else
  : `${Message}: ${Literal<Names>}`;

/**
 * Replaces each slice that does not fit its machine with a message. The machine itself has the
 * state `S`, the handlers `Names`, and the commands of the timers `TimerNames`.
 */
export type CheckedSlices<L, S, Names, TimerNames> = {
  readonly [K in keyof L]: L[K] extends Slice
    ? [S] extends [TypeOf<L[K], 'state'>]
      ? Refuse<
          Literal<HandlerNames<L[K]>> & Literal<Names | HandlerNames<L[Exclude<keyof L, K>]>>,
          'another slice or the machine has a handler of the same name',
          Refuse<
            Exclude<keyof TypeOf<L[K], 'timers'>, TimerNames | TimersWithCommand<L[keyof L]>>,
            'no slice has both this timer and its command',
            unknown
          >
        >
      : 'this slice was defined for a different state'
    : Slice;
};
