/** Generates a large machine, to measure the cost of checking its types. */

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

/** Returns the files of 20 slices with 10 commands each, their machine, and a call of each. */
export function largeMachine(library: string): Record<string, string> {
  const slices = range(20);
  const forSlices = (line: (slice: number) => string) => slices.map(line).join('\n');
  const calls = (slice: number) =>
    range(10).map(
      (n) => `await commands.c${slice}_${n}({ id: 'a', f${slice}_${n}: 1, tags: [] });`,
    );
  return {
    'shared.ts': `import { effect } from '${library}';
      export const mail = effect<{ to: string }>();
      export const state = () => ({
        ${forSlices((slice) => `rows${slice}: new Map<string, { total: number }>(),`)}
      });`,
    ...Object.fromEntries(slices.map((slice) => [`slice${slice}.ts`, sliceText(library, slice)])),
    'machine.ts': `import { defineMachine } from '${library}';
      import { state } from './shared.ts';
      ${forSlices((slice) => `import { slice${slice} } from './slice${slice}.ts';`)}
      export const machine = defineMachine({
        state,
        slices: { ${forSlices((slice) => `slice${slice},`)} },
      });`,
    'caller.ts': `import { testMachine } from '${library}';
      import { machine } from './machine.ts';
      const { commands } = await testMachine(machine);
      ${slices.flatMap(calls).join('\n')}`,
  };
}

function sliceText(library: string, slice: number): string {
  const forCommands = (line: (id: string) => string) =>
    range(10)
      .map((n) => line(`${slice}_${n}`))
      .join('\n');
  const schema = (id: string) =>
    `c${id}: z.strictObject({ id: z.string(), f${id}: z.int(), tags: z.array(z.string()) }),`;
  const command = (id: string) => `c${id}({ rows${slice} }, { id, f${id} }, { effects, timers }) {
      rows${slice}.set(id, { total: f${id} });
      effects.mail({ to: id });
      return { f${id}, expiry: timers.after(1).expire${slice}(id) };
    },`;
  return `import { defineSlice, timer } from '${library}';
    import { z } from 'zod';
    import { mail, state } from './shared.ts';
    export const slice${slice} = defineSlice(state, {
      schemas: { ${forCommands(schema)} },
      effects: { mail },
      timers: { expire${slice}: timer<string>() },
      commands: {
        ${forCommands(command)}
        expire${slice}: ({ rows${slice} }, id) => rows${slice}.delete(id),
      },
      queries: { total${slice}: ({ rows${slice} }, id: string) => rows${slice}.get(id)?.total },
    });`;
}
