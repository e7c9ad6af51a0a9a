// Runs the log on a real file, and prints what happens. The system calls are wrapped, so that they
// can be counted, and can fail as they do for a bad page of persistent memory.
// Usage: system-calls FILE SCENARIO [VARIANT]
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <string>

namespace {

constexpr off_t pageBytes = 4096;
off_t badAt = -1;
/** False before Linux 5.19, where only a hole replaces a bad page. */
bool canWriteClear = true;
bool printsWrites = false;
bool failsNextSync = false;
char* mapped = nullptr;
int mappedFile = -1;

bool isBad(off_t at, off_t length) {
  return badAt >= 0 && at < badAt + pageBytes && badAt < at + length;
}

/** Maps a page of a file. An access to it raises SIGBUS if the file is empty. */
void* mapPage(char* address, int file, off_t at) {
  const int flags = MAP_SHARED | (address == nullptr ? 0 : MAP_FIXED);
  return mmap(address, pageBytes, PROT_READ | PROT_WRITE, flags, file, at);
}

void makeBad(off_t at) {
  badAt = at;
  if (mapped != nullptr) mapPage(mapped + at, memfd_create("empty", 0), 0);
}

void clearBadPage() {
  if (mapped != nullptr) mapPage(mapped + badAt, mappedFile, badAt);
  badAt = -1;
}

ssize_t wrappedRead(int file, void* to, size_t length, off_t at) {
  if (!isBad(at, length)) return pread(file, to, length, at);
  errno = EIO;
  return -1;
}

ssize_t wrappedWrite(int file, const void* from, size_t length, off_t at) {
  if (isBad(at, length)) {
    errno = EIO;
    if (!canWriteClear || at % pageBytes != 0 || length % pageBytes != 0) return -1;
    clearBadPage();
  }
  const ssize_t written = pwrite(file, from, length, at);
  if (printsWrites && written > 0) std::printf("%ld %zd\n", at, written);
  return written;
}

int wrappedAllocate(int file, int mode, off_t at, off_t length) {
  if ((mode & FALLOC_FL_PUNCH_HOLE) != 0 && isBad(at, length)) clearBadPage();
  return fallocate(file, mode, at, length);
}

/** Like Linux, reports a failed write-back only once. */
int wrappedSync(int file) {
  if (!failsNextSync) return fdatasync(file);
  failsNextSync = false;
  errno = EIO;
  return -1;
}

void* wrappedMap(void* hint, size_t length, int protection, int flags, int file, off_t at) {
  void* memory = mmap(hint, length, protection, flags, file, at);
  if (memory != MAP_FAILED) mapped = static_cast<char*>(memory), mappedFile = file;
  return memory;
}

}  // namespace

#define pread wrappedRead
#define pwrite wrappedWrite
#define fallocate wrappedAllocate
#define fdatasync wrappedSync
#define mmap wrappedMap
#include "../native/log.h"
#include "../native/mapping.h"

namespace {

using Log = rsl::Log<rsl::Mapping>;
constexpr off_t ringAt = rsl::layout::retainedAt + 2 * pageBytes, ringBytes = 8 * pageBytes;

/** Appends a record that fills a page. */
bool tryAppend(Log& log) {
  std::uint8_t page[pageBytes] = {};
  rsl::Record record{};
  record.length = pageBytes - sizeof record;
  std::memcpy(page, &record, sizeof record);
  return log.commit({page, pageBytes, /*head=*/0, /*firstSlot=*/1}) == rsl::Status::ok;
}

void setEarlierHandler(const std::string& variant) {
  struct sigaction action {};
  action.sa_handler = [](int) { std::puts("handled"); };
  if (variant == "none") action.sa_handler = SIG_DFL;
  if (variant == "ignore") action.sa_handler = SIG_IGN;
  if (variant == "once") action.sa_flags = SA_RESETHAND;
  sigaction(SIGBUS, &action, nullptr);
}

}  // namespace

int main(int argc, char** argv) {
  const std::string scenario = argv[2], variant = argc > 3 ? argv[3] : "";
  prctl(PR_SET_DUMPABLE, 0);
  std::setvbuf(stdout, nullptr, _IONBF, 0);
  if (ftruncate(creat(argv[1], 0600), ringAt + ringBytes) != 0) return 2;
  setEarlierHandler(variant);
  canWriteClear = variant != "old-kernel";
  rsl::Mapping mapping(argv[1], /*assumePersistent=*/variant != "disk");
  Log log(mapping);
  if (log.create(1, ringBytes, pageBytes) != rsl::Status::ok || !tryAppend(log)) return 2;

  if (scenario == "writes") {
    printsWrites = true;
    return tryAppend(log) && mapped == nullptr ? 0 : 1;
  }
  if (scenario == "failed-sync") {
    makeBad(rsl::layout::header0At);
    failsNextSync = true;
    std::puts(tryAppend(log) ? "committed" : "failed");
    return 0;
  }
  if (scenario == "sent") raise(SIGBUS), raise(SIGBUS);
  if (scenario == "fault")
    *static_cast<volatile char*>(mapPage(nullptr, memfd_create("empty", 0), 0)) = 1;
  makeBad(rsl::layout::superblockBAt);
  if (log.open() != rsl::Status::ok) return 1;
  makeBad(ringAt + pageBytes);
  if (!tryAppend(log)) return 1;
  std::printf("cleared %u\n", mapping.clearedPages());
}
