// Implements the log's `Device` with a file. A file on persistent memory is written through a
// memory mapping. Any other file is written with pwrite and fdatasync, because a store to a mapping
// would make the kernel rewrite megabytes of the page cache around it. Reads always use pread.
#pragma once
#include <sys/mman.h>
#include <time.h>

#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <string>

#include "cache.h"
#include "file.h"
#include "guard.h"

namespace rsl {

class Mapping {
 public:
  /** Opens and locks the file. @throws std::system_error */
  Mapping(const std::string& path, bool assumePersistent) : file_(path) {
    if (bytes() > 0) map(assumePersistent);
  }

  ~Mapping() {
    if (isPersistent()) ::munmap(memory_, bytes());
  }

  bool isPersistent() const { return memory_ != nullptr; }
  Flush flushInstruction() const { return flush_; }
  /** The errno of a failed attempt to map the file as persistent memory, otherwise 0. */
  int pmemErrno() const { return pmemErrno_; }
  /** The number of bad pages that were replaced. Any thread may call this. */
  std::uint32_t clearedPages() const { return clearedPages_; }

  std::uint64_t bytes() const { return file_.bytes(); }
  bool isTruncated() const { return file_.isTruncated(); }

  /** Returns false if the file was deleted or truncated. That may take 0.1 s to be noticed. */
  bool isIntact() {
    struct timespec time;
    ::clock_gettime(CLOCK_MONOTONIC_COARSE, &time);
    const std::int64_t tenths = time.tv_sec * 10 + time.tv_nsec / 100'000'000;
    // A store to a truncated mapping fails by itself, but pwrite would extend the file.
    if (tenths == checkedAtTenths_) return isPersistent() || !isTruncated();
    checkedAtTenths_ = tenths;
    return !isTruncated() && !file_.isDeleted();
  }

  bool load(std::uint64_t at, void* to, std::uint64_t length) const {
    return file_.read(at, to, length);
  }

  bool store(std::uint64_t at, const void* from, std::uint64_t length) {
    if (isPersistent()) return Guard::tryRun(memory_, bytes(), [&] { copy(at, from, length); });
    const bool hasOwnBlock = at < layout::retainedAt;
    return hasOwnBlock ? file_.writeSector(at, from, length) : file_.write(at, from, length);
  }

  void flush(std::uint64_t at, std::uint64_t length) {
    const auto run = [&] { flushLines(flush_, memory_ + at, length); };
    if (isPersistent() && !Guard::tryRun(memory_, bytes(), run)) hasFlushFailed_ = true;
  }

  bool fence() {
    if (!isPersistent()) return file_.sync();
    drain();
    std::atomic_signal_fence(std::memory_order_seq_cst);
    return !hasFlushFailed_;
  }

  void clearPage(std::uint64_t at) {
    if (file_.clearPage(at)) clearedPages_ += 1;
  }

 private:
  void copy(std::uint64_t at, const void* from, std::uint64_t length) {
    if (length == sizeof(std::uint64_t)) {
      std::uint64_t word;
      std::memcpy(&word, from, sizeof word);
      // Use a single store instruction, so that the 8-byte word that commits a write is never torn.
      *reinterpret_cast<volatile std::uint64_t*>(memory_ + at) = word;
    } else {
      std::memcpy(memory_ + at, from, length);
    }
  }

  /** Maps the file if it is on persistent memory, which is the only storage with MAP_SYNC. */
  void map(bool assumePersistent) {
    const Flush best = bestFlush();
    if (best == Flush::none) return;
    const int flags = assumePersistent ? MAP_SHARED : MAP_SHARED_VALIDATE | MAP_SYNC;
    void* memory = ::mmap(nullptr, bytes(), PROT_READ | PROT_WRITE, flags, file_.descriptor(), 0);
    if (memory == MAP_FAILED) {
      checkCall(!assumePersistent, "mmap");
      pmemErrno_ = errno;
      return;
    }
    Guard::install();
    flush_ = best;
    memory_ = static_cast<char*>(memory);
    // Child processes must not inherit the mapping.
    ::madvise(memory_, bytes(), MADV_DONTFORK);
  }

  File file_;
  char* memory_ = nullptr;
  Flush flush_ = Flush::none;
  bool hasFlushFailed_ = false;
  int pmemErrno_ = 0;
  std::atomic<std::uint32_t> clearedPages_ = 0;
  std::int64_t checkedAtTenths_ = 0;
};

}  // namespace rsl
