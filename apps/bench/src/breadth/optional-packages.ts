/** Loads the packages that only one section needs, and that @rsl/bench does not install. */

/** Makes a section count as skipped, and not as failed. The message says what to do. */
export class MissingPackageError extends Error {}

export async function importOptional<T>(name: string, load: () => Promise<T>): Promise<T> {
  try {
    return await load();
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code !== 'ERR_MODULE_NOT_FOUND' || !message.includes(`'${name}'`)) throw cause;
    const advice = `run \`npm install --save-dev @rsl/bench ${name}\``;
    throw new MissingPackageError(`the package ${name} is missing; ${advice}`, { cause });
  }
}
