/**
 * A *sample* is the output of an encoder for a fixed input. Each released commit stores its
 * samples, and later code must produce the same ones or raise a number; see ../format-rules.ts.
 */

/** Bytes in hex, or text, by name. */
export type Samples = Readonly<Record<string, string>>;

type Output = Uint8Array | readonly Uint8Array[] | number | string;

function textOf(output: Output): string {
  if (typeof output !== 'object') return String(output);
  return Buffer.concat(output instanceof Uint8Array ? [output] : output).toString('hex');
}

/** Names each output `FORMAT: NAME`. */
export const samplesOf = (format: string, outputs: Readonly<Record<string, Output>>): Samples =>
  Object.fromEntries(
    Object.entries(outputs).map(([name, output]) => [`${format}: ${name}`, textOf(output)]),
  );

/** Encodes each input, and names it by its kind. Later inputs of the same kind get a number. */
export function encodeEach<T extends { readonly kind: string }>(
  inputs: readonly T[],
  encode: (input: T) => Output,
): Record<string, Output> {
  return Object.fromEntries(
    inputs.map((input, i) => {
      const earlier = inputs.slice(0, i).filter(({ kind }) => kind === input.kind).length;
      return [earlier === 0 ? input.kind : `${input.kind} ${earlier + 1}`, encode(input)];
    }),
  );
}

export const mapValues = <T, R>(table: Readonly<Record<string, T>>, map: (value: T) => R) =>
  Object.fromEntries(Object.entries(table).map(([name, value]) => [name, map(value)]));
