/** Reports each mistake that the checks find in a machine once. */
import type { AnyDefinition, MachineWarning } from '../definition.ts';

/** The warnings printed for each machine, so that replicas in a process do not repeat them. */
const printedWarnings = new WeakMap<AnyDefinition, Set<string>>();

export class Warnings {
  readonly #onWarning: (warning: MachineWarning) => void;
  readonly #keys: Set<string>;

  constructor(
    definition: AnyDefinition,
    onWarning: ((warning: MachineWarning) => void) | undefined,
  ) {
    this.#onWarning = onWarning ?? (({ code, message }) => process.emitWarning(message, { code }));
    const printed = printedWarnings.get(definition) ?? new Set();
    printedWarnings.set(definition, printed);
    this.#keys = onWarning === undefined ? printed : new Set();
  }

  has(key: string): boolean {
    return this.#keys.has(key);
  }

  add(key: string, warning: MachineWarning): void {
    if (this.#keys.has(key)) return;
    this.#keys.add(key);
    this.#onWarning(warning);
  }
}

export const partialCommandWarning = (name: string, path: string): MachineWarning => ({
  code: 'RSL_PARTIAL_COMMAND',
  message:
    `${name} changed ${path} and then threw. The change is not rolled back; make all checks ` +
    'before the first change',
});
