/** Runs the server program that the first argument names, for as long as the parent lives. */
process.argv.splice(1, 1);
process.on('disconnect', () => process.exit());
process.channel.unref();
await import(process.argv[1]);
process.send('started');
