// Implements the log's `Device` with a file. The file is written through a memory mapping but read
// with pread, so that reading a bad page or a truncated file returns an error instead of raising
// SIGBUS.
#pragma once
#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <string>
#include <system_error>

#include "cache.h"

namespace rsl {

class Mapping {
 public:
  /**
   * Opens the file and holds an exclusive lock on it until destruction. The lock also excludes
   * other Mappings in this process.
   *
   * @throws std::system_error
   */
  Mapping(const std::string& path, bool assumePersistent) {
    file_ = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
    check(file_ >= 0, "open");
    try {
      check(::flock(file_, LOCK_EX | LOCK_NB) == 0, "flock");
      struct stat info;
      check(::fstat(file_, &info) == 0, "fstat");
      // Fail if the file was deleted or replaced between open and flock.
      if (info.st_nlink == 0) throw std::system_error(ESTALE, std::generic_category(), "open");
      bytes_ = static_cast<std::uint64_t>(info.st_size);
      if (bytes_ > 0) map(assumePersistent);
    } catch (...) {
      ::close(file_);
      throw;
    }
  }

  ~Mapping() {
    if (memory_ != nullptr) ::munmap(memory_, bytes_);
    ::close(file_);
  }

  Mapping(const Mapping&) = delete;
  Mapping& operator=(const Mapping&) = delete;

  bool isPersistent() const { return flush_ != Flush::none; }
  Flush flushInstruction() const { return flush_; }
  /** The errno of a failed attempt to map the file as persistent memory, otherwise 0. */
  int pmemErrno() const { return pmemErrno_; }

  std::uint64_t bytes() const { return bytes_; }

  /**
   * Returns false if the file was deleted or truncated. Checks at most ten times per second, and
   * returns true between checks.
   */
  bool isIntact() {
    struct timespec time;
    ::clock_gettime(CLOCK_MONOTONIC_COARSE, &time);
    const std::int64_t tenths = time.tv_sec * 10 + time.tv_nsec / 100'000'000;
    if (tenths == checkedAtTenths_) return true;
    checkedAtTenths_ = tenths;
    struct stat info;
    return ::fstat(file_, &info) == 0 && static_cast<std::uint64_t>(info.st_size) >= bytes_ &&
           info.st_nlink > 0;
  }

  bool load(std::uint64_t at, void* to, std::uint64_t length) const {
    auto* bytes = static_cast<char*>(to);
    while (length > 0) {
      const ssize_t n = ::pread(file_, bytes, length, static_cast<off_t>(at));
      if (n < 0 && errno == EINTR) continue;
      if (n <= 0) return false;
      at += n, bytes += n, length -= n;
    }
    return true;
  }

  void store(std::uint64_t at, const void* from, std::uint64_t length) {
    if (length == sizeof(std::uint64_t)) {
      std::uint64_t word;
      std::memcpy(&word, from, sizeof word);
      // Use a single store instruction, so that the 8-byte word that commits a write is never torn.
      *reinterpret_cast<volatile std::uint64_t*>(memory_ + at) = word;
    } else {
      std::memcpy(memory_ + at, from, length);
    }
  }

  void flush(std::uint64_t at, std::uint64_t length) {
    if (isPersistent()) flushLines(flush_, memory_ + at, length);
  }

  bool fence() {
    std::atomic_signal_fence(std::memory_order_seq_cst);
    if (!isPersistent()) return ::msync(memory_, bytes_, MS_SYNC) == 0;
    drain();
    std::atomic_signal_fence(std::memory_order_seq_cst);
    return true;
  }

 private:
  static void check(bool succeeded, const char* call) {
    if (!succeeded) throw std::system_error(errno, std::generic_category(), call);
  }

  /** Maps the file. Detects persistent memory by requesting MAP_SYNC, which requires DAX. */
  void map(bool assumePersistent) {
    const Flush best = bestFlush();
    void* memory = MAP_FAILED;
    if (best != Flush::none && !assumePersistent) {
      memory =
          ::mmap(nullptr, bytes_, PROT_READ | PROT_WRITE, MAP_SHARED_VALIDATE | MAP_SYNC, file_, 0);
      pmemErrno_ = memory == MAP_FAILED ? errno : 0;
    }
    const bool hasMapSync = memory != MAP_FAILED;
    if (!hasMapSync)
      memory = ::mmap(nullptr, bytes_, PROT_READ | PROT_WRITE, MAP_SHARED, file_, 0);
    check(memory != MAP_FAILED, "mmap");
    if (hasMapSync || assumePersistent) flush_ = best;
    memory_ = static_cast<char*>(memory);
    // Child processes must not inherit the mapping.
    ::madvise(memory_, bytes_, MADV_DONTFORK);
  }

  int file_ = -1;
  char* memory_ = nullptr;
  std::uint64_t bytes_ = 0;
  Flush flush_ = Flush::none;
  int pmemErrno_ = 0;
  std::int64_t checkedAtTenths_ = 0;
};

}  // namespace rsl
