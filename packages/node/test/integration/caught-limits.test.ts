/** Tests that the application's files cannot turn a limit of the runtime into a result. */
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { withReleases } from '@rsl/node';
import { expect, test } from 'vitest';

const recurse = 'const recurse = () => recurse() + 1;';

/** Returns a function that creates an instance, whose `run(i)` and `read(i)` execute body `i`. */
async function deploy(bodies: readonly string[]) {
  const app = new TestApp();
  app.write({
    'node_modules/attempt/package.json': '{}',
    'node_modules/attempt/index.js': 'module.exports = (f) => { try { return f() } catch {} };',
  });
  const head = `import attempt from 'attempt'; ${recurse}
    const bodies = [${bodies.map((body) => `() => { ${body} }`).join()}];`;
  const queries = 'queries: { read: (_, i) => bodies[i]() },';
  const { machine } = await app.deploy(machineSource('bodies[argument]()', head, queries));
  const copy = await withReleases(machine, app.dataDir);
  return () => new Solo(copy.create());
}

test('a handler that catches a limit stops its member', async () => {
  const bodies = [
    'try { recurse() } catch { return 1 }',
    'try{recurse()}catch(e){return 1}',
    'try { recurse() } catch ({ message }) { return 1 }',
    'try { recurse() } catch ([a]) {} finally { return 1 }',
    'try { recurse() } finally { return 1 }',
    'for (;;) try { recurse() } finally { break }',
    'try { recurse() } finally { throw new Error("other") }',
    'try { throw 1 } catch { recurse() } finally { return 1 }',
    'attempt(() => { try { recurse() } catch {} })',
    'const deep = () => { try { deep() } catch {} }; deep()',
    'const deep = () => { try { deep() } catch {} }; attempt(deep)',
    'function* steps() { try { recurse() } catch { yield 1 } } return [...steps()]',
    'try { "x".repeat(2 ** 40) } catch { return 1 }',
    'try { Math.max(...Array(1e6).fill(0)) } catch { return 1 }',
  ];
  const create = await deploy([...bodies, 'try { throw 1 } catch { return 2 }']);
  for (const [i, body] of bodies.entries()) {
    expect.soft(() => create().execute({ name: 'run', args: i }), body).toThrow('reached a limit');
    expect(await create().commands.run(bodies.length)).toBe(2);
  }
});

test('a handler can catch other errors, and a query can catch a limit', async () => {
  const bodies = [
    'try { Array(-1) } catch ({ name }) { return name }',
    'try { (1).toFixed(200) } catch (error) { return error.name }',
    'try { new Date(NaN).toISOString() } catch (error) { return error.name } finally {}',
    'try { throw new RangeError("Out of memory cards") } catch (error) { return error.name }',
    'try { try { BigInt(0.5) } finally {} } catch (error) { return error.name }',
    'try { recurse() } catch (error) { return error.name }',
  ];
  const { commands, queries } = (await deploy(bodies))();
  expect(await queries.read(bodies.length - 1)).toBe('RangeError');
  for (let i = 0; i < bodies.length - 1; i += 1) expect(await commands.run(i)).toBe('RangeError');
});

test('top-level code cannot measure the stack', async () => {
  const head = 'const depth = (n) => { try { return depth(n + 1) } catch { return n } };';
  const start = new TestApp().start(
    machineSource('depthMax', `${head} const depthMax = depth(0);`),
  );
  await expect(start).rejects.toThrow('Maximum call stack size exceeded');
});
