@rem The npm scripts start with `exec`, so that on Linux and macOS a signal to npm reaches the script
@rem instead of a shell. On Windows, cmd.exe has no such command, and runs this file instead.
@%*
