/** A Stryker plugin that leaves contracts unchanged, because the tests run without them. */
const contractFunctions = new Set(['requires', 'ensures', 'invariant', 'old']);

function shouldIgnore(path) {
  const isContract = path.isCallExpression() && contractFunctions.has(path.node.callee.name);
  return isContract ? 'a contract' : undefined;
}

export const strykerPlugins = [{ kind: 'Ignore', name: 'contracts', value: { shouldIgnore } }];
