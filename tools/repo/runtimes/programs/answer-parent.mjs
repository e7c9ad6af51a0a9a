// Lets the parent process call functions by message.
export const describeError = (error) => `${error.code}: ${error.message}`;

export function answerParent(calls) {
  const answer = async ({ id, name, argument }) => {
    try {
      process.send({ id, result: await calls[name](argument) });
    } catch (error) {
      process.send({ id, error: describeError(error) });
    }
  };
  process.on('message', (message) => void answer(message));
  process.on('disconnect', () => process.exit());
}
