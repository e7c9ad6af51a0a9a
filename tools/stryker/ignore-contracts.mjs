/**
 * A Stryker plugin that leaves contracts unchanged, and the private helpers that only contracts
 * call. The tests run without contracts, so no test could kill a mutant there.
 */
const contractFunction = /^(requires|ensures(All)?|invariant(All)?|old)$/;

const isContract = (path) =>
  path.isCallExpression() && contractFunction.test(path.node.callee.name ?? '');

/** Returns the name node of a function or method that other files cannot call. */
function privateNameOf(path) {
  if (path.isClassPrivateMethod()) return path.node.key.id;
  return path.isFunctionDeclaration() && path.parentPath.isProgram() ? path.node.id : undefined;
}

function servesOnlyContracts(path) {
  const id = privateNameOf(path);
  if (id === undefined) return false;
  const uses = [];
  path.scope.getProgramParent().path.traverse({
    Identifier(use) {
      if (use.node.name === id.name && use.node !== id) uses.push(use);
    },
  });
  return uses.length > 0 && uses.every((use) => use.findParent(isContract) !== null);
}

function shouldIgnore(path) {
  return isContract(path) || servesOnlyContracts(path) ? 'a contract' : undefined;
}

export const strykerPlugins = [{ kind: 'Ignore', name: 'contracts', value: { shouldIgnore } }];
