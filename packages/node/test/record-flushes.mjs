/**
 * Preloaded into every thread of a process. Sets the platform to PLATFORM, and appends a line to
 * the file TRACE after each write and flush. A write's line lists the commands that it contains.
 */
import fs from 'node:fs';

Object.defineProperty(process, 'platform', { value: process.env.PLATFORM });

const { fdatasyncSync, openSync, writeSync } = fs;
const trace = openSync(process.env.TRACE, 'a');
const record = (...words) => writeSync(trace, `${words.join(' ')}\n`);
const inodeOf = (fd) => fs.fstatSync(fd).ino;

fs.openSync = (file, flags, mode) => {
  if (typeof flags === 'number' && (flags & fs.constants.O_DSYNC) !== 0) record('O_DSYNC');
  return openSync(file, flags, mode);
};
fs.writeSync = (fd, bytes, ...range) => {
  const length = writeSync(fd, bytes, ...range);
  const text = Buffer.from(bytes).toString('latin1');
  record('write', inodeOf(fd), ...(text.match(/command-\d+-/g) ?? []));
  return length;
};
fs.fdatasyncSync = (fd) => {
  fdatasyncSync(fd);
  record('flush', inodeOf(fd));
};
